/* The calls about the devices that may use a store's reception page. HQ has checked the approval of a new one. */
#include <sodium.h>

#include "crm/io/api/routes.h"
#include "crm/io/events/revoked.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/api/receptions.sql.h"

/* 12 of these 32 characters are 60 bits, which nobody guesses within the code's hour. */
#define CODE_CHARACTERS "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"
#define CODE_FORM "xxxx-xxxx-xxxx"

void call_list_receptions(struct call *c)
{
	call_set_text(c, "revoked", revoked_ids());
	call_query_row(c, via_reader, STATEMENT(list), call_reply_row);
}

static void on_added(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows);

	(void)json_object_set(answer, "code", call_json(c, "code"));
	call_reply(c, answer);
}

static void add(struct call *c)
{
	char code[] = CODE_FORM, plain[sizeof(CODE_FORM)] = "";

	for (size_t i = 0, n = 0; code[i] != '\0'; i++) {
		if (code[i] != '-')
			code[i] = plain[n++] =
				CODE_CHARACTERS[randombytes_uniform(sizeof(CODE_CHARACTERS) - 1)];
	}
	call_set_text(c, "code", code);
	call_set_text(c, "hash", contact_key_hash("pairing", plain).hex);
	call_set_text(c, "revoked", revoked_ids());
	call_set_text(c, "url", config_string(c->d->config, "crm", "public_url"));
	call_query_row(c, via_reader, STATEMENT(add), on_added);
}

void call_add_reception(struct call *c)
{
	if (!config_has(c->d->config, "crm", "sign_in_template"))
		api_refuse(c->req, "page_not_served");
	else if (!contact_key_is_known())
		api_refuse(c->req, "crm_unavailable");
	else
		add(c);
}

/* The data folder's list has revoked the device, so a failure here changes nothing. */
static void on_removed(void *call, int err, const PGresult *rows, const char *message)
{
	(void)err, (void)rows, (void)message;
	call_reply(call, json_pack("{s:s}", "state", "revoked"));
}

/* The list comes first. If a crash left the row deleted but not listed, a restore would revive it. */
static void on_found(struct call *c, const PGresult *rows)
{
	const char *id = pg_text(rows, 0, 0);

	if (revoked_add(c->d, id) < 0)
		api_reply_failed(c->req, ERR_IO, "the data folder cannot be written");
	else
		db_query(c->d->reader, remove_sql, 1, &id, on_removed, c);
}

void call_revoke_reception(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(find), on_found);
}
