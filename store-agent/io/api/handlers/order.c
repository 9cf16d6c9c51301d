/* GET /v1/orders/{}: what was done under an order number; routes.c calls it. */
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/turn/store.h"

/* Whoever only counts stock must still be able to look up a record whose answer was lost. */
static bool is_of_customer(struct store *s, const char *name)
{
	struct agent_record record;
	struct queued_order queued;

	for (enum agent_verb v = 0; v < AGENT_VERBS; v++) {
		if (v != AGENT_VERB_STOCK && agent_verb_has_orders(v) &&
		    journal_find_order(s->journal, v, name, &record))
			return true;
	}
	return journal_read_queued(s->journal, name, &queued);
}

void handle_order(struct call *call)
{
	static const char *const known[] = { "lane", "day", NULL };
	struct store *s = call->store;
	char name[ORDER_NAME_BYTES];

	turn_end(s); /* commit first: we may read what this turn wrote */
	if (!order_names_find(call, call->match.arg[0], known, name))
		return;
	if (call->who.is_counter && is_of_customer(s, name) &&
	    !counter_check_right(call, COUNTER_SERVING))
		return;
	if (s->identity.fence.seq != 0)
		look_up_order(call, name);
	else if (answer_of_orders(s, name, &s->api->text))
		answer_text(s, call->http, 200, &s->api->text);
	else
		answer_error(s, call->http, CODE_UNKNOWN_ORDER, NULL, NULL);
}
