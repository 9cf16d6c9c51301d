/* Tests which readings of the host's clock the agent accepts, and how it dates entries if it
 * accepts none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "store-agent/core/agent_clock.h"

#define MIN INT64_C(60000)
#define HOUR (60 * MIN)
#define DAY (24 * HOUR)
#define T0 INT64_C(1800000000000) /* time of the last entry; if there is none, now */
#define NOW 1000000u /* monotonic */
#define NONE INT64_MIN
#define SIGNED (-100 * DAY) /* HQ signed the certificate */

/* All times count from T0. `passed` is the monotonic time since the start. */
static void readings_follow_the_table(void **state)
{
	static const struct {
		const char *what;
		int64_t entry, relay; /* or NONE */
		int64_t passed, wall;
		unsigned level;
		enum agent_clock_why why;
	} rows[] = {
		{ "nothing but the certificate", NONE, NONE, 0, 0, 0, AGENT_CLOCK_BELIEVED },
		{ "years after it", NONE, NONE, 0, 999 * DAY, 0, AGENT_CLOCK_BELIEVED },
		{ "5 min before it", NONE, NONE, 0, SIGNED - 5 * MIN, 0, AGENT_CLOCK_BELIEVED },
		{ "more before it", NONE, NONE, 0, SIGNED - 5 * MIN - 1, 1,
		  AGENT_CLOCK_BEFORE_CERTIFICATE },
		{ "a new host, dead battery", NONE, NONE, 0, -T0, 2,
		  AGENT_CLOCK_BEFORE_CERTIFICATE },
		{ "at the last entry", 0, NONE, 0, 0, 0, AGENT_CLOCK_BELIEVED },
		{ "5 min before it", 0, NONE, 0, -5 * MIN, 0, AGENT_CLOCK_BELIEVED },
		{ "more before it", 0, NONE, 0, -5 * MIN - 1, 1, AGENT_CLOCK_BEFORE_ENTRY },
		{ "12 h before it", 0, NONE, 0, -12 * HOUR, 1, AGENT_CLOCK_BEFORE_ENTRY },
		{ "more than that", 0, NONE, 0, -12 * HOUR - 1, 2, AGENT_CLOCK_BEFORE_ENTRY },
		{ "dead battery", 0, NONE, 0, -T0, 2, AGENT_CLOCK_BEFORE_ENTRY },
		{ "7 days after it", 0, NONE, 0, 7 * DAY, 0, AGENT_CLOCK_BELIEVED },
		{ "more after it", 0, NONE, 0, 7 * DAY + 1, 1, AGENT_CLOCK_AFTER_ENTRY },
		{ "a month after it", 0, NONE, 0, 30 * DAY, 2, AGENT_CLOCK_AFTER_ENTRY },
		{ "a long rest, running", 0, NONE, 20 * DAY, 27 * DAY, 0, AGENT_CLOCK_BELIEVED },
		{ "and more", 0, NONE, 20 * DAY, 27 * DAY + 1, 1, AGENT_CLOCK_AFTER_ENTRY },
		{ "idle, clock turned back", 0, NONE, 3 * HOUR, 2 * HOUR, 0, AGENT_CLOCK_BELIEVED },
		{ "with the relay", 0, 0, HOUR, HOUR, 0, AGENT_CLOCK_BELIEVED },
		{ "5 min fast", 0, 0, HOUR, HOUR + 5 * MIN, 0, AGENT_CLOCK_BELIEVED },
		{ "faster", 0, 0, HOUR, HOUR + 5 * MIN + 1, 0, AGENT_CLOCK_OFF_RELAY },
		{ "5 min slow", 0, 0, HOUR, HOUR - 5 * MIN, 0, AGENT_CLOCK_BELIEVED },
		{ "slower", 0, 0, HOUR, HOUR - 5 * MIN - 1, 0, AGENT_CLOCK_OFF_RELAY },
		{ "a year fast", 0, 0, 0, 365 * DAY, 0, AGENT_CLOCK_OFF_RELAY },
		{ "dead battery, with the relay", 0, 0, 0, -T0, 0, AGENT_CLOCK_OFF_RELAY },
		{ "an empty journal, fast", NONE, 0, 0, 6 * MIN, 0, AGENT_CLOCK_OFF_RELAY },
		{ "an empty journal, right", NONE, 0, 0, 4 * MIN, 0, AGENT_CLOCK_BELIEVED },
		{ "the relay confirms a rest", 0, 90 * DAY, 0, 90 * DAY, 0, AGENT_CLOCK_BELIEVED },
		{ "an entry from the future, relay right", 8 * HOUR, 0, 0, 0, 0,
		  AGENT_CLOCK_BELIEVED },
		{ "an entry from the future, relay unknown", 8 * HOUR, NONE, 0, 0, 1,
		  AGENT_CLOCK_BEFORE_ENTRY },
		{ "the relay's battery is dead", 0, -T0 + 1, 0, 0, 0, AGENT_CLOCK_BELIEVED },
		{ "both batteries are dead", 0, -T0 + 1, 0, -T0, 2, AGENT_CLOCK_BEFORE_ENTRY },
	};
	(void)state;

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct agent_clock c;

		agent_clock_init(&c, T0 + SIGNED, rows[i].entry != NONE, T0 + rows[i].entry, NOW);
		if (rows[i].relay != NONE)
			agent_clock_welcome(&c, T0 + rows[i].relay, AGENT_CLOCK_AGREED, NOW);
		agent_clock_judge(&c, T0 + rows[i].wall, NOW + (uint64_t)rows[i].passed);
		if (c.level != rows[i].level || c.why != rows[i].why)
			fail_msg("%s: level %u, %s", rows[i].what, c.level,
				 agent_clock_why_name(c.why));
		assert_int_equal(c.off_ms == 0, c.why == AGENT_CLOCK_BELIEVED);
	}
}

/* The time that an entry gets. All times count from T0, the last entry; `passed` is the monotonic
 * time since the start. */
static void time_follows_the_table(void **state)
{
	static const struct {
		const char *what;
		int64_t entry, relay, passed, wall, time;
	} rows[] = {
		{ "believed", 0, NONE, 0, 3 * DAY, 3 * DAY },
		{ "believed, beside the relay", 0, 0, HOUR, HOUR - MIN, HOUR - MIN },
		{ "offline, a month ahead", 0, NONE, 0, 30 * DAY, 0 },
		{ "offline, a month ahead, hours later", 0, NONE, 3 * HOUR, 30 * DAY, 3 * HOUR },
		{ "offline, behind", 0, NONE, 2 * MIN, -HOUR, 2 * MIN },
		{ "fast", 0, HOUR, 0, 11 * HOUR, HOUR },
		{ "slow", 0, HOUR, MIN, HOUR - 10 * MIN, HOUR + MIN },
		{ "dead battery, with the relay", 0, HOUR, MIN, -T0, HOUR + MIN },
		{ "an empty journal, fast", NONE, 0, 0, DAY, 0 },
		{ "a new host, dead battery, offline", NONE, NONE, MIN, -T0, SIGNED + MIN },
	};
	(void)state;

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct agent_clock c;
		int64_t time;

		agent_clock_init(&c, T0 + SIGNED, rows[i].entry != NONE, T0 + rows[i].entry, NOW);
		if (rows[i].relay != NONE)
			agent_clock_welcome(&c, T0 + rows[i].relay, AGENT_CLOCK_AGREED, NOW);
		time = agent_clock_time(&c, T0 + rows[i].wall, NOW + (uint64_t)rows[i].passed);
		if (time != T0 + rows[i].time)
			fail_msg("%s: off by %lld ms", rows[i].what,
				 (long long)(time - T0 - rows[i].time));
	}
}

/* Write an entry as the agent does, with the time that it gets under this clock. */
static void write_entry(struct agent_clock *c, int64_t wall_ms, uint64_t now_ms)
{
	agent_clock_judge(c, wall_ms, now_ms);
	agent_clock_on_entry(c, agent_clock_time(c, wall_ms, now_ms), now_ms);
	agent_clock_on_committed(c);
}

static void no_number_of_entries_makes_a_wrong_clock_credible(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, 0, true, T0, NOW);
	for (int i = 0; i < 1000; i++) {
		write_entry(&c, T0 + 8 * DAY, NOW);
		agent_clock_judge(&c, T0 + 8 * DAY, NOW);
		assert_int_equal(c.level, 2);
	}
	agent_clock_init(&c, 0, true, c.durable_entry.wall_ms, NOW); /* a restart */
	agent_clock_judge(&c, T0 + 8 * DAY, NOW);
	assert_int_equal(c.level, 2);
	agent_clock_judge(&c, T0 + HOUR, NOW);
	assert_int_equal(c.level, 0);
}

static void after_a_wrong_minute_offline_today_is_today_again(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, 0, true, T0, NOW);
	write_entry(&c, T0 + HOUR, NOW);
	/* accepted: the store may have been idle for that long */
	write_entry(&c, T0 + 3 * DAY, NOW + MIN);
	assert_int_equal(c.entry.wall_ms, T0 + 3 * DAY);
	agent_clock_judge(&c, T0 + HOUR + 2 * MIN, NOW + 2 * MIN);
	assert_int_equal(c.level, 0);
	agent_clock_judge(&c, T0 + HOUR + 3 * MIN, NOW + 3 * MIN);
	assert_int_equal(c.level, 0);
	assert_int_equal(agent_clock_time(&c, T0 + HOUR + 3 * MIN, NOW + 3 * MIN),
			 T0 + HOUR + 3 * MIN);
	agent_clock_judge(&c, T0 - HOUR,
			  NOW + 4 * MIN); /* that is another time, and before entries */
	assert_int_equal(c.why, AGENT_CLOCK_BEFORE_ENTRY);
}

static void a_moment_of_connection_reports_the_time_until_the_host_is_switched_off(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, T0, false, 0, NOW);
	agent_clock_welcome(&c, T0 + HOUR, AGENT_CLOCK_AGREED, NOW);
	/* dead battery; no peer has sent the time since */
	agent_clock_judge(&c, 0, NOW + 30 * DAY);
	assert_int_equal(c.level, 0);
	assert_int_equal(agent_clock_time(&c, 0, NOW + 30 * DAY), T0 + HOUR + 30 * DAY);
	assert_false(agent_clock_is_confirmed(&c));
	agent_clock_judge(&c, T0 + HOUR + 30 * DAY, NOW + 30 * DAY);
	assert_true(agent_clock_is_confirmed(&c));
}

static void what_a_wrong_relay_dated_is_no_reason_to_distrust_the_host(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, 0, true, T0, NOW);
	agent_clock_welcome(&c, T0 + 30 * DAY, AGENT_CLOCK_AGREED, NOW);
	write_entry(&c, T0 + MIN, NOW);
	assert_true(agent_clock_hear(&c, T0 + 30 * DAY, AGENT_CLOCK_DISPUTED, NOW));
	agent_clock_judge(&c, T0 + MIN, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BELIEVED);
}

static void a_certificate_signed_by_a_clock_that_was_ahead_yields_to_later_messages(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, T0 + 365 * DAY, false, 0, NOW);
	agent_clock_welcome(&c, T0, AGENT_CLOCK_AGREED, NOW);
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BEFORE_CERTIFICATE);
	agent_clock_signed(&c, T0 + 366 * DAY, NOW);
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BEFORE_CERTIFICATE);
	agent_clock_signed(&c, T0, NOW);
	agent_clock_judge(&c, T0, NOW);
	assert_true(agent_clock_is_confirmed(&c));
}

static void no_entry_is_dated_long_before_a_verified_message(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, T0 + SIGNED, true, T0, NOW);
	agent_clock_welcome(&c, T0, AGENT_CLOCK_AGREED, NOW);
	agent_clock_verified(&c, T0 + 4 * DAY, NOW);
	/* The host's clock was set too, and only the relay's report is old. */
	assert_int_equal(agent_clock_time(&c, T0 + 4 * DAY + MIN, NOW), T0 + 4 * DAY + MIN);
	/* Both are behind. */
	assert_true(agent_clock_hear(&c, T0, AGENT_CLOCK_DISPUTED, NOW));
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BEFORE_MESSAGE);
	assert_int_equal(agent_clock_time(&c, T0, NOW), T0 + 4 * DAY);
}

static void a_verified_time_yields_to_a_later_agreement_of_relay_and_hq(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, T0 + SIGNED, true, T0, NOW);
	agent_clock_verified(&c, T0 + 365 * DAY, NOW);
	agent_clock_welcome(&c, T0, AGENT_CLOCK_AGREED, NOW);
	agent_clock_judge(&c, T0, NOW);
	assert_true(agent_clock_is_confirmed(&c));
}

static void a_rolled_back_entry_dates_nothing(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, 0, true, T0, NOW);
	agent_clock_on_entry(&c, T0 + 3 * DAY, NOW);
	agent_clock_on_rolled_back(&c);
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.level, 0);
	agent_clock_on_entry(&c, T0 + 3 * DAY, NOW);
	agent_clock_on_committed(&c);
	agent_clock_on_rolled_back(&c);
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.level, 2);
}

static void a_clock_on_the_border_does_not_go_to_and_fro(void **state)
{
	static const int64_t borders[] = { 5 * MIN, 12 * HOUR };
	struct agent_clock c;
	(void)state;

	for (unsigned i = 0; i < 2; i++) {
		agent_clock_init(&c, 0, true, T0, NOW);
		agent_clock_judge(&c, T0 - borders[i], NOW);
		assert_int_equal(c.level, i);
		agent_clock_judge(&c, T0 - borders[i] - 1, NOW);
		assert_int_equal(c.level, i + 1);
		agent_clock_judge(&c, T0 - borders[i] + 9999, NOW);
		assert_int_equal(c.level, i + 1);
		agent_clock_judge(&c, T0 - borders[i] + 10000, NOW);
		assert_int_equal(c.level, i);
		agent_clock_judge(&c, T0 - borders[i], NOW);
		assert_int_equal(c.level, i);
	}
	agent_clock_welcome(&c, T0, AGENT_CLOCK_AGREED, NOW);
	agent_clock_judge(&c, T0, NOW);
	agent_clock_judge(&c, T0 + 5 * MIN + 1, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_OFF_RELAY);
	agent_clock_judge(&c, T0 + 5 * MIN - 9999, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_OFF_RELAY);
	agent_clock_judge(&c, T0 + 5 * MIN - 10000, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BELIEVED);
}

static void later_words_of_a_link_move_the_reference_but_not_far_back(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, 0, true, T0, NOW);
	assert_true(agent_clock_hear(&c, T0, AGENT_CLOCK_AGREED,
				     NOW)); /* the first time is taken as it is */
	assert_true(agent_clock_hear(&c, T0 + MIN, AGENT_CLOCK_AGREED,
				     NOW + 2 * MIN)); /* a minute late */
	assert_int_equal(c.relay.wall_ms, T0 + MIN);
	assert_false(agent_clock_hear(&c, T0 + MIN - 1, AGENT_CLOCK_AGREED, NOW + 3 * MIN));
	assert_int_equal(c.relay.wall_ms, T0 + MIN);
	assert_true(agent_clock_hear(&c, T0 + DAY, AGENT_CLOCK_AGREED,
				     NOW + 3 * MIN)); /* the relay's clock was set */
	assert_int_equal(c.relay.wall_ms, T0 + DAY);
	agent_clock_welcome(&c, T0, AGENT_CLOCK_AGREED,
			    NOW + 4 * MIN); /* a new link's first time is taken as it is */
	assert_int_equal(c.relay.wall_ms, T0);
}

static void a_relay_that_reports_no_clock_judges_nobody(void **state)
{
	struct agent_clock c;
	(void)state;

	agent_clock_init(&c, 0, true, T0, NOW);
	agent_clock_welcome(&c, T0 + HOUR, AGENT_CLOCK_AGREED, NOW);
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_OFF_RELAY);
	assert_true(agent_clock_hear(&c, 0, AGENT_CLOCK_AGREED, NOW));
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BELIEVED);
	agent_clock_judge(&c, T0 + 8 * DAY, NOW); /* as without a relay */
	assert_int_equal(c.why, AGENT_CLOCK_AFTER_ENTRY);
	assert_true(agent_clock_hear(&c, T0 - HOUR, AGENT_CLOCK_AGREED,
				     NOW)); /* set right, and taken as it is */
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_OFF_RELAY);
	agent_clock_welcome(&c, 0, AGENT_CLOCK_AGREED, NOW);
	agent_clock_judge(&c, T0, NOW);
	assert_int_equal(c.why, AGENT_CLOCK_BELIEVED);
}

/* All times count from T0, the last entry. `agreed` is what the relay said earlier. */
static void a_relay_that_hq_does_not_vouch_for_follows_the_table(void **state)
{
	static const struct {
		const char *what;
		bool is_disputed; /* else unchecked */
		int64_t agreed, relay, wall, time; /* time NONE: the store does not sell */
		bool is_confirmed;
	} rows[] = {
		{ "the host is right", true, NONE, DAY, HOUR, HOUR, false },
		{ "host and relay are", true, HOUR, HOUR, HOUR, HOUR, false },
		{ "dead battery, time known", true, HOUR, DAY, -T0, HOUR, false },
		{ "dead battery, just started", true, NONE, HOUR, -T0, HOUR, false },
		{ "and a year ahead", true, NONE, 365 * DAY, -T0, NONE, false },
		{ "a year ahead", false, NONE, 365 * DAY, HOUR, HOUR, false },
		{ "a day ahead", false, NONE, DAY, HOUR, HOUR, false },
		{ "ahead, time known", false, HOUR, 365 * DAY, HOUR, HOUR, false },
		{ "ahead, dead battery", false, HOUR, 365 * DAY, -T0, HOUR, false },
		{ "and just started", false, NONE, 365 * DAY, -T0, NONE, false },
		{ "right, dead battery", false, NONE, HOUR, -T0, HOUR, false },
		{ "right, the host is not", false, HOUR, HOUR, DAY, HOUR, false },
		{ "both saw a long rest", false, NONE, 90 * DAY, 90 * DAY, 90 * DAY, true },
	};
	(void)state;

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct agent_clock c;
		int64_t time;

		agent_clock_init(&c, T0 + SIGNED, true, T0, NOW);
		if (rows[i].agreed != NONE)
			agent_clock_welcome(&c, T0 + rows[i].agreed, AGENT_CLOCK_AGREED, NOW);
		agent_clock_welcome(
			&c, T0 + rows[i].relay,
			rows[i].is_disputed ? AGENT_CLOCK_DISPUTED : AGENT_CLOCK_UNCHECKED, NOW);
		agent_clock_judge(&c, T0 + rows[i].wall, NOW);
		time = c.level == 0 ? agent_clock_time(&c, T0 + rows[i].wall, NOW) - T0 : NONE;
		if (time != rows[i].time || agent_clock_is_confirmed(&c) != rows[i].is_confirmed)
			fail_msg("%s: %s", rows[i].what, agent_clock_why_name(c.why));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_relay_that_hq_does_not_vouch_for_follows_the_table),
		cmocka_unit_test(a_relay_that_reports_no_clock_judges_nobody),
		cmocka_unit_test(readings_follow_the_table),
		cmocka_unit_test(time_follows_the_table),
		cmocka_unit_test(no_number_of_entries_makes_a_wrong_clock_credible),
		cmocka_unit_test(after_a_wrong_minute_offline_today_is_today_again),
		cmocka_unit_test(
			a_moment_of_connection_reports_the_time_until_the_host_is_switched_off),
		cmocka_unit_test(what_a_wrong_relay_dated_is_no_reason_to_distrust_the_host),
		cmocka_unit_test(
			a_certificate_signed_by_a_clock_that_was_ahead_yields_to_later_messages),
		cmocka_unit_test(no_entry_is_dated_long_before_a_verified_message),
		cmocka_unit_test(a_verified_time_yields_to_a_later_agreement_of_relay_and_hq),
		cmocka_unit_test(a_rolled_back_entry_dates_nothing),
		cmocka_unit_test(a_clock_on_the_border_does_not_go_to_and_fro),
		cmocka_unit_test(later_words_of_a_link_move_the_reference_but_not_far_back),
	};

	return cmocka_run_group_tests_name("agent_clock", tests, NULL, NULL);
}
