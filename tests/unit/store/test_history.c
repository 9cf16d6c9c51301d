/* Tests the proof of earlier incarnations, and the pace at which a new host asks for them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "store-agent/core/history.h"

static void only_its_own_certificate_leads_to_the_incarnation_before(void **state)
{
	uint8_t heads[HISTORY_PAGE_MAX_ENTRIES][HEAD_BYTES], seed[HEAD_BYTES],
		fence[HEAD_BYTES] = { 7 }, packed[256];
	Trib__V1__HistoryEntries page = TRIB__V1__HISTORY_ENTRIES__INIT;
	Trib__V1__Certificate c = TRIB__V1__CERTIFICATE__INIT;
	struct position at = { .seq = history_ref(2, 1) };
	_Alignas(16) uint8_t memory[4096];
	struct arena a;
	(void)state;

	arena_init(&a, memory, sizeof(memory));
	c.has_prev_incarnation = c.has_prev_seq = c.has_prev_head = 1;
	c.prev_incarnation = 1;
	c.prev_seq = 9;
	c.prev_head = c.chain = c.sign_key = c.curve_key =
		(ProtobufCBinaryData){ HEAD_BYTES, fence };
	page.certificate = (ProtobufCBinaryData){ trib__v1__certificate__pack(&c, packed), packed };
	chain_seed(TRIB__V1__DIRECTION__UP, packed, page.certificate.len, seed);
	chain_next(seed, fence, HEAD_BYTES, at.head);
	page.incarnation = 2;
	page.first_seq = page.n_items = 1;
	page.items = &c.prev_head;
	page.prev_head = (ProtobufCBinaryData){ HEAD_BYTES, seed };

	packed[page.certificate.len - 1] ^= 1;
	assert_int_equal(history_prove(&page, &a, &at, heads), ERR_CHAIN);
	packed[page.certificate.len - 1] ^= 1;
	for (int times = 0; times < 2; times++) { /* a page may come twice */
		assert_int_equal(history_prove(&page, &a, &at, heads), 0);
		assert_int_equal(at.seq, history_ref(1, 9));
		assert_memory_equal(at.head, fence, HEAD_BYTES);
	}
}

/* The size at which the pages settle on such a line. */
static uint32_t page_bytes(uint32_t round_trip_ms, uint32_t bytes_per_ms)
{
	struct backfill_pace p;

	backfill_pace_init(&p);
	for (int i = 0; i < 20; i++)
		backfill_pace_answered(&p, round_trip_ms + p.page_bytes / bytes_per_ms);
	return p.page_bytes;
}

static void pages_are_small_on_a_narrow_line_but_not_on_a_long_one(void **state)
{
	(void)state;
	assert_int_equal(page_bytes(300, 10000), HISTORY_PAGE_MAX_BYTES);
	assert_int_equal(page_bytes(30, 8), 4096);
	assert_int_equal(page_bytes(30, 1), HISTORY_PAGE_MIN_BYTES);
}

static void old_entries_wait_for_the_index_and_for_room(void **state)
{
	struct backfill_pace p;
	(void)state;

	backfill_pace_init(&p);
	assert_true(backfill_pace_wants_entries(&p, &(struct history_look){ .has_room = true }));
	assert_false(backfill_pace_wants_entries(&p, &(struct history_look){ .has_room = false }));
	assert_false(backfill_pace_wants_entries(&p, &(struct history_look){ .has_room = true,
									     .is_awaited = true }));
	assert_false(backfill_pace_wants_entries(&p, &(struct history_look){ .has_room = true,
									     .now_ms = 60000 }));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_its_own_certificate_leads_to_the_incarnation_before),
		cmocka_unit_test(pages_are_small_on_a_narrow_line_but_not_on_a_long_one),
		cmocka_unit_test(old_entries_wait_for_the_index_and_for_room),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
