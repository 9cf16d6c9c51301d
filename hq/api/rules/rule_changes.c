/* Admin API: proposes a list of changes of the rules (CG1). Called by gate.c.
 *
 *   parts joined ──> tried on the version in force ──> list stored ──> proposed
 *
 * The worker of proposals.h applies the list, also if it needs no approval. */
#include "common/io/xalloc.h"
#include "hq/api/gate.h"
#include "hq/api/rules/rules.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/down/rules_change.h"
#include "hq/api/rules/rule_changes.sql.h"

#define TRIES_MAX 6 /* at work; each has a thread, and up to five rule sets in memory */

static unsigned n_tries;

static json_t *preview_of(const struct rules_change_result *r)
{
	return json_pack("{s:I, s:O, s:O*, s:O*, s:I}", "change_count", (json_int_t)r->n_applied,
			 "rule_changes", r->first, "kept",
			 json_array_size(r->kept) > 0 ? r->kept : NULL, "warnings",
			 r->published.warnings, "base_version", (json_int_t)r->base_version);
}

static void on_list_stored(struct call *c, const PGresult *rows)
{
	(void)rows;
	api_propose_instead(c->req, &rule_change_proposals, call_text(c, "hash"),
			    json_incref(call_json(c, "preview")), call_text(c, "reason"));
}

static void propose(struct call *c, const struct rules_change_result *r)
{
	json_t *terms = preview_of(r);

	(void)json_object_set_new(terms, "source",
				  json_pack("{s:o}", "parts", api_base64(r->top.data, r->top.len)));
	call_set(c, "preview", terms);
	call_set_text(c, "hash", r->hash);
	call_set_text(c, "list", r->list);
	call_query(c, via_decisions, STATEMENT(store_list), on_list_stored);
}

static void on_tried(void *ctx, const struct rules_change_result *r)
{
	struct call *c = ctx;

	n_tries--;
	if (r->conflict != NULL)
		api_refuse_with_facts(c->req, HQ_ERROR_RULE_CHANGED, r->published.message,
				      json_pack("{s:O}", "conflict", r->conflict));
	else if (r->published.param != NULL)
		api_reply_rule_mistake(c->req, "changes", r->published.message);
	else if (r->published.err != 0)
		api_reply_failed(c->req, r->published.err, r->published.message);
	else if (r->n_applied == 0 || call_bool(c, "dry_run"))
		api_reply(c->req, 200, preview_of(r));
	else
		propose(c, r);
}

/* Takes list. */
static void try_list(struct call *c, char *list)
{
	if (n_tries == TRIES_MAX) {
		api_reply_failed(c->req, ERR_AGAIN, "too many changes are being tried");
	} else {
		n_tries++;
		rules_change(c->h,
			     &(struct rules_change_request){ .list = list,
							     .reason = call_text(c, "reason") },
			     on_tried, c);
	}
	free(list);
}

static void on_joined(struct call *c, const PGresult *rows)
{
	uint8_t *bytes;
	size_t len;

	if (pg_null(rows, 0, 0) || pg_bytes_dup(rows, 0, 0, &bytes, &len) < 0) {
		call_refuse(c, CODE_BAD_VALUE, "parts", "其中有尚未上传的部分",
			    "one of them has not been sent");
		return;
	}
	try_list(c, xcheck(strndup((const char *)bytes, len)));
	free(bytes);
}

void call_change_rules(struct call *c)
{
	uint8_t names[RULE_TOP_MAX_BYTES];
	size_t len = api_from_base64(call_json(c, "parts"), names, sizeof(names));

	if (!call_has(c, "changes") && !call_has(c, "parts")) {
		call_refuse(c, CODE_MISSING_FIELD, "changes", "请给出 changes 或 parts",
			    "give changes or parts");
	} else if (!call_has(c, "parts")) {
		try_list(c, xcheck(json_dumps(call_json(c, "changes"), JSON_COMPACT)));
	} else if (call_has(c, "changes") || len == 0) {
		call_refuse(c, CODE_BAD_VALUE, "parts",
			    "须为 base64 编码，且不能与 changes 同时给出",
			    "must be base64, in place of changes");
	} else {
		call_set_hex(c, "parts", names, len);
		call_query(c, via_decisions, STATEMENT(list_in_parts), on_joined);
	}
}
