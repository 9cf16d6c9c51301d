/* /v1/queued-orders: lists the queued orders, and lets a manager settle one; routes.c calls it. */
#include "common/core/money.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_queue.h"

#define LISTED_MAX 200

/* Append at most `room` orders. Returns how many more would fit. */
static size_t put_orders(struct store *s, bool is_refused, size_t room)
{
	struct queued_order o = { .position = 0 };

	for (; room > 0 && journal_next_queued(s->journal, is_refused, &o); room--)
		answer_put_queued(s, &o, &s->api->text);
	return room;
}

void handle_queued_orders(struct call *call)
{
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;

	turn_end(s); /* an order's state must be on disk */
	writer_clear(w);
	writer_raw(w, "{\"orders\":[");
	(void)put_orders(s, false, put_orders(s, true, LISTED_MAX));
	writer_raw(w, "]");
	answer_put_queue_sums(s, true, w);
	writer_raw(w, "}");
	answer_text(s, call->http, 200, w);
}

/* Any tender but the card's makes a walk-in sale, because that card may be unknown, blocked or stolen. */
static void read_tender(struct command_reader *r)
{
	struct sale_command *c = &r->command.sale;
	struct body_scope *top = &r->body.top;
	struct tender *t = &r->tenders[0];
	int word = body_word(top, "tender", BODY_REQUIRED, sale_tender_words);

	t->type = word >= 0 ? sale_tender_words[word] : NULL;
	t->amount = TENDER_REST;
	fingerprint_text(&r->print, NULL, "tender", t->type, NULL);
	if (t->type == sale_tender_words[0]) {
		command_pin(r);
		r->command.pin = r->pin[0] != '\0' ? AGENT_PIN_GIVEN : AGENT_PIN_ABSENT;
		return;
	}
	t->payment_ref = command_payment_ref(top, t->type, &r->print);
	c->expected_payable = command_int(r, top, "amount", BODY_REQUIRED, 0, AMOUNT_MAX, -1);
	c->rounds_cash = command_bool(r, top, "round_cash");
	c->is_walk_in = c->has_expected_payable = true;
	c->tenders = t;
	c->n_tenders = 1;
}

void handle_settle(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_SALE, answer_of_sale);
	struct agent_command *c = &r->command;
	struct body_scope *top = &r->body.top;

	command_require_key(r);
	c->order_no = r->number = r->call.match.arg[0];
	fingerprint_text(&r->print, NULL, "settles", r->number, NULL);
	call_check_order_no(top, r->number);
	order_names_read(r, true);
	c->queue = command_bool(r, top, "write_off") ? QUEUE_ROLE_WRITE_OFF : QUEUE_ROLE_SETTLE;
	if (c->queue == QUEUE_ROLE_SETTLE)
		read_tender(r);
	else if (body_has(top, "tender"))
		body_refuse(top, "tender", CODE_BAD_VALUE, "不能与 write_off 同时填写",
			    "must not be sent together with write_off");
	else
		c->sale.is_walk_in = true;
	command_finish(r);
}
