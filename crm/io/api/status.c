/* GET /v1/crm/status: how much work waits. */
#include "crm/io/api/routes.h"
#include "crm/io/api/status.sql.h"

void call_show_status(struct call *c)
{
	call_set_text(c, "version", TRIB_VERSION);
	call_query_row(c, via_reader, STATEMENT(show_status), call_reply_row);
}
