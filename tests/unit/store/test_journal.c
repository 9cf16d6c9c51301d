/* Tests the journal's file: who may open it, what happens on a full disk, and how it is
 * verified. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "store-agent/io/journal/journal_availability.h"
#include "store-agent/io/journal/journal_internal.h"
#include "store-agent/io/journal/journal_verify.h"
#include "tests/unit/store/store_fixture.h"

static const char certificate[] = "a certificate's payload";

static void sql(struct store_fixture *s, const char *text)
{
	assert_int_equal(sqlite3_exec(s->journal->db, text, NULL, NULL, NULL), SQLITE_OK);
}

static void a_second_user_is_reported(void **state)
{
	struct store_fixture *s = *state;
	char err[JOURNAL_ERROR_BYTES] = "";
	struct journal *other;

	assert_int_equal(journal_open(s->dir, certificate, sizeof(certificate), &other, err),
			 ERR_EXISTS);
	assert_non_null(strstr(err, "another trib-store uses"));
}

static void another_certificate_is_refused(void **state)
{
	struct store_fixture *s = *state;
	char err[JOURNAL_ERROR_BYTES] = "";
	struct journal *other;

	journal_close(s->journal);
	s->journal = NULL;
	assert_int_equal(journal_open(s->dir, "another", 7, &other, err), ERR_DENIED);
}

static void a_journal_that_is_gone_is_not_made_anew(void **state)
{
	struct store_fixture *s = *state;
	char err[JOURNAL_ERROR_BYTES] = "", path[128];
	struct journal *other;
	FILE *f;

	fixture_fill(s, "4001", 1000);
	journal_close(s->journal);
	s->journal = NULL;
	snprintf(path, sizeof(path), "%s/%s", s->dir, JOURNAL_FILE);
	assert_int_equal(remove(path), 0);
	assert_int_equal(journal_open(s->dir, certificate, sizeof(certificate), &other, err),
			 ERR_NOT_FOUND);
	assert_non_null(strstr(err, "the journal is gone"));
	assert_null(fopen(path, "rb"));
	f = fopen(path, "wb"); /* empty */
	assert_non_null(f);
	assert_int_equal(fclose(f), 0);
	assert_int_equal(journal_open(s->dir, certificate, sizeof(certificate), &other, err),
			 ERR_NOT_FOUND);
}

static void enrolment_takes_over_an_empty_journal_only(void **state)
{
	struct store_fixture *s = *state;
	char err[JOURNAL_ERROR_BYTES] = "";
	struct journal *other;

	journal_close(s->journal);
	s->journal = NULL;
	assert_int_equal(journal_create(s->dir, "another", 7, err), 0);
	assert_int_equal(journal_create(s->dir, "another", 7, err), 0);
	assert_int_equal(journal_open(s->dir, "another", 7, &other, err), 0);
	journal_close(other);
	assert_int_equal(journal_create(s->dir, certificate, sizeof(certificate), err), 0);
	fixture_restart(s);
	fixture_fill(s, "4001", 1000);
	journal_close(s->journal);
	s->journal = NULL;
	assert_int_equal(journal_create(s->dir, "another", 7, err), ERR_DENIED);
}

static bool add_name(void *ctx, int64_t effective_ms, const void *payload, size_t len)
{
	strncat(ctx, payload, len);
	return effective_ms > 200;
}

static void rule_sets_only_rise_and_are_read_from_the_newest(void **state)
{
	struct store_fixture *s = *state;
	char names[16] = "";

	assert_int_equal(journal_put_rule_set(s->journal, 1, 100, "a", 1), 0);
	assert_int_equal(journal_put_rule_set(s->journal, 2, 200, "b", 1), 0);
	assert_int_equal(journal_put_rule_set(s->journal, 4, 900, "d", 1), 0);
	assert_int_equal(journal_put_rule_set(s->journal, 3, 300, "c", 1), ERR_EXISTS);
	assert_int_equal(journal_put_rule_set(s->journal, 4, 600, "e", 1), ERR_EXISTS);
	journal_each_rule_set(s->journal, add_name, names);
	assert_string_equal(names, "db");
	journal_rollback(s->journal);
}

static void a_damaged_end_is_refused(void **state)
{
	struct store_fixture *s = *state;
	char err[JOURNAL_ERROR_BYTES] = "";
	struct journal *other;

	fixture_fill(s, "4001", 1000);
	sql(s, "UPDATE entry SET bytes = x'00' WHERE seq = 2");
	journal_close(s->journal);
	s->journal = NULL;
	assert_int_equal(journal_open(s->dir, certificate, sizeof(certificate), &other, err),
			 ERR_CHAIN);
	assert_non_null(strstr(err, "seq 2"));
}

static void a_full_disk_refuses_the_turn_and_the_journal_goes_on(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event rolled_back = { .kind = AGENT_EV_ROLLED_BACK };
	struct agent_command c;
	struct position before;
	char card[32], big[4096];

	fixture_fill(s, "4001", 1000);
	before = s->agent->durable;
	sql(s, "PRAGMA max_page_count = 1"); /* the file cannot grow */
	memset(big, 'x', sizeof(big));
	for (int i = 0; i < 64; i++) {
		snprintf(card, sizeof(card), "meta%d", i);
		if (journal_put(s->journal, card, big, sizeof(big)) < 0)
			break;
	}
	assert_int_equal(journal_put(s->journal, "more", big, 1), ERR_FULL);
	assert_int_equal(journal_commit(s->journal), ERR_FULL);
	assert_int_equal(fixture_step(s, &rolled_back), 0);
	sql(s, "PRAGMA max_page_count = 100000");
	c = fixture_sale(s, "o1", "4001", 10);
	assert_int_equal(fixture_do(s, &c)->seq, before.seq + 1);
}

static void ignore(void *ctx, const char *what, const char *where)
{
	char *first = ctx;
	(void)where;

	if (first[0] == '\0')
		snprintf(first, 32, "%s", what);
}

/* Verify the journal. Returns the number of differences; `first` gets the kind of the first one. */
static size_t verify(struct store_fixture *s, char *first)
{
	const struct agent_identity id = { .node = 107, .incarnation = 1, .store = "0107" };
	struct journal_verify *v = journal_verify_start(s->journal, &id);
	uint64_t entries;

	first[0] = '\0';
	while (!journal_verify_step(v, 2))
		;
	return journal_verify_finish(v, 100, ignore, first, &entries);
}

static void make_some(struct store_fixture *s)
{
	struct agent_command c;

	fixture_fill(s, "4001", 1000);
	c = fixture_sale(s, "o1", "4001", 400);
	(void)fixture_do(s, &c);
	c = fixture_refund(s, "r1", "0107", "o1", 150);
	(void)fixture_do(s, &c);
	c = fixture_sale(s, "o2", "4001", 750);
	(void)fixture_do(s, &c);
}

static void a_sound_journal_has_no_differences(void **state)
{
	struct store_fixture *s = *state;
	char first[32];

	assert_int_equal(verify(s, first), 0);
	make_some(s);
	assert_int_equal(verify(s, first), 0);
	assert_int_equal(verify(s, first), 0); /* the first check left nothing behind */
}

static void each_tampering_is_found(void **state)
{
	static const struct {
		const char *sql, *what;
	} rows[] = {
		{ "UPDATE slice SET principal = principal + 1", "slice" },
		{ "DELETE FROM slice", "slice" },
		{ "UPDATE account SET points_owed = 7", "account" },
		{ "UPDATE receipt SET refunded = 1", "receipt" },
		{ "DELETE FROM order_record WHERE order_no = 'o1'", "order_record" },
		{ "UPDATE entry SET head = zeroblob(32) WHERE seq = 2", "chain" },
		{ "UPDATE entry SET bytes = CAST(bytes || x'00' AS BLOB) WHERE seq = 3", "chain" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		void *own = NULL;
		char first[32];

		assert_int_equal(fixture_setup(&own), 0);
		make_some(own);
		sql(own, rows[i].sql);
		if (verify(own, first) == 0 || strcmp(first, rows[i].what) != 0)
			fail_msg("%s: found '%s'", rows[i].sql, first);
		assert_int_equal(fixture_teardown(&own), 0);
	}
}

static void facts_reach_only_known_accounts(void **state)
{
	struct store_fixture *s = *state;
	Trib__V1__AccountFacts f = TRIB__V1__ACCOUNT_FACTS__INIT;
	Trib__V1__HolderFact h = TRIB__V1__HOLDER_FACT__INIT, *list[] = { &h };
	const struct account *a;
	uint8_t id[ACCOUNT_ID_BYTES];
	struct agent_command c;
	struct fixture_answer *answer;
	bool known = true;

	fixture_fill(s, "4001", 1000);
	memcpy(id, s->journal->account.id, sizeof(id));
	h.store = (char *)(uintptr_t)"0101";
	h.principal = 5000;
	f.account = (ProtobufCBinaryData){ .len = 16, .data = id };
	f.home_store = h.store;
	f.as_of_ms = 1;
	f.principal = 5000;
	f.n_holders = 1;
	f.holders = list;
	assert_int_equal(journal_put_facts(s->journal, &f, &known), 0);
	assert_true(known);
	assert_int_equal(journal_commit(s->journal), 0);
	a = journal_read_account(s->journal, id);
	assert_int_equal(a->elsewhere.principal, 5000);
	c = fixture_sale(s, "o1", "4001", 6000);
	answer = fixture_do(s, &c);
	assert_int_equal(answer->code, CODE_INSUFFICIENT_HERE);
	assert_int_equal(answer->facts.total, 6000);
	assert_int_equal(answer->facts.available_here, 1000);
	id[0] ^= 1;
	assert_int_equal(journal_put_facts(s->journal, &f, &known), 0);
	assert_false(known);
}

static void a_debt_that_hq_no_longer_passes_on_is_given_up(void **state)
{
	struct store_fixture *s = *state;
	uint8_t id[ACCOUNT_ID_BYTES];
	Trib__V1__AccountFacts f = { .account = { sizeof(id), id },
				     .home_store = s->id.store,
				     .points_passed = 21 };
	bool known;

	fixture_fill(s, "4001", 1000);
	memcpy(id, s->journal->account.id, sizeof(id));
	assert_int_equal(journal_put_facts(s->journal, &f, &known), 0);
	f.points_passed = 5;
	assert_int_equal(journal_lower_debt(s->journal, &f), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	assert_int_equal(journal_read_account(s->journal, id)->points_owed, 5);
}

static void a_debt_is_given_up_except_for_what_was_collected(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command sale = fixture_sale(s, "S1", "4001", 800); /* earns 8 points */
	uint8_t id[ACCOUNT_ID_BYTES];
	Trib__V1__AccountFacts f = { .account = { sizeof(id), id },
				     .home_store = s->id.store,
				     .points_passed = 21 };
	bool known;

	fixture_fill(s, "4001", 1000);
	memcpy(id, s->journal->account.id, sizeof(id));
	assert_int_equal(journal_put_facts(s->journal, &f, &known), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	assert_int_equal(fixture_do(s, &sale)->code, CODE_OK);

	f.points_passed = 10;
	assert_int_equal(journal_lower_debt(s->journal, &f), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	assert_int_equal(journal_read_account(s->journal, id)->points_owed, 2);

	f.points_passed = 5;
	assert_int_equal(journal_lower_debt(s->journal, &f), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	assert_int_equal(journal_read_account(s->journal, id)->points_owed, 0);
}

static void availability_covers_seven_days_and_names_a_holder_for_three(void **state)
{
	const int64_t day = 86400000, start = 20000 * day;
	const struct journal_uptime minute = { 60000, 15000 };
	struct journal *j = ((struct store_fixture *)*state)->journal;
	struct journal_availability a;

	assert_int_equal(journal_put_refused_sale(j, "o1", start, false, "0102"), 0);
	assert_int_equal(journal_commit(j), 0);
	assert_int_equal(journal_add_uptime(j, start, true, minute), 0);
	assert_int_equal(journal_add_uptime(j, start + 60000, true, minute), 0);
	assert_int_equal(journal_add_uptime(j, start + 2 * day, true, minute), 0);
	assert_int_equal(journal_add_uptime(j, start + 99 * day, false, minute),
			 0); /* a wrong clock */

	journal_read_availability(j, start + 2 * day, &a);
	assert_int_equal(a.uptime.running_ms, 180000);
	assert_string_equal(a.holders[0].store, "0102");
	journal_read_availability(j, start + 4 * day, &a);
	assert_int_equal(a.insufficient_here, 1);
	assert_int_equal(a.n_holders, 0);
	journal_read_availability(j, start + 8 * day, &a);
	assert_int_equal(a.insufficient_here, 0);
	assert_int_equal(a.uptime.offline_ms, 15000);
}

static void a_pairing_code_works_once_and_for_its_time(void **state)
{
	struct store_fixture *s = *state;
	uint8_t one[32] = { 1 }, two[32] = { 2 }, three[32] = { 3 };
	const struct journal_lane a = { .number = 4, .label = "a" };
	const struct journal_lane b = { .number = 4, .label = "b", .is_manager = true };
	const struct journal_lane c = { .number = 5, .label = "c" };
	struct journal_lane lane;

	assert_int_equal(journal_put_pairing(s->journal, one, &a, 1000), 0);
	assert_int_equal(journal_put_pairing(s->journal, two, &b, 1000), 0);
	assert_int_equal(journal_put_pairing(s->journal, three, &c, 1000), 0);
	assert_int_equal(journal_take_pairing(s->journal, one, 500, 1000, &lane), ERR_NOT_FOUND);
	assert_int_equal(journal_take_pairing(s->journal, two, 500, 1000, &lane), 0);
	assert_int_equal(lane.number, 4);
	assert_string_equal(lane.label, "b");
	assert_true(lane.is_manager);
	assert_int_equal(journal_take_pairing(s->journal, two, 500, 1000, &lane), ERR_NOT_FOUND);
	assert_int_equal(journal_take_pairing(s->journal, three, 1001, 1000, &lane), ERR_NOT_FOUND);
}

static void old_refusals_are_forgotten(void **state)
{
	struct store_fixture *s = *state;
	const int64_t day = 86400000;
	struct agent_command c;

	fixture_fill(s, "4001", 1000);
	c = fixture_sale(s, "o1", "4001", 5000);
	c.key = "k";
	assert_int_equal(fixture_do(s, &c)->code, CODE_INSUFFICIENT_BALANCE);
	assert_int_equal(journal_maintain(s->journal, s->wall_ms + 89 * day), 0);
	assert_int_equal(fixture_do(s, &c)->outcome, AGENT_OUTCOME_REPLAY_KEY);
	assert_int_equal(journal_maintain(s->journal, s->wall_ms + 91 * day), 0);
	assert_int_equal(fixture_do(s, &c)->outcome, AGENT_OUTCOME_REFUSED);
}

static int64_t query(struct store_fixture *s, const char *text)
{
	sqlite3_stmt *st;
	int64_t v;

	assert_int_equal(sqlite3_prepare_v2(s->journal->db, text, -1, &st, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_step(st), SQLITE_ROW);
	v = sqlite3_column_int64(st, 0);
	sqlite3_finalize(st);
	return v;
}

static void many_old_refusals_are_forgotten_in_bursts(void **state)
{
	struct store_fixture *s = *state;
	const int64_t later = s->wall_ms + INT64_C(91) * 86400000;

	sql(s, "INSERT INTO key_record (key, verb, fingerprint, seq, status, answer, at_ms) "
	       "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 17500) "
	       "SELECT 'k' || i, 3, zeroblob(16), 0, 422, '{}', 1 FROM n");
	assert_int_equal(journal_maintain(s->journal, later), ERR_AGAIN);
	assert_int_equal(query(s, "SELECT count(*) FROM key_record"), 1500);
	assert_int_equal(journal_maintain(s->journal, later), 0);
	assert_int_equal(query(s, "SELECT count(*) FROM key_record"), 0);
}

static void sell(struct store_fixture *s, const char *order_no, const char *card_no, int64_t amount)
{
	struct agent_command c = fixture_sale(s, order_no, card_no, amount);

	assert_int_equal(fixture_do(s, &c)->code, CODE_OK);
}

static void refund(struct store_fixture *s, const char *order_no, const char *of_order_no,
		   int64_t amount)
{
	struct agent_command c = fixture_refund(s, order_no, "0107", of_order_no, amount);

	assert_int_equal(fixture_do(s, &c)->code, CODE_OK);
}

static void trade_for_three_days(struct store_fixture *s)
{
	const int64_t day_ms = 86400000;
	struct agent_command c;

	fixture_fill(s, "4001", 10000);
	fixture_fill(s, "4002", 500);
	sell(s, "o1", "4001", 4000);
	refund(s, "r1", "o1", 1500);
	s->wall_ms += day_ms;
	sell(s, "o2", "4002", 500);
	refund(s, "r2", "o1", 1000);
	s->wall_ms += 2 * day_ms;
	refund(s, "r3", "o2", 0);
	c = fixture_top_up(s, "t2", "4001", 700);
	assert_int_equal(fixture_do(s, &c)->code, CODE_OK);
}

static enum code cancel_refund(struct store_fixture *s, const char *order_no)
{
	struct agent_command c = fixture_refund(s, order_no, "0107", NULL, 0);

	c.verb = AGENT_VERB_CANCEL;
	memset(&c.refund, 0, sizeof(c.refund));
	c.cancel = AGENT_VERB_REFUND;
	return fixture_do(s, &c)->code;
}

struct seqs {
	size_t n;
	uint64_t list[16];
};

static bool note_seq(void *ctx, uint64_t seq, const uint8_t *bytes, size_t len)
{
	struct seqs *x = ctx;
	(void)bytes;
	(void)len;

	x->list[x->n++] = seq;
	return true;
}

static void check_activities(struct store_fixture *s, const char *card_no, uint64_t before,
			     size_t max, const char *expected)
{
	uint8_t id[1][ACCOUNT_ID_BYTES];
	struct seqs x = { .n = 0 };
	char text[64] = "";

	assert_int_equal(journal_find_accounts(s->journal, JOURNAL_BY_CARD, card_no, 0, id, 1), 1);
	journal_each_activity(s->journal, id[0], before, max, note_seq, &x);
	for (size_t i = 0; i < x.n; i++)
		snprintf(text + strlen(text), sizeof(text) - strlen(text), " %llu",
			 (unsigned long long)x.list[i]);
	assert_string_equal(text, expected);
}

static void activities_are_listed_from_the_newest(void **state)
{
	struct store_fixture *s = *state;
	char first[32];

	trade_for_three_days(s);
	fixture_restart(s);
	assert_int_equal(verify(s, first), 0);
	check_activities(s, "4001", UINT32_MAX, 16, " 10 8 6 5 2 1");
	check_activities(s, "4001", 8, 2, " 6 5");
	check_activities(s, "4002", UINT32_MAX, 16, " 9 7 4 3");
}

static void refunds_are_cancelled_in_reverse_order_after_a_restart(void **state)
{
	struct store_fixture *s = *state;
	char first[32];

	trade_for_three_days(s);
	fixture_restart(s);
	assert_int_equal(cancel_refund(s, "r1"), CODE_ORDER_CONFLICT); /* r2 came later */
	assert_int_equal(cancel_refund(s, "r2"), CODE_OK);
	assert_int_equal(cancel_refund(s, "r1"), CODE_OK);
	assert_int_equal(cancel_refund(s, "r3"), CODE_OK);
	refund(s, "r4", "o1", 4000);
	assert_int_equal(verify(s, first), 0);
	fixture_restart(s);
	assert_int_equal(verify(s, first), 0);
}

static void count_difference(void *ctx, const char *what, const char *where)
{
	(void)what;
	(void)where;
	(*(int *)ctx)++;
}

static void verifying_leaves_no_tables(void **state)
{
	struct store_fixture *s = *state;
	struct journal_verify *v;
	uint64_t entries;
	int n = 0;

	fixture_fill(s, "4001", 1000);
	v = journal_verify_start(s->journal, &s->agent->id);
	assert_int_not_equal(query(s, "SELECT count(*) FROM sqlite_temp_schema"), 0);
	while (!journal_verify_step(v, 1))
		;
	(void)journal_verify_finish(v, 10, count_difference, &n, &entries);
	assert_int_equal(n, 0);
	assert_int_equal(query(s, "SELECT count(*) FROM sqlite_temp_schema"), 0);
	v = journal_verify_start(s->journal, &s->agent->id);
	(void)journal_verify_step(v, 1);
	journal_verify_cancel(v);
	assert_int_equal(query(s, "SELECT count(*) FROM sqlite_temp_schema"), 0);
}

#define T(f) cmocka_unit_test_setup_teardown(f, fixture_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(a_second_user_is_reported),
		T(another_certificate_is_refused),
		T(a_journal_that_is_gone_is_not_made_anew),
		T(enrolment_takes_over_an_empty_journal_only),
		T(rule_sets_only_rise_and_are_read_from_the_newest),
		T(a_damaged_end_is_refused),
		T(a_full_disk_refuses_the_turn_and_the_journal_goes_on),
		T(a_sound_journal_has_no_differences),
		cmocka_unit_test(each_tampering_is_found),
		T(a_debt_that_hq_no_longer_passes_on_is_given_up),
		T(a_debt_is_given_up_except_for_what_was_collected),
		T(facts_reach_only_known_accounts),
		T(availability_covers_seven_days_and_names_a_holder_for_three),
		T(a_pairing_code_works_once_and_for_its_time),
		T(old_refusals_are_forgotten),
		T(many_old_refusals_are_forgotten_in_bursts),
		T(verifying_leaves_no_tables),
		T(activities_are_listed_from_the_newest),
		T(refunds_are_cancelled_in_reverse_order_after_a_restart),
	};

	return cmocka_run_group_tests_name("journal", tests, NULL, NULL);
}
