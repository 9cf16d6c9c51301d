/* Admin API while the books are unverified: the two calls that let HQ go on, and the answer to a
 * command that is stored until then. Called by gate.c and by handlers. */
#include "common/io/log.h"
#include "hq/api/routes.h"
#include "hq/io/down/rules.h"
#include "hq/io/recovery/recovery_job.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/api/api_resume.sql.h"

static void on_resumed(struct call *c, const PGresult *rows)
{
	(void)rows;
	book_reload(c->h->book); /* for the numbers that were skipped */
	c->h->recovery->override = (enum recovery_override)call_int(c, "override");
	c->h->recovery->is_resumed_early = !call_bool(c, "give_up");
	c->h->recovery->n_changes++;
	recovery_job_wake();
	log_event(LOG_LEVEL_NOTICE, "books_resumed", "override=%d", (int)call_int(c, "override"));
	call_reply(c,
		   json_pack("{s:s}", "state", call_bool(c, "give_up") ? "given_up" : "going_on"));
}

void call_resume_books(struct call *c)
{
	if (c->h->recovery->state == RECOVERY_VERIFIED &&
	    !(call_bool(c, "give_up") && recovery_may_lack_grants(c->h->recovery))) {
		api_refuse(c->req, HQ_ERROR_NOTHING_AWAITED);
		return;
	}
	c->h->first_rules = rules_next_version(c->h) + RECOVERY_SKIPPED_RULES;
	call_set_int(c, "first_rules", (int64_t)c->h->first_rules);
	call_set_int(c, "override",
		     call_bool(c, "give_up") ? RECOVERY_OVERRIDE_GIVE_UP : RECOVERY_OVERRIDE_GO_ON);
	call_query(c, via_writer, STATEMENT(resume_books), on_resumed);
}

void call_confirm_restart(struct call *c)
{
	if (!recovery_confirm_restart(c->h->recovery, relays_count_awaited(c->h))) {
		api_refuse(c->req, streams_may_decide(c->h) ? HQ_ERROR_NOTHING_AWAITED :
							      HQ_ERROR_WAITS_FOR_OTHER_REASON);
		return;
	}
	recovery_job_wake();
	call_reply(c, json_pack("{s:s}", "state", "going_on"));
}

void api_reply_stored(struct http_request *req, json_t *about, const char *zh, const char *en)
{
	json_t *message = json_pack(
		"{s:s+, s:s+}", "zh",
		"该操作已保存，但尚未生效：总部正在核实账目，核实后会立即执行。“设置 › 诊断”或 tribctl doctor 会说明在等什么。",
		zh, "en",
		"The command is stored, but not yet in force. HQ carries it out as soon as it knows that "
		"its books are up to date; Settings › Diagnostics or tribctl doctor says what it waits for.",
		en);

	(void)json_object_update_new(about, json_pack("{s:s, s:o}", "state", "stored", "message",
						      message));
	api_reply(req, 202, about);
}
