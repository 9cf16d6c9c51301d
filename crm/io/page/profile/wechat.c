/*   GET / ──> WeChat ──> GET /?code&state ──> the openid's link ──> HQ's record ──> a session
 *
 * The cookie `wechat` says that the browser has just been sent to WeChat. */
#include "crm/io/page/profile/wechat.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/messages/channels.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/profile/profile.h"
#include "crm/io/page/profile/wechat.sql.h"

/* Case counts in an openid, but not in page_hash(). */
struct page_hash wechat_openid_hash(const char *openid)
{
	char hex[2 * PAGE_OPENID_MAX + 1];

	return page_hash("openid", sodium_bin2hex(hex, sizeof(hex), (const uint8_t *)openid,
						  strnlen(openid, PAGE_OPENID_MAX)));
}

/* ---- signing in; `kept` is the openid ---- */

static void give_up(struct page_request *r)
{
	json_decref(r->kept);
	r->kept = NULL;
	r->account[0] = r->account_hex[0] = '\0';
	r->after_steps(r);
}

static void on_session_opened(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	page_redirect(r, "/");
}

/* The database has no phone number (CR6). The record also shows whether support has removed the openid. */
static void on_member(struct page_request *r, json_t *answer)
{
	char address[HTTP_ADDRESS_BYTES];
	const json_t *record = json_object_get(answer, "member");

	if (!json_equal(json_object_get(record, "wechat"), r->kept) ||
	    member_phone_parse(json_text(record, "phone"), r->phone) < 0) {
		give_up(r);
		return;
	}
	page_set_session_cookie(r);
	page_query(r, open_linked_session_sql, 6,
		   (const char *const[]){ r->text, page_session_hash(r).text,
					  page_number_hash(r).text, r->now,
					  page_client_address(r, address),
					  page_account_mac(r, r->account_hex).text },
		   on_session_opened);
}

static void on_link_found(struct page_request *r, const PGresult *rows)
{
	uint8_t id[ACCOUNT_ID_BYTES];

	if (PQntuples(rows) == 0 || pg_uuid(rows, 0, FIND_LINK_ACCOUNT, id) < 0) {
		give_up(r);
		return;
	}
	account_format(id, r->account);
	sodium_bin2hex(r->account_hex, sizeof(r->account_hex), id, sizeof(id));
	snprintf(r->text, sizeof(r->text), "%s", pg_text(rows, 0, FIND_LINK_ID));
	page_call_member(r, "GET", "", NULL, on_member);
}

static void on_openid(struct page_request *r, json_t *answer)
{
	const char *openid = json_text(answer, "openid");

	if (openid[0] == '\0') {
		give_up(r);
		return;
	}
	r->kept = json_string(openid);
	page_query(r, find_link_sql, 2,
		   (const char *const[]){ wechat_openid_hash(openid).text, r->now }, on_link_found);
}

/* If the official account lacks the page's domain, WeChat shows an error and does not return. A first link shows that
 * it has the domain. */
static void on_any_link(struct page_request *r, const PGresult *rows)
{
	char *url = PQntuples(rows) > 0 ? profile_wechat_url(r, "") : NULL;

	if (url == NULL) {
		give_up(r);
		return;
	}
	http_reply_header(r->req, "Set-Cookie",
			  "wechat=tried; Path=/; Max-Age=300; HttpOnly; SameSite=Lax");
	page_redirect(r, url);
	free(url);
}

void wechat_sign_in(struct page_request *r, page_handler *by_sms)
{
	bool is_back = http_has_query(r->req, "state");

	r->after_steps = by_sms;
	if (is_back && page_admit_wechat_call(r))
		profile_read_openid(r, on_openid);
	else if (is_back || !page_is_in_wechat(r) || http_has_query(r->req, "sms") ||
		 http_cookie(r->req, "wechat") != NULL)
		by_sms(r);
	else
		page_query(
			r,
			"SELECT FROM crm.sign_in WHERE stamp IS NOT NULL ORDER BY account LIMIT 1",
			0, NULL, on_any_link);
}

void wechat_redirect_home(struct page_request *r)
{
	bool is_form = strcmp(http_method(r->req), "POST") == 0;

	page_redirect(r, is_form && page_is_in_wechat(r) ? "/?sms" : "/");
}

void wechat_refuse_session(struct page_request *r)
{
	page_refuse(r, 403, "您是通过微信登录的。请先退出，再用短信验证码登录。",
		    "You have signed in by WeChat. For this, sign out, and sign in by SMS.");
}

/* ---- linking ---- */

static void on_linked(struct page_request *r, const PGresult *rows)
{
	(void)rows;
	r->after_steps(r);
}

void wechat_link(struct page_request *r, const char *openid, page_handler *next)
{
	r->after_steps = next;
	page_query(r, "SELECT crm.link_wechat($1, $2, $3)", 3,
		   (const char *const[]){
			   page_session_hash(r).text,
			   openid[0] != '\0' ? wechat_openid_hash(openid).text : NULL, r->now },
		   on_linked);
}

void wechat_add_offer(struct page_request *r)
{
	char *url = page_is_in_wechat(r) && !r->has_wechat_link ? profile_wechat_url(r, "wechat") :
								  NULL;

	if (url == NULL)
		return;
	html(r, "<section class=list>");
	html_link_row(
		r, url, ICON_CHAT,
		tr(r, "绑定微信，以后免验证码登录", "Link WeChat, and sign in without an SMS"), "");
	html(r, "</section>");
	free(url);
}
