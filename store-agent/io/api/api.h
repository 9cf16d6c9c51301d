/* Defines `struct api`: all state that the tills' HTTP API keeps in memory.
 *
 * The calls of the API are listed in routes.h. */
#ifndef TRIB_STORE_API_H
#define TRIB_STORE_API_H

#include "common/io/doctor/monitor.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/api/day_close.h"
#include "store-agent/io/api/lanes.h"
#include "store-agent/io/api/order_runner.h"
#include "store-agent/io/api/payment_sender.h"
#include "store-agent/io/api/printers.h"
#include "store-agent/io/api/queue_sender.h"
#include "store-agent/io/api/quotes.h"
#include "store-agent/io/api/requests.h"
#include "store-agent/io/api/unanswered.h"
#include "store-agent/io/api/verify.h"
#include "store-agent/io/json_writer.h"
#include "store-agent/io/listeners.h"
#include "store-agent/io/members/members.h"
#include "common/io/pin.h"

#define STOCK_MAX_WAITING 32

/* The requests for stock levels, while handlers/stock.c sums the journal in steps between turns. */
struct stock_readers { /* zero is empty */
	ev_timer timer; /* runs while any wait */
	size_t n;
	struct http_request *waiting[STOCK_MAX_WAITING]; /* borrowed */
};

struct api {
	struct listeners listeners;
	struct lanes lanes;
	struct counter counter;
	struct requests requests;
	struct quotes quotes;
	struct queue_sender sender;
	struct payment_sender payments;
	struct order_runner orders;
	struct day_close day_close;
	struct unanswered unanswered;
	struct verify verify;
	struct stock_readers stock;
	struct pin_worker *pins; /* owned */
	struct printers printers;
	struct monitor monitor;
	struct json_writer text; /* scratch: the answer under construction */
	struct json_writer today; /* scratch: members that are added when it is sent */
};

#endif
