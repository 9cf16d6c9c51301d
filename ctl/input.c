#include "ctl/input.h"

#include <errno.h>
#include <iconv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

/* Excel in China saves CSV as GB18030. Takes text, and returns it in UTF-8, or unchanged if it is in neither
 * encoding. Stores get the result, so they need no converter. */
static char *to_utf8(char *text, size_t *len)
{
	json_t *valid = json_stringn(text, *len);
	size_t left = *len, space = 2 * *len;
	char *from = text, *converted, *to;
	iconv_t code;

	json_decref(valid);
	if (valid != NULL || strncmp(text, "\ufeff", 3) == 0 ||
	    (code = iconv_open("UTF-8", "GB18030")) == (iconv_t)-1)
		return text;
	to = converted = malloc(space + 1);
	if (converted != NULL && iconv(code, &from, &left, &to, &space) != (size_t)-1) {
		*to = '\0';
		*len = (size_t)(to - converted);
		free(text);
		text = converted;
	} else {
		free(converted);
	}
	iconv_close(code);
	return text;
}

/* A rule_list_reader; data is the rule file's path. */
static char *read_list(void *data, const char *name, size_t *ret_len, char *err)
{
	const char *path = data, *slash = strrchr(path, '/');
	char list[4096];
	char *text = NULL;
	FILE *f;

	errno = ENAMETOOLONG;
	f = NULL;
	if (snprintf(list, sizeof(list), "%.*s%s", slash != NULL ? (int)(slash - path) + 1 : 0,
		     path, name) < (int)sizeof(list))
		f = fopen(list, "re");
	if (f != NULL)
		text = read_text(f, RULE_LIST_MAX_BYTES, ret_len);
	if (text == NULL)
		snprintf(err, RULES_ERROR_BYTES, "%s: %s", name, strerror(errno));
	if (f != NULL)
		fclose(f);
	if (text != NULL && *ret_len <= RULE_LIST_MAX_BYTES)
		text = to_utf8(text, ret_len);
	if (text != NULL && *ret_len > RULE_LIST_MAX_BYTES) {
		snprintf(err, RULES_ERROR_BYTES, "%s: a price list has at most %d MiB", name,
			 RULE_LIST_MAX_BYTES >> 20);
		free(text);
		text = NULL;
	}
	return text;
}

struct rule_file *input_rules(const char *path, char **ret_text, size_t *ret_len)
{
	char err[RULES_ERROR_BYTES], words[RULE_TEXT_BYTES];
	struct rule_file *file = NULL;
	char *text = input_read(path, RULE_FILE_MAX_BYTES, ret_len);

	if (text == NULL)
		return NULL;
	if (rule_file_read(text, *ret_len, read_list, (void *)(uintptr_t)path, &file, err) < 0) {
		say(T("%s: %s", "%s：%s"), path, rule_text(err, words));
		free(text);
		return NULL;
	}
	*ret_text = text;
	return file;
}

struct gathering {
	const char *path;
	struct rule_bytes *source;
};

/* A rule_list_reader that also adds the list to a source. */
static char *gather_list(void *data, const char *name, size_t *ret_len, char *err)
{
	struct gathering *g = data;
	char *text = read_list((void *)(uintptr_t)g->path, name, ret_len, err);
	int r = text != NULL ? rule_source_add_list(g->source, name, text, *ret_len) : 0;

	if (r == 0)
		return text;
	snprintf(err, RULES_ERROR_BYTES, "%s: %s", name,
		 r == ERR_INVALID ? "is no text in UTF-8" :
				    "all files together have at most 64 MiB");
	free(text);
	return NULL;
}

struct rule_file *input_rule_source(const char *path, struct rule_bytes *source)
{
	char err[RULES_ERROR_BYTES] = "out of memory", words[RULE_TEXT_BYTES];
	struct gathering g = { path, source };
	struct rule_file *file = NULL;
	size_t len;
	char *text = input_read(path, RULE_FILE_MAX_BYTES, &len);

	if (text != NULL && (rule_bytes_add(source, text, len) < 0 ||
			     rule_file_read(text, len, gather_list, &g, &file, err) < 0))
		say(T("%s: %s", "%s：%s"), path, rule_text(err, words));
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
