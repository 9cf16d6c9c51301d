/* wire_check() tells all fields of the largest message apart. */
#include "common/core/wire_check.h"
#include "tests/unit/common/till_fixture.h"

static const ProtobufCMessageDescriptor *const entry = &trib__v1__entry__descriptor;

/* Append the field with an empty value. */
static size_t put_field(uint8_t *to, size_t len, const ProtobufCFieldDescriptor *d)
{
	bool has_length = d->type == PROTOBUF_C_TYPE_STRING || d->type == PROTOBUF_C_TYPE_BYTES ||
			  d->type == PROTOBUF_C_TYPE_MESSAGE;
	uint32_t tag = d->id << 3 | (has_length ? 2u : 0u);

	for (; tag >= 0x80; tag >>= 7)
		to[len++] = (uint8_t)(tag | 0x80);
	to[len++] = (uint8_t)tag;
	to[len++] = 0;
	return len;
}

static bool is_body(const ProtobufCFieldDescriptor *d)
{
	return (d->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
}

static void any_two_fields_of_an_entry_pass_unless_they_are_the_same_or_bodies(void **state)
{
	const ProtobufCFieldDescriptor *end = entry->fields + entry->n_fields;
	uint8_t bytes[16];

	(void)state;
	for (const ProtobufCFieldDescriptor *a = entry->fields; a < end; a++) {
		for (const ProtobufCFieldDescriptor *b = entry->fields; b < end; b++) {
			bool is_twice = a == b && a->label != PROTOBUF_C_LABEL_REPEATED;
			size_t len = put_field(bytes, put_field(bytes, 0, a), b);

			assert_int_equal(wire_check(entry, bytes, len),
					 is_twice || (is_body(a) && is_body(b)) ? ERR_INVALID : 0);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			any_two_fields_of_an_entry_pass_unless_they_are_the_same_or_bodies),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
