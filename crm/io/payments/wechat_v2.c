/* The XML and the signatures of WeChat Pay's API v2; see gateway.h. */
#include <expat.h>
#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/payments/gateway.h"

#define XML_BYTES_MAX 65536
#define MD5_BYTES 16

void wechat_v2_sign(const char *key, json_t *fields, bool is_hmac, char ret[SHA256_HEX_BYTES])
{
	json_t *covered = json_object(), *value;
	char *joined, *text;
	const char *name;
	uint8_t digest[32];

	json_object_foreach(fields, name, value)
	{
		if (json_string_length(value) > 0 && strcmp(name, "sign") != 0)
			(void)json_object_set(covered, name, value);
	}
	joined = gateway_join(covered, false);
	text = provider_format("%s&key=%s", joined, key);
	if (is_hmac)
		provider_hmac(key, strlen(key), text, digest);
	else if (gnutls_hash_fast(GNUTLS_DIG_MD5, text, strlen(text), digest) < 0)
		abort();
	for (size_t i = 0; i < (is_hmac ? sizeof(digest) : MD5_BYTES); i++)
		snprintf(ret + 2 * i, 3, "%02X", digest[i]);
	sodium_memzero(text, strlen(text));
	free(text);
	free(joined);
	json_decref(covered);
}

/* A callback does not always name its algorithm, but the signature's length does. */
bool wechat_v2_is_signed(const struct gateway *g, json_t *fields)
{
	const char *given = json_text(fields, "sign");
	char expected[SHA256_HEX_BYTES];

	if (g->v2_key[0] == '\0' || fields == NULL)
		return false;
	wechat_v2_sign(g->v2_key, fields, strlen(given) > (size_t)2 * MD5_BYTES, expected);
	return strlen(given) == strlen(expected) &&
	       sodium_memcmp(given, expected, strlen(expected)) == 0;
}

static void write_field(FILE *f, const char *name, const char *value)
{
	fprintf(f, "<%s>", name);
	for (const char *c = value; *c != '\0'; c++) {
		if (strchr("<>&", *c) != NULL)
			fprintf(f, "&#%d;", *c);
		else
			fputc(*c, f);
	}
	fprintf(f, "</%s>", name);
}

struct provider_request wechat_v2_post(const struct gateway *g, const char *path, json_t *fields)
{
	struct provider_request r = { .url = provider_format("%s%s", g->url, path) };
	char signature[SHA256_HEX_BYTES];
	const char *name;
	json_t *value;
	size_t len;
	FILE *f = xcheck(open_memstream(&r.body, &len));

	wechat_v2_sign(g->v2_key, fields, false, signature);
	fputs("<xml>", f);
	json_object_foreach(fields, name, value)
	{
		write_field(f, name, json_string_value(value));
	}
	write_field(f, "sign", signature);
	fputs("</xml>", f);
	if (fclose(f) != 0)
		abort();
	r.headers[0] = provider_format("Content-Type: text/xml; charset=utf-8");
	json_decref(fields);
	return r;
}

bool wechat_v2_is_xml(const struct gateway_message *m)
{
	return m->body[strspn(m->body, " \t\r\n")] == '<';
}

struct reader {
	XML_Parser parser;
	json_t *fields;
	int depth; /* 2 inside a field */
	char *text; /* of that field so far */
	size_t len, cap;
};

static void refuse(struct reader *r)
{
	(void)XML_StopParser(r->parser, XML_FALSE);
}

/* Only a DOCTYPE can declare entities, which could name files or expand without end. */
static void on_doctype(void *ctx, const char *name, const char *system_id, const char *public_id,
		       int has_subset)
{
	(void)name, (void)system_id, (void)public_id, (void)has_subset;
	refuse(ctx);
}

static void on_start(void *ctx, const char *name, const char **attributes)
{
	struct reader *r = ctx;

	(void)name, (void)attributes;
	r->len = 0;
	if (++r->depth > 2)
		refuse(r);
}

static void on_text(void *ctx, const char *text, int len)
{
	struct reader *r = ctx;

	if ((size_t)len > r->cap - r->len) {
		refuse(r);
		return;
	}
	memcpy(r->text + r->len, text, (size_t)len);
	r->len += (size_t)len;
}

static void on_end(void *ctx, const char *name)
{
	struct reader *r = ctx;

	if (r->depth-- == 2 &&
	    (json_object_size(r->fields) == GATEWAY_FIELDS_MAX ||
	     json_object_get(r->fields, name) != NULL ||
	     json_object_set_new(r->fields, name, json_stringn(r->text, r->len)) < 0))
		refuse(r);
}

json_t *wechat_v2_parse(const struct gateway_message *m)
{
	struct reader r = { .cap = m->len };

	if (m->len == 0 || m->len > XML_BYTES_MAX)
		return NULL;
	r.parser = xcheck(XML_ParserCreate("UTF-8"));
	r.fields = xcheck(json_object());
	r.text = xmalloc(r.cap);
	XML_SetUserData(r.parser, &r);
	XML_SetStartDoctypeDeclHandler(r.parser, on_doctype);
	XML_SetElementHandler(r.parser, on_start, on_end);
	XML_SetCharacterDataHandler(r.parser, on_text);
	if (XML_Parse(r.parser, m->body, (int)m->len, XML_TRUE) != XML_STATUS_OK) {
		json_decref(r.fields);
		r.fields = NULL;
	}
	XML_ParserFree(r.parser);
	free(r.text);
	return r.fields;
}
