#include "common/io/pg/sqltext.h"

#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"

static char *reserve(struct sqltext *t, size_t more)
{
	if (t->cap - t->len <= more) { /* one byte is reserved for a NUL */
		size_t cap = t->cap < 64 ? 64 : t->cap;

		while (cap - t->len <= more) {
			if (cap > SIZE_MAX / 2)
				abort();
			cap *= 2;
		}
		t->data = xrealloc(t->data, cap);
		t->cap = cap;
	}
	return t->data + t->len;
}

void sqltext_add_part(struct sqltext *t, const char *s, size_t len)
{
	memcpy(reserve(t, len), s, len);
	t->len += len;
	t->data[t->len] = '\0';
}

void sqltext_add(struct sqltext *t, const char *s)
{
	sqltext_add_part(t, s, strlen(s));
}

void sqltext_addf(struct sqltext *t, const char *fmt, ...)
{
	va_list ap;
	int n = 0;

	do { /* mostly it fits the first time */
		char *end = reserve(t, (size_t)n);

		va_start(ap, fmt);
		n = vsnprintf(end, t->cap - t->len, fmt, ap);
		va_end(ap);
		if (n < 0)
			abort();
	} while ((size_t)n >= t->cap - t->len);
	t->len += (size_t)n;
}

static void add_digits(struct sqltext *t, const void *data, size_t len)
{
	static const char digits[] = "0123456789abcdef";
	const uint8_t *b = data;
	char *p = reserve(t, 2 * len);

	for (size_t i = 0; i < len; i++) {
		*p++ = digits[b[i] >> 4];
		*p++ = digits[b[i] & 15];
	}
	*p = '\0';
	t->len += 2 * len;
}

void sqltext_add_hex(struct sqltext *t, const void *data, size_t len)
{
	sqltext_add(t, "\\x");
	add_digits(t, data, len);
}

void sqltext_item_int(struct sqltext *t, int64_t v)
{
	sqltext_addf(t, "%c%lld", t->len == 0 ? '{' : ',', (long long)v);
}

void sqltext_item_bytes(struct sqltext *t, const void *data, size_t len)
{
	sqltext_add(t, t->len == 0 ? "{\"\\\\x" : ",\"\\\\x");
	add_digits(t, data, len);
	sqltext_add(t, "\"");
}

void sqltext_item_uuid(struct sqltext *t, const uint8_t id[16])
{
	sqltext_add(t, t->len == 0 ? "{" : ",");
	add_digits(t, id, 16);
}

void sqltext_array_end(struct sqltext *t)
{
	sqltext_add(t, t->len == 0 ? "{}" : "}");
}

void sqltext_finish(struct sqltext *t)
{
	free(t->data);
	*t = (struct sqltext){ 0 };
}

void sqltext_wipe(struct sqltext *t)
{
	if (t->data != NULL)
		sodium_memzero(t->data, t->cap);
	sqltext_finish(t);
}

int64_t pg_int(const PGresult *r, int row, int col)
{
	return strtoll(PQgetvalue(r, row, col), NULL, 10);
}

bool pg_bool(const PGresult *r, int row, int col)
{
	return PQgetvalue(r, row, col)[0] == 't';
}

const char *pg_text(const PGresult *r, int row, int col)
{
	return PQgetvalue(r, row, col);
}

bool pg_null(const PGresult *r, int row, int col)
{
	return PQgetisnull(r, row, col) != 0;
}

/* The value of a hex digit; any other character sets *is_bad. It has no branch and no table, since some
 * values are secret. sodium_hex2bin() takes several times as long, which matters for thousands of entries. */
static unsigned digit_value(char digit, bool *is_bad)
{
	unsigned c = (unsigned char)digit;

	*is_bad |= (c - '0' > 9) & ((c | 0x20) - 'a' > 5);
	return (c & 15) + 9 * (c >> 6);
}

int pg_bytes(const PGresult *r, int row, int col, void *ret, size_t len)
{
	const char *s = PQgetvalue(r, row, col);
	uint8_t *bytes = ret;
	bool is_bad = false;

	if (strlen(s) != 2 + 2 * len || s[0] != '\\' || s[1] != 'x')
		return ERR_INVALID;
	for (size_t i = 0; i < len; i++) {
		unsigned high = digit_value(s[2 + 2 * i], &is_bad);

		bytes[i] = (uint8_t)(high << 4 | digit_value(s[3 + 2 * i], &is_bad));
	}
	return is_bad ? ERR_INVALID : 0;
}

int pg_uuid(const PGresult *r, int row, int col, uint8_t ret[16])
{
	size_t text_len = (size_t)PQgetlength(r, row, col), len;

	if (sodium_hex2bin(ret, 16, PQgetvalue(r, row, col), text_len, "-", &len, NULL) != 0)
		return ERR_INVALID;
	return len == 16 ? 0 : ERR_INVALID;
}

int pg_bytes_dup(const PGresult *r, int row, int col, uint8_t **ret, size_t *ret_len)
{
	size_t digits = strlen(PQgetvalue(r, row, col));
	size_t len;
	uint8_t *p;

	if (digits < 2)
		return ERR_INVALID;
	len = (digits - 2) / 2;
	p = xmalloc(len + 1);
	if (pg_bytes(r, row, col, p, len) != 0) {
		free(p);
		return ERR_INVALID;
	}
	*ret = p;
	*ret_len = len;
	return 0;
}

PGresult *pg_copy(const PGresult *r)
{
	return xcheck(PQcopyResult(r, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
}

void pg_wipe(const PGresult *r, int row, int col)
{
	sodium_memzero(PQgetvalue(r, row, col), (size_t)PQgetlength(r, row, col));
}

int32_t *pg_ints_dup(const char *text, size_t *ret_n)
{
	int32_t *list = NULL;
	size_t n = 0;

	for (const char *p = strchr(text, '{'); p != NULL && p[1] != '}'; p = strchr(p + 1, ',')) {
		list = xreallocarray(list, n + 1, sizeof(*list));
		list[n++] = atoi(p + 1);
	}
	*ret_n = n;
	return list;
}
