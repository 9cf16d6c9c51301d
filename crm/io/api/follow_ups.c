/* The calls about follow-ups: the tasks that campaigns open, and the notes that users write. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/date.h"
#include "common/io/time_zone.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/note_key.h"
#include "crm/io/api/follow_ups.sql.h"

#define STORE_MAX_BYTES 64

static void decrypt_note(json_t *follow_up)
{
	const char *hex = json_string_value(json_object_get(follow_up, "note"));

	if (hex != NULL)
		(void)json_object_set_new(follow_up, "note", note_decrypt(hex));
}

/* The statement has written one follow-up, or a list of them. */
static void on_follow_ups(void *req, int err, const PGresult *rows, const char *message)
{
	json_t *answer, *item;
	size_t i;

	if (!api_check_written(req, err, rows, message))
		return;
	answer = json_loads(pg_text(rows, 0, 0), 0, NULL);
	decrypt_note(answer);
	json_array_foreach(json_object_get(answer, "items"), i, item)
	{
		decrypt_note(item);
	}
	api_reply(req, 200, answer);
}

void api_list_follow_ups(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "store", "only", "cursor", "limit", NULL };
	const char *store = http_query(req, "store"), *unknown = http_query_unknown(req, names);
	const char *only = http_query(req, "only");
	int64_t after = api_query_number(req, "cursor", 0, INT64_MAX, 0);
	int64_t most = api_query_number(req, "limit", 1, 1000, 100);
	char cursor[24], limit[24];

	(void)m;
	snprintf(cursor, sizeof(cursor), "%lld", (long long)after);
	snprintf(limit, sizeof(limit), "%lld", (long long)most);
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (after < 0 || most < 0)
		api_reply_error(req, CODE_BAD_VALUE, after < 0 ? "cursor" : "limit", NULL);
	else if (store != NULL && !text_is_valid(store, STORE_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "store", NULL);
	else if (only != NULL && strcmp(only, "notes") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "only", NULL);
	else
		db_query(d->reader, list_follow_ups_sql, 4,
			 (const char *const[]){ store, only, cursor, limit }, on_follow_ups, req);
}

void api_close_follow_up(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	if (api_check_id(req, m->arg[0]))
		api_answer(d, req, close_follow_up_sql, 2,
			   (const char *const[]){ m->arg[0], api_who(req) });
}

void api_list_notes(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES];

	if (api_check_account(req, m->arg[0], account))
		db_query(d->reader, list_notes_sql, 1, (const char *const[]){ account },
			 on_follow_ups, req);
}

void api_add_note(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES], now[CRM_TIME_BYTES], hex[NOTE_HEX_BYTES];
	const char *text, *due_on;
	struct json_body b;
	int32_t day;

	api_open_body(req, &b);
	text = body_text(&b.top, "text", BODY_REQUIRED,
			 &(struct body_text){ 1, NOTE_MAX_BYTES, BODY_ANY });
	due_on =
		body_text(&b.top, "due_on", BODY_OPTIONAL, &(struct body_text){ 10, 10, BODY_ANY });
	if (due_on != NULL && (date_parse(due_on, &day) < 0 || day < time_zone_day(crm_wall_ms())))
		body_fail(&b.top, "due_on", CODE_BAD_VALUE, "must be a date, today or later");
	if (api_check_body(req, &b) && api_check_account(req, m->arg[0], account)) {
		note_encrypt(text, hex);
		db_query(d->reader, add_note_sql, 5,
			 (const char *const[]){ account, hex, due_on, api_who(req), crm_now(now) },
			 on_follow_ups, req);
	}
	body_finish(&b);
}
