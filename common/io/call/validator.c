#include "common/io/call/validator.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/date.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"

static void check_value(struct body_scope *at, const struct schema *s);

const struct schema_property *schema_find(const struct schema *object, const char *name)
{
	if (object == NULL || object->properties == NULL)
		return NULL;
	for (const struct schema_property *p = object->properties; p->name != NULL; p++) {
		if (strcmp(p->name, name) == 0)
			return p;
	}
	return NULL;
}

/* ---- strings ---- */

/* Whether a text has only Unicode's white space, and characters without width. */
static bool is_blank(const char *text)
{
	static const char blanks[] =
		" \t\n\v\f\r\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009"
		"\u200a\u200b\u200c\u200d\u2028\u2029\u202f\u205f\u2060\u3000\ufeff";

	for (size_t bytes; *text != '\0'; text += bytes) {
		bytes = 1;
		while (((unsigned char)text[bytes] & 0xc0) == 0x80)
			bytes++;
		if (memmem(blanks, sizeof(blanks), text, bytes) == NULL)
			return false;
	}
	return true;
}

bool schema_has_format(const char *text, enum schema_format format)
{
	uint8_t account[ACCOUNT_ID_BYTES];
	int32_t day;

	switch (format) {
	case SCHEMA_DATE:
		return date_parse(text, &day) == 0;
	case SCHEMA_MONTH:
		return month_parse(text, &day) == 0;
	case SCHEMA_ACCOUNT:
		return account_parse(text, account) == 0;
	case SCHEMA_STORE_CODE:
		return store_code_is_valid(text);
	case SCHEMA_CARD_NUMBER:
		return body_is_in_charset(text, strlen(text), BODY_PRINTABLE);
	case SCHEMA_NOT_BLANK:
		return !is_blank(text);
	case SCHEMA_PLAIN:
		break;
	}
	return true;
}

static bool has_pattern(const char *text, struct schema_pattern *p)
{
	if (p == NULL)
		return true;
	if (!p->is_compiled)
		p->is_compiled = regcomp(&p->regex, p->text, REG_EXTENDED | REG_NOSUB) == 0;
	assert(p->is_compiled);
	return regexec(&p->regex, text, 0, NULL, 0) == 0;
}

static void refuse_length(struct body_scope *at, const struct schema *s)
{
	if (s->min_length == s->max_length)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "须有 %zu 个字符",
			     "must have %zu characters", s->max_length);
	else if (s->min_length == 0)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "最多 %zu 个字符",
			     "must have at most %zu characters", s->max_length);
	else
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "须有 %zu 至 %zu 个字符",
			     "must have %zu to %zu characters", s->min_length, s->max_length);
}

static void check_string(struct body_scope *at, const struct schema *s)
{
	const char *text = json_string_value(at->value);
	size_t bytes = json_string_length(at->value), length = utf8_length(text);

	if (s->words != NULL)
		(void)body_check_word(at, NULL, at->value, s->words);
	else if (!schema_has_format(text, s->format))
		body_refuse(at, NULL, CODE_BAD_VALUE, s->hint_zh, s->hint_en);
	else if (s->max_bytes != 0 && bytes > s->max_bytes)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "最多 %zu 字节，即 %zu 个汉字",
			     "must have at most %zu bytes, which is %zu Chinese characters",
			     s->max_bytes, s->max_bytes / 3);
	else if (length < s->min_length || length > s->max_length)
		refuse_length(at, s);
	else if (!has_pattern(text, s->pattern))
		body_refuse(at, NULL, CODE_BAD_VALUE, s->hint_zh, s->hint_en);
	else if (!s->is_multiline && !body_is_in_charset(text, bytes, BODY_ANY))
		body_refuse(at, NULL, CODE_BAD_VALUE, "不能含有换行等控制字符",
			    "must not have control characters");
	else if (s->format == SCHEMA_CARD_NUMBER)
		body_check_card(at, NULL, text);
}

/* ---- other values ---- */

static void check_integer(struct body_scope *at, const struct schema *s)
{
	int64_t n = json_integer_value(at->value);

	if (n < s->minimum && s->maximum == INT64_MAX)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "不能小于 %" PRId64,
			     "must be at least %" PRId64, s->minimum);
	else if (n < s->minimum || n > s->maximum)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "须在 %" PRId64 " 至 %" PRId64 " 之间",
			     "must be from %" PRId64 " to %" PRId64, s->minimum, s->maximum);
}

static void check_number(struct body_scope *at, const struct schema *s)
{
	double n = json_number_value(at->value);

	if (n < (double)s->minimum || n > (double)s->maximum)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "须在 %" PRId64 " 至 %" PRId64 " 之间",
			     "must be from %" PRId64 " to %" PRId64, s->minimum, s->maximum);
}

static void check_array(struct body_scope *at, const struct schema *s)
{
	size_t n = json_array_size(at->value);

	if (n < s->min_items || n > s->max_items)
		BODY_REFUSEF(at, NULL, CODE_BAD_VALUE, "须有 %zu 至 %zu 项",
			     "must have %zu to %zu items", s->min_items, s->max_items);
	for (size_t i = 0; i < n && at->body->code == CODE_OK; i++) {
		struct body_scope item = { .body = at->body,
					   .parent = at,
					   .value = json_array_get(at->value, i),
					   .index = i };

		check_value(&item, s->items);
	}
}

static void check_object(struct body_scope *at, const struct schema *s)
{
	for (const struct schema_property *p = s->properties; p->name != NULL; p++) {
		struct body_scope member = { .body = at->body, .parent = at, .name = p->name };

		member.value =
			body_raw(at, p->name, p->is_required ? BODY_REQUIRED : BODY_OPTIONAL);
		if (member.value != NULL)
			check_value(&member, p->schema);
		else if (at->body->code != CODE_OK)
			continue; /* body_end() must still learn all names */
		else if (p->fallback != NULL)
			(void)json_object_set_new(
				at->value, p->name,
				xcheck(json_loads(p->fallback, JSON_DECODE_ANY, NULL)));
		else if (!(p->schema->types & SCHEMA_NULL))
			(void)json_object_del(at->value, p->name);
	}
	body_end(at);
}

static const struct {
	unsigned type;
	const char *zh, *en;
	void (*check)(struct body_scope *at, const struct schema *s); /* or NULL */
} types[] = {
	[JSON_OBJECT] = { SCHEMA_OBJECT, "必须是对象", "must be an object", check_object },
	[JSON_ARRAY] = { SCHEMA_ARRAY, "必须是列表", "must be a list", check_array },
	[JSON_STRING] = { SCHEMA_STRING, "必须是字符串", "must be a string", check_string },
	[JSON_INTEGER] = { SCHEMA_INTEGER, "必须是整数", "must be a whole number", check_integer },
	[JSON_REAL] = { SCHEMA_NUMBER, "必须是数字", "must be a number", check_number },
	[JSON_TRUE] = { SCHEMA_BOOLEAN, "必须是 true 或 false", "must be true or false", NULL },
	[JSON_FALSE] = { .type = SCHEMA_BOOLEAN },
	[JSON_NULL] = { SCHEMA_NULL, "必须是 null", "must be null", NULL },
};

static void check_value(struct body_scope *at, const struct schema *s)
{
	size_t got = json_typeof(at->value), wanted = 0;

	if (got == JSON_INTEGER && (s->types & SCHEMA_NUMBER))
		got = JSON_REAL;
	if (s->types & types[got].type) {
		if (types[got].check != NULL && !s->is_opaque)
			types[got].check(at, s);
		return;
	}
	while (!(s->types & types[wanted].type))
		wanted++;
	body_refuse(at, NULL, CODE_BAD_VALUE, types[wanted].zh, types[wanted].en);
}

enum code validator_check(struct json_body *b, const struct schema *object)
{
	if (b->code == CODE_OK)
		check_object(&b->top, object);
	return b->code;
}

/* ---- parameters ---- */

static bool parse_integer(const char *text, int64_t *ret)
{
	const char *digits = text + (text[0] == '-');

	errno = 0;
	*ret = strtoll(text, NULL, 10);
	return errno == 0 && digits[0] != '\0' && digits[strspn(digits, "0123456789")] == '\0';
}

/* A text that does not fit the type stays a string, which check_value() refuses. NULL: it is not
 * UTF-8. */
static json_t *convert_scalar(const struct schema *s, const char *text)
{
	int64_t n;

	if ((s->types & SCHEMA_INTEGER) && parse_integer(text, &n))
		return json_integer(n);
	if ((s->types & SCHEMA_BOOLEAN) &&
	    (strcmp(text, "true") == 0 || strcmp(text, "false") == 0))
		return json_boolean(text[0] == 't');
	return json_string(text);
}

static json_t *convert_list(const struct schema *s, const char *text)
{
	char *copy = xstrdup(text), *rest = copy;
	json_t *list = json_array();

	while (list != NULL && rest != NULL) {
		if (json_array_append_new(list, convert_scalar(s->items, strsep(&rest, ","))) < 0) {
			json_decref(list);
			list = NULL;
		}
	}
	free(copy);
	return list;
}

void validator_add_parameter(struct json_body *b, const struct schema *object, const char *name,
			     const char *text)
{
	const struct schema_property *p = schema_find(object, name);

	if (p == NULL) { /* validator_check() reports it, with the nearest known name */
		if (json_object_set_new(b->root, name, json_true()) < 0)
			body_refuse(&b->top, "?", CODE_UNKNOWN_FIELD, "不是 UTF-8 编码",
				    "is not UTF-8");
	} else if (json_object_get(b->root, name) != NULL) {
		body_refuse(&b->top, name, CODE_BAD_VALUE, "只能出现一次",
			    "must be given only once");
	} else if (json_object_set_new(b->root, name,
				       p->schema->items != NULL ?
					       convert_list(p->schema, text) :
					       convert_scalar(p->schema, text)) < 0) {
		body_refuse(&b->top, name, CODE_BAD_VALUE, "不是 UTF-8 编码", "is not UTF-8");
	}
}
