/* Chooses the lots from which a sale takes its amount, and the lots to which a refund returns
 * it.
 */
#ifndef TRIB_CORE_LOTS_H
#define TRIB_CORE_LOTS_H

#include "common/core/ledger/account.h"
#include "common/core/ledger/lot_records.h"
#include "down.pb-c.h"

struct lot_taken {
	const struct slice *slice; /* borrowed from the account */
	int64_t principal, bonus; /* one of them above 0 */
};

/* Choose the slices that pay `amount` (>= 0) of stored value on `today`: first those of which a
 * part expires soonest, then the oldest. `how` splits the x fen that a slice pays into principal
 * and bonus. Pro rata, bonus = floor(x * bonus / (principal + bonus)), with the amounts that the
 * slice held before. ret_taken must have space for acc->n_slices.
 *
 * Slices with an item are left alone (EN1). Returns the sum taken, which is below `amount` if less can be spent. */
int64_t lots_take(const struct account *acc, int32_t today, Trib__V1__Consumption how,
		  int64_t amount, struct lot_taken *ret_taken, size_t *ret_n);

/* What so many uses take of a package's slice, which must hold them. It is always pro rata, so that each
 * store that serves a use earns the same part of the price. */
struct lot_taken lots_take_uses(const struct slice *s, int64_t uses);

struct lot_back {
	const Trib__V1__SliceEffect *taken; /* borrowed from the sale's entry; has terms */
	int64_t lot; /* that it goes to: the credit lot, if the lot is closed */
	int64_t principal, bonus; /* put back into the holding */
	int64_t expired_bonus; /* expires at once, so it is not put back */
	int64_t of_closed; /* the part of all this that was taken from a closed lot */
	struct borne borne; /* the bearers' cost of bonus and expired_bonus that is reversed */
};

/* What lots_give_back() must know of the sale's lots. */
struct lots_known {
	int32_t today;
	size_t n;
	const struct lot_record *records; /* of n lots; borrowed */
};

/* Choose what goes back into the lots when the refunded stored value of a sale rises from `before`
 * to `after`. Both are sums over all refunds.
 * The slice that was taken last is refilled first. If the sale took t from a slice, and r of it is
 * back, then floor(r * bonus taken / t) of r is bonus. So refunds in pieces end at the same sums as
 * one refund of all. If the lot's last day is over, the bonus expires at once. The principal
 * becomes an ordinary slice again, since a refund must not take what the member paid. For what
 * comes back to a closed lot, the member gets what lot_due_again() says, in the credit lot.
 * ret_back has space for sale->n_effects. ERR_INVALID: the entry's effects do not cover `after`, or
 * lack terms. */
int MUST_CHECK lots_give_back(const Trib__V1__Entry *sale, const struct lots_known *known,
			      int64_t before, int64_t after, struct lot_back *ret_back,
			      size_t *ret_n);

#endif
