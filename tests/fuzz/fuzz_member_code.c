/* Target: what a till sends as `card_no`. A text that is accepted as a member code is the only text of that code, and
 * can be no card number. */
#include <string.h>

#include "common/core/member_code.h"
#include "tests/fuzz/fuzz.h"

static void check_time(const struct member_code *code, int64_t now_s)
{
	int64_t time_s;

	if (!member_code_is_fresh(code, now_s, &time_s))
		return;
	assert(llabs(time_s - now_s) <= MEMBER_CODE_FRESH_S);
	assert((time_s - code->time) % MEMBER_CODE_TIME_MODULUS == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = calloc(1, size + 1), again[MEMBER_CODE_DIGITS + 1];
	struct member_code code;

	assert(text != NULL);
	if (size > 0)
		memcpy(text, data, size);
	if (member_code_is_within(text))
		assert(card_no_has_too_many_digits(text));
	if (member_code_parse(text, &code) == 0) {
		member_code_format(&code, again);
		if (strcmp(again, text) != 0 || !member_code_is_within(text))
			fuzz_fail("a code reads differently the second time");
		check_time(&code, code.hq_tag); /* any number of the input serves as a clock */
	}
	free(text);
	return 0;
}
