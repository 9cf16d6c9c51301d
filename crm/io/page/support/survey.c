/* A member rates a sale that a campaign has asked about. */
#include "crm/io/page/common/html.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/support/survey.sql.h"

static void add_scores(struct page_request *r)
{
	static const char *const scores[][3] = {
		{ "5", "非常满意", "Very satisfied" },
		{ "4", "满意", "Satisfied" },
		{ "3", "一般", "Neither" },
		{ "2", "不满意", "Dissatisfied" },
		{ "1", "非常不满意", "Very dissatisfied" },
	};

	html(r, "<fieldset><legend>%s</legend>",
	     tr(r, "您对这次消费满意吗？", "How satisfied were you?"));
	for (size_t i = 0; i < sizeof(scores) / sizeof(scores[0]); i++)
		html(r,
		     "<label class=choice><input type=radio name=score value=%s required>%s %s</label>",
		     scores[i][0], scores[i][0], tr(r, scores[i][1], scores[i][2]));
	html(r, "</fieldset>");
}

static void on_survey(struct page_request *r, const PGresult *rows)
{
	char typed[NOTE_MAX_BYTES + 1];

	if (PQntuples(rows) == 0) {
		page_refuse_unknown(r);
		return;
	}
	r->kept = json_loads(pg_text(rows, 0, NEWEST_STORE_NAMES), 0, NULL);
	html(r, "<section><h2>%s<small>%s</small></h2>", html_name(r, r->kept, ""),
	     pg_text(rows, 0, NEWEST_SOLD_AT));
	html_begin_form(r, "/survey");
	html(r, "<input type=hidden name=sale value=\"%s\">", pg_text(rows, 0, NEWEST_SALE));
	add_scores(r);
	(void)page_field(r, "text", typed, sizeof(typed));
	html_text_area(r, tr(r, "想对我们说的话（选填）", "Comment (optional)"), typed, false);
	html_end_form(r, tr(r, "提交", "Send"));
	html(r, "</section>");
	page_reply(r, tr(r, "消费评价", "Rate your visit"));
}

void page_show_survey(struct page_request *r)
{
	page_query(r, newest_sql, 2, (const char *const[]){ r->account_hex, r->now }, on_survey);
}

static void on_answered(struct page_request *r, const PGresult *rows)
{
	if (pg_bool(rows, 0, 0))
		page_redirect(r, "/?saved");
	else
		page_refuse_unknown(r);
}

void page_answer_survey(struct page_request *r)
{
	char sale[40], score[2];
	struct page_text text;

	(void)page_field(r, "sale", sale, sizeof(sale)); /* "" is no sale */
	if (!page_field(r, "score", score, sizeof(score)) || score[0] < '1' || score[0] > '5')
		page_set_error(r, 400, "请选择 1 至 5 分。", "Choose a score from 1 to 5.");
	if (r->error != NULL || !page_read_text(r, false, &text))
		page_show_survey(r);
	else
		page_query(r, answer_sql, 6,
			   (const char *const[]){ r->account_hex, sale, score,
						  text.plain[0] != '\0' ? text.sealed : NULL,
						  text.digest.text, r->now },
			   on_answered);
}
