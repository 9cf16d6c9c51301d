/* GET /v1/crm/status: how much work waits. */
#include "crm/io/api/routes.h"
#include "crm/io/api/status.sql.h"

void api_show_status(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, show_status_sql, 1, (const char *const[]){ TRIB_VERSION });
}
