/* Signing in and out (CR16, CR17), and "not my account".
 *
 *   /sign-in ──SMS──> /code ──> / ──┬── the number has signed in within 90 days ──> the account
 *                                   ├── /proof: the PIN or the card's digits ─────> the account
 *                                   └── no account, or after /not-mine ───────────> /register */
#include <sodium.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/pin.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/channels.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/online/till_client.h"
#include "crm/io/page/card/code_block.h"
#include "crm/io/page/profile/codes.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/card/pass.h"
#include "crm/io/page/benefits/promises.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/profile/wechat.h"
#include "crm/io/page/sign_in/sign_in.sql.h"

#define SEARCH_PATH "/v1/crm/member-searches"

static void go_home(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	page_redirect(r, "/");
}

struct masked {
	char text[MEMBER_PHONE_MAX + 1];
};

static struct masked masked(const struct page_request *r)
{
	struct masked m;

	member_phone_mask(r->phone, m.text);
	return m;
}

/* ---- the number ---- */

static void show_number(struct page_request *r)
{
	char typed[MEMBER_PHONE_TYPED_MAX + 1];

	(void)page_field(r, "phone", typed, sizeof(typed));
	promises_add_welcome(r);
	html(r, "<section><h2>%s</h2>",
	     till_client_is_configured(r->d) ? tr(r, "登录或注册", "Sign in or join") :
					       tr(r, "会员登录", "Sign in"));
	page_offer_shell_sign_in(r);
	html_begin_form(r, "/sign-in");
	html_field(r, "phone", tr(r, "手机号", "Mobile number"), typed,
		   "type=tel required maxlength=20 autocomplete=tel-national");
	html_end_form(r, tr(r, "获取验证码", "Send me a code"));
	html(r, "</section><section class=list>");
	if (json_is_true(json_object_get(r->promises, "has_ordering")))
		html_link_row(r, "/menu", ICON_CUP, tr(r, "点单", "Order"),
			      tr(r, "无需登录", "Without signing in"));
	html_link_row(r, "/stores", ICON_LOCATION,
		      tr(r, "门店与营业时间", "Stores and opening hours"), NULL);
	html_link_row(r, "/help", ICON_CHAT, tr(r, "无法登录？", "Cannot sign in?"), NULL);
	html(r, "</section>");
	page_reply(r, tr(r, "会员登录", "Sign in"));
}

/* A member who has pressed the button twice gets an error too, and must be able to enter the first code. */
static void on_code_added(struct page_request *r, const PGresult *rows)
{
	page_set_cookie(r, r->phone);
	if (!code_check_added(r, rows)) {
		page_show_code(r);
		return;
	}
	code_send_sms(r);
	page_redirect(r, page_has(r, "again", "yes") ? "/code?again" : "/code");
}

static void on_hq_reached(struct page_request *r, json_t *answer)
{
	(void)answer;
	code_add(r, r->phone, on_code_added);
}

/* The buttons that ask again, or instead of WeChat, keep the cookie's number. */
static bool read_number(struct page_request *r)
{
	char typed[MEMBER_PHONE_TYPED_MAX + 1];

	return page_has(r, "again", "yes") || page_has(r, "instead", "yes") ||
	       (page_field(r, "phone", typed, sizeof(typed)) &&
		member_phone_parse(typed, r->phone) == 0);
}

/* Nothing here asks whether the number has an account (CR16). The call to HQ only shows that HQ runs. */
void page_send_code(struct page_request *r)
{
	if (!read_number(r) || !recipient_is_mainland_mobile(r->phone)) {
		page_set_error(r, 400, "请输入 11 位的中国大陆手机号。",
			       "Enter a mobile number of mainland China, with 11 digits.");
		promises_load(r, show_number);
	} else if (channels_provider("sms") == NULL) {
		page_fail(r, "the channel sms is paused");
	} else {
		page_call_hq(r, "GET", "/v1/crm/chain", NULL, on_hq_reached);
	}
}

static void add_sms_button(struct page_request *r)
{
	html_button(r, "/sign-in", "instead", "yes",
		    tr(r, "获取短信验证码", "Send me an SMS code"));
}

void page_ask_for_sms(struct page_request *r)
{
	html(r, "<section><p>");
	html(r,
	     tr(r, "此操作需要先通过短信验证手机号 %s。",
		"For this, first confirm the number %s by SMS."),
	     masked(r).text);
	html(r, "</p>");
	add_sms_button(r);
	html(r, "</section>");
	html_back(r);
	page_reply(r, tr(r, "验证手机号", "Confirm your number"));
}

/* ---- the code ---- */

void page_show_code(struct page_request *r)
{
	if (r->phone[0] == '\0' || r->access != ACCESS_NONE) {
		page_redirect(r, "/");
		return;
	}
	if (http_has_query(r->req, "again"))
		html(r, "<p role=status>%s</p>", tr(r, "已重新发送。", "We have sent a new code."));
	html(r,
	     tr(r, "<section><p>请输入发送到 %s 的验证码，5 分钟内有效。</p>",
		"<section><p>Enter the code for %s. It is valid for 5 minutes.</p>"),
	     masked(r).text);
	html_begin_form(r, "/code");
	code_add_field(r);
	html_end_form(r, tr(r, "登录", "Sign in"));
	html_button(r, "/sign-in", "again", "yes",
		    tr(r, "没有收到？重新发送", "No code? Send it again"));
	html(r, "<p><small>%s</small></p>",
	     tr(r, "验证码只能在获取它的浏览器中使用。如果一直收不到，请换一个网络，或到门店办理。",
		"A code works only in the browser that has asked for it. If none arrives, try another network, "
		"or ask in a store."));
	html(r, "</section><nav><a href=/>%s</a></nav>",
	     tr(r, "换一个手机号", "Use another number"));
	r->frame.is_tinted = true;
	page_reply(r, tr(r, "输入验证码", "Enter the code"));
}

static void on_wrong_code_logged(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	(void)message;
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "sign_in_not_logged", "err=%d", err);
}

/* The response does not wait for this, or its delay would show that the number has an account (CR16). */
static void log_wrong_code(const struct page_request *r)
{
	char address[HTTP_ADDRESS_BYTES];

	db_query(r->d->codes, log_wrong_code_sql, 3,
		 (const char *const[]){ page_number_hash(r).text, page_client_address(r, address),
					r->now },
		 on_wrong_code_logged, NULL);
}

/* The session gets a new cookie, because somebody else may know the earlier one. */
void page_open_session(struct page_request *r, const char *shell_user)
{
	page_set_session_cookie(r);
	page_query(r, open_session_sql, 4,
		   (const char *const[]){ page_session_hash(r).text, page_number_hash(r).text,
					  shell_user, r->now },
		   go_home);
}

static void on_code_tried(struct page_request *r, const PGresult *rows)
{
	if (strcmp(pg_text(rows, 0, 0), "wrong") == 0)
		log_wrong_code(r);
	if (code_check_tried(r, rows))
		page_open_session(r, NULL);
	else
		page_show_code(r);
}

void page_check_code(struct page_request *r)
{
	code_try(r, r->phone, on_code_tried);
}

static void on_signed_out(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	page_set_cookie(r, "");
	pass_drop(r);
	http_reply_header(r->req, "Clear-Site-Data",
			  "\"storage\""); /* the draft of an order's note */
	wechat_redirect_home(r);
}

void page_sign_out(struct page_request *r)
{
	page_query(r, "SELECT crm.sign_out($1, $2)", 2,
		   (const char *const[]){ page_session_hash(r).text, r->now }, on_signed_out);
}

/* ---- the number's accounts ---- */

/* The account of an item of HQ's answer in hex; "" if it has none. */
static const char *account_hex(const json_t *item, char ret[2 * ACCOUNT_ID_BYTES + 1])
{
	uint8_t id[ACCOUNT_ID_BYTES];

	if (account_parse(json_text(item, "account"), id) < 0)
		return "";
	return sodium_bin2hex(ret, 2 * ACCOUNT_ID_BYTES + 1, id, sizeof(id));
}

static void on_accounts_found(struct page_request *r, json_t *answer)
{
	char hex[2 * ACCOUNT_ID_BYTES + 1], *text;
	json_t *found = json_array(), *item;
	size_t i;

	json_array_foreach(json_object_get(answer, "items"), i, item)
	{
		(void)json_array_append_new(
			found,
			json_pack("{s:s, s:s+}", "account", account_hex(item, hex), "pair", "\\x",
				  contact_pair_hash(r->phone, json_text(item, "account")).hex));
	}
	text = provider_dump(found);
	page_query(r, accounts_sql, 3,
		   (const char *const[]){ page_session_hash(r).text, text, r->now }, r->on_rows);
	free(text);
}

void page_find_accounts(struct page_request *r, page_rows_handler *next)
{
	r->on_rows = next;
	page_call_hq(r, "POST", SEARCH_PATH, json_pack("{s:s}", "phone", r->phone),
		     on_accounts_found);
}

/* `attempt` is the row of crm.begin_proof(), or NULL. */
static void sign_in(struct page_request *r, const char *account, const char *attempt,
		    page_rows_handler *next)
{
	char address[HTTP_ADDRESS_BYTES];

	page_query(r, "SELECT crm.sign_in($1, $2, $3, $4, $5, $6)", 6,
		   (const char *const[]){ page_session_hash(r).text, account, attempt, r->now,
					  page_client_address(r, address),
					  page_account_mac(r, account).text },
		   next);
}

void page_sign_in(struct page_request *r, const char *account, page_rows_handler *next)
{
	sign_in(r, account, NULL, next);
}

static void add_links(struct page_request *r, const char *path, const char *text)
{
	html(r, "<section class=list>");
	html_link_row(r, path, ICON_CARD, text, NULL);
	html_link_row(r, "/messages", ICON_BELL, tr(r, "消息设置", "Messages"), NULL);
	if (r->has_renewals)
		html_link_row(r, "/renewal", ICON_CROWN, tr(r, "自动续费", "Automatic renewal"),
			      NULL);
	html(r, "</section>");
	html_button(r, "/sign-out", NULL, NULL, tr(r, "退出登录", "Sign out"));
}

/* The chain has no ONLINE, so nobody can register here. */
static void show_no_account(struct page_request *r)
{
	promises_add_welcome(r);
	html(r,
	     tr(r, "<section><p>手机号 %s 还没有会员账户。</p>",
		"<section><p>The number %s has no account.</p>"),
	     masked(r).text);
	html(r, "<p>%s</p></section>",
	     tr(r, "欢迎到任一门店办理会员。", "You can become a member in any of our stores."));
	add_links(r, "/proof", tr(r, "我已有会员卡", "I do have a card"));
	page_reply(r, tr(r, "欢迎", "Welcome"));
}

static void on_accounts(struct page_request *r, const PGresult *rows)
{
	if (!pg_null(rows, 0, ACCOUNTS_KNOWN))
		page_sign_in(r, pg_text(rows, 0, ACCOUNTS_KNOWN), go_home);
	else if (!pg_null(rows, 0, ACCOUNTS_UNPROVED))
		page_show_proof(r);
	else if (till_client_is_configured(r->d))
		page_redirect(r, "/register");
	else
		promises_load(r, show_no_account);
}

static void ask_for_number(struct page_request *r)
{
	promises_load(r, show_number);
}

void page_show_first(struct page_request *r)
{
	if (r->access == ACCESS_ACCOUNT && http_has_query(r->req, "watch"))
		page_watch_account(r);
	else if (r->access == ACCESS_ACCOUNT)
		code_block_fetch(r, page_show_account);
	else if (r->access == ACCESS_NUMBER)
		page_find_accounts(r, on_accounts);
	else
		wechat_sign_in(r, ask_for_number);
}

/* ---- the PIN or the digits ---- */

void page_show_proof(struct page_request *r)
{
	html(r, "<section><p>%s</p>",
	     tr(r,
		"为保护账户安全，请任选一种方式确认身份。如果此手机号有多个账户，将登录与之相符的那一个。",
		"To protect your account, enter one of these. If this number has several accounts, your entry "
		"chooses one."));
	html_begin_form(r, "/proof");
	html_field(r, "card_last4", tr(r, "会员卡号后四位", "The last four digits of your card"),
		   "", "inputmode=numeric pattern=[0-9]{4} maxlength=4 autocomplete=off");
	html_field(
		r, "pin", tr(r, "或支付密码", "Or your PIN"), "",
		"type=password inputmode=numeric pattern=[0-9]{4,12} maxlength=12 autocomplete=off");
	html_end_form(r, tr(r, "确认", "Continue"));
	html(r, "<a class=\"button minor\" href=/help>%s</a></section>",
	     tr(r, "忘记密码", "Forgot my PIN"));
	if (page_is_by_shell(r)) {
		html(r, "<section><p>%s</p>",
		     tr(r, "90 天内用短信验证码登录过的，也可以只凭验证码登录。",
			"If you have signed in by SMS within 90 days, a new code is enough."));
		add_sms_button(r);
		html(r, "</section>");
	}
	add_links(r, "/not-mine", tr(r, "这不是我的账户", "This is not my account"));
	r->frame.is_tinted = true;
	page_reply(r, tr(r, "确认身份", "Confirm that it is you"));
}

static void on_not_compared(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	page_fail(r, "HQ has not compared the PIN or the digits");
}

static const json_t *proved_item(const json_t *answer)
{
	const json_t *items = json_object_get(answer, "items");

	for (size_t i = 0; i < json_array_size(items); i++) {
		if (json_is_true(json_object_get(json_array_get(items, i), "is_proved")))
			return json_array_get(items, i);
	}
	return NULL;
}

static void on_wrong_proof_logged(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	page_set_error(
		r, 400,
		"卡号后四位或支付密码不正确。输错 5 次将锁定一天。卡已挂失的，请输入支付密码。",
		"These digits or this PIN fit no account of this number. Five mistakes lock it for a day. "
		"If your card is blocked, enter your PIN.");
	page_show_proof(r);
}

/* The guess was compared with each of the number's accounts. */
static void log_wrong_proof(struct page_request *r, const json_t *items)
{
	char hex[2 * ACCOUNT_ID_BYTES + 1], address[HTTP_ADDRESS_BYTES], *text;
	json_t *accounts = json_array(), *item;
	size_t i;

	json_array_foreach(items, i, item)
	{
		(void)json_array_append_new(accounts, json_string(account_hex(item, hex)));
	}
	text = provider_dump(accounts);
	page_query(r, log_wrong_proof_sql, 3,
		   (const char *const[]){ text, page_client_address(r, address), r->now },
		   on_wrong_proof_logged);
	free(text);
}

/* A proof also ends a "not my account" that the member has sent by mistake. A number's former owner must not
 * end the new owner's (MP7). */
static void on_compared(void *ctx, const struct http_result *result)
{
	json_t *answer = result->status == 200 ? json_loadb(result->body, result->len, 0, NULL) :
						 NULL;
	const json_t *item = proved_item(answer);
	char hex[2 * ACCOUNT_ID_BYTES + 1];
	struct page_request *r = ctx;

	if (answer == NULL) {
		page_query(r, "DELETE FROM crm.sign_in WHERE id = $1", 1,
			   (const char *const[]){ r->text }, on_not_compared);
	} else if (item == NULL) {
		log_wrong_proof(r, json_object_get(answer, "items"));
	} else if (!page_is_by_shell(r) &&
		   send_records_note_opt_out(contact_pair_hash(r->phone,
							       json_text(item, "account")),
					     "account", "lift") < 0) {
		page_fail(r, "the opt-out cannot be written");
	} else {
		sign_in(r, account_hex(item, hex), r->text, go_home);
	}
	json_decref(answer);
}

static void on_proof_begun(struct page_request *r, const PGresult *rows)
{
	if (pg_null(rows, 0, 0) && page_is_by_shell(r)) {
		page_set_error(r, 429, "输错次数过多。", "There were too many mistakes.");
		page_ask_for_sms(r);
		return;
	}
	if (pg_null(rows, 0, 0)) {
		page_set_error(
			r, 429, "输错次数过多，请一天后再试，或到门店咨询。",
			"There were too many mistakes. Try again in a day, or ask in a store.");
		page_show_proof(r);
		return;
	}
	snprintf(r->text, sizeof(r->text), "%s", pg_text(rows, 0, 0));
	hq_client_call(r->d, "POST", SEARCH_PATH, json_incref(r->kept), on_compared, r);
}

void page_check_proof(struct page_request *r)
{
	char last4[5], pin[PIN_MAX + 1];

	if (page_field(r, "card_last4", last4, sizeof(last4)) && page_is_digits(last4, 4, 4))
		r->kept = json_pack("{s:s, s:s}", "phone", r->phone, "card_last4", last4);
	else if (page_field(r, "pin", pin, sizeof(pin)) && page_is_digits(pin, PIN_MIN, PIN_MAX))
		r->kept = json_pack("{s:s, s:s}", "phone", r->phone, "pin", pin);
	sodium_memzero(pin, sizeof(pin));
	if (r->kept != NULL) {
		page_query(r, "SELECT crm.begin_proof($1, $2, $3)", 3,
			   (const char *const[]){ page_number_hash(r).text, r->now,
						  page_is_by_shell(r) ? "t" : "f" },
			   on_proof_begun);
		return;
	}
	page_set_error(r, 400, "请输入会员卡号的后四位数字，或 4 至 12 位的支付密码。",
		       "Enter your card's last four digits, or your PIN of 4 to 12 digits.");
	page_show_proof(r);
}

/* ---- not my account ---- */

void page_show_not_mine(struct page_request *r)
{
	html(r,
	     tr(r,
		"<section><p>手机号 %s 可能曾属于别人。确认后，我们不再向此号码发送对方账户的短信，并请客服更正记录。",
		"<section><p>The number %s may have been somebody else's. If you confirm, it gets no more SMS about "
		"their account, and our support corrects the record."),
	     masked(r).text);
	html(r, "<p>%s</p>",
	     tr(r, "之后您可以用此号码注册自己的账户。",
		"You can then use the number for an account of your own."));
	html_begin_form(r, "/not-mine");
	html_end_form(r, tr(r, "确认不是我的账户", "It is not my account"));
	html(r, "</section>");
	html_back(r);
	page_reply(r, tr(r, "这不是我的账户", "Not my account"));
}

/* The tickets come first, so that the member can repeat the request after a crash between the two. */
static void on_reported(struct page_request *r, const PGresult *rows)
{
	struct contact_hash pair;

	(void)rows;
	for (const char *rest = json_string_value(r->kept); *rest != '\0';
	     rest += strlen(pair.hex)) {
		snprintf(pair.hex, sizeof(pair.hex), "%s", rest);
		if (send_records_note_opt_out(pair, "account", "page") < 0) {
			page_fail(r, "the opt-out cannot be written");
			return;
		}
	}
	page_redirect_after_opt_outs(r, "/?saved");
}

static void on_accounts_to_disown(struct page_request *r, const PGresult *rows)
{
	r->kept = json_string(pg_text(rows, 0, ACCOUNTS_PAIRS));
	page_open_requests(
		r, pg_null(rows, 0, ACCOUNTS_UNPROVED) ? NULL : pg_text(rows, 0, ACCOUNTS_UNPROVED),
		"not_my_account", on_reported);
}

void page_disown(struct page_request *r)
{
	page_find_accounts(r, on_accounts_to_disown);
}
