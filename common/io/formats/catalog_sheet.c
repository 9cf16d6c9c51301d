#include "common/io/formats/catalog_sheet.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/formats/catalog_columns.h"
#include "common/io/formats/cell.h"
#include "common/io/formats/text.h"
#include "common/io/formats/unpack.h"
#include "common/io/json_text.h"
#include "common/io/rules/catalog_file.h"
#include "common/io/rules/rule_source.h"
#include "common/io/rules/rule_words.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"

#define TITLE_MAX_LINES 30
#define EXCEL_MAX_LINES (1 << 20)
#define SKU_MAX_BYTES 64
#define SKU_HASH_BYTES 9 /* a dash and eight digits */
#define REQUIRED_KEYS "sku|name|category|price_yuan"
#define MERGED_KEYS "variant|more_barcodes|scale_code|weighed"
#define NOTE_MAX_NAMES 5
#define CHOSEN_RANK (-1) /* before any heading that is recognised */

struct reading {
	const char *name;
	const json_t *chosen;
	struct file_refusal *refusal;
	json_t *listed; /* as "columns" of the answer: of the headings, or else of the row that is most like them */
	size_t likeness; /* of that row */
	int n_columns; /* 0: the headings are not found yet */
	struct cell headings[SHEET_MAX_COLUMNS];
	const struct catalog_column *columns[SHEET_MAX_COLUMNS]; /* NULL: it is ignored */
	json_t *rows; /* each is {"line": number, key: text}, without its empty cells */
	json_t *mistakes, *notes;
	size_t n_mistakes;
};

static uint32_t line_of(const json_t *row)
{
	return (uint32_t)json_integer_value(json_object_get(row, "line"));
}

/* Takes value. */
static void put(json_t *object, const char *key, json_t *value)
{
	(void)json_object_set_new(object, key, value);
}

static bool is_option(const json_t *row)
{
	return *json_text(row, "option_for") != '\0' || *json_text(row, "option_group") != '\0';
}

static int column_of(const struct reading *r, const char *key)
{
	for (int i = 0; key != NULL && i < r->n_columns; i++) {
		if (r->columns[i] != NULL && strcmp(r->columns[i]->key, key) == 0)
			return i;
	}
	return -1;
}

/* `column` is -1 for the whole line. */
static void add_mistake(struct reading *r, uint32_t line, int column, const char *what)
{
	char where[2 * SHEET_CELL_BYTES] = "";
	json_t *text;

	if (r->n_mistakes++ >= CATALOG_SHEET_MAX_MISTAKES)
		return;
	if (column >= r->n_columns)
		snprintf(where, sizeof(where), T(", column %d", "第 %d 列"), column + 1);
	else if (column >= 0)
		snprintf(where, sizeof(where), T(", column %d (%s)", "第 %d 列（%s）"), column + 1,
			 r->headings[column].text);
	text = json_sprintf(T("%s, line %u%s: %s", "%s 第 %u 行%s：%s"), r->name, line, where,
			    what);
	if (text == NULL) /* `what` quotes a cell, and has cut it within a character */
		text = json_sprintf(T("%s, line %u%s: has a mistake", "%s 第 %u 行%s：内容有误"),
				    r->name, line, where);
	(void)json_array_append_new(r->mistakes, text);
}

/* Add a mistake in the words of the stores' reader. */
static void add_translated(struct reading *r, uint32_t line, int column, const char *english)
{
	char zh[RULE_TEXT_BYTES];

	add_mistake(r, line, column, text_lang() == LANG_ZH ? rule_words_zh(english, zh) : english);
}

/* A cell may have line breaks, and a terminal might obey other control characters. */
static struct cell one_line(const struct cell *c)
{
	struct cell copy = *c;

	for (char *p = copy.text; *p != '\0'; p++)
		memset(p, ' ', (size_t)text_control_length(p));
	return copy;
}

/* ---- headings ---- */

static void note_ignored(struct reading *r)
{
	char *text = NULL;
	size_t len = 0, n = 0;
	FILE *f = xcheck(open_memstream(&text, &len));

	fprintf(f, T("%s: these columns are ignored: ", "%s：已忽略这些列："), r->name);
	for (int i = 0; i < r->n_columns; i++) {
		if (r->columns[i] == NULL && r->headings[i].text[0] != '\0')
			fprintf(f, "%s%s", n++ > 0 ? T(", ", "、") : "", r->headings[i].text);
	}
	if (fclose(f) == 0 && n > 0)
		(void)json_array_append_new(r->notes, json_string(text));
	free(text);
}

/* Keep the best column for each key. Of two equal ones, such as the prices of two stores, the owner must choose. */
static void choose_columns(struct reading *r, uint32_t line, const int *ranks)
{
	for (int i = 0; i < r->n_columns; i++) {
		int first = r->columns[i] != NULL ? column_of(r, r->columns[i]->key) : i;

		if (first == i)
			continue;
		if (ranks[i] == ranks[first])
			add_mistake(r, line, i,
				    T("another column has the same meaning; delete one of them",
				      "列名重复或含义相同，请删除其中一列"));
		r->columns[ranks[i] < ranks[first] ? first : i] = NULL;
	}
	for (int i = 0; i < r->n_columns; i++) {
		int unit = cell_unit(r->headings[i].text);

		if (r->columns[i] != NULL && strstr(r->columns[i]->key, "_yuan") != NULL &&
		    unit != 0 && unit != 100)
			add_mistake(r, line, i, T("amounts must be in yuan", "金额须以元为单位"));
	}
}

/* The user's choice for a heading, or NULL. */
static const json_t *choice_for(const struct reading *r, const char *heading)
{
	const json_t *choice;
	size_t i;

	json_array_foreach(r->chosen, i, choice)
	{
		if (strcmp(json_text(choice, "heading"), heading) == 0)
			return choice;
	}
	return NULL;
}

static const struct catalog_column *find_column(const struct reading *r, const char *heading,
						int *ret_rank)
{
	const json_t *choice = choice_for(r, heading);

	*ret_rank = CHOSEN_RANK;
	return choice != NULL ? catalog_column_of(json_text(choice, "key")) :
				catalog_column_find(heading, ret_rank);
}

/* Of several such headings, the user must choose one. */
static void guess_price(struct reading *r)
{
	int found = -1, n = 0;

	for (int i = 0; i < r->n_columns; i++) {
		const char *heading = r->headings[i].text;

		if (r->columns[i] == NULL && choice_for(r, heading) == NULL &&
		    catalog_column_is_like_price(heading)) {
			found = i;
			n++;
		}
	}
	if (n != 1)
		return;
	r->columns[found] = catalog_column_of("price_yuan");
	(void)json_array_append_new(
		r->notes,
		json_sprintf(T("%s: the column %s is read as the price", "%s：已把“%s”列当作售价"),
			     r->name, r->headings[found].text));
}

/* Keep this row's columns for the user, if they are the headings, or more like them than those of the rows above. */
static void list_columns(struct reading *r, bool are_headings)
{
	json_t *listed = xcheck(json_array());
	size_t likeness = 0;

	for (int i = 0; i < r->n_columns; i++) {
		if (r->headings[i].text[0] == '\0')
			continue;
		likeness += r->columns[i] != NULL;
		(void)json_array_append_new(
			listed, json_pack("{s:s, s:s*}", "heading", r->headings[i].text, "key",
					  r->columns[i] != NULL ? r->columns[i]->key : NULL));
	}
	if (are_headings ||
	    (json_array_size(listed) > 1 && (r->listed == NULL || likeness > r->likeness))) {
		json_decref(r->listed);
		r->listed = json_incref(listed);
		r->likeness = likeness;
	}
	json_decref(listed);
}

/* The headings are the first row that has a name and a price. Rows above it are titles. */
static void read_headings(struct reading *r, const struct sheet *s)
{
	int ranks[SHEET_MAX_COLUMNS] = { 0 };

	r->n_columns = (int)s->n_cells;
	for (int i = 0; i < r->n_columns; i++) {
		r->headings[i] = one_line(&s->cells[i]);
		r->columns[i] = find_column(r, r->headings[i].text, &ranks[i]);
	}
	if (column_of(r, "name") >= 0 && column_of(r, "price_yuan") < 0)
		guess_price(r);
	if (column_of(r, "name") < 0 || column_of(r, "price_yuan") < 0) {
		list_columns(r, false);
		r->n_columns = 0;
		return;
	}
	choose_columns(r, s->line, ranks);
	list_columns(r, true);
	note_ignored(r);
}

/* ---- rows ---- */

static bool is_footer(const struct sheet *s)
{
	const struct cell *first = s->cells;
	char plain[SHEET_CELL_BYTES];
	const char *p;

	while (first->text[0] == '\0')
		first++;
	p = cell_narrow(first->text, " ", plain);
	if (cell_skip(&p, "共"))
		return *p >= '0' && *p <= '9';
	return cell_skip(&p, "合计|总计|小计|导出时间|打印时间|制表人|填写说明|说明|备注|注") ?
		       strchr(":(0123456789", *p) != NULL :
		       cell_word(p, "total|total:") > 0;
}

/* A comma too many or too few would move another number into the price's column. */
static void check_length(struct reading *r, const struct sheet *s)
{
	int price = column_of(r, "price_yuan");

	if ((int)s->n_cells <= price)
		add_translated(r, s->line, price, "the line ends before this column");
	for (int i = r->n_columns; i < (int)s->n_cells; i++) {
		if (s->cells[i].text[0] != '\0')
			add_translated(r, s->line, i,
				       "has no heading; put a text with commas in quotes");
	}
}

/* Append one cell of a row to another. */
static void merge(json_t *row, const char *to, const char *from)
{
	if (*json_text(row, from) != '\0')
		put(row, to,
		    json_sprintf("%s%s%s", json_text(row, to),
				 *json_text(row, to) != '\0' ? " " : "", json_text(row, from)));
}

/* A heading such as 单价（元/斤） gives the unit of rows that have none. */
static void take_unit_of(struct reading *r, json_t *row, const char *key)
{
	char plain[SHEET_CELL_BYTES];
	const char *unit = NULL;

	if (*json_text(row, key) == '\0' || is_option(row))
		return;
	cell_narrow(r->headings[column_of(r, key)].text, " ", plain);
	if (cell_contains(plain, "/斤|每斤|/500g|/500克"))
		unit = "斤";
	else if (cell_contains(plain, "/kg|/公斤|/千克|每公斤|每千克"))
		unit = "kg";
	if (unit != NULL && *json_text(row, "unit") == '\0')
		put(row, "unit", json_string(unit));
	else if (unit != NULL && cell_word(json_text(row, "unit"), "kg|斤") &&
		 strcmp(json_text(row, "unit"), unit) != 0)
		add_mistake(r, line_of(row), column_of(r, key),
			    T("is for another unit of weight than the article's",
			      "重量单位与该商品的单位不一致"));
}

static void settle_unit(struct reading *r, json_t *row)
{
	take_unit_of(r, row, "price_yuan");
	take_unit_of(r, row, "member_price_yuan");
	take_unit_of(r, row, "cost_yuan");
	if (*json_text(row, "weighed") != '\0' && *json_text(row, "unit") == '\0') {
		put(row, "unit", json_string("kg"));
		put(row, "is_unit_assumed", json_string("yes"));
	}
	if (*json_text(row, "weighed") != '\0' && !cell_word(json_text(row, "unit"), "kg|斤"))
		add_mistake(r, line_of(row), column_of(r, "weighed"),
			    T("a weighed article needs the unit kg or 斤",
			      "称重商品的单位须为 kg 或斤"));
}

/* Menus merge these cells over the rows of a product's sizes. The file has them only in the first row. */
static void name_variant(json_t *row, const json_t *above)
{
	if (*json_text(row, "name") == '\0' && *json_text(row, "variant") != '\0') {
		put(row, "name", json_string(json_text(above, "product")));
		if (*json_text(row, "category") == '\0')
			put(row, "category", json_string(json_text(above, "category")));
	}
	put(row, "product", json_string(json_text(row, "name")));
	if (*json_text(row, "name") != '\0' &&
	    strstr(json_text(row, "name"), json_text(row, "variant")) == NULL)
		merge(row, "name", "variant");
}

static void read_row(struct reading *r, const struct sheet *s)
{
	json_t *row = xcheck(json_pack("{s:I}", "line", (json_int_t)s->line));
	const json_t *above = json_array_get(r->rows, json_array_size(r->rows) - 1);

	if (s->is_csv)
		check_length(r, s);
	for (int i = 0; i < r->n_columns; i++) {
		struct cell c;

		if (r->columns[i] == NULL)
			continue;
		c = one_line(sheet_cell(s, i));
		if (c.is_cut)
			add_mistake(r, s->line, i,
				    T("is too long; a cell has at most 255 bytes",
				      "过长，一个单元格最多 255 字节"));
		if (r->columns[i]->rewrite != NULL)
			r->columns[i]->rewrite(&c);
		if (c.text[0] != '\0')
			put(row, r->columns[i]->key, json_string(c.text));
	}
	if (json_object_size(row) > 1)
		(void)json_array_append(r->rows, row);
	name_variant(row, above);
	merge(row, "barcodes", "more_barcodes");
	merge(row, "barcodes", "scale_code");
	settle_unit(r, row);
	/* Exports repeat the price where members get nothing off. That would undo its next rise. */
	if (strtod(json_text(row, "member_price_yuan"), NULL) ==
	    strtod(json_text(row, "price_yuan"), NULL))
		(void)json_object_del(row, "member_price_yuan");
	json_decref(row);
}

static bool on_row(struct sheet *s)
{
	struct reading *r = s->ctx;

	if (r->n_columns == 0)
		read_headings(r, s);
	else if (!is_footer(s))
		read_row(r, s);
	if (json_array_size(r->rows) > CATALOG_MAX_ROWS || s->line > EXCEL_MAX_LINES)
		return figures_refuse(r->refusal, s->line,
				      T("a catalog has at most %d rows", "商品目录最多 %d 行"),
				      CATALOG_MAX_ROWS);
	return r->n_columns > 0 || s->line < TITLE_MAX_LINES;
}

/* The first barcode, or else the name. Unlike a row's number, these stay when the owner sorts the file. */
static json_t *default_sku(const json_t *row)
{
	char codes[SHEET_CELL_BYTES];
	const char *name = json_text(row, "name");
	uint8_t hash[RULE_HASH_BYTES];
	size_t n = 0;

	cell_narrow(json_text(row, "barcodes"), "", codes);
	while (codes[n] > ' ' && codes[n] <= '~' && strchr(",;|", codes[n]) == NULL)
		n++;
	if (n > 0)
		return json_stringn(codes, n);
	if (strlen(name) <= SKU_MAX_BYTES)
		return json_string(name);
	rule_hash(name, strlen(name), hash);
	return json_sprintf("%.*s-%02x%02x%02x%02x",
			    (int)utf8_cut(name, SKU_MAX_BYTES - SKU_HASH_BYTES), name, hash[0],
			    hash[1], hash[2], hash[3]);
}

/* The sizes of one product often share its code. Here each is an article, and needs its own. */
static void fill_skus(json_t *rows)
{
	json_t *is_shared = xcheck(json_object()), *row;
	size_t i;

	json_array_foreach(rows, i, row)
	{
		if (*json_text(row, "stores") == '\0')
			put(is_shared, json_text(row, "sku"),
			    json_boolean(json_object_get(is_shared, json_text(row, "sku")) !=
					 NULL));
	}
	json_array_foreach(rows, i, row)
	{
		if (*json_text(row, "sku") == '\0')
			put(row, "sku", default_sku(row));
		else if (json_is_true(json_object_get(is_shared, json_text(row, "sku"))))
			merge(row, "sku", "variant");
	}
	json_decref(is_shared);
}

/* Exports have a level also for drinks and services, where it is never above 0. */
static void mark_stocked(json_t *rows)
{
	json_t *kept = xcheck(json_object()), *row;
	size_t i;

	json_array_foreach(rows, i, row)
	{
		const char *count = json_text(row, "first_count");

		if (count[strspn(count, "0.")] != '\0')
			put(kept, json_text(row, "category"), json_true());
	}
	json_array_foreach(rows, i, row)
	{
		if (*json_text(row, "first_count") == '\0' || *json_text(row, "stocked") != '\0')
			continue;
		if (json_object_get(kept, json_text(row, "category")) != NULL)
			put(row, "stocked", json_string("yes"));
		else
			(void)json_object_del(row, "first_count");
	}
	json_decref(kept);
}

static const char *without_zeros(const char *code)
{
	return code + strspn(code, "0");
}

/* A label pads its article's code with zeros, so the PLU 12 could sell the article 00012. */
static void check_scale_codes(struct reading *r)
{
	json_t *by_code = xcheck(json_object()), *row;
	size_t i;

	json_array_foreach(r->rows, i, row)
	{
		if (*without_zeros(json_text(row, "scale_code")) != '\0')
			put(by_code, without_zeros(json_text(row, "scale_code")), json_incref(row));
	}
	json_array_foreach(r->rows, i, row)
	{
		const json_t *other =
			json_object_get(by_code, without_zeros(json_text(row, "sku")));

		if (other != NULL && strcmp(json_text(other, "sku"), json_text(row, "sku")) != 0)
			add_mistake(
				r, line_of(other), column_of(r, "scale_code"),
				T("is also another article's SKU; change it, "
				  "or delete this column if labels have the SKU",
				  "与另一种商品的编码相同。请修改；如果秤码上印的是商品编码，请删除此列"));
	}
	json_decref(by_code);
}

/* ---- the stores' format ---- */

static size_t count_filled(const json_t *rows, const char *key)
{
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(rows); i++)
		n += *json_text(json_array_get(rows, i), key) != '\0';
	return n;
}

static void add_key(const struct reading *r, json_t *keys, const char *key)
{
	if (cell_word(key, REQUIRED_KEYS) ||
	    (!cell_word(key, MERGED_KEYS) && count_filled(r->rows, key) > 0))
		put(keys, key, json_string(key));
}

/* The row of headings. It keeps the file's order, so that unchanged lines need not be sent again. */
static json_t *keys_of(const struct reading *r)
{
	static const char *const derived[] = { "sku", "category", "barcodes", "unit", "stocked" };
	json_t *keys = xcheck(json_object());

	for (int i = 0; i < r->n_columns; i++) {
		if (r->columns[i] != NULL)
			add_key(r, keys, r->columns[i]->key);
	}
	for (size_t i = 0; i < sizeof(derived) / sizeof(derived[0]); i++)
		add_key(r, keys, derived[i]);
	return keys;
}

/* Not by csv_put(), whose apostrophe would become a part of a name such as "+珍珠". */
static void write_line(FILE *f, json_t *keys, const json_t *row)
{
	for (void *at = json_object_iter(keys); at != NULL;) {
		const char *text = json_text(row, json_object_iter_key(at));
		const char *quote = strpbrk(text, ",\"") != NULL ? "\"" : "";

		fputs(quote, f);
		for (; *text != '\0'; text++) {
			if (*text == '"')
				fputc('"', f);
			fputc(*text, f);
		}
		at = json_object_iter_next(keys, at);
		fprintf(f, "%s%c", quote, at != NULL ? ',' : '\n');
	}
}

/* With `keeps_lines`, empty lines give each row the number that it has in the owner's file. */
static char *text_of(const struct reading *r, bool keeps_lines)
{
	json_t *keys = keys_of(r), *row;
	json_int_t line = 1;
	char *text = NULL;
	size_t len = 0, i;
	FILE *f = xcheck(open_memstream(&text, &len));

	write_line(f, keys, keys);
	json_array_foreach(r->rows, i, row)
	{
		while (keeps_lines && ++line < line_of(row))
			fputc('\n', f);
		write_line(f, keys, row);
	}
	json_decref(keys);
	return xcheck(fclose(f) == 0 ? text : NULL);
}

static void on_mistake(void *reading, int line, const char *key, const char *what)
{
	int column = column_of(reading, key);

	/* Without a column of SKUs, an empty one means an empty name, which has its own mistake. */
	if (column >= 0 || key == NULL || strcmp(key, "sku") != 0 ||
	    strcmp(what, "must not be empty") != 0)
		add_translated(reading, (uint32_t)line, column, what);
}

/* Count and name the articles, other than options, whose cell is one of `words`. */
static void note_articles(struct reading *r, const char *key, const char *words, const char *what)
{
	json_t *names = xcheck(json_string("")), *row;
	size_t n = 0, i;

	json_array_foreach(r->rows, i, row)
	{
		json_t *before = names;

		if (is_option(row) || !cell_word(json_text(row, key), words) ||
		    ++n > NOTE_MAX_NAMES)
			continue;
		names = xcheck(json_sprintf("%s%s%s", json_string_value(before),
					    n > 1 ? T(", ", "、") : "", json_text(row, "name")));
		json_decref(before);
	}
	if (n > 0)
		(void)json_array_append_new(
			r->notes, json_sprintf(T("%s: %s (%zu): %s%s", "%s：%s（%zu 种）：%s%s"),
					       r->name, what, n, json_string_value(names),
					       n > NOTE_MAX_NAMES ? "…" : ""));
	json_decref(names);
}

static void add_notes(struct reading *r)
{
	size_t n_counted = count_filled(r->rows, "first_count");

	note_articles(r, "price_yuan", "0|0.|0.0|0.00",
		      T("free of charge, unless you empty the price",
			"售价为 0，将免费出售；时价商品请把售价留空"));
	note_articles(r, "price_yuan", "|",
		      T("without a price, so the cashier enters it", "没有售价，由收银员输入金额"));
	note_articles(r, "unit", "g|克|两|500g|500克|lb|磅",
		      T("sold by the piece, since only kg and 斤 are weighed",
			"按件销售，单位为 kg 或斤才能称重"));
	note_articles(r, "is_unit_assumed", "yes",
		      T("weighed, but without a unit, so the prices of new ones are for 1 kg",
			"称重商品没有单位，新商品的售价按每公斤计"));
	if (count_filled(r->rows, "category") > 0)
		note_articles(r, "category", "|",
			      T("without a category; are cells merged?",
				"没有分类，请检查是否有合并单元格"));
	if (n_counted > 0)
		(void)json_array_append_new(
			r->notes,
			json_sprintf(
				T("%s: articles with a first count: %zu. The store that has these "
				  "goods records it at the counter, under Stock > Count",
				  "%s：%zu 种商品带有期初库存。发布后，请货品所在门店在收银端“库存 > 盘点”中确认"),
				r->name, n_counted));
	if (r->n_mistakes > CATALOG_SHEET_MAX_MISTAKES)
		(void)json_array_append_new(
			r->mistakes,
			json_sprintf(T("%s: further mistakes: %zu", "%s：另有 %zu 处错误"), r->name,
				     r->n_mistakes - CATALOG_SHEET_MAX_MISTAKES));
}

/* False: see r->refusal. *ret is set only if there is no mistake. */
static bool convert(struct reading *r, const char *path, char **ret)
{
	const char *no_headings =
		T("no row has the headings of a catalog; call one column Name, and one Price",
		  "找不到表头，至少要有“名称”和“售价”两列");
	char *text;
	int result;

	if (!figures_read_sheet(path, on_row, r, r->refusal))
		return false;
	if (r->n_columns == 0 && r->listed == NULL)
		return figures_refuse(r->refusal, 0, "%s", no_headings);
	if (r->n_columns == 0)
		return json_array_append_new(r->mistakes, json_sprintf(T("%s: %s", "%s：%s"),
								       r->name, no_headings)) == 0;
	if (json_array_size(r->rows) == 0)
		return figures_refuse(r->refusal, 0, T("has no articles", "没有商品"));
	fill_skus(r->rows);
	mark_stocked(r->rows);
	check_scale_codes(r);
	text = text_of(r, true);
	result = catalog_check(text, strlen(text), on_mistake, r);
	free(text);
	if (result < 0 && r->n_mistakes == 0)
		return figures_refuse(r->refusal, 0, T("out of memory", "内存不足"));
	add_notes(r);
	if (r->n_mistakes == 0)
		*ret = text_of(r, false);
	return true;
}

/* The file's text if stores can read it; else NULL. */
static char *read_unchanged(const char *path)
{
	const char *why;
	FILE *f = unpack_open(path, &why);
	char *text;
	size_t len;

	if (f == NULL)
		return NULL;
	text = xmalloc(RULE_LIST_MAX_BYTES + 2);
	rewind(f);
	len = fread(text, 1, RULE_LIST_MAX_BYTES + 1, f);
	text[len] = '\0';
	if (feof(f))
		text = sheet_to_utf8(text, &len);
	if (!feof(f) || catalog_check(text, len, NULL, NULL) < 0) {
		free(text);
		text = NULL;
	}
	fclose(f);
	return text;
}

static json_t *list_assumed_units(const json_t *rows)
{
	json_t *skus = xcheck(json_array()), *row;
	size_t i;

	json_array_foreach(rows, i, row)
	{
		if (*json_text(row, "is_unit_assumed") != '\0')
			(void)json_array_append(skus, json_object_get(row, "sku"));
	}
	return skus;
}

json_t *catalog_sheet_read(const char *path, const char *name, const json_t *chosen,
			   struct file_refusal *ret_refusal)
{
	struct reading *r = xcheck(calloc(1, sizeof(*r)));
	char *text = read_unchanged(path);
	json_t *answer = NULL;

	r->name = name;
	r->chosen = chosen;
	r->refusal = ret_refusal;
	r->rows = xcheck(json_array());
	r->mistakes = xcheck(json_array());
	r->notes = xcheck(json_array());
	if (text != NULL || convert(r, path, &text))
		answer = xcheck(json_pack("{s:s*, s:O, s:O, s:O*, s:o}", "catalog", text,
					  "mistakes", r->mistakes, "notes", r->notes, "columns",
					  r->listed, "assumed_units", list_assumed_units(r->rows)));
	json_decref(r->listed);
	json_decref(r->rows);
	json_decref(r->mistakes);
	json_decref(r->notes);
	free(r);
	free(text);
	return answer;
}
