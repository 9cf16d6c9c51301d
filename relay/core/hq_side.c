/* Handles the events of the link to HQ: Resume, batches, acks, pulls. Called by relay.c. */
#include "relay/core/state.h"

static void close_uplinks(struct relay *r)
{
	for (uint32_t i = 0; i < r->n_stores; i++) {
		struct relay_store *s = &r->stores[i];

		s->has_resume = false;
		s->awaits_host = false;
		s->ahead_seq = 0;
		s->due &= ~(unsigned)DUE_TO_HQ;
		s->hq_pull = (struct question){ 0 };
		sync_out_close(&s->up_out);
	}
	while (relay_queue_pop(r, QUEUE_PRESENT) != NULL)
		;
	relay_forget_backup(r);
}

static void on_up(struct relay *r, uint64_t now_ms, struct relay_effects *fx)
{
	close_uplinks(r);
	r->hq = RELAY_HQ_GREETING;
	r->hq_since_ms = now_ms;
	r->hq_is_blocked = false;
	r->hq_window = (struct sync_window){ 0 };
	relay_credit_open(&r->hq_credit, r->config.hq_window_bytes);
	relay_effect_add(fx, RELAY_DO_HELLO, NULL)->total = r->hq_credit.total;
}

static void on_welcome(struct relay *r, const struct relay_event *ev, struct relay_effects *fx)
{
	if (r->hq != RELAY_HQ_GREETING)
		return;
	r->hq = RELAY_HQ_OPEN;
	r->hq_heartbeat_ms = ev->now_ms;
	sync_window_start(&r->hq_window, ev->credit.total, ev->credit.reports_received);
	relay_effect_calm(fx, NULL, RELAY_ALARM_HQ_OFFLINE);
	for (uint32_t i = 0; i < r->n_stores; i++) {
		r->stores[i].moved_ms = ev->now_ms;
		r->stores[i].hq_due_ms = 0;
		relay_queue_push(r, QUEUE_PRESENT, &r->stores[i]);
		relay_due_add(r, &r->stores[i], DUE_HQ_APPLIED);
	}
}

static void on_gone(struct relay *r)
{
	close_uplinks(r);
	r->hq = RELAY_HQ_DOWN;
	r->hq_was_tried = true;
	r->sweep_ms = 0; /* sweep at once: waiting stores need not wait for HQ any longer */
}

/* Keep HQ's ack if it says something new. After a repair, that is only its count. */
static void keep_booked(struct relay *r, struct relay_store *s, const struct relay_event *ev,
			struct relay_effects *fx)
{
	uint64_t seq = ev->booked.at.seq;

	if (seq < s->booked_seq ||
	    (seq == s->booked_seq && ev->booked.quarantined == s->quarantined))
		return;
	s->quarantined = ev->booked.quarantined;
	s->booked_seq = seq;
	relay_mark_dirty(r, s);
	relay_effect_add(fx, RELAY_DO_KEEP_BOOKED, s);
	relay_due_add(r, s, DUE_BOOKED);
}

static void rebase(struct relay *r, struct relay_store *s, const struct position *to,
		   struct relay_effects *fx)
{
	s->is_rebasing = true;
	s->rebase_to = *to;
	s->backed_up.up_seq = 0;
	sync_out_close(&s->up_out);
	relay_mark_dirty(r, s);
	relay_effect_add(fx, RELAY_DO_REBASE, s)->at = *to;
}

/* Only the host has the entries between HQ's books and the spool's start. While it is offline, keep
 * the spool as it is: an operator may yet restore a newer backup, which these entries continue. */
static void go_back(struct relay *r, struct relay_store *s, const struct position *to,
		    struct relay_effects *fx)
{
	s->awaits_host = s->link == RELAY_STORE_OFFLINE && !relay_store_is_empty(s);
	if (s->awaits_host) {
		sync_out_close(&s->up_out);
		return;
	}
	if (!relay_store_is_empty(s) && s->hello_seq < s->up_in.durable.seq)
		s->hello_seq = s->up_in.durable.seq; /* for relay_ends(): the host has that much */
	rebase(r, s, to, fx);
}

static void on_resume(struct relay *r, struct relay_store *s, const struct relay_event *ev,
		      struct relay_effects *fx)
{
	const struct position *at = &ev->booked.at;
	const uint8_t *own = ev->booked.own_head;

	if (r->hq != RELAY_HQ_OPEN || s->is_rebasing)
		return;
	s->has_resume = true;
	if (s->hq_down_seq < ev->booked.down_seq)
		s->hq_down_seq = ev->booked.down_seq;
	s->moved_ms = ev->now_ms;
	if (at->seq < s->booked_seq || ev->booked.down_seq < s->down_in.durable.seq)
		relay_effect_alarm(fx, s, RELAY_ALARM_HQ_BEHIND);
	else
		relay_effect_calm(fx, s, RELAY_ALARM_HQ_BEHIND);
	if (at->seq < s->base_seq) {
		go_back(r, s, at, fx);
		return;
	}
	s->awaits_host = false;
	if (at->seq <= s->up_in.durable.seq && (own == NULL || !head_equal(own, at->head))) {
		sync_out_close(&s->up_out);
		relay_effect_alarm(fx, s, RELAY_ALARM_BOOKS_DIFFER);
		relay_store_try_welcome(r, s, ev->now_ms);
		return;
	}
	relay_effect_calm(fx, s, RELAY_ALARM_BOOKS_DIFFER);
	keep_booked(r, s, ev, fx);
	if (at->seq > s->up_in.durable.seq) {
		if (relay_store_is_empty(s))
			rebase(r, s, at, fx);
		else
			s->ahead_seq = at->seq;
	} else if (sync_out_open(&s->up_out, at->seq) == 0) {
		relay_queue_up(r, s);
	}
	relay_store_try_welcome(r, s, ev->now_ms);
}

static void on_ack(struct relay *r, struct relay_store *s, const struct relay_event *ev,
		   struct relay_effects *fx)
{
	const struct position *at = &ev->booked.at;
	const uint8_t *own = ev->booked.own_head;

	if (own != NULL && !head_equal(own, at->head)) {
		relay_effect_alarm(fx, s, RELAY_ALARM_ACK_MISMATCH);
		return;
	}
	if (sync_out_ack(&s->up_out, at->seq))
		s->moved_ms = ev->now_ms;
	if (s->awaits_host && at->seq >= s->base_seq) /* another relay has filled the gap */
		relay_queue_push(r, QUEUE_PRESENT, s);
	keep_booked(r, s, ev, fx);
}

static void on_pull(struct relay *r, struct relay_store *s, uint64_t from_seq)
{
	if (!s->up_out.is_open)
		return;
	if (from_seq <= s->base_seq) { /* the spool does not have it: ask HQ for a new Resume */
		sync_out_close(&s->up_out);
		relay_queue_push(r, QUEUE_PRESENT, s);
	} else if (sync_out_pull(&s->up_out, from_seq)) {
		relay_queue_up(r, s);
	}
}

static int on_stream_event(struct relay *r, const struct relay_event *ev, struct relay_effects *fx)
{
	struct relay_store *s = relay_table_find(r, ev->node, ev->incarnation);

	if (r->hq != RELAY_HQ_OPEN)
		return ERR_STATE;
	if (ev->kind == RELAY_HQ_BATCH && !relay_credit_take(&r->hq_credit, ev->batch.bytes)) {
		relay_effect_alarm(fx, s, RELAY_ALARM_WINDOW);
		relay_effect_add(fx, RELAY_DO_RESTART, NULL)->code = "window";
		return 0;
	}
	if (s == NULL)
		return ERR_UNKNOWN_NODE;
	if (ev->kind == RELAY_HQ_BATCH)
		relay_take_down(r, s, ev, fx);
	else if (ev->kind == RELAY_HQ_RESUME)
		on_resume(r, s, ev, fx);
	else if (ev->kind == RELAY_HQ_ACK)
		on_ack(r, s, ev, fx);
	else if (ev->kind == RELAY_HQ_BACKUP)
		relay_on_backup(s, &ev->backup);
	else
		on_pull(r, s, ev->seq);
	return 0;
}

int relay_on_hq_event(struct relay *r, const struct relay_event *ev, struct relay_effects *fx)
{
	r->hq_heard_ms = ev->now_ms;
	if (ev->kind == RELAY_HQ_GONE) {
		on_gone(r);
		return 0;
	}
	if (ev->kind == RELAY_HQ_UP) {
		on_up(r, ev->now_ms, fx);
		return 0;
	}
	if (ev->kind == RELAY_HQ_WELCOME) {
		on_welcome(r, ev, fx);
		return 0;
	}
	if (ev->kind == RELAY_HQ_CREDIT) {
		sync_window_credit(&r->hq_window, ev->credit.total);
		sync_window_received(&r->hq_window, ev->credit.received, ev->now_ms);
		return 0;
	}
	if (ev->kind == RELAY_HQ_NO_BACKUP) {
		relay_forget_backup(r);
		return 0;
	}
	if (ev->kind == RELAY_HQ_HEARD)
		return 0;
	return on_stream_event(r, ev, fx);
}
