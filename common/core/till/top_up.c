/* Decides top-ups (till.h); called by trib-store's core. */
#include "common/core/till/till.h"

#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/money.h"
#include "common/core/till/bonuses.h"
#include "common/core/till/package.h"
#include "common/core/till/savings.h"
#include "common/core/till/top_up_limits.h"

static int issue_lot(const struct till_context *t, const struct bonuses *g, int64_t paid,
		     struct draft *d)
{
	struct slice lot = {
		.lot = lot_id(t->node, t->incarnation, t->seq),
		.unit = TRIB__V1__UNIT__UNIT_VALUE,
		.issuer = t->node,
		.expires = g->expires,
		.principal_expires = g->principal_expires,
		.issued_ms = t->wall_ms,
		.issued_principal = paid,
		.issued_bonus = g->bonus,
		.bearers = g->bearers,
		.item = g->item,
	};
	Trib__V1__LotTerms *terms = draft_terms(d, &lot);

	if (terms == NULL)
		return ERR_FULL;
	return draft_add(d, TRIB__V1__UNIT__UNIT_VALUE, lot.lot, paid, g->bonus, terms);
}

static Trib__V1__TopUp *make_body(const struct top_up_command *cmd, struct arena *a)
{
	Trib__V1__TopUp *body = arena_alloc(a, sizeof(*body));

	if (body == NULL)
		return NULL;
	trib__v1__top_up__init(body);
	body->paid = cmd->paid;
	body->from_balance = cmd->from_balance;
	body->has_from_balance = cmd->from_balance != 0;
	body->tender = arena_strdup(a, cmd->tender);
	if (cmd->payment_ref != NULL)
		body->payment_ref = arena_strdup(a, cmd->payment_ref);
	if (body->tender == NULL || (cmd->payment_ref != NULL && body->payment_ref == NULL))
		return NULL;
	body->has_without_bonus = body->without_bonus = cmd->without_bonus;
	body->package = (char *)(uintptr_t)cmd->package;
	if (cmd->reason != NULL) {
		body->reason = arena_strdup(a, cmd->reason);
		if (body->reason == NULL)
			return NULL;
	}
	return body;
}

/* Record what rules may ask about the customer: nobody can find it out later. */
static int put_customer(const struct till_context *t, const struct account *acc, struct arena *a,
			Trib__V1__TopUp *body)
{
	struct draft_customer c;
	int r = draft_customer(t, acc, a, &c);

	if (r < 0)
		return r;
	body->account_type = c.account_type;
	body->tier = c.tier;
	body->paid_tiers = c.paid_tiers;
	body->n_paid_tiers = c.n_paid_tiers;
	body->has_is_birthday = body->is_birthday = c.is_birthday;
	body->has_is_first_purchase = body->is_first_purchase = c.is_first_purchase;
	return 0;
}

static bool has_expected_terms(const Trib__V1__Package *p, const struct top_up_command *cmd)
{
	return cmd->expected.uses == 0 ||
	       (p->uses == cmd->expected.uses && p->list == cmd->expected.list &&
		(p->has_valid_days ? p->valid_days : 0) == cmd->expected.valid_days);
}

static enum code check_package(const struct till_context *t, const struct top_up_command *cmd,
			       struct till_facts *facts)
{
	const Trib__V1__Package *p = package_on_sale(t, cmd->package);

	if (p == NULL || !has_expected_terms(p, cmd)) {
		facts->package_refusal = PACKAGE_NOT_ON_SALE;
		return CODE_NO_RULE;
	}
	facts->bought_package = p;
	if (facts->payable >= p->min_price && facts->payable <= p->price)
		return CODE_OK;
	facts->package_refusal = PACKAGE_PRICE;
	facts->param = cmd->paid > 0 ? "paid" : "from_balance";
	return CODE_BAD_VALUE;
}

static bool is_payment_valid(const struct top_up_command *cmd)
{
	enum tender_kind tender = tender_parse(cmd->tender);

	return money_is_amount(cmd->paid, cmd->from_balance > 0 ? 0 : 1) &&
	       money_is_amount(cmd->from_balance, 0) &&
	       (cmd->from_balance == 0 || cmd->package != NULL) && tender != TENDER_NONE &&
	       (tender == TENDER_KIND_STORED_VALUE) == (cmd->paid == 0);
}

static enum code take_from_balance(const struct till_context *t, const struct account *acc,
				   int64_t wanted, struct draft *d, struct till_facts *facts)
{
	struct lot_taken *taken = arena_alloc(d->arena, acc->n_slices * sizeof(*taken));
	int64_t sum;
	size_t n;

	if (acc->status != ACCOUNT_ACTIVE)
		return CODE_CARD_BLOCKED;
	if (taken == NULL)
		return CODE_INTERNAL;
	sum = lots_take(acc, t->today, rules_account_type(t->rules, acc->type)->consumption, wanted,
			taken, &n);
	facts->need =
		(struct till_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE, .amount = wanted - sum };
	if (sum < wanted)
		return facts->total >= wanted ? CODE_INSUFFICIENT_HERE : draft_shortage(t, acc);
	if (n > SALE_MAX_LOTS) {
		facts->param = "from_balance";
		facts->detail = DETAIL("将用到超过 512 个批次，请减少余额支付的金额",
				       "it would use more than 512 separate lots: take less");
		return CODE_BAD_VALUE;
	}
	return draft_take(d, taken, n) < 0 ? CODE_INTERNAL : CODE_OK;
}

enum code top_up_decide(const struct till_context *t, const struct account *acc,
			const struct top_up_command *cmd, struct arena *a,
			Trib__V1__Entry *ret_entry, struct till_facts *ret_facts)
{
	size_t n_effects = 2 + (cmd->from_balance > 0 ? acc->n_slices : 0);
	Trib__V1__Entry e = *ret_entry;
	struct till_facts facts = draft_facts(acc, t->today);
	struct draft d;
	struct bonuses g;
	enum code c;

	facts.payable = cmd->paid;
	*ret_facts = facts;
	if (!is_payment_valid(cmd))
		return CODE_BAD_VALUE;
	ret_facts->payable += cmd->from_balance;
	ret_facts->are_top_ups_forbidden = t->forbids_top_ups;
	if (t->forbids_top_ups)
		return CODE_NO_RULE;
	if (acc->status == ACCOUNT_CLOSED)
		return CODE_CARD_BLOCKED;
	c = cmd->package != NULL ? check_package(t, cmd, ret_facts) : CODE_OK;
	if (c != CODE_OK)
		return c;
	if (limits_check(t, acc, cmd, ret_facts) != CODE_OK)
		return CODE_LIMIT_EXCEEDED;
	e.body_case = TRIB__V1__ENTRY__BODY_TOP_UP;
	e.top_up = make_body(cmd, a);
	if (e.top_up == NULL || put_customer(t, acc, a, e.top_up) < 0 ||
	    bonuses_collect(t, a, e.top_up, &g) < 0 || draft_init(&d, a, n_effects) < 0 ||
	    issue_lot(t, &g, ret_facts->payable, &d) < 0)
		return CODE_INTERNAL;
	if (cmd->from_balance > 0 && !cmd->takes_nothing)
		c = take_from_balance(t, acc, cmd->from_balance, &d, ret_facts);
	if (c != CODE_OK)
		return c;
	if (draft_gain_points(&d, t, acc, g.points, 0) < 0 ||
	    savings_of_top_up(t, acc->memberships, a, &e) < 0 || draft_finish(&d, t, acc, &e) < 0)
		return CODE_INTERNAL;
	if (g.bonus < cmd->min_bonus || g.points < cmd->min_points) {
		ret_facts->param = "expected_terms";
		ret_facts->detail = DETAIL("按现行规则，赠送少于约定的数额",
					   "the rules now give less than this");
		return CODE_NO_RULE;
	}
	e.top_up->staff = (char *)(uintptr_t)cmd->credit.staff;
	e.top_up->second_staff = (char *)(uintptr_t)cmd->credit.second_staff;
	e.top_up->second_percent = cmd->credit.second_percent;
	e.top_up->has_second_percent = e.top_up->second_staff != NULL;
	*ret_entry = e;
	return CODE_OK;
}

size_t top_up_steps(const struct till_context *t, const struct account *acc,
		    const struct top_up_command *cmd, const Trib__V1__Entry *decided,
		    struct arena *a, Trib__V1__Entry ret[TOP_UP_MAX_STEPS])
{
	Trib__V1__TopUp body = *decided->top_up;
	struct top_up_command step = *cmd;
	struct till_facts unseen;
	size_t n = 0;

	step.min_bonus = step.min_points = 0;
	for (body.paid = 0; n < TOP_UP_MAX_STEPS; n++) {
		body.paid = step.paid = bonuses_next_step(t, &body);
		ret[n] = *decided;
		if (step.paid == 0 || top_up_decide(t, acc, &step, a, &ret[n], &unseen) != CODE_OK)
			break;
	}
	return n;
}
