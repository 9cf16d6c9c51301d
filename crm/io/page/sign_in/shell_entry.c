/* The mini-programme's shell opens each page through /mini (MP1 to MP3).
 *
 *   /mini?code&to ───────────────> the payer's openid ──────────────────────────────────────────> `to`
 *   /mini?code&state&phone ──────> the payer's openid ──> the phone number ──> a session ───────> /
 *   /mini?code&state&error ──────> the payer's openid ──> the doctor learns of the error ───────> /?sms&failed
 *
 * The response is always a redirect, so no code stays in the address. */
#include <sodium.h>
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/mini_programme/mini_programme.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/common/shell.h"
#include "crm/io/page/profile/wechat.h"
#include "crm/io/page/routes.h"

#define WORD_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-"
#define VALUE_MAX 256
#define KNOWN_PAYER_WAIT_MS 1000

static struct contact_hash state_of(const struct page_request *r)
{
	return contact_key_hash("shell", r->cookie);
}

void page_offer_shell_sign_in(struct page_request *r)
{
	bool is_first = strcmp(http_method(r->req), "GET") == 0 && !http_has_query(r->req, "sms");

	if (!shell_is_usable(r))
		return;
	if (http_has_query(r->req, "failed")) {
		page_set_error(r, 200, "未能获取您的手机号，请用短信验证码登录。",
			       "We could not get your number. Please sign in by SMS.");
		return;
	}
	shell_add_button(r, "sign-in", json_pack("{s:s}", "state", state_of(r).hex),
			 is_first ? "/?sms" : NULL,
			 tr(r, "手机号快捷登录", "Sign in with one tap"));
	html(r, "<p><small>%s</small></p>", tr(r, "或使用短信验证码：", "Or with a code by SMS:"));
}

/* An argument of the query; NULL if it is missing, empty, too long, or has other than these characters. */
static const char *argument(const struct page_request *r, const char *name, const char *characters)
{
	const char *value = http_query(r->req, name);
	size_t len = value != NULL ? strspn(value, characters) : 0;

	return len > 0 && len <= VALUE_MAX && value[len] == '\0' ? value : NULL;
}

static const char *code_of(const struct page_request *r, const char *name)
{
	return argument(r, name, WORD_CHARACTERS "+/=.");
}

/* MP2 Otherwise a link could sign a victim in with an attacker's number. */
static bool has_own_state(const struct page_request *r)
{
	const char *state = argument(r, "state", WORD_CHARACTERS);
	struct contact_hash own = state_of(r);

	return state != NULL && strlen(state) == strlen(own.hex) &&
	       sodium_memcmp(state, own.hex, strlen(own.hex)) == 0;
}

/* With "//", `to` could name another site. */
static void leave(struct page_request *r)
{
	const char *to = argument(r, "to", WORD_CHARACTERS "/?&=");

	if (http_has_query(r->req, "state"))
		page_redirect(r, "/?sms&failed");
	else
		page_redirect(r, to != NULL && to[0] == '/' && to[1] != '/' ? to : "/");
}

/* MP3 A foreign number may have the digits of a mainland one, so its country counts too. */
static bool read_number(const json_t *info, char ret[MEMBER_PHONE_MAX + 1])
{
	const json_t *country = json_object_get(info, "countryCode");

	return (json_integer_value(country) == 86 ||
		strcmp(json_text(info, "countryCode"), "86") == 0) &&
	       strcmp(json_text(json_object_get(info, "watermark"), "appid"),
		      mini_programme_setting("key_id")) == 0 &&
	       member_phone_parse(json_text(info, "purePhoneNumber"), ret) == 0 &&
	       recipient_is_mainland_mobile(ret);
}

static void on_phone(void *ctx, struct provider_response response, const json_t *answer)
{
	struct page_request *r = ctx;

	(void)response;
	if (!r->d->workers.is_stopped &&
	    read_number(json_object_get(answer, "phone_info"), r->phone))
		page_open_session(r, wechat_openid_hash(r->payer).text);
	else
		leave(r);
}

/* With the openid, WeChat also checks that both codes are of one user. */
static void on_login(void *ctx, struct provider_response response, const json_t *answer)
{
	struct page_request *r = ctx;
	const char *phone = code_of(r, "phone"), *error = argument(r, "error", "0123456789");

	(void)response;
	if (!shell_keep_payer(r, json_text(answer, "openid")) || !has_own_state(r) ||
	    r->d->workers.is_stopped) {
		leave(r);
	} else if (phone != NULL) {
		mini_programme_call(r->d, MINI_PROGRAMME_PHONE,
				    json_pack("{s:s, s:s}", "code", phone, "openid", r->payer),
				    on_phone, r);
	} else {
		if (error != NULL && strlen(error) < 10)
			mini_programme_note_phone_error(error);
		leave(r);
	}
}

/* A browser that has its payer must not wait long for WeChat, because its member may stand at a till. */
void page_enter_from_shell(struct page_request *r)
{
	bool is_needed = r->payer[0] == '\0' || http_has_query(r->req, "state");

	if (shell_is_usable(r) && code_of(r, "code") != NULL && page_admit_wechat_call(r))
		mini_programme_log_in(r->d, code_of(r, "code"),
				      is_needed ? MINI_PROGRAMME_WAIT_MS : KNOWN_PAYER_WAIT_MS,
				      on_login, r);
	else
		leave(r);
}
