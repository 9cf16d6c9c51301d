/* Defines the chain of MACs that protects the audit log (IC17), for the daemon that writes the log
 * and for the books check.
 *
 *   row 0 ─────────> row 1 ──> row 2 ──> … ──> row N <── the file audit.last in the data folder
 *   all rows from    each is the beginning or the
 *   before the MACs  end of one call
 *
 * trib.action_mac has each row's number and MAC. The key is derived from HQ's keys, so the owner of
 * the database can compute no MAC.
 *
 * Invariants
 *   AL1 A row's MAC covers its number, all its columns, and the MAC of the row before it. So a
 *       changed, moved, added or missing row breaks the chain, unless it is cut off at the end.
 *   AL2 HQ notes a row in the file only after the database has that row on disk. So a database that
 *       lacks the noted row was restored or cut, and has not merely crashed. The file may be behind.
 *   AL3 Before HQ continues a log that lacks the noted row, it opens the exception `audit_log_cut`,
 *       and writes a row about the cut, in one transaction. */
#ifndef TRIB_HQ_ACTION_CHAIN_H
#define TRIB_HQ_ACTION_CHAIN_H

#include <stdint.h>

#include "hq/io/sealing.h"

#define ACTION_LAST_FILE "audit.last"
#define ACTION_MAC_TEXT_BYTES (2 * SEALING_MAC_BYTES + 1)

/* The texts that a MAC covers, each as PostgreSQL prints the column. Those that a row lacks are NULL.
 * Stored MACs depend on this order. */
enum action_column {
	ACTION_MAC_BEFORE, /* in hex */
	ACTION_SEQ,
	ACTION_ID,
	ACTION_AT_US,
	ACTION_WHO,
	ACTION_ADDRESS,
	ACTION_CALL,
	ACTION_REASON,
	ACTION_STORE,
	ACTION_ACCOUNTS,
	ACTION_STATUS, /* only an end has this one and the next */
	ACTION_REQUEST,
	ACTION_COLUMNS
};

struct action_position {
	int64_t seq; /* -1: there is none */
	char mac[ACTION_MAC_TEXT_BYTES]; /* in hex */
};

/* Compute a row's MAC, in hex, from its ACTION_COLUMNS texts. */
void action_chain_mac(const struct node_keys *keys, const char *const *columns,
		      char ret[ACTION_MAC_TEXT_BYTES]);

/* Compute the MAC of row 0 from the number and the digest of the rows that it stands for. */
void action_chain_first_mac(const struct node_keys *keys, const char *n_older, const char *digest,
			    char ret[ACTION_MAC_TEXT_BYTES]);

/* Read the noted row. Its seq is -1 if the file is missing or damaged. */
struct action_position action_chain_read_last(const char *data_dir);

/* Note a row. This does not wait for the disk, because a file that is behind does no harm (AL2).
 * ERR_IO, with errno. */
int MUST_CHECK action_chain_note_last(const char *data_dir, const struct action_position *last);

#endif
