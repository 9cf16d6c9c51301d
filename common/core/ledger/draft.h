/* Builds the parts that entries of several kinds have: slice effects, points and tenders.
 *
 * The decisions of till.h collect an entry's effects in a `struct draft`, and then call
 * draft_finish(). That function checks that the account would accept the entry (T2).
 */
#ifndef TRIB_CORE_DRAFT_H
#define TRIB_CORE_DRAFT_H

#include "common/core/ledger/lots.h"
#include "common/core/till/till.h"

/* Facts of the account before the operation: available_here, total, points_held. */
struct till_facts draft_facts(const struct account *acc, int32_t today);

/* The error code for an account that lacks value at this node. CODE_INSUFFICIENT_HERE: the
 * account's home store or HQ may know of more value. CODE_INSUFFICIENT_BALANCE: no other node can
 * know of more, or HQ has just reported the total. */
enum code draft_shortage(const struct till_context *t, const struct account *acc);

/* The need (till.h) for the points that the operation requires and this node lacks. */
struct till_need draft_need_points(const struct till_facts *facts, bool takes_less);

/* True if e is an entry of this account. */
bool draft_is_entry_of(const Trib__V1__Entry *e, const struct account *acc);

/* What rules may ask about the customer, as an entry records it. */
struct draft_customer {
	char *account_type, *tier; /* in the arena; tier may be NULL */
	char **paid_tiers; /* in the arena */
	size_t n_paid_tiers;
	bool is_birthday, is_first_purchase;
};

/* Collect the customer's attributes for an entry. Entries are never deleted, so the entry records a
 * birthday only if a rule of the set depends on it. ERR_FULL. */
int MUST_CHECK draft_customer(const struct till_context *t, const struct account *acc,
			      struct arena *a, struct draft_customer *ret);

/* Effects of an entry under construction, in arena memory. */
struct draft {
	struct arena *arena; /* borrowed */
	size_t n, cap;
	Trib__V1__SliceEffect **effects;
	int64_t points_owed; /* the change */
};

/* Start a draft with space for cap effects. ERR_FULL. */
int MUST_CHECK draft_init(struct draft *d, struct arena *a, size_t cap);

/* Add an effect on (unit, lot). terms is in arena memory, or NULL. ERR_FULL. */
int MUST_CHECK draft_add(struct draft *d, Trib__V1__Unit unit, int64_t lot, int64_t principal,
			 int64_t bonus, Trib__V1__LotTerms *terms);

/* The terms of s in arena memory, or NULL when the arena is full. */
Trib__V1__LotTerms *draft_terms(struct draft *d, const struct slice *s);

/* A copy of an entry's terms in arena memory, or NULL when the arena is full. */
Trib__V1__LotTerms *draft_terms_copy(struct draft *d, const Trib__V1__LotTerms *from);

/* Add the effects that take these parts of slices. ERR_FULL. */
int MUST_CHECK draft_take(struct draft *d, const struct lot_taken *taken, size_t n);

/* Add the effects that put stored value back into the lots that paid the receipt, as lots_give_back() chooses, and
 * list the slices for the refund's body. ERR_FULL, ERR_INVALID. */
int MUST_CHECK draft_give_back(struct draft *d, const struct receipt *of, int32_t today,
			       int64_t before, int64_t after, Trib__V1__SliceBack ***ret_list,
			       size_t *ret_n);

/* The lot for points that are earned now. They last until the end of the month in which the rules' `points_days`
 * after the business day are over. */
int64_t draft_points_lot(const struct till_context *t);

/* Take `used` points, those that expire first, and give `earned` ones. Both are >= 0, and the account must hold the
 * used ones. What is earned beyond them first pays what the member owes. The draft needs space for all slices of the
 * account and one more. ERR_FULL. */
int MUST_CHECK draft_gain_points(struct draft *d, const struct till_context *t,
				 const struct account *acc, int64_t earned, int64_t used);

/* Take points (>= 0) from the slices that are held here and not expired, those that expire first. *ret_rest is what
 * could not be taken. The draft needs space for all slices of the account. ERR_FULL. */
int MUST_CHECK draft_take_points(struct draft *d, const struct account *acc, int32_t today,
				 int64_t points, int64_t *ret_rest);

/* Whether the points that this sale or top-up gave have expired. Its refund then takes none back. */
bool draft_have_points_expired(const Trib__V1__Entry *given, int32_t today);

/* Take back points (>= 0) that the entry `given` gave; what can't be taken becomes the member's debt. They come from
 * that entry's own lots, and then from those that expire last. In the other order, a member could buy and refund to
 * swap points that soon expire for new ones. ERR_FULL. */
int MUST_CHECK draft_claw_points(struct draft *d, const struct account *acc, int32_t today,
				 const Trib__V1__Entry *given, int64_t points);

/* Give back `returned` points that the entry `taken` took, and take back `clawed` ones like draft_claw_points(). Both
 * are >= 0. What is returned beyond the clawed points first pays what the member owes. The rest goes back into the lots
 * that it came from, so that undoing never renews points. Points that came from no lot, because they had become a debt,
 * go to draft_points_lot(). The draft needs space for all effects of `taken`, all slices of the account, and one more.
 * ERR_FULL. */
int MUST_CHECK draft_undo_points(struct draft *d, const struct till_context *t,
				 const struct account *acc, const Trib__V1__Entry *taken,
				 int64_t returned, int64_t clawed);

/* True if a slice would hold more than its lot was issued with (A5); it then sets
 * facts->is_overfull. This can happen if a lost host spent the same value a second time, and both
 * sales are refunded at one store. */
bool draft_overfills(const struct draft *d, const struct account *acc, struct till_facts *facts);

/* Refuse the quantity of the request's line with this index, because it seems to count pieces, not
 * thousandths. Returns CODE_BAD_VALUE, or CODE_INTERNAL if the arena is full. */
enum code draft_refuse_qty(struct arena *a, size_t index, struct detail detail,
			   struct till_facts *facts);

/* Put account, effects, points_owed and the rules version into *ret_entry, whose body is set.
 * Returns what account_check says of the entry (T2), or ERR_FULL if the arena is full. After an
 * error *ret_entry must not be used. */
int MUST_CHECK draft_finish(const struct draft *d, const struct till_context *t,
			    const struct account *acc, Trib__V1__Entry *ret_entry);

/* A tender in arena memory, or NULL when the arena is full. payment_ref may be NULL. */
Trib__V1__Tender *draft_tender(struct arena *a, const char *type, int64_t amount,
			       const char *payment_ref);

/* Name the store that received the payment in a tender that t's node pays out for the receipt. Nothing
 * is named if that is the same node, if the tender is cash, which leaves the node's own drawer, or if
 * HQ would not understand it. */
void draft_name_receiver(const struct till_context *t, const struct receipt *of,
			 Trib__V1__Tender *paid_out);

#endif
