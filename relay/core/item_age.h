/* Decides whether an item of the spool is old enough to be pruned.
 *
 * An item's age follows from the time that its author wrote into it.
 * That time may be wrong. It only delays pruning, and never
 * allows more than R9 of relay.h does. */
#ifndef TRIB_RELAY_ITEM_AGE_H
#define TRIB_RELAY_ITEM_AGE_H

#include <protobuf-c/protobuf-c.h>
#include <stdbool.h>
#include <stdint.h>

#include "common/core/arena.h"

/* Whether an entry, or else a down message, is at least keep_days old. An item that is unreadable, or
 * is dated more than a day ahead, counts as old: it would otherwise keep all later items for ever.
 * Leaves the arena as it was. */
bool item_is_old(bool is_entry, const ProtobufCBinaryData *item, int64_t wall_ms,
		 uint32_t keep_days, struct arena *a);

#endif
