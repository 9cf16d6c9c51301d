/* The member switches messages off, and on again (CR7). Switching off needs only the code, and works without HQ. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/profile/profile.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/profile/messages.sql.h"

static void add_class(struct page_request *r, const char *class, bool is_on)
{
	bool is_marketing = strcmp(class, "marketing") == 0;

	html(r, "<section><h2>%s<small>%s</small></h2>",
	     is_marketing ? tr(r, "优惠信息", "Offers") :
			    tr(r, "交易通知和到期提醒", "Receipts and reminders"),
	     is_on ? tr(r, "当前：接收", "On") : tr(r, "当前：不接收", "Off"));
	if (is_on) {
		html_button(r, "/messages", "off", class,
			    is_marketing ?
				    tr(r, "不再接收优惠信息", "Stop offers") :
				    tr(r, "不再接收通知和提醒", "Stop receipts and reminders"));
	} else if (r->access == ACCESS_ACCOUNT) {
		html_begin_form(r, "/messages");
		html(r, "<input type=hidden name=on value=\"%s\">", class);
		if (is_marketing)
			html_consent_checkbox(r, true);
		html_end_form(r, is_marketing ?
					 tr(r, "接收优惠信息", "Send me offers") :
					 tr(r, "接收通知和提醒", "Send me receipts and reminders"));
	}
	html(r, "</section>");
}

/* r->now is UTC, which is close enough for the last day of a consent. */
static bool has_consent(const struct page_request *r)
{
	const json_t *consent = json_object_get(r->kept, "consent");
	const char *until = json_text(consent, "until");

	return consent != NULL && (until[0] == '\0' || strncmp(until, r->now, strlen(until)) >= 0);
}

/* Without the member's record, the page shows only what the number has done. */
static void on_opt_outs(struct page_request *r, const PGresult *rows)
{
	add_class(r, "marketing",
		  !pg_bool(rows, 0, OPT_OUTS_MARKETING) && (r->kept == NULL || has_consent(r)));
	add_class(r, "service", !pg_bool(rows, 0, OPT_OUTS_SERVICE));
	html(r, "<p><small>%s</small></p>",
	     tr(r, "补卡、修改密码和更换手机号的安全通知不能关闭。",
		"Notices of a new card, PIN or phone number protect your account, and are always sent."));
	html_back(r);
	page_reply(r, tr(r, "消息设置", "Messages"));
}

/* `answer` is HQ's about the member, or NULL. */
static void read_opt_outs(struct page_request *r, const json_t *answer)
{
	const char *mail = json_text(r->kept, "email");
	char *former = provider_dump(recipient_former_hashes(answer));

	page_query(r, opt_outs_sql, 4,
		   (const char *const[]){
			   answer != NULL ? r->account_hex : NULL, page_number_hash(r).text,
			   mail[0] != '\0' ? page_hash("contact", mail).text : NULL, former },
		   on_opt_outs);
	free(former);
}

static void on_member(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	struct page_request *r = ctx;

	r->kept = json_incref(json_object_get(answer, "member"));
	read_opt_outs(r, answer);
	json_decref(answer);
}

void page_show_messages(struct page_request *r)
{
	char path[64];

	snprintf(path, sizeof(path), "/v1/crm/members/%s", r->account);
	if (r->access == ACCESS_ACCOUNT)
		hq_client_call(r->d, "GET", path, NULL, on_member, r);
	else
		read_opt_outs(r, NULL);
}

/* A link in a mail has switched the class off for the mail address too. */
static void lift(struct page_request *r, json_t *answer)
{
	const char *class = page_has(r, "on", "marketing") ? "marketing" : "service",
		   *mail = json_text(json_object_get(answer, "member"), "email");

	if (page_lift_opt_outs(r, class) &&
	    (mail[0] == '\0' || page_note_opt_out(r, mail, class, true)))
		page_redirect_after_opt_outs(r, "/messages?saved");
}

static void give_consent(struct page_request *r, json_t *answer)
{
	if (!profile_is_child(json_object_get(answer, "member"))) {
		page_call_member(r, "POST", "", json_pack("{s:o}", "consent", html_consent(r)),
				 lift);
		return;
	}
	page_set_error(r, 400, "我们不向不满 14 周岁的会员发送优惠信息。",
		       "We send no offers to members under 14.");
	page_show_messages(r);
}

void page_switch_messages(struct page_request *r)
{
	if (page_has(r, "off", "marketing") || page_has(r, "off", "service")) {
		if (page_note_opt_out(r, r->phone,
				      page_has(r, "off", "service") ? "service" : "marketing",
				      false))
			page_redirect_after_opt_outs(r, "/messages?saved");
	} else if (r->access != ACCESS_ACCOUNT) {
		page_redirect(r, "/");
	} else if (page_has(r, "on", "service")) {
		page_call_member(r, "GET", "", NULL, lift);
	} else if (page_has(r, "on", "marketing") && page_has(r, "consent", "yes")) {
		page_call_member(r, "GET", "", NULL, give_consent);
	} else {
		page_set_error(r, 400, "如需接收优惠信息，请先勾选同意。",
			       "To get offers, tick the checkbox first.");
		page_show_messages(r);
	}
}
