/* Tests ingest.h: value that moves between nodes. Grants arrive with the entries that cover them,
 * returns fill the pool, and late entries of a fenced incarnation move what was stranded. */
#include "tests/unit/hq/ingest_fixture.h"

#include <string.h>

#define CARD "6001"
#define LOT lot_id(101, 1, 2)

static struct transit grant_of(const char *card, uint64_t down_seq, int64_t principal,
			       int64_t bonus)
{
	struct transit t = { .down_seq = down_seq,
			     .lot = LOT,
			     .unit = TRIB__V1__UNIT__UNIT_VALUE,
			     .principal = principal,
			     .bonus = bonus };

	name_account(card, t.account);
	return t;
}

/* Add an entry by which the second store spends `principal` of the lot, or returns it to HQ. */
static void add_move(struct fixture *f, struct builder *w, uint64_t down_seq, int64_t principal,
		     bool is_return)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__Sale sale = TRIB__V1__SALE__INIT;
	Trib__V1__SlicesReturned returned = TRIB__V1__SLICES_RETURNED__INIT;
	Trib__V1__Tender tender = TRIB__V1__TENDER__INIT, *tenders[] = { &tender };
	Trib__V1__SliceEffect effect = TRIB__V1__SLICE_EFFECT__INIT, *effects[] = { &effect };
	Trib__V1__LotTerms terms = TRIB__V1__LOT_TERMS__INIT;
	uint8_t id[ACCOUNT_ID_BYTES];

	name_account(CARD, id);
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ sizeof(id), id };
	e.down_seq = down_seq;
	terms.issuer = 101;
	terms.principal = 1000;
	effect.lot = LOT;
	effect.unit = TRIB__V1__UNIT__UNIT_VALUE;
	effect.principal = -principal;
	effect.terms = &terms;
	e.n_effects = 1;
	e.effects = effects;
	tender.type = (char *)(uintptr_t)"stored_value";
	tender.amount = principal;
	sale.list_amount = sale.payable = principal;
	sale.n_tenders = 1;
	sale.tenders = tenders;
	e.body_case = is_return ? TRIB__V1__ENTRY__BODY_SLICES_RETURNED :
				  TRIB__V1__ENTRY__BODY_SALE;
	if (is_return)
		e.slices_returned = &returned;
	else
		e.sale = &sale;
	add_entry(f, w, &e);
}

static const struct holding_delta *holding_at(const struct ingest_group *g, int32_t node)
{
	for (size_t i = 0; i < g->holdings.n; i++) {
		const struct holding_delta *d = cells_sorted(&g->holdings, i);

		if (d->key.node == node && d->key.lot == LOT)
			return d;
	}
	return NULL;
}

static const struct ingest_group *push(struct fixture *f, struct builder *w)
{
	ingest_push(f->g, w->b);
	return ingest_build(f->g, NOW_MS);
}

static void a_grant_arrives_with_the_first_entry_that_covers_it(void **state)
{
	struct fixture *f = *state;
	struct transit t = grant_of(CARD, 3, 500, 0);
	const struct holding_delta *d;
	const struct ingest_group *g;
	struct builder w;

	ingest_set_down(f->g, 1, 3);
	assert_int_equal(ingest_add_transit(f->g, 1, &t), 0);
	w = batch_of(f, 1);
	add_opening(f, &w, CARD); /* names no down message: covers nothing */
	g = push(f, &w);
	assert_null(holding_at(g, 102));
	assert_int_equal(g->cursors[0].n_covered, 0);
	book(f);
	assert_int_equal(ingest_n_transits(f->g, 1), 1);

	w = batch_of(f, 1);
	add_move(f, &w, 3, 200, false);
	g = push(f, &w);
	d = holding_at(g, 102);
	assert_int_equal(d->principal, 300);
	assert_int_equal(d->min_principal, 0); /* the grant came before the sale */
	assert_true(d->may_be_new);
	assert_int_equal(g->cursors[0].covered_seq, 3);
	assert_int_equal(g->cursors[0].n_covered, 1);
	ingest_failed(f->g, false, "");
	assert_int_equal(ingest_n_transits(f->g, 1), 1); /* nothing was booked */
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(holding_at(g, 102)->principal, 300);
	book(f);
	assert_int_equal(ingest_n_transits(f->g, 1), 0);
	assert_int_equal(ingest_transit_room(f->g), INGEST_MAX_TRANSITS);
}

/* Two groups are out: each grant is in the one whose entry covers it first. */
static void a_grant_arrives_once_in_groups_built_ahead(void **state)
{
	struct fixture *f = *state;
	struct transit early = grant_of(CARD, 1, 500, 0), late = grant_of(CARD, 2, 70, 0);
	const struct ingest_group *first, *next;
	struct builder w = batch_of(f, 1);

	ingest_set_down(f->g, 1, 2);
	assert_int_equal(ingest_add_transit(f->g, 1, &early), 0);
	assert_int_equal(ingest_add_transit(f->g, 1, &late), 0);
	add_move(f, &w, 1, 200, false);
	add_move(f, &w, 1, 100, false);
	add_move(f, &w, 2, 100, false);
	ingest_set_group_max(f->g, 1);
	first = push(f, &w);
	ingest_set_group_max(f->g, INGEST_MAX_ENTRIES);
	next = ingest_build_ahead(f->g, 2, NOW_MS);
	assert_int_equal(holding_at(first, 102)->principal, 300);
	assert_int_equal(first->cursors[0].n_covered, 1);
	assert_int_equal(holding_at(next, 102)->principal, -130);
	assert_int_equal(next->cursors[0].n_covered, 1);
	book(f);
	assert_int_equal(ingest_n_transits(f->g, 1), 1);
	book(f);
	assert_int_equal(ingest_n_transits(f->g, 1), 0);
}

static void what_was_spent_before_the_grant_came_is_seen(void **state)
{
	struct fixture *f = *state;
	struct transit t = grant_of(CARD, 1, 500, 0);
	struct builder w = batch_of(f, 1);
	const struct ingest_group *g;

	ingest_set_down(f->g, 1, 1);
	assert_int_equal(ingest_add_transit(f->g, 1, &t), 0);
	add_move(f, &w, 0, 200, false);
	add_move(f, &w, 1, 300, false);
	g = push(f, &w);
	assert_int_equal(holding_at(g, 102)->principal, 0);
	assert_int_equal(holding_at(g, 102)->min_principal, -200); /* the sum went below 0 */
	book(f);
}

static void what_is_returned_is_in_the_pool(void **state)
{
	struct fixture *f = *state;
	struct builder w = batch_of(f, 1);
	const struct ingest_group *g;

	add_move(f, &w, 0, 200, true);
	g = push(f, &w);
	assert_int_equal(g->n_quarantined, 0);
	assert_int_equal(g->postings.n, 0);
	assert_int_equal(holding_at(g, 102)->principal, -200);
	assert_int_equal(holding_at(g, 0)->principal, 200);
	assert_true(holding_at(g, 0)->may_be_new);
	book(f);
}

static void a_position_that_was_never_sent_is_quarantined(void **state)
{
	struct fixture *f = *state;
	struct transit t = grant_of(CARD, 1, 500, 0);
	struct builder w = batch_of(f, 1);
	const struct ingest_group *g;

	ingest_set_down(f->g, 1, 1);
	assert_int_equal(ingest_add_transit(f->g, 1, &t), 0);
	add_move(f, &w, 2, 200, false);
	g = push(f, &w);
	assert_int_equal(g->n_quarantined, 1);
	assert_string_equal(g->quarantined[0].detail,
			    "names a message from HQ that was never sent");
	assert_int_equal(holding_at(g, 102)->principal,
			 500); /* the grant has arrived all the same */
	book(f);
}

static void late_entries_of_a_fenced_incarnation_move_what_was_stranded(void **state)
{
	static const struct late_facts facts = { .lots = { { .held.principal = 150,
							     .released.principal = 50 } } };
	struct fixture *f = *state;
	struct transit t = grant_of(CARD, 1, 500, 0);
	struct builder w = batch_of(f, 1);
	const struct ingest_group *g;

	ingest_set_down(f->g, 1, 1);
	assert_int_equal(ingest_add_transit(f->g, 1, &t), 0);
	ingest_set_incarnation_state(f->g, 1, INCARNATION_ENDING);
	assert_int_equal(ingest_n_transits(f->g, 1), 0);
	add_move(f, &w, 1, 200, false);
	assert_null(push(f, &w));
	assert_non_null(ingest_lacking_late(f->g));
	ingest_set_late(f->g, &facts);
	g = ingest_build(f->g, 0);
	assert_int_equal(holding_at(g, 102)->principal, -150);
	assert_int_equal(g->verdict->effects[0]->principal, 50);
	book(f);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, ingest_setup, ingest_teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_grant_arrives_with_the_first_entry_that_covers_it),
		TEST(a_grant_arrives_once_in_groups_built_ahead),
		TEST(what_was_spent_before_the_grant_came_is_seen),
		TEST(what_is_returned_is_in_the_pool),
		TEST(a_position_that_was_never_sent_is_quarantined),
		TEST(late_entries_of_a_fenced_incarnation_move_what_was_stranded),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
