/* What staff do for one member on the reception page: reveal the number, write a note, and lift the flag. */
#include <string.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/time_zone.h"
#include "crm/io/hq_client.h"
#include "crm/io/note_key.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/reception/reception.h"
#include "crm/io/providers/provider.h"
#include "crm/io/page/reception/reception_members.sql.h"

/* Run a statement whose parameters are the store, the member whom the request names, the time, and `n_more` of the
 * device, a note, its due date and its digest. The request's `account_hex` keeps that member; the statement must
 * check it. */
static void query_member(struct page_request *r, const char *sql, int n_more,
			 const struct page_text *note, const char *due_on, page_rows_handler *next)
{
	const char *named = http_query(r->req, "member");

	if (strcmp(http_method(r->req), "POST") == 0)
		(void)page_field(r, "member", r->account_hex, sizeof(r->account_hex));
	else if (named != NULL && named[strspn(named, "0123456789abcdef")] == '\0')
		snprintf(r->account_hex, sizeof(r->account_hex), "%s", named);
	page_query(r, sql, 3 + n_more,
		   (const char *const[]){ reception_get(r, "store"), r->account_hex, r->now,
					  reception_get(r, "who"),
					  note != NULL ? note->sealed : NULL, due_on,
					  note != NULL ? note->digest.text : NULL },
		   next);
}

/* False: the request has ended. */
static bool check_member(struct page_request *r, const PGresult *rows)
{
	if (PQntuples(rows) > 0)
		return true;
	page_set_error(r, 404, "本店没有该会员的预约、回访或工单。",
		       "This store has no appointment, follow-up or ticket of this member.");
	reception_reply(r, tr(r, "未能完成", "That did not work"));
	return false;
}

static void show_member(struct page_request *r, json_t *page)
{
	json_t *items = json_object_get(page, "items"), *member = json_array_get(items, 0);

	html(r, "<section>");
	reception_add_member(r, member);
	if (r->text[0] != '\0')
		html(r, "<p><a href=\"tel:%s\"><strong>%s</strong></a></p>", r->text, r->text);
	else
		html_button(r, "/reception/reveal", "member", r->account_hex,
			    tr(r, "查看手机号（将被记录）", "Show the number (this is logged)"));
	if (json_is_true(json_object_get(member, "has_flag")))
		html_button(r, "/reception/lift", "member", r->account_hex,
			    tr(r, "解除爽约标记", "Lift the no-show flag"));
	html(r, "</section><section>");
	html_begin_form(r, "/reception/note");
	html(r, "<input type=hidden name=member value=\"%s\">", r->account_hex);
	html_field(r, "text",
		   tr(r, "回访记录（会员导出资料时可以看到）", "Note (the member's export has it)"),
		   "", "required maxlength=500 autocomplete=off");
	html_field(r, "due_on", tr(r, "下次回访日期（选填）", "Call again on (optional)"), "",
		   "type=date");
	html_end_form(r, tr(r, "保存", "Save the note"));
	html(r, "</section>");
	for (size_t i = 1; i < json_array_size(items); i++) {
		const json_t *note = json_array_get(items, i);

		html(r, "<section><p>%s<small>%s %s</small></section>", json_text(note, "text"),
		     json_text(note, "day"), json_text(note, "by"));
	}
	reception_reply(r, tr(r, "会员", "Member"));
}

static void on_member(struct page_request *r, const PGresult *rows)
{
	if (check_member(r, rows))
		reception_add_names(r, rows, show_member);
}

void reception_show_member(struct page_request *r)
{
	query_member(r, member_sql, 0, NULL, NULL, on_member);
}

static void on_revealed(void *ctx, const struct http_result *result)
{
	json_t *answer = json_loadb(result->body, result->len, 0, NULL);
	struct page_request *r = ctx;

	snprintf(r->text, sizeof(r->text), "%s", json_text(answer, "phone"));
	if (strcmp(json_text(json_object_get(answer, "error"), "code"), "quota_exceeded") == 0)
		page_set_error(r, 429, "本店今天查看手机号的次数已用完，请联系总部。",
			       "This store has used up today's quota of phone numbers. Call HQ.");
	else if (result->status != 200)
		page_set_error(r, 503, "总部暂时连不上，请稍后再试。",
			       "HQ does not answer. Try again later.");
	else if (r->text[0] == '\0')
		page_set_error(r, 404, "该会员没有登记手机号。",
			       "This member has no phone number.");
	json_decref(answer);
	if (r->d->workers.is_stopped)
		page_fail(r, "trib-crm is stopping");
	else
		reception_show_member(r);
}

static void on_account(struct page_request *r, const PGresult *rows)
{
	char path[80];

	if (!check_member(r, rows))
		return;
	snprintf(path, sizeof(path), "/v1/crm/members/%s/reveal", pg_text(rows, 0, 0));
	hq_client_call(r->d, "POST", path,
		       json_pack("{s:s, s:s+}", "store", reception_get(r, "store"), "reason",
				 "门店前台 Reception ", reception_get(r, "who")),
		       on_revealed, r);
}

void reception_reveal(struct page_request *r)
{
	query_member(r, account_sql, 0, NULL, NULL, on_account);
}

static void on_saved(struct page_request *r, const PGresult *rows)
{
	char path[80];

	if (!check_member(r, rows))
		return;
	snprintf(path, sizeof(path), "/reception/member?saved&member=%s", r->account_hex);
	if (pg_bool(rows, 0, 0)) {
		page_redirect(r, path);
		return;
	}
	page_set_error(r, 409, "不能再为该会员添加回访记录。",
		       "No further note can be written about this member.");
	reception_show_member(r);
}

void reception_add_note(struct page_request *r)
{
	char due_on[DATE_TEXT_BYTES];
	struct page_text note;
	int32_t day;

	if (!page_read_text(r, true, &note) || !page_field(r, "due_on", due_on, sizeof(due_on)) ||
	    (due_on[0] != '\0' &&
	     (date_parse(due_on, &day) < 0 || day < time_zone_day(crm_wall_ms())))) {
		page_set_error(
			r, 400, "请填写不超过 500 字的内容；回访日期不能早于今天。",
			"Write a note of at most 500 characters. Its date must be today or later.");
		reception_show_member(r);
		return;
	}
	query_member(r, add_note_sql, 4, &note, due_on[0] != '\0' ? due_on : NULL, on_saved);
}

void reception_lift_flag(struct page_request *r)
{
	query_member(r, lift_flag_sql, 1, NULL, NULL, on_saved);
}
