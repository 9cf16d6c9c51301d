#include "common/io/rules/rule_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/money.h"
#include "common/core/till/coupon.h"
#include "common/core/till/included.h"
#include "common/core/till/package.h"
#include "common/core/till/rules.h"
#include "common/io/rules/catalog_file.h"
#include "common/io/rules/price_list.h"
#include "common/io/rules/rule_fields.h"

/* Address space for definitions; only what they fill is ever touched. */
#define ARENA_BYTES ((size_t)64 * 1024 * 1024)
#define MAX_LISTS 256
#define BUDGET_COUNT_MAX 1000000000
#define CODE_MIN 4 /* characters of a public code */

static const char *const type_words[] = { "percentage", "fixed", "price", NULL };
static const char *const group_words[] = { "member", "store", "coupon", NULL };
static const char *const base_words[] = { "selling", "paid", "shelf", NULL };
static const char *const shelf_words[] = { "shelf", NULL };
static const char *const every_words[] = { "day", "month", NULL };
static const struct body_text file_text = { 1, 100, BODY_ANY };

/* A file with all that its definitions borrow from. */
struct owned {
	struct rule_file file; /* first */
	json_t *root;
	uint8_t *memory;
	struct arena arena;
	char *lists[MAX_LISTS]; /* texts */
	size_t n_lists, n_listed;
};

struct file_reader {
	struct rule_reader r; /* first */
	struct owned *owned;
	struct rule_def *defs;
	size_t n_defs, max_defs;
	rule_list_reader *read_list;
	void *data;
	char *err; /* of a price list; else "" */
};

/* The next definition, with its id; NULL: memory has run out, or there is no id. */
static struct rule_def *next_def(struct file_reader *f, struct body_scope *s, enum rule_kind kind)
{
	const char *id = compile_id(&f->r.compile, s);
	struct rule_def *def = &f->defs[f->n_defs];

	if (id == NULL || f->r.compile.full || f->n_defs == f->max_defs)
		return NULL;
	f->n_defs++;
	def->id = id;
	def->kind = kind;
	def->ends_s = PRICING_ALWAYS;
	return def;
}

static void read_price_list(struct file_reader *f, struct body_scope *s, const char *name,
			    struct rule_def *def)
{
	struct owned *o = f->owned;
	size_t len, left = RULE_FILE_MAX_LISTED - o->n_listed;
	const char *catalog = rule_file_catalog_name(f->r.compile.body.root);
	struct rule_listed *listed;
	char *text;
	int r;

	if (catalog != NULL && strcmp(name, catalog) == 0)
		return; /* see list_member_prices() */
	if (o->n_lists == MAX_LISTS) {
		compile_fail(s, "list", "is one list too many; a set has at most %d", MAX_LISTS);
		return;
	}
	if (strchr(name, '/') != NULL || name[0] == '.') {
		compile_fail(s, "list", "must be the name of a file in the same folder");
		return;
	}
	text = f->read_list(f->data, name, &len, f->err);
	if (text == NULL)
		return;
	o->lists[o->n_lists++] = text;
	if (left > PRICING_MAX_LISTED)
		left = PRICING_MAX_LISTED;
	listed = compile_take(&f->r.compile, left * sizeof(*listed));
	if (listed == NULL)
		return;
	r = price_list_read(name, text, len, left, listed, &def->n_listed, f->err);
	f->r.compile.full = f->r.compile.full || r == ERR_FULL;
	if (r < 0)
		return;
	/* Give back what the list did not need. */
	o->arena.used -= (left - def->n_listed) * sizeof(*listed);
	o->n_listed += def->n_listed;
	def->listed = listed;
}

/* Read "type" and "value" or, for prices, "list". */
static void read_price_type(struct file_reader *f, struct body_scope *s, struct rule_def *def)
{
	const char *list = body_text(s, "list", BODY_OPTIONAL, &file_text);
	int type = body_word(s, "type", list == NULL ? BODY_REQUIRED : BODY_OPTIONAL, type_words);

	if (list != NULL) {
		if (type >= 0 || body_has(s, "value"))
			compile_fail(s, "list", "stands in place of type and value");
		def->type = RULE_LIST;
		read_price_list(f, s, list, def);
	} else if (type >= 0) {
		def->type = (enum rule_type)type;
		def->value = read_value(s, "value", BODY_REQUIRED, def->type);
	}
}

static void read_prices(struct file_reader *f, struct body_scope *list, size_t n)
{
	struct body_scope s;

	for (size_t i = 0; i < n && *f->err == '\0' && body_item(list, i, &s); i++) {
		struct rule_def *def = next_def(f, &s, RULE_PRICE);

		if (def == NULL)
			return;
		read_price_type(f, &s, def);
		def->walk_ins = body_bool(&s, "walk_ins", BODY_OPTIONAL, false);
		read_asks(&f->r, &s, def);
		read_covers(&f->r, &s, def);
		read_bearer(&s, false, def);
		body_end(&s);
	}
}

static void read_steps(struct file_reader *f, struct body_scope *s, struct rule_def *def)
{
	struct body_scope list, item;
	size_t n = body_array(s, "steps", BODY_OPTIONAL, 1, PRICING_MAX_STEPS, &list);
	struct rule_step *steps = compile_take(&f->r.compile, n * sizeof(*steps));
	int64_t lowest = def->repeat ? 1 : 0;

	for (size_t i = 0; i < n && steps != NULL && body_item(&list, i, &item); i++) {
		steps[i].min = body_int(&item, "min", BODY_REQUIRED, lowest, AMOUNT_MAX, 1);
		steps[i].value = read_value(&item, "value", BODY_REQUIRED, def->type);
		if (i > 0 && steps[i].min <= steps[i - 1].min)
			compile_fail(&item, "min", "must be more than the step before, %" PRId64,
				     steps[i - 1].min);
		body_end(&item);
	}
	def->steps = steps;
	def->n_steps = n;
}

static void read_budget(struct body_scope *rule, struct rule_budget *ret)
{
	struct body_scope s;
	int word;

	if (!body_object(rule, "budget", BODY_OPTIONAL, &s))
		return;
	ret->amount = body_int(&s, "amount", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
	ret->count = body_int(&s, "count", BODY_OPTIONAL, 1, BUDGET_COUNT_MAX, 0);
	word = body_word(&s, "every", BODY_OPTIONAL, every_words);
	ret->every = word < 0 ? BUDGET_FOR_EVER : (enum budget_every)(BUDGET_DAY + word);
	body_end(&s);
	if (!rule_budget_is_set(ret))
		compile_fail(rule, "budget", "must limit the amount or the count of receipts");
}

static void read_code(const struct file_reader *f, struct body_scope *s, struct rule_issue *ret)
{
	const char *code = body_text(s, "code", BODY_OPTIONAL,
				     &(struct body_text){ 0, COUPON_TYPED_MAX, BODY_ANY });

	if (code == NULL)
		return;
	if (!coupon_code_normalize(code, ret->code) || strlen(ret->code) < CODE_MIN) {
		compile_fail(s, "code", "must be 4 to 32 letters and digits; hyphens do not count");
		return;
	}
	for (const struct rule_def *d = f->defs; d < f->defs + f->n_defs; d++) {
		if (d->issue != NULL && strcmp(d->issue->code, ret->code) == 0)
			compile_fail(s, "code",
				     "is the code of '%s' already; case and hyphens do not count",
				     d->id);
	}
}

static void read_issue(struct file_reader *f, struct body_scope *rule, struct rule_def *def)
{
	struct rule_issue *x;
	struct body_scope s;
	int word;

	if (!body_object(rule, "issue", BODY_OPTIONAL, &s) ||
	    (x = compile_take(&f->r.compile, sizeof(*x))) == NULL)
		return;
	if (def->group != GROUP_COUPON)
		compile_fail(rule, "issue", "needs \"group\": \"coupon\"");
	*x = (struct rule_issue){ 0 };
	x->days = (int32_t)body_int(&s, "days", BODY_OPTIONAL, 1, RULE_DAYS_MAX, 0);
	x->limit = body_int(&s, "limit", BODY_OPTIONAL, 1, BUDGET_COUNT_MAX, 0);
	read_code(f, &s, x);
	x->per_member = body_int(&s, "per_member", BODY_OPTIONAL, 1, BUDGET_COUNT_MAX,
				 body_has(&s, "code"));
	word = body_word(&s, "every", BODY_OPTIONAL, every_words);
	x->every = word < 0 ? BUDGET_FOR_EVER : (enum budget_every)(BUDGET_DAY + word);
	if (word >= 0 && x->per_member == 0)
		compile_fail(&s, "every", "needs per_member");
	body_end(&s);
	def->issue = x;
}

/* What excludes each other in a promotion. */
static void check_promotion(struct body_scope *s, const struct rule_def *def)
{
	if (def->n_steps > 0 && body_has(s, "value"))
		compile_fail(s, "value", "is in the steps already");
	else if (def->n_steps == 0 && !body_has(s, "value"))
		compile_fail_as(s, "value", CODE_MISSING_FIELD, "is required, or steps");
	if (def->repeat && (def->n_steps == 0 || def->type != RULE_FIXED || def->buy > 0))
		compile_fail(s, "repeat", "needs steps and the type fixed, and no buy");
	if (def->get > 0 && def->buy == 0)
		compile_fail(s, "get", "needs buy");
	if (def->on_shelf && def->stacks)
		compile_fail(s, "stacks", "can't be true with \"on\": \"shelf\"");
	if (def->on_shelf && def->min_on != BASE_SHELF && body_has(s, "min_on"))
		compile_fail(s, "min_on", "must be shelf with \"on\": \"shelf\"");
}

static void read_promotions(struct file_reader *f, struct body_scope *list, size_t n)
{
	struct body_scope s;

	for (size_t i = 0; i < n && body_item(list, i, &s); i++) {
		struct rule_def *def = next_def(f, &s, RULE_PROMOTION);
		int type = body_word(&s, "type", BODY_REQUIRED, type_words), word;

		if (def == NULL || type < 0)
			return;
		def->type = (enum rule_type)type;
		word = body_word(&s, "group", BODY_OPTIONAL, group_words);
		def->group = word < 0 ? GROUP_STORE : (enum rule_group)word;
		def->stacks = body_bool(&s, "stacks", BODY_OPTIONAL, false);
		def->on_shelf = body_word(&s, "on", BODY_OPTIONAL, shelf_words) == 0;
		def->repeat = body_bool(&s, "repeat", BODY_OPTIONAL, false);
		read_steps(f, &s, def);
		if (def->n_steps == 0)
			def->value = read_value(&s, "value", BODY_OPTIONAL, def->type);
		word = body_word(&s, "min_on", BODY_OPTIONAL, base_words);
		def->min_on = word < 0 ? BASE_SELLING : (enum rule_base)word;
		def->min_qty = body_int(&s, "min_qty", BODY_OPTIONAL, 1, PRICING_PIECES_MAX, 0);
		def->max_times = body_int(&s, "max_times", BODY_OPTIONAL, 1, PRICING_PIECES_MAX, 0);
		def->max_value = body_int(&s, "max_value", BODY_OPTIONAL, 1, AMOUNT_MAX, 0);
		def->buy = body_int(&s, "buy", BODY_OPTIONAL, 1, PRICING_PIECES_MAX, 0);
		def->get = body_int(&s, "get", BODY_OPTIONAL, 1, PRICING_PIECES_MAX, 0);
		check_promotion(&s, def);
		read_budget(&s, &def->budget);
		read_issue(f, &s, def);
		def->walk_ins = body_bool(&s, "walk_ins", BODY_OPTIONAL, false);
		read_asks(&f->r, &s, def);
		read_covers(&f->r, &s, def);
		read_bearer(&s, false, def);
		body_end(&s);
	}
}

/* A rule with `per` gives a rate, one without multiplies the rates of all. */
static void read_points(struct file_reader *f, struct body_scope *list, size_t n)
{
	struct body_scope s;

	for (size_t i = 0; i < n && body_item(list, i, &s); i++) {
		struct rule_def *def = next_def(f, &s, RULE_MULTIPLIER);
		bool is_rate = body_has(&s, "per") || body_has(&s, "points");
		enum body_need need = is_rate ? BODY_REQUIRED : BODY_OPTIONAL;

		if (def == NULL)
			return;
		def->num = def->den = 1;
		if (!compile_multiplier(&s, &def->num, &def->den) && !is_rate)
			compile_fail_as(&s, "multiplier", CODE_MISSING_FIELD,
					"is required, or points and per");
		/* Each is at most RULE_FACTOR_MAX, so the products fit. */
		def->num *= body_int(&s, "points", need, 0, RULE_FACTOR_MAX, 1);
		def->den *= body_int(&s, "per", need, 1, RULE_FACTOR_MAX, 1);
		def->kind = is_rate ? RULE_RATE : RULE_MULTIPLIER;
		read_asks(&f->r, &s, def);
		read_covers(&f->r, &s, def);
		body_end(&s);
	}
}

static void read_points_pay(struct file_reader *f, struct body_scope *top)
{
	struct rule_def *def = &f->defs[f->n_defs];
	struct body_scope s;

	if (!body_object(top, "points_pay", BODY_OPTIONAL, &s))
		return;
	f->n_defs++;
	def->id = "points_pay";
	def->kind = RULE_POINTS_PAY;
	def->den = body_int(&s, "points", BODY_REQUIRED, 1, RULE_FACTOR_MAX, 1);
	def->num = body_int(&s, "value", BODY_REQUIRED, 1, RULE_FACTOR_MAX, 1);
	def->value = read_value(&s, "max_percent", BODY_OPTIONAL, RULE_PERCENTAGE);
	read_asks(&f->r, &s, def);
	read_covers(&f->r, &s, def);
	body_end(&s);
}

static void read_points_expiry(struct compile *c, struct body_scope *top)
{
	struct body_scope s;

	if (!body_object(top, "points_expiry", BODY_OPTIONAL, &s))
		return;
	c->set->has_points_days = true;
	c->set->points_days = (int32_t)body_int(&s, "days", BODY_REQUIRED, 1, RULE_DAYS_MAX, 1);
	body_end(&s);
}

/* Read what somebody must have paid: "reach" or "keep". */
static Trib__V1__TierBound *read_tier_bound(struct file_reader *f, struct body_scope *tier,
					    const char *name)
{
	Trib__V1__TierBound *b = compile_take(&f->r.compile, sizeof(*b));
	struct body_scope s;

	if (b == NULL || !body_object(tier, name, BODY_OPTIONAL, &s))
		return NULL;
	trib__v1__tier_bound__init(b);
	b->is_top_up = body_has(&s, "top_up");
	b->has_is_purchase_days = b->is_purchase_days = body_has(&s, "purchase_days");
	b->has_is_points = b->is_points = body_has(&s, "points");
	if (body_has(&s, "spent") + b->is_top_up + b->is_points + b->is_purchase_days != 1)
		compile_fail(tier, name,
			     "must have one of spent, top_up, points and purchase_days");
	if (b->is_purchase_days) {
		b->amount = body_int(&s, "purchase_days", BODY_REQUIRED, 1, RULE_DAYS_MAX, 1);
	} else if (b->is_points) {
		b->amount = body_int(&s, "points", BODY_REQUIRED, 1, AMOUNT_MAX, 1);
	} else {
		b->amount = body_int(&s, b->is_top_up ? "top_up" : "spent", BODY_REQUIRED, 1,
				     AMOUNT_MAX, 1);
	}
	b->days = (int32_t)body_int(&s, "days", b->is_purchase_days ? BODY_REQUIRED : BODY_OPTIONAL,
				    1, RULE_DAYS_MAX, 0);
	if (b->is_points && b->days == 0)
		b->days = RULE_DAYS_MAX; /* all that the member has ever earned */
	b->has_days = b->days > 0;
	if (b->is_purchase_days && b->amount > b->days)
		compile_fail(&s, "days", "must be at least purchase_days");
	body_end(&s);
	return b;
}

static void read_tier(struct file_reader *f, struct body_scope *s, const char *name)
{
	struct compile *c = &f->r.compile;
	Trib__V1__Tier *t = compile_take(c, sizeof(*t));

	if (c->full)
		return;
	trib__v1__tier__init(t);
	t->name = compile_text(c, name);
	t->display_name = compile_text(c, rule_file_name(&f->owned->file, "tier", name, true));
	t->reach = read_tier_bound(f, s, "reach");
	t->keep = read_tier_bound(f, s, "keep");
	t->days = (int32_t)body_int(s, "days", BODY_OPTIONAL, 1, RULE_DAYS_MAX, 0);
	t->has_days = t->days > 0;
	c->set->tiers[c->set->n_tiers++] = t;
}

static void read_tiers(struct file_reader *f, struct body_scope *list, size_t n)
{
	struct body_scope s;

	f->r.compile.set->tiers = compile_take(&f->r.compile, n * sizeof(Trib__V1__Tier *));
	if (list->value != NULL && (f->r.tiers = json_object()) == NULL)
		f->r.compile.full = true;
	for (size_t i = 0; i < n && f->r.tiers != NULL && body_item(list, i, &s); i++) {
		const char *name = compile_type_id(&f->r.compile, &s, "tier");

		if (name == NULL)
			return;
		if (json_object_get(f->r.tiers, name) != NULL)
			compile_fail(&s, body_has(&s, "id") ? "id" : "name",
				     "another tier has this name already");
		if (json_object_set_new(f->r.tiers, name, json_true()) != 0)
			f->r.compile.full = true;
		read_tier(f, &s, name);
		body_end(&s);
	}
	f->owned->file.n_tiers = n;
}

static void read_plan_terms(struct body_scope *s, Trib__V1__MembershipPlan *p)
{
	p->days = (int32_t)body_int(s, "days", BODY_OPTIONAL, 1, MEMBERSHIP_MAX_DAYS, 0);
	p->months = (int32_t)body_int(s, "months", p->days > 0 ? BODY_OPTIONAL : BODY_REQUIRED, 1,
				      MEMBERSHIP_MAX_MONTHS, 0);
	if (p->days > 0 && p->months > 0)
		compile_fail(s, "days", "stands in place of months");
	p->price = body_int(s, "price", BODY_REQUIRED, 1, AMOUNT_MAX, 1);
	p->min_price = body_int(s, "min_price", BODY_OPTIONAL, 1, AMOUNT_MAX, p->price);
	if (p->min_price > p->price)
		compile_fail(s, "min_price", "must be at most the price, %" PRId64, p->price);
}

static void read_includes(struct compile *c, struct body_scope *plan, Trib__V1__MembershipPlan *p)
{
	struct body_scope list, s;
	size_t n = body_array(plan, "includes", BODY_OPTIONAL, 0, INCLUDED_PER_PLAN, &list);

	p->includes = compile_take(c, n * sizeof(*p->includes));
	for (size_t i = 0; i < n && !c->full && body_item(&list, i, &s); i++) {
		Trib__V1__IncludedArticle *x = compile_take(c, sizeof(*x));

		if (x == NULL)
			return;
		trib__v1__included_article__init(x);
		x->sku = compile_text(c, body_text(&s, "sku", BODY_REQUIRED, &rule_id_text));
		x->per_day = (uint32_t)body_int(&s, "per_day", BODY_REQUIRED, 1,
						INCLUDED_MAX_PER_DAY, 1);
		body_end(&s);
		if (x->sku == NULL)
			return;
		for (size_t k = 0; k < p->n_includes; k++) {
			if (strcmp(p->includes[k]->sku, x->sku) == 0)
				compile_fail(&s, "sku", "the plan includes this article already");
		}
		p->includes[p->n_includes++] = x;
	}
}

/* Read the plans of memberships. `asks` gets when and where each is on sale. */
static void read_memberships(struct file_reader *f, struct body_scope *list, size_t n,
			     struct rule_def *asks)
{
	struct compile *c = &f->r.compile;
	struct body_scope s;

	c->set->memberships = compile_take(c, n * sizeof(*c->set->memberships));
	for (size_t i = 0; i < n && !c->full && body_item(list, i, &s); i++) {
		Trib__V1__MembershipPlan *p = compile_take(c, sizeof(*p));

		if (p == NULL)
			return;
		trib__v1__membership_plan__init(p);
		p->id = compile_text(c, compile_id(c, &s));
		p->name = compile_text(c, body_text(&s, "name", BODY_OPTIONAL, &rule_name_text));
		p->name = p->name != NULL ? p->name : p->id;
		p->tier = compile_text(c, body_text(&s, "tier", BODY_REQUIRED, &rule_type_text));
		if (p->tier != NULL && json_object_get(f->r.tiers, p->tier) == NULL)
			compile_fail(&s, "tier", "'%s' is not one of the set's tiers", p->tier);
		read_plan_terms(&s, p);
		read_includes(c, &s, p);
		asks[i] = (struct rule_def){ .id = p->id, .kind = RULE_TOP_UP };
		read_on_sale(&f->r, &s, &asks[i]);
		body_end(&s);
		c->set->memberships[c->set->n_memberships++] = p;
	}
}

static void read_package(struct file_reader *f, struct body_scope *s, Trib__V1__Package *p,
			 struct rule_def *asks)
{
	struct compile *c = &f->r.compile;

	trib__v1__package__init(p);
	p->id = compile_text(c, compile_id(c, s));
	p->name = compile_text(c, body_text(s, "name", BODY_OPTIONAL, &rule_name_text));
	p->name = p->name != NULL ? p->name : p->id;
	p->sku = compile_text(c, body_text(s, "sku", BODY_OPTIONAL, &rule_id_text));
	p->uses = body_int(s, "uses", BODY_REQUIRED, 1, PACKAGE_MAX_USES, 1);
	p->list = body_int(s, "list", BODY_REQUIRED, 1, AMOUNT_MAX / p->uses, 1);
	p->price = body_int(s, "price", BODY_REQUIRED, 1, AMOUNT_MAX, 1);
	p->min_price = body_int(s, "min_price", BODY_OPTIONAL, 1, AMOUNT_MAX, p->price);
	if (p->price > p->uses * p->list)
		compile_fail(s, "price", "must be at most uses times list, %" PRId64,
			     p->uses * p->list);
	else if (p->min_price > p->price)
		compile_fail(s, "min_price", "must be at most the price, %" PRId64, p->price);
	p->valid_days = (int32_t)body_int(s, "valid_days", BODY_OPTIONAL, 1, RULE_DAYS_MAX, 0);
	p->has_valid_days = p->valid_days > 0;
	*asks = (struct rule_def){ .id = p->id, .kind = RULE_TOP_UP };
	read_on_sale(&f->r, s, asks);
	p->issuer_percent = read_bearer(s, true, asks);
	p->has_issuer_percent = p->issuer_percent != 0;
	p->hq_percent = asks->hq_percent;
	p->has_hq_percent = p->hq_percent != 0;
}

/* Read the packages. `asks` gets when and where each is on sale. */
static void read_packages(struct file_reader *f, struct body_scope *list, size_t n,
			  struct rule_def *asks)
{
	struct compile *c = &f->r.compile;
	Trib__V1__Package *all = compile_take(c, n * sizeof(*all));
	struct body_scope s;

	c->set->packages = compile_take(c, n * sizeof(*c->set->packages));
	for (size_t i = 0; i < n && !c->full && body_item(list, i, &s); i++) {
		read_package(f, &s, &all[i], &asks[i]);
		body_end(&s);
		c->set->packages[c->set->n_packages++] = &all[i];
	}
}

const char *rule_file_catalog_name(const json_t *root)
{
	return json_string_value(json_object_get(json_object_get(root, "counter"), "catalog"));
}

/* Give the catalog's member prices to each rule that names the catalog as its list. */
static void list_member_prices(struct file_reader *f, struct body_scope *top)
{
	struct owned *o = f->owned;
	size_t n = catalog_member_prices(o->file.catalog, NULL);
	struct rule_listed *listed = n > 0 ? compile_take(&f->r.compile, n * sizeof(*listed)) :
					     NULL;

	if (listed == NULL)
		return;
	(void)catalog_member_prices(o->file.catalog, listed);
	o->file.has_unused_member_prices = true;
	for (struct rule_def *def = f->defs; def < f->defs + f->n_defs; def++) {
		if (def->type != RULE_LIST || def->listed != NULL)
			continue;
		def->listed = listed;
		def->n_listed = n;
		o->n_listed += n;
		o->file.has_unused_member_prices = false;
	}
	if (o->n_listed > RULE_FILE_MAX_LISTED)
		compile_fail(top, "prices", "too many articles");
}

/* The catalog brings the names to the counter, so a file with names has one, even without articles. */
static void read_counter(struct file_reader *f, struct body_scope *top)
{
	json_t *names = f->r.compile.names;
	struct body_scope s;
	bool has_key = body_object(top, "counter", BODY_OPTIONAL, &s);

	if ((!has_key && json_object_size(names) == 0) || *f->err != '\0')
		return;
	if (catalog_read(has_key ? &s : NULL, names, f->read_list, f->data, &f->owned->file.catalog,
			 f->err) == ERR_FULL)
		f->r.compile.full = true;
	list_member_prices(f, top);
}

/* Enter a list of rules. All lists together have a bound. */
static size_t enter_rules(struct body_scope *top, const char *name, struct body_scope *ret,
			  size_t *total)
{
	size_t n = body_array(top, name, BODY_OPTIONAL, 0, SIZE_MAX, ret);

	*total += n;
	if (*total > RULE_FILE_MAX_RULES)
		compile_fail(top, name, "has %zu rules; a set has at most %d", n,
			     RULE_FILE_MAX_RULES);
	return n;
}

static void read_all(struct file_reader *f)
{
	struct compile *c = &f->r.compile;
	struct body_scope *top = &c->body.top, prices, promotions, points, top_ups, list;
	struct body_scope plans, packages;
	struct rule_file *file = &f->owned->file;
	size_t n, total = 0, n_top_ups, n_plans, n_packages, n_asks;
	struct rule_def *asks;

	file->format = RULES_FORMAT_PRICES;
	c->set->name = compile_text(c, body_text(top, "name", BODY_OPTIONAL, &rule_name_text));
	n = body_array(top, "account_types", BODY_OPTIONAL, 0, RULES_MAX_ACCOUNT_TYPES, &list);
	compile_account_types(c, &list, n); /* first, like the tiers: rules name them */
	n = body_array(top, "tiers", BODY_OPTIONAL, 0, RULE_FILE_MAX_TIERS, &list);
	read_tiers(f, &list, n);
	read_points_expiry(c, top);
	file->n_prices = enter_rules(top, "prices", &prices, &total);
	file->n_promotions = enter_rules(top, "promotions", &promotions, &total);
	file->n_points = enter_rules(top, "points", &points, &total);
	n_top_ups = enter_rules(top, "top_ups", &top_ups, &total);
	n_plans = enter_rules(top, "memberships", &plans, &total);
	n_packages = enter_rules(top, "packages", &packages, &total);
	n_asks = n_top_ups + n_plans + n_packages;
	if (c->body.code != CODE_OK || c->full) {
		(void)body_raw(top, "points_pay", BODY_OPTIONAL); /* or it is blamed as unknown */
		(void)body_raw(top, "counter", BODY_OPTIONAL);
		return;
	}
	f->max_defs = total - n_asks + 1; /* points_pay */
	f->defs = compile_take(c, (f->max_defs + n_asks) * sizeof(*f->defs));
	f->r.top_up_defs = compile_take(c, n_top_ups * sizeof(*f->defs));
	if (c->full)
		return;
	asks = f->r.top_up_defs;
	read_points(f, &points, file->n_points);
	compile_top_ups(c, &top_ups, n_top_ups);
	read_prices(f, &prices, file->n_prices);
	read_promotions(f, &promotions, file->n_promotions);
	read_points_pay(f, top);
	for (size_t i = 0; i < c->set->n_top_ups; i++) {
		asks[i].id = c->set->top_ups[i]->id;
		asks[i].kind = RULE_TOP_UP;
		f->defs[f->n_defs + i] = asks[i];
	}
	read_memberships(f, &plans, n_plans, f->defs + f->n_defs + c->set->n_top_ups);
	read_packages(f, &packages, n_packages, f->defs + f->n_defs + n_top_ups + n_plans);
	read_counter(f, top); /* last, when all names are known */
	file->top_up_defs = f->defs + f->n_defs;
	file->defs = f->defs;
	file->n_defs = f->n_defs;
}

/* Say what is wrong, and where. */
static void report(const struct json_body *b, const char *text, size_t len, char *err)
{
	int line, column;

	if (b->param[0] == '\0')
		snprintf(err, RULES_ERROR_BYTES, "%s", b->detail);
	else if (json_position(text, len, b->param, &line, &column))
		snprintf(err, RULES_ERROR_BYTES, "%s: %s (line %d, column %d)", b->param, b->detail,
			 line, column);
	else
		snprintf(err, RULES_ERROR_BYTES, "%s: %s", b->param, b->detail);
}

static int read_file(struct file_reader *f, const char *text, size_t len, char *err)
{
	struct compile *c = &f->r.compile;
	struct owned *o = f->owned;
	const char *lacks;
	int r = ERR_INVALID;

	*err = '\0';
	f->err = err;
	body_init(&c->body, text, len);
	c->arena = &o->arena;
	c->read_conditions = read_top_up_asks;
	c->ids = json_object();
	c->names = o->file.names = json_object();
	c->set = compile_take(c, sizeof(*c->set));
	if (c->set != NULL && c->ids != NULL && c->names != NULL) {
		trib__v1__rule_set__init(c->set);
		read_all(f);
	} else {
		c->full = true;
	}
	o->file.set = c->set;
	if (*err != '\0') {
		/* a price list or the catalog is wrong */
	} else if (c->full) {
		snprintf(err, RULES_ERROR_BYTES, "out of memory");
		r = ERR_FULL;
	} else if (body_result(&c->body) != CODE_OK) {
		report(&c->body, text, len, err);
	} else if ((lacks = compile_what_lacks(c->set)) != NULL) {
		snprintf(err, RULES_ERROR_BYTES, "%s", lacks);
	} else {
		r = 0;
	}
	o->root = json_incref(c->body.root);
	body_finish(&c->body);
	json_decref(c->ids);
	json_decref(f->r.tiers);
	return r;
}

int rule_file_read(const char *text, size_t len, rule_list_reader *read_list, void *data,
		   struct rule_file **ret, char *err)
{
	struct owned *o = calloc(1, sizeof(*o));
	struct file_reader f = { .owned = o, .read_list = read_list, .data = data };
	int r;

	if (len > RULE_FILE_MAX_BYTES) {
		snprintf(err, RULES_ERROR_BYTES, "a rule file has at most %d MiB",
			 RULE_FILE_MAX_BYTES >> 20);
		free(o);
		return ERR_INVALID;
	}
	if (o != NULL)
		o->memory = malloc(ARENA_BYTES);
	if (o == NULL || o->memory == NULL) {
		snprintf(err, RULES_ERROR_BYTES, "out of memory");
		free(o);
		return ERR_FULL;
	}
	arena_init(&o->arena, o->memory, ARENA_BYTES);
	r = read_file(&f, text, len, err);
	if (r < 0)
		rule_file_destroy(&o->file);
	else
		*ret = &o->file;
	return r;
}

void rule_file_destroy(struct rule_file *file)
{
	struct owned *o = (struct owned *)file;

	if (o == NULL)
		return;
	for (size_t i = 0; i < o->n_lists; i++)
		free(o->lists[i]);
	catalog_destroy(file->catalog);
	json_decref(file->names);
	json_decref(o->root);
	free(o->memory);
	free(o);
}

struct rule_book *rule_file_book(const struct rule_file *f, uint64_t version)
{
	size_t n = f->n_defs + f->set->n_top_ups + f->set->n_memberships + f->set->n_packages;
	/* calloc() gives large blocks as untouched pages, which cost nothing until they are used. */
	void *mem = calloc(1, rule_book_bytes(f->defs, n));

	if (mem != NULL)
		(void)rule_book_build(f->defs, n, version, mem);
	return mem;
}

const char *rule_file_name(const struct rule_file *f, const char *kind, const char *id, bool is_zh)
{
	const json_t *names = json_object_get(json_object_get(f->names, kind), id);

	return names != NULL ? json_string_value(json_object_get(names, is_zh ? "zh" : "en")) : id;
}

const char *rule_file_position(const struct rule_file *f, const struct rule_def *def,
			       char buf[RULE_POSITION_BYTES])
{
	static const char *const lists[] = { "points", "prices", "promotions" };
	size_t counts[] = { f->n_points, f->n_prices, f->n_promotions };
	size_t i = (size_t)(def - f->defs);

	if (i >= f->n_defs) {
		snprintf(buf, RULE_POSITION_BYTES, "top_ups[%zu]", i - f->n_defs);
		return buf;
	}
	snprintf(buf, RULE_POSITION_BYTES, "points_pay");
	for (size_t k = 0; k < 3; k++) {
		if (i < counts[k]) {
			snprintf(buf, RULE_POSITION_BYTES, "%s[%zu]", lists[k], i);
			break;
		}
		i -= counts[k];
	}
	return buf;
}
