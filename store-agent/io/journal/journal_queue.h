/* Keeps the queued orders (core/queue.h). They lie beside the entries, and are written in the turn's
 * transaction. Each write returns 0 or ERR_FULL. */
#ifndef TRIB_STORE_JOURNAL_QUEUE_H
#define TRIB_STORE_JOURNAL_QUEUE_H

#include <jansson.h>

#include "store-agent/io/journal/journal.h"

/* Put an order at the end of the queue, and set its position. */
int MUST_CHECK journal_put_queued(struct journal *j, struct queued_order *o);

/* Record the result of an attempt that made no entry. */
int MUST_CHECK journal_put_queue_result(struct journal *j, const char *order_no,
					enum queue_result result, enum code why);

/* Read the unpaid order of that name. *ret is valid until the next read or load, and the last load is gone. */
bool journal_read_queued(struct journal *j, const char *order_no, struct queued_order *ret);

/* The same for the next order after ret->position that is refused, or that is not. */
bool journal_next_queued(struct journal *j, bool is_refused, struct queued_order *ret);

struct queue_sums journal_queue_sums(struct journal *j, int64_t wall_ms);

/* A new object that has, by SKU, the thousandths which have left with unpaid orders. */
json_t *journal_queued_goods(struct journal *j);

/* Add the discounts of the account's unpaid orders to the savings of its loaded memberships, by t's rules (EN31). */
void journal_add_queued_savings(struct journal *j, const struct till_context *t,
				const struct account *a);

#endif
