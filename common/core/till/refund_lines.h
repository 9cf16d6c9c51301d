/* Computes, line by line, what a refund of a sale returns. refund.c calls it. */
#ifndef TRIB_CORE_REFUND_LINES_H
#define TRIB_CORE_REFUND_LINES_H

#include "common/core/till/till.h"

/* Fill in the body's amount, rest, points, discounts, and what has come back of each line. The body
 * borrows from the receipt. CODE_BAD_VALUE, CODE_REFUND_EXCEEDS_SALE: facts->param and detail may
 * say more. CODE_INTERNAL: the arena is full. */
enum code refund_lines(const struct receipt *of, const struct refund_command *cmd, struct arena *a,
		       Trib__V1__Refund *body, struct till_facts *facts);

#endif
