/* Tests validator.h: what a schema accepts, what it fills in, and how it names a mistake. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "common/io/call/validator.h"

static struct schema_pattern digits = { .text = "^[0-9]+$" };
static const struct schema name = { .types = SCHEMA_STRING, .min_length = 1, .max_length = 3 };
static const struct schema note = { .types = SCHEMA_STRING | SCHEMA_NULL,
				    .max_length = 4,
				    .max_bytes = 4,
				    .is_multiline = true };
static const struct schema pin = { .types = SCHEMA_STRING,
				   .max_length = 6,
				   .is_multiline = true,
				   .pattern = &digits,
				   .hint_zh = "数字",
				   .hint_en = "digits" };
static const struct schema count = { .types = SCHEMA_INTEGER, .minimum = -1, .maximum = INT64_MAX };
static const struct schema counts = { .types = SCHEMA_ARRAY, .max_items = 2, .items = &count };
static const struct schema_property line_members[] = {
	{ .name = "name", .schema = &name, .is_required = true },
	{ .name = "count", .schema = &count, .fallback = "1" },
	{ 0 },
};
static const struct schema line = { .types = SCHEMA_OBJECT, .properties = line_members };
static const struct schema lines = { .types = SCHEMA_ARRAY, .max_items = 2, .items = &line };
static const struct schema_property members[] = {
	{ .name = "name", .schema = &name },   { .name = "note", .schema = &note },
	{ .name = "pin", .schema = &pin },     { .name = "counts", .schema = &counts },
	{ .name = "lines", .schema = &lines }, { 0 },
};
static const struct schema request = { .types = SCHEMA_OBJECT, .properties = members };

/* The accepted arguments as JSON, or "CODE PARAM". Finishes b. */
static const char *result_of(struct json_body *b)
{
	static char text[256];

	if (validator_check(b, &request) == CODE_OK)
		text[json_dumpb(b->root, text, sizeof(text) - 1, JSON_COMPACT)] = '\0';
	else
		snprintf(text, sizeof(text), "%s %s", code_name(b->code), b->param);
	body_finish(b);
	return text;
}

static const char *of_body(const char *text)
{
	struct json_body b;

	body_init(&b, text, strlen(text));
	return result_of(&b);
}

static const char *of_parameter(const char *key, const char *text, int times)
{
	struct json_body b;

	body_init(&b, "", 0);
	for (int i = 0; i < times; i++)
		validator_add_parameter(&b, &request, key, text);
	return result_of(&b);
}

static void lengths_count_characters_unless_bytes_are_limited(void **state)
{
	(void)state;
	assert_string_equal(of_body("{\"name\":\"一𠮷三\"}"), "{\"name\":\"一𠮷三\"}");
	assert_string_equal(of_body("{\"name\":\"abcd\"}"), "bad_value name");
	assert_string_equal(of_body("{\"name\":\"\"}"), "bad_value name");
	assert_string_equal(of_body("{\"note\":\"一二\"}"), "bad_value note");
}

static void a_long_chinese_text_is_refused_with_the_limit_that_applies(void **state)
{
	struct json_body b;

	(void)state;
	body_init(&b, "", 0);
	validator_add_parameter(&b, &request, "note", "一二三四五");
	assert_string_equal(result_of(&b), "bad_value note");
	assert_string_equal(b.detail_zh, "最多 4 字节，即 1 个汉字");
}

static void a_line_break_needs_permission_and_passes_no_pattern(void **state)
{
	(void)state;
	assert_string_equal(of_body("{\"name\":\"a\\n\"}"), "bad_value name");
	assert_string_equal(of_body("{\"note\":\"a\\n\"}"), "{\"note\":\"a\\n\"}");
	assert_string_equal(of_body("{\"pin\":\"1\\nx\"}"), "bad_value pin");
}

static void null_is_absent_unless_the_type_has_it(void **state)
{
	(void)state;
	assert_string_equal(of_body("{\"name\":null,\"note\":null}"), "{\"note\":null}");
	assert_string_equal(of_body("{\"lines\":[{\"name\":null}]}"), "bad_value lines[0].name");
	assert_string_equal(of_body("{\"other\":null}"), "unknown_field other");
}

static void nested_objects_are_closed_and_get_their_defaults(void **state)
{
	(void)state;
	assert_string_equal(of_body("{\"lines\":[{\"name\":\"a\"}]}"),
			    "{\"lines\":[{\"name\":\"a\",\"count\":1}]}");
	assert_string_equal(of_body("{\"lines\":[{\"name\":\"a\"},{\"count\":2}]}"),
			    "missing_field lines[1].name");
	assert_string_equal(of_body("{\"lines\":[{\"nmae\":\"a\"}]}"),
			    "unknown_field lines[0].nmae");
}

static void parameters_get_their_types_and_never_wrap(void **state)
{
	static const char *const wrong[] = {
		"", "-", "+1", " 1", "1.0", "-2", "9223372036854775808"
	};

	(void)state;
	assert_string_equal(of_parameter("counts", "-1,07", 1), "{\"counts\":[-1,7]}");
	assert_string_equal(of_parameter("pin", "07", 1), "{\"pin\":\"07\"}");
	assert_string_equal(of_parameter("counts", "1,2,3", 1), "bad_value counts");
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_string_equal(of_parameter("counts", wrong[i], 1), "bad_value counts[0]");
}

static void a_parameter_is_utf8_and_comes_once(void **state)
{
	(void)state;
	assert_string_equal(of_parameter("name", "a", 2), "bad_value name");
	assert_string_equal(of_parameter("name", "\xff", 1), "bad_value name");
	assert_string_equal(of_parameter("\xff", "a", 1), "unknown_field ?");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(lengths_count_characters_unless_bytes_are_limited),
		cmocka_unit_test(a_long_chinese_text_is_refused_with_the_limit_that_applies),
		cmocka_unit_test(a_line_break_needs_permission_and_passes_no_pattern),
		cmocka_unit_test(null_is_absent_unless_the_type_has_it),
		cmocka_unit_test(nested_objects_are_closed_and_get_their_defaults),
		cmocka_unit_test(parameters_get_their_types_and_never_wrap),
		cmocka_unit_test(a_parameter_is_utf8_and_comes_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
