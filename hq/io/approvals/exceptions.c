#include "hq/io/approvals/exceptions.h"

#include <string.h>
#include "hq/io/approvals/exceptions.sql.h"

static const char *const actions[] = {
	"judge_anew", "write_off", "discard", "refund", "close", NULL
};

/* The accounts that may bear a write-off. Others are compared with holdings, or with cash. */
static const char *const bearers[] = { "chain_loss", "receivable", "promotion_cost", "rounding",
				       NULL };

static void read_terms(struct body_scope *s, const char *action, json_t *terms)
{
	int i = strcmp(action, "write_off") == 0 ?
			body_word(s, "ledger_account", BODY_REQUIRED, bearers) :
			-1;

	if (i >= 0)
		(void)json_object_set_new(terms, "ledger_account", json_string(bearers[i]));
	if (strcmp(action, "close") != 0 && body_has(s, "through"))
		(void)json_object_set_new(
			terms, "through",
			json_integer(body_int(s, "through", BODY_REQUIRED, 1, INT64_MAX, 0)));
}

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
	.read_terms = read_terms,
	.obstacle_sql = obstacle_sql,
	.carry_out = carry_out,
};
