/* Reads price lists: CSV files with the columns sku and price; see rule_file.h. */
#include "common/io/rules/price_list.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/utf8.h"

struct reader {
	char *at, *end;
	const char *name;
	int line;
	char *err;
};

static int fail(const struct reader *r, const char *what)
{
	snprintf(r->err, RULES_ERROR_BYTES, "%s, line %d: %s", r->name, r->line, what);
	return ERR_INVALID;
}

char *price_list_take_field(char **line)
{
	char *field = *line, *to = field, *from = field;

	if (field == NULL)
		return NULL;
	while (*from == ' ' || *from == '\t')
		from++;
	if (*from == '"') {
		for (from++; *from != '\0'; from++) {
			if (*from == '"' && *++from != '"')
				break; /* two quotes are one */
			*to++ = *from;
		}
		from += strcspn(from, ",");
	} else {
		while (*from != '\0' && *from != ',')
			*to++ = *from++;
		while (to > field && (to[-1] == ' ' || to[-1] == '\t'))
			to--;
	}
	*line = *from == ',' ? from + 1 : NULL;
	*to = '\0';
	return field;
}

static bool parse_price(const char *text, int64_t *ret)
{
	char *end;

	if (*text < '0' || *text > '9' || strlen(text) > 13)
		return false;
	*ret = strtoll(text, &end, 10);
	return *end == '\0' && *ret <= PRICING_AMOUNT_MAX;
}

static int read_line(struct reader *r, char *line, json_t *seen, struct rule_listed *ret)
{
	char *sku = price_list_take_field(&line), *price = price_list_take_field(&line), what[128];
	const json_t *before;

	if (price == NULL || line != NULL)
		return fail(r, "must have two columns, sku and price");
	if (*sku == '\0' || !text_is_valid(sku, 64))
		return fail(r, "sku must be 1 to 64 bytes of UTF-8");
	if (!parse_price(price, &ret->price))
		return fail(r, "price must be a whole number of fen");
	before = json_object_get(seen, sku);
	if (before != NULL) {
		snprintf(what, sizeof(what), "line %d has this article already",
			 (int)json_integer_value(before));
		return fail(r, what);
	}
	if (json_object_set_new(seen, sku, json_integer(r->line)) != 0)
		return ERR_FULL;
	ret->sku = sku;
	return 0;
}

int price_list_read(const char *name, char *text, size_t len, size_t max, struct rule_listed *ret,
		    size_t *ret_n, char *err)
{
	struct reader r = { text, text + len, name, 0, err };
	json_t *seen = json_object();
	size_t n = 0;
	int result = seen != NULL ? 0 : ERR_FULL;

	if (len >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0)
		r.at += 3; /* spreadsheets write a byte order mark */
	while (result == 0 && r.at < r.end) {
		char *line = r.at;
		size_t bytes = strcspn(line, "\r\n");

		r.line++;
		r.at += bytes + (line[bytes] == '\r' && line[bytes + 1] == '\n') + 1;
		if (line + bytes < r.end && line[bytes] == '\0') {
			result = fail(&r, "has a NUL byte");
			break;
		}
		line[bytes] = '\0';
		if (*line == '\0' || (r.line == 1 && strcmp(line, "sku,price") == 0))
			continue;
		if (n == max)
			result = fail(&r, "too many articles");
		else
			result = read_line(&r, line, seen, &ret[n]);
		n++;
	}
	json_decref(seen);
	*ret_n = n;
	return result;
}
