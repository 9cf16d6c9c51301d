#include "tests/unit/hq/case_table.h"

#include <assert.h>

#define MAX_TESTS 128

static struct CMUnitTest tests[MAX_TESTS];
static size_t n_tests;

void case_table_add(const void *rows, size_t n, size_t row_bytes, CMUnitTestFunction check)
{
	assert(n_tests + n <= MAX_TESTS);
	for (size_t i = 0; i < n; i++) {
		void *row = (char *)rows + i * row_bytes;

		tests[n_tests++] = (struct CMUnitTest){ .name = *(const char **)row,
							.test_func = check,
							.initial_state = row };
	}
}

int case_table_run(CMFixtureFunction setup, CMFixtureFunction teardown)
{
	for (size_t i = 0; i < n_tests; i++) {
		tests[i].setup_func = setup;
		tests[i].teardown_func = teardown;
	}
	return _cmocka_run_group_tests("cases", tests, n_tests, NULL, NULL);
}
