/* Reads and writes the host's store payments (core/payment.h). */
#ifndef TRIB_STORE_JOURNAL_PAYMENTS_H
#define TRIB_STORE_JOURNAL_PAYMENTS_H

#include "store-agent/core/payment.h"
#include "store-agent/io/journal/journal.h"

/* p is borrowed for the call. */
typedef void journal_payment_visitor(void *ctx, const struct store_payment *p);

/* False: there is none with that number. */
bool journal_read_payment(struct journal *j, const char *ref, struct store_payment *ret);

/* Visit the payments of the orders with that name, the oldest first. With order_no NULL, visit all that are
 * pending, paid or voided, but have not ended. */
void journal_each_payment(struct journal *j, const char *order_no, journal_payment_visitor *visit,
			  void *ctx);

/* Visit the payments that the lane has voided since it last closed a shift. */
void journal_each_voided_payment(struct journal *j, uint32_t lane, journal_payment_visitor *visit,
				 void *ctx);

/* Write a new payment, or what has changed of a known one. */
int MUST_CHECK journal_put_payment(struct journal *j, const struct store_payment *p);

#endif
