/* Tests what HQ allows a host whose journal was damaged. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hq/core/succession.h"

static void claiming_damage_never_changes_the_verdict(void **state)
{
	(void)state;
	for (unsigned bits = 0; bits < 128; bits++) {
		struct succession_facts f = { .state = bits & 3,
					      .is_promised = bits & 4,
					      .is_carrier = bits & 8,
					      .has_clone = bits & 16,
					      .is_same_machine = bits & 32,
					      .offline_ms = bits & 64,
					      .quiet_ms = 1 };
		enum succession without = succession_judge(&f);

		f.is_damaged = true;
		assert_int_equal(succession_judge(&f), without);
	}
}

static void lost_entries_need_an_operator(void **state)
{
	struct succession_facts f = { .is_same_machine = true, .is_damaged = true };
	(void)state;

	assert_int_equal(succession_judge(&f), SUCCESSION_PROMISE);
	f.has_lost_entries = true;
	assert_int_equal(succession_judge(&f), SUCCESSION_NEEDS_OPERATOR);
	f.is_promised = f.is_relay_ahead = true;
	assert_int_equal(succession_judge(&f), SUCCESSION_WAIT);
}

static void any_sign_of_a_loss_or_a_copy_leaves_the_value_stranded(void **state)
{
	(void)state;
	for (int sign = 0; sign < 8; sign++) {
		const struct succession_facts f = { .state = sign == 1 ? INCARNATION_REVOKED :
									 INCARNATION_ENDING,
						    .is_promised = sign != 2,
						    .has_clone = sign == 3,
						    .is_same_machine = sign != 4,
						    .is_run_old = sign == 5,
						    .is_damaged = sign != 6,
						    .has_lost_entries = sign == 7 };

		assert_int_equal(succession_may_end(&f), sign == 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(claiming_damage_never_changes_the_verdict),
		cmocka_unit_test(lost_entries_need_an_operator),
		cmocka_unit_test(any_sign_of_a_loss_or_a_copy_leaves_the_value_stranded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
