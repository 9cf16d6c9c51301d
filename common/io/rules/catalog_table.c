#include "common/io/rules/catalog_table.h"

#include <ctype.h>
#include <stdio.h>

#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/rules/price_list.h"
#include "common/io/xalloc.h"

#define NO_ROWS "sku,name,category,price_yuan\n"
#define BYTE_ORDER_MARK "\ufeff"
#define HEAD 0 /* the line with the headings */

/* The lines are a ring that begins at HEAD, so that an import can place thousands of rows. */
struct line {
	char *text; /* owned; without its end */
	size_t previous, next;
	bool is_put;
};

struct catalog_table {
	struct line *lines; /* owned; a removed line stays here, outside the ring */
	size_t n, cap;
	json_t *headings; /* in lower case; "" for a column without one */
	json_t *rows; /* {key_of(): index of its line} */
	const char *line_end;
};

/* The cells of a line as an array of texts, without the blanks around them. */
static json_t *split(const char *text)
{
	char *copy = xstrdup(text), *rest = copy;
	json_t *cells = xcheck(json_array());

	while (rest != NULL) {
		const char *cell = price_list_take_field(&rest);
		size_t len;

		cell += strspn(cell, " \t");
		for (len = strlen(cell); len > 0 && strchr(" \t", cell[len - 1]) != NULL; len--)
			;
		(void)json_array_append_new(cells, xcheck(json_stringn_nocheck(cell, len)));
	}
	free(copy);
	return cells;
}

/* The line's cells by their headings, with its name. */
static json_t *read_line(const struct catalog_table *t, size_t i)
{
	json_t *cells = split(t->lines[i].text), *row = xcheck(json_object());

	for (size_t k = 0; k < json_array_size(t->headings); k++) {
		json_t *cell = json_array_get(cells, k);

		if (json_string_length(cell) > 0)
			(void)json_object_set_nocheck(
				row, json_string_value(json_array_get(t->headings, k)), cell);
	}
	json_decref(cells);
	return row;
}

/* For free(). No cell has a line break, so two names never have one key. */
static char *key_of(const json_t *name)
{
	const char *sku = json_text(name, "sku"), *stores = json_text(name, "stores");
	char *key = xmalloc(strlen(sku) + strlen(stores) + 2);

	strcpy(stpcpy(stpcpy(key, sku), "\n"), stores);
	return key;
}

/* HEAD: there is no such row. */
static size_t find(const struct catalog_table *t, const json_t *name)
{
	char *key = key_of(name);
	json_int_t i = json_integer_value(json_object_get(t->rows, key));

	free(key);
	return (size_t)i;
}

/* With HEAD, the name no longer has a row. */
static void set_index(struct catalog_table *t, const json_t *name, size_t i)
{
	char *key = key_of(name);

	if (i == HEAD)
		(void)json_object_del(t->rows, key);
	else if (json_object_set_new_nocheck(t->rows, key, json_integer((json_int_t)i)) != 0)
		abort();
	free(key);
}

static void link_after(struct catalog_table *t, size_t i, size_t previous)
{
	t->lines[i].previous = previous;
	t->lines[i].next = t->lines[previous].next;
	t->lines[t->lines[i].next].previous = t->lines[previous].next = i;
}

static void unlink_line(struct catalog_table *t, size_t i)
{
	t->lines[t->lines[i].previous].next = t->lines[i].next;
	t->lines[t->lines[i].next].previous = t->lines[i].previous;
}

/* Takes text. Returns the line's index. */
static size_t append(struct catalog_table *t, char *text)
{
	if (t->n == t->cap)
		t->lines = xreallocarray(t->lines, t->cap = 2 * t->cap + 64, sizeof(*t->lines));
	t->lines[t->n] = (struct line){ .text = text };
	if (t->n != HEAD)
		link_after(t, t->n, t->lines[HEAD].previous);
	return t->n++;
}

static void read_headings(struct catalog_table *t)
{
	const char *text = t->lines[HEAD].text;
	size_t mark = strlen(BYTE_ORDER_MARK);
	char *lower = xstrdup(text + (strncmp(text, BYTE_ORDER_MARK, mark) == 0 ? mark : 0));

	for (char *c = lower; *c != '\0'; c++)
		*c = (char)tolower((unsigned char)*c);
	json_decref(t->headings);
	t->headings = split(lower);
	free(lower);
}

struct catalog_table *catalog_table_create(const char *text, size_t len)
{
	char *all = xcheck(text != NULL ? strndup(text, len) : strdup(NO_ROWS));
	struct catalog_table *t = xcalloc(1, sizeof(*t));

	t->rows = xcheck(json_object());
	t->line_end = strstr(all, "\r\n") != NULL ? "\r\n" : "\n";
	for (const char *at = all; t->n == 0 || *at != '\0';) {
		size_t n = strcspn(at, "\r\n"), i = append(t, xcheck(strndup(at, n)));
		json_t *row = i != HEAD ? read_line(t, i) : NULL;

		if (i == HEAD)
			read_headings(t);
		else if (json_object_size(row) > 0)
			set_index(t, row, i);
		json_decref(row);
		at += n + (at[n] != '\0') + (at[n] == '\r' && at[n + 1] == '\n');
	}
	free(all);
	return t;
}

void catalog_table_destroy(struct catalog_table *t)
{
	if (t == NULL)
		return;
	for (size_t i = 0; i < t->n; i++)
		free(t->lines[i].text);
	json_decref(t->headings);
	json_decref(t->rows);
	free(t->lines);
	free(t);
}

/* Returns whether the row has changed. */
static bool settle(json_t *row, int32_t today)
{
	json_t *next = json_object_get(row, "next_price_yuan");
	int32_t day;

	if (next == NULL || date_parse(json_text(row, "next_from"), &day) < 0 || day > today)
		return false;
	(void)json_object_set(row, "price_yuan", next);
	(void)json_object_del(row, "next_price_yuan");
	(void)json_object_del(row, "next_from");
	return true;
}

json_t *catalog_table_get(const struct catalog_table *t, const json_t *name, int32_t today)
{
	size_t i = find(t, name);
	json_t *row = i != HEAD ? read_line(t, i) : NULL;

	if (!t->lines[i].is_put)
		(void)settle(row, today);
	(void)json_object_del(row, "sku");
	(void)json_object_del(row, "stores");
	return row;
}

static void add_heading(struct catalog_table *t, const char *heading)
{
	char *text = t->lines[HEAD].text;

	for (size_t k = 0; k < json_array_size(t->headings); k++) {
		if (strcmp(json_string_value(json_array_get(t->headings, k)), heading) == 0)
			return;
	}
	t->lines[HEAD].text = text = xrealloc(text, strlen(text) + strlen(heading) + 2);
	strcat(strcat(text, ","), heading);
	read_headings(t);
}

static void write_cell(FILE *f, const char *text)
{
	bool is_quoted = strpbrk(text, ",\"") != NULL;

	fputs(is_quoted ? "\"" : "", f);
	for (; *text != '\0'; text++) {
		fputc(*text, f);
		if (*text == '"')
			fputc('"', f);
	}
	fputs(is_quoted ? "\"" : "", f);
}

/* `row` is as read_line() returns it. */
static void write_line(struct catalog_table *t, size_t i, json_t *row)
{
	const char *heading;
	json_t *cell;
	size_t len;
	FILE *f;

	json_object_foreach(row, heading, cell)
	{
		add_heading(t, heading);
	}
	free(t->lines[i].text);
	f = xcheck(open_memstream(&t->lines[i].text, &len));
	for (size_t k = 0; k < json_array_size(t->headings); k++) {
		fputs(k > 0 ? "," : "", f);
		write_cell(f, json_text(row, json_string_value(json_array_get(t->headings, k))));
	}
	if (fclose(f) != 0)
		abort();
}

void catalog_table_put(struct catalog_table *t, const json_t *name, const json_t *cells)
{
	json_t *row = json_deep_copy(cells);
	size_t i = find(t, name);

	if (cells == NULL) {
		if (i != HEAD)
			unlink_line(t, i);
		set_index(t, name, HEAD);
		return;
	}
	if (i == HEAD) {
		i = append(t, NULL);
		set_index(t, name, i);
	}
	(void)json_object_set(xcheck(row), "sku", json_object_get(name, "sku"));
	if (*json_text(name, "stores") != '\0')
		(void)json_object_set(row, "stores", json_object_get(name, "stores"));
	write_line(t, i, row);
	t->lines[i].is_put = true;
	json_decref(row);
}

bool catalog_table_move(struct catalog_table *t, const json_t *name, const json_t *after)
{
	size_t i = find(t, name), previous = json_is_null(after) ? HEAD : find(t, after);

	if ((previous == HEAD && !json_is_null(after)) || previous == i ||
	    t->lines[i].previous == previous)
		return false;
	unlink_line(t, i);
	link_after(t, i, previous);
	return true;
}

void catalog_table_settle(struct catalog_table *t, int32_t today)
{
	for (size_t i = t->lines[HEAD].next; i != HEAD; i = t->lines[i].next) {
		json_t *row = read_line(t, i);

		if (settle(row, today))
			write_line(t, i, row);
		json_decref(row);
	}
}

char *catalog_table_text(const struct catalog_table *t)
{
	size_t i = HEAD, len;
	char *text;
	FILE *f;

	if (json_object_size(t->rows) == 0)
		return NULL;
	f = xcheck(open_memstream(&text, &len));
	do {
		fputs(t->lines[i].text, f);
		fputs(t->line_end, f);
		i = t->lines[i].next;
	} while (i != HEAD);
	if (fclose(f) != 0)
		abort();
	return text;
}
