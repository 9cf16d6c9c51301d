/* Tests who can make a watermark, and which one a node keeps. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <sodium.h>

#include "common/io/link/watermark.h"

static struct node_keys hq, other;

static void only_hq_can_make_or_change_one(void **state)
{
	const Trib__V1__Watermark w = watermark_make(&hq, 1, 2, 3);
	Trib__V1__Watermark changed[] = { w, w, w };

	(void)state;
	changed[0].hq_epoch++;
	changed[1].tick++;
	changed[2].seq++;

	assert_true(watermark_is_authentic(&hq, &w));
	assert_false(watermark_is_authentic(&other, &w));
	assert_false(watermark_is_authentic(&hq, NULL));
	for (size_t i = 0; i < 3; i++)
		assert_false(watermark_is_authentic(&hq, &changed[i]));
}

static void a_node_keeps_the_latest_one(void **state)
{
	const Trib__V1__Watermark in_order[] = { watermark_make(&hq, 1, 8, 8),
						 watermark_make(&hq, 1, 8, 9),
						 watermark_make(&hq, 1, 9, 1),
						 watermark_make(&hq, 2, 1, 1) };
	Trib__V1__Watermark kept = { 0 };

	(void)state;
	watermark_keep(&kept, NULL);
	assert_null(watermark_if_any(&kept));

	for (size_t i = 0; i < 4; i++) {
		for (size_t k = i + 1; k-- > 0;)
			watermark_keep(&kept, &in_order[k]);
		assert_int_equal(watermark_if_any(&kept)->mac, in_order[i].mac);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_hq_can_make_or_change_one),
		cmocka_unit_test(a_node_keeps_the_latest_one),
	};

	if (sodium_init() < 0)
		return 1;
	node_keys_generate(&hq);
	node_keys_generate(&other);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
