#include "common/io/formats/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

/* The next character of s: its bytes and its columns. */
static int next_character(const char *s, int *ret_columns)
{
	mbstate_t state = { 0 };
	wchar_t wc;
	size_t n = mbrtowc(&wc, s, strlen(s), &state);
	int columns;

	if (n == (size_t)-1 || n == (size_t)-2 || n == 0) {
		*ret_columns = 1;
		return 1;
	}
	columns = wcwidth(wc);
	*ret_columns = columns < 0 ? 1 : columns;
	return (int)n;
}

int text_width(const char *s)
{
	int width = 0, columns;

	while (*s != '\0') {
		s += next_character(s, &columns);
		width += columns;
	}
	return width;
}

int text_fit(const char *s, int columns, int *ret_columns)
{
	int bytes = 0, width = 0;

	while (s[bytes] != '\0') {
		int w, n = next_character(s + bytes, &w);

		if (width + w > columns)
			break;
		width += w;
		bytes += n;
	}
	*ret_columns = width;
	return bytes;
}

const char *text_yuan(int64_t fen, char ret[TEXT_YUAN_BYTES])
{
	snprintf(ret, TEXT_YUAN_BYTES, "%s%lld.%02lld", fen < 0 ? "-" : "", llabs(fen / 100),
		 llabs(fen % 100));
	return ret;
}

int text_control_length(const char *s)
{
	const unsigned char *c = (const unsigned char *)s;

	if (c[0] < 0x20 || c[0] == 0x7f)
		return 1;
	return c[0] == 0xc2 && c[1] >= 0x80 && c[1] < 0xa0 ? 2 : 0;
}

bool text_is_tame(const char *s)
{
	while (*s != '\0' && text_control_length(s) == 0)
		s++;
	return *s == '\0';
}
