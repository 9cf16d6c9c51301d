/* Admin API: lists and changes a store's staff, and issues managers' codes. Called by gate.c. */
#include "common/io/staff.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/routes.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/settings.h"
#include "hq/io/api/stores/staff.sql.h"

struct change {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct http_match match; /* the path: the store's code, and perhaps the employee's number */
	struct json_body body; /* owns the texts */
	const char *action, *staff, *reason;
	char *terms; /* owned */
	char now_ms[24];
	char code[STAFF_CODE_CHARACTERS + 1]; /* "": none is issued */
	int64_t expires_ms;
	json_t *employee; /* owned; as changed */
	char error[40]; /* "": none */
};

static bool check_store(struct http_request *req, const char *code)
{
	if (!store_code_is_valid(code))
		api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	return store_code_is_valid(code);
}

void api_list_staff(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	if (check_store(req, m->arg[0]))
		db_query(api_reader(h, req), list_staff_sql, 1, (const char *const[]){ m->arg[0] },
			 api_reply_written, req);
}

static struct change *change_create(struct hqd *h, struct http_request *req,
				    const struct http_match *m, const char *action)
{
	struct change *c = xmalloc(sizeof(*c));

	*c = (struct change){ .h = h, .req = req, .match = *m, .action = action };
	c->staff = c->match.arg[1];
	api_open_body(req, &c->body);
	c->reason = api_body_reason(&c->body);
	return c;
}

static void change_destroy(struct change *c)
{
	body_finish(&c->body);
	json_decref(c->employee);
	free(c->terms);
	sodium_memzero(c->code, sizeof(c->code));
	free(c);
}

/* False: the request has been answered, and c destroyed. */
static bool check(struct change *c)
{
	if (c->staff != NULL &&
	    (strlen(c->staff) > STAFF_NO_MAX || c->staff[strspn(c->staff, "0123456789")] != '\0'))
		body_fail(&c->body.top, "staff", CODE_BAD_VALUE, "must be 1 to 12 digits");
	if (api_check_body(c->req, &c->body) && check_store(c->req, c->match.arg[0]))
		return true;
	change_destroy(c);
	return false;
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct change *c = op->ctx;

	if (PQntuples(rows) != 1 || PQfnumber(rows, "employee") != CHANGE_STAFF_EMPLOYEE)
		return;
	json_decref(c->employee);
	c->employee = json_loads(pg_text(rows, 0, CHANGE_STAFF_EMPLOYEE), 0, NULL);
	snprintf(c->error, sizeof(c->error), "%s", pg_text(rows, 0, CHANGE_STAFF_ERROR));
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct change *c = op->ctx;

	if (err == ERR_STATE) {
		api_reply_error(c->req, CODE_NOT_FOUND, "store", NULL);
	} else if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else if (c->error[0] != '\0') {
		api_refuse_by_name(c->req, c->error);
	} else {
		settings_changed(c->h, c->match.arg[0]);
		if (c->code[0] != '\0')
			sqljson_set(c->employee, json_pack("{s:s, s:o}", "code", c->code,
							   "expires_at", api_time(c->expires_ms)));
		api_reply(c->req, c->code[0] != '\0' || strcmp(c->action, "add") == 0 ? 201 : 200,
			  json_incref(c->employee));
	}
	change_destroy(c);
}

/* Takes c, whose terms are set. */
static void submit(struct change *c)
{
	snprintf(c->now_ms, sizeof(c->now_ms), "%lld", (long long)hq_wall_ms());
	c->op = (struct book_op){
		.on_rows = on_rows,
		.done = on_done,
		.ctx = c,
		.n_statements = 1,
		.statements = { { .sql = change_staff_sql,
				  .n_params = 5,
				  .values = { c->match.arg[0], c->staff, c->action, c->terms,
					      c->now_ms },
				  .want_rows = 1 } },
	};
	book_submit(c->h->book, &c->op);
}

/* Read "rights" as a new array, in their usual order. NULL: they are absent. */
static json_t *read_rights(struct body_scope *top, enum body_need need)
{
	struct body_scope list;
	size_t n = body_array(top, "rights", need, 0, 2 * STAFF_N_RIGHTS, &list);
	unsigned rights = 0;

	for (size_t i = 0; i < n; i++) {
		unsigned right = staff_right_parse(
			body_item_text(&list, i, &(struct body_text){ 1, 64, BODY_ANY }));

		if (right == 0)
			body_fail_item(
				&list, i, CODE_BAD_VALUE,
				"must be sell, top_up, refund, change_price, stock or manage");
		rights |= right;
	}
	return json_is_array(json_object_get(top->value, "rights")) ? staff_rights_json(rights) :
								      NULL;
}

static void read_terms(struct change *c, enum body_need need)
{
	struct body_scope *top = &c->body.top;
	const char *name =
		body_text(top, "name", need, &(struct body_text){ 1, STAFF_NAME_MAX, BODY_ANY });
	json_t *rights = read_rights(top, need);

	if (name == NULL && rights == NULL)
		body_fail(top, "rights", CODE_MISSING_FIELD, "say what to change: name or rights");
	c->terms = sqljson_finish(json_pack("{s:s*, s:o*}", "name", name, "rights", rights));
}

void api_add_staff(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *c = change_create(h, req, m, "add");

	c->staff = body_text(&c->body.top, "staff", BODY_REQUIRED,
			     &(struct body_text){ 1, STAFF_NO_MAX, BODY_DIGITS });
	read_terms(c, BODY_REQUIRED);
	if (check(c))
		submit(c);
}

void api_set_staff(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *c = change_create(h, req, m, "set");

	read_terms(c, BODY_OPTIONAL);
	if (check(c))
		submit(c);
}

void api_disable_staff(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *c = change_create(h, req, m, "disable");

	c->terms = sqljson_finish(json_object());
	if (check(c))
		submit(c);
}

/* The permit names the employee too, so it ends if the number is given to somebody else. */
static bool use_permit(struct change *c, const char *name)
{
	char subject[2 * HTTP_SEGMENT_BYTES];

	snprintf(subject, sizeof(subject), "%s.%s", c->match.arg[0], c->match.arg[1]);
	return api_use_permit(c->req, &staff_proposals, "staff_code", subject,
			      json_pack("{s:s, s:s, s:s}", "store", c->match.arg[0], "staff",
					c->staff, "name", name),
			      c->reason);
}

static void issue_code(struct change *c)
{
	uint8_t hash[STAFF_CODE_HASH_BYTES];

	staff_code_create(c->code);
	staff_code_hash(c->h->account_key, c->match.arg[0], c->staff, c->code, hash);
	c->expires_ms = hq_wall_ms() + STAFF_CODE_TTL_MS;
	c->terms = sqljson_finish(json_pack("{s:o, s:I}", "code_hash",
					    sqljson_bytea(hash, sizeof(hash)), "code_expires_ms",
					    (json_int_t)c->expires_ms));
	submit(c);
}

static void on_manager(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *c = ctx;

	if (!api_check_row(c->req, err, rows, message)) {
		change_destroy(c);
	} else if (!pg_null(rows, 0, FIND_MANAGER_ERROR)) {
		api_refuse_by_name(c->req, pg_text(rows, 0, FIND_MANAGER_ERROR));
		change_destroy(c);
	} else if (use_permit(c, pg_text(rows, 0, FIND_MANAGER_NAME))) {
		issue_code(c);
	} else {
		change_destroy(c);
	}
}

void api_issue_staff_code(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *c = change_create(h, req, m, "code");

	if (check(c))
		db_query(api_quick_reader(h, req), find_manager_sql, 2,
			 (const char *const[]){ c->match.arg[0], c->staff }, on_manager, c);
}
