#include "ctl/import/take.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/time_zone.h"
#include "ctl/import/packages.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define FIRST_WEEKS_DAYS 28
#define BUSIEST_DAY_PARTS 5 /* at most a fifth of the first PINs are expected on one day */

struct taking {
	struct import x;
	struct package_sums packages;
	json_t *stores; /* by code: the file's sums, and how many cards are in which state */
	json_t *changed; /* rows that differ from what was taken over */
	json_t *till_pins; /* by code: what the first PINs that tills can set use of each quota */
	size_t n_new, n_changed, n_back, n_first_pins, n_support_pins;
	size_t n_blocked, n_unblocked, n_new_phones;
	json_int_t new_fen, new_points, new_largest;
	bool is_check, has_sent;
};

static void add(json_t *sums, const char *name, int64_t more)
{
	(void)json_object_set_new(sums, name, json_integer(answer_number(sums, name) + more));
}

static json_t *store_of(struct taking *t, const struct old_card *c)
{
	const char *code = old_card_text(c, FIELD_STORE);

	if (json_object_get(t->stores, code) == NULL)
		(void)json_object_set_new(t->stores, code,
					  json_pack("{s:s}", "store",
						    code[0] != '\0' ? code : "HQ"));
	return json_object_get(t->stores, code);
}

static void note_changed(struct taking *t, const struct old_card *c, const json_t *item)
{
	const json_t *was = json_object_get(item, "taken");

	if (t->n_changed++ >= EXPORT_MAX_LISTED)
		return;
	(void)json_array_append_new(
		t->changed, json_pack("{s:I, s:s, s:s, s:I, s:I, s:{s:I, s:I, s:I}}", "line",
				      (json_int_t)c->line, "store", old_card_text(c, FIELD_STORE),
				      "account", json_text(item, "account"), "was",
				      (json_int_t)import_item_value(item, "taken"), "now",
				      (json_int_t)(c->principal + c->bonus), "change", "principal",
				      c->principal - answer_number(was, "principal"), "bonus",
				      c->bonus - answer_number(was, "bonus"), "points",
				      c->points - answer_number(was, "points")));
}

static void note_first_pin(struct taking *t, const struct old_card *c, const json_t *item)
{
	const char *who = json_text(item, "first_pin"), *code = old_card_text(c, FIELD_STORE);

	if (who[0] == '\0')
		return;
	add(store_of(t, c), "first_pins", 1);
	t->n_first_pins++;
	t->n_support_pins += strcmp(who, "till") != 0;
	if (strcmp(who, "till") != 0 || code[0] == '\0')
		return;
	if (json_object_get(t->till_pins, code) == NULL)
		(void)json_object_set_new(t->till_pins, code, json_object());
	add(json_object_get(t->till_pins, code), "small_changes",
	    answer_number(item, "small_changes"));
	add(json_object_get(t->till_pins, code), "card_changes", 1);
}

static void on_compared(void *ctx, struct old_card *c, const json_t *item)
{
	struct taking *t = ctx;
	json_t *store;
	bool is_new = import_item_is(item, "taken"), is_changed = import_item_is(item, "changed");
	bool is_here = is_changed || import_item_is(item, "same"),
	     is_meant = import_is_of_store(&t->x, c);

	/* An imported card should be frozen in the old system, so its status is no error. */
	if (c->marked_column >= 0 && !is_here && !t->is_check && !import_item_is(item, "back")) {
		export_refuse_at(
			&t->x.old, c->line, c->marked_column,
			T("the card is not active (lost, frozen, cancelled?), but would pay here. "
			  "In the mapping, under \"names\" and \"status\", call this value or the "
			  "column's heading \"blocked\" or \"active\"",
			  "卡状态不正常（挂失、冻结、注销等），导入后却能消费。请在映射文件 names 的 status 中，"
			  "把该值或该列的表头对应为 \"blocked\"（导入并停用）或 \"active\"（照常使用）"));
		return;
	}
	store = store_of(t, c);
	add(store, "rows", 1);
	if (!t->x.old.mapping.is_undecided)
		add(store, "principal", c->principal);
	add(store, "bonus", c->bonus);
	add(store, "points", c->points);
	add(store, "new", is_new);
	add(store, "taken_before", is_here);
	add(store, "staying", !is_new && !is_here);
	if (json_is_true(json_object_get(item, "gets_blocked"))) {
		add(store, "blocked", 1);
		t->n_blocked++;
	}
	if (json_is_true(json_object_get(item, "gets_unblocked"))) {
		add(store, "unblocked", 1);
		t->n_unblocked++;
	}
	if (json_is_true(json_object_get(item, "has_new_phone"))) {
		add(store, "new_phones", 1);
		t->n_new_phones++;
	}
	if (t->x.is_plan)
		note_first_pin(t, c, item);
	t->new_fen += is_new ? c->principal + c->bonus : 0;
	t->new_points += is_new ? c->points : 0;
	if (is_new && t->new_largest < c->principal + c->bonus)
		t->new_largest = c->principal + c->bonus;
	t->n_back += is_meant && import_item_is(item, "back");
	if (is_meant && is_changed && !t->x.old.mapping.is_undecided)
		note_changed(t, c, item);
	c->is_due = !is_here;
	c->is_coming = is_new || import_item_is(item, "known");
	t->n_new += is_new;
}

static int compare(struct taking *t)
{
	int r;

	t->stores = json_object();
	t->changed = json_array();
	t->till_pins = json_object();
	r = import_read(&t->x);
	if (r == EXIT_OK)
		r = import_send(&t->x, &t->x.old, NULL, on_compared, t);
	return r == EXIT_OK ? packages_compare(&t->packages, &t->x, t->is_check) : r;
}

/* The file's sums if its balance includes the bonus, and if it does not. */
static json_t *readings_of(const struct old_export *old)
{
	json_int_t balance = old->totals.all.of[NUMBER(FIELD_BALANCE)];
	json_int_t bonus = old->totals.all.of[NUMBER(FIELD_BONUS)];

	return json_pack("[{s:s, s:I, s:I, s:I, s:I}, {s:s, s:I, s:I, s:I, s:i}]", "read_as",
			 field_name(FIELD_BALANCE), "principal", balance - bonus, "bonus", bonus,
			 "amount", balance, "impossible_rows", (json_int_t)old->n_below_bonus,
			 "read_as", field_name(FIELD_PRINCIPAL), "principal", balance, "bonus",
			 bonus, "amount", balance + bonus, "impossible_rows", 0);
}

static int report(const struct taking *t)
{
	const struct old_export *old = &t->x.old;
	bool has_readings = t->x.is_plan && t->x.path != NULL &&
			    mapping_has_two_readings(&old->mapping);
	json_t *stores = json_array(), *store;
	json_t *all = json_pack("{s:o*, s:s*, s:o*, s:o*, s:o, s:O, s:O*, s:O, s:O}", "file",
				json_string(t->x.path), "format", old->sheet.format, "columns",
				t->x.path != NULL && (t->x.is_plan || t->x.map == NULL) ?
					mapping_columns(&old->mapping) :
					NULL,
				"readings", has_readings ? readings_of(old) : NULL, "by_store",
				stores, "changed", t->changed, "duplicates",
				t->x.is_plan ? old->duplicates : NULL, "warnings", old->warnings,
				"problems", old->problems);
	const char *code;

	json_object_foreach(t->stores, code, store)
	{
		static const char *const sums[] = { "rows", "principal", "bonus", "points" };
		size_t at = 0;

		while (at < json_array_size(stores) &&
		       strcmp(json_text(json_array_get(stores, at), "store"),
			      json_text(store, "store")) < 0)
			at++;
		(void)json_array_insert_new(stores, at, json_copy(store));
		if (!t->has_sent)
			answer_retitle(t->x.ctl, json_array_get(stores, at), "new", "not_taken");
		for (size_t i = 0; i < sizeof(sums) / sizeof(sums[0]); i++)
			add(all, sums[i], answer_number(store, sums[i]));
	}
	if (old->mapping.is_undecided)
		(void)json_object_del(all, "principal");
	packages_report(&t->packages, t->has_sent, all);
	return answer_finish(t->x.ctl, EXIT_OK, all);
}

static int finish(struct taking *t, int r)
{
	json_decref(t->stores);
	json_decref(t->changed);
	json_decref(t->till_pins);
	packages_finish(&t->packages);
	import_finish(&t->x);
	return r;
}

/* Report what the comparison has found. Rows that have changed give that exit code. */
static int judge(const struct taking *t, int if_changed)
{
	int r = report(t);

	if (t->x.old.n_warnings > 0)
		say(T("warnings: %zu. They do not stop the import", "共有 %zu 条提醒，不影响导入"),
		    t->x.old.n_warnings);
	if (t->n_changed > 0)
		say(T("cards that have changed in the old system since they were taken over: "
		      "%zu. If this is the right file, correct each with tribctl account adjust, "
		      "which needs dual approval",
		      "有 %zu 张卡导入后又在旧系统中发生了变化。如文件无误，可由两人用 tribctl account adjust 逐一调整"),
		    t->n_changed);
	if (t->packages.n_changed > 0)
		say(T("packages that have changed in the old system since they were taken over: %zu. "
		      "If this is the right file, have the store book the missing uses at its till",
		      "有 %zu 张次卡导入后又在旧系统中发生了变化。如文件无误，请门店在收银机上补做核销"),
		    t->packages.n_changed);
	if (t->packages.n_staying > 0)
		say(T("packages that stay in the old system, because their cards' money is there: %zu",
		      "有 %zu 张次卡留在旧系统，因为所属会员卡的余额还在那里"),
		    t->packages.n_staying);
	if (t->x.old.n_problems == 0)
		return r == EXIT_OK && t->n_changed + t->packages.n_changed > 0 ? if_changed : r;
	return say_failed(T("problems: %zu. The sums lack these rows",
			    "共有 %zu 处问题，合计中不含这些行"),
			  t->x.old.n_problems);
}

/* Print the commands that add the first PINs of a busy day to a store's standing quotas. A quota
 * that would grow by less than a tenth has room for them as it is. */
static int print_quotas(const struct taking *t, const char *code, json_t *uses, const char *until)
{
	json_t *state = NULL, *use;
	int r = import_state(&t->x, code, &state);
	const char *quota;

	json_object_foreach(uses, quota, use)
	{
		const json_t *limit = json_object_get(state, quota);
		json_int_t more = json_integer_value(use) / BUSIEST_DAY_PARTS;
		char value[TEXT_YUAN_BYTES];

		if (!json_is_integer(limit) || more <= json_integer_value(limit) / 10)
			continue;
		if (strcmp(quota, "small_changes") == 0)
			text_yuan(json_integer_value(limit) + more, value);
		else
			snprintf(value, sizeof(value), "%lld", json_integer_value(limit) + more);
		fprintf(stderr, "  tribctl quota set %s %s --store %s --until %s --reason '%s'\n",
			quota, value, code, until,
			T("first PINs after the import", "导入后首次设置密码"));
	}
	json_decref(state);
	return r;
}

static int advise_on_first_pins(const struct taking *t)
{
	char until[DATE_TEXT_BYTES];
	const char *code;
	int r = EXIT_OK;
	json_t *uses;

	if (t->n_first_pins == 0)
		return EXIT_OK;
	date_format(time_zone_day((int64_t)time(NULL) * 1000) + FIRST_WEEKS_DAYS, until);
	say(T("members who will need a first PIN: %zu. Of these, above replace_limit, so that only "
	      "support can set it: %zu",
	      "有 %zu 位会员须首次设置密码，其中 %zu 位余额超过 replace_limit，只能由客服办理"),
	    t->n_first_pins, t->n_support_pins);
	say(T("the others count against their stores' quotas. If a store needs more for the first "
	      "four weeks, the command follows; run it on the day of the import",
	      "其余会员在门店办理，计入门店的限额。头四周需要调高限额的门店，命令列在下面，请在导入当天执行"));
	json_object_foreach(t->till_pins, code, uses)
	{
		if (r == EXIT_OK)
			r = print_quotas(t, code, uses, until);
	}
	return r;
}

int take_plan(const struct import *x)
{
	struct taking t = { .x = *x };
	int r = compare(&t);

	if (r == EXIT_OK)
		r = judge(&t, EXIT_OK);
	return finish(&t, r == EXIT_OK ? advise_on_first_pins(&t) : r);
}

/* Check that the file and the books have the same cards for a store that has been imported. */
static int check_counts(const struct taking *t, const json_t *store)
{
	const char *code = json_text(store, "store");
	json_t *state = NULL;
	int r = import_state(&t->x, code, &state);
	long long n_here = answer_number(state, "taken"), n_new = answer_number(store, "new");
	long long n_gone = n_here - answer_number(store, "taken_before");

	json_decref(state);
	if (n_here == 0)
		return r;
	if (n_new > 0)
		say(T("%s has changed over, but not with all these cards. Missing: %lld",
		      "%s 已切换，但还有 %lld 张卡未导入"),
		    code, n_new);
	if (n_gone > 0)
		say(T("cards of %s that are no longer in the export: %lld. Compare it with the "
		      "first one: were they paid out?",
		      "%s 有 %lld 张已导入的卡不在此文件中。请与首次导出的文件比对，确认是否已退卡"),
		    code, n_gone);
	return n_new > 0 || n_gone > 0 ? EXIT_DIFFERENCE : EXIT_OK;
}

int take_check(const struct import *x)
{
	struct taking t = { .x = *x, .is_check = true };
	int r = compare(&t);
	const char *code;
	json_t *store;

	if (r == EXIT_OK)
		r = judge(&t, EXIT_DIFFERENCE);
	json_object_foreach(t.stores, code, store)
	{
		if ((r == EXIT_OK || r == EXIT_DIFFERENCE) &&
		    (t.x.store == NULL || strcmp(code, t.x.store) == 0)) {
			int found = check_counts(&t, store);

			r = found != EXIT_OK ? found : r;
		}
	}
	if (r == EXIT_OK || r == EXIT_DIFFERENCE) {
		int found = packages_check_counts(&t.packages);

		r = found != EXIT_OK ? found : r;
	}
	return finish(&t, r);
}

/* ---- run ---- */

/* Somebody else may have run another file since we compared. */
static void on_taken(void *ctx, struct old_card *c, const json_t *item)
{
	if (import_item_is(item, "changed"))
		note_changed(ctx, c, item);
}

static int add_undelivered(const struct taking *t)
{
	json_t *store, *state = NULL;
	const char *code;
	int r = EXIT_OK;

	json_object_foreach(t->stores, code, store)
	{
		if (r != EXIT_OK || code[0] == '\0' ||
		    answer_number(store, "staying") == answer_number(store, "rows"))
			continue;
		r = import_state(&t->x, code, &state);
		add(store, "to_prefund", answer_number(state, "to_prefund"));
	}
	json_decref(state);
	return r;
}

/* If a run has nothing new, it sends all cards again. After a restore, this returns the lost
 * members' records to HQ. */
static void choose(struct taking *t)
{
	for (size_t i = 0; t->n_new + t->n_changed == 0 && i < t->x.old.n_cards; i++)
		t->x.old.cards[i]->is_due = true;
}

static int take(struct taking *t, const char *reason)
{
	int r = import_send(&t->x, &t->x.old, reason, on_taken, t);

	t->has_sent = true;
	if (r == EXIT_OK)
		r = packages_take(&t->packages, reason);
	if (r == EXIT_OK)
		r = add_undelivered(t);
	if (r == EXIT_OK)
		return judge(t, EXIT_PARTLY);
	say(T("the import was broken off. Run the same command again: it goes on, and takes no card twice",
	      "导入已中断。重新执行同一命令即可继续，不会重复导入"));
	return r;
}

int take_run(const struct import *x, const char *reason, bool skips_changed)
{
	struct taking t = { .x = *x };
	int r = compare(&t);

	if (r == EXIT_OK)
		r = import_check_problems(&t.x);
	if (r == EXIT_OK && t.n_changed + t.packages.n_changed > 0 && !skips_changed) {
		r = judge(&t, EXIT_FAILED);
		say(T("--skip-changed takes over the other cards",
		      "加 --skip-changed 可导入其余的卡"));
	}
	if (r == EXIT_OK)
		r = import_ask(&t.x, "/v1/import-permits",
			       json_pack("{s:s, s:s*, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:o*}",
					 "reason", reason, "store", t.x.store, "amount", t.new_fen,
					 "points", t.new_points, "cards", (json_int_t)t.n_new,
					 "largest", t.new_largest, "blocked",
					 (json_int_t)t.n_blocked, "unblocked",
					 (json_int_t)t.n_unblocked, "new_phones",
					 (json_int_t)t.n_new_phones, "packages",
					 packages_bounds(&t.packages)));
	if (r != EXIT_OK) {
		say(T("nothing was taken over", "未导入任何数据"));
		return finish(&t, r);
	}
	if (t.n_back > 0)
		say(T("cards that went back stay in the old system: %zu. Take them from a new export, with --again",
		      "有 %zu 张已退回的卡仍留在旧系统；如需导入，请重新导出并加 --again"),
		    t.n_back);
	choose(&t);
	return finish(&t, take(&t, reason));
}
