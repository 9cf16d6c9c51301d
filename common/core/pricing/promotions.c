/* The second stage: in each group the rule that takes off most, then the rules that stack. */
#include <string.h>

#include "common/core/pricing/pieces.h"
#include "common/core/pricing/run.h"
#include "common/core/pricing/share.h"

/* What a promotion would do now. */
struct offer {
	int64_t off; /* fen; taken off what the lines cost now, or off their shelf prices */
	int64_t saves; /* what the customer pays less than without it */
};

static int64_t sum_covered(const struct run *run, const int64_t *prices)
{
	int64_t sum = 0;

	for (size_t i = 0; i < run->n_covered; i++)
		sum += prices[run->covered[i]];
	return sum;
}

static const int64_t *measured_on(const struct run *run, const struct rule *rule)
{
	if (rule->min_on == BASE_SHELF)
		return run->shelf;
	return rule->min_on == BASE_PAID ? run->cost : run->selling;
}

/* With `repeat` each step gives as often as it fits into what the higher steps left. */
static int64_t repeated(const struct rule_book *b, const struct rule *rule, int64_t reached,
			int64_t limit)
{
	int64_t left = rule->max_times, off = 0;

	for (uint32_t i = rule->steps.n; i > 0 && left > 0 && off < limit; i--) {
		const struct rule_step *step = &b->steps[rule->steps.first + i - 1];
		int64_t times = least(reached / step->min, left), more;

		if (__builtin_mul_overflow(times, step->value, &more) || more > limit - off)
			return limit;
		off += more;
		left -= times;
		reached -= times * step->min;
	}
	return off;
}

/* The value of the highest step that is reached; false if none is. */
static bool find_value(const struct rule_book *b, const struct rule *rule, int64_t reached,
		       int64_t *ret)
{
	*ret = rule->value;
	for (uint32_t i = rule->steps.n; i > 0; i--) {
		const struct rule_step *step = &b->steps[rule->steps.first + i - 1];

		*ret = step->value;
		if (reached >= step->min)
			return true;
	}
	return rule->steps.n == 0;
}

/* What comes off by the rule's type and value, at these prices. */
static int64_t value_off(const struct run *run, const struct rule *rule, int64_t value,
			 const int64_t *prices, int64_t *ret_lacks)
{
	int64_t cost;

	if (rule->buy > 0)
		return pieces_off(run, rule, value, prices, ret_lacks);
	cost = sum_covered(run, prices);
	if (rule->type == RULE_FIXED)
		return least(value, cost);
	if (rule->type == RULE_TO_PAY)
		return cost > value ? cost - value : 0;
	return cost - mul_div_half_up(cost, PRICING_WHOLE - value, PRICING_WHOLE);
}

static bool is_exhausted(const struct run *run, const struct rule *rule)
{
	for (size_t i = 0; rule->has_budget && i < run->r->n_exhausted; i++)
		if (strcmp(run->r->exhausted[i], run->b->ids[rule->number]) == 0)
			return true;
	return false;
}

/* Work out what a rule would do to the lines that it covers. *ret_lacks belongs to a reason. */
static enum price_why make_offer(const struct run *run, const struct rule *rule, struct offer *ret,
				 int64_t *ret_lacks)
{
	const int64_t *base = measured_on(run, rule);
	const int64_t *prices = rule->on_shelf ? run->shelf : run->cost;
	int64_t reached = rule->steps.n > 0 ? sum_covered(run, base) : 0, value, off;

	if (!find_value(run->b, rule, reached, &value)) {
		*ret_lacks = run->b->steps[rule->steps.first].min - reached;
		return WHY_BELOW_MIN;
	}
	if (rule->min_qty > 0) {
		*ret_lacks = rule->min_qty - pieces_count(run, base);
		if (*ret_lacks > 0)
			return WHY_BELOW_QTY;
	}
	*ret_lacks = 0;
	if (rule->repeat)
		off = repeated(run->b, rule, reached, sum_covered(run, prices));
	else
		off = value_off(run, rule, value, prices, ret_lacks);
	if (*ret_lacks > 0)
		return WHY_BELOW_QTY;
	off = least(off, rule->max_value);
	off = least(off, sum_covered(run, prices) - sum_covered(run, run->lowest));
	ret->off = ret->saves = off;
	if (rule->on_shelf)
		ret->saves += sum_covered(run, run->cost) - sum_covered(run, run->shelf);
	if (ret->saves <= 0)
		return WHY_NO_GAIN;
	return is_exhausted(run, rule) ? WHY_BUDGET_USED_UP : WHY_NONE;
}

/* Put the covered lines back to their shelf prices, as if no rule had touched them. */
static void undo_discounts(struct run *run)
{
	struct priced *ret = run->ret;
	bool is_covered[PRICING_MAX_LINES] = { 0 };
	size_t n = 0;

	for (size_t i = 0; i < run->n_covered; i++) {
		size_t line = run->covered[i];

		is_covered[line] = true;
		run->selling[line] = run->cost[line] = run->shelf[line];
	}
	for (size_t i = 0; i < ret->n_discounts; i++)
		if (!is_covered[ret->discounts[i].line])
			ret->discounts[n++] = ret->discounts[i];
	ret->n_discounts = n;
}

/* Spread a discount over the covered lines by what they cost now. */
static int take_off(struct run *run, const struct rule *rule, int64_t off)
{
	int64_t weights[PRICING_MAX_LINES], limits[PRICING_MAX_LINES], parts[PRICING_MAX_LINES];

	if (rule->on_shelf)
		undo_discounts(run);
	for (size_t i = 0; i < run->n_covered; i++) {
		weights[i] = run->cost[run->covered[i]];
		limits[i] = weights[i] - run->lowest[run->covered[i]];
	}
	share_spread(off, weights, limits, run->n_covered, parts);
	for (size_t i = 0; i < run->n_covered; i++) {
		int r = 0;

		run->cost[run->covered[i]] -= parts[i];
		if (parts[i] > 0)
			r = run_add_discount(run, rule, run->covered[i], parts[i]);
		if (r < 0)
			return r;
	}
	return 0;
}

/* Apply the rule that saves most; of equal ones the first. */
static int hold_contest(struct run *run, uint32_t from, uint32_t end)
{
	const struct rule *winner = NULL;
	struct offer best = { 0, 0 }, offer;

	for (uint32_t i = match_next(run, from, end); i < end; i = match_next(run, i + 1, end)) {
		const struct rule *rule = &run->b->rules[i];
		enum price_why why = match_rule(run, rule);
		int64_t lacks = 0;

		if (why == WHY_NONE)
			why = make_offer(run, rule, &offer, &lacks);
		run_note(run, rule, why != WHY_NONE ? why : WHY_BEATEN, lacks);
		if (why != WHY_NONE || offer.saves <= best.saves)
			continue;
		best = offer;
		winner = rule;
	}
	if (winner == NULL)
		return 0;
	(void)match_rule(run, winner); /* its lines again */
	return take_off(run, winner, best.off);
}

static int apply_stacking(struct run *run, uint32_t from, uint32_t end)
{
	for (uint32_t i = match_next(run, from, end); i < end; i = match_next(run, i + 1, end)) {
		const struct rule *rule = &run->b->rules[i];
		enum price_why why = match_rule(run, rule);
		struct offer offer;
		int64_t lacks = 0;
		int r;

		if (why == WHY_NONE)
			why = make_offer(run, rule, &offer, &lacks);
		run_note(run, rule, why != WHY_NONE ? why : WHY_BEATEN, lacks);
		if (why != WHY_NONE)
			continue;
		r = take_off(run, rule, offer.off);
		if (r < 0)
			return r;
	}
	return 0;
}

int promotions_apply(struct run *run)
{
	const uint32_t *ends = run->b->stage_ends;
	int r = 0;

	for (int stage = STAGE_PROMOTIONS; stage < STAGE_RATES && r == 0; stage += 2) {
		r = hold_contest(run, ends[stage - 1], ends[stage]);
		if (r == 0)
			r = apply_stacking(run, ends[stage], ends[stage + 1]);
	}
	return r;
}
