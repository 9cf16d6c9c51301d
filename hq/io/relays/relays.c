/* Handles what relays send, and requests at the open socket for enrolment. Called by the link
 * server; run.c starts it. */
#include "hq/io/relays/relays_private.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/db/db_clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/down/rules.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/fleet.h"
#include "hq/io/relays/stolen_relays.h"
#include "hq/io/streams.h"

#define DOWN_PATIENCE_MS 60000
#define SWEPT_PER_TICK 4096u /* streams; the largest chain takes 32 ticks */

struct relays relays = { .due = STAILQ_HEAD_INITIALIZER(relays.due),
			 .unsent = STAILQ_HEAD_INITIALIZER(relays.unsent) };

static int64_t now_ms(void)
{
	return (int64_t)(ev_now(relays.h->loop) * 1000);
}

static enum link_verdict admit(void *ctx, const uint8_t key[LINK_KEY_BYTES],
			       char ret_user_id[LINK_USER_ID_BYTES])
{
	struct hqd *h = ctx;
	const struct hq_region *r = streams_find_relay(h, key);
	char user_id[LINK_USER_ID_BYTES];

	streams_name_relay(key, user_id); /* restored books may not know that relay */
	if (stolen_relays_has(user_id))
		return LINK_REVOKED;
	if (r == NULL && (h->recovery->state != RECOVERY_VERIFIED ||
			  hq_mono_ms() < h->unknown_relays_until_ms)) {
		/* We may have lost its certificate. There are only a few such names, so that
		 * unauthenticated clients cannot fill a table. */
		snprintf(ret_user_id, LINK_USER_ID_BYTES, "unauthenticated-%u", key[0]);
		return LINK_ADMIT;
	}
	if (!h->is_ready || r == NULL || !r->is_enrolled)
		return LINK_NOT_YET;
	memcpy(ret_user_id, r->user_id, LINK_USER_ID_BYTES);
	return LINK_ADMIT;
}

static struct hq_region *region_of(struct hqd *h, const struct link_peer *peer)
{
	struct hq_region *r = h->relays;

	while (r != NULL && strcmp(r->user_id, peer->user_id) != 0)
		r = r->next;
	return r;
}

/* ---- clocks ---- */

static Trib__V1__Clocks our_clocks(const struct hqd *h, struct hq_region *r)
{
	Trib__V1__Clocks c = TRIB__V1__CLOCKS__INIT;

	c.watermark = relays_renew_watermark(h, r);
	c.has_steady_ms = 1;
	c.steady_ms = hq_steady_ms();
	c.has_database_ms = db_clock_ms(&c.database_ms);
	return c;
}

/* ---- hello ---- */

static void on_hello(struct hqd *h, struct hq_region *r, const Trib__V1__Hello *m)
{
	Trib__V1__Envelope e;
	Trib__V1__Welcome w = TRIB__V1__WELCOME__INIT;
	Trib__V1__Clocks clocks;
	const Trib__V1__HelloPayload *p;

	if (verify_signed(m->hello, SIGN_DOMAIN_HELLO, r->sign_key) < 0 ||
	    payload_unpack_hello(&relays.reader.arena, m->hello->payload.data,
				 m->hello->payload.len, &p) < 0) {
		relays_refuse(r, NULL, "signature", "hello");
		return;
	}
	if (p->chain.len != sizeof(h->chain) || memcmp(p->chain.data, h->chain, 16) != 0 ||
	    !p->has_region || p->region != r->region) {
		relays_refuse(r, NULL, "identity", "the hello is of another chain or region");
		return;
	}
	if (!r->is_replaced) /* a thief could replay an old one */
		h->up->watermark_shown(p->watermark);
	r->connection = ++relays.connections;
	r->is_up = true;
	r->last_seen_ms = now_ms();
	streams_hear_relay_clock(h, r, p->clock_ms);
	r->heard_ms = r->up_ms = hq_mono_ms();
	r->is_closed = false;
	r->in = (struct sync_window){ .granted = RELAY_WINDOW_BYTES };
	sync_window_start(&r->out, m->window_bytes, m->reports_received);
	snprintf(r->software, sizeof(r->software), "%s", p->software);
	if (p->listen_endpoint != NULL)
		snprintf(r->listen_endpoint, sizeof(r->listen_endpoint), "%s", p->listen_endpoint);
	if (p->enroll_endpoint != NULL)
		snprintf(r->enroll_endpoint, sizeof(r->enroll_endpoint), "%s", p->enroll_endpoint);
	r->takes_directory = p->has_directory_version;
	r->takes_backup_report = p->takes_backup_report;
	relays_report_backup(r);
	/* DR2: a hello may have crossed a Directory. Only a relay that lied has a version near the end. */
	if (p->directory_version > r->directory_version || r->directory_version > INT64_MAX)
		r->directory_version = p->directory_version;
	memset(r->directory_hash, 0, sizeof(r->directory_hash));
	r->is_status_dirty = true;
	for (struct hq_stream *s = streams_of_region(h, r->region); s != NULL && !r->is_replaced;
	     s = s->next_of_region) {
		s->is_presented = false;
		s->due = 0;
		sync_out_close(&s->down);
	}
	envelope_init(&e);
	w.protocol = ENVELOPE_PROTOCOL;
	w.window_bytes = RELAY_WINDOW_BYTES;
	w.clock_ms = hq_wall_ms();
	clocks = our_clocks(h, r);
	w.clocks = &clocks;
	w.has_reports_received = w.reports_received = 1;
	w.software = (char *)(uintptr_t)TRIB_VERSION;
	if (h->rules_version > 0) {
		w.has_rules_version = 1;
		w.rules_version = h->rules_version;
	}
	e.body_case = TRIB__V1__ENVELOPE__BODY_WELCOME;
	e.welcome = &w;
	if (relays_send(r, &e) < 0) {
		r->is_up = false; /* the relay says hello again after its own time-out */
		return;
	}
	log_event(LOG_LEVEL_NOTICE, r->is_replaced ? "replaced_relay_up" : "relay_up",
		  "region=%d software=%s", r->region, r->software);
	r->is_roster_due = true;
	r->next_roster_ms = 0;
	relays_ask_greeted(r, p);
	relays_flush();
}

void relays_open_stream(struct hqd *h, struct hq_stream *s, uint64_t down_seq)
{
	s->is_presented = true;
	s->is_closed = false; /* the relay could not report a new connection while HQ was away */
	s->presented_seq = down_seq;
	s->down_skip_seq = 0;
	h->up->stream_linked(s);
	sync_out_close(&s->down);
	s->is_restored = sync_out_open(&s->down, down_seq) < 0;
	if (s->is_restored) {
		log_event(LOG_LEVEL_CRITICAL, "down_log_behind",
			  "store=%s incarnation=%u relay_has=%llu end=%llu", s->code,
			  s->incarnation, (unsigned long long)down_seq,
			  (unsigned long long)s->down_end.seq);
	}
	s->due |= HQ_DUE_RESUME;
	relays_list_due(s);
}

static void on_present(struct hqd *h, struct hq_region *r, const Trib__V1__Present *m)
{
	const Trib__V1__Certificate *c;
	struct hq_stream *s;

	if (verify_signed(m->certificate, SIGN_DOMAIN_CERT, h->keys.sign_pub) < 0 ||
	    payload_unpack_certificate(&relays.reader.arena, m->certificate->payload.data,
				       m->certificate->payload.len, &c) < 0 ||
	    !c->has_node || !c->has_incarnation) {
		relays_refuse(r, NULL, "certificate", "present");
		return;
	}
	r->n_unpresented -= r->n_unpresented > 0;
	h->up->on_relay_report();
	s = streams_find(h, c->node, c->incarnation);
	if (s != NULL && !streams_has_sign_key(s, c->sign_key))
		s = NULL; /* a restore has lost that host, and its store was enrolled again */
	if (s == NULL && h->up->certificate_shown(m->certificate)) {
		r->report_state = HQ_KNOWS_MORE;
		return;
	}
	if (s == NULL) {
		relays_refuse(r, NULL, "not_listed", c->store);
		return;
	}
	if (streams_is_served_by(s, r))
		relays_open_stream(h, s, m->down->seq);
	else
		relays_former_presents(s, r, m);
	relays_ask_presented(s, r, m);
	if (streams_is_served_by(s, r))
		s->spooled_seq = m->spooled->seq;
	if (streams_is_served_by(s, r) && m->spooled->seq > s->relayed_seq) {
		s->relayed_seq = m->spooled->seq;
		s->is_status_dirty = true;
	}
	relays_flush();
	relays_send_down(s);
}

/* ---- the rest ---- */

static void on_ack(struct hqd *h, struct hq_region *r, const Trib__V1__Ack *m)
{
	struct hq_stream *s = streams_find(h, m->stream->node, m->stream->incarnation);

	if (s == NULL || !streams_is_served_by(s, r) ||
	    m->stream->direction != TRIB__V1__DIRECTION__DOWN)
		return;
	if (m->stage == TRIB__V1__STAGE__RELAYED)
		(void)sync_out_ack(&s->down, m->seq);
	if (m->stage == TRIB__V1__STAGE__APPLIED && !streams_is_reachable(h, s))
		h->up->stream_linked(s);
	if (m->stage == TRIB__V1__STAGE__APPLIED)
		s->linked_ms = hq_mono_ms(); /* relays also send this when a store links */
	if (m->stage == TRIB__V1__STAGE__APPLIED && m->seq > s->down_applied &&
	    m->seq <= s->down_end.seq) {
		s->down_applied = m->seq;
		s->is_status_dirty = true;
		rules_deliver(h, s);
	}
	relays_send_down(s);
}

static void on_host_link(struct hqd *h, const struct hq_region *r, const Trib__V1__HostLink *m)
{
	struct hq_stream *s = streams_find(h, m->stream->node, m->stream->incarnation);

	if (s == NULL || !streams_is_served_by(s, r))
		return;
	s->is_closed = m->is_closed;
	if (s->is_closed)
		log_event(LOG_LEVEL_INFO, "store_closed_link", "store=%s incarnation=%u", s->code,
			  s->incarnation);
}

static void on_pull(struct hqd *h, struct hq_region *r, const Trib__V1__Pull *m)
{
	struct hq_stream *s = streams_find(h, m->stream->node, m->stream->incarnation);
	uint64_t sent_seq;

	if (s == NULL || !streams_is_served_by(s, r) ||
	    m->stream->direction != TRIB__V1__DIRECTION__DOWN)
		return;
	sent_seq = s->down.sent_seq > s->down_skip_seq ? s->down.sent_seq : s->down_skip_seq;
	if (!sync_out_pull(&s->down, m->from_seq))
		return;
	s->down_skip_seq = m->is_one_batch ? sent_seq : 0;
	relays_send_down(s);
}

void relays_answer_heartbeat(struct hq_region *r)
{
	Trib__V1__Envelope e;
	Trib__V1__Heartbeat reply = TRIB__V1__HEARTBEAT__INIT;
	Trib__V1__Clocks clocks = our_clocks(relays.h, r);

	envelope_init(&e);
	reply.clock_ms = hq_wall_ms();
	reply.clocks = &clocks;
	e.body_case = TRIB__V1__ENVELOPE__BODY_HEARTBEAT;
	e.heartbeat = &reply;
	(void)!relays_send(r, &e); /* if it is lost, the next one will do */
	relays_flush();
}

static void on_heartbeat(struct hqd *h, struct hq_region *r, const Trib__V1__Heartbeat *m)
{
	streams_hear_relay_clock(h, r, m->clock_ms);
	fleet_take_relay_report(h, r, m->upgrade);
	relays_take_spool_damage(h, r, m);
	relays_queue_health(h, r, m);
}

struct enroll_reply_to {
	int32_t region;
	uint32_t connection;
};

static void on_enroll_reply(void *ctx, const Trib__V1__EnrollReply *reply)
{
	struct enroll_reply_to *to = ctx;
	struct hq_region *r = streams_find_region(relays.h, to->region);
	Trib__V1__Envelope e;

	if (r != NULL && r->is_up && r->connection == to->connection) {
		envelope_init(&e);
		e.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY;
		e.enroll_reply = (Trib__V1__EnrollReply *)(uintptr_t)reply;
		if (relays_send(r, &e) < 0)
			log_event(LOG_LEVEL_WARNING, "enroll_reply_lost", "region=%d", r->region);
	}
	free(to);
}

static void on_enroll(struct hqd *h, struct hq_region *r, const Trib__V1__Enroll *m)
{
	struct enroll_reply_to *to = xmalloc(sizeof(*to));

	*to = (struct enroll_reply_to){ r->region, r->connection };
	enroll_request(h, &r->enrolments, m, on_enroll_reply, to);
}

static void on_refuse(struct hq_region *r, const Trib__V1__Refuse *m)
{
	struct log_value code, detail;

	log_event(LOG_LEVEL_ERROR, "relay_refuses", "region=%d node=%d code=%s detail=%s",
		  r->region, m->stream != NULL ? m->stream->node : 0, log_quote(&code, m->code),
		  log_quote(&detail, m->detail));
}

static void on_credit(struct hq_region *r, const Trib__V1__Credit *m)
{
	bool was_open = sync_window_is_open(&r->out);

	sync_window_credit(&r->out, m->total_bytes);
	sync_window_received(&r->out, m->received_bytes, (uint64_t)hq_mono_ms());
	if (!was_open && sync_window_is_open(&r->out))
		relays_send_all_down();
}

static void dispatch(struct hqd *h, struct hq_region *r, const Trib__V1__Envelope *e,
		     const uint8_t *data, size_t len)
{
	if (e->body_case == TRIB__V1__ENVELOPE__BODY_HELLO) {
		on_hello(h, r, e->hello);
		return;
	}
	if (!r->is_up) {
		relays_refuse(r, NULL, "hello_first", NULL);
		return;
	}
	relays_hear(h, r);
	relays_advance_watermark(h);
	switch ((int)e->body_case) {
	case TRIB__V1__ENVELOPE__BODY_PRESENT:
		on_present(h, r, e->present);
		break;
	case TRIB__V1__ENVELOPE__BODY_BATCH:
		relays_on_batch(h, r, e->batch, data, len);
		break;
	case TRIB__V1__ENVELOPE__BODY_ACK:
		on_ack(h, r, e->ack);
		break;
	case TRIB__V1__ENVELOPE__BODY_HOST_LINK:
		on_host_link(h, r, e->host_link);
		break;
	case TRIB__V1__ENVELOPE__BODY_PULL:
		on_pull(h, r, e->pull);
		break;
	case TRIB__V1__ENVELOPE__BODY_CREDIT:
		on_credit(r, e->credit);
		break;
	case TRIB__V1__ENVELOPE__BODY_HEARTBEAT:
		on_heartbeat(h, r, e->heartbeat);
		break;
	case TRIB__V1__ENVELOPE__BODY_BACK:
		relays_on_back(h, r, e->back);
		break;
	case TRIB__V1__ENVELOPE__BODY_WANT:
		h->up->want_came(r, e->want, &relays.reader.arena);
		break;
	case TRIB__V1__ENVELOPE__BODY_ENROLL:
		if (!r->is_replaced)
			on_enroll(h, r, e->enroll);
		break;
	case TRIB__V1__ENVELOPE__BODY_REFUSE:
		on_refuse(r, e->refuse);
		break;
	default:
		relays_refuse(r, NULL, "unexpected", "no message for HQ");
		break;
	}
}

static void on_message(void *ctx, const struct link_peer *peer, const uint8_t *data, size_t len)
{
	struct hqd *h = ctx;
	struct hq_region *r = region_of(h, peer);
	const Trib__V1__Envelope *e;
	int err;

	if (!h->is_ready || h->is_stopping || stolen_relays_has(peer->user_id))
		return;
	err = envelope_unpack(&relays.reader, data, len, &e);
	if (r == NULL) {
		relays_on_unknown_relay(h, peer, err == 0 ? e : NULL);
		return;
	}
	if (err == ERR_VERSION) {
		envelope_pack_version_refusal(&relays.out);
		(void)!link_server_send(h->relay_server, peer->user_id, relays.out.data,
					relays.out.len);
		log_event(LOG_LEVEL_ERROR, "protocol_refused", "region=%d", r->region);
		return;
	}
	if (err < 0) {
		relays_refuse(r, NULL, "malformed", NULL);
		return;
	}
	dispatch(h, r, e, data, len);
}

static void on_closed(void *ctx, const char *user_id)
{
	struct hq_region *r = region_of(ctx, &(struct link_peer){ .user_id = user_id });

	if (r == NULL)
		return;
	r->is_closed = true;
	log_event(LOG_LEVEL_INFO, "relay_closed_link", "region=%d", r->region);
}

static void on_writable(void *ctx)
{
	(void)ctx;
	relays_flush();
	relays_send_all_down();
}

/* ---- enrolment's open socket ---- */

static void on_open_reply(void *ctx, const Trib__V1__EnrollReply *reply)
{
	struct link_route *route = ctx;
	Trib__V1__Envelope e;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY;
	e.enroll_reply = (Trib__V1__EnrollReply *)(uintptr_t)reply;
	if (envelope_pack(&relays.out, &e) < 0 ||
	    link_server_send_to(relays.h->enroll_server, route, relays.out.data, relays.out.len) <
		    0)
		log_event(LOG_LEVEL_WARNING, "enroll_reply_lost", "peer=direct");
	free(route);
}

static void on_open_message(void *ctx, const struct link_peer *peer, const uint8_t *data,
			    size_t len)
{
	struct hqd *h = ctx;
	const Trib__V1__Envelope *e;
	struct link_route *route;

	if (envelope_unpack(&relays.reader, data, len, &e) < 0 ||
	    e->body_case != TRIB__V1__ENVELOPE__BODY_ENROLL || !h->is_ready)
		return;
	route = xmalloc(sizeof(*route));
	*route = peer->route;
	enroll_request(h, &relays.open_enrolments, e->enroll, on_open_reply, route);
}

/* ---- start, timers and end ---- */

static void on_flush(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	(void)loop;
	(void)w;
	(void)revents;
	relays_flush();
}

/* A store that is online applies its down messages (grants, recalls, rules), unless its relay keeps
 * them back. If nothing moves for DOWN_PATIENCE_MS, raise an alarm and send them again. */
static void watch_down(struct hqd *h, struct hq_stream *s)
{
	int64_t now = hq_mono_ms();
	char evidence[64];

	if (s->down_applied >= s->down_end.seq || s->down_applied != s->down_watched ||
	    !streams_is_reachable(h, s)) {
		s->down_watched = s->down_applied;
		s->down_watched_ms = now;
		return;
	}
	if (now - s->down_watched_ms <= DOWN_PATIENCE_MS)
		return;
	s->down_watched_ms = now;
	log_event(LOG_LEVEL_CRITICAL, "down_stalled", "store=%s region=%d applied=%llu end=%llu",
		  s->code, s->region, (unsigned long long)s->down_applied,
		  (unsigned long long)s->down_end.seq);
	snprintf(evidence, sizeof(evidence), "{\"region\":%d}", s->region);
	exception_open(h, "down_stalled", s->node, evidence);
	if (sync_out_pull(&s->down, s->down_applied + 1))
		relays_send_down(s);
}

/* Whether a long message of the relay is coming in. */
static bool is_sending(const struct hq_region *r)
{
	return link_server_is_receiving(relays.h->relay_server, r->user_id, STREAMS_SILENCE_MS);
}

/* Look at some of the streams for what no event reports. A tick's work is bounded, so in a large
 * chain each stream has its turn only every few seconds. */
static void sweep(struct hqd *h)
{
	for (uint32_t n = 0; n < h->n_streams && n < SWEPT_PER_TICK; n++) {
		struct hq_stream *s = h->streams[relays.next_swept];

		relays.next_swept = (relays.next_swept + 1) % h->n_streams;
		watch_down(h, s);
		relays_send_down(s);
		rules_deliver(h, s);
		streams_correct_time(s);
	}
}

static void on_tick(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	struct hqd *h = relays.h;

	(void)loop;
	(void)w;
	(void)revents;
	for (struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->is_up && hq_mono_ms() - r->heard_ms > STREAMS_SILENCE_MS && !is_sending(r)) {
			r->is_up = false;
			log_event(LOG_LEVEL_WARNING, "relay_offline", "region=%d", r->region);
		}
	}
	relays_send_all_down(); /* also what a failed read left unsent */
	relays_send_watermarks(h);
	sweep(h);
	relays_write_status(h);
}

int relays_create(struct hqd *h)
{
	struct link_server_config config = { .endpoint = h->listen, .queue_messages = 8192 };
	struct link_server_config open = { .endpoint = h->enroll_listen,
					   .max_message_bytes = 4096 };
	const struct link_server_handler handler = { .admit = admit,
						     .on_message = on_message,
						     .on_writable = on_writable,
						     .on_closed = on_closed,
						     .ctx = h };
	const struct link_server_handler open_handler = { .on_message = on_open_message, .ctx = h };
	int r;

	relays.h = h;
	envelope_reader_init(&relays.reader);
	memcpy(config.secret_key, h->keys.curve_secret, sizeof(config.secret_key));
	memcpy(open.secret_key, h->keys.curve_secret, sizeof(open.secret_key));
	r = link_server_create(h->links, &config, &handler, &h->relay_server);
	if (r == 0)
		r = link_server_create(h->links, &open, &open_handler, &h->enroll_server);
	sodium_memzero(&config, sizeof(config));
	sodium_memzero(&open, sizeof(open));
	ev_timer_init(&relays.flush_timer, on_flush, 0., 0.);
	ev_timer_init(&relays.tick_timer, on_tick, 1., 1.);
	ev_timer_start(h->loop, &relays.tick_timer);
	return r;
}

void relays_destroy(struct hqd *h)
{
	ev_timer_stop(h->loop, &relays.flush_timer);
	ev_timer_stop(h->loop, &relays.tick_timer);
	relays_drop_health();
	link_server_destroy(h->relay_server, 500);
	link_server_destroy(h->enroll_server, 500);
	send_buffer_finish(&relays.out);
	envelope_reader_finish(&relays.reader);
}
