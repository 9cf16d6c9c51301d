/* Admin API: adds people, and takes their proposals and decisions. Called by api.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/api/api.h"
#include "hq/io/people/proposals.h"
#include "hq/io/people/users.h"

#define SUBJECT_MAX 64

/* ---- people ---- */

static void on_user_added(void *ctx, int err, const char *message, const char *token)
{
	struct api_call *c = ctx;

	if (err == ERR_EXISTS)
		api_reply_conflict(c->req, "user_exists", "已有同名用户。",
				   "There is a user of this name already.");
	else if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		api_reply(c->req, 201, json_pack("{s:s, s:s}", "name", c->text, "token", token));
	free(c);
}

void api_add_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *name;

	(void)m;
	api_open_body(req, &b);
	name = body_text(&b.top, "name", BODY_REQUIRED,
			 &(struct body_text){ 1, USER_NAME_MAX, BODY_ANY });
	if (name != NULL && strchr(name, ' ') != NULL)
		body_fail(&b.top, "name", CODE_BAD_VALUE, "must not have spaces");
	if (api_check_body(req, &b) && name != NULL) {
		struct api_call *c = api_call_create(h, req);

		snprintf(c->text, sizeof(c->text), "%s", name);
		users_add(h, name, on_user_added, c);
	}
	body_finish(&b);
}

/* Who asks. NULL: the administrator, who has been answered. */
static const char *person_of(struct http_request *req)
{
	const char *name = users_find(http_bearer(req));

	if (name == NULL)
		api_reply_forbidden(req, "forbidden",
				    "此操作须使用个人令牌，可用 tribctl user add 创建。",
				    "This needs a person's own token; tribctl user add makes one.");
	return name;
}

/* ---- proposing ---- */

/* Follows the kind's obstacle_sql. A request that comes again gets the proposal that it has made. */
static const char propose_sql[] =
	"), i AS (INSERT INTO trib.proposal (subject, action, kind, terms, reason, proposed_by)"
	" SELECT $1, $2, $3, $4::jsonb, $5, $6 FROM o, " SQL_DURABLY
	" WHERE o.code IS NULL ON CONFLICT DO NOTHING RETURNING *)"
	" SELECT o.code, (SELECT " API_PROPOSAL " FROM (SELECT * FROM i UNION ALL"
	" SELECT * FROM trib.proposal WHERE (subject, action, kind, terms, reason, proposed_by, state)"
	" = ($1, $2, $3, $4::jsonb, $5, $6, 'waiting')) p) FROM o";

static void on_proposed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;
	const struct proposal_obstacle *o = proposals_kind(c->text)->obstacles;
	struct http_request *req = c->req;

	free(c);
	if (!api_check_row(req, err, rows, message))
		return;
	while (o->code != NULL && strcmp(o->code, pg_text(rows, 0, 0)) != 0)
		o++;
	if (o->code != NULL)
		api_reply_conflict(req, o->code, o->zh, o->en);
	else if (pg_null(rows, 0, 1))
		api_reply_conflict(
			req, "already_proposed", "此事已有一项提议，请先批准或驳回。",
			"There is a proposal for this already: approve or reject that one first.");
	else
		api_reply(req, 201, json_loads(pg_text(rows, 0, 1), 0, NULL));
}

/* Read the subject, whose id is a number or a text. NULL: the body has an error. */
static const struct proposal_kind *read_subject(struct json_body *b, char ret_id[SUBJECT_MAX + 1])
{
	static const struct body_text word = { 1, SUBJECT_MAX, BODY_NAME };
	const struct proposal_kind *kind;
	const char *name, *id;
	struct body_scope s;

	if (!body_object(&b->top, "subject", BODY_REQUIRED, &s))
		return NULL;
	name = body_text(&s, "kind", BODY_REQUIRED, &word);
	kind = name != NULL ? proposals_kind(name) : NULL;
	if (kind == NULL)
		body_fail(&s, "kind", CODE_BAD_VALUE, "nothing of this kind can be proposed");
	if (json_is_integer(json_object_get(s.value, "id"))) {
		snprintf(ret_id, SUBJECT_MAX + 1, "%lld",
			 (long long)body_int(&s, "id", BODY_REQUIRED, 1, INT64_MAX, 0));
	} else {
		id = body_text(&s, "id", BODY_REQUIRED, &word);
		snprintf(ret_id, SUBJECT_MAX + 1, "%s", id != NULL ? id : "");
	}
	body_end(&s);
	return kind;
}

/* Read the action, and its terms as JSON, which the caller frees. NULL: the body has an error. */
static const char *read_action(struct json_body *b, const struct proposal_kind *kind,
			       char **ret_terms)
{
	json_t *terms;
	int i;

	(void)body_has(&b->top, "action");
	i = kind != NULL ? body_word(&b->top, "action", BODY_REQUIRED, kind->actions) : -1;
	if (i < 0)
		return NULL;
	terms = json_object();
	kind->read_terms(&b->top, kind->actions[i], terms);
	*ret_terms = json_dumps(terms, JSON_COMPACT);
	json_decref(terms);
	return kind->actions[i];
}

void api_propose(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *person = person_of(req), *action, *reason;
	char subject[SUBJECT_MAX + 1], *terms = NULL;
	const struct proposal_kind *kind;
	struct json_body b;

	(void)m;
	if (person == NULL)
		return;
	api_open_body(req, &b);
	kind = read_subject(&b, subject);
	action = read_action(&b, kind, &terms);
	reason = api_body_reason(&b);
	if (api_check_body(req, &b)) {
		struct api_call *c = api_call_create(h, req);
		struct sqltext sql = { 0 };

		snprintf(c->text, sizeof(c->text), "%s", kind->name);
		sqltext_add(&sql, "WITH o(code) AS (");
		sqltext_add(&sql, kind->obstacle_sql);
		sqltext_add(&sql, propose_sql);
		db_query(h->decisions, sql.data, 6,
			 (const char *const[]){ subject, action, kind->name, terms, reason,
						person },
			 on_proposed, c);
		sqltext_finish(&sql);
	}
	free(terms);
	body_finish(&b);
}

/* ---- deciding ---- */

static void on_shown(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (api_check_row(c->req, err, rows, message))
		api_reply(c->req, 200, json_loads(pg_text(rows, 0, 0), 0, NULL));
	free(c);
}

static void show(void *ctx)
{
	struct api_call *c = ctx;

	db_query(c->h->db, "SELECT " API_PROPOSAL " FROM trib.proposal p WHERE id = $1::int8", 1,
		 (const char *const[]){ c->text }, on_shown, c);
}

static struct api_call *call_for(struct hqd *h, struct http_request *req, const char *id)
{
	struct api_call *c = api_call_create(h, req);

	snprintf(c->text, sizeof(c->text), "%.18s", id);
	return c;
}

void api_show_proposal(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	if (api_check_id(req, m->arg[0]))
		show(call_for(h, req, m->arg[0]));
}

/* Whether it was decided now, and whether it is the person's own and waits. */
static const char decide_sql[] =
	"WITH u AS (UPDATE trib.proposal SET state = $2, decided_by = $3, decided_at = now(),"
	" decided_reason = $4 FROM " SQL_DURABLY " WHERE id = $1::int8 AND state = 'waiting'"
	" AND ($2 = 'rejected' OR proposed_by <> $3) RETURNING 1)"
	" SELECT EXISTS (SELECT FROM u), state = 'waiting' AND proposed_by = $3"
	" FROM trib.proposal WHERE id = $1::int8";

static void on_decided(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (!api_check_row(c->req, err, rows, message)) {
		proposals_resume(c->h); /* it may have been committed all the same */
	} else if (pg_bool(rows, 0, 0)) {
		proposals_await(c->h, show, c);
		return;
	} else if (pg_bool(rows, 0, 1)) {
		api_reply_forbidden(c->req, "own_proposal", "不能批准自己的提议，须由另一人批准。",
				    "You made this proposal: another person must approve it.");
	} else {
		api_reply_conflict(c->req, "already_decided", "该提议已有结论。",
				   "This proposal has been decided already.");
	}
	free(c);
}

static void decide(struct hqd *h, struct http_request *req, const char *id, const char *state)
{
	const char *person = person_of(req), *reason;
	struct json_body b;

	if (person == NULL || !api_check_id(req, id))
		return;
	api_open_body(req, &b);
	reason = body_has(&b.top, "reason") ? api_body_reason(&b) : NULL;
	if (api_check_body(req, &b))
		db_query(h->decisions, decide_sql, 4,
			 (const char *const[]){ id, state, person, reason }, on_decided,
			 call_for(h, req, id));
	body_finish(&b);
}

void api_approve(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	decide(h, req, m->arg[0], "approved");
}

void api_reject(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	decide(h, req, m->arg[0], "rejected");
}
