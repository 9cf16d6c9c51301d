/* Provides integer arithmetic that detects overflow. Amounts of money are int64, in fen. */
#ifndef TRIB_CORE_MONEY_H
#define TRIB_CORE_MONEY_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/err.h"

/* The most that one operation may move. The sum of millions of operations still fits int64. */
#define AMOUNT_MAX INT64_C(1000000000000)

/* True if low <= x <= AMOUNT_MAX. */
static inline bool money_is_amount(int64_t x, int64_t low)
{
	return x >= low && x <= AMOUNT_MAX;
}

/* *ret = a + b; ERR_OVERFLOW leaves *ret untouched. */
static inline int MUST_CHECK money_add(int64_t a, int64_t b, int64_t *ret)
{
	int64_t r;

	if (__builtin_add_overflow(a, b, &r))
		return ERR_OVERFLOW;
	*ret = r;
	return 0;
}

/* *ret = floor(a * num / den) for a, num >= 0 and den > 0; a * num may be above int64.
 * ERR_INVALID: other input. ERR_OVERFLOW: the result does not fit. */
int MUST_CHECK money_mul_div(int64_t a, int64_t num, int64_t den, int64_t *ret);

#endif
