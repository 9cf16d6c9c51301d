/* Admin API: changes a store's staff, and issues managers' codes. Called by gate.c. */
#include "common/io/staff.h"

#include <stdio.h>

#include "hq/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/settings.h"
#include "hq/api/stores/staff.sql.h"

static void on_changed(struct call *c, const PGresult *rows)
{
	settings_changed(c->h, call_text(c, "store"));
	call_reply_row(c, rows);
}

/* The rights as a new array, in their usual order. NULL: they are absent. */
static json_t *sort_rights(const json_t *names)
{
	unsigned rights = 0;

	for (size_t i = 0; i < json_array_size(names); i++)
		rights |= staff_right_parse(json_string_value(json_array_get(names, i)));
	return names != NULL ? staff_rights_json(rights) : NULL;
}

/* The contract supplies the `action`: add, set or disable. */
void call_change_staff(struct call *c)
{
	if (call_is(c, "action", "set") && !call_has(c, "name") && !call_has(c, "rights")) {
		call_refuse(c, CODE_MISSING_FIELD, "rights", "请指定要修改的内容：name 或 rights",
			    "say what to change: name or rights");
		return;
	}
	call_set(c, "terms",
		 json_pack("{s:s*, s:o*}", "name", call_text(c, "name"), "rights",
			   sort_rights(call_json(c, "rights"))));
	call_query_row(c, via_writer, STATEMENT(change_staff), on_changed);
}

/* ---- a store's own proposals ---- */

#define SUBJECT_BYTES (2 * HTTP_SEGMENT_BYTES)

static const char *format_subject(const struct call *c, char ret[SUBJECT_BYTES])
{
	snprintf(ret, SUBJECT_BYTES, "%s.%s", call_text(c, "store"), call_text(c, "staff"));
	return ret;
}

static void on_vacancy(struct call *c, const PGresult *rows)
{
	char subject[SUBJECT_BYTES];

	/* Otherwise the proposer would decide alone. */
	if (!users_has_approver_for(api_who(c->req))) {
		api_refuse(c->req, HQ_ERROR_NO_APPROVER);
		return;
	}
	api_propose_instead(c->req, &employee_proposals, format_subject(c, subject),
			    json_pack("{s:s, s:s, s:s, s:o, s:s*}", "store", call_text(c, "store"),
				      "staff", call_text(c, "staff"), "name", call_text(c, "name"),
				      "rights", sort_rights(call_json(c, "rights")), "former_name",
				      pg_null(rows, 0, FIND_VACANCY_FORMER_NAME) ?
					      NULL :
					      pg_text(rows, 0, FIND_VACANCY_FORMER_NAME)),
			    call_text(c, "reason"));
}

/* The reader sees only the caller's stores. A user who may approve sees all. */
void call_add_staff(struct call *c)
{
	if (api_caller(c->req)->rights & RIGHT_APPROVE)
		call_change_staff(c);
	else
		call_query_row(c, via_quick_reader, STATEMENT(find_vacancy), on_vacancy);
}

/* ---- managers' codes ---- */

/* The permit names the employee too, so it ends if the number is given to somebody else. */
static bool use_permit(struct call *c, const char *name)
{
	const char *store = call_text(c, "store"), *staff = call_text(c, "staff");
	char subject[SUBJECT_BYTES];

	return api_use_permit(c->req, &staff_proposals, "staff_code", format_subject(c, subject),
			      json_pack("{s:s, s:s, s:s}", "store", store, "staff", staff, "name",
					name),
			      call_text(c, "reason"));
}

static json_int_t code_expires_ms(const struct call *c)
{
	return call_int(c, "now_ms") + STAFF_CODE_TTL_MS;
}

static void on_issued(struct call *c, const PGresult *rows)
{
	json_t *employee = json_loads(pg_text(rows, 0, CHANGE_STAFF_EMPLOYEE), 0, NULL);
	const char *code = c->state;

	settings_changed(c->h, call_text(c, "store"));
	sqljson_set(employee, json_pack("{s:s, s:o}", "code", code, "expires_at",
					api_time(code_expires_ms(c))));
	call_reply(c, employee);
}

static void on_manager(struct call *c, const PGresult *rows)
{
	char *code = c->state = call_alloc(c, STAFF_CODE_CHARACTERS + 1);
	uint8_t hash[STAFF_CODE_HASH_BYTES];

	if (!use_permit(c, pg_text(rows, 0, FIND_MANAGER_NAME)))
		return;
	staff_code_create(code);
	staff_code_hash(c->h->account_key, call_text(c, "store"), call_text(c, "staff"), code,
			hash);
	call_set(c, "terms",
		 json_pack("{s:o, s:I}", "code_hash", sqljson_bytea(hash, sizeof(hash)),
			   "code_expires_ms", code_expires_ms(c)));
	call_query_row(c, via_writer, STATEMENT(change_staff), on_issued);
}

void call_issue_staff_code(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(find_manager), on_manager);
}
