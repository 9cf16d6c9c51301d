/* Computes the region view: the relay's own sums of each store's sales and holdings.
 *
 * With these sums the relay can report on its region while HQ is offline. They are made from the
 * entries that a store sends up, and from the grants that HQ sends down.
 *
 *   journal    base ─── counted ───> up ─── behind ───> end of the spool     day totals, holdings
 *   down log        ─── counted ───> down ─ behind ───> end of the spool     grants: holdings
 *
 * There is one view for each incarnation of a store. It counts the items of the relay's spool some
 * time after they arrived. This core computes what one item changes; io keeps the sums and the two
 * cursors as rows.
 *
 * Invariants
 *   V1  A view is the sum of the items that it has counted, each once. Their order does not matter,
 *       so the journal and the down log are counted independently.
 *   V2  A view continues only if the spool still holds the entry that the view counted last. If the
 *       spool was restarted after that entry, or holds different entries, a new view starts with
 *       what the spool has.
 *   V3  A view that starts in the middle of a journal (base_seq > 0) lacks the earlier entries, so
 *       an account's sum may be below zero. The relay then reports zero, which is the least that
 *       the store can hold.
 *   V4  Such a view leaves out the grants that its first entry covers, because the store may have
 *       spent them before that entry.
 *   V5  An invalid entry is in no sum, as at HQ, but counts in `skipped`. An entry of a kind that
 *       this relay does not know still changes the holdings, as its header says. */
#ifndef TRIB_RELAY_REGION_H
#define TRIB_RELAY_REGION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/chain.h"
#include "common/core/err.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/fold.h"

struct region_sum {
	int64_t count, amount; /* minor units */
};

/* One business day of a store. An order that is cancelled on this day is subtracted again. */
struct region_day {
	int32_t day; /* days since 1970-01-01 */
	struct region_sum top_ups, sales;
	struct region_sum refunds; /* of sales and of top-ups */
};

/* How a store has closed a day. The numbers are stored. If two incarnations differ, the higher
 * number applies. */
enum region_seal {
	REGION_SEAL_NONE = 0,
	REGION_SEAL_UNKNOWN = 1, /* the row has a state that this version does not know */
	REGION_SEAL_AGREES = 2, /* or the till gave no figures */
	REGION_SEAL_DIFFERS = 3,
};

struct region_value {
	int64_t principal, bonus, points;
	int64_t packages; /* their principal and bonus: owed, but no part of the balance (EN1) */
};

struct region_view {
	uint64_t base_seq;
	struct position up;
	uint64_t down_seq;
	bool is_down_open; /* covered_seq is known (V4): down messages can be counted */
	uint64_t covered_seq;
	int64_t liability; /* principal and bonus held at the store or under way to it; see V3 */
	uint64_t skipped; /* V5 */
	bool has_day;
	struct region_day day; /* of the last entry */
};

/* What one item changes. */
struct region_change {
	bool has_day; /* entries only */
	struct region_day day;
	bool has_account;
	uint8_t account[ACCOUNT_ID_BYTES];
	bool is_opening; /* the entry opens the account */
	enum region_seal seal; /* the entry closes sealed_day */
	int32_t sealed_day;
	struct region_value value;
	int64_t wall_ms; /* when the entry was written, by the store's clock */
};

/* Start a view, with nothing counted yet, of a journal that the spool holds from `base` on. */
void region_view_init(struct region_view *v, const struct position *base);

/* Whether the view can continue (V2). own_head: the spool's head at v->up.seq, NULL if none. */
bool region_view_goes_on(const struct region_view *v, const uint8_t *own_head);

/* Read the entry that follows v->up; *ret describes what it changes. The first entry of a view that
 * starts in the middle of a journal also sets v->covered_seq (V4). Uses the arena; overwrites
 * `scratch`. ERR_INVALID: the entry is invalid (V5). */
int MUST_CHECK region_read_entry(struct region_view *v, int32_t node, uint32_t incarnation,
				 const ProtobufCBinaryData *item, struct arena *a,
				 struct fold *scratch, struct region_change *ret);

/* Read the down message that follows v->down_seq, likewise; v->is_down_open must be true.
 * ERR_INVALID: the message is invalid. */
int MUST_CHECK region_read_down(const struct region_view *v, const ProtobufCBinaryData *item,
				struct arena *a, struct region_change *ret);

/* Add one day's sums to another's. ERR_OVERFLOW: nothing is added. */
int MUST_CHECK region_add_day(struct region_day *to, const struct region_day *by);

/* Add a change to the sums of its day, and to what its account holds at the store. Either may be
 * NULL if the change has no day or no account. ERR_OVERFLOW: nothing is added, because a sum would
 * overflow, or a holding or the liability would exceed HELD_MAX. */
int MUST_CHECK region_add(struct region_view *v, struct region_day *day, struct region_value *held,
			  const struct region_change *c);

/* The least that the store can hold if its sum is this one (V3). */
struct region_value region_least(const struct region_value *sum);

#endif
