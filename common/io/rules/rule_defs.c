#include "common/io/rules/rule_defs.h"

#include <inttypes.h>
#include <string.h>

#include "common/core/money.h"
#include "common/core/till/coupon.h"
#include "common/core/till/rules.h"
#include "common/io/rules/price_list.h"

#define BUDGET_COUNT_MAX 1000000000
#define CODE_MIN 4 /* characters of a public code */

static const char *const type_words[] = { "percentage", "fixed", "price", NULL };
static const char *const group_words[] = { "member", "store", "coupon", NULL };
static const char *const base_words[] = { "selling", "paid", "shelf", NULL };
static const char *const shelf_words[] = { "shelf", NULL };
static const char *const every_words[] = { "day", "month", NULL };
static const struct body_text file_text = { 1, 100, BODY_ANY };

/* The next definition, with its id; NULL: memory has run out, or there is no id. */
static struct rule_def *next_def(struct rule_file_reader *f, struct body_scope *s,
				 enum rule_kind kind)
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

static void read_price_list(struct rule_file_reader *f, struct body_scope *s, const char *name,
			    struct rule_def *def)
{
	struct rule_file_owned *o = f->owned;
	size_t len, left = RULE_FILE_MAX_LISTED - o->n_listed;
	const char *catalog = rule_file_catalog_name(f->r.compile.body.root);
	struct rule_listed *listed;
	char *text;
	int r;

	if (catalog != NULL && strcmp(name, catalog) == 0)
		return; /* see list_member_prices() in rule_file.c */
	if (o->n_lists == RULE_FILE_MAX_LIST_TEXTS) {
		compile_fail(s, "list", "is one list too many; a set has at most %d",
			     RULE_FILE_MAX_LIST_TEXTS);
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
static void read_price_type(struct rule_file_reader *f, struct body_scope *s, struct rule_def *def)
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

void rule_defs_read_prices(struct rule_file_reader *f, struct body_scope *list, size_t n)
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

static void read_steps(struct rule_file_reader *f, struct body_scope *s, struct rule_def *def)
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

static void read_code(const struct rule_file_reader *f, struct body_scope *s,
		      struct rule_issue *ret)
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

static void read_issue(struct rule_file_reader *f, struct body_scope *rule, struct rule_def *def)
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

void rule_defs_read_promotions(struct rule_file_reader *f, struct body_scope *list, size_t n)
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
void rule_defs_read_points(struct rule_file_reader *f, struct body_scope *list, size_t n)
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

void rule_defs_read_points_pay(struct rule_file_reader *f, struct body_scope *top)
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
