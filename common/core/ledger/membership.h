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
 *   EN4  The periods of each tier are queued by their first day. Each begins on that day or after the
 *        previous one, and keeps its number of days. So the order in which sales arrive does not matter.
 *   EN5  Any refund ends the period on the refund's business day, and a full refund removes it. What a
 *        refund pays depends on the entry's own days, which the refunding store knows for certain.
 *
 * Days count from 1970-01-01.
 */
#ifndef TRIB_CORE_MEMBERSHIP_H
#define TRIB_CORE_MEMBERSHIP_H

#include "common/core/arena.h"
#include "common/core/ledger/account.h"
#include "down.pb-c.h"

#define MEMBERSHIP_MAX_MONTHS 120
#define MEMBERSHIP_MAX_DAYS 3660 /* of a period, and from a sale to its first day */
#define MEMBERSHIPS_LISTED 64 /* in facts and answers */
#define MEMBERSHIP_NO_DAY INT32_MIN

/* The day before the same date `months` later. If that month lacks the date, the month's last day.
 * first_day must not be negative. */
int32_t membership_last_day(int32_t first_day, int32_t months);

/* What a refund without an amount pays on `day`, after `refunded` fen of `paid`; never below 0. */
int64_t membership_refund(const Trib__V1__Membership *m, int64_t paid, int64_t refunded,
			  int32_t day);

/* The points that a refund of `amount` fen takes back. */
int64_t membership_points_back(const Trib__V1__MembershipFact *m, int64_t amount);

/* Why the membership of this sale is out of bounds, as static text. NULL if it is valid. */
const char *membership_fault(const Trib__V1__Entry *e);

/* True if the queued membership gives its tier on at least one day. */
static inline bool membership_has_days(const Trib__V1__MembershipFact *m)
{
	return m->ends >= m->begins;
}

/* Sort f->sold by `begins`, and move each period behind the previous one of its tier (EN4). */
void memberships_queue(Trib__V1__MembershipFacts *f);

/* Apply one of this store's entries: the sale of a membership, its refund, or the reversal of that.
 * `store` is the store's code. Call memberships_queue() after the last entry. ERR_FULL: the arena is. */
int MUST_CHECK memberships_fold(Trib__V1__MembershipFacts *f, const Trib__V1__Entry *e,
				const char *store, struct arena *a);

/* The functions below need queued facts. */

/* The last day of the unbroken time for which the tier is paid or awarded: of the time that includes
 * `today`, or else of the latest. MEMBERSHIP_NO_DAY if there is none. f may be NULL. */
int32_t memberships_paid_until(const Trib__V1__MembershipFacts *f, const char *tier, int32_t today);

/* The membership that was bought last, or NULL. Of one day's sales, a refunded one counts as earlier than the others;
 * then the first day decides. f may be NULL. book.last_memberships() has the same order. */
const Trib__V1__MembershipFact *memberships_last(const Trib__V1__MembershipFacts *f);

/* True if f->sold[i] has days, and is unfinished on `today` or the last one of its tier. */
bool memberships_is_listed(const Trib__V1__MembershipFacts *f, size_t i, int32_t today);

/* Keep only what a store needs on `today` and later, at most MEMBERSHIPS_LISTED. */
void memberships_trim(Trib__V1__MembershipFacts *f, int32_t today);

#endif
