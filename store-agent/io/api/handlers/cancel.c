/* POST /v1/orders/{}/cancel: cancels an order; routes.c calls it. */
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

/* A till may send the card and the PIN with each cancel, but they count only for a top-up or a
 * refund. A lane for `online` needs none, and must not be able to try PINs here. */
static void read_proof(struct command_reader *r)
{
	struct agent_command *c = &r->command;

	command_proof(r);
	if ((c->cancel != AGENT_VERB_TOP_UP && c->cancel != AGENT_VERB_REFUND) ||
	    c->is_for_online) {
		c->card_no = NULL;
		c->account = NULL;
		c->pin = AGENT_PIN_ABSENT;
	}
}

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
	    r->command.cancel != AGENT_VERB_SALE && r->command.cancel != AGENT_VERB_REFUND)
		body_refuse(&r->body.top, "verb", CODE_BAD_VALUE,
			    "线上收银台只能撤销充值、消费和退款",
			    "a lane for online cancels only top-ups, sales and refunds");
	fingerprint_text(&r->print, NULL, "verb", agent_verb_name(r->command.cancel), NULL);
	read_proof(r);
	command_finish(r);
}
