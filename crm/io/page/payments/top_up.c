/* Online top-ups and packages: the offers, a quote, the payment's start, and its result.
 *
 *   GET /top-up ──> POST /top-up ──> POST /pay ──> the gateway ──> GET /payment
 *
 * Each of the first three asks ONLINE for a quote, so no payment starts that ONLINE would refuse now. `kept` has the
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
#include "crm/io/page/profile/profile.h"
#include "crm/io/page/routes.h"
#include "crm/io/payments/callbacks.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/gateway_probe.h"
#include "crm/io/payments/payment_records.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/page/payments/top_up.sql.h"

#define OPENID_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-"
#define USE_PHONE_ZH "如需使用微信支付，请在手机上打开本页面。"
#define USE_PHONE_EN "To use WeChat Pay, open this page on your phone."
#define RESULT_WAIT_S 1. /* for the query and the credit */

static bool is_openid(const char *text)
{
	return text != NULL && text[0] != '\0' && strlen(text) <= 128 &&
	       text[strspn(text, OPENID_CHARACTERS)] == '\0';
}

bool top_up_needs_phone(const struct page_request *r, const char *name)
{
	const char *agent = http_header(r->req, "User-Agent");

	return strcmp(name, "wechat") == 0 && agent != NULL && !page_is_in_wechat(r) &&
	       strstr(agent, "Mobile") == NULL &&
	       (strstr(agent, "Windows NT") != NULL || strstr(agent, "Macintosh") != NULL ||
		strstr(agent, "X11") != NULL) &&
	       gateway_client_find(r->d, name) != NULL;
}

void top_up_add_phone_hint(struct page_request *r)
{
	if (top_up_needs_phone(r, "wechat"))
		html(r, "<p><small>%s</small></p>", tr(r, USE_PHONE_ZH, USE_PHONE_EN));
}

/* A gateway that this browser can use. WeChat opens neither Alipay nor its own H5 payment. */
static const struct gateway *find_gateway(const struct page_request *r, const char *name)
{
	const struct gateway *g = gateway_client_find(r->d, name);

	if (g == NULL || gateway_probe_failure(g) != NULL || top_up_needs_phone(r, name))
		return NULL;
	if (page_is_in_wechat(r) &&
	    (strcmp(name, "wechat") != 0 || !is_openid(http_cookie(r->req, "payer"))))
		return NULL;
	return g;
}

bool top_up_has_gateway(const struct page_request *r, const char *name)
{
	return find_gateway(r, name) != NULL;
}

static void refuse_browser(struct page_request *r)
{
	if (page_is_in_wechat(r))
		page_refuse(
			r, 400, "暂时无法在微信内支付，请点击右上角，选择在浏览器中打开。",
			"You cannot pay inside WeChat now. Please open this page in a browser.");
	else if (top_up_needs_phone(r, "wechat"))
		page_refuse(r, 400, USE_PHONE_ZH, USE_PHONE_EN);
	else
		page_refuse(r, 404, "暂不支持在线充值，请到门店办理。",
			    "You cannot top up online now. Please visit a store.");
}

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
		gateway = find_gateway(r, "wechat") != NULL ? "wechat" : "alipay";
	if (find_gateway(r, gateway) == NULL) {
		refuse_browser(r);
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

static void on_catalog(struct page_request *r, json_t *catalog)
{
	offers_add_balance(r, json_object_get(r->kept, "balance"));
	html_begin_form(r, "/top-up");
	html(r, "<section>");
	offers_add_amounts(r, json_object_get(r->kept, "steps"),
			   json_object_get(r->kept, "balance"));
	html(r, "</section>");
	html_end_form_in_bar(r, tr(r, "下一步", "Continue"));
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

/* The cookie only says who pays, so it needs no protection. */
static void on_payer(struct page_request *r, json_t *answer)
{
	char header[256];

	if (!is_openid(json_text(answer, "openid"))) {
		refuse_browser(r);
		return;
	}
	snprintf(header, sizeof(header), "payer=%s; Path=/; HttpOnly; SameSite=Lax",
		 json_text(answer, "openid"));
	http_reply_header(r->req, "Set-Cookie", header);
	page_redirect(r, r->route->path);
}

bool top_up_asks_for_payer(struct page_request *r, const char *path)
{
	char *url;

	if (!page_is_in_wechat(r) || is_openid(http_cookie(r->req, "payer")) ||
	    gateway_client_find(r->d, "wechat") == NULL)
		return false;
	if (http_has_query(r->req, "state")) {
		profile_read_openid(r, on_payer);
		return true;
	}
	url = profile_wechat_url(r, path + 1);
	if (url == NULL)
		return false;
	page_redirect(r, url);
	free(url);
	return true;
}

void page_show_offers(struct page_request *r)
{
	if (!top_up_asks_for_payer(r, "/top-up"))
		offers_load(r, quote_steps);
}

static void on_quote(struct page_request *r, json_t *answer)
{
	const char *package = json_text(r->kept, "package"),
		   *last_day = json_text(answer, "bonus_expires"),
		   *tier = json_text(json_object_get(answer, "gives"), "tier");
	struct offer_reader m = offers_reader(r);

	html(r, "<section><strong>%s</strong><p>", html_yuan(answer, "paid").text);
	if (package[0] != '\0') {
		html(r, "<b>%s</b>", offer_name(&m, "rule", package));
		offers_add_package_terms(r, package);
		html(r, "<p>");
		html(r, tr(r, "购买次卡 %s 次", "A package of %s uses"),
		     html_count(json_object_get(answer, "gives"), "uses").text);
	} else {
		html(r, "%s", tr(r, "充值到会员卡", "A top-up of your card"));
		add_bonus(r, answer);
	}
	if (package[0] == '\0' && last_day[0] != '\0')
		html(r, tr(r, "<p>赠送金有效期至 %s", "<p>The bonus is valid until %s"), last_day);
	if (tier[0] != '\0') {
		html(r, tr(r, "<p>享%s等级", "<p>With the tier %s"), offer_name(&m, "tier", tier));
		offers_add_tier_benefits(r, tier, 3);
	}
	html(r, "<p><small>%s</small></p>",
	     tr(r, "如无法按以上金额和数量到账，款项将原路退回。",
		"We refund the payment if we cannot credit these amounts."));
	offers_add_terms_link(r, package[0] == '\0');
	for (int is_alipay = 0; is_alipay < 2; is_alipay++) {
		const struct gateway *g = find_gateway(r, is_alipay ? "alipay" : "wechat");

		if (g == NULL)
			continue;
		html_begin_form(r, "/pay");
		html(r,
		     "<input type=hidden name=amount value=%s><input type=hidden name=package value=\"%s\">",
		     offer_number(page_int(answer, "paid"), 100).text, package);
		top_up_add_terms(r, answer);
		html(r, "<input type=hidden name=gateway value=\"%s\">", g->name);
		html_end_form(r, is_alipay ? tr(r, "支付宝", "Alipay") :
					     tr(r, "微信支付", "WeChat Pay"));
	}
	top_up_add_phone_hint(r);
	html(r, "</section><nav><a href=/top-up>%s</a></nav>", tr(r, "返回", "Back"));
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

/* The page's policy lets no form lead to another site, so the member follows a link. WeChat Pay checks its referrer. */
static void show_start(struct page_request *r, const char *url, const char *arguments)
{
	const char *go = tr(r, "去支付", "Pay now"), *number = json_text(r->kept, "order_no");
	bool is_h5 = url != NULL && gateway_has(r->kept, "tender", "wechat");

	html(r, "<section><strong>%s</strong><p>%s</p>", html_yuan(r->kept, "paid").text,
	     is_h5 ? tr(r, "请在 5 分钟内完成支付。", "Please pay within 5 minutes.") :
		     tr(r, "请在 15 分钟内完成支付。", "Please pay within 15 minutes."));
	if (url != NULL)
		html(r, "<a class=button referrerpolicy=origin href=\"%s\">%s</a>", url, go);
	else
		html(r,
		     "<button id=pay data-arguments=\"%s\">%s</button><script src=/pay.js defer></script>",
		     arguments, go);
	html(r, "</section><nav><a id=result href=\"/payment?number=%s\">%s</a></nav>", number,
	     tr(r, "我已完成支付", "I have paid"));
	r->has_script = url == NULL;
	page_reply(r, tr(r, "支付", "Pay"));
}

void page_send_script(struct page_request *r)
{
	page_send(
		r, 200, "text/javascript",
		"const button = document.getElementById('pay')\n"
		"const showResult = answer => answer.err_msg.endsWith(':ok') &&\n"
		"  document.getElementById('result').click()\n"
		"button.onclick = () =>\n"
		"  WeixinJSBridge.invoke('getBrandWCPayRequest', JSON.parse(button.dataset.arguments), showResult)\n");
}

/* The caller frees it. */
static char *result_url(const struct page_request *r)
{
	return provider_format("%s/payment?number=%s",
			       config_string(r->d->config, "crm", "public_url"),
			       json_text(r->kept, "order_no"));
}

static void on_wechat_order(void *ctx, const struct http_result *answer)
{
	struct page_request *r = ctx;
	const struct gateway *g = r->gateway;
	struct gateway_result result = gateway_client_read(g, GATEWAY_CREATE, NULL, answer);
	struct gateway_stamp stamp = gateway_client_stamp();
	char *back = result_url(r), *escaped = curl_easy_escape(NULL, back, 0), *text = NULL;

	if (result.outcome != GATEWAY_DONE || escaped == NULL)
		page_fail(r, result.text);
	else if (page_is_in_wechat(r))
		show_start(r, NULL, text = wechat_pay_sign_jsapi(g, result.text, &stamp));
	else
		show_start(r, text = provider_format("%s&redirect_url=%s", result.text, escaped),
			   NULL);
	free(text);
	curl_free(escaped);
	free(back);
}

static void create_order(struct page_request *r, const struct gateway *g)
{
	char address[HTTP_ADDRESS_BYTES], attachment[129], *back = result_url(r);
	char *notify = provider_format("%s" CALLBACK_PATH "%s",
				       config_string(r->d->config, "crm", "public_url"), g->name);
	const char *plan = json_text(r->kept, "plan");
	struct gateway_stamp stamp = gateway_client_stamp();
	struct gateway_order order = {
		.number = json_text(r->kept, "order_no"),
		.amount = json_integer_value(json_object_get(r->kept, "paid")),
		.subject = json_object_get(r->kept, "package") != NULL ? "购买次卡" : "会员卡充值",
		.attachment = attachment,
		.notify_url = notify,
		.return_url = back,
		.openid = page_is_in_wechat(r) ? http_cookie(r->req, "payer") : NULL,
		.ends_s = stamp.now_s + PAYMENT_OPEN_S,
	};

	if (plan[0] != '\0')
		order.subject = "付费会员";
	snprintf(attachment, sizeof(attachment), "%s%s%s%s", plan[0] != '\0' ? "M" : "",
		 r->account_hex, plan, json_text(r->kept, "package"));
	order.address = page_client_address(r, address);
	if (g->protocol == &wechat_pay_protocol) {
		gateway_client_call(r->d, g, GATEWAY_CREATE, &order, on_wechat_order, r);
	} else {
		struct provider_request request =
			g->protocol->build(g, GATEWAY_CREATE, &order, &stamp);

		show_start(r, request.url, NULL);
		provider_request_finish(&request);
	}
	free(notify);
	free(back);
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
		create_order(r, r->gateway);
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
	json_t *terms = json_object_get(answer, "terms"), *shown = top_up_read_terms(r);
	bool is_less = has_less(terms, shown, "bonus") || has_less(terms, shown, "points");

	json_decref(shown);
	if (!is_less) {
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
	quote_form(r, page_has(r, "gateway", "alipay") ? "alipay" : "wechat", on_last_quote);
}

void page_pay(struct page_request *r)
{
	offers_load(r, quote_last);
}

/* ---- results ---- */

static const char *state_word(const struct page_request *r, const json_t *payment)
{
	static const struct {
		const char *state, *zh, *en;
	} words[] = {
		{ "created", "等待支付结果", "Waiting for the payment" },
		{ "paid", "已支付，正在入账", "Paid, and being credited" },
		{ "credited", "已到账", "Credited" },
		{ "refunding", "正在原路退款", "Being refunded" },
		{ "refunded", "已原路退款", "Refunded" },
	};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (gateway_has(payment, "state", words[i].state))
			return tr(r, words[i].zh, words[i].en);
	}
	return tr(r, "未支付，已关闭", "Not paid, and closed");
}

static void add_refund_link(struct page_request *r, const json_t *p)
{
	if (page_int(p, "ticket") == 0)
		html(r, "<a href=\"/refund?number=%s\">%s</a>", json_text(p, "number"),
		     tr(r, "申请退款", "Ask for a refund"));
	else
		html(r, "<a href=\"/ticket?id=%s\">%s</a>", html_count(p, "ticket").text,
		     json_is_true(json_object_get(p, "is_refused")) ?
			     tr(r, "退款未成功，已转客服处理",
				"Not refunded: our support takes over") :
			     tr(r, "退款申请已提交客服", "Our support has your request"));
}

static void add_payment(struct page_request *r, const json_t *p)
{
	html(r, "<div class=row><span class=grow><b>%s</b><small>%s %s</small><small>%s %s</small>",
	     state_word(r, p), json_text(p, "at"),
	     html_name(r, json_object_get(p, "names"), json_text(p, "item")), tr(r, "单号", "No."),
	     json_text(p, "number"));
	if (gateway_has(p, "state", "credited"))
		add_refund_link(r, p);
	html(r, "</span><b class=sum>%s", html_yuan(p, "amount").text);
	if (gateway_has(p, "state", "credited") && page_int(p, "bonus") > 0)
		html(r,
		     tr(r, "<small class=hot>另赠 %s</small>", "<small class=hot>Bonus %s</small>"),
		     html_yuan(p, "bonus").text);
	if (json_is_integer(json_object_get(p, "paid_out")))
		html(r, tr(r, "<small>退回 %s</small>", "<small>%s back</small>"),
		     html_yuan(p, "paid_out").text);
	html(r, "</b></div>");
}

/* Each reload asks the gateway, so a page that was left open slows down, and then stops. */
static void add_reload(struct page_request *r, const json_t *p)
{
	if ((!gateway_has(p, "state", "created") && !gateway_has(p, "state", "paid")) ||
	    page_int(p, "age_s") > 2 * PAYMENT_OPEN_S)
		return;
	page_refresh(r, page_int(p, "age_s") < 120 ? 3 : 10);
	html(r, "<small>%s</small>",
	     tr(r, "本页会自动刷新，请勿重复支付。",
		"This page reloads by itself. Do not pay again."));
}

static void on_payments(struct page_request *r, const PGresult *rows)
{
	bool is_result = http_query(r->req, "number") != NULL;

	if (PQntuples(rows) == 0 && is_result) {
		page_refuse(r, 404, "没有找到这笔支付。", "There is no such payment.");
		return;
	}
	html(r, "<section class=list>");
	if (PQntuples(rows) == 0)
		html(r, "<p>%s</p>", tr(r, "暂无支付记录。", "No payments yet."));
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *p = json_loads(pg_text(rows, i, 0), 0, NULL);

		add_payment(r, p);
		if (i == 0)
			add_reload(r, p);
		json_decref(p);
	}
	html(r, "</section>");
	if (is_result)
		html(r, "<a class=button href=/>%s</a>", tr(r, "返回会员卡", "Back to my card"));
	page_reply(r, is_result ? tr(r, "支付结果", "Your payment") :
				  tr(r, "支付记录", "My payments"));
}

static void query_payments(struct page_request *r, const char *sql, page_rows_handler *next)
{
	const char *number = http_query(r->req, "number");

	page_query(r, sql, 3,
		   (const char *const[]){ r->account_hex,
					  number == NULL || payment_is_number(number) ? number : "",
					  r->now },
		   next);
}

static void on_waited(int revents, void *r)
{
	(void)revents;
	query_payments(r, list_own_payments_sql, on_payments);
}

static void on_asked(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) == 0) {
		on_waited(0, r);
		return;
	}
	payment_worker_wake(r->d);
	ev_once(r->d->loop, -1, 0, RESULT_WAIT_S, on_waited, r);
}

/* The callback may be lost or rejected, so the member's return causes a query too. */
void page_show_payments(struct page_request *r)
{
	query_payments(r, ask_for_payments_sql, on_asked);
}
