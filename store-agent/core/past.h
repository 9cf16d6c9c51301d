/* How a new box gets the journals of its shop's earlier lives.
 *
 *   the newest entries ──> the index ──> the other entries, newest first ──> is there more index?
 *   └──────── AWAITED: no order ──────┘  └────────── FETCHING ──────────┘        COMPLETE
 *                                                        ^──────── late entries ────────┘
 *
 * Each certificate names where the life before was fenced, and seeds its own life's chain. So the box's
 * own certificate proves everything up to those places, backwards. Only HQ's signature vouches for late
 * entries, and for one that an order needs before the proof has come to it.
 *
 * Invariants
 *   P1  no order is decided before the box has had the whole index
 *   P2  an order whose name is in the index is not decided without the entries of that name
 *   P3  a day that an earlier life has sealed gets no entry, unless it had one before the box knew */
#ifndef TRIB_STORE_PAST_H
#define TRIB_STORE_PAST_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/chain.h"
#include "common/core/entry.h"
#include "common/core/past_name.h"
#include "wire.pb-c.h"

/* One number for any entry of the shop: its seq if it is of this life, and else this. Wherever a record
 * or an answer has a seq, it may be such a number. */
static inline uint64_t past_ref(uint32_t life, uint64_t seq)
{
	return (uint64_t)life << 32 | seq;
}

/* 0: the entry is of this life. */
static inline uint32_t past_life(uint64_t ref)
{
	return (uint32_t)(ref >> 32);
}

static inline uint64_t past_seq(uint64_t ref)
{
	return ref & UINT32_MAX;
}

/* Entries of one earlier life, by their refs. last 0: none. */
struct past_span {
	uint64_t first, last;
};

/* Where the entries of a business day lie in earlier lives, the oldest first. */
struct past_day {
	size_t n;
	struct past_day_part {
		struct past_span span;
		uint8_t head[HEAD_BYTES]; /* of the last one */
	} parts[SEAL_MAX_RANGES - 1];
};

/* Where the life before this certificate's was fenced, with a ref as its seq; 0: there was none. */
struct position past_fence(const Trib__V1__Certificate *c);

/* Compute the head of each entry of a page. If the page ends at *unproven, move that back to where the
 * page begins, or to the fence of the life before. ERR_CHAIN: it ends there, but with another head, or
 * it begins with another seed than its certificate's. */
int MUST_CHECK past_prove(const Trib__V1__PastEntries *page, struct arena *a,
			  struct position *unproven,
			  uint8_t ret_heads[PAST_PAGE_MAX_ENTRIES][HEAD_BYTES]);

/* ---- when to ask, and for how much ---- */

#define PAST_PAUSE_MIN_MS 250u
#define PAST_PAUSE_MAX_MS 30000u
#define PAST_PATIENCE_MS 4000u /* for an answer, besides the pause */
#define PAST_PAGE_MIN_BYTES 2048u

struct past_pace {
	uint32_t page_bytes;
	uint32_t pause_ms;
	uint64_t quickest_ms; /* of all answers: about the round trip */
	uint64_t indexed_ms; /* when HQ last said that the index is whole; monotonic */
	bool is_disproved; /* HQ's entries are not those that the certificate names */
};

struct past_look {
	uint64_t now_ms;
	bool is_awaited;
	bool is_newest; /* no entry is proven yet */
	bool has_room; /* the disk is far from stopping sales */
};

void past_pace_init(struct past_pace *p);

/* A page came after so long; ask for the next one at once. Tills' wants wait behind a page, so on a
 * narrow line the pages get smaller. */
void past_pace_answered(struct past_pace *p, uint64_t took_ms);

/* Whether to ask for the entries that the box lacks now, and not for the index. */
bool past_pace_wants_entries(const struct past_pace *p, const struct past_look *l);

/* We ask. Returns how long to pause if nothing new comes of it, which is longer each time. */
uint32_t past_pace_pause(struct past_pace *p);

#endif
