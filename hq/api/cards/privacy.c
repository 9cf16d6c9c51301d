/* Shows and sets the privacy notice and the retention period. Called by gate.c. */
#include <string.h>

#include "common/io/member/privacy_notice.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/retention.h"
#include "hq/io/members/member_news.h"
#include "hq/io/streams.h"
#include "hq/api/cards/privacy.sql.h"

/* ---- the notice ---- */

static void on_notice(struct call *c, const PGresult *rows)
{
	call_reply(c, privacy_notice_load(pg_text(rows, 0, 0)));
}

void call_show_privacy_notice(struct call *c)
{
	call_query(c, via_reader, STATEMENT(privacy_notice), on_notice);
}

static void on_published(struct call *c, const PGresult *rows)
{
	(void)rows;
	member_news_send(c->h);
	call_set(c, "version", NULL);
	call_show_privacy_notice(c);
}

static bool check_text(struct call *c, const char *name)
{
	const char *text = call_text(c, name);

	if (text[strspn(text, " \t\r\n")] != '\0')
		return true;
	call_refuse(c, CODE_BAD_VALUE, name, "不能为空", "must not be empty");
	return false;
}

void call_publish_privacy_notice(struct call *c)
{
	if (check_text(c, "zh") && check_text(c, "en"))
		call_query(c, via_writer, STATEMENT(publish_notice), on_published);
}

/* ---- the retention period ---- */

void call_show_retention(struct call *c)
{
	call_set(c, "known", retention_describe(c->h));
	call_query_row(c, via_reader, STATEMENT(retention), call_reply_row);
}

static void count_idle(struct call *c, call_step *next)
{
	call_set_int(c, "counted_ms", streams_verified_ms(c->h));
	call_query_row(c, via_patient, STATEMENT(count_idle), next);
}

void call_preview_retention(struct call *c)
{
	count_idle(c, call_reply_row);
}

static void propose(struct call *c, const PGresult *rows)
{
	json_t *terms = json_loads(pg_text(rows, 0, 0), 0, NULL);

	(void)json_object_set(terms, "counted_ms", call_json(c, "counted_ms"));
	api_propose_instead(c->req, &retention_proposals, "chain", terms, call_text(c, "reason"));
}

/* The call that switches erasure off has no `years`, and needs no approval. */
void call_set_retention(struct call *c)
{
	if (call_has(c, "years") && api_needs_approval(c->req))
		count_idle(c, propose);
	else if (retention_set(c->h, call_int(c, "years")))
		call_show_retention(c);
	else
		api_refuse(c->req, HQ_ERROR_APPROVALS_NOT_SAVED);
}
