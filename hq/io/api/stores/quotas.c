/* Admin API: lists the quotas with their use, and changes them. Called by gate.c. */
#include "hq/io/api/stores/quotas.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/account.h"
#include "common/core/ledger/entry.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/quotas/quota_watch.h"
#include "hq/io/api/stores/quotas.sql.h"

static const char *text_of(const json_t *terms, const char *name)
{
	return json_string_value(json_object_get(terms, name));
}

void api_list_quotas(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "quota", "store", "user", "cursor", "limit", NULL };
	const char *unknown = http_query_unknown(req, names);
	const char *store = http_query(req, "store"), *user = http_query(req, "user");
	struct api_page page;

	(void)m;
	for (size_t i = 0; names[i] != NULL; i++) {
		const char *value = http_query(req, names[i]);

		if (value != NULL && !text_is_valid(value, USER_NAME_MAX)) {
			api_reply_error(req, CODE_BAD_VALUE, names[i], NULL);
			return;
		}
	}
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (store != NULL && user != NULL)
		api_reply_error(req, CODE_BAD_VALUE, "user",
				json_pack("{s:s}", "detail", "give a store or a user, not both"));
	else if (api_read_page(req, &page))
		db_query(api_reader(h, req), list_quotas_sql, 5,
			 (const char *const[]){ http_query(req, "quota"), store, user, page.cursor,
						page.limit },
			 api_reply_written, req);
}

/* ---- changing ---- */

struct change {
	struct http_request *req;
	json_t *terms; /* owned */
	void (*done)(struct http_request *req, const json_t *terms);
};

static void on_changed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *x = ctx;

	quota_watch_wake(api_caller(x->req)->h);
	if (api_check_row(x->req, err, rows, message)) {
		if (pg_null(rows, 0, SET_QUOTA_OBSTACLE))
			x->done(x->req, x->terms);
		else
			api_refuse_by_name(x->req, pg_text(rows, 0, SET_QUOTA_OBSTACLE));
	}
	json_decref(x->terms);
	free(x);
}

/* Takes terms. */
static void propose(struct http_request *req, json_t *terms, const char *reason)
{
	const char *quota = text_of(terms, "quota");
	struct sqltext subject = { 0 };

	sqltext_add(&subject, quota != NULL ? quota : "all");
	if (text_of(terms, "store") != NULL)
		sqltext_addf(&subject, " store %s", text_of(terms, "store"));
	else if (text_of(terms, "user") != NULL)
		sqltext_addf(&subject, " user %s", text_of(terms, "user"));
	else if (text_of(terms, "scope") != NULL)
		sqltext_addf(&subject, " %s", text_of(terms, "scope"));
	api_propose_instead(req, &quota_proposals, subject.data, terms, reason);
	sqltext_finish(&subject);
}

void api_change_quota(struct http_request *req, json_t *terms, const char *reason,
		      void (*done)(struct http_request *req, const json_t *terms))
{
	struct change *x;
	char *text;

	if (api_needs_approval(req)) {
		propose(req, terms, reason);
		return;
	}
	x = xmalloc(sizeof(*x));
	text = xcheck(json_dumps(terms, JSON_COMPACT));
	*x = (struct change){ req, terms, done };
	db_query(api_caller(req)->h->decisions, set_quota_sql, 2,
		 (const char *const[]){ text, reason }, on_changed, x);
	free(text);
}

/* Read a text into the terms, if the request has it. Returns whether it has. */
static bool read_text(struct body_scope *s, const char *name, size_t max, json_t *terms)
{
	const char *text =
		body_text(s, name, BODY_OPTIONAL, &(struct body_text){ 1, max, BODY_ANY });

	if (text != NULL)
		(void)json_object_set_new(terms, name, json_string(text));
	return text != NULL;
}

/* Read whose limit is to change. */
static void read_subject(struct body_scope *s, json_t *terms)
{
	static const char *const scopes[] = { "store", "user", NULL };
	int scope = body_word(s, "scope", BODY_OPTIONAL, scopes);
	bool has_store = read_text(s, "store", STORE_CODE_MAX, terms);
	bool has_user = read_text(s, "user", USER_NAME_MAX, terms);

	if ((scope >= 0) + has_store + has_user > 1)
		body_fail(s, has_user ? "user" : "store", CODE_BAD_VALUE,
			  "give only one of store, user and scope");
	else if (scope >= 0)
		(void)json_object_set_new(terms, "scope", json_string(scopes[scope]));
}

/* Read which quota is to change, to what, and for how long. */
static void read_limit(struct body_scope *s, json_t *terms)
{
	static const char *const words[] = { "none", "default", NULL };
	bool is_all = body_bool(s, "all", BODY_OPTIONAL, false);
	bool has_quota = read_text(s, "quota", 40, terms);
	bool has_until = read_text(s, "until", DATE_TEXT_BYTES, terms);
	json_t *limit = body_raw(s, "limit", BODY_REQUIRED);
	int32_t day;

	if (is_all == has_quota)
		body_fail(s, "quota", CODE_BAD_VALUE, "give either a quota or all");
	if (has_until && date_parse(text_of(terms, "until"), &day) < 0)
		body_fail(s, "until", CODE_BAD_VALUE, "must be a date such as 2027-01-31");
	if (!json_is_string(limit)) {
		(void)body_int(s, "limit", BODY_REQUIRED, 0, HELD_MAX, 0);
		if (is_all)
			body_fail(
				s, "limit", CODE_BAD_VALUE,
				"must be none or default for all quotas, since their units differ");
	} else if (body_word(s, "limit", BODY_REQUIRED, words) == 1 && has_until) {
		body_fail(s, "until", CODE_BAD_VALUE, "needs a limit that is a number or none");
	}
	(void)json_object_set(terms, "limit", limit);
}

static void reply_terms(struct http_request *req, const json_t *terms)
{
	api_reply(req, 200, json_deep_copy(terms));
}

void api_set_quota(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	json_t *terms = json_object();
	struct json_body b;
	const char *reason;

	(void)h;
	(void)m;
	api_open_body(req, &b);
	reason = api_body_reason(&b);
	read_subject(&b.top, terms);
	read_limit(&b.top, terms);
	if (api_check_body(req, &b))
		api_change_quota(req, terms, reason, reply_terms);
	else
		json_decref(terms);
	body_finish(&b);
}
