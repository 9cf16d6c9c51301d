#include "common/io/rules/rule_findings.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/catalog.h"
#include "common/core/till/rules.h"
#include "common/core/till/top_up_limits.h"
#include "common/io/rules/top_up_overlaps.h"
#include "common/io/utf8.h"

#define ARTICLES_NAMED_MAX 10
#define NAME_MAX_BYTES 90
#define YUAN_BYTES 32

#define DAY_S INT64_C(86400)

struct search {
	const struct rule_file *file;
	int64_t max_share;
	rule_finding_sink *sink;
	void *data;
	const char *const **sorted; /* by definition and enum rule_names: the names in order */
};

static void report(const struct search *s, const struct rule_def *def, const char *field,
		   bool is_problem, const char *fmt, ...) __attribute__((format(printf, 5, 6)));

static void report(const struct search *s, const struct rule_def *def, const char *field,
		   bool is_problem, const char *fmt, ...)
{
	struct rule_finding finding = { .is_problem = is_problem };
	char position[RULE_POSITION_BYTES];
	va_list ap;

	snprintf(finding.position, sizeof(finding.position), "%s%s%s",
		 rule_file_position(s->file, def, position), field != NULL ? "." : "",
		 field != NULL ? field : "");
	va_start(ap, fmt);
	vsnprintf(finding.text, sizeof(finding.text), fmt, ap);
	va_end(ap);
	s->sink(s->data, &finding);
}

static int compare_names(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static const char *const *names_of(const struct search *s, const struct rule_def *def,
				   enum rule_names what)
{
	return s->sorted[(size_t)(def - s->file->defs) * N_NAMES + what];
}

/* Those of top-up rules follow the others. */
static size_t count_defs(const struct rule_file *f)
{
	return f->n_defs + f->set->n_top_ups;
}

/* Sort the names of all rules, so that lists can be compared quickly. */
static void sort_names(struct search *s, const char **all)
{
	for (size_t i = 0; i < count_defs(s->file); i++) {
		for (int what = 0; what < N_NAMES; what++) {
			const struct rule_list *list = &s->file->defs[i].names[what];

			if (list->n > 0)
				memcpy(all, list->names, list->n * sizeof(*all));
			qsort(all, list->n, sizeof(*all), compare_names);
			s->sorted[i * N_NAMES + (size_t)what] = all;
			all += list->n;
		}
	}
}

/* Whether each name of a is in b; both are sorted. */
static bool is_part(const char *const *a, size_t n_a, const char *const *b, size_t n_b)
{
	for (size_t i = 0, k = 0; i < n_a; i++) {
		while (k < n_b && strcmp(b[k], a[i]) < 0)
			k++;
		if (k == n_b || strcmp(b[k], a[i]) != 0)
			return false;
	}
	return true;
}

/* Whether rule a holds and covers a line whenever b does, as far as their lists say. */
static bool names_include(const struct search *s, const struct rule_def *a,
			  const struct rule_def *b)
{
	for (int what = 0; what < N_NAMES; what++) {
		const struct rule_list *in_a = &a->names[what], *in_b = &b->names[what];
		const char *const *names_a = names_of(s, a, (enum rule_names)what);
		const char *const *names_b = names_of(s, b, (enum rule_names)what);

		if (in_a->n == 0)
			continue;
		if (what == NAMES_CATEGORIES_EXCEPT ?
			    !is_part(names_a, in_a->n, names_b, in_b->n) :
			    in_b->n == 0 || !is_part(names_b, in_b->n, names_a, in_a->n))
			return false;
	}
	return true;
}

/* Whether a has each day of b. No bit stands for `all`. */
static bool days_include(uint32_t a, uint32_t b, uint32_t all)
{
	return a == 0 || ((b != 0 ? b : all) & ~a) == 0;
}

/* Whether rule a applies to every line to which b applies. */
static bool includes(const struct search *s, const struct rule_def *a, const struct rule_def *b)
{
	return a->starts_s <= b->starts_s && a->ends_s >= b->ends_s &&
	       days_include(a->weekdays, b->weekdays, 0x7f) &&
	       days_include(a->month_days, b->month_days, 0x7fffffff) &&
	       (!a->has_hours ||
		(b->has_hours && a->from_min == b->from_min && a->to_min == b->to_min)) &&
	       (a->birthday == 0 || a->birthday == b->birthday) &&
	       (a->first_purchase == 0 || a->first_purchase == b->first_purchase) &&
	       (a->walk_ins || !b->walk_ins) && a->type != RULE_LIST && names_include(s, a, b);
}

/* Whether one of the rule's days comes between its start and its end. Each weekday falls on each day of the month
 * within two years. */
static bool has_a_day(const struct rule_def *def)
{
	int64_t first = def->starts_s / DAY_S, last = (def->ends_s - 1) / DAY_S;

	if (def->has_hours && def->to_min <= def->from_min)
		first--; /* the hours of the day before may reach into the first day */
	for (int64_t day = first; day <= last; day++)
		if (rule_is_on_day(def->weekdays, def->month_days, day))
			return true;
	return false;
}

/* Whether the rule names categories, of which the catalog has options and nothing else. */
static bool has_only_options(const struct search *s, const struct rule_def *def)
{
	const struct catalog *c = s->file->catalog;
	bool is_found = false;

	for (size_t i = 0; c != NULL && i < c->n; i++) {
		const struct article *a = &c->rows[i];

		if (a->category == NULL ||
		    !is_part(&a->category, 1, names_of(s, def, NAMES_CATEGORIES),
			     def->names[NAMES_CATEGORIES].n))
			continue;
		if (a->option_for == NULL)
			return false;
		is_found = true;
	}
	return is_found;
}

static void check_lines(const struct search *s, const struct rule_def *def)
{
	const struct rule_list *in = &def->names[NAMES_CATEGORIES];
	const struct rule_list *except = &def->names[NAMES_CATEGORIES_EXCEPT];

	if (in->n > 0 && is_part(names_of(s, def, NAMES_CATEGORIES), in->n,
				 names_of(s, def, NAMES_CATEGORIES_EXCEPT), except->n))
		report(s, def, "categories_except", true,
		       "has all categories of the rule, so it covers nothing");
	if ((def->buy > 0 || def->min_qty > 0) && def->names[NAMES_SKU].n == 0 && in->n > 0 &&
	    has_only_options(s, def))
		report(s, def, "categories", true,
		       "has only options, which an offer by quantity skips; choose them as articles");
	if (!has_a_day(def))
		report(s, def, "when", true, "has no day between starts_at and ends_at");
	if (def->type == RULE_LIST && def->n_listed == 0)
		report(s, def, "list", true, "has no articles");
	if (def->names[NAMES_TIERS].n > 0 && s->file->n_tiers == 0)
		report(s, def, "tiers", false, "names tiers, but the set defines none");
	if (def->walk_ins && rule_needs_member(def))
		report(s, def, "walk_ins", false,
		       "has no effect: only a member can meet the rule's conditions");
}

/* Whether a value takes nothing off, whatever is bought. */
static bool is_idle(const struct rule_def *def, int64_t value)
{
	return def->type != RULE_TO_PAY && def->type != RULE_LIST && value == 0;
}

/* Write fen, which must not be negative, as "¥12.50". */
static const char *yuan(int64_t fen, char ret[YUAN_BYTES])
{
	snprintf(ret, YUAN_BYTES, "¥%lld.%02d", (long long)(fen / 100), (int)(fen % 100));
	return ret;
}

static void check_values(const struct search *s, const struct rule_def *def)
{
	const struct rule_step *steps = def->steps;
	char a[YUAN_BYTES], b[YUAN_BYTES];

	if (def->n_steps == 0 && is_idle(def, def->value))
		report(s, def, "value", true, "takes nothing off");
	for (size_t i = 1; i < def->n_steps && def->type != RULE_TO_PAY && !def->repeat; i++)
		if (steps[i].value < steps[i - 1].value) {
			report(s, def, "steps", true,
			       "fall: who buys for %s gets less than who buys for %s",
			       yuan(steps[i].min, a), yuan(steps[i - 1].min, b));
			break;
		}
	if (def->kind != RULE_PROMOTION)
		return;
	for (size_t i = 0; i < def->n_steps && def->type == RULE_FIXED && def->max_value == 0; i++)
		if (steps[i].min > 1 && steps[i].value > steps[i].min) {
			report(s, def, "steps", false,
			       "take %s off from %s on, so such goods are free",
			       yuan(steps[i].value, a), yuan(steps[i].min, b));
			break;
		}
	if (def->max_times > 0 && def->buy == 0 && !def->repeat)
		report(s, def, "max_times", false, "has no effect without buy or repeat");
	if (def->min_on != BASE_SELLING && def->n_steps == 0 && def->min_qty == 0)
		report(s, def, "min_on", false, "has no effect without steps or min_qty");
	if (def->min_qty > 0 && def->min_qty <= def->buy + def->get)
		report(s, def, "min_qty", false, "has no effect: buy and get want as many pieces");
}

/* A discount is given whole or not at all, so a budget in yuan instead of fen may never give one. */
static void check_budget(const struct search *s, const struct rule_def *def)
{
	int64_t off = def->n_steps > 0 ? def->steps[0].value : def->value;
	char text[YUAN_BYTES];

	if (def->max_value > 0 && def->max_value < off)
		off = def->max_value;
	if (def->type == RULE_FIXED && def->budget.amount > 0 && def->budget.amount < off)
		report(s, def, "budget.amount", false, "is less than one discount of %s",
		       yuan(off, text));
}

/* The largest share of a receipt that a value can take off, in millionths. min: what the receipt has
 * at least. */
static int64_t share_of(const struct rule_def *def, int64_t min, int64_t value)
{
	/* Those given are the cheapest, so they are at most this share of all. */
	double given = def->get > 0 ? (double)def->get / (double)(def->buy + def->get) : 1,
	       share = 1;

	if (def->type == RULE_PERCENTAGE)
		share = (double)value / PRICING_WHOLE * given;
	else if (min > 0 && (def->buy == 0 || def->max_times == 1))
		share = (double)value / (double)min;
	if (def->max_value > 0 && min > 0 && share > (double)def->max_value / (double)min)
		share = (double)def->max_value / (double)min;
	return (int64_t)((share < given ? share : given) * PRICING_WHOLE + 0.5);
}

static void check_share(const struct search *s, const struct rule_def *def)
{
	int64_t most = 0;

	if (def->type != RULE_PERCENTAGE &&
	    (def->type != RULE_FIXED || def->kind != RULE_PROMOTION))
		return;
	if (def->n_steps == 0)
		most = share_of(def, 0, def->value);
	for (size_t i = 0; i < def->n_steps; i++) {
		int64_t share = share_of(def, def->steps[i].min, def->steps[i].value);

		most = share > most ? share : most;
	}
	if (most > s->max_share)
		report(s, def, NULL, true,
		       "can take %.4g %% off a receipt; at most %.4g %% are allowed",
		       (double)most * 100 / PRICING_WHOLE,
		       (double)s->max_share * 100 / PRICING_WHOLE);
}

/* Whether a takes off at least as much as b, whatever the lines cost. */
static bool gives_as_much(const struct rule_def *a, const struct rule_def *b)
{
	if (a->type != b->type || a->type == RULE_TO_PAY || a->repeat || b->repeat ||
	    a->buy != b->buy || a->get != b->get || a->min_on != b->min_on ||
	    a->on_shelf != b->on_shelf || a->min_qty > b->min_qty || a->max_value > 0 ||
	    rule_budget_is_set(&a->budget) ||
	    (a->max_times > 0 && (b->max_times == 0 || b->max_times > a->max_times)))
		return false;
	if (a->n_steps == 0)
		return b->n_steps == 0 ? a->value >= b->value :
					 a->value >= b->steps[b->n_steps - 1].value;
	for (size_t i = 0; i < b->n_steps; i++) {
		size_t k = a->n_steps;

		while (k > 0 && a->steps[k - 1].min > b->steps[i].min)
			k--;
		if (k == 0 || a->steps[k - 1].value < b->steps[i].value)
			return false;
	}
	return b->n_steps > 0;
}

/* Whether two rules cover the same lines. */
static bool covers_same(const struct search *s, const struct rule_def *a, const struct rule_def *b)
{
	for (int what = NAMES_SKU; what <= NAMES_CATEGORIES_EXCEPT; what++)
		if (a->names[what].n != b->names[what].n ||
		    !is_part(names_of(s, a, (enum rule_names)what), a->names[what].n,
			     names_of(s, b, (enum rule_names)what), b->names[what].n))
			return false;
	return true;
}

/* Whether b is of no use, because a applies wherever b does and gives at least as much. */
static bool beats(const struct search *s, const struct rule_def *a, const struct rule_def *b)
{
	if (a == b || a->kind != b->kind || a->type == RULE_LIST || !includes(s, a, b))
		return false;
	if (a->kind == RULE_RATE)
		return a < b; /* the first one that covers a line gives its rate */
	if (a->kind == RULE_PRICE)
		return a->type == b->type &&
		       (a->value == b->value ? a < b :
					       (a->value < b->value) == (a->type == RULE_TO_PAY));
	if (a->kind != RULE_PROMOTION || a->group != b->group || a->stacks || b->stacks ||
	    a->group == GROUP_COUPON) /* of two coupons the customer chooses one */
		return false;
	/* More lines may have cheaper pieces, or lose more member prices. */
	if ((a->buy > 0 || a->on_shelf) && !covers_same(s, a, b))
		return false;
	return gives_as_much(a, b) && (a < b || !gives_as_much(b, a));
}

static void check_beaten(const struct search *s, const struct rule_def *def)
{
	char position[RULE_POSITION_BYTES];

	for (size_t i = 0; i < s->file->n_defs; i++) {
		const struct rule_def *other = &s->file->defs[i];

		if (!beats(s, other, def))
			continue;
		/* Such points rules were allowed before this was checked. */
		if (def->kind == RULE_RATE)
			report(s, def, NULL, false, "never applies, because %s, '%s', comes first",
			       rule_file_position(s->file, other, position), other->id);
		else
			report(s, def, NULL, true, "never takes off more than %s, '%s'",
			       rule_file_position(s->file, other, position), other->id);
		return;
	}
}

/* Whether a points rule can be in force when another one begins. */
static bool is_with(const struct rule_def *def, const struct rule_def *other)
{
	return def->starts_s <= other->starts_s && def->ends_s > other->starts_s;
}

/* Rates are multiplied as whole numbers, so too many multipliers at the same time would overflow. A
 * receipt could then earn no points at all, and not be sold. */
static void check_multipliers(const struct search *s, const struct rule_def *def)
{
	double num = 1, den = 1, rate_num = 1, rate_den = 1;

	if (def->kind != RULE_RATE && def->kind != RULE_MULTIPLIER)
		return;
	for (size_t i = 0; i < s->file->n_points; i++) {
		const struct rule_def *other = &s->file->defs[i];

		if (!is_with(other, def))
			continue;
		if (other->kind == RULE_MULTIPLIER) {
			num *= other->num > 1 ? (double)other->num : 1;
			den *= (double)other->den;
		} else {
			rate_num = (double)other->num > rate_num ? (double)other->num : rate_num;
			rate_den = (double)other->den > rate_den ? (double)other->den : rate_den;
		}
	}
	if (num * rate_num > (double)PRICING_RATE_MAX || den * rate_den > (double)PRICING_RATE_MAX)
		report(s, def, NULL, true,
		       "begins while others multiply, too: together they overflow");
}

static void check_steps(const struct search *s, size_t i)
{
	const Trib__V1__TopUpRule *t = s->file->set->top_ups[i];
	const struct rule_def *def = &s->file->top_up_defs[i];
	char field[32];

	for (size_t k = 0; k < t->n_steps; k++) {
		snprintf(field, sizeof(field), "steps[%zu]", k);
		if (t->steps[k]->bonus > t->steps[k]->paid)
			report(s, def, field, false, "gives a bonus above the payment");
		if (k > 0 && !t->repeat && t->steps[k]->bonus < t->steps[k - 1]->bonus)
			report(s, def, field, false, "gives less than the step before");
	}
}

/* Whether rule a gives a larger bonus than b at each step of b, or as much and comes first. */
static bool gives_more(const Trib__V1__TopUpRule *a, const Trib__V1__TopUpRule *b, bool is_first)
{
	if (a->stacks || b->stacks || b->repeat || a->n_account_types > 0)
		return false;
	for (size_t k = 0; k < b->n_steps; k++) {
		const Trib__V1__LadderStep *step = b->steps[k];
		int64_t bonus, points;

		if (ladder_give(a, step->paid, &bonus, &points) < 0 || bonus < step->bonus ||
		    (bonus == step->bonus && points - !is_first < step->points))
			return false;
	}
	return true;
}

static bool has_bonus(const Trib__V1__TopUpRule *t)
{
	for (size_t k = 0; k < t->n_steps; k++)
		if (t->steps[k]->bonus > 0)
			return true;
	return false;
}

/* Whether a top-up may get the bonuses of both, and the one of b then lasts longer than its own rule says. */
static bool lengthens(const Trib__V1__TopUpRule *a, const Trib__V1__TopUpRule *b)
{
	return (a->stacks || b->stacks) && b->has_expires_days &&
	       (!a->has_expires_days || a->expires_days > b->expires_days) && has_bonus(a) &&
	       has_bonus(b);
}

static void check_other_top_ups(const struct search *s, size_t i)
{
	const struct rule_file *f = s->file;
	const struct rule_def *def = &f->top_up_defs[i];
	const Trib__V1__TopUpRule *t = f->set->top_ups[i];

	for (size_t k = 0; k < f->set->n_top_ups; k++) {
		const Trib__V1__TopUpRule *other = f->set->top_ups[k];

		if (k != i && gives_more(other, t, k < i) && includes(s, &f->top_up_defs[k], def)) {
			report(s, def, NULL, false, "never gives more than top_ups[%zu], '%s'", k,
			       other->id);
			return;
		}
		if (k != i && lengthens(other, t) && top_up_rules_meet(f, i, k)) {
			report(s, def, "expires_days", false,
			       "does not hold together with top_ups[%zu], '%s', whose bonus lasts longer",
			       k, other->id);
			return;
		}
	}
}

/* A package is a top-up, so `top_up_max` bounds its price. */
static void check_package(const struct search *s, size_t i)
{
	const Trib__V1__RuleSet *set = s->file->set;
	int64_t most = limits_of(rules_account_type(set, "default"), true).top_up_max;
	struct rule_finding finding = { .is_problem = false };
	char text[YUAN_BYTES];

	for (size_t k = 0; k < set->n_account_types; k++) {
		int64_t max = limits_of(set->account_types[k], true).top_up_max;

		most = max > most ? max : most;
	}
	if (set->packages[i]->price <= most)
		return;
	snprintf(finding.position, sizeof(finding.position), "packages[%zu].price", i);
	snprintf(finding.text, sizeof(finding.text),
		 "is above the highest top_up_max, %s, so no card can pay it", yuan(most, text));
	s->sink(s->data, &finding);
}

/* False: its prices look right. The Chinese sentence is made by matching this one, which a colon would break. */
static bool describe_prices(const struct article *a, char text[FINDING_BYTES])
{
	char name[NAME_MAX_BYTES + 1], low[YUAN_BYTES], high[YUAN_BYTES];
	int64_t price = a->next_day != 0 && a->next_price < a->price ? a->next_price : a->price;

	snprintf(name, sizeof(name), "%.*s", (int)utf8_cut(a->name, NAME_MAX_BYTES), a->name);
	for (char *colon = name; (colon = strchr(colon, ':')) != NULL;)
		*colon = ' ';
	if (a->member_price != ARTICLE_NO_AMOUNT && 2 * a->member_price < a->price)
		snprintf(text, FINDING_BYTES,
			 "members pay %s for '%s', less than half of its price, %s",
			 yuan(a->member_price, low), name, yuan(a->price, high));
	else if (a->price != ARTICLE_NO_AMOUNT && a->member_price > a->price && a->stores == NULL)
		snprintf(text, FINDING_BYTES,
			 "the member price of '%s', %s, is above its price, %s", name,
			 yuan(a->member_price, high), yuan(a->price, low));
	else if (a->member_price != ARTICLE_NO_AMOUNT && a->member_price < a->cost)
		snprintf(text, FINDING_BYTES, "members pay %s for '%s', less than its cost, %s",
			 yuan(a->member_price, low), name, yuan(a->cost, high));
	else if (price != ARTICLE_NO_AMOUNT && price < a->cost && a->option_for == NULL)
		snprintf(text, FINDING_BYTES, "'%s' sells for %s, less than its cost, %s", name,
			 yuan(price, low), yuan(a->cost, high));
	else
		return false;
	return true;
}

void rule_findings_of_prices(const struct rule_file *f, const json_t *skus, rule_finding_sink *sink,
			     void *data)
{
	struct rule_finding finding = { .position = "counter.catalog" };
	size_t n = 0;

	for (size_t i = 0; f->catalog != NULL && i < f->catalog->n; i++) {
		const struct article *a = &f->catalog->rows[i];

		if (a->is_on_sale && (skus == NULL || json_object_get(skus, a->sku) != NULL) &&
		    describe_prices(a, finding.text) && n++ < ARTICLES_NAMED_MAX)
			sink(data, &finding);
	}
	if (n <= ARTICLES_NAMED_MAX)
		return;
	snprintf(finding.text, sizeof(finding.text), "%zu more articles have such prices",
		 n - ARTICLES_NAMED_MAX);
	sink(data, &finding);
}

int rule_findings(const struct rule_file *f, int64_t max_share, rule_finding_sink *sink, void *data)
{
	struct search s = { .file = f, .max_share = max_share, .sink = sink, .data = data };
	size_t n_names = 1;
	const char **all;

	for (size_t i = 0; i < count_defs(f); i++)
		for (int what = 0; what < N_NAMES; what++)
			n_names += f->defs[i].names[what].n;
	all = calloc(n_names, sizeof(*all));
	s.sorted = calloc(count_defs(f) * N_NAMES + 1, sizeof(*s.sorted));
	if (all == NULL || s.sorted == NULL) {
		free(all);
		free(s.sorted);
		return ERR_FULL;
	}
	sort_names(&s, all);
	for (size_t i = 0; i < f->n_defs; i++) {
		const struct rule_def *def = &f->defs[i];

		check_lines(&s, def);
		if (def->kind == RULE_PRICE || def->kind == RULE_PROMOTION) {
			check_values(&s, def);
			check_share(&s, def);
			check_budget(&s, def);
		}
		check_multipliers(&s, def);
		check_beaten(&s, def);
	}
	for (size_t i = 0; i < f->set->n_top_ups; i++) {
		check_lines(&s, &f->top_up_defs[i]);
		check_steps(&s, i);
		check_other_top_ups(&s, i);
	}
	for (size_t i = 0; i < f->set->n_packages; i++)
		check_package(&s, i);
	rule_findings_of_prices(f, NULL, sink, data);
	free(all);
	free(s.sorted);
	return 0;
}
