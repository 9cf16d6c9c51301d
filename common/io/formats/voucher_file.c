#include "common/io/formats/voucher_file.h"

#include <iconv.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/csv.h"
#include "common/io/formats/text.h"
#include "common/io/formats/xlsx.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"

#define CELL_BYTES 1024

/* A file in the making. */
struct export
{
	struct voucher_map map;
	int64_t first; /* the number of the first voucher */
	FILE *to;
	size_t n_rows;
	char **cells; /* owned, row by row; amounts are yuan */
};

/* ---- cells ---- */

bool voucher_file_check(const struct voucher_map *m, const json_t *lines,
			struct file_refusal *ret_refusal)
{
	char lacking[CELL_BYTES] = "", name[64];
	const json_t *line;
	size_t i, len = 0;

	json_array_foreach(lines, i, line)
	{
		if (voucher_map_account(m, line) != NULL)
			continue;
		snprintf(name, sizeof(name), T("\"%.40s\"", "“%.40s”"),
			 json_text(line, "book_account"));
		if (strstr(lacking, name) == NULL && len + 2 * sizeof(name) < sizeof(lacking))
			len += (size_t)snprintf(lacking + len, sizeof(lacking) - len, "%s%s",
						len > 0 ? T(" and no code for ", "、") : "", name);
	}
	return len == 0 || figures_refuse(ret_refusal, 0,
					  T("the mapping has no code for %s under \"accounts\"",
					    "映射文件的 accounts 中缺少%s的科目代码"),
					  lacking);
}

static long long number_of(const json_t *line, const char *name)
{
	return json_integer_value(json_object_get(line, name));
}

static char *cell_of(const struct export *x, const struct voucher_column *c, const json_t *line)
{
	bool is_of_entity = strcmp(json_text(line, "book_account"), "settlement") == 0;
	const char *text = "";
	char made[CELL_BYTES];

	switch (c->field) {
	case VOUCHER_DATE:
		text = json_text(line, "posting_day");
		break;
	case VOUCHER_NUMBER:
		snprintf(made, sizeof(made), "%lld", x->first - 1 + number_of(line, "voucher"));
		return strdup(made);
	case VOUCHER_SUMMARY:
		snprintf(made, sizeof(made), "%s %s", json_text(line, "origin"), x->map.summary);
		return strdup(made);
	case VOUCHER_ACCOUNT:
		text = voucher_map_account(&x->map, line);
		break;
	case VOUCHER_LINE:
		snprintf(made, sizeof(made), "%lld", number_of(line, "voucher_line"));
		return strdup(made);
	case VOUCHER_DEBIT:
		return strdup(text_yuan(number_of(line, "debit"), made));
	case VOUCHER_CREDIT:
		return strdup(text_yuan(number_of(line, "credit"), made));
	case VOUCHER_STORE:
	case VOUCHER_ENTITY:
		if (is_of_entity == (c->field == VOUCHER_ENTITY))
			text = voucher_map_party(&x->map, json_text(line, "party"));
		break;
	case VOUCHER_TEXT:
		text = c->text != NULL ? c->text : "";
		break;
	}
	return strdup(text);
}

static void fill(struct export *x, const json_t *lines)
{
	size_t n = x->map.n_columns;

	x->n_rows = json_array_size(lines);
	x->cells = xcalloc(x->n_rows * n + 1, sizeof(*x->cells));
	for (size_t i = 0; i < x->n_rows * n; i++)
		x->cells[i] =
			xcheck(cell_of(x, &x->map.columns[i % n], json_array_get(lines, i / n)));
}

static bool is_amount(enum voucher_field f)
{
	return f == VOUCHER_DEBIT || f == VOUCHER_CREDIT;
}

/* ---- files ---- */

/* An accounting program would import a row of sums as a voucher line, so the file has none. */
static int write_xlsx(const struct export *x)
{
	struct xlsx_column columns[VOUCHER_COLUMNS_MAX];
	struct xlsx *file;
	int r = xlsx_create(NULL, &file), closed;

	if (r < 0)
		return r;
	for (size_t i = 0; i < x->map.n_columns; i++) {
		enum voucher_field f = x->map.columns[i].field;

		columns[i] =
			(struct xlsx_column){ .style = is_amount(f) ? XLSX_MONEY :
						       f == VOUCHER_NUMBER || f == VOUCHER_LINE ?
								      XLSX_NUMBER :
								      XLSX_TEXT };
		snprintf(columns[i].heading, sizeof(columns[i].heading), "%s",
			 x->map.columns[i].heading);
	}
	r = xlsx_add(file, &(struct xlsx_table){ x->map.title != NULL ? x->map.title : "Sheet1",
						 x->map.n_columns, x->n_rows, columns, x->cells });
	closed = xlsx_close(file, r == 0 ? x->to : NULL);
	return r < 0 ? r : closed;
}

/* These programs know no quotes, so a comma or a quote in a text becomes a blank. */
static void put_cell(FILE *f, enum voucher_field field, char *cell)
{
	if (is_amount(field)) {
		fputs(cell, f);
		return;
	}
	for (char *c = cell; (c = strpbrk(c, ",\"\r\n")) != NULL;)
		*c = ' ';
	csv_put(f, cell);
}

/* GB18030 has the bytes of GBK, and also the rare characters that GBK lacks. */
static int write_gbk(char *text, size_t len, FILE *f)
{
	size_t cap = 2 * len + 1, left = cap;
	char *bytes = malloc(cap), *at = bytes;
	iconv_t to = iconv_open("GB18030", "UTF-8");
	bool is_ok = bytes != NULL && to != (iconv_t)-1 &&
		     iconv(to, &text, &len, &at, &left) != (size_t)-1 &&
		     fwrite(bytes, 1, cap - left, f) == cap - left;

	if (to != (iconv_t)-1)
		iconv_close(to);
	free(bytes);
	return is_ok ? 0 : ERR_IO;
}

static int write_text(const struct export *x)
{
	size_t n = x->map.n_columns, len = 0;
	char *text = NULL;
	FILE *f = open_memstream(&text, &len);
	int r;

	if (f == NULL)
		return ERR_IO;
	if (x->map.title != NULL)
		fprintf(f, "%s\r\n", x->map.title);
	for (size_t i = 0; i < x->n_rows * n; i++) {
		put_cell(f, x->map.columns[i % n].field, x->cells[i]);
		fputs(i % n == n - 1 ? "\r\n" : ",", f);
	}
	r = fclose(f) != 0 ? ERR_IO : 0;
	if (r == 0 && x->map.is_gbk)
		r = write_gbk(text, len, x->to);
	else if (r == 0 && fwrite(text, 1, len, x->to) != len)
		r = ERR_IO;
	free(text);
	return r;
}

int voucher_file_write(const struct voucher_map *map, int64_t first, const json_t *lines, FILE *to)
{
	struct export x = { .map = *map, .first = first, .to = to };
	int r;

	fill(&x, lines);
	r = map->is_xlsx ? write_xlsx(&x) : write_text(&x);
	for (size_t i = 0; i < x.n_rows * map->n_columns; i++)
		free(x.cells[i]);
	free(x.cells);
	return r;
}
