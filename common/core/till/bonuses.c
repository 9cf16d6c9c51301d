#include "common/core/till/bonuses.h"

#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"
#include "common/core/till/package.h"
#include "common/core/till/sale_price.h"

/* The last day of a lot, by a rule that gave something for it. */
static int32_t rule_expires(const Trib__V1__TopUpRule *rule, int32_t business_day)
{
	int64_t day = (int64_t)business_day + rule->expires_days;

	return rule->has_expires_days && day < LOT_NEVER ? (int32_t)day : LOT_NEVER;
}

/* The last day on which what was paid can be spent. */
static int32_t principal_expires(const struct till_context *t, const char *type)
{
	const Trib__V1__AccountType *a = rules_account_type(t->rules, type);
	int64_t day = (int64_t)t->business_day + a->principal_days;

	return a->has_principal_days && day < LOT_NEVER ? (int32_t)day : LOT_NEVER;
}

static int add_give(struct arena *a, const char *rule, int64_t bonus, int64_t points,
		    Trib__V1__TopUp *body)
{
	Trib__V1__RuleGive *g = arena_alloc(a, sizeof(*g));

	if (g == NULL)
		return ERR_FULL;
	trib__v1__rule_give__init(g);
	g->rule = arena_strdup(a, rule);
	g->bonus = bonus;
	g->has_bonus = bonus != 0;
	g->points = points;
	g->has_points = points != 0;
	body->gives[body->n_gives++] = g;
	return g->rule != NULL ? 0 : ERR_FULL;
}

/* Give the tier for which the top-up is enough. The top-up's other bonuses are still those of the
 * previous tier. */
static int add_tier(const struct till_context *t, struct arena *a, Trib__V1__TopUp *body)
{
	const char *name = tier_of_top_up(t->rules, body->tier, body->paid);
	char *tier;

	if (name == NULL || body->without_bonus)
		return 0;
	tier = arena_strdup(a, name);
	if (tier == NULL || add_give(a, TIER_GIVE_RULE, 0, 0, body) < 0)
		return ERR_FULL;
	body->gives[body->n_gives - 1]->tier = tier;
	return 0;
}

/* True if all holds that the i-th top-up rule asks for. */
static bool is_met(const struct till_context *t, size_t i, const Trib__V1__TopUp *body)
{
	char region[REGION_TEXT_BYTES];
	struct cart c;

	if (!top_up_rule_applies(t->rules->top_ups[i], body->account_type))
		return false;
	if (t->book == NULL)
		return true;
	c = cart_of_context(t, region);
	c.tier = body->tier;
	c.paid_tiers = (const char *const *)body->paid_tiers;
	c.n_paid_tiers = body->n_paid_tiers;
	c.birthday = body->is_birthday;
	c.first_purchase = body->is_first_purchase;
	c.tenders = (const char *const *)&body->tender;
	c.n_tenders = 1;
	return rule_book_gives(t->book, i, &c);
}

/* A package's bonus is the list price of its uses less what was paid. No top-up rule adds to it. */
static int collect_package(const struct till_context *t, struct arena *a, Trib__V1__TopUp *body,
			   struct bonuses *ret)
{
	const Trib__V1__Package *p = package_on_sale(t, body->package);
	struct bonuses g = { .expires = LOT_NEVER, .principal_expires = LOT_NEVER };
	int64_t price = body->paid + body->from_balance;

	if (p == NULL || price < p->min_price || price > p->price || body->without_bonus)
		return ERR_INVALID;
	g.bonus = p->uses * p->list - price;
	g.bearers = (struct bearers){ g.bonus * p->hq_percent, g.bonus * p->issuer_percent };
	g.item.last_day = p->has_valid_days ? t->business_day + p->valid_days : LOT_NEVER;
	g.item.per_use = p->list;
	memcpy(g.item.id, p->id, strnlen(p->id, LOT_ITEM_MAX));
	body->gives = arena_alloc(a, 2 * sizeof(Trib__V1__RuleGive *));
	if (body->gives == NULL || add_give(a, p->id, g.bonus, 0, body) < 0 ||
	    add_tier(t, a, body) < 0)
		return ERR_FULL;
	*ret = g;
	return 0;
}

/* The position of the rule that gives most, among those that do not stack; n if there is none. */
static size_t find_best(const struct till_context *t, size_t n, const Trib__V1__TopUp *body)
{
	int64_t most_bonus = 0, most_points = 0;
	size_t best = n;

	for (size_t i = 0; i < n; i++) {
		const Trib__V1__TopUpRule *rule = t->rules->top_ups[i];
		int64_t bonus, points;

		if (rule->stacks || !is_met(t, i, body))
			continue;
		if (ladder_give(rule, body->paid, &bonus, &points) < 0)
			return i; /* add_rule() reports the overflow */
		if (bonus > most_bonus || (bonus == most_bonus && points > most_points)) {
			most_bonus = bonus;
			most_points = points;
			best = i;
		}
	}
	return best;
}

/* A lot has one last day, so a bonus of several rules lasts as long as the longest of them. */
static int add_rule(const struct till_context *t, const Trib__V1__TopUpRule *rule, struct arena *a,
		    Trib__V1__TopUp *body, struct bonuses *sum)
{
	int32_t expires = rule_expires(rule, t->business_day);
	int64_t bonus, points;
	int r = ladder_give(rule, body->paid, &bonus, &points);

	if (r < 0 || (bonus == 0 && points == 0))
		return r;
	if (bonus > 0 && (sum->bonus == 0 || expires > sum->expires))
		sum->expires = expires;
	r = add_give(a, rule->id, bonus, points, body);
	if (r == 0)
		r = money_add(sum->bonus, bonus, &sum->bonus);
	if (r == 0)
		r = money_add(sum->points, points, &sum->points);
	if (r < 0)
		return r;
	if (sum->bonus > AMOUNT_MAX)
		return ERR_FULL;
	sum->bearers.hq += bonus * rule->hq_percent;
	sum->bearers.issuer += bonus * rule->issuer_percent;
	return 0;
}

int bonuses_collect(const struct till_context *t, struct arena *a, Trib__V1__TopUp *body,
		    struct bonuses *ret)
{
	struct bonuses sum = { .expires = LOT_NEVER,
			       .principal_expires = principal_expires(t, body->account_type) };
	size_t n = t->rules != NULL && !body->without_bonus ? t->rules->n_top_ups : 0, best;

	if (body->package != NULL)
		return collect_package(t, a, body, ret);
	body->gives = arena_alloc(a, (n + 1) * sizeof(Trib__V1__RuleGive *));
	if (body->gives == NULL)
		return ERR_FULL;
	best = find_best(t, n, body);
	for (size_t i = 0; i < n; i++) {
		const Trib__V1__TopUpRule *rule = t->rules->top_ups[i];
		int r = 0;

		if (i == best || (rule->stacks && is_met(t, i, body)))
			r = add_rule(t, rule, a, body, &sum);
		if (r < 0)
			return r;
	}
	if (add_tier(t, a, body) < 0)
		return ERR_FULL;
	*ret = sum;
	return sum.points <= AMOUNT_MAX ? 0 : ERR_FULL;
}

static int64_t nearer(int64_t above, int64_t best, int64_t amount)
{
	return amount > above && (best == 0 || amount < best) ? amount : best;
}

int64_t bonuses_next_step(const struct till_context *t, const Trib__V1__TopUp *body)
{
	int64_t next = 0;

	if (t->rules == NULL || body->without_bonus || body->package != NULL)
		return 0;
	for (size_t i = 0; i < t->rules->n_top_ups; i++) {
		const Trib__V1__TopUpRule *rule = t->rules->top_ups[i];
		size_t n = is_met(t, i, body) ? rule->n_steps : 0;

		for (size_t k = 0; k < n; k++)
			next = nearer(body->paid, next, rule->steps[k]->paid);
	}
	for (size_t i = 0; i < t->rules->n_tiers; i++) {
		const Trib__V1__Tier *tier = t->rules->tiers[i];

		if (tier->reach != NULL &&
		    tier_of_top_up(t->rules, body->tier, tier->reach->amount) == tier->name)
			next = nearer(body->paid, next, tier->reach->amount);
	}
	return next;
}
