/* Says what points are worth outside a sale. */
#ifndef TRIB_PRICING_POINTS_H
#define TRIB_PRICING_POINTS_H

#include <stdint.h>

#define POINTS_WORTH_MAX (INT64_C(1) << 50)

struct rule_book;

/* The fen that these points (>= 0) can pay by the book's rule points_pay, or about POINTS_WORTH_MAX
 * if that is less. If there is no such rule or b is NULL, points can still be redeemed for goods,
 * and each counts as one fen. */
int64_t points_worth(const struct rule_book *b, int64_t points);

#endif
