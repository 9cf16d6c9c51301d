/* Users' calls about the follower, the stages, the predictions, and one member's figures and tags. */
#include <stdlib.h>

#include "common/io/http/segment.h"
#include "crm/io/api/routes.h"
#include "crm/io/api/statistics.sql.h"

void api_show_statistics(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, show_statistics_sql, 0, NULL);
}

void api_rebuild(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	if (api_check_body(req, &b))
		api_answer(d, req, rebuild_sql, 0, NULL);
	body_finish(&b);
}

void api_list_stages(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, list_stages_sql, 1, (const char *const[]){ api_regions(req) });
}

void api_list_predictions(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, list_predictions_sql, 0, NULL);
}

void api_show_figures(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES];

	if (api_check_account(req, m->arg[0], account))
		api_answer(d, req, show_figures_sql, 1, (const char *const[]){ account });
}

void api_change_tags(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char account[ACCOUNT_HEX_BYTES];
	struct json_body b;

	api_open_body(req, &b);
	segment_read_tags(&b.top, "add");
	segment_read_tags(&b.top, "remove");
	if (!body_has(&b.top, "add") && !body_has(&b.top, "remove"))
		body_fail(&b.top, "add", CODE_MISSING_FIELD, "add or remove is required");
	if (api_check_body(req, &b) && api_check_account(req, m->arg[0], account)) {
		char *change = json_dumps(b.root, JSON_COMPACT);

		api_answer(d, req, change_tags_sql, 2, (const char *const[]){ account, change });
		free(change);
	}
	body_finish(&b);
}
