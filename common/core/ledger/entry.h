/* Packs, unpacks and validates journal entries, and reads the properties that all kinds have.
 *
 * An entry is packed once. Only those bytes are hashed, signed, stored and forwarded, because
 * packing the entry again could give other bytes and so another hash.
 */
#ifndef TRIB_CORE_ENTRY_H
#define TRIB_CORE_ENTRY_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/err.h"
#include "common/core/ledger/kinds.h"
#include "entry.pb-c.h"

#define ENTRY_MAX_BYTES (64u * 1024)
#define ENTRY_MAX_EFFECTS 1100
#define ORDER_NO_MAX 64
#define OPERATOR_MAX 64
#define REASON_MAX 200 /* of a refund, bytes */
#define DECISION_REASON_MAX 800 /* of a decision at HQ: 200 characters */
#define SEAL_MAX_RANGES 64
#define SEAL_MAX_TOTALS 4096
#define SEAL_MAX_DIFFERENCES 4096
#define SEAL_MAX_UNANSWERED 64

/* Entry formats number the additions to existing kinds that an older HQ would ignore, or quarantine.
 * HQ announces its format in StoreSettings, and a store writes nothing of a higher one. The migration
 * that comes with a new format must add `entry_format` to trib.upgrade_due, so that HQ announces it. */
#define ENTRY_FORMAT 1u /* of this version */

/* Number of the entry's kind: its body's field number, or 0 if this version does not know it. */
int entry_kind(const Trib__V1__Entry *e);

/* True if a lot's terms are within their bounds. */
int terms_are_sound(const Trib__V1__LotTerms *t);

/* The holder whose holdings the entry changes: see holder_of(). */
int32_t entry_holder(const Trib__V1__Entry *e);

/* The holder of a lot or receipt that the holder `maker` created, and the holder that an effect
 * changes. Both equal entry_holder(), unless the entry has `late_of`, which means that it was
 * copied from a wrong branch of a journal. Then what the branch itself created belongs to the
 * incarnation that carries the branch, and everything else to the old incarnation. */
int32_t entry_holder_of(const Trib__V1__Entry *e, int32_t maker);
int32_t entry_slice_holder(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *s);

/* The enum order_verb of the order that succeeded by this entry; ORDER_NONE: none did. An entry
 * that cancels an order is never the success of one. */
int entry_order_verb(const Trib__V1__Entry *e);

/* The verb under which the entry uses up or cancels its order number: see kind_record_verb(). */
int entry_record_verb(const Trib__V1__Entry *e);

/* The entry's main amount in fen: what was paid, payable or refunded, or the refund that was
 * undone. 0 if it moves no money. */
int64_t entry_amount(const Trib__V1__Entry *e);

/* What the balance pays for the package that the entry sells, or gets back by the refund of a package that the
 * entry is or undoes. It is no part of entry_amount() (EN20). */
int64_t entry_by_balance(const Trib__V1__Entry *e);

/* The sum of these two: the amount on the customer's receipt. */
int64_t entry_order_amount(const Trib__V1__Entry *e);

/* True if the entry is a sale, or pays for a package from the balance. */
bool entry_is_purchase(const Trib__V1__Entry *e);

/* The slices that are put back by the refund, of either kind, that the entry is or undoes. Returns their number. */
size_t entry_slices_back(const Trib__V1__Entry *e, Trib__V1__SliceBack ***ret_list);

/* The membership that the entry sells; NULL if it sells none. */
static inline const Trib__V1__Membership *entry_membership(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE ? e->sale->membership : NULL;
}

/* The refund of a sale that the entry is, or undoes; NULL if it is neither. */
const Trib__V1__Refund *entry_refund(const Trib__V1__Entry *e);

/* The same for the refund of a top-up. */
const Trib__V1__RefundTopUp *entry_refund_top_up(const Trib__V1__Entry *e);

/* The queued order that the entry ends, or NULL. */
const Trib__V1__Queued *entry_queued(const Trib__V1__Entry *e);

/* What a refund reverses of its sale's discounts and of what points had paid, and HQ's part of that; in fen.
 * fold_entry() must have accepted its entry. */
static inline int64_t refund_off(const Trib__V1__Refund *b)
{
	int64_t sum = b->paid_by_points;

	for (size_t i = 0; i < b->n_discounts; i++)
		sum += b->discounts[i]->amount;
	return sum;
}

static inline int64_t refund_off_by_hq(const Trib__V1__Refund *b)
{
	int64_t sum = 0;

	for (size_t i = 0; i < b->n_discounts; i++)
		sum += b->discounts[i]->by_hq;
	return sum;
}

/* The store whose revenue the entry changes. That is its own, unless it refunds another store's service. */
static inline int32_t entry_revenue_store(const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *b = entry_refund(e);

	return b != NULL && b->is_service && b->has_of_node ? b->of_node : e->node;
}

/* True if the entry is a walk-in sale, or a refund of one, or the reversal of such a refund. These have no
 * account, and so no effects. */
static inline bool entry_is_walk_in(const Trib__V1__Entry *e)
{
	if (e->has_account)
		return false;
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE ? e->sale->is_walk_in != 0 :
							    entry_refund(e) != NULL;
}

/* Pack into buf[0..cap). ERR_FULL if the entry does not fit or is longer than ENTRY_MAX_BYTES. */
int MUST_CHECK entry_pack(const Trib__V1__Entry *e, uint8_t *buf, size_t cap, size_t *ret_len);

/* Check what must hold for entries of every kind: ids have their lengths, texts are UTF-8 within
 * their bounds and without control characters, dates are in range, and effects have a known unit
 * and appear at most once per (unit, lot). Also check what the kind's `fault` checks (kinds.h).
 * ERR_INVALID with a static reason in *ret_why. */
int MUST_CHECK entry_check(const Trib__V1__Entry *e, const char **ret_why);

/* Unpack an entry. It must pass wire_check() and entry_check(), and be from (node, incarnation,
 * seq). Memory comes from the arena; the entry borrows nothing from `bytes`. ERR_INVALID with a
 * static reason in *ret_why. */
int MUST_CHECK entry_unpack(const void *bytes, size_t len, int32_t node, uint32_t incarnation,
			    uint64_t seq, struct arena *a, Trib__V1__Entry **ret_entry,
			    const char **ret_why);

/* True if s is valid UTF-8 of 0..max bytes without control characters. */
int text_is_valid(const char *s, size_t max);

#endif
