#include "hq/io/finance/conversion.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/call/call.h"
#include "common/io/formats/bill.h"
#include "common/io/formats/catalog_sheet.h"
#include "common/io/formats/expense_list.h"
#include "common/io/formats/text.h"
#include "common/io/formats/till_list.h"
#include "common/io/formats/unpack.h"
#include "common/io/formats/voucher_file.h"
#include "common/io/import/export.h"
#include "common/io/json_text.h"
#include "common/io/sandbox/confinement.h"

#define BASE64 sodium_base64_VARIANT_ORIGINAL

struct conversion {
	struct json_body request;
	const char *more; /* what follows the request's NUL */
	size_t more_len;
	bool is_decoded; /* the uploaded file is stored as unpack_upload */
	struct file_refusal refusal;
	bool is_mapping_wrong;
};

/* Returns the answer; or NULL, with an error in c->request or else with c->refusal. */
typedef json_t *converter(struct conversion *c);

static void must(bool is_done)
{
	if (!is_done)
		_exit(1);
}

/* ---- the request ---- */

static const char *text_or_null(const struct conversion *c, const char *name)
{
	return json_text_or_null(c->request.root, name);
}

/* Read the field `file` into a file in memory. False: the request is wrong. */
static bool read_file(struct conversion *c)
{
	const char *text = text_or_null(c, "file");
	size_t len, text_len;
	uint8_t *bytes;

	if (c->request.code != CODE_OK || c->is_decoded)
		return c->request.code == CODE_OK;
	text_len = strlen(text);
	bytes = malloc(text_len + 1);
	must(bytes != NULL);
	if (sodium_base642bin(bytes, text_len + 1, text, text_len, NULL, &len, NULL, BASE64) == 0)
		must(unpack_set_upload(bytes, len));
	else
		body_refuse(&c->request.top, "file", CODE_BAD_VALUE, "须为 Base64 编码",
			    "must be Base64");
	free(bytes);
	c->is_decoded = true;
	return c->request.code == CODE_OK;
}

/* ---- the tasks ---- */

static json_t *bills_json(const struct bill_file *f, const char *channel)
{
	json_t *bills = json_array();

	for (const struct bill *b = f->bills; b < f->bills + f->n_bills; b++) {
		json_t *pages = json_array();

		for (size_t at = 0, n; at < b->len; at += n) {
			n = bill_page_bytes(b, at);
			must(json_array_append_new(pages, json_stringn(b->text + at, n)) == 0);
		}
		must(json_array_append_new(bills, json_pack("{s:o, s:o}", "bill",
							    bill_announcement(f, b, channel),
							    "pages", pages)) == 0);
	}
	return json_pack("{s:o}", "bills", bills);
}

static json_t *convert_bills(struct conversion *c)
{
	const char *channel = text_or_null(c, "channel"), *mapping = text_or_null(c, "mapping");
	bool is_wechat = strcmp(channel, "wechat") == 0;
	struct bill_file f = { .path = unpack_upload,
			       .merchant = text_or_null(c, "merchant"),
			       .day = text_or_null(c, "day") };
	json_t *answer = NULL;
	bool is_read;

	if (mapping == NULL && !is_wechat && strcmp(channel, "alipay") != 0)
		body_refuse(&c->request.top, "mapping", CODE_MISSING_FIELD,
			    "微信支付和支付宝以外的渠道需要映射文件",
			    "is required for channels other than wechat and alipay");
	if (!read_file(c))
		return NULL;
	is_read = mapping != NULL ? bill_read_mapped(&f, mapping, strlen(mapping)) :
		  is_wechat       ? bill_read_wechat(&f) :
				    bill_read_alipay(&f);
	c->is_mapping_wrong = f.is_mapping_wrong;
	if (!is_read)
		c->refusal = f.refusal;
	else if (f.n_bills == 0 || f.bills[0].merchant[0] == '\0')
		figures_refuse(&c->refusal, 0,
			       T("it does not name its day or its merchant; choose both",
				 "账单中没有日期或商户号，请选择日期和商户号"));
	else
		must((answer = bills_json(&f, channel)) != NULL);
	bill_file_finish(&f);
	return answer;
}

static json_t *convert_orders(struct conversion *c)
{
	json_t *orders = read_file(c) ? till_list_read(unpack_upload, &c->refusal) : NULL;

	return orders != NULL ? json_pack("{s:o}", "orders", orders) : NULL;
}

static json_t *convert_expenses(struct conversion *c)
{
	json_t *rows = read_file(c) ? expense_list_read(unpack_upload, &c->refusal) : NULL;

	return rows != NULL ? json_pack("{s:o}", "rows", rows) : NULL;
}

static json_t *convert_catalog(struct conversion *c)
{
	return read_file(c) ? catalog_sheet_read(unpack_upload, T("The file", "文件"),
						 json_object_get(c->request.root, "columns"),
						 &c->refusal) :
			      NULL;
}

static json_t *vouchers_json(const struct voucher_map *map, int64_t first, const json_t *lines)
{
	char *bytes = NULL, *text;
	size_t len = 0;
	FILE *f = open_memstream(&bytes, &len);
	json_t *answer;

	must(f != NULL && voucher_file_write(map, first, lines, f) == 0 && fclose(f) == 0);
	text = malloc(sodium_base64_ENCODED_LEN(len, BASE64));
	must(text != NULL);
	sodium_bin2base64(text, sodium_base64_ENCODED_LEN(len, BASE64), (const uint8_t *)bytes, len,
			  BASE64);
	answer = json_pack("{s:s, s:s}", "extension", map->is_xlsx ? "xlsx" : "txt", "file", text);
	free(text);
	free(bytes);
	return answer;
}

static json_t *convert_vouchers(struct conversion *c)
{
	const char *mapping = text_or_null(c, "mapping");
	int64_t first = json_integer_value(json_object_get(c->request.root, "first"));
	json_t *vouchers = json_loadb(c->more, c->more_len, 0, NULL);
	json_t *lines = json_object_get(vouchers, "items"), *answer = NULL;
	struct voucher_map map;

	must(lines != NULL);
	c->is_mapping_wrong = true;
	if (voucher_map_read(mapping, strlen(mapping), &map, &c->refusal) &&
	    voucher_file_check(&map, lines, &c->refusal))
		answer = vouchers_json(&map, first, lines);
	json_decref(map.file);
	json_decref(vouchers);
	return answer;
}

static json_t *export_json(const struct old_export *x)
{
	json_t *cards = json_array(), *answer;

	for (size_t i = 0; i < x->n_cards; i++) {
		const struct old_card *card = x->cards[i];

		must(json_array_append_new(cards, json_pack("{s:I, s:b, s:o}", "line",
							    (json_int_t)card->line, "is_marked",
							    card->marked_column >= 0, "row",
							    old_card_json(card))) == 0);
	}
	answer = json_pack("{s:b, s:I, s:o, s:O, s:o, s:O, s:O, s:O, s:o}", "is_ambiguous",
			   x->mapping.is_ambiguous, "null_count", (json_int_t)x->n_nulls, "mapping",
			   mapping_json(&x->mapping, NULL), "headings", x->mapping.headings,
			   "notes", mapping_warnings(&x->mapping), "problems", x->problems,
			   "warnings", x->warnings, "duplicates", x->duplicates, "cards", cards);
	must(answer != NULL);
	return answer;
}

/* Returns the answer; or NULL, with c->refusal. */
static json_t *read_export(struct conversion *c, struct old_export *x)
{
	const char *mapping = text_or_null(c, "mapping"), *why;
	json_t *fault = mapping != NULL ? mapping_read(&x->mapping, mapping, strlen(mapping)) :
					  NULL;
	json_t *answer = NULL;
	FILE *f = NULL;

	c->is_mapping_wrong = fault != NULL;
	if (fault != NULL)
		figures_refuse(&c->refusal, 0, "%s", json_string_value(fault));
	else if ((f = unpack_open(unpack_upload, &why)) == NULL)
		figures_refuse(&c->refusal, 0, "%s", why);
	else if (!export_read(x, f))
		figures_refuse(&c->refusal, x->sheet.line, "%s", x->sheet.why);
	else
		answer = export_json(x);
	if (f != NULL)
		fclose(f);
	json_decref(fault);
	return answer;
}

static json_t *convert_cards(struct conversion *c)
{
	struct old_export x = { .mapping.is_form = true };
	json_t *stores, *answer;

	if (!read_file(c))
		return NULL;
	stores = json_loadb(c->more, c->more_len, 0, NULL);
	must(stores != NULL);
	export_set_stores(&x, stores);
	answer = read_export(c, &x);
	export_finish(&x);
	json_decref(stores);
	return answer;
}

/* ---- the process ---- */

static json_t *refusal_json(const struct conversion *c)
{
	const char *what = c->is_mapping_wrong ? T("The mapping", "映射文件") :
						 T("The file", "文件");
	char where[32] = "";
	json_t *text;

	if (c->refusal.line != 0)
		snprintf(where, sizeof(where), T(", line %u", "第 %u 行"), c->refusal.line);
	text = json_sprintf(T("%s%s: %s. Nothing was changed.", "%s%s：%s。未做任何更改。"), what,
			    where, c->refusal.why);
	/* The reason may quote bytes that are no UTF-8. */
	return text != NULL ?
		       text :
		       json_sprintf(T("%s%s cannot be read.", "%s%s无法读取。"), what, where);
}

/* The readers word a refusal in one language, so they run again for the other one. */
static json_t *explain(struct conversion *c, converter *convert)
{
	bool is_zh = text_lang() == LANG_ZH;
	json_t *first;

	if (c->request.code != CODE_OK)
		return json_pack("{s:i, s:s, s:o*}", "code", (int)c->request.code, "param",
				 c->request.param, "facts", body_facts(&c->request));
	first = refusal_json(c);
	text_set_lang(is_zh ? LANG_EN : LANG_ZH);
	json_decref(convert(c));
	return json_pack("{s:o, s:o}", is_zh ? "zh" : "en", first, is_zh ? "en" : "zh",
			 refusal_json(c));
}

static const struct schema *body_schema(const struct route *r, const char *pattern)
{
	while (r->method != NULL &&
	       (strcmp(r->method, "POST") != 0 || strcmp(r->pattern, pattern) != 0))
		r++;
	must(r->method != NULL);
	return r->body;
}

static const struct task {
	const char *pattern;
	const char *file; /* a code of `parsed_file` */
	converter *convert;
} tasks[] = {
	{ "/v1/bill-files", "bill", convert_bills },
	{ "/v1/till-lists", "till_list", convert_orders },
	{ "/v1/expense-files", "expenses", convert_expenses },
	{ "/v1/catalog-files", "catalog", convert_catalog },
	{ "/v1/import-files", "import", convert_cards },
	{ "/v1/periods/{}/voucher-file", NULL, convert_vouchers },
};

static const struct task *task_of(const char *pattern)
{
	for (size_t i = 0; i < sizeof(tasks) / sizeof(tasks[0]); i++) {
		if (strcmp(tasks[i].pattern, pattern) == 0)
			return &tasks[i];
	}
	abort();
}

const char *conversion_file(const char *pattern)
{
	return task_of(pattern)->file;
}

void conversion_main(const struct route *routes, const char *pattern)
{
	static const struct confinement how = { .time_max_s = 60,
						.file_max_bytes = 256 << 20,
						.prepare = unpack_prepare };
	converter *convert = task_of(pattern)->convert;
	static struct conversion c;
	json_t *answer, *output;
	size_t len;
	const char *input = confinement_begin(&how, &len);

	/* Vouchers are written from the books, and libxlsxwriter opens files for that. Their request is only JSON. */
	if (convert != convert_vouchers)
		confinement_load_filter();
	c.more = memrchr(input, '\0', len);
	must(c.more != NULL);
	body_init(&c.request, input, (size_t)(c.more - input));
	c.more_len = len - (size_t)(++c.more - input);
	(void)validator_check(&c.request, body_schema(routes, pattern));
	if (text_or_null(&c, "language") != NULL && strcmp(text_or_null(&c, "language"), "zh") == 0)
		text_set_lang(LANG_ZH);
	answer = c.request.code == CODE_OK ? convert(&c) : NULL;
	output = answer != NULL ? answer : explain(&c, convert);
	must(json_dumpf(output, stdout, JSON_COMPACT) == 0);
	putchar(answer != NULL ? CONVERSION_DONE : CONVERSION_REFUSED);
	confinement_exit();
}
