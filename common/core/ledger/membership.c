#include "common/core/ledger/membership.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"
#include "common/core/till/rules.h"

/* `month` counts from January of the year 0. */
static int32_t start_of(int64_t month)
{
	return month_start(month / 12, month % 12 + 1);
}

int32_t membership_last_day(int32_t first_day, int32_t months)
{
	int64_t month = (1969 + (int64_t)first_day * 400 / 146097) * 12;

	while (start_of(month + 1) <= first_day)
		month++;
	return (int32_t)least(start_of(month + months) + first_day - start_of(month),
			      start_of(month + months + 1)) -
	       1;
}

static int64_t days_sold(const Trib__V1__MembershipFact *m)
{
	return most((int64_t)m->membership->last_day - m->membership->first_day + 1, 1);
}

/* The paid days that this holder has of the period, unless it is refunded. */
static int64_t days_held(const Trib__V1__MembershipFact *m)
{
	int64_t days = m->has_given_on ? least(m->days_when_given, days_sold(m)) : days_sold(m);

	return most(days - m->days_when_received, 0);
}

/* These, and the free days that follow them. */
static int64_t days_extended(const Trib__V1__MembershipFact *m)
{
	return days_held(m) + (m->has_given_on ? 0 : pauses_free_days(pauses_of_period(m)));
}

/* How many of these have begun on `day`. */
static int64_t days_begun(const Trib__V1__MembershipFact *m, int64_t day)
{
	int64_t begun = pauses_count_others(pauses_of_period(m), m->begins, day);

	if (begun > m->days_before_merge)
		begun = most(begun - m->days_paused, m->days_before_merge);
	return least(begun, days_extended(m));
}

/* The nth of these. For 0 it is the day before `begins`. */
static int32_t nth_day(const Trib__V1__MembershipFact *m, int64_t n)
{
	if (n > m->days_before_merge)
		n += m->days_paused;
	return (int32_t)least(pauses_nth_other(pauses_of_period(m), m->begins, n),
			      MEMBERSHIP_LAST_DAY);
}

/* A late entry can move a period, but not beyond its transfer. */
static int32_t until_given(const Trib__V1__MembershipFact *m, int32_t day)
{
	return m->has_given_on && m->given_on < day ? m->given_on : day;
}

int32_t membership_days_used(const Trib__V1__MembershipFact *m, int32_t day)
{
	return (int32_t)least(m->days_when_received + days_begun(m, day), days_sold(m));
}

int32_t membership_days_left(const Trib__V1__MembershipFact *m, int32_t day)
{
	if (m->has_given_on || m->has_days_used || !membership_has_days(m))
		return 0;
	return (int32_t)most(days_held(m) - days_begun(m, day), 0);
}

bool membership_holds_on(const Trib__V1__MembershipFact *m, int32_t day)
{
	return day <= m->ends && days_begun(m, day) > days_begun(m, (int64_t)day - 1);
}

int32_t membership_first_day(const Trib__V1__MembershipFact *m)
{
	return pauses_next_served(pauses_of_period(m), m->begins);
}

bool membership_next_paid_days(const Trib__V1__MembershipFact *m, int32_t day,
			       struct day_range *ret)
{
	int64_t begun = days_begun(m, day);
	int64_t n = begun < m->days_before_merge ? least(m->days_before_merge, days_held(m)) :
						   days_held(m);
	int32_t first = nth_day(m, begun + 1), last = until_given(m, nth_day(m, n));
	const Trib__V1__Pause *pause = pauses_find(pauses_of_period(m), first, last);

	if (pause != NULL)
		last = pause->first_day - 1;
	if (first > last || first <= day)
		return false;
	*ret = (struct day_range){ first, last };
	return true;
}

/* A period that has ended earns nothing more, so goods that come back later can still raise its refund. */
int64_t membership_price_left(const Trib__V1__MembershipFact *m, int32_t day)
{
	int32_t until = m->has_days_used ? (int32_t)least(day, most(m->ends, m->ended_on)) : day;
	int64_t earned = mul_div_down(m->paid, membership_days_used(m, until), days_sold(m));

	return m->has_given_on ? 0 : most(m->paid - earned - m->refunded, 0);
}

int64_t membership_refund(const Trib__V1__MembershipFact *m, int32_t day)
{
	return least(membership_price_left(m, day), most(m->paid - m->saved - m->refunded, 0));
}

int64_t membership_points_back(const Trib__V1__MembershipFact *m, int64_t amount)
{
	int64_t rest = m->paid - m->refunded, before, after;

	if (money_mul_div(rest, m->rate_num, m->rate_den, &before) < 0 ||
	    money_mul_div(rest - amount, m->rate_num, m->rate_den, &after) < 0)
		return 0;
	return before - after;
}

const char *membership_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__Sale *b = e->sale;
	const Trib__V1__Membership *m = b->membership;
	int64_t wait = (int64_t)m->first_day - e->business_day;
	int64_t length = (int64_t)m->last_day - m->first_day;

	if (!e->has_account)
		return "names no account";
	if (!text_is_valid(m->plan, RULE_ID_MAX) || m->tier[0] == '\0' ||
	    !text_is_valid(m->tier, ACCOUNT_TYPE_MAX - 1))
		return "the membership's plan or tier is not valid text";
	if (m->first_day < 0 || wait < 0 || wait > MEMBERSHIP_MAX_DAYS || length < 0 ||
	    length >= MEMBERSHIP_MAX_DAYS || (m->gives_tier && wait > 0) || m->not_before < 0 ||
	    m->not_before > m->first_day)
		return "the membership's days are out of bounds";
	if (b->n_lines > 0 || b->is_amount_priced || b->points_used != 0 ||
	    b->payable != b->list_amount)
		return "a membership has no lines, and is paid in full";
	return NULL;
}

static bool is_of_tier(const Trib__V1__MembershipFact *m, const char *tier)
{
	return strcmp(m->membership->tier, tier) == 0;
}

static bool has_tier(const Trib__V1__MembershipFact *m, const char *tier)
{
	return membership_has_days(m) && is_of_tier(m, tier);
}

static bool is_cancelled(const Trib__V1__MembershipFact *m)
{
	return m->refunded > 0 && m->refunded >= m->paid && !m->has_days_used;
}

static bool is_before(const Trib__V1__MembershipFact *x, const Trib__V1__MembershipFact *y)
{
	if (x->sold_on != y->sold_on)
		return x->sold_on < y->sold_on;
	if (x->membership->ordinal != y->membership->ordinal)
		return x->membership->ordinal < y->membership->ordinal;
	if (x->node != y->node)
		return x->node < y->node;
	return x->incarnation != y->incarnation ? x->incarnation < y->incarnation : x->seq < y->seq;
}

/* Price the refunds again (EN5). A store that knew the queue has recorded the result already. A full
 * refund leaves the days that are over, or the next period would pay for them. */
static int64_t days_kept(const Trib__V1__MembershipFact *m)
{
	int64_t days = days_sold(m), begun;

	if (!m->has_days_used)
		return is_cancelled(m) ? 0 : days;
	if (m->refunded >= m->paid)
		return least(m->days_used, membership_days_used(m, m->ended_on - 1));
	begun = least(m->days_used, membership_days_used(m, m->ended_on));
	if (m->saved_at_refund > mul_div_down(m->paid, least(m->days_used, days), days))
		return begun; /* it has charged for the savings, and not for days */
	return most(begun, days - mul_div_down(days, m->refunded, m->paid));
}

/* The last day that no later period of the tier can have because of m. If a refund or a transfer has
 * ended m during a pause, the next period must not move back into that pause's past days. */
static int32_t last_taken_day(const Trib__V1__MembershipFact *m)
{
	int64_t ended_on = m->has_given_on ? m->given_on : m->has_days_used ? m->ended_on : 0;
	int64_t day =
		least(pauses_nth_other(pauses_of_period(m), (int64_t)m->ends + 1, 1), ended_on) - 1;

	if (day > m->ends)
		return (int32_t)day;
	return membership_has_days(m) ? m->ends : MEMBERSHIP_NO_DAY;
}

/* Whether `next` was sold after the refund of m, to begin on that same day. */
static bool replaces(const Trib__V1__MembershipFact *next, const Trib__V1__MembershipFact *m)
{
	return m->has_days_used && m->ends == m->ended_on && next->sold_on == m->ended_on &&
	       next->membership->first_day == m->ended_on;
}

/* The first day that f->sold[i] can have in the queue. Those before it have their days. */
static int32_t first_free_day(const Trib__V1__MembershipFacts *f, size_t i)
{
	const Trib__V1__MembershipFact *m = f->sold[i];
	int64_t day = most(m->sold_on, m->membership->not_before);

	if (m->has_follows)
		day = most(day, (int64_t)m->follows + 1);
	while (i-- > 0) {
		if (is_of_tier(f->sold[i], m->membership->tier) && !replaces(m, f->sold[i]))
			day = most(day, (int64_t)last_taken_day(f->sold[i]) + 1);
	}
	return (int32_t)least(day, MEMBERSHIP_LAST_DAY);
}

/* Give m its days, from `day` on. */
static void enqueue(Trib__V1__MembershipFact *m, int32_t day)
{
	int64_t before = pauses_count_others(pauses_of_period(m), m->begins, (int64_t)day - 1);
	int64_t days;

	if (m->days_before_merge == 0)
		m->begins = day;
	else
		m->days_paused = (int32_t)most(before - m->days_before_merge, 0);
	m->has_days_paused = m->days_paused != 0;
	days = m->has_given_on ? days_held(m) : most(days_kept(m) - m->days_when_received, 0);
	if (days == days_held(m)) /* a refund leaves only the free days that are over */
		days = m->has_days_used ? most(days, days_begun(m, (int64_t)m->ended_on - 1)) :
					  days_extended(m);
	m->ends = until_given(m, nth_day(m, days));
}

/* A refunded period keeps the day of its refund here, because that day is paid. */
static void enqueue_all(Trib__V1__MembershipFacts *f)
{
	for (size_t i = 1; i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];
		size_t k = i;

		for (; k > 0 && is_before(m, f->sold[k - 1]); k--)
			f->sold[k] = f->sold[k - 1];
		f->sold[k] = m;
	}
	for (size_t i = 0; i < f->n_sold; i++) {
		if (!f->sold[i]->is_over)
			enqueue(f->sold[i], first_free_day(f, i));
	}
}

/* Whether a later period of the tier waits for the end of the day on which f->sold[i] was refunded. */
static bool is_followed(const Trib__V1__MembershipFacts *f, size_t i)
{
	const Trib__V1__MembershipFact *m = f->sold[i];

	while (++i < f->n_sold && f->sold[i]->sold_on <= m->ended_on) {
		const Trib__V1__MembershipFact *next = f->sold[i];

		if (is_of_tier(next, m->membership->tier) && !is_cancelled(next) &&
		    !(next->has_days_used && next->ended_on <= m->ended_on) &&
		    !(next->has_given_on && next->given_on <= m->ended_on) &&
		    !(next->is_over && next->ends <= m->ended_on))
			return !replaces(next, m);
	}
	return false;
}

/* A cancellation ends the benefits at once. If a later period follows, the member has them anyway, and it must
 * not pay for that day again. */
void memberships_queue(Trib__V1__MembershipFacts *f)
{
	enqueue_all(f);
	for (size_t i = 0; i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];

		if (m->has_days_used && m->ends == m->ended_on && !is_followed(f, i))
			m->ends = nth_day(m, days_begun(m, (int64_t)m->ended_on - 1));
	}
}

/* Whether a merge on `day` finds no day left to move. A refund of that day may have come before it. */
static bool has_ended_by(const Trib__V1__MembershipFact *m, int32_t day)
{
	return days_begun(m, day - 1) == days_extended(m) ||
	       (m->has_given_on && m->given_on <= day) ||
	       (m->has_days_used && m->ended_on <= day && m->ends <= day);
}

void memberships_prepare_merge(Trib__V1__MembershipFacts *f, int32_t day)
{
	enqueue_all(f);
	for (size_t i = 0; i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];

		if (m->sold_on >= day || m->is_over || (!membership_has_days(m) && m->begins < day))
			continue;
		if (membership_has_days(m) && has_ended_by(m, day)) {
			m->has_is_over = m->is_over = 1;
			continue;
		}
		/* After a restore, an earlier merge may be booked later. */
		m->days_before_merge = (int32_t)most(m->days_before_merge, days_begun(m, day - 1));
		m->has_days_before_merge = m->has_follows = 1;
		m->follows = (int32_t)most(m->follows, day - 1);
	}
}

static Trib__V1__MembershipFact fact_of_sale(const Trib__V1__Entry *e)
{
	Trib__V1__MembershipFact m = TRIB__V1__MEMBERSHIP_FACT__INIT;
	const Trib__V1__Sale *b = e->sale;

	m.node = e->node;
	m.incarnation = e->incarnation;
	m.seq = e->seq;
	m.membership = b->membership;
	m.paid = b->payable;
	m.rate_num = b->points_rate != NULL ? b->points_rate->num : 0;
	m.rate_den = b->points_rate != NULL ? b->points_rate->den : 1;
	m.begins = b->membership->first_day;
	m.ends = b->membership->last_day;
	m.sold_on = e->business_day;
	return m;
}

/* A period that was transferred and has come back is there twice. The present one is preferred. */
static Trib__V1__MembershipFact *find(const Trib__V1__MembershipFacts *f, int32_t node,
				      uint32_t incarnation, uint64_t seq)
{
	Trib__V1__MembershipFact *found = NULL;

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];

		if (m->node == node && m->incarnation == incarnation && m->seq == seq &&
		    (found == NULL || found->has_given_on))
			found = m;
	}
	return found;
}

static int add_sale(Trib__V1__MembershipFacts *f, const Trib__V1__Entry *e, const char *store,
		    struct arena *a)
{
	Trib__V1__MembershipFact **list = arena_alloc(a, (f->n_sold + 1) * sizeof(*list));
	Trib__V1__MembershipFact *m = arena_alloc(a, sizeof(*m));

	if (list == NULL || m == NULL)
		return ERR_FULL;
	*m = fact_of_sale(e);
	m->store = (char *)(uintptr_t)store;
	for (size_t i = 0; i < f->n_sold; i++)
		list[i] = f->sold[i];
	f->sold = list;
	f->sold[f->n_sold++] = m;
	return 0;
}

int memberships_fold(Trib__V1__MembershipFacts *f, const Trib__V1__Entry *e, const char *store,
		     struct arena *a)
{
	const Trib__V1__Refund *r = entry_refund(e);
	bool is_undo = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	Trib__V1__MembershipFact *m;

	if (entry_membership(e) != NULL)
		return add_sale(f, e, store, a);
	if (r == NULL)
		return 0;
	m = find(f, r->has_of_node ? r->of_node : e->node, r->of_incarnation, r->of_seq);
	if (m == NULL)
		return 0;
	m->refunded = most(m->paid - r->rest - (is_undo ? r->amount : 0), 0);
	if (r->has_days_used) {
		m->has_days_used = !is_undo;
		m->days_used = r->days_used;
		m->ended_on = e->business_day;
		m->saved_at_refund = is_undo ? 0 : r->saved;
	}
	return 0;
}

void memberships_add_saved(const Trib__V1__MembershipFacts *f, int32_t node, uint32_t incarnation,
			   uint64_t seq, int64_t amount)
{
	Trib__V1__MembershipFact *m = find(f, node, incarnation, seq);

	if (m != NULL)
		m->saved = least(most(m->saved + amount, 0), AMOUNT_MAX);
}

Trib__V1__MembershipFact memberships_find(const Trib__V1__MembershipFacts *f,
					  const Trib__V1__Entry *sale, int64_t refunded)
{
	const Trib__V1__MembershipFact *queued = find(f, sale->node, sale->incarnation, sale->seq);
	Trib__V1__MembershipFact m = queued != NULL ? *queued : fact_of_sale(sale);

	m.has_days_used &= refunded > 0 ||
			   m.refunded == 0; /* the receipt may be newer than the facts */
	m.refunded = refunded;
	return m;
}

static int32_t awarded_until(const Trib__V1__MembershipFacts *f, const char *tier)
{
	int32_t until = MEMBERSHIP_NO_DAY;

	for (size_t i = 0; f != NULL && i < f->n_awards; i++) {
		if (strcmp(f->awards[i]->tier, tier) == 0)
			until = (int32_t)most(until, f->awards[i]->until);
	}
	return until;
}

void memberships_position(const Trib__V1__MembershipFacts *f, int32_t today,
			  Trib__V1__Membership *m)
{
	int32_t awarded = awarded_until(f, m->tier);

	m->has_not_before = awarded >= today;
	m->not_before = m->has_not_before ? awarded + 1 : 0;
	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		if (f->sold[i]->sold_on != today)
			continue;
		m->has_ordinal = 1;
		m->ordinal = (int32_t)least(f->sold[i]->membership->ordinal, INT32_MAX - 1) + 1;
	}
}

int32_t memberships_paid_until(const Trib__V1__MembershipFacts *f, const char *tier, int32_t today)
{
	int32_t from = MEMBERSHIP_NO_DAY, until = awarded_until(f, tier);

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];

		if (!has_tier(m, tier))
			continue;
		if (m->begins - 1 > until) {
			if (from <= today && today <= until)
				break;
			from = m->begins;
		}
		until = (int32_t)most(until, m->ends);
	}
	return until;
}

int32_t memberships_paused_until(const Trib__V1__MembershipFacts *f, const char *tier, int32_t day)
{
	int32_t until = MEMBERSHIP_NO_DAY;

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];
		int32_t back = pauses_next_served(pauses_of_period(m), day);

		if (!is_of_tier(m, tier) || day < m->begins || day > m->ends)
			continue;
		if (membership_holds_on(m, day))
			return MEMBERSHIP_NO_DAY;
		if (back > day && until == MEMBERSHIP_NO_DAY)
			until = back - 1;
	}
	return until;
}

static bool is_refunded_on(const Trib__V1__MembershipFact *m, int32_t day)
{
	return is_cancelled(m) || (m->has_days_used && (m->ends <= m->ended_on || m->ends < day));
}

/* A period counts before it begins if it follows a refunded one, or begins tomorrow. Another store may be in
 * tomorrow already. */
const Trib__V1__MembershipFact *memberships_in_use(const Trib__V1__MembershipFacts *f,
						   const char *tier, int32_t day)
{
	const Trib__V1__MembershipFact *refunded = NULL;

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];

		if (!is_of_tier(m, tier) ||
		    m->begins - 1 > (refunded != NULL ? most(day, refunded->ends) : day))
			continue;
		if (is_refunded_on(m, day))
			refunded = nth_day(m, days_extended(m)) >= day ? m : refunded;
		else if (membership_has_days(m) && m->ends >= day)
			return m;
		else if (membership_has_days(m))
			refunded =
				NULL; /* the tier has outlasted that refund, so only HQ ends it (ST1) */
	}
	return refunded;
}

void memberships_filter_tiers(const Trib__V1__MembershipFacts *f, const struct tier_list *paid,
			      int32_t day, struct tier_list *ret)
{
	ret->n = 0;
	for (size_t i = 0; i < paid->n; i++) {
		const Trib__V1__MembershipFact *m = memberships_in_use(f, paid->names[i], day);

		if (memberships_paused_until(f, paid->names[i], day) < day &&
		    (m == NULL || !is_refunded_on(m, day)))
			tier_list_add(ret, paid->names[i]);
	}
}

/* Whether m was refunded as a mistake, so that the earlier sale `last` stays the one to renew. */
static bool is_mistake(const Trib__V1__MembershipFact *m, const Trib__V1__MembershipFact *last)
{
	if (last == NULL || last->has_days_used || !m->has_days_used)
		return false;
	return m->sold_on == last->sold_on ||
	       (!membership_has_days(m) && (m->days_used == 0 || m->refunded >= m->paid) &&
		strcmp(m->membership->plan, last->membership->plan) != 0);
}

/* Whether m was over before a merge, while the earlier sale `last` ran longer. */
static bool is_outlasted(const Trib__V1__MembershipFact *m, const Trib__V1__MembershipFact *last)
{
	return last != NULL && m->is_over && m->ends < last->ends;
}

const Trib__V1__MembershipFact *memberships_last(const Trib__V1__MembershipFacts *f,
						 const char *tier)
{
	const Trib__V1__MembershipFact *last = NULL;

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];

		if (m->node != 0 && m->transfer_no == 0 && is_of_tier(m, tier) &&
		    !is_cancelled(m) && !is_mistake(m, last) && !is_outlasted(m, last))
			last = m;
	}
	return last;
}

bool memberships_is_listed(const Trib__V1__MembershipFacts *f, size_t i, int32_t today)
{
	const Trib__V1__MembershipFact *m = f->sold[i];

	for (size_t k = 0; m->ends < today && k < f->n_sold; k++) {
		if (f->sold[k]->ends > m->ends && has_tier(f->sold[k], m->membership->tier))
			return false;
	}
	return membership_has_days(m);
}

/* A refunded period is needed while it could run, because the store may undo the refund. So is one whose
 * receipt has days left, which memberships_find() would use otherwise. RN6 needs the last one. */
static bool is_needed(const Trib__V1__MembershipFacts *f, size_t i, int32_t today)
{
	const Trib__V1__MembershipFact *m = f->sold[i];

	return nth_day(m, days_extended(m)) >= today || m->membership->last_day >= today ||
	       memberships_is_listed(f, i, today) || m == memberships_last(f, m->membership->tier);
}

/* Remove f->sold[i], so that queuing the rest again gives the same days. */
static void leave_out(Trib__V1__MembershipFacts *f, size_t i)
{
	const Trib__V1__MembershipFact *gone = f->sold[i];

	for (f->n_sold--; i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i] = f->sold[i + 1];

		if (is_of_tier(gone, m->membership->tier)) {
			m->has_follows = 1;
			m->follows = (int32_t)most(m->follows, last_taken_day(gone));
		}
	}
}

void memberships_trim(Trib__V1__MembershipFacts *f, int32_t today)
{
	for (size_t i = f->n_sold; i-- > 0;) {
		if (!is_needed(f, i, today))
			leave_out(f, i);
	}
	while (f->n_sold > MEMBERSHIPS_LISTED)
		leave_out(f, 0);
}
