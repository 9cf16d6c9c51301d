/* Online top-ups and packages: the offers, a package's confirmation, and the payment's start.
 *
 *   GET /top-up ──┬── an amount ─────────────────┬──> POST /pay ──> the wallet ──> GET /payment
 *                 └── a package: POST /top-up ───┘
 *
 * Each of these three asks ONLINE for a quote, so no payment starts that ONLINE would refuse now. `kept` has the
 * order: `paid`, `package`, `tender`, and later its `order_no`. */
#include "crm/io/page/payments/top_up.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/till/rules.h"
#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "crm/io/hq_client.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/payments/purchase.h"
#include "crm/io/page/payments/wallet.h"
#include "crm/io/page/routes.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/payment_records.h"
#include "crm/io/payments/payment_worker.h"

/* ---- ONLINE ---- */

static void refuse_order(struct page_request *r, const json_t *error)
{
	if (gateway_has(error, "code", "limit_exceeded"))
		offers_add_limits(r);
	if (json_object_get(r->kept, "paid") != NULL)
		html(r, "<p><a href=/top-up>%s</a>", tr(r, "返回在线充值", "Back to the top-up"));
	if (gateway_has(error, "code", "limit_exceeded"))
		page_refuse(
			r, 400, "超出了单笔充值限额或卡内余额上限，请减少金额。本次未扣款。",
			"This exceeds the limit of one top-up or of your balance. Choose less. You have paid nothing.");
	else if (gateway_has(error, "code", "card_blocked"))
		page_refuse(r, 400, "会员卡已挂失，不能充值。请到门店领取新卡，或请客服解挂。",
			    "Your card is blocked, so you cannot top up. "
			    "Get a new card in a store, or ask our support to end the block.");
	else
		page_refuse(
			r, 400, "暂时无法在线办理，或商品的价格、内容已调整。本次未扣款。",
			"This is not on sale online now, or its price or terms have changed. You have paid nothing.");
}

static void on_store_answer(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	struct page_request *r = ctx;
	char why[256];

	if (result->status == 200 && !r->d->workers.is_stopped)
		r->on_answer(r, answer);
	else if (result->status == 400 || result->status == 422)
		refuse_order(r, json_object_get(answer, "error"));
	else
		page_fail(r, hq_client_why(result, why, sizeof(why)));
	json_decref(answer);
}

/* Takes body. */
static void call_store(struct page_request *r, const char *path, json_t *body,
		       page_answer_handler *next)
{
	r->on_answer = next;
	page_call_store(r, path, NULL, body, on_store_answer);
}

/* Rules may depend on the tender. Until the member chooses a gateway, the first one counts. Takes order. */
static void quote(struct page_request *r, json_t *order, const char *gateway,
		  page_answer_handler *next)
{
	r->kept = order;
	if (gateway == NULL)
		gateway = wallet_first(r);
	if (!wallet_is_usable(r, gateway)) {
		wallet_refuse(r);
		return;
	}
	(void)json_object_update_new(order, json_pack("{s:s, s:s}", "account", r->account, "tender",
						      gateway));
	call_store(r, "/v1/top-up-quotes", json_incref(order), next);
}

void top_up_add_terms(struct page_request *r, const json_t *quote)
{
	char *text = json_dumps(json_object_get(quote, "terms"), JSON_COMPACT);

	if (text != NULL)
		html(r, "<input type=hidden name=terms value=\"%s\">", text);
	free(text);
}

json_t *top_up_read_terms(const struct page_request *r)
{
	char text[512];

	return page_field(r, "terms", text, sizeof(text)) ? json_loads(text, 0, NULL) : NULL;
}

/* A typed amount counts instead of a chosen one. Below 0: it is not valid. */
static int64_t read_amount(const struct page_request *r)
{
	char amount[16];

	if (!page_field(r, "other_amount", amount, sizeof(amount)) ||
	    (amount[0] == '\0' && !page_field(r, "amount", amount, sizeof(amount))))
		return -1;
	return gateway_read_yuan(amount);
}

/* Quote the order of a form. */
static void quote_form(struct page_request *r, const char *gateway, page_answer_handler *next)
{
	char package[RULE_ID_MAX + 1];
	int64_t paid = read_amount(r);

	if (paid > 0 && page_field(r, "package", package, sizeof(package))) {
		quote(r,
		      json_pack("{s:I, s:s*, s:o*}", "paid", (json_int_t)paid, "package",
				package[0] != '\0' ? package : NULL, "expected_terms",
				package[0] != '\0' ? top_up_read_terms(r) : NULL),
		      gateway, next);
		return;
	}
	page_set_error(r, 400, "请输入大于 0 的金额，最多两位小数。",
		       "Enter an amount above 0, with at most two decimals.");
	page_show_offers(r);
}

/* ---- offers and quotes ---- */

static void add_bonus(struct page_request *r, const json_t *offer)
{
	const json_t *gives = json_object_get(offer, "gives");

	if (json_integer_value(json_object_get(gives, "bonus")) > 0)
		html(r, tr(r, "，赠送 %s", ", with a bonus of %s"), html_yuan(gives, "bonus").text);
	if (json_integer_value(json_object_get(gives, "points")) > 0)
		html(r, tr(r, "，赠送 %s 积分", ", with %s points"),
		     html_count(gives, "points").text);
}

/* The form names what each amount was shown to give, so that nobody pays for less without a confirmation. */
static void add_shown_gifts(struct page_request *r, const json_t *steps)
{
	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i),
			     *gives = json_object_get(step, "gives");

		if (gives != NULL)
			html(r,
			     "<input type=hidden name=gifts_%s value='{\"bonus\":%s,\"points\":%s}'>",
			     html_count(step, "paid").text, html_count(gives, "bonus").text,
			     html_count(gives, "points").text);
	}
}

/* A new object with the `bonus` and `points` that the member has seen for the order's amount, or NULL. */
static json_t *read_shown_gifts(const struct page_request *r)
{
	json_t *terms = top_up_read_terms(r);
	char name[48], text[96];

	snprintf(name, sizeof(name), "gifts_%s", html_count(r->kept, "paid").text);
	return terms == NULL && page_field(r, name, text, sizeof(text)) ?
		       json_loads(text, 0, NULL) :
		       terms;
}

static void on_catalog(struct page_request *r, json_t *catalog)
{
	offers_add_balance(r, json_object_get(r->kept, "balance"));
	html_begin_form(r, "/pay");
	html(r, "<section>");
	offers_add_amounts(r, json_object_get(r->kept, "steps"),
			   json_object_get(r->kept, "balance"));
	add_shown_gifts(r, json_object_get(r->kept, "steps"));
	html(r, "</section><div class=bar>");
	wallet_add_buttons(r);
	html(r, "</div></form>");
	r->frame.has_button_bar = true;
	wallet_add_phone_hint(r);
	offers_add_packages(r, json_object_get(catalog, "packages"));
	offers_add_plans(r, json_object_get(catalog, "memberships"));
	html(r, "<section class=list>");
	html_link_row(r, "/payment", ICON_RECEIPT, tr(r, "支付记录", "My payments"), NULL);
	html(r, "</section>");
	offers_add_terms_link(r, true);
	r->frame.link = "/";
	r->frame.link_text = tr(r, "会员卡", "Card");
	page_reply(r, tr(r, "在线充值", "Top up"));
}

/* The balance is that of the first page. ONLINE's may be older. */
static void on_balance(struct page_request *r, const PGresult *rows)
{
	(void)json_object_set_new(r->kept, "balance", json_loads(pg_text(rows, 0, 0), 0, NULL));
	call_store(r, "/v1/catalog", NULL, on_catalog);
}

static void on_steps(struct page_request *r, json_t *answer)
{
	(void)json_object_set(r->kept, "steps", json_object_get(answer, "steps"));
	page_query(r, "SELECT book.member_page($1, $2::timestamptz::date)", 2,
		   (const char *const[]){ r->account_hex, r->now }, on_balance);
}

static void quote_steps(struct page_request *r)
{
	quote(r, json_object(), NULL, on_steps);
}

void page_show_offers(struct page_request *r)
{
	if (!wallet_asks_for_payer(r, "/top-up"))
		offers_load(r, quote_steps);
}

static void add_goods(struct page_request *r, const json_t *quote)
{
	const char *package = json_text(r->kept, "package"),
		   *last_day = json_text(quote, "bonus_expires"),
		   *tier = json_text(json_object_get(quote, "gives"), "tier");
	struct offer_reader m = offers_reader(r);

	if (package[0] != '\0') {
		html(r, "<p><b>%s</b>", offer_name(&m, "rule", package));
		offers_add_package_terms(r, package);
		html(r, tr(r, "<p>购买次卡 %s 次", "<p>A package of %s uses"),
		     html_count(json_object_get(quote, "gives"), "uses").text);
	} else {
		html(r, "<p>%s", tr(r, "充值到会员卡", "A top-up of your card"));
		add_bonus(r, quote);
	}
	if (package[0] == '\0' && last_day[0] != '\0')
		html(r,
		     tr(r, "<small>赠送金有效期至 %s</small>",
			"<small>The bonus is valid until %s</small>"),
		     last_day);
	if (tier[0] != '\0') {
		html(r, tr(r, "<p>享%s等级", "<p>With the tier %s"), offer_name(&m, "tier", tier));
		offers_add_tier_benefits(r, tier, 3);
	}
	html(r, "</p>");
}

static void on_quote(struct page_request *r, json_t *answer)
{
	const char *package = json_text(r->kept, "package");

	html_begin_result(r, package[0] != '\0' ? ICON_COUPON : ICON_WALLET, NULL,
			  page_int(answer, "paid"));
	add_goods(r, answer);
	html(r, "</section><section>");
	html_begin_form(r, "/pay");
	html(r,
	     "<input type=hidden name=amount value=%s><input type=hidden name=package value=\"%s\">",
	     offer_number(page_int(answer, "paid"), 100).text, package);
	top_up_add_terms(r, answer);
	html(r, "<div class=buttons>");
	wallet_add_buttons(r);
	html(r, "</div></form>");
	wallet_add_phone_hint(r);
	if (package[0] != '\0') {
		html_begin_form(r, "/package/buy");
		html(r,
		     "<input type=hidden name=price value=%s><input type=hidden name=package value=\"%s\">",
		     html_count(answer, "paid").text, package);
		top_up_add_terms(r, answer);
		purchase_end_balance_form(r);
	}
	html(r, "</section><small class=terms>%s</small>",
	     tr(r, "如无法按以上金额和数量到账，款项将原路退回。",
		"We refund the payment if we cannot credit these amounts."));
	offers_add_terms_link(r, package[0] == '\0');
	r->frame.link = "/top-up";
	r->frame.link_text = tr(r, "返回", "Back");
	page_reply(r, tr(r, "确认支付", "Confirm and pay"));
}

static void quote_first(struct page_request *r)
{
	quote_form(r, NULL, on_quote);
}

void page_quote_top_up(struct page_request *r)
{
	offers_load(r, quote_first);
}

/* ---- the payment ---- */

static void open_wallet(struct page_request *r)
{
	const char *plan = json_text(r->kept, "plan"), *package = json_text(r->kept, "package");
	char attachment[129], path[32 + PAYMENT_NUMBER_BYTES];
	struct wallet_order order = {
		.number = json_text(r->kept, "order_no"),
		.amount = page_int(r->kept, "paid"),
		.subject = package[0] != '\0' ? "购买次卡" : "会员卡充值",
		.attachment = attachment,
		.result_path = path,
		.open_s = PAYMENT_OPEN_S,
	};

	if (plan[0] != '\0')
		order.subject = "付费会员";
	snprintf(attachment, sizeof(attachment), "%s%s%s%s", plan[0] != '\0' ? "M" : "",
		 r->account_hex, plan, package);
	snprintf(path, sizeof(path), "/payment?number=%s", order.number);
	wallet_open(r, r->gateway, &order);
}

static void on_created(struct page_request *r, const PGresult *rows)
{
	FAULT_POINT("crm.payment_after_create");
	if (pg_null(rows, 0, 0))
		page_refuse(r, 429, "未完成的支付过多，请 15 分钟后再试。",
			    "You have too many unfinished payments. Try again in 15 minutes.");
	else if (payment_records_note(json_loads(pg_text(rows, 0, 0), 0, NULL)) < 0)
		page_fail(r, "the payment cannot be written to the data folder");
	else
		open_wallet(r);
}

void top_up_start_payment(struct page_request *r, json_t *quote)
{
	char number[PAYMENT_NUMBER_BYTES], *terms;

	r->gateway = gateway_client_find(r->d, json_text(r->kept, "tender"));
	if (r->gateway == NULL) {
		page_fail(r, "the gateway has just been removed");
		return;
	}
	terms = json_dumps(json_object_get(quote, "terms"), JSON_COMPACT);
	snprintf(number, sizeof(number), "OL%.24s", gateway_client_stamp().nonce);
	(void)json_object_set_new(r->kept, "order_no", json_string(number));
	page_query(
		r,
		"SELECT crm.create_payment($1, $2, $3, $4, nullif($5, ''), $6, nullif($7, ''), $8, $9)",
		9,
		(const char *const[]){ number, json_text(r->kept, "tender"), r->account_hex,
				       html_count(r->kept, "paid").text,
				       json_text(r->kept, "package"), r->now,
				       json_text(r->kept, "plan"), terms, r->gateway->merchant },
		on_created);
	free(terms);
}

static bool has_less(const json_t *terms, const json_t *shown, const char *field)
{
	return json_integer_value(json_object_get(terms, field)) <
	       json_integer_value(json_object_get(shown, field));
}

/* The chosen gateway may have a lower bonus than the first one, so the member confirms again and is not refused. */
static void on_last_quote(struct page_request *r, json_t *answer)
{
	json_t *terms = json_object_get(answer, "terms"), *shown = read_shown_gifts(r);
	bool is_less = has_less(terms, shown, "bonus") || has_less(terms, shown, "points");

	json_decref(shown);
	if (!is_less) {
		add_goods(r, answer);
		top_up_start_payment(r, answer);
		return;
	}
	page_set_error(
		r, 409, "按现行规则和所选支付方式，赠送有所减少，请重新确认。本次未扣款。",
		"This payment gives less than we have shown. Please confirm it again. You have paid nothing.");
	on_quote(r, answer);
}

static void quote_last(struct page_request *r)
{
	quote_form(r, wallet_chosen(r), on_last_quote);
}

void page_pay(struct page_request *r)
{
	offers_load(r, quote_last);
}
