#include "common/io/rules/rule_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/money.h"
#include "common/core/till/included.h"
#include "common/core/till/package.h"
#include "common/core/till/rules.h"
#include "common/io/rules/catalog_file.h"
#include "common/io/rules/rule_defs.h"
#include "common/io/rules/rule_fields.h"

/* Address space for definitions; only what they fill is ever touched. */
#define ARENA_BYTES ((size_t)64 * 1024 * 1024)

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
static Trib__V1__TierBound *read_tier_bound(struct rule_file_reader *f, struct body_scope *tier,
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

static void read_tier(struct rule_file_reader *f, struct body_scope *s, const char *name)
{
	struct compile *c = &f->r.compile;
	Trib__V1__Tier *t = compile_take(c, sizeof(*t));

	if (c->full)
		return;
	trib__v1__tier__init(t);
	t->name = compile_text(c, name);
	t->display_name = compile_text(c, rule_file_name(&f->owned->file, "tier", name, true));
	for (size_t i = 0; i < c->set->n_tiers && !c->full; i++) {
		if (strcmp(c->set->tiers[i]->display_name, t->display_name) == 0)
			compile_fail(s, "name", "another tier has this name already");
	}
	t->reach = read_tier_bound(f, s, "reach");
	t->keep = read_tier_bound(f, s, "keep");
	t->days = (int32_t)body_int(s, "days", BODY_OPTIONAL, 1, RULE_DAYS_MAX, 0);
	t->has_days = t->days > 0;
	c->set->tiers[c->set->n_tiers++] = t;
}

static void read_tiers(struct rule_file_reader *f, struct body_scope *list, size_t n)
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
static void read_memberships(struct rule_file_reader *f, struct body_scope *list, size_t n,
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

static void read_package(struct rule_file_reader *f, struct body_scope *s, Trib__V1__Package *p,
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
static void read_packages(struct rule_file_reader *f, struct body_scope *list, size_t n,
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

size_t rule_file_set_member_prices(struct rule_file *f, const struct rule_listed *listed, size_t n)
{
	struct rule_file_owned *o = (struct rule_file_owned *)f;
	size_t n_rules = 0;

	for (struct rule_def *def = o->defs; def < o->defs + f->n_defs; def++) {
		if (def->type != RULE_LIST || def->listed != o->member_prices)
			continue;
		def->listed = listed;
		def->n_listed = n;
		n_rules++;
	}
	o->member_prices = listed;
	return n_rules;
}

static void list_member_prices(struct rule_file_reader *f, struct body_scope *top)
{
	struct rule_file_owned *o = f->owned;
	size_t n = catalog_member_prices(o->file.catalog, NULL), n_rules;
	struct rule_listed *listed = n > 0 ? compile_take(&f->r.compile, n * sizeof(*listed)) :
					     NULL;

	if (listed == NULL)
		return;
	(void)catalog_member_prices(o->file.catalog, listed);
	n_rules = rule_file_set_member_prices(&o->file, listed, n);
	o->file.has_unused_member_prices = n_rules == 0;
	o->n_listed += n_rules * n;
	if (o->n_listed > RULE_FILE_MAX_LISTED)
		compile_fail(top, "prices", "too many articles");
}

/* The catalog brings the names to the counter, so a file with names has one, even without articles. */
static void read_counter(struct rule_file_reader *f, struct body_scope *top)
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

static void read_all(struct rule_file_reader *f)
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
	rule_defs_read_points(f, &points, file->n_points);
	compile_top_ups(c, &top_ups, n_top_ups);
	rule_defs_read_prices(f, &prices, file->n_prices);
	rule_defs_read_promotions(f, &promotions, file->n_promotions);
	rule_defs_read_points_pay(f, top);
	for (size_t i = 0; i < c->set->n_top_ups; i++) {
		asks[i].id = c->set->top_ups[i]->id;
		asks[i].kind = RULE_TOP_UP;
		f->defs[f->n_defs + i] = asks[i];
	}
	read_memberships(f, &plans, n_plans, f->defs + f->n_defs + c->set->n_top_ups);
	read_packages(f, &packages, n_packages, f->defs + f->n_defs + n_top_ups + n_plans);
	file->top_up_defs = f->defs + f->n_defs;
	file->defs = f->owned->defs = f->defs;
	file->n_defs = f->n_defs;
	read_counter(f, top); /* last, when all names are known */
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

static int read_file(struct rule_file_reader *f, const char *text, size_t len, char *err)
{
	struct compile *c = &f->r.compile;
	struct rule_file_owned *o = f->owned;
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
	struct rule_file_owned *o = calloc(1, sizeof(*o));
	struct rule_file_reader f = { .owned = o, .read_list = read_list, .data = data };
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
	struct rule_file_owned *o = (struct rule_file_owned *)file;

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
