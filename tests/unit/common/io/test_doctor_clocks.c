/* Tests how the doctor judges whose clock is wrong. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "common/io/doctor/doctor_clocks.h"

#define STORE DOCTOR_CLOCK_OF_STORE
#define RELAY DOCTOR_CLOCK_OF_RELAY
#define HQ DOCTOR_CLOCK_OF_HQ
#define DATABASE DOCTOR_CLOCK_OF_DATABASE
#define YEAR INT64_C(31536000000)

/* Put "code off_ms side state" of each finding into ret, separated by "; ". */
static void examine(const struct doctor_clock *list, size_t n, char ret[512])
{
	json_t *findings = json_array(), *f;
	size_t i;

	ret[0] = '\0';
	doctor_check_clocks(findings, list, n, false);
	json_array_foreach(findings, i, f)
	{
		const char *side = json_string_value(json_object_get(f, "side"));

		snprintf(ret + strlen(ret), 512 - strlen(ret), "%s%s %lld %s %s", i > 0 ? "; " : "",
			 json_string_value(json_object_get(f, "code")),
			 (long long)json_integer_value(json_object_get(f, "off_ms")),
			 side != NULL ? side : "-", json_string_value(json_object_get(f, "state")));
	}
	json_decref(findings);
}

/* Each clock alone is wrong, as the host, the relay and HQ see it. */
static void the_one_wrong_clock_is_named(void **state)
{
	static const struct {
		int64_t store, relay, hq, database; /* what they show, less the right time */
		const char *found[3]; /* by the store, the relay and HQ */
	} rows[] = {
		{ 2000,
		  0,
		  0,
		  0,
		  { "clock_own_off 2000 fast ok",
		    "clock_ok 0 slow ok; clock_store_off 2000 fast ok",
		    "clock_ok 0 slow ok; clock_store_off 2000 fast ok" } },
		{ 0,
		  -30000,
		  0,
		  0,
		  { "clock_ok 0 slow ok; clock_relay_off 30000 slow warning",
		    "clock_own_off 30000 slow warning",
		    "clock_ok 0 slow ok; clock_relay_off 30000 slow warning" } },
		{ 0,
		  0,
		  330000,
		  0,
		  { "clock_ok 0 slow ok; clock_hq_off 330000 fast problem",
		    "clock_ok 0 slow ok; clock_hq_off 330000 fast problem",
		    "clock_own_off 330000 fast problem" } },
		{ 0,
		  0,
		  0,
		  YEAR,
		  { "clock_ok 0 slow ok; clock_database_off 31536000000 fast warning",
		    "clock_ok 0 slow ok; clock_database_off 31536000000 fast warning",
		    "clock_ok 0 slow ok; clock_database_off 31536000000 fast warning" } },
		/* HQ and PostgreSQL are one machine: its clock does not count twice */
		{ 0,
		  0,
		  -YEAR,
		  -YEAR,
		  { "clock_ok 0 slow ok; clock_hq_off 31536000000 slow problem; "
		    "clock_database_off 31536000000 slow warning",
		    "clock_ok 0 slow ok; clock_hq_off 31536000000 slow problem; "
		    "clock_database_off 31536000000 slow warning",
		    "clock_own_off 31536000000 slow problem; "
		    "clock_database_off 31536000000 slow warning" } },
	};
	char found[512];

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		const struct doctor_clock all[] = { { STORE, "0101", rows[i].store },
						    { RELAY, "1", rows[i].relay },
						    { HQ, "", rows[i].hq },
						    { DATABASE, "", rows[i].database } };

		for (size_t own = 0; own < 3; own++) {
			struct doctor_clock list[4] = { all[own] };
			size_t n = 1;

			for (size_t k = 0; k < 4; k++)
				if (k != own)
					list[n++] = all[k];
			for (size_t k = 0; k < 4; k++)
				list[k].off_ms -= all[own].off_ms;
			examine(list, 4, found);
			assert_string_equal(found, rows[i].found[own]);
		}
	}
}

static void two_clocks_are_too_few_to_judge(void **state)
{
	const struct doctor_clock list[] = { { STORE, "0101", 0 }, { RELAY, "1", 330000 } };
	char found[512];

	(void)state;
	examine(list, 2, found);
	assert_string_equal(found, "clocks_apart 330000 - problem");
	examine(list, 1, found);
	assert_string_equal(found, "clock_alone 0 - ok");
}

/* After a power cut the hosts of a town come back with empty batteries. */
static void many_wrong_stores_have_one_vote(void **state)
{
	const struct doctor_clock list[] = { { HQ, "", 0 },
					     { RELAY, "1", 0 },
					     { STORE, "0101", -YEAR },
					     { STORE, "0102", -YEAR - 1 },
					     { STORE, "0103", -YEAR - 2 },
					     { STORE, "0104", -YEAR - 3 } };
	char found[512];

	(void)state;
	examine(list, 6, found);
	assert_string_equal(found, "clock_ok 0 slow ok; clock_store_off 31536000000 slow warning; "
				   "clock_store_off 31536000000 slow warning; "
				   "clock_store_off 31536000000 slow warning");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_one_wrong_clock_is_named),
		cmocka_unit_test(two_clocks_are_too_few_to_judge),
		cmocka_unit_test(many_wrong_stores_have_one_vote),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
