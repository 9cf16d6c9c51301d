#include "common/core/till/included.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/membership.h"
#include "common/core/ledger/sold.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"
#include "common/core/till/membership_plan.h"

bool included_is_in_rules(const Trib__V1__RuleSet *rules)
{
	for (size_t i = 0; rules != NULL && i < rules->n_memberships; i++) {
		if (rules->memberships[i]->n_includes > 0)
			return true;
	}
	return false;
}

const Trib__V1__MembershipPlan *included_plan(const Trib__V1__RuleSet *rules, const char *id,
					      const char *tier)
{
	const Trib__V1__MembershipPlan *plan = membership_plan_named(rules, id);

	for (size_t i = 0; plan == NULL && rules != NULL && i < rules->n_memberships; i++) {
		if (strcmp(rules->memberships[i]->tier, tier) == 0)
			plan = rules->memberships[i];
	}
	return plan;
}

/* list->n if the list lacks the article. */
static size_t position_of(const struct included_list *list, const char *sku)
{
	size_t i = 0;

	while (i < list->n && strcmp(list->articles[i].sku, sku) != 0)
		i++;
	return i;
}

static bool is_better(const struct included_article *x, const struct included_article *y)
{
	if (x->state != y->state)
		return x->state > y->state;
	if (x->state == INCLUDED_VALID && x->per_day != y->per_day)
		return x->per_day > y->per_day;
	if (x->state == INCLUDED_VALID || x->state == INCLUDED_ENDED)
		return x->day > y->day;
	return x->day < y->day;
}

static void add_plan(struct included_list *list, const Trib__V1__MembershipPlan *plan,
		     enum included_state state, int32_t day, int32_t last_day)
{
	for (size_t i = 0; i < plan->n_includes; i++) {
		struct included_article x = { .plan = plan,
					      .sku = plan->includes[i]->sku,
					      .state = state,
					      .day = day,
					      .per_day = plan->includes[i]->per_day };
		size_t at = position_of(list, x.sku);
		struct included_article *known = &list->articles[at];

		if (at == list->n) {
			if (list->n < INCLUDED_PER_ACCOUNT)
				list->articles[list->n++] = x;
		} else if (is_better(&x, known)) {
			x.used = known->used;
			*known = x;
		} else if (known->state == INCLUDED_VALID && state == INCLUDED_NOT_BEGUN &&
			   day - 1 <= known->day) {
			known->day = (int32_t)most(known->day, last_day);
		}
	}
}

/* The next day on which the period holds. After a merge, it may wait although it has begun. */
static int32_t next_day_of(const Trib__V1__MembershipFact *m, int32_t day)
{
	day = (int32_t)most(day, m->begins);
	while (day < m->ends && !membership_holds_on(m, day))
		day++;
	return day;
}

void included_list_init(struct included_list *list, const Trib__V1__RuleSet *rules,
			const Trib__V1__MembershipFacts *f, int32_t day)
{
	list->n = 0;
	for (size_t i = 0; f != NULL && i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];
		const char *tier = m->membership->tier;
		const Trib__V1__MembershipPlan *plan =
			included_plan(rules, m->membership->plan, tier);
		int32_t paused_until = memberships_paused_until(f, tier, day);

		if (plan == NULL || !membership_has_days(m))
			continue;
		if (membership_holds_on(m, day))
			add_plan(list, plan, INCLUDED_VALID, m->ends, m->ends);
		else if (m->ends < day)
			add_plan(list, plan, INCLUDED_ENDED, m->ends, m->ends);
		else if (paused_until != MEMBERSHIP_NO_DAY)
			add_plan(list, plan, INCLUDED_PAUSED, paused_until, m->ends);
		else
			add_plan(list, plan, INCLUDED_NOT_BEGUN, next_day_of(m, day), m->ends);
	}
}

const Trib__V1__Returned *included_returned(const Trib__V1__Entry *sale,
					    Trib__V1__Entry *const *entries, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const Trib__V1__Refund *r = entry_refund(entries[i]);
		bool is_undone = entries[i]->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;

		if (r != NULL && entries[i]->node == sale->node && !r->has_of_node &&
		    r->of_incarnation == sale->incarnation && r->of_seq == sale->seq)
			return is_undone ? r->returned_before : r->returned;
	}
	return NULL;
}

int64_t included_kept(const Trib__V1__Sale *b, size_t i, const Trib__V1__Returned *returned)
{
	const Trib__V1__SaleLine *l = b->lines[i];
	int64_t back = returned != NULL && i < returned->n_qty_milli ? returned->qty_milli[i] : 0;

	if (l->included == NULL)
		return 0;
	return least(l->included->pieces, most(l->qty_milli - back, 0) / SOLD_PIECE);
}

void included_count(struct included_list *list, const Trib__V1__Sale *b,
		    const Trib__V1__Returned *returned)
{
	for (size_t i = 0; i < b->n_lines; i++) {
		size_t at = position_of(list, b->lines[i]->sku);

		if (at < list->n)
			list->articles[at].used += included_kept(b, i, returned);
	}
}

const struct included_article *included_find(const struct included_list *list, const char *sku)
{
	size_t at = list != NULL ? position_of(list, sku) : 0;

	return list != NULL && at < list->n ? &list->articles[at] : NULL;
}

int64_t included_left(const struct included_article *x)
{
	return x != NULL && x->state == INCLUDED_VALID ? most(x->per_day - x->used, 0) : 0;
}

/* Of the plans that the customer buys first, one of each tier may begin today. */
static void add_earlier_plans(struct included_list *list, const struct till_context *t,
			      const struct account *acc, const struct earlier_orders *after)
{
	struct tier_list begun = { 0 };
	int32_t today = t->business_day;

	for (size_t i = 0; i < after->n_plans; i++) {
		const Trib__V1__MembershipPlan *plan = membership_plan_find(t, after->plans[i]);
		size_t n = begun.n;
		int32_t last_day;

		if (plan == NULL ||
		    memberships_paid_until(acc->memberships, plan->tier, today) >= today)
			continue;
		tier_list_add(&begun, plan->tier);
		last_day = membership_of_plan(t, plan, today).last_day;
		if (begun.n > n)
			add_plan(list, plan, INCLUDED_VALID, last_day, last_day);
	}
}

static int include(struct included_article *x, struct arena *a, Trib__V1__SaleLine *l)
{
	int64_t all = l->qty_milli / SOLD_PIECE, pieces = least(included_left(x), all);

	l->included = arena_alloc(a, sizeof(*l->included));
	if (l->included == NULL)
		return ERR_FULL;
	trib__v1__included__init(l->included);
	l->included->plan = x->plan->id;
	l->included->pieces = (uint32_t)pieces;
	l->included->amount = mul_div_down(l->amount, pieces, all);
	l->included->last_day = x->day;
	l->amount -= l->included->amount;
	l->catalog_amount -= mul_div_down(l->catalog_amount, pieces, all);
	x->used += pieces;
	return 0;
}

int included_apply(const struct till_context *t, const struct account *acc,
		   const struct earlier_orders *after, struct arena *a, Trib__V1__Sale *b)
{
	struct included_list list;

	if (acc->included == NULL)
		return 0;
	list = *acc->included;
	add_earlier_plans(&list, t, acc, after);
	for (size_t i = 0; i < b->n_lines; i++) {
		Trib__V1__SaleLine *l = b->lines[i];
		size_t at = position_of(&list, l->sku);

		if (at == list.n || included_left(&list.articles[at]) == 0 || l->unit_grams != 0 ||
		    l->qty_milli % SOLD_PIECE != 0)
			continue;
		if (include(&list.articles[at], a, l) < 0)
			return ERR_FULL;
		b->list_amount -= l->included->amount;
	}
	return 0;
}

/* `plan` may be NULL. */
static int64_t per_day_of(const Trib__V1__MembershipPlan *plan, const char *sku)
{
	for (size_t i = 0; plan != NULL && i < plan->n_includes; i++) {
		if (strcmp(plan->includes[i]->sku, sku) == 0)
			return plan->includes[i]->per_day;
	}
	return 0;
}

size_t included_find_fault(const Trib__V1__RuleSet *rules, const Trib__V1__Sale *b)
{
	for (size_t i = 0; i < b->n_lines; i++) {
		const Trib__V1__SaleLine *l = b->lines[i];
		int64_t pieces = 0;

		if (l->included == NULL)
			continue;
		for (size_t k = 0; k <= i; k++) {
			if (strcmp(b->lines[k]->sku, l->sku) == 0)
				pieces += included_kept(b, k, NULL);
		}
		if (pieces > per_day_of(membership_plan_named(rules, l->included->plan), l->sku))
			return i;
	}
	return b->n_lines;
}
