/* `tribctl brand`: the colour, logo and terms of the member's page, and the stores' posters. */
#include <sodium.h>
#include <stdlib.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

/* More than trib-crm takes, which so refuses a longer file with its own message. */
#define FILE_MAX_BYTES 65536

/* A table's cell has one line. */
static void join_lines(json_t *answer, const char *field)
{
	char *text = xstrdup(json_text(answer, field));

	for (char *p = text; (p = strpbrk(p, "\r\n")) != NULL;)
		*p = ' ';
	(void)json_object_set_new(answer, field, json_string(text));
	free(text);
}

/* Takes body. */
static int print_brand(struct ctl *ctl, const char *method, json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, method, "/v1/crm/brand", body, &answer);

	if (ctl->format == FORMAT_TABLE) {
		join_lines(answer, "terms");
		join_lines(answer, "terms_en");
	}
	answer_retitle(ctl, answer, "logo", NULL);
	answer_retitle(ctl, answer, "terms", "brand.terms");
	answer_retitle(ctl, answer, "terms_en", "brand.terms_en");
	return answer_finish(ctl, r, answer);
}

static int brand_show(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return print_brand(ctl, "GET", NULL);
}

static json_t *base64_of(const char *bytes, size_t len)
{
	size_t size = sodium_base64_encoded_len(len, sodium_base64_VARIANT_ORIGINAL);
	char *text = xmalloc(size);
	json_t *value = json_string(sodium_bin2base64(text, size, (const uint8_t *)bytes, len,
						      sodium_base64_VARIANT_ORIGINAL));

	free(text);
	return value;
}

/* Set a field to a file's contents, unless `path` is NULL. False after an error message. */
static bool add_file(json_t *body, const char *field, const char *path,
		     json_t *(*encode)(const char *, size_t))
{
	json_t *value = NULL;
	size_t len;
	char *bytes;

	if (path == NULL)
		return true;
	if (strcmp(path, "none") == 0)
		return json_object_set_new(body, field, json_string("")) == 0;
	bytes = input_read(path, FILE_MAX_BYTES, &len);
	if (bytes == NULL)
		return false;
	if (len > 0)
		value = encode(bytes, len);
	free(bytes);
	if (len == 0)
		say(T("%s is empty", "%s 是空文件"), path);
	else if (value == NULL)
		say(T("%s must be a short text in UTF-8", "%s 须为 UTF-8 编码的纯文本，且不能太长"),
		    path);
	return json_object_set_new(body, field, value) == 0;
}

static int brand_set(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_pack("{s:s*}", "color", args_value(args, "color"));
	bool is_read = add_file(body, "logo", args_value(args, "logo"), base64_of) &&
		       add_file(body, "terms", args_value(args, "terms"), json_stringn) &&
		       add_file(body, "terms_en", args_value(args, "terms-en"), json_stringn);

	if (is_read && json_object_size(body) > 0)
		return print_brand(ctl, "POST", body);
	json_decref(body);
	if (!is_read)
		return EXIT_USAGE;
	return say_usage(args->name,
			 T("say what to change: --color, --logo, --terms or --terms-en",
			   "请指定要修改的内容：--color、--logo、--terms 或 --terms-en"));
}

static int brand_posters(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/posters";
	json_t *answer = NULL, *items;
	int r;

	options_add_filter(path, "store", args_value(args, "store"));
	r = answer_gather_all(ctl, path, &answer);
	items = json_object_get(answer, "items");
	for (size_t i = 0; ctl->format != FORMAT_JSON && i < json_array_size(items); i++)
		answer_localize(json_array_get(items, i));
	answer_retitle_all(ctl, items, "address", "store_address");
	return answer_finish(ctl, r, answer);
}

const struct command brand_commands[] = {
	{ .verb = { "show", brand_show },
	  .en = "Show the colour, logo and terms of the member's page",
	  .zh = "查看会员中心的品牌色、标志和会员卡章程" },
	{ .verb = { "set", brand_set },
	  .options = { { "color", "COLOR", false, "such as '#1f6b4f'", "品牌色，如 '#1f6b4f'" },
		       { "logo", "FILE", false, "a PNG, JPEG, WebP or SVG of up to 16 KB",
			 "PNG、JPEG、WebP 或 SVG，不超过 16 KB" },
		       { "terms", "FILE", false, "the card's terms, as plain text",
			 "会员卡章程，纯文本" },
		       { "terms-en", "FILE", false, "the terms in English", "英文章程" } },
	  .en = "Change the colour, logo or terms",
	  .zh = "修改品牌色、标志或会员卡章程",
	  .more_en = "In place of a file, 'none' removes the logo or the terms.\n"
		     "The console has a preview, and makes a large picture smaller.",
	  .more_zh =
		  "文件名写成 none 表示删除标志或章程。\n管理后台可以预览，还会自动缩小过大的图片。" },
	{ .verb = { "posters", brand_posters },
	  .options = { { "store", "CODE", false, "only of this store", "只列出该门店的" } },
	  .en = "List the address in the QR code of each store's poster",
	  .zh = "列出各门店海报二维码的网址" },
	{ 0 },
};
