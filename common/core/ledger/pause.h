/* Counts days around pauses, for memberships and packages.
 *
 *   without a pause   03-01 ──────────────────────────── 02-29
 *   with one          03-01 ──── 06-01 · · · 07-30 ───────────────────── 04-29
 *
 * Invariants
 *   EN10 A pause applies to the periods and packages that its decision names. Its days are not used up,
 *        so their last days move by as many. Meanwhile they serve nothing. Of a free pause, an
 *        extension, only the length counts: so many days follow the paid ones, unless these are refunded.
 *        If HQ books an earlier sale only after the decision, a further decision adds it.
 *   EN11 The other pauses of a period or package are in the order of their days, and do not overlap.
 *        No decision changes a day that is over, except one that adds a late sale.
 *
 * Days count from 1970-01-01.
 */
#ifndef TRIB_CORE_PAUSE_H
#define TRIB_CORE_PAUSE_H

#include "common/core/ledger/account.h"
#include "down.pb-c.h"

#define PAUSE_MAX_DAYS 366

struct pauses {
	Trib__V1__Pause *const *list;
	size_t n;
};

static inline struct pauses pauses_of_period(const Trib__V1__MembershipFact *m)
{
	return (struct pauses){ m->pauses, m->n_pauses };
}

/* f may be NULL. */
struct pauses pauses_of_package(const Trib__V1__MembershipFacts *f, int64_t lot);

/* The last day of a package, as its pauses have moved it. f may be NULL. */
int32_t pauses_package_last_day(const Trib__V1__MembershipFacts *f, const struct slice *lot);

/* The days that extensions have given. */
int64_t pauses_free_days(struct pauses p);

/* The next four functions ignore extensions. */

/* The first pause that has a day from `first` to `last`, or NULL. */
const Trib__V1__Pause *pauses_find(struct pauses p, int64_t first, int64_t last);

/* How many days from `first` to `last` are in no pause. */
int64_t pauses_count_others(struct pauses p, int64_t first, int64_t last);

/* The nth day from `first` on that is in no pause. For 0 it is the day before `first`. */
int64_t pauses_nth_other(struct pauses p, int64_t first, int64_t n);

/* The first day from `day` on that is in no pause. */
int32_t pauses_next_served(struct pauses p, int32_t day);

/* Whether the pauses keep EN11, and none is longer than PAUSE_MAX_DAYS. */
bool pauses_are_sound(struct pauses p);

#endif
