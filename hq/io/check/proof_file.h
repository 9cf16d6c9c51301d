/* Saves the rows that a books check has computed, so that the next check can continue from them.
 *
 * The file is proof.db in HQ's data folder. It is SQLite and not PostgreSQL, so that someone who
 * can change the books cannot also change what they are compared with. If the file is lost, the
 * next check simply begins at the first entry.
 *
 * Writes take effect only with a commit. After a failure, all calls do nothing. */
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

struct proof_range { /* of the rows of a table */
	uint8_t table;
	uint32_t first_part, last_part;
};

enum proof_kind {
	PROOF_LAST, /* the file of the last proof that has passed */
	PROOF_NEW, /* an empty file that will replace it */
	PROOF_STEPS, /* the new file of a process that was interrupted */
	PROOF_TEMPORARY, /* an empty file without a name, in $TMPDIR or /var/tmp */
};

/* ERR_EXISTS: another proof is running. ERR_IO: there is no such file, or it cannot be made. */
int MUST_CHECK proof_file_open(const char *data_dir, enum proof_kind kind, struct proof_file **ret);

/* What proof_file_commit() has not committed is lost, including all steps. NULL is fine. */
void proof_file_close(struct proof_file *f);

/* Read or write a value of `len` bytes. Key and value have at most 1024 each. False: there is none. */
bool proof_file_get(struct proof_file *f, const struct proof_key *k, void *ret_value, size_t len);
void proof_file_put(struct proof_file *f, const struct proof_key *k, const void *value, size_t len);

/* The same for a value that `bytes` of any length follow. k->len must be 0. *ret_bytes is for free(). */
bool proof_file_get_bytes(struct proof_file *f, const struct proof_key *k, void *ret_value,
			  size_t len, uint8_t **ret_bytes, size_t *ret_n);
void proof_file_put_bytes(struct proof_file *f, const struct proof_key *k, const void *value,
			  size_t len, const uint8_t *bytes, size_t n);

/* Read the rows of a range, each as its key and its value, or only its value if key_bytes is 0. Rows may
 * be written meanwhile. False after the last one. */
void proof_file_scan(struct proof_file *f, struct proof_range range);
bool proof_file_next(struct proof_file *f, void *ret_row, size_t key_bytes, size_t row_bytes);

/* Delete some or all rows of a table. */
void proof_file_delete(struct proof_file *f, struct proof_range range);
void proof_file_clear(struct proof_file *f, uint8_t table);

/* Write a last row and commit, but leave the new file under its own name. After a crash, the file is
 * intact if it has such a row. */
void proof_file_commit_step(struct proof_file *f, const struct proof_key *k, const void *value,
			    size_t len);

/* Commit. A new file replaces the last proof's. */
void proof_file_commit(struct proof_file *f);

/* Delete the last proof's file. */
void proof_file_forget(struct proof_file *f);

/* What has failed, or NULL. */
const char *proof_file_failure(const struct proof_file *f);

#endif
