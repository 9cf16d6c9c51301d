/* Prepares the files of the host's next incarnation in DATA/next, and then moves them into DATA.
 *
 *   node.keys ──HQ certifies them──> journal.db ──> certificate.bin ──next start──> moved into DATA
 *
 * The certificate is written last and moved last, so the process may die at any point. The previous
 * journal stays in DATA as journal.old-N.db. On failure, err (STORE_ERROR_BYTES) has one line. */
#ifndef TRIB_STORE_NEXT_DIR_H
#define TRIB_STORE_NEXT_DIR_H

#include "store-agent/io/journal/journal_next.h"
#include "store-agent/io/turn/store.h"

/* Read the next incarnation's keys, or make them. Errors of node_keys_load_or_create(). */
int MUST_CHECK next_dir_keys(const char *dir, struct node_keys *ret, char *err);

/* Write the journal of that incarnation, with the branch after common_seq, and its certificate. */
int MUST_CHECK next_dir_complete(struct store *s, const Trib__V1__Signed *certificate,
				 uint32_t incarnation, enum journal_state state,
				 uint64_t common_seq, char *err);

/* If the next incarnation is complete, make it the present one. No journal may be open. ERR_IO. */
int MUST_CHECK next_dir_enter(const char *dir, char *err);

/* Remove what is there of a next incarnation that is not needed. */
void next_dir_drop(const char *dir);

#endif
