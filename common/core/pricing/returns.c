/* Refunds: each line's money and points are divided by what comes back, and no rule is asked. */
#include "common/core/pricing/pricing.h"
#include "common/core/pricing/share.h"

int64_t pricing_part_back(const struct sold_line *l, int64_t whole, int64_t qty)
{
	int64_t paid_qty = most(l->qty - l->included_qty, 1);

	return mul_div_down(whole, least(qty, paid_qty), paid_qty);
}

/* The part of `whole` that belongs to the thousandths from those that are back to `end`. */
static int64_t part_of(const struct sold_line *l, int64_t whole, int64_t end)
{
	return pricing_part_back(l, whole, end) - pricing_part_back(l, whole, l->back_qty);
}

int pricing_return_pieces(struct sold_line *l, int64_t qty, int64_t *ret_amount,
			  int64_t *ret_points)
{
	int64_t end = l->back_qty + qty;

	if (qty < 1 || qty > l->qty - l->back_qty)
		return ERR_INVALID;
	/* A refund of an amount may have taken some of the line's money already. */
	*ret_amount = least(part_of(l, l->net, end), l->net - l->back);
	*ret_points = part_of(l, l->points, end);
	l->back_qty = end;
	l->back += *ret_amount;
	l->back_points += *ret_points;
	return 0;
}

int pricing_return_amount(struct sold_line *lines, size_t n, int64_t amount)
{
	int64_t left[PRICING_MAX_LINES], parts[PRICING_MAX_LINES], sum = 0;

	if (n > PRICING_MAX_LINES || amount < 1)
		return ERR_INVALID;
	for (size_t i = 0; i < n; i++)
		sum += left[i] = lines[i].net - lines[i].back;
	if (amount > sum)
		return ERR_INVALID;
	share_spread(amount, left, NULL, n, parts);
	for (size_t i = 0; i < n; i++)
		lines[i].back += parts[i];
	return 0;
}
