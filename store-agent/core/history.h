/* Verifies and paces the backfill: how a new host gets the journals of earlier incarnations.
 *
 * A till may retry, cancel or refund an order that the previous host made, so the new host needs
 * the store's history. HQ sends it in pages. The index has a short hash of each order's name, so
 * the host can sell before it has all entries.
 *
 *   the newest entries ──> the index ──> the other entries, newest first ──> is there more index?
 *   └──────── AWAITED: no order ──────┘  └────────── FETCHING ──────────┘        COMPLETE
 *                                                        ^──────── late entries ────────┘
 *
 * Each certificate names the position at which the previous incarnation was fenced, and seeds the
 * hash chain of its own incarnation. So the host's own certificate proves, backwards, all entries
 * up to those positions. Only HQ's signature vouches for late entries, and for an entry that an
 * order needs before the proof has reached it.
 *
 * Invariants
 *   P1  The host decides no order before it has received the whole index. Otherwise it could carry
 *       out an order of an earlier incarnation a second time.
 *   P2  If an order's name is in the index, the host does not decide the order until it has the
 *       entries with that name.
 *   P3  A day that an earlier incarnation has sealed gets no new entry, unless this host had
 *       already written an entry of that day before it received the seal. */
#ifndef TRIB_STORE_HISTORY_H
#define TRIB_STORE_HISTORY_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/chain.h"
#include "common/core/history_name.h"
#include "common/core/ledger/entry.h"
#include "wire.pb-c.h"

/* Make a ref: a number that names an entry of an earlier incarnation. An entry of this incarnation
 * is named by its plain seq. Wherever a record or an answer has a seq, it may be a ref. */
static inline uint64_t history_ref(uint32_t incarnation, uint64_t seq)
{
	return (uint64_t)incarnation << 32 | seq;
}

/* The incarnation of a ref; 0: the entry is of this incarnation. */
static inline uint32_t history_incarnation(uint64_t ref)
{
	return (uint32_t)(ref >> 32);
}

static inline uint64_t history_seq(uint64_t ref)
{
	return ref & UINT32_MAX;
}

/* Entries of one earlier incarnation, by their refs. last 0: none. */
struct history_span {
	uint64_t first, last;
};

/* Where the entries of a business day lie in earlier incarnations, the oldest first. */
struct history_day {
	size_t n;
	struct history_day_part {
		struct history_span span;
		uint8_t head[HEAD_BYTES]; /* of the last one */
	} parts[SEAL_MAX_RANGES - 1];
};

/* Where the incarnation before this certificate's was fenced, with a ref as its seq; 0: there was
 * none. */
struct position history_fence(const Trib__V1__Certificate *c);

/* Compute the head of each entry of a page. If the page ends at *unproven, move that back to where
 * the page begins, or to the fence of the incarnation before. ERR_CHAIN: it ends there, but with
 * another head, or it begins with another seed than its certificate's. */
int MUST_CHECK history_prove(const Trib__V1__HistoryEntries *page, struct arena *a,
			     struct position *unproven,
			     uint8_t ret_heads[HISTORY_PAGE_MAX_ENTRIES][HEAD_BYTES]);

/* ---- when to ask, and for how much ---- */

#define BACKFILL_PAUSE_MIN_MS 250u
#define BACKFILL_PAUSE_MAX_MS 30000u
#define BACKFILL_PATIENCE_MS 4000u /* for an answer, besides the pause */
#define HISTORY_PAGE_MIN_BYTES 2048u

struct backfill_pace {
	uint32_t page_bytes;
	uint32_t pause_ms;
	uint64_t quickest_ms; /* of all answers: about the line's latency */
	uint64_t indexed_ms; /* when HQ last said that the index is whole; monotonic */
	bool is_disproved; /* HQ's entries are not those that the certificate names */
};

struct history_look {
	uint64_t now_ms;
	bool is_awaited;
	bool is_newest; /* no entry is proven yet */
	bool has_room; /* the disk is far from stopping sales */
};

void backfill_pace_init(struct backfill_pace *p);

/* Note that a page arrived after took_ms; the caller asks for the next one at once. Tills' wants
 * wait behind a page, so on a slow line the pages get smaller. */
void backfill_pace_answered(struct backfill_pace *p, uint64_t took_ms);

/* Whether to ask for the entries that the host lacks now, and not for the index. */
bool backfill_pace_wants_entries(const struct backfill_pace *p, const struct history_look *l);

/* Call this for each request. Returns how long to pause if the request brings nothing new; the
 * pause grows each time. */
uint32_t backfill_pace_pause(struct backfill_pace *p);

#endif
