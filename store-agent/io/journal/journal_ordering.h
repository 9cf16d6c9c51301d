/* Reads and writes the host's online orders (core/online_order.h). Writes fail with ERR_FULL; the caller commits.
 *
 * Each order has its `data`, a JSON object. That is trib-crm's cart until the sale, which then replaces its lines. */
#ifndef TRIB_STORE_JOURNAL_ORDERING_H
#define TRIB_STORE_JOURNAL_ORDERING_H

#include <jansson.h>

#include "store-agent/io/journal/journal.h"

enum order_list {
	ORDERS_OPEN, /* the unpaid and the open ones, by their pick-up times */
	ORDERS_UNREPORTED, /* of which trib-crm lacks the last version */
	ORDERS_ENDED, /* the last 100 that were sold and have ended, the latest first */
};

/* o is the visitor's copy. It must not write to the journal. */
typedef void journal_order_visitor(void *ctx, struct online_order *o);

/* False: there is none with that number, and *ret is zeroed. */
bool journal_read_online_order(struct journal *j, const char *number, struct online_order *ret);

void journal_each_online_order(struct journal *j, enum order_list list,
			       journal_order_visitor *visit, void *ctx);

/* The data of an order that exists; a new reference. */
json_t *journal_online_order_data(struct journal *j, const char *number);

/* Write a new order, or what has changed of a known one. `data` is borrowed; NULL keeps it, or leaves it empty. */
int MUST_CHECK journal_put_online_order(struct journal *j, const struct online_order *o,
					const json_t *data);

/* Delete the orders that have ended long ago, with their notes. */
int MUST_CHECK journal_forget_online_orders(struct journal *j, int64_t now_ms);

/* Delete the notes of an account's orders. Older pages stay in the WAL until journal_empty_wal(). */
int MUST_CHECK journal_forget_order_notes(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES]);

/* The fen that this host knows to be refunded of an earlier incarnation's sale. */
int64_t journal_refunded_of_earlier(struct journal *j, uint32_t incarnation, uint64_t seq);

/* Set what the other orders contribute to *f, whose pick-up must be set. `day` is that of the next entry. */
void journal_count_online_orders(struct journal *j, int32_t day, struct order_facts *f);

#endif
