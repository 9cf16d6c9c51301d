#include "common/io/rules/rules_compile.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/account.h"
#include "common/core/money.h"
#include "common/core/pricing/pricing.h"
#include "common/core/till/rules.h"
#include "common/io/rules/rule_words.h"

const struct body_text rule_id_text = { 1, RULE_ID_MAX, BODY_ANY };
const struct body_text rule_type_text = { 1, ACCOUNT_TYPE_MAX - 1, BODY_ANY };
const struct body_text rule_name_text = { 1, 64, BODY_ANY };

static const char *const consumption_words[] = { "pro_rata", "bonus_first", "principal_first",
						 NULL };
static const char *const clawback_words[] = { "debt", "refuse", NULL };

void *compile_take(struct compile *c, size_t size)
{
	void *p = arena_alloc(c->arena, size);

	if (p == NULL)
		c->full = true;
	return p;
}

char *compile_text(struct compile *c, const char *s)
{
	char *copy = s != NULL ? arena_strdup(c->arena, s) : NULL;

	if (s != NULL && copy == NULL)
		c->full = true;
	return copy;
}

void compile_fail_as(const struct body_scope *s, const char *name, enum code code, const char *en)
{
	char zh[RULE_TEXT_BYTES];

	body_refuse(s, name, code, rule_words_zh(en, zh), en);
}

void compile_fail_item(const struct body_scope *list, size_t i, const char *en)
{
	char zh[RULE_TEXT_BYTES];

	body_refuse_item(list, i, CODE_BAD_VALUE, rule_words_zh(en, zh), en);
}

void compile_fail(struct body_scope *s, const char *name, const char *fmt, ...)
{
	char detail[BODY_PARAM_BYTES];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(detail, sizeof(detail), fmt, ap);
	va_end(ap);
	compile_fail_as(s, name, CODE_BAD_VALUE, detail);
}

void compile_refuse(struct body_scope *s, const char *const *names)
{
	for (; *names != NULL; names++)
		if (json_object_get(s->value, *names) != NULL)
			compile_fail(s, *names, "is no part of a plain set");
}

int compile_add_name(json_t *names, const char *kind, const char *id, const char *name,
		     const char *name_en)
{
	if (name == NULL && name_en == NULL)
		return 0;
	if (json_object_get(names, kind) == NULL &&
	    json_object_set_new(names, kind, json_object()) != 0)
		return ERR_FULL;
	return json_object_set_new(json_object_get(names, kind), id,
				   json_pack("{s:s, s:s}", "zh", name != NULL ? name : name_en,
					     "en", name_en != NULL ? name_en : name)) == 0 ?
		       0 :
		       ERR_FULL;
}

static void read_names(struct compile *c, struct body_scope *s, const char *kind, const char *id)
{
	static const struct body_text text = { 1, RULE_NAME_MAX_BYTES, BODY_ANY };
	const char *name, *name_en;

	if (c->names == NULL)
		return;
	name = body_text(s, "name", BODY_OPTIONAL, &text);
	name_en = body_text(s, "name_en", BODY_OPTIONAL, &text);
	if (name_en == NULL && name != NULL && strcmp(name, id) == 0)
		return;
	if (compile_add_name(c->names, kind, id, name, name_en) < 0)
		c->full = true;
}

const char *compile_type_id(struct compile *c, struct body_scope *s, const char *kind)
{
	bool has_id = c->names != NULL && body_has(s, "id");
	const char *id = body_text(s, has_id ? "id" : "name", BODY_REQUIRED, &rule_type_text);

	if (id != NULL)
		read_names(c, s, kind, id);
	return id;
}

const char *compile_id(struct compile *c, struct body_scope *s)
{
	const char *id = body_text(s, "id", BODY_REQUIRED, &rule_id_text);
	const json_t *other = id != NULL ? json_object_get(c->ids, id) : NULL;
	char position[64];

	if (id == NULL)
		return NULL;
	if (strcmp(id, RULE_ID_MANUAL_OFF) == 0 || strcmp(id, RULE_ID_ROUNDING) == 0)
		compile_fail(s, "id", "is reserved for discounts that a cashier gives");
	if (other != NULL)
		compile_fail(s, "id", "%s has this id already", json_string_value(other));
	snprintf(position, sizeof(position), "%s[%zu]", s->parent->name, s->index);
	if (json_object_set_new(c->ids, id, json_string(position)) != 0)
		c->full = true;
	read_names(c, s, "rule", id);
	return id;
}

static bool parse_ratio(const char *text, int64_t *ret_num, int64_t *ret_den)
{
	char *end;
	long long num, den = 1;

	if (*text < '0' || *text > '9')
		return false;
	errno = 0;
	num = strtoll(text, &end, 10);
	if (*end == '/') {
		if (end[1] < '0' || end[1] > '9')
			return false;
		den = strtoll(end + 1, &end, 10);
	}
	if (errno != 0 || *end != '\0' || num > RULE_FACTOR_MAX || den < 1 || den > RULE_FACTOR_MAX)
		return false;
	*ret_num = num;
	*ret_den = den;
	return true;
}

bool compile_multiplier(struct body_scope *s, int64_t *ret_num, int64_t *ret_den)
{
	const json_t *v = body_raw(s, "multiplier", BODY_OPTIONAL);
	struct body_scope parts;

	if (v == NULL)
		return false;
	if (json_is_object(v)) {
		if (!body_object(s, "multiplier", BODY_REQUIRED, &parts))
			return true;
		*ret_num = body_int(&parts, "num", BODY_REQUIRED, 0, RULE_FACTOR_MAX, 1);
		*ret_den = body_int(&parts, "den", BODY_REQUIRED, 1, RULE_FACTOR_MAX, 1);
		body_end(&parts);
	} else if (!json_is_string(v) || !parse_ratio(json_string_value(v), ret_num, ret_den)) {
		compile_fail(s, "multiplier",
			     "must be a ratio such as \"3/2\" or {\"num\":3,\"den\":2}");
	}
	return true;
}

static void read_steps(struct compile *c, struct body_scope *list, size_t n, Trib__V1__TopUpRule *t)
{
	int64_t reached = 0;
	struct body_scope s;

	t->steps = compile_take(c, n * sizeof(*t->steps));
	for (size_t i = 0; i < n && !c->full && body_item(list, i, &s); i++) {
		Trib__V1__LadderStep *step = compile_take(c, sizeof(*step));

		if (step == NULL)
			return;
		trib__v1__ladder_step__init(step);
		step->paid = body_int(&s, "paid", BODY_REQUIRED, 1, AMOUNT_MAX, 1);
		if (step->paid <= reached)
			compile_fail(&s, "paid", "must be more than the step before, %" PRId64,
				     reached);
		reached = step->paid;
		step->has_bonus = body_has(&s, "bonus");
		step->bonus = body_int(&s, "bonus", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
		step->has_points = body_has(&s, "points");
		step->points = body_int(&s, "points", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
		body_end(&s);
		t->steps[t->n_steps++] = step;
	}
}

bool compile_has_type(const Trib__V1__RuleSet *set, const char *name)
{
	for (size_t i = 0; i < set->n_account_types; i++)
		if (strcmp(set->account_types[i]->name, name) == 0)
			return true;
	return strcmp(name, "default") == 0;
}

/* Read a top-up rule's account types. A misspelt one would never apply, so each must be known. */
static void read_rule_types(struct compile *c, struct body_scope *list, size_t n,
			    Trib__V1__TopUpRule *t)
{
	t->account_types = compile_take(c, n * sizeof(*t->account_types));
	for (size_t i = 0; i < n && !c->full && c->body.code == CODE_OK; i++) {
		const char *type = body_item_text(list, i, &rule_type_text);
		char detail[BODY_PARAM_BYTES];

		if (type == NULL)
			return;
		if (!compile_has_type(c->set, type)) {
			snprintf(detail, sizeof(detail),
				 "'%s' is not one of the set's account types", type);
			compile_fail_item(list, i, detail);
			return;
		}
		t->account_types[t->n_account_types++] = compile_text(c, type);
	}
}

void compile_top_ups(struct compile *c, struct body_scope *list, size_t n)
{
	static const char *const later[] = { "starts_at", "ends_at", "when",   "stores", "regions",
					     "tiers",     "tenders", "bearer", NULL };
	struct body_scope s, inner;

	c->set->top_ups = compile_take(c, n * sizeof(*c->set->top_ups));
	for (size_t i = 0; i < n && !c->full && body_item(list, i, &s); i++) {
		Trib__V1__TopUpRule *t = compile_take(c, sizeof(*t));
		const char *id = compile_id(c, &s);
		size_t m;

		if (t == NULL)
			return;
		trib__v1__top_up_rule__init(t);
		t->id = compile_text(c, id);
		m = body_array(&s, "steps", BODY_REQUIRED, 1, RULES_MAX_STEPS, &inner);
		read_steps(c, &inner, m, t);
		t->has_repeat = body_has(&s, "repeat");
		t->repeat = body_bool(&s, "repeat", BODY_OPTIONAL, false);
		t->has_stacks = body_has(&s, "stacks");
		t->stacks = body_bool(&s, "stacks", BODY_OPTIONAL, false);
		t->has_expires_days = body_has(&s, "expires_days");
		t->expires_days =
			(int32_t)body_int(&s, "expires_days", BODY_OPTIONAL, 1, RULE_DAYS_MAX, 0);
		m = body_array(&s, "account_types", BODY_OPTIONAL, 1, RULES_MAX_ACCOUNT_TYPES,
			       &inner);
		read_rule_types(c, &inner, m, t);
		if (c->read_conditions != NULL)
			c->read_conditions(c, &s, t);
		else
			compile_refuse(&s, later);
		body_end(&s);
		if (c->body.code == CODE_OK && !c->full)
			c->set->top_ups[c->set->n_top_ups++] = t;
	}
}

void compile_account_types(struct compile *c, struct body_scope *list, size_t n)
{
	struct body_scope s;

	c->set->account_types = compile_take(c, n * sizeof(*c->set->account_types));
	for (size_t i = 0; i < n && !c->full && body_item(list, i, &s); i++) {
		Trib__V1__AccountType *t = compile_take(c, sizeof(*t));
		const char *name = compile_type_id(c, &s, "account_type");
		int word;

		if (t == NULL)
			return;
		trib__v1__account_type__init(t);
		for (size_t k = 0; name != NULL && k < c->set->n_account_types; k++)
			if (strcmp(c->set->account_types[k]->name, name) == 0)
				compile_fail(&s, body_has(&s, "id") ? "id" : "name",
					     "account_types[%zu] has this name already", k);
		t->name = compile_text(c, name);
		word = body_word(&s, "consumption", BODY_OPTIONAL, consumption_words);
		t->consumption = word < 0 ? TRIB__V1__CONSUMPTION__CONSUME_PRO_RATA :
					    (Trib__V1__Consumption)(word + 1);
		word = body_word(&s, "clawback", BODY_OPTIONAL, clawback_words);
		t->clawback = word < 0 ? TRIB__V1__CLAWBACK__CLAWBACK_DEBT :
					 (Trib__V1__Clawback)(word + 1);
		t->has_offline_keep = body_has(&s, "offline_keep");
		t->offline_keep =
			body_int(&s, "offline_keep", BODY_OPTIONAL, 0, AMOUNT_MAX, t->offline_keep);
		t->has_offline_keep_away = body_has(&s, "offline_keep_away");
		t->offline_keep_away = body_int(&s, "offline_keep_away", BODY_OPTIONAL, 0,
						AMOUNT_MAX, t->offline_keep_away);
		t->has_code_limit = body_has(&s, "code_limit");
		t->code_limit =
			body_int(&s, "code_limit", BODY_OPTIONAL, 0, AMOUNT_MAX, t->code_limit);
		t->has_principal_days = body_has(&s, "principal_days");
		t->principal_days =
			(int32_t)body_int(&s, "principal_days", BODY_OPTIONAL, 1, RULE_DAYS_MAX, 0);
		t->has_idle_days = body_has(&s, "idle_days");
		t->idle_days = (int32_t)body_int(&s, "idle_days", BODY_OPTIONAL, 0, RULE_DAYS_MAX,
						 t->idle_days);
		t->has_top_up_max = body_has(&s, "top_up_max");
		t->top_up_max = body_int(&s, "top_up_max", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
		t->has_balance_max = body_has(&s, "balance_max");
		t->balance_max = body_int(&s, "balance_max", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
		t->has_anonymous_max = body_has(&s, "anonymous_max");
		t->anonymous_max = body_int(&s, "anonymous_max", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
		body_end(&s);
		if (c->body.code == CODE_OK && !c->full)
			c->set->account_types[c->set->n_account_types++] = t;
	}
}

/* We could fill in defaults, but a set without its
 * name or its type "default" is probably a mistake. */
const char *compile_what_lacks(const Trib__V1__RuleSet *set)
{
	if (set->name == NULL)
		return "name: is required";
	for (size_t i = 0; i < set->n_account_types; i++)
		if (strcmp(set->account_types[i]->name, "default") == 0)
			return NULL;
	return "account_types: the type \"default\" is required";
}
