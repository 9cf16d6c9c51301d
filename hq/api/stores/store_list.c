/* Admin API: issues the tokens and managers' codes for a list of stores, under one permit. Called by gate.c.
 *
 *   read the list ──> examine it in the database ──> use the permit ──> one transaction for all new stores
 *
 * The call's state is a JSON object with the answer's items, by store code, in the list's order. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config_http.h"
#include "common/io/enroll/enroll_token.h"
#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/staff.h"
#include "common/io/xalloc.h"
#include "hq/api/repository.h"
#include "hq/api/hosted.h"
#include "hq/api/stores/stores.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/api/stores/store_list.sql.h"

#define DAY_MS (24 * INT64_C(3600) * 1000)
#define SUBJECT_HASH_BYTES 6

static int32_t region_of(const json_t *store)
{
	return (int32_t)json_integer_value(json_object_get(store, "region"));
}

/* ---- issuing ---- */

/* Make a store's secrets: add them to its item of the answer, and return its row for the statements. */
static json_t *issue(struct call *c, json_t *store, json_t *item)
{
	const struct hq_region *region = streams_find_region(c->h, region_of(store));
	const char *staff = json_text_or_null(store, "manager_staff");
	struct {
		struct enroll_code code;
		char text[ENROLL_CODE_TEXT_BYTES], token[ENROLL_TOKEN_TEXT_BYTES];
		char manager_code[STAFF_CODE_CHARACTERS + 1];
	} s;
	uint8_t id[ENROLL_CODE_ID_BYTES], hash[STAFF_CODE_HASH_BYTES];
	json_t *row = json_copy(store);

	enroll_code_create(c->h->keys.sign_pub, &s.code);
	enroll_code_id(&s.code, id);
	enroll_code_format(&s.code, s.text);
	enroll_token_format(true, s.text, region->enroll_endpoint, region->curve_key, s.token);
	staff_code_create(s.manager_code);
	staff_code_hash(c->h->account_key, json_text_or_null(store, "store"), staff, s.manager_code,
			hash);
	sqljson_set(row, json_pack("{s:o, s:o, s:o}", "code_id", sqljson_bytea(id, sizeof(id)),
				   "secret", sqljson_bytea(s.code.secret, sizeof(s.code.secret)),
				   "code_hash", sqljson_bytea(hash, sizeof(hash))));
	sqljson_set(item,
		    json_pack("{s:o, s:s, s:s}", "expires_at", api_time(call_int(c, "expires_ms")),
			      "manager_staff", staff, "manager_code", s.manager_code));
	sqljson_set(item, call_bool(c, "hosted") ?
				  json_pack("{s:s}", "code", s.text) :
				  json_pack("{s:s, s:s}", "token", s.token, "relay_endpoint",
					    region->enroll_endpoint));
	sodium_memzero(&s, sizeof(s));
	return row;
}

static void reply(struct call *c, int status)
{
	json_t *items = json_array(), *item, *answer;
	const char *code;

	json_object_foreach(c->state, code, item)
	{
		(void)json_array_append(items, item);
	}
	answer = json_pack("{s:o}", "items", items);
	if (!call_bool(c, "hosted"))
		repository_add_command(c->h, "tributary-store", answer);
	api_reply(c->req, status, answer);
}

/* Move the enrolment codes of hosted stores from the answer to trib-hosted (HS2). False: the request is answered. */
static bool hand_over(struct call *c)
{
	const char *store;
	json_t *item;

	json_object_foreach(c->state, store, item)
	{
		const char *code = json_text_or_null(item, "code");

		if (json_object_get(item, "token") != NULL)
			hosted_withdraw(c->h, store);
		if (code != NULL && !hosted_request(c, store, code, item))
			return false;
		(void)json_object_del(item, "code");
	}
	return true;
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct call *c = op->ctx;

	if (PQfnumber(rows, "manager") != LIST_MANAGERS_MANAGER)
		return;
	for (int i = 0; i < PQntuples(rows); i++)
		(void)json_object_set_new(json_object_get(c->state,
							  pg_text(rows, i, LIST_MANAGERS_CODE)),
					  "manager", api_text(rows, i, LIST_MANAGERS_MANAGER));
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct call *c = op->ctx;

	if (err == 0) {
		FAULT_POINT("enroll_list.after_commit");
		relays_directory_changed(c->h);
		if (hand_over(c))
			reply(c, 201);
	} else if (err == ERR_STATE) {
		api_refuse(c->req, HQ_ERROR_LIST_OUTDATED);
	} else {
		api_reply_failed(c->req, err, message);
	}
}

/* Borrows `fresh`: those of the stores that have not enrolled. */
static void submit(struct call *c, const json_t *fresh)
{
	struct book_op *op = call_alloc(c, sizeof(*op));
	int n = (int)json_array_size(fresh);
	json_t *rows = json_array(), *store;
	size_t i;

	call_set_int(c, "expires_ms", call_int(c, "now_ms") + call_int(c, "days") * DAY_MS);
	json_array_foreach(fresh, i, store)
	{
		sqljson_append(rows,
			       issue(c, store,
				     json_object_get(c->state, json_text_or_null(store, "store"))));
	}
	call_set(c, "list", rows);
	call_set(c, "rights", staff_rights_json((1u << STAFF_N_RIGHTS) - 1));
	*op = (struct book_op){ .on_rows = on_rows, .done = on_done, .ctx = c };
	if (api_add_statement(op, STATEMENT(add_stores), n) &&
	    api_add_statement(op, STATEMENT(name_stores), -1) &&
	    api_add_statement(op, STATEMENT(end_secrets), -1) &&
	    api_add_statement(op, STATEMENT(add_codes), n) &&
	    api_add_statement(op, STATEMENT(issue_manager_codes), n) &&
	    api_add_statement(op, STATEMENT(list_managers), n))
		book_submit(c->h->book, op);
}

/* ---- examining ---- */

/* The terms have the whole list, so a store that enrols after the approval does not make the permit useless. The
 * subject is derived from them, so that several lists can wait at a time. */
static bool use_permit(struct call *c)
{
	json_t *terms = api_terms_of(c);
	char *text = xcheck(json_dumps(terms, JSON_COMPACT | JSON_SORT_KEYS)),
	     subject[32] = "list.";
	uint8_t hash[crypto_generichash_BYTES];

	crypto_generichash(hash, sizeof(hash), (const uint8_t *)text, strlen(text), NULL, 0);
	free(text);
	sodium_bin2hex(subject + strlen(subject), 2 * SUBJECT_HASH_BYTES + 1, hash,
		       SUBJECT_HASH_BYTES);
	return api_use_permit(c->req, &host_proposals, "enroll_stores", subject, terms,
			      call_text(c, "reason"));
}

/* A relay without `advertise` reports the address that it has bound, which is every address by default. */
static bool has_address(const struct hq_region *r)
{
	struct endpoint e;

	return endpoint_parse(r->enroll_endpoint, &e) != 0 || !config_is_every_address(e.host);
}

/* Check the region of the i-th store of `fresh`, once for each region. False: the request has been answered. */
static bool check_region(struct call *c, const json_t *fresh, size_t i)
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
	if (!api_check_relay(c, region))
		return false;
	if (!call_bool(c, "hosted") && !has_address(streams_find_region(c->h, region))) {
		char number[12];

		snprintf(number, sizeof(number), "%d", region);
		api_refuse_with(c->req, HQ_ERROR_LIST_RELAY_ADDRESS, number);
		return false;
	}
	if (roster_has_room(c->h, region, n * (ENROLL_CERTIFICATE_MAX + ROSTER_ITEM_HEADER_BYTES)))
		return true;
	api_refuse(c->req, HQ_ERROR_REGION_FULL);
	return false;
}

static enum hq_error error_of(const char *field)
{
	if (strcmp(field, "time_zone") == 0)
		return HQ_ERROR_LIST_TIME_ZONE;
	return strcmp(field, "entity") == 0 ? HQ_ERROR_LIST_ENTITY : HQ_ERROR_LIST_MANAGER;
}

/* Note each store's state, and add those that have not enrolled to `fresh`. False: the request has been answered. */
static bool examine(struct call *c, const PGresult *rows, json_t *fresh)
{
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *store = json_array_get(call_json(c, "stores"), (size_t)i);
		const char *code = json_text_or_null(store, "store"),
			   *state = pg_text(rows, i, EXAMINE_LIST_STATE);

		sqljson_set(json_object_get(c->state, code), json_pack("{s:s}", "state", state));
		if (strcmp(state, "new") != 0)
			continue;
		if (!pg_null(rows, i, EXAMINE_LIST_WRONG_FIELD)) {
			api_refuse_with(c->req,
					error_of(pg_text(rows, i, EXAMINE_LIST_WRONG_FIELD)), code);
			return false;
		}
		(void)json_array_append(fresh, store);
	}
	if (json_array_size(fresh) > 0 && !streams_has_room(c->h, json_array_size(fresh))) {
		api_refuse(c->req, HQ_ERROR_CHAIN_FULL);
		return false;
	}
	if (json_array_size(fresh) > 0 && call_bool(c, "hosted") && !hosted_check(c, fresh))
		return false;
	for (size_t i = 0; i < json_array_size(fresh); i++)
		if (!check_region(c, fresh, i))
			return false;
	return true;
}

static void on_examined(struct call *c, const PGresult *rows)
{
	json_t *fresh = call_own_json(c, json_array());

	if (!examine(c, rows, fresh))
		return;
	if (json_array_size(fresh) == 0)
		reply(c, 200);
	else if (use_permit(c))
		submit(c, fresh);
}

/* ---- reading ---- */

static void remove_if_empty(json_t *store, const char *name)
{
	if (json_string_length(json_object_get(store, name)) == 0)
		(void)json_object_del(store, name);
}

void call_enroll_stores(struct call *c)
{
	json_t *items = c->state = call_own_json(c, json_object()), *store;
	size_t i;

	json_array_foreach(call_json(c, "stores"), i, store)
	{
		const char *code = json_text_or_null(store, "store");

		if (json_object_get(items, code) != NULL) {
			api_refuse_with(c->req, HQ_ERROR_LIST_STORE_TWICE, code);
			return;
		}
		remove_if_empty(store, "name_en");
		remove_if_empty(store, "phone");
		(void)json_object_set_new(items, code,
					  json_pack("{s:s, s:s*}", "store", code, "name",
						    json_text_or_null(store, "name")));
	}
	call_query_row(c, via_db, STATEMENT(examine_list), on_examined);
}
