/* The calls about members' tickets, and about their answers to surveys. */
#include <string.h>

#include "common/core/ids.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/note_key.h"
#include "crm/io/page/request.h"
#include "crm/io/api/tickets.sql.h"

/* The statement has written one ticket, or a list of them. */
static void on_tickets(void *req, int err, const PGresult *rows, const char *message)
{
	json_t *answer, *ticket;
	size_t i;

	if (!api_check_written(req, err, rows, message))
		return;
	answer = json_loads(pg_text(rows, 0, 0), 0, NULL);
	note_decrypt_all(json_object_get(answer, "messages"), "text");
	json_array_foreach(json_object_get(answer, "items"), i, ticket)
	{
		note_decrypt_all(json_object_get(ticket, "messages"), "text");
	}
	api_reply(req, 200, answer);
}

static bool is_state(const char *text)
{
	return strcmp(text, "open") == 0 || strcmp(text, "answered") == 0 ||
	       strcmp(text, "closed") == 0;
}

void api_list_tickets(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "state", "store", "account", "cursor", "limit", NULL };
	const char *state = http_query(req, "state"), *store = http_query(req, "store");
	const char *account = http_query(req, "account"), *unknown = http_query_unknown(req, names);
	int64_t before = api_query_number(req, "cursor", 0, INT64_MAX, 0);
	int64_t most = api_query_number(req, "limit", 1, 1000, 50);
	char cursor[24], limit[24], hex[ACCOUNT_HEX_BYTES];

	(void)m;
	snprintf(cursor, sizeof(cursor), "%lld", (long long)(before == 0 ? INT64_MAX : before));
	snprintf(limit, sizeof(limit), "%lld", (long long)most);
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (before < 0 || most < 0)
		api_reply_error(req, CODE_BAD_VALUE, before < 0 ? "cursor" : "limit", NULL);
	else if (state != NULL && !is_state(state))
		api_reply_error(req, CODE_BAD_VALUE, "state",
				json_pack("{s:s}", "detail", "must be open, answered or closed"));
	else if (store != NULL && !store_code_is_valid(store))
		api_reply_error(req, CODE_BAD_VALUE, "store", NULL);
	else if (account == NULL || api_check_account(req, account, hex))
		db_query(d->reader, list_tickets_sql, 5,
			 (const char *const[]){ state, store, account != NULL ? hex : NULL, cursor,
						limit },
			 on_tickets, req);
}

void api_show_ticket(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	if (api_check_id(req, m->arg[0]))
		db_query(d->reader, show_ticket_sql, 1, (const char *const[]){ m->arg[0] },
			 on_tickets, req);
}

void api_reply_to_ticket(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES], sealed[NOTE_HEX_BYTES];
	struct json_body b;
	const char *text;

	api_open_body(req, &b);
	text = body_text(&b.top, "text", BODY_REQUIRED,
			 &(struct body_text){ 1, NOTE_MAX_BYTES, BODY_ANY });
	if (api_check_body(req, &b) && api_check_id(req, m->arg[0])) {
		note_encrypt(text, sealed);
		if (contact_key_is_known())
			api_answer(d, req, reply_sql, 5,
				   (const char *const[]){ m->arg[0], api_who(req), sealed,
							  page_hash("text", text).text,
							  crm_now(now) });
		else
			api_refuse(req, "crm_unavailable");
	}
	body_finish(&b);
}

void api_take_ticket(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	if (api_check_id(req, m->arg[0]))
		api_answer(d, req, take_sql, 2, (const char *const[]){ m->arg[0], api_who(req) });
}

void api_close_ticket(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	if (api_check_id(req, m->arg[0]))
		api_answer(d, req, close_ticket_sql, 2,
			   (const char *const[]){ m->arg[0], api_who(req) });
}

void api_list_survey_scores(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *unknown = http_query_unknown(req, (const char *const[]){ "days", NULL });
	int64_t n = api_query_number(req, "days", 1, 3660, 30);
	char days[24], now[CRM_TIME_BYTES];

	(void)m;
	snprintf(days, sizeof(days), "%lld", (long long)n);
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (n < 0)
		api_reply_error(req, CODE_BAD_VALUE, "days", NULL);
	else
		api_answer(d, req, list_scores_sql, 3,
			   (const char *const[]){ api_regions(req), days, crm_now(now) });
}
