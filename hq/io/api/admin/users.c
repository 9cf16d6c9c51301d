/* Admin API: adds users, and changes their roles, passwords and tokens. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/api/gate.h"
#include "hq/io/approvals/proposals.h"
#include "hq/io/clock.h"
#include "common/io/console/passwords.h"
#include "hq/io/streams.h"
#include "hq/io/relays/relays.h"

#define TOKEN_DAYS 90
#define TOKEN_MAX_DAYS 366
#define DAY_MS INT64_C(86400000)

/* One statement about a user, whose name is $1. The same transaction reads all users again. */
struct change {
	struct book_op op;
	struct http_request *req;
	struct json_body body;
	int n_values;
	struct sqltext values[6];
	char token[USER_TOKEN_BYTES]; /* "": it makes none */
	bool is_new;
	PGresult *user_rows; /* owned */
};

static json_t *user_json(const struct user *u, const char *token)
{
	return json_pack("{s:s, s:s, s:o, s:s, s:b, s:o, s:s*}", "name", u->name, "role",
			 u->role->name, "regions", users_regions_json(u), "state",
			 u->is_disabled ? "disabled" : "enabled", "has_password",
			 u->verifier[0] != '\0', "token_ends", api_time(u->token.ends_ms), "token",
			 token);
}

void api_list_users(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	json_t *items = json_array();

	(void)h;
	(void)m;
	for (size_t i = 0; users_at(i) != NULL; i++)
		api_items_add(&items, user_json(users_at(i), NULL));
	api_reply_items(req, items);
}

/* ---- a change ---- */

static struct sqltext *next_value(struct change *x)
{
	return &x->values[x->n_values++];
}

static struct change *change_create(struct http_request *req)
{
	struct change *x = calloc(1, sizeof(*x));

	if (x == NULL)
		abort();
	x->req = req;
	api_open_body(req, &x->body);
	if (body_has(&x->body.top, "reason"))
		(void)api_body_reason(&x->body);
	return x;
}

static void change_destroy(struct change *x)
{
	for (int i = 0; i < x->n_values; i++)
		sqltext_finish(&x->values[i]);
	sodium_memzero(x->token, sizeof(x->token));
	body_finish(&x->body);
	PQclear(x->user_rows);
	free(x);
}

/* NULL: there is no such user, and the request has been answered. */
static struct change *change_of(struct http_request *req, const struct user *u)
{
	struct change *x;

	if (u == NULL) {
		api_reply_error(req, CODE_NOT_FOUND, "user", NULL);
		return NULL;
	}
	x = change_create(req);
	sqltext_add(next_value(x), u->name);
	return x;
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct change *x = op->ctx;

	if (PQnfields(rows) > 1) {
		PQclear(x->user_rows);
		x->user_rows = pg_copy(rows);
	}
}

static void on_changed(struct book_op *op, int err, const char *message)
{
	struct change *x = op->ctx;
	const char *token = x->token[0] != '\0' ? x->token : NULL;
	struct user_token *found;

	relays_directory_changed(api_caller(x->req)->h);
	if (err == 0)
		err = users_load(x->user_rows);
	else if (err == ERR_IO && users_find(token, &found) != NULL)
		err = 0; /* the state that was read again shows the commit */
	if (err == 0) /* the user may be disabled now */
		proposals_resume(api_caller(x->req)->h);
	if (err == 0)
		api_reply(x->req, x->is_new ? 201 : 200,
			  user_json(users_named(x->values[0].data), token));
	else if (err == ERR_INVALID && x->is_new)
		api_refuse(x->req, HQ_ERROR_USER_EXISTS);
	else if (err == ERR_STATE)
		api_refuse(x->req, HQ_ERROR_USER_DISABLED);
	else
		api_reply_failed(x->req, err, message);
	change_destroy(x);
}

/* Takes x. */
static void submit(struct change *x, const char *sql)
{
	if (!api_check_body(x->req, &x->body)) {
		change_destroy(x);
		return;
	}
	x->op = (struct book_op){
		.on_rows = on_rows, .done = on_changed, .ctx = x, .n_statements = 2
	};
	x->op.statements[0] =
		(struct book_statement){ .sql = sql, .n_params = x->n_values, .want_rows = 1 };
	for (int i = 0; i < x->n_values; i++)
		x->op.statements[0].values[i] = x->values[i].data;
	x->op.statements[1] = (struct book_statement){ .sql = users_sql, .want_rows = -1 };
	book_submit(api_caller(x->req)->h->book, &x->op);
}

/* Add two values: the role, and its regions. */
static void read_role(struct hqd *h, struct change *x, enum body_need need)
{
	struct body_scope *top = &x->body.top, list;
	const char *name = body_text(top, "role", need, &(struct body_text){ 1, 64, BODY_ANY });
	const struct role *role = role_find(name != NULL ? name : "operations");
	size_t n = body_array(top, "regions", BODY_OPTIONAL, 1, USER_MAX_REGIONS, &list);
	struct sqltext *regions;

	if (role == NULL) {
		body_fail(
			top, "role", CODE_BAD_VALUE,
			"must be one of finance, operations, rule_author, support, regional_manager, auditor");
		return;
	}
	if (role->has_regions != (n > 0))
		body_fail(top, "regions", CODE_BAD_VALUE,
			  "a regional manager needs them, and no other role has any");
	sqltext_add(next_value(x), role->name);
	regions = next_value(x);
	for (size_t i = 0; i < n; i++) {
		json_int_t region = json_integer_value(json_array_get(list.value, i));

		if (region < 1 || region > INT32_MAX ||
		    streams_find_region(h, (int32_t)region) == NULL)
			body_fail_item(&list, i, CODE_BAD_VALUE, "there is no such region");
		sqltext_item_int(regions, region);
	}
	if (n > 0)
		sqltext_array_end(regions);
}

/* Add two values: a new token's hash, and its end. */
static void make_token(struct change *x)
{
	int64_t days = body_int(&x->body.top, "days", BODY_OPTIONAL, 1, TOKEN_MAX_DAYS, TOKEN_DAYS);
	uint8_t hash[USER_HASH_BYTES];

	users_make_token(x->token, hash);
	sqltext_add_hex(next_value(x), hash, sizeof(hash));
	sqltext_addf(next_value(x), "%lld", (long long)(hq_wall_ms() + days * DAY_MS));
}

/* ---- by the administrator ---- */

void api_add_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *x = change_create(req);
	const char *name = body_text(&x->body.top, "name", BODY_REQUIRED,
				     &(struct body_text){ 1, USER_NAME_MAX, BODY_ANY });

	(void)m;
	if (name != NULL && strpbrk(name, " ()") != NULL)
		body_fail(&x->body.top, "name", CODE_BAD_VALUE, "must not have spaces or brackets");
	x->is_new = true;
	sqltext_add(next_value(x), name != NULL ? name : "");
	read_role(h, x, BODY_OPTIONAL);
	make_token(x);
	submit(x, "INSERT INTO trib.person (name, role, regions, token_hash, token_ends_ms)"
		  " VALUES ($1, $2, $3::int4[], $4::bytea, $5::int8)");
}

void api_set_role(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const struct user *u = users_named(m->arg[0]);
	struct change *x = change_of(req, u);

	if (x == NULL)
		return;
	read_role(h, x, BODY_REQUIRED);
	sqltext_addf(next_value(x), "%u", u->rights_ever);
	submit(x, "UPDATE trib.person SET role = $2, regions = $3::int4[], is_disabled = false,"
		  " rights_ever = rights_ever | $4::int4 WHERE name = $1");
}

void api_disable_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *x = change_of(req, users_named(m->arg[0]));

	(void)h;
	if (x != NULL)
		submit(x,
		       "UPDATE trib.person SET is_disabled = true, verifier = NULL, token_ends_ms = 0,"
		       " token_hash = sha256(token_hash) WHERE name = $1");
}

/* ---- changes that users may also make for themselves ---- */

/* As change_of(). A user must have signed in: otherwise a stolen token could renew itself for ever.
 * The console's cookie does not count, since anybody may sit down at an open browser. */
static struct change *own_change_of(struct http_request *req, const char *name)
{
	const struct caller *c = api_caller(req);
	const struct user *u = users_named(name);

	if (c->kind == CALLER_ADMIN || u != users_named(c->name))
		return api_check_rights(req, RIGHT_USERS) ? change_of(req, u) : NULL;
	if (c->is_signed_in && http_bearer(req) != NULL)
		return change_of(req, u);
	api_refuse(req, HQ_ERROR_NEEDS_SIGN_IN);
	return NULL;
}

void api_renew_token(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *x = own_change_of(req, m->arg[0]);

	(void)h;
	if (x == NULL)
		return;
	make_token(x);
	submit(x, "UPDATE trib.person SET token_hash = $2::bytea, token_ends_ms = $3::int8"
		  " WHERE name = $1 AND NOT is_disabled");
}

static void on_hashed(void *ctx, const char *verifier)
{
	struct change *x = ctx;

	if (verifier == NULL) {
		api_reply_wait(x->req, PASSWORD_RETRY_MS);
		change_destroy(x);
		return;
	}
	sqltext_add(next_value(x), verifier);
	/* Whoever knew the old password may have made the token. */
	submit(x,
	       "UPDATE trib.person SET verifier = $2, token_ends_ms = token_ends_ms * (verifier IS NULL)::int4"
	       " WHERE name = $1 AND NOT is_disabled");
}

void api_set_password(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct change *x = own_change_of(req, m->arg[0]);
	const char *password;

	if (x == NULL)
		return;
	password = body_text(&x->body.top, "password", BODY_REQUIRED,
			     &(struct body_text){ PASSWORD_MIN, PASSWORD_MAX, BODY_ANY });
	if (!api_check_body(req, &x->body))
		change_destroy(x);
	else if (passwords_run(h->loop, api_caller(req)->address, password, NULL, on_hashed, x) < 0)
		on_hashed(x, NULL);
}
