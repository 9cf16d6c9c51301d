/* Tests refold.h: folding entries that move value and receipts between nodes. */
#include "tests/unit/hq/refold_fixture.h"

#include <string.h>

#define WANT 77

/* An entry that moves one slice of the lot. */
struct move {
	Trib__V1__Entry e;
	Trib__V1__SliceEffect effect, *effects[1];
	Trib__V1__LotTerms terms;
	Trib__V1__TopUp top_up;
	Trib__V1__SlicesReturned returned;
	Trib__V1__Granted granted;
	Trib__V1__ReceiptHandedOver handed;
	Trib__V1__Refund refund;
	Trib__V1__SliceBack back, *backs[1];
};

static struct move *begin(struct move *m, int32_t node, uint64_t seq, int64_t principal)
{
	memset(m, 0, sizeof(*m));
	entry_begin(&m->e, node, seq);
	trib__v1__slice_effect__init(&m->effect);
	trib__v1__lot_terms__init(&m->terms);
	m->terms.issuer = 1;
	m->terms.principal = 5000;
	m->effect.lot = LOT;
	m->effect.unit = TRIB__V1__UNIT__UNIT_VALUE;
	m->effect.principal = principal;
	m->effect.terms = &m->terms;
	m->effects[0] = &m->effect;
	m->e.effects = m->effects;
	m->e.n_effects = principal != 0;
	return m;
}

static void fold(struct move *m, int64_t booking_no)
{
	const struct refold_booking booking = { booking_no, booking_no };
	const char *why = "";

	if (m->e.node != 0)
		refold_cover(&refold, &m->e, &booking);
	if (refold_entry(&refold, &m->e, &booking, &why) < 0)
		fail_msg("%s", why);
}

/* ---- what nodes write ---- */

static void issue(int64_t no)
{
	struct move m;

	begin(&m, 1, 2, 5000);
	trib__v1__top_up__init(&m.top_up);
	m.top_up.paid = 5000;
	m.top_up.tender = (char *)(uintptr_t)"cash";
	m.e.body_case = TRIB__V1__ENTRY__BODY_TOP_UP;
	m.e.top_up = &m.top_up;
	fold(&m, no);
}

static void give_back(int32_t node, uint64_t seq, uint64_t down_seq, int64_t principal, int64_t no)
{
	struct move m;

	begin(&m, node, seq, -principal);
	trib__v1__slices_returned__init(&m.returned);
	m.e.down_seq = down_seq;
	m.e.body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	m.e.slices_returned = &m.returned;
	fold(&m, no);
}

/* HQ grants `principal` to store 2, by message down_seq. */
static void grant(uint64_t seq, uint64_t down_seq, int64_t principal, int64_t no)
{
	struct move m;

	begin(&m, 0, seq, -principal);
	trib__v1__granted__init(&m.granted);
	m.granted.node = 2;
	m.granted.incarnation = 1;
	m.granted.down_seq = down_seq;
	m.granted.want = WANT;
	m.e.body_case = TRIB__V1__ENTRY__BODY_GRANTED;
	m.e.granted = &m.granted;
	fold(&m, no);
}

/* An entry of store 2 that moves nothing, but covers the grants up to message down_seq. */
static void cover(uint64_t seq, uint64_t down_seq, int64_t no)
{
	const struct refold_booking booking = { no, no };
	struct move m;

	begin(&m, 2, seq, 0);
	m.e.down_seq = down_seq;
	refold_cover(&refold, &m.e, &booking);
}

/* ---- what the fold says of it ---- */

static int64_t under_way(void)
{
	int64_t sum = 0;

	for (size_t i = 0; i < growing_n(&refold.grants); i++) {
		const struct refold_grant *g = growing_row(&refold.grants, i);

		sum += g->is_covered ? 0 : g->principal;
	}
	return sum;
}

static void the_pool_is_what_was_returned_less_what_was_granted(void **state)
{
	const struct refold_holding *pool;

	(void)state;
	grant(1, 4, 1200, 3); /* HQ's journal is folded first */
	issue(1);
	give_back(1, 3, 0, 3000, 2);
	assert_int_equal(held_of_lot(&refold.holdings, 1), 2000);
	assert_int_equal(held_of_lot(&refold.pool, 0), 1800);
	pool = growing_row(&refold.pool, 0);
	assert_int_equal(pool->moved, 1200);
	assert_int_equal(under_way(), 1200);
}

static void a_grant_arrives_with_the_entry_that_covers_it(void **state)
{
	(void)state;
	grant(1, 4, 500, 3);
	grant(2, 5, 700, 4);
	cover(1, 3, 9);
	assert_int_equal(held_of_lot(&refold.holdings, 2), 0);
	cover(2, 4, 9);
	assert_int_equal(held_of_lot(&refold.holdings, 2), 500);
	assert_int_equal(under_way(), 700);
	give_back(2, 3, 5, 1100, 9);
	assert_int_equal(held_of_lot(&refold.holdings, 2), 100);
	assert_int_equal(under_way(), 0);
}

static void a_position_covers_only_what_was_granted_before_its_booking(void **state)
{
	(void)state;
	grant(1, 4, 500, 3);
	grant(2, 5, 700, 8);
	cover(1, 1000, 5); /* a lie: message 5 was not written yet */
	assert_int_equal(held_of_lot(&refold.holdings, 2), 500);
	assert_int_equal(under_way(), 700);
	cover(2, 5, 9);
	assert_int_equal(under_way(), 0);
}

static void liabilities_include_the_pool_and_what_is_under_way(void **state)
{
	(void)state;
	grant(1, 4, 500, 3);
	grant(2, 5, 700, 4);
	refold_end(&refold);
	refold_begin(&refold);
	issue(1);
	give_back(1, 3, 0, 3000, 2);
	refold_end(&refold);
	refold_begin(&refold);
	cover(1, 4, 9);
	refold_end(&refold);
	refold_end_chain(&refold);
	assert_int_equal(money_owed()->ledger, 5000);
	assert_int_equal(money_owed()->held, 5000);
}

static void what_all_hold_of_a_lot_is_summed(void **state)
{
	struct refold_lot_key key = { LOT, TRIB__V1__UNIT__UNIT_VALUE };
	const struct refold_lot *lot;
	struct move m;

	(void)state;
	grant(1, 4, 500, 3);
	grant(2, 5, 700, 4);
	issue(1);
	give_back(1, 3, 0, 3000, 2);
	refold_end(&refold);
	refold_begin(&refold);
	cover(1, 4, 9);
	refold_end(&refold);
	refold_begin(&refold);
	begin(&m, 3, 2, 60); /* a refund of what nobody spent */
	trib__v1__refund__init(&m.refund);
	trib__v1__slice_back__init(&m.back);
	m.refund.of_seq = m.refund.of_incarnation = 1;
	m.refund.amount = 60;
	m.refund.n_back = 1;
	m.refund.back = m.backs;
	m.back.lot = LOT;
	m.back.principal = 60;
	m.back.issuer = 1;
	m.backs[0] = &m.back;
	m.e.body_case = TRIB__V1__ENTRY__BODY_REFUND;
	m.e.refund = &m.refund;
	fold(&m, 9);
	refold_end(&refold);
	refold_end_chain(&refold);
	lot = growing_find(&refold.lots, &key);
	assert_int_equal(lot->issued_principal, 5000);
	assert_int_equal(lot->principal, 5060);
}

static bool send(uint64_t seq, int64_t principal, uint64_t want)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Grant g = TRIB__V1__GRANT__INIT;
	struct move slice;

	begin(&slice, 2, 1, principal);
	m.node = 2;
	m.incarnation = 1;
	m.seq = seq;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	m.grant = &g;
	g.want = want;
	g.account = slice.e.account;
	g.n_slices = 1;
	g.slices = slice.effects;
	return refold_sent(&refold, &m);
}

static void a_message_gives_what_the_journal_says(void **state)
{
	(void)state;
	grant(1, 4, 500, 3);
	grant(2, 5, 500, 3);
	grant(3, 6, 500, 3);
	assert_true(send(4, 500, WANT));
	assert_false(send(4, 500, WANT)); /* twice */
	assert_false(send(5, 501, WANT));
	assert_false(send(6, 500, WANT + 1));
	assert_false(send(7, 500, WANT));
}

/* ---- receipts ---- */

static void hand_over(int32_t node, int64_t no)
{
	struct move m;

	begin(&m, node, 9, 0);
	trib__v1__receipt_handed_over__init(&m.handed);
	m.handed.has_of_node = 1;
	m.handed.of_node = 1;
	m.handed.of_incarnation = 1;
	m.handed.of_seq = 5;
	m.e.body_case = TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER;
	m.e.receipt_handed_over = &m.handed;
	fold(&m, no);
}

static void give_receipt(int32_t to, uint64_t seq, int64_t no)
{
	struct move m;

	begin(&m, 0, seq, 0);
	trib__v1__granted__init(&m.granted);
	m.granted.node = to;
	m.granted.incarnation = 1;
	m.granted.receipt_node = 1;
	m.granted.receipt_incarnation = 1;
	m.granted.has_receipt_seq = 1;
	m.granted.receipt_seq = 5;
	m.e.body_case = TRIB__V1__ENTRY__BODY_GRANTED;
	m.e.granted = &m.granted;
	fold(&m, no);
}

static void a_receipt_lies_where_it_went_last(void **state)
{
	const struct refold_receipt *r;

	(void)state;
	give_receipt(2, 1, 4); /* HQ's journal */
	give_receipt(3, 2, 9);
	hand_over(1, 3); /* then the stores' journals */
	hand_over(2, 8);
	assert_int_equal(growing_n(&refold.receipts), 1);
	r = growing_row(&refold.receipts, 0);
	assert_true(r->has_moved);
	assert_int_equal(r->holder, 3);
	hand_over(3, 12);
	assert_int_equal(r->holder, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		REFOLD_TEST(the_pool_is_what_was_returned_less_what_was_granted),
		REFOLD_TEST(a_grant_arrives_with_the_entry_that_covers_it),
		REFOLD_TEST(a_position_covers_only_what_was_granted_before_its_booking),
		REFOLD_TEST(liabilities_include_the_pool_and_what_is_under_way),
		REFOLD_TEST(what_all_hold_of_a_lot_is_summed),
		REFOLD_TEST(a_message_gives_what_the_journal_says),
		REFOLD_TEST(a_receipt_lies_where_it_went_last),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
