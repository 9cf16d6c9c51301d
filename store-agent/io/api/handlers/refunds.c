/* POST /v1/refunds and /v1/refund-quotes: refund a sale or top-up, or say what that would do;
 * routes.c calls them. */
#include <string.h>

#include "common/core/money.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/order_names.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

/* Read "of", which names the receipt: {"txn", "confirmed"?} or {"store", "order_no", "lane"?, "day"?}. */
static void read_of(struct command_reader *r)
{
	static const struct body_text txn = { 1, TXN_TEXT_BYTES - 1, BODY_PRINTABLE };
	static const struct body_text code = { 1, STORE_CODE_MAX - 1, BODY_NAME };
	struct agent_command *c = &r->command;
	struct body_scope of;

	if (!body_object(&r->body.top, "of", BODY_REQUIRED, &of))
		return;
	if (body_has(&of, "txn")) {
		const char *text = command_text(r, &of, "txn", BODY_REQUIRED, &txn);

		if (text != NULL &&
		    txn_parse(text, r->of_store, &c->refund.incarnation, &c->refund.seq) < 0)
			body_refuse(&of, "txn", CODE_BAD_VALUE, "必须是此前响应中的交易号",
				    "must be a txn of an earlier answer");
		c->refund.store = r->of_store;
		c->refund.is_confirmed = body_bool(&of, "confirmed", BODY_OPTIONAL, false);
	} else {
		c->refund.store = command_text(r, &of, "store", BODY_REQUIRED, &code);
		if (c->refund.store != NULL && !store_code_is_valid(c->refund.store))
			body_refuse(&of, "store", CODE_BAD_VALUE, "必须是门店编号",
				    "must be a store's code");
		c->refund.order_no = order_names_of(r, &of);
	}
	body_end(&of);
}

/* Read "lines": which goods come back. */
static void read_lines(struct command_reader *r, struct refund_command *how)
{
	struct body_scope lines, item;
	struct fingerprint_array prints;
	struct fingerprint print;
	size_t n = body_array(&r->body.top, "lines", BODY_OPTIONAL, 1, SALE_MAX_LINES, &lines);

	if (n == 0)
		return;
	if (how->has_amount)
		body_refuse(&r->body.top, "lines", CODE_BAD_VALUE, "lines 和 amount 只能填写一项",
			    "send either lines or an amount");
	r->refund_lines = xcalloc(n, sizeof(*r->refund_lines));
	fingerprint_array_init(&prints);
	for (size_t i = 0; i < n && body_item(&lines, i, &item); i++) {
		int64_t line = body_int(&item, "line", BODY_REQUIRED, 1, SALE_MAX_LINES, 1);
		int64_t qty = body_int(&item, "qty", BODY_REQUIRED, 1, PRICING_QTY_MAX, 1);

		r->refund_lines[i] = (struct refund_line){ (uint32_t)(line - 1), qty };
		fingerprint_init(&print, AGENT_VERB_REFUND);
		fingerprint_int(&print, NULL, "line", line, 0);
		fingerprint_int(&print, NULL, "qty", qty, 0);
		fingerprint_array_add(&prints, &print);
		body_end(&item);
	}
	fingerprint_array_final(&prints, &r->print, "lines");
	how->n_lines = n;
	how->lines = r->refund_lines;
}

/* An amount names no goods, so none return to stock, even if it is all that is left. */
static void read_restock(struct command_reader *r, struct refund_command *how)
{
	bool restocks = body_bool(&r->body.top, "restock", BODY_OPTIONAL, !how->has_amount);

	if (restocks && how->has_amount)
		body_refuse(&r->body.top, "restock", CODE_BAD_VALUE,
			    "按金额退款不退回库存；如需退货入库，请按商品退或整单退",
			    "an amount returns no goods to stock: refund lines, or the whole sale");
	fingerprint_int(&r->print, NULL, "restock", restocks, !how->has_amount);
	how->is_not_restocked = !restocks;
}

static void read_refund(struct command_reader *r)
{
	static const struct body_text reason = { 1, 200, BODY_ANY };
	static const char *const causes[] = { "customer", "merchant", NULL };
	static const char *const targets[] = { TENDER_STORED_VALUE, NULL };
	struct refund_command *how = &r->command.refund.how;
	struct body_scope *top = &r->body.top;
	int cause, tender;

	read_of(r);
	command_proof(r);
	how->amount = command_int(r, top, "amount", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	how->has_amount = how->amount > 0;
	read_lines(r, how);
	read_restock(r, how);
	how->to_card = body_word(top, "to", BODY_OPTIONAL, targets) == 0;
	fingerprint_text(&r->print, NULL, "to", how->to_card ? targets[0] : NULL, NULL);
	tender = body_word(top, "tender", BODY_OPTIONAL, sale_tender_words);
	how->tender = tender >= 0 ? sale_tender_words[tender] : NULL;
	fingerprint_text(&r->print, NULL, "tender", how->tender, NULL);
	cause = body_word(top, "cause", BODY_OPTIONAL, causes);
	how->is_by_merchant = cause == 1;
	if (cause >= 0)
		fingerprint_text(&r->print, NULL, "cause", causes[cause], NULL);
	how->reason = command_text(r, top, "reason", BODY_OPTIONAL, &reason);
}

/* CR1: the lane names a receipt of ONLINE, or any membership's sale by txn. The core checks the receipt. */
static void check_online(struct command_reader *r)
{
	const struct agent_command *c = &r->command;
	const struct refund_command *how = &c->refund.how;
	bool is_cancellation = c->refund.order_no == NULL && how->to_card;

	if (c->refund.store == NULL ||
	    (is_cancellation ? how->n_lines > 0 || how->is_by_merchant :
			       strcmp(c->refund.store, AGENT_ONLINE_STORE) != 0))
		body_refuse(&r->body.top, "of", CODE_BAD_VALUE,
			    "线上收银台只能退自己的订单，或凭 txn 将会员费退到卡内",
			    "a lane for online refunds its own order, "
			    "or a membership by txn and onto the card");
	else if (c->pin != AGENT_PIN_ABSENT)
		body_refuse(&r->body.top, "pin", CODE_BAD_VALUE, "线上收银台不能填写此项",
			    "a lane for online sends none");
}

void handle_refunds(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_REFUND, answer_of_refund);

	command_order_no(r, BODY_REQUIRED);
	read_refund(r);
	if (call->who.is_for_online)
		check_online(r);
	command_finish(r);
}

/* The body may be that of the refund itself, but its order number and key count for nothing. */
void handle_refund_quotes(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_REFUND, NULL);
	struct agent_command *c = &r->command;

	(void)body_has(&r->body.top, "order_no");
	(void)body_has(&r->body.top, "day");
	read_refund(r);
	if (call->who.is_for_online)
		check_online(r);
	c->key = NULL;
	c->is_quote = true;
	/* The cashier sees the amount before a manager comes. Only a manager may try a PIN (IC1). */
	if (!c->is_manager)
		c->lacked_rights |= STAFF_MANAGE;
	c->is_manager |= c->pin == AGENT_PIN_ABSENT;
	command_finish(r);
}
