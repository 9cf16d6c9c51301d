#include "ctl/input.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/catalog_sheet.h"
#include "common/io/xalloc.h"
#include "ctl/rule_text.h"
#include "ctl/text.h"

/* Read up to max + 1 bytes as a new string. NULL, and errno, on an error. */
static char *read_text(FILE *f, size_t max, size_t *ret_len)
{
	size_t cap = 64 * 1024, len = 0;
	char *text = malloc(cap + 1), *more;

	while (text != NULL) {
		len += fread(text + len, 1, (cap < max + 1 ? cap : max + 1) - len, f);
		if (ferror(f)) {
			free(text);
			return NULL;
		}
		if (len < cap || len > max)
			break;
		cap *= 2;
		more = realloc(text, cap + 1);
		if (more == NULL)
			free(text);
		text = more;
	}
	if (text != NULL)
		text[len] = '\0';
	*ret_len = len;
	return text;
}

char *input_read(const char *path, size_t max, size_t *ret_len)
{
	FILE *f = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	char *text = f != NULL ? read_text(f, max, ret_len) : NULL;

	if (text == NULL)
		say("%s: %s", path,
		    errno == ENOENT ? T(strerror(ENOENT), "没有这个文件") : strerror(errno));
	if (f != NULL && f != stdin)
		fclose(f);
	return text;
}

struct gathering {
	const char *path; /* of the rule file */
	const char *catalog; /* its name there, or NULL */
	struct rule_bytes *source; /* gets each list; or NULL */
};

static void say_each(const json_t *sentences)
{
	for (size_t i = 0; i < json_array_size(sentences); i++)
		say("%s", json_string_value(json_array_get(sentences, i)));
}

static char *read_catalog(const char *path, const char *name, size_t *ret_len, char *err)
{
	struct file_refusal refusal;
	json_t *read = catalog_sheet_read(path, name, NULL, &refusal);
	const json_t *catalog = json_object_get(read, "catalog");
	char *text = catalog != NULL ? xstrdup(json_string_value(catalog)) : NULL;

	say_each(json_object_get(read, "notes"));
	say_each(json_object_get(read, "mistakes"));
	if (text != NULL)
		*ret_len = strlen(text);
	else if (read != NULL)
		snprintf(err, RULES_ERROR_BYTES, "%.100s: %s", name,
			 T("correct the mistakes above", "请改正以上错误"));
	else if (refusal.line > 0)
		snprintf(err, RULES_ERROR_BYTES, "%.100s, line %u: %.400s", name, refusal.line,
			 refusal.why);
	else
		snprintf(err, RULES_ERROR_BYTES, "%.100s: %.400s", name, refusal.why);
	json_decref(read);
	return text;
}

static char *read_price_list(const char *path, const char *name, size_t *ret_len, char *err)
{
	FILE *f = fopen(path, "re");
	char *text = f != NULL ? read_text(f, RULE_LIST_MAX_BYTES, ret_len) : NULL;

	if (text == NULL)
		snprintf(err, RULES_ERROR_BYTES, "%s: %s", name, strerror(errno));
	if (f != NULL)
		fclose(f);
	return text != NULL && *ret_len <= RULE_LIST_MAX_BYTES ? sheet_to_utf8(text, ret_len) :
								 text;
}

/* A rule_list_reader. Stores get its result, so they need no converter. */
static char *read_list(void *data, const char *name, size_t *ret_len, char *err)
{
	const struct gathering *g = data;
	const char *slash = strrchr(g->path, '/');
	char path[4096], *text = NULL;
	int r;

	if (snprintf(path, sizeof(path), "%.*s%s", slash != NULL ? (int)(slash - g->path) + 1 : 0,
		     g->path, name) >= (int)sizeof(path))
		snprintf(err, RULES_ERROR_BYTES, "%s: %s", name, strerror(ENAMETOOLONG));
	else if (g->catalog != NULL && strcmp(name, g->catalog) == 0)
		text = read_catalog(path, name, ret_len, err);
	else
		text = read_price_list(path, name, ret_len, err);
	if (text == NULL)
		return NULL;
	if (*ret_len > RULE_LIST_MAX_BYTES)
		snprintf(err, RULES_ERROR_BYTES, "%s: a price list has at most %d MiB", name,
			 RULE_LIST_MAX_BYTES >> 20);
	else if (g->source != NULL &&
		 (r = rule_source_add_list(g->source, name, text, *ret_len)) < 0)
		snprintf(err, RULES_ERROR_BYTES, "%s: %s", name,
			 r == ERR_INVALID ? "is no text in UTF-8" :
					    "all files together have at most 64 MiB");
	else
		return text;
	free(text);
	return NULL;
}

/* `source` may be NULL. Returns NULL after an error message. */
static struct rule_file *read_rules(const char *path, const char *text, size_t len,
				    struct rule_bytes *source)
{
	char err[RULES_ERROR_BYTES] = "out of memory", words[RULE_TEXT_BYTES];
	json_t *root = json_loads(text + strcspn(text, "{"), 0, NULL); /* after a byte order mark */
	struct gathering g = { path, rule_file_catalog_name(root), source };
	struct rule_file *file = NULL;

	if ((source != NULL && rule_bytes_add(source, text, len) < 0) ||
	    rule_file_read(text, len, read_list, &g, &file, err) < 0)
		say(T("%s: %s", "%s：%s"), path, rule_text(err, words));
	else if (file->has_unused_member_prices)
		say(T("%s: no rule uses the catalog's member prices; add this to \"prices\": "
		      "{\"id\": \"members\", \"name\": \"Member price\", \"list\": \"%s\"}",
		      "%s：商品目录中的会员价尚未启用，请在 \"prices\" 中加入："
		      "{\"id\": \"members\", \"name\": \"会员价\", \"list\": \"%s\"}"),
		    path, g.catalog);
	json_decref(root);
	return file;
}

struct rule_file *input_rules(const char *path, char **ret_text, size_t *ret_len)
{
	char *text = input_read(path, RULE_FILE_MAX_BYTES, ret_len);
	struct rule_file *file = text != NULL ? read_rules(path, text, *ret_len, NULL) : NULL;

	if (file != NULL)
		*ret_text = text;
	else
		free(text);
	return file;
}

struct rule_file *input_rule_source(const char *path, struct rule_bytes *source)
{
	size_t len;
	char *text = input_read(path, RULE_FILE_MAX_BYTES, &len);
	struct rule_file *file = text != NULL ? read_rules(path, text, len, source) : NULL;

	free(text);
	return file;
}

json_t *input_read_line(const char *path)
{
	size_t len;
	char *text = input_read(path, 1 << 16, &len);
	json_t *line;

	if (text == NULL)
		return NULL;
	while (len > 0 && strchr(" \t\r\n", text[len - 1]) != NULL)
		len--;
	for (char *c = text; (c = strpbrk(c, "\t\r\n")) != NULL;)
		*c = ' ';
	line = json_stringn(text, len);
	free(text);
	return line != NULL ? line : json_null();
}
