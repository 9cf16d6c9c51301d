/* Works out which order a till's request means, and gives it its name (common/io/order_name.h).
 *
 * Some tills start their order numbers anew each day, so the number alone does not identify an
 * order:
 *
 *   the till's numbers       the request says     the order's name
 *   are unique               nothing              its number
 *   start anew each day      "day"                its number on this lane and that day
 *                            nothing              its number on this lane today
 *
 * In the last case, the day may have changed since the till first sent the order. A retry after the
 * cutoff would then be a second sale. So for ORDER_PATIENCE_MS, a number may still mean the order
 * that had it on the day before: if the request is the same, or if it cancels or looks up that
 * order, or if a payment code was scanned for that order, which has not arrived yet.
 *
 * Later retries need "day" or an Idempotency-Key. The agent refuses a later cancel or look-up if it
 * may mean that order, because a cancel of today's number would not undo the sale. */
#ifndef TRIB_STORE_ORDER_NAMES_H
#define TRIB_STORE_ORDER_NAMES_H

#include <stdbool.h>

#include "common/io/order_name.h"
#include "store-agent/io/api/routes.h"

#define ORDER_PATIENCE_MS (10 * 60 * 1000)

/* Read which order r->number means: "day", and for a cancel also "lane", since another till may have
 * made the order. */
void order_names_read(struct command_reader *r, bool has_lane);

/* Set the name of the command's order. The command must already have its fingerprint. */
void order_names_give(struct command_reader *r);

/* Read which earlier order `of` names by order_no, and perhaps by lane and day. NULL: it has no
 * order number. r keeps the name. */
const char *order_names_of(struct command_reader *r, struct body_scope *of);

/* Name the order that is looked up: the number, and perhaps lane and day in the query. `known` lists the
 * query's parameters. False: the query is wrong, and the request was answered. */
bool order_names_find(struct call *call, const char *number, const char *const *known,
		      char ret_name[ORDER_NAME_BYTES]);

#endif
