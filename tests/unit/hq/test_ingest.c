/* Tests ingest.h: what a group holds, and what happens to entries that cannot be booked. */
#include "tests/unit/hq/ingest_fixture.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/chain.h"

static void a_group_sums_many_stores(void **state)
{
	struct fixture *f = *state;
	const struct ingest_group *g;

	for (uint32_t stream = 0; stream < 3; stream++) {
		struct builder w = batch_of(f, stream);

		add_opening(f, &w, "6001");
		add_top_up(f, &w, "6001", 10000, 10000);
		add_top_up(f, &w, "6001", 500, 500);
		ingest_push(f->g, w.b);
	}
	g = ingest_build(f->g, NOW_MS);
	assert_non_null(g);
	assert_int_equal(g->n_rows, 9);
	assert_int_equal(g->n_quarantined, 0);
	assert_int_equal(g->n_opened, 3);
	assert_int_equal(g->n_cursors, 3);
	assert_int_equal(g->n_signed, 3);
	assert_int_equal(g->holdings.n, 6);
	for (size_t i = 0; i < g->n_cursors; i++) {
		assert_int_equal(g->cursors[i].from.seq, 0);
		assert_int_equal(g->cursors[i].to.seq, 3);
	}
	for (size_t i = 0; i < g->postings.n; i++) {
		const struct posting_sum *p = cells_sorted(&g->postings, i);

		assert_int_equal(p->debit + p->credit, 10500);
	}
	assert_null(ingest_build(f->g, NOW_MS)); /* G2 */
	assert_int_equal(book(f), 3);
	assert_int_equal(ingest_backlog(f->g), 0);
	assert_int_equal(ingest_stream_at(f->g, 2)->booked.seq, 3);
}

static void cursor_heads_follow_the_chain(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 1);
	const struct ingest_group *g;
	uint8_t head[HEAD_BYTES] = { 0 };

	add_opening(f, &w, "6001");
	add_opening(f, &w, "6002");
	for (size_t i = 0; i < 2; i++)
		chain_next(head, w.items[i].data, w.items[i].len, head);
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	assert_memory_equal(g->cursors[0].to.head, head, HEAD_BYTES);
	assert_memory_equal(g->rows[1].head, head, HEAD_BYTES);
	book(f);
}

static void bytes_that_are_no_entry_are_quarantined_alone(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	const struct ingest_group *g;

	add_opening(f, &w, "6001");
	add_bytes(f, &w, "\xff\xff\xff", 3);
	add_top_up(f, &w, "6001", 700, 700);
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_quarantined, 1);
	assert_string_equal(g->quarantined[0].reason, "malformed");
	assert_int_equal(g->quarantined[0].seq, 2);
	assert_int_equal(g->n_rows, 4); /* the three, and HQ's own entry (G5) */
	assert_int_equal(g->rows[3].store, 0);
	assert_int_equal(g->cursors[1].store, 0);
	assert_int_equal(g->cursors[1].to.seq, 1);
	assert_int_equal(g->holdings.n, 1); /* the later top-up counts */
	book(f);
	assert_int_equal(ingest_hq_journal(f->g)->seq, 1);
}

static void a_lying_top_up_blocks_its_account_only(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	const struct ingest_group *g;

	add_opening(f, &w, "6001");
	add_opening(f, &w, "6002");
	add_top_up(f, &w, "6001", 700, 900000); /* issues more than was paid */
	add_top_up(f, &w, "6001", 700, 700);
	add_top_up(f, &w, "6002", 700, 700);
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_quarantined, 2);
	assert_string_equal(g->quarantined[0].reason, "inconsistent");
	assert_string_equal(g->quarantined[1].reason, "account_blocked");
	assert_int_equal(g->holdings.n, 1);
	book(f);

	w = batch_of(f, 0); /* G4: also in later groups */
	add_top_up(f, &w, "6001", 700, 700);
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_quarantined, 1);
	book(f);

	w = batch_of(f, 1); /* another store's entries of the account are booked */
	add_top_up(f, &w, "6001", 700, 700);
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_quarantined, 0);
	book(f);
}

static void a_number_that_does_not_fit_its_account_is_quarantined(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__AccountOpened body = TRIB__V1__ACCOUNT_OPENED__INIT;
	uint8_t id[ACCOUNT_ID_BYTES];

	name_account("6001", id);
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ sizeof(id), id };
	body.account_type = (char *)(uintptr_t)"default";
	e.body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	e.account_opened = &body;
	name_card("7001", &body); /* another card with the same mask */
	add_entry(f, &w, &e);
	name_account("6002", id); /* each case has its own account, because of G4 */
	name_card("7002", &body);
	memcpy(body.card_sealed.data, id, sizeof(id));
	add_entry(f, &w, &e);
	name_account("6003", id);
	name_card("6003", &body);
	body.card_sealed.data[body.card_sealed.len - 1] ^= 1;
	add_entry(f, &w, &e);
	name_account("6004", id);
	name_card("6004", &body);
	body.card_sealed = (ProtobufCBinaryData){ 4, (uint8_t *)(uintptr_t)"6004" };
	add_entry(f, &w, &e);
	name_account("6005", id);
	name_card("6005", &body);
	body.card_masked[3] = '2';
	add_entry(f, &w, &e);
	name_account("6006", id);
	name_card("6006", &body); /* this one fits */
	add_entry(f, &w, &e);
	ingest_push(f->g, w.b);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 5);
	book(f);
}

static void a_card_number_of_41_digits_is_quarantined(void **state)
{
	const char *digits_41 = "61234567890123456789012345678901234567890";
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);

	add_opening(f, &w, digits_41 + 1);
	add_opening(f, &w, digits_41);
	ingest_push(f->g, w.b);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
	book(f);
}

/* The PIN's verifier is bounded, since HQ sends it to stores in one message with the account's
 * facts. */
static void an_opening_with_a_huge_verifier_is_quarantined(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__AccountOpened body = TRIB__V1__ACCOUNT_OPENED__INIT;
	uint8_t id[ACCOUNT_ID_BYTES], sealed[257] = { 0 };

	name_account("6001", id);
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ sizeof(id), id };
	body.account_type = (char *)(uintptr_t)"default";
	name_card("6001", &body);
	body.has_pin = body.has_has_pin = body.has_pin_sealed = 1;
	body.pin_sealed = (ProtobufCBinaryData){ sizeof(sealed) - 1, sealed };
	e.body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	e.account_opened = &body;
	add_entry(f, &w, &e);
	body.pin_sealed.len++;
	add_entry(f, &w, &e);
	ingest_push(f->g, w.b);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
	book(f);
}

/* The sale takes from the lot that has the sale's own number; but a sale issues no lot. */
static void a_sale_that_names_its_own_lot_is_quarantined(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__Sale body = TRIB__V1__SALE__INIT;
	Trib__V1__Tender tender = TRIB__V1__TENDER__INIT, *tenders[] = { &tender };
	Trib__V1__SliceEffect effect = TRIB__V1__SLICE_EFFECT__INIT, *effects[] = { &effect };
	uint8_t id[ACCOUNT_ID_BYTES];

	name_account("6001", id);
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ sizeof(id), id };
	body.list_amount = body.payable = tender.amount = 100;
	tender.type = (char *)(uintptr_t)"stored_value";
	body.n_tenders = 1;
	body.tenders = tenders;
	effect.lot = lot_id(101, 1, 1);
	effect.unit = TRIB__V1__UNIT__UNIT_VALUE;
	effect.principal = -100;
	e.n_effects = 1;
	e.effects = effects;
	e.body_case = TRIB__V1__ENTRY__BODY_SALE;
	e.sale = &body;
	add_entry(f, &w, &e);
	ingest_push(f->g, w.b);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
	book(f);
}

/* The database refuses one of 100 entries. Halving must find it, and book each entry once. */
static void a_refused_entry_is_found_by_halving(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	const uint64_t culprit = 37;
	uint64_t booked = 0;
	size_t quarantined = 0, rounds = 0;

	add_opening(f, &w, "6001");
	for (size_t i = 1; i < 100; i++)
		add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
	while (ingest_backlog(f->g) > 0) {
		const struct ingest_group *g = ingest_build(f->g, NOW_MS);
		bool is_refused = false;

		assert_true(++rounds < 64);
		for (size_t i = 0; i < g->n_rows; i++)
			is_refused |= g->rows[i].seq == culprit && g->rows[i].store != 0 &&
				      g->n_quarantined == 0;
		if (is_refused) {
			ingest_failed(f->g, true, "check constraint");
			continue;
		}
		assert_int_equal(g->cursors[0].from.seq, booked);
		booked = g->cursors[0].to.seq;
		for (size_t i = 0; i < g->n_quarantined; i++) {
			assert_int_equal(g->quarantined[i].seq >= culprit, true);
			quarantined++;
		}
		book(f);
	}
	assert_int_equal(booked, 100);
	assert_int_equal(quarantined, 100 - culprit + 1); /* it, and the account's later ones */
}

static void a_lost_connection_changes_nothing(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	const struct ingest_group *g;

	add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_rows, 1);
	ingest_failed(f->g, false, "");
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_rows, 1);
	assert_int_equal(g->cursors[0].from.seq, 0);
	assert_int_equal(book(f), 1);
}

/* After the queue was dropped, another entry may come first. It must not be quarantined instead of
 * the one that the database refused. */
static void a_dropped_queue_forgets_the_culprit(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	struct ingest_batch *released;

	add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
	(void)ingest_build(f->g, NOW_MS);
	ingest_failed(f->g, true, "check constraint");
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
	ingest_failed(f->g, false, ""); /* the connection is lost before the answer */
	ingest_reset(f->g, &released);
	assert_int_equal(free_all(released), 1);

	w = batch_of(f, 1);
	add_opening(f, &w, "6002");
	ingest_push(f->g, w.b);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 0);
	book(f);
}

/* The group has the lowest and the highest value that a sum had, not only its end (G7). */
static void the_way_of_a_holding_is_kept(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	const struct ingest_group *g;
	const struct holding_delta *d;

	add_opening(f, &w, "6001");
	add_top_up(f, &w, "6001", 700, 700);
	ingest_push(f->g, w.b);
	g = ingest_build(f->g, NOW_MS);
	d = cells_sorted(&g->holdings, 0);
	assert_true(d->is_issue);
	assert_int_equal(d->min_principal, 0);
	assert_int_equal(d->max_principal, 700);
	book(f);
}

static void a_group_may_end_inside_a_batch(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);

	for (size_t i = 0; i < 10; i++)
		add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
	(void)ingest_build(f->g, NOW_MS);
	ingest_failed(f->g, true, "halve"); /* the next group takes five */
	for (uint64_t done = 5; done <= 10; done += 5) {
		const struct ingest_group *g = ingest_build(f->g, NOW_MS);

		assert_int_equal(g->n_rows, 5);
		assert_int_equal(g->n_signed, done == 10); /* the head is that of the last */
		assert_int_equal(g->cursors[0].to.seq, done);
		assert_int_equal(book(f), done == 10);
	}
}

static void a_smaller_group_after_a_refusal_books_only_what_it_has(void **state)
{
	struct fixture *f = *state;

	for (uint32_t s = 0; s < 3; s++) {
		struct builder w = batch_of(f, s);

		for (int i = 0; i < 10; i++)
			add_opening(f, &w, "6001");
		ingest_push(f->g, w.b);
	}
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_rows, 30);
	ingest_failed(f->g, true, "refused"); /* the next one ends inside the second batch */
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_rows, 15);
	assert_int_equal(book(f), 1);
	assert_int_equal(ingest_backlog(f->g), 15);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_rows, 15);
	assert_int_equal(book(f), 2);
	assert_int_equal(ingest_backlog(f->g), 0);
	for (uint32_t s = 0; s < 3; s++)
		assert_int_equal(ingest_stream_at(f->g, s)->booked.seq, 10);
}

static void groups_are_cut_short_while_somebody_waits(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);

	for (int i = 0; i < 20; i++)
		add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
	ingest_set_group_max(f->g, 8);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_rows, 8);
	book(f);
	ingest_set_group_max(f->g, INGEST_MAX_ENTRIES);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_rows, 12);
	book(f);
}

static void push_openings(struct fixture *f, uint32_t stream, size_t n)
{
	struct builder w = batch_of(f, stream);

	for (size_t i = 0; i < n; i++)
		add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
}

/* The group's rows must be runs of entries of these stores, with these lengths. */
static void assert_runs(const struct ingest_group *g, size_t n, const int32_t stores[],
			const size_t lengths[])
{
	size_t row = 0;

	for (size_t i = 0; i < n; i++) {
		for (size_t end = row + lengths[i]; row < end; row++)
			assert_int_equal(g->rows[row].store, stores[i]);
	}
	assert_int_equal(g->n_rows, row);
}

static void a_store_s_batches_are_booked_in_a_row_but_not_for_ever(void **state)
{
	struct fixture *f = *state;

	push_openings(f, 0, INGEST_MAX_RUN / 2);
	push_openings(f, 1, 1);
	push_openings(f, 2, 1);
	push_openings(f, 0, INGEST_MAX_RUN / 2);
	push_openings(f, 0, 2);
	push_openings(f, 1, 3);
	push_openings(f, 0, 4);
	assert_runs(ingest_build(f->g, NOW_MS), 4, (const int32_t[]){ 101, 102, 103, 101 },
		    (const size_t[]){ INGEST_MAX_RUN, 4, 1, 6 });
	assert_int_equal(book(f), 7);
	assert_int_equal(ingest_backlog(f->g), 0);
}

static void what_comes_while_groups_are_out_is_in_the_next(void **state)
{
	struct fixture *f = *state;

	push_openings(f, 0, 4);
	push_openings(f, 1, 4);
	push_openings(f, 2, 4);
	ingest_set_group_max(f->g, 6);
	assert_runs(ingest_build(f->g, NOW_MS), 2, (const int32_t[]){ 101, 102 },
		    (const size_t[]){ 4, 2 });
	push_openings(f, 0, 1); /* its last batch is wholly in the group */
	push_openings(f, 1, 1); /* and the last one of this store in part */
	assert_runs(ingest_build_ahead(f->g, 1, NOW_MS), 2, (const int32_t[]){ 102, 103 },
		    (const size_t[]){ 3, 3 });
	push_openings(f, 1, 1);
	assert_int_equal(book(f), 1);
	assert_int_equal(book(f), 2);
	assert_runs(ingest_build(f->g, NOW_MS), 3, (const int32_t[]){ 103, 101, 102 },
		    (const size_t[]){ 1, 1, 1 });
	assert_int_equal(book(f), 3);
	push_openings(f, 0, 1); /* no other batch of it waits */
	assert_runs(ingest_build(f->g, NOW_MS), 1, (const int32_t[]){ 101 }, (const size_t[]){ 1 });
	assert_int_equal(book(f), 1);
}

/* Build two groups of 20 openings of store 101: *ret_first has 8, the returned one has 12. */
static const struct ingest_group *build_two(struct fixture *f,
					    const struct ingest_group **ret_first)
{
	struct builder w = batch_of(f, 0);

	for (int i = 0; i < 20; i++)
		add_opening(f, &w, "6001");
	ingest_push(f->g, w.b);
	ingest_set_group_max(f->g, 8);
	*ret_first = ingest_build(f->g, NOW_MS);
	ingest_set_group_max(f->g, INGEST_MAX_ENTRIES);
	assert_null(ingest_build_ahead(f->g, 13, NOW_MS));
	return ingest_build_ahead(f->g, 12, NOW_MS);
}

static void a_group_built_ahead_follows_the_first(void **state)
{
	struct fixture *f = *state;
	const struct ingest_group *first, *next = build_two(f, &first);

	assert_int_equal(first->n_rows, 8);
	assert_int_equal(next->n_rows, 12);
	assert_int_equal(next->cursors[0].from.seq, 8);
	assert_memory_equal(next->cursors[0].from.head, first->cursors[0].to.head, HEAD_BYTES);
	assert_null(ingest_build(f->g, NOW_MS)); /* G2 */
	assert_null(ingest_build_ahead(f->g, 0, NOW_MS));
	assert_int_equal(book(f), 0);
	assert_int_equal(ingest_backlog(f->g), 12);
	assert_int_equal(ingest_stream_at(f->g, 0)->booked.seq, 8);
	assert_null(ingest_build(f->g, NOW_MS)); /* the second one is out */
	assert_int_equal(book(f), 1);
	assert_int_equal(ingest_backlog(f->g), 0);
	assert_int_equal(ingest_stream_at(f->g, 0)->booked.seq, 20);
}

static void a_group_built_ahead_falls_with_the_first(void **state)
{
	struct fixture *f = *state;
	const struct ingest_group *g;

	(void)build_two(f, &g);
	ingest_failed(f->g, true, "refused");
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_rows, 4);
	assert_int_equal(g->cursors[0].from.seq, 0);
	assert_null(ingest_build_ahead(f->g, 0, NOW_MS)); /* the refused entry is looked for */
	assert_int_equal(book(f), 0);
	assert_int_equal(ingest_backlog(f->g), 16);
}

/* G4 and G5 must also hold from one group to the next while both are out. */
static void a_group_built_ahead_knows_what_the_first_quarantines(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 0);
	const struct ingest_group *first, *next;

	add_opening(f, &w, "6001");
	add_top_up(f, &w, "6001", 700, 900000); /* issues more than was paid */
	add_top_up(f, &w, "6001", 700, 700);
	ingest_push(f->g, w.b);
	ingest_set_group_max(f->g, 2);
	first = ingest_build(f->g, NOW_MS);
	next = ingest_build_ahead(f->g, 1, NOW_MS);
	assert_int_equal(first->n_quarantined, 1);
	assert_int_equal(next->n_quarantined, 1);
	assert_string_equal(next->quarantined[0].reason, "account_blocked");
	assert_int_equal(next->rows[1].store, 0);
	assert_int_equal(next->rows[1].seq, 2); /* HQ's own journal goes on */
	book(f);
	assert_int_equal(ingest_hq_journal(f->g)->seq, 1);
	book(f);
	assert_int_equal(ingest_hq_journal(f->g)->seq, 2);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, ingest_setup, ingest_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_group_sums_many_stores),
		TEST(cursor_heads_follow_the_chain),
		TEST(bytes_that_are_no_entry_are_quarantined_alone),
		TEST(a_lying_top_up_blocks_its_account_only),
		TEST(a_number_that_does_not_fit_its_account_is_quarantined),
		TEST(a_card_number_of_41_digits_is_quarantined),
		TEST(an_opening_with_a_huge_verifier_is_quarantined),
		TEST(a_sale_that_names_its_own_lot_is_quarantined),
		TEST(a_refused_entry_is_found_by_halving),
		TEST(a_lost_connection_changes_nothing),
		TEST(a_dropped_queue_forgets_the_culprit),
		TEST(the_way_of_a_holding_is_kept),
		TEST(a_group_may_end_inside_a_batch),
		TEST(a_smaller_group_after_a_refusal_books_only_what_it_has),
		TEST(groups_are_cut_short_while_somebody_waits),
		TEST(a_store_s_batches_are_booked_in_a_row_but_not_for_ever),
		TEST(what_comes_while_groups_are_out_is_in_the_next),
		TEST(a_group_built_ahead_follows_the_first),
		TEST(a_group_built_ahead_falls_with_the_first),
		TEST(a_group_built_ahead_knows_what_the_first_quarantines),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
