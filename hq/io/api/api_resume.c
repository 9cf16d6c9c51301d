/* Admin API while the books are unverified: `books resume`, an operator's override that lets HQ go
 * on, and the answer to a command that is stored until then. Called by gate.c and by handlers. */
#include <stdlib.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/api/routes.h"
#include "hq/io/down/rules.h"
#include "hq/io/recovery/recovery_job.h"

struct resuming {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	enum recovery_override override;
	struct sqltext number, reason, first_rules;
};

static void on_resumed(struct book_op *op, int err, const char *message)
{
	struct resuming *x = op->ctx;

	if (err == 0) {
		book_reload(x->h->book); /* for the numbers that were skipped */
		x->h->recovery->override = x->override;
		x->h->recovery->n_changes++;
		recovery_job_wake();
		log_event(LOG_LEVEL_NOTICE, "books_resumed", "override=%d", (int)x->override);
		api_reply(x->req, 200,
			  json_pack("{s:s}", "state",
				    x->override == RECOVERY_OVERRIDE_GO_ON ? "going_on" :
									     "given_up"));
	} else {
		api_reply_failed(x->req, err, message);
	}
	sqltext_finish(&x->number);
	sqltext_finish(&x->reason);
	sqltext_finish(&x->first_rules);
	free(x);
}

static void resume(struct hqd *h, struct http_request *req, enum recovery_override override,
		   const char *reason)
{
	struct resuming *x = xmalloc(sizeof(*x));

	*x = (struct resuming){ .op = { .done = on_resumed, .ctx = x, .n_statements = 1 },
				.h = h,
				.req = req,
				.override = override };
	sqltext_addf(&x->number, "%d", (int) override);
	sqltext_add(&x->reason, reason);
	h->first_rules = rules_next_version(h) + RECOVERY_SKIPPED_RULES;
	sqltext_addf(&x->first_rules, "%llu", (unsigned long long)h->first_rules);
	x->op.statements[0] = (struct book_statement){
		.sql = "SELECT trib.resume($1::int4, $2, $3::int8)",
		.n_params = 3,
		.values = { x->number.data, x->reason.data, x->first_rules.data },
		.want_rows = 1,
	};
	book_submit(h->book, &x->op);
}

void api_resume_books(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *text, *reason;
	bool gives_up;
	size_t len;

	(void)m;
	text = http_body(req, &len);
	body_init(&b, text, len);
	gives_up = body_bool(&b.top, "give_up", BODY_OPTIONAL, false);
	reason = api_body_reason(&b);
	if (body_result(&b) != CODE_OK)
		api_reply_error(req, b.code, b.param, body_facts(&b));
	else if (h->recovery->state == RECOVERY_VERIFIED)
		api_refuse(req, HQ_ERROR_NOTHING_AWAITED);
	else
		resume(h, req, gives_up ? RECOVERY_OVERRIDE_GIVE_UP : RECOVERY_OVERRIDE_GO_ON,
		       reason);
	body_finish(&b);
}

void api_reply_stored(struct http_request *req, json_t *about, const char *zh, const char *en)
{
	json_t *message = json_pack(
		"{s:s+, s:s+}", "zh",
		"该操作已保存，但尚未生效：总部正在核实账目，核实后会立即执行。tribctl doctor 会说明在等什么。",
		zh, "en",
		"The command is stored, but not yet in force. HQ carries it out as soon as it knows that "
		"its books are up to date; tribctl doctor says what it waits for.",
		en);

	(void)json_object_update_new(about, json_pack("{s:s, s:o}", "state", "stored", "message",
						      message));
	api_reply(req, 202, about);
}
