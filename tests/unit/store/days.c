#include "tests/unit/store/days.h"

#include <string.h>

#include "store-agent/io/journal/journal_verify.h"

#define DAY_MS (24 * INT64_C(3600000))

void days_set_clock(struct store_fixture *s, int32_t day, int minutes)
{
	int64_t wall_ms = day * DAY_MS + (minutes - s->utc_offset_min) * INT64_C(60000);

	if (wall_ms > s->wall_ms) /* time passes */
		s->now_ms += (uint64_t)(wall_ms - s->wall_ms);
	s->wall_ms = wall_ms;
}

int days_setup(void **state)
{
	int r = fixture_setup(state);

	days_set_clock(*state, TODAY, 12 * 60);
	return r;
}

uint64_t days_sell(struct store_fixture *s, const char *order_no, int64_t amount)
{
	struct agent_command c = fixture_sale(s, order_no, "4001", amount);
	struct fixture_answer *a = fixture_do(s, &c);

	assert_true(a->is_append);
	return a->seq;
}

uint64_t days_close(struct store_fixture *s, int32_t day)
{
	struct agent_command c = fixture_close(s, day);
	struct fixture_answer *a = fixture_do_close(s, &c);

	if (!a->is_append)
		fail_msg("day %d: %s", day, code_name(a->code));
	return a->seq;
}

static void count(void *ctx, const char *what, const char *where)
{
	(void)where;
	*(int *)ctx += strcmp(what, "day_seal") == 0 ? 1 : 1000;
}

int days_verify(struct store_fixture *s)
{
	struct journal_verify *v = journal_verify_start(s->journal, &s->id);
	uint64_t entries;
	int n = 0;

	while (!journal_verify_step(v, 2))
		;
	(void)journal_verify_finish(v, 100, count, &n, &entries);
	return n;
}

Trib__V1__DaySealed *days_last_seal(const struct store_fixture *s)
{
	Trib__V1__DaySealed *b = trib__v1__day_sealed__unpack(NULL, s->seal_len, s->seal_bytes);

	assert_non_null(b);
	assert_int_equal(b->n_ranges, 1);
	assert_int_equal(b->ranges[0]->incarnation, 1);
	assert_int_equal(b->ranges[0]->head.len, HEAD_BYTES);
	return b;
}

void days_assert_sealed(const struct store_fixture *s, int32_t day, uint64_t first, uint64_t last)
{
	Trib__V1__DaySealed *b = days_last_seal(s);
	uint8_t head[HEAD_BYTES];

	assert_int_equal(b->day, day);
	assert_int_equal(b->ranges[0]->first_seq, first);
	assert_int_equal(b->ranges[0]->last_seq, last);
	assert_true(journal_head_at(s->journal, last, head));
	assert_memory_equal(b->ranges[0]->head.data, head, HEAD_BYTES);
	trib__v1__day_sealed__free_unpacked(b, NULL);
}
