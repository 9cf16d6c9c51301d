/* Describes lots that pay only for one item, such as a package of twelve massages.
 *
 * A package is a lot of value whose terms have an item. Its principal is what was paid, and its bonus is
 * the rest of the list price of all uses. So it is booked, moved, settled and refunded like any other
 * lot. A coupon is a lot of one use: see till/coupon.h. docs/internals/offers/entitlements.md gives the reasons.
 *
 * Invariants
 *   EN1  A lot with an item pays only for that item, and is never part of the account's balance. It is
 *        spent and moved only in multiples of `per_use`.
 *   EN2  The keep rules leave its slices where they are. Another store fetches only the uses that it
 *        serves.
 *   EN3  After `last_day` only a manager's lane may use it. Nothing of it expires.
 *   EN20 What the balance pays for a package is no new top-up, and is never paid out. A refund goes to the
 *        other tender first, and then back into the lots that paid.
 */
#ifndef TRIB_CORE_ITEMS_H
#define TRIB_CORE_ITEMS_H

#include "common/core/ledger/account.h"
#include "down.pb-c.h"

#define ITEMS_LISTED 64 /* lots of one unit that facts and answers list; those that end first */

static inline bool effect_has_item(const Trib__V1__SliceEffect *f)
{
	return f->terms != NULL && f->terms->item != NULL;
}

/* The item of terms that have one. An id that is too long is cut off. */
struct lot_item item_of_terms(const Trib__V1__LotTerms *t);

/* Put an item into the terms, which then borrow `id`. */
void item_put(Trib__V1__LotTerms *t, char *id, const struct lot_item *item);

/* Remove the item from the terms. */
void item_remove(Trib__V1__LotTerms *t);

bool item_is_same(const struct lot_item *x, const struct lot_item *y);

/* The entry's first effect on a package, or NULL. */
const Trib__V1__SliceEffect *entry_package(const Trib__V1__Entry *e);

/* The entry's first effect on a coupon of this rule, or with NULL of any rule. NULL: it has none. */
const Trib__V1__SliceEffect *entry_coupon(const Trib__V1__Entry *e, const char *rule);

/* How many whole uses the effect adds; below 0: takes. It must have an item. */
int64_t effect_uses(const Trib__V1__SliceEffect *f);

/* The part of the entry's postings to principal and bonus that belongs to packages. */
struct slice_live entry_package_change(const Trib__V1__Entry *e);

/* True if the effect is on a lot that pays, or has paid, for the package that e sells or refunds (EN20). */
bool effect_pays_for_package(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *f);

/* The sum of these effects. It is below 0 for a purchase. */
struct slice_live entry_balance_change(const Trib__V1__Entry *e);

/* One lot with an item, as a node knows it. The pointers are into the account. */
struct item_sum {
	const struct slice *terms;
	const struct slice *held; /* NULL: this node has none of it */
	const struct item_lot *other; /* NULL: nothing is known of other nodes */
	int64_t here, left; /* principal + bonus: at this node, and at all nodes together */
};

/* The account's next lot with an item, in no special order; false after the last. *at is 0 at first. */
bool items_next(const struct account *a, uint32_t *at, struct item_sum *ret);

/* The same for one lot. False: it is not known, or has no item. */
bool items_find(const struct account *a, int32_t unit, int64_t lot, struct item_sum *ret);

/* True if x is to be used before y: it ends earlier, or is older. */
bool item_is_sooner(const struct slice *x, const struct slice *y);

/* Replace a->item_lots by what the facts say of other holders than own_store. Unsound facts are left
 * out. */
void items_learn(struct account *a, const Trib__V1__AccountFacts *f, const char *own_store);

/* Add what the entry returned to HQ to a->item_lots: it is elsewhere now, but is still the member's. */
void items_add_returned(struct account *a, const Trib__V1__Entry *e);

#endif
