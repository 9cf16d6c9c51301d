/* Tests what a store needs to change a card, also one whose host asks for what no till could. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "hq/core/card_change.h"

#define FIRST TRIB__V1__CARD_ACTION__CARD_UNBLOCK
#define LAST TRIB__V1__CARD_ACTION__CARD_NEW_PIN

/* A request that makes sense, for a balance above the limit, without any proof. */
static struct card_case bare(int action)
{
	return (struct card_case){
		.action = (Trib__V1__CardAction)action,
		.own = { .is_known = true, .n_cards = 1 },
		.other = { .is_known = action == TRIB__V1__CARD_ACTION__CARD_MERGE, .n_cards = 1 },
		.n_fitting = 1,
		.is_from_store = true,
		.balance = 101,
		.replace_limit = 100,
		.changes_left = 1
	};
}

static void the_id_of_an_account_is_enough_only_for_hq(void **state)
{
	(void)state;
	for (int action = FIRST; action <= LAST; action++) {
		struct card_case c = bare(action);

		assert_true(card_change_decide(&c) > CARD_DONE_BEFORE);
		c.is_from_store = false;
		assert_int_equal(card_change_decide(&c), CARD_DONE);
	}
}

static void a_card_without_its_pin_gets_only_another_card_with_that_pin(void **state)
{
	(void)state;
	for (int action = FIRST; action <= LAST; action++) {
		struct card_case c = bare(action);

		c.is_card_shown = c.own.has_pin = true;
		assert_int_equal(card_change_decide(&c) == CARD_DONE,
				 action == TRIB__V1__CARD_ACTION__CARD_REPLACE);
		c.own.is_pin_given = c.own.is_pin_right = true;
		assert_int_equal(card_change_decide(&c), CARD_DONE);
	}
}

static void a_blocked_card_proves_nothing_and_a_replaced_one_cannot_change(void **state)
{
	(void)state;
	for (int action = FIRST; action <= LAST; action++) {
		struct card_case c = bare(action);

		c.is_card_shown = true;
		c.own.state = CARD_BLOCKED;
		assert_true(card_change_decide(&c) > CARD_DONE_BEFORE);
		c.own.has_pin = c.own.is_pin_given = c.own.is_pin_right = true;
		assert_int_equal(card_change_decide(&c) == CARD_DONE,
				 action <= TRIB__V1__CARD_ACTION__CARD_REPLACE);
		c.own.state = CARD_REPLACED;
		assert_int_equal(card_change_decide(&c), CARD_IS_REPLACED);
	}
}

static void only_a_change_that_relies_on_a_small_balance_is_counted(void **state)
{
	const int actions[] = { TRIB__V1__CARD_ACTION__CARD_UNBLOCK,
				TRIB__V1__CARD_ACTION__CARD_REPLACE,
				TRIB__V1__CARD_ACTION__CARD_NEW_PIN };

	(void)state;
	for (size_t i = 0; i < 2 * sizeof(actions) / sizeof(actions[0]); i++) {
		struct card_case c = bare(actions[i / 2]);

		c.is_from_store = i % 2 == 0;
		c.needs_approval = !c.is_from_store;
		c.is_card_shown = c.action == TRIB__V1__CARD_ACTION__CARD_UNBLOCK;
		c.own.state = c.is_card_shown ? CARD_BLOCKED : CARD_ACTIVE;
		assert_int_equal(card_change_decide(&c), CARD_NEEDS_SUPPORT);
		c.balance = c.replace_limit;
		assert_int_equal(card_change_decide(&c), CARD_NEEDS_QUOTA);
		c.is_counted = true;
		assert_int_equal(card_change_decide(&c), CARD_DONE);
		c.is_counted = c.needs_approval = false;
		c.own.has_pin = c.own.is_pin_given = c.own.is_pin_right = c.is_from_store;
		assert_int_equal(card_change_decide(&c), CARD_DONE);
	}
}

static void no_account_gets_more_cards_than_its_facts_can_list(void **state)
{
	(void)state;
	for (int action = TRIB__V1__CARD_ACTION__CARD_REPLACE;
	     action <= TRIB__V1__CARD_ACTION__CARD_MERGE; action++) {
		struct card_case c = bare(action);

		c.is_from_store = false;
		c.own.n_cards = CARDS_MAX - 1;
		assert_int_equal(card_change_decide(&c), CARD_DONE);
		c.own.n_cards++;
		assert_int_equal(card_change_decide(&c), CARD_TOO_MANY);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_id_of_an_account_is_enough_only_for_hq),
		cmocka_unit_test(a_card_without_its_pin_gets_only_another_card_with_that_pin),
		cmocka_unit_test(a_blocked_card_proves_nothing_and_a_replaced_one_cannot_change),
		cmocka_unit_test(only_a_change_that_relies_on_a_small_balance_is_counted),
		cmocka_unit_test(no_account_gets_more_cards_than_its_facts_can_list),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
