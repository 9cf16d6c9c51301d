/* Simulates a transactional disk, which keeps only committed writes when the power fails.
 *
 *   disk_touch ──> old bytes are saved, the table is written ──> disk_commit: they are dropped
 *                                                        └─────> disk_roll_back: they are put back
 *
 * The tables in memory are the working state. With the saved bytes put back, they are the durable
 * state. Code that writes to a table must call disk_touch() first, so that a crash loses exactly
 * the writes that were not committed. */
#ifndef TRIB_SIM_DISK_H
#define TRIB_SIM_DISK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tests/sim/heap.h"

struct disk {
	size_t n, used;
	struct disk_note *notes;
	uint8_t *old;
	struct heap *heap;
	bool has_backup;
	struct disk_change *since; /* what was committed after the backup, the newest first */
};

void disk_init(struct disk *d, struct heap *h);

/* Call this before you write len bytes at `at`. The first call begins the transaction. */
void disk_touch(struct disk *d, void *at, size_t len);

#define DISK_SET(d, position, value)                            \
	do {                                                    \
		disk_touch((d), &(position), sizeof(position)); \
		(position) = (value);                           \
	} while (0)

void disk_commit(struct disk *d);
void disk_roll_back(struct disk *d);

/* Note the durable state; go back to the one that was noted last, also more than once. */
void disk_back_up(struct disk *d);
void disk_restore(struct disk *d);

static inline bool disk_has_writes(const struct disk *d)
{
	return d->n > 0;
}

#endif
