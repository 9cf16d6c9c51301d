#include "hq/io/approvals/exceptions.h"

#include <string.h>
#include "hq/io/approvals/exceptions.sql.h"

static const char *const actions[] = {
	"judge_anew", "write_off", "discard", "refund", "close", NULL
};

/* The number of the ledger account that the proposal names; 0: none. */
static uint32_t bearer_of(const struct proposal *p)
{
	const char *name = json_string_value(json_object_get(p->terms, "ledger_account"));

	for (uint32_t i = 1; name != NULL && i <= LEDGER_ISSUED; i++) {
		if (strcmp(ledger_account_name((enum ledger_account)i), name) == 0)
			return i;
	}
	return 0;
}

static void carry_out(const struct proposal *p)
{
	if (strcmp(p->action, "refund") == 0)
		pay_back_run(p);
	else if (strcmp(p->action, "close") != 0)
		repair_run(p, bearer_of(p));
	else
		db_query(p->h->decisions, close_exception_sql, 2,
			 (const char *const[]){ p->subject, p->id }, proposals_carried_out, NULL);
}

const struct proposal_kind exception_proposals = {
	.name = "exception",
	.rights = RIGHT_EXCEPTIONS,
	.needs_user = true,
	.actions = actions,
	.obstacle_sql = obstacle_sql,
	.carry_out = carry_out,
};
