/* The periods of budgets. tests/integration/entitlements/test_budgets.py sells against them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <time.h>

#include "common/core/till/budget.h"

static void a_month_begins_as_in_the_calendar(void **state)
{
	(void)state;
	for (int32_t day = 0; day < 200000; day++) {
		time_t at = (time_t)day * 86400;
		struct tm date;

		assert_non_null(gmtime_r(&at, &date));
		assert_int_equal(budget_first_day(BUDGET_MONTH, day), day - (date.tm_mday - 1));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_month_begins_as_in_the_calendar),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
