/* Tests the states of a store payment on its host, under answers that come late, twice or out of order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "store-agent/core/payment.h"

#define RESULT(name) TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_##name

static enum payment_state after(enum payment_state from, unsigned result, bool was_never_sent)
{
	Trib__V1__PaymentAnswer answer = { .result = (Trib__V1__PaymentResult)result };
	struct store_payment p = { .state = from };
	bool has_changed = payment_on_answer(&p, &answer, was_never_sent);

	assert_int_equal(has_changed, p.state != from);
	return p.state;
}

static void no_answer_revives_a_voided_payment_or_voids_a_used_one(void **state)
{
	(void)state;
	for (unsigned result = 0; result <= RESULT(NOT_SENT) + 1; result++) {
		assert_true(after(PAYMENT_VOIDED, result, true) >= PAYMENT_VOIDED);
		assert_int_equal(after(PAYMENT_ENDED, result, true), PAYMENT_ENDED);
		assert_int_equal(after(PAYMENT_USED, result, true), PAYMENT_USED);
	}
	assert_int_equal(after(PAYMENT_PAID, RESULT(PENDING), false), PAYMENT_PAID);
}

static void an_outage_voids_only_what_was_never_sent(void **state)
{
	(void)state;
	assert_int_equal(after(PAYMENT_PENDING, RESULT(NOT_SENT), true), PAYMENT_VOIDED);
	assert_int_equal(after(PAYMENT_PENDING, RESULT(NOT_SENT), false), PAYMENT_PENDING);
	assert_int_equal(after(PAYMENT_PAID, RESULT(NOT_SENT), true), PAYMENT_PAID);
}

static void a_failed_payment_is_voided_until_it_has_ended(void **state)
{
	struct store_payment p = { .state = after(PAYMENT_PENDING, RESULT(FAILED), false) };

	(void)state;
	assert_int_equal(payment_pause_ms(&p, 0), 0);
	assert_int_equal(payment_pause_ms(&p, 1000000), 60000);
	p.state = after(p.state, RESULT(ENDED), false);
	assert_int_equal(payment_pause_ms(&p, 0), PAYMENT_NEVER);
}

static void a_queued_order_waits_while_its_customer_pays_by_code(void **state)
{
	const struct agent_command c = { .verb = AGENT_VERB_SALE, .queue = QUEUE_ROLE_SEND };
	struct store_payment p = { .state = PAYMENT_PENDING };
	const struct agent_loaded l = { .n_payments = 1, .payments = &p };
	struct till_facts facts = { 0 };

	(void)state;
	assert_int_equal(payment_judge_order(&c, &l, NULL, &facts), CODE_ORDER_IN_PROGRESS);
	p.state = PAYMENT_VOIDED;
	assert_int_equal(payment_judge_order(&c, &l, NULL, &facts), CODE_OK);
}

static void a_cashier_voids_their_own_payment_for_ten_minutes(void **state)
{
	struct agent_command c = {
		.lane = 1, .operator_name = "7", .lacked_rights = STAFF_REFUND, .wall_ms = 600000
	};
	const struct store_payment p = { .state = PAYMENT_PAID, .lane = 1, .operator_name = "7" };

	(void)state;
	assert_true(payment_may_void(&c, &p));
	c.wall_ms++;
	assert_false(payment_may_void(&c, &p));
}

static void a_number_has_its_node_and_keeps_order_and_code_apart(void **state)
{
	static const uint8_t key[ACCOUNT_KEY_BYTES] = { 1 };
	char ref[STORE_PAYMENT_REF_BYTES], other[STORE_PAYMENT_REF_BYTES];

	(void)state;
	store_payment_make_ref(key, NODE_MAX, "sale", "A28", "2800000000000000", ref);
	store_payment_make_ref(key, NODE_MAX, "sale", "A", "282800000000000000", other);
	assert_int_equal(store_payment_node(ref), NODE_MAX);
	assert_string_not_equal(ref, other);
	ref[STORE_PAYMENT_REF_BYTES - 2] = '\0';
	assert_false(store_payment_is_ref(ref));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_answer_revives_a_voided_payment_or_voids_a_used_one),
		cmocka_unit_test(an_outage_voids_only_what_was_never_sent),
		cmocka_unit_test(a_failed_payment_is_voided_until_it_has_ended),
		cmocka_unit_test(a_queued_order_waits_while_its_customer_pays_by_code),
		cmocka_unit_test(a_cashier_voids_their_own_payment_for_ten_minutes),
		cmocka_unit_test(a_number_has_its_node_and_keeps_order_and_code_apart),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
