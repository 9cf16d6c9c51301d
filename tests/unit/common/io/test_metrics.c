/* Tests metrics.h: Prometheus' text format, byte by byte. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

#include "common/io/metrics.h"

static void assert_text(struct metrics *m, const char *want)
{
	size_t len;
	char *text = metrics_end(m, &len);

	assert_string_equal(text, want);
	assert_int_equal(len, strlen(want));
	free(text);
}

static void a_family_has_help_type_and_samples(void **state)
{
	struct metrics m;

	(void)state;
	metrics_begin(&m, NULL);
	metrics_family(&m, "a_total", METRICS_COUNTER, "Some.");
	metrics_sample(&m, "a_total", METRICS_LABELS({ "x", "1" }, { "y", "2" }), 3, 0);
	metrics_sample(&m, "a_total", NULL, INT64_MAX, 0);
	metrics_gauge(&m, "b", "Other.", INT64_MIN, 0);
	assert_text(&m, "# HELP a_total Some.\n# TYPE a_total counter\n"
			"a_total{x=\"1\",y=\"2\"} 3\na_total 9223372036854775807\n"
			"# HELP b Other.\n# TYPE b gauge\nb -9223372036854775808\n");
}

static void common_labels_come_first_and_everywhere(void **state)
{
	const struct metrics_label *common = METRICS_LABELS({ "store", "0101" });
	struct metrics m;

	(void)state;
	metrics_begin(&m, common);
	metrics_counter(&m, "a_total", "A.", 1);
	metrics_family(&m, "b", METRICS_GAUGE, "B.");
	metrics_sample(&m, "b", METRICS_LABELS({ "why", "w" }), 2, 0);
	assert_text(&m, "# HELP a_total A.\n# TYPE a_total counter\na_total{store=\"0101\"} 1\n"
			"# HELP b B.\n# TYPE b gauge\nb{store=\"0101\",why=\"w\"} 2\n");
}

static void label_values_are_escaped(void **state)
{
	struct metrics m;

	(void)state;
	metrics_begin(&m, NULL);
	metrics_sample(&m, "a", METRICS_LABELS({ "l", "q\"b\\n\nz" }, { "e", "" }), 0, 0);
	metrics_sample(&m, "a", METRICS_LABELS({ "l", "上海\\" }), 0, 0);
	assert_text(&m, "a{l=\"q\\\"b\\\\n\\nz\",e=\"\"} 0\na{l=\"上海\\\\\"} 0\n");
}

static void numbers_have_the_right_decimal_point(void **state)
{
	static const struct {
		int64_t value;
		unsigned decimals;
	} cases[] = { { 0, 3 }, { 1, 3 }, { 1500, 3 }, { -1500, 3 }, { 10000, 3 }, { 123456, 6 } };
	struct metrics m;

	(void)state;
	metrics_begin(&m, NULL);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		metrics_sample(&m, "a", NULL, cases[i].value, cases[i].decimals);
	assert_text(&m, "a 0\na 0.001\na 1.5\na -1.5\na 10\na 0.123456\n");
}

/* A value equal to a bucket's bound is in that bucket, and counts in all higher ones too. */
static void a_histogram_is_cumulative(void **state)
{
	struct histogram h = { .sum = 0 };
	char *text, *line;
	struct metrics m;
	size_t len;

	(void)state;
	histogram_add(&h, &histogram_us, 100);
	histogram_add(&h, &histogram_us, 101);
	histogram_add(&h, &histogram_us, 2000000);
	histogram_add(&h, &histogram_us, 10000001);
	metrics_begin(&m, NULL);
	metrics_histogram(&m, "t", METRICS_LABELS({ "k", "v" }), &h, &histogram_us);
	text = metrics_end(&m, &len);
	for (const char *const *want =
		     (const char *const[]){
			     "t_bucket{k=\"v\",le=\"0.0001\"} 1\n",
			     "t_bucket{k=\"v\",le=\"0.00025\"} 2\n",
			     "t_bucket{k=\"v\",le=\"1\"} 2\n", "t_bucket{k=\"v\",le=\"2.5\"} 3\n",
			     "t_bucket{k=\"v\",le=\"10\"} 3\n", "t_bucket{k=\"v\",le=\"+Inf\"} 4\n",
			     "t_sum{k=\"v\"} 12.000202\n", "t_count{k=\"v\"} 4\n", NULL };
	     *want != NULL; want++) {
		line = strstr(text, *want);
		assert_non_null(line);
	}
	free(text);
}

static void the_process_reports_itself(void **state)
{
	static const char *const names[] = { "process_cpu_seconds_total",
					     "process_open_fds",
					     "process_max_fds",
					     "process_resident_memory_bytes",
					     "process_virtual_memory_bytes",
					     "process_start_time_seconds" };
	char line[80], *text, *at;
	struct metrics m;
	size_t len;

	(void)state;
	metrics_begin(&m, NULL);
	metrics_process(&m);
	text = metrics_end(&m, &len);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(line, sizeof(line), "\n%s ", names[i]);
		at = strstr(text, line);
		assert_non_null(at);
		if (i > 0) /* hardly any CPU time yet */
			assert_true(strtod(at + strlen(line), NULL) > 0);
	}
	free(text);
}

static long long read_start_time(void)
{
	static const char line[] = "\nprocess_start_time_seconds ";
	struct metrics m;
	long long seconds;
	size_t len;
	char *text;

	metrics_begin(&m, NULL);
	metrics_process(&m);
	text = metrics_end(&m, &len);
	seconds = strtoll(strstr(text, line) + strlen(line), NULL, 10);
	free(text);
	return seconds;
}

/* The clocks' seconds begin at different moments, so the test covers a whole one. */
static void the_start_time_never_changes(void **state)
{
	long long first = read_start_time();

	(void)state;
	for (time_t end = time(NULL) + 2; time(NULL) < end;)
		assert_int_equal(read_start_time(), first);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_family_has_help_type_and_samples),
		cmocka_unit_test(common_labels_come_first_and_everywhere),
		cmocka_unit_test(label_values_are_escaped),
		cmocka_unit_test(numbers_have_the_right_decimal_point),
		cmocka_unit_test(a_histogram_is_cumulative),
		cmocka_unit_test(the_process_reports_itself),
		cmocka_unit_test(the_start_time_never_changes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
