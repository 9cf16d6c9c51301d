/* Packs and sends messages to stores and to HQ. Called by step.c for the core's effects, and by the
 * files that handle messages. */
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/sqlite/damage.h"
#include "relay/io/relayd.h"

#define HEALTH_PER_HEARTBEAT 256u

int relayd_send_store(struct relayd *d, const struct peer *p, const Trib__V1__Envelope *e)
{
	int err = envelope_pack(&d->out, e);

	if (err != 0)
		return err;
	return link_server_send(d->stores, p->user_id, d->out.data, d->out.len);
}

int relayd_send_hq(struct relayd *d, const Trib__V1__Envelope *e)
{
	int err = envelope_pack(&d->out, e);

	if (err != 0)
		return err;
	return link_client_send(d->hq, d->out.data, d->out.len);
}

void relayd_refuse_store(struct relayd *d, const struct peer *p, const char *code)
{
	envelope_pack_refuse(&d->out, code, NULL);
	(void)!link_server_send(d->stores, p->user_id, d->out.data, d->out.len);
}

void relayd_send_to_store(struct relayd *d, const struct peer *p, const Trib__V1__Envelope *e)
{
	int err = relayd_send_store(d, p, e);

	if (err == 0 || err == ERR_NOT_FOUND) /* gone: it says hello when it is back */
		return;
	log_event(LOG_LEVEL_WARNING, "store_stuck", "peer=%s err=%d", p->user_id, err);
	link_server_forget(d->stores, p->user_id);
}

void relayd_send_to_hq(struct relayd *d, const Trib__V1__Envelope *e)
{
	int err = relayd_send_hq(d, e);

	if (err == 0 || err == ERR_STATE)
		return;
	link_client_restart(d->hq, "queue full");
}

static void notify(struct relayd *d, const struct relay_effect *fx, const struct peer *p,
		   const Trib__V1__Envelope *e)
{
	if (fx->to == RELAY_TO_HQ)
		relayd_send_to_hq(d, e);
	else if (p != NULL)
		relayd_send_to_store(d, p, e);
}

static Trib__V1__Stream stream_of(const struct relay_effect *fx)
{
	Trib__V1__Stream s = TRIB__V1__STREAM__INIT;

	s.direction = (Trib__V1__Direction)fx->direction;
	s.node = fx->node;
	s.incarnation = fx->incarnation;
	return s;
}

static Trib__V1__Position position_of(const struct position *at)
{
	Trib__V1__Position p = TRIB__V1__POSITION__INIT;

	p.seq = at->seq;
	p.head.data = (uint8_t *)(uintptr_t)at->head;
	p.head.len = HEAD_BYTES;
	return p;
}

Trib__V1__Signed *relayd_unpack_signed(struct relayd *d, const void *data, size_t len)
{
	const Trib__V1__Signed *s;

	if (len == 0 || payload_unpack_signed(&d->scratch, data, len, &s) != 0)
		return NULL;
	return (Trib__V1__Signed *)(uintptr_t)s;
}

static Trib__V1__Signed *newest_booked(struct relayd *d, const struct relay_effect *fx)
{
	ProtobufCBinaryData b;

	if (spool_booked(d->spool, fx->node, fx->incarnation, &d->scratch, &b) != 0)
		return NULL;
	return relayd_unpack_signed(d, b.data, b.len);
}

static void send_welcome(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Welcome w = TRIB__V1__WELCOME__INIT;
	Trib__V1__Position relayed = position_of(&fx->at);
	Trib__V1__Clocks clocks;

	relayd_clocks(d, &clocks);
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WELCOME;
	e.welcome = &w;
	w.protocol = ENVELOPE_PROTOCOL;
	w.window_bytes = fx->total;
	w.has_reports_received = w.reports_received = 1;
	w.clock_ms = relayd_wall_ms();
	w.has_is_clock_disputed = w.is_clock_disputed = relayd_is_clock_disputed(d);
	w.clocks = &clocks;
	w.has_is_hq_linked = 1;
	w.is_hq_linked = relay_hq(d->core) == RELAY_HQ_OPEN;
	w.relayed = &relayed;
	w.booked = newest_booked(d, fx);
	w.software = (char *)(uintptr_t)"trib-relay/" TRIB_VERSION;
	log_event(LOG_LEVEL_INFO, "store_up", "peer=%s relayed=%llu", p->user_id,
		  (unsigned long long)fx->at.seq);
	relayd_send_to_store(d, p, &e);
}

static void send_ack(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Ack a = TRIB__V1__ACK__INIT;
	Trib__V1__Stream s = stream_of(fx);

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ACK;
	e.ack = &a;
	a.stream = &s;
	a.stage = (Trib__V1__Stage)fx->stage;
	a.seq = fx->at.seq;
	notify(d, fx, p, &e);
}

static void pass_booked(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Ack a = TRIB__V1__ACK__INIT;
	Trib__V1__Stream s = stream_of(fx);
	const Trib__V1__BookedAck *b;

	s.direction = TRIB__V1__DIRECTION__UP;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ACK;
	e.ack = &a;
	a.stream = &s;
	a.stage = TRIB__V1__STAGE__BOOKED;
	a.booked = newest_booked(d, fx);
	if (a.booked == NULL || payload_unpack_booked_ack(&d->scratch, a.booked->payload.data,
							  a.booked->payload.len, &b) != 0)
		return;
	a.seq = b->seq;
	notify(d, fx, p, &e);
}

static void send_credit(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Credit c = TRIB__V1__CREDIT__INIT;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_CREDIT;
	e.credit = &c;
	c.total_bytes = fx->total;
	c.has_received_bytes = 1;
	c.received_bytes = fx->received;
	notify(d, fx, p, &e);
}

static void send_pull(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Pull pull = TRIB__V1__PULL__INIT;
	Trib__V1__Stream s = stream_of(fx);

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_PULL;
	e.pull = &pull;
	pull.stream = &s;
	pull.from_seq = fx->at.seq;
	pull.has_is_one_batch = pull.is_one_batch = fx->kind == RELAY_DO_PULL_PRUNED;
	notify(d, fx, p, &e);
}

static void send_refuse(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Refuse r = TRIB__V1__REFUSE__INIT;
	Trib__V1__Stream s = stream_of(fx);

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_REFUSE;
	e.refuse = &r;
	r.code = (char *)(uintptr_t)fx->code;
	if (fx->direction != 0)
		r.stream = &s;
	log_event(LOG_LEVEL_WARNING, "refused", "peer=%s code=%s to=%s",
		  p != NULL ? p->user_id : "hq", fx->code, fx->to == RELAY_TO_HQ ? "hq" : "store");
	notify(d, fx, p, &e);
}

static void send_present(struct relayd *d, const struct relay_effect *fx, const struct peer *p)
{
	Trib__V1__Envelope e;
	Trib__V1__Present m = TRIB__V1__PRESENT__INIT;
	Trib__V1__Position up = position_of(&fx->at), down = position_of(&fx->down);

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_PRESENT;
	e.present = &m;
	m.certificate = relayd_unpack_signed(d, p->certificate, p->certificate_len);
	m.spooled = &up;
	m.down = &down;
	if (m.certificate != NULL)
		relayd_send_to_hq(d, &e);
}

/* Put the health reports that HQ does not have yet into h, starting at index *at of the peers.
 * Afterwards *at is where the next message starts. */
static void add_health(struct relayd *d, size_t *at, Trib__V1__Heartbeat *h)
{
	arena_reset(&d->scratch);
	h->n_health = 0;
	for (; *at < d->peers.n && h->n_health < HEALTH_PER_HEARTBEAT; (*at)++) {
		struct peer *x = &d->peers.list[*at];

		if (!x->health_is_news)
			continue;
		h->health[h->n_health] = relayd_unpack_signed(d, x->health, x->health_len);
		if (h->health[h->n_health] != NULL)
			h->health_age_ms[h->n_health++] = relayd_now_ms() - x->health_at_ms;
		x->health_is_news = false;
	}
	h->n_health_age_ms = h->n_health;
}

/* Send a heartbeat. To HQ it carries the health of each store that reported since the last one, in
 * as many messages as needed. */
static void send_heartbeat(struct relayd *d, const struct relay_effect *fx, const struct peer *p,
			   bool is_clock_new)
{
	Trib__V1__Envelope e;
	Trib__V1__Heartbeat h = TRIB__V1__HEARTBEAT__INIT;
	Trib__V1__Signed *health[HEALTH_PER_HEARTBEAT];
	Trib__V1__UpgradeReport upgrade = upgrade_request_report(&d->upgrade);
	uint64_t ages_ms[HEALTH_PER_HEARTBEAT];
	Trib__V1__Clocks clocks;
	size_t at = 0;

	relayd_clocks(d, &clocks);
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HEARTBEAT;
	e.heartbeat = &h;
	h.clock_ms = relayd_wall_ms();
	h.has_is_clock_disputed = h.is_clock_disputed = relayd_is_clock_disputed(d);
	h.clocks = fx->to == RELAY_TO_HQ ? NULL : &clocks;
	h.has_is_clock_new = h.is_clock_new = is_clock_new;
	h.has_is_hq_linked = fx->to != RELAY_TO_HQ;
	h.is_hq_linked = relay_hq(d->core) == RELAY_HQ_OPEN;
	h.upgrade = fx->to == RELAY_TO_HQ ? &upgrade : NULL;
	if (fx->to == RELAY_TO_HQ) {
		h.corrected_ms = damage_corrected_ms(d->settings->data_dir, SPOOL_FILE);
		h.has_corrected_ms = h.corrected_ms != 0;
		h.has_has_damaged_page = h.has_damaged_page = d->scan.damaged_page != 0;
	}
	h.health = health;
	h.health_age_ms = ages_ms;
	do {
		if (fx->to == RELAY_TO_HQ)
			add_health(d, &at, &h);
		notify(d, fx, p, &e);
	} while (fx->to == RELAY_TO_HQ && at < d->peers.n);
}

void relayd_send_link_state(struct relayd *d)
{
	const struct relay_effect fx = { .kind = RELAY_DO_HEARTBEAT, .to = RELAY_TO_STORE };
	struct relay_store_view v;

	for (size_t i = 0; i < d->peers.n; i++) {
		const struct peer *p = &d->peers.list[i];

		if (relay_find(d->core, p->node, p->incarnation, &v) == 0 &&
		    v.link == RELAY_STORE_ONLINE)
			send_heartbeat(d, &fx, p, relay_hq(d->core) == RELAY_HQ_OPEN);
	}
}

/* Send a batch. *ret is the answer for the core: SENT or BLOCKED. */
static void send_batch(struct relayd *d, const struct relay_effect *fx, const struct peer *p,
		       struct relay_event *ret)
{
	Trib__V1__Envelope e;
	Trib__V1__Batch b = TRIB__V1__BATCH__INIT;
	Trib__V1__Stream s = stream_of(fx);
	const struct spool_stream *st = fx->to == RELAY_TO_HQ ? &p->up : &p->down;
	struct spool_run run;
	int err = spool_read(d->spool, st, fx->at.seq, fx->total, fx->max_bytes, &d->scratch, &run);

	*ret = (struct relay_event){ .kind = RELAY_BLOCKED,
				     .node = fx->node,
				     .incarnation = fx->incarnation,
				     .sent = { .to = fx->to } };
	if (err == 0) {
		b.head = relayd_unpack_signed(d, run.signed_head.data, run.signed_head.len);
		err = b.head == NULL ? ERR_CHAIN : 0;
	}
	if (err != 0) { /* the spool has lost data: only an operator can fix that */
		log_event(LOG_LEVEL_CRITICAL, "spool_unreadable", "peer=%s seq=%llu err=%d",
			  p->user_id, (unsigned long long)fx->at.seq, err);
		_Exit(1);
	}
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BATCH;
	e.batch = &b;
	b.stream = &s;
	b.first_seq = run.first_seq;
	b.prev_head = (ProtobufCBinaryData){ .len = HEAD_BYTES, .data = run.prev_head };
	b.n_items = run.n;
	b.items = run.items;
	if (fx->to == RELAY_TO_HQ) {
		FAULT_POINT("relay.before_forward");
		err = relayd_send_hq(d, &e);
	} else {
		err = relayd_send_store(d, p, &e);
	}
	if (err != 0)
		return;
	ret->kind = RELAY_SENT;
	ret->sent.last_seq = run.last_seq;
	ret->sent.bytes = run.bytes;
}

void relayd_pass_batch(struct relayd *d, const struct peer *p, const Trib__V1__Batch *b)
{
	Trib__V1__Envelope e;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BATCH;
	e.batch = (Trib__V1__Batch *)(uintptr_t)b;
	relayd_send_to_store(d, p, &e);
}

bool relayd_run_effect(struct relayd *d, const struct relay_effect *fx,
		       struct relay_event *ret_answer)
{
	const struct peer *p = peers_find(&d->peers, fx->node, fx->incarnation);

	switch ((int)fx->kind) {
	case RELAY_DO_WELCOME:
		send_welcome(d, fx, p);
		break;
	case RELAY_DO_ACK:
		send_ack(d, fx, p);
		break;
	case RELAY_DO_PASS_BOOKED:
		pass_booked(d, fx, p);
		break;
	case RELAY_DO_CREDIT:
		send_credit(d, fx, p);
		break;
	case RELAY_DO_PULL:
	case RELAY_DO_PULL_PRUNED:
		send_pull(d, fx, p);
		break;
	case RELAY_DO_REFUSE:
		send_refuse(d, fx, p);
		break;
	case RELAY_DO_HEARTBEAT:
		send_heartbeat(d, fx, p, false);
		break;
	case RELAY_DO_HELLO:
		relayd_send_hello(d, fx->total);
		break;
	case RELAY_DO_PRESENT:
		send_present(d, fx, p);
		break;
	case RELAY_DO_RESTART:
		link_client_restart(d->hq, fx->code);
		break;
	case RELAY_DO_ALARM:
		relayd_raise(d, fx->alarm, p);
		break;
	case RELAY_DO_CALM:
		alarm_calm(&d->alarms, fx->alarm, fx->node, fx->incarnation);
		break;
	case RELAY_DO_SEND:
		send_batch(d, fx, p, ret_answer);
		return true;
	default:
		break;
	}
	return false;
}
