#include "crm/io/page/card/pass.h"

#include <sodium.h>
#include <string.h>

#include "common/core/till/rules.h"
#include "common/io/json_text.h"
#include "common/io/pin.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"

#define PASS_DIGITS_MAX 80
/* HQ learns of a new account a moment after the store ONLINE has opened it. */
#define OPENING_TRIES 25
#define OPENING_WAIT_S 0.2

/* ---- the cookie: a hash of the account, and the pass ---- */

static const char *cookie_name(const struct page_request *r)
{
	return page_is_encrypted(r->d) ? "__Host-pass" : "pass";
}

static void set_cookie(struct page_request *r, const char *owner, const char *pass,
		       json_int_t max_age_s)
{
	char header[256];

	snprintf(header, sizeof(header),
		 "%s=%.32s%.*s; Path=/; Max-Age=%lld; HttpOnly; SameSite=Lax%s", cookie_name(r),
		 owner, PASS_DIGITS_MAX, pass, max_age_s,
		 page_is_encrypted(r->d) ? "; Secure" : "");
	http_reply_header(r->req, "Set-Cookie", header);
}

/* NULL: the browser has none, or that of another account. */
static const char *read_pass(const struct page_request *r)
{
	struct contact_hash owner = contact_key_hash("pass", r->account);
	const char *cookie = http_cookie(r->req, cookie_name(r)), *pass;
	size_t len;

	if (cookie == NULL || strncmp(cookie, owner.hex, strlen(owner.hex)) != 0)
		return NULL;
	pass = cookie + strlen(owner.hex);
	len = strspn(pass, "0123456789abcdef");
	return len > 0 && len <= PASS_DIGITS_MAX && pass[len] == '\0' ? pass : NULL;
}

bool pass_is_in_cookie(const struct page_request *r)
{
	return read_pass(r) != NULL;
}

json_t *pass_code_request(const struct page_request *r, const char *purpose)
{
	return json_pack("{s:s, s:s, s:s}", "account", r->account, "pass", read_pass(r), "purpose",
			 purpose);
}

void pass_drop(struct page_request *r)
{
	if (http_cookie(r->req, cookie_name(r)) != NULL)
		set_cookie(r, "", "", 0);
}

static bool has_result(const json_t *answer, const char *result)
{
	return strcmp(json_text(answer, "result"), result) == 0;
}

bool pass_drop_if_ended(struct page_request *r, const json_t *answer)
{
	if (has_result(answer, "pass_ended"))
		pass_drop(r);
	return has_result(answer, "pass_ended");
}

/* ---- the page ---- */

int64_t pass_limit_minor(const struct page_request *r)
{
	struct offer_reader m = offers_reader(r);

	return rules_account_type(m.rules->file->set, m.account_type)->code_limit;
}

static void add_terms(struct page_request *r)
{
	html(r,
	     tr(r,
		"<p>结账时出示会员码即可付款，无需输入密码。常用门店每天最多 %s，其他门店每天合计最多 %s；超出时仍需密码。</p>",
		"<p>Your member code pays without the PIN: up to %s a day in your usual store, and %s a day in all "
		"others together. Beyond that, you enter the PIN.</p>"),
	     html_fen(pass_limit_minor(r)).text, html_fen(pass_limit_minor(r)).text);
	html(r, "<p><small>%s</small></p>",
	     tr(r, "仅对本机有效，为期 180 天。请为手机设置锁屏，不要把会员码截图发给别人。",
		"This holds for this phone, for 180 days. Lock your phone, and send nobody a picture of the code."));
}

void pass_add_checkbox(struct page_request *r)
{
	if (pass_limit_minor(r) == 0)
		return;
	html(r, "<label class=choice><input type=checkbox name=pass value=yes%s>",
	     page_has(r, "pass", "yes") ? " checked" : "");
	html(r,
	     tr(r, "在本机开启免密支付：出示会员码即可付款，常用门店和其他门店每天各 %s 以内",
		"Pay by my member code on this phone, without the PIN: up to %s a day in my usual store, and as "
		"much in all others"),
	     html_fen(pass_limit_minor(r)).text);
	html(r, "</label>");
}

static void add_form(struct page_request *r)
{
	html_begin_form(r, "/pass");
	html_field(
		r, "pin", tr(r, "支付密码", "Your PIN"), "",
		"type=password required inputmode=numeric pattern=[0-9]{4,12} maxlength=12 autocomplete=off");
	html_end_form(r, tr(r, "开启免密支付", "Turn it on"));
}

static void show(struct page_request *r, const PGresult *rows)
{
	json_t *page = json_loads(pg_text(rows, 0, 0), 0, NULL);
	bool is_offered = page != NULL && pass_limit_minor(r) > 0;

	if (is_offered && pass_is_in_cookie(r))
		html(r, "<p role=status>%s</p>", tr(r, "本机已开启。", "It is on for this phone."));
	html(r, "<section>");
	if (is_offered)
		add_terms(r);
	else if (page == NULL)
		html(r, "<p>%s</p>",
		     tr(r, "账户正在开通，请稍后再试。",
			"Your account is being opened. Try again in a moment."));
	else
		html(r, "<p>%s</p>",
		     tr(r, "您的会员卡不支持免密支付。", "Your card does not offer this."));
	if (pass_is_in_cookie(r))
		html_button(r, "/pass/off", NULL, NULL, tr(r, "关闭免密支付", "Turn it off"));
	else if (is_offered && json_is_true(json_object_get(page, "has_pin")))
		add_form(r);
	else if (is_offered)
		html(r, "<p class=note>%s</p>",
		     tr(r,
			"您还没有支付密码。请先到任一门店请店长设置（有实体卡的请带上），再回来开启。",
			"You have no PIN yet. First ask any store's manager to set one, and bring your card if you "
			"have one."));
	html(r, "</section><section class=list>");
	html_link_row(r, "/forgot-pin", ICON_LOCK, tr(r, "忘记支付密码", "Forgot my PIN"), "");
	html_link_row(r, "/block", ICON_WARNING,
		      tr(r, "手机或卡丢了", "I have lost a phone or a card"), "");
	html(r, "</section>");
	json_decref(page);
	page_reply(r, tr(r, "免密支付", "Pay without PIN"));
}

static void read_account(struct page_request *r)
{
	page_query(r, "SELECT book.member_page($1, current_date)", 1,
		   (const char *const[]){ r->account_hex }, show);
}

void page_show_pass(struct page_request *r)
{
	offers_load(r, read_account);
}

/* ---- proving; r->text is the attempt's row in crm.sign_in (CR17) ---- */

static void on_uncounted(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	if (r->proof != NULL)
		r->on_answer(r, r->proof);
	else
		page_fail(r, "HQ has not compared the PIN");
}

static void on_compared(void *ctx, const struct http_result *result)
{
	struct page_request *r = ctx;

	json_decref(r->proof);
	r->proof = result->status == 200 ? json_loadb(result->body, result->len, 0, NULL) : NULL;
	if (has_result(r->proof, "pin_wrong"))
		r->on_answer(r, r->proof);
	else
		page_query(r, "DELETE FROM crm.sign_in WHERE id = $1", 1,
			   (const char *const[]){ r->text }, on_uncounted);
}

static void on_counted(struct page_request *r, const PGresult *rows)
{
	if (pg_null(rows, 0, 0)) {
		json_decref(r->proof);
		r->proof = json_pack("{s:s}", "result", "pin_locked");
		r->on_answer(r, r->proof);
		return;
	}
	snprintf(r->text, sizeof(r->text), "%s", pg_text(rows, 0, 0));
	hq_client_call(r->d, "POST", r->proof_path, json_incref(r->proof), on_compared, r);
}

/* As pass_prove(), but only by the PIN. */
static bool prove_by_pin(struct page_request *r, const char *path, json_t *body,
			 page_answer_handler *next)
{
	char pin[PIN_MAX + 1];
	bool has_pin = page_field(r, "pin", pin, sizeof(pin)) &&
		       page_is_digits(pin, PIN_MIN, PIN_MAX);

	if (has_pin)
		(void)json_object_update_new(body, json_pack("{s:s, s:s}", "account", r->account,
							     "pin", pin));
	sodium_memzero(pin, sizeof(pin));
	r->proof = body;
	r->proof_path = path;
	r->on_answer = next;
	if (has_pin)
		page_query(r, "SELECT crm.begin_proof($1, $2)", 2,
			   (const char *const[]){ page_number_hash(r).text, r->now }, on_counted);
	return has_pin;
}

bool pass_prove(struct page_request *r, const char *path, json_t *body, page_answer_handler *next)
{
	if (!page_has(r, "pin", "") || read_pass(r) == NULL)
		return prove_by_pin(r, path, body, next);
	(void)json_object_update_new(body, json_pack("{s:s, s:s}", "account", r->account, "pass",
						     read_pass(r)));
	page_call_hq(r, "POST", path, body, next);
	return true;
}

/* ---- turning it on ---- */

static bool keep_pass(struct page_request *r, const json_t *answer)
{
	if (has_result(answer, "ok"))
		set_cookie(r, contact_key_hash("pass", r->account).hex, json_text(answer, "pass"),
			   json_integer_value(json_object_get(answer, "max_age_s")));
	return has_result(answer, "ok");
}

static void on_pass(struct page_request *r, json_t *answer)
{
	if (has_result(answer, "pin_locked"))
		page_set_error(
			r, 429, "输错次数过多，请一天后再试，或到门店咨询。",
			"There were too many mistakes. Try again in a day, or ask in a store.");
	else if (has_result(answer, "pin_wrong"))
		page_set_error(r, 400, "支付密码不正确。输错 5 次将锁定一天。",
			       "This is not your PIN. Five mistakes lock this page for a day.");
	if (r->error != NULL)
		page_show_pass(r);
	else /* that page explains a block or a missing PIN */
		page_redirect(r, keep_pass(r, answer) ? "/" : "/pass");
}

void page_get_pass(struct page_request *r)
{
	if (prove_by_pin(r, "/v1/crm/passes", json_object(), on_pass))
		return;
	page_set_error(r, 400, "支付密码须为 4 至 12 位数字。",
		       "The PIN must have 4 to 12 digits.");
	page_show_pass(r);
}

void page_drop_pass(struct page_request *r)
{
	pass_drop(r);
	page_redirect(r, "/");
}

/* ---- turning it on at registration; the member has just chosen the PIN, so no attempt is counted here ---- */

static void ask_for_first(int revents, void *ctx);

static void on_first(void *ctx, const struct http_result *result)
{
	json_t *answer = result->status == 200 ? json_loadb(result->body, result->len, 0, NULL) :
						 NULL;
	struct page_request *r = ctx;

	if (keep_pass(r, answer))
		page_redirect_after_opt_outs(r, "/");
	else if (has_result(answer, "card_blocked") && ++r->n_tries < OPENING_TRIES)
		ev_once(r->d->loop, -1, 0, OPENING_WAIT_S, ask_for_first, r);
	else
		page_redirect_after_opt_outs(r, "/pass");
	json_decref(answer);
}

static void ask_for_first(int revents, void *ctx)
{
	struct page_request *r = ctx;
	char pin[PIN_MAX + 1];

	(void)revents;
	(void)page_field(r, "pin", pin, sizeof(pin));
	hq_client_call(r->d, "POST", "/v1/crm/passes",
		       json_pack("{s:s, s:s}", "account", r->account, "pin", pin), on_first, r);
	sodium_memzero(pin, sizeof(pin));
}

void pass_get_first(struct page_request *r)
{
	ask_for_first(0, r);
}
