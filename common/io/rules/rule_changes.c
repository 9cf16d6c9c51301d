#include "common/io/rules/rule_changes.h"

#include <stdio.h>

#include "common/core/ledger/entry.h"
#include "common/io/json_text.h"
#include "common/io/rules/catalog_file.h"
#include "common/io/rules/catalog_table.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"

#define COUNTER_PREFIX "counter."
#define FIRST_CATALOG "catalog.csv"
#define CELL_MAX_BYTES 16384
#define INDENTED_MAX_BYTES 100000 /* indenting doubles a file */
#define NOWHERE SIZE_MAX

static const char *const sections[] = { "prices",  "promotions",    "points",
					"top_ups", "memberships",   "packages",
					"tiers",   "account_types", NULL };

static bool is_among(const char *text, const char *const *list)
{
	while (*list != NULL && strcmp(*list, text) != 0)
		list++;
	return *list != NULL;
}

static bool has(const json_t *object, const char *name)
{
	return json_object_get(object, name) != NULL;
}

/* NULL stands for JSON's null too. */
static json_t *value_of(const json_t *object, const char *name)
{
	json_t *value = json_object_get(object, name);

	return json_is_null(value) ? NULL : value;
}

/* A tier or an account type without an id has its name as its id. */
static const char *id_of(const json_t *rule)
{
	return json_text(rule, value_of(rule, "id") != NULL ? "id" : "name");
}

/* ---- checking ---- */

/* The reader of catalogs drops blanks around a cell, so no cell can have them. */
static bool is_cell(const json_t *value)
{
	const char *text = json_string_value(value);
	size_t len = json_string_length(value);

	return text != NULL &&
	       (len == 0 || (strlen(text) == len && text[0] != ' ' && text[len - 1] != ' ' &&
			     text_is_valid(text, CELL_MAX_BYTES)));
}

static bool is_column(const char *text)
{
	return catalog_is_heading(text) && strcmp(text, "sku") != 0 && strcmp(text, "stores") != 0;
}

static bool is_row_name(const json_t *name)
{
	return is_cell(json_object_get(name, "sku")) && *json_text(name, "sku") != '\0' &&
	       (!has(name, "stores") || is_cell(json_object_get(name, "stores")));
}

static bool is_row(json_t *cells)
{
	const char *column;
	json_t *cell;

	json_object_foreach(cells, column, cell)
	{
		if (!is_column(column) || !is_cell(cell))
			return false;
	}
	return json_is_object(cells);
}

/* The catalog's name follows from its rows, so it is no setting. */
static bool is_setting(const char *name)
{
	return *name != '\0' && !is_among(name, sections) && strcmp(name, "counter") != 0 &&
	       strcmp(name, COUNTER_PREFIX "catalog") != 0;
}

static bool is_value(const json_t *change, json_t *value)
{
	if (json_is_null(value) || has(change, "setting"))
		return true;
	if (has(change, "section"))
		return json_is_object(value) && strcmp(id_of(value), json_text(change, "id")) == 0;
	return has(change, "column") ? is_cell(value) : is_row(value);
}

static const char *const *fields_of(const json_t *change)
{
	static const char *const rule[] = { "section", "id", "old", "new", "after", NULL },
				 *const setting[] = { "setting", "old", "new", NULL },
				 *const row[] = { "sku", "stores", "old", "new", "after", NULL },
				 *const cell[] = { "sku", "stores", "column", "old", "new", NULL };

	if (has(change, "section"))
		return rule;
	if (has(change, "setting"))
		return setting;
	return has(change, "column") ? cell : row;
}

/* The first field of the change's name that is wrong, or NULL. */
static const char *find_bad_name(const json_t *change)
{
	const json_t *after = value_of(change, "after");

	if (has(change, "setting"))
		return is_setting(json_text(change, "setting")) ? NULL : "setting";
	if (has(change, "section")) {
		if (!is_among(json_text(change, "section"), sections))
			return "section";
		if (*json_text(change, "id") == '\0')
			return "id";
		return after != NULL && *json_text(after, "id") == '\0' ? "after" : NULL;
	}
	if (!is_row_name(change))
		return "sku";
	if (has(change, "column") && !is_column(json_text(change, "column")))
		return "column";
	return after != NULL && !is_row_name(after) ? "after" : NULL;
}

/* The first field that is wrong, or NULL. */
static const char *find_mistake(json_t *change, const char **ret_why)
{
	static const char *const values[] = { "old", "new" };
	bool only_moves = has(change, "after") && !has(change, "old") && !has(change, "new");
	const char *field;
	json_t *value;

	*ret_why = "is not known here";
	json_object_foreach(change, field, value)
	{
		if (!is_among(field, fields_of(change)))
			return field;
	}
	*ret_why = "names no rule, setting, row or cell";
	if ((field = find_bad_name(change)) != NULL)
		return field;
	for (size_t i = 0; i < 2 && !only_moves; i++) {
		value = json_object_get(change, values[i]);
		*ret_why =
			value == NULL ?
				"is required" :
				"must be null, a rule with this id, or trimmed text for each cell";
		if (value == NULL || !is_value(change, value))
			return values[i];
	}
	return NULL;
}

/* Note what a change with values names in `seen`: {thing: {column}}, where "" stands for the whole thing. Returns
 * whether an earlier change has named some of it. */
static bool repeats(json_t *seen, const json_t *change)
{
	const char *column = json_text(change, "column");
	json_t *key = xcheck(json_sprintf("%s\n%s\n%s\n%s\n%s", json_text(change, "setting"),
					  json_text(change, "section"), json_text(change, "id"),
					  json_text(change, "sku"), json_text(change, "stores")));
	json_t *columns = json_object_get(seen, json_string_value(key));
	bool is_repeated = columns != NULL &&
			   (*column == '\0' || has(columns, "") || has(columns, column));

	if (columns == NULL)
		(void)json_object_set_new(seen, json_string_value(key),
					  columns = xcheck(json_object()));
	(void)json_object_set(columns, column, json_true());
	json_decref(key);
	return is_repeated;
}

int rule_changes_check(const json_t *changes, char *err)
{
	size_t n = json_array_size(changes), n_rules = 0, i;
	const char *why, *field = NULL;
	json_t *seen;

	if (n == 0 || n > RULE_CHANGES_MAX) {
		snprintf(err, RULES_ERROR_BYTES, "changes: must have 1 to %d items",
			 RULE_CHANGES_MAX);
		return ERR_INVALID;
	}
	seen = xcheck(json_object());
	for (i = 0; i < n && field == NULL; i++) {
		json_t *change = json_array_get(changes, i);

		field = find_mistake(change, &why);
		if (field == NULL && has(change, "new") && repeats(seen, change)) {
			field = "new";
			why = "an earlier change sets this already";
		} else if (has(change, "section") && ++n_rules > RULE_FILE_MAX_RULES) {
			field = "section";
			why = "a list changes at most as many rules as a file can have";
		}
	}
	json_decref(seen);
	if (field == NULL)
		return 0;
	snprintf(err, RULES_ERROR_BYTES, "changes[%zu].%.*s: %s", i - 1, (int)utf8_cut(field, 60),
		 field, why);
	return ERR_INVALID;
}

/* ---- comparing ---- */

/* As json_equal(), but 10 equals 10.0: a file may have the latter, and JavaScript cannot write it. */
static bool are_equal(json_t *a, json_t *b)
{
	const char *key;
	json_t *item;
	size_t i;

	if (json_is_number(a) && json_is_number(b))
		return json_number_value(a) == json_number_value(b);
	if (json_object_size(a) != json_object_size(b) || json_array_size(a) != json_array_size(b))
		return false;
	json_object_foreach(a, key, item)
	{
		if (!are_equal(item, json_object_get(b, key)))
			return false;
	}
	json_array_foreach(a, i, item)
	{
		if (!are_equal(item, json_array_get(b, i)))
			return false;
	}
	return a == b || json_object_size(a) + json_array_size(a) > 0 || json_equal(a, b);
}

/* The length of an amount without the zeros that end its decimals. */
static size_t significant_len(const char *yuan)
{
	size_t len = strlen(yuan);

	if (strchr(yuan, '.') == NULL)
		return len;
	while (yuan[len - 1] == '0')
		len--;
	return len - (yuan[len - 1] == '.');
}

static bool are_equal_cells(const char *column, const char *a, const char *b)
{
	if (strstr(column, "_yuan") == NULL)
		return strcmp(a, b) == 0;
	return significant_len(a) == significant_len(b) && memcmp(a, b, significant_len(a)) == 0;
}

static bool has_cells_of(const json_t *row, json_t *other)
{
	const char *column;
	json_t *cell;

	json_object_foreach(other, column, cell)
	{
		if (!are_equal_cells(column, json_text(row, column), json_string_value(cell)))
			return false;
	}
	return true;
}

static bool are_equal_rows(json_t *a, json_t *b)
{
	return (a == NULL) == (b == NULL) && has_cells_of(a, b) && has_cells_of(b, a);
}

/* ---- applying ---- */

struct editor {
	json_t *file;
	const char *catalog; /* the source's text, or NULL */
	size_t catalog_len;
	struct catalog_table *table; /* of that text; NULL until a change needs it */
	int32_t today;
	json_t *found; /* owned: the value that the last change has conflicted with, or NULL */
};

enum effect {
	EFFECT_NONE,
	EFFECT_APPLIED,
	EFFECT_CONFLICT
};

/* CG3. `found` is the thing's present value. */
static enum effect judge(struct editor *e, bool has_old, bool has_new, json_t *found)
{
	if (has_new)
		return EFFECT_NONE;
	if (has_old)
		return EFFECT_APPLIED;
	e->found = json_incref(found);
	return EFFECT_CONFLICT;
}

static enum effect judge_json(struct editor *e, const json_t *change, json_t *found)
{
	return judge(e, are_equal(found, value_of(change, "old")),
		     are_equal(found, value_of(change, "new")), found);
}

/* Takes value. NULL removes the key. */
static void set_key(json_t *object, const char *key, json_t *value)
{
	if (value == NULL)
		(void)json_object_del(object, key);
	else if (json_object_set_new(object, key, value) != 0)
		abort();
}

/* The file has the key `counter` only while that has a setting. Takes value. */
static void set_counter_key(json_t *file, const char *key, json_t *value)
{
	if (value_of(file, "counter") == NULL)
		set_key(file, "counter", xcheck(json_object()));
	set_key(value_of(file, "counter"), key, value);
	if (json_object_size(value_of(file, "counter")) == 0)
		set_key(file, "counter", NULL);
}

static enum effect change_setting(struct editor *e, const json_t *change)
{
	const char *name = json_text(change, "setting");
	bool is_of_counter = strncmp(name, COUNTER_PREFIX, strlen(COUNTER_PREFIX)) == 0;
	const char *key = name + (is_of_counter ? strlen(COUNTER_PREFIX) : 0);
	json_t *object = is_of_counter ? value_of(e->file, "counter") : e->file;
	enum effect effect = judge_json(e, change, value_of(object, key));

	if (effect == EFFECT_APPLIED)
		(is_of_counter ? set_counter_key : set_key)(e->file, key,
							    json_incref(value_of(change, "new")));
	return effect;
}

static size_t position_of(const json_t *rules, const char *id)
{
	for (size_t i = 0; i < json_array_size(rules); i++) {
		if (strcmp(id_of(json_array_get(rules, i)), id) == 0)
			return i;
	}
	return NOWHERE;
}

/* Returns whether the rule has moved. */
static bool move_rule(json_t *rules, size_t from, const json_t *after)
{
	json_t *rule = json_incref(json_array_get(rules, from));
	size_t to;

	(void)json_array_remove(rules, from);
	to = json_is_null(after) ? 0 : position_of(rules, json_text(after, "id")) + 1;
	if (json_array_insert_new(rules, to, rule) != 0)
		abort();
	return to != from;
}

/* The order decides between rules, and ranks tiers. So a rule that cannot get its place is a conflict. */
static enum effect change_rule(struct editor *e, const json_t *change)
{
	const char *section = json_text(change, "section"), *id = json_text(change, "id");
	json_t *rules = value_of(e->file, section), *wanted = value_of(change, "new");
	const json_t *after = json_object_get(change, "after");
	size_t i = position_of(rules, id), anchor = position_of(rules, json_text(after, "id"));
	json_t *found = json_array_get(rules, i);
	enum effect effect = has(change, "new") ? judge_json(e, change, found) :
						  judge(e, false, found != NULL, NULL);

	if (effect != EFFECT_CONFLICT && json_is_object(after) &&
	    (anchor == NOWHERE || anchor == i))
		return judge(e, false, false, found);
	if (effect == EFFECT_APPLIED && rules == NULL)
		set_key(e->file, section, rules = xcheck(json_array()));
	if (effect == EFFECT_APPLIED && wanted == NULL)
		(void)json_array_remove(rules, i);
	else if (effect == EFFECT_APPLIED &&
		 (found != NULL ? json_array_set(rules, i, wanted) :
				  json_array_append(rules, wanted)) != 0)
		abort();
	i = position_of(rules, id);
	if (effect != EFFECT_CONFLICT && after != NULL && i != NOWHERE &&
	    move_rule(rules, i, after))
		effect = EFFECT_APPLIED;
	if (effect == EFFECT_APPLIED && json_array_size(rules) == 0)
		set_key(e->file, section, NULL);
	return effect;
}

static enum effect change_row(struct editor *e, const json_t *change, json_t *row)
{
	const json_t *after = json_object_get(change, "after");
	json_t *wanted = has(change, "new") ? value_of(change, "new") : row;
	enum effect effect = judge(e, are_equal_rows(row, value_of(change, "old")),
				   are_equal_rows(row, wanted), row);

	if (effect == EFFECT_APPLIED)
		catalog_table_put(e->table, change, wanted);
	if (effect != EFFECT_CONFLICT && after != NULL && wanted != NULL &&
	    catalog_table_move(e->table, change, after))
		effect = EFFECT_APPLIED;
	return effect;
}

/* Whether the row has this cell of a next price, which may have begun. Then an earlier try has set it. */
static bool has_next_cell(const struct editor *e, const json_t *change)
{
	const char *column = json_text(change, "column"), *wanted = json_text(change, "new");
	json_t *written = strncmp(column, "next_", 5) == 0 && *wanted != '\0' ?
				  catalog_table_get(e->table, change, 0) :
				  NULL;
	bool has_it = written != NULL &&
		      are_equal_cells(column, json_text(written, column), wanted);

	json_decref(written);
	return has_it;
}

static enum effect change_cell(struct editor *e, const json_t *change, json_t *row)
{
	const char *column = json_text(change, "column"), *found = json_text(row, column),
		   *old = json_text(change, "old"), *wanted = json_text(change, "new");
	/* A next price that has become the price is gone too, but it was not called off. */
	bool has_begun = strcmp(column, "next_price_yuan") == 0 && *old != '\0' && *found == '\0' &&
			 are_equal_cells(column, json_text(row, "price_yuan"), old);
	bool has_new = (row != NULL && !has_begun && are_equal_cells(column, found, wanted)) ||
		       has_next_cell(e, change);
	enum effect effect = judge(e, row != NULL && are_equal_cells(column, found, old), has_new,
				   json_object_get(row, column));

	if (effect == EFFECT_APPLIED) {
		set_key(row, column, *wanted != '\0' ? xcheck(json_string(wanted)) : NULL);
		catalog_table_put(e->table, change, row);
	}
	return effect;
}

static enum effect apply(struct editor *e, const json_t *change)
{
	enum effect effect;
	json_t *row;

	if (has(change, "section"))
		return change_rule(e, change);
	if (has(change, "setting"))
		return change_setting(e, change);
	if (e->table == NULL)
		e->table = catalog_table_create(e->catalog, e->catalog_len);
	row = catalog_table_get(e->table, change, e->today);
	effect = (has(change, "column") ? change_cell : change_row)(e, change, row);
	json_decref(row);
	return effect;
}

/* ---- the new source ---- */

/* An unchanged file keeps its bytes, and with them its layout. */
static int add_file(const json_t *file, const json_t *before, const uint8_t *source, size_t len,
		    struct rule_bytes *to)
{
	bool is_large = json_dumpb(file, NULL, 0, JSON_INDENT(2)) > INDENTED_MAX_BYTES;
	char *text;
	int r;

	if (json_equal(file, before))
		return rule_bytes_add(to, source, strnlen((const char *)source, len));
	text = xcheck(json_dumps(file, is_large ? JSON_COMPACT : JSON_INDENT(2)));
	r = rule_bytes_add(to, text, strlen(text));
	free(text);
	return r;
}

/* Only the lists that the file names. One that the source lacks is a mistake when the result is compiled. */
static int add_lists(const json_t *file, const char *catalog, const uint8_t *source, size_t len,
		     struct rule_bytes *to)
{
	const char *catalog_name = rule_file_catalog_name(file);
	const json_t *prices = json_object_get(file, "prices");
	size_t n = json_array_size(prices);
	int r = 0;

	for (size_t i = 0; i <= n && r == 0; i++) {
		const char *name = i < n ? json_text_or_null(json_array_get(prices, i), "list") :
					   catalog_name;
		size_t list_len;
		const char *list = name != NULL ? rule_source_list(source, len, name, &list_len) :
						  NULL;

		if (catalog != NULL && name != NULL && strcmp(name, catalog_name) == 0)
			r = rule_source_add_list(to, name, catalog, strlen(catalog));
		else if (list != NULL)
			r = rule_source_add_list(to, name, list, list_len);
	}
	return r;
}

/* The catalog's new text for free(), or NULL if it stays or has no rows. The file names a catalog while it has rows. */
static char *finish_catalog(struct editor *e)
{
	char *text = e->table != NULL ? catalog_table_text(e->table) : NULL;

	if (e->table != NULL && (text != NULL) != (e->catalog != NULL))
		set_counter_key(e->file, "catalog",
				text != NULL ? xcheck(json_string(FIRST_CATALOG)) : NULL);
	return text;
}

int rule_changes_apply(const uint8_t *source, size_t len, const json_t *changes, int32_t today,
		       struct rule_changes_result *ret)
{
	const char *text = (const char *)source;
	json_t *before = xcheck(json_loadb(text, strnlen(text, len), 0, NULL));
	struct rule_changes_result result = { .applied = xcheck(json_array()),
					      .conflicts = xcheck(json_array()) };
	struct editor e = { .file = xcheck(json_deep_copy(before)), .today = today };
	const char *catalog_name = rule_file_catalog_name(before);
	char *catalog;
	int r = 0;

	if (catalog_name != NULL)
		e.catalog = rule_source_list(source, len, catalog_name, &e.catalog_len);
	for (size_t i = 0; i < json_array_size(changes) && r == 0; i++) {
		json_t *change = json_array_get(changes, i);
		enum effect effect = apply(&e, change);

		if (effect == EFFECT_APPLIED) {
			r = json_array_append(result.applied, change);
		} else if (effect == EFFECT_CONFLICT) {
			change = xcheck(json_copy(change));
			set_key(change, "now", e.found != NULL ? e.found : json_null());
			r = json_array_append_new(result.conflicts, change);
		}
	}
	catalog = finish_catalog(&e);
	if (r == 0)
		r = add_file(e.file, before, source, len, &result.source);
	if (r == 0)
		r = add_lists(e.file, catalog, source, len, &result.source);
	if (r == 0 && result.source.len == len && memcmp(result.source.data, source, len) == 0)
		(void)json_array_clear(result.applied);
	free(catalog);
	catalog_table_destroy(e.table);
	json_decref(e.file);
	json_decref(before);
	if (r != 0) {
		rule_changes_finish(&result);
		return ERR_FULL;
	}
	*ret = result;
	return 0;
}

void rule_changes_finish(struct rule_changes_result *r)
{
	free(r->source.data);
	json_decref(r->applied);
	json_decref(r->conflicts);
	*r = (struct rule_changes_result){ 0 };
}
