/* A table like that of cells.h, but without a fixed capacity. The books check uses it, because
 * it cannot know the number of rows in advance. A core does not call `malloc()`, so the caller
 * provides the allocator. */
#ifndef TRIB_HQ_GROWING_H
#define TRIB_HQ_GROWING_H

#include "hq/core/cells.h"

/* The allocator, which io provides. alloc returns zeroed memory and never fails. */
struct grower {
	void *(*alloc)(size_t bytes);
	void (*release)(void *p);
};

#define GROWING_ROW_MAX 1024 /* bytes, in a table that has a source */

/* Where the rows are that are not in memory: those that an earlier run has left, or that were evicted. */
struct growing_source {
	/* Fill in a whole row; false: there is none. */
	bool (*load)(struct growing_source *s, const void *key, void *ret_row);
	size_t max_rows; /* in memory; 0: any number, and the fields below are not used */
	bool has_evicted;
	/* Save the rows that are in memory. */
	void (*save)(struct growing_source *s);
	/* Fill in the first or the next saved row; false after the last. */
	bool (*next)(struct growing_source *s, bool is_first, void *ret_row);
};

struct growing {
	struct cells cells;
	struct growing_source
		*source; /* borrowed; is asked for each key that is missing. NULL: none */
	const struct grower *grower; /* borrowed */
};

/* Set up an empty table. The key is the first key_bytes of a row. */
void growing_init(struct growing *g, const struct grower *grower, size_t row_bytes,
		  size_t key_bytes);
void growing_finish(struct growing *g);

/* Forget all rows and keep the memory. */
void growing_clear(struct growing *g);

/* Find the row with this key, or add one with zeroes after the key. It may move the other rows. */
void *growing_at(struct growing *g, const void *key);

/* The row with this key, or NULL. It may move the other rows if the table has a source. */
void *growing_find(struct growing *g, const void *key);

/* Move all rows from memory to the source. */
void growing_evict(struct growing *g);

struct growing_scan { /* begins as zeroes */
	const void *row;
	size_t n; /* rows so far */
	_Alignas(16) uint8_t copy[GROWING_ROW_MAX];
};

/* Go to the next row of those in memory and those that were evicted; false after the last. Meanwhile
 * the caller may look up any row, and change the current one through growing_at(). It must add no
 * row to a table that evicts, and begin no other scan. */
bool growing_next(struct growing *g, struct growing_scan *s);

/* The number of rows in memory. */
static inline size_t growing_n(const struct growing *g)
{
	return g->cells.n;
}

/* The i-th row, in the order in which rows were added. */
static inline void *growing_row(const struct growing *g, size_t i)
{
	return g->cells.rows + i * g->cells.row_bytes;
}

#endif
