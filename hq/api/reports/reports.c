/* Admin API: the reports that depend on the caller's rights. Called by gate.c. The contract names the
 * same statement for the others, and schema/reports/reports.sql computes them all. */
#include "hq/api/gate.h"
#include "hq/api/reports/reports.sql.h"

void call_show_loss_prevention(struct call *c)
{
	call_set(c, "sees_accounts", json_boolean(api_caller(c->req)->rights & RIGHT_CARDS));
	call_query_row(c, via_replica, STATEMENT(report), call_reply_row);
}

/* Rule authors see this report too. */
void call_show_promotions(struct call *c)
{
	if ((api_caller(c->req)->rights & RIGHT_RULES) || api_check_rights(c->req, RIGHT_STORES))
		call_query_row(c, via_replica, STATEMENT(report), call_reply_row);
}

/* Rule authors see what sells. */
void call_show_sales(struct call *c)
{
	bool is_of_articles = call_is(c, "by", "sku") || call_is(c, "by", "category");
	unsigned rights = api_caller(c->req)->rights;

	if (is_of_articles && (rights & (RIGHT_RULES | RIGHT_STORES)) == RIGHT_RULES)
		call_query_row(c, via_replica, STATEMENT(article_sales), call_reply_row);
	else if (api_check_rights(c->req, RIGHT_STORES))
		call_query_row(c, via_replica, STATEMENT(report), call_reply_row);
}
