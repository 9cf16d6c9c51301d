/* Runs each row of a table as a cmocka test. A row begins with its name, and is the test's *state. */
#ifndef TRIB_TESTS_CASE_TABLE_H
#define TRIB_TESTS_CASE_TABLE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define ADD_TABLE(rows, check) \
	case_table_add(rows, sizeof(rows) / sizeof(rows[0]), sizeof(rows[0]), check)
#define ADD_TEST(test) case_table_add(&(const char *){ #test }, 1, 0, test)

void case_table_add(const void *rows, size_t n, size_t row_bytes, CMUnitTestFunction check);

/* Run all that was added, and return how many tests have failed. The fixtures may be NULL. */
int case_table_run(CMFixtureFunction setup, CMFixtureFunction teardown);

#endif
