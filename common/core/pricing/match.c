/* Finds the rules that a receipt can meet, and judges what they ask of it; see book.h. */
#include <string.h>

#include "common/core/pricing/run.h"

static void add_candidate(struct run *run, uint32_t rule)
{
	const char *at = (const char *)&run->b->rules[rule];

	run->candidates[rule / 64] |= UINT64_C(1) << rule % 64;
	/* It is judged soon, but not at once: time enough to fetch it from memory. */
	for (size_t i = 0; i < sizeof(struct rule); i += 64)
		__builtin_prefetch(at + i);
}

/* Add the rules of a tree (struct hung) whose time it is. */
static void add_hung(struct run *run, const struct hung *hung, uint32_t n)
{
	int64_t at = run->r->at_s;

	while (n > 0 && hung[n / 2].until > at) {
		uint32_t root = n / 2;

		add_hung(run, hung, root);
		if (hung[root].starts_s > at)
			return; /* and so do all behind it */
		if (hung[root].ends_s > at)
			add_candidate(run, hung[root].rule);
		hung += root + 1;
		n -= root + 1;
	}
}

static void add_term(struct run *run, uint32_t term)
{
	const struct rule_book *b = run->b;

	if (term != NO_TERM)
		add_hung(run, b->hung + b->terms[term].hung.first, b->terms[term].hung.n);
}

void match_rules(struct run *run)
{
	const struct rule_book *b = run->b;

	if (run->ret->notes != NULL) {
		memset(run->candidates, 0xff, sizeof(run->candidates));
		return;
	}
	memset(run->candidates, 0, (b->n_rules + 63) / 64 * sizeof(uint64_t));
	add_term(run, b->any);
	add_term(run, run->store);
	add_term(run, run->region);
	for (size_t i = 0; i < run->n_tiers; i++)
		add_term(run, run->tiers[i]);
	add_term(run, run->account_type);
	for (size_t i = 0; i < run->n_coupons; i++)
		add_term(run, run->coupons[i]);
	for (size_t i = 0; i < run->n; i++) {
		struct range listed;

		if (i == 0 || run->category[i] != run->category[i - 1])
			add_term(run, run->category[i]);
		if (run->sku[i] == NO_TERM)
			continue;
		add_term(run, run->sku[i]);
		listed = b->terms[run->sku[i]].listed;
		for (uint32_t k = 0; k < listed.n; k++)
			add_candidate(run,
				      (uint32_t)(b->listed[listed.first + k] >> LISTED_RULE_SHIFT));
	}
}

uint32_t match_next(const struct run *run, uint32_t from, uint32_t end)
{
	while (from < end) {
		uint64_t word = run->candidates[from / 64] >> from % 64;

		if (word != 0) {
			from += (uint32_t)__builtin_ctzll(word);
			return from < end ? from : end;
		}
		from = (from / 64 + 1) * 64;
	}
	return end;
}

/* Monday is 0. 1970-01-01 was a Thursday. */
static int weekday_of(int64_t day)
{
	return (int)(((day + 3) % 7 + 7) % 7);
}

/* The 1st is 0. Years begin on 1 March here, so that a leap day is the last of its year. The calendar repeats after
 * 146,097 days, and 1970-01-01 is day 719,468. */
static int month_day_of(int64_t day)
{
	int64_t in_era = ((day + 719468) % 146097 + 146097) % 146097;
	int64_t year = (in_era - in_era / 1460 + in_era / 36524 - in_era / 146096) / 365;
	int64_t in_year = in_era - (365 * year + year / 4 - year / 100);
	int64_t month = (5 * in_year + 2) / 153;

	return (int)(in_year - (153 * month + 2) / 5);
}

bool rule_is_on_day(uint8_t weekdays, uint32_t month_days, int64_t day)
{
	return (weekdays == 0 || (weekdays >> weekday_of(day) & 1) != 0) &&
	       (month_days == 0 || (month_days >> month_day_of(day) & 1) != 0);
}

static bool is_time(const struct rule *rule, int64_t at_s)
{
	int64_t day = at_s / 86400, minute;

	if (at_s < rule->starts_s || at_s >= rule->ends_s)
		return false;
	if (rule->has_hours) {
		minute = at_s % 86400 / 60;
		if (rule->from_min < rule->to_min) {
			if (minute < rule->from_min || minute >= rule->to_min)
				return false;
		} else if (minute < rule->to_min) {
			day--; /* these hours began yesterday */
		} else if (minute < rule->from_min) {
			return false;
		}
	}
	return rule_is_on_day(rule->weekdays, rule->month_days, day);
}

/* Whether a list asks for nothing, or names the term. */
static bool is_met(const struct run *run, const struct rule *rule, enum rule_names what,
		   uint32_t term)
{
	return rule->names[what].n == 0 || range_has(run->b, rule->names[what], term);
}

static bool is_as_asked(int8_t asked, bool is)
{
	return asked == 0 || (asked > 0) == is;
}

static bool has_tier(const struct run *run, const struct rule *rule)
{
	for (size_t i = 0; i < run->n_tiers; i++)
		if (is_met(run, rule, NAMES_TIERS, run->tiers[i]))
			return true;
	return false;
}

static bool has_tenders(const struct run *run, const struct rule *rule)
{
	for (size_t i = 0; i < run->n_tenders; i++)
		if (!is_met(run, rule, NAMES_TENDERS, run->tenders[i]))
			return false;
	return true;
}

static bool has_coupon(const struct run *run, const struct rule *rule)
{
	for (size_t i = 0; i < run->n_coupons; i++)
		if (run->coupons[i] == rule->coupon)
			return true;
	return rule->coupon == NO_TERM;
}

static bool is_listed(const struct run *run, const struct rule *rule, uint32_t sku)
{
	const struct rule_book *b = run->b;
	struct range listed;

	if (rule->type != RULE_LIST)
		return true;
	if (sku == NO_TERM)
		return false;
	listed = b->terms[sku].listed;
	for (uint32_t i = 0; i < listed.n; i++)
		if (&b->rules[b->listed[listed.first + i] >> LISTED_RULE_SHIFT] == rule)
			return true;
	return false;
}

/* An offer by quantity covers an option only by its SKU. Otherwise a topping would be the piece at half price. */
static void find_lines(struct run *run, const struct rule *rule)
{
	bool skips_options = (rule->buy > 0 || rule->min_qty > 0) && rule->names[NAMES_SKU].n == 0;

	run->n_covered = 0;
	for (size_t i = 0; i < run->n; i++) {
		if (skips_options && run->r->lines[i].is_option)
			continue;
		if (rule->covers_all ||
		    (is_met(run, rule, NAMES_SKU, run->sku[i]) &&
		     is_met(run, rule, NAMES_CATEGORIES, run->category[i]) &&
		     !range_has(run->b, rule->names[NAMES_CATEGORIES_EXCEPT], run->category[i]) &&
		     is_listed(run, rule, run->sku[i])))
			run->covered[run->n_covered++] = (uint16_t)i;
	}
}

enum price_why match_rule(struct run *run, const struct rule *rule)
{
	if (!is_time(rule, run->r->at_s) || (rule->has_hours && run->r->is_for_later))
		return WHY_TIME;
	if (!is_met(run, rule, NAMES_STORES, run->store) ||
	    !is_met(run, rule, NAMES_REGIONS, run->region))
		return WHY_LOCATION;
	if ((run->r->is_walk_in && !rule->walk_ins) || !has_tier(run, rule) ||
	    !is_met(run, rule, NAMES_ACCOUNT_TYPES, run->account_type) ||
	    !is_as_asked(rule->birthday, run->r->birthday) ||
	    !is_as_asked(rule->first_purchase, run->r->first_purchase))
		return WHY_CUSTOMER;
	if (!has_tenders(run, rule))
		return WHY_TENDER;
	if (!has_coupon(run, rule))
		return WHY_COUPON;
	find_lines(run, rule);
	return run->n_covered > 0 ? WHY_NONE : WHY_NO_LINE;
}
