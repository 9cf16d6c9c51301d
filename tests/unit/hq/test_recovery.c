/* Tests recovery.h against a peer that lies, and at a start while a region is offline. The
 * simulator has the recoveries with honest peers. */
#include <string.h>

#include "hq/core/recovery.h"
#include "tests/unit/hq/ingest_fixture.h"

#define HOUR_MS 3600000u
#define TICK 100
#define SEQ 50
#define EPOCH 2

static struct recovery recovery;
static uint64_t now_ms;

/* For so long, store 101 claims more entries and messages each second, and sends none. */
static enum recovery_state after_lies(uint64_t ms)
{
	for (uint64_t end = now_ms + ms; now_ms < end; now_ms += 1000) {
		const struct recovery_report lie = { .is_home = true,
						     .down_seq = now_ms,
						     .spooled_seq = now_ms,
						     .host_seq = now_ms };

		recovery.incarnations[0].is_lacking = true;
		recovery_on_report(&recovery, 0, &lie, now_ms);
		(void)recovery_next(&recovery, 0, now_ms);
	}
	return recovery.state;
}

/* HQ starts on the same database as before, and asks so many relays. */
static void start(const struct fixture *f, enum recovery_state to, unsigned n_relays)
{
	static struct recovery_incarnation incarnations[INGEST_FIRST_STREAMS];

	memset(incarnations, 0, sizeof(incarnations));
	recovery = (struct recovery){ .ingest = f->g, .incarnations = incarnations, .tick = TICK };
	recovery.start = (struct recovery_start){ .is_same_database = true,
						  .has_last_message = true,
						  .tick = TICK,
						  .seq = SEQ,
						  .evidence = RECOVERY_EVIDENCE_CURRENT,
						  .n_relays = n_relays };
	recovery_unverify(&recovery, to, now_ms);
}

static void report(uint32_t stream, uint64_t down_seq)
{
	const struct recovery_report t = { .is_home = true,
					   .is_complete = true,
					   .down_seq = down_seq };

	recovery_on_report(&recovery, stream, &t, now_ms);
}

/* Let an hour pass in which each step succeeds, while n_awaited relays stay offline. */
static enum recovery_state after_an_hour(unsigned n_awaited)
{
	for (uint64_t end = now_ms + HOUR_MS; now_ms < end; now_ms += 1000) {
		if (recovery_next(&recovery, n_awaited, now_ms).kind == RECOVERY_DO_SKIP_NUMBERS)
			recovery.start.has_skipped = true;
	}
	return recovery.state;
}

static void a_plain_restart_skips_numbers_and_then_continues(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	report(0, 0);
	report(1, 0);
	now_ms += RECOVERY_GRACE_MS - 1;
	assert_int_equal(recovery_next(&recovery, 1, now_ms).kind, RECOVERY_WAIT);

	for (int failed = 0; failed < 2; failed++) {
		assert_int_equal(recovery_next(&recovery, 1, ++now_ms).kind,
				 RECOVERY_DO_SKIP_NUMBERS);
		assert_false(recovery_may_decide(&recovery));
	}

	assert_int_equal(after_an_hour(1), RECOVERY_VERIFIED);
	assert_true(recovery_is_log_open(&recovery, 1));
	assert_false(recovery_is_log_open(&recovery, 2));
}

static void no_number_is_skipped_if_all_relays_report(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
	assert_false(recovery.start.has_skipped);
}

static void a_promotion_waits_for_relays_but_for_no_host(void **state)
{
	static const struct {
		bool is_promoted, has_last_message, is_lacking;
		unsigned n_awaited;
		enum recovery_state state;
	} cases[] = { { true, true, false, 0, RECOVERY_VERIFIED },
		      { true, true, false, 1, RECOVERY_ASKING },
		      { true, true, true, 0, RECOVERY_ASKING },
		      { true, false, false, 0, RECOVERY_ASKING },
		      { false, true, false, 0, RECOVERY_ASKING } };

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		start(*state, RECOVERY_ASKING, 3);
		recovery.start.is_promoted = cases[i].is_promoted;
		recovery.start.has_last_message = cases[i].has_last_message;
		recovery.incarnations[2].is_lacking = cases[i].is_lacking;
		report(0, 0);
		report(1, 0);

		(void)recovery_next(&recovery, cases[i].n_awaited, now_ms);

		assert_int_equal(recovery.state, cases[i].state);
		assert_false(recovery_is_log_open(&recovery, 2));
	}
}

static void half_of_the_relays_must_report(void **state)
{
	static const struct {
		unsigned n_relays, n_awaited;
		enum recovery_state state;
	} cases[] = { { 1, 1, RECOVERY_ASKING },
		      { 2, 1, RECOVERY_VERIFIED },
		      { 3, 2, RECOVERY_ASKING },
		      { 4, 2, RECOVERY_VERIFIED },
		      { 5, 3, RECOVERY_ASKING } };

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		start(*state, RECOVERY_ASKING, cases[i].n_relays);
		assert_int_equal(after_an_hour(cases[i].n_awaited), cases[i].state);
	}
}

static void assert_waits(enum recovery_obstacle why)
{
	assert_int_equal(after_an_hour(1), RECOVERY_ASKING);
	assert_int_equal(recovery_find_obstacle(&recovery, 1), why);
}

static void any_sign_of_a_restore_makes_hq_wait(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.start.is_same_database = false;
	assert_waits(RECOVERY_OBSTACLE_OTHER_DATABASE);

	start(*state, RECOVERY_ASKING, 3);
	recovery.start.has_last_message = false;
	assert_waits(RECOVERY_OBSTACLE_MESSAGE_MISSING);

	start(*state, RECOVERY_ASKING, 3);
	recovery.start.has_skipped = true; /* the report comes at the last moment */
	report(0, 1);
	assert_waits(RECOVERY_OBSTACLE_LOSS_REPORTED);
}

static void an_older_database_waits_for_hosts_too(void **state)
{
	for (int sign = 0; sign < 2; sign++) {
		start(*state, RECOVERY_ASKING, 3);
		*(sign ? &recovery.start.is_same_database : &recovery.start.has_last_message) =
			false;
		for (uint32_t i = 1; i < ingest_n_streams(recovery.ingest); i++)
			report(i, 0);
		assert_int_equal(after_an_hour(0), RECOVERY_ASKING);

		report(0, 0);
		assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
	}
}

/* Show a watermark that differs so much from the database. */
static bool show(int epochs, int ticks, int entries)
{
	const struct recovery_watermark w = { (uint32_t)(EPOCH + epochs), (uint64_t)(TICK + ticks),
					      (uint64_t)(SEQ + entries) };

	return recovery_on_watermark(&recovery, &w, EPOCH);
}

static void only_a_watermark_of_the_books_end_lets_hq_continue_without_a_node(void **state)
{
	enum {
		LAG = RECOVERY_WATERMARK_LAG
	};
	static const struct {
		int epochs, ticks, entries;
		enum recovery_obstacle why;
	} cases[] = { { 0, 0, 0, RECOVERY_OBSTACLE_NONE },
		      { 0, -LAG, -1, RECOVERY_OBSTACLE_NONE },
		      { 0, -LAG - 1, 0, RECOVERY_OBSTACLE_NO_WATERMARK },
		      { -1, 1, 1, RECOVERY_OBSTACLE_NO_WATERMARK },
		      { 0, 1, 0, RECOVERY_OBSTACLE_LATER_WATERMARK },
		      { 0, 0, 1, RECOVERY_OBSTACLE_LATER_WATERMARK },
		      { 1, 0, 0, RECOVERY_OBSTACLE_LATER_WATERMARK } };

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		/* A whole region is offline, or one host. */
		for (unsigned n_awaited = 0; n_awaited < 2; n_awaited++) {
			start(*state, RECOVERY_ASKING, 3);
			recovery.start.evidence = RECOVERY_EVIDENCE_NONE;
			report(0, 0);

			assert_false(show(cases[i].epochs, cases[i].ticks, cases[i].entries));

			assert_int_equal(recovery_find_obstacle(&recovery, n_awaited),
					 cases[i].why);
			assert_int_equal(after_an_hour(n_awaited) == RECOVERY_VERIFIED,
					 cases[i].why == RECOVERY_OBSTACLE_NONE);
		}
	}
}

static void a_later_watermark_overrules_a_current_one(void **state)
{
	start(*state, RECOVERY_ASKING, 3);

	(void)show(0, 1, 0);
	(void)show(0, 0, 0);

	assert_waits(RECOVERY_OBSTACLE_LATER_WATERMARK);
}

static void a_user_can_confirm_a_restart_that_no_node_can(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.start.evidence = RECOVERY_EVIDENCE_NONE;
	assert_false(recovery_confirm_restart(&recovery, 2));
	assert_waits(RECOVERY_OBSTACLE_NO_WATERMARK);

	assert_true(recovery_confirm_restart(&recovery, 1));
	assert_true(recovery_confirm_restart(&recovery, 1));

	assert_int_equal(after_an_hour(1), RECOVERY_VERIFIED);
	assert_false(recovery_confirm_restart(&recovery, 1));
	assert_true(show(0, 1, 1));
}

static void after_a_long_outage_only_a_user_can_confirm_the_restart(void **state)
{
	for (unsigned over_ms = 0; over_ms < 2; over_ms++) {
		start(*state, RECOVERY_ASKING, 3);
		recovery.start.evidence = RECOVERY_EVIDENCE_NONE;
		recovery.start.outage_ms = 5 * 60 * 1000 + over_ms;

		(void)show(0, 0, 0);

		if (over_ms > 0) {
			assert_waits(RECOVERY_OBSTACLE_LONG_OUTAGE);
			assert_true(recovery_confirm_restart(&recovery, 1));
		}
		assert_int_equal(after_an_hour(1), RECOVERY_VERIFIED);
	}
}

static void a_later_watermark_overrules_a_confirmed_restart(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.start.evidence = RECOVERY_EVIDENCE_NONE;
	assert_true(recovery_confirm_restart(&recovery, 1));

	(void)show(0, 1, 0);

	assert_false(recovery_confirm_restart(&recovery, 1));
	assert_waits(RECOVERY_OBSTACLE_LATER_WATERMARK);
}

static void a_reported_loss_overrules_a_confirmed_restart(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.start.evidence = RECOVERY_EVIDENCE_NONE;
	assert_true(recovery_confirm_restart(&recovery, 0));

	report(0, 1);

	assert_int_equal(after_an_hour(0), RECOVERY_ASKING);
}

static void numbers_are_skipped_for_the_stores_that_a_snapshot_may_lack(void **state)
{
	static const bool skips[] = {
		[RECOVERY_EVIDENCE_USER] = true, [RECOVERY_EVIDENCE_LATER] = true
	};

	for (enum recovery_evidence e = 0; e <= RECOVERY_EVIDENCE_LATER; e++) {
		start(*state, RECOVERY_ASKING, 3);
		recovery.start.evidence = e;

		for (uint32_t i = 0; i < ingest_n_streams(recovery.ingest); i++)
			report(i, 0);

		assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
		assert_int_equal(recovery.start.has_skipped, skips[e]);
	}
}

static void numbers_are_skipped_after_a_long_outage_though_all_nodes_report(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.start.evidence = RECOVERY_EVIDENCE_NONE;
	recovery.start.outage_ms = RECOVERY_OUTAGE_MAX_MS + 1;

	for (uint32_t i = 0; i < ingest_n_streams(recovery.ingest); i++)
		report(i, 0);

	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
	assert_true(recovery.start.has_skipped);
}

static void no_watermark_is_needed_if_all_nodes_report(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.start.evidence = RECOVERY_EVIDENCE_NONE;

	for (uint32_t i = 0; i < ingest_n_streams(recovery.ingest); i++)
		report(i, 0);

	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
}

static void a_watermark_with_unknown_decisions_begins_a_recovery(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	(void)show(0, 5, 1);
	recovery.override = RECOVERY_OVERRIDE_GO_ON;
	assert_int_equal(after_an_hour(1), RECOVERY_VERIFIED);

	assert_false(show(0, 5, 1)); /* the operator has confirmed in spite of it */
	assert_false(show(0, 6, 0));
	assert_false(show(-1, 7, 1));
	assert_int_equal(recovery.tick, TICK + 7);
	assert_true(show(0, 8, 1));
}

static void a_mere_claim_stops_no_other_store(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	report(0, 1);
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
}

struct branch {
	uint8_t bytes[2][32];
	ProtobufCBinaryData items[2];
};

/* Two messages. All branches have the same first one. */
static struct recovery_offer branch(struct branch *b, int64_t second_ms)
{
	for (size_t i = 0; i < 2; i++) {
		Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;

		m.node = 2049;
		m.seq = i + 1;
		m.wall_ms = INT64_C(1) << 40 | (i == 1 ? second_ms : 0);
		b->items[i] = (ProtobufCBinaryData){ trib__v1__down_message__pack(&m, b->bytes[i]),
						     b->bytes[i] };
	}
	return (struct recovery_offer){ b->items, 2 };
}

static void the_hosts_branch_wins_and_else_the_later_one(void **state)
{
	struct branch a, b;
	const struct recovery_offer older = branch(&a, 127), later = branch(&b, 128),
				    shared = { a.items, 1 };
	const struct {
		struct recovery_offer winner, loser;
		bool is_of_host;
	} cases[] = { { later, older, false }, { shared, later, false }, { older, later, true } };

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct recovery_offer winner = cases[i].winner, loser = cases[i].loser;

		start(*state, RECOVERY_RECOVERING, 3);
		assert_true(recovery_on_offer(&recovery, 0, winner, loser, false, now_ms));
		assert_true(recovery_on_offer(&recovery, 0, loser, winner, cases[i].is_of_host,
					      now_ms));
		assert_false(recovery_on_offer(&recovery, 0, winner, loser, false, now_ms));
		assert_int_equal(recovery_may_append(&recovery, 0, true, 1, now_ms),
				 cases[i].is_of_host);
	}
}

static void without_the_host_a_batch_waits_for_the_other_relays(void **state)
{
	struct branch a;
	const struct recovery_offer offer = branch(&a, 1);
	uint64_t later_ms = now_ms + RECOVERY_GRACE_MS;

	start(*state, RECOVERY_RECOVERING, 3);
	assert_true(recovery_on_offer(&recovery, 0, offer, offer, false, now_ms));
	report(0, 0); /* of a relay without these messages */
	assert_false(recovery_is_log_open(&recovery, 0));

	assert_false(recovery_may_append(&recovery, 0, false, 0, later_ms - 1));
	assert_false(recovery_may_append(&recovery, 0, false, 1, later_ms));
	assert_false(recovery_may_append(&recovery, 0, true, 0, later_ms));
	assert_true(recovery_may_append(&recovery, 0, false, 0, later_ms));

	recovery.override = RECOVERY_OVERRIDE_GO_ON;
	assert_true(recovery_may_append(&recovery, 0, false, 1, now_ms));
	assert_false(recovery_may_append(&recovery, 0, true, 1, later_ms - 1));
	assert_true(recovery_may_append(&recovery, 0, true, 1, later_ms));
}

static void a_batch_that_waits_holds_back_revocations_and_the_end(void **state)
{
	struct branch a;
	const struct recovery_offer offer = branch(&a, 1);

	start(*state, RECOVERY_RECOVERING, 3);
	assert_true(recovery_on_offer(&recovery, 0, offer, offer, false, now_ms));
	recovery.override = RECOVERY_OVERRIDE_GIVE_UP;
	assert_int_equal(after_an_hour(0), RECOVERY_GOING_ON);

	recovery.incarnations[1].revoked_seq = 1;
	assert_int_equal(recovery_next(&recovery, 0, now_ms).kind, RECOVERY_WAIT);
	ingest_set_down(recovery.ingest, 0, 1000);
	assert_int_equal(recovery_next(&recovery, 0, now_ms).kind, RECOVERY_DO_FENCE);
}

static void a_linked_relay_must_finish_its_report(void **state)
{
	start(*state, RECOVERY_ASKING, 3);
	recovery.incarnations[0].is_lacking = true;
	assert_waits(RECOVERY_OBSTACLE_NONE);

	recovery.incarnations[0].is_lacking = false;
	assert_int_equal(after_an_hour(1), RECOVERY_VERIFIED);
}

static void only_arriving_messages_pause_the_bookings(void **state)
{
	const struct fixture *f = *state;

	start(f, RECOVERY_RECOVERING, 3);
	recovery.incarnations[0].is_lacking = true;
	(void)after_an_hour(0);

	recovery.n_changes++;
	(void)recovery_next(&recovery, 0, now_ms);
	assert_false(recovery.is_gathering);

	ingest_set_down(f->g, 0, 1000);
	(void)recovery_next(&recovery, 0, now_ms);
	assert_true(recovery.is_gathering);
}

static void a_surplus_moves_back_whenever_hq_decides(void **state)
{
	start(*state, RECOVERY_RECOVERING, 3);
	recovery.was_restored = true;
	assert_int_equal(after_an_hour(1), RECOVERY_RECOVERING);
	assert_int_equal(recovery_next(&recovery, 1, now_ms).kind, RECOVERY_WAIT);

	recovery.override = RECOVERY_OVERRIDE_GO_ON;

	for (int i = 0; i < 2; i++, now_ms += 1000) {
		assert_int_equal(recovery_next(&recovery, 1, now_ms).kind, RECOVERY_DO_MOVE_BACK);
		now_ms += 1000; /* a slow step */
		assert_int_equal(recovery_next(&recovery, 1, now_ms).kind, RECOVERY_WAIT);
	}
}

static void a_restart_does_not_end_a_recovery(void **state)
{
	start(*state, RECOVERY_RECOVERING, 3);
	assert_int_equal(after_an_hour(1), RECOVERY_RECOVERING);
}

static void a_stored_revocation_stops_its_host_but_no_recovery(void **state)
{
	const struct fixture *f = *state;

	start(f, RECOVERY_ASKING, 3);
	report(0, 0);
	report(1, 0);
	recovery.incarnations[0].is_revocation_stored = true;
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
	assert_false(recovery_is_log_open(&recovery, 0));
	assert_int_equal(ingest_stream_at(f->g, 0)->hold.seq, 1);
	assert_true(recovery_is_log_open(&recovery, 1));
	assert_int_equal(ingest_stream_at(f->g, 1)->hold.seq, 0);

	recovery_unverify(&recovery, RECOVERY_RECOVERING, now_ms);
	assert_int_equal(ingest_stream_at(f->g, 0)->hold.seq, 0);
}

/* The store has moved, so the relay that has the entries does not serve it any more. */
static void a_former_relays_report_frees_only_a_revoked_hosts_entries(void **state)
{
	const struct recovery_report former = { .is_complete = true, .spooled_seq = 5 };
	const struct fixture *f = *state;

	start(f, RECOVERY_ASKING, 3);
	ingest_set_incarnation_state(f->g, 0, INCARNATION_REVOKED);
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);

	recovery_on_report(&recovery, 0, &former, now_ms);
	recovery_on_report(&recovery, 1, &former, now_ms);
	recovery_hold(&recovery);

	assert_int_equal(ingest_stream_at(f->g, 0)->hold.down_seq, 0);
	assert_int_equal(ingest_stream_at(f->g, 1)->hold.down_seq, 1);
}

static void pruned_messages_hold_entries_back_only_while_their_host_may_link(void **state)
{
	const struct recovery_report kept = { .is_home = true, .down_seq = 8 };
	const struct recovery_report pruned = { .is_home = true, .down_seq = 8, .pruned_seq = 1 };
	const struct fixture *f = *state;

	start(f, RECOVERY_ASKING, 3);
	ingest_set_incarnation_state(f->g, 0, INCARNATION_REVOKED);
	ingest_set_incarnation_state(f->g, 1, INCARNATION_ENDING);
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
	recovery_on_report(&recovery, 0, &kept, now_ms);
	recovery_hold(&recovery);
	assert_int_equal(ingest_stream_at(f->g, 0)->hold.down_seq, 1);

	recovery_on_report(&recovery, 0, &pruned, now_ms);
	recovery_on_report(&recovery, 1, &pruned, now_ms);
	recovery_hold(&recovery);

	assert_int_equal(ingest_stream_at(f->g, 0)->hold.down_seq, 0);
	assert_int_equal(ingest_stream_at(f->g, 1)->hold.down_seq, 1);
}

static void only_the_host_opens_a_log_of_which_a_former_relay_has_pruned_more(void **state)
{
	const struct recovery_report former = { .down_seq = 3, .pruned_seq = 2 };
	const struct recovery_report home = { .is_home = true, .is_complete = true };
	const struct recovery_report host = { .is_home = true,
					      .is_complete = true,
					      .is_of_host = true };
	const struct fixture *f = *state;

	start(f, RECOVERY_RECOVERING, 3);
	ingest_set_incarnation_state(f->g, 0, INCARNATION_ENDING);
	recovery.incarnations[0].is_end_due = true;
	for (uint32_t i = 0; i < 2; i++) { /* a fenced host, and an active one */
		recovery_on_report(&recovery, i, &home, now_ms);
		assert_true(recovery_is_log_open(&recovery, i));

		recovery_on_report(&recovery, i, &former, now_ms);
		recovery_on_report(&recovery, i, &home, now_ms);
		assert_false(recovery_is_log_open(&recovery, i));
	}

	recovery.state = RECOVERY_GOING_ON;
	for (uint32_t i = 0; i < 2; i++) {
		recovery_on_report(&recovery, i, &host, now_ms);
		recovery_on_report(&recovery, i, &former, now_ms); /* it may lie */
		assert_true(recovery_is_log_open(&recovery, i));
	}
}

static void a_relay_answers_for_its_fenced_host_also_in_books_that_were_restored(void **state)
{
	const struct fixture *f = *state;

	start(f, RECOVERY_ASKING, 3);
	recovery.was_restored = true;
	assert_int_equal(after_an_hour(1), RECOVERY_VERIFIED);
	ingest_set_incarnation_state(f->g, 0, INCARNATION_ENDING);
	recovery.incarnations[0].is_end_due = true;

	report(0, 0);

	assert_true(recovery_is_log_open(&recovery, 0));
}

static void hq_waits_for_entries_that_a_restarted_relay_has_forgotten(void **state)
{
	const struct recovery_report online = { .is_home = true,
						.is_complete = true,
						.host_seq = 5 };
	const struct recovery_report restarted = { .is_home = true };

	start(*state, RECOVERY_RECOVERING, 1);
	for (uint32_t i = 0; i < ingest_n_streams(recovery.ingest); i++)
		report(i, 0);
	recovery_on_report(&recovery, 0, &online, now_ms);
	recovery_on_report(&recovery, 0, &restarted, now_ms);
	assert_int_equal(after_an_hour(0), RECOVERY_RECOVERING);

	report(0, 0);
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
}

/* An operator who replaces a host gives up on it, whether its relay notices the lost link before that or after. */
static void hq_waits_for_a_fenced_hosts_entries_only_while_a_relay_reports_them(void **state)
{
	const struct recovery_report online = { .is_home = true,
						.is_complete = true,
						.host_seq = 5 };
	const struct recovery_report offline = { .is_home = true };
	const struct fixture *f = *state;

	start(f, RECOVERY_RECOVERING, 1);
	for (uint32_t i = 0; i < ingest_n_streams(f->g); i++)
		report(i, 0);
	recovery_on_report(&recovery, 0, &online, now_ms);
	ingest_set_incarnation_state(f->g, 0, INCARNATION_ENDING);
	assert_int_equal(after_an_hour(0), RECOVERY_RECOVERING);

	recovery_on_report(&recovery, 0, &offline, now_ms);
	assert_int_equal(after_an_hour(0), RECOVERY_VERIFIED);
}

static void a_refused_entry_waits_for_reported_ones_but_not_for_ever(void **state)
{
	start(*state, RECOVERY_ASKING, 1);

	assert_int_equal(after_lies(RECOVERY_PATIENCE_MS), RECOVERY_VERIFIED);
	assert_true(ingest_stream_at(recovery.ingest, 1)->hold.is_patient);
	(void)after_lies(2 * RECOVERY_GRACE_MS);
	assert_false(ingest_stream_at(recovery.ingest, 1)->hold.is_patient);
}

static void covered_messages_are_awaited_briefly_while_other_logs_grow(void **state)
{
	const struct fixture *f = *state;
	struct ingest_stream *gone = (void *)(uintptr_t)ingest_stream_at(f->g, 0);
	struct ingest_stream *busy = (void *)(uintptr_t)ingest_stream_at(f->g, 1);

	start(f, RECOVERY_RECOVERING, 1);
	for (uint32_t i = 1; i < ingest_n_streams(f->g); i++)
		report(i, 0);
	now_ms += HOUR_MS;
	gone->state = INCARNATION_ENDING;
	gone->wait = (struct ingest_wait){ .why = WAIT_HELD, .seq = 1, .down_seq = 9 };

	for (uint64_t end = now_ms + RECOVERY_GRACE_MS; now_ms < end; now_ms += 1000) {
		assert_int_equal(recovery_next(&recovery, 0, now_ms).kind, RECOVERY_WAIT);
		busy->down_seq++;
	}

	assert_int_equal(recovery_next(&recovery, 0, now_ms).kind, RECOVERY_DO_PASS_DEBTS);
}

static void a_liar_cannot_outlast_an_override(void **state)
{
	start(*state, RECOVERY_RECOVERING, 1);
	assert_int_equal(after_lies(HOUR_MS), RECOVERY_RECOVERING);

	recovery.override = RECOVERY_OVERRIDE_GO_ON;
	assert_int_equal(after_lies(RECOVERY_PATIENCE_MS), RECOVERY_RECOVERING);
	assert_int_equal(after_lies(1000), RECOVERY_GOING_ON);
	assert_int_equal(after_lies(HOUR_MS), RECOVERY_GOING_ON);

	recovery.override = RECOVERY_OVERRIDE_GIVE_UP;
	assert_int_equal(after_lies(RECOVERY_PATIENCE_MS), RECOVERY_GOING_ON);
	assert_int_equal(after_lies(RECOVERY_GRACE_MS), RECOVERY_VERIFIED);
}

#define T(name) cmocka_unit_test_setup_teardown(name, ingest_setup, ingest_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(a_plain_restart_skips_numbers_and_then_continues),
		T(no_number_is_skipped_if_all_relays_report),
		T(a_promotion_waits_for_relays_but_for_no_host),
		T(half_of_the_relays_must_report),
		T(any_sign_of_a_restore_makes_hq_wait),
		T(an_older_database_waits_for_hosts_too),
		T(only_a_watermark_of_the_books_end_lets_hq_continue_without_a_node),
		T(a_later_watermark_overrules_a_current_one),
		T(a_user_can_confirm_a_restart_that_no_node_can),
		T(after_a_long_outage_only_a_user_can_confirm_the_restart),
		T(a_later_watermark_overrules_a_confirmed_restart),
		T(a_reported_loss_overrules_a_confirmed_restart),
		T(numbers_are_skipped_for_the_stores_that_a_snapshot_may_lack),
		T(numbers_are_skipped_after_a_long_outage_though_all_nodes_report),
		T(no_watermark_is_needed_if_all_nodes_report),
		T(a_watermark_with_unknown_decisions_begins_a_recovery),
		T(a_mere_claim_stops_no_other_store),
		T(the_hosts_branch_wins_and_else_the_later_one),
		T(without_the_host_a_batch_waits_for_the_other_relays),
		T(a_batch_that_waits_holds_back_revocations_and_the_end),
		T(a_linked_relay_must_finish_its_report),
		T(only_arriving_messages_pause_the_bookings),
		T(a_surplus_moves_back_whenever_hq_decides),
		T(a_restart_does_not_end_a_recovery),
		T(a_stored_revocation_stops_its_host_but_no_recovery),
		T(a_former_relays_report_frees_only_a_revoked_hosts_entries),
		T(pruned_messages_hold_entries_back_only_while_their_host_may_link),
		T(only_the_host_opens_a_log_of_which_a_former_relay_has_pruned_more),
		T(a_relay_answers_for_its_fenced_host_also_in_books_that_were_restored),
		T(hq_waits_for_entries_that_a_restarted_relay_has_forgotten),
		T(hq_waits_for_a_fenced_hosts_entries_only_while_a_relay_reports_them),
		T(a_refused_entry_waits_for_reported_ones_but_not_for_ever),
		T(covered_messages_are_awaited_briefly_while_other_logs_grow),
		T(a_liar_cannot_outlast_an_override),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
