/* Finds the line and column of a value in JSON text, which jansson forgets; see rule_file.h. */
#include <stdlib.h>
#include <string.h>

#include "common/io/rules/rule_file.h"

struct scan {
	const char *at, *end;
};

static void skip_blanks(struct scan *s)
{
	while (s->at < s->end && memchr(" \t\r\n,:", *s->at, 6) != NULL)
		s->at++;
}

static void skip_string(struct scan *s)
{
	for (s->at++; s->at < s->end && *s->at != '"'; s->at++)
		if (*s->at == '\\')
			s->at++;
	s->at++;
}

static void skip_value(struct scan *s)
{
	int depth = 0;

	do {
		skip_blanks(s);
		if (s->at >= s->end)
			return;
		if (*s->at == '"') {
			skip_string(s);
			continue;
		}
		if (*s->at == '{' || *s->at == '[')
			depth++;
		else if (*s->at == '}' || *s->at == ']')
			depth--;
		else /* a number or a word */
			while (s->at + 1 < s->end && memchr(" \t\r\n,]}", s->at[1], 7) == NULL)
				s->at++;
		s->at++;
	} while (depth > 0);
}

/* Enter the item of an array. Returns the rest of the path, or NULL. */
static const char *enter_item(struct scan *s, const char *path)
{
	char *rest;
	unsigned long n = strtoul(path + 1, &rest, 10);

	if (*s->at != '[' || *rest != ']')
		return NULL;
	for (s->at++; n > 0 && s->at < s->end; n--)
		skip_value(s);
	skip_blanks(s);
	return rest + (rest[1] == '.' ? 2 : 1);
}

/* Enter the member of an object that the path begins with. *ret_key: where its name stands. */
static const char *enter_member(struct scan *s, const char *path, const char **ret_key)
{
	if (*s->at != '{')
		return NULL;
	s->at++;
	while (skip_blanks(s), s->at < s->end && *s->at == '"') {
		const char *key = s->at;
		size_t n;

		skip_string(s);
		n = (size_t)(s->at - key) - 2;
		if (strncmp(path, key + 1, n) == 0 && strchr(".[", path[n]) != NULL) {
			*ret_key = key;
			skip_blanks(s);
			return path + n + (path[n] == '.');
		}
		skip_value(s);
	}
	return NULL;
}

bool json_position(const char *text, size_t len, const char *path, int *ret_line, int *ret_column)
{
	struct scan s = { text, text + len };
	const char *found = NULL, *line = text;

	skip_blanks(&s);
	while (path != NULL && *path != '\0' && s.at < s.end) {
		if (*path == '[') {
			path = enter_item(&s, path);
			found = path != NULL && s.at < s.end ? s.at : found;
		} else {
			path = enter_member(&s, path, &found);
		}
	}
	if (found == NULL)
		return false;
	*ret_line = *ret_column = 1;
	for (const char *c = text; c < found; c++) {
		if (*c == '\n') {
			++*ret_line;
			line = c + 1;
		}
	}
	for (; line < found; line++)
		*ret_column += ((unsigned char)*line & 0xc0) != 0x80; /* characters, not bytes */
	return true;
}
