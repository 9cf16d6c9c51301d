/* Computes the periods of paid memberships, and what their refunds pay.
 *
 * A membership is a sale that gives a tier for a period. Offline stores may sell periods that overlap,
 * so the days in an entry are not always those on which the member has the tier:
 *
 *   entries   A: 03-10 ──── 04-09        queue   03-10 ──── 04-09
 *             B: 03-10 ──── 04-09                                 04-10 ──── 05-10 = paid_until
 *
 * HQ queues all memberships of an account, and sends the result in its facts. A store adds those of
 * its own entries that the facts do not include yet.
 *
 * Invariants
 *   EN4  A period is a number of days. Those of a tier are queued in the order of their sales. Each begins
 *        on the day of its sale, or after the previous one, or after the award that its sale names. Only
 *        memberships_queue() computes these days, and the order in which entries arrive does not matter.
 *   EN5  A refund ends a period only if it pays back all days that have not begun, or the price less the
 *        savings. It then records the days used. Whatever days it records, the period keeps each day that is
 *        still paid, and no unpaid day. It keeps the refund's own day only to lead into a later period of
 *        its tier. A cancelled order has no days.
 *
 * Two accounts have a queue each until they are merged. A day that has begun by then stays used, and a
 * running period is paused while the other account's earlier ones run:
 *
 *                  merge
 *   A: ──────────────┼──────────
 *   B:        ───────┼ · paused ·────────────────
 *
 * The queue also skips the days of a period's own pauses (pause.h). A transferred period keeps its sale,
 * price and length. It has a fact in the queue of each account that has held it, with that holder's days.
 *
 * Days count from 1970-01-01.
 */
#ifndef TRIB_CORE_MEMBERSHIP_H
#define TRIB_CORE_MEMBERSHIP_H

#include "common/core/arena.h"
#include "common/core/ledger/pause.h"
#include "common/core/ledger/tier_list.h"

#define MEMBERSHIP_MAX_MONTHS 120
#define MEMBERSHIP_MAX_DAYS 3660 /* of a period, and from a sale to its first day */
#define MEMBERSHIPS_LISTED 64 /* in facts and answers */
#define MEMBERSHIP_LAST_DAY 2932896 /* 9999-12-31 */
#define MEMBERSHIP_NO_DAY INT32_MIN

/* The day before the same date `months` later. If that month lacks the date, the month's last day.
 * first_day must not be negative. */
int32_t membership_last_day(int32_t first_day, int32_t months);

/* How many days of the queued period have begun on `day`, with those of earlier holders. */
int32_t membership_days_used(const Trib__V1__MembershipFact *m, int32_t day);

/* How many of its days a transfer at the end of `day` would move. None after a refund has ended it. */
int32_t membership_days_left(const Trib__V1__MembershipFact *m, int32_t day);

/* Whether the queued period gives its tier on `day`. */
bool membership_holds_on(const Trib__V1__MembershipFact *m, int32_t day);

/* The day on which the queued period starts: after the pause, if it begins with one. */
int32_t membership_first_day(const Trib__V1__MembershipFact *m);

struct day_range {
	int32_t first, last;
};

/* The next unbroken range of days after `day` on which this holder uses the queued period up, as if
 * nothing was refunded. False: there is none. */
bool membership_next_paid_days(const Trib__V1__MembershipFact *m, int32_t day,
			       struct day_range *ret);

/* The price of the days that have not begun on `day`, less the refunds so far; never below 0. */
int64_t membership_price_left(const Trib__V1__MembershipFact *m, int32_t day);

/* What the customer's cancellation pays on `day`: the same, but at most the price less the savings and the
 * refunds. trib.unearned() is the same in SQL. */
int64_t membership_refund(const Trib__V1__MembershipFact *m, int32_t day);

/* The points that a refund of `amount` fen takes back. */
int64_t membership_points_back(const Trib__V1__MembershipFact *m, int64_t amount);

/* Why the membership of this sale is out of bounds, as static text. NULL if it is valid. */
const char *membership_fault(const Trib__V1__Entry *e);

/* True if the queued membership gives its tier on at least one day. */
static inline bool membership_has_days(const Trib__V1__MembershipFact *m)
{
	return m->ends >= m->begins;
}

/* Sort f->sold by their sales, and give each its days (EN4, EN5). */
void memberships_queue(Trib__V1__MembershipFacts *f);

/* Queue the periods of one account, and record what they have used before it is merged on `day`. Later
 * calls of memberships_queue() move only the other days. */
void memberships_prepare_merge(Trib__V1__MembershipFacts *f, int32_t day);

/* Apply one of this store's entries: the sale of a membership, its refund, or the reversal of that.
 * `store` is the store's code. Call memberships_queue() after the last entry. ERR_FULL: the arena is. */
int MUST_CHECK memberships_fold(Trib__V1__MembershipFacts *f, const Trib__V1__Entry *e,
				const char *store, struct arena *a);

/* Add `amount` fen, which may be negative, to the savings of the period of this sale. f may be NULL. */
void memberships_add_saved(const Trib__V1__MembershipFacts *f, int32_t node, uint32_t incarnation,
			   uint64_t seq, int64_t amount);

/* The functions below need queued facts. */

/* The period by which the member has the paid tier on `day`. If a refund has left none, it is the refunded
 * one. NULL: there is neither. f may be NULL. */
const Trib__V1__MembershipFact *memberships_in_use(const Trib__V1__MembershipFacts *f,
						   const char *tier, int32_t day);

/* Those of the `paid` tiers that are neither paused nor refunded on `day`. HQ ends these too, but a store may
 * know of it sooner, or be offline (EN5, EN10). f may be NULL. */
void memberships_filter_tiers(const Trib__V1__MembershipFacts *f, const struct tier_list *paid,
			      int32_t day, struct tier_list *ret);

/* The last day of the unbroken time for which the tier is paid or awarded: of the time that includes
 * `today`, or else of the latest. MEMBERSHIP_NO_DAY if there is none. f may be NULL. */
int32_t memberships_paid_until(const Trib__V1__MembershipFacts *f, const char *tier, int32_t today);

/* The last day of the pause because of which the paid tier does not hold on `day`, or else
 * MEMBERSHIP_NO_DAY. f may be NULL. */
int32_t memberships_paused_until(const Trib__V1__MembershipFacts *f, const char *tier, int32_t day);

/* The period of this sale, of which `refunded` fen are paid back. If f lacks it or is NULL, it has the
 * days of its receipt. */
Trib__V1__MembershipFact memberships_find(const Trib__V1__MembershipFacts *f,
					  const Trib__V1__Entry *sale, int64_t refunded);

/* Record in a membership that is sold today what it is queued behind. f may be NULL. */
void memberships_position(const Trib__V1__MembershipFacts *f, int32_t today,
			  Trib__V1__Membership *m);

/* The sale that a renewal of this tier would repeat, or NULL: the last one, apart from mistakes. These are
 * a cancelled order, a sale of another plan that was refunded unused, and a refunded sale beside one of
 * the same day that stands. Nor does a merged account's period count that an earlier sale has outlasted,
 * or one that the account has received by a transfer. f may be NULL. */
const Trib__V1__MembershipFact *memberships_last(const Trib__V1__MembershipFacts *f,
						 const char *tier);

/* True if f->sold[i] has days, and is unfinished on `today` or the last one of its tier. */
bool memberships_is_listed(const Trib__V1__MembershipFacts *f, size_t i, int32_t today);

/* Keep only what a store needs on `today` and later, at most MEMBERSHIPS_LISTED. */
void memberships_trim(Trib__V1__MembershipFacts *f, int32_t today);

#endif
