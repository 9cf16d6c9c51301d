/* A sender fills lines of all kinds. What counts is how long a question, sent at any moment, would
 * wait behind batches, and how much of the line is used. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "common/core/sync_window.h"

#define BATCHES_MAX 65536

struct line {
	uint64_t bytes_s;
	uint64_t there_ms; /* each way */
	uint64_t item; /* bytes of an item, which is never cut */
	uint64_t stall_every,
		stall_ms; /* of that many batches one comes later, and all behind it */
};

struct run {
	struct sync_window w;
	uint64_t now_us, free_us; /* when the line has carried all that was sent */
	uint64_t total[BATCHES_MAX], heard_us[BATCHES_MAX]; /* when the sender receives it */
	size_t sent, heard;
	uint64_t longest_ms; /* that a question would have waited, after the first seconds */
};

static void send_batch(struct run *r, const struct line *l)
{
	uint64_t n = sync_window_batch_bytes(&r->w) / l->item, bytes = (n > 0 ? n : 1) * l->item;

	if (r->free_us < r->now_us)
		r->free_us = r->now_us;
	r->free_us += bytes * 1000000 / l->bytes_s;
	if (l->stall_every > 0 && (r->sent + 1) % l->stall_every == 0)
		r->free_us += l->stall_ms * 1000;
	sync_window_sent(&r->w, bytes, r->now_us / 1000);
	assert_true(r->sent < BATCHES_MAX);
	r->total[r->sent] = r->w.used;
	r->heard_us[r->sent++] = r->free_us + 2 * l->there_ms * 1000;
}

/* Send without end for so long, counting from 0. The first 3 s only find the line's speed. */
static void run_until(struct run *r, const struct line *l, uint64_t end_s)
{
	while (r->now_us < end_s * 1000000) {
		while (sync_window_is_open(&r->w))
			send_batch(r, l);
		if (r->now_us > 3000000 && r->free_us > r->now_us &&
		    (r->free_us - r->now_us) / 1000 > r->longest_ms)
			r->longest_ms = (r->free_us - r->now_us) / 1000;
		r->now_us = r->heard_us[r->heard];
		sync_window_received(&r->w, r->total[r->heard++], r->now_us / 1000);
	}
}

static void start(struct run *r, bool is_reported)
{
	memset(r, 0, sizeof(*r));
	sync_window_start(&r->w, UINT64_MAX, is_reported);
}

static struct run run; /* too large for the stack */

static void check_line(const struct line *l, uint64_t longest_ms, unsigned used_percent)
{
	start(&run, true);
	run_until(&run, l, 30);
	assert_in_range(run.longest_ms, 0, longest_ms);
	assert_in_range(run.w.received * 100 / (l->bytes_s * 30), used_percent, 101);
}

static void a_question_waits_a_moment_and_the_line_is_busy(void **state)
{
	(void)state;
	check_line(&(struct line){ .bytes_s = 8000, .there_ms = 15, .item = 300 }, 450, 95);
	check_line(&(struct line){ .bytes_s = 125000, .there_ms = 15, .item = 300 }, 300, 95);
	check_line(&(struct line){ .bytes_s = 125000, .there_ms = 150, .item = 300 }, 600, 90);
	check_line(&(struct line){ .bytes_s = 125000, .there_ms = 350, .item = 300 }, 1200, 80);
	check_line(&(struct line){ .bytes_s = 12500000, .there_ms = 1, .item = 300 }, 300, 95);
}

static void losses_do_not_close_the_window(void **state)
{
	const struct line l = {
		.bytes_s = 125000, .there_ms = 150, .item = 300, .stall_every = 10, .stall_ms = 500
	};

	(void)state;
	start(&run, true);
	run_until(&run, &l, 30);
	assert_true(run.w.received > 125000 * 30 / 3);
}

static void an_item_that_is_larger_than_the_window_goes_alone(void **state)
{
	const struct line l = { .bytes_s = 8000, .there_ms = 15, .item = 65536 };

	(void)state;
	start(&run, true);
	send_batch(&run, &l);
	assert_false(sync_window_is_open(&run.w));
	sync_window_received(&run.w, 65536, 8200);
	assert_true(sync_window_is_open(&run.w));
}

static void a_line_that_becomes_slow_is_noticed(void **state)
{
	struct line l = { .bytes_s = 1250000, .there_ms = 15, .item = 300 };

	(void)state;
	start(&run, true);
	run_until(&run, &l, 5);
	assert_true(run.w.line > 100000);
	l.bytes_s = 8000;
	run_until(&run, &l, 120);
	run.longest_ms = 0;
	run_until(&run, &l, 130);
	assert_in_range(run.longest_ms, 0, 450);
}

static void single_entries_do_not_open_the_window(void **state)
{
	(void)state;
	start(&run, true);
	for (uint64_t t = 1; t < 100; t++) {
		sync_window_sent(&run.w, 300, t * 1000);
		sync_window_received(&run.w, run.w.used, t * 1000 + 5);
	}
	assert_int_equal(run.w.line, SYNC_LINE_MIN_BYTES);
}

static void totals_that_cannot_be_change_nothing(void **state)
{
	struct sync_window w;

	(void)state;
	sync_window_start(&w, 1000000, true);
	sync_window_sent(&w, 3000, 1);
	sync_window_received(&w, 3001, 2);
	assert_int_equal(w.received, 0);
	sync_window_received(&w, 3000, 2);
	sync_window_received(&w, 2000, 3);
	assert_int_equal(w.received, 3000);
}

static void a_peer_that_reports_nothing_gets_all_that_it_grants(void **state)
{
	struct sync_window w;

	(void)state;
	sync_window_start(&w, 100000, false);
	assert_int_equal(sync_window_batch_bytes(&w), SYNC_BATCH_BLIND_BYTES);
	sync_window_sent(&w, 99999, 1);
	assert_true(sync_window_is_open(&w));
	sync_window_sent(&w, 1, 1);
	assert_false(sync_window_is_open(&w));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_question_waits_a_moment_and_the_line_is_busy),
		cmocka_unit_test(losses_do_not_close_the_window),
		cmocka_unit_test(an_item_that_is_larger_than_the_window_goes_alone),
		cmocka_unit_test(a_line_that_becomes_slow_is_noticed),
		cmocka_unit_test(single_entries_do_not_open_the_window),
		cmocka_unit_test(totals_that_cannot_be_change_nothing),
		cmocka_unit_test(a_peer_that_reports_nothing_gets_all_that_it_grants),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
