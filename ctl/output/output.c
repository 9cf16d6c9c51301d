#include "ctl/output/output.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "ctl/client.h"
#include "ctl/output/table.h"
#include "ctl/text.h"

json_t *output_items(const json_t *data)
{
	json_t *items = json_object_get(data, "items");

	if (json_is_array(data))
		return (json_t *)(uintptr_t)data;
	if (!json_is_array(items))
		items = json_object_get(data, "accounts");
	return json_is_array(items) ? items : NULL;
}

int output_terminal_width(void)
{
	struct winsize size;

	if (!isatty(STDOUT_FILENO) || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0)
		return 0;
	return size.ws_col;
}

static int print_list(const struct ctl *ctl, const json_t *items)
{
	struct table t;
	size_t n_left_out;
	int width = output_terminal_width();
	int r = table_init(&t, items, ctl->format == FORMAT_TABLE);

	if (r == 0 && ctl->format == FORMAT_CSV)
		table_print_csv(&t, stdout);
	else if (r == 0 && t.n_rows == 0)
		say(T("nothing found", "没有记录"));
	else if (r == 0) {
		n_left_out = table_print(&t, stdout, width > 0 ? width : ctl->width, ctl->color);
		if (n_left_out > 0)
			say(T("columns that do not fit the screen: %zu; -o xlsx or -o json has all",
			      "终端宽度不足，省略了 %zu 列，可用 -o xlsx 或 -o json 导出全部"),
			    n_left_out);
	}
	table_finish(&t);
	return r;
}

static bool is_list_of_objects(const json_t *v)
{
	return json_is_array(v) && json_is_object(json_array_get(v, 0));
}

static bool is_empty(const json_t *v)
{
	return json_is_array(v) && json_array_size(v) == 0;
}

/* Lists within an object become tables of their own below it. */
static int print_object_for_humans(const struct ctl *ctl, json_t *object)
{
	json_t *flat = json_copy(object), *v, *only = NULL;
	const char *key;
	struct table t;
	void *next;
	int r = ERR_FULL;

	memset(&t, 0, sizeof(t));
	json_object_foreach_safe(flat, next, key, v) if (is_list_of_objects(v) || is_empty(v))
		json_object_del(flat, key);
	only = json_pack("[O]", flat);
	if (only != NULL)
		r = table_init(&t, only, true);
	if (r == 0)
		table_print_upright(&t, stdout, ctl->color);
	table_finish(&t);
	json_object_foreach(object, key, v)
	{
		if (r != 0 || !is_list_of_objects(v))
			continue;
		putchar('\n');
		text_put(stdout, output_heading(key), TEXT_WHOLE);
		putchar('\n');
		r = print_list(ctl, v);
	}
	json_decref(only);
	json_decref(flat);
	return r;
}

static int print_object_as_csv(const struct ctl *ctl, json_t *object)
{
	json_t *only = json_pack("[O]", object);
	int r = only != NULL ? print_list(ctl, only) : ERR_FULL;

	json_decref(only);
	return r;
}

/* Write JSON, and escape DEL and C1, which jansson does not do. They only occur in strings. */
static int put_json(const char *text, size_t len, void *data)
{
	const unsigned char *c = (const unsigned char *)text;

	(void)data;
	for (size_t i = 0; i < len; i++) {
		if (c[i] == 0xc2 && i + 1 < len && c[i + 1] < 0xa0)
			printf("\\u%04x", c[++i]);
		else if (c[i] == 0x7f)
			fputs("\\u007f", stdout);
		else
			putchar(c[i]);
	}
	return 0;
}

static int print_json(const json_t *data)
{
	if (json_dump_callback(data, put_json, NULL,
			       JSON_INDENT(2) | JSON_ENCODE_ANY | JSON_REAL_PRECISION(12)) != 0)
		return ERR_IO;
	return putchar('\n') == EOF ? ERR_IO : 0;
}

int output_json(const json_t *data)
{
	return output_end(print_json(data));
}

int output_print(const struct ctl *ctl, const json_t *data)
{
	json_t *items = output_items(data);
	json_t *object = (json_t *)(uintptr_t)data; /* jansson only changes its reference count */
	bool shows_time = items == NULL && json_object_get(data, "as_of") != NULL;
	char as_of[LOCAL_TIME_BYTES];
	int r;

	if (!shows_time && client_as_of(as_of))
		say(T("these figures are as of %s", "数据截至 %s"), as_of);
	if (ctl->format == FORMAT_JSON)
		r = print_json(items != NULL ? items : data);
	else if (ctl->format == FORMAT_XLSX)
		r = output_xlsx(items != NULL ? items : data, ctl->totals);
	else if (items != NULL)
		r = print_list(ctl, items);
	else if (ctl->format == FORMAT_CSV)
		r = print_object_as_csv(ctl, object);
	else
		r = print_object_for_humans(ctl, object);
	return output_end(r);
}

int output_end(int r)
{
	if (r == 0 && fflush(stdout) == 0 && !ferror(stdout))
		return EXIT_OK;
	return say_failed(T("cannot write the result: %s", "无法输出结果：%s"), strerror(errno));
}
