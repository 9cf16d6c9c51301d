/* Provides the arithmetic of pricing: 128-bit products, rounding, and spreading a sum over
 * lines.
 */
#ifndef TRIB_CORE_PRICING_SHARE_H
#define TRIB_CORE_PRICING_SHARE_H

#include <stddef.h>
#include <stdint.h>

__extension__ typedef unsigned __int128 pricing_wide;

/* floor((a * b + c) / d), of numbers that are not negative. The result must fit. */
static inline int64_t mul_add_div(int64_t a, int64_t b, int64_t c, int64_t d)
{
	/* A division of 128 bits takes ten times as long, and almost no receipt needs one. */
	if ((((uint64_t)a | (uint64_t)b) >> 31) == 0 && (uint64_t)c >> 62 == 0)
		return (int64_t)(((uint64_t)a * (uint64_t)b + (uint64_t)c) / (uint64_t)d);
	return (int64_t)(((pricing_wide)(uint64_t)a * (uint64_t)b + (uint64_t)c) / (uint64_t)d);
}

static inline int64_t mul_div_down(int64_t a, int64_t b, int64_t d)
{
	return mul_add_div(a, b, 0, d);
}

static inline int64_t mul_div_half_up(int64_t a, int64_t b, int64_t d)
{
	return mul_add_div(a, b, d / 2, d);
}

static inline int64_t mul_div_up(int64_t a, int64_t b, int64_t d)
{
	return mul_add_div(a, b, d - 1, d);
}

static inline int64_t least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static inline int64_t most(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* Spread `sum` over n <= PRICING_MAX_LINES lines by weight: each part is rounded down, and the fen
 * that are left go to the largest remainders, of equal ones to the earlier line. A line whose part
 * is above its limit gets the limit, and the rest is spread anew over the others. The limits (NULL:
 * the weights) must have space for the sum. */
void share_spread(int64_t sum, const int64_t *weights, const int64_t *limits, size_t n,
		  int64_t *ret_parts);

#endif
