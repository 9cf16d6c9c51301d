/* Admin API: lets users make, list, approve and reject proposals. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/io/xalloc.h"
#include "hq/io/api/admin/proposal_preview.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/approvals/proposal_mac.h"
#include "hq/io/streams.h"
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

static const char *text_of(const json_t *contents, const char *name)
{
	return json_string_value(json_object_get(contents, name));
}

/* ---- showing ---- */

bool api_check_macs(struct http_request *req, const PGresult *rows, int column)
{
	bool are_valid = true;

	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *contents;

		if (pg_null(rows, i, column + SIGNED_CONTENTS))
			continue;
		contents = proposal_mac_verify(api_caller(req)->h, rows, i, column);
		are_valid &= contents != NULL;
		json_decref(contents);
	}
	if (!are_valid)
		api_refuse(req, HQ_ERROR_PROPOSAL_FORGED);
	return are_valid;
}

_Static_assert((int)SHOW_PROPOSAL_ITEM == (int)LIST_PROPOSALS_ITEM, "proposal_json() reads both");

static void add_permit(json_t *item, const struct proposal_kind *kind)
{
	const struct permit_name name = { text_of(item, "by"), kind,
					  text_of(json_object_get(item, "subject"), "id") };
	int64_t ends_ms = permits_end_ms(&name, json_integer_value(json_object_get(item, "id")));

	(void)json_object_set_new(item, "is_permit", json_true());
	if (ends_ms != 0)
		(void)json_object_set_new(item, "permit_ends", api_time(ends_ms));
}

static json_t *proposal_json(const PGresult *rows, int row)
{
	json_t *item = json_loads(pg_text(rows, row, SHOW_PROPOSAL_ITEM), 0, NULL);
	const char *name = text_of(json_object_get(item, "subject"), "kind");
	const struct proposal_kind *kind = name != NULL ? proposals_kind(name) : NULL;

	if (kind != NULL && kind->carry_out == permits_grant)
		add_permit(item, kind);
	return item;
}

/* Whether the query found a proposal of a kind that the caller has the rights for. Else it is answered. */
static bool check_kind(struct http_request *req, int err, const PGresult *rows, const char *message)
{
	const struct proposal_kind *kind;

	if (!api_check_row(req, err, rows, message))
		return false;
	kind = proposals_kind(pg_text(rows, 0, SHOW_PROPOSAL_KIND));
	return (kind != NULL && proposals_can_see(kind, api_caller(req)->rights)) ||
	       api_check_rights(req, kind != NULL ? kind->rights : RIGHTS_TO_READ);
}

static void on_shown(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (check_kind(c->req, err, rows, message) &&
	    api_check_macs(c->req, rows, SHOW_PROPOSAL_ID)) {
		json_t *item = proposal_json(rows, 0);

		proposal_preview_add(c->req, item);
		api_reply(c->req, (int)c->number, item);
	}
	free(c);
}

/* The call's text is the proposal's id, and its number the status to answer with. */
static void query_shown(struct api_call *c, bool is_just_decided)
{
	db_query(api_quick_reader(c->h, c->req), show_proposal_sql, 2,
		 (const char *const[]){ c->text, is_just_decided ? "t" : "f" }, on_shown, c);
}

static void show(struct api_call *c)
{
	query_shown(c, false);
}

static void show_decided(void *call)
{
	query_shown(call, true);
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

static void on_listed(void *req, int err, const PGresult *rows, const char *message)
{
	if (err != 0) {
		api_reply_failed(req, err, message);
	} else if (api_check_macs(req, rows, LIST_PROPOSALS_ID)) {
		json_t *page = api_page_of(req, rows, proposal_json);
		const json_t *items = json_object_get(page, "items");

		for (size_t i = 0; i < json_array_size(items); i++)
			proposal_preview_add(req, json_array_get(items, i));
		api_reply(req, 200, page);
	}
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
			 on_listed, req);
	sqltext_finish(&kinds);
}

/* ---- proposing ---- */

/*   the kind's obstacle ──> an id ──> sign ──> insert ──> carry out, if the proposer decides alone ──> show */
struct proposing {
	struct http_request *req;
	json_t *contents; /* owned; as in proposal_mac.h */
	char *terms; /* owned */
	bool is_alone;
	int status;
};

/* Run a statement whose first 8 parameters are those of `obstacle_sql`. With `at` and `mac`, it is propose_sql. */
static void query_proposal(struct proposing *x, const char *sql, const char *at, const char *mac,
			   db_callback done)
{
	const struct caller *c = api_caller(x->req);
	const json_t *p = x->contents;

	db_query(c->h->decisions, sql, mac != NULL ? 11 : 8,
		 (const char *const[]){ text_of(p, "subject"), text_of(p, "action"),
					text_of(p, "kind"), x->terms, text_of(p, "reason"), c->name,
					c->address, x->is_alone ? "t" : "f", text_of(p, "id"), at,
					mac },
		 done, x);
}

static void proposing_destroy(struct proposing *x)
{
	json_decref(x->contents);
	free(x->terms);
	free(x);
}

/* Refuse a proposal, and name the one that its subject has already. */
static void on_other_found(void *req, int err, const PGresult *rows, const char *message)
{
	if (api_check_row(req, err, rows, message))
		api_refuse_with(req, HQ_ERROR_ALREADY_PROPOSED, pg_text(rows, 0, 0));
}

static void on_proposed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct proposing *x = ctx;
	struct hqd *h = api_caller(x->req)->h;
	const char *id = text_of(x->contents, "id");
	bool is_made = err == 0 && PQntuples(rows) > 0 && strcmp(pg_text(rows, 0, 0), id) == 0;

	if (!is_made && err != ERR_IO)
		approval_file_remove(id);
	if (err != 0) {
		api_reply_failed(x->req, err, message);
		if (!h->is_stopping)
			proposals_resume(h); /* it may have been committed all the same */
	} else if (PQntuples(rows) == 0) {
		db_query(h->decisions, other_proposal_sql, 2,
			 (const char *const[]){ text_of(x->contents, "kind"),
						text_of(x->contents, "subject") },
			 on_other_found, x->req);
	} else if (x->is_alone) {
		proposals_await(h, show_decided, call_for(x->req, pg_text(rows, 0, 0), x->status));
	} else {
		show(call_for(x->req, pg_text(rows, 0, 0), x->status));
	}
	proposing_destroy(x);
}

static void on_numbered(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct approval_file *file = approval_file();
	struct proposing *x = ctx;
	char mac[PROPOSAL_MAC_BYTES];
	const char *id;

	/* If two proposals had one id, the database's owner could show one, and have the other approved. */
	if (err != 0 || pg_int(rows, 0, NUMBER_PROPOSAL_ID) <= file->last_proposal) {
		api_reply_failed(x->req, err != 0 ? err : ERR_AGAIN,
				 err != 0 ? message : "the database has repeated a proposal's id");
		proposing_destroy(x);
		return;
	}
	id = pg_text(rows, 0, NUMBER_PROPOSAL_ID);
	file->last_proposal = pg_int(rows, 0, NUMBER_PROPOSAL_ID);
	(void)json_object_set_new(x->contents, "id", json_string(id));
	(void)json_object_set_new(x->contents, "at",
				  json_string(pg_text(rows, 0, NUMBER_PROPOSAL_EPOCH)));
	proposal_mac_compute(api_caller(x->req)->h, x->contents, mac);
	if (x->is_alone)
		(void)approval_file_add(mac, id);
	if (approval_file_save()) {
		query_proposal(x, propose_sql, pg_text(rows, 0, NUMBER_PROPOSAL_AT), mac,
			       on_proposed);
		return;
	}
	approval_file_remove(id);
	api_refuse(x->req, HQ_ERROR_APPROVALS_NOT_SAVED);
	proposing_destroy(x);
}

static void take_number(struct proposing *x)
{
	char last[24];

	snprintf(last, sizeof(last), "%lld", approval_file()->last_proposal);
	db_query(api_caller(x->req)->h->decisions, number_proposal_sql, 1,
		 (const char *const[]){ last }, on_numbered, x);
}

static void on_obstacle(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct proposing *x = ctx;

	if (!api_check_row(x->req, err, rows, message)) {
		proposing_destroy(x);
	} else if (!pg_null(rows, 0, 0)) {
		api_refuse_by_name(x->req, pg_text(rows, 0, 0));
		proposing_destroy(x);
	} else {
		take_number(x);
	}
}

static void find_obstacle(struct proposing *x, const char *obstacle_sql)
{
	struct sqltext sql = { 0 };

	/* PostgreSQL needs the types of those parameters too that the kind's query does not use. */
	sqltext_add(&sql, "WITH types AS (SELECT $1::text, $2::text, $3::text, $4::jsonb, $5::text,"
			  " $6::text, $7::text, $8::bool)");
	sqltext_addf(&sql, " SELECT * FROM (%s) obstacle", obstacle_sql);
	query_proposal(x, sql.data, NULL, NULL, on_obstacle);
	sqltext_finish(&sql);
}

static void propose(struct http_request *req, const struct proposal *p, int status)
{
	const struct caller *c = api_caller(req);
	bool is_alone = (c->kind == CALLER_ADMIN && !p->kind->is_about_user) ||
			!users_has_approver_for(c->name);
	json_t *contents = json_pack("{s:s, s:s, s:s, s:O, s:s, s:s, s:s?}", "kind", p->kind->name,
				     "subject", p->subject, "action", p->action, "terms", p->terms,
				     "reason", p->reason, "proposed_by", c->name, "approved_by",
				     is_alone ? c->name : NULL);
	struct proposing *x;

	if (contents == NULL) { /* the subject comes from the path, and is no UTF-8 */
		api_reply_error(req, CODE_NOT_FOUND, NULL, NULL);
		return;
	}
	x = xmalloc(sizeof(*x));
	*x = (struct proposing){ req, contents, json_dumps(p->terms, JSON_COMPACT), is_alone,
				 status };
	if (p->kind->obstacle_sql != NULL)
		find_obstacle(x, p->kind->obstacle_sql);
	else
		take_number(x);
}

void api_propose_action(struct http_request *req, const struct proposal_kind *kind,
			const char *action, const char *subject, json_t *terms, const char *reason)
{
	const struct proposal p = {
		.kind = kind, .subject = subject, .action = action, .terms = terms, .reason = reason
	};

	propose(req, &p, 202);
	json_decref(terms);
}

void api_propose_instead(struct http_request *req, const struct proposal_kind *kind,
			 const char *subject, json_t *terms, const char *reason)
{
	api_propose_action(req, kind, kind->actions[0], subject, terms, reason);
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
	p.kind = kind = read_subject(&b, subject);
	read_action(&b, kind, &p);
	p.reason = api_body_reason(&b);
	if (api_check_body(req, &b) && api_check_rights(req, kind->rights) &&
	    (!kind->needs_user || check_user(req)))
		propose(req, &p, 201);
	json_decref(p.terms);
	body_finish(&b);
}

/* ---- deciding ---- */

/*   read and verify ──> may the caller decide it? ──> sign, and add to the approval file ──> update ──> carry out */
struct deciding {
	struct http_request *req;
	struct json_body body; /* owns the reason */
	const char *reason;
	char id[24];
	bool approves;
	char mac[PROPOSAL_MAC_BYTES]; /* of the approved proposal */
	bool has_added; /* this request has put `mac` into the approval file */
};

static void deciding_destroy(struct deciding *x)
{
	body_finish(&x->body);
	free(x);
}

static void undo_approval(const struct deciding *x)
{
	if (!x->has_added)
		return;
	(void)json_object_del(approval_file()->approved, x->mac);
	(void)approval_file_save();
}

static void on_decided(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct deciding *x = ctx;
	struct hqd *h = api_caller(x->req)->h;

	if (err != 0) {
		api_reply_failed(x->req, err, message);
		if (!h->is_stopping)
			proposals_resume(h); /* it may have been committed all the same */
	} else if (PQntuples(rows) == 0) {
		undo_approval(x);
		api_refuse(x->req, HQ_ERROR_PROPOSAL_DECIDED);
	} else {
		if (!x->approves)
			approval_file_remove(x->id);
		proposals_await(h, show_decided, call_for(x->req, x->id, 200));
	}
	deciding_destroy(x);
}

/* Whether a user other than this one is enabled and has the right to approve. */
static bool can_another_approve(const char *name)
{
	for (size_t i = 0; users_at(i) != NULL; i++) {
		const struct user *u = users_at(i);

		if (!u->is_disabled && (u->role->rights & RIGHT_APPROVE) &&
		    strcmp(u->name, name) != 0)
			return true;
	}
	return false;
}

/* Users may only reject their own proposals. They may decide those of others if they have the right
 * to approve, and the rights of the kind. */
static enum hq_error refusal_of(const struct deciding *x, const struct proposal_kind *kind,
				const json_t *contents)
{
	const struct caller *c = api_caller(x->req);
	const struct user *proposer = users_named(text_of(contents, "proposed_by"));

	if (strcmp(text_of(contents, "proposed_by"), c->name) == 0)
		return x->approves ? HQ_ERROR_OWN_PROPOSAL : HQ_ERROR_NONE;
	if (c->kind != CALLER_USER)
		return HQ_ERROR_NEEDS_USER_TOKEN;
	if (kind == NULL || ((kind->rights | RIGHT_APPROVE) & ~c->rights) != 0)
		return HQ_ERROR_NOT_OWN_PROPOSAL;
	if (proposer != NULL && proposer->is_disabled) /* the worker is about to withdraw it */
		return HQ_ERROR_PROPOSAL_DECIDED;
	if (x->approves && kind->is_about_user &&
	    strcasecmp(text_of(contents, "subject"), c->name) == 0 && can_another_approve(c->name))
		return HQ_ERROR_PROPOSAL_ABOUT_CALLER;
	return HQ_ERROR_NONE;
}

/* Sign the approval, and add it to the approval file. False: the file cannot be written. */
static bool sign_approval(struct deciding *x, json_t *contents)
{
	const struct caller *c = api_caller(x->req);

	(void)json_object_set_new(contents, "approved_by", json_string(c->name));
	proposal_mac_compute(c->h, contents, x->mac);
	x->has_added = approval_file_add(x->mac, x->id);
	if (approval_file_save())
		return true;
	undo_approval(x);
	return false;
}

/* False: the request has been answered, or will be routed again. */
static bool check_decision(struct deciding *x, json_t *contents)
{
	const struct proposal_kind *kind = proposals_kind(text_of(contents, "kind"));
	enum hq_error refusal = refusal_of(x, kind, contents);
	struct hqd *h = api_caller(x->req)->h;

	if (refusal != HQ_ERROR_NONE)
		api_refuse(x->req, refusal);
	else if (x->approves && !kind->is_about_user && !streams_may_decide(h))
		api_put_off(h, x->req);
	else if (x->approves && !sign_approval(x, contents))
		api_refuse(x->req, HQ_ERROR_APPROVALS_NOT_SAVED);
	else
		return true;
	return false;
}

/* Return the verified contents of a waiting proposal. NULL: the request has been answered. */
static json_t *read_waiting(struct http_request *req, int err, const PGresult *rows,
			    const char *message)
{
	json_t *contents;

	if (!api_check_row(req, err, rows, message))
		return NULL;
	if (!pg_bool(rows, 0, WAITING_IS_WAITING)) {
		api_refuse(req, HQ_ERROR_PROPOSAL_DECIDED);
		return NULL;
	}
	contents = proposal_mac_verify(api_caller(req)->h, rows, 0, WAITING_ID);
	if (contents == NULL)
		api_refuse(req, HQ_ERROR_PROPOSAL_FORGED);
	return contents;
}

static void on_waiting(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct deciding *x = ctx;
	const struct caller *c = api_caller(x->req);
	json_t *contents = read_waiting(x->req, err, rows, message);

	if (contents != NULL && check_decision(x, contents))
		db_query(c->h->decisions, decide_sql, 6,
			 (const char *const[]){ x->id, x->approves ? "approved" : "rejected",
						c->name, x->reason, c->address,
						x->approves ? x->mac : NULL },
			 on_decided, x);
	else
		deciding_destroy(x);
	json_decref(contents);
}

static void decide(struct hqd *h, struct http_request *req, const char *id, bool approves)
{
	struct deciding *x;

	if (!api_check_id(req, id))
		return;
	x = xcalloc(1, sizeof(*x));
	x->req = req;
	x->approves = approves;
	snprintf(x->id, sizeof(x->id), "%lld", strtoll(id, NULL, 10));
	api_open_body(req, &x->body);
	x->reason = body_has(&x->body.top, "reason") ? api_body_reason(&x->body) : NULL;
	if (api_check_body(req, &x->body))
		db_query(h->decisions, waiting_sql, 1, (const char *const[]){ x->id }, on_waiting,
			 x);
	else
		deciding_destroy(x);
}

void api_approve(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	if (check_user(req))
		decide(h, req, m->arg[0], true);
}

void api_reject(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	decide(h, req, m->arg[0], false);
}
