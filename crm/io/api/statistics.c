/* The call that changes a member's tags. The other calls about statistics need only their statements. */
#include "common/io/http/segment.h"
#include "crm/io/api/routes.h"
#include "crm/io/api/statistics.sql.h"

static void check_tags(struct body_scope *body)
{
	segment_read_tags(body, "add");
	segment_read_tags(body, "remove");
}

void call_change_tags(struct call *c)
{
	if (!call_has(c, "add") && !call_has(c, "remove"))
		call_refuse(c, CODE_MISSING_FIELD, "add", "须提供 add 或 remove",
			    "add or remove is required");
	else if (call_check_with(c, check_tags))
		call_query_row(c, via_reader, STATEMENT(change_tags), call_reply_row);
}
