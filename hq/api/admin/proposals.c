/* Admin API: lets users make, list, approve and reject proposals. */
#include <string.h>
#include <strings.h>

#include "common/io/json_text.h"
#include "hq/api/admin/proposal_preview.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/approvals/proposal_mac.h"
#include "hq/io/streams.h"
#include "hq/api/admin/proposals.sql.h"

/* False: it is the administrator, who has been answered. */
static bool check_user(struct http_request *req)
{
	if (api_caller(req)->kind == CALLER_USER)
		return true;
	api_refuse(req, HQ_ERROR_NEEDS_USER_TOKEN);
	return false;
}

/* As call_query(), for a change that must handle a failure itself. */
static void write_proposal(struct call *c, struct statement s, db_callback done)
{
	struct bound_statement bound;

	if (call_bind(c, s, &bound))
		via_decisions(c, &bound, done);
}

static void reply_unwritten(struct call *c, int err, const char *message)
{
	api_reply_failed(c->req, err, message);
	if (!c->h->is_stopping)
		proposals_resume(c->h); /* it may have been committed all the same */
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
	const struct permit_name name = { json_text_or_null(item, "by"), kind,
					  json_text_or_null(json_object_get(item, "subject"),
							    "id") };
	int64_t ends_ms = permits_end_ms(&name, json_integer_value(json_object_get(item, "id")));

	(void)json_object_set_new(item, "is_permit", json_true());
	if (ends_ms != 0)
		(void)json_object_set_new(item, "permit_ends", api_time(ends_ms));
}

static json_t *proposal_json(struct call *c, const PGresult *rows, int row)
{
	json_t *item = json_loads(pg_text(rows, row, SHOW_PROPOSAL_ITEM), 0, NULL);
	const char *name = json_text_or_null(json_object_get(item, "subject"), "kind");
	const struct proposal_kind *kind = name != NULL ? proposals_kind(name) : NULL;

	if (kind != NULL && kind->carry_out == permits_grant)
		add_permit(item, kind);
	proposal_preview_add(c->req, item);
	return item;
}

/* Whether the caller has the rights for the proposal's kind. Else it is answered. */
static bool check_kind(struct http_request *req, const PGresult *rows)
{
	const struct proposal_kind *kind = proposals_kind(pg_text(rows, 0, SHOW_PROPOSAL_KIND));

	return (kind != NULL && proposals_can_see(kind, api_caller(req)->rights)) ||
	       api_check_rights(req, kind != NULL ? kind->rights : RIGHTS_TO_READ);
}

static void on_shown(struct call *c, const PGresult *rows)
{
	if (check_kind(c->req, rows) && api_check_macs(c->req, rows, SHOW_PROPOSAL_ID))
		api_reply(c->req, call_bool(c, "is_instead") ? 202 : c->route->status,
			  proposal_json(c, rows, 0));
}

void call_show_proposal(struct call *c)
{
	call_set(c, "is_just_decided", json_false());
	call_query_row(c, via_quick_reader, STATEMENT(show_proposal), on_shown);
}

static void show_decided(void *call)
{
	call_set(call, "is_just_decided", json_true());
	call_query_row(call, via_quick_reader, STATEMENT(show_proposal), on_shown);
}

static void on_listed(struct call *c, const PGresult *rows)
{
	if (api_check_macs(c->req, rows, LIST_PROPOSALS_ID))
		call_reply(c, call_page_of(c, rows, proposal_json));
}

void call_list_proposals(struct call *c)
{
	struct sqltext kinds = { 0 };

	proposals_name_kinds(api_caller(c->req)->rights, &kinds);
	call_set_text(c, "visible_kinds", kinds.data);
	if (kinds.data == NULL)
		(void)api_check_rights(c->req, RIGHTS_TO_READ);
	else if (call_is(c, "state", "decided"))
		call_query(c, via_reader, STATEMENT(list_decided), on_listed);
	else
		call_query(c, via_reader, STATEMENT(list_proposals), on_listed);
	sqltext_finish(&kinds);
}

/* ---- proposing ---- */

/*   the kind's obstacle ──> an id ──> sign ──> insert ──> carry out, if the proposer decides alone ──> show
 *
 * Any call can end in these steps. They replace its arguments by those of the proposal. */

/* Refuse a proposal, and name the one that its subject has already. */
static void on_other_found(struct call *c, const PGresult *rows)
{
	api_refuse_with(c->req, HQ_ERROR_ALREADY_PROPOSED, pg_text(rows, 0, 0));
}

static void on_proposed(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;
	const char *id = err == 0 && PQntuples(rows) > 0 ? pg_text(rows, 0, 0) : NULL;
	bool is_made = id != NULL && call_is(c, "id", id);

	if (!is_made && err != ERR_IO)
		approval_file_remove(call_text(c, "id"));
	call_set_text(c, "id", id);
	if (err != 0)
		reply_unwritten(c, err, message);
	else if (id == NULL)
		call_query_row(c, via_decisions, STATEMENT(other_proposal), on_other_found);
	else if (call_bool(c, "is_alone"))
		proposals_await(c->h, show_decided, c);
	else
		call_show_proposal(c);
}

static void on_numbered(struct call *c, const PGresult *rows)
{
	const char *id = pg_text(rows, 0, NUMBER_PROPOSAL_ID);
	struct approval_file *file = approval_file();
	json_t *contents = call_json(c, "contents");
	char mac[PROPOSAL_MAC_BYTES];

	/* If two proposals had one id, the database's owner could show one, and have the other approved. */
	if (pg_int(rows, 0, NUMBER_PROPOSAL_ID) <= file->last_proposal) {
		api_reply_failed(c->req, ERR_AGAIN, "the database has repeated a proposal's id");
		return;
	}
	file->last_proposal = pg_int(rows, 0, NUMBER_PROPOSAL_ID);
	(void)json_object_set_new(contents, "id", json_string(id));
	(void)json_object_set_new(contents, "at", api_text(rows, 0, NUMBER_PROPOSAL_EPOCH));
	proposal_mac_compute(c->h, contents, mac);
	if (call_bool(c, "is_alone"))
		(void)approval_file_add(mac, id);
	if (!approval_file_save()) {
		approval_file_remove(id);
		api_refuse(c->req, HQ_ERROR_APPROVALS_NOT_SAVED);
		return;
	}
	call_set_text(c, "id", id);
	call_set_text(c, "at", pg_text(rows, 0, NUMBER_PROPOSAL_AT));
	call_set_text(c, "mac", mac);
	write_proposal(c, STATEMENT(propose), on_proposed);
}

static void take_number(struct call *c)
{
	call_set_int(c, "last_id", approval_file()->last_proposal);
	call_query(c, via_decisions, STATEMENT(number_proposal), on_numbered);
}

static void on_no_obstacle(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0)
		call_refuse(c, CODE_NOT_FOUND, "id", NULL, NULL);
	else
		take_number(c);
}

static void find_obstacle(struct call *c, const char *obstacle_sql)
{
	static const char *const parameters[] = { "subject", "action",   "kind",
						  "terms",   "reason",   "caller",
						  "address", "is_alone", NULL };
	struct sqltext sql = { 0 };

	/* PostgreSQL needs the types of those parameters too that the kind's query does not use. */
	sqltext_add(&sql, "WITH types AS (SELECT $1::text, $2::text, $3::text, $4::jsonb, $5::text,"
			  " $6::text, $7::text, $8::bool)");
	sqltext_addf(&sql, " SELECT error FROM (%s) obstacle (error)", obstacle_sql);
	call_query(c, via_decisions, (struct statement){ sql.data, parameters }, on_no_obstacle);
	sqltext_finish(&sql);
}

/* Takes terms. */
static void propose(struct call *c, const struct proposal_kind *kind, const char *action,
		    const char *subject, json_t *terms, const char *reason)
{
	const struct caller *who = api_caller(c->req);
	bool is_alone = api_admin_decides_alone(who, kind) || !users_has_approver_for(who->name) ||
			(kind->follows_dual_approval && !api_needs_approval(c->req));
	json_t *contents = json_pack("{s:s, s:s, s:s, s:o, s:s, s:s, s:s?}", "kind", kind->name,
				     "subject", subject, "action", action, "terms", terms, "reason",
				     reason, "proposed_by", who->name, "approved_by",
				     is_alone ? who->name : NULL);
	const char *name;
	json_t *value;

	if (contents == NULL) {
		api_reply_failed(c->req, ERR_INVALID, "the proposal cannot be written as JSON");
		return;
	}
	json_object_foreach(contents, name, value)
	{
		call_set(c, name, json_incref(value));
	}
	call_set(c, "contents", contents); /* as in proposal_mac.h */
	call_set(c, "is_alone", json_boolean(is_alone));
	call_set_text(c, "address", who->address);
	if (kind->obstacle_sql != NULL)
		find_obstacle(c, kind->obstacle_sql);
	else
		take_number(c);
}

void api_propose_action(struct http_request *req, const struct proposal_kind *kind,
			const char *action, const char *subject, json_t *terms, const char *reason)
{
	struct call *c = api_caller(req)->call;

	call_set(c, "is_instead", json_true());
	propose(c, kind, action, subject, terms, reason);
}

void api_propose_instead(struct http_request *req, const struct proposal_kind *kind,
			 const char *subject, json_t *terms, const char *reason)
{
	api_propose_action(req, kind, kind->actions[0], subject, terms, reason);
}

/* Whether the action fits the kind, and the terms fit the action. Else the request is answered. */
static bool check_action(struct call *c, const struct proposal_kind *kind)
{
	const char *const *action = kind->actions;
	bool is_write_off = call_is(c, "action", "write_off");

	while (*action != NULL && !call_is(c, "action", *action))
		action++;
	if (*action == NULL)
		call_refuse(c, CODE_BAD_VALUE, "action", "不适用于这类对象",
			    "does not apply to this kind of subject");
	else if (is_write_off != call_has(c, "ledger_account"))
		call_refuse(c, is_write_off ? CODE_MISSING_FIELD : CODE_UNKNOWN_FIELD,
			    "ledger_account", "核销时必须填写，其他处理办法不能填写",
			    "a write-off needs it, and no other action has it");
	else if (call_has(c, "through") &&
		 (call_is(c, "action", "close") || call_is(c, "action", "reopen")))
		call_refuse(c, CODE_UNKNOWN_FIELD, "through", "不适用于这种处理办法",
			    "does not apply to this action");
	else
		return true;
	return false;
}

void call_propose(struct call *c)
{
	const json_t *subject = call_json(c, "subject"), *id = json_object_get(subject, "id");
	const struct proposal_kind *kind = proposals_kind(json_text_or_null(subject, "kind"));

	if (!check_action(c, kind) || !api_check_rights(c->req, kind->rights) ||
	    (kind->needs_user && !check_user(c->req)))
		return;
	if (json_is_integer(id))
		id = call_own_json(c, json_sprintf("%lld", json_integer_value(id)));
	propose(c, kind, call_text(c, "action"), json_string_value(id),
		json_pack("{s:O*, s:O*}", "ledger_account", call_json(c, "ledger_account"),
			  "through", call_json(c, "through")),
		call_text(c, "reason"));
}

/* ---- deciding ---- */

/*   read and verify ──> may the caller decide it? ──> sign, and add to the approval file ──> update ──> carry out */

static bool is_approval(const struct call *c)
{
	return call_is(c, "state", "approved");
}

static void undo_approval(const struct call *c)
{
	if (!call_bool(c, "has_added")) /* only what this request has put into the approval file */
		return;
	(void)json_object_del(approval_file()->approved, call_text(c, "mac"));
	(void)approval_file_save();
}

static void on_decided(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;

	if (err != 0) {
		reply_unwritten(c, err, message);
	} else if (PQntuples(rows) == 0) {
		undo_approval(c);
		api_refuse(c->req, HQ_ERROR_PROPOSAL_DECIDED);
	} else {
		if (!is_approval(c))
			approval_file_remove(call_text(c, "id"));
		proposals_await(c->h, show_decided, c);
	}
}

/* Users may only reject their own proposals. They may decide those of others if they have the right
 * to approve, and the rights of the kind. Nobody approves a change of their own user, not even the last
 * enabled approver: otherwise disabling the others, which needs no approval, would allow it. */
static enum hq_error refusal_of(const struct caller *c, bool approves,
				const struct proposal_kind *kind, const json_t *contents)
{
	const struct user *proposer = users_named(json_text_or_null(contents, "proposed_by"));

	if (strcmp(json_text_or_null(contents, "proposed_by"), c->name) == 0)
		return approves ? HQ_ERROR_OWN_PROPOSAL : HQ_ERROR_NONE;
	if (c->kind != CALLER_USER)
		return HQ_ERROR_NEEDS_USER_TOKEN;
	if (kind == NULL || ((kind->rights | RIGHT_APPROVE) & ~c->rights) != 0)
		return HQ_ERROR_NOT_OWN_PROPOSAL;
	if (proposer != NULL && proposer->is_disabled) /* the worker is about to withdraw it */
		return HQ_ERROR_PROPOSAL_DECIDED;
	if (approves && kind->is_about_user &&
	    strcasecmp(json_text_or_null(contents, "subject"), c->name) == 0)
		return HQ_ERROR_PROPOSAL_ABOUT_CALLER;
	return HQ_ERROR_NONE;
}

/* Sign the approval, and add it to the approval file. False: the file cannot be written. */
static bool sign_approval(struct call *c, json_t *contents)
{
	char mac[PROPOSAL_MAC_BYTES];

	(void)json_object_set_new(contents, "approved_by", json_string(api_who(c->req)));
	proposal_mac_compute(c->h, contents, mac);
	call_set_text(c, "mac", mac);
	call_set(c, "has_added", json_boolean(approval_file_add(mac, call_text(c, "id"))));
	if (approval_file_save())
		return true;
	undo_approval(c);
	return false;
}

/* Decide a waiting proposal, whose contents are verified. The request may be routed again instead. */
static void decide(struct call *c, json_t *contents)
{
	const struct proposal_kind *kind = proposals_kind(json_text_or_null(contents, "kind"));
	bool approves = is_approval(c);
	enum hq_error refusal = refusal_of(api_caller(c->req), approves, kind, contents);

	if (refusal != HQ_ERROR_NONE)
		api_refuse(c->req, refusal);
	else if (approves && !kind->is_about_user && !streams_may_decide(c->h))
		api_put_off(c->h, c->req);
	else if (approves && !sign_approval(c, contents))
		api_refuse(c->req, HQ_ERROR_APPROVALS_NOT_SAVED);
	else
		write_proposal(c, STATEMENT(decide), on_decided);
}

static void on_waiting(struct call *c, const PGresult *rows)
{
	json_t *contents = call_own_json(c, proposal_mac_verify(c->h, rows, 0, WAITING_ID));

	if (contents == NULL)
		api_refuse(c->req, HQ_ERROR_PROPOSAL_FORGED);
	else
		decide(c, contents);
}

void call_decide_proposal(struct call *c)
{
	if (is_approval(c) && !check_user(c->req))
		return;
	call_set(c, "id", json_sprintf("%lld", (long long)call_int(c, "id")));
	call_set_text(c, "address", api_caller(c->req)->address);
	call_set_text(c, "mac", NULL); /* a rejection has none */
	call_query_row(c, via_decisions, STATEMENT(waiting), on_waiting);
}
