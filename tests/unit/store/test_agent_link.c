/* Tests the core's side of the link: what it sends, whose acks it accepts, and the down log. */
#include <string.h>

#include "tests/unit/store/store_fixture.h"

/* Do the SEND_BATCH that the core asked for. Returns the batch's last seq. */
static uint64_t send_wanted(struct store_fixture *s)
{
	const struct agent_effect *e = fixture_effect(s, AGENT_DO_SEND_BATCH);
	struct agent_event ev = { .kind = AGENT_EV_BATCH_SENT };

	assert_non_null(e);
	ev.sent.last_seq = e->send.end_seq;
	ev.sent.bytes = 1000;
	assert_int_equal(fixture_step(s, &ev), 0);
	return ev.sent.last_seq;
}

static void only_what_is_durable_is_sent(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_open(s, "4001");

	fixture_go_online(s);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
	(void)fixture_take(s, &c);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
	assert_int_equal(s->agent->up.end_seq, 0);
	fixture_commit(s);
	assert_int_equal(send_wanted(s), 1);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
}

static void sync_state_follows_the_acks(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_ACK };

	fixture_go_online(s);
	fixture_fill(s, "4001", 1000);
	assert_string_equal(agent_sync_state(s->agent, 2), "stored");
	(void)send_wanted(s);
	ev.ack.seq = 2;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_string_equal(agent_sync_state(s->agent, 2), "relayed");
	ev = fixture_booked(s, 1);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_KEEP_BOOKED));
	assert_string_equal(agent_sync_state(s->agent, 1), "booked");
	assert_string_equal(agent_sync_state(s->agent, 2), "relayed");
}

static void an_ack_beyond_what_was_sent_is_not_believed(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_ACK };

	fixture_go_online(s);
	fixture_fill(s, "4001", 1000);
	ev.ack.seq = 2;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(s->agent->relayed_seq, 0);
}

static void relayed_falls_back_when_the_relay_lost_it(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_ACK }, lost = { .kind = AGENT_EV_LINK_LOST };

	fixture_go_online(s);
	fixture_fill(s, "4001", 1000);
	(void)send_wanted(s);
	ev.ack.seq = 2;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_step(s, &lost), 0);
	assert_string_equal(agent_sync_state(s->agent, 2), "relayed");
	fixture_go_online(s);
	assert_string_equal(agent_sync_state(s->agent, 2), "stored");
	assert_int_equal(fixture_effect(s, AGENT_DO_SEND_BATCH)->send.first_seq, 1);
}

static void a_relay_that_is_ahead_gets_nothing(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	struct agent_event ev;

	fixture_fill(s, "4001", 1000);
	fixture_link_up(s);
	ev = fixture_welcome(s, 9);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_ALARM)->alarm.what, AGENT_ALARM_RELAY_AHEAD);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
	assert_int_equal(s->agent->link, AGENT_LINK_HALTED);
	assert_false(agent_is_online(s->agent, s->now_ms));
	assert_string_equal(agent_mode(s->agent), "degraded");
	assert_int_equal(s->agent->relayed_seq, 0);
	c = fixture_sale(s, "o1", "4001", 100); /* HQ did not sign that: the store goes on */
	assert_true(fixture_do(s, &c)->is_append);
}

static void a_relay_with_another_history_gets_nothing(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, lost = { .kind = AGENT_EV_LINK_LOST };

	fixture_fill(s, "4001", 1000);
	fixture_link_up(s);
	ev = fixture_welcome(s, 1);
	ev.welcome.relayed.at.head[0] ^= 1;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_ALARM)->alarm.what, AGENT_ALARM_RELAY_FORK);
	assert_int_equal(s->agent->link, AGENT_LINK_HALTED);
	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_go_online(s); /* another relay, or the same one after a fix */
	assert_string_equal(agent_mode(s->agent), "normal");
}

/* Check that every verb that writes is refused, and that earlier orders are still answered. */
static void expect_rolled_back(struct store_fixture *s)
{
	struct agent_command c = fixture_sale(s, "s1", "4001", 100);

	assert_int_equal(fixture_do(s, &c)->outcome, AGENT_OUTCOME_REPLAY_ORDER);
	c = fixture_sale(s, "s2", "4001", 100);
	assert_int_equal(fixture_do(s, &c)->code, CODE_JOURNAL_ROLLED_BACK);
	c = fixture_top_up(s, "t2", "4001", 100);
	assert_int_equal(fixture_do(s, &c)->code, CODE_JOURNAL_ROLLED_BACK);
	c = fixture_refund(s, "r2", "0107", "s1", 50);
	assert_int_equal(fixture_do(s, &c)->code, CODE_JOURNAL_ROLLED_BACK);
	c = fixture_open(s, "4002");
	assert_int_equal(fixture_do(s, &c)->code, CODE_JOURNAL_ROLLED_BACK);
	assert_string_equal(agent_mode(s->agent), "degraded");
	assert_string_equal(agent_mode_why(s->agent), "journal_rolled_back");
	assert_false(agent_is_online(s->agent, s->now_ms));
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
}

/* Open a card, top it up and sell: three entries. */
static void fill_and_sell(struct store_fixture *s)
{
	struct agent_command c;

	fixture_fill(s, "4001", 1000);
	c = fixture_sale(s, "s1", "4001", 100);
	assert_true(fixture_do(s, &c)->is_append);
}

static void what_hq_booked_beyond_the_journal_stops_all_writing(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev;

	fill_and_sell(s);
	fixture_link_up(s);
	ev = fixture_welcome(s, 0);
	ev.welcome.booked.present = true;
	ev.welcome.booked.at.seq = 5;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_ALARM)->alarm.what, AGENT_ALARM_ROLLED_BACK);
	assert_non_null(fixture_effect(s, AGENT_DO_KEEP_PROOF));
	assert_int_equal(s->agent->link, AGENT_LINK_HALTED);
	expect_rolled_back(s);
}

static void an_ack_of_another_history_stops_all_writing(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, lost = { .kind = AGENT_EV_LINK_LOST };

	fixture_go_online(s);
	fill_and_sell(s);
	ev = fixture_booked(s, 1);
	ev.ack.booked.at.head[5] ^= 1;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_ALARM)->alarm.what, AGENT_ALARM_ACK_MISMATCH);
	assert_non_null(fixture_effect(s, AGENT_DO_KEEP_PROOF));
	assert_null(fixture_effect(s, AGENT_DO_KEEP_BOOKED));
	assert_int_equal(s->agent->booked_seq, 0);
	assert_int_equal(s->agent->link, AGENT_LINK_HALTED);
	expect_rolled_back(s);
	assert_int_equal(fixture_step(s, &ev), 0); /* the same again: no second alarm */
	assert_null(fixture_effect(s, AGENT_DO_ALARM));
	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_link_up(s); /* to a relay that does not report it */
	ev = fixture_welcome(s, 0);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(s->agent->link, AGENT_LINK_HALTED);
	expect_rolled_back(s);
}

static void a_start_compares_what_was_kept_with_the_journal(void **state)
{
	struct store_fixture *s = *state;
	uint8_t own[HEAD_BYTES];

	fill_and_sell(s);
	assert_true(journal_head_at(s->journal, 2, own));
	s->kept_booked.present = true;
	s->kept_booked.at.seq = 2;
	memcpy(s->kept_booked.at.head, own, HEAD_BYTES);
	s->kept_booked.own_head = own;
	fixture_restart(s);
	assert_int_equal(s->agent->booked_seq, 2);
	assert_string_equal(agent_mode(s->agent), "normal");

	s->kept_proof.present = true; /* which an earlier process got from HQ */
	s->kept_proof.at.seq = 9;
	fixture_restart(s);
	assert_int_equal(s->agent->booked_seq, 2);
	expect_rolled_back(s);

	s->kept_proof.present = false;
	s->kept_booked.at.head[0] ^= 1; /* another journal was here before */
	fixture_restart(s);
	assert_int_equal(s->agent->booked_seq, 0);
	expect_rolled_back(s);

	s->kept_booked.at.seq = 4; /* the journal's end is gone */
	s->kept_booked.own_head = NULL;
	fixture_restart(s);
	expect_rolled_back(s);
}

static void booked_never_falls(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev;

	fixture_go_online(s);
	fixture_fill(s, "4001", 1000);
	ev = fixture_booked(s, 2);
	assert_int_equal(fixture_step(s, &ev), 0);
	ev = fixture_booked(s, 1);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(s->agent->booked_seq, 2);
}

static void a_pull_sends_again(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event pull = { .kind = AGENT_EV_PULL, .pull_from = 1 };

	fixture_go_online(s);
	fixture_fill(s, "4001", 1000);
	(void)send_wanted(s);
	assert_int_equal(fixture_step(s, &pull), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_SEND_BATCH)->send.first_seq, 1);
}

static void the_window_bounds_what_is_under_way(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, credit = { .kind = AGENT_EV_CREDIT, .credit.total = 5000 };
	struct agent_command c;

	fixture_link_up(s);
	ev = fixture_welcome(s, 0);
	ev.welcome.window_bytes = 1;
	assert_int_equal(fixture_step(s, &ev), 0);
	c = fixture_open(s, "4001");
	(void)fixture_do(s, &c);
	(void)send_wanted(s); /* one batch may exceed the window */
	c = fixture_open(s, "4002");
	(void)fixture_do(s, &c);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
	assert_int_equal(fixture_step(s, &credit), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
}

static void an_answer_of_the_relay_lets_the_next_batch_go(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, credit = { .kind = AGENT_EV_CREDIT };
	const struct agent_effect *e;

	fixture_link_up(s);
	ev = fixture_welcome(s, 0);
	ev.welcome.reports_received = true;
	assert_int_equal(fixture_step(s, &ev), 0);
	fixture_fill(s, "4001", 1000);
	e = fixture_effect(s, AGENT_DO_SEND_BATCH);
	assert_int_equal(e->send.max_bytes, SYNC_BATCH_MIN_BYTES);
	ev = (struct agent_event){ .kind = AGENT_EV_BATCH_SENT };
	ev.sent.last_seq = 1;
	ev.sent.bytes = SYNC_LINE_MIN_BYTES;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
	credit.credit.received = SYNC_LINE_MIN_BYTES;
	assert_int_equal(fixture_step(s, &credit), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
}

static void a_full_link_waits_until_it_is_writable(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event blocked = { .kind = AGENT_EV_BLOCKED },
			   writable = { .kind = AGENT_EV_WRITABLE };
	struct agent_command c = fixture_open(s, "4001");

	fixture_go_online(s);
	(void)fixture_do(s, &c);
	assert_int_equal(fixture_step(s, &blocked), 0);
	c = fixture_open(s, "4002");
	(void)fixture_do(s, &c);
	assert_null(fixture_effect(s, AGENT_DO_SEND_BATCH));
	assert_int_equal(fixture_step(s, &writable), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_SEND_BATCH)->send.first_seq, 1);
	assert_int_equal(fixture_effect(s, AGENT_DO_SEND_BATCH)->send.end_seq, 2);
}

static void silence_restarts_the_link(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event tick = { .kind = AGENT_EV_TICK }, heard = { .kind = AGENT_EV_HEARD };

	assert_true(agent_deadline_ms(s->agent) == AGENT_NEVER);
	fixture_go_online(s);
	assert_int_equal(agent_deadline_ms(s->agent), s->now_ms);
	assert_int_equal(fixture_step(s, &tick), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_HEARTBEAT));
	assert_int_equal(agent_deadline_ms(s->agent), s->now_ms + AGENT_HEARTBEAT_MS);
	s->now_ms += AGENT_SILENCE_MS - 1;
	assert_int_equal(fixture_step(s, &heard), 0);
	s->now_ms += AGENT_SILENCE_MS - 1;
	assert_true(agent_is_online(s->agent, s->now_ms));
	s->now_ms += 1;
	assert_false(agent_is_online(s->agent, s->now_ms));
	assert_int_equal(fixture_step(s, &tick), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_RESTART_LINK));
}

/* Let ms pass while the relay keeps sending something. Returns the number of alarms. */
static int chat(struct store_fixture *s, uint64_t ms)
{
	struct agent_event heard = { .kind = AGENT_EV_HEARD }, tick = { .kind = AGENT_EV_TICK };
	int n = 0;

	for (uint64_t passed = 0; passed < ms; passed += 1000) {
		s->now_ms += 1000;
		s->wall_ms += 1000;
		assert_int_equal(fixture_step(s, &heard), 0);
		n += fixture_effect(s, AGENT_DO_ALARM) != NULL;
		assert_int_equal(fixture_step(s, &tick), 0);
		n += fixture_effect(s, AGENT_DO_ALARM) != NULL;
	}
	return n;
}

static void chatter_without_hqs_signature_is_a_stall(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev;

	fixture_go_online(s);
	assert_int_equal(chat(s, 300000), 0); /* nothing waits to be booked */
	fixture_fill(s, "4001", 1000);
	(void)send_wanted(s);
	assert_int_equal(chat(s, 59000), 0);
	assert_string_equal(agent_mode(s->agent), "normal");
	assert_true(agent_is_online(s->agent, s->now_ms));
	assert_int_equal(chat(s, 300000), 1); /* reported once */
	assert_true(agent_is_linked(s->agent, s->now_ms));
	assert_false(agent_is_online(s->agent, s->now_ms));
	assert_true(s->agent->uplink_since.wall_ms < s->wall_ms - 230000);
	assert_string_equal(agent_mode(s->agent), "degraded");
	assert_string_equal(agent_mode_why(s->agent), "booking_stalled");
	ev = fixture_booked(s, 1);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_string_equal(agent_mode(s->agent), "normal");
	assert_true(agent_is_online(s->agent, s->now_ms));
	assert_true(s->agent->uplink_since.wall_ms == s->wall_ms);
	assert_int_equal(chat(s, 59000), 0);
	assert_int_equal(chat(s, 1000), 1); /* one entry still waits */
	ev = fixture_booked(s, 2);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_string_equal(agent_mode(s->agent), "normal");
	assert_int_equal(chat(s, 300000), 0);
}

static void time_offline_is_no_stall_and_new_links_end_none(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };

	fixture_fill(s, "4001", 1000);
	s->now_ms += 3600000; /* offline */
	fixture_go_online(s);
	assert_int_equal(chat(s, 40000), 0);
	assert_int_equal(fixture_step(s, &lost), 0);
	s->now_ms += 3600000;
	fixture_go_online(s);
	assert_int_equal(chat(s, 19000), 0);
	assert_int_equal(chat(s, 1000), 1);
	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_go_online(s);
	assert_string_equal(agent_mode_why(s->agent), "booking_stalled");
	assert_false(agent_is_online(s->agent, s->now_ms)); /* a new link alone proves nothing */
}

static void unexpected_events_are_refused(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = fixture_welcome(s, 0), ack = { .kind = AGENT_EV_ACK };

	assert_int_equal(fixture_step(s, &ev), ERR_STATE);
	fixture_link_up(s);
	assert_int_equal(fixture_step(s, &ack), ERR_STATE);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_step(s, &ev), ERR_STATE);
}

/* A down batch with one item, which follows the end of the down log. */
struct down {
	ProtobufCBinaryData item;
	uint8_t prev[HEAD_BYTES], head[HEAD_BYTES];
};

static struct agent_event down_event(struct down *d, const struct position *at, const char *text)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_BATCH };

	d->item.data = (uint8_t *)(uintptr_t)text;
	d->item.len = strlen(text);
	memcpy(d->prev, at->head, HEAD_BYTES);
	chain_next(at->head, text, strlen(text), d->head);
	ev.down.first_seq = at->seq + 1;
	ev.down.prev_head = d->prev;
	ev.down.n = 1;
	ev.down.items = &d->item;
	ev.down.signed_seq = at->seq + 1;
	ev.down.signed_head = d->head;
	return ev;
}

static void a_down_message_is_acked_after_its_commit(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, done = { .kind = AGENT_EV_DOWN_COMMITTED };
	struct position at = s->agent->down.durable;
	struct agent_command c;
	struct down d;

	fixture_go_online(s);
	ev = down_event(&d, &at, "one");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_DOWN_PERSIST));
	assert_null(fixture_effect(s, AGENT_DO_DOWN_ACK));
	c = fixture_open(s, "4001"); /* it is committed together with the message */
	(void)fixture_do(s, &c);
	assert_int_equal(s->entry_down_seq, 1);
	assert_int_equal(fixture_step(s, &done), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_DOWN_ACK)->down_ack.seq, 1);
	c = fixture_open(s, "4002");
	(void)fixture_do(s, &c);
	assert_int_equal(s->entry_down_seq, 1);
	assert_memory_equal(s->entry_down_head, d.head, HEAD_BYTES);
}

static void a_known_down_message_is_acked_again(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, done = { .kind = AGENT_EV_DOWN_COMMITTED };
	struct position at = s->agent->down.durable;
	struct down d;

	fixture_go_online(s);
	ev = down_event(&d, &at, "one");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_step(s, &done), 0);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_null(fixture_effect(s, AGENT_DO_DOWN_PERSIST));
	assert_int_equal(fixture_effect(s, AGENT_DO_DOWN_ACK)->down_ack.seq, 1);
}

static void a_gap_in_the_down_log_is_pulled(void **state)
{
	struct store_fixture *s = *state;
	struct position at = { .seq = 4 };
	struct agent_event ev;
	struct down d;

	fixture_go_online(s);
	ev = down_event(&d, &at, "five");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_DOWN_PULL)->down_pull.from_seq, 1);
}

static void an_altered_down_message_cuts_the_link(void **state)
{
	struct store_fixture *s = *state;
	struct position at = s->agent->down.durable;
	struct agent_event ev;
	struct down d;

	fixture_go_online(s);
	ev = down_event(&d, &at, "one");
	d.item.len = 2;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_null(fixture_effect(s, AGENT_DO_DOWN_PERSIST));
	assert_non_null(fixture_effect(s, AGENT_DO_RESTART_LINK));
	assert_int_equal(s->agent->down.accepted.seq, 0);
}

static void another_down_log_is_a_fork_and_stops_it(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, done = { .kind = AGENT_EV_DOWN_COMMITTED };
	struct position at = s->agent->down.durable;
	struct down d, e;

	fixture_go_online(s);
	ev = down_event(&d, &at, "one");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_step(s, &done), 0);
	ev = down_event(&e, &at, "eins");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_effect(s, AGENT_DO_ALARM)->alarm.what, AGENT_ALARM_DOWN_FORK);
	assert_string_equal(agent_mode(s->agent), "degraded");
	ev = down_event(&d, &s->agent->down.durable, "two");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_null(fixture_effect(s, AGENT_DO_DOWN_PERSIST));

	assert_int_equal(fixture_step(s, &(struct agent_event){ .kind = AGENT_EV_LINK_LOST }), 0);
	fixture_go_online(s); /* perhaps with another relay */
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_DOWN_PERSIST));
}

static void a_down_message_that_failed_is_taken_again(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev, failed = { .kind = AGENT_EV_DOWN_FAILED };
	struct position at = s->agent->down.durable;
	struct agent_command c;
	struct down d;

	fixture_go_online(s);
	ev = down_event(&d, &at, "one");
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_step(s, &failed), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_RESTART_LINK));
	c = fixture_open(s, "4001");
	(void)fixture_do(s, &c);
	assert_int_equal(s->entry_down_seq, 0);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_non_null(fixture_effect(s, AGENT_DO_DOWN_PERSIST));
}

#define T(f) cmocka_unit_test_setup_teardown(f, fixture_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(only_what_is_durable_is_sent),
		T(sync_state_follows_the_acks),
		T(an_ack_beyond_what_was_sent_is_not_believed),
		T(relayed_falls_back_when_the_relay_lost_it),
		T(a_relay_that_is_ahead_gets_nothing),
		T(a_relay_with_another_history_gets_nothing),
		T(what_hq_booked_beyond_the_journal_stops_all_writing),
		T(an_ack_of_another_history_stops_all_writing),
		T(a_start_compares_what_was_kept_with_the_journal),
		T(booked_never_falls),
		T(a_pull_sends_again),
		T(the_window_bounds_what_is_under_way),
		T(a_full_link_waits_until_it_is_writable),
		T(an_answer_of_the_relay_lets_the_next_batch_go),
		T(silence_restarts_the_link),
		T(chatter_without_hqs_signature_is_a_stall),
		T(time_offline_is_no_stall_and_new_links_end_none),
		T(unexpected_events_are_refused),
		T(a_down_message_is_acked_after_its_commit),
		T(a_known_down_message_is_acked_again),
		T(a_gap_in_the_down_log_is_pulled),
		T(an_altered_down_message_cuts_the_link),
		T(another_down_log_is_a_fork_and_stops_it),
		T(a_down_message_that_failed_is_taken_again),
	};

	return cmocka_run_group_tests_name("agent_link", tests, NULL, NULL);
}
