/* Allocates the memory of one simulated chain.
 *
 * Allocations are never freed one by one. heap_reset() discards all of them before the next
 * chain. */
#ifndef TRIB_SIM_HEAP_H
#define TRIB_SIM_HEAP_H

#include <stddef.h>
#include <stdint.h>

#define HEAP_MAX_BLOCKS 256

struct heap {
	size_t n_blocks, block; /* allocated; under use */
	size_t used; /* of that block */
	uint8_t *blocks[HEAP_MAX_BLOCKS];
	size_t sizes[HEAP_MAX_BLOCKS];
};

/* Memory that is not cleared, for tables that count their rows. */
void *heap_room(struct heap *h, size_t size);

/* Zeroed memory. */
void *heap_alloc(struct heap *h, size_t size);
void *heap_copy(struct heap *h, const void *from, size_t size);

/* Forget everything; the blocks stay for the next chain. */
void heap_reset(struct heap *h);

#endif
