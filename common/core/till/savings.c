#include "common/core/till/savings.h"

#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/ledger/sold.h"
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

/* The period without which the rule would not have applied, or NULL. Of several, it is the one that was sold first. */
static const Trib__V1__MembershipFact *needed_by(const struct till_context *t,
						 const struct member *m, const char *rule)
{
	const Trib__V1__MembershipFact *first = NULL;

	if (t->book == NULL || rule_book_names_tier(t->book, rule, m->earned))
		return NULL;
	for (size_t i = 0; m->periods != NULL && i < m->periods->n_sold && first == NULL; i++) {
		const Trib__V1__MembershipFact *x = m->periods->sold[i];

		for (size_t k = 0; k < m->n_paid; k++) {
			if (strcmp(m->paid[k], x->membership->tier) == 0 &&
			    x == memberships_in_use(m->periods, m->paid[k], t->business_day) &&
			    rule_book_names_tier(t->book, rule, m->paid[k]))
				first = x;
		}
	}
	return first;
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

/* How much of the rule's discount lies on the pieces or the money that are `back`, which may be NULL. */
static int64_t discount_back(const Trib__V1__Sale *sale, const char *rule,
			     const Trib__V1__Returned *back)
{
	int64_t sum = 0;
	struct sold s;

	sold_init(&s, sale);
	for (size_t i = 0; back != NULL && i < sale->n_discounts; i++) {
		const Trib__V1__Discount *d = sale->discounts[i];

		for (size_t k = 0; k < d->n_lines && strcmp(d->rule, rule) == 0; k++) {
			const struct sold_line *l = &s.lines[d->lines[k]];
			int64_t off = d->line_amounts[k];

			sum += most(pricing_part_back(l, off, back->qty_milli[d->lines[k]]),
				    mul_div_down(off, back->amounts[d->lines[k]], most(l->net, 1)));
		}
	}
	return sum;
}

/* What a refund takes back of a saving of its sale. A queued order that was paid after its tier had ended has the
 * rule's discount as an order discount, which lies on all lines alike. */
static int64_t saving_back(const Trib__V1__Sale *sale, const Trib__V1__Saving *x,
			   const Trib__V1__Refund *b)
{
	int64_t paid = most(sale->payable, 1), after = least(most(paid - b->rest, 0), paid);

	if (sold_off_by(sale, x->rule) > 0)
		return discount_back(sale, x->rule, b->returned) -
		       discount_back(sale, x->rule, b->returned_before);
	return mul_div_down(x->amount, after, paid) -
	       mul_div_down(x->amount, most(after - b->amount, 0), paid);
}

/* What the member has got of a top-up beyond its price, because they had spent its bonus. */
static int64_t bonus_kept(const Trib__V1__TopUp *top_up, const Trib__V1__RefundTopUp *b)
{
	return most(b->used + b->given + b->amount + b->to_balance - top_up->paid -
			    top_up->from_balance,
		    0);
}

int savings_take_back(const Trib__V1__Entry *of, struct arena *a, Trib__V1__Entry *e)
{
	bool is_of_top_up = e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP;
	int64_t kept = is_of_top_up ? bonus_kept(of->top_up, e->refund_top_up) : 0;
	int r = begin(of->n_savings, a, e);

	for (size_t i = 0; i < of->n_savings && r == 0; i++) {
		Trib__V1__Saving x = *of->savings[i];
		int64_t stays = least(kept, most(x.amount, 0));

		if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
			x.amount = saving_back(of->sale, &x, e->refund);
		x.amount = stays - x.amount;
		kept -= stays;
		r = append(&x, a, e);
	}
	return r;
}

void savings_add(const Trib__V1__Entry *e, const Trib__V1__MembershipFacts *f)
{
	for (size_t i = 0; i < e->n_savings; i++) {
		const Trib__V1__Saving *x = e->savings[i];

		memberships_add_saved(f, x->node, x->incarnation, x->seq, x->amount);
	}
}
