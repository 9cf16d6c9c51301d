#include "hq/core/growing.h"

#include <assert.h>
#include <string.h>

#define FIRST_ROWS 256u

static void allocate(struct growing *g, size_t cap)
{
	struct cells *c = &g->cells;

	c->cap = cap;
	c->n = 0;
	c->rows = g->grower->alloc(cap * c->row_bytes);
	c->n_slots = 2 * cap;
	c->slots = g->grower->alloc(c->n_slots * sizeof(*c->slots));
}

void growing_init(struct growing *g, const struct grower *grower, size_t row_bytes,
		  size_t key_bytes)
{
	memset(g, 0, sizeof(*g));
	g->grower = grower;
	g->cells.row_bytes = row_bytes;
	g->cells.key_bytes = key_bytes;
	allocate(g, FIRST_ROWS);
}

void growing_finish(struct growing *g)
{
	g->grower->release(g->cells.rows);
	g->grower->release(g->cells.slots);
	memset(&g->cells, 0, sizeof(g->cells));
}

void growing_clear(struct growing *g)
{
	cells_clear(&g->cells);
}

/* Double the capacity, which means to hash every key again. */
static void grow(struct growing *g)
{
	struct cells old = g->cells;

	allocate(g, 2 * old.cap);
	for (size_t i = 0; i < old.n; i++) {
		const uint8_t *from = old.rows + i * old.row_bytes;

		memcpy(cells_at(&g->cells, from), from, old.row_bytes);
	}
	g->grower->release(old.rows);
	g->grower->release(old.slots);
}

void growing_evict(struct growing *g)
{
	g->source->save(g->source);
	g->source->has_evicted = true;
	growing_clear(g);
}

static void *add(struct growing *g, const void *key)
{
	_Alignas(16) uint8_t copy[GROWING_ROW_MAX];
	void *row;

	if (g->source != NULL && g->source->max_rows > 0 && growing_n(g) >= g->source->max_rows) {
		key = memcpy(copy, key, g->cells.key_bytes); /* it may be part of a row */
		growing_evict(g);
	}
	row = cells_at(&g->cells, key);
	if (row != NULL)
		return row;
	grow(g);
	return cells_at(&g->cells, key);
}

void *growing_at(struct growing *g, const void *key)
{
	void *row = g->source != NULL ? growing_find(g, key) : NULL;

	return row != NULL ? row : add(g, key);
}

void *growing_find(struct growing *g, const void *key)
{
	_Alignas(16) uint8_t loaded[GROWING_ROW_MAX];
	void *row = cells_find(&g->cells, key);

	if (row != NULL || g->source == NULL)
		return row;
	assert(g->cells.row_bytes <= sizeof(loaded));
	if (!g->source->load(g->source, key, loaded))
		return NULL;
	return memcpy(add(g, loaded), loaded, g->cells.row_bytes);
}

bool growing_next(struct growing *g, struct growing_scan *s)
{
	size_t i = s->n++;

	if (g->source == NULL || !g->source->has_evicted) {
		s->row = i < growing_n(g) ? growing_row(g, i) : NULL;
		return s->row != NULL;
	}
	if (i == 0)
		growing_evict(g);
	s->row = s->copy;
	return g->source->next(g->source, i == 0, s->copy);
}
