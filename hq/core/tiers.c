#include "hq/core/tiers.h"

#include "common/core/ledger/membership.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"

#define RECEIPT_DAY_SHIFT 43
#define RECEIPT_IS_POINTS (INT64_C(1) << 42)
#define RECEIPT_IS_TOP_UP (INT64_C(1) << 41)
#define RECEIPT_IS_REMOVAL INT64_C(1)

_Static_assert(AMOUNT_MAX < RECEIPT_IS_TOP_UP / 2, "a receipt has 40 bits for its amount");

/* What counts for a bound, up to a day that only moves ahead. */
struct window {
	const Trib__V1__TierBound *bound;
	size_t first, end; /* the days that are in the sum */
	int64_t sum;
	int32_t alone; /* the last day with a receipt that is enough alone, or TIER_EVER_SINCE */
};

/* The way of one tier through the history. */
struct walk {
	const struct tier_history *h;
	const Trib__V1__Tier *tier;
	struct window reach, keep;
	bool is_held;
	int32_t until;
	int32_t from; /* the day after the last term that is over */
};

static void add_receipt(struct tier_day *d, int64_t receipt)
{
	struct tier_money *m = receipt & RECEIPT_IS_TOP_UP ? &d->topped_up : &d->spent;
	int64_t net = (receipt & (RECEIPT_IS_TOP_UP - 1)) >> 1;

	if (receipt & RECEIPT_IS_POINTS)
		m = &d->points;
	m->sum = m->sum + net < AMOUNT_MAX ? m->sum + net : AMOUNT_MAX;
	m->most = net > m->most ? net : m->most;
	if (m == &d->spent)
		d->purchases.sum = 1;
}

size_t tiers_sum_days(const int64_t *receipts, size_t n, struct tier_day *ret_days)
{
	size_t n_days = 0;

	for (size_t i = 0; i < n;) {
		int64_t receipt = receipts[i] & ~RECEIPT_IS_REMOVAL, count = 0;
		int32_t day = (int32_t)(receipt >> RECEIPT_DAY_SHIFT);

		for (; i < n && (receipts[i] & ~RECEIPT_IS_REMOVAL) == receipt; i++)
			count += receipts[i] == receipt ? 1 : -1;
		if (count > 0 && (n_days == 0 || ret_days[n_days - 1].day != day))
			ret_days[n_days++] = (struct tier_day){ .day = day };
		for (; count > 0; count--)
			add_receipt(&ret_days[n_days - 1], receipt);
	}
	return n_days;
}

static const struct tier_money *money_of(const struct window *w, const struct tier_day *d)
{
	if (w->bound->is_purchase_days)
		return &d->purchases;
	if (w->bound->is_points)
		return &d->points;
	return w->bound->is_top_up ? &d->topped_up : &d->spent;
}

/* Whether the bound holds at the end of `day`. If it wants one receipt, that must be of the last
 * `term` days. */
static bool holds(struct window *w, const struct tier_history *h, int32_t day, int32_t term)
{
	for (; w->end < h->n_days && h->days[w->end].day <= day; w->end++) {
		const struct tier_money *m = money_of(w, &h->days[w->end]);

		w->sum += m->sum;
		if (m->most >= w->bound->amount)
			w->alone = h->days[w->end].day;
	}
	for (; w->first < w->end && h->days[w->first].day <= day - w->bound->days; w->first++)
		w->sum -= money_of(w, &h->days[w->first])->sum;
	return w->bound->has_days ? w->sum >= w->bound->amount : w->alone > day - term;
}

/* Judge the ends of all terms that are over on `day`. */
static void pass_time(struct walk *w, int32_t day)
{
	int32_t term = w->tier->days;

	while (w->is_held && w->until < day) {
		w->from = w->until + 1;
		if (holds(&w->keep, w->h, w->until, term))
			w->until += term;
		else if (w->reach.alone > w->until - term) /* TR3 */
			w->until = w->reach.alone + term;
		else
			w->is_held = false;
	}
}

static struct walk walk_tier(const Trib__V1__Tier *t, const struct tier_history *h, int32_t today)
{
	struct walk w = { .h = h, .tier = t, .from = TIER_EVER_SINCE };

	if (t->reach == NULL) /* only a user can give this tier */
		return w;
	w.keep = w.reach = (struct window){ .bound = t->reach, .alone = TIER_EVER_SINCE };
	if (t->keep != NULL)
		w.keep.bound = t->keep;
	for (size_t i = 0; i < h->n_days; i++) {
		const struct tier_day *d = &h->days[i];

		pass_time(&w, d->day < today ? d->day : today);
		if (holds(&w.reach, h, d->day, 1) && !w.is_held && money_of(&w.reach, d)->sum > 0) {
			w.is_held = true;
			w.until = t->has_days ? d->day + t->days : TIER_FOR_EVER;
		}
	}
	pass_time(&w, today);
	return w;
}

static int32_t later(int32_t x, int32_t y)
{
	return x > y ? x : y;
}

struct tier_decision tiers_decide(const Trib__V1__RuleSet *r, const struct tier_history *h,
				  int32_t today)
{
	struct tier_decision d = {
		.tier = "", .until = TIER_FOR_EVER, .from = TIER_EVER_SINCE, .to = TIER_FOR_EVER
	};
	size_t given = tier_rank(r, h->given);

	if (given > 0 && h->given_until < today) {
		d.from = h->given_until + 1;
		given = 0;
	}
	for (size_t rank = r != NULL ? r->n_tiers : 0; rank > 0; rank--) {
		struct walk w = walk_tier(r->tiers[rank - 1], h, today);

		d.from = later(d.from, w.from);
		if (!w.is_held && rank != given)
			continue;
		d.tier = w.tier->name;
		d.until = d.to = w.is_held ? w.until : h->given_until;
		if (rank == given)
			d.until = later(d.until, h->given_until);
		break;
	}
	return d;
}

struct tier_decision tiers_choose(const Trib__V1__RuleSet *r, struct tier_decision x,
				  struct tier_decision y)
{
	size_t x_rank = tier_rank(r, x.tier), y_rank = tier_rank(r, y.tier);

	x.from = y.from = later(x.from, y.from);
	return (x_rank != y_rank ? x_rank > y_rank : x.until > y.until) ? x : y;
}

/* Narrow the days for which a decision holds to those on which no pause of m begins or ends. */
static void bound_by_pauses(const Trib__V1__MembershipFact *m, int32_t today, int32_t *from,
			    int32_t *to)
{
	for (size_t i = 0; i < 2 * m->n_pauses; i++) {
		const Trib__V1__Pause *p = m->pauses[i / 2];
		int32_t changes_on = i % 2 == 0 ? p->first_day : p->last_day + 1;

		if (changes_on <= today)
			*from = later(*from, changes_on);
		else if (changes_on <= *to)
			*to = changes_on - 1;
	}
}

struct tier_decision tiers_add_paid(const Trib__V1__RuleSet *r, struct tier_decision d,
				    const Trib__V1__MembershipFacts *paid, int32_t today)
{
	const char *earned = d.tier;
	uint64_t running = 0;
	int32_t to = d.to;

	for (size_t i = 0; i < paid->n_sold; i++) {
		const Trib__V1__MembershipFact *m = paid->sold[i];
		size_t rank = tier_rank(r, m->membership->tier);
		int32_t begins = m->begins;

		if (rank == 0 || !membership_has_days(m))
			continue;
		bound_by_pauses(m, today, &d.from, &to);
		/* The store that gave the tier may be in tomorrow already, by its time zone. */
		if (m->membership->gives_tier && begins == today + 1 &&
		    begins == m->membership->first_day)
			begins = today;
		if (begins > today) {
			to = begins - 1 < to ? begins - 1 : to;
		} else if (m->ends < today) {
			d.from = later(d.from, m->ends + 1);
		} else if (membership_holds_on(m, later(today, m->begins))) {
			const char *tier = r->tiers[rank - 1]->name;
			int32_t until = memberships_paid_until(paid, tier, later(today, m->begins));

			d = tiers_choose(r, d,
					 (struct tier_decision){
						 .tier = tier, .until = until, .from = begins });
			running |= UINT64_C(1) << (rank - 1);
			to = m->ends < to ? m->ends : to;
		}
	}
	d.to = to;
	d.earned = earned;
	d.paid = running;
	return d;
}
