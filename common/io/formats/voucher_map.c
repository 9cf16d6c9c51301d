#include "common/io/formats/voucher_map.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/formats/text.h"
#include "common/io/http/json_body.h"
#include "common/io/json_text.h"

static const struct body_text any_text = { 0, 100, BODY_ANY };

static void read_column(struct body_scope *s, struct voucher_column *ret)
{
	static const char *const fields[] = { "date",  "number", "line",  "summary", "account",
					      "debit", "credit", "store", "entity",  NULL };
	int field = body_word(s, "field", BODY_OPTIONAL, fields);

	ret->heading = body_text(s, "heading", BODY_REQUIRED, &any_text);
	ret->text = body_text(s, "text", BODY_OPTIONAL, &any_text);
	ret->field = field >= 0 ? (enum voucher_field)field : VOUCHER_TEXT;
	if (field >= 0 && ret->text != NULL)
		body_refuse(s, "text", CODE_BAD_VALUE, "field 和 text 只能写一个",
			    "a column has a field or a text, not both");
	body_end(s);
}

static const json_t *read_codes(struct body_scope *s, const char *name, enum body_need need)
{
	json_t *codes = body_raw(s, name, need), *code;
	bool is_sound = codes == NULL || json_is_object(codes);
	const char *key;

	json_object_foreach(codes, key, code) is_sound = is_sound && json_string_length(code) > 0 &&
							 json_string_length(code) <= any_text.max;
	if (!is_sound)
		body_refuse(s, name, CODE_BAD_VALUE, "每个代码都必须是带引号的文字",
			    "each code must be a text in quotes");
	return codes;
}

static void read_all(struct body_scope *s, struct voucher_map *ret)
{
	static const char *const forms[] = { "xlsx", "text", "text_gbk", NULL };
	int form = body_word(s, "form", BODY_REQUIRED, forms);
	struct body_scope list, item;
	unsigned seen = 0;

	(void)body_text(s, "product", BODY_REQUIRED, &any_text);
	ret->is_xlsx = form == 0;
	ret->is_gbk = form == 2;
	ret->title = body_text(s, ret->is_xlsx ? "sheet" : "first_line", BODY_OPTIONAL, &any_text);
	ret->summary = body_text(s, "summary", BODY_REQUIRED, &any_text);
	ret->accounts = read_codes(s, "accounts", BODY_REQUIRED);
	ret->parties = read_codes(s, "parties", BODY_OPTIONAL);
	ret->n_columns = body_array(s, "columns", BODY_REQUIRED, 1, VOUCHER_COLUMNS_MAX, &list);
	for (size_t i = 0; i < ret->n_columns && body_item(&list, i, &item); i++) {
		read_column(&item, &ret->columns[i]);
		seen |= 1u << ret->columns[i].field;
	}
	if ((~seen & (1u << VOUCHER_ACCOUNT | 1u << VOUCHER_DEBIT | 1u << VOUCHER_CREDIT)) != 0)
		body_refuse(s, "columns", CODE_BAD_VALUE, "必须包含 account、debit 和 credit 三列",
			    "they must have account, debit and credit");
}

bool voucher_map_read(const char *text, size_t len, struct voucher_map *ret,
		      struct file_refusal *ret_refusal)
{
	struct json_body b;
	json_error_t error;
	bool is_read;

	*ret = (struct voucher_map){ .file = json_loadb(text, len, JSON_REJECT_DUPLICATES,
							&error) };
	if (ret->file == NULL)
		return figures_refuse(ret_refusal, error.line > 0 ? (uint32_t)error.line : 0,
				      T("this is no JSON: %s", "不是有效的 JSON：%s"), error.text);
	body_init_value(&b, ret->file);
	read_all(&b.top, ret);
	is_read = body_result(&b) == CODE_OK ||
		  figures_refuse(ret_refusal, 0, T("%s: %s", "%s：%s"), b.param,
				 text_lang() == LANG_ZH ? b.detail_zh : b.detail);
	body_finish(&b);
	return is_read;
}

const char *voucher_map_account(const struct voucher_map *m, const json_t *line)
{
	const char *account = json_text(line, "book_account");
	const char *const details[] = { json_text(line, "tender"), json_text(line, "party") };
	char key[512];

	for (size_t i = 0; i < 2; i++) {
		snprintf(key, sizeof(key), "%s.%s", account, details[i]);
		if (json_object_get(m->accounts, key) != NULL)
			return json_text(m->accounts, key);
	}
	return json_string_value(json_object_get(m->accounts, account));
}

const char *voucher_map_party(const struct voucher_map *m, const char *party)
{
	return json_object_get(m->parties, party) != NULL ? json_text(m->parties, party) : party;
}
