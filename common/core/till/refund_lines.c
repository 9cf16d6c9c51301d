#include "common/core/till/refund_lines.h"

#include "common/core/ledger/draft.h"
#include "common/core/ledger/sold.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"

static enum code refuse(struct till_facts *facts, enum code code, struct detail detail)
{
	facts->param = "lines";
	facts->detail = detail;
	return code;
}

/* Whether `qty` is a part of a piece that was sold whole. A till may sell weights without saying so. */
static bool splits_piece(const Trib__V1__Sale *sale, size_t i, int64_t qty)
{
	const Trib__V1__SaleLine *l = i < sale->n_lines ? sale->lines[i] : NULL;

	return qty % SOLD_PIECE != 0 &&
	       (l == NULL || (l->unit_grams == 0 && l->qty_milli % SOLD_PIECE == 0));
}

/* CT20 Return each option as far as its drink is back, in whole pieces. It may have come back alone before. */
static enum code take_options(const Trib__V1__Sale *sale, struct sold *s)
{
	const struct sold_line *drink = &s->lines[0];
	int64_t amount, points;

	for (size_t i = 1; i < sale->n_lines; i++) {
		struct sold_line *l = &s->lines[i];
		int64_t due;

		if (!sale->lines[i]->is_option) {
			drink = l;
			continue;
		}
		due = mul_div_down(l->qty, drink->back_qty, drink->qty);
		if (due < l->qty)
			due -= due % SOLD_PIECE;
		if (due > l->back_qty &&
		    pricing_return_pieces(l, due - l->back_qty, &amount, &points) < 0)
			return CODE_INTERNAL;
	}
	return CODE_OK;
}

static enum code take_pieces(const Trib__V1__Sale *sale, const struct refund_command *cmd,
			     struct arena *a, struct sold *s, struct till_facts *facts)
{
	int64_t amount, points;

	if (!sold_has_lines(sale))
		return refuse(facts, CODE_BAD_VALUE,
			      DETAIL("该笔消费没有商品明细，请按金额退款",
				     "the sale has no lines: refund an amount"));
	for (size_t i = 0; i < cmd->n_lines; i++) {
		const struct refund_line *l = &cmd->lines[i];

		if (l->line >= s->n)
			return refuse(
				facts, CODE_BAD_VALUE,
				DETAIL("该笔消费没有这一行（行号从 1 开始）",
				       "the sale has no such line; lines are counted from 1"));
		if (pricing_return_pieces(&s->lines[l->line], l->qty_milli, &amount, &points) < 0)
			return refuse(facts, CODE_REFUND_EXCEEDS_SALE,
				      DETAIL("退货数量超过了该行的可退数量",
					     "more of a line would come back than is left of it"));
		if (splits_piece(sale, l->line, l->qty_milli))
			return draft_refuse_qty(
				a, i,
				DETAIL("以千分之一为单位，1 件即 1000；该行按整件售出，只能按整件退货",
				       "is in thousandths, so one piece is 1000: this line was sold in "
				       "whole pieces, and comes back only in whole pieces"),
				facts);
	}
	return take_options(sale, s);
}

/* Let come back what the command names. A refund of the whole rest returns all pieces, too. */
static enum code take(const struct receipt *of, const struct refund_command *cmd, struct arena *a,
		      struct sold *s, struct till_facts *facts)
{
	if (cmd->has_amount && (cmd->n_lines > 0 || !money_is_amount(cmd->amount, 1)))
		return CODE_BAD_VALUE;
	if (cmd->n_lines > 0)
		return take_pieces(of->entry->sale, cmd, a, s, facts);
	if (cmd->has_amount && cmd->amount != of->entry->sale->payable - of->refunded)
		return pricing_return_amount(s->lines, s->n, cmd->amount) < 0 ?
			       CODE_REFUND_EXCEEDS_SALE :
			       CODE_OK;
	if (sold_is_all_back(of))
		return CODE_REFUND_EXCEEDS_SALE;
	for (struct sold_line *l = s->lines; l < s->lines + s->n; l++) {
		l->back_qty = l->qty;
		l->back = l->net;
		l->back_points = l->points;
	}
	return CODE_OK;
}

/* What of a discount lies on the pieces that are back. */
static int64_t discount_back(const Trib__V1__Discount *d, const struct sold *s)
{
	int64_t sum = 0;

	for (size_t i = 0; i < d->n_lines; i++) {
		const struct sold_line *l = &s->lines[d->lines[i]];

		sum += pricing_part_back(l, d->line_amounts[i], l->back_qty);
	}
	return sum;
}

/* Each part is the difference of two running totals, so that all parts add up to the whole (T5). */
static int put_discounts(const Trib__V1__Sale *sale, const struct sold *before,
			 const struct sold *after, struct arena *a, Trib__V1__Refund *body)
{
	body->discounts = arena_alloc(a, sale->n_discounts * sizeof(Trib__V1__DiscountBack *));
	if (body->discounts == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < sale->n_discounts; i++) {
		const Trib__V1__Discount *d = sale->discounts[i];
		int64_t from = discount_back(d, before), to = discount_back(d, after);
		Trib__V1__DiscountBack *back;

		if (from == to)
			continue;
		back = arena_alloc(a, sizeof(*back));
		if (back == NULL)
			return ERR_FULL;
		trib__v1__discount_back__init(back);
		back->rule = d->rule;
		back->amount = to - from;
		back->by_hq = sold_by_hq(d, to) - sold_by_hq(d, from);
		back->has_by_hq = back->by_hq != 0;
		body->discounts[body->n_discounts++] = back;
	}
	return 0;
}

static int put_sums(const Trib__V1__Sale *sale, const struct sold *before, const struct sold *after,
		    Trib__V1__Refund *body)
{
	int64_t from = 0, to = 0, earned, kept;

	if (pricing_points_kept(before->lines, before->n, &earned) < 0 ||
	    pricing_points_kept(after->lines, after->n, &kept) < 0)
		return ERR_OVERFLOW;
	for (size_t i = 0; i < after->n; i++) {
		body->amount += after->lines[i].back - before->lines[i].back;
		body->rest += after->lines[i].net - after->lines[i].back;
		from += before->lines[i].back_points;
		to += after->lines[i].back_points;
	}
	body->points_clawed_back = earned - kept;
	body->has_points_clawed_back = earned != kept;
	if (from == to)
		return 0;
	body->has_points_returned = body->has_paid_by_points = 1;
	body->points_returned = to - from;
	body->paid_by_points = mul_div_down(sale->paid_by_points, to, sale->points_used) -
			       mul_div_down(sale->paid_by_points, from, sale->points_used);
	return 0;
}

static Trib__V1__Returned *returned_of(const struct sold *s, struct arena *a)
{
	Trib__V1__Returned *x = arena_alloc(a, sizeof(*x));

	if (x == NULL)
		return NULL;
	trib__v1__returned__init(x);
	x->qty_milli = arena_alloc(a, s->n * sizeof(*x->qty_milli));
	x->amounts = arena_alloc(a, s->n * sizeof(*x->amounts));
	if (x->qty_milli == NULL || x->amounts == NULL)
		return NULL;
	x->n_qty_milli = x->n_amounts = s->n;
	for (size_t i = 0; i < s->n; i++) {
		x->qty_milli[i] = s->lines[i].back_qty;
		x->amounts[i] = s->lines[i].back;
	}
	return x;
}

static int put_returned(const struct receipt *of, const struct sold *before,
			const struct sold *after, struct arena *a, Trib__V1__Refund *body)
{
	if (!sold_has_lines(of->entry->sale))
		return 0;
	if (of->refunded > 0 || of->returned != NULL) {
		body->returned_before = returned_of(before, a);
		if (body->returned_before == NULL)
			return ERR_FULL;
	}
	body->returned = returned_of(after, a);
	return body->returned != NULL ? 0 : ERR_FULL;
}

/* Only a refund that would otherwise return goods, and their cost, is marked (CT10). */
static bool returns_pieces(const Trib__V1__Sale *sale, const struct sold *before,
			   const struct sold *after)
{
	for (size_t i = 0; i < sale->n_lines && i < after->n; i++) {
		if (after->lines[i].back_qty != before->lines[i].back_qty)
			return true;
	}
	return false;
}

enum code refund_lines(const struct receipt *of, const struct refund_command *cmd, struct arena *a,
		       Trib__V1__Refund *body, struct till_facts *facts)
{
	const Trib__V1__Sale *sale = of->entry->sale;
	struct sold before, after;
	enum code c;

	sold_init(&before, sale);
	sold_resume(&before, of);
	after = before;
	c = take(of, cmd, a, &after, facts);
	if (c != CODE_OK)
		return c;
	if (put_sums(sale, &before, &after, body) < 0 ||
	    put_discounts(sale, &before, &after, a, body) < 0 ||
	    put_returned(of, &before, &after, a, body) < 0)
		return CODE_INTERNAL;
	body->has_is_not_restocked = body->is_not_restocked = cmd->is_not_restocked &&
							      returns_pieces(sale, &before, &after);
	return CODE_OK;
}
