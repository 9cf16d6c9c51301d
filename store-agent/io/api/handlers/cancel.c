/* POST /v1/orders/{}/cancel: cancels an order; routes.c calls it. */
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

void handle_cancel(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_CANCEL, answer_of_cancel);

	r->number = r->call.match.arg[0];
	r->command.order_no = r->number;
	fingerprint_text(&r->print, NULL, "order_no", r->number, NULL);
	call_check_order_no(&r->body.top, r->number);
	order_names_read(r, true);
	r->command.cancel = call_order_verb(&r->body.top);
	if (call->who.is_for_online && r->command.cancel != AGENT_VERB_TOP_UP &&
	    r->command.cancel != AGENT_VERB_SALE)
		body_fail(&r->body.top, "verb", CODE_BAD_VALUE,
			  "a lane for online cancels only top-ups and sales");
	fingerprint_text(&r->print, NULL, "verb", agent_verb_name(r->command.cancel), NULL);
	command_finish(r);
}
