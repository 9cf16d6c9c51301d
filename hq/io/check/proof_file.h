/* Saves the rows that a books check has computed, so that the next check can continue from them.
 *
 * The file is proof.db in HQ's data folder. It is SQLite and not PostgreSQL, so that someone who
 * can change the books cannot also change what they are compared with. If the file is lost, the
 * next check simply begins at the first entry.
 *
 * Writes take effect only with proof_file_commit(). After a failure, all calls do nothing. */
#ifndef TRIB_HQ_PROOF_FILE_H
#define TRIB_HQ_PROOF_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

#define PROOF_FILE "proof.db"

struct proof_file;

struct proof_key {
	uint8_t table;
	int32_t part; /* rows of one part lie together */
	const void *key;
	size_t len;
};

/* Open the last proof's file or, if is_new, an empty one that will replace it. ERR_EXISTS: another proof
 * is running. ERR_IO: there is no such file, or it cannot be made. */
int MUST_CHECK proof_file_open(const char *data_dir, bool is_new, struct proof_file **ret);

/* What was not committed is lost. NULL is fine. */
void proof_file_close(struct proof_file *f);

/* Read or write a value of `len` bytes. Key and value have at most 1024 each. False: there is none. */
bool proof_file_get(struct proof_file *f, const struct proof_key *k, void *ret_value, size_t len);
void proof_file_put(struct proof_file *f, const struct proof_key *k, const void *value, size_t len);

/* Delete all rows of a table. */
void proof_file_clear(struct proof_file *f, uint8_t table);

void proof_file_commit(struct proof_file *f);

/* Delete the last proof's file. */
void proof_file_forget(struct proof_file *f);

/* What has failed, or NULL. */
const char *proof_file_failure(const struct proof_file *f);

#endif
