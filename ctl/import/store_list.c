#include "ctl/import/store_list.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/io/formats/sheet.h"
#include "common/io/xalloc.h"
#include "ctl/text.h"

enum column {
	COLUMN_STORE,
	COLUMN_REGION,
	COLUMN_CUTOFF,
};

/* console/src/stores/store-list.js has the same columns. */
static const struct {
	const char *en, *zh;
} columns[] = {
	[COLUMN_STORE] = { "store", "门店编号" },
	[COLUMN_REGION] = { "region", "区域" },
	[COLUMN_CUTOFF] = { "cutoff", "营业日开始时间" },
	{ "entity", "法人主体" },
	{ "name", "店名" },
	{ "name_en", "英文店名" },
	{ "phone", "电话" },
	{ "time_zone", "时区" },
	{ "manager", "店长" },
	{ "manager_staff", "店长工号" },
};
#define N_COLUMNS (sizeof(columns) / sizeof(columns[0]))

struct reader {
	struct sheet sheet;
	int position[N_COLUMNS]; /* of each column in the file, or -1 */
	size_t n_headings; /* 0: they are not read yet */
	json_t *stores;
	json_t *lines; /* of the stores so far, by code */
	char why[2 * SHEET_CELL_BYTES]; /* "": no mistake */
	uint32_t line; /* of the mistake */
};

static bool refuse(struct reader *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

static bool refuse(struct reader *r, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(r->why, sizeof(r->why), fmt, ap);
	va_end(ap);
	r->line = r->sheet.line;
	return false;
}

static bool read_headings(struct reader *r)
{
	for (size_t i = 0; i < r->sheet.n_cells; i++) {
		const char *text = r->sheet.cells[i].text;
		size_t c = 0;

		while (c < N_COLUMNS && strcasecmp(text, columns[c].en) != 0 &&
		       strcmp(text, columns[c].zh) != 0)
			c++;
		if (text[0] == '\0')
			continue;
		if (c == N_COLUMNS || r->position[c] >= 0)
			return refuse(r,
				      T("the column '%s' is unknown, or there twice; see --help",
					"无法识别“%s”列，或该列重复；列名见 --help"),
				      text);
		r->position[c] = (int)i;
		r->n_headings++;
	}
	return true;
}

/* NULL: the text is no value of that column. */
static json_t *read_value(size_t column, const char *text)
{
	unsigned a, b;
	int end = 0;

	if (column == COLUMN_REGION)
		return sscanf(text, "%4u%n", &a, &end) == 1 && text[end] == '\0' && text[0] != '-' ?
			       json_integer(a) :
			       NULL;
	if (column != COLUMN_CUTOFF)
		return json_string(text);
	if (sscanf(text, "%2u:%2u%n", &a, &b, &end) != 2 || a > 23 || b > 59 ||
	    (text[end] != '\0' && strcmp(text + end, ":00") != 0))
		return NULL;
	return json_integer(60 * a + b);
}

static bool read_store(struct reader *r, json_t *store)
{
	const char *code = sheet_cell(&r->sheet, r->position[COLUMN_STORE])->text;
	const json_t *earlier = json_object_get(r->lines, code);
	size_t n_unread = 0;

	for (size_t i = 0; i < r->sheet.n_cells; i++)
		n_unread += r->sheet.cells[i].text[0] != '\0';
	for (size_t c = 0; c < N_COLUMNS; c++) {
		const struct cell *cell = sheet_cell(&r->sheet, r->position[c]);
		const char *name = T(columns[c].en, columns[c].zh);

		if (cell->text[0] == '\0' && c <= COLUMN_REGION)
			return refuse(r, T("'%s' is missing", "缺少“%s”"), name);
		if (cell->text[0] == '\0')
			continue;
		n_unread--;
		if (cell->is_cut ||
		    json_object_set_new(store, c == COLUMN_CUTOFF ? "cutoff_min" : columns[c].en,
					read_value(c, cell->text)) != 0)
			return refuse(r, T("'%s' cannot be '%s'", "“%s”不能是“%s”"), name,
				      cell->text);
	}
	if (n_unread > 0)
		return refuse(r, T("a value has no heading; put a name with a comma in quotes",
				   "有一项内容没有对应的列名；含逗号的名称请加引号"));
	if (earlier != NULL)
		return refuse(r, T("store %s is in line %lld too", "门店 %s 与第 %lld 行重复"),
			      code, (long long)json_integer_value(earlier));
	(void)json_object_set_new(r->lines, code, json_integer(r->sheet.line));
	return true;
}

static bool on_row(struct sheet *s)
{
	struct reader *r = s->ctx;
	json_t *store;

	if (r->n_headings == 0)
		return read_headings(r);
	store = json_object();
	return json_array_append_new(r->stores, store) == 0 && read_store(r, store);
}

int store_list_read(const char *path, json_t **ret)
{
	FILE *f = fopen(path, "rb");
	struct reader *r;
	int status = EXIT_OK;

	if (f == NULL)
		return say_refused(path, 0, strerror(errno));
	r = xcalloc(1, sizeof(*r));
	r->sheet.on_row = on_row;
	r->sheet.ctx = r;
	r->stores = json_array();
	r->lines = json_object();
	for (size_t c = 0; c < N_COLUMNS; c++)
		r->position[c] = -1;
	if (!sheet_read(&r->sheet, f) && r->why[0] == '\0')
		status = say_refused(path, r->sheet.line, r->sheet.why);
	else if (r->why[0] != '\0')
		status = say_refused(path, r->line, r->why);
	else if (json_array_size(r->stores) == 0)
		status = say_refused(path, 0, T("it lists no store", "文件中没有门店"));
	else
		*ret = json_incref(r->stores);
	json_decref(r->stores);
	json_decref(r->lines);
	free(r);
	fclose(f);
	return status;
}
