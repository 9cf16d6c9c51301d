#include "common/io/formats/expense_list.h"

#include <string.h>
#include <strings.h>

#include "common/io/formats/cell.h"
#include "common/io/formats/text.h"
#include "common/io/words.h"

/* As in api/hq/. */
#define ROWS_MAX 10000
#define FEN_MAX INT64_C(100000000000)

struct reading {
	struct file_refusal *refusal;
	bool has_headings;
	int month, store, category, amount, budget; /* columns */
	json_t *rows;
};

static bool read_headings(struct reading *r, const struct sheet *s)
{
	r->has_headings = true;
	r->month = figures_column(s, "month|月份");
	r->store = figures_column(s, "store|门店");
	r->category = figures_column(s, "category|费用类别");
	r->amount = figures_column(s, "amount (yuan)|金额（元）|金额(元)");
	r->budget = figures_column(s, "budget (yuan)|预算（元）|预算(元)");
	/* A mistyped heading must not make its whole column count as empty. */
	return (r->month >= 0 && r->store >= 0 && r->category >= 0 && r->amount >= 0 &&
		r->budget >= 0) ||
	       figures_refuse(r->refusal, s->line,
			      T("the first row must have the headings Month, Store, Category, "
				"Amount (yuan) and Budget (yuan)",
				"第一行必须有表头：月份、门店、费用类别、金额（元）、预算（元）"));
}

/* Write the month of a cell as 2026-12. Excel turns that text into a day, and saves it as Dec-26 or
 * 2026年12月. False: it is no month. */
static bool read_month(const struct cell *c, bool is_1904, char ret[DATE_TEXT_BYTES])
{
	static const char names[] = "jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec";
	const char *t = c->text, *p = t + 4;
	char name[4];
	int32_t day;

	snprintf(name, sizeof(name), "%.3s", t);
	ret[0] = '\0';
	if (cell_word(name, names) > 0 && t[3] == '-' && cell_digits(p) == 2) {
		snprintf(ret, DATE_TEXT_BYTES, "20%.2s-%02u", p,
			 (unsigned)cell_word(name, names) % 13);
	} else if (strspn(t, "0123456789") == 4 && cell_skip(&p, "-|/|年")) {
		int n = (int)strspn(p, "0123456789");

		if ((n == 1 || n == 2) && (p[n] == '\0' || strcmp(p + n, "月") == 0))
			snprintf(ret, DATE_TEXT_BYTES, "%.4s-%s%.*s", t, n == 1 ? "0" : "",
				 n == 1 ? 1 : 2, p);
	}
	if (ret[0] == '\0' && cell_date(c, is_1904, ret) != NULL)
		return false;
	ret[strlen("2026-12")] = '\0';
	return ret[0] == '2' && month_parse(ret, &day) == 0;
}

/* The code of the category with this code or name, or NULL. */
static const char *category_of(const char *text)
{
	for (const struct word *w = words_table; w < words_table + words_count; w++) {
		if (strcmp(w->kind, "expense_category") == 0 &&
		    (strcmp(w->code, text) == 0 || strcmp(w->zh, text) == 0 ||
		     strcasecmp(w->en, text) == 0))
			return w->code;
	}
	return NULL;
}

/* Set a field of the row, unless its cell is empty. False: it is no amount from `least` on. */
static bool read_fen(const struct cell *c, int64_t least, json_t *row, const char *field)
{
	int64_t fen;

	return c->text[0] == '\0' ||
	       (figures_read_money(c, false, &fen) && fen >= least && fen <= FEN_MAX &&
		json_object_set_new(row, field, json_integer(fen)) == 0);
}

/* Append the row. Returns what is wrong with it, or NULL. */
static const char *read_row(struct reading *r, const struct sheet *s)
{
	const struct cell *amount = sheet_cell(s, r->amount), *budget = sheet_cell(s, r->budget);
	const char *store = sheet_cell(s, r->store)->text;
	const char *category = category_of(sheet_cell(s, r->category)->text);
	char month[DATE_TEXT_BYTES];
	json_t *row;

	if ((amount->text[0] == '\0' && budget->text[0] == '\0') ||
	    cell_word(sheet_cell(s, 0)->text, "total|合计") != 0)
		return NULL;
	if (json_array_size(r->rows) == ROWS_MAX)
		return T("it has more than 10,000 rows; split it",
			 "超过 10,000 行，请拆成几个文件");
	if (!read_month(sheet_cell(s, r->month), s->is_1904, month))
		return T("write the month as 2026-12", "月份应形如 2026-12");
	if (category == NULL)
		return T("there is no such category; the template lists them",
			 "没有这个费用类别，可用的类别见模板");
	row = json_pack("{s:I, s:s, s:s, s:s}", "line", (json_int_t)s->line, "period", month,
			"store", store, "expense_category", category);
	if (json_array_append_new(r->rows, row) != 0 || store[0] == '\0' ||
	    strpbrk(store, "\t\r\n") != NULL)
		return T("write the store's code or name, or HQ",
			 "请填写门店编号或名称，或填“总部”");
	if (!read_fen(amount, -FEN_MAX, row, "amount"))
		return T("the amount must be a number such as 12.50", "金额应形如 12.50");
	if (!read_fen(budget, 0, row, "budget_amount"))
		return T("the budget must be a number such as 12.50, and not negative",
			 "预算应形如 12.50，且不能为负数");
	return NULL;
}

static bool on_row(struct sheet *s)
{
	struct reading *r = s->ctx;
	const char *why;

	if (!r->has_headings)
		return read_headings(r, s);
	why = read_row(r, s);
	return why == NULL || figures_refuse(r->refusal, s->line, "%s", why);
}

json_t *expense_list_read(const char *path, struct file_refusal *ret_refusal)
{
	struct reading r = { .refusal = ret_refusal, .rows = json_array() };

	if (figures_read_sheet(path, on_row, &r, ret_refusal) &&
	    (json_array_size(r.rows) > 0 ||
	     figures_refuse(ret_refusal, 0,
			    T("no row has an amount or a budget", "没有一行填有金额或预算"))))
		return r.rows;
	json_decref(r.rows);
	return NULL;
}
