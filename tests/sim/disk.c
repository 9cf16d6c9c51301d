#include "tests/sim/disk.h"

#include <assert.h>
#include <string.h>

#define MAX_NOTES 16384u
#define MAX_BYTES (4u << 20)

struct disk_note {
	void *at;
	size_t len;
};

struct disk_change {
	struct disk_change *before;
	struct disk_note note;
	uint8_t old[];
};

void disk_init(struct disk *d, struct heap *h)
{
	*d = (struct disk){ .heap = h,
			    .notes = heap_room(h, MAX_NOTES * sizeof(*d->notes)),
			    .old = heap_room(h, MAX_BYTES) };
}

void disk_touch(struct disk *d, void *at, size_t len)
{
	assert(d->n < MAX_NOTES && d->used + len <= MAX_BYTES);
	d->notes[d->n++] = (struct disk_note){ .at = at, .len = len };
	memcpy(d->old + d->used, at, len);
	d->used += len;
}

void disk_commit(struct disk *d)
{
	for (size_t i = 0, at = 0; i < d->n && d->has_backup; at += d->notes[i++].len) {
		struct disk_change *x = heap_room(d->heap, sizeof(*x) + d->notes[i].len);

		x->before = d->since;
		x->note = d->notes[i];
		memcpy(x->old, d->old + at, x->note.len);
		d->since = x;
	}
	d->n = 0;
	d->used = 0;
}

void disk_roll_back(struct disk *d)
{
	while (d->n > 0) { /* backwards, so that the oldest bytes are written last */
		const struct disk_note *x = &d->notes[--d->n];

		d->used -= x->len;
		memcpy(x->at, d->old + d->used, x->len);
	}
}

void disk_back_up(struct disk *d)
{
	d->has_backup = true;
	d->since = NULL;
}

void disk_restore(struct disk *d)
{
	assert(d->has_backup && d->n == 0);
	for (; d->since != NULL; d->since = d->since->before)
		memcpy(d->since->note.at, d->since->old, d->since->note.len);
}
