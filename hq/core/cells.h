/* A hash table of fixed capacity for sums, such as the postings of one group of ingest. Each key
 * has one row, and the rows can be sorted by key.
 *
 * The caller provides all memory. Each row is `row_bytes` long and begins with its key. */
#ifndef TRIB_HQ_CELLS_H
#define TRIB_HQ_CELLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct cells {
	uint8_t *rows;
	size_t row_bytes;
	size_t key_bytes; /* at the start of a row; all are compared, so padding must be zero */
	size_t cap;
	size_t n;
	uint32_t *slots; /* n_slots; 0: empty, else row + 1 */
	size_t n_slots; /* a power of two >= 2 * cap */
	uint32_t *order; /* cap; row numbers in key order after cells_sort */
	uint32_t *scratch; /* cap */
};

/* Forget all rows. */
void cells_clear(struct cells *c);

/* Find the row with this key, or add one with zeroes after the key. NULL: the table is full. */
void *cells_at(struct cells *c, const void *key);

/* The row with this key, or NULL. */
void *cells_find(const struct cells *c, const void *key);

/* Sort the rows by `less` into order[0..n). Equal rows stay in the order of their adding. */
void cells_sort(struct cells *c, bool (*less)(const void *a, const void *b));

/* The i-th row in the order of cells_sort(). */
static inline void *cells_sorted(const struct cells *c, size_t i)
{
	return c->rows + (size_t)c->order[i] * c->row_bytes;
}

#endif
