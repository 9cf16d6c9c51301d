#include "common/core/ledger/sold.h"

#include <assert.h>
#include <string.h>

#include "common/core/ledger/fold.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"

int64_t sold_due(const Trib__V1__Sale *b)
{
	int64_t due = b->list_amount - b->paid_by_points;

	for (size_t i = 0; i < b->n_discounts; i++)
		due -= b->discounts[i]->amount;
	return due;
}

int64_t sold_off_by(const Trib__V1__Sale *b, const char *rule)
{
	int64_t off = 0;

	for (size_t i = 0; i < b->n_discounts; i++) {
		if (strcmp(b->discounts[i]->rule, rule) == 0)
			off += b->discounts[i]->amount;
	}
	return off;
}

int64_t sold_by_card(const Trib__V1__Sale *b)
{
	for (size_t i = 0; i < b->n_tenders; i++) {
		if (tender_parse(b->tenders[i]->type) == TENDER_KIND_STORED_VALUE)
			return b->tenders[i]->amount;
	}
	return 0;
}

/* Spread an amount that the lines are known to have left. */
static void take_amount(struct sold *s, int64_t amount)
{
	int r = amount > 0 ? pricing_return_amount(s->lines, s->n, amount) : 0;

	assert(r == 0);
}

void sold_init(struct sold *s, const Trib__V1__Sale *b)
{
	const struct sold_line whole = {
		.qty = SOLD_PIECE,
		.net = sold_due(b),
		.points = b->points_used,
		.rate_num = b->points_rate != NULL ? b->points_rate->num : 0,
		.rate_den = b->points_rate != NULL ? b->points_rate->den : 1,
	};

	s->n = sold_count(b);
	s->lines[0] = whole;
	for (size_t i = 0; i < b->n_lines; i++) {
		const Trib__V1__SaleLine *l = b->lines[i];

		s->lines[i] = (struct sold_line){
			.qty = l->qty_milli,
			.included_qty = sold_included_qty(l),
			.net = sold_net(l),
			.points = l->points,
			.rate_num = l->has_rate_den ? l->rate_num : whole.rate_num,
			.rate_den = l->has_rate_den ? l->rate_den : whole.rate_den,
		};
	}
	take_amount(s, whole.net - b->payable);
	for (size_t i = 0; i < s->n; i++) {
		s->lines[i].net -= s->lines[i].back;
		s->lines[i].back = 0;
	}
}

void sold_resume(struct sold *s, const struct receipt *of)
{
	const Trib__V1__Returned *x = of->returned;
	bool is_known = x != NULL && x->n_qty_milli == s->n && x->n_amounts == s->n;
	bool is_whole = of->refunded > 0 && of->refunded == of->entry->sale->payable;
	int64_t rest = of->refunded;

	/* Another store may have written these figures, so they are clamped to what is possible. */
	for (size_t i = 0; i < s->n; i++) {
		struct sold_line *l = &s->lines[i];

		if (is_known) {
			l->back_qty = least(most(x->qty_milli[i], 0), l->qty);
			l->back = least(most(x->amounts[i], 0), least(l->net, rest));
		} else if (is_whole) {
			l->back_qty = l->qty;
		}
		l->back_points = pricing_part_back(l, l->points, l->back_qty);
		rest -= l->back;
	}
	take_amount(s, rest);
}

bool sold_is_all_back(const struct receipt *of)
{
	struct sold s;

	if (of->refunded != of->entry->sale->payable)
		return false;
	sold_init(&s, of->entry->sale);
	sold_resume(&s, of);
	for (size_t i = 0; i < s.n; i++) {
		if (s.lines[i].back_qty < s.lines[i].qty)
			return false;
	}
	return true;
}

int sold_points(const Trib__V1__Sale *b, int64_t *ret)
{
	struct sold s;

	sold_init(&s, b);
	return pricing_points_kept(s.lines, s.n, ret);
}

struct line_back returned_by(const Trib__V1__Refund *b, size_t i)
{
	struct line_back back = { b->returned->qty_milli[i], b->returned->amounts[i] };

	if (b->returned_before != NULL && i < b->returned_before->n_amounts) {
		back.qty_milli -= b->returned_before->qty_milli[i];
		back.amount -= b->returned_before->amounts[i];
	}
	return back;
}

bool returned_equal(const Trib__V1__Returned *x, const Trib__V1__Returned *y)
{
	if (x == NULL || y == NULL)
		return x == y;
	if (x->n_qty_milli != y->n_qty_milli || x->n_amounts != y->n_amounts ||
	    x->n_tenders != y->n_tenders)
		return false;
	for (size_t i = 0; i < x->n_tenders; i++) {
		if (x->tenders[i] != y->tenders[i])
			return false;
	}
	for (size_t i = 0; i < x->n_qty_milli && i < x->n_amounts; i++) {
		if (x->qty_milli[i] != y->qty_milli[i] || x->amounts[i] != y->amounts[i])
			return false;
	}
	return true;
}

const char *returned_fault(const Trib__V1__Returned *x)
{
	static const char why[] = "what came back of a receipt's lines is out of bounds";

	if (x == NULL)
		return NULL;
	if (x->n_amounts + x->n_tenders < 1 || x->n_amounts > SALE_MAX_LINES ||
	    x->n_qty_milli != x->n_amounts || x->n_tenders > SALE_MAX_TENDERS ||
	    x->base.n_unknown_fields > 0)
		return why;
	for (size_t i = 0; i < x->n_tenders; i++) {
		if (!money_is_amount(x->tenders[i], 0))
			return why;
	}
	for (size_t i = 0; i < x->n_amounts; i++) {
		if (!money_is_amount(x->qty_milli[i], 0) || !money_is_amount(x->amounts[i], 0))
			return why;
	}
	return NULL;
}
