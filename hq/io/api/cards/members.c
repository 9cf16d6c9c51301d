/* Finds, shows, edits, exports and forgets members; routes.h has the paths. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/xalloc.h"
#include "hq/io/api/crm_client.h"
#include "hq/io/api/gate.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/members/member_news.h"
#include "hq/io/members/member_opt_outs.h"
#include "hq/io/members/member_rows.h"
#include "hq/io/streams.h"
#include "hq/io/api/cards/members.sql.h"

static const char *const fields[] = { "name",  "phone",  "birthday", "consent",
				      "email", "wechat", "address" };
#define N_FIELDS (sizeof(fields) / sizeof(fields[0]))

/* The first two columns of each query here are an account and changes of its member. */
static json_t *record_at(const struct hqd *h, const PGresult *rows, int row)
{
	uint8_t id[ACCOUNT_ID_BYTES] = { 0 };

	(void)!pg_uuid(rows, row, MEMBER_ACCOUNT, id); /* the column has this type */
	return member_vault_read(h, id, pg_text(rows, row, MEMBER_CHANGES));
}

/* Restored books may contain members who were erased since the backup. False: the request has been
 * dealt with. */
static bool may_read(struct hqd *h, struct http_request *req)
{
	if (streams_may_decide(h))
		return true;
	api_put_off(h, req);
	return false;
}

/* ---- a call, and its quota ---- */

struct member_call {
	struct hqd *h;
	struct http_request *req;
	uint8_t id[ACCOUNT_ID_BYTES];
	char account[2 * ACCOUNT_ID_BYTES + 1], years[8]; /* parameters */
	char hash[MEMBER_HASH_TEXT_BYTES]; /* of a search */
	const char *sql; /* static: of a search */
	const char *quota; /* static */
	void (*go_on)(struct member_call *c); /* takes c */
	struct book_op op;
	json_t *edited; /* owned: the fields that an edit sets */
	struct member_rows changes;
	enum member_opt_out opt_out; /* what the change is */
	PGresult *recorded; /* owned: the result of member_opt_outs_statement() */
	json_t *exported; /* owned: an export that waits for trib-crm */
	const char *awaited; /* static: its field that trib-crm is asked for */
};

static struct member_call *call_create(struct hqd *h, struct http_request *req)
{
	struct member_call *c = xmalloc(sizeof(*c));

	*c = (struct member_call){ .h = h, .req = req };
	return c;
}

static void call_destroy(struct member_call *c)
{
	member_rows_finish(&c->changes);
	json_decref(c->edited);
	json_decref(c->exported);
	free(c);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct member_call *c = ctx;

	if (err == 0 && pg_bool(rows, 0, 0)) {
		c->go_on(c);
		return;
	}
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, c->quota);
	call_destroy(c);
}

static void on_counted_for_page(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct member_call *c = ctx;

	if (err == 0 &&
	    (PQntuples(rows) == 0 || pg_uuid(rows, 0, COUNT_FOR_PAGE_RECORD_ACCOUNT, c->id) < 0)) {
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
		call_destroy(c);
		return;
	}
	c->quota = "page_members";
	sodium_bin2hex(c->account, sizeof(c->account), c->id, sizeof(c->id));
	on_counted(c, err, rows, message);
}

/* Count the call against a quota of its user, and call go_on() if it fits. Otherwise refuse it. An
 * account counts once a day. The administrator is no user, and has no quota. Takes c. */
static void count(struct member_call *c, const char *quota, void (*go_on)(struct member_call *c))
{
	c->quota = quota;
	c->go_on = go_on;
	if (api_is_for_crm(c->req))
		db_query(c->h->actions, count_for_page_sql, 2,
			 (const char *const[]){ api_who(c->req), c->account }, on_counted_for_page,
			 c);
	else if (api_caller(c->req)->kind != CALLER_USER)
		go_on(c);
	else
		db_query(c->h->actions, "SELECT trib.quota_take($1, 'user', $2, 1, nullif($3, ''))",
			 3, (const char *const[]){ quota, api_who(c->req), c->account }, on_counted,
			 c);
}

/* ---- searches ---- */

/* While the books are unverified, the member is left out, for the reason of may_read(). */
static json_t *found_json(struct hqd *h, const PGresult *r, int row)
{
	json_t *record = record_at(h, r, row),
	       *masked = pg_null(r, row, BY_PHONE_CHANGES) || !streams_may_decide(h) ?
				 NULL :
				 member_masked(record);

	json_decref(record);
	return json_pack("{s:o, s:o?, s:s, s:s, s:s}", "account",
			 api_account(r, row, BY_PHONE_ACCOUNT), "member", masked, "card_no_masked",
			 pg_text(r, row, BY_PHONE_CARD_NO_MASKED), "status",
			 pg_text(r, row, BY_PHONE_STATUS), "home_store",
			 pg_text(r, row, BY_PHONE_HOME_CODE));
}

static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err == 0)
		action_log_found(c->req, rows, BY_PHONE_ACCOUNT);
	api_reply_list(c, err, rows, message, found_json);
}

static void find(struct hqd *h, struct http_request *req, const char *sql, const char *what)
{
	db_query(api_reader(h, req), sql, 1, &what, on_found, api_call_create(h, req));
}

static void find_by_hash(struct member_call *c)
{
	find(c->h, c->req, c->sql, c->hash);
	call_destroy(c);
}

/* A search by card is not counted, so that a user can always find a lost card and block it. */
static void search(struct hqd *h, struct http_request *req, const struct member_search *x)
{
	struct member_call *c;

	if (x->card_no != NULL) {
		find(h, req, by_card_no_sql, x->card_no);
		return;
	}
	c = call_create(h, req);
	c->sql = x->last4 != NULL ? by_last4_sql : by_phone_sql;
	member_vault_hash(h, x->last4 != NULL ? x->last4 : x->phone, c->hash);
	count(c, "member_lookups", find_by_hash);
}

void api_search_members(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct member_search x;
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	member_read_search(&b, &x);
	/* A user must always be able to find a card in order to block it: see found_json(). */
	if (api_check_body(req, &b) && (x.card_no != NULL || may_read(h, req)))
		search(h, req, &x);
	body_finish(&b);
}

/* ---- one member ---- */

/* A call about the account that the path names. NULL: the request has been answered. */
static struct member_call *call_for(struct hqd *h, struct http_request *req,
				    const struct http_match *m)
{
	struct member_call *c = call_create(h, req);

	if (account_parse(m->arg[0], c->id) < 0) {
		api_reply_error(req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
		call_destroy(c);
		return NULL;
	}
	sodium_bin2hex(c->account, sizeof(c->account), c->id, sizeof(c->id));
	return c;
}

static void add_export(const struct member_call *c, const PGresult *r, json_t *answer)
{
	json_t *history = json_loads(pg_text(r, 0, EXPORT_HISTORY), 0, NULL);

	for (size_t i = 0; i < json_array_size(history); i++) {
		json_t *change = json_array_get(history, i);

		json_object_set_new(change, "member",
				    member_vault_read(c->h, c->id, member_text(change, "member")));
	}
	json_object_set_new(answer, "changes", history);
	json_object_set_new(answer, "balance", json_loads(pg_text(r, 0, EXPORT_BALANCE), 0, NULL));
	json_object_set_new(answer, "activities",
			    json_loads(pg_text(r, 0, EXPORT_ACTIVITIES), 0, NULL));
	sqljson_set(answer, json_loads(pg_text(r, 0, EXPORT_ITEMS), 0, NULL));
}

static json_t *accounts_json(const char *hex)
{
	char name[ACCOUNT_TEXT_BYTES];
	uint8_t id[ACCOUNT_ID_BYTES];
	json_t *list = json_array();

	while (*hex != '\0' &&
	       sodium_hex2bin(id, sizeof(id), hex, 2 * sizeof(id), NULL, NULL, &hex) == 0) {
		account_format(id, name);
		api_items_add(&list, json_string(name));
	}
	return list;
}

/* Mask the phone number, and show only the first character of a mail address's name or of an openid. */
static void mask_contacts(json_t *record)
{
	const char *email = member_text(record, "email"), *wechat = member_text(record, "wechat");
	char phone[MEMBER_PHONE_MAX + 1];

	member_phone_mask(member_text(record, "phone"), phone);
	if ((phone[0] != '\0' && json_object_set_new(record, "phone", json_string(phone)) < 0) ||
	    (email[0] != '\0' &&
	     json_object_set_new(record, "email",
				 json_sprintf("%c***%s", email[0], strchr(email, '@'))) < 0) ||
	    (wechat[0] != '\0' &&
	     json_object_set_new(record, "wechat", json_sprintf("%c***", wechat[0])) < 0))
		abort();
}

/* Only an export and the member's own page have the whole contacts. */
static json_t *member_json(const struct member_call *c, const PGresult *r)
{
	json_t *record = pg_null(r, 0, MEMBER_CHANGES) ? NULL : record_at(c->h, r, 0), *answer;
	bool is_export = PQnfields(r) > EXPORT_HISTORY;

	if (!is_export && !api_is_for_crm(c->req))
		mask_contacts(record);
	answer = json_pack("{s:o, s:o?, s:b, s:o}", "account", api_account(r, 0, MEMBER_ACCOUNT),
			   "member", record, "forgotten",
			   record == NULL && pg_bool(r, 0, MEMBER_IS_FORGOTTEN), "locked_until",
			   api_text(r, 0, MEMBER_LOCKED_UNTIL));
	if (!pg_null(r, 0, MEMBER_MERGED_WITH))
		json_object_set_new(answer, "merged_with",
				    accounts_json(pg_text(r, 0, MEMBER_MERGED_WITH)));
	if (is_export)
		add_export(c, r, answer);
	return answer;
}

static void on_member(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct member_call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else
		api_reply(c->req, 200, member_json(c, rows));
	call_destroy(c);
}

static void show(struct member_call *c)
{
	db_query(api_reader(c->h, c->req), member_sql, 1, (const char *const[]){ c->account },
		 on_member, c);
}

void api_show_member(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct member_call *c;

	if (may_read(h, req) && (c = call_for(h, req, m)) != NULL)
		count(c, "member_lookups", show);
}

static void complete_export(struct member_call *c);

/* The export fails if trib-crm does not answer, because the member could not see that something is missing. */
static void on_texts(void *ctx, const struct http_result *r)
{
	json_t *answer = r->status == 200 ? json_loadb(r->body, r->len, 0, NULL) : NULL;
	json_t *items = json_object_get(answer, "items");
	struct member_call *c = ctx;

	if (json_is_array(items) && json_string_value(json_object_get(answer, "next")) == NULL &&
	    json_object_set(c->exported, c->awaited, items) == 0) {
		complete_export(c);
	} else {
		api_refuse(c->req, HQ_ERROR_CRM_UNAVAILABLE);
		call_destroy(c);
	}
	json_decref(answer);
}

/* A list is null if it has texts that only trib-crm can decrypt. */
static void complete_export(struct member_call *c)
{
	char account[ACCOUNT_TEXT_BYTES], path[64 + ACCOUNT_TEXT_BYTES];

	account_format(c->id, account);
	if (json_is_null(json_object_get(c->exported, "follow_ups"))) {
		c->awaited = "follow_ups";
		snprintf(path, sizeof(path), "/v1/crm/accounts/%s/notes", account);
	} else if (json_is_null(json_object_get(c->exported, "tickets"))) {
		c->awaited = "tickets";
		snprintf(path, sizeof(path), "/v1/crm/tickets?limit=1000&account=%s", account);
	} else {
		api_reply(c->req, 200, json_incref(c->exported));
		call_destroy(c);
		return;
	}
	crm_call(c->h, "GET", path, NULL, on_texts, c);
}

static void on_exported(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct member_call *c = ctx;

	if (err != 0 || PQntuples(rows) == 0 || !crm_is_enrolled()) {
		on_member(c, err, rows, message);
		return;
	}
	c->exported = member_json(c, rows);
	complete_export(c);
}

static void export(struct member_call *c)
{
	db_query(api_reader(c->h, c->req), export_sql, 1, (const char *const[]){ c->account },
		 on_exported, c);
}

void api_export_member(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct member_call *c;
	struct json_body b;

	api_open_body(req, &b);
	(void)api_body_reason(&b);
	if (api_check_body(req, &b) && may_read(h, req) && (c = call_for(h, req, m)) != NULL)
		count(c, "member_records", export);
	body_finish(&b);
}

/* ---- changes ---- */

static void keep_first_result(struct book_op *op, const PGresult *rows)
{
	struct member_call *c = op->ctx;

	if (c->recorded == NULL)
		c->recorded = pg_copy(rows);
}

static void on_changed(struct book_op *op, int err, const char *message)
{
	struct member_call *c = op->ctx;
	bool is_noted = err != 0 || c->recorded == NULL ||
			member_opt_outs_note(c->h, c->recorded) == 0;

	PQclear(c->recorded);
	member_news_send(c->h);
	if (!is_noted) {
		api_refuse(c->req, HQ_ERROR_OPT_OUT_NOT_NOTED);
		call_destroy(c);
	} else if (err == 0) {
		show(c);
	} else {
		on_member(c, err, NULL, message);
	}
}

static void change(struct member_call *c, struct book_statement s)
{
	c->op = (struct book_op){ .done = on_changed, .ctx = c };
	if (c->opt_out != MEMBER_OPT_OUT_NONE) {
		c->op.on_rows = keep_first_result;
		c->op.statements[c->op.n_statements++] =
			member_opt_outs_statement(c->account, c->opt_out);
	}
	c->op.statements[c->op.n_statements++] = s;
	book_submit(c->h->book, &c->op);
}

/* Set the fields that "clear" names to null. */
static void read_cleared(struct body_scope *top, json_t *record)
{
	struct body_scope list;
	size_t n = body_array(top, "clear", BODY_OPTIONAL, 1, N_FIELDS, &list);

	for (size_t i = 0; i < n; i++) {
		const char *name = body_item_text(&list, i, &(struct body_text){ 1, 32, BODY_ANY });
		bool is_field = false;

		for (size_t k = 0; k < N_FIELDS && name != NULL; k++)
			is_field |= strcmp(name, fields[k]) == 0;
		if (!is_field || json_object_get(record, name) != NULL)
			body_fail_item(
				&list, i, CODE_BAD_VALUE,
				"must be name, phone, birthday, consent, email, wechat or address, "
				"and not be set as well");
		else if (json_object_set_new(record, name, json_null()) < 0)
			abort();
	}
}

static void edit(struct member_call *c)
{
	member_rows_add(&c->changes, c->h, c->id, c->edited, 0);
	change(c, member_rows_statement(&c->changes, MEMBER_EDITED));
}

void api_edit_member(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct member_call *c;
	struct json_body b;
	json_t *record;

	api_open_body(req, &b);
	(void)api_body_reason(&b);
	record = member_read(&b.top);
	member_read_contacts(&b.top, record);
	read_cleared(&b.top, record);
	if (api_is_for_crm(req) && json_object_get(record, "phone") != NULL)
		body_fail(&b.top, "phone", CODE_BAD_VALUE, "cannot be changed by trib-crm");
	if (json_object_size(record) == 0)
		body_fail(&b.top, "name", CODE_MISSING_FIELD,
			  "one of name, phone, birthday, consent, email, wechat, address and clear "
			  "is required");
	if (api_check_body(req, &b) && (c = call_for(h, req, m)) != NULL) {
		if (json_is_null(json_object_get(record, "consent")))
			c->opt_out = MEMBER_OPT_OUT_CONSENT;
		c->edited = json_incref(record);
		/* The phone number decides who finds the account. Any other change is a look too,
		 * because its answer has the record. */
		count(c,
		      json_object_get(record, "phone") != NULL ? "member_records" :
								 "member_lookups",
		      edit);
	}
	json_decref(record);
	body_finish(&b);
}

static void forget(struct member_call *c)
{
	c->opt_out = MEMBER_OPT_OUT_ERASURE;
	snprintf(c->years, sizeof(c->years), "%u",
		 (uint8_t)config_int(c->h->config, "hq", "keep_buyers_years"));
	change(c,
	       (struct book_statement){
		       .sql = "SELECT trib.forget_member(account, $2) FROM trib.account WHERE account = $1",
		       .n_params = 2,
		       .values = { c->account, c->years },
		       .want_rows = -1 });
}

void api_forget_member(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct member_call *c;
	struct json_body b;

	api_open_body(req, &b);
	(void)api_body_reason(&b);
	if (api_check_body(req, &b) && (c = call_for(h, req, m)) != NULL)
		count(c, "member_records", forget);
	body_finish(&b);
}
