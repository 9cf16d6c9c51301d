/* Target: the body of a form of the member's page. A value that is accepted is valid text, and reads the same when it
 * is encoded and read again. */
#include <string.h>

#include "common/core/ledger/entry.h"
#include "crm/io/page/common/form.h"
#include "tests/fuzz/fuzz.h"

#define VALUE_BYTES 64

static void read_again(const char *value)
{
	char body[3 * VALUE_BYTES + 3] = "a=", again[VALUE_BYTES];

	for (size_t i = 0; value[i] != '\0'; i++)
		snprintf(body + 2 + 3 * i, 4, "%%%02x", (unsigned char)value[i]);
	if (form_read(body, "a", again, sizeof(again)) < 0 || strcmp(again, value) != 0)
		fuzz_fail("a value reads differently the second time");
}

/* The buffer has exactly `cap` bytes, so that the sanitizer sees an overflow. */
static void read_field(const char *body, const char *name, size_t cap)
{
	char *value = malloc(cap);

	assert(value != NULL);
	if (form_read(body, name, value, cap) < 0) {
		assert(value[0] == '\0');
	} else {
		assert(text_is_valid(value, cap - 1));
		read_again(value);
	}
	free(value);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *body = calloc(1, size + 1);

	assert(body != NULL);
	if (size > 0)
		memcpy(body, data, size);
	read_field(body, "a", 1);
	read_field(body, "code", 7);
	read_field(body, "text", VALUE_BYTES);
	free(body);
	return 0;
}
