/* Tests doctor.h: findings, and how the time that a write takes is measured. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/io/doctor/doctor.h"
#include "common/io/doctor/store_health.h"
#include "common/io/link/link.h"

static const char *fact(const json_t *findings, size_t i, const char *name)
{
	return json_string_value(json_object_get(json_array_get(findings, i), name));
}

static void the_worst_five_stores_are_named_and_the_others_counted(void **state)
{
	const struct store_health well = { 0 }, troubled = { .mode = 2, .whys = 1u << 2 };
	int64_t now_ms = (int64_t)time(NULL) * 1000;
	struct doctor_store list[] = {
		{ "well", true, now_ms, 1000, &well, false },
		{ "behind", true, now_ms, 1001, &well, false },
		{ "late", false, now_ms - 5000, 0, &troubled, false },
		{ "never", false, 0, 0, &well, false },
		{ "later", false, now_ms - 1, 0, &well, false },
		{ "long", false, now_ms - 90000000, 7, &well, false },
		{ "its relay is offline", false, now_ms - 99000000, 0, &well, true },
		{ "full", true, now_ms, 0, &troubled, false },
	};
	const char *const codes[] = { "stores_ok",     "store_troubled", "store_never_seen",
				      "store_offline", "store_offline",  "store_offline",
				      "stores_more" };
	const char *const names[] = { NULL, "full", "never", "long", "late", "later", NULL };
	json_t *findings = json_array();

	(void)state;
	doctor_check_stores(findings, list, 8);
	assert_int_equal(json_array_size(findings), 7);
	for (size_t i = 0; i < 7; i++) {
		assert_string_equal(fact(findings, i, "code"), codes[i]);
		if (names[i] != NULL)
			assert_string_equal(fact(findings, i, "store"), names[i]);
	}
	assert_string_equal(fact(findings, 1, "trouble"), "disk_low");
	assert_string_equal(fact(findings, 3, "state"), "problem"); /* for more than a day */
	assert_string_equal(fact(findings, 4, "state"), "warning");
	json_decref(findings);
}

static void ignore(void *ctx, const uint8_t *data, size_t len)
{
	(void)ctx;
	(void)data;
	(void)len;
}

static void an_open_link_that_takes_nothing_is_a_problem(void **state)
{
	static const char *const codes[] = { "link_ok", "link_takes_nothing" };
	const struct link_client_handler handler = { .on_message = ignore };
	struct link_client_config config = { .endpoint = "tcp://[::1]:9", .server_key = { 1 } };
	struct ev_loop *loop = ev_loop_new(0);
	json_t *findings = json_array();
	struct link_context *context;
	struct link_client *client;

	(void)state;
	assert_int_equal(crypto_box_keypair(config.public_key, config.secret_key), 0);
	assert_int_equal(link_context_create(loop, 0, &context), 0);
	assert_int_equal(link_client_create(context, &config, &handler, &client), 0);
	for (size_t i = 0; i < 2; i++) {
		doctor_check_link(findings, &(struct doctor_uplink){ .above = "relay",
								     .client = client,
								     .is_open = true,
								     .is_stalled = i == 1,
								     .refused = "" });
		assert_string_equal(fact(findings, i, "code"), codes[i]);
	}
	assert_string_equal(fact(findings, 1, "state"), "problem");
	json_decref(findings);
	link_client_destroy(client, 0);
	link_context_destroy(context);
	ev_loop_destroy(loop);
}

static void a_text_that_is_no_utf8_costs_its_facts_only(void **state)
{
	json_t *findings = json_array();

	(void)state;
	doctor_add(findings, DOCTOR_PROBLEM, "keys", "key_open", "{s:s}", "file", "\xff");
	assert_string_equal(fact(findings, 0, "code"), "key_open");
	assert_null(fact(findings, 0, "file"));
	json_decref(findings);
}

/* ---- sync_probe.h ---- */

struct results {
	int n;
	struct sync_result last;
};

static void on_done(void *ctx, const struct sync_result *r)
{
	struct results *results = ctx;

	results->n++;
	results->last = *r;
}

static void make_folder(char dir[32])
{
	strcpy(dir, "/tmp/trib.XXXXXX");
	assert_non_null(mkdtemp(dir));
}

static void a_write_is_measured_and_leaves_nothing(void **state)
{
	struct sync_result r;
	char dir[32];

	(void)state;
	make_folder(dir);
	sync_probe_wait(dir, &r);
	assert_int_equal(r.error, 0);
	assert_true(r.n > 0 && r.median_us <= r.slowest_us);
	assert_int_equal(rmdir(dir), 0);
	sync_probe_wait(dir, &r);
	assert_int_equal(r.error, ENOENT);
}

static int count_threads(void)
{
	DIR *tasks = opendir("/proc/self/task");
	int n = -2; /* "." and ".." are none */

	assert_non_null(tasks);
	while (readdir(tasks) != NULL)
		n++;
	closedir(tasks);
	return n;
}

static int n_threads_at_start; /* an emulator has threads of its own */

/* Wait until the tests have so many threads running; those of earlier tests may still be ending. */
static void wait_for_threads(int wanted)
{
	while (count_threads() - n_threads_at_start != wanted)
		sched_yield();
}

/* A pipe without a reader behaves like a disk that hangs. */
static void who_asks_while_a_disk_hangs_shares_one_thread_and_its_result(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	struct results results = { 0 };
	int fd;
	char dir[32], path[64];

	(void)state;
	wait_for_threads(0);
	make_folder(dir);
	snprintf(path, sizeof(path), "%s/sync.probe", dir);
	assert_int_equal(mkfifo(path, 0600), 0);
	for (int i = 0; i < 100; i++)
		sync_probe_start(loop, dir, on_done, &results);
	ev_run(loop, EVRUN_NOWAIT);
	assert_int_equal(results.n, 0);
	wait_for_threads(1);
	fd = open(path, O_RDONLY | O_NONBLOCK); /* the write goes on */
	assert_true(fd >= 0);
	ev_run(loop, 0);
	assert_int_equal(results.n, 100);
	assert_int_not_equal(results.last.error, ETIMEDOUT);
	close(fd);
	(void)unlink(path);
	sync_probe_start(loop, dir, on_done, &results); /* a new measurement */
	ev_run(loop, 0);
	assert_int_equal(results.n, 101);
	assert_int_equal(results.last.error, 0);
	assert_int_equal(rmdir(dir), 0);
	ev_loop_destroy(loop);
}

static void what_cannot_be_measured_is_no_disk_that_hangs(void **state)
{
	struct ev_loop *loop = ev_loop_new(0);
	json_t *findings = json_array();
	struct results results = { 0 };
	struct rlimit files, none;

	(void)state;
	assert_int_equal(getrlimit(RLIMIT_NOFILE, &files), 0);
	none = files;
	none.rlim_cur = 0;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &none), 0);
	sync_probe_start(loop, "/tmp", on_done, &results);
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &files), 0);
	assert_int_equal(results.n, 1);
	doctor_check_sync(findings, "/tmp", &results.last);
	assert_string_equal(fact(findings, 0, "code"), "sync_not_measured");
	assert_string_equal(fact(findings, 0, "state"), "warning");
	json_decref(findings);
	ev_loop_destroy(loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_worst_five_stores_are_named_and_the_others_counted),
		cmocka_unit_test(an_open_link_that_takes_nothing_is_a_problem),
		cmocka_unit_test(a_text_that_is_no_utf8_costs_its_facts_only),
		cmocka_unit_test(a_write_is_measured_and_leaves_nothing),
		cmocka_unit_test(who_asks_while_a_disk_hangs_shares_one_thread_and_its_result),
		cmocka_unit_test(what_cannot_be_measured_is_no_disk_that_hangs),
	};

	n_threads_at_start = count_threads();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
