/* Gives trib-crm the contacts to which it is about to send (CR1, CR6), what its reception pages show of
 * members (CR22), and the key for its hashes. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "hq/api/gate.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/api/crm/contacts.sql.h"

static bool has_consent(const json_t *record, const char *today)
{
	const json_t *consent = json_object_get(record, "consent");
	const char *until = json_text(consent, "until");

	return json_is_object(consent) && strcmp(json_text(consent, "given_on"), today) <= 0 &&
	       (until[0] == '\0' || strcmp(until, today) >= 0);
}

static json_t *contact_json(struct call *c, const PGresult *rows, int row)
{
	static const char *const fields[] = { "name", "phone", "email", "wechat" };
	const char *changes = pg_text(rows, row, READ_CHANGES);
	json_t *record = member_vault_read(c->h, changes);
	bool is_agreed = has_consent(record, pg_text(rows, row, READ_TODAY));
	json_t *contact = json_pack("{s:o, s:b}", "account", api_account(rows, row, READ_ACCOUNT),
				    "has_consent", is_agreed);

	if (is_agreed || !call_is(c, "purpose", "marketing")) {
		for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
			if (json_text(record, fields[i])[0] != '\0')
				json_object_set(contact, fields[i],
						json_object_get(record, fields[i]));
		}
		member_vault_add_former_contacts(c->h, changes, record, contact);
	}
	if (call_is(c, "purpose", "required")) {
		json_t *phones = member_vault_former(c->h, changes, record, "phone");

		/* This sets nothing for NULL. */
		json_object_set(contact, "previous_phone", json_array_get(phones, 0));
		json_decref(phones);
	}
	json_decref(record);
	return contact;
}

static void on_read(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0)
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "contacts");
	else
		call_reply(c, call_list_of(c, rows, contact_json));
}

/* Set `uuids` to the argument `accounts`, as the text of a uuid[]. */
static void set_uuids(struct call *c)
{
	const json_t *accounts = call_json(c, "accounts");
	struct sqltext t = { 0 };

	for (size_t i = 0; i < json_array_size(accounts); i++) {
		char hex[2 * ACCOUNT_ID_BYTES + 1];
		uint8_t id[ACCOUNT_ID_BYTES] = { 0 };

		(void)!account_parse(json_string_value(json_array_get(accounts, i)), id);
		sqltext_addf(&t, "%c%s", i == 0 ? '{' : ',',
			     sodium_bin2hex(hex, sizeof(hex), id, sizeof(id)));
	}
	sqltext_add(&t, "}");
	call_set_text(c, "uuids", t.data);
	sqltext_finish(&t);
}

/* Restored books may contain members who were erased since the backup. */
static void read_members(struct call *c, struct statement s, call_step *next)
{
	if (streams_may_decide(c->h))
		call_query(c, via_actions, s, next);
	else
		api_put_off(c->h, c->req);
}

void call_read_contacts(struct call *c)
{
	set_uuids(c);
	read_members(c, STATEMENT(read), on_read);
}

/* ---- the reception page ---- */

/* The member of a row of `read_names` or `reveal`, or NULL. The call owns it. */
static json_t *record_of(struct call *c, const PGresult *rows, int row)
{
	return call_own_json(c, member_vault_read(c->h, pg_text(rows, row, READ_CHANGES)));
}

static json_t *name_json(struct call *c, const PGresult *rows, int row)
{
	json_t *masked = member_masked(record_of(c, rows, row));

	(void)json_object_del(masked, "phone"); /* no quota counts this call */
	return masked;
}

static void on_names(struct call *c, const PGresult *rows)
{
	call_reply(c, call_list_of(c, rows, name_json));
}

void call_read_masked_names(struct call *c)
{
	set_uuids(c);
	read_members(c, STATEMENT(read_names), on_names);
}

static void on_revealed(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0)
		call_refuse(c, CODE_NOT_FOUND, "store", NULL, NULL);
	else if (!pg_null(rows, 0, REVEAL_REFUSAL))
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, pg_text(rows, 0, REVEAL_REFUSAL));
	else
		call_reply(c, json_pack("{s:O?}", "phone",
					json_object_get(record_of(c, rows, 0), "phone")));
}

/* The gate logs this call with its account, its store and its reason, which names the device. */
void call_reveal_phone(struct call *c)
{
	read_members(c, STATEMENT(reveal), on_revealed);
}

void call_show_contact_key(struct call *c)
{
	char key[MEMBER_KEY_TEXT_BYTES];

	member_vault_crm_key(c->h, key);
	call_reply(c, json_pack("{s:s}", "key", key));
}
