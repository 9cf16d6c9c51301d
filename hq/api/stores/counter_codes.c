/* Admin API: issues the codes that pair devices without a shell: those of several stores' managers at once, and a
 * till's. Called by gate.c, and by the calls that give a store a host. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/staff.h"
#include "common/io/xalloc.h"
#include "hq/api/hosted.h"
#include "hq/api/stores/stores.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/settings.h"
#include "hq/api/stores/counter_codes.sql.h"

#define TILL_CODE_TTL_MS (3600 * 1000)

/* Make a code, and return it as a new string. */
static json_t *create_code(const struct call *c, const char *store, const char *staff,
			   uint8_t ret_hash[STAFF_CODE_HASH_BYTES])
{
	char code[STAFF_CODE_CHARACTERS + 1];
	json_t *text;

	staff_code_create(code);
	staff_code_hash(c->h->account_key, store, staff, code, ret_hash);
	text = json_string(code);
	sodium_memzero(code, sizeof(code));
	return text;
}

/* ---- managers ---- */

/* The call's argument `managers` has the items of the answer, and `answer` is the answer. */
static void on_issued(struct call *c, const PGresult *rows)
{
	json_t *managers = call_json(c, "managers"), *answer = call_json(c, "answer"), *item;
	size_t i;

	if ((size_t)PQntuples(rows) != json_array_size(managers)) {
		api_refuse(c->req, HQ_ERROR_CHANGED_MEANWHILE);
		return;
	}
	json_array_foreach(managers, i, item)
	{
		settings_changed(c->h, json_text(item, "store"));
	}
	/* The store enrols within seconds, and the call could then not be repeated. So this comes last. */
	if (call_has(c, "request") &&
	    !hosted_request(c, call_text(c, "store"), call_text(c, "request"), answer))
		return;
	if (json_object_get(answer, "items") == NULL)
		(void)json_object_update_missing(answer, json_array_get(managers, 0));
	call_reply(c, json_incref(answer));
}

static void issue(struct call *c)
{
	int64_t expires_ms = call_int(c, "now_ms") + STAFF_CODE_TTL_MS;
	json_t *rows = json_array(), *item;
	uint8_t hash[STAFF_CODE_HASH_BYTES];
	size_t i;

	json_array_foreach(call_json(c, "managers"), i, item)
	{
		json_t *row = json_copy(item);
		json_t *code = create_code(c, json_text(item, "store"),
					   json_text(item, "manager_staff"), hash);

		sqljson_set(row,
			    json_pack("{s:o}", "code_hash", sqljson_bytea(hash, sizeof(hash))));
		sqljson_append(rows, row);
		sqljson_set(item, json_pack("{s:o, s:o}", "manager_code", code, "manager_code_ends",
					    api_time(expires_ms)));
	}
	call_set(c, "list", rows);
	call_set(c, "rights", staff_rights_json((1u << STAFF_N_RIGHTS) - 1));
	call_set_int(c, "expires_ms", expires_ms);
	call_query(c, via_writer, STATEMENT(issue_first_codes), on_issued);
}

static void read_managers(struct call *c, const PGresult *rows)
{
	call_set(c, "managers", xcheck(json_loads(pg_text(rows, 0, 0), 0, NULL)));
}

static void on_manager(struct call *c, const PGresult *rows)
{
	read_managers(c, rows);
	if (json_array_size(call_json(c, "managers")) > 0)
		issue(c);
	else
		call_reply(c, json_incref(call_json(c, "answer")));
}

void api_reply_with_manager(struct call *c, json_t *answer)
{
	call_set(c, "answer", answer);
	call_set(c, "codes", json_pack("[s]", json_text(answer, "store")));
	call_set(c, "adds", json_boolean(call_bool(c, "hosted")));
	call_query_row(c, via_db, STATEMENT(first_managers), on_manager);
}

/* The permit names each manager, so it ends if one of them changes. */
static void on_hosted_managers(struct call *c, const PGresult *rows)
{
	json_t *item;
	size_t i;

	read_managers(c, rows);
	if (json_array_size(call_json(c, "managers")) == 0) {
		api_refuse(c->req, HQ_ERROR_NO_HOSTED_STORES);
		return;
	}
	if (!api_use_permit(c->req, &staff_proposals, "manager_codes", "hosted",
			    json_pack("{s:o}", "managers",
				      json_deep_copy(call_json(c, "managers"))),
			    call_text(c, "reason")))
		return;
	json_array_foreach(call_json(c, "managers"), i, item)
	{
		(void)json_object_set(
			item, "counter_url",
			json_object_get(json_object_get(c->state, json_text(item, "store")),
					"counter_url"));
	}
	call_set(c, "answer", json_pack("{s:O}", "items", call_json(c, "managers")));
	issue(c);
}

void call_issue_manager_codes(struct call *c)
{
	json_t *codes = json_array(), *facts;
	const char *store;

	c->state = json_object_get(call_own_json(c, hosted_read(c->h)), "stores");
	json_object_foreach(c->state, store, facts)
	{
		sqljson_append(codes, json_string(store));
	}
	call_set(c, "codes", codes);
	call_set(c, "adds", json_true());
	call_query_row(c, via_db, STATEMENT(first_managers), on_hosted_managers);
}

/* ---- a till ---- */

static void on_till_code(struct call *c, const PGresult *rows)
{
	json_t *hosted = call_own_json(c, hosted_read(c->h));
	const char *store = call_text(c, "store");

	settings_changed(c->h, store);
	call_reply(c, json_pack("{s:s, s:I, s:O, s:o, s:O*}", "store", store, "lane",
				(json_int_t)call_int(c, "lane"), "code", c->state, "expires_at",
				api_time(pg_int(rows, 0, SAVE_TILL_CODE_EXPIRES_MS)), "counter_url",
				json_object_get(json_object_get(json_object_get(hosted, "stores"),
								store),
						"counter_url")));
}

static void on_till_store(struct call *c, const PGresult *rows)
{
	const char *store = call_text(c, "store");
	uint8_t hash[STAFF_CODE_HASH_BYTES];
	json_t *terms = api_terms_of(c);
	char subject[STORE_CODE_MAX + 8];

	(void)rows;
	call_set(c, "terms", terms);
	snprintf(subject, sizeof(subject), "%s.till", store);
	(void)json_object_set_new(terms, "store", json_string(store));
	if (!api_use_permit(c->req, &staff_proposals, "till_code", subject, json_copy(terms),
			    call_text(c, "reason")))
		return;
	c->state = call_own_json(c, create_code(c, store, STAFF_CODE_OF_TILL, hash));
	call_set_hex(c, "code_hash", hash, sizeof(hash));
	call_set_int(c, "expires_ms", call_int(c, "now_ms") + TILL_CODE_TTL_MS);
	call_query_row(c, via_writer, STATEMENT(save_till_code), on_till_code);
}

void call_issue_till_code(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(find_till_store), on_till_store);
}
