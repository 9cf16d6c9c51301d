/* Somebody whose number has no account becomes a member. The store ONLINE opens the account, without a card. */
#include <sodium.h>
#include <string.h>

#include "common/core/cards.h"
#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/pin.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/online/till_client.h"
#include "crm/io/page/card/pass.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/profile/notice.h"
#include "crm/io/page/profile/profile.h"
#include "crm/io/page/benefits/promises.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/sign_in/stores.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/sign_in/sign_in.sql.h"

#define PIN_FIELD \
	"type=password required inputmode=numeric pattern=[0-9]{4,12} maxlength=12 autocomplete=new-password"

static bool may_register(const struct page_request *r)
{
	return r->access == ACCESS_NUMBER && till_client_is_configured(r->d);
}

/* A member who has given a store another number must not open a second account by mistake. */
static void add_other_ways(struct page_request *r)
{
	html(r, "<nav><a href=/help>%s</a></nav>",
	     tr(r, "已有会员卡，但留的是别的号码？", "Have a card with another number?"));
	html_button(r, "/sign-out", NULL, NULL, tr(r, "换一个手机号", "Use another number"));
}

static void show_form(struct page_request *r, const PGresult *stores)
{
	char phone[MEMBER_PHONE_MAX + 1];

	member_phone_mask(r->phone, phone);
	(void)stores_check_choice(r, stores);
	promises_add_welcome(r);
	html_begin_form(r, "/register");
	html(r, "<section class=\"list fields\">");
	html(r, "<p class=row><span>%s</span>%s</p>", tr(r, "手机号", "Number"), phone);
	stores_add_field(r, stores);
	profile_add_fields(r, r->kept);
	html_field(r, "pin", tr(r, "支付密码", "Choose a PIN"), "",
		   tr(r, PIN_FIELD " placeholder='4 至 12 位数字'",
		      PIN_FIELD " placeholder='4 to 12 digits'"));
	html_field(r, "pin_again", tr(r, "确认密码", "The PIN again"), "",
		   tr(r, PIN_FIELD " placeholder=再输入一次",
		      PIN_FIELD " placeholder='The same digits'"));
	promises_add_field(r);
	html(r, "</section>");
	pass_add_checkbox(r);
	html_consent_checkbox(r, false);
	html(r, "<small class=terms>%s</small>",
	     tr(r, "我们保存您的姓名、手机号和生日，用于管理会员账户。",
		"We keep your name, number and birthday to run your account."));
	html(r, "<small class=terms><a href=/privacy-notice>%s</a> · <a href=/terms>%s</a></small>",
	     tr(r, "《隐私政策》", "Privacy notice"), tr(r, "《会员卡章程》", "Terms of the card"));
	notice_add_field(r);
	html_end_form_in_bar(r, tr(r, "同意隐私政策并入会", "Accept privacy notice and join"));
	add_other_ways(r);
	page_reply(r, tr(r, "注册会员", "Registration"));
}

static void read_stores(struct page_request *r)
{
	stores_read_choices(r, show_form);
}

static void read_rules(struct page_request *r)
{
	offers_load(r, read_stores);
}

static void read_promises(struct page_request *r)
{
	promises_load(r, read_rules);
}

void page_show_registration(struct page_request *r)
{
	if (may_register(r))
		notice_load(r, read_promises);
	else
		page_redirect(r, "/");
}

/* An earlier owner of the number may have opted out. The member's own consent ends that (CR7). */
static void on_signed_in(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	if (page_has(r, "consent", "yes") && !page_lift_opt_outs(r, "marketing"))
		return;
	if (page_has(r, "pass", "yes"))
		pass_get_first(r);
	else
		page_redirect_after_opt_outs(r, "/");
}

static void refuse_second_account(struct page_request *r)
{
	page_refuse(
		r, 409, "此手机号今天已经注册过，请稍后重新登录。",
		"This number has already been registered today. Please sign in again in a moment.");
}

static void on_opened(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	const char *code = json_text(json_object_get(answer, "error"), "code");
	char why[256];
	uint8_t id[ACCOUNT_ID_BYTES];
	struct page_request *r = ctx;

	if (account_parse(json_text(answer, "account"), id) == 0) {
		FAULT_POINT("crm.page_after_opening");
		account_format(id, r->account);
		sodium_bin2hex(r->account_hex, sizeof(r->account_hex), id, sizeof(id));
		page_sign_in(r, r->account_hex, on_signed_in);
	} else if (strcmp(code, "key_reused") == 0) {
		refuse_second_account(r);
	} else {
		page_fail(r, hq_client_why(result, why, sizeof(why)));
	}
	json_decref(answer);
}

/* HQ learns of a new account only a moment later. So the key is the same for all of a number's attempts on a day, in
 * any browser, and a second attempt gets the account of the first. */
static void open_account(struct page_request *r)
{
	char pin[PIN_MAX + 1], attempt[64], store[STORE_CODE_MAX];
	json_t *member = json_copy(r->kept);

	(void)page_field(r, "pin", pin, sizeof(pin)); /* page_register() has checked it */
	(void)page_field(r, "store", store, sizeof(store));
	(void)json_object_set_new(member, "phone", json_string(r->phone));
	(void)json_object_set_new(member, "notice_version", json_integer(r->notice_version));
	if (page_has(r, "consent", "yes"))
		(void)json_object_set_new(member, "consent", html_consent(r));
	snprintf(attempt, sizeof(attempt), "%s %.10s", r->phone, r->now);
	page_call_store(r, "/v1/cards", contact_key_hash("registration", attempt).hex,
			json_pack("{s:o, s:s, s:s*}", "member", member, "pin", pin, "home_store",
				  store[0] != '\0' ? store : NULL),
			on_opened);
	sodium_memzero(pin, sizeof(pin));
}

static void on_claimed(struct page_request *r, const PGresult *rows)
{
	if (pg_bool(rows, 0, 0))
		open_account(r);
	else
		refuse_second_account(r);
}

/* MP7 ONLINE compares no PINs of two attempts. So a number's former owner could repeat the member's. */
static void claim_number(struct page_request *r)
{
	char day[sizeof("2027-01-31")];

	snprintf(day, sizeof(day), "%.10s", r->now);
	page_query(r, claim_registration_sql, 3,
		   (const char *const[]){ page_number_hash(r).text, day, r->shell_user },
		   on_claimed);
}

static void on_notice(struct page_request *r)
{
	if (r->error == NULL)
		claim_number(r);
	else
		page_show_registration(r);
}

static void on_referral_code(struct page_request *r)
{
	notice_load(r, on_notice);
}

static void on_stores(struct page_request *r, const PGresult *stores)
{
	if (stores_check_choice(r, stores))
		promises_read_field(r, on_referral_code);
	else
		page_show_registration(r);
}

static void on_accounts(struct page_request *r, const PGresult *rows)
{
	if (pg_null(rows, 0, ACCOUNTS_KNOWN) && pg_null(rows, 0, ACCOUNTS_UNPROVED))
		stores_read_choices(r, on_stores);
	else
		page_redirect(r, "/");
}

void page_register(struct page_request *r)
{
	char pin[PIN_MAX + 1];

	if (!page_field(r, "pin", pin, sizeof(pin)) || !page_is_digits(pin, PIN_MIN, PIN_MAX))
		page_set_error(r, 400, "支付密码须为 4 至 12 位数字。",
			       "The PIN must have 4 to 12 digits.");
	else if (pin_is_weak(pin))
		page_set_error(r, 400, "支付密码过于简单，不能是连续或重复的数字。",
			       "This PIN is too easy to guess. Choose no run or repeat of digits.");
	else if (!page_has(r, "pin_again", pin))
		page_set_error(r, 400, "两次输入的支付密码不一致。", "The two PINs differ.");
	sodium_memzero(pin, sizeof(pin));
	r->kept = profile_read_fields(r);
	if (r->error == NULL && profile_is_child(r->kept))
		page_set_error(
			r, 400, "不满 14 周岁须经监护人同意，请由父母或其他监护人到门店办理。",
			"Under 14, you need a guardian's consent. Please join in a store, with a parent or guardian.");
	if (r->error != NULL || !may_register(r))
		page_show_registration(r);
	else
		page_find_accounts(r, on_accounts);
}
