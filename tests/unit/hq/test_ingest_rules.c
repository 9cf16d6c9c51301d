/* Ingest waits for rules that are not in memory, and knows which ones a store can have had. */
#include "tests/unit/hq/ingest_fixture.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, ingest_setup, ingest_teardown)

static struct ingest_rules find(void *ctx, uint32_t stream, uint64_t version)
{
	(void)stream;
	return ((const struct ingest_rules *)ctx)[version];
}

static void push_top_up(struct fixture *f, const char *card, uint64_t version)
{
	struct builder w = batch_of(f, 0);

	f->rules_version = version;
	add_top_up(f, &w, card, 100, 100);
	ingest_push(f->g, w.b);
}

static void an_entry_waits_for_its_rules(void **state)
{
	struct ingest_rules versions[3] = { [2].state = RULES_NOT_LOADED };
	const struct ingest_group *g;
	struct fixture *f = *state;

	ingest_set_rules(f->g, find, versions);
	push_top_up(f, "1", 1);
	assert_non_null(ingest_build(f->g, NOW_MS));
	push_top_up(f, "2", 2);
	assert_null(ingest_build_ahead(f->g, 1, NOW_MS));
	assert_null(ingest_build_ahead(f->g, 1, NOW_MS));
	assert_int_equal(book(f), 1);
	assert_null(ingest_build(f->g, NOW_MS));
	assert_int_equal(ingest_lacking_rules(f->g), 2);
	versions[2].state = RULES_AT_HAND;
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->cursors[0].to.seq, 2);
	assert_int_equal(g->n_quarantined, 0);
	assert_int_equal(ingest_lacking_rules(f->g), 0);
}

static void going_back_is_seen_across_groups_but_not_after_a_rollback(void **state)
{
	struct ingest_rules versions[3] = { 0 };
	struct fixture *f = *state;

	ingest_set_rules(f->g, find, versions);
	push_top_up(f, "1", 1);
	push_top_up(f, "2", 2);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 0);
	push_top_up(f, "3", 1);
	assert_int_equal(ingest_build_ahead(f->g, 1, NOW_MS)->n_quarantined, 1);
	(void)ingest_failed(f->g, false, "");
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
}

static void a_clock_that_goes_back_leads_only_to_the_version_before(void **state)
{
	struct ingest_rules versions[4] = { [3].starts_s = NOW_MS / 1000 };
	const struct ingest_group *g;
	struct fixture *f = *state;

	ingest_set_rules(f->g, find, versions);
	push_top_up(f, "1", 2);
	push_top_up(f, "2", 3);
	push_top_up(f, "3", 2);
	push_top_up(f, "4", 1);
	g = ingest_build(f->g, NOW_MS);
	assert_int_equal(g->n_quarantined, 1);
	assert_int_equal(g->quarantined[0].seq, 4);
	(void)book(f);
	versions[3].starts_s -= 2 * 86400;
	push_top_up(f, "5", 2);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
}

static void each_entry_waits_for_the_start_of_its_version(void **state)
{
	struct ingest_rules versions[3] = { [2].starts_s = NOW_MS / 1000 };
	struct fixture *f = *state;

	ingest_set_rules(f->g, find, versions);
	push_top_up(f, "1", 2);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 0);
	(void)book(f);
	versions[2].starts_s += 2 * 86400; /* as if the first entry had been dated ahead */
	push_top_up(f, "2", 2);
	assert_int_equal(ingest_build(f->g, NOW_MS)->n_quarantined, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_entry_waits_for_the_start_of_its_version),
		TEST(an_entry_waits_for_its_rules),
		TEST(going_back_is_seen_across_groups_but_not_after_a_rollback),
		TEST(a_clock_that_goes_back_leads_only_to_the_version_before),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
