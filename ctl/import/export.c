#include "ctl/import/export.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/account.h"
#include "common/io/member/member_record.h"
#include "ctl/import/cell.h"
#include "ctl/text.h"

#define OUR_NAME_MAX (ACCOUNT_TYPE_MAX - 1) /* bytes of a tier or an account type */
#define ROUNDED_CARDS 8 /* so many long numbers do not all end in 0 by chance */

void export_refuse(struct old_export *x, uint32_t line, enum field f, const char *why)
{
	int column = f < N_FIELDS ? x->mapping.columns[f] : -1;
	char letters[3];

	if (x->n_problems++ < EXPORT_MAX_LISTED)
		(void)json_array_append_new(
			x->problems,
			json_pack("{s:I, s:s?, s:s}", "line", (json_int_t)line, "column",
				  column >= 0 ? sheet_letters(column, letters) : NULL, "problem",
				  why));
}

/* ---- a row ---- */

static const struct cell *cell_of(const struct old_export *x, enum field f)
{
	return sheet_cell(&x->sheet, x->mapping.columns[f]);
}

static void check(struct old_export *x, enum field f, const char *why)
{
	if (why != NULL)
		export_refuse(x, x->sheet.line, f, why);
}

/* Excel turns 0107 into 107. NULL: no store matches, or several do. */
static const char *find_store(const struct old_export *x, const char *name)
{
	const char *code, *found = NULL;
	unsigned n = 0;
	json_t *store;

	if (name[0] == '\0' || json_object_get(x->stores, name) != NULL)
		return name;
	json_object_foreach(x->stores, code, store)
	{
		if (strcmp(code + strspn(code, "0"), name) == 0 && n++ == 0)
			found = code;
	}
	return n == 1 ? found : NULL;
}

static const char *read_name(struct old_export *x, enum field f, const char *theirs, char *ret)
{
	const char *ours = f == FIELD_NAME ? theirs : mapping_name(&x->mapping, f, theirs);

	if (f == FIELD_STORE && x->mapping.columns[f] >= 0 && ours == theirs && ours[0] == '\0')
		return T(
			"the store is missing. Fill it in, or give one for \"\" under \"names\" in the mapping",
			"缺少门店。请补上，或在映射文件的 names 中为 \"\" 指定门店");
	if (f == FIELD_STORE && (ours = find_store(x, ours)) == NULL)
		return T(
			"there is no such store. Enrol it, or give its code under \"names\" in the mapping",
			"没有这家门店。请先入网，或在映射文件的 names 中写明门店代码");
	if (strlen(ours) > (f == FIELD_NAME ? MEMBER_NAME_MAX : OUR_NAME_MAX) ||
	    !text_is_tame(ours))
		return T("the name is too long, or has a line break", "名称过长，或含有换行");
	strcpy(ret, ours);
	return NULL;
}

/* As the readers of cell.h; ret has SHEET_CELL_BYTES. */
static const char *read_text(struct old_export *x, enum field f, char *ret)
{
	const struct cell *c = cell_of(x, f);
	const char *why;

	strcpy(ret, f == FIELD_CARD_NO ? c->text : "");
	if (f == FIELD_CARD_NO)
		return cell_card(c);
	if (f <= FIELD_NAME)
		return read_name(x, f, cell_is_empty(c) ? "" : c->text, ret);
	if (f == FIELD_PHONE)
		return cell_is_empty(c) || member_phone_parse(c->text, ret) == 0 ?
			       NULL :
			       T("this is no whole phone number. Correct it, or empty the cell",
				 "不是完整的电话号码，请改正或清空");
	why = cell_date(c, x->sheet.is_1904, ret);
	if (f != FIELD_BIRTHDAY && strcmp(ret, "1970-01-02") < 0)
		ret[0] = '\0'; /* so databases write "none" */
	return why;
}

static void read_amounts(struct old_export *x, struct old_card *c)
{
	const struct mapping *m = &x->mapping;
	int scale = m->is_in_fen ? 1 : 100;
	size_t n_before = x->n_problems;
	int64_t balance;

	check(x, FIELD_BALANCE, cell_amount(cell_of(x, FIELD_BALANCE), scale, &balance));
	check(x, FIELD_PRINCIPAL, cell_amount(cell_of(x, FIELD_PRINCIPAL), scale, &c->principal));
	check(x, FIELD_BONUS, cell_amount(cell_of(x, FIELD_BONUS), scale, &c->bonus));
	check(x, FIELD_POINTS, cell_amount(cell_of(x, FIELD_POINTS), 1, &c->points));
	if (m->columns[FIELD_BALANCE] < 0 || x->n_problems > n_before)
		return;
	if (m->columns[FIELD_BONUS] < 0)
		c->bonus = m->columns[FIELD_PRINCIPAL] < 0 ? balance * m->bonus_percent / 100 :
							     balance - c->principal;
	if (m->columns[FIELD_PRINCIPAL] < 0)
		c->principal = balance - c->bonus;
	if (c->principal < 0 || c->bonus < 0 || c->principal + c->bonus != balance)
		check(x, FIELD_BALANCE,
		      T("the balance is not principal plus bonus", "余额不等于本金加赠送金"));
}

/* A status that we do not know may mean "lost" too. */
static bool is_stopped(struct old_export *x)
{
	const struct cell *c = cell_of(x, FIELD_STATUS);

	return !cell_is_empty(c) &&
	       !cell_word(
		       mapping_name(&x->mapping, FIELD_STATUS, c->text),
		       "active|normal|valid|enabled|ok|正常|有效|可用|启用|已启用|激活|已激活|使用中");
}

static void read_card(struct old_export *x)
{
	const struct cell *password = cell_of(x, FIELD_PASSWORD);
	struct old_card card = { .line = x->sheet.line }, *kept;
	char texts[N_TEXT_FIELDS * SHEET_CELL_BYTES];
	size_t len = 0, n_before = x->n_problems;

	for (enum field f = 0; f < N_TEXT_FIELDS; f++) {
		check(x, f, read_text(x, f, texts + len));
		len += strlen(texts + len) + 1;
	}
	read_amounts(x, &card);
	card.is_stopped = is_stopped(x);
	card.had_password = !cell_is_empty(password) &&
			    !cell_word(password->text, "0|n|no|false|否|没有|未设置|未启用");
	if (x->n_problems > n_before)
		return;
	if (x->n_cards == x->capacity) {
		x->capacity = 2 * x->capacity + 1024;
		x->cards = reallocarray(x->cards, x->capacity, sizeof(*x->cards));
	}
	kept = malloc(sizeof(*kept) + len);
	if (x->cards == NULL || kept == NULL)
		abort();
	*kept = card;
	memcpy(kept->texts, texts, len);
	x->cards[x->n_cards++] = kept;
}

static bool is_total(const struct old_export *x)
{
	return cell_word(x->sheet.cells[0].text, "合计|合计：|总计|总计：|total") &&
	       (x->mapping.columns[FIELD_CARD_NO] == 0 || cell_is_empty(cell_of(x, FIELD_CARD_NO)));
}

static bool on_row(struct sheet *s)
{
	struct old_export *x = s->ctx;

	if (x->n_rows++ < x->mapping.n_title_rows || is_total(x))
		return true;
	if (x->n_cards == EXPORT_MAX_CARDS)
		sheet_fail(s, T("it has more than 4,000,000 cards. Export one file for each store",
				"卡数超过 400 万，请按门店分别导出"));
	else if (s->is_csv && s->n_cells != json_array_size(x->mapping.headings))
		check(x, N_FIELDS,
		      T("the row has more or fewer cells than there are headings. A comma needs "
			"quotation marks, as in \"1,234.50\"",
			"该行的列数与表头不一致。含逗号的内容须加引号，如 \"1,234.50\""));
	else
		read_card(x);
	return true;
}

/* ---- all rows together ---- */

/* By the field's text, unless that is NULL, and then by line. */
static int compare(const void *left, const void *right, void *field)
{
	const struct old_card *a = *(struct old_card *const *)left,
			      *b = *(struct old_card *const *)right;
	const enum field *f = field;
	int r = f != NULL ? strcmp(old_card_text(a, *f), old_card_text(b, *f)) : 0;

	return r != 0 ? r : (a->line > b->line) - (a->line < b->line);
}

static void find_twice(struct old_export *x, enum field f)
{
	qsort_r(x->cards, x->n_cards, sizeof(*x->cards), compare, &f);
	for (size_t i = 1; i < x->n_cards; i++) {
		const struct old_card *a = x->cards[i - 1], *b = x->cards[i];
		char why[96];

		if (old_card_text(a, f)[0] == '\0' ||
		    strcmp(old_card_text(a, f), old_card_text(b, f)) != 0)
			continue;
		snprintf(why, sizeof(why),
			 T("the same card is in line %u. Keep one row",
			   "与第 %u 行是同一张卡，请只保留一行"),
			 a->line);
		if (f == FIELD_CARD_NO)
			export_refuse(x, b->line, f, why);
		else if (json_array_size(x->duplicates) < EXPORT_MAX_LISTED)
			(void)json_array_append_new(
				x->duplicates, json_pack("{s:I, s:I}", "line", (json_int_t)b->line,
							 "same_phone_as", (json_int_t)a->line));
	}
}

/* Once Excel has rounded card numbers, they may have been turned into text again. */
static void find_rounded(struct old_export *x)
{
	uint32_t n = 0, line = 0;

	for (size_t i = x->n_cards; i-- > 0;) {
		const char *number = old_card_text(x->cards[i], FIELD_CARD_NO);

		if (cell_digits(number) <= EXCEL_DIGITS)
			continue;
		if (strpbrk(number + EXCEL_DIGITS, "123456789") != NULL)
			return;
		line = x->cards[i]->line;
		n++;
	}
	if (n >= ROUNDED_CARDS)
		export_refuse(x, line, FIELD_CARD_NO, cell_rounded());
}

bool export_read(struct old_export *x, FILE *f)
{
	json_t *fault;

	x->problems = json_array();
	x->duplicates = json_array();
	if (!mapping_fit(&x->mapping, &x->sheet, f, x->stores))
		return false;
	fault = mapping_fault(&x->mapping);
	if (fault != NULL) {
		export_refuse(x, x->mapping.heading_line, N_FIELDS, json_string_value(fault));
		json_decref(fault);
		return true;
	}
	x->sheet.on_row = on_row;
	x->sheet.ctx = x;
	if (!sheet_read(&x->sheet, f))
		return false;
	if (x->n_cards > 0) {
		find_rounded(x);
		find_twice(x, FIELD_CARD_NO);
		find_twice(x, FIELD_PHONE);
		qsort_r(x->cards, x->n_cards, sizeof(*x->cards), compare, NULL);
	} else if (x->n_problems == 0) {
		export_refuse(x, x->mapping.heading_line, N_FIELDS,
			      T("there is no card below the headings", "表头下面没有任何卡"));
	}
	return true;
}

void export_finish(struct old_export *x)
{
	for (size_t i = 0; i < x->n_cards; i++)
		free(x->cards[i]);
	free(x->cards);
	json_decref(x->stores);
	json_decref(x->problems);
	json_decref(x->duplicates);
	mapping_finish(&x->mapping);
}

/* ---- a card ---- */

const char *old_card_text(const struct old_card *c, enum field f)
{
	const char *text = c->texts;

	for (enum field i = 0; i < f; i++)
		text += strlen(text) + 1;
	return text;
}

json_t *old_card_json(const struct old_card *c)
{
	json_t *member = json_object();
	json_t *row = json_pack("{s:I, s:I, s:I, s:b}", "principal", (json_int_t)c->principal,
				"bonus", (json_int_t)c->bonus, "points", (json_int_t)c->points,
				"had_password", c->had_password);

	for (enum field f = 0; f < N_TEXT_FIELDS; f++) {
		const char *text = old_card_text(c, f);

		if (text[0] != '\0')
			(void)json_object_set_new(f >= FIELD_NAME && f <= FIELD_BIRTHDAY ? member :
											   row,
						  field_name(f), json_string(text));
	}
	if (json_object_size(member) > 0)
		(void)json_object_set(row, "member", member);
	json_decref(member);
	return row;
}
