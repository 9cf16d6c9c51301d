#include "ctl/import/import.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "common/io/json_text.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define PAGE 250 /* rows; HQ takes no more in one transaction */
#define PROGRESS_S 2
#define MAPPING_MAX_BYTES (1 << 20)

/* ---- reading ---- */

static int read_stores(struct import *x)
{
	json_t *answer = NULL;
	int r = service_find(x->ctl, TARGET_HQ, &x->hq);

	if (r == EXIT_OK)
		r = answer_gather_all(x->ctl, "/v1/stores", &answer);
	export_set_stores(&x->old, json_object_get(answer, "items"));
	json_decref(answer);
	if (r != EXIT_OK || x->store == NULL ||
	    strcmp(json_text(x->old.stores, x->store), x->store) == 0)
		return r;
	return say_failed(T("there is no store %s", "没有门店 %s"), x->store);
}

static bool read_mapping(struct mapping *m, const char *path)
{
	size_t len;
	char *text = input_read(path, MAPPING_MAX_BYTES, &len);
	json_t *fault = text != NULL ? mapping_read(m, text, len) : NULL;
	bool is_read = text != NULL && fault == NULL;

	if (fault != NULL)
		say("%s: %s", path, json_string_value(fault));
	json_decref(fault);
	free(text);
	return is_read;
}

/* No file is overwritten. */
static bool write_mapping(const struct mapping *cards, const struct mapping *packages,
			  const char *path)
{
	json_t *all = mapping_json(cards, packages);
	FILE *file = fopen(path, "wxe");
	bool is_written = file != NULL;

	if (file != NULL) {
		is_written = json_dumpf(all, file, JSON_INDENT(2)) == 0 && fputc('\n', file) != EOF;
		is_written &= fclose(file) == 0;
	}
	if (!is_written)
		say("%s: %s", path, strerror(errno));
	json_decref(all);
	return is_written;
}

/* `map` may be NULL. */
static bool read_file(struct old_export *old, const char *path, const char *map)
{
	const struct sheet *s = &old->sheet;
	bool is_read;
	FILE *f;

	if (map != NULL && !read_mapping(&old->mapping, map))
		return false;
	f = fopen(path, "re");
	is_read = f != NULL && export_read(old, f);
	for (size_t i = 0; i < old->n_cards; i++)
		old->cards[i]->is_due = true;
	if (!is_read && s->line > 0)
		say(T("%s, line %u: %s", "%s 第 %u 行：%s"), path, s->line, s->why);
	else if (!is_read)
		say(T("%s: %s", "%s：%s"), path, f != NULL ? s->why : strerror(errno));
	if (f != NULL)
		fclose(f);
	return is_read;
}

static void move_notes(json_t *from, const char *path, json_t *to)
{
	json_t *note;
	size_t i;

	json_array_foreach(from, i, note)
	{
		(void)json_object_set_new(note, "file", json_string(path));
		(void)json_array_append(to, note);
	}
	(void)json_array_clear(from);
}

/* Move the packages' problems and warnings to those of the cards. */
static void gather_notes(struct import *x)
{
	if (x->path == NULL && x->old.problems == NULL) {
		x->old.problems = json_array();
		x->old.warnings = json_array();
	}
	move_notes(x->packages.problems, x->packages_path, x->old.problems);
	move_notes(x->packages.warnings, x->packages_path, x->old.warnings);
	x->old.n_problems += x->packages.n_problems;
	x->old.n_warnings += x->packages.n_warnings;
	x->packages.n_problems = x->packages.n_warnings = 0;
}

bool import_is_of_store(const struct import *x, const struct old_card *c)
{
	return x->store == NULL || strcmp(old_card_text(c, FIELD_STORE), x->store) == 0;
}

/* Say what the user must check in a mapping. False: no command but `plan` may go on without that. */
static bool is_clear(const struct old_export *old, bool is_map_new)
{
	const struct mapping *m = &old->mapping;
	bool has_doubtful_nulls = old->n_nulls > 0 && m->wanted == NULL;
	json_t *warnings = mapping_warnings(m);

	for (size_t i = 0; i < json_array_size(warnings); i++)
		say("%s", json_string_value(json_array_get(warnings, i)));
	json_decref(warnings);
	if (old->n_nulls > 0)
		say(T("cells of money that have a word such as \"null\", and are read as 0: %zu",
		      "有 %zu 个金额单元格写的是“null”之类而不是数字，按 0 导入"),
		    old->n_nulls);
	if (has_doubtful_nulls && !is_map_new)
		say(T("check in the old system that these amounts are 0. Then confirm it by a "
		      "mapping, which import plan --map writes",
		      "请在旧系统中核实这些金额确实为 0，再用 import plan --map 生成映射文件以示确认"));
	if (m->is_ambiguous && !is_map_new)
		say(T("the headings do not show clearly which column is what: write a mapping "
		      "with import plan --map, and check it",
		      "仅凭表头无法确定各列的含义：请用 import plan --map 生成映射文件并核对"));
	return !has_doubtful_nulls && !m->is_ambiguous && !m->is_undecided;
}

int import_read(struct import *x)
{
	bool is_map_new = x->is_plan && x->map != NULL && access(x->map, F_OK) != 0,
	     has_cards = x->path == NULL, may_go_on;
	const char *map = is_map_new ? NULL : x->map;
	struct old_export *old = &x->old;
	int r = read_stores(x);

	if (r != EXIT_OK)
		return r;
	x->packages.mapping.is_of_packages = true;
	if ((x->path != NULL && !read_file(old, x->path, map)) ||
	    (x->packages_path != NULL && !read_file(&x->packages, x->packages_path, map)) ||
	    (is_map_new &&
	     !write_mapping(x->path != NULL ? &old->mapping : NULL,
			    x->packages_path != NULL ? &x->packages.mapping : NULL, x->map)))
		return EXIT_FAILED;
	may_go_on = x->path == NULL || is_clear(old, is_map_new);
	may_go_on &= x->packages_path == NULL || is_clear(&x->packages, is_map_new);
	if (is_map_new)
		say(T("%s is written: check it, and give it to the next commands",
		      "已生成 %s：请核对，并在后续命令中使用"),
		    x->map);
	for (size_t i = 0; i < old->n_cards; i++)
		has_cards |= import_is_of_store(x, old->cards[i]);
	if (!has_cards && old->n_problems == 0)
		export_refuse(old, old->mapping.heading_line, FIELD_STORE,
			      T("no row is of the store that you have named",
				"没有任何一行属于所指定的门店"));
	gather_notes(x);
	return may_go_on || x->is_plan || old->n_problems > 0 ? EXIT_OK : EXIT_FAILED;
}

void import_finish(struct import *x)
{
	export_finish(&x->old);
	export_finish(&x->packages);
}

int import_check_problems(const struct import *x)
{
	if (x->old.n_problems == 0)
		return EXIT_OK;
	(void)answer_finish(x->ctl, EXIT_OK,
			    json_pack("{s:o?, s:O}", "file", json_string(x->path), "problems",
				      x->old.problems));
	return say_failed(T("problems: %zu. Correct them, and run this again",
			    "共有 %zu 处问题，请改正后重新执行"),
			  x->old.n_problems);
}

/* ---- sending ---- */

bool import_item_is(const json_t *item, const char *state)
{
	return strcmp(json_text(item, "state"), state) == 0;
}

int64_t import_item_value(const json_t *item, const char *field)
{
	const json_t *amounts = json_object_get(item, field);

	return answer_number(amounts, "principal") + answer_number(amounts, "bonus");
}

static void refuse(struct old_export *old, const struct old_card *c, const char *code)
{
	const struct {
		const char *code;
		enum field field;
		const char *why;
	} reasons[] = {
		{ "unknown_tier", FIELD_TIER,
		  T("the rules have no such tier. Give ours, or \"\" for none, under \"names\" in the mapping",
		    "规则中没有这个等级。请在映射文件的 names 中写明对应的等级，\"\" 表示无等级") },
		{ "unknown_account_type", FIELD_ACCOUNT_TYPE,
		  T("the rules have no such account type. Give ours under \"names\" in the mapping",
		    "规则中没有这个账户类型，请在映射文件的 names 中写明对应的类型") },
		{ "mistyped", FIELD_CARD_NO,
		  T("it looks like a number of card make, but its check digit is wrong",
		    "卡号形似 card make 生成的号码，但校验位不对") },
		{ "still_held", N_FIELDS,
		  T("a store has not yet returned all of this card. Finish import back first",
		    "仍有门店未交回这张卡的余额，请先完成 import back") },
		{ "linked", FIELD_CARD_NO,
		  T("this number was linked to another card's account here. Have support look at it",
		    "这个卡号已在本系统关联到另一张卡的账户，请客服核实") },
		{ "unsettled", N_FIELDS,
		  T("money was paid in here after the card went back. Settle its exception paid_in_after_back first",
		    "这张卡退回之后又在本系统充过值，请先处理对应的 paid_in_after_back 异常") },
		{ "twice", FIELD_CARD_NO,
		  T("an earlier line has the same card, or the same package of it. Keep one row",
		    "前面已有同一张卡，或该卡的同一张次卡，请只保留一行") },
		{ "unknown_package", FIELD_PACKAGE,
		  T("the rules have no such package. Publish it, or give its id under \"names\" "
		    "and \"package\" in the mapping",
		    "规则中没有这种次卡。请先发布，或在映射文件 names 的 package 中写明对应的编号") },
		{ "unknown_card", FIELD_CARD_NO,
		  T("this card was not imported. Add it to the export of cards, with a balance of 0 if it has none",
		    "这张卡尚未导入。请把它加入会员卡的导出文件，没有余额则填 0") },
		{ code, N_FIELDS, code },
	};
	size_t i = 0;

	while (strcmp(reasons[i].code, code) != 0)
		i++;
	export_refuse(old, c->line, reasons[i].field, reasons[i].why);
}

static json_t *row_of(const struct old_export *old, const struct old_card *c, bool is_dry_run)
{
	json_t *row = old->mapping.is_of_packages ? old_package_json(c) : old_card_json(c);

	if (is_dry_run && c->new_store != NULL)
		(void)json_object_set_new(row, "store", json_string(c->new_store));
	return row;
}

static int send_page(struct import *x, const struct old_export *old, const char *reason,
		     struct old_card *const *cards, size_t n, json_t **ret)
{
	json_t *rows = json_array();
	int r;

	for (size_t i = 0; i < n; i++)
		(void)json_array_append_new(rows, row_of(old, cards[i], reason == NULL));
	r = client_call(&x->hq, "POST", "/v1/imports",
			json_pack("{s:s, s:b, s:b, s:s*, s:o}", "reason",
				  reason != NULL ? reason : "a dry run", "dry_run", reason == NULL,
				  "again", x->is_again, "store", x->store,
				  old->mapping.is_of_packages ? "packages" : "rows", rows),
			ret);
	if (r != EXIT_OK || json_array_size(output_items(*ret)) == n)
		return r;
	return say_failed(T("the answer does not fit the rows", "返回的内容与发送的行数不符"));
}

int import_send(struct import *x, struct old_export *old, const char *reason,
		import_answered *on_item, void *ctx)
{
	time_t reported_at = time(NULL);
	int r = EXIT_OK;

	for (size_t at = 0; at < old->n_cards && r == EXIT_OK;) {
		struct old_card *page[PAGE];
		json_t *answer = NULL;
		size_t n = 0;

		for (; at < old->n_cards && n < PAGE; at++) {
			if (old->cards[at]->is_due)
				page[n++] = old->cards[at];
		}
		r = n > 0 ? send_page(x, old, reason, page, n, &answer) : EXIT_OK;
		for (size_t i = 0; i < n && r == EXIT_OK; i++) {
			const json_t *item = json_array_get(output_items(answer), i);

			if (import_item_is(item, "refused"))
				refuse(old, page[i], json_text(item, "why"));
			else
				on_item(ctx, page[i], item);
		}
		json_decref(answer);
		if (r == EXIT_OK && time(NULL) - reported_at >= PROGRESS_S) {
			reported_at = time(NULL);
			say("%s %zu / %zu",
			    reason != NULL ? T("taken over:", "已导入") : T("compared:", "已比对"),
			    at, old->n_cards);
		}
	}
	gather_notes(x);
	return r;
}

int import_state(const struct import *x, const char *store, json_t **state)
{
	char path[PATH_BYTES];

	json_decref(*state);
	*state = NULL;
	return client_call(&x->hq, "GET", client_path("/v1/imports", store, "", path), NULL, state);
}

int import_ask(const struct import *x, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = client_call(&x->hq, "POST", path, body, &answer);

	if (json_object_get(answer, "subject") == NULL) {
		json_decref(answer);
		return r;
	}
	return answer_finish_proposal(x->ctl, r, answer);
}
