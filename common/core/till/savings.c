#include "common/core/till/savings.h"

#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/pricing/share.h"

/* The tiers at which an order was priced, and the periods that gave the paid ones. */
struct member {
	const char *earned;
	char *const *paid;
	size_t n_paid;
	const Trib__V1__MembershipFacts *periods;
};

static int begin(size_t max, struct arena *a, Trib__V1__Entry *e)
{
	e->n_savings = 0;
	e->savings = max > 0 ? arena_alloc(a, max * sizeof(e->savings[0])) : NULL;
	return max > 0 && e->savings == NULL ? ERR_FULL : 0;
}

static int append(const Trib__V1__Saving *x, struct arena *a, Trib__V1__Entry *e)
{
	if (x->amount == 0)
		return 0;
	e->savings[e->n_savings] = arena_memdup(a, x, sizeof(*x));
	return e->savings[e->n_savings++] != NULL ? 0 : ERR_FULL;
}

/* The period without which the rule would not have applied, or NULL. */
static const Trib__V1__MembershipFact *needed_by(const struct till_context *t,
						 const struct member *m, const char *rule)
{
	if (t->book == NULL || rule_book_names_tier(t->book, rule, m->earned))
		return NULL;
	for (size_t i = 0; i < m->n_paid; i++) {
		if (rule_book_names_tier(t->book, rule, m->paid[i]))
			return memberships_in_use(m->periods, m->paid[i], t->business_day);
	}
	return NULL;
}

static int add_given(const struct till_context *t, const struct member *m, char *rule,
		     int64_t amount, struct arena *a, Trib__V1__Entry *e)
{
	const Trib__V1__MembershipFact *period = needed_by(t, m, rule);
	Trib__V1__Saving x = TRIB__V1__SAVING__INIT;

	if (period == NULL || period->node == 0) /* an imported one has no refund */
		return 0;
	x.rule = rule;
	x.node = period->node;
	x.incarnation = period->incarnation;
	x.seq = period->seq;
	x.amount = amount;
	return append(&x, a, e);
}

int savings_of_sale(const struct till_context *t, const Trib__V1__MembershipFacts *f,
		    const Trib__V1__Sale *sale, struct arena *a, Trib__V1__Entry *e)
{
	const struct member m = { sale->tier, sale->paid_tiers, sale->n_paid_tiers, f };
	size_t n = m.n_paid > 0 ? sale->n_discounts : 0;
	int r = begin(n, a, e);

	for (size_t i = 0; i < n && r == 0; i++)
		r = add_given(t, &m, sale->discounts[i]->rule, sale->discounts[i]->amount, a, e);
	return r;
}

int savings_of_top_up(const struct till_context *t, const Trib__V1__MembershipFacts *f,
		      struct arena *a, Trib__V1__Entry *e)
{
	const Trib__V1__TopUp *b = e->top_up;
	const struct member m = { b->tier, b->paid_tiers, b->n_paid_tiers, f };
	size_t n = m.n_paid > 0 ? b->n_gives : 0;
	int r = begin(n, a, e);

	for (size_t i = 0; i < n && r == 0; i++)
		r = add_given(t, &m, b->gives[i]->rule, b->gives[i]->bonus, a, e);
	return r;
}

static int64_t discount_back(const Trib__V1__Refund *refund, const char *rule)
{
	for (size_t i = 0; i < refund->n_discounts; i++) {
		if (strcmp(refund->discounts[i]->rule, rule) == 0)
			return refund->discounts[i]->amount;
	}
	return 0;
}

int savings_take_back(const Trib__V1__Entry *of, struct arena *a, Trib__V1__Entry *e)
{
	int r = begin(of->n_savings, a, e);

	for (size_t i = 0; i < of->n_savings && r == 0; i++) {
		Trib__V1__Saving x = *of->savings[i];

		if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
			x.amount = least(x.amount, discount_back(e->refund, x.rule));
		x.amount = -x.amount;
		r = append(&x, a, e);
	}
	return r;
}
