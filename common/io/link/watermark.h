/* Creates, verifies and keeps HQ's watermarks (proto/PROTOCOL.md). By them, HQ tells a restart of its machine
 * from a snapshot that was put back: see MD17 in hq/core/recovery.h. */
#ifndef TRIB_IO_WATERMARK_H
#define TRIB_IO_WATERMARK_H

#include <stdbool.h>

#include "common/io/keys.h"

/* Return a watermark with its MAC. */
Trib__V1__Watermark watermark_make(const struct node_keys *hq, uint32_t epoch, uint64_t tick,
				   uint64_t seq);

/* True if HQ has made w. False for NULL. */
bool watermark_is_authentic(const struct node_keys *hq, const Trib__V1__Watermark *w);

/* True if a is of a later epoch than b, or else has a later tick, or else a later seq. */
bool watermark_is_later(const Trib__V1__Watermark *a, const Trib__V1__Watermark *b);

/* Copy w to *kept, unless w is NULL or no later. An HQ that was put back must not erase the evidence of that.
 * Never write *kept to a disk: a node that is restored together with HQ must have none. */
void watermark_keep(Trib__V1__Watermark *kept, const Trib__V1__Watermark *w);

/* Return `kept` for an outgoing message, which borrows it, or NULL if it is still zero. */
static inline Trib__V1__Watermark *watermark_if_any(const Trib__V1__Watermark *kept)
{
	return kept->hq_epoch != 0 ? (Trib__V1__Watermark *)(uintptr_t)kept : NULL;
}

#endif
