/* Admin API: issues the tokens and managers' codes for a list of stores, under one permit. Called by gate.c.
 *
 *   read the list ──> examine it in the database ──> use the permit ──> one transaction for all new stores */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config_http.h"
#include "common/io/enroll/enroll_token.h"
#include "common/io/fault.h"
#include "common/io/staff.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/routes.h"
#include "hq/io/api/stores/store_set.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/api/stores/store_list.sql.h"

#define STORES_MAX 1000
#define DAYS_DEFAULT 7
#define DAYS_MAX 30
#define DAY_MS (24 * INT64_C(3600) * 1000)
#define MANAGER_STAFF "1"
#define SUBJECT_HASH_BYTES 6

struct list {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct json_body body; /* owns `reason` */
	const char *reason;
	int64_t days, expires_ms;
	json_t *stores; /* owned; the request's, with defaults and without empty fields */
	json_t *items; /* owned; the answer's, by store code, in the list's order */
	char *rows, *rights; /* owned; parameters. `rows` has the new stores with their secrets */
	char valid_text[24], now_text[24], expires_text[24];
};

static const char *text_of(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name));
}

static int32_t region_of(const json_t *store)
{
	return (int32_t)json_integer_value(json_object_get(store, "region"));
}

static void list_destroy(struct list *l)
{
	if (l->rows != NULL)
		sodium_memzero(l->rows, strlen(l->rows));
	free(l->rows);
	free(l->rights);
	json_decref(l->stores);
	json_decref(l->items);
	body_finish(&l->body);
	free(l);
}

/* ---- issuing ---- */

/* Make a store's secrets: add them to its item of the answer, and return its row for the statements. */
static json_t *issue(const struct list *l, json_t *store, json_t *item)
{
	const struct hq_region *region = streams_find_region(l->h, region_of(store));
	const char *staff = text_of(store, "manager_staff");
	struct {
		struct enroll_code code;
		char text[ENROLL_CODE_TEXT_BYTES], token[ENROLL_TOKEN_TEXT_BYTES];
		char manager_code[STAFF_CODE_CHARACTERS + 1];
	} s;
	uint8_t id[ENROLL_CODE_ID_BYTES], hash[STAFF_CODE_HASH_BYTES];
	json_t *row = json_copy(store);

	enroll_code_create(l->h->keys.sign_pub, &s.code);
	enroll_code_id(&s.code, id);
	enroll_code_format(&s.code, s.text);
	enroll_token_format(true, s.text, region->enroll_endpoint, region->curve_key, s.token);
	staff_code_create(s.manager_code);
	staff_code_hash(l->h->account_key, text_of(store, "store"), staff, s.manager_code, hash);
	sqljson_set(row, json_pack("{s:o, s:o, s:o}", "code_id", sqljson_bytea(id, sizeof(id)),
				   "secret", sqljson_bytea(s.code.secret, sizeof(s.code.secret)),
				   "code_hash", sqljson_bytea(hash, sizeof(hash))));
	sqljson_set(item,
		    json_pack("{s:s, s:o, s:s, s:s, s:s}", "token", s.token, "expires_at",
			      api_time(l->expires_ms), "relay_endpoint", region->enroll_endpoint,
			      "manager_staff", staff, "manager_code", s.manager_code));
	sodium_memzero(&s, sizeof(s));
	return row;
}

static void reply(const struct list *l, int status)
{
	json_t *items = json_array(), *item;
	const char *code;

	json_object_foreach(l->items, code, item)
	{
		(void)json_array_append(items, item);
	}
	api_reply(l->req, status, json_pack("{s:o}", "items", items));
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	const struct list *l = op->ctx;

	if (PQfnumber(rows, "manager") != ISSUE_MANAGER_CODES_MANAGER)
		return;
	for (int i = 0; i < PQntuples(rows); i++)
		(void)json_object_set_new(
			json_object_get(l->items, pg_text(rows, i, ISSUE_MANAGER_CODES_CODE)),
			"manager", api_text(rows, i, ISSUE_MANAGER_CODES_MANAGER));
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct list *l = op->ctx;

	if (err == 0) {
		FAULT_POINT("enroll_list.after_commit");
		relays_directory_changed(l->h);
		reply(l, 201);
	} else if (err == ERR_STATE) {
		api_refuse(l->req, HQ_ERROR_LIST_OUTDATED);
	} else {
		api_reply_failed(l->req, err, message);
	}
	list_destroy(l);
}

/* Takes l, and borrows `fresh`: those of its stores that have not enrolled. */
static void submit(struct list *l, const json_t *fresh)
{
	int64_t now_ms = hq_wall_ms();
	int n = (int)json_array_size(fresh);
	json_t *rows = json_array(), *store;
	size_t i;

	l->expires_ms = now_ms + l->days * DAY_MS;
	json_array_foreach(fresh, i, store)
	{
		sqljson_append(rows,
			       issue(l, store, json_object_get(l->items, text_of(store, "store"))));
	}
	l->rows = sqljson_finish(rows);
	l->rights = sqljson_finish(staff_rights_json((1u << STAFF_N_RIGHTS) - 1));
	snprintf(l->valid_text, sizeof(l->valid_text), "%lld", (long long)(l->days * DAY_MS));
	snprintf(l->now_text, sizeof(l->now_text), "%lld", (long long)now_ms);
	snprintf(l->expires_text, sizeof(l->expires_text), "%lld", (long long)l->expires_ms);
	l->op = (struct book_op){
		.on_rows = on_rows,
		.done = on_done,
		.ctx = l,
		.n_statements = 6,
		.statements = {
			{ add_stores_sql, 1, { l->rows }, .want_rows = n },
			{ name_stores_sql, 1, { l->rows }, .want_rows = -1 },
			{ end_secrets_sql, 1, { l->rows }, .want_rows = -1 },
			{ add_codes_sql, 3, { l->rows, l->reason, l->valid_text }, .want_rows = n },
			{ add_managers_sql, 3, { l->rows, l->rights, l->now_text }, .want_rows = -1 },
			{ issue_manager_codes_sql, 3, { l->rows, l->expires_text, l->now_text },
			  .want_rows = n },
		},
	};
	book_submit(l->h->book, &l->op);
}

/* ---- examining ---- */

/* The terms have the whole list, so a store that enrols after the approval does not make the permit useless. The
 * subject is derived from them, so that several lists can wait at a time. */
static bool use_permit(const struct list *l)
{
	json_t *terms = json_pack("{s:O, s:I}", "stores", l->stores, "days", (json_int_t)l->days);
	char *text = sqljson_finish(json_incref(terms)), subject[32] = "list.";
	uint8_t hash[crypto_generichash_BYTES];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)text, strlen(text), NULL, 0);
	free(text);
	sodium_bin2hex(subject + strlen(subject), 2 * SUBJECT_HASH_BYTES + 1, hash,
		       SUBJECT_HASH_BYTES);
	return api_use_permit(l->req, &host_proposals, "enroll_stores", subject, terms, l->reason);
}

/* A relay without `advertise` reports the address that it has bound, which is every address by default. */
static bool has_address(const struct hq_region *r)
{
	struct endpoint e;

	return endpoint_parse(r->enroll_endpoint, &e) != 0 || !config_is_every_address(e.host);
}

/* Check the region of the i-th store of `fresh`, once for each region. False: the request has been answered. */
static bool check_region(const struct list *l, const json_t *fresh, size_t i)
{
	int32_t region = region_of(json_array_get(fresh, i));
	size_t n = 0;

	for (size_t k = 0; k < json_array_size(fresh); k++) {
		if (region_of(json_array_get(fresh, k)) != region)
			continue;
		if (k < i)
			return true;
		n++;
	}
	if (!api_check_relay(l->h, l->req, region))
		return false;
	if (!has_address(streams_find_region(l->h, region))) {
		char number[12];

		snprintf(number, sizeof(number), "%d", region);
		api_refuse_with(l->req, HQ_ERROR_LIST_RELAY_ADDRESS, number);
		return false;
	}
	if (roster_has_room(l->h, region, n * (ENROLL_CERTIFICATE_MAX + ROSTER_ITEM_HEADER_BYTES)))
		return true;
	api_refuse(l->req, HQ_ERROR_REGION_FULL);
	return false;
}

static enum hq_error error_of(const char *field)
{
	if (strcmp(field, "time_zone") == 0)
		return HQ_ERROR_LIST_TIME_ZONE;
	return strcmp(field, "entity") == 0 ? HQ_ERROR_LIST_ENTITY : HQ_ERROR_LIST_MANAGER;
}

/* Note each store's state, and add those that have not enrolled to `fresh`. False: the request has been answered. */
static bool examine(struct list *l, const PGresult *rows, json_t *fresh)
{
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *store = json_array_get(l->stores, (size_t)i);
		const char *code = text_of(store, "store"),
			   *state = pg_text(rows, i, EXAMINE_LIST_STATE);

		sqljson_set(json_object_get(l->items, code), json_pack("{s:s}", "state", state));
		if (strcmp(state, "new") != 0)
			continue;
		if (!pg_null(rows, i, EXAMINE_LIST_ERROR)) {
			api_refuse_with(l->req, error_of(pg_text(rows, i, EXAMINE_LIST_ERROR)),
					code);
			return false;
		}
		(void)json_array_append(fresh, store);
	}
	if (json_array_size(fresh) > 0 && !streams_has_room(l->h, json_array_size(fresh))) {
		api_refuse(l->req, HQ_ERROR_CHAIN_FULL);
		return false;
	}
	if (json_array_size(fresh) > 0 &&
	    (size_t)l->h->next_node + json_array_size(fresh) > NODE_MAX + 1) {
		api_refuse(l->req, HQ_ERROR_NO_STORE_NUMBERS);
		return false;
	}
	for (size_t i = 0; i < json_array_size(fresh); i++)
		if (!check_region(l, fresh, i))
			return false;
	return true;
}

static void on_examined(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct list *l = ctx;
	json_t *fresh = json_array();
	bool is_sound = api_check_row(l->req, err, rows, message) && examine(l, rows, fresh);

	if (is_sound && json_array_size(fresh) == 0) {
		reply(l, 200);
		list_destroy(l);
	} else if (is_sound && use_permit(l)) {
		submit(l, fresh);
	} else {
		list_destroy(l);
	}
	json_decref(fresh);
}

/* ---- reading ---- */

static const char *unless_empty(const char *text)
{
	return text != NULL && text[0] != '\0' ? text : NULL;
}

/* NULL: the body has an error. */
static json_t *read_store(struct body_scope *s, const char *code)
{
	int64_t region = body_int(s, "region", BODY_REQUIRED, 1, INT32_MAX, 0);
	int64_t cutoff = body_int(s, "cutoff_min", BODY_OPTIONAL, 0, 1439, -1);
	const char *entity =
		body_text(s, "entity", BODY_OPTIONAL, &(struct body_text){ 1, 64, BODY_ANY });
	const char *zone = body_text(s, "time_zone", BODY_OPTIONAL,
				     &(struct body_text){ 1, 64, BODY_PRINTABLE });
	const char *manager = body_text(s, "manager", BODY_OPTIONAL,
					&(struct body_text){ 1, STAFF_NAME_MAX, BODY_ANY });
	const char *staff = body_text(s, "manager_staff", BODY_OPTIONAL,
				      &(struct body_text){ 1, STAFF_NO_MAX, BODY_DIGITS });
	const struct store_contact contact = api_body_contact(s);

	if (code != NULL && !store_code_is_valid(code))
		body_fail(s, "store", CODE_BAD_VALUE,
			  "a store code is 1 to 15 letters, digits or '_'");
	body_end(s);
	if (s->body->code != CODE_OK)
		return NULL;
	return json_pack("{s:s, s:s*, s:s*, s:I, s:s*, s:s*, s:s*, s:o*, s:s*, s:s}", "store", code,
			 "name", contact.name, "name_en", unless_empty(contact.name_en), "region",
			 (json_int_t)region, "entity", entity, "phone", unless_empty(contact.phone),
			 "time_zone", zone, "cutoff_min", cutoff >= 0 ? json_integer(cutoff) : NULL,
			 "manager", manager, "manager_staff",
			 staff != NULL ? staff : MANAGER_STAFF);
}

/* False: the request has been answered. */
static bool read_list(struct list *l)
{
	struct json_body *b = &l->body;
	struct body_scope list, s;
	size_t n = body_array(&b->top, "stores", BODY_REQUIRED, 1, STORES_MAX, &list);

	l->days = body_int(&b->top, "days", BODY_OPTIONAL, 1, DAYS_MAX, DAYS_DEFAULT);
	l->reason = api_body_reason(b);
	for (size_t i = 0; i < n && body_item(&list, i, &s); i++) {
		const char *code = body_text(&s, "store", BODY_REQUIRED,
					     &(struct body_text){ 1, 64, BODY_ANY });
		json_t *store = read_store(&s, code);

		if (store == NULL && code != NULL) { /* users find a code faster than an index */
			api_reply_error(l->req, b->code, b->param,
					json_pack("{s:o}", "detail",
						  json_sprintf("store %s: %s", code, b->detail)));
			return false;
		}
		if (store == NULL)
			break;
		(void)json_array_append_new(l->stores, store);
		if (json_object_get(l->items, code) != NULL) {
			api_refuse_with(l->req, HQ_ERROR_LIST_STORE_TWICE, code);
			return false;
		}
		(void)json_object_set_new(l->items, code,
					  json_pack("{s:s, s:s*}", "store", code, "name",
						    text_of(store, "name")));
	}
	return api_check_body(l->req, b);
}

void api_enroll_stores(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct list *l = xmalloc(sizeof(*l));
	char *stores;

	(void)m;
	*l = (struct list){ .h = h, .req = req, .stores = json_array(), .items = json_object() };
	api_open_body(req, &l->body);
	if (!read_list(l)) {
		list_destroy(l);
		return;
	}
	stores = sqljson_finish(json_incref(l->stores));
	db_query(h->db, examine_list_sql, 1, (const char *const[]){ stores }, on_examined, l);
	free(stores);
}
