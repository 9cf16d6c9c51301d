/* Tests random pauses, early returns, merges and transfers against a count of the days on which the
 * tier holds, and the day on which a refunded period ends. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include <string.h>

#include "hq/core/pause_change.h"

#define START 20000
#define DAYS 20 /* of each of the two periods */
#define LAST_CHANGE (START + 40)
#define END (START + 400)

static struct {
	Trib__V1__Membership plan;
	Trib__V1__MembershipFact periods[2], *list[2];
	Trib__V1__MembershipFacts facts;
	Trib__V1__Pause pauses[LAST_CHANGE - START], *of_period[2][LAST_CHANGE - START];
	uint32_t random;
} w;

static int32_t below(int32_t n)
{
	w.random = w.random * 1664525u + 1013904223u;
	return (int32_t)(w.random >> 16) % n;
}

/* The second period was received by a transfer, or has run beside the first until a merge. Returns the
 * days that are left of both on START. */
static int32_t begin(uint32_t seed)
{
	static char gold[] = "gold";
	int32_t used;

	memset(&w, 0, sizeof(w));
	w.random = seed;
	used = below(DAYS);
	w.plan = (Trib__V1__Membership){ .tier = gold, .plan = gold, .last_day = DAYS - 1 };
	for (size_t i = 0; i < 2; i++) {
		w.periods[i] = (Trib__V1__MembershipFact){ .node = 1,
							   .seq = i,
							   .membership = &w.plan,
							   .paid = DAYS * 100,
							   .sold_on = START - used,
							   .pauses = w.of_period[i] };
		w.list[i] = &w.periods[i];
		if (seed % 2 == 0)
			memberships_prepare_merge(
				&(Trib__V1__MembershipFacts){ .n_sold = 1, .sold = &w.list[i] },
				START);
	}
	w.periods[1].days_when_received = seed % 2 == 0 ? 0 : used;
	w.facts = (Trib__V1__MembershipFacts){ .n_sold = 2, .sold = w.list };
	memberships_queue(&w.facts);
	return 2 * (DAYS - used);
}

static void add_pause(Trib__V1__MembershipFact *m, Trib__V1__Pause *p)
{
	size_t at = m->n_pauses++;

	for (; at > 0 && m->pauses[at - 1]->first_day > p->first_day; at--)
		m->pauses[at] = m->pauses[at - 1];
	m->pauses[at] = p;
}

static void drop_withdrawn(Trib__V1__MembershipFact *m)
{
	size_t n = 0;

	for (size_t i = 0; i < m->n_pauses; i++) {
		if (m->pauses[i]->first_day <= m->pauses[i]->last_day)
			m->pauses[n++] = m->pauses[i];
	}
	m->n_pauses = n;
	assert_true(pauses_are_sound(pauses_of_period(m)));
}

/* Returns whether HQ has made the change. */
static bool change_at_random(int32_t today)
{
	Trib__V1__PauseRequest r = { 0 };
	struct pause_case c = { .request = &r, .today = today, .facts = &w.facts };
	Trib__V1__Pause *p = &w.pauses[today - START];
	struct pause_change x;

	c.action = below(3) == 0 ? TRIB__V1__CARD_ACTION__CARD_RESUME :
				   TRIB__V1__CARD_ACTION__CARD_PAUSE;
	r.first_day = below(2) == 0 ? 0 : today - 2 + below(30);
	r.days = c.action == TRIB__V1__CARD_ACTION__CARD_PAUSE ? 1 + below(8) : 0;
	if (pause_change_decide(&c, &x) != CARD_DONE)
		return false;
	*p = (Trib__V1__Pause){ .no = today - START,
				.first_day = x.m.first_day,
				.last_day = x.m.last_day };
	for (size_t i = 0; i < x.m.n_periods; i += 4)
		add_pause(&w.periods[x.periods[i + 2]], p);
	for (size_t i = 0; i < x.m.n_ended; i++)
		w.pauses[x.ended[i]].last_day = x.m.last_day;
	drop_withdrawn(&w.periods[0]);
	drop_withdrawn(&w.periods[1]);
	memberships_queue(&w.facts);
	return true;
}

static int32_t paid_days_after(const Trib__V1__MembershipFact *m, int32_t day)
{
	struct day_range range = { 0, day };
	int32_t n = 0;

	while (membership_next_paid_days(m, range.last, &range))
		n += range.last - range.first + 1;
	return n;
}

static void each_paid_day_is_either_served_or_refundable(void **state)
{
	const Trib__V1__MembershipFact *a = &w.periods[0], *b = &w.periods[1];
	int n_changes = 0;

	(void)state;
	for (uint32_t seed = 0; seed < 500; seed++) {
		int32_t left = begin(seed);

		for (int32_t day = START; day < END; day++) {
			n_changes += day < LAST_CHANGE && below(3) == 0 && change_at_random(day);
			if (membership_holds_on(a, day) || membership_holds_on(b, day))
				left--;
			else
				assert_int_equal(memberships_paused_until(&w.facts, "gold", day) >=
							 day,
						 left > 0);
			assert_int_equal(membership_refund(a, day) + membership_refund(b, day),
					 left * 100);
			assert_int_equal(paid_days_after(a, day) + paid_days_after(b, day), left);
		}
		assert_int_equal(left, 0);
	}
	assert_true(n_changes > 1000);
}

static void a_period_that_was_given_away_keeps_no_refunded_one_running(void **state)
{
	(void)state;
	for (int32_t given_on = START; given_on <= START + 1; given_on++) {
		Trib__V1__MembershipFact *refunded = &w.periods[0], *next = &w.periods[1];

		(void)begin(1);
		refunded->sold_on = next->sold_on = START - 2;
		refunded->has_days_used = next->has_given_on = 1;
		refunded->days_used = 3;
		refunded->refunded = (DAYS - 3) * 100;
		refunded->ended_on = START;
		next->given_on = given_on;

		memberships_queue(&w.facts);

		assert_int_equal(refunded->ends, given_on - 1);
	}
}

static void a_period_that_was_over_at_a_merge_keeps_no_refunded_one_running(void **state)
{
	Trib__V1__MembershipFact *refunded = &w.periods[0], *over = &w.periods[1];

	(void)state;
	(void)begin(1);
	refunded->sold_on = over->sold_on = over->begins = over->ends = START - 2;
	refunded->has_days_used = over->has_is_over = over->is_over = 1;
	refunded->days_used = 3;
	refunded->refunded = (DAYS - 3) * 100;
	refunded->ended_on = START;

	memberships_queue(&w.facts);

	assert_int_equal(refunded->ends, START - 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_period_that_was_over_at_a_merge_keeps_no_refunded_one_running),
		cmocka_unit_test(a_period_that_was_given_away_keeps_no_refunded_one_running),
		cmocka_unit_test(each_paid_day_is_either_served_or_refundable),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
