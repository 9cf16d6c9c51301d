/* POST /v1/sales sells, and POST /v1/quotes prices a sale without making it; routes.c calls
 * them. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/money.h"
#include "common/core/till/catalog.h"
#include "common/core/till/package.h"
#include "common/core/till/scale_label.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/turn/store.h"

#define QTY_MAX INT64_C(1000000000) /* thousandths: a million pieces */

const char *const sale_tender_words[] = { "stored_value", "cash",     "bank_card", "alipay",
					  "wechat",       "unionpay", "other",     NULL };

/* The core reads the label too, and refuses a bad one. So a repeat gets its answer under any catalog. */
static bool is_off_sale_here(struct store *s, struct sale_line l)
{
	const struct till_context t = { .catalog = agent_catalog_at(s->agent, store_time_ms(s)),
					.store = s->agent->id.store };

	if (l.label != NULL)
		(void)scale_label_read(&t, &l);
	return journal_is_off_sale(s->journal, l.sku);
}

static void read_line(struct command_reader *r, struct body_scope *s, struct fingerprint *print,
		      struct sale_line *ret)
{
	static const struct body_text sku = { 1, 64, BODY_ANY };
	static const struct body_text category = { 1, 64, BODY_ANY };
	static const struct body_text label = { 1, SCALE_CODE_MAX_DIGITS, BODY_PRINTABLE };
	enum body_need need;

	ret->label = body_text(s, "label", BODY_OPTIONAL, &label);
	need = ret->label != NULL ? BODY_OPTIONAL : BODY_REQUIRED;
	if (ret->label != NULL && (body_has(s, "sku") || body_has(s, "amount")))
		body_refuse(s, "label", CODE_BAD_VALUE, "不能与 sku、amount 同时填写",
			    "stands in place of sku and amount");
	ret->for_sku = body_text(s, "for_sku", BODY_OPTIONAL, &sku);
	fingerprint_text(print, NULL, "for_sku", ret->for_sku, NULL);
	fingerprint_text(print, NULL, "label", ret->label, NULL);
	ret->sku = body_text(s, "sku", need, &sku);
	ret->category = body_text(s, "category", BODY_OPTIONAL, &category);
	ret->qty_milli = body_int(s, "qty", need, 0, QTY_MAX, ret->label == NULL);
	if (ret->qty_milli == 0 && body_has(s, "qty"))
		body_refuse(s, "qty", CODE_BAD_VALUE, "数量或重量须大于 0",
			    "a quantity or a weight must be above 0");
	ret->amount = body_int(s, "amount", r->call.who.is_counter ? BODY_OPTIONAL : need, 0,
			       AMOUNT_MAX, ARTICLE_NO_AMOUNT);
	ret->min_price = body_int(s, "min_price", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
	ret->credit = command_credit(r, s, print);
	ret->is_off_sale_here = r->call.who.is_counter && is_off_sale_here(r->call.store, *ret);
	fingerprint_int(print, NULL, "min_price", ret->min_price, 0);
	fingerprint_text(print, NULL, "sku", ret->sku, NULL);
	fingerprint_text(print, NULL, "category", ret->category, NULL);
	fingerprint_int(print, NULL, "qty", ret->qty_milli, 0);
	fingerprint_int(print, NULL, "amount", ret->amount, 0);
}

/* Read "lines". The sum of their amounts is the sale's list amount. On a counter's lane, or with a label,
 * the core finds that sum (CT7), and this one is only of the amounts that were sent. */
static void read_lines(struct command_reader *r, struct sale_command *c)
{
	struct body_scope lines, line;
	struct fingerprint_array prints;
	struct fingerprint print;
	int64_t sum = 0;
	bool has_label = false;
	size_t n = body_array(&r->body.top, "lines", BODY_OPTIONAL, 1, SALE_MAX_LINES, &lines);

	if (n == 0)
		return;
	r->lines = xcalloc(n, sizeof(*r->lines));
	fingerprint_array_init(&prints);
	for (size_t i = 0; i < n && body_item(&lines, i, &line); i++) {
		fingerprint_init(&print, AGENT_VERB_SALE);
		read_line(r, &line, &print, &r->lines[i]);
		fingerprint_array_add(&prints, &print);
		sum += r->lines[i].amount > 0 ? r->lines[i].amount : 0;
		has_label |= r->lines[i].label != NULL;
		body_end(&line);
	}
	fingerprint_array_final(&prints, &r->print, "lines");
	if ((sum < 1 && !c->is_by_catalog && !has_label) || sum > SALE_SUM_MAX)
		body_refuse(&r->body.top, "lines", CODE_BAD_VALUE,
			    "各行金额之和须在 1 至 9999999999 之间",
			    "their amounts must add up to a sum from 1 to 9999999999");
	if (has_label && body_has(&r->body.top, "amount"))
		body_refuse(&r->body.top, "amount", CODE_BAD_VALUE,
			    "不能与秤码同时填写，请改用 expected_payable",
			    "does not go with a label: send expected_payable");
	c->n_lines = n;
	c->lines = r->lines;
	c->amount = sum;
}

static void read_coupons(struct command_reader *r, struct sale_command *c)
{
	static const struct body_text id = { 1, RULE_ID_MAX, BODY_ANY };
	struct fingerprint_array prints;
	struct fingerprint print;
	struct body_scope list;
	size_t n = body_array(&r->body.top, "coupons", BODY_OPTIONAL, 0, SALE_MAX_COUPONS, &list);

	if (n == 0)
		return;
	fingerprint_array_init(&prints);
	for (size_t i = 0; i < n; i++) {
		r->coupons[i] = body_item_text(&list, i, &id);
		fingerprint_init(&print, AGENT_VERB_SALE);
		fingerprint_text(&print, NULL, "id", r->coupons[i], NULL);
		fingerprint_array_add(&prints, &print);
	}
	fingerprint_array_final(&prints, &r->print, "coupons");
	c->n_coupons = n;
	c->coupons = r->coupons;
}

static void read_tender(struct body_scope *s, enum body_need needs_amount, int64_t least,
			struct fingerprint *print, struct tender *ret)
{
	int word = body_word(s, "type", BODY_REQUIRED, sale_tender_words);

	ret->type = word >= 0 ? sale_tender_words[word] : NULL;
	ret->amount = body_int(s, "amount", needs_amount, least, AMOUNT_MAX, TENDER_REST);
	fingerprint_text(print, NULL, "type", ret->type, NULL);
	fingerprint_int(print, NULL, "amount", ret->amount, 0);
	ret->payment_ref = command_payment_ref(s, ret->type, print);
}

/* A price may depend on the tenders, so one of a quote need not know its amount yet. A single tender
 * may pay 0, since that may be the payable. */
static void read_tenders(struct command_reader *r, struct sale_command *c)
{
	struct body_scope tenders, tender;
	struct fingerprint_array prints;
	struct fingerprint print;
	enum body_need needs_amount = r->command.is_quote ? BODY_OPTIONAL : BODY_REQUIRED;
	bool has_stored_value = false;
	size_t n =
		body_array(&r->body.top, "tenders", BODY_OPTIONAL, 1, SALE_MAX_TENDERS, &tenders);

	if (n == 0)
		return;
	fingerprint_array_init(&prints);
	for (size_t i = 0; i < n && body_item(&tenders, i, &tender); i++) {
		fingerprint_init(&print, AGENT_VERB_SALE);
		read_tender(&tender, needs_amount, n > 1 ? 1 : 0, &print, &r->tenders[i]);
		if (r->tenders[i].amount == TENDER_REST)
			needs_amount = BODY_REQUIRED;
		fingerprint_array_add(&prints, &print);
		if (r->tenders[i].type == sale_tender_words[0] && has_stored_value)
			body_refuse(&tender, "type", CODE_BAD_VALUE, "储值支付只能出现一次",
				    "stored_value may appear only once");
		has_stored_value |= r->tenders[i].type == sale_tender_words[0];
		body_end(&tender);
	}
	fingerprint_array_final(&prints, &r->print, "tenders");
	c->n_tenders = n;
	c->tenders = r->tenders;
}

/* The three fields are three ways to name one discount. */
static void read_manual(struct command_reader *r, struct sale_command *c)
{
	struct body_scope *top = &r->body.top;

	for (enum manual_kind kind = MANUAL_OFF; kind <= MANUAL_PERCENT; kind++) {
		const char *field = answer_manual_field(kind);
		int64_t absent = kind == MANUAL_TOTAL ? -1 : 0;
		int64_t value = command_int(r, top, field, BODY_OPTIONAL, 0,
					    kind == MANUAL_PERCENT ? 100 : AMOUNT_MAX, absent);

		if (value == absent)
			continue;
		if (manual_is_set(&c->manual))
			body_refuse(top, field, CODE_BAD_VALUE,
				    "manual_off、manual_total 和 manual_percent 只能填写一项",
				    "send only one of manual_off, manual_total and manual_percent");
		c->manual = (struct manual_discount){ kind, value };
	}
}

/* The plan says what a membership costs, and no refund by days left could return points that paid. */
static void read_membership(struct command_reader *r, struct sale_command *c)
{
	static const struct body_text id = { 1, RULE_ID_MAX, BODY_ANY };
	struct body_scope *top = &r->body.top;

	c->membership = command_text(r, top, "membership", BODY_OPTIONAL, &id);
	c->agreed_price = command_int(r, top, "price", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	if (c->agreed_price != 0 && (c->membership == NULL || r->command.is_for_online))
		body_refuse(top, "price", CODE_BAD_VALUE, "只用于在门店出售付费会员",
			    "is only for a membership that is sold in a store");
	if (c->membership != NULL && (body_has(top, "amount") || body_has(top, "lines")))
		body_refuse(top, "membership", CODE_BAD_VALUE,
			    "不能与 amount、lines 同时填写，商品请另开一单",
			    "stands in place of amount and lines: sell goods in another order");
	else if (c->membership != NULL && c->use_points > 0)
		body_refuse(top, "membership", CODE_BAD_VALUE, "不能用积分抵扣，请去掉 use_points",
			    "is paid by tenders alone: remove use_points");
}

/* They are no part of the fingerprint: a repeat must get its answer also if the caller has lost them. */
static void read_expected_terms(struct body_scope *top, struct sale_command *c)
{
	static const struct body_text tier = { 1, RULE_ID_MAX, BODY_ANY };
	struct body_scope s;

	if (c->membership == NULL || !body_object(top, "expected_terms", BODY_OPTIONAL, &s))
		return;
	c->expected.tier = body_text(&s, "tier", BODY_REQUIRED, &tier);
	c->expected.days = body_int(&s, "days", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	c->expected.months = body_int(&s, "months",
				      c->expected.days > 0 ? BODY_OPTIONAL : BODY_REQUIRED, 1,
				      AMOUNT_MAX, 0);
	body_end(&s);
}

/* The lot's terms say what uses cost, and it pays all of that. So the fields that make or share out a price
 * are refused. */
static void read_package(struct command_reader *r, struct sale_command *c)
{
	static const char *const others[] = { "amount",     "lines",         "tenders",   "coupons",
					      "use_points", "allow_partial", "membership" };
	static const struct body_text id = { 1, RULE_ID_MAX, BODY_ANY };
	struct body_scope *top = &r->body.top;
	bool is_meant = body_has(top, "uses") || body_has(top, "lot");

	c->package.id =
		command_text(r, top, "package", is_meant ? BODY_REQUIRED : BODY_OPTIONAL, &id);
	if (!is_meant && c->package.id == NULL)
		return;
	c->package.uses = command_int(r, top, "uses", BODY_OPTIONAL, 1, PACKAGE_MAX_USES, 1);
	c->package.lot = command_lot(r, top);
	c->package.is_manager = r->command.is_manager;
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		if (body_has(top, others[i]))
			body_refuse(top, others[i], CODE_BAD_VALUE,
				    "不能与 package 同时填写，请去掉此项，商品另开一单",
				    ANSWER_NOT_WITH_PACKAGE);
	}
}

/* A check-in is the sale of one piece for nothing. Every sale has a tender, and cash needs no PIN. */
static void read_check_in(struct command_reader *r, struct sale_command *c)
{
	static const char *const others[] = { "amount",         "lines",      "tenders",
					      "coupons",        "use_points", "allow_partial",
					      "membership",     "package",    "walk_in",
					      "queue",          "manual_off", "manual_total",
					      "manual_percent", "priced" };
	static const struct body_text text = { 1, 64, BODY_ANY };
	static const struct tender nothing = { .type = "cash" };
	struct body_scope *top = &r->body.top;
	const char *sku = command_text(r, top, "check_in", BODY_OPTIONAL, &text);

	if (sku == NULL)
		return;
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		if (!body_has(top, others[i]))
			continue;
		body_refuse(top, others[i], CODE_BAD_VALUE, "不能与 check_in 同时填写",
			    "does not go with check_in");
		return;
	}
	r->lines = xcalloc(1, sizeof(*r->lines));
	r->lines[0] = (struct sale_line){ .sku = sku, .qty_milli = SOLD_PIECE };
	c->is_check_in = true;
	c->n_lines = c->n_tenders = 1;
	c->lines = r->lines;
	c->tenders = &nothing;
}

/* A counter's prices are the catalog's and the rules' (CT7), so its cashiers cannot switch these off. */
static void read_priced(struct command_reader *r, struct sale_command *c)
{
	struct body_scope *top = &r->body.top;

	c->is_priced = command_bool(r, top, "priced");
	c->prices_amount = r->call.who.has_chain_prices && !c->is_priced;
	if (c->is_priced && r->call.who.is_counter)
		body_refuse(top, "priced", CODE_BAD_VALUE, "收银端不能填写此项",
			    "a counter sends none");
	else if (c->is_priced && c->n_coupons > 0)
		body_refuse(top, "priced", CODE_BAD_VALUE,
			    "已计价的订单不能再用优惠券，请去掉 coupons",
			    "no coupon applies to a priced order: remove coupons");
}

static void read_customer(struct command_reader *r, struct sale_command *c)
{
	struct body_scope *top = &r->body.top;

	c->is_walk_in = command_bool(r, top, "walk_in");
	if (!c->is_walk_in)
		command_card(r);
	else if (body_has(top, "card_no") + body_has(top, "account") > 0)
		body_refuse(top, "walk_in", CODE_BAD_VALUE, "不能与 card_no、account 同时填写",
			    "stands in place of card_no and account: send only one of them");
}

/* CR1: the lane sells nothing but memberships, and a gateway's bill must be able to show that a sale was invented. */
static void check_online(struct command_reader *r)
{
	const struct sale_command *c = &r->command.sale;
	const char *tender = c->n_tenders == 1 && c->tenders[0].type != NULL ? c->tenders[0].type :
									       "";
	struct body_scope *top = &r->body.top;

	if (c->membership == NULL || c->is_walk_in || c->n_coupons > 0 || c->allow_partial ||
	    c->credit.staff != NULL)
		body_refuse(
			top, "membership", CODE_BAD_VALUE,
			"线上收银台只能出售付费会员，且不能带 coupons、staff 或 allow_partial",
			"a lane for online sells only a membership, without coupons, staff or allow_partial");
	else if (strcmp(tender, TENDER_STORED_VALUE) == 0)
		r->command.is_renewal = r->pin[0] == '\0';
	else if (strcmp(tender, "wechat") != 0 && strcmp(tender, "alipay") != 0)
		body_refuse(top, "tenders", CODE_BAD_VALUE,
			    "线上收银台只接受一种支付方式：stored_value、wechat 或 alipay",
			    "a lane for online takes one tender: stored_value, wechat or alipay");
	else if (c->tenders[0].payment_ref == NULL && !r->command.is_quote)
		body_refuse(top, "tenders[0].payment_ref", CODE_MISSING_FIELD,
			    "线上收银台必须填写此项", "a lane for online must send it");
}

/* Read the fields that sales and quotes share. */
static void read_sale(struct command_reader *r)
{
	struct sale_command *c = &r->command.sale;
	struct body_scope *top = &r->body.top;
	int64_t amount;

	read_customer(r, c);
	c->is_by_catalog = r->call.who.is_counter;
	/* An approval lasts for one request, so a quote, which changes nothing, needs none. */
	c->may_change_price = r->command.is_quote ||
			      (r->command.lacked_rights & STAFF_CHANGE_PRICE) == 0;
	read_check_in(r, c);
	read_package(r, c);
	read_lines(r, c);
	amount =
		command_int(r, top, "amount",
			    c->n_lines > 0 || body_has(top, "membership") || c->package.id != NULL ?
				    BODY_OPTIONAL :
				    BODY_REQUIRED,
			    1, SALE_SUM_MAX, 0);
	if (c->n_lines == 0)
		c->amount = amount;
	else if (amount != 0 && c->is_by_catalog)
		body_refuse(top, "amount", CODE_BAD_VALUE,
			    "在收银端不能与 lines 同时填写，请改用 expected_payable",
			    "does not go with lines at a counter: send expected_payable");
	else if (amount != 0 && amount != c->amount)
		body_refuse(top, "amount", CODE_BAD_VALUE, "须等于各行金额之和",
			    "must be the sum of the lines");
	read_coupons(r, c);
	read_priced(r, c);
	read_tenders(r, c);
	read_manual(r, c);
	c->rounds_cash = command_bool(r, top, "round_cash");
	c->use_points = command_int(r, top, "use_points", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
	c->allow_partial = command_bool(r, top, "allow_partial");
	read_membership(r, c);
	read_expected_terms(top, c);
	c->expected_payable =
		command_int(r, top, "expected_payable", BODY_OPTIONAL, 0, AMOUNT_MAX, -1);
	c->has_expected_payable = c->expected_payable >= 0;
	c->credit = command_credit(r, top, &r->print);
	command_pin(r);
	/* These are no part of the fingerprint, so a repeat finds its order with or without them. */
	r->command.accepts_pending = body_bool(top, "accept_pending", BODY_OPTIONAL, false);
	if (body_bool(top, "queue", BODY_OPTIONAL, false))
		r->command.queue = QUEUE_ROLE_OFFER;
	if (r->command.is_for_online)
		check_online(r);
}

/* If a walk-in sale asks for something that needs a member, the core's message says more. */
static bool lacks_tenders(const struct sale_command *c)
{
	return c->is_walk_in && c->n_tenders == 0 && c->package.id == NULL &&
	       c->membership == NULL && c->use_points == 0 && c->n_coupons == 0;
}

void handle_sales(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_SALE, answer_of_sale);

	command_order_no(r, BODY_REQUIRED);
	read_sale(r);
	if (lacks_tenders(&r->command.sale))
		body_refuse(&r->body.top, "tenders", CODE_MISSING_FIELD, "散客消费必须注明支付方式",
			    "a walk-in sale must say how it was paid");
	r->command.pin = r->pin[0] != '\0' ? AGENT_PIN_GIVEN : AGENT_PIN_ABSENT;
	command_finish(r);
}

static void read_earlier_orders(struct body_scope *top, struct earlier_orders *ret)
{
	static const struct body_text id = { 1, RULE_ID_MAX, BODY_ANY };
	struct body_scope s, plans;

	if (!body_object(top, "after", BODY_OPTIONAL, &s))
		return;
	ret->has_sale = body_bool(&s, "sale", BODY_OPTIONAL, false);
	ret->top_up = body_int(&s, "top_up", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
	ret->n_plans =
		body_array(&s, "memberships", BODY_OPTIONAL, 0, SALE_MAX_EARLIER_PLANS, &plans);
	for (size_t i = 0; i < ret->n_plans; i++)
		ret->plans[i] = body_item_text(&plans, i, &id);
	body_end(&s);
}

void handle_quotes(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_SALE, NULL);

	command_order_no(r, BODY_OPTIONAL);
	r->command.is_quote = true;
	read_sale(r);
	read_earlier_orders(&r->body.top, &r->command.sale.after);
	r->command.order_no = NULL; /* it is not stored, so it needs no order and no key */
	r->command.key = NULL;
	command_finish(r);
}
