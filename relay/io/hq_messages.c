/* Handles HQ's messages, in which HQ signs everything that matters, and sends our hello. Called by
 * the link to HQ. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/link/watermark.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "relay/io/relayd.h"

void relayd_send_hello(struct relayd *d, uint64_t window_bytes)
{
	Trib__V1__HelloPayload h = TRIB__V1__HELLO_PAYLOAD__INIT;
	Trib__V1__Envelope e;
	Trib__V1__Hello m = TRIB__V1__HELLO__INIT;
	const Trib__V1__Signed *certificate;
	char software[SOFTWARE_MAX + 1];
	uint8_t *payload;
	size_t len;

	h.chain = (ProtobufCBinaryData){ .len = CHAIN_ID_BYTES, .data = d->id.chain };
	h.has_region = 1;
	h.region = d->id.region;
	h.protocol_min = ENVELOPE_PROTOCOL_MIN;
	h.protocol_max = ENVELOPE_PROTOCOL_MAX;
	snprintf(software, sizeof(software), "trib-relay/%s", version_running());
	h.software = software;
	h.clock_ms = relayd_wall_ms();
	h.has_roster_version = d->roster_version != 0;
	h.roster_version = d->roster_version;
	h.has_directory_version = 1;
	h.has_takes_backup_report = h.takes_backup_report = 1;
	h.directory_version = d->directory.said != NULL ? d->directory.said->version : 0;
	h.has_hands_back = h.hands_back = h.has_incarnations = 1;
	h.incarnations = relay_n_stores(d->core);
	h.watermark = watermark_if_any(&d->watermark);
	h.listen_endpoint = d->listen_endpoint;
	h.enroll_endpoint = d->enroll_endpoint;
	len = trib__v1__hello_payload__get_packed_size(&h);
	payload = arena_alloc(&d->scratch, len);
	if (payload == NULL || payload_unpack_signed(&d->scratch, d->id.certificate,
						     d->id.certificate_len, &certificate) != 0)
		return;
	trib__v1__hello_payload__pack(&h, payload);
	if (sign_payload(&d->scratch, SIGN_DOMAIN_HELLO, payload, len, d->id.keys.sign_secret,
			 &m.hello) != 0)
		return;
	m.certificate = (Trib__V1__Signed *)(uintptr_t)certificate;
	m.window_bytes = window_bytes;
	m.has_reports_received = m.reports_received = 1;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HELLO;
	e.hello = &m;
	relayd_send_to_hq(d, &e);
}

void relayd_on_hq_up(void *ctx)
{
	struct relay_event ev = { .kind = RELAY_HQ_UP };

	log_event(LOG_LEVEL_INFO, "uplink_connected", NULL);
	(void)!relayd_step(ctx, &ev, NULL);
}

void relayd_on_hq_down(void *ctx, enum link_end why)
{
	struct relayd *d = ctx;
	struct relay_event ev = { .kind = RELAY_HQ_GONE };
	bool was_open = relay_hq(d->core) == RELAY_HQ_OPEN;

	if (relay_hq(d->core) != RELAY_HQ_DOWN) {
		log_event(LOG_LEVEL_WARNING, "uplink_down", "why=%s", link_end_name(why));
		d->hq_since_ms = relayd_now_ms();
	}
	(void)!relayd_step(d, &ev, NULL);
	d->pruner.verified_ms = 0;
	if (was_open)
		relayd_send_link_state(d);
}

void relayd_on_writable(void *ctx)
{
	struct relay_event ev = { .kind = RELAY_WRITABLE };

	(void)!relayd_step(ctx, &ev, NULL);
}

static void heard(struct relayd *d)
{
	struct relay_event ev = { .kind = RELAY_HQ_HEARD };

	(void)!relayd_step(d, &ev, NULL);
}

/* Check that s is HQ's BookedAck for this store; put its position and our head there into *ev. */
static int open_booked(struct relayd *d, struct peer *p, const Trib__V1__Signed *s,
		       uint8_t own[HEAD_BYTES], struct relay_event *ev)
{
	const Trib__V1__BookedAck *b;

	if (verify_signed(s, SIGN_DOMAIN_ACK, d->id.hq_sign_pub) != 0)
		return ERR_SIGNATURE;
	if (payload_unpack_booked_ack(&d->reader.arena, s->payload.data, s->payload.len, &b) != 0)
		return ERR_INVALID;
	if (memcmp(b->chain.data, d->id.chain, CHAIN_ID_BYTES) != 0 || b->node != p->node ||
	    b->incarnation != p->incarnation)
		return ERR_SIGNATURE;
	d->is_hq_outdated = b->hq_epoch < roster_epoch(d->roster_version);
	ev->node = p->node;
	ev->incarnation = p->incarnation;
	ev->booked.at.seq = b->seq;
	ev->booked.quarantined = b->quarantined;
	memcpy(ev->booked.at.head, b->head.data, HEAD_BYTES);
	if (spool_head(d->spool, &p->up, b->seq, own) == 0)
		ev->booked.own_head = own;
	return 0;
}

static void on_resume(struct relayd *d, const Trib__V1__Resume *m)
{
	struct peer *p = peers_find(&d->peers, m->node, m->incarnation);
	struct relay_event ev = { .kind = RELAY_HQ_RESUME };
	uint8_t own[HEAD_BYTES];

	if (p == NULL)
		return;
	if (open_booked(d, p, m->booked, own, &ev) != 0) {
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, p);
		return;
	}
	if (d->is_hq_outdated) {
		relayd_raise(d, RELAY_ALARM_HQ_BEHIND, p);
		return;
	}
	relayd_learn_claim(d, p, m->claim);
	ev.booked.down_seq = m->down_seq;
	(void)!relayd_step(d, &ev, &(struct step_input){ .peer = p, .booked = m->booked });
	pruner_wake(d);
}

static void on_ack(struct relayd *d, const Trib__V1__Ack *m)
{
	struct peer *p = peers_find(&d->peers, m->stream->node, m->stream->incarnation);
	struct relay_event ev = { .kind = RELAY_HQ_ACK };
	uint8_t own[HEAD_BYTES];

	heard(d);
	if (p == NULL || m->stage != TRIB__V1__STAGE__BOOKED || m->booked == NULL)
		return;
	if (open_booked(d, p, m->booked, own, &ev) != 0) {
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, p);
		return;
	}
	if (!d->is_hq_outdated)
		(void)!relayd_step(d, &ev, &(struct step_input){ .peer = p, .booked = m->booked });
}

/* Drop a batch. The core still counts its bytes, as those of an unknown store, because HQ sends no
 * more until we report that they have arrived. */
static void drop_batch(struct relayd *d, const Trib__V1__Batch *b)
{
	struct relay_event ev = { .kind = RELAY_HQ_BATCH };

	for (size_t i = 0; i < b->n_items; i++)
		ev.batch.bytes += b->items[i].len;
	(void)!relayd_step(d, &ev, NULL);
}

static void on_batch(struct relayd *d, const Trib__V1__Batch *b)
{
	struct peer *p = peers_find(&d->peers, b->stream->node, b->stream->incarnation);
	const Trib__V1__SignedHead *h;
	struct sync_batch sb;
	uint8_t own[HEAD_BYTES];
	struct relay_event ev;

	heard(d);
	if (p == NULL || d->is_hq_outdated || b->stream->direction != TRIB__V1__DIRECTION__DOWN) {
		log_event(LOG_LEVEL_WARNING, "hq_batch_ignored", "peer=%d.%u", b->stream->node,
			  b->stream->incarnation);
		drop_batch(d, b);
		return;
	}
	if (relayd_verify_head(d, b, d->id.hq_sign_pub, &d->reader.arena, &h) != 0) {
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, p);
		drop_batch(d, b);
		return;
	}
	relayd_batch_event(d, p, b, h, &sb, own, &ev);
	(void)!relayd_step(d, &ev, &(struct step_input){ .peer = p, .batch = b });
}

static void on_pull(struct relayd *d, const Trib__V1__Pull *m)
{
	struct relay_event ev = { .kind = RELAY_HQ_PULL,
				  .node = m->stream->node,
				  .incarnation = m->stream->incarnation,
				  .seq = m->from_seq };

	if (m->stream->direction == TRIB__V1__DIRECTION__UP)
		(void)!relayd_step(d, &ev, NULL);
}

static void on_roster(struct relayd *d, const Trib__V1__Signed *m)
{
	int err;

	heard(d);
	err = relayd_apply_roster(d, m, false, &d->reader.arena);
	if (err != 0 && err != ERR_VERSION) {
		log_event(LOG_LEVEL_WARNING, "roster_refused", "err=%d", err);
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, NULL);
	}
}

static void on_directory(struct relayd *d, const Trib__V1__Signed *m)
{
	int err;

	heard(d);
	err = directory_take(d, m);
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "directory_refused", "err=%d", err);
	if (err != 0 && err != ERR_VERSION)
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, NULL);
}

static void on_backup_report(struct relayd *d, const Trib__V1__Signed *m)
{
	int err;

	heard(d);
	err = pruner_take_report(d, m);
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "backup_report_refused", "err=%d", err);
	if (err != 0 && err != ERR_VERSION)
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, NULL);
}

/* Whether HQ ignores us on this connection from now on. Other refusals concern one message. */
static bool ends_link(const char *code)
{
	static const char *const codes[] = { "hello_first", "protocol", "window", "identity" };

	for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
		if (strcmp(code, codes[i]) == 0)
			return true;
	}
	return false;
}

static void on_refuse(struct relayd *d, const Trib__V1__Refuse *m)
{
	struct log_value code, detail;

	log_event(LOG_LEVEL_WARNING, "hq_refused", "code=%s detail=%s peer=%d.%u",
		  log_quote(&code, m->code), log_quote(&detail, m->detail),
		  m->stream != NULL ? m->stream->node : 0,
		  m->stream != NULL ? m->stream->incarnation : 0);
	heard(d);
	if (!ends_link(m->code))
		return;
	snprintf(d->hq_refused, sizeof(d->hq_refused), "%s", m->code);
	link_client_restart(d->hq, "refused");
}

static void hear_clock(struct relayd *d, int64_t clock_ms, const Trib__V1__Clocks *clocks)
{
	bool was_disputed = relayd_is_clock_disputed(d);
	int64_t off_ms = 0;

	d->hq_clock_ms = clock_ms;
	d->hq_clock_at_ms = relayd_now_ms();
	d->hq_steady_ms = clocks != NULL ? clocks->steady_ms : 0;
	d->database_ms = clocks != NULL ? clocks->database_ms : 0;
	watermark_keep(&d->watermark, clocks != NULL ? clocks->watermark : NULL);
	if (relayd_is_clock_disputed(d) == was_disputed)
		return;
	(void)relayd_clock_off(d, &off_ms);
	log_event(was_disputed ? LOG_LEVEL_NOTICE : LOG_LEVEL_ERROR,
		  was_disputed ? "clock_agreed" : "clock_disputed", "hq_less_ours_ms=%lld",
		  (long long)off_ms);
}

void relayd_on_hq_message(void *ctx, const uint8_t *data, size_t len)
{
	struct relayd *d = ctx;
	const Trib__V1__Envelope *e;
	struct relay_event ev = { .kind = RELAY_HQ_HEARD };

	if (envelope_unpack(&d->reader, data, len, &e) != 0) {
		log_event(LOG_LEVEL_WARNING, "hq_malformed", "len=%zu", len);
		link_client_restart(d->hq, "malformed");
		return;
	}
	switch ((int)e->body_case) {
	case TRIB__V1__ENVELOPE__BODY_WELCOME:
		d->hq_since_ms = relayd_now_ms();
		hear_clock(d, e->welcome->clock_ms, e->welcome->clocks);
		d->hq_refused[0] = '\0';
		log_event(LOG_LEVEL_NOTICE, "uplink_up", "clock_off_ms=%lld",
			  (long long)(e->welcome->clock_ms - relayd_wall_ms()));
		ev.kind = RELAY_HQ_WELCOME;
		ev.credit =
			(struct relay_credit){ .total = e->welcome->window_bytes,
					       .reports_received = e->welcome->reports_received };
		(void)!relayd_step(d, &ev, NULL);
		relayd_send_link_state(d); /* before HQ's next recall reaches the stores */
		break;
	case TRIB__V1__ENVELOPE__BODY_ROSTER:
		on_roster(d, e->roster);
		break;
	case TRIB__V1__ENVELOPE__BODY_DIRECTORY:
		on_directory(d, e->directory);
		break;
	case TRIB__V1__ENVELOPE__BODY_BACKUP_REPORT:
		on_backup_report(d, e->backup_report);
		break;
	case TRIB__V1__ENVELOPE__BODY_RESUME:
		on_resume(d, e->resume);
		break;
	case TRIB__V1__ENVELOPE__BODY_BATCH:
		on_batch(d, e->batch);
		break;
	case TRIB__V1__ENVELOPE__BODY_ACK:
		on_ack(d, e->ack);
		break;
	case TRIB__V1__ENVELOPE__BODY_PULL:
		on_pull(d, e->pull);
		break;
	case TRIB__V1__ENVELOPE__BODY_CREDIT:
		ev.kind = RELAY_HQ_CREDIT;
		ev.credit = (struct relay_credit){ .total = e->credit->total_bytes,
						   .received = e->credit->received_bytes };
		(void)!relayd_step(d, &ev, NULL);
		break;
	case TRIB__V1__ENVELOPE__BODY_ASK_BACK:
		heard(d);
		relayd_on_ask_back(d, e);
		break;
	case TRIB__V1__ENVELOPE__BODY_WANT_END:
		heard(d);
		relayd_on_want_end(d, e->want_end);
		break;
	case TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY:
		relayd_on_enroll_reply(d, e->enroll_reply);
		break;
	case TRIB__V1__ENVELOPE__BODY_REFUSE:
		on_refuse(d, e->refuse);
		break;
	case TRIB__V1__ENVELOPE__BODY_WATERMARK:
		watermark_keep(&d->watermark, e->watermark);
		heard(d);
		break;
	case TRIB__V1__ENVELOPE__BODY_HEARTBEAT:
		hear_clock(d, e->heartbeat->clock_ms, e->heartbeat->clocks);
		heard(d);
		break;
	default:
		heard(d);
		break;
	}
}
