/* /v1/payments: charges a customer's payment code, and lists and voids store payments; routes.c calls it. */
#include <stdio.h>
#include <string.h>

#include "common/core/money.h"
#include "common/io/fault.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/journal/journal_payments.h"
#include "store-agent/io/uplink/uplink.h"

static const char *const wallets[] = { "wechat", "alipay", NULL };

static unsigned right_of_verb(enum agent_verb verb)
{
	return verb == AGENT_VERB_TOP_UP ? STAFF_TOP_UP : STAFF_SELL;
}

/* Returns the code, which r owns. */
static const char *read_scan(struct command_reader *r, struct payment_scan *ret)
{
	static const struct body_text code_bounds = { 1, 512, BODY_ANY };
	static const struct body_text ref_bounds = { 1, 64, BODY_PRINTABLE };
	static const char *const verbs[] = { "sale", "top_up", NULL };
	struct body_scope *top = &r->body.top, after;
	const char *code;

	command_order_no(r, BODY_REQUIRED);
	if (body_word(top, "verb", BODY_REQUIRED, verbs) == 1)
		r->command.verb = AGENT_VERB_TOP_UP;
	ret->payment.amount = body_int(top, "amount", BODY_REQUIRED, 1, AMOUNT_MAX, 0);
	code = body_text(top, "code", BODY_REQUIRED, &code_bounds);
	if (store_payment_tender_of_code(code) == NULL)
		body_refuse(
			top, "code", CODE_BAD_VALUE,
			"不是微信或支付宝的付款码，其他钱包请在收款终端上收款",
			"is no payment code of WeChat Pay or Alipay: use a terminal for other wallets");
	ret->n_after = body_array(top, "after", BODY_OPTIONAL, 0, SALE_MAX_TENDERS - 1, &after);
	for (size_t i = 0; i < ret->n_after; i++)
		ret->after[i] = body_item_text(&after, i, &ref_bounds);
	return code;
}

static void describe(const struct store *s, const struct agent_command *c, const char *code,
		     struct payment_scan *scan)
{
	struct store_payment *p = &scan->payment;

	store_payment_make_ref(s->identity.agent.account_key, s->identity.agent.node,
			       agent_verb_name(c->verb), c->order_no, code, p->ref);
	p->verb = c->verb;
	p->lane = c->lane;
	p->at_ms = c->wall_ms;
	snprintf(p->order_no, sizeof(p->order_no), "%s", c->order_no);
	snprintf(p->tender, sizeof(p->tender), "%s", store_payment_tender_of_code(code));
	snprintf(p->operator_name, sizeof(p->operator_name), "%s",
		 c->operator_name != NULL ? c->operator_name : "");
	scan->has_merchant = store_has_wallet(s, p->tender);
	scan->reaches_hq = availability_reaches_hq(s);
}

static void refuse(struct call *call, struct agent_answer *x)
{
	struct store *s = call->store;

	x->param = x->facts.param;
	x->detail = x->facts.detail;
	answer_of_refusal(s, x, NULL, http_trace_id(call->http), &s->api->text);
	answer_retry(call->http, x->code);
	answer_text(s, call->http, code_status(x->code), &s->api->text);
}

static void charge(struct command_reader *r, const char *code, struct payment_scan *scan)
{
	struct agent_answer x = { .command = &r->command };
	struct call *call = &r->call;
	struct store *s = call->store;
	const struct store_payment *known;
	const struct agent_loaded *l;

	turn_end(s);
	order_names_give(r);
	describe(s, &r->command, code, scan);
	l = &journal_load(s->journal, &r->command)->core;
	known = payment_find(l, scan->payment.ref);
	x.code = payment_judge_scan(s->agent, &r->command, l, scan, &x.facts);
	x.met_seq = l->by_order.seq;
	if (x.code != CODE_OK)
		refuse(call, &x);
	else if (known != NULL && known->state != PAYMENT_PENDING)
		answer_payment(s, call->http, known);
	else if (known != NULL ||
		 call_commit_write(call, journal_put_payment(s->journal, &scan->payment)))
		payment_sender_charge(s, scan->payment.ref, code, known == NULL, call->http);
}

void handle_payment_charge(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_SALE, NULL);
	struct payment_scan scan = { .payment.state = PAYMENT_PENDING };
	const char *code = read_scan(r, &scan);

	r->command.key = NULL; /* order and code identify a repeat */
	if (!call_body_failed(call, &r->body) &&
	    counter_check_right(call, right_of_verb(r->command.verb)))
		charge(r, code, &scan);
	command_destroy(r);
}

void handle_payments(struct call *call)
{
	static const char *const known[] = { "order_no", "lane", "day", NULL };
	const char *number = http_query(call->http, "order_no");
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	char name[ORDER_NAME_BYTES];

	turn_end(s); /* a payment's state must be on disk */
	if (!order_names_find(call, number != NULL ? number : "", known, name))
		return;
	writer_clear(w);
	writer_raw(w, "{\"wallets\":[");
	for (size_t i = 0; wallets[i] != NULL; i++) {
		if (store_has_wallet(s, wallets[i])) {
			writer_comma(w);
			writer_string(w, wallets[i]);
		}
	}
	writer_raw(w, "]");
	writer_key_bool(w, "online", availability_reaches_hq(s));
	answer_put_payments(s, "payments", number != NULL ? name : NULL, w);
	writer_raw(w, "}");
	answer_text(s, call->http, 200, w);
}

void handle_payment(struct call *call)
{
	struct store_payment p;

	turn_end(call->store); /* as above */
	if (journal_read_payment(call->store->journal, call->match.arg[0], &p))
		answer_payment(call->store, call->http, &p);
	else
		answer_error(call->store, call->http, CODE_NOT_FOUND, NULL, NULL);
}

static void void_payment(struct call *call, struct store_payment *p)
{
	struct store *s = call->store;
	bool was_unused = payment_is_unused(p);
	const struct agent_command c = {
		.wall_ms = store_time_ms(s),
		.lane = call->who.lane,
		.lacked_rights = call->who.lacked_rights,
		.operator_name = call->who.is_counter ? call->who.staff : NULL,
	};
	enum code code;

	if (!counter_check_right(call, payment_may_void(&c, p) ? 0 : STAFF_REFUND))
		return;
	/* HQ takes no question of a fenced host, so the money would not go back. */
	code = s->agent->is_fenced ? CODE_STORE_FENCED : payment_void(s->agent, &c, p, "voided");
	if (code != CODE_OK) {
		answer_error(s, call->http, code, NULL, NULL);
		return;
	}
	if (was_unused) {
		if (!call_commit_write(call, payment_sender_save(s, p)))
			return;
		FAULT_POINT("store.payment_voided");
	}
	answer_payment(s, call->http, p);
}

void handle_payment_void(struct call *call)
{
	struct store_payment p;
	struct json_body b;
	bool is_refused;

	call_open_body(call, &b);
	is_refused = call_body_failed(call, &b);
	body_finish(&b);
	if (is_refused || !counter_check_right(call, COUNTER_SERVING))
		return;
	turn_end(call->store);
	if (journal_read_payment(call->store->journal, call->match.arg[0], &p))
		void_payment(call, &p);
	else
		answer_error(call->store, call->http, CODE_NOT_FOUND, NULL, NULL);
}
