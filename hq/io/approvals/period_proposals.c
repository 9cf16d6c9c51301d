#include "hq/io/approvals/period_proposals.h"

#include <string.h>

#include "hq/io/approvals/period_proposals.sql.h"
#include "hq/io/finance/periods.h"

static const struct proposal *at_hand; /* proposals are carried out one after the other */

static void on_obstacle(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (err != 0)
		proposals_carried_out(NULL, err, NULL, message);
	else if (pg_null(rows, 0, 0))
		proposals_carried_out(NULL, ERR_AGAIN, NULL,
				      "the database did not close the month");
	else
		proposals_end(json_pack("{s:s}", "why", pg_text(rows, 0, 0)));
}

static void on_closed(int err, const char *message)
{
	if (err == 0)
		proposals_end(json_pack("{s:s}", "period", at_hand->subject));
	else if (err != ERR_STATE)
		proposals_carried_out(NULL, err, NULL, message);
	else
		db_query(at_hand->h->decisions,
			 "SELECT trib.period_obstacle(($1::text || '-01')::date)", 1,
			 &at_hand->subject, on_obstacle, NULL);
}

static void carry_out(const struct proposal *p)
{
	int32_t first_day, end_day;

	at_hand = p;
	if (strcmp(p->action, "close") != 0 || period_parse(p->subject, &first_day, &end_day) < 0)
		proposals_end(json_pack("{s:s}", "why", "proposal_unreadable"));
	else
		periods_close(p->h, p->id, end_day, on_closed);
}

const struct proposal_kind period_proposals = {
	.name = "period",
	.rights = RIGHT_BOOKS,
	.needs_user = true,
	.actions = (const char *const[]){ "close", "reopen", NULL },
	.obstacle_sql = obstacle_sql,
	.carry_out = carry_out,
};
