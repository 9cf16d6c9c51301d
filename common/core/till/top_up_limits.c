#include "common/core/till/top_up_limits.h"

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
	struct top_up_limits max =
		limits_of(type, acc->member != ACCOUNT_WITHOUT_MEMBER || cmd->is_collected);
	struct top_up_limits highest = limits_of(type, true);
	struct balance here;
	int64_t principal;

	account_balance(acc, t->today, &here);
	principal = principal_known(acc, here.principal);
	if (is_within(&max, principal, cmd))
		return CODE_OK;
	facts->limits = max;
	facts->principal = principal;
	facts->is_old_news = is_within(&highest, here.principal, cmd);
	return CODE_LIMIT_EXCEEDED;
}
