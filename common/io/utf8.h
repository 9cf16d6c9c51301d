/* Measures UTF-8 text, and truncates it without splitting a character. */
#ifndef TRIB_IO_UTF8_H
#define TRIB_IO_UTF8_H

#include <stddef.h>

/* The number of characters in a text that is valid UTF-8. */
static inline size_t utf8_length(const char *text)
{
	size_t n = 0;

	for (; *text != '\0'; text++)
		n += ((unsigned char)*text & 0xc0) != 0x80;
	return n;
}

/* How many of the first len bytes of s to keep so that the text ends with a whole character.
 * s[0..len) is valid UTF-8, except that its last character may be cut. */
static inline size_t utf8_cut(const char *s, size_t len)
{
	size_t back = 0, need;
	unsigned char lead;

	while (back < 3 && back < len && ((unsigned char)s[len - 1 - back] & 0xc0) == 0x80)
		back++;
	if (back == len)
		return len;
	lead = (unsigned char)s[len - 1 - back];
	need = lead >= 0xf0 ? 3 : lead >= 0xe0 ? 2 : lead >= 0xc0 ? 1 : 0;
	return back < need ? len - 1 - back : len;
}

#endif
