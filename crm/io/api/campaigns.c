/* The calls about campaigns. HQ itself keeps, changes and pauses campaigns. */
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
