#include "hq/io/people/exceptions.h"

#include <string.h>
#include "hq/io/people/exceptions.sql.h"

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

static const struct proposal_obstacle obstacles[] = {
	{ "already_decided", "该异常已处理完毕。", "This exception is closed already." },
	{ "holds_no_entry", "该异常没有待入账的流水，只能关闭（close）。",
	  "This exception holds no entry that could be booked: propose to close it." },
	{ "holds_an_entry", "该异常有一条流水尚未入账，不能直接关闭；请重新审核或核销。",
	  "This exception holds an entry that is not booked: judge it anew, or write it off." },
	{ "no_claim", "只有 store refund 登记的退款申请才能这样处理。",
	  "Only what tribctl store refund has noted can be refunded." },
	{ "not_revoked", "只有已吊销主机的流水才能作废；请重新审核或核销。",
	  "Only an entry of a revoked box can be discarded: judge this one anew, or write it off." },
	{ "not_first", "同一账户有更早的流水在隔离中，请先处理那一条（见 exception show）。",
	  "An earlier entry of this account is in quarantine. Begin with that one: exception show names it." },
	{ NULL, NULL, NULL },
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
	.needs_person = true,
	.actions = actions,
	.read_terms = read_terms,
	.obstacle_sql = obstacle_sql,
	.obstacles = obstacles,
	.carry_out = carry_out,
};
