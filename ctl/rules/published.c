#include "ctl/rules/published.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/till/catalog.h"
#include "common/io/formats/catalog_sheet.h"
#include "common/io/rules/catalog_table.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "ctl/output/output.h"
#include "ctl/rule_text.h"
#include "ctl/text.h"

#define CALL_BYTES (256 * 1024) /* of parts; HQ takes bodies of 1 MiB */
#define BASE64 sodium_base64_VARIANT_ORIGINAL

struct sending {
	const struct ctl *ctl;
	json_t *parts; /* owned; not sent yet */
	size_t bytes;
	int status;
};

static json_t *base64_of(const uint8_t *bytes, size_t len)
{
	char text[2 * RULE_TOP_MAX_BYTES];

	return json_string(sodium_bin2base64(text, sizeof(text), bytes, len, BASE64));
}

static int flush(struct sending *s)
{
	json_t *answer = NULL;

	s->status = client_ask(s->ctl, TARGET_HQ, "POST", "/v1/rule-parts",
			       json_pack("{s:O}", "parts", s->parts), &answer);
	json_decref(answer);
	json_array_clear(s->parts);
	s->bytes = 0;
	return s->status == EXIT_OK ? 0 : ERR_IO;
}

static int add_part(void *ctx, const uint8_t *part, size_t len)
{
	struct sending *s = ctx;

	if (s->bytes + len > CALL_BYTES && flush(s) < 0)
		return ERR_IO;
	s->bytes += len;
	return json_array_append_new(s->parts, base64_of(part, len)) == 0 ? 0 : ERR_FULL;
}

int published_send_parts(const struct ctl *ctl, const struct rule_bytes *source, json_t **ret_top)
{
	struct sending s = { .ctl = ctl, .parts = json_array() };
	struct rule_bytes top = { 0 };
	int r = rule_source_cut(source->data, source->len, add_part, &s, &top);

	if (r == 0 && flush(&s) == 0)
		*ret_top = base64_of(top.data, top.len);
	if (r == ERR_FULL) {
		say(T("out of memory", "内存不足"));
		s.status = EXIT_FAILED;
	}
	json_decref(s.parts);
	free(top.data);
	return s.status;
}

static int fetch(const struct ctl *ctl, const char *kind, int64_t version, struct rule_file **ret,
		 char **ret_text)
{
	char path[PATH_BYTES], err[RULES_ERROR_BYTES], words[RULE_TEXT_BYTES];
	json_t *answer = NULL, *text;
	uint8_t *source;
	size_t len;
	int r;

	snprintf(path, sizeof(path), "/v1/%s/%lld/source", kind, (long long)version);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r != EXIT_OK)
		return r;
	text = json_object_get(answer, "source");
	len = json_string_length(text);
	source = calloc(1, len + 1);
	r = EXIT_FAILED;
	if (source == NULL)
		say(T("out of memory", "内存不足"));
	else if (len == 0 || sodium_base642bin(source, len, json_string_value(text), len, NULL,
					       &len, NULL, BASE64) != 0)
		say(T("HQ has lost the files of version %lld", "总部已丢失版本 %lld 的文件"),
		    (long long)version);
	else if (rule_source_read(source, len, ret, err) < 0)
		say(T("version %lld: %s", "版本 %lld：%s"), (long long)version,
		    rule_text(err, words));
	else
		r = EXIT_OK;
	if (r == EXIT_OK && ret_text != NULL)
		*ret_text = (char *)source; /* a NUL ends the rule file */
	else
		free(source);
	json_decref(answer);
	return r;
}

int published_rules(const struct ctl *ctl, int64_t version, struct rule_file **ret, char **ret_text)
{
	return fetch(ctl, "rules", version, ret, ret_text);
}

int published_proposal(const struct ctl *ctl, int64_t id, struct rule_file **ret, char **ret_text)
{
	return fetch(ctl, "proposals", id, ret, ret_text);
}

int published_base_of(const struct ctl *ctl, int64_t proposal, int64_t *ret)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r;

	snprintf(path, sizeof(path), "/v1/proposals/%lld", (long long)proposal);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r == EXIT_OK)
		*ret = json_integer_value(json_object_get(answer, "base_version"));
	json_decref(answer);
	return r;
}

int published_newest(const struct ctl *ctl, int64_t *ret)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET", "/v1/rules", NULL, &answer);

	if (r == EXIT_OK)
		*ret = json_integer_value(
			json_object_get(json_array_get(output_items(answer), 0), "version"));
	json_decref(answer);
	return r;
}

/* The text of the catalog for free(), with today's prices. NULL: the rules have none. */
static char *catalog_of(const struct rule_file *file, const char *source)
{
	const char *text = source, *name;
	struct catalog_table *table;
	char *settled;

	if (file == NULL || file->catalog == NULL || file->catalog->file == NULL)
		return NULL;
	do { /* the source was read, so it has this list */
		name = text += strlen(text) + 1;
		text += strlen(text) + 1;
	} while (strcmp(name, file->catalog->file) != 0);
	if (!file->catalog->has_next_prices)
		return xstrdup(text);
	table = catalog_table_create(text, strlen(text));
	catalog_table_settle(table, time_zone_day((int64_t)time(NULL) * 1000));
	settled = catalog_table_text(table);
	catalog_table_destroy(table);
	return settled;
}

int published_print_catalog(const struct ctl *ctl, int64_t version)
{
	char *text, *source = NULL;
	struct rule_file *file = NULL;
	int r = version > 0 ? published_rules(ctl, version, &file, &source) : EXIT_OK;

	if (r != EXIT_OK)
		return r;
	text = catalog_of(file, source);
	if (text == NULL)
		text = xstrdup("sku,name,category,price_yuan,barcodes\n");
	if (ctl->format == FORMAT_JSON) {
		json_t *answer = json_pack("{s:s}", "catalog", text);

		r = output_print(ctl, answer);
		json_decref(answer);
	} else if ((ctl->format == FORMAT_XLSX ? catalog_sheet_write(text, stdout) :
						 fputs(text, stdout)) < 0) {
		r = say_failed(T("the catalog cannot be written", "无法写出商品目录"));
	}
	rule_file_destroy(file);
	free(source);
	free(text);
	return r;
}
