#include "common/core/till/reprice.h"

#include <string.h>

#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/bonuses.h"
#include "common/core/till/coupon.h"
#include "common/core/till/included.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/sale_price.h"

#define SIDE_BYTES (REPRICE_WHY_BYTES / 2 - 1) /* of the text about one computation */

/* ---- describing a difference ---- */

struct text {
	char *at, *end;
};

/* Append s whole. If it does not fit, nothing more is appended to this side. */
static void put(struct text *t, const char *s)
{
	size_t len = strlen(s);

	if (len > (size_t)(t->end - t->at)) {
		t->end = t->at;
		return;
	}
	memcpy(t->at, s, len + 1);
	t->at += len;
}

static void put_number(struct text *t, const char *before, int64_t x)
{
	uint64_t rest = x < 0 ? -(uint64_t)x : (uint64_t)x;
	char digits[22] = "", *at = &digits[21];

	do {
		*--at = (char)('0' + rest % 10);
		rest /= 10;
	} while (rest > 0);
	if (x < 0)
		*--at = '-';
	put(t, before);
	put(t, at);
}

static void put_name(struct text *t, const char *before, const char *name)
{
	put(t, before);
	put(t, text_is_valid(name, RULE_ID_MAX) ? name : "?");
}

static struct text side_of_store(char *why)
{
	struct text t = { why, why + SIDE_BYTES };

	put(&t, "the store:");
	return t;
}

static void side_of_rules(struct text *t, const Trib__V1__Entry *e)
{
	t->end = t->at + SIDE_BYTES;
	put_number(t, "; rule set ", (int64_t)(e->rules_version & INT64_MAX));
	put(t, ":");
}

static bool is_same_text(const char *x, const char *y)
{
	return x == NULL || y == NULL ? x == y : strcmp(x, y) == 0;
}

static struct till_context context_of(const struct reprice_by *by, const Trib__V1__Entry *e)
{
	return (struct till_context){
		.wall_ms = e->wall_ms,
		.utc_offset_min = e->utc_offset_min,
		.business_day = e->business_day,
		.store = by->store,
		.region = e->has_region ? e->region : by->region,
		.rules = by->rules,
		.book = by->book,
	};
}

/* ---- sales ---- */

static int copy_inputs(const Trib__V1__Sale *from, struct arena *a, Trib__V1__Sale *ret)
{
	Trib__V1__SaleLine *lines = arena_alloc(a, from->n_lines * sizeof(*lines));

	*ret = *from;
	ret->n_discounts = 0;
	ret->points_used = ret->paid_by_points = 0;
	ret->points_rate = NULL;
	ret->lines = arena_alloc(a, from->n_lines * sizeof(Trib__V1__SaleLine *));
	if (lines == NULL || ret->lines == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < from->n_lines; i++) {
		const Trib__V1__SaleLine *l = from->lines[i];

		lines[i] = (Trib__V1__SaleLine){ .sku = l->sku,
						 .category = l->category,
						 .qty_milli = l->qty_milli,
						 .amount = l->amount,
						 .min_price = l->min_price,
						 .is_option = l->is_option,
						 .is_separate_option = l->is_separate_option,
						 .included = l->included };
		ret->lines[i] = &lines[i];
	}
	return 0;
}

static bool is_same_discount(const Trib__V1__Discount *x, const Trib__V1__Discount *y)
{
	return strcmp(x->rule, y->rule) == 0 && x->hq_percent == y->hq_percent &&
	       x->is_budgeted == y->is_budgeted && x->n_lines == y->n_lines &&
	       memcmp(x->lines, y->lines, x->n_lines * sizeof(*x->lines)) == 0 &&
	       memcmp(x->line_amounts, y->line_amounts, x->n_lines * sizeof(*x->line_amounts)) == 0;
}

static bool is_same_rate(const Trib__V1__PointsRate *x, const Trib__V1__PointsRate *y)
{
	return x == NULL || y == NULL ? x == y : x->num == y->num && x->den == y->den;
}

/* The first line that differs; n_lines if none does. */
static size_t find_other_line(const Trib__V1__Sale *a, const Trib__V1__Sale *b)
{
	for (size_t i = 0; i < a->n_lines; i++) {
		const Trib__V1__SaleLine *x = a->lines[i], *y = b->lines[i];

		if (sold_selling(x) != sold_selling(y) || sold_net(x) != sold_net(y) ||
		    x->points != y->points || x->rate_num != y->rate_num ||
		    x->rate_den != y->rate_den)
			return i;
	}
	return a->n_lines;
}

/* The payable and the points earned follow from what is compared here: fold_entry() has seen to it. */
static bool is_same_sale(const Trib__V1__Sale *x, const Trib__V1__Sale *y)
{
	if (x->n_discounts != y->n_discounts || x->points_used != y->points_used ||
	    x->paid_by_points != y->paid_by_points || !is_same_rate(x->points_rate, y->points_rate))
		return false;
	for (size_t i = 0; i < x->n_discounts; i++) {
		if (!is_same_discount(x->discounts[i], y->discounts[i]))
			return false;
	}
	return find_other_line(x, y) == x->n_lines;
}

static void put_sale(struct text *t, const Trib__V1__Sale *b, size_t line)
{
	put_number(t, " payable ", b->payable);
	put_number(t, ", points earned ", b->points_earned);
	if (b->points_rate != NULL) {
		put_number(t, " at ", b->points_rate->num);
		put_number(t, "/", b->points_rate->den);
	}
	if (b->points_used != 0) {
		put_number(t, ", ", b->points_used);
		put_number(t, " points pay ", b->paid_by_points);
	}
	if (line < b->n_lines) {
		put_number(t, ", line ", (int64_t)line + 1);
		put_number(t, " sells at ", sold_selling(b->lines[line]));
		put_number(t, " and costs ", sold_net(b->lines[line]));
	}
	for (size_t i = 0; i < b->n_discounts; i++) {
		const Trib__V1__Discount *d = b->discounts[i];

		put_name(t, ", ", d->rule);
		put_number(t, " takes off ", d->amount);
		if (d->is_budgeted)
			put(t, " from its budget");
		if (d->hq_percent != 0)
			put_number(t, " of which HQ bears ", sold_by_hq(d, d->amount));
	}
}

static bool sale_agrees(const struct till_context *t, const Trib__V1__Entry *e, struct arena *a,
			char *why)
{
	Trib__V1__Sale ours;
	bool is_priced = copy_inputs(e->sale, a, &ours) == 0 &&
			 sale_price(t, e->sale->points_used, NULL, a, &ours) == 0;
	struct text text;
	size_t line;

	if (is_priced && is_same_sale(e->sale, &ours) &&
	    (e->sale->payable == ours.payable || sale_may_be_partial(t, &ours)))
		return true;
	line = is_priced ? find_other_line(e->sale, &ours) : SIZE_MAX;
	text = side_of_store(why);
	put_sale(&text, e->sale, line);
	side_of_rules(&text, e);
	if (is_priced)
		put_sale(&text, &ours, line);
	else
		put(&text, " the receipt is out of bounds");
	return false;
}

static bool coupons_agree(const struct till_context *t, const Trib__V1__Entry *e, char *why)
{
	const char *rule = coupons_find_fault(t->book, e);
	struct text text;

	if (rule == NULL)
		return true;
	text = side_of_store(why);
	put_name(&text, " ", rule);
	put(&text, entry_coupon(e, rule) != NULL ? " takes a coupon" : " takes no coupon");
	side_of_rules(&text, e);
	put(&text, coupon_rule(t->book, rule) != NULL ? " it needs a coupon that is still valid" :
							" it has no counted coupons");
	return false;
}

/* What the member had used before, and which periods held, depends on what the store knew. */
static bool included_agrees(const struct till_context *t, const Trib__V1__Entry *e, char *why)
{
	size_t line = included_find_fault(t->rules, e->sale);
	struct text text;

	if (line == e->sale->n_lines)
		return true;
	text = side_of_store(why);
	put_name(&text, " ", e->sale->lines[line]->included->plan);
	put_number(&text, " includes pieces of line ", (int64_t)line + 1);
	side_of_rules(&text, e);
	put(&text, " it includes fewer on one day");
	return false;
}

static void put_membership(struct text *t, const Trib__V1__Membership *m, int64_t price)
{
	put_name(t, " the membership ", m->plan);
	put_number(t, " costs ", price);
	put_name(t, " and gives ", m->tier);
	put_number(t, " for ", m->last_day - m->first_day + 1);
	put(t, m->gives_tier ? " days, from now on" : " days");
}

/* The first day is an input, because it depends on what the store knew. */
static bool membership_agrees(const struct till_context *t, const Trib__V1__Entry *e, char *why)
{
	const Trib__V1__Membership *m = e->sale->membership;
	const Trib__V1__MembershipPlan *plan = membership_plan_find(t, m->plan);
	Trib__V1__Membership ours = *m;
	struct text text;

	if (plan != NULL) {
		ours = membership_of_plan(t, plan, m->first_day);
		if (membership_plan_allows_price(plan, e->sale->list_amount) &&
		    strcmp(m->tier, ours.tier) == 0 && m->last_day == ours.last_day &&
		    m->gives_tier == ours.gives_tier)
			return true;
	}
	text = side_of_store(why);
	put_membership(&text, m, e->sale->list_amount);
	side_of_rules(&text, e);
	if (plan != NULL)
		put_membership(&text, &ours, plan->price);
	else
		put(&text, " it was not on sale there");
	return false;
}

/* ---- top-ups ---- */

static struct bonuses bonuses_of_entry(const Trib__V1__Entry *e)
{
	struct bonuses g = { .expires = LOT_NEVER, .principal_expires = LOT_NEVER };

	for (size_t i = 0; i < e->top_up->n_gives; i++) {
		g.bonus += e->top_up->gives[i]->bonus;
		g.points += e->top_up->gives[i]->points;
	}
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];

		if (effect_pays_for_package(e, x))
			continue;
		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE && x->terms->has_expires)
			g.expires = x->terms->expires;
		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE && x->terms->has_principal_expires)
			g.principal_expires = x->terms->principal_expires;
		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE)
			g.bearers = bearers_of(x->terms);
		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE && effect_has_item(x))
			g.item = item_of_terms(x->terms);
	}
	return g;
}

/* Work out into *ret and *ret_bonuses what an account of that type gets, and compare it. */
static bool gives_same(const struct till_context *t, const Trib__V1__Entry *e, char *type,
		       struct arena *a, Trib__V1__TopUp *ret, struct bonuses *ret_bonuses)
{
	const Trib__V1__TopUp *b = e->top_up;
	struct bonuses g = bonuses_of_entry(e);

	*ret = *b;
	ret->n_gives = 0;
	ret->account_type = type;
	*ret_bonuses = (struct bonuses){ .expires = LOT_NEVER, .principal_expires = LOT_NEVER };
	if (bonuses_collect(t, a, ret, ret_bonuses) < 0 || ret->n_gives != b->n_gives)
		return false;
	for (size_t i = 0; i < b->n_gives; i++) {
		const Trib__V1__RuleGive *x = b->gives[i], *y = ret->gives[i];

		if (strcmp(x->rule, y->rule) != 0 || x->bonus != y->bonus ||
		    x->points != y->points || !is_same_text(x->tier, y->tier))
			return false;
	}
	return g.principal_expires == ret_bonuses->principal_expires &&
	       g.expires == ret_bonuses->expires && g.bearers.hq == ret_bonuses->bearers.hq &&
	       g.bearers.issuer == ret_bonuses->bearers.issuer &&
	       item_is_same(&g.item, &ret_bonuses->item);
}

static void put_top_up(struct text *t, const Trib__V1__Entry *e, const Trib__V1__TopUp *b,
		       struct bonuses g)
{
	if (b->package != NULL && g.item.per_use == 0) {
		put_number(t, " the package was not on sale there for ", b->paid + b->from_balance);
		return;
	}
	if (b->package != NULL) {
		put_number(t, " a package with uses of ", g.item.per_use);
		if (g.item.last_day != LOT_NEVER)
			put_number(t, ", valid days ", (int64_t)g.item.last_day - e->business_day);
		put(t, ",");
	}
	put_number(t, " bonus ", g.bonus);
	if (g.expires != LOT_NEVER) {
		put_number(t, " for ", (int64_t)g.expires - e->business_day);
		put(t, " days");
	}
	if (bearers_are_named(g.bearers)) {
		put_number(t, " of which HQ bears ", g.bearers.hq / 100);
		put_number(t, " and the issuer ", g.bearers.issuer / 100);
	}
	if (g.principal_expires != LOT_NEVER) {
		put_number(t, ", paid money for ", (int64_t)g.principal_expires - e->business_day);
		put(t, " days");
	}
	put_number(t, ", points ", g.points);
	for (size_t i = 0; i < b->n_gives; i++) {
		put_name(t, ", ", b->gives[i]->rule);
		if (b->gives[i]->tier != NULL)
			put_name(t, " gives the tier ", b->gives[i]->tier);
		else
			put_number(t, " gives ", b->gives[i]->bonus);
	}
}

static bool top_up_agrees(const struct till_context *t, const Trib__V1__Entry *e, struct arena *a,
			  char *why)
{
	static char default_type[] = "default";
	char *type = e->top_up->account_type;
	Trib__V1__TopUp ours;
	struct text text;
	struct bonuses g;

	if (gives_same(t, e, type != NULL ? type : default_type, a, &ours, &g))
		return true;
	text = side_of_store(why);
	put_top_up(&text, e, e->top_up, bonuses_of_entry(e));
	side_of_rules(&text, e);
	put_top_up(&text, e, &ours, g);
	return false;
}

static bool points_lot_agrees(const struct till_context *t, const Trib__V1__Entry *e, char *why)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];
		struct text text;

		if (x->unit != TRIB__V1__UNIT__UNIT_POINTS || x->principal <= 0 ||
		    x->lot == draft_points_lot(t))
			continue;
		text = side_of_store(why);
		put_number(&text, " the points last until the month ", -x->lot);
		side_of_rules(&text, e);
		put_number(&text, " until the month ", -draft_points_lot(t));
		return false;
	}
	return true;
}

/* An offline store may still sell by the rules of a region that it has left. */
static bool was_in_region(const struct reprice_by *by, int32_t region)
{
	for (size_t i = 0; i < by->n_moves; i++) {
		if (by->moved_to[i] == region)
			return true;
	}
	return region == by->region;
}

bool reprice_agrees(const struct reprice_by *by, const Trib__V1__Entry *e, struct arena *scratch,
		    char ret_why[REPRICE_WHY_BYTES])
{
	const struct till_context t = context_of(by, e);
	size_t mark = scratch->used;
	bool agrees = true;

	if (!was_in_region(by, t.region)) {
		static const char why[] = "the entry names a region that its store was never in";

		memcpy(ret_why, why, sizeof(why));
		return false;
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		agrees = (e->sale->membership == NULL || membership_agrees(&t, e, ret_why)) &&
			 included_agrees(&t, e, ret_why) && sale_agrees(&t, e, scratch, ret_why) &&
			 coupons_agree(&t, e, ret_why) && points_lot_agrees(&t, e, ret_why);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		agrees = top_up_agrees(&t, e, scratch, ret_why) &&
			 points_lot_agrees(&t, e, ret_why);
	scratch->used = mark;
	return agrees;
}

int reprice_sale(const struct reprice_by *by, const Trib__V1__Entry *e, struct arena *a,
		 Trib__V1__Sale *ret)
{
	const struct till_context t = context_of(by, e);
	int r = copy_inputs(e->sale, a, ret);

	ret->n_exhausted = 0;
	return r < 0 ? r : sale_price(&t, e->sale->points_used, NULL, a, ret);
}

int reprice_top_up(const struct reprice_by *by, const Trib__V1__Entry *e, struct arena *a,
		   Trib__V1__TopUp *ret)
{
	static char usual[] = "default";
	const struct till_context t = context_of(by, e);
	struct bonuses sums;

	*ret = *e->top_up;
	if (ret->package != NULL) /* other rules would have sold it for another price */
		return 0;
	ret->n_gives = 0;
	if (ret->account_type == NULL)
		ret->account_type = usual;
	return bonuses_collect(&t, a, ret, &sums);
}
