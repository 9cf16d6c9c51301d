#include "hq/io/people/period_proposals.h"

#include <string.h>

#include "hq/io/finance/periods.h"
#include "hq/io/people/period_proposals.sql.h"

static const struct proposal_obstacle obstacles[] = {
	{ "period_blocked period_running",
	  "该月尚未结束：须等所有门店和总部（UTC）的月末营业日都结束后才能结账。",
	  "This month still runs. It can be closed when its last business day is over in every shop, and at "
	  "headquarters, whose days end at 00:00 UTC." },
	{ "period_blocked period_before_open",
	  "更早的月份尚未结账，请按月份顺序结账（可用 tribctl period list 查看）。",
	  "An earlier month is still open. Months are closed in their order: see tribctl period list." },
	{ "period_closed", "该月已结账，账目不再变动。如需更正，请在未结账的月份中处理。",
	  "This month is closed, and never changes. Make a correction in the open month." },
	{ "never_reopened",
	  "已结账的月份不能反结账，因为其结算单可能已经付款。如需更正，请在未结账的月份中做退款或余额调整。",
	  "A closed month is never reopened, because its statements may have been paid. Make the correction in "
	  "the open month, by a refund or an adjustment." },
	{ "needs_two_people",
	  "该月仍有未了事项（见 tribctl period show），须由两人共同结账，但目前没有可以审批的人。",
	  "Something lacks in this month: see tribctl period show. Only two people may close it all the same, "
	  "and there is nobody who may approve for you." },
	{ NULL, NULL, NULL },
};

static const struct proposal *at_hand; /* proposals are carried out one after the other */

static void read_terms(struct body_scope *s, const char *action, json_t *terms)
{
	(void)s;
	(void)action;
	(void)terms;
}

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
		proposals_end(json_pack("{s:s}", "why", "this version cannot read the proposal"));
	else
		periods_close(p->h, p->id, end_day, on_closed);
}

const struct proposal_kind period_proposals = {
	.name = "period",
	.rights = RIGHT_BOOKS,
	.needs_person = true,
	.actions = (const char *const[]){ "close", "reopen", NULL },
	.read_terms = read_terms,
	.obstacle_sql = obstacle_sql,
	.obstacles = obstacles,
	.carry_out = carry_out,
};
