/* Admin API: lets users make, list, approve and reject proposals. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/api/gate.h"
#include "hq/io/approvals/proposals.h"
#include "hq/io/api/admin/proposals.sql.h"

#define SUBJECT_MAX 64

/* False: it is the administrator, who has been answered. */
static bool check_user(struct http_request *req)
{
	if (api_caller(req)->kind == CALLER_USER)
		return true;
	api_refuse(req, HQ_ERROR_NEEDS_USER_TOKEN);
	return false;
}

/* ---- showing ---- */

/* Whether the query found a proposal of a kind that the caller has the rights for. Else it is answered. */
static bool check_kind(struct http_request *req, int err, const PGresult *rows, const char *message)
{
	const struct proposal_kind *kind;

	if (!api_check_row(req, err, rows, message))
		return false;
	kind = proposals_kind(pg_text(rows, 0, SHOW_PROPOSAL_KIND));
	return api_check_rights(req, kind != NULL ? kind->rights : RIGHTS_TO_READ);
}

static void on_shown(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (check_kind(c->req, err, rows, message))
		api_reply(c->req, (int)c->number,
			  json_loads(pg_text(rows, 0, SHOW_PROPOSAL_ITEM), 0, NULL));
	free(c);
}

/* The call's text is the proposal's id, and its number the status to answer with. */
static void show(void *ctx)
{
	struct api_call *c = ctx;

	db_query(api_quick_reader(c->h, c->req), show_proposal_sql, 1,
		 (const char *const[]){ c->text }, on_shown, c);
}

static struct api_call *call_for(struct http_request *req, const char *text, int status)
{
	struct api_call *c = api_call_create(api_caller(req)->h, req);

	snprintf(c->text, sizeof(c->text), "%.*s", SUBJECT_MAX, text);
	c->number = status;
	return c;
}

void api_show_proposal(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)h;
	if (api_check_id(req, m->arg[0]))
		show(call_for(req, m->arg[0], 200));
}

void api_list_proposals(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *state = http_query(req, "state");
	bool is_decided = state != NULL && strcmp(state, "decided") == 0;
	struct sqltext kinds = { 0 };
	struct api_page page;

	(void)m;
	proposals_name_kinds(api_caller(req)->rights, &kinds);
	if (kinds.data == NULL)
		(void)api_check_rights(req, RIGHTS_TO_READ);
	else if (state != NULL && !is_decided && strcmp(state, "all") != 0 &&
		 strcmp(state, "waiting") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "state", NULL);
	else if (api_read_page(req, &page))
		db_query(api_reader(h, req), is_decided ? list_decided_sql : list_proposals_sql,
			 is_decided ? 4 : 5,
			 (const char *const[]){ page.cursor, page.limit, kinds.data,
						http_query(req, "kind"), state },
			 api_reply_page, req);
	sqltext_finish(&kinds);
}

/* ---- proposing ---- */

static void on_proposed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (!api_check_row(c->req, err, rows, message)) {
		if (!c->h->is_stopping)
			proposals_resume(c->h); /* it may have been committed all the same */
		free(c);
	} else if (!pg_null(rows, 0, PROPOSE_OBSTACLE_CODE)) {
		api_refuse_by_name(c->req, pg_text(rows, 0, PROPOSE_OBSTACLE_CODE));
		free(c);
	} else if (pg_null(rows, 0, PROPOSE_ID)) {
		api_refuse(c->req, HQ_ERROR_ALREADY_PROPOSED);
		free(c);
	} else {
		snprintf(c->text, sizeof(c->text), "%s", pg_text(rows, 0, PROPOSE_ID));
		if (pg_bool(rows, 0, PROPOSE_IS_ALONE))
			proposals_await(c->h, show, c);
		else
			show(c);
	}
}

static void propose(struct http_request *req, const struct proposal_kind *kind,
		    const struct proposal *p, int status)
{
	static const char no_obstacle[] = "SELECT NULL";
	const struct caller *c = api_caller(req);
	bool is_alone = c->kind == CALLER_ADMIN || !users_has_approver_for(c->name);
	char *terms = json_dumps(p->terms, JSON_COMPACT);
	const char *slot = strstr(propose_sql, no_obstacle);
	struct sqltext sql = { 0 };

	sqltext_addf(&sql, "%.*s", (int)(slot - propose_sql), propose_sql);
	sqltext_add(&sql, kind->obstacle_sql != NULL ? kind->obstacle_sql : no_obstacle);
	sqltext_add(&sql, slot + strlen(no_obstacle));
	db_query(c->h->decisions, sql.data, 8,
		 (const char *const[]){ p->subject, p->action, kind->name, terms, p->reason,
					c->name, c->address, is_alone ? "t" : "f" },
		 on_proposed, call_for(req, "", status));
	sqltext_finish(&sql);
	free(terms);
}

void api_propose_instead(struct http_request *req, const struct proposal_kind *kind,
			 const char *subject, json_t *terms, const char *reason)
{
	const struct proposal p = {
		.subject = subject, .action = kind->actions[0], .terms = terms, .reason = reason
	};

	propose(req, kind, &p, 202);
	json_decref(terms);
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
	if (kind == NULL || kind->read_terms == NULL)
		body_fail(&s, "kind", CODE_BAD_VALUE, "nothing of this kind can be proposed here");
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

static void read_action(struct json_body *b, const struct proposal_kind *kind, struct proposal *p)
{
	int i;

	(void)body_has(&b->top, "action");
	i = b->code == CODE_OK ? body_word(&b->top, "action", BODY_REQUIRED, kind->actions) : -1;
	if (i < 0)
		return;
	p->action = kind->actions[i];
	kind->read_terms(&b->top, p->action, p->terms);
}

void api_propose(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char subject[SUBJECT_MAX + 1];
	struct proposal p = { .h = h, .subject = subject, .terms = json_object() };
	const struct proposal_kind *kind;
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	kind = read_subject(&b, subject);
	read_action(&b, kind, &p);
	p.reason = api_body_reason(&b);
	if (api_check_body(req, &b) && api_check_rights(req, kind->rights) &&
	    (!kind->needs_user || check_user(req)))
		propose(req, kind, &p, 201);
	json_decref(p.terms);
	body_finish(&b);
}

/* ---- deciding ---- */

static void on_decided(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (!api_check_row(c->req, err, rows, message)) {
		proposals_resume(c->h); /* it may have been committed all the same */
	} else if (pg_bool(rows, 0, DECIDE_IS_DONE)) {
		proposals_await(c->h, show, c);
		return;
	} else if (pg_bool(rows, 0, DECIDE_WAS_WAITING) && !pg_bool(rows, 0, DECIDE_IS_OWN)) {
		api_refuse(c->req, HQ_ERROR_NOT_OWN_PROPOSAL);
	} else if (pg_bool(rows, 0, DECIDE_WAS_WAITING)) {
		api_refuse(c->req, HQ_ERROR_OWN_PROPOSAL);
	} else {
		api_refuse(c->req, HQ_ERROR_PROPOSAL_DECIDED);
	}
	free(c);
}

static void decide(struct hqd *h, struct http_request *req, const char *id, const char *state)
{
	const struct caller *c = api_caller(req);
	struct sqltext kinds = { 0 };
	const char *reason;
	struct json_body b;

	if (!check_user(req) || !api_check_id(req, id))
		return;
	if (c->rights & RIGHT_APPROVE)
		proposals_name_kinds(c->rights, &kinds);
	api_open_body(req, &b);
	reason = body_has(&b.top, "reason") ? api_body_reason(&b) : NULL;
	if (api_check_body(req, &b))
		db_query(h->decisions, decide_sql, 6,
			 (const char *const[]){ id, state, c->name, reason, c->address,
						kinds.data },
			 on_decided, call_for(req, id, 200));
	body_finish(&b);
	sqltext_finish(&kinds);
}

void api_approve(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	decide(h, req, m->arg[0], "approved");
}

void api_reject(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	decide(h, req, m->arg[0], "rejected");
}
