#include "hq/io/down/rule_names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/till/catalog.h"
#include "common/io/rules/rule_words.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/rule_names.sql.h"

#define WARNINGS_MAX 10

/* Add the names under one key of a rule, unless there are none. Takes names. */
static void add_names(json_t *all, const char *position, const struct rule_def *def,
		      const char *key, json_t *names)
{
	if (json_array_size(names) > 0)
		(void)json_array_append_new(all,
					    json_pack("{s:s, s:s, s:s, s:O}", "position", position,
						      "rule", def->id != NULL ? def->id : position,
						      "key", key, "names", names));
	json_decref(names);
}

static json_t *first_names(const struct rule_list *list, size_t most)
{
	json_t *names = json_array();

	for (size_t i = 0; i < list->n && i < most; i++)
		(void)json_array_append_new(names, json_string(list->names[i]));
	return names;
}

static void add_stores_and_regions(json_t *all, const char *position, const struct rule_def *def)
{
	add_names(all, position, def, "stores", first_names(&def->names[NAMES_STORES], SIZE_MAX));
	add_names(all, position, def, "regions", first_names(&def->names[NAMES_REGIONS], SIZE_MAX));
}

/* The first `*left` of these names that are not in the catalog. */
static json_t *names_beyond(const struct rule_list *list, const json_t *in_catalog, size_t *left)
{
	json_t *names = json_array();

	for (size_t i = 0; i < list->n && *left > 0; i++) {
		if (json_object_get(in_catalog, list->names[i]) != NULL)
			continue;
		(void)json_array_append_new(names, json_string(list->names[i]));
		(*left)--;
	}
	return names;
}

/* The names in rules come before the SKUs of price lists, since a user has typed them. */
static void add_articles(json_t *all, const struct rule_file *f)
{
	json_t *skus = json_object(), *categories = json_object();
	char position[RULE_POSITION_BYTES];
	size_t left = RULE_NAMES_SKUS_MAX;

	for (size_t i = 0; f->catalog != NULL && i < f->catalog->n; i++) {
		(void)json_object_set(skus, f->catalog->rows[i].sku, json_true());
		(void)json_object_set(categories, f->catalog->rows[i].category, json_true());
	}
	for (const struct rule_def *def = f->defs; def < f->defs + f->n_defs; def++) {
		rule_file_position(f, def, position);
		add_names(all, position, def, "categories",
			  names_beyond(&def->names[NAMES_CATEGORIES], categories, &left));
		add_names(all, position, def, "categories_except",
			  names_beyond(&def->names[NAMES_CATEGORIES_EXCEPT], categories, &left));
		add_names(all, position, def, "sku",
			  names_beyond(&def->names[NAMES_SKU], skus, &left));
	}
	for (const struct rule_def *def = f->defs; def < f->defs + f->n_defs; def++) {
		json_t *names = json_array();

		for (size_t k = 0; k < def->n_listed && left > 0; k++) {
			if (json_object_get(skus, def->listed[k].sku) != NULL)
				continue;
			(void)json_array_append_new(names, json_string(def->listed[k].sku));
			left--;
		}
		add_names(all, rule_file_position(f, def, position), def, "list", names);
	}
	json_decref(skus);
	json_decref(categories);
}

/* Each store is added once, at the first line that names it. An empty `rule` marks the catalog. */
static void add_catalog_stores(json_t *all, const struct catalog *c)
{
	static const struct rule_def no_rule = { .id = "" };
	char position[RULES_ERROR_BYTES / 2], code[72];
	json_t *seen = json_object();

	for (size_t i = 0; c != NULL && i < c->n; i++) {
		json_t *names = json_array();
		int len;

		for (const char *at = c->rows[i].stores; at != NULL && *at != '\0';
		     at += len + (at[len] == ' ')) {
			len = (int)strcspn(at, " ");
			snprintf(code, sizeof(code), "%.*s", len, at);
			if (json_object_get(seen, code) == NULL)
				(void)json_array_append_new(names, json_string(code));
			(void)json_object_set_new(seen, code, json_true());
		}
		snprintf(position, sizeof(position), "%.100s, line %d, column %d (stores)", c->file,
			 c->rows[i].line, c->stores_column);
		add_names(all, position, &no_rule, "stores", names);
	}
	json_decref(seen);
}

static void add_tiers(json_t *all, const Trib__V1__RuleSet *set)
{
	json_t *names = json_array();

	for (size_t i = 0; i < set->n_tiers; i++)
		(void)json_array_append_new(names, json_string(set->tiers[i]->name));
	(void)json_array_append_new(all, json_pack("{s:s, s:o}", "key", "tiers", "names", names));
}

static void add_coupons(json_t *all, const struct rule_file *f)
{
	json_t *names = json_array();

	for (size_t i = 0; i < f->n_defs; i++) {
		if (f->defs[i].issue != NULL)
			(void)json_array_append_new(names, json_string(f->defs[i].id));
	}
	(void)json_array_append_new(all, json_pack("{s:s, s:o}", "key", "coupons", "names", names));
}

/* A bound of a rule's time as in a rule file, or NULL if there is none. */
static json_t *time_json(int64_t s)
{
	char text[sizeof("2027-03-01T09:00")];
	struct tm tm;

	if (gmtime_r(&(time_t){ s }, &tm) == NULL ||
	    strftime(text, sizeof(text), "%Y-%m-%dT%H:%M", &tm) == 0)
		return NULL;
	return json_string(text);
}

/* The plans as in a rule file, whose regions are numbers. */
static void add_plans(json_t *all, const struct rule_file *f)
{
	json_t *plans = json_array();

	for (size_t i = 0; i < f->set->n_memberships; i++) {
		const Trib__V1__MembershipPlan *p = f->set->memberships[i];
		const struct rule_def *def = &f->top_up_defs[f->set->n_top_ups + i];
		const struct rule_list *stores = &def->names[NAMES_STORES],
				       *regions = &def->names[NAMES_REGIONS];
		json_t *numbers = regions->n > 0 ? json_array() : NULL;

		for (size_t k = 0; k < regions->n; k++)
			sqljson_append(numbers, json_integer(atoll(regions->names[k])));
		sqljson_append(plans,
			       json_pack("{s:s, s:s, s:i, s:I, s:o*, s:o*, s:o*, s:o*}", "id",
					 p->id, "tier", p->tier, "months", p->months, "price",
					 (json_int_t)p->price, "stores",
					 stores->n > 0 ? first_names(stores, SIZE_MAX) : NULL,
					 "regions", numbers, "starts_at", time_json(def->starts_s),
					 "ends_at", time_json(def->ends_s)));
	}
	sqljson_append(all, json_pack("{s:o}", "plans", plans));
}

char *rule_names_list(const struct rule_file *f)
{
	char position[RULE_POSITION_BYTES], *text = NULL;
	json_t *all = xcheck(json_array());

	for (size_t i = 0; i < f->n_defs; i++)
		add_stores_and_regions(all, rule_file_position(f, &f->defs[i], position),
				       &f->defs[i]);
	for (size_t i = 0; i < f->set->n_top_ups; i++) {
		snprintf(position, sizeof(position), "top_ups[%zu]", i);
		add_stores_and_regions(all, position, &f->top_up_defs[i]);
	}
	for (size_t i = 0; i < f->set->n_memberships; i++) {
		snprintf(position, sizeof(position), "memberships[%zu]", i);
		add_stores_and_regions(all, position, &f->top_up_defs[f->set->n_top_ups + i]);
	}
	for (size_t i = 0; i < f->set->n_packages; i++) {
		snprintf(position, sizeof(position), "packages[%zu]", i);
		add_stores_and_regions(
			all, position,
			&f->top_up_defs[f->set->n_top_ups + f->set->n_memberships + i]);
	}
	add_catalog_stores(all, f->catalog);
	add_articles(all, f);
	add_tiers(all, f->set);
	add_coupons(all, f);
	add_plans(all, f);
	sqljson_append(all, json_pack("{s:O*}", "rule_names", json_object_get(f->names, "rule")));
	text = xcheck(json_dumps(all, JSON_COMPACT));
	json_decref(all);
	return text;
}

void rule_names_query(const struct hqd *h, struct db *db, const char *names, db_callback done,
		      void *ctx)
{
	const struct published_rules *now = rule_sets_due(&h->rule_sets, hq_wall_ms());
	const struct rule_issue *all = NULL;
	size_t n = now != NULL ? rule_book_issues(now->compiled.book, &all) : 0;
	json_t *ids = json_array();
	char *counted;

	for (size_t i = 0; i < n; i++)
		sqljson_append(ids, json_string(rule_book_id(now->compiled.book, all[i].rule)));
	counted = sqljson_finish(ids);
	db_query(db, unknown_names_sql, 2, (const char *const[]){ names, counted }, done, ctx);
	free(counted);
}

bool rule_names_can_be_lost(const struct hqd *h)
{
	const struct published_rules *now = rule_sets_due(&h->rule_sets, hq_wall_ms());
	const Trib__V1__RuleSet *set = rule_sets_in_force(&h->rule_sets, hq_wall_ms());
	const struct rule_issue *all;

	return set != NULL && (set->n_tiers > 0 || rule_book_issues(now->compiled.book, &all) > 0);
}

bool rule_names_find_mistake(const PGresult *rows, char *why)
{
	const char *key;
	int row = 0;

	while (row < PQntuples(rows) && !pg_bool(rows, row, UNKNOWN_NAMES_IS_MISTAKE))
		row++;
	if (row == PQntuples(rows))
		return false;
	key = pg_text(rows, row, UNKNOWN_NAMES_KEY);
	if (strcmp(key, "tiers") == 0) {
		snprintf(
			why, RULES_ERROR_BYTES,
			"tiers: '%s' has paid members (%s); keep it until their memberships end, and "
			"stop selling its plans",
			pg_text(rows, row, UNKNOWN_NAMES_FIRST),
			pg_text(rows, row, UNKNOWN_NAMES_COUNT));
		return true;
	}
	if (strcmp(key, "includes") == 0) {
		snprintf(
			why, RULES_ERROR_BYTES,
			"memberships: '%s' decides what its members (%s) have included; give it an "
			"end date instead of removing it",
			pg_text(rows, row, UNKNOWN_NAMES_NAME_ZH),
			pg_text(rows, row, UNKNOWN_NAMES_COUNT));
		return true;
	}
	if (*pg_text(rows, row, UNKNOWN_NAMES_RULE) == '\0') {
		snprintf(
			why, RULES_ERROR_BYTES,
			"%s: the chain has no store '%s'; if Excel has dropped a leading 0, format the "
			"column as text",
			pg_text(rows, row, UNKNOWN_NAMES_POSITION),
			pg_text(rows, row, UNKNOWN_NAMES_FIRST));
		return true;
	}
	snprintf(why, RULES_ERROR_BYTES,
		 "%s.%s: the chain has no %s '%s'; remove it from the rule, or enrol it first",
		 pg_text(rows, row, UNKNOWN_NAMES_POSITION), key,
		 strcmp(key, "stores") == 0 ? "store" : "region",
		 pg_text(rows, row, UNKNOWN_NAMES_FIRST));
	return true;
}

static bool voids_coupons(const PGresult *rows, int row)
{
	return strcmp(pg_text(rows, row, UNKNOWN_NAMES_KEY), "issue") == 0;
}

static bool holds_renewals(const PGresult *rows, int row)
{
	return strcmp(pg_text(rows, row, UNKNOWN_NAMES_KEY), "id") == 0;
}

static const char *warning_code(const PGresult *rows, int row)
{
	if (holds_renewals(rows, row))
		return "holds_renewals";
	return voids_coupons(rows, row) ? "voids_coupons" : "never_sold";
}

/* No text has a colon: rule_words_zh() would take what precedes it for a position. */
static void describe(const PGresult *rows, int row, const char *rule, char text[FINDING_BYTES])
{
	const char *first = pg_text(rows, row, UNKNOWN_NAMES_FIRST);
	long long n = pg_int(rows, row, UNKNOWN_NAMES_COUNT);

	if (voids_coupons(rows, row))
		snprintf(text, FINDING_BYTES,
			 "removing '%s' voids the coupons that members still have (%lld)", rule, n);
	else if (holds_renewals(rows, row))
		snprintf(
			text, FINDING_BYTES,
			"'%s' is not sold online on the agreed terms, so its subscriptions are not charged (%lld)",
			rule, n);
	else if (strncmp(pg_text(rows, row, UNKNOWN_NAMES_KEY), "categories", 10) == 0)
		snprintf(
			text, FINDING_BYTES,
			"the category '%s' is not in the catalog, and was never sold; check its spelling",
			first);
	else if (n == 1)
		snprintf(text, FINDING_BYTES, "the SKU '%s' was never sold; check its spelling",
			 first);
	else
		snprintf(text, FINDING_BYTES,
			 "%lld SKUs were never sold, such as '%s'; check their spelling", n, first);
}

void rule_names_findings(const PGresult *rows, rule_finding_sink *sink, void *data)
{
	for (int i = 0; i < PQntuples(rows); i++) {
		struct rule_finding finding = { .is_problem = false };

		if (pg_bool(rows, i, UNKNOWN_NAMES_IS_MISTAKE))
			continue;
		snprintf(finding.position, sizeof(finding.position), "%s.%s",
			 pg_text(rows, i, UNKNOWN_NAMES_POSITION),
			 pg_text(rows, i, UNKNOWN_NAMES_KEY));
		describe(rows, i, pg_text(rows, i, UNKNOWN_NAMES_RULE), finding.text);
		sink(data, &finding);
	}
}

/* The Chinese sentence is made by matching the English one, which a colon or a long name would break. */
static const char *within_sentence(const PGresult *rows, int row, const char *name)
{
	return strchr(name, ':') == NULL && strlen(name) < FINDING_BYTES / 2 ?
		       name :
		       pg_text(rows, row, UNKNOWN_NAMES_RULE);
}

json_t *rule_names_warnings(const PGresult *rows)
{
	json_t *warnings = PQntuples(rows) > 0 ? json_array() : NULL;

	for (int i = 0; i < PQntuples(rows) && i < WARNINGS_MAX; i++) {
		const char *name_zh = pg_text(rows, i, UNKNOWN_NAMES_NAME_ZH),
			   *name_en = pg_text(rows, i, UNKNOWN_NAMES_NAME_EN);
		char en[FINDING_BYTES], untranslated[FINDING_BYTES], zh[RULE_TEXT_BYTES];

		describe(rows, i, within_sentence(rows, i, name_en), en);
		describe(rows, i, within_sentence(rows, i, name_zh), untranslated);
		(void)json_array_append_new(
			warnings, json_pack("{s:s, s:{s:o, s:o}}", "code", warning_code(rows, i),
					    "text", "zh",
					    json_sprintf("规则“%s”：%s", name_zh,
							 rule_words_zh(untranslated, zh)),
					    "en", json_sprintf("Rule '%s': %s", name_en, en)));
	}
	return warnings;
}
