/* Runs the link to the relay: greeting, acks, sending, heartbeats; called by agent.c. */
#include <assert.h>
#include <stdlib.h>

#include "store-agent/core/agent_internal.h"

#define STEADY_JITTER_MS 100 /* by so much the travel times of two heartbeats may differ */

static const bool moves[4][4] = {
	[AGENT_LINK_DOWN] = { [AGENT_LINK_GREETING] = true },
	[AGENT_LINK_GREETING] = { [AGENT_LINK_DOWN] = true,
				  [AGENT_LINK_OPEN] = true,
				  [AGENT_LINK_HALTED] = true },
	[AGENT_LINK_OPEN] = { [AGENT_LINK_DOWN] = true, [AGENT_LINK_HALTED] = true },
	[AGENT_LINK_HALTED] = { [AGENT_LINK_DOWN] = true },
};

static void link_move(struct agent *a, enum agent_link to)
{
	assert(moves[a->link][to]);
	a->link = to;
}

static bool is_welcomed(const struct agent *a)
{
	return a->link == AGENT_LINK_OPEN || a->link == AGENT_LINK_HALTED;
}

bool agent_is_linked(const struct agent *a, uint64_t now_ms)
{
	return a->link == AGENT_LINK_OPEN && now_ms < a->heard_ms + AGENT_SILENCE_MS;
}

bool agent_claims_run(const struct agent *a)
{
	return a->link == AGENT_LINK_OPEN && !a->is_rolled_back;
}

bool agent_is_online(const struct agent *a, uint64_t now_ms)
{
	return agent_is_linked(a, now_ms) && !a->is_stalled;
}

/* When to raise the alarm that HQ books nothing; AGENT_NEVER: nothing waits, or it is raised. */
static uint64_t stall_deadline_ms(const struct agent *a)
{
	if (a->stall_since_ms == AGENT_NEVER || a->is_stalled)
		return AGENT_NEVER;
	return a->stall_waited_ms < AGENT_STALL_MS ?
		       a->stall_since_ms + AGENT_STALL_MS - a->stall_waited_ms :
		       a->stall_since_ms;
}

uint64_t agent_deadline_ms(const struct agent *a)
{
	uint64_t at = a->heard_ms + AGENT_SILENCE_MS;
	uint64_t stall = stall_deadline_ms(a);
	uint64_t wants = agent_wants_deadline_ms(a);

	if (a->link == AGENT_LINK_DOWN)
		return AGENT_NEVER;
	if (wants < at)
		at = wants;
	if (a->heartbeat_ms < at)
		at = a->heartbeat_ms;
	return stall < at ? stall : at;
}

/* The store has become online, or offline, though its link has not changed. */
static void set_stalled(struct agent *a, bool is_stalled, int64_t wall_ms)
{
	if (a->is_stalled != is_stalled && a->link == AGENT_LINK_OPEN)
		a->uplink_since = agent_moment_now(a, wall_ms);
	a->is_stalled = is_stalled;
}

void agent_watch_booking(struct agent *a, uint64_t now_ms, int64_t wall_ms,
			 struct agent_effects *out)
{
	bool waits = a->booked_seq < a->durable.seq;

	if (!waits || a->booked_seq != a->stall_booked_seq) {
		a->stall_booked_seq = a->booked_seq;
		a->stall_waited_ms = 0;
		a->stall_since_ms = AGENT_NEVER;
		set_stalled(a, false, wall_ms);
	}
	if (a->link != AGENT_LINK_OPEN && a->stall_since_ms != AGENT_NEVER) {
		a->stall_waited_ms += now_ms - a->stall_since_ms;
		a->stall_since_ms = AGENT_NEVER;
	}
	if (waits && a->link == AGENT_LINK_OPEN && a->stall_since_ms == AGENT_NEVER)
		a->stall_since_ms = now_ms;
	if (now_ms >= stall_deadline_ms(a)) {
		set_stalled(a, true, wall_ms);
		agent_effect_alarm(out, AGENT_ALARM_BOOKING_STALLED, a->durable.seq, a->booked_seq);
	}
}

void agent_send_next(const struct agent *a, struct agent_effects *out)
{
	uint64_t first = sync_out_next(&a->up);
	struct agent_effect *e;

	if (first == 0 || a->link != AGENT_LINK_OPEN || a->is_blocked ||
	    !sync_window_is_open(&a->window))
		return;
	e = agent_effect_add(out, AGENT_DO_SEND_BATCH);
	e->send.first_seq = first;
	e->send.end_seq = a->up.end_seq;
	e->send.max_bytes = sync_window_batch_bytes(&a->window);
	if (e->send.max_bytes > SYNC_SIGNED_MAX_BYTES)
		e->send.max_bytes = SYNC_SIGNED_MAX_BYTES;
}

static int on_link_up(struct agent *a, uint64_t now_ms, struct agent_effects *out)
{
	if (a->link != AGENT_LINK_DOWN)
		return ERR_STATE;
	link_move(a, AGENT_LINK_GREETING);
	a->is_blocked = false;
	a->window = (struct sync_window){ 0 };
	a->down_bytes = 0;
	a->heard_ms = now_ms;
	a->heartbeat_ms = AGENT_NEVER; /* the first one follows the Welcome */
	agent_effect_add(out, AGENT_DO_SEND_HELLO);
	return 0;
}

static void on_link_lost(struct agent *a, int64_t wall_ms)
{
	if (a->link == AGENT_LINK_DOWN)
		return;
	if (a->link == AGENT_LINK_OPEN && !a->is_stalled) /* else it was offline already */
		a->uplink_since = agent_moment_now(a, wall_ms);
	link_move(a, AGENT_LINK_DOWN);
	sync_out_close(&a->up);
	a->heartbeat_ms = AGENT_NEVER;
}

static bool is_beyond(const struct agent *a, const struct agent_claim *c)
{
	return c->present && c->at.seq > a->durable.seq;
}

static bool is_other_history(const struct agent_claim *c)
{
	return c->present && c->own_head != NULL && !head_equal(c->own_head, c->at.head);
}

bool agent_claim_fits(const struct agent *a, const struct agent_claim *c)
{
	return !is_beyond(a, c) && !is_other_history(c);
}

/* Judge what HQ signed about our journal. False: HQ booked another journal. Then ours is an old
 * copy or a clone of it, and what it holds must not be spent again. */
static bool judge_booked(struct agent *a, const struct agent_claim *c, struct agent_effects *out)
{
	if (!agent_claim_fits(a, c)) {
		if (a->is_rolled_back)
			return false;
		a->is_rolled_back = true;
		agent_effect_add(out, AGENT_DO_KEEP_PROOF);
		agent_effect_alarm(
			out, is_beyond(a, c) ? AGENT_ALARM_ROLLED_BACK : AGENT_ALARM_ACK_MISMATCH,
			a->durable.seq, c->at.seq);
		return false;
	}
	if (c->present && c->at.seq > a->booked_seq) {
		a->booked_seq = c->at.seq;
		agent_effect_add(out, AGENT_DO_KEEP_BOOKED);
	}
	return true;
}

/* Judge the position up to which the relay claims to have our journal. Nobody signed that claim, so
 * it only decides where sending resumes. */
static bool judge_relayed(struct agent *a, const struct agent_claim *c, struct agent_effects *out)
{
	if (is_beyond(a, c)) {
		agent_effect_alarm(out, AGENT_ALARM_RELAY_AHEAD, a->durable.seq, c->at.seq);
		return false;
	}
	if (is_other_history(c)) {
		agent_effect_alarm(out, AGENT_ALARM_RELAY_FORK, a->durable.seq, c->at.seq);
		return false;
	}
	return true;
}

/* A relay that has no link to HQ yet does not know the clock, and then ours goes on.
 *
 * After a stall of this host or its line, heartbeats lag by the time that they have waited. They would make the recalls
 * that have waited with them seem new. So a lag counts only if the heartbeat before had the same one. */
static void hear_steady(struct agent *a, const struct agent_event *ev)
{
	uint64_t ours_ms = agent_steady_ms(a, ev->now_ms), before_ms = a->steady_lag_ms;
	bool is_same_clock = ev->kind == AGENT_EV_HEARD && !ev->is_steady_new;

	if (ev->steady_ms == 0)
		return;
	a->steady_lag_ms = is_same_clock && ours_ms > ev->steady_ms ? ours_ms - ev->steady_ms : 0;
	if (a->steady_lag_ms > STEADY_JITTER_MS &&
	    llabs((int64_t)(a->steady_lag_ms - before_ms)) > STEADY_JITTER_MS)
		return;
	a->steady_ms = ev->steady_ms;
	a->steady_at_ms = ev->now_ms;
	a->steady_lag_ms = 0;
}

uint64_t agent_steady_ms(const struct agent *a, uint64_t now_ms)
{
	return a->steady_ms != 0 ? a->steady_ms + (now_ms - a->steady_at_ms) : 0;
}

static int on_welcome(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	uint64_t relayed = ev->welcome.relayed.present ? ev->welcome.relayed.at.seq : 0;
	bool fits;

	if (a->link != AGENT_LINK_GREETING)
		return ERR_STATE;
	hear_steady(a, ev);
	agent_clock_welcome(&a->clock, ev->welcome.clock_ms, ev->clock_check, ev->now_ms);
	agent_clock_judge(&a->clock, ev->wall_ms, ev->now_ms);
	/* Judged anew with each link: only the last relay may have had another branch of the down log. */
	a->is_degraded = a->down.is_forked = false;
	fits = judge_booked(a, &ev->welcome.booked, out);
	if (!judge_relayed(a, &ev->welcome.relayed, out))
		fits = false;
	a->heartbeat_ms = ev->now_ms; /* health at once, then every AGENT_HEARTBEAT_MS */
	if (!fits || (a->is_rolled_back && !ev->welcome.is_rest_wanted)) {
		a->is_degraded = true;
		link_move(a, AGENT_LINK_HALTED);
		return 0;
	}
	if (!a->is_stalled)
		a->uplink_since = agent_moment_now(a, ev->wall_ms);
	if (sync_out_open(&a->up, relayed) < 0)
		return ERR_STATE; /* not reached: relayed is not beyond durable */
	a->relayed_seq = relayed;
	sync_window_start(&a->window, ev->welcome.window_bytes, ev->welcome.reports_received);
	link_move(a, AGENT_LINK_OPEN);
	agent_send_next(a, out);
	return 0;
}

static void on_ack(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	if (!ev->ack.is_booked) {
		if (sync_out_ack(&a->up, ev->ack.seq))
			a->relayed_seq = a->up.acked_seq;
	} else if (!judge_booked(a, &ev->ack.booked, out) && a->link == AGENT_LINK_OPEN) {
		a->uplink_since = agent_moment_now(a, ev->wall_ms);
		sync_out_close(&a->up);
		link_move(a, AGENT_LINK_HALTED);
	}
}

static void on_tick(struct agent *a, uint64_t now_ms, struct agent_effects *out)
{
	if (a->link == AGENT_LINK_DOWN)
		return;
	if (now_ms >= a->heard_ms + AGENT_SILENCE_MS) {
		a->heard_ms = now_ms; /* restart once per timeout; then LINK_LOST comes */
		agent_effect_add(out, AGENT_DO_RESTART_LINK)->why = "silence";
		return;
	}
	if (now_ms >= a->heartbeat_ms) {
		a->heartbeat_ms = now_ms + AGENT_HEARTBEAT_MS;
		agent_effect_add(out, AGENT_DO_HEARTBEAT);
	}
}

/* Messages that make sense only after the Welcome. */
static int on_peer_message(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	if (!is_welcomed(a))
		return ERR_STATE;
	switch ((int)ev->kind) {
	case AGENT_EV_ACK:
		on_ack(a, ev, out);
		break;
	case AGENT_EV_PULL:
		if (sync_out_pull(&a->up, ev->pull_from) && a->relayed_seq > a->up.acked_seq)
			a->relayed_seq = a->up.acked_seq;
		agent_send_next(a, out);
		break;
	case AGENT_EV_CREDIT:
		sync_window_credit(&a->window, ev->credit.total);
		sync_window_received(&a->window, ev->credit.received, ev->now_ms);
		agent_send_next(a, out);
		break;
	case AGENT_EV_DOWN_BATCH:
		agent_on_down_batch(a, &ev->down, out);
		break;
	}
	return 0;
}

/* A message that only shows that the relay is alive, and what its clock shows. */
static void on_heard(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	if (!is_welcomed(a))
		return;
	hear_steady(a, ev);
	if (agent_clock_hear(&a->clock, ev->heard_clock_ms, ev->clock_check, ev->now_ms))
		agent_clock_judge(&a->clock, ev->wall_ms, ev->now_ms);
	else
		agent_effect_add(out, AGENT_DO_RESTART_LINK)->why = "clock_went_back";
}

static void on_batch_sent(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	sync_out_sent(&a->up, ev->sent.last_seq);
	sync_window_sent(&a->window, ev->sent.bytes, ev->now_ms);
	agent_send_next(a, out);
}

int agent_on_link_event(struct agent *a, const struct agent_event *ev, struct agent_effects *out)
{
	switch ((int)ev->kind) {
	case AGENT_EV_LINK_UP:
		return on_link_up(a, ev->now_ms, out);
	case AGENT_EV_LINK_LOST:
		on_link_lost(a, ev->wall_ms);
		return 0;
	case AGENT_EV_TICK:
		on_tick(a, ev->now_ms, out);
		return 0;
	case AGENT_EV_BLOCKED:
		a->is_blocked = true;
		return 0;
	case AGENT_EV_WRITABLE:
		a->is_blocked = false;
		agent_send_next(a, out);
		return 0;
	case AGENT_EV_BATCH_SENT:
		on_batch_sent(a, ev, out);
		return 0;
	}
	if (a->link == AGENT_LINK_DOWN)
		return ERR_STATE;
	a->heard_ms = ev->now_ms;
	if (ev->kind == AGENT_EV_WELCOME)
		return on_welcome(a, ev, out);
	if (ev->kind != AGENT_EV_HEARD)
		return on_peer_message(a, ev, out);
	on_heard(a, ev, out);
	return 0;
}
