#include "common/io/rules/offer_rules.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/till/bonuses.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"
#include "common/core/till/top_up_limits.h"
#include "common/io/rules/rule_source.h"
#include "common/io/xalloc.h"

#define ONLINE "ONLINE"
#define N_RANKS 8
#define BONUS_STEPS_MAX 8

static int compare_points(const void *x, const void *y)
{
	const struct article *a = *(const struct article *const *)x,
			     *b = *(const struct article *const *)y;

	if (a->points == b->points)
		return a->line - b->line;
	return a->points < b->points ? -1 : 1;
}

struct offer_rules *offer_rules_create(const uint8_t *source, size_t len, char *err)
{
	struct offer_rules *rules;
	struct rule_file *file;
	size_t n;

	if (rule_source_read(source, len, &file, err) < 0)
		return NULL;
	n = file->catalog != NULL ? file->catalog->n : 0;
	rules = xmalloc(sizeof(*rules));
	*rules = (struct offer_rules){ .file = file,
				       .book = rule_file_book(file, 0),
				       .redeemable = xmalloc((n + 1) * sizeof(struct article *)) };
	if (rules->book == NULL) {
		snprintf(err, RULES_ERROR_BYTES, "out of memory");
		offer_rules_destroy(rules);
		return NULL;
	}
	for (size_t i = 0; i < n; i++) {
		if (file->catalog->rows[i].points > 0 && file->catalog->rows[i].is_on_sale)
			rules->redeemable[rules->n_redeemable++] = &file->catalog->rows[i];
	}
	qsort(rules->redeemable, rules->n_redeemable, sizeof(struct article *), compare_points);
	return rules;
}

void offer_rules_destroy(struct offer_rules *rules)
{
	if (rules == NULL)
		return;
	rule_file_destroy(rules->file);
	free(rules->book);
	free(rules->redeemable);
	free(rules);
}

const struct article *offer_next_redeemable(const struct offer_reader *m, size_t *position)
{
	while (*position < m->rules->n_redeemable) {
		const struct article *a = m->rules->redeemable[(*position)++];

		if (catalog_find(m->rules->file->catalog, m->store, a->sku) == a)
			return a;
	}
	return NULL;
}

/* ---- conditions ---- */

static bool allows(const struct rule_def *d, enum rule_names what, const char *name)
{
	for (size_t i = 0; i < d->names[what].n; i++) {
		if (strcmp(d->names[what].names[i], name) == 0)
			return true;
	}
	return d->names[what].n == 0;
}

/* NULL: the store is not open. */
static const char *region_of(const struct offer_reader *m, const char *store)
{
	return json_string_value(json_object_get(json_object_get(m->stores, store), "region"));
}

/* ONLINE sells no articles. */
static bool is_in_regions(const struct offer_reader *m, const struct rule_def *d, const char *store)
{
	const char *region = region_of(m, store);

	return region != NULL && allows(d, NAMES_REGIONS, region) &&
	       (d->kind == RULE_TOP_UP || strcmp(store, ONLINE) != 0);
}

/* As offer_stores(), but stop counting at `most`. */
static size_t find_stores(const struct offer_reader *m, const struct rule_def *d, size_t most,
			  const char *ret[OFFER_STORES_MAX])
{
	const struct rule_list *named = &d->names[NAMES_STORES];
	void *any = named->n == 0 ? json_object_iter(m->stores) : NULL;
	size_t n = 0;

	for (size_t i = 0; n < most && (i < named->n || any != NULL); i++) {
		const char *code = any != NULL ? json_object_iter_key(any) : named->names[i];

		any = json_object_iter_next(m->stores, any);
		if (!is_in_regions(m, d, code))
			continue;
		if (n < OFFER_STORES_MAX)
			ret[n] = code;
		else if (strcmp(code, m->store) == 0)
			ret[0] = code;
		n++;
	}
	return n;
}

size_t offer_stores(const struct offer_reader *m, const struct rule_def *d,
		    const char *ret[OFFER_STORES_MAX])
{
	return find_stores(m, d, SIZE_MAX, ret);
}

static bool is_over(const struct offer_reader *m, const struct rule_def *d)
{
	const char *codes[OFFER_STORES_MAX];

	return m->now_s >= d->ends_s || (d->names[NAMES_STORES].n + d->names[NAMES_REGIONS].n > 0 &&
					 find_stores(m, d, 1, codes) == 0);
}

const struct rule_def *offer_find_coupon(const struct offer_reader *m, const char *id)
{
	const struct rule_file *f = m->rules->file;

	for (const struct rule_def *d = f->defs; d < f->defs + f->n_defs; d++) {
		if (d->issue != NULL && strcmp(d->id, id) == 0)
			return is_over(m, d) ? NULL : d;
	}
	return NULL;
}

const Trib__V1__TopUpRule *offer_ladder(const struct offer_reader *m, const struct rule_def *d)
{
	return m->rules->file->set->top_ups[d - m->rules->file->top_up_defs];
}

bool offer_is_for_tier(const struct offer_reader *m, const struct rule_def *d)
{
	for (size_t i = 0; i < m->n_tiers; i++) {
		if (allows(d, NAMES_TIERS, m->tiers[i]))
			return true;
	}
	return d->names[NAMES_TIERS].n == 0;
}

bool offer_is_for_type(const struct offer_reader *m, const struct rule_def *d)
{
	return d->kind == RULE_TOP_UP ? top_up_rule_applies(offer_ladder(m, d), m->account_type) :
					allows(d, NAMES_ACCOUNT_TYPES, m->account_type);
}

const struct rule_def *offer_find_own_coupon(const struct offer_reader *m, const char *id)
{
	const struct rule_def *d = offer_find_coupon(m, id);

	if (d == NULL || !offer_is_for_tier(m, d) || !offer_is_for_type(m, d) ||
	    (d->first_purchase > 0 && m->has_bought))
		return NULL;
	return d;
}

bool offer_is_available(const struct offer_reader *m, const struct rule_def *d)
{
	return m->now_s >= d->starts_s && offer_is_for_tier(m, d) && offer_is_for_type(m, d) &&
	       !(d->first_purchase > 0 && m->has_bought) && !is_over(m, d);
}

/* ---- benefits ---- */

static bool covers_every_purchase(const struct rule_def *d)
{
	for (int what = 0; what < N_NAMES; what++) {
		if (what != NAMES_TIERS && what != NAMES_ACCOUNT_TYPES && d->names[what].n > 0)
			return false;
	}
	return d->weekdays == 0 && d->month_days == 0 && !d->has_hours && d->birthday == 0 &&
	       d->first_purchase == 0;
}

/* Whether the reader can earn points at this rate; with NULL, at any. The first rate that covers a line decides. */
static bool can_earn(const struct offer_reader *m, const struct rule_def *rate)
{
	const struct rule_file *f = m->rules->file;

	for (const struct rule_def *d = f->defs; d < f->defs + f->n_points; d++) {
		if (d->kind != RULE_RATE || !offer_is_available(m, d))
			continue;
		if (d->num > 0 && (rate == NULL || rate == d))
			return true;
		if (covers_every_purchase(d))
			break;
	}
	return false;
}

bool offer_has_lower_rate(const struct offer_reader *m, const struct rule_def *rate)
{
	const struct rule_file *f = m->rules->file;
	double own = (double)rate->num / (double)rate->den;

	for (const struct rule_def *d = f->defs; d < f->defs + f->n_points; d++) {
		bool is_lower = d->kind == RULE_RATE ?
					d < rate && (double)d->num / (double)d->den < own :
					d->num < d->den;

		if (is_lower && offer_is_available(m, d))
			return true;
	}
	return false;
}

static bool is_plain_percentage(const struct rule_def *d)
{
	return d->type == RULE_PERCENTAGE && covers_every_purchase(d) && !d->stacks &&
	       !d->on_shelf && d->n_steps == 0 && d->min_qty == 0 && d->buy == 0 &&
	       d->max_value == 0 && !rule_budget_is_set(&d->budget);
}

/* Whether a higher percentage always applies instead of this price or promotion. */
static bool is_beaten(const struct offer_reader *m, const struct rule_def *d)
{
	const struct rule_file *f = m->rules->file;

	if (!is_plain_percentage(d))
		return false;
	for (const struct rule_def *other = f->defs; other < f->defs + f->n_defs; other++) {
		if (other->kind == d->kind && other->group == d->group && other->value > d->value &&
		    is_plain_percentage(other) && offer_is_available(m, other))
			return true;
	}
	return false;
}

static bool is_benefit(const struct offer_reader *m, const struct rule_def *d)
{
	switch (d->kind) {
	case RULE_PRICE:
	case RULE_PROMOTION:
		return d->group != GROUP_COUPON && (!d->walk_ins || rule_needs_member(d)) &&
		       !is_beaten(m, d);
	case RULE_RATE:
		return can_earn(m, d);
	case RULE_MULTIPLIER:
		return d->num > d->den && can_earn(m, NULL);
	case RULE_TOP_UP:
		return offer_ladder(m, d)->steps[0]->paid <= offer_top_up_max(m, 0);
	case RULE_POINTS_PAY:
		break;
	}
	return false;
}

/* The lowest comes first. */
static int rank_of(const struct offer_reader *m, const struct rule_def *d)
{
	bool is_here = allows(d, NAMES_STORES, m->store) &&
		       (d->names[NAMES_REGIONS].n == 0 || is_in_regions(m, d, m->store));

	return 4 * !is_here + 2 * (d->names[NAMES_TIERS].n == 0) +
	       (d->kind != RULE_PRICE && d->kind != RULE_PROMOTION);
}

size_t offer_benefits(const struct offer_reader *m, const struct offer_reader *except,
		      const struct rule_def *ret[OFFER_BENEFITS_MAX])
{
	const struct rule_file *f = m->rules->file;
	size_t n = 0;

	for (int rank = 0; rank < N_RANKS; rank++) {
		for (const struct rule_def *d = f->defs; d < f->top_up_defs + f->set->n_top_ups;
		     d++) {
			if ((except != NULL && offer_is_for_tier(except, d)) ||
			    rank_of(m, d) != rank || !offer_is_available(m, d) || !is_benefit(m, d))
				continue;
			if (n < OFFER_BENEFITS_MAX)
				ret[n] = d;
			n++;
		}
	}
	return n;
}

/* ---- ONLINE ---- */

/* False: the chain has no ONLINE. */
static bool online_context(const struct offer_reader *m, struct till_context *ret)
{
	if (region_of(m, ONLINE) == NULL)
		return false;
	*ret = (struct till_context){
		.wall_ms = m->now_s * 1000,
		.store = ONLINE,
		.region = atoi(region_of(m, ONLINE)),
		.rules = m->rules->file->set,
		.book = m->rules->book,
		.forbids_top_ups = !json_is_true(
			json_object_get(json_object_get(m->stores, ONLINE), "allows_top_ups")),
	};
	return true;
}

int64_t offer_top_up_max(const struct offer_reader *m, int64_t principal)
{
	struct top_up_limits limits =
		limits_of(rules_account_type(m->rules->file->set, m->account_type), true);
	int64_t room = limits.balance_max - principal;

	return room < limits.top_up_max ? room : limits.top_up_max;
}

/* The page knows neither the gateway nor the birthday, and ONLINE may not know of a first purchase. */
static int64_t least_bonus(const struct till_context *t, Trib__V1__TopUp body)
{
	_Alignas(16) char memory[65536];
	int64_t least = INT64_MAX;

	for (int variant = 0; variant < 8; variant++) {
		struct bonuses given;
		struct arena a;

		arena_init(&a, memory, sizeof(memory));
		body.n_gives = 0;
		body.tender = variant & 1 ? "alipay" : "wechat";
		body.is_birthday = (variant & 2) != 0;
		body.is_first_purchase = (variant & 4) != 0;
		if (bonuses_collect(t, &a, &body, &given) < 0)
			return 0;
		least = given.bonus < least ? given.bonus : least;
	}
	return least;
}

bool offer_find_online_bonus(const struct offer_reader *m, int64_t *ret_paid, int64_t *ret_bonus)
{
	int64_t paid[BONUS_STEPS_MAX], bonus[BONUS_STEPS_MAX];
	Trib__V1__TopUp body = TRIB__V1__TOP_UP__INIT;
	struct till_context t;
	size_t n = 0;

	if (!online_context(m, &t) || t.forbids_top_ups)
		return false;
	body.tender = "wechat";
	body.account_type = (char *)m->account_type;
	body.paid_tiers = (char **)m->tiers;
	body.n_paid_tiers = m->n_tiers;
	for (int step = 0; step < BONUS_STEPS_MAX; step++) {
		paid[n] = body.paid = bonuses_next_step(&t, &body);
		if (body.paid == 0 || body.paid > offer_top_up_max(m, 0))
			break;
		bonus[n] = least_bonus(&t, body);
		if (bonus[n] > (n > 0 ? bonus[n - 1] : 0))
			n++;
	}
	if (n == 0)
		return false;
	*ret_paid = paid[n / 2];
	*ret_bonus = bonus[n / 2];
	return true;
}

bool offer_is_plan_online(const struct offer_reader *m, size_t i)
{
	struct till_context t;

	return online_context(m, &t) &&
	       membership_plan_find(&t, t.rules->memberships[i]->id) != NULL;
}

bool offer_has_online_package(const struct offer_reader *m)
{
	struct till_context t;

	if (!online_context(m, &t) || t.forbids_top_ups)
		return false;
	for (size_t i = 0; i < t.rules->n_packages; i++) {
		if (package_is_on_sale(&t, i))
			return true;
	}
	return false;
}
