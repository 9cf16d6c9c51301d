/* Tests how a store's health is reported: from the agent's message to what the relay and HQ
 * show. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "common/io/doctor/store_health.h"
#include "store-agent/core/agent.h"
#include "store-agent/io/tally.h"

static json_t *shown(const Trib__V1__Health *m)
{
	struct store_health h;
	json_t *o = json_object();

	store_health_read(m, &h);
	assert_int_equal(store_health_put(&h, o), 0);
	return o;
}

/* store_health.c must know each word that the agent has for its trouble, as it shows others as
 * "other". */
static void every_trouble_of_the_agent_has_its_name(void **state)
{
	static struct agent a;
	const char *whys[AGENT_MAX_WHYS];
	size_t n_seen = 0;

	(void)state;
	for (unsigned bits = 0; bits < 64; bits++) {
		Trib__V1__Health m = TRIB__V1__HEALTH__INIT;
		const char *reported;
		json_t *o;

		a.is_rolled_back = bits & 1;
		a.disk.level = (bits & 2) != 0;
		a.clock.level = (bits & 4) != 0;
		a.down.is_forked = bits & 8;
		a.is_degraded = bits & 16;
		a.is_stalled = bits & 32;
		m.n_whys = agent_mode_whys(&a, whys);
		m.whys = (char **)(uintptr_t)whys;
		m.mode = (char *)(uintptr_t)agent_mode(&a);
		o = shown(&m);
		reported = json_string_value(json_object_get(o, "trouble"));
		for (size_t i = 0; i < m.n_whys; i++)
			assert_non_null(strstr(reported, whys[i]));
		assert_null(strstr(reported, "other"));
		assert_string_equal(json_string_value(json_object_get(o, "mode")), agent_mode(&a));
		n_seen += m.n_whys;
		json_decref(o);
	}
	assert_true(n_seen > 64);
}

static void what_a_newer_store_says_is_other(void **state)
{
	char *whys[] = { "on_fire", "disk_low", "flooded" };
	Trib__V1__Health m = TRIB__V1__HEALTH__INIT;
	json_t *o;

	(void)state;
	m.mode = "ablaze";
	m.n_whys = 3;
	m.whys = whys;
	o = shown(&m);
	assert_string_equal(json_string_value(json_object_get(o, "mode")), "other");
	assert_string_equal(json_string_value(json_object_get(o, "trouble")), "disk_low other");
	json_decref(o);
}

static void what_an_older_store_does_not_say_is_null(void **state)
{
	static const char *const names[] = { "mode",          "trouble",         "mode_since",
					     "disk_free_mib", "clock_offset_ms", "commit_ms" };
	Trib__V1__Health m = TRIB__V1__HEALTH__INIT;
	json_t *o;

	(void)state;
	m.clock_ms = 1797499501123;
	o = shown(&m);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		assert_true(json_is_null(json_object_get(o, names[i])));
	assert_string_equal(json_string_value(json_object_get(o, "health_at")),
			    "2026-12-17T09:25:01.123Z");
	json_decref(o);
}

/* Operators look at a store's health only now and then. So a slow commit must stay visible for some
 * minutes, but not for ever. */
static void a_slow_commit_is_reported_for_five_to_ten_minutes(void **state)
{
	const uint64_t minute = 60000000, start = 1000 * minute;
	struct tally t = { 0 };

	(void)state;
	assert_int_equal(tally_worst_us(&t, start), 0);
	tally_commit(&t, start, start + 700000);
	tally_commit(&t, start + minute, start + minute + 900);
	assert_int_equal(tally_worst_us(&t, start + 4 * minute), 700000);
	tally_commit(&t, start + 6 * minute, start + 6 * minute + 800);
	assert_int_equal(tally_worst_us(&t, start + 7 * minute), 700000);
	assert_int_equal(tally_worst_us(&t, start + 12 * minute), 800);
	assert_int_equal(tally_worst_us(&t, start + 60 * minute), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_trouble_of_the_agent_has_its_name),
		cmocka_unit_test(what_a_newer_store_says_is_other),
		cmocka_unit_test(what_an_older_store_does_not_say_is_null),
		cmocka_unit_test(a_slow_commit_is_reported_for_five_to_ten_minutes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
