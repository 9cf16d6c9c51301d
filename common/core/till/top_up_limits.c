#include "common/core/till/top_up_limits.h"

#include "common/core/ledger/items.h"
#include "common/core/money.h"

int64_t limit_without_member(const Trib__V1__AccountType *type)
{
	return type->has_anonymous_max ? type->anonymous_max : LIMIT_WITHOUT_MEMBER;
}

struct top_up_limits limits_of(const Trib__V1__AccountType *type, bool has_member)
{
	int64_t anonymous = limit_without_member(type);
	struct top_up_limits max = {
		.top_up_max = type->has_top_up_max ? type->top_up_max : LIMIT_WITH_MEMBER,
		.balance_max = type->has_balance_max ? type->balance_max : LIMIT_WITH_MEMBER,
	};

	if (!has_member && max.top_up_max > anonymous)
		max.top_up_max = anonymous;
	if (!has_member && max.balance_max > anonymous)
		max.balance_max = anonymous;
	return max;
}

/* The money paid that the whole account has, as far as this node knows. */
static int64_t principal_known(const struct account *acc, int64_t here)
{
	int64_t all;

	if (acc->elsewhere.principal < 0 || money_add(here, acc->elsewhere.principal, &all) < 0)
		return here;
	return all;
}

/* The money paid for the uses that the account's packages have left, as far as this node knows. */
static int64_t package_principal(const struct account *acc)
{
	struct item_sum x;
	int64_t sum = 0;

	for (uint32_t at = 0; items_next(acc, &at, &x);) {
		if (x.terms->unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		sum += x.held != NULL ? x.held->principal : 0;
		sum += x.other != NULL ? x.other->away.principal : 0;
	}
	return sum;
}

/* A package is no part of the balance (EN1). */
static bool is_within(const struct top_up_limits *max, int64_t principal,
		      const struct top_up_command *cmd)
{
	return cmd->paid <= max->top_up_max &&
	       (cmd->package != NULL || cmd->paid <= max->balance_max - principal);
}

enum code limits_check(const struct till_context *t, const struct account *acc,
		       const struct top_up_command *cmd, struct till_facts *facts)
{
	const Trib__V1__AccountType *type = rules_account_type(t->rules, acc->type);
	bool is_anonymous = acc->member == ACCOUNT_WITHOUT_MEMBER && !cmd->is_collected;
	struct top_up_limits max = limits_of(type, !is_anonymous);
	struct top_up_limits highest = limits_of(type, true);
	int64_t principal, in_packages = package_principal(acc);
	int64_t legal_max = limit_without_member(type);
	struct balance here;

	account_balance(acc, t->today, &here);
	principal = principal_known(acc, here.principal);
	/* The refusal names the limit that leaves less room. */
	if (is_anonymous && (cmd->package != NULL || legal_max - in_packages < max.balance_max) &&
	    cmd->paid > 0 && principal > legal_max - in_packages - cmd->paid) {
		max.balance_max = legal_max;
		facts->in_packages = in_packages;
	} else if (is_within(&max, principal, cmd)) {
		return CODE_OK;
	}
	facts->limits = max;
	facts->needs_member = is_anonymous && is_within(&highest, principal, cmd);
	if (money_add(principal, facts->in_packages, &facts->principal) < 0)
		facts->principal = principal;
	facts->is_old_news = is_within(&highest, here.principal, cmd);
	return CODE_LIMIT_EXCEEDED;
}
