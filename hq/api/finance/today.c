/* Admin API: today's figures, and what needs the caller's attention. Called by gate.c. */
#include "hq/api/gate.h"
#include "hq/api/finance/today.sql.h"

void call_show_today(struct call *c)
{
	call_set(c, "rights", rights_json(api_caller(c->req)->rights));
	call_query_row(c, via_reader, STATEMENT(today), call_reply_row);
}
