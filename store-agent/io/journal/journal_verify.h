/* Checks that the journal agrees with itself.
 *
 * The check computes the hash chain again. It also adds up all entries in temporary tables, and
 * compares the sums with the tables that the agent keeps beside the entries. It runs in steps, so
 * that the caller can serve tills in between. */
#ifndef TRIB_STORE_JOURNAL_VERIFY_H
#define TRIB_STORE_JOURNAL_VERIFY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "store-agent/io/journal/journal.h"

struct journal_verify;

/* Start a check, outside of a transaction. Borrows j. Aborts when out of memory. */
struct journal_verify *journal_verify_start(struct journal *j, const struct agent_identity *id);

/* Take the next n entries; true when the last one was taken. Outside of a transaction. */
bool journal_verify_step(struct journal_verify *v, size_t n);

/* Compare the sums with the tables, in the same turn in which the last step returned true. Calls
 * `each` for at most max differences, and returns how many there are in all. Frees v. */
size_t journal_verify_finish(struct journal_verify *v, size_t max,
			     void (*each)(void *ctx, const char *what, const char *where),
			     void *ctx, uint64_t *ret_entries);

void journal_verify_cancel(struct journal_verify *v);

#endif
