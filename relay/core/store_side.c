/* Handles the events of the stores' links: hello, acks, pulls, credit, wants. Called by relay.c. */
#include "relay/core/state.h"

/* Note small messages that relay_work() will send; drop those for a link that is not open. */
void relay_due_add(struct relay *r, struct relay_store *s, unsigned due)
{
	if (s->link != RELAY_STORE_ONLINE)
		due &= ~(unsigned)DUE_TO_STORE;
	if (r->hq != RELAY_HQ_OPEN)
		due &= ~(unsigned)DUE_TO_HQ;
	s->due |= due;
	if ((due & DUE_TO_STORE) != 0)
		relay_queue_push(r, QUEUE_DUE, s);
	if ((due & DUE_TO_HQ) != 0)
		relay_queue_push(r, QUEUE_HQ_DUE, s);
}

void relay_store_go_offline(struct relay_store *s)
{
	s->link = RELAY_STORE_OFFLINE;
	s->wants_down = false;
	s->is_blocked = false;
	s->due &= ~(unsigned)DUE_TO_STORE;
	sync_out_close(&s->down_out);
}

/* Open the down stream once everything that the store has is here too. */
void relay_store_open_down(struct relay *r, struct relay_store *s)
{
	if (s->link != RELAY_STORE_ONLINE || !s->wants_down)
		return;
	if (sync_out_open(&s->down_out, s->down_want_seq) != 0)
		return; /* HQ has yet to send us what the store has */
	s->wants_down = false;
	if (s->down_want_seq > s->applied_seq)
		s->applied_seq = s->down_want_seq;
	relay_due_add(r, s, DUE_HQ_APPLIED);
	relay_queue_push(r, QUEUE_DOWN, s);
}

static bool may_welcome(const struct relay *r, const struct relay_store *s, uint64_t now_ms)
{
	if (s->is_rebasing)
		return false;
	if (!relay_store_is_empty(s) || s->has_resume)
		return true;
	if (r->hq == RELAY_HQ_DOWN && r->hq_was_tried)
		return true;
	return now_ms >= s->waiting_since_ms + RELAY_WELCOME_WAIT_MS;
}

/* Welcome a store that is WAITING, if it need not wait for HQ any longer. */
void relay_store_try_welcome(struct relay *r, struct relay_store *s, uint64_t now_ms)
{
	if (s->link != RELAY_STORE_WAITING || !may_welcome(r, s, now_ms))
		return;
	s->link = RELAY_STORE_ONLINE;
	s->heartbeat_ms = now_ms;
	s->due_ms = 0;
	relay_due_add(r, s, DUE_WELCOME);
	relay_store_open_down(r, s);
}

static int on_hello(struct relay *r, struct relay_store *s, const struct relay_event *ev,
		    struct relay_effects *fx)
{
	if (!s->is_listed)
		return ERR_UNKNOWN_NODE;
	relay_store_go_offline(s);
	s->link = RELAY_STORE_WAITING;
	s->waiting_since_ms = ev->now_ms;
	relay_credit_open(&s->credit, r->config.store_window_bytes);
	sync_window_start(&s->window, ev->hello.window_bytes, ev->hello.reports_received);
	s->wants_down = true;
	s->down_want_seq = ev->hello.down_seq;
	s->hello_seq = ev->hello.journal_seq;
	s->hq_down_seq = 0;
	s->was_greeted = true;
	s->pull = (struct question){ 0 };
	if (s->awaits_host) /* HQ answers with a Resume, at which the spool can now start again */
		relay_queue_push(r, QUEUE_PRESENT, s);
	relay_effect_calm(fx, s, RELAY_ALARM_STORE_OFFLINE);
	if (ev->hello.journal_seq < s->up_in.durable.seq)
		relay_effect_alarm(fx, s, RELAY_ALARM_STORE_BEHIND);
	else
		relay_effect_calm(fx, s, RELAY_ALARM_STORE_BEHIND);
	relay_store_try_welcome(r, s, ev->now_ms);
	return 0;
}

static void on_applied(struct relay *r, struct relay_store *s, uint64_t seq)
{
	if (!sync_out_ack(&s->down_out, seq))
		return;
	if (seq > s->applied_seq)
		s->applied_seq = seq;
	relay_due_add(r, s, DUE_HQ_APPLIED);
}

/* Pass a want on or have it answered; drop it if the store sends too many (R8). */
static void on_want(const struct relay *r, struct relay_store *s, uint64_t now_ms,
		    struct relay_effects *fx)
{
	const uint64_t each_ms = 1000 / RELAY_WANTS_PER_S;

	_Static_assert(1000 % RELAY_WANTS_PER_S == 0, "whole milliseconds each");
	if (s->wants_ms <= now_ms) {
		s->wants_ms = now_ms;
		s->is_flooding = false;
	}
	if (s->wants_ms + each_ms > now_ms + RELAY_WANTS_BURST * each_ms) {
		if (!s->is_flooding)
			relay_effect_alarm(fx, s, RELAY_ALARM_WANTS_FLOOD);
		s->is_flooding = true;
		return;
	}
	s->wants_ms += each_ms;
	relay_effect_add(fx, r->hq == RELAY_HQ_OPEN ? RELAY_DO_PASS_WANT : RELAY_DO_ANSWER_WANT, s);
}

int relay_on_store_event(struct relay *r, const struct relay_event *ev, struct relay_effects *fx)
{
	struct relay_store *s = relay_table_find(r, ev->node, ev->incarnation);

	if (s == NULL)
		return ERR_UNKNOWN_NODE;
	s->heard_ms = ev->now_ms;
	if (ev->kind == RELAY_STORE_HELLO)
		return on_hello(r, s, ev, fx);
	if (ev->kind == RELAY_STORE_GONE) {
		relay_store_go_offline(s);
		return 0;
	}
	if (s->link == RELAY_STORE_OFFLINE) {
		relay_effect_refuse(fx, s, RELAY_TO_STORE, 0, "hello_first");
		return ERR_STATE;
	}
	if (s->link == RELAY_STORE_WAITING)
		return 0; /* before our welcome a store sends nothing that matters */
	if (ev->kind == RELAY_STORE_BATCH) {
		relay_take_up(r, s, ev, fx);
	} else if (ev->kind == RELAY_STORE_ACK) {
		on_applied(r, s, ev->seq);
	} else if (ev->kind == RELAY_STORE_PULL) {
		if (sync_out_pull(&s->down_out, ev->seq))
			relay_queue_push(r, QUEUE_DOWN, s);
	} else if (ev->kind == RELAY_STORE_CREDIT) {
		sync_window_credit(&s->window, ev->credit.total);
		sync_window_received(&s->window, ev->credit.received, ev->now_ms);
		relay_queue_push(r, QUEUE_DOWN, s);
	} else if (ev->kind == RELAY_STORE_WANT) {
		on_want(r, s, ev->now_ms, fx);
	}
	return 0;
}
