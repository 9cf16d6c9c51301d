#include "store-agent/io/json_writer.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/ledger/account.h"
#include "common/io/xalloc.h"

#define DAY_S INT64_C(86400)

static char *reserve(struct json_writer *w, size_t n)
{
	if (w->len + n + 1 > w->cap) {
		size_t cap = w->cap * 2 > w->len + n + 1 ? w->cap * 2 : w->len + n + 1;
		char *data = xrealloc(w->data, cap < 1024 ? 1024 : cap);

		w->data = data;
		w->cap = cap < 1024 ? 1024 : cap;
	}
	return w->data + w->len;
}

void writer_clear(struct json_writer *w)
{
	w->len = 0;
}

void writer_finish(struct json_writer *w)
{
	free(w->data);
	*w = (struct json_writer){ 0 };
}

void writer_bytes(struct json_writer *w, const char *s, size_t len)
{
	char *p = reserve(w, len);

	memcpy(p, s, len);
	w->len += len;
	w->data[w->len] = '\0';
}

void writer_raw(struct json_writer *w, const char *s)
{
	writer_bytes(w, s, strlen(s));
}

void writer_int(struct json_writer *w, int64_t v)
{
	char digits[24];
	size_t n = sizeof(digits);
	uint64_t u = v < 0 ? 0 - (uint64_t)v : (uint64_t)v;

	do {
		digits[--n] = (char)('0' + u % 10);
		u /= 10;
	} while (u != 0);
	if (v < 0)
		digits[--n] = '-';
	writer_bytes(w, digits + n, sizeof(digits) - n);
}

void writer_string(struct json_writer *w, const char *s)
{
	static const char hex[] = "0123456789abcdef";
	size_t len;
	char *p;

	if (s == NULL) {
		writer_raw(w, "null");
		return;
	}
	len = strlen(s);
	p = reserve(w, 6 * len + 2);
	*p++ = '"';
	for (size_t i = 0; i < len; i++) {
		unsigned char c = (unsigned char)s[i];

		if (c == '"' || c == '\\') {
			*p++ = '\\';
			*p++ = (char)c;
		} else if (c < 0x20) {
			memcpy(p, "\\u00", 4);
			p[4] = hex[c >> 4];
			p[5] = hex[c & 15];
			p += 6;
		} else {
			*p++ = (char)c;
		}
	}
	*p++ = '"';
	*p = '\0';
	w->len = (size_t)(p - w->data);
}

void writer_comma(struct json_writer *w)
{
	if (w->len > 0 && w->data[w->len - 1] != '{' && w->data[w->len - 1] != '[')
		writer_bytes(w, ",", 1);
}

void writer_key(struct json_writer *w, const char *name)
{
	size_t len = strlen(name);
	char *p;

	writer_comma(w);
	p = reserve(w, len + 3);
	*p++ = '"';
	memcpy(p, name, len);
	memcpy(p + len, "\":", 3); /* with the NUL */
	w->len += len + 3;
}

void writer_key_int(struct json_writer *w, const char *name, int64_t v)
{
	writer_key(w, name);
	writer_int(w, v);
}

void writer_key_string(struct json_writer *w, const char *name, const char *s)
{
	writer_key(w, name);
	writer_string(w, s);
}

void writer_key_bool(struct json_writer *w, const char *name, bool v)
{
	writer_key(w, name);
	writer_raw(w, v ? "true" : "false");
}

static void broken_down(int64_t seconds, struct tm *ret)
{
	time_t s = (time_t)seconds;

	if (gmtime_r(&s, ret) == NULL)
		memset(ret, 0, sizeof(*ret));
}

void writer_key_time(struct json_writer *w, const char *name, int64_t wall_ms,
		     int32_t utc_offset_min)
{
	int64_t local_ms = wall_ms + utc_offset_min * INT64_C(60000);
	int64_t ms = ((local_ms % 1000) + 1000) % 1000;
	int32_t minutes = utc_offset_min < 0 ? -utc_offset_min : utc_offset_min;
	char out[80];
	struct tm tm;

	broken_down((local_ms - ms) / 1000, &tm);
	snprintf(out, sizeof(out), "\"%04d-%02d-%02dT%02d:%02d:%02d.%03d%c%02d:%02d\"",
		 tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec,
		 (int)ms, utc_offset_min < 0 ? '-' : '+', minutes / 60, minutes % 60);
	writer_key(w, name);
	writer_raw(w, out);
}

void writer_key_day(struct json_writer *w, const char *name, int32_t day)
{
	char out[48];
	struct tm tm;

	writer_key(w, name);
	if (day == LOT_NEVER) {
		writer_raw(w, "null");
		return;
	}
	broken_down(day * DAY_S, &tm);
	snprintf(out, sizeof(out), "\"%04d-%02d-%02d\"", tm.tm_year + 1900, tm.tm_mon + 1,
		 tm.tm_mday);
	writer_raw(w, out);
}
