/* Gives trib-crm the contacts to which it is about to send (CR1, CR6), what its reception pages show of
 * members (CR22), and the key for its hashes. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/io/api/crm/contacts.sql.h"

#define CONTACTS_MAX 500

enum purpose {
	PURPOSE_MARKETING,
	PURPOSE_SERVICE,
	PURPOSE_REQUIRED
};

static const char *const purposes[] = { "marketing", "service", "required", NULL };

/* The number that the member had before the present one, or before it was cleared; NULL: none. */
static json_t *previous_phone(const struct hqd *h, const uint8_t *id, const char *changes,
			      const char *present)
{
	json_t *previous = NULL;
	char *copy = xstrdup(changes), *rest;

	for (char *one = strtok_r(copy, ",", &rest); one != NULL;
	     one = strtok_r(NULL, ",", &rest)) {
		json_t *change = member_vault_open(&h->keys, id, one);
		const char *phone = member_text(change, "phone");

		if (phone[0] != '\0' && strcmp(phone, present) != 0) {
			json_decref(previous);
			previous = json_string(phone);
		}
		json_decref(change);
	}
	free(copy);
	return previous;
}

static bool has_consent(const json_t *record, const char *today)
{
	const json_t *consent = json_object_get(record, "consent");
	const char *until = member_text(consent, "until");

	return json_is_object(consent) && strcmp(member_text(consent, "given_on"), today) <= 0 &&
	       (until[0] == '\0' || strcmp(until, today) >= 0);
}

static json_t *contact_json(const struct api_call *c, const PGresult *rows, int row)
{
	static const char *const fields[] = { "name", "phone", "email", "wechat" };
	const char *changes = pg_text(rows, row, READ_CHANGES);
	uint8_t id[ACCOUNT_ID_BYTES] = { 0 };
	json_t *record, *contact;
	bool is_agreed;

	(void)!pg_uuid(rows, row, READ_SEALED_FOR, id); /* null only if there are no changes */
	record = member_vault_read(c->h, id, changes);
	is_agreed = has_consent(record, pg_text(rows, row, READ_TODAY));
	contact = json_pack("{s:o, s:b}", "account", api_account(rows, row, READ_ACCOUNT),
			    "has_consent", is_agreed);
	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
		if ((is_agreed || c->number != PURPOSE_MARKETING) &&
		    member_text(record, fields[i])[0] != '\0')
			json_object_set(contact, fields[i], json_object_get(record, fields[i]));
	}
	if (c->number == PURPOSE_REQUIRED) /* this sets nothing for NULL */
		json_object_set_new(contact, "previous_phone",
				    previous_phone(c->h, id, changes,
						   member_text(record, "phone")));
	json_decref(record);
	return contact;
}

static void on_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else if (PQntuples(rows) == 0) {
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "contacts");
	} else {
		json_t *items = json_array();

		for (int i = 0; i < PQntuples(rows); i++)
			api_items_add(&items, contact_json(c, rows, i));
		api_reply_items(c->req, items);
	}
	free(c);
}

/* Read "accounts" as the text of a uuid[]. */
static void read_accounts(struct body_scope *top, struct sqltext *ret)
{
	static const struct body_text bounds = { 1, ACCOUNT_TEXT_BYTES, BODY_NAME };
	struct body_scope list;
	size_t n = body_array(top, "accounts", BODY_REQUIRED, 1, CONTACTS_MAX, &list);

	for (size_t i = 0; i < n; i++) {
		const char *text = body_item_text(&list, i, &bounds);
		char hex[2 * ACCOUNT_ID_BYTES + 1];
		uint8_t id[ACCOUNT_ID_BYTES];

		if (text == NULL || account_parse(text, id) < 0)
			body_fail_item(&list, i, CODE_BAD_VALUE, "must be an account");
		else
			sqltext_addf(ret, "%c%s", i == 0 ? '{' : ',',
				     sodium_bin2hex(hex, sizeof(hex), id, sizeof(id)));
	}
	sqltext_add(ret, "}");
}

void api_read_contacts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct sqltext accounts = { 0 };
	struct json_body b;
	int purpose;

	(void)m;
	/* Restored books may contain members who were erased since the backup. */
	if (!streams_may_decide(h)) {
		api_put_off(h, req);
		return;
	}
	api_open_body(req, &b);
	purpose = body_word(&b.top, "purpose", BODY_REQUIRED, purposes);
	read_accounts(&b.top, &accounts);
	if (api_check_body(req, &b)) {
		struct api_call *c = api_call_create(h, req);

		c->number = purpose;
		db_query(h->actions, read_sql, 3,
			 (const char *const[]){ api_who(req), accounts.data, purposes[purpose] },
			 on_read, c);
	}
	sqltext_finish(&accounts);
	body_finish(&b);
}

/* ---- the reception page ---- */

/* The member of a row of `read_names` or `reveal`, as a new reference or NULL. */
static json_t *record_of(const struct api_call *c, const PGresult *rows, int row)
{
	uint8_t id[ACCOUNT_ID_BYTES] = { 0 };

	(void)!pg_uuid(rows, row, READ_SEALED_FOR, id); /* null only if there are no changes */
	return member_vault_read(c->h, id, pg_text(rows, row, READ_CHANGES));
}

static void on_names(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else {
		json_t *items = json_array();

		for (int i = 0; i < PQntuples(rows); i++) {
			json_t *record = record_of(c, rows, i), *masked = member_masked(record);

			(void)json_object_del(masked, "phone"); /* no quota counts this call */
			api_items_add(&items, masked);
			json_decref(record);
		}
		api_reply_items(c->req, items);
	}
	free(c);
}

void api_read_masked_names(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct sqltext accounts = { 0 };
	struct json_body b;

	(void)m;
	if (!streams_may_decide(h)) {
		api_put_off(h, req);
		return;
	}
	api_open_body(req, &b);
	read_accounts(&b.top, &accounts);
	if (api_check_body(req, &b))
		db_query(h->actions, read_names_sql, 1, (const char *const[]){ accounts.data },
			 on_names, api_call_create(h, req));
	sqltext_finish(&accounts);
	body_finish(&b);
}

static void on_revealed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else if (PQntuples(rows) == 0) {
		api_reply_error(c->req, CODE_NOT_FOUND, "store", NULL);
	} else if (!pg_null(rows, 0, REVEAL_REFUSAL)) {
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, pg_text(rows, 0, REVEAL_REFUSAL));
	} else {
		json_t *record = record_of(c, rows, 0);

		api_reply(c->req, 200,
			  json_pack("{s:O?}", "phone", json_object_get(record, "phone")));
		json_decref(record);
	}
	free(c);
}

/* The gate logs this call with its account, its store and its reason, which names the device. */
void api_reveal_phone(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char account[2 * ACCOUNT_ID_BYTES + 1];
	uint8_t id[ACCOUNT_ID_BYTES];
	struct json_body b;
	const char *store;

	if (!streams_may_decide(h)) {
		api_put_off(h, req);
		return;
	}
	api_open_body(req, &b);
	store = body_text(&b.top, "store", BODY_REQUIRED,
			  &(struct body_text){ 1, STORE_CODE_MAX - 1, BODY_PRINTABLE });
	(void)api_body_reason(&b);
	if (account_parse(m->arg[0], id) < 0)
		body_fail(&b.top, "account", CODE_BAD_VALUE, "must be an account");
	if (api_check_body(req, &b))
		db_query(h->actions, reveal_sql, 3,
			 (const char *const[]){
				 api_who(req),
				 sodium_bin2hex(account, sizeof(account), id, sizeof(id)), store },
			 on_revealed, api_call_create(h, req));
	body_finish(&b);
}

void api_show_contact_key(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char key[MEMBER_KEY_TEXT_BYTES];

	(void)m;
	member_vault_crm_key(h, key);
	api_reply(req, 200, json_pack("{s:s}", "key", key));
}
