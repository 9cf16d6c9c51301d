/* A member buys a membership, pays a package from the balance, or claims a coupon by its code. ONLINE decides both.
 *
 *   GET /memberships ──> POST /membership ──┬──> POST /membership/pay ──> as a top-up, in top_up.c
 *                                           └──> POST /membership/buy: from the balance, with the PIN
 *   POST /top-up, in top_up.c ─────────────────> POST /package/buy: likewise
 *
 * A PIN and a coupon's code are guesses. Each is counted as wrong before ONLINE sees it, so parallel ones count too. */
#include "crm/io/page/payments/purchase.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/coupon.h"
#include "common/io/json_text.h"
#include "common/io/pin.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/online/membership_order.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/common/tier_colours.h"
#include "crm/io/page/payments/wallet.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/payments/top_up.h"
#include "crm/io/payments/gateway_client.h"

/* What the member reads for ONLINE's refusals. All others are our own trouble. */
static const struct {
	const char *code, *zh, *en;
} refusals[] = {
	{ "no_rule", "此项目目前不在线上销售，或内容已调整。本次未扣款。",
	  "This is not on sale online now, or its terms have changed. You have paid nothing." },
	{ "tier_earned", "您已长期享有此等级，无须购买。本次未扣款。",
	  "You have this tier for ever, and need not buy it. You have paid nothing." },
	{ "payable_changed", "价格已调整，请重新查看后再购买。本次未扣款。",
	  "The price has changed. Please look at it again. You have paid nothing." },
	{ "card_blocked", "会员卡已挂失，请到门店领取新卡，或请客服解挂。",
	  "Your card is blocked. Get a new card in a store, or ask our support to end the block." },
	{ "in_old_system", "您的余额还在原系统中，请到门店办理。",
	  "Your balance is still in the old system. Please visit a store." },
	{ "insufficient_balance", "余额不足，请先充值或改用其他支付方式。本次未扣款。",
	  "Your balance is too low. Top up, or pay in another way. You have paid nothing." },
	{ "insufficient_here", "部分余额所在的门店暂未联网，请稍后再试。本次未扣款。",
	  "A store that holds some of your balance is offline. Try again later. You have paid nothing." },
	{ "pin_wrong", "支付密码不正确。输错 5 次将锁定一天。",
	  "This PIN is wrong. Five mistakes lock this page for a day." },
	{ "pin_locked", "支付密码已暂时锁定，请稍后再试。",
	  "Your PIN is locked for now. Try again later." },
	{ "pin_not_set", "您还没有支付密码，请到门店设置，或改用其他支付方式。",
	  "You have no PIN yet. Set one in a store, or pay in another way." },
	{ "order_conflict", "此页面已提交过，请重新打开后再试。",
	  "You have sent this form already. Please open it again." },
	{ "coupon_unknown", "兑换码不正确或已过期。输错 5 次将锁定一天。",
	  "This code is wrong, or has expired. Five mistakes lock this page for a day." },
	{ "coupon_claimed", "此兑换码已被使用，或您已领过这张券。",
	  "This code is used, or you have had this coupon already." },
	{ "coupon_limit_reached", "这张券已领完。", "All of these coupons are gone." },
};

static void refuse(struct page_request *r, const char *code)
{
	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
		if (strcmp(code, refusals[i].code) == 0) {
			page_refuse(r, 400, refusals[i].zh, refusals[i].en);
			return;
		}
	}
	page_fail(r, code);
}

/* False: the chain has no ONLINE, or pages make too many calls, and the request has ended. */
static bool may_call_store(struct page_request *r)
{
	if (till_client_is_configured(r->d))
		return page_admit_store_call(r);
	page_refuse(r, 404, "暂不支持在线办理，请到门店办理。",
		    "You cannot do this online now. Please visit a store.");
	return false;
}

static void on_store_answer(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	struct page_request *r = ctx;

	if (result->status == 200 && !r->d->workers.is_stopped)
		r->on_answer(r, answer);
	else
		refuse(r, membership_order_code(answer));
	json_decref(answer);
}

static void reply(struct page_request *r, const char *title)
{
	html(r, "</section>");
	page_reply(r, title);
}

/* ---- guesses; r->text is the row in crm.sign_in ---- */

/* The order number is the same for each submission of one form, so ONLINE answers a repeat with the first result. */
static void add_nonce(struct page_request *r)
{
	html(r, "<input type=hidden name=nonce value=\"%s\">", gateway_client_stamp().nonce);
}

void purchase_end_balance_form(struct page_request *r)
{
	add_nonce(r);
	html_field(
		r, "pin",
		tr(r, "用余额支付，请输入支付密码", "To pay from your balance, enter your PIN"), "",
		"type=password inputmode=numeric pattern=[0-9]{4,12} maxlength=12 autocomplete=off required");
	html_end_form(r, tr(r, "余额支付", "Pay from my balance"));
}

static void make_order_no(const struct page_request *r, char ret[32])
{
	char nonce[64], text[ACCOUNT_TEXT_BYTES + sizeof(nonce)];

	(void)page_field(r, "nonce", nonce, sizeof(nonce));
	snprintf(text, sizeof(text), "%s %s", r->account, nonce);
	snprintf(ret, 32, "MP%.24s", contact_key_hash("purchase", text).hex);
}

static void begin_guess(struct page_request *r, struct page_hash whose, page_rows_handler *next)
{
	if (may_call_store(r))
		page_query(r, "SELECT crm.begin_proof($1, $2)", 2,
			   (const char *const[]){ whose.text, r->now }, next);
}

/* False: the request has ended. */
static bool is_guess_allowed(struct page_request *r, const PGresult *rows)
{
	snprintf(r->text, sizeof(r->text), "%s", pg_text(rows, 0, 0));
	if (!pg_null(rows, 0, 0))
		return true;
	page_refuse(r, 429, "输错次数过多，请一天后再试，或到门店咨询。",
		    "There were too many mistakes. Try again in a day, or ask in a store.");
	return false;
}

static void on_guess_forgotten(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	if (strcmp(json_text(json_object_get(r->kept, "error"), "param"), "from_balance") == 0 &&
	    strcmp(membership_order_code(r->kept), "bad_value") == 0)
		refuse(r, "payable_changed");
	else if (json_object_get(r->kept, "error") != NULL)
		refuse(r, membership_order_code(r->kept));
	else
		r->on_answer(r, r->kept);
}

/* A guess without an answer stays counted, because it may have been judged. */
static void on_guess_judged(void *ctx, const struct http_result *result)
{
	struct page_request *r = ctx;
	const char *code;

	json_decref(r->kept);
	r->kept = json_loadb(result->body, result->len, 0, NULL);
	code = membership_order_code(r->kept);
	if (r->kept == NULL || r->d->workers.is_stopped || strcmp(code, "pin_wrong") == 0 ||
	    strcmp(code, "coupon_unknown") == 0)
		refuse(r, code);
	else
		page_query(r, "DELETE FROM crm.sign_in WHERE id = $1", 1,
			   (const char *const[]){ r->text }, on_guess_forgotten);
}

/* ---- plans and quotes; r->kept has `plan`, `tender`, and from the second step on `paid` ---- */

static void on_catalog(struct page_request *r, json_t *catalog)
{
	const json_t *plans = json_object_get(catalog, "memberships");

	offers_add_plans(r, plans);
	if (json_array_size(plans) == 0)
		html_empty(r, ICON_CROWN,
			   tr(r, "目前没有在售的付费会员。", "No membership is on sale now."));
	else
		html(r, "<nav><a href=/tiers>%s</a></nav>",
		     tr(r, "各等级的权益和其他升级方式",
			"What each tier gives, and other ways to reach it"));
	page_reply(r, tr(r, "购买付费会员", "Buy a membership"));
}

static void read_plans(struct page_request *r)
{
	r->on_answer = on_catalog;
	if (!wallet_asks_for_payer(r, "/memberships") && may_call_store(r))
		till_client_call(r->d, "GET", "/v1/catalog", NULL, NULL, on_store_answer, r);
}

void page_show_plans(struct page_request *r)
{
	offers_load(r, read_plans);
}

/* False: the form has no plan, and the request has ended. */
static bool read_order(struct page_request *r, const char *tender)
{
	char plan[RULE_ID_MAX + 1], price[16];

	if (!page_field(r, "plan", plan, sizeof(plan)) || plan[0] == '\0') {
		page_refuse_unknown(r);
		return false;
	}
	(void)page_field(r, "price", price, sizeof(price));
	r->kept = json_pack("{s:s, s:o*, s:s, s:I}", "plan", plan, "terms", top_up_read_terms(r),
			    "tender", tender, "paid",
			    (json_int_t)(page_is_digits(price, 1, 12) ? atoll(price) : 0));
	return true;
}

static struct membership_order order_of(const struct page_request *r)
{
	return (struct membership_order){ .account = r->account,
					  .plan = json_text(r->kept, "plan"),
					  .terms = json_object_get(r->kept, "terms"),
					  .tender = json_text(r->kept, "tender"),
					  .price = json_integer_value(
						  json_object_get(r->kept, "paid")) };
}

static void quote(struct page_request *r, const char *gateway, page_answer_handler *next)
{
	struct membership_order order;

	if (!read_order(r, gateway) || !may_call_store(r))
		return;
	order = order_of(r);
	r->on_answer = next;
	membership_order_quote(r->d, &order, on_store_answer, r);
}

static void add_period(struct page_request *r, const json_t *answer)
{
	const json_t *m = json_object_get(answer, "membership");

	html(r, "<section><strong>%s</strong><dl>", html_yuan(answer, "payable").text);
	html_row(r, tr(r, "开始日期", "First day"), json_text(m, "first_day"));
	html_row(r, tr(r, "有效期至", "Last day"), json_text(m, "last_day"));
	html(r, "</dl>");
}

static void begin_order(struct page_request *r, const char *path, const json_t *answer)
{
	html_begin_form(r, path);
	html(r, "<input type=hidden name=plan value=\"%s\"><input type=hidden name=price value=%s>",
	     json_text(r->kept, "plan"), html_count(answer, "payable").text);
	top_up_add_terms(r, answer);
}

/* ONLINE's daily limit stops only the gateways. */
static void on_quote(struct page_request *r, json_t *answer)
{
	const char *code = membership_order_code(answer);
	struct offer_reader m = offers_reader(r);

	if (code[0] != '\0' && strcmp(code, "store_limit_reached") != 0) {
		refuse(r, code);
		return;
	}
	html(r, "<section class=\"face %s\"><h2>%s</h2>",
	     tier_colour(r, json_text(json_object_get(answer, "membership"), "tier")),
	     offer_name(&m, "rule", json_text(r->kept, "plan")));
	offers_add_tier_benefits(r, json_text(json_object_get(answer, "membership"), "tier"),
				 OFFER_BENEFITS_MAX);
	html(r, "</section>");
	if (json_is_true(json_object_get(answer, "is_tier_earned")))
		html(r, "<p role=alert>%s</p>",
		     tr(r,
			"您已凭消费或充值获得此等级或更高等级，有效期见“权益”。到期之前，购买可能没有额外优惠。",
			"You have already earned this tier or a higher one; Benefits shows when it ends. Until then, "
			"paying may add nothing."));
	add_period(r, answer);
	html(r, "<p><small>%s</small></p>", offers_membership_refund_terms(r));
	offers_add_terms_link(r, false);
	if (code[0] == '\0' && wallet_is_usable(r, wallet_first(r))) {
		begin_order(r, "/membership/pay", answer);
		html(r, "<div class=buttons>");
		wallet_add_buttons(r);
		html(r, "</div></form>");
	}
	wallet_add_phone_hint(r);
	begin_order(r, "/membership/buy", answer);
	purchase_end_balance_form(r);
	reply(r, tr(r, "确认支付", "Confirm and pay"));
}

/* A plan's price does not depend on the tender. */
static void quote_first(struct page_request *r)
{
	quote(r, "wechat", on_quote);
}

void page_quote_membership(struct page_request *r)
{
	offers_load(r, quote_first);
}

/* ---- through a gateway ---- */

static void on_last_quote(struct page_request *r, json_t *answer)
{
	if (membership_order_code(answer)[0] != '\0')
		refuse(r, membership_order_code(answer));
	else if (!json_equal(json_object_get(answer, "payable"), json_object_get(r->kept, "paid")))
		refuse(r, "payable_changed");
	else
		top_up_start_payment(r, answer);
}

void page_pay_membership(struct page_request *r)
{
	const char *gateway = wallet_chosen(r);

	if (wallet_is_usable(r, gateway))
		quote(r, gateway, on_last_quote);
	else
		page_refuse_unknown(r);
}

/* ---- from the balance ---- */

static void on_sold(struct page_request *r, json_t *answer)
{
	html(r, "<p role=status>%s</p>",
	     tr(r, "已从余额扣款，购买成功。",
		"You have paid from your balance. The membership is yours."));
	add_period(r, answer);
	reply(r, tr(r, "购买成功", "Bought"));
}

static bool read_pin(const struct page_request *r, char ret[PIN_MAX + 1])
{
	return page_field(r, "pin", ret, PIN_MAX + 1) && page_is_digits(ret, PIN_MIN, PIN_MAX);
}

static void on_pin_counted(struct page_request *r, const PGresult *rows)
{
	struct membership_order order = order_of(r);
	char pin[PIN_MAX + 1], order_no[32];

	if (!is_guess_allowed(r, rows))
		return;
	(void)read_pin(r, pin);
	make_order_no(r, order_no);
	order.pin = pin;
	order.order_no = order_no;
	r->on_answer = on_sold;
	membership_order_sell(r->d, &order, on_guess_judged, r);
	sodium_memzero(pin, sizeof(pin));
}

/* False: the form has no PIN, and the request has ended. */
static bool require_pin(struct page_request *r)
{
	char pin[PIN_MAX + 1];
	bool has_pin = read_pin(r, pin);

	sodium_memzero(pin, sizeof(pin));
	if (!has_pin)
		page_refuse(r, 400, "请输入 4 至 12 位的支付密码。本次未扣款。",
			    "Enter your PIN of 4 to 12 digits. You have paid nothing.");
	return has_pin;
}

/* Without a PIN, ONLINE would take the order for a renewal (RN6). The mistakes count together with those at sign-in. */
void page_buy_membership(struct page_request *r)
{
	if (require_pin(r) && read_order(r, "stored_value"))
		begin_guess(r, page_number_hash(r), on_pin_counted);
}

static void on_package_sold(struct page_request *r, json_t *answer)
{
	(void)answer;
	html_result(r, tr(r, "已从余额扣款，次卡已放入您的账户。",
			  "You have paid from your balance. The package is yours."));
	html(r, "<a class=button href=/coupons#packages>%s</a>",
	     tr(r, "查看次卡", "See my packages"));
	page_reply(r, tr(r, "购买成功", "Bought"));
}

/* One entry takes the money and gives the package, so a crash leaves nothing half done. */
static void on_package_pin_counted(struct page_request *r, const PGresult *rows)
{
	char pin[PIN_MAX + 1], order_no[32];

	if (!is_guess_allowed(r, rows))
		return;
	(void)read_pin(r, pin);
	make_order_no(r, order_no);
	r->on_answer = on_package_sold;
	till_client_call(r->d, "POST", "/v1/top-ups", NULL,
			 json_pack("{s:s, s:s, s:s, s:O, s:O, s:O*}", "order_no", order_no,
				   "account", r->account, "pin", pin, "package",
				   json_object_get(r->kept, "package"), "from_balance",
				   json_object_get(r->kept, "price"), "expected_terms",
				   json_object_get(r->kept, "terms")),
			 on_guess_judged, r);
	sodium_memzero(pin, sizeof(pin));
}

void page_buy_package(struct page_request *r)
{
	char package[RULE_ID_MAX + 1], price[16];

	if (!page_field(r, "package", package, sizeof(package)) || package[0] == '\0' ||
	    !page_field(r, "price", price, sizeof(price)) || !page_is_digits(price, 1, 12)) {
		page_refuse_unknown(r);
		return;
	}
	r->kept = json_pack("{s:s, s:I, s:o*}", "package", package, "price",
			    (json_int_t)atoll(price), "terms", top_up_read_terms(r));
	if (require_pin(r))
		begin_guess(r, page_number_hash(r), on_package_pin_counted);
}

/* ---- coupons ---- */

void page_show_claim(struct page_request *r)
{
	html(r, "<section>");
	html_begin_form(r, "/coupon");
	add_nonce(r);
	html_field(r, "code", tr(r, "兑换码", "Coupon code"), "",
		   "required maxlength=64 autocomplete=off autocapitalize=characters");
	html_end_form(r, tr(r, "领取", "Claim"));
	reply(r, tr(r, "领取优惠券", "Claim a coupon"));
}

static void on_claimed(struct page_request *r, json_t *answer)
{
	const char *last_day = json_text(json_object_get(answer, "coupon"), "last_day");

	html(r, "<section><p role=status>%s</p>",
	     tr(r, "优惠券已放入您的账户。", "The coupon is in your account."));
	if (last_day[0] != '\0')
		html(r, tr(r, "<p>有效期至 %s</p>", "<p>It is valid until %s.</p>"), last_day);
	reply(r, tr(r, "领取成功", "Claimed"));
}

static void on_code_counted(struct page_request *r, const PGresult *rows)
{
	char order_no[32];

	if (!is_guess_allowed(r, rows))
		return;
	make_order_no(r, order_no);
	r->on_answer = on_claimed;
	till_client_call(r->d, "POST", "/v1/coupons/claim", NULL,
			 json_pack("{s:s, s:s, s:O}", "order_no", order_no, "account", r->account,
				   "code", r->kept),
			 on_guess_judged, r);
}

void page_claim_coupon(struct page_request *r)
{
	char code[COUPON_TYPED_MAX + 1];

	if (page_field(r, "code", code, sizeof(code)) && code[0] != '\0') {
		r->kept = json_string(code);
		begin_guess(r, page_hash("coupon", r->account_hex), on_code_counted);
		return;
	}
	page_set_error(r, 400, "请输入兑换码。", "Enter the code.");
	page_show_claim(r);
}
