#include "ctl/rules/diff.h"

#include <stdlib.h>
#include <string.h>
#include <inttypes.h>

#include "common/core/till/catalog.h"
#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/rules/published.h"
#include "ctl/text.h"

#define PRICES_SHOWN 100 /* in a table */
#define FIELD_BYTES 208

struct side {
	struct rule_file *file;
	json_t *root; /* the file as it was written */
};

struct location {
	json_t *rows;
	const char *section, *rule; /* or NULL */
};

/* Rows are flat, so lists and objects become text. */
static json_t *flat(json_t *v)
{
	char *text;

	if (!json_is_array(v) && !json_is_object(v))
		return json_incref(v);
	text = xcheck(json_dumps(v, JSON_COMPACT));
	v = json_string(text);
	free(text);
	return v;
}

static void add_row(const struct location *p, const char *change, const char *field, json_t *was,
		    json_t *now)
{
	json_t *row = json_pack("{s:s?, s:s?, s:s, s:s?, s:o?, s:o?}", "section", p->section,
				"rule", p->rule, "change", change, "field", field, "was", flat(was),
				"now", flat(now));

	if (json_array_append_new(p->rows, row) != 0)
		abort();
}

static void compare_fields(const struct location *p, const char *within, json_t *was, json_t *now);

/* Name the innermost value that differs, such as steps[0].value: a whole list fits no screen. */
static void compare(const struct location *p, const char *within, const char *name, json_t *was,
		    json_t *now)
{
	bool are_steps_added = was == NULL && json_is_object(json_array_get(now, 0));
	size_t n = json_array_size(are_steps_added ? now : was);
	char field[FIELD_BYTES], index[24];

	if (was == now || json_equal(was, now))
		return;
	snprintf(field, sizeof(field), "%.100s%s%.100s", within,
		 *within == '\0' || *name == '[' ? "" : ".", name);
	if ((was == NULL || json_is_object(was)) && json_object_size(now) > 0) {
		compare_fields(p, field, was, now);
	} else if (n > 0 && n == json_array_size(now)) {
		for (size_t i = 0; i < n; i++) {
			snprintf(index, sizeof(index), "[%zu]", i);
			compare(p, field, index, json_array_get(was, i), json_array_get(now, i));
		}
	} else {
		add_row(p,
			was == NULL ? "added" :
			now == NULL ? "removed" :
				      "changed",
			field, was, now);
	}
}

/* Compare two objects member by member. Either may be NULL. */
static void compare_fields(const struct location *p, const char *within, json_t *was, json_t *now)
{
	for (void *at = json_object_iter(was); at != NULL; at = json_object_iter_next(was, at))
		compare(p, within, json_object_iter_key(at), json_object_iter_value(at),
			json_object_get(now, json_object_iter_key(at)));
	for (void *at = json_object_iter(now); at != NULL; at = json_object_iter_next(now, at)) {
		if (json_object_get(was, json_object_iter_key(at)) == NULL)
			compare(p, within, json_object_iter_key(at), NULL,
				json_object_iter_value(at));
	}
}

static const char *name_at(const json_t *list, size_t i)
{
	const json_t *rule = json_array_get(list, i), *id = json_object_get(rule, "id");

	return json_string_value(id != NULL ? id : json_object_get(rule, "name"));
}

/* Each rule's position in the list by its name, counted from 1. */
static json_t *positions_of(const json_t *list)
{
	json_t *positions = json_object();

	for (size_t i = 0; i < json_array_size(list); i++) {
		if (json_object_set_new(positions, name_at(list, i),
					json_integer((json_int_t)i + 1)) != 0)
			abort();
	}
	return positions;
}

/* IC15 An approver must see all that a new rule gives. */
static void add_rule(const struct location *p, json_t *rule)
{
	const char *key = json_object_get(rule, "id") != NULL ? "id" : "name";
	json_t *only_name = json_pack("{s:O}", key, json_object_get(rule, key));

	add_row(p, "added", NULL, NULL, NULL);
	compare_fields(p, "", only_name, rule);
	json_decref(only_name);
}

/* The order of rules decides between equal rules, and it is the rank of tiers. So a change of the
 * order counts as a difference. */
static void compare_section(struct location p, json_t *was, json_t *now)
{
	json_t *before = positions_of(was), *after = positions_of(now);
	json_int_t previous = 0;

	for (size_t i = 0; i < json_array_size(was); i++) {
		p.rule = name_at(was, i);
		if (json_object_get(after, p.rule) == NULL)
			add_row(&p, "removed", NULL, NULL, NULL);
	}
	for (size_t i = 0; i < json_array_size(now); i++) {
		json_t *from = json_object_get(before, name_at(now, i));

		p.rule = name_at(now, i);
		if (from == NULL) {
			add_rule(&p, json_array_get(now, i));
			continue;
		}
		if (json_integer_value(from) < previous)
			add_row(&p, "moved", NULL, from, json_object_get(after, p.rule));
		previous = json_integer_value(from);
		compare_fields(&p, "", json_array_get(was, (size_t)previous - 1),
			       json_array_get(now, i));
	}
	json_decref(before);
	json_decref(after);
}

static json_t *prices_of(const struct rule_def *d)
{
	json_t *prices = json_object();

	for (size_t i = 0; i < d->n_listed; i++) {
		if (json_object_set_new(prices, d->listed[i].sku,
					json_integer(d->listed[i].price)) != 0)
			abort();
	}
	return prices;
}

/* The prices of the rule with this id, as a new object. NULL: no such rule has a price list. */
static json_t *find_prices(const struct rule_file *file, const char *id)
{
	for (const struct rule_def *d = file->defs; d < file->defs + file->n_defs; d++) {
		if (d->type == RULE_LIST && strcmp(d->id, id) == 0)
			return prices_of(d);
	}
	return NULL;
}

/* Compare each price list of the newer rules with the same rule's older list, if it had one. */
static void compare_lists(json_t *rows, const struct rule_file *older,
			  const struct rule_file *newer)
{
	for (const struct rule_def *d = newer->defs; d < newer->defs + newer->n_defs; d++) {
		json_t *was, *now;

		if (d->type != RULE_LIST)
			continue;
		was = find_prices(older, d->id);
		now = prices_of(d);
		compare_fields(&(struct location){ rows, "list", d->id }, "", was, now);
		json_decref(was);
		json_decref(now);
	}
}

static json_t *yuan_of(int64_t fen)
{
	char yuan[TEXT_YUAN_BYTES];

	return fen == ARTICLE_NO_AMOUNT ? NULL : json_string(text_yuan(fen, yuan));
}

/* A catalog's rows, with ids such as "TEA" and "TEA (0101 0102)". An SKU could imitate such an id, and so hide a
 * row, but not its key. Cells with their default are left out. */
static json_t *articles_of(const struct catalog *c)
{
	json_t *all = json_object();

	for (size_t i = 0; c != NULL && i < c->n; i++) {
		const struct article *a = &c->rows[i];
		json_t *id = a->stores != NULL ? json_sprintf("%s (%s)", a->sku, a->stores) :
						 json_string(a->sku);
		json_t *key = json_sprintf("%s\n%s", a->sku, a->stores != NULL ? a->stores : "");
		json_t *row = xcheck(json_pack(
			"{s:o, s:s, s:s*, s:s*, s:o*, s:s*, s:o*, s:o*, s:o*, s:o*, s:s*, s:s*, s:o*}",
			"id", id, "name", a->name, "name_en", a->name_en, "category", a->category,
			"price_yuan", yuan_of(a->price), "barcodes", a->barcodes, "stocked",
			a->is_stocked ? json_true() : NULL, "points",
			a->points > 0 ? json_integer(a->points) : NULL, "cost_yuan",
			yuan_of(a->cost), "on_sale", a->is_on_sale ? NULL : json_false(), "unit",
			a->unit, "option_for", a->option_for, "service",
			a->is_service ? json_true() : NULL));

		(void)json_object_set_new(row, "member_price_yuan", yuan_of(a->member_price));
		(void)json_object_set_new(row, "option_group", json_string(a->option_group));
		(void)json_object_set_new(row, "options", json_string(a->options));
		if (a->is_online)
			(void)json_object_set_new(row, "online", json_true());
		if (a->lead_hours > 0)
			(void)json_object_set_new(row, "lead_hours", json_integer(a->lead_hours));
		if (a->next_day != 0) {
			char from[DATE_TEXT_BYTES];

			date_format(a->next_day, from);
			(void)json_object_set_new(row, "next_price_yuan", yuan_of(a->next_price));
			(void)json_object_set_new(row, "next_from", json_string(from));
		}
		if (a->first_count != ARTICLE_NO_AMOUNT)
			(void)json_object_set_new(row, "first_count",
						  json_sprintf("%.9g",
							       (double)a->first_count / 1000));
		if (json_object_set_new(all, json_string_value(key), row) != 0)
			abort();
		json_decref(key);
	}
	return all;
}

/* The order of rows is no difference, or a sorted sheet would bury the changed prices. Those come first. */
static void compare_catalogs(json_t *rows, const struct catalog *older, const struct catalog *newer)
{
	json_t *was = articles_of(older), *now = articles_of(newer), *row;
	struct location p = { rows, "catalog", NULL };
	const char *key;

	json_object_foreach(was, key, row)
	{
		p.rule = json_text(row, "id");
		if (json_object_get(now, key) == NULL)
			add_row(&p, "removed", NULL, NULL, NULL);
		else
			compare_fields(&p, "", row, json_object_get(now, key));
	}
	json_object_foreach(now, key, row)
	{
		p.rule = json_text(row, "id");
		if (json_object_get(was, key) == NULL)
			add_rule(&p, row);
	}
	json_decref(was);
	json_decref(now);
}

static int print_changes(const struct ctl *ctl, const struct side *older, const struct side *newer)
{
	static const char *const sections[] = {
		"account_types", "tiers",  "top_ups",     "prices",
		"promotions",    "points", "memberships", "packages"
	};
	json_t *rows = json_array();
	size_t n, n_shown;
	int r = EXIT_OK;

	compare(&(struct location){ .rows = rows }, "", "name",
		json_object_get(older->root, "name"), json_object_get(newer->root, "name"));
	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++)
		compare_section((struct location){ rows, sections[i], NULL },
				json_object_get(older->root, sections[i]),
				json_object_get(newer->root, sections[i]));
	compare_fields(&(struct location){ rows, "points_pay", NULL }, "",
		       json_object_get(older->root, "points_pay"),
		       json_object_get(newer->root, "points_pay"));
	compare_fields(&(struct location){ rows, "points_expiry", NULL }, "",
		       json_object_get(older->root, "points_expiry"),
		       json_object_get(newer->root, "points_expiry"));
	compare_fields(&(struct location){ rows, "counter", NULL }, "",
		       json_object_get(older->root, "counter"),
		       json_object_get(newer->root, "counter"));
	n_shown = json_array_size(rows) + PRICES_SHOWN;
	compare_fields(&(struct location){ rows, "catalog", "categories" }, "",
		       json_object_get(older->file->names, "category"),
		       json_object_get(newer->file->names, "category"));
	compare_catalogs(rows, older->file->catalog, newer->file->catalog);
	compare_lists(rows, older->file, newer->file);
	n = json_array_size(rows);
	while (ctl->format == FORMAT_TABLE && json_array_size(rows) > n_shown)
		json_array_remove(rows, json_array_size(rows) - 1);
	answer_retitle_all(ctl, rows, "was", "old_value");
	answer_retitle_all(ctl, rows, "now", "new_value");
	if (n == 0 && ctl->format == FORMAT_TABLE)
		say(T("both rule sets say the same", "两套规则内容相同"));
	else
		r = output_print(ctl, rows);
	if (n > json_array_size(rows))
		say(T("%zu more changes; -o csv lists all",
		      "另有 %zu 处变更，可用 -o csv 全部列出"),
		    n - json_array_size(rows));
	json_decref(rows);
	return r == EXIT_OK && n > 0 ? EXIT_DIFFERENCE : r;
}

/* `name` is a file, "proposal:ID" or, if it has only digits, a published version; NULL: the newest one. */
static int side_read(const struct ctl *ctl, const char *name, struct side *ret)
{
	int64_t version = name != NULL ? strtoll(name, NULL, 10) : 0;
	int r = name == NULL ? published_newest(ctl, &version) : EXIT_OK;
	char *text = NULL;
	size_t len;

	if (name != NULL && sscanf(name, "proposal:%18" SCNd64, &version) == 1) {
		r = published_proposal(ctl, version, &ret->file, &text);
	} else if (name != NULL && name[strspn(name, "0123456789")] != '\0') {
		ret->file = input_rules(name, &text, &len);
		r = ret->file != NULL ? EXIT_OK : EXIT_FAILED;
	} else if (r == EXIT_OK) {
		r = published_rules(ctl, version, &ret->file, &text);
	}
	if (r != EXIT_OK)
		return r;
	/* The text was read before, so it is an object. */
	ret->root = xcheck(json_loads(strchr(text, '{'), 0, NULL));
	free(text);
	return EXIT_OK;
}

int diff_rules(const struct ctl *ctl, const char *older_name, const char *newer_name)
{
	struct side older = { 0 }, newer = { 0 };
	int r = side_read(ctl, newer_name, &newer);
	int64_t id, base = 0;
	char base_name[24];

	/* A list of changes leaves later versions as they are, so it is compared with the one that it was tried on. */
	if (r == EXIT_OK && older_name == NULL &&
	    sscanf(newer_name, "proposal:%18" SCNd64, &id) == 1)
		r = published_base_of(ctl, id, &base);
	snprintf(base_name, sizeof(base_name), "%" PRId64, base);
	older_name = base > 0 ? base_name : older_name;
	if (r == EXIT_OK)
		r = side_read(ctl, older_name, &older);
	if (r == EXIT_OK)
		r = print_changes(ctl, &older, &newer);
	rule_file_destroy(older.file);
	rule_file_destroy(newer.file);
	json_decref(older.root);
	json_decref(newer.root);
	return r;
}
