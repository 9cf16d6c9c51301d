/* Runs the decisions about renewals for years, against the gateways' rules as their documentation gives them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <time.h>

#include "common/core/ledger/membership.h"
#include "crm/core/renewal.h"

#define HOUR_S INT64_C(3600)
#define DAY_S (24 * HOUR_S)
#define PRICE 2500
#define NOTICE_DAYS 5
#define PERIODS 6

/* A subscription, and the world around it. */
struct world {
	struct renewal r;
	int32_t months;
	int64_t now_s;
	uint64_t random;
	int32_t store_day; /* on which the member pays this period in a store; or 0 */
	int32_t wechat_notice_day, alipay_day; /* what the gateway has */
	int32_t n_paid, n_charges;
};

static bool happens(struct world *w, uint32_t percent)
{
	w->random = w->random * UINT64_C(6364136223846793005) + 1442695040888963407;
	return (w->random >> 33) % 100 < percent;
}

static int32_t today(const struct world *w)
{
	return (int32_t)(w->now_s / DAY_S);
}

static int day_of_month(int32_t day)
{
	time_t at = day * DAY_S;
	struct tm tm;

	return gmtime_r(&at, &tm)->tm_mday;
}

/* The books get a period, and so a new cycle begins. */
static void add_period(struct world *w)
{
	int32_t first = w->r.paid_until < today(w) ? today(w) : w->r.paid_until + 1;

	w->r = (struct renewal){ .method = w->r.method,
				 .agreed_price = PRICE,
				 .price = PRICE,
				 .checked_s = w->r.checked_s,
				 .next_day = w->r.next_day,
				 .paid_until = membership_last_day(first, w->months) };
	w->store_day = happens(w, 10) ? w->r.paid_until - 9 + (int32_t)((w->random >> 40) % 13) : 0;
	w->n_paid++;
}

static void assert_in_hours(const struct world *w)
{
	assert_in_range(w->now_s % DAY_S, 9 * HOUR_S, 21 * HOUR_S - 1);
}

static void charge(struct world *w, int64_t amount)
{
	assert_in_hours(w);
	assert_int_equal(amount, PRICE);
	assert_in_range(today(w), w->r.notice_day + NOTICE_DAYS, w->r.notice_day + 14);
	assert_true(today(w) >= w->r.paid_until && today(w) > w->r.last_failure_day);
	if (w->r.method == RENEWAL_WECHAT)
		assert_in_range(today(w), w->wechat_notice_day + 2, w->wechat_notice_day + 8);
	if (w->r.method == RENEWAL_ALIPAY)
		assert_in_range(today(w), w->alipay_day - 5, w->alipay_day);

	w->n_charges++;
	if (happens(w, 20)) {
		if (w->r.n_failures++ == 0)
			w->r.first_failure_day = today(w);
		w->r.last_failure_day = today(w);
		return;
	}
	w->wechat_notice_day = 0; /* a notice allows one success */
	w->alipay_day = membership_last_day(w->alipay_day, w->months) + 1;
	add_period(w);
}

/* Returns false once the subscription has ended. */
static bool step(struct world *w)
{
	struct renewal_decision d = renewal_decide(&w->r, NOTICE_DAYS, w->now_s);

	switch (d.action) {
	case RENEWAL_WAIT:
		assert_in_range(d.wake_s, w->now_s + 1,
				(today(w) + 1) * DAY_S + 9 * HOUR_S); /* RN8 */
		/* The daemon may be late, even for days. */
		w->now_s =
			d.wake_s + (happens(w, 3) ? (int64_t)((w->random >> 20) % (3 * DAY_S)) : 0);
		if (w->store_day != 0 && today(w) >= w->store_day)
			add_period(w);
		break;
	case RENEWAL_NOTIFY:
		w->r.queued_day = w->r.notice_day = today(w);
		w->r.notice_price = d.amount;
		break;
	case RENEWAL_WARN:
		w->r.is_warned = true;
		break;
	case RENEWAL_CHECK:
		w->r.checked_s = w->now_s;
		w->r.next_day = w->alipay_day;
		break;
	case RENEWAL_ANNOUNCE:
		assert_in_hours(w);
		assert_true(today(w) > w->wechat_notice_day + 8);
		w->r.announced_day = w->wechat_notice_day = today(w);
		break;
	case RENEWAL_MOVE:
		assert_true(d.day > w->alipay_day && day_of_month(d.day) <= 28);
		w->alipay_day = d.day;
		w->r.checked_s = 0;
		break;
	case RENEWAL_QUOTE:
		w->r.quoted_s = w->now_s;
		w->r.quoted_price = PRICE;
		break;
	case RENEWAL_CHARGE:
		charge(w, d.amount);
		break;
	case RENEWAL_END:
	case RENEWAL_HAND_OVER:
	case RENEWAL_TERMINATE:
		assert_string_equal(
			d.reason,
			"payment_failed"); /* so none was left unbilled until it expired */
		assert_int_equal(w->r.n_failures, 3);
		return false;
	}
	return true;
}

static int32_t run(enum renewal_method method, int32_t months, int32_t start)
{
	struct world w = { .r.method = method,
			   .months = months,
			   .now_s = start * DAY_S + 12 * HOUR_S,
			   .random = (uint64_t)start * 1000 + (uint64_t)months * 10 + method };

	add_period(&w);
	w.alipay_day = renewal_alipay_day(renewal_first_day(w.r.paid_until, start, NOTICE_DAYS));
	assert_true(day_of_month(w.alipay_day) <= 28);
	for (int n = 0; w.n_paid <= PERIODS && step(&w); n++)
		assert_true(n < 10000);
	return w.n_charges;
}

static void no_attempt_falls_outside_a_window_for_any_start_day_of_four_years(void **state)
{
	static const int32_t cycles[] = { 1, 3, 12 };
	int32_t n_charges = 0;

	(void)state;
	for (int32_t start = month_start(2027, 1); start < month_start(2031, 1); start++) {
		for (size_t i = 0; i < 3; i++)
			n_charges += run(RENEWAL_STORED_VALUE, cycles[i], start) +
				     run(RENEWAL_WECHAT, cycles[i], start) +
				     run(RENEWAL_ALIPAY, cycles[i], start);
	}
	print_message("# %d attempts\n", n_charges);
	assert_true(n_charges > 1461 * 9 * PERIODS);
}

static void alipay_gets_the_day_itself_or_the_next_first(void **state)
{
	(void)state;
	for (int32_t day = month_start(2026, 1); day < month_start(2101, 1); day++) {
		int32_t expected = day;

		while (day_of_month(expected) > 28)
			expected++;
		assert_int_equal(renewal_alipay_day(day), expected);
	}
}

/* A subscription that is charged at noon of the day 20000. */
static struct renewal due(void)
{
	return (struct renewal){ .agreed_price = PRICE,
				 .price = PRICE,
				 .paid_until = 20000,
				 .notice_day = 19993,
				 .notice_price = PRICE };
}

static enum renewal_action action_at(struct renewal r, int32_t day, int64_t second)
{
	return renewal_decide(&r, NOTICE_DAYS, day * DAY_S + second).action;
}

static void rn1_holds_at_its_bounds(void **state)
{
	struct renewal dearer = due(), future = due();

	(void)state;
	dearer.notice_price--;
	future.notice_day = 20030;
	assert_int_equal(action_at(due(), 20000, 9 * HOUR_S - 1), RENEWAL_WAIT);
	assert_int_equal(action_at(due(), 20000, 9 * HOUR_S), RENEWAL_CHARGE);
	assert_int_equal(action_at(due(), 20000, 21 * HOUR_S), RENEWAL_WAIT);
	assert_int_equal(action_at(due(), 20007, 12 * HOUR_S), RENEWAL_CHARGE);
	assert_int_equal(action_at(due(), 20008, 12 * HOUR_S), RENEWAL_NOTIFY);
	assert_int_equal(action_at(dearer, 20000, 12 * HOUR_S), RENEWAL_NOTIFY);
	assert_int_equal(action_at(future, 20000, 12 * HOUR_S), RENEWAL_NOTIFY);
}

static void a_subscription_expires_after_60_days_unless_an_attempt_is_pending(void **state)
{
	struct renewal pending = due();

	(void)state;
	pending.is_pending = true;
	assert_int_equal(action_at(due(), 20060, 12 * HOUR_S), RENEWAL_NOTIFY);
	assert_int_equal(action_at(due(), 20061, 12 * HOUR_S), RENEWAL_END);
	assert_int_equal(action_at(pending, 20061, 12 * HOUR_S), RENEWAL_WAIT);
}

static void a_check_does_not_expire_while_its_quote_waits_in_a_queue(void **state)
{
	struct renewal r = due();

	(void)state;
	r.method = RENEWAL_ALIPAY;
	r.next_day = 20000;
	r.checked_s = 20000 * DAY_S + 9 * HOUR_S;
	r.quoted_s = 20000 * DAY_S + 12 * HOUR_S;
	r.quoted_price = PRICE;
	assert_int_equal(action_at(r, 20000, 12 * HOUR_S), RENEWAL_CHARGE);
	assert_int_equal(action_at(r, 20000, 13 * HOUR_S), RENEWAL_QUOTE);
	assert_int_equal(action_at(r, 20001, 12 * HOUR_S), RENEWAL_CHECK);
}

static void a_member_keeps_the_days_of_notice_to_which_they_have_agreed(void **state)
{
	struct renewal r = due();

	(void)state;
	r.agreed_notice_days = 10;
	r.notice_day = 19993;
	assert_int_equal(action_at(r, 20002, 12 * HOUR_S), RENEWAL_WAIT);
	assert_int_equal(action_at(r, 20003, 12 * HOUR_S), RENEWAL_CHARGE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_attempt_falls_outside_a_window_for_any_start_day_of_four_years),
		cmocka_unit_test(alipay_gets_the_day_itself_or_the_next_first),
		cmocka_unit_test(a_member_keeps_the_days_of_notice_to_which_they_have_agreed),
		cmocka_unit_test(rn1_holds_at_its_bounds),
		cmocka_unit_test(a_check_does_not_expire_while_its_quote_waits_in_a_queue),
		cmocka_unit_test(a_subscription_expires_after_60_days_unless_an_attempt_is_pending),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
