#include "common/core/ledger/staff_credit.h"

#include "common/core/ledger/entry.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/ledger/sold.h"
#include "common/core/pricing/share.h"

static struct staff_credit checked(const char *staff, const char *second, uint32_t percent)
{
	if (staff == NULL || !text_is_valid(staff, OPERATOR_MAX))
		return (struct staff_credit){ 0 };
	if (second == NULL || !text_is_valid(second, OPERATOR_MAX) || percent < 1 || percent > 99)
		return (struct staff_credit){ .staff = staff };
	return (struct staff_credit){ staff, second, percent };
}

struct staff_credit staff_credit_of(const Trib__V1__Entry *e, size_t line)
{
	const Trib__V1__SaleLine *l;

	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		return checked(e->top_up->staff, e->top_up->second_staff,
			       e->top_up->second_percent);
	if (e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		return (struct staff_credit){ 0 };
	l = line < e->sale->n_lines ? e->sale->lines[line] : NULL;
	if (l != NULL && l->staff != NULL)
		return checked(l->staff, l->second_staff, l->second_percent);
	return checked(e->sale->staff, e->sale->second_staff, e->sale->second_percent);
}

struct walk {
	const Trib__V1__Entry *of;
	const Trib__V1__SliceEffect *uses; /* that `of` takes; or NULL */
	bool is_by_balance; /* the amounts are now the balance's part of a package */
	int64_t sign;
	staff_share_visitor *visit;
	void *ctx;
};

/* The `paid` of a share with this amount. */
static int64_t paid_for(const struct walk *w, int64_t amount)
{
	int64_t all = w->uses != NULL ? w->of->sale->payable : 0;

	if (w->is_by_balance)
		return amount;
	if (all <= 0 || amount <= 0)
		return 0;
	return mul_div_down(-w->uses->principal, amount < all ? amount : all, all);
}

static int64_t part_between(int64_t low, int64_t high, int64_t percent)
{
	return high * percent / 100 - low * percent / 100;
}

/* Share `amount` fen of a line, of which `rest` fen are credited apart from them. */
static void share(const struct walk *w, size_t line, int64_t amount, int64_t rest)
{
	struct staff_credit c = staff_credit_of(w->of, line);
	int64_t low = paid_for(w, rest), high = paid_for(w, rest + amount);
	struct staff_share second = {
		.staff = c.second_staff,
		.amount = w->sign * part_between(rest, rest + amount, c.second_percent),
		.paid = w->sign * part_between(low, high, c.second_percent),
	};
	struct staff_share first = {
		.staff = c.staff,
		.amount = w->sign * amount - second.amount,
		.paid = w->sign * (high - low) - second.paid,
	};

	if (first.staff != NULL)
		w->visit(w->ctx, &first);
	if (second.staff != NULL)
		w->visit(w->ctx, &second);
}

/* `back` is NULL for the sale itself. */
static void share_sale(struct walk *w, const Trib__V1__Refund *back)
{
	const Trib__V1__Sale *b = w->of->sale;
	struct sold sold;

	w->uses = entry_package(w->of);
	if (back != NULL && (back->returned == NULL || b->n_lines == 0 ||
			     back->returned->n_amounts != b->n_lines)) {
		share(w, STAFF_WHOLE_ORDER, back->amount, back->rest);
		return;
	}
	sold_init(&sold, b);
	for (size_t i = 0; i < sold.n; i++) {
		if (back == NULL)
			share(w, i, sold.lines[i].net, 0);
		else
			share(w, i, returned_by(back, i).amount,
			      sold.lines[i].net - back->returned->amounts[i]);
	}
}

/* The tender's money counts when it is paid out, and the balance's when it returns (EN20). */
static void share_top_up(struct walk *w, const Trib__V1__Entry *e)
{
	const Trib__V1__RefundTopUp *b = entry_refund_top_up(e);
	int64_t rest = b != NULL ? entry_by_balance(w->of) - b->to_balance_before - b->to_balance :
				   0;

	if (b == NULL)
		share(w, STAFF_WHOLE_ORDER, w->of->top_up->paid, 0);
	else if (!top_up_is_credited(e, b))
		share(w, STAFF_WHOLE_ORDER, b->amount, b->rest);
	w->is_by_balance = true;
	share(w, STAFF_WHOLE_ORDER, entry_by_balance(e), most(rest, 0));
}

void staff_credit_visit(const Trib__V1__Entry *e, const Trib__V1__Entry *of,
			staff_share_visitor *visit, void *ctx)
{
	bool adds = e == of || e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	struct walk w = { .of = of, .sign = adds ? 1 : -1, .visit = visit, .ctx = ctx };

	if (of->body_case == TRIB__V1__ENTRY__BODY_SALE)
		share_sale(&w, entry_refund(e));
	else
		share_top_up(&w, e);
}
