/* Admin API: a user refunds an online payment. HQ counts it against the user's quota, and trib-crm carries it out. */
#include "hq/api/gate.h"
#include "hq/api/crm/online_refunds.sql.h"

static void on_counted(struct call *c, const PGresult *rows)
{
	if (pg_bool(rows, 0, 0))
		call_forward_to_crm(c);
	else
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "online_refunds");
}

void call_refund_online_payment(struct call *c)
{
	call_query_row(c, via_db, STATEMENT(count_online_refund), on_counted);
}
