#include "ctl/output/table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/csv.h"
#include "common/io/local_time.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define COLUMNS_MAX 64
#define FIELD_BYTES 128
#define LEAST_WIDTH 14
#define BOLD "\033[1m"
#define PLAIN "\033[0m"

/* Whether a field is a short list of names, or of codes that have words. */
static bool has_codes(const char *field)
{
	static const char *const fields[] = {
		"rights",        "channels",    "campaign.channels", "campaign.expiring",
		"segment.stage", "other_tiers", "refund.actions"
	};

	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++)
		if (strcmp(fields[i], field) == 0)
			return true;
	return false;
}

/* Names, such as an employee's rights, with commas between them; a new string, or NULL. */
static char *names_text(const char *field, const json_t *names)
{
	char text[OUTPUT_VALUE_BYTES] = "", word[OUTPUT_VALUE_BYTES];
	size_t len = 0;

	for (size_t i = 0; json_is_string(json_array_get(names, i)) && len < sizeof(text); i++) {
		const char *name = json_string_value(json_array_get(names, i));

		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s%s",
					i > 0 ? T(",", "、") : "", output_value(field, name, word));
	}
	return strdup(text);
}

/* Text of one value of the object, a new string; NULL when memory ran out. */
static char *cell_text(const json_t *object, const char *field, const json_t *v, bool for_humans)
{
	char time[LOCAL_TIME_BYTES], yuan[TEXT_YUAN_BYTES], words[OUTPUT_VALUE_BYTES];

	if (for_humans && json_is_integer(v) && output_is_money(field, object))
		return strdup(text_yuan(json_integer_value(v), yuan));
	if (for_humans && json_is_string(v) && local_time_format(json_string_value(v), time))
		return strdup(time);
	if (for_humans && json_is_string(v))
		return strdup(output_value(field, json_string_value(v), words));
	if (json_is_string(v))
		return strdup(json_string_value(v));
	if (for_humans && json_is_boolean(v) && text_lang() == LANG_ZH)
		return strdup(json_is_true(v) ? "是" : "否");
	if (for_humans && json_is_array(v) && has_codes(field))
		return names_text(field, v);
	if (json_is_null(v))
		return strdup("");
	return json_dumps(v, JSON_COMPACT | JSON_ENCODE_ANY | JSON_REAL_PRECISION(12));
}

static size_t find_column(const struct table *t, const char *field)
{
	size_t i;

	for (i = 0; i < t->n_columns; i++)
		if (strcmp(t->fields[i], field) == 0)
			break;
	return i;
}

/* Insert a column according to its rank. Rows are filled afterwards. */
static bool add_column(struct table *t, const char *field)
{
	size_t at = t->n_columns;
	char *copy;

	if (find_column(t, field) < t->n_columns || t->n_columns == COLUMNS_MAX)
		return true;
	copy = strdup(field);
	if (copy == NULL)
		return false;
	while (at > 0 && output_rank(t->fields[at - 1]) > output_rank(field)) {
		t->fields[at] = t->fields[at - 1];
		at--;
	}
	t->fields[at] = copy;
	t->n_columns++;
	return true;
}

/* A field such as `rule_name` has a text in both languages. Returns the user's, or else the value itself. */
static json_t *in_language(const char *key, json_t *v)
{
	const char *ending = strrchr(key, '_');
	json_t *text = json_object_get(v, T("en", "zh"));

	return ending != NULL && strcmp(ending, "_name") == 0 && text != NULL ? text : v;
}

/* Visit the flat fields of an object, one level of nesting folded into "outer.inner". */
static bool for_each_field(struct table *t, json_t *object, size_t row,
			   bool (*visit)(struct table *, const char *, const json_t *, size_t))
{
	const char *key, *inner_key;
	json_t *v, *inner;
	char field[FIELD_BYTES];

	json_object_foreach(object, key, v)
	{
		v = in_language(key, v);
		if (!json_is_object(v) || json_object_size(v) == 0) {
			if (!visit(t, key, v, row))
				return false;
			continue;
		}
		json_object_foreach(v, inner_key, inner)
		{
			snprintf(field, sizeof(field), "%s.%s", key, inner_key);
			if (!visit(t, field, in_language(inner_key, inner), row))
				return false;
		}
	}
	return true;
}

static bool visit_column(struct table *t, const char *field, const json_t *v, size_t row)
{
	(void)row;
	if (t->for_humans && json_is_array(v) && json_array_size(v) == 0)
		return true;
	return add_column(t, field);
}

static bool visit_cell(struct table *t, const char *field, const json_t *v, size_t row)
{
	size_t column = find_column(t, field);
	char **cell;

	if (column == t->n_columns)
		return true;
	cell = &t->cells[row * t->n_columns + column];
	free(*cell);
	*cell = cell_text(json_array_get(t->items, row), field, v, t->for_humans);
	if (!json_is_number(v) && !json_is_null(v))
		t->is_number[column] = false;
	return *cell != NULL;
}

int table_init(struct table *t, const json_t *items, bool for_humans)
{
	memset(t, 0, sizeof(*t));
	t->items = items;
	t->for_humans = for_humans;
	t->fields = calloc(COLUMNS_MAX, sizeof(*t->fields));
	t->is_number = calloc(COLUMNS_MAX, sizeof(*t->is_number));
	if (t->fields == NULL || t->is_number == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < COLUMNS_MAX; i++)
		t->is_number[i] = true;
	for (size_t i = 0; i < json_array_size(items); i++)
		if (!for_each_field(t, json_array_get(items, i), i, visit_column))
			return ERR_FULL;
	t->cells = calloc(json_array_size(items) * t->n_columns + 1, sizeof(*t->cells));
	if (t->cells == NULL)
		return ERR_FULL;
	t->n_rows = json_array_size(items);
	for (size_t i = 0; i < t->n_rows; i++)
		if (!for_each_field(t, json_array_get(items, i), i, visit_cell))
			return ERR_FULL;
	return 0;
}

void table_finish(struct table *t)
{
	for (size_t i = 0; t->cells != NULL && i < t->n_rows * t->n_columns; i++)
		free(t->cells[i]);
	for (size_t i = 0; t->fields != NULL && i < t->n_columns; i++)
		free(t->fields[i]);
	free(t->cells);
	free(t->fields);
	free(t->is_number);
}

static const char *text_of(const char *cell)
{
	return cell != NULL ? cell : "-";
}

/* Print s in `width` columns, cut where it is wider; the last cell of a line gets no blanks. */
static void print_cell(FILE *f, const char *s, int width, bool right, bool last)
{
	int taken = text_width(s), bytes = (int)strlen(s);
	bool cut = taken > width;

	if (cut) {
		bytes = text_fit(s, width - 1, &taken);
		taken++;
	}
	if (right && !cut)
		fprintf(f, "%*s", width - taken, "");
	text_put(f, s, bytes);
	fputs(cut ? "…" : "", f);
	if (!last)
		fprintf(f, "%*s", (right && !cut ? 0 : width - taken) + 2, "");
}

/* How a table is laid out on a line. */
struct layout {
	int widths[COLUMNS_MAX]; /* 0: left out */
	int least[COLUMNS_MAX]; /* what a column may be narrowed to */
	size_t last, n_left_out;
};

static bool is_date(const char *s)
{
	return s != NULL && strlen(s) >= 10 && strspn(s, "0123456789") == 4 && s[4] == '-' &&
	       s[7] == '-';
}

/* Natural and least widths: numbers and times are never cut. */
static void measure(const struct table *t, struct layout *ret)
{
	for (size_t c = 0; c < t->n_columns; c++) {
		bool is_fixed = t->is_number[c];
		int widest = text_width(output_heading(t->fields[c]));

		for (size_t r = 0; r < t->n_rows; r++) {
			const char *cell = t->cells[r * t->n_columns + c];
			int w = text_width(text_of(cell));

			widest = w > widest ? w : widest;
			is_fixed = is_fixed || is_date(cell);
		}
		ret->widths[c] = widest;
		ret->least[c] = is_fixed || widest < LEAST_WIDTH ? widest : LEAST_WIDTH;
	}
}

static int line_width(const struct table *t, const struct layout *l, const int *widths)
{
	int total = -2;

	for (size_t c = 0; c < t->n_columns; c++)
		total += l->widths[c] > 0 ? widths[c] + 2 : 0;
	return total;
}

/* Leave out the most dispensable column, the last of several equals. False: only one is left. */
static bool drop_column(const struct table *t, struct layout *l)
{
	size_t which = t->n_columns;

	if (l->n_left_out + 1 >= t->n_columns)
		return false;
	for (size_t c = 0; c < t->n_columns; c++)
		if (l->widths[c] > 0 &&
		    (which == t->n_columns ||
		     output_dispensable(t->fields[c]) >= output_dispensable(t->fields[which])))
			which = c;
	l->widths[which] = 0;
	l->n_left_out++;
	return true;
}

/* Leave out columns, then narrow the widest, until a line fits. */
static void fit(const struct table *t, int width, struct layout *l)
{
	while (width > 0 && line_width(t, l, l->least) > width && drop_column(t, l))
		;
	while (width > 0 && line_width(t, l, l->widths) > width) {
		size_t widest = t->n_columns;

		for (size_t c = 0; c < t->n_columns; c++)
			if (l->widths[c] > l->least[c] &&
			    (widest == t->n_columns || l->widths[c] > l->widths[widest]))
				widest = c;
		if (widest == t->n_columns)
			break;
		l->widths[widest]--;
	}
	for (size_t c = 0; c < t->n_columns; c++)
		if (l->widths[c] > 0)
			l->last = c;
}

size_t table_print(const struct table *t, FILE *f, int width, bool color)
{
	struct layout l = { .n_left_out = 0 };

	measure(t, &l);
	fit(t, width, &l);
	fputs(color ? BOLD : "", f);
	for (size_t c = 0; c < t->n_columns; c++)
		if (l.widths[c] > 0)
			print_cell(f, output_heading(t->fields[c]), l.widths[c], t->is_number[c],
				   c == l.last);
	fputs(color ? PLAIN "\n" : "\n", f);
	for (size_t r = 0; r < t->n_rows; r++) {
		for (size_t c = 0; c < t->n_columns; c++)
			if (l.widths[c] > 0)
				print_cell(f, text_of(t->cells[r * t->n_columns + c]), l.widths[c],
					   t->is_number[c], c == l.last);
		fputc('\n', f);
	}
	return l.n_left_out;
}

void table_print_upright(const struct table *t, FILE *f, bool color)
{
	int widest = 0;

	for (size_t c = 0; c < t->n_columns; c++)
		if (text_width(output_heading(t->fields[c])) > widest)
			widest = text_width(output_heading(t->fields[c]));
	for (size_t c = 0; c < t->n_columns; c++) {
		const char *heading = output_heading(t->fields[c]);

		fputs(color ? BOLD : "", f);
		text_put(f, heading, TEXT_WHOLE);
		fprintf(f, "%s%*s", color ? PLAIN : "", widest - text_width(heading) + 2, "");
		text_put(f, text_of(t->cells[c]), TEXT_WHOLE);
		fputc('\n', f);
	}
}

void table_print_csv(const struct table *t, FILE *f)
{
	for (size_t c = 0; c < t->n_columns; c++) {
		fputs(c > 0 ? "," : "", f);
		csv_put(f, t->fields[c]);
	}
	fputs(t->n_columns > 0 ? "\n" : "", f);
	for (size_t r = 0; r < t->n_rows; r++) {
		for (size_t c = 0; c < t->n_columns; c++) {
			fputs(c > 0 ? "," : "", f);
			if (t->cells[r * t->n_columns + c] != NULL)
				csv_put(f, t->cells[r * t->n_columns + c]);
		}
		fputc('\n', f);
	}
}
