#include "crm/io/page/benefits/promises.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "crm/io/online/till_client.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"

#define FIELD "referral_code"
#define FIELD_ATTRIBUTES "inputmode=numeric maxlength=20 autocomplete=off"
#define CODE_DIGITS 8
#define TYPED_BYTES 64

/* What browsers without a session are promised. It is read once a second, so a flood of them causes no flood of
 * statements. */
static struct {
	time_t read_s;
	json_t *promises, *offer_reader; /* owned */
} anonymous; /* a process has one trib-crm */

/* The terms of the campaign with this trigger, or NULL. */
static const json_t *promise_of(const struct page_request *r, const char *trigger)
{
	const json_t *terms = json_object_get(r->promises, trigger);

	return json_is_object(terms) ? terms : NULL;
}

static const char *rule_of(const json_t *terms)
{
	return json_text(json_object_get(terms, "reward"), "coupon");
}

static bool describe(struct page_request *r, const json_t *terms, struct offer_words *ret)
{
	return terms != NULL && offers_describe_coupon(r, rule_of(terms), ret);
}

static void on_offers_loaded(struct page_request *r)
{
	if (r->access == ACCESS_NONE) {
		json_decref(anonymous.promises);
		json_decref(anonymous.offer_reader);
		anonymous.promises = json_incref(r->promises);
		anonymous.offer_reader = json_incref(r->offer_reader);
	}
	r->on_promises(r);
}

static void on_loaded(struct page_request *r, const PGresult *rows)
{
	r->promises = json_loads(pg_text(rows, 0, 0), 0, NULL);
	if (!till_client_is_configured(r->d)) /* no friend could register */
		(void)json_object_del(r->promises, "referred");
	if (r->access == ACCESS_ACCOUNT || promise_of(r, "joined") != NULL)
		offers_load(r, on_offers_loaded);
	else
		on_offers_loaded(r);
}

/* Only its owner may learn whether a number has counted (CR16), so this ignores the cookie's number. */
static void load_anonymous(struct page_request *r)
{
	time_t now_s = time(NULL);

	if (anonymous.read_s != now_s) {
		anonymous.read_s = now_s;
		page_query(r,
			   "SELECT crm.visitor_promises(NULL, $1)"
			   " || jsonb_build_object('has_ordering', book.has_ordering())",
			   1, (const char *const[]){ r->now }, on_loaded);
		return;
	}
	r->promises = json_incref(anonymous.promises);
	r->offer_reader = json_incref(anonymous.offer_reader);
	r->on_promises(r);
}

void promises_load(struct page_request *r, page_handler *next)
{
	r->on_promises = next;
	if (r->access == ACCESS_ACCOUNT)
		page_query(r, "SELECT jsonb_build_object('referred', crm.referral_promise($1, $2))",
			   2, (const char *const[]){ r->account_hex, r->now }, on_loaded);
	else if (r->access == ACCESS_NUMBER)
		page_query(r, "SELECT crm.visitor_promises($1, $2)", 2,
			   (const char *const[]){ page_number_hash(r).text, r->now }, on_loaded);
	else
		load_anonymous(r);
}

/* `coupon` is what describe() has written for these terms. */
static void add_ticket(struct page_request *r, const json_t *terms,
		       const struct offer_words *coupon, const char *note)
{
	struct offer_reader m = offers_reader(r);
	const struct rule_issue *issue = offer_find_coupon(&m, rule_of(terms))->issue;
	char days[32] = "";

	if (issue != NULL && issue->days > 0)
		snprintf(days, sizeof(days), tr(r, " · %d 天有效", " · Valid for %d days"),
			 issue->days);
	html(r, "<section class=ticket>");
	offers_add_stub(r, coupon);
	html(r, "<div class=grow><b>%s</b><small>%s%s</small><small>%s</small></div></section>",
	     coupon->name, coupon->terms, days, note);
}

/* ---- joining ---- */

void promises_add_welcome(struct page_request *r)
{
	struct offer_words coupon;

	if (!describe(r, promise_of(r, "joined"), &coupon)) {
		html_hero(r);
		return;
	}
	r->frame.is_tinted = r->frame.has_brand = true;
	html(r,
	     tr(r, "<p class=hero><strong>入会即送 %s 券</strong>手机就是会员卡</p>",
		"<p class=hero><strong>Join for a %s coupon</strong>Your phone is your card</p>"),
	     coupon.value);
	add_ticket(r, promise_of(r, "joined"), &coupon,
		   tr(r, "限新会员，每个手机号限领一次", "For new members, once for each number"));
}

static bool is_referral_code(const char *text)
{
	return text != NULL && page_is_digits(text, CODE_DIGITS, CODE_DIGITS);
}

void promises_remember_referrer(struct page_request *r)
{
	const char *code = http_query(r->req, "referral");
	char cookie[128];

	if (!is_referral_code(code) || strcmp(http_path(r->req), "/") != 0)
		return;
	snprintf(cookie, sizeof(cookie),
		 "referral=%s; Path=/; Max-Age=86400; HttpOnly; SameSite=Lax%s", code,
		 page_is_encrypted(r->d) ? "; Secure" : "");
	http_reply_header(r->req, "Set-Cookie", cookie);
}

void promises_add_field(struct page_request *r)
{
	const char *scanned = http_cookie(r->req, "referral");
	char typed[TYPED_BYTES];

	if (promise_of(r, "referred") == NULL)
		return;
	(void)page_field(r, FIELD, typed, sizeof(typed));
	if (strcmp(http_method(r->req), "GET") == 0 && is_referral_code(scanned))
		strcpy(typed, scanned);
	html_field(r, FIELD, tr(r, "推荐码", "Referral code"), typed,
		   tr(r, FIELD_ATTRIBUTES " placeholder=选填",
		      FIELD_ATTRIBUTES " placeholder=Optional"));
}

static void on_field_read(struct page_request *r, const PGresult *rows)
{
	const char *refusal = pg_text(rows, 0, 0);

	if (strcmp(refusal, "own") == 0)
		page_set_error(r, 400, "不能填写自己的推荐码。",
			       "You cannot use your own referral code.");
	else if (strcmp(refusal, "unknown") == 0)
		page_set_error(
			r, 400, "没有这个推荐码。请向朋友核对这 8 位数字，或者不填。",
			"There is no such referral code. Check its 8 digits, or leave it out.");
	else if (refusal[0] != '\0')
		page_set_error(
			r, 400, "推荐活动已结束，或此手机号曾经入会。您仍可以直接注册。",
			"Referrals have ended, or this number has joined before. You can still register.");
	r->on_promises(r);
}

void promises_read_field(struct page_request *r, page_handler *next)
{
	char typed[TYPED_BYTES];
	bool is_valid = page_field(r, FIELD, typed, sizeof(typed));

	r->on_promises = next;
	page_query(r, "SELECT crm.note_referral_code($1, replace($2, ' ', ''), $3)", 3,
		   (const char *const[]){ page_session_hash(r).text, is_valid ? typed : NULL,
					  r->now },
		   on_field_read);
}

/* ---- referring ---- */

static bool has_all_rewards(const json_t *terms)
{
	return page_int(terms, "reward_count") >= page_int(terms, "per_member");
}

static void add_condition(struct page_request *r, const json_t *terms)
{
	html(r,
	     tr(r, "朋友入会并消费满 %s，%s 天后到账",
		"A friend joins and spends %s; your coupon arrives %s days later"),
	     html_yuan(terms, "min_amount").text, html_count(terms, "wait_days").text);
}

void promises_add_referral(struct page_request *r)
{
	const json_t *terms = promise_of(r, "referred");
	struct offer_words coupon;

	if (!describe(r, terms, &coupon) || has_all_rewards(terms))
		return;
	html(r, "<section class=\"banner row\"><div class=grow>");
	html(r,
	     tr(r, "<b>带朋友来，<span class=hot>得 %s 券</span></b><small>",
		"<b>Bring a friend for <span class=hot>a %s coupon</span></b><small>"),
	     coupon.value);
	add_condition(r, terms);
	html(r, "</small></div><a class=pill href=/referral>%s</a></section>",
	     tr(r, "推荐码", "My code"));
}

static void add_rules(struct page_request *r, const json_t *terms)
{
	const char *last_day = json_text(terms, "ends");

	html(r, "<section><h2>%s</h2><ul><li>", tr(r, "活动规则", "How you get the coupon"));
	add_condition(r, terms);
	html(r, "<li>%s",
	     tr(r, "限首次入会的朋友；充值和已退款的消费不计入",
		"The friend must be new. Top-ups and refunded sales do not count"));
	html(r, tr(r, "<li>每人最多得 %s 张，", "<li>You can get up to %s, "),
	     html_count(terms, "per_member").text);
	if (page_int(terms, "repeat_days") > 1)
		html(r, tr(r, "每 %s 天到账一张", "one in %s days"),
		     html_count(terms, "repeat_days").text);
	else
		html(r, "%s", tr(r, "每天到账一张", "one a day"));
	if (last_day[0] != '\0')
		html(r,
		     tr(r, "<li>朋友最晚须在 %s 消费，券在活动结束后照常到账",
			"<li>The friend must buy by %s. Your coupon still arrives after that day"),
		     last_day);
	html(r, "</ul></section>");
}

static void add_invitation(struct page_request *r)
{
	char *url = provider_format("%s/?referral=%s",
				    config_string(r->d->config, "crm", "public_url"), r->text);

	html(r, "<section class=code>");
	html_qr(r, url, tr(r, "推荐二维码", "QR code for a friend"));
	html(r, "<b>%s</b><small>%s</small></section>",
	     tr(r, "请朋友扫码入会", "Your friend scans this to join"),
	     tr(r, "推荐码会自动填好", "The form then has your code"));
	free(url);
}

static void show_referral(struct page_request *r)
{
	const json_t *terms = promise_of(r, "referred");
	struct offer_words coupon;

	if (describe(r, terms, &coupon)) {
		r->frame.is_tinted = true;
		html(r, "<p class=hero><strong>%s</strong>%s</p>", r->text,
		     has_all_rewards(terms) ? tr(r, "您的推荐奖励已领满，谢谢！",
						 "You have had all your coupons. Thank you!") :
					      tr(r, "我的推荐码，朋友入会时也可以填写",
						 "Your code, which a friend can also type"));
		if (!has_all_rewards(terms))
			add_invitation(r);
		add_ticket(r, terms, &coupon, tr(r, "数量有限，发完即止", "While coupons last"));
		html(r, "<section><dl>");
		html_row(r, tr(r, "已推荐（人）", "Friends referred"),
			 html_count(terms, "referral_count").text);
		html_row(r, tr(r, "已得券（张）", "Coupons earned"),
			 html_count(terms, "reward_count").text);
		html(r, "</dl></section>");
		add_rules(r, terms);
	} else {
		html_empty(r, ICON_PRESENT,
			   tr(r, "目前没有推荐活动。", "There is no reward for referrals now."));
	}
	page_reply(r, tr(r, "我的推荐码", "My referral code"));
}

static void on_code(struct page_request *r, const PGresult *rows)
{
	snprintf(r->text, sizeof(r->text), "%s", pg_text(rows, 0, 0));
	promises_load(r, show_referral);
}

void page_show_referral(struct page_request *r)
{
	page_query(r, "SELECT crm.referral_code_of($1, $2)", 2,
		   (const char *const[]){ r->account_hex, page_number_hash(r).text }, on_code);
}
