#include "common/io/http/json_body.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "common/core/member_code.h"
#include "common/io/http/api_error.h"
#include "common/io/nearest.h"
#include "common/io/utf8.h"
#include "common/core/cards.h"

/* Write the path of a scope to ret. Returns its length, at most BODY_PARAM_BYTES - 1. */
static size_t scope_path(const struct body_scope *s, char *ret)
{
	size_t n;
	int r;

	if (s->parent == NULL) {
		*ret = '\0';
		return 0;
	}
	n = scope_path(s->parent, ret);
	if (s->name != NULL)
		r = snprintf(ret + n, BODY_PARAM_BYTES - n, "%s%s", n > 0 ? "." : "", s->name);
	else
		r = snprintf(ret + n, BODY_PARAM_BYTES - n, "[%zu]", s->index);
	n += r > 0 ? (size_t)r : 0;
	return n < BODY_PARAM_BYTES ? n : BODY_PARAM_BYTES - 1;
}

void body_format(char ret[BODY_DETAIL_BYTES], const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(ret, BODY_DETAIL_BYTES, fmt, ap);
	va_end(ap);
	ret[utf8_cut(ret, strlen(ret))] = '\0';
}

void body_refuse(const struct body_scope *s, const char *name, enum code code, const char *zh,
		 const char *en)
{
	struct json_body *b = s->body;
	size_t n;

	if (b->code != CODE_OK) /* we keep only the first error */
		return;
	b->code = code;
	n = scope_path(s, b->param);
	if (name != NULL)
		snprintf(b->param + n, sizeof(b->param) - n, "%s%s", n > 0 ? "." : "", name);
	b->param[utf8_cut(b->param, strlen(b->param))] = '\0';
	body_format(b->detail_zh, "%s", zh);
	body_format(b->detail, "%s", en);
}

void body_refuse_item(const struct body_scope *array, size_t i, enum code code, const char *zh,
		      const char *en)
{
	body_refuse(&(struct body_scope){ .body = array->body, .parent = array, .index = i }, NULL,
		    code, zh, en);
}

/* Whether the text is nested no deeper than we allow; jansson would recurse up to 2048 deep. */
static bool is_shallow(const char *text, size_t len)
{
	size_t depth = 0;
	bool in_string = false;

	for (size_t i = 0; i < len; i++) {
		if (in_string) {
			if (text[i] == '\\')
				i++;
			else if (text[i] == '"')
				in_string = false;
		} else if (text[i] == '"') {
			in_string = true;
		} else if (text[i] == '{' || text[i] == '[') {
			if (++depth > BODY_MAX_DEPTH)
				return false;
		} else if ((text[i] == '}' || text[i] == ']') && depth > 0) {
			depth--;
		}
	}
	return true;
}

static void init_empty(struct json_body *b)
{
	b->root = NULL;
	b->code = CODE_OK;
	b->param[0] = b->detail[0] = b->detail_zh[0] = '\0';
	b->top = (struct body_scope){ .body = b };
}

static const char *syntax_error_zh(enum json_error_code why)
{
	if (why == json_error_invalid_utf8)
		return "不是 UTF-8 编码";
	if (why == json_error_duplicate_key)
		return "字段重复";
	return why == json_error_numeric_overflow ? "数字过大" : "JSON 语法有误";
}

/* Report where the syntax is wrong. Behind "near" jansson quotes the request, which may hold a card
 * or phone number, so we cut that off. Only the name of a duplicate member is kept. */
static void fail_syntax(struct json_body *b, json_error_t *error)
{
	enum json_error_code why = json_error_code(error);
	char *words = strstr(error->text, " near '");
	const char *key = "";
	char zh[BODY_DETAIL_BYTES], en[BODY_DETAIL_BYTES];

	if (words != NULL && why == json_error_duplicate_key)
		key = words + strlen(" near");
	else if (words != NULL)
		*words = '\0';
	body_format(zh, "第 %d 行第 %d 列：%s%s", error->line, error->column, syntax_error_zh(why),
		    key);
	body_format(en, "line %d, column %d: %s", error->line, error->column,
		    why == json_error_invalid_utf8 ? "not UTF-8" : error->text);
	body_refuse(&b->top, NULL,
		    why == json_error_numeric_overflow ? CODE_BAD_VALUE : CODE_BAD_JSON, zh, en);
}

static bool has_byte_order_mark(const char *text, size_t len)
{
	return len >= 3 && memcmp(text, "\xef\xbb\xbf", 3) == 0;
}

void body_init(struct json_body *b, const char *text, size_t len)
{
	json_error_t error;

	init_empty(b);
	if (len == 0) {
		b->root = json_object();
		b->top.value = b->root;
		return;
	}
	if (!is_shallow(text, len)) {
		BODY_REFUSEF(&b->top, NULL, CODE_BAD_JSON, "嵌套超过 %d 层",
			     "nested deeper than %d", BODY_MAX_DEPTH);
		return;
	}
	if (has_byte_order_mark(text, len)) {
		body_refuse(&b->top, NULL, CODE_BAD_JSON, "不能以 BOM 开头",
			    "begins with a byte order mark");
		return;
	}
	b->root = json_loadb(text, len, JSON_REJECT_DUPLICATES, &error);
	if (b->root == NULL) {
		fail_syntax(b, &error);
		return;
	}
	if (!json_is_object(b->root)) {
		body_refuse(&b->top, NULL, CODE_BAD_JSON, "不是 JSON 对象", "not an object");
		return;
	}
	b->top.value = b->root;
}

void body_init_value(struct json_body *b, json_t *value)
{
	init_empty(b);
	if (!json_is_object(value)) {
		body_refuse(&b->top, NULL, CODE_BAD_VALUE, "必须是对象", "must be an object");
		return;
	}
	b->root = json_incref(value);
	b->top.value = value;
}

enum code body_result(struct json_body *b)
{
	body_end(&b->top);
	return b->code;
}

void body_finish(struct json_body *b)
{
	json_decref(b->root);
	b->root = b->top.value = NULL;
}

json_t *body_facts(const struct json_body *b)
{
	return b->detail[0] != '\0' ? api_detail(b->detail_zh, b->detail) : NULL;
}

/* A reader may ask for a name several times, depending on what the body has. */
static void add_known(struct body_scope *s, const char *name)
{
	for (size_t i = 0; i < s->n_known; i++) {
		if (s->known[i][0] == name[0] && strcmp(s->known[i], name) == 0)
			return;
	}
	assert(s->n_known < BODY_SCOPE_MAX_FIELDS);
	s->known[s->n_known++] = name;
}

/* The field's value. NULL if it is absent, if it is null and optional, or after an error. */
static json_t *field(struct body_scope *s, const char *name, enum body_need need)
{
	json_t *v;

	if (s->value == NULL)
		return NULL;
	add_known(s, name);
	if (s->body->code != CODE_OK)
		return NULL;
	v = json_object_get(s->value, name);
	if (v == NULL && need == BODY_REQUIRED)
		body_refuse(s, name, CODE_MISSING_FIELD, "必须填写", "is required");
	if (need == BODY_OPTIONAL && json_is_null(v))
		return NULL;
	return v;
}

bool body_has(struct body_scope *s, const char *name)
{
	(void)field(s, name, BODY_OPTIONAL);
	return s->body->code == CODE_OK && s->value != NULL &&
	       json_object_get(s->value, name) != NULL;
}

bool body_is_in_charset(const char *s, size_t len, enum body_charset charset)
{
	for (size_t i = 0; i < len; i++) {
		unsigned char c = (unsigned char)s[i];
		bool digit = c >= '0' && c <= '9';
		bool letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
		bool ok = false;

		switch (charset) {
		case BODY_ANY:
			/* no control characters: C0, DEL, and C1 as UTF-8 */
			ok = c >= 0x20 && c != 0x7f &&
			     !(c == 0xc2 && i + 1 < len && (unsigned char)s[i + 1] < 0xa0);
			break;
		case BODY_PRINTABLE:
			ok = c > 0x20 && c < 0x7f;
			break;
		case BODY_DIGITS:
			ok = digit;
			break;
		case BODY_NAME:
			ok = digit || letter || c == '_' || c == '.' || c == '-';
			break;
		}
		if (!ok)
			return false;
	}
	return true;
}

static const struct {
	const char *zh, *en;
} charset_words[] = {
	[BODY_ANY] = { "不能含有换行等控制字符", "must not have control characters" },
	[BODY_PRINTABLE] = { "只能是英文字母、数字和符号，不能有空格",
			     "must be printable ASCII without spaces" },
	[BODY_DIGITS] = { "只能是数字", "must be digits" },
	[BODY_NAME] = { "只能是英文字母、数字、“_”、“.”或“-”",
			"must be letters, digits, '_', '.' or '-'" },
};

static const char *check_text(const struct body_scope *s, const char *name, const json_t *v,
			      const struct body_text *bounds)
{
	size_t len;

	if (!json_is_string(v)) {
		body_refuse(s, name, CODE_BAD_VALUE, "必须是字符串", "must be a string");
		return NULL;
	}
	len = json_string_length(v);
	if (len < bounds->min || len > bounds->max) {
		BODY_REFUSEF(s, name, CODE_BAD_VALUE,
			     "长度须为 %zu 至 %zu 字节（一个汉字占 3 字节）",
			     "must have %zu to %zu bytes", bounds->min, bounds->max);
		return NULL;
	}
	if (!body_is_in_charset(json_string_value(v), len, bounds->charset)) {
		body_refuse(s, name, CODE_BAD_VALUE, charset_words[bounds->charset].zh,
			    charset_words[bounds->charset].en);
		return NULL;
	}
	return json_string_value(v);
}

const char *body_text(struct body_scope *s, const char *name, enum body_need need,
		      const struct body_text *bounds)
{
	const json_t *v = field(s, name, need);

	return v != NULL ? check_text(s, name, v, bounds) : NULL;
}

int64_t body_int(struct body_scope *s, const char *name, enum body_need need, int64_t min,
		 int64_t max, int64_t fallback)
{
	const json_t *v = field(s, name, need);
	int64_t n;

	if (v == NULL)
		return fallback;
	if (!json_is_integer(v)) {
		body_refuse(s, name, CODE_BAD_VALUE, "必须是整数", "must be a whole number");
		return fallback;
	}
	n = json_integer_value(v);
	if (n < min || n > max) {
		BODY_REFUSEF(s, name, CODE_BAD_VALUE, "须在 %" PRId64 " 至 %" PRId64 " 之间",
			     "must be from %" PRId64 " to %" PRId64, min, max);
		return fallback;
	}
	return n;
}

bool body_bool(struct body_scope *s, const char *name, enum body_need need, bool fallback)
{
	const json_t *v = field(s, name, need);

	if (v == NULL)
		return fallback;
	if (!json_is_boolean(v)) {
		body_refuse(s, name, CODE_BAD_VALUE, "必须是 true 或 false",
			    "must be true or false");
		return fallback;
	}
	return json_is_true(v);
}

json_t *body_raw(struct body_scope *s, const char *name, enum body_need need)
{
	return field(s, name, need);
}

int body_word(struct body_scope *s, const char *name, enum body_need need, const char *const *words)
{
	return body_check_word(s, name, field(s, name, need), words);
}

int body_check_word(const struct body_scope *s, const char *name, const json_t *v,
		    const char *const *words)
{
	char list[BODY_PARAM_BYTES] = "";
	size_t n = 0;

	if (v == NULL)
		return -1;
	for (int i = 0; words[i] != NULL; i++) {
		int r;

		if (json_is_string(v) && strcmp(json_string_value(v), words[i]) == 0)
			return i;
		r = snprintf(list + n, sizeof(list) - n, "%s%s", i > 0 ? ", " : "", words[i]);
		if (r > 0 && (size_t)r < sizeof(list) - n)
			n += (size_t)r;
	}
	BODY_REFUSEF(s, name, CODE_BAD_VALUE, "只能是以下之一：%s", "must be one of %s", list);
	return -1;
}

static void enter(const struct body_scope *parent, const char *name, size_t index, json_t *value,
		  struct body_scope *ret)
{
	ret->body = parent->body;
	ret->parent = parent;
	ret->value = value;
	ret->name = name;
	ret->index = index;
	ret->n_known = 0;
}

bool body_object(struct body_scope *s, const char *name, enum body_need need,
		 struct body_scope *ret)
{
	json_t *v = field(s, name, need);

	enter(s, name, 0, NULL, ret);
	if (v == NULL)
		return false;
	if (!json_is_object(v)) {
		body_refuse(s, name, CODE_BAD_VALUE, "必须是对象", "must be an object");
		return false;
	}
	ret->value = v;
	return true;
}

size_t body_array(struct body_scope *s, const char *name, enum body_need need, size_t min,
		  size_t max, struct body_scope *ret)
{
	json_t *v = field(s, name, need);
	size_t n;

	enter(s, name, 0, NULL, ret);
	if (v == NULL)
		return 0;
	if (!json_is_array(v)) {
		body_refuse(s, name, CODE_BAD_VALUE, "必须是列表", "must be a list");
		return 0;
	}
	n = json_array_size(v);
	if (n < min || n > max) {
		BODY_REFUSEF(s, name, CODE_BAD_VALUE, "须有 %zu 至 %zu 项",
			     "must have %zu to %zu items", min, max);
		return 0;
	}
	ret->value = v;
	return n;
}

bool body_item(const struct body_scope *array, size_t i, struct body_scope *ret)
{
	json_t *v = json_array_get(array->value, i);

	enter(array, NULL, i, NULL, ret);
	if (array->body->code != CODE_OK || v == NULL)
		return false;
	if (!json_is_object(v)) {
		body_refuse(ret, NULL, CODE_BAD_VALUE, "必须是对象", "must be an object");
		return false;
	}
	ret->value = v;
	return true;
}

const char *body_item_text(const struct body_scope *array, size_t i, const struct body_text *bounds)
{
	const json_t *v = json_array_get(array->value, i);
	struct body_scope item;

	if (array->body->code != CODE_OK || v == NULL)
		return NULL;
	enter(array, NULL, i, NULL, &item);
	return check_text(&item, NULL, v, bounds);
}

static void fail_unknown(const struct body_scope *s, const char *key)
{
	const char *near = word_nearest(key, s->known, s->n_known);

	s->body->code = CODE_OK; /* a missing field is probably this one, misspelt */
	if (near != NULL)
		BODY_REFUSEF(s, key, CODE_UNKNOWN_FIELD, "没有这个字段，是否应为“%s”？",
			     "is not known here; did you mean '%s'?", near);
	else
		body_refuse(s, key, CODE_UNKNOWN_FIELD, "没有这个字段", "is not known here");
}

void body_end(struct body_scope *s)
{
	const char *key;
	json_t *v;

	if ((s->body->code != CODE_OK && s->body->code != CODE_MISSING_FIELD) || s->value == NULL)
		return;
	json_object_foreach(s->value, key, v)
	{
		size_t i;

		for (i = 0; i < s->n_known; i++)
			if (strcmp(s->known[i], key) == 0)
				break;
		if (i == s->n_known) {
			fail_unknown(s, key);
			return;
		}
	}
}

void body_check_card(struct body_scope *s, const char *name, const char *card_no)
{
	if (card_no != NULL && card_is_mistyped(card_no))
		body_refuse(s, name, CODE_BAD_VALUE, "校验位不符，卡号输入有误", CARD_MISTYPED);
	if (card_no != NULL && card_no_has_too_many_digits(card_no))
		body_refuse(
			s, name, CODE_BAD_VALUE, "卡号最多 40 位数字；会员码或其一部分不能用作卡号",
			"a card number has at most 40 digits: a member code, or a part of one, is no card");
}
