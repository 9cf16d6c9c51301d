#include "ctl/import/packages.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static void add(json_t *sums, const char *name, int64_t more)
{
	(void)json_object_set_new(sums, name, json_integer(answer_number(sums, name) + more));
}

/* ---- comparing ---- */

static int compare_numbers(const void *left, const void *right)
{
	return strcmp(old_card_text(*(struct old_card *const *)left, FIELD_CARD_NO),
		      old_card_text(*(struct old_card *const *)right, FIELD_CARD_NO));
}

/* Note the store of each package whose card comes with the same command. */
static void find_new_stores(struct import *x)
{
	struct old_card **cards = xcalloc(x->old.n_cards + 1, sizeof(*cards));
	size_t n = 0;

	for (size_t i = 0; i < x->old.n_cards; i++) {
		if (x->old.cards[i]->is_coming)
			cards[n++] = x->old.cards[i];
	}
	qsort(cards, n, sizeof(*cards), compare_numbers);
	for (size_t i = 0; i < x->packages.n_cards; i++) {
		struct old_card **card =
			bsearch(&x->packages.cards[i], cards, n, sizeof(*cards), compare_numbers);
		const char *store = card != NULL ? old_card_text(*card, FIELD_STORE) : NULL;

		x->packages.cards[i]->new_store = store != NULL && store[0] == '\0' ? HOLDINGS_HQ :
										      store;
	}
	free(cards);
}

/* Add HQ's result for a row to the sums of its store and package, and return these. */
static json_t *add_to_group(json_t *groups, const json_t *item)
{
	const char *store = json_text(item, "store"), *package = json_text(item, "package");
	const json_t *remainder = json_object_get(item, "remainder");
	char key[STORE_CODE_MAX + LOT_ITEM_MAX + 1];
	json_t *group;

	snprintf(key, sizeof(key), "%s %s", store, package);
	if (json_object_get(groups, key) == NULL)
		(void)json_object_set_new(
			groups, key, json_pack("{s:s, s:s}", "store", store, "package", package));
	group = json_object_get(groups, key);
	add(group, "count", 1);
	add(group, "uses", answer_number(remainder, "uses"));
	add(group, "principal", answer_number(remainder, "principal"));
	return group;
}

static void note_changed(struct package_sums *s, const struct old_card *c, const json_t *item)
{
	const json_t *was = json_object_get(item, "imported"),
		     *now = json_object_get(item, "remainder");

	if (s->n_changed++ >= EXPORT_MAX_LISTED)
		return;
	(void)json_array_append_new(
		s->changed,
		json_pack("{s:I, s:s, s:s, s:i, s:{s:I, s:I}}", "line", (json_int_t)c->line,
			  "store", json_text(item, "store"), "package", json_text(item, "package"),
			  "uses_left", c->uses_left, "change", "uses",
			  answer_number(now, "uses") - answer_number(was, "uses"), "principal",
			  answer_number(now, "principal") - answer_number(was, "principal")));
}

static void on_compared(void *ctx, struct old_card *c, const json_t *item)
{
	struct package_sums *s = ctx;
	const json_t *remainder = json_object_get(item, "remainder");
	bool is_new = import_item_is(item, "taken"), is_changed = import_item_is(item, "changed");
	bool is_here = is_changed || import_item_is(item, "same");
	bool is_meant = s->x->store == NULL || strcmp(s->x->store, json_text(item, "store")) == 0;
	json_t *group;

	c->is_due = is_new;
	if (import_item_is(item, "skipped")) {
		s->n_skipped++;
		return;
	}
	if (c->marked_column >= 0 && is_new && !s->is_check) {
		export_refuse_at(
			&s->x->packages, c->line, c->marked_column,
			T("the package is not active (refunded, frozen?), but could be used here. In the "
			  "mapping, under \"names\" and \"package_status\", call this value or the "
			  "column's heading \"skipped\" or \"active\"",
			  "次卡状态不正常（已退、冻结等），导入后却能使用。请在映射文件 names 的 package_status 中，"
			  "把该值或该列的表头对应为 \"skipped\"（不导入）或 \"active\"（照常使用）"));
		return;
	}
	group = add_to_group(s->all, item);
	add(group, "bonus", answer_number(remainder, "bonus"));
	add(group, "new", is_new);
	add(group, "taken_before", is_here);
	add(group, "staying", !is_new && !is_here);
	s->n_staying += is_meant && !is_new && !is_here;
	if (is_meant && is_changed)
		note_changed(s, c, item);
	if (!is_new)
		return;
	group = add_to_group(s->coming, item);
	if (answer_number(group, "largest") <= answer_number(remainder, "principal"))
		(void)json_object_set(group, "largest", json_object_get(remainder, "principal"));
}

int packages_compare(struct package_sums *s, struct import *x, bool is_check)
{
	*s = (struct package_sums){ .x = x,
				    .all = json_object(),
				    .coming = json_object(),
				    .changed = json_array(),
				    .n_skipped = x->packages.n_dropped,
				    .is_check = is_check };
	find_new_stores(x);
	return import_send(x, &x->packages, NULL, on_compared, s);
}

/* Somebody else may have run another file since we compared, or have sent the card back. */
static void on_taken(void *ctx, struct old_card *c, const json_t *item)
{
	struct package_sums *s = ctx;

	if (import_item_is(item, "changed"))
		note_changed(s, c, item);
	s->n_staying += import_item_is(item, "known") || import_item_is(item, "back");
}

int packages_take(struct package_sums *s, const char *reason)
{
	return import_send(s->x, &s->x->packages, reason, on_taken, s);
}

/* ---- results ---- */

static int compare_keys(const void *left, const void *right)
{
	return strcmp(*(const char *const *)left, *(const char *const *)right);
}

/* Copies of the groups, by store and package. */
static json_t *list_of(json_t *groups)
{
	const char **keys = xcalloc(json_object_size(groups) + 1, sizeof(*keys)), *key;
	json_t *list = json_array(), *group;
	size_t n = 0;

	json_object_foreach(groups, key, group)
	{
		keys[n++] = key;
	}
	qsort(keys, n, sizeof(*keys), compare_keys);
	for (size_t i = 0; i < n; i++)
		(void)json_array_append_new(list, json_copy(json_object_get(groups, keys[i])));
	free(keys);
	return list;
}

json_t *packages_bounds(const struct package_sums *s)
{
	return json_object_size(s->coming) > 0 ? list_of(s->coming) : NULL;
}

void packages_report(const struct package_sums *s, bool has_sent, json_t *report)
{
	const struct import *x = s->x;
	json_t *list, *group;
	size_t i;

	if (x->packages_path == NULL)
		return;
	list = list_of(s->all);
	if (!has_sent)
		answer_retitle_all(x->ctl, list, "new", "not_taken");
	(void)json_object_update_new(
		report,
		json_pack("{s:o?, s:o*, s:o, s:O, s:i, s:i, s:I}", "packages_file",
			  json_string(x->packages_path), "package_columns",
			  x->is_plan || x->map == NULL ? mapping_columns(&x->packages.mapping) :
							 NULL,
			  "by_package", list, "changed_packages", s->changed, "uses", 0,
			  "package_principal", 0, "skipped", (json_int_t)s->n_skipped));
	json_array_foreach(list, i, group)
	{
		add(report, "uses", answer_number(group, "uses"));
		add(report, "package_principal", answer_number(group, "principal"));
	}
}

static int check_store(const struct package_sums *s, const char *code)
{
	json_t *state = NULL, *group;
	int r = import_state(s->x, code, &state);
	long long n_here = answer_number(state, "packages"), n_gone = n_here, n_new = 0;
	const char *key;

	json_decref(state);
	json_object_foreach(s->all, key, group)
	{
		if (strcmp(json_text(group, "store"), code) != 0)
			continue;
		n_new += answer_number(group, "new");
		n_gone -= answer_number(group, "taken_before");
	}
	if (r != EXIT_OK || n_here == 0)
		return r;
	if (n_new > 0)
		say(T("%s has changed over, but not with all these packages. Missing: %lld",
		      "%s 已切换，但还有 %lld 张次卡未导入"),
		    code, n_new);
	if (n_gone > 0)
		say(T("packages of %s that are no longer in the export: %lld. Compare it with the "
		      "first one: were they used up or refunded? If the file is of one store, "
		      "name that with --store",
		      "%s 有 %lld 张已导入的次卡不在此文件中。请与首次导出的文件比对，确认是否已用完或已退。"
		      "如果文件只含一家门店，请用 --store 指定"),
		    code, n_gone);
	return n_new > 0 || n_gone > 0 ? EXIT_DIFFERENCE : EXIT_OK;
}

/* A store may have no row left in the file, so this asks about each. */
int packages_check_counts(const struct package_sums *s)
{
	const struct import *x = s->x;
	const char *name;
	json_t *code;
	int r;

	if (x->packages_path == NULL)
		return EXIT_OK;
	if (x->store != NULL)
		return check_store(s, x->store);
	r = check_store(s, HOLDINGS_HQ);
	json_object_foreach(x->old.stores, name, code)
	{
		if ((r == EXIT_OK || r == EXIT_DIFFERENCE) && json_is_string(code) &&
		    strcmp(name, json_string_value(code)) == 0 && strcmp(name, HOLDINGS_HQ) != 0) {
			int found = check_store(s, name);

			r = found != EXIT_OK ? found : r;
		}
	}
	return r;
}

void packages_finish(struct package_sums *s)
{
	json_decref(s->all);
	json_decref(s->coming);
	json_decref(s->changed);
}
