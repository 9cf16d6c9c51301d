/* POST /v1/top-ups puts money onto a card, and POST /v1/top-up-quotes says what that would give;
 * routes.c calls them. */
#include <string.h>

#include "common/core/money.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

/* As in a sale, they are no part of the fingerprint. */
static void read_expected_terms(struct body_scope *top, struct top_up_command *t)
{
	struct body_scope s;

	if (!body_object(top, "expected_terms", BODY_OPTIONAL, &s))
		return;
	if (t->package != NULL) {
		t->expected.uses = body_int(&s, "uses", BODY_REQUIRED, 1, AMOUNT_MAX, 0);
		t->expected.list = body_int(&s, "list", BODY_REQUIRED, 1, AMOUNT_MAX, 0);
		t->expected.valid_days =
			body_int(&s, "valid_days", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	} else {
		t->min_bonus = body_int(&s, "bonus", BODY_REQUIRED, 0, AMOUNT_MAX, 0);
		t->min_points = body_int(&s, "points", BODY_REQUIRED, 0, AMOUNT_MAX, 0);
	}
	body_end(&s);
}

static void read_from_balance(struct command_reader *r)
{
	struct body_scope *top = &r->body.top;

	r->command.top_up.from_balance =
		command_int(r, top, "from_balance", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	if (r->command.top_up.from_balance == 0)
		return;
	if (!body_has(top, "package"))
		body_refuse(top, "from_balance", CODE_BAD_VALUE,
			    "余额只能用来购买次卡，不能用来充值",
			    "the balance can pay for a package, but not for a top-up");
	if (r->command.is_for_online && body_has(top, "paid"))
		body_refuse(top, "from_balance", CODE_BAD_VALUE,
			    "线上收银台须用余额支付全款，不能与其他方式组合",
			    "on a lane for online, the balance must pay the whole price");
	command_pin(r);
	r->command.pin = r->pin[0] != '\0' ? AGENT_PIN_GIVEN : AGENT_PIN_ABSENT;
}

static void read_top_up(struct command_reader *r, enum body_need need)
{
	static const struct body_text reason = { 1, REASON_MAX, BODY_ANY };
	static const struct body_text package = { 1, RULE_ID_MAX, BODY_ANY };
	static const char *const tenders[] = { "cash",     "bank_card", "alipay", "wechat",
					       "unionpay", "other",     NULL };
	struct top_up_command *t = &r->command.top_up;
	struct body_scope *top = &r->body.top;
	int tender;

	command_order_no(r, need);
	command_card(r);
	read_from_balance(r);
	if (t->from_balance > 0 && !body_has(top, "paid") && !body_has(top, "tender") &&
	    !body_has(top, "payment_ref"))
		need = BODY_OPTIONAL;
	t->paid = command_int(r, top, "paid", need, 1, AMOUNT_MAX, 0);
	tender = body_word(top, "tender", need, tenders);
	t->tender = tender >= 0 ? tenders[tender] : NULL;
	if (t->paid == 0 && t->from_balance > 0)
		t->tender = TENDER_STORED_VALUE;
	fingerprint_text(&r->print, NULL, "tender", t->tender, NULL);
	t->payment_ref = command_payment_ref(top, t->tender, &r->print);
	t->without_bonus = !body_bool(top, "with_bonus", BODY_OPTIONAL, true);
	fingerprint_int(&r->print, NULL, "with_bonus", !t->without_bonus, true);
	t->credit = command_credit(r, top, &r->print);
	t->package = command_text(r, top, "package", BODY_OPTIONAL, &package);
	read_expected_terms(top, t);
	if (t->package != NULL && t->without_bonus)
		body_refuse(top, "with_bonus", CODE_BAD_VALUE, "对次卡不起作用，请去掉此项",
			    "has no effect on a package: remove it");
	t->reason = command_text(r, top, "reason", t->without_bonus ? BODY_REQUIRED : BODY_OPTIONAL,
				 &reason);
}

/* CR1: a gateway's bill must be able to show that a top-up was invented. The balance needs the PIN instead. */
static void check_online(struct command_reader *r)
{
	const struct top_up_command *t = &r->command.top_up;

	if (t->tender != NULL && strcmp(t->tender, "wechat") != 0 &&
	    strcmp(t->tender, "alipay") != 0)
		body_refuse(&r->body.top, "tender", CODE_BAD_VALUE,
			    "线上收银台只接受 wechat 和 alipay",
			    "a lane for online takes only wechat and alipay");
	else if (t->payment_ref == NULL)
		body_refuse(&r->body.top, "payment_ref", CODE_MISSING_FIELD,
			    "线上收银台必须填写此项", "a lane for online must send it");
}

void handle_top_ups(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_TOP_UP, answer_of_top_up);

	read_top_up(r, BODY_REQUIRED);
	if (call->who.is_for_online && r->command.top_up.from_balance == 0)
		check_online(r);
	command_finish(r);
}

/* A quote without an amount is judged as the least top-up, so it gets the refusals of every amount. */
void handle_top_up_quotes(struct call *call)
{
	struct command_reader *r;
	struct agent_command *c;

	if (call->who.is_counter && !counter_check_right(call, COUNTER_SERVING))
		return; /* the answer has the balance */
	r = command_begin(call, AGENT_VERB_TOP_UP, NULL);
	c = &r->command;
	read_top_up(r, BODY_OPTIONAL);
	if (c->top_up.paid + c->top_up.from_balance == 0)
		c->top_up.paid = 1;
	if (c->top_up.tender == NULL)
		c->top_up.tender = "other";
	c->is_quote = true;
	c->pin = AGENT_PIN_ABSENT;
	c->top_up.takes_nothing = true;
	c->order_no = c->key = NULL;
	c->lacked_rights = 0; /* an approval lasts for one request, so a quote needs none */
	r->is_day_assumed = false;
	command_finish(r);
}
