/* Target: the validator, with the schemas of all calls of api/hq/. Accepted arguments are within
 * their schema's bounds, and are accepted again unchanged. A refusal has both languages.
 *
 * An input's first line is "METHOD PATTERN PART", where PART is path, query or body. A body follows
 * as it is, and parameters as lines "NAME=VALUE". So inputs keep their meaning when calls are added. */
#include <string.h>

#include "common/io/call/call.h"
#include "common/io/xalloc.h"
#include "tests/fuzz/fuzz.h"

extern const struct route api_routes[];

static const struct route *find_route(const char *method, const char *pattern)
{
	for (const struct route *r = api_routes; r->method != NULL; r++) {
		if (strcmp(r->pattern, pattern) == 0 && strcmp(r->method, method) == 0)
			return r;
	}
	return NULL;
}

static void assert_string(const char *text, const struct schema *s)
{
	const char *const *word = s->words;
	size_t length = 0;

	while (word != NULL && *word != NULL && strcmp(*word, text) != 0)
		word++;
	for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++) {
		assert(*p >= ' ' || s->is_multiline);
		length += *p < 0x80 || *p >= 0xc0;
	}
	assert(word != NULL ? *word != NULL : length >= s->min_length && length <= s->max_length);
	assert(s->max_bytes == 0 || strlen(text) <= s->max_bytes);
}

static void assert_bounds(const json_t *v, const struct schema *s)
{
	size_t n = 0;

	if (s->is_opaque && (json_is_object(v) || json_is_array(v)))
		return;
	if (json_is_object(v)) {
		assert(s->types & SCHEMA_OBJECT);
		for (const struct schema_property *p = s->properties; p->name != NULL; p++) {
			const json_t *member = json_object_get(v, p->name);

			assert(member != NULL || (!p->is_required && p->fallback == NULL));
			if (member != NULL)
				assert_bounds(member, p->schema);
			n += member != NULL;
		}
		assert(n == json_object_size(v));
	} else if (json_is_array(v)) {
		assert(s->types & SCHEMA_ARRAY);
		for (; n < json_array_size(v); n++)
			assert_bounds(json_array_get(v, n), s->items);
		assert(n >= s->min_items && n <= s->max_items);
	} else if (json_is_string(v)) {
		assert(s->types & SCHEMA_STRING);
		assert_string(json_string_value(v), s);
	} else if (json_is_number(v) && (s->types & SCHEMA_NUMBER)) {
		assert(json_number_value(v) >= (double)s->minimum &&
		       json_number_value(v) <= (double)s->maximum);
	} else if (json_is_integer(v)) {
		assert(s->types & SCHEMA_INTEGER);
		assert(json_integer_value(v) >= s->minimum && json_integer_value(v) <= s->maximum);
	} else {
		assert(!json_is_real(v));
		assert(s->types & (json_is_null(v) ? SCHEMA_NULL : SCHEMA_BOOLEAN));
	}
}

/* This also shows that each default fits its own schema. */
static void assert_stable(const json_t *accepted, const struct schema *s)
{
	json_t *copy = json_deep_copy(accepted);
	struct json_body b;

	body_init_value(&b, copy);
	if (validator_check(&b, s) != CODE_OK || !json_equal(copy, accepted))
		fuzz_fail("accepted arguments are refused or changed the second time");
	body_finish(&b);
	json_decref(copy);
}

static void assert_explained(const struct json_body *b)
{
	json_t *facts = body_facts(b), *error = api_error_json(b->code, b->param, facts, "0");

	assert(code_status(b->code) == 400 && facts != NULL && error != NULL);
	assert(json_object_get(json_object_get(error, "error"), "param") != NULL);
	assert(b->detail_zh[0] != '\0' && strcmp(b->detail_zh, b->detail) != 0);
	json_decref(facts);
	json_decref(error);
}

static void validate(const struct route *r, const char *part, char *text, size_t len)
{
	const struct schema *s = r->body;
	struct json_body b;

	if (strcmp(part, "body") == 0) {
		body_init(&b, text, len);
	} else {
		s = strcmp(part, "path") == 0 ? r->path : r->query;
		body_init(&b, "", 0);
		while (text != NULL && *text != '\0') {
			char *value = strsep(&text, "\n"), *name = strsep(&value, "=");

			validator_add_parameter(&b, s, name, value != NULL ? value : "");
		}
	}
	if (validator_check(&b, s) == CODE_OK) {
		assert_bounds(b.root, s);
		assert_stable(b.root, s);
	} else {
		assert_explained(&b);
	}
	body_finish(&b);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *input = xcalloc(1, size + 1), *rest = input, *method, *pattern, *part;
	const struct route *r;

	if (size > 0)
		memcpy(input, data, size);
	method = strsep(&rest, " ");
	pattern = strsep(&rest, " ");
	part = strsep(&rest, "\n");
	r = rest != NULL ? find_route(method, pattern) : NULL;
	if (r != NULL)
		validate(r, part, rest, size - (size_t)(rest - input));
	free(input);
	return 0;
}
