#include "common/io/rules/rule_source.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* With these least sizes, the top of the longest source has at most RULE_TOP_MAX_BYTES. */
#define PART_MIN_BYTES 2048
#define INDEX_MIN_BYTES (32 * RULE_HASH_BYTES)

struct span {
	const char *data;
	size_t len;
};

int rule_bytes_add(struct rule_bytes *b, const void *data, size_t len)
{
	if (len > RULE_SOURCE_MAX_BYTES - b->len)
		return ERR_FULL;
	if (b->len + len > b->cap) {
		size_t cap = 2 * b->cap + len;
		uint8_t *more = realloc(b->data, cap);

		if (more == NULL)
			return ERR_FULL;
		b->data = more;
		b->cap = cap;
	}
	if (len > 0)
		memcpy(b->data + b->len, data, len);
	b->len += len;
	return 0;
}

void rule_hash(const void *data, size_t len, uint8_t ret[RULE_HASH_BYTES])
{
	crypto_hash_sha256(ret, data, len);
}

/* Take the text before the next NUL off the front. */
static struct span next_text(struct span *rest)
{
	struct span text = { rest->data, strnlen(rest->data, rest->len) };
	size_t used = text.len + (text.len < rest->len);

	rest->data += used;
	rest->len -= used;
	return text;
}

static bool find_list(struct span rest, const char *name, struct span *ret)
{
	(void)next_text(&rest);
	while (rest.len > 0) {
		struct span its = next_text(&rest), list = next_text(&rest);

		if (its.len == strlen(name) && memcmp(its.data, name, its.len) == 0) {
			*ret = list;
			return true;
		}
	}
	return false;
}

const char *rule_source_list(const uint8_t *source, size_t len, const char *name, size_t *ret_len)
{
	struct span list;

	if (!find_list((struct span){ (const char *)source, len }, name, &list))
		return NULL;
	*ret_len = list.len;
	return list.data;
}

int rule_source_add_list(struct rule_bytes *source, const char *name, const char *text, size_t len)
{
	struct span list;

	if (memchr(text, '\0', len) != NULL)
		return ERR_INVALID;
	if (find_list((struct span){ (const char *)source->data, source->len }, name, &list))
		return 0;
	if (rule_bytes_add(source, "", 1) < 0 || rule_bytes_add(source, name, strlen(name) + 1) < 0)
		return ERR_FULL;
	return rule_bytes_add(source, text, len);
}

static char *read_list(void *data, const char *name, size_t *ret_len, char *err)
{
	struct span list;
	char *text = NULL;

	if (!find_list(*(const struct span *)data, name, &list))
		snprintf(err, RULES_ERROR_BYTES, "%s: this price list was not sent", name);
	else if (list.len > RULE_LIST_MAX_BYTES)
		snprintf(err, RULES_ERROR_BYTES, "%s: a price list has at most %d MiB", name,
			 RULE_LIST_MAX_BYTES >> 20);
	else if ((text = strndup(list.data, list.len)) == NULL)
		snprintf(err, RULES_ERROR_BYTES, "out of memory");
	else
		*ret_len = list.len;
	return text;
}

int rule_source_read(const uint8_t *source, size_t len, struct rule_file **ret, char *err)
{
	struct span all = { len > 0 ? (const char *)source : "", len };
	int r = rule_file_read(all.data, strnlen(all.data, len), read_list, &all, ret, err);

	return r < 0 && strcmp(err, "out of memory") == 0 ? ERR_FULL : r;
}

/* ---- parts ---- */

/* A gear hash, as in FastCDC: it depends only on the last 64 bytes. After the minimum size, one
 * position in 2,048 ends a part. */
static size_t source_part_len(const uint8_t *p, size_t max)
{
	uint64_t hash = 0;

	for (size_t i = PART_MIN_BYTES - 64; i < max; i++) {
		uint64_t gear = (p[i] + 1u) * UINT64_C(0x9e3779b97f4a7c15);

		hash = (hash << 1) + (gear ^ gear >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
		if (i >= PART_MIN_BYTES && hash >> 53 == 0)
			return i + 1;
	}
	return max;
}

static size_t index_part_len(const uint8_t *p, size_t max)
{
	for (size_t i = INDEX_MIN_BYTES; i < max; i += RULE_HASH_BYTES) {
		if (p[i - 1] % 32 == 0)
			return i;
	}
	return max;
}

static int cut(const uint8_t *p, size_t len, size_t (*part_len)(const uint8_t *p, size_t max),
	       int (*each)(void *ctx, const uint8_t *part, size_t len), void *ctx,
	       struct rule_bytes *names)
{
	int r = 0;

	while (len > 0 && r == 0) {
		size_t n = part_len(p, len < RULE_PART_MAX_BYTES ? len : RULE_PART_MAX_BYTES);
		uint8_t hash[RULE_HASH_BYTES];

		rule_hash(p, n, hash);
		r = rule_bytes_add(names, hash, sizeof(hash));
		if (r == 0)
			r = each(ctx, p, n);
		p += n;
		len -= n;
	}
	return r;
}

int rule_source_cut(const uint8_t *source, size_t len,
		    int (*each)(void *ctx, const uint8_t *part, size_t len), void *ctx,
		    struct rule_bytes *top)
{
	struct rule_bytes index = { 0 };
	int r = cut(source, len, source_part_len, each, ctx, &index);

	if (r == 0)
		r = cut(index.data, index.len, index_part_len, each, ctx, top);
	free(index.data);
	return r;
}

static int join(const uint8_t *names, size_t len, rule_part_reader *read_part, void *ctx,
		struct rule_bytes *to)
{
	int r = len > 0 && len % RULE_HASH_BYTES == 0 ? 0 : ERR_INVALID;

	for (size_t i = 0; i < len && r == 0; i += RULE_HASH_BYTES)
		r = read_part(ctx, names + i, to);
	return r;
}

int rule_source_join(const uint8_t *top, size_t len, rule_part_reader *read_part, void *ctx,
		     struct rule_bytes *source)
{
	struct rule_bytes index = { 0 };
	int r = join(top, len, read_part, ctx, &index);

	if (r == 0)
		r = join(index.data, index.len, read_part, ctx, source);
	free(index.data);
	return r;
}
