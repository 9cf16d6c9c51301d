/* Tests when a user may end a store's incarnation or release its value, and which refusal comes first. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "hq/core/incarnation_end.h"

/* A request against which nothing speaks. */
static struct end_case plain(int verb)
{
	return (struct end_case){ .verb = (enum end_verb)verb,
				  .has_incarnation = true,
				  .releases = verb == END_RELEASE,
				  .has_successor_store = verb == END_CLOSE };
}

static void no_verb_works_without_an_incarnation(void **state)
{
	(void)state;
	for (int verb = END_REPLACE; verb <= END_RELEASE; verb++) {
		struct end_case c = plain(verb);

		c.has_incarnation = false;
		assert_int_equal(incarnation_end_decide(&c), END_NOTHING_STRANDED);
	}
}

static void a_running_host_is_fenced_only_after_a_confirmation(void **state)
{
	(void)state;
	for (int verb = END_REPLACE; verb <= END_CLOSE; verb++) {
		struct end_case c = plain(verb);

		assert_int_equal(incarnation_end_decide(&c), END_DO_FENCE);
		c.is_alive = true;
		assert_int_equal(incarnation_end_decide(&c), END_STILL_ALIVE);
		c.is_confirmed = true;
		assert_int_equal(incarnation_end_decide(&c), END_DO_FENCE);
	}
}

static void open_online_orders_prevent_only_a_closing(void **state)
{
	struct end_case closing = plain(END_CLOSE), replacing = plain(END_REPLACE);

	(void)state;
	closing.has_online_orders = replacing.has_online_orders = closing.is_confirmed = true;
	assert_int_equal(incarnation_end_decide(&closing), END_ONLINE_ORDERS_OPEN);
	assert_int_equal(incarnation_end_decide(&replacing), END_DO_FENCE);
}

static void a_confirmation_gives_up_queued_orders_only_if_their_host_is_gone(void **state)
{
	struct end_case c = plain(END_REPLACE);

	(void)state;
	c.has_queued_orders = true;
	assert_int_equal(incarnation_end_decide(&c), END_ORDERS_QUEUED);
	c.is_confirmed = true;
	assert_int_equal(incarnation_end_decide(&c), END_DO_FENCE);
	c.is_alive = true;
	assert_int_equal(incarnation_end_decide(&c), END_ORDERS_QUEUED);
	c.gives_up_queue = true;
	assert_int_equal(incarnation_end_decide(&c), END_DO_FENCE);
}

static void fencing_needs_no_approval_unless_it_releases(void **state)
{
	(void)state;
	for (int verb = END_REPLACE; verb <= END_CLOSE; verb++) {
		struct end_case c = plain(verb);

		c.needs_approval = true;
		assert_int_equal(incarnation_end_decide(&c), END_DO_FENCE);
		c.releases = true;
		assert_int_equal(incarnation_end_decide(&c), END_RELEASE_NEEDS_APPROVAL);
		c.needs_approval = false;
		assert_int_equal(incarnation_end_decide(&c), END_DO_FENCE);
	}
}

static void a_release_alone_is_done_or_proposed_in_any_state_of_the_store(void **state)
{
	struct end_case c = plain(END_RELEASE);

	(void)state;
	c.is_store_closed = c.is_alive = true;
	assert_int_equal(incarnation_end_decide(&c), END_DO_RELEASE);
	c.needs_approval = true;
	assert_int_equal(incarnation_end_decide(&c), END_PROPOSE_RELEASE);
}

static void the_host_of_a_closed_store_can_only_be_revoked(void **state)
{
	(void)state;
	for (int verb = END_REPLACE; verb <= END_CLOSE; verb++) {
		struct end_case c = plain(verb);

		c.is_store_closed = true;
		assert_int_equal(incarnation_end_decide(&c),
				 verb == END_REVOKE ? END_DO_FENCE : END_STORE_CLOSED);
	}
}

static void the_confirmation_is_asked_for_after_all_other_refusals(void **state)
{
	struct end_case c = { .verb = END_CLOSE,
			      .releases = true,
			      .needs_approval = true,
			      .is_store_closed = true,
			      .is_alive = true };

	(void)state;
	assert_int_equal(incarnation_end_decide(&c), END_NOTHING_STRANDED);
	c.has_incarnation = true;
	assert_int_equal(incarnation_end_decide(&c), END_RELEASE_NEEDS_APPROVAL);
	c.releases = false;
	assert_int_equal(incarnation_end_decide(&c), END_STORE_CLOSED);
	c.is_store_closed = false;
	assert_int_equal(incarnation_end_decide(&c), END_NO_SUCCESSOR_STORE);
	c.has_successor_store = true;
	assert_int_equal(incarnation_end_decide(&c), END_STILL_ALIVE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_verb_works_without_an_incarnation),
		cmocka_unit_test(a_running_host_is_fenced_only_after_a_confirmation),
		cmocka_unit_test(open_online_orders_prevent_only_a_closing),
		cmocka_unit_test(a_confirmation_gives_up_queued_orders_only_if_their_host_is_gone),
		cmocka_unit_test(fencing_needs_no_approval_unless_it_releases),
		cmocka_unit_test(a_release_alone_is_done_or_proposed_in_any_state_of_the_store),
		cmocka_unit_test(the_host_of_a_closed_store_can_only_be_revoked),
		cmocka_unit_test(the_confirmation_is_asked_for_after_all_other_refusals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
