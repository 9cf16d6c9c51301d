#include "common/core/ledger/stock.h"

#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/pricing/share.h"

const char *stock_cause_name(enum stock_cause cause)
{
	static const char *const names[] = {
		[STOCK_DELIVERY] = "delivery",     [STOCK_COUNT] = "count",
		[STOCK_WRITE_OFF] = "write_off",   [STOCK_OFF_SALE] = "off_sale",
		[STOCK_ON_SALE] = "on_sale",       [STOCK_SALE] = "sale",
		[STOCK_REDEMPTION] = "redemption", [STOCK_RETURN] = "return",
		[STOCK_PRICE] = "price",
	};

	return names[cause];
}

const Trib__V1__Refund *stock_refund_of(const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *r = entry_refund(e);

	if (r == NULL || r->returned == NULL || r->is_not_restocked ||
	    (r->has_of_node && r->of_node != e->node))
		return NULL;
	return r;
}

/* How much of the sale's line is back by x, which may be NULL. */
static int64_t qty_back(const Trib__V1__Returned *x, const Trib__V1__Sale *sale, size_t line)
{
	if (x == NULL || line >= x->n_qty_milli)
		return 0;
	return most(least(x->qty_milli[line], least(sale->lines[line]->qty_milli, PRICING_QTY_MAX)),
		    0);
}

/* The next line of the sale that moves: by the sale itself, or by `refund` if that is not NULL. */
static bool next_line(const Trib__V1__Sale *sale, const Trib__V1__Refund *refund, int64_t sign,
		      size_t *position, struct stock_movement *ret)
{
	while (*position < sale->n_lines) {
		size_t i = (*position)++;
		const Trib__V1__SaleLine *l = sale->lines[i];
		int64_t qty;

		if (!l->is_stocked || !text_is_valid(l->sku, STOCK_SKU_MAX))
			continue;
		qty = refund == NULL ? -most(least(l->qty_milli, PRICING_QTY_MAX), 0) :
				       qty_back(refund->returned, sale, i) -
					       qty_back(refund->returned_before, sale, i);
		if (qty == 0)
			continue;
		*ret = (struct stock_movement){ refund == NULL ? STOCK_SALE : STOCK_RETURN, l->sku,
						sign * qty, 0 };
		return true;
	}
	return false;
}

static bool next_recorded(const Trib__V1__Stock *b, size_t *position, struct stock_movement *ret)
{
	const Trib__V1__StockLine *l;

	if (*position == b->n_lines)
		return false;
	l = b->lines[(*position)++];
	*ret = (struct stock_movement){ (enum stock_cause)b->action, l->sku,
					l->qty_milli + l->queued_milli, l->queued_milli };
	if (ret->cause == STOCK_WRITE_OFF)
		ret->qty_milli = -l->qty_milli;
	return true;
}

/* The redemption that e is or undoes; or NULL. */
static const Trib__V1__PointsRedeemed *redemption_of(const Trib__V1__Entry *e)
{
	const struct entry_kind *k = kind_of(e);

	if (k == &kind_reversal)
		k = kind_undone(e->reversal);
	return k == &kind_points_redeemed ? KIND_BODY(e, points_redeemed) : NULL;
}

bool stock_next_movement(const Trib__V1__Entry *e, const Trib__V1__Entry *sale, size_t *position,
			 struct stock_movement *ret)
{
	int64_t sign = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? -1 : 1;
	const Trib__V1__PointsRedeemed *redeemed;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		return next_line(e->sale, NULL, 1, position, ret);
	if (e->body_case == TRIB__V1__ENTRY__BODY_STOCK)
		return !stock_is_of_prices(e) && next_recorded(e->stock, position, ret);
	if (stock_refund_of(e) != NULL)
		return sale != NULL && sale->body_case == TRIB__V1__ENTRY__BODY_SALE &&
		       next_line(sale->sale, stock_refund_of(e), sign, position, ret);
	redeemed = redemption_of(e);
	if (redeemed == NULL || !redeemed->is_stocked ||
	    !text_is_valid(redeemed->item, STOCK_SKU_MAX) || (*position)++ > 0)
		return false;
	*ret = (struct stock_movement){ STOCK_REDEMPTION, redeemed->item, -sign * SOLD_PIECE, 0 };
	return true;
}

/* ---- the entry's kind (kinds.h) ---- */

static bool is_price_sound(const Trib__V1__Entry *e, const Trib__V1__StockLine *l)
{
	if (!l->has_price)
		return l->name == NULL;
	return stock_is_of_prices(e) && l->price >= 1 && l->price <= STOCK_PRICE_MAX &&
	       (l->name == NULL || (l->name[0] != '\0' && text_is_valid(l->name, STOCK_NAME_MAX)));
}

static const char *fault(const Trib__V1__Entry *e)
{
	const Trib__V1__Stock *b = e->stock;
	int64_t qty_max = stock_has_qty((enum stock_cause)b->action) ? STOCK_QTY_MAX : 0;
	int64_t queued_max = b->action == TRIB__V1__STOCK_ACTION__STOCK_COUNT ? STOCK_QTY_MAX : 0;

	if (b->action < TRIB__V1__STOCK_ACTION__STOCK_DELIVERY ||
	    b->action > TRIB__V1__STOCK_ACTION__STOCK_PRICE)
		return "the action on stock is unknown";
	if (b->n_lines < 1 || b->n_lines > STOCK_MAX_LINES || e->has_account ||
	    e->order_no == NULL || (b->reason != NULL && !text_is_valid(b->reason, REASON_MAX)))
		return "a record of stock is out of bounds";
	for (size_t i = 0; i < b->n_lines; i++) {
		const Trib__V1__StockLine *l = b->lines[i];

		if (l->sku[0] == '\0' || !text_is_valid(l->sku, STOCK_SKU_MAX) ||
		    l->qty_milli < 0 || l->qty_milli > qty_max || l->queued_milli < 0 ||
		    l->queued_milli > queued_max || !is_price_sound(e, l))
			return "a line of stock is out of bounds";
		for (size_t k = 0; k < i; k++) {
			if (strcmp(b->lines[k]->sku, l->sku) == 0)
				return "a record of stock has an article twice";
		}
	}
	return NULL;
}

const struct entry_kind kind_stock = { .is_from_store = true, .fault = fault };
