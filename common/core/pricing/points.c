/* The last stages: points that pay, and points that are earned. */
#include "common/core/pricing/points.h"

#include "common/core/pricing/run.h"
#include "common/core/pricing/share.h"

/* The fewest points that pay what `points` of them pay, at most `limit` fen. */
static int64_t useful_points(const struct rule *rule, int64_t points, int64_t limit,
			     int64_t *ret_pays)
{
	/* p points pay at most `limit` exactly if p * num < (limit + 1) * den. */
	pricing_wide below = (pricing_wide)(uint64_t)(limit + 1) * (uint64_t)rule->den - 1;
	pricing_wide allowed = below / (uint64_t)rule->num;

	if (allowed < (uint64_t)points)
		points = (int64_t)allowed;
	*ret_pays = mul_div_down(points, rule->num, rule->den);
	return mul_div_up(*ret_pays, rule->den, rule->num);
}

int64_t points_worth(const struct rule_book *b, int64_t points)
{
	int64_t num = 1, den = 1;

	if (b != NULL && rule_book_takes_points(b)) {
		num = b->rules[b->stage_ends[STAGE_POINTS_PAY - 1]].num;
		den = b->rules[b->stage_ends[STAGE_POINTS_PAY - 1]].den;
	}
	return points / den > POINTS_WORTH_MAX / num ? POINTS_WORTH_MAX :
						       mul_div_down(points, num, den);
}

void points_pay(struct run *run)
{
	int64_t weights[PRICING_MAX_LINES], pays[PRICING_MAX_LINES], points[PRICING_MAX_LINES];
	uint32_t from = run->b->stage_ends[STAGE_POINTS_PAY - 1];
	const struct rule *rule = &run->b->rules[from];
	struct priced *ret = run->ret;
	int64_t cost = 0;

	if (run->r->use_points == 0 || from == run->b->stage_ends[STAGE_POINTS_PAY] ||
	    match_rule(run, rule) != WHY_NONE)
		return;
	for (size_t i = 0; i < run->n_covered; i++)
		cost += weights[i] = run->cost[run->covered[i]];
	ret->points_used = useful_points(rule, run->r->use_points,
					 mul_div_down(cost, rule->value, PRICING_WHOLE),
					 &ret->paid_by_points);
	share_spread(ret->paid_by_points, weights, NULL, run->n_covered, pays);
	/* A point can pay many fen, or a fen take many points: there is no limit for a line. */
	for (size_t i = 0; i < run->n_covered; i++)
		weights[i] = ret->points_used;
	share_spread(ret->points_used, pays, weights, run->n_covered, points);
	for (size_t i = 0; i < run->n_covered; i++) {
		struct priced_line *line = &ret->lines[run->covered[i]];

		line->by_points = pays[i];
		line->points = points[i];
	}
}

static int64_t common_factor(int64_t a, int64_t b)
{
	while (b != 0) {
		int64_t rest = a % b;

		a = b;
		b = rest;
	}
	return a;
}

/* Multiply a reduced rate by num/den, and reduce it. ERR_OVERFLOW. */
static int multiply(int64_t *rate_num, int64_t *rate_den, int64_t num, int64_t den)
{
	int64_t factor = common_factor(num, den), a, b;

	if (num == 0) {
		*rate_num = 0;
		*rate_den = 1;
		return 0;
	}
	num /= factor;
	den /= factor;
	a = common_factor(*rate_num, den);
	b = common_factor(num, *rate_den);
	if (__builtin_mul_overflow(*rate_num / a, num / b, &num) ||
	    __builtin_mul_overflow(*rate_den / b, den / a, &den) || num > PRICING_RATE_MAX ||
	    den > PRICING_RATE_MAX)
		return ERR_OVERFLOW;
	*rate_num = num;
	*rate_den = den;
	return 0;
}

/* Give the covered lines a rate, or multiply the one that they have. */
static int set_rates(struct run *run, const struct rule *rule, bool is_first)
{
	int64_t num = -1, den = 0, new_num = 0, new_den = 1;

	for (size_t i = 0; i < run->n_covered; i++) {
		struct priced_line *line = &run->ret->lines[run->covered[i]];

		if (is_first ? line->rate_den != 0 : line->rate_num == 0)
			continue; /* an earlier rule has this line; or there is nothing to multiply */
		if (line->rate_num != num || line->rate_den != den) {
			num = line->rate_num;
			den = line->rate_den;
			new_num = is_first ? 1 : num;
			new_den = is_first ? 1 : den;
			if (multiply(&new_num, &new_den, rule->num, rule->den) < 0)
				return ERR_OVERFLOW;
		}
		line->rate_num = new_num;
		line->rate_den = new_den;
	}
	return 0;
}

/* The points of lines that have these nets: lines of equal rates are added up, then rounded down. */
static int sum_points(const int64_t *nets, const int64_t *nums, const int64_t *dens, size_t n,
		      int64_t *ret)
{
	bool is_counted[PRICING_MAX_LINES];
	int64_t points = 0;

	for (size_t i = 0; i < n; i++)
		is_counted[i] = nums[i] == 0;
	for (size_t i = 0; i < n; i++) {
		int64_t sum = 0;
		pricing_wide earned;

		if (is_counted[i])
			continue;
		for (size_t k = i; k < n; k++) {
			if (is_counted[k] || nums[k] != nums[i] || dens[k] != dens[i])
				continue;
			sum += nets[k];
			is_counted[k] = true;
		}
		earned = (pricing_wide)(uint64_t)sum * (uint64_t)nums[i] / (uint64_t)dens[i];
		if (earned > INT64_MAX || __builtin_add_overflow(points, (int64_t)earned, &points))
			return ERR_OVERFLOW;
	}
	*ret = points;
	return 0;
}

int points_earn(struct run *run)
{
	int64_t nets[PRICING_MAX_LINES], nums[PRICING_MAX_LINES], dens[PRICING_MAX_LINES];
	const uint32_t *ends = run->b->stage_ends;
	uint32_t end = ends[STAGE_MULTIPLIERS];

	for (uint32_t i = match_next(run, ends[STAGE_RATES - 1], end); i < end;
	     i = match_next(run, i + 1, end)) {
		const struct rule *rule = &run->b->rules[i];

		if (match_rule(run, rule) == WHY_NONE &&
		    set_rates(run, rule, i < ends[STAGE_RATES]) < 0)
			return ERR_OVERFLOW;
	}
	for (size_t i = 0; i < run->n; i++) {
		struct priced_line *line = &run->ret->lines[i];

		if (line->rate_den == 0)
			line->rate_den = 1;
		nets[i] = line->net;
		nums[i] = line->rate_num;
		dens[i] = line->rate_den;
	}
	return sum_points(nets, nums, dens, run->n, &run->ret->points_earned);
}

int pricing_points_kept(const struct sold_line *lines, size_t n, int64_t *ret)
{
	int64_t nets[PRICING_MAX_LINES], nums[PRICING_MAX_LINES], dens[PRICING_MAX_LINES];

	if (n > PRICING_MAX_LINES)
		return ERR_INVALID;
	for (size_t i = 0; i < n; i++) {
		nets[i] = lines[i].net - lines[i].back;
		nums[i] = lines[i].rate_num;
		dens[i] = lines[i].rate_den;
	}
	return sum_points(nets, nums, dens, n, ret);
}
