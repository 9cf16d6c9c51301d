/* Tests what one entry or grant changes in the relay's view of its region, and how the sums are
 * kept. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "relay/core/region.h"
#include "wire.pb-c.h"

#define NODE 107
#define DAY 20000

struct fixture {
	struct region_view view;
	struct fold fold;
	struct arena arena;
	uint8_t memory[1 << 18];
	uint8_t bytes[4096];
	uint8_t account[ACCOUNT_ID_BYTES];
};

static int setup(void **state)
{
	struct fixture *f = calloc(1, sizeof(*f));

	arena_init(&f->arena, f->memory, sizeof(f->memory));
	memset(f->account, 7, sizeof(f->account));
	region_view_init(&f->view, &(struct position){ .seq = 0 });
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	free(*state);
	return 0;
}

/* ---- items ---- */

static void start_entry(struct fixture *f, Trib__V1__Entry *e)
{
	trib__v1__entry__init(e);
	e->node = NODE;
	e->incarnation = 1;
	e->seq = f->view.up.seq + 1;
	e->wall_ms = 5;
	e->business_day = DAY;
	e->down_seq = 3;
	e->has_account = 1;
	e->account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, f->account };
}

static int read_entry(struct fixture *f, const Trib__V1__Entry *e, struct region_change *ret)
{
	ProtobufCBinaryData item = { .data = f->bytes };

	assert_true(trib__v1__entry__get_packed_size(e) <= sizeof(f->bytes));
	item.len = trib__v1__entry__pack(e, f->bytes);
	arena_reset(&f->arena);
	return region_read_entry(&f->view, NODE, 1, &item, &f->arena, &f->fold, ret);
}

/* A sale that is paid with 900 of principal, 100 of bonus and 50 in cash. */
static int read_sale(struct fixture *f, int64_t payable, struct region_change *ret)
{
	Trib__V1__Tender value = TRIB__V1__TENDER__INIT, cash = TRIB__V1__TENDER__INIT;
	Trib__V1__SliceEffect taken = TRIB__V1__SLICE_EFFECT__INIT;
	Trib__V1__Sale sale = TRIB__V1__SALE__INIT;
	Trib__V1__Entry e;

	start_entry(f, &e);
	value.type = (char *)(uintptr_t)"stored_value";
	value.amount = 1000;
	cash.type = (char *)(uintptr_t)"cash";
	cash.amount = 50;
	sale.list_amount = sale.payable = payable;
	sale.n_tenders = 2;
	sale.tenders = (Trib__V1__Tender *[]){ &value, &cash };
	taken.lot = lot_id(NODE, 1, 1);
	taken.unit = TRIB__V1__UNIT__UNIT_VALUE;
	taken.principal = -900;
	taken.has_bonus = 1;
	taken.bonus = -100;
	e.n_effects = 1;
	e.effects = (Trib__V1__SliceEffect *[]){ &taken };
	e.body_case = TRIB__V1__ENTRY__BODY_SALE;
	e.sale = &sale;
	return read_entry(f, &e, ret);
}

static int read_grant(struct fixture *f, int64_t principal, int64_t bonus,
		      struct region_change *ret)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Grant g = TRIB__V1__GRANT__INIT;
	Trib__V1__SliceEffect slice = TRIB__V1__SLICE_EFFECT__INIT;
	ProtobufCBinaryData item = { .data = f->bytes };

	slice.lot = lot_id(9, 1, 1);
	slice.unit = TRIB__V1__UNIT__UNIT_VALUE;
	slice.principal = principal;
	slice.has_bonus = 1;
	slice.bonus = bonus;
	g.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, f->account };
	g.n_slices = 1;
	g.slices = (Trib__V1__SliceEffect *[]){ &slice };
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	m.grant = &g;
	item.len = trib__v1__down_message__pack(&m, f->bytes);
	arena_reset(&f->arena);
	return region_read_down(&f->view, &item, &f->arena, ret);
}

/* ---- what an item changes ---- */

static void a_sale_with_two_tenders_counts_once(void **state)
{
	struct fixture *f = *state;
	struct region_change c;

	assert_int_equal(read_sale(f, 1050, &c), 0);
	assert_int_equal(c.day.day, DAY);
	assert_int_equal(c.day.sales.count, 1);
	assert_int_equal(c.day.sales.amount, 1050);
	assert_int_equal(c.day.top_ups.count + c.day.refunds.count, 0);
	assert_memory_equal(c.account, f->account, ACCOUNT_ID_BYTES);
	assert_int_equal(c.value.principal, -900);
	assert_int_equal(c.value.bonus, -100);
}

static void an_entry_that_contradicts_itself_is_in_no_sum(void **state)
{
	struct fixture *f = *state;
	struct region_change c;
	ProtobufCBinaryData junk = { .len = 4, .data = (uint8_t *)(uintptr_t)"junk" };

	assert_int_equal(read_sale(f, 1051, &c), ERR_INVALID); /* not the sum of the tenders */
	assert_int_equal(region_read_entry(&f->view, NODE, 1, &junk, &f->arena, &f->fold, &c),
			 ERR_INVALID);
	f->view.up.seq = 8;
	assert_int_equal(read_sale(f, 1050, &c), 0);
	assert_int_equal(region_read_entry(&f->view, NODE + 1, 1,
					   &(ProtobufCBinaryData){ 100, f->bytes }, &f->arena,
					   &f->fold, &c),
			 ERR_INVALID);
}

static void an_opening_makes_the_account_known_and_moves_nothing(void **state)
{
	struct fixture *f = *state;
	Trib__V1__AccountOpened opened = TRIB__V1__ACCOUNT_OPENED__INIT;
	struct region_change c;
	Trib__V1__Entry e;

	start_entry(f, &e);
	opened.account_type = (char *)(uintptr_t)"default";
	opened.card_sealed = (ProtobufCBinaryData){ 4, (uint8_t *)(uintptr_t)"6001" };
	e.body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	e.account_opened = &opened;
	assert_int_equal(read_entry(f, &e, &c), 0);
	assert_true(c.has_account && c.is_opening);
	assert_int_equal(c.value.principal, 0);
	assert_int_equal(c.day.top_ups.count + c.day.sales.count + c.day.refunds.count, 0);
}

static void a_grant_is_value_under_way(void **state)
{
	struct fixture *f = *state;
	struct region_change c;

	assert_int_equal(read_grant(f, 300, 20, &c), 0);
	assert_true(c.has_account && !c.has_day);
	assert_int_equal(c.value.principal, 300);
	assert_int_equal(c.value.bonus, 20);
}

static void a_late_view_leaves_out_grants_that_its_first_entry_covers(void **state)
{
	struct fixture *f = *state;
	struct region_change c;

	region_view_init(&f->view, &(struct position){ .seq = 25 });
	assert_false(f->view.is_down_open);
	assert_int_equal(read_sale(f, 1050, &c), 0); /* covers 1 to 3 */
	assert_true(f->view.is_down_open);
	f->view.down_seq = 2;
	assert_int_equal(read_grant(f, 300, 20, &c), 0);
	assert_false(c.has_account);
	f->view.down_seq = 3;
	assert_int_equal(read_grant(f, 300, 20, &c), 0);
	assert_int_equal(c.value.principal, 300);
}

/* ---- sums ---- */

static struct region_change value(int64_t principal, int64_t bonus)
{
	return (struct region_change){ .has_account = true,
				       .value = { .principal = principal, .bonus = bonus } };
}

static void the_order_of_items_does_not_matter(void **state)
{
	struct fixture *f = *state;
	const struct region_change items[] = { value(500, 50), value(-700, -50), value(300, 0),
					       value(-100, 0) };

	for (size_t first = 0; first < 4; first++) {
		struct region_value held = { 0 };

		f->view.liability = 0;
		for (size_t i = 0; i < 4; i++)
			assert_int_equal(region_add(&f->view, NULL, &held, &items[(first + i) % 4]),
					 0);
		assert_int_equal(held.principal, 0);
		assert_int_equal(held.bonus, 0);
		assert_int_equal(f->view.liability, 0);
	}
}

/* Add to what one account holds. */
static void add(struct fixture *f, struct region_value *held, int64_t principal, int64_t bonus)
{
	struct region_change c = value(principal, bonus);

	assert_int_equal(region_add(&f->view, NULL, held, &c), 0);
}

static void the_liability_is_the_least_that_all_accounts_hold(void **state)
{
	struct fixture *f = *state;
	struct region_value x = { 0 }, y = { 0 }, least;

	add(f, &x, -800, 0);
	assert_int_equal(f->view.liability, 0); /* that value is from before the view's start */
	add(f, &y, 500, 20);
	assert_int_equal(f->view.liability, 520);
	least = region_least(&x);
	assert_int_equal(least.principal, 0);
	add(f, &x, 900, 0);
	assert_int_equal(f->view.liability, 620);
}

static void what_would_pass_a_bound_changes_nothing(void **state)
{
	struct fixture *f = *state;
	struct region_change c = value(2, 0);
	struct region_value held = { .principal = HELD_MAX - 1, .bonus = 5 };
	struct region_day day = { .sales = { .count = 1, .amount = 7 } };

	c.has_day = true;
	c.day.sales = (struct region_sum){ 1, 9 };
	assert_int_equal(region_add(&f->view, &day, &held, &c), ERR_OVERFLOW);
	assert_int_equal(held.principal, HELD_MAX - 1);
	assert_int_equal(day.sales.amount, 7);
	assert_int_equal(f->view.liability, 0);
	held.principal = 0;
	c.day.refunds.amount = 1;
	day.refunds.amount = INT64_MAX;
	assert_int_equal(region_add(&f->view, &day, &held, &c), ERR_OVERFLOW);
	assert_int_equal(held.principal, 0);
	assert_int_equal(day.sales.amount, 7);
	assert_int_equal(f->view.liability, 0);
}

static void a_view_goes_on_only_behind_the_entry_that_it_counted_last(void **state)
{
	struct fixture *f = *state;
	uint8_t head[HEAD_BYTES] = { 1 };

	memcpy(f->view.up.head, head, HEAD_BYTES);
	assert_true(region_view_goes_on(&f->view, head));
	head[5] = 1;
	assert_false(region_view_goes_on(&f->view, head));
	assert_false(region_view_goes_on(&f->view, NULL));
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		T(a_sale_with_two_tenders_counts_once),
		T(an_entry_that_contradicts_itself_is_in_no_sum),
		T(an_opening_makes_the_account_known_and_moves_nothing),
		T(a_grant_is_value_under_way),
		T(a_late_view_leaves_out_grants_that_its_first_entry_covers),
		T(the_order_of_items_does_not_matter),
		T(the_liability_is_the_least_that_all_accounts_hold),
		T(what_would_pass_a_bound_changes_nothing),
		T(a_view_goes_on_only_behind_the_entry_that_it_counted_last),
	};

	return cmocka_run_group_tests_name("region", tests, NULL, NULL);
}
