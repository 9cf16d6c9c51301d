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

int64_t membership_refund(const Trib__V1__Membership *m, int64_t paid, int64_t refunded,
			  int32_t day)
{
	int64_t days = (int64_t)m->last_day - m->first_day + 1;
	int64_t begun = least(most((int64_t)day - m->first_day + 1, 0), days);

	return days > 0 ? most(paid - mul_div_down(paid, begun, days) - refunded, 0) : 0;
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
	    length >= MEMBERSHIP_MAX_DAYS || (m->gives_tier && wait > 0))
		return "the membership's days are out of bounds";
	if (b->n_lines > 0 || b->is_amount_priced || b->points_used != 0 ||
	    b->payable != b->list_amount)
		return "a membership has no lines, and is paid in full";
	return NULL;
}

static bool has_tier(const Trib__V1__MembershipFact *m, const char *tier)
{
	return membership_has_days(m) && strcmp(m->membership->tier, tier) == 0;
}

static bool is_before(const Trib__V1__MembershipFact *x, const Trib__V1__MembershipFact *y)
{
	if (x->begins != y->begins)
		return x->begins < y->begins;
	if (x->node != y->node)
		return x->node < y->node;
	return x->incarnation != y->incarnation ? x->incarnation < y->incarnation : x->seq < y->seq;
}

/* Give f->sold[i] its period. Those before it have theirs. */
static void enqueue(Trib__V1__MembershipFacts *f, size_t i)
{
	Trib__V1__MembershipFact *m = f->sold[i];

	while (i > 0 && !has_tier(f->sold[i - 1], m->membership->tier))
		i--;
	if (i > 0)
		m->begins = (int32_t)most(m->begins, f->sold[i - 1]->ends + 1);
	m->ends = m->begins + m->membership->last_day - m->membership->first_day;
	if (m->refunded >= m->paid)
		m->ends = m->begins - 1;
	else if (m->refunded > 0)
		m->ends = (int32_t)least(m->ends, m->ended_on);
}

void memberships_queue(Trib__V1__MembershipFacts *f)
{
	for (size_t i = 1; i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];
		size_t k = i;

		for (; k > 0 && is_before(m, f->sold[k - 1]); k--)
			f->sold[k] = f->sold[k - 1];
		f->sold[k] = m;
	}
	for (size_t i = 0; i < f->n_sold; i++)
		enqueue(f, i);
}

static int add_sale(Trib__V1__MembershipFacts *f, const Trib__V1__Entry *e, const char *store,
		    struct arena *a)
{
	const Trib__V1__Sale *b = e->sale;
	Trib__V1__MembershipFact **list = arena_alloc(a, (f->n_sold + 1) * sizeof(*list));
	Trib__V1__MembershipFact *m = arena_alloc(a, sizeof(*m));

	if (list == NULL || m == NULL)
		return ERR_FULL;
	trib__v1__membership_fact__init(m);
	m->node = e->node;
	m->store = (char *)(uintptr_t)store;
	m->incarnation = e->incarnation;
	m->seq = e->seq;
	m->membership = b->membership;
	m->paid = b->payable;
	m->rate_num = b->points_rate != NULL ? b->points_rate->num : 0;
	m->rate_den = b->points_rate != NULL ? b->points_rate->den : 1;
	m->begins = b->membership->first_day;
	m->has_sold_on = 1;
	m->sold_on = e->business_day;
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

	if (entry_membership(e) != NULL)
		return add_sale(f, e, store, a);
	for (size_t i = 0; r != NULL && i < f->n_sold; i++) {
		Trib__V1__MembershipFact *m = f->sold[i];

		if (m->node != (r->has_of_node ? r->of_node : e->node) ||
		    m->incarnation != r->of_incarnation || m->seq != r->of_seq)
			continue;
		if (m->refunded == 0)
			m->ended_on = e->business_day;
		/* Only the last refund can be undone, so the first one keeps its day. */
		m->refunded = m->paid - r->rest;
		if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
			m->refunded -= r->amount;
	}
	return 0;
}

int32_t memberships_paid_until(const Trib__V1__MembershipFacts *f, const char *tier, int32_t today)
{
	int32_t from = MEMBERSHIP_NO_DAY, until = MEMBERSHIP_NO_DAY;

	for (size_t i = 0; f != NULL && i < f->n_awards; i++) {
		if (strcmp(f->awards[i]->tier, tier) == 0)
			until = (int32_t)most(until, f->awards[i]->until);
	}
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

static bool is_sold_before(const Trib__V1__MembershipFact *x, const Trib__V1__MembershipFact *y)
{
	if (x->sold_on != y->sold_on)
		return x->sold_on < y->sold_on;
	if ((x->refunded > 0) != (y->refunded > 0))
		return x->refunded > 0;
	if (x->membership->first_day != y->membership->first_day)
		return x->membership->first_day < y->membership->first_day;
	if (x->node != y->node)
		return x->node < y->node;
	return x->incarnation != y->incarnation ? x->incarnation < y->incarnation : x->seq < y->seq;
}

const Trib__V1__MembershipFact *memberships_last(const Trib__V1__MembershipFacts *f)
{
	const Trib__V1__MembershipFact *last = NULL;

	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		if (f->sold[i]->has_sold_on && (last == NULL || is_sold_before(last, f->sold[i])))
			last = f->sold[i];
	}
	return last;
}

bool memberships_is_listed(const Trib__V1__MembershipFacts *f, size_t i, int32_t today)
{
	const Trib__V1__MembershipFact *m = f->sold[i];

	for (size_t k = i + 1; m->ends < today && k < f->n_sold; k++) {
		if (has_tier(f->sold[k], m->membership->tier))
			return false;
	}
	return membership_has_days(m);
}

void memberships_trim(Trib__V1__MembershipFacts *f, int32_t today)
{
	const Trib__V1__MembershipFact *last = memberships_last(f);
	size_t n = 0;

	/* A refunded one stays while it could run, because the store may undo the refund. RN6 needs the last one. */
	for (size_t i = 0; i < f->n_sold; i++) {
		if (memberships_is_listed(f, i, today) ||
		    f->sold[i]->membership->last_day >= today || f->sold[i] == last)
			f->sold[n++] = f->sold[i];
	}
	f->n_sold = n < MEMBERSHIPS_LISTED ? n : MEMBERSHIPS_LISTED;
	if (n > f->n_sold)
		f->sold += n - f->n_sold;
}
