/* Users' calls that count, save, list and remove segments. */
#include <stdlib.h>

#include "common/io/http/segment.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/api/segments.sql.h"

/* Returns the body's `conditions` as text, which the caller frees; NULL if they are missing. */
static char *read_conditions(struct json_body *b)
{
	struct body_scope conditions;

	if (!body_object(&b->top, "conditions", BODY_REQUIRED, &conditions))
		return NULL;
	segment_read(&conditions);
	return json_dumps(conditions.value, JSON_COMPACT | JSON_REAL_PRECISION(15));
}

void api_count_segment(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES], *conditions;
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	conditions = read_conditions(&b);
	if (api_check_body(req, &b))
		api_answer(d, req, count_segment_sql, 2,
			   (const char *const[]){ conditions, crm_now(now) });
	free(conditions);
	body_finish(&b);
}

void api_list_segments(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES];

	(void)m;
	api_answer(d, req, list_segments_sql, 1, (const char *const[]){ crm_now(now) });
}

void api_save_segment(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char now[CRM_TIME_BYTES], *conditions;
	const char *id, *name;
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	id = body_text(&b.top, "id", BODY_REQUIRED, &(struct body_text){ 1, 32, BODY_NAME });
	name = body_text(&b.top, "name", BODY_OPTIONAL, &(struct body_text){ 1, 96, BODY_ANY });
	conditions = read_conditions(&b);
	if (id != NULL && id[0] == '.') /* "." and ".." cannot stand in a path */
		body_fail(&b.top, "id", CODE_BAD_VALUE, "must not begin with a dot");
	if (api_check_body(req, &b))
		api_answer(d, req, save_segment_sql, 5,
			   (const char *const[]){ id, name != NULL ? name : id, conditions,
						  api_who(req), crm_now(now) });
	free(conditions);
	body_finish(&b);
}

void api_remove_segment(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;

	api_open_body(req, &b);
	if (api_check_body(req, &b))
		api_answer(d, req, remove_segment_sql, 1, (const char *const[]){ m->arg[0] });
	body_finish(&b);
}
