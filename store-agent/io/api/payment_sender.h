/* Sends HQ the questions about store payments, repeats them, and writes what HQ answers (core/payment.h).
 *
 * Each question follows from the payment's committed row, so a restart continues them. Only the payment code is
 * in memory alone. A question is sealed for HQ, because a relay could charge that code. */
#ifndef TRIB_STORE_PAYMENT_SENDER_H
#define TRIB_STORE_PAYMENT_SENDER_H

#include <stdbool.h>
#include <stdint.h>

struct http_request;
struct store;
struct store_payment;

struct payment_sender {
	struct open_payment *open; /* owned list */
	uint64_t first_want, n_wants; /* the ids of this run's questions */
	uint64_t last_slot_ms; /* monotonic: the latest time that is reserved for a repeated question */
};

void payment_sender_start(struct store *s);

/* Call this before the listeners are closed. */
void payment_sender_stop(struct store *s);

/* Have a committed, pending payment charged. Answers `http` with the payment when HQ has answered, or after a
 * second. is_new: this request has made the payment. */
void payment_sender_charge(struct store *s, const char *ref, const char *code, bool is_new,
			   struct http_request *http);

/* Write the new payment of an online order in the turn's transaction. The first question about it, after the commit,
 * lets trib-crm give the customer a link. Returns as journal_put_payment(). */
int payment_sender_open(struct store *s, const struct store_payment *p);

/* Ask about the pending payment of the online order with this number now, if it has one. */
void payment_sender_hurry(struct store *s, const char *order_no);

/* Write the payment's new state in the turn's transaction. What follows from it is sent after the commit.
 * Returns as journal_put_payment(). */
int payment_sender_save(struct store *s, const struct store_payment *p);

#endif
