/* The calls about campaigns and their follow-ups. HQ itself keeps, changes and pauses campaigns. */
#include <stdlib.h>

#include "common/core/ledger/entry.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/api/campaigns.sql.h"

#define NAME_MAX_BYTES 64

/* Only HQ makes this call, with terms that it has checked. */
void api_preview_campaign(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES], *terms;
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	terms = json_dumps(b.root, JSON_COMPACT);
	api_answer(d, req, preview_sql, 2, (const char *const[]){ terms, crm_now(now) });
	free(terms);
	body_finish(&b);
}

void api_show_campaign(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES];

	if (text_is_valid(m->arg[0], NAME_MAX_BYTES))
		api_answer(d, req, show_campaign_sql, 2,
			   (const char *const[]){ m->arg[0], crm_now(now) });
	else
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
}

void api_list_follow_ups(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "store", "cursor", "limit", NULL };
	const char *store = http_query(req, "store"), *unknown = http_query_unknown(req, names);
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
	else if (store != NULL && !text_is_valid(store, NAME_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "store", NULL);
	else
		api_answer(d, req, list_follow_ups_sql, 3,
			   (const char *const[]){ store, cursor, limit });
}

void api_close_follow_up(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	if (api_check_id(req, m->arg[0]))
		api_answer(d, req, close_follow_up_sql, 2,
			   (const char *const[]){ m->arg[0], api_who(req) });
}
