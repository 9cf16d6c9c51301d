#include "crm/io/page/profile/notice.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/member/privacy_notice.h"
#include "common/io/xalloc.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/profile/profile.h"
#include "crm/io/page/routes.h"
#include "crm/io/providers/provider.h"

#define NOTICE_SQL "SELECT book.privacy_notice()"

static struct html_number version_of(const struct page_request *r)
{
	struct html_number version;

	snprintf(version.text, sizeof(version.text), "%u", r->notice_version);
	return version;
}

static void on_loaded(struct page_request *r, const PGresult *rows)
{
	char shown[16];

	r->notice_version = privacy_notice_version(pg_text(rows, 0, 0));
	if (page_field(r, "notice", shown, sizeof(shown)) && shown[0] != '\0' &&
	    strcmp(shown, version_of(r).text) != 0)
		page_set_error(
			r, 409, "隐私政策刚刚更新，请阅读后重新提交。",
			"The privacy notice has just changed. Please read it, and try again.");
	r->after_notice(r);
}

void notice_load(struct page_request *r, page_handler *next)
{
	r->after_notice = next;
	page_query(r, NOTICE_SQL, 0, NULL, on_loaded);
}

void notice_add_field(struct page_request *r)
{
	html(r, "<input type=hidden name=notice value=\"%s\">", version_of(r).text);
}

static void show(struct page_request *r, const PGresult *rows)
{
	json_t *notice = privacy_notice_load(pg_text(rows, 0, 0));
	char *text = xstrdup(json_text(notice, tr(r, "zh", "en"))), *rest;

	r->notice_version = (uint32_t)page_int(notice, "version");
	html(r,
	     tr(r, "<section><p><small>%s · 第 %s 版 %s</small>",
		"<section><p><small>%s · Version %s %s</small>"),
	     r->d->chain_name, version_of(r).text, json_text(notice, "published_on"));
	for (char *line = strtok_r(text, "\r\n", &rest); line != NULL;
	     line = strtok_r(NULL, "\r\n", &rest)) {
		if (strncmp(line, "# ", 2) == 0)
			html(r, "</section><section><h2>%s</h2>", line + 2);
		else
			html(r, "<p>%s", line);
	}
	html(r, "</section>");
	if (r->access == ACCESS_ACCOUNT) {
		html_begin_form(r, "/privacy-notice");
		notice_add_field(r);
		html_end_form(r, tr(r, "我已阅读并同意", "I have read it, and agree"));
	}
	html_back(r);
	free(text);
	json_decref(notice);
	page_reply(r, tr(r, "隐私政策", "Privacy notice"));
}

void page_show_notice(struct page_request *r)
{
	page_query(r, NOTICE_SQL, 0, NULL, show);
}

static void on_accepted(struct page_request *r, json_t *answer)
{
	(void)answer;
	page_redirect(r, "/profile?saved");
}

static void accept_notice(struct page_request *r, json_t *answer)
{
	if (profile_is_child(json_object_get(answer, "member")))
		page_set_error(
			r, 400, "不满 14 周岁的会员须由监护人同意。请监护人联系我们。",
			"For a member under 14, a guardian must agree. Ask them to contact us.");
	if (r->error != NULL)
		page_show_notice(r);
	else
		page_call_member(r, "POST", "",
				 json_pack("{s:I}", "notice_version",
					   (json_int_t)r->notice_version),
				 on_accepted);
}

static void read_member(struct page_request *r)
{
	page_call_member(r, "GET", "", NULL, accept_notice);
}

void page_accept_notice(struct page_request *r)
{
	notice_load(r, read_member);
}
