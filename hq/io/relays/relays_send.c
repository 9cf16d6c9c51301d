/* Sends relays what is due: acks, rosters, credit, down messages. Called by relays.c and run.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/last_message.h"
#include "hq/io/down/down.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/relays/relays_send.sql.h"

/* Each roster lists the whole region. If many stores enrol at once, a relay gets at most so many
 * bytes of rosters in a millisecond. The largest roster then waits for a second. */
#define ROSTER_BYTES_PER_MS 1024

int relays_send(struct hq_region *r, const Trib__V1__Envelope *e)
{
	int err = envelope_pack(&relays.out, e);

	if (err < 0)
		return err;
	return link_server_send(relays.h->relay_server, r->user_id, relays.out.data,
				relays.out.len);
}

static Trib__V1__Stream stream_of(const struct hq_stream *s, Trib__V1__Direction direction)
{
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;

	stream.direction = direction;
	stream.node = s->node;
	stream.incarnation = s->incarnation;
	return stream;
}

void relays_refuse(struct hq_region *r, const struct hq_stream *s, const char *code,
		   const char *detail)
{
	Trib__V1__Envelope e;
	Trib__V1__Refuse m = TRIB__V1__REFUSE__INIT;
	Trib__V1__Stream stream;

	log_event(LOG_LEVEL_ERROR, "relay_refused", "region=%d store=%s code=%s detail=\"%s\"",
		  r->region, s != NULL ? s->code : "-", code, detail != NULL ? detail : "");
	envelope_init(&e);
	m.code = (char *)(uintptr_t)code;
	m.detail = (char *)(uintptr_t)detail;
	if (s != NULL) {
		stream = stream_of(s, TRIB__V1__DIRECTION__UP);
		m.stream = &stream;
	}
	e.body_case = TRIB__V1__ENVELOPE__BODY_REFUSE;
	e.refuse = &m;
	(void)!relays_send(r, &e); /* a courtesy: nothing depends on it */
}

/* Make HQ's signed ack, which says up to where the stream is booked. */
static int build_ack(const struct hq_stream *s, struct arena *a, Trib__V1__Signed **ret)
{
	struct hqd *h = relays.h;
	Trib__V1__BookedAck ack = TRIB__V1__BOOKED_ACK__INIT;
	uint8_t bytes[256];

	ack.chain = (ProtobufCBinaryData){ sizeof(h->chain), h->chain };
	ack.node = s->node;
	ack.incarnation = s->incarnation;
	ack.seq = s->up.durable.seq;
	ack.head = (ProtobufCBinaryData){ HEAD_BYTES, (uint8_t *)(uintptr_t)s->up.durable.head };
	ack.hq_epoch = h->hq_epoch;
	ack.at_ms = (int64_t)(ev_now(h->loop) * 1000);
	ack.has_quarantined = s->quarantined > 0;
	ack.quarantined = s->quarantined;
	return sign_payload(a, SIGN_DOMAIN_ACK, bytes, trib__v1__booked_ack__pack(&ack, bytes),
			    h->keys.sign_secret, ret);
}

static int send_resume(struct hq_region *r, struct hq_stream *s, struct arena *a)
{
	Trib__V1__Envelope e;
	Trib__V1__Resume m = TRIB__V1__RESUME__INIT;
	int err = build_ack(s, a, &m.booked);

	if (err < 0)
		return err;
	envelope_init(&e);
	m.node = s->node;
	m.incarnation = s->incarnation;
	m.down_seq = s->down_end.seq;
	m.has_claim = s->claim.len > 0;
	m.claim = s->claim;
	e.body_case = TRIB__V1__ENVELOPE__BODY_RESUME;
	e.resume = &m;
	return relays_send(r, &e);
}

static int send_ack(struct hq_region *r, struct hq_stream *s, struct arena *a)
{
	Trib__V1__Envelope e;
	Trib__V1__Ack m = TRIB__V1__ACK__INIT;
	Trib__V1__Stream stream = stream_of(s, TRIB__V1__DIRECTION__UP);
	int err = build_ack(s, a, &m.booked);

	if (err < 0)
		return err;
	envelope_init(&e);
	m.stream = &stream;
	m.stage = TRIB__V1__STAGE__BOOKED;
	m.seq = s->up.durable.seq;
	e.body_case = TRIB__V1__ENVELOPE__BODY_ACK;
	e.ack = &m;
	return relays_send(r, &e);
}

static int send_pull(struct hq_region *r, struct hq_stream *s)
{
	Trib__V1__Envelope e;
	Trib__V1__Pull m = TRIB__V1__PULL__INIT;
	Trib__V1__Stream stream = stream_of(s, TRIB__V1__DIRECTION__UP);

	envelope_init(&e);
	m.stream = &stream;
	m.from_seq = s->up.accepted.seq + 1;
	e.body_case = TRIB__V1__ENVELOPE__BODY_PULL;
	e.pull = &m;
	return relays_send(r, &e);
}

/* Send what is due for one stream. False when the relay's queue is full. */
static bool flush_stream(struct hq_region *r, struct hq_stream *s, unsigned *due, int64_t *acked_ms,
			 struct arena *a)
{
	int64_t now = hq_mono_ms();

	arena_reset(a);
	if (*due & HQ_DUE_RESUME) {
		if (send_resume(r, s, a) == ERR_AGAIN)
			return false;
		*due = 0; /* a Resume also acks, and the relay then sends from there */
		*acked_ms = now;
	}
	if ((*due & HQ_DUE_ACK) && now - *acked_ms >= ACK_INTERVAL_MS) { /* L3 */
		if (send_ack(r, s, a) == ERR_AGAIN)
			return false;
		*due &= ~(unsigned)HQ_DUE_ACK;
		*acked_ms = now;
	}
	if (*due & HQ_DUE_PULL) {
		if (send_pull(r, s) == ERR_AGAIN)
			return false;
		*due &= ~(unsigned)HQ_DUE_PULL;
	}
	return true;
}

static void flush_region(struct hq_region *r, struct arena *a)
{
	Trib__V1__Envelope e;
	int err;

	envelope_init(&e);
	if (r->is_roster_due && hq_mono_ms() < r->next_roster_ms) {
		relays_flush_soon();
	} else if (r->is_roster_due && r->report_state == HQ_REPORTED &&
		   !relays.h->is_taking_back) {
		r->has_our_roster = true;
		arena_reset(a);
		e.body_case = TRIB__V1__ENVELOPE__BODY_ROSTER;
		err = roster_build(relays.h, r, a, &e.roster);
		if (err == 0)
			err = relays_send(r, &e);
		if (err == ERR_AGAIN)
			return;
		if (err == ERR_FULL)
			log_event(LOG_LEVEL_CRITICAL, "roster_too_large", "region=%d", r->region);
		if (err == 0)
			r->next_roster_ms =
				hq_mono_ms() + (int64_t)(relays.out.len / ROSTER_BYTES_PER_MS);
		r->is_roster_due = false;
		relays_directory_changed(relays.h);
	}
	if (r->is_credit_due) {
		Trib__V1__Credit m = TRIB__V1__CREDIT__INIT;

		m.total_bytes = r->in.granted;
		m.has_received_bytes = 1;
		m.received_bytes = r->in.used;
		e.body_case = TRIB__V1__ENVELOPE__BODY_CREDIT;
		e.credit = &m;
		if (relays_send(r, &e) == ERR_AGAIN)
			return;
		r->is_credit_due = false;
	}
}

void relays_list_due(struct hq_stream *s)
{
	if (!s->is_in_due)
		STAILQ_INSERT_TAIL(&relays.due, s, in_due);
	s->is_in_due = true;
}

void relays_due(struct hq_stream *s, unsigned due)
{
	relays_list_due(s);
	if (s->is_presented)
		s->due |= due;
	relays_former_due(s, due);
}

void relays_flush_soon(void)
{
	if (ev_is_active(&relays.flush_timer))
		return;
	ev_timer_set(&relays.flush_timer, ACK_INTERVAL_MS / 1000., 0.);
	ev_timer_start(relays.h->loop, &relays.flush_timer);
}

/* Returns whether something waits only for ACK_INTERVAL_MS. A relay whose queue is full is not tried
 * again in the same flush, because each try costs a signature. */
static bool flush_to(struct hq_region *r, struct hq_stream *s, unsigned *due, int64_t *acked_ms,
		     struct arena *a)
{
	if (*due == 0 || r->full_in == relays.n_flushes)
		return false;
	if (flush_stream(r, s, due, acked_ms, a))
		return *due != 0;
	r->full_in = relays.n_flushes;
	return false;
}

/* The same for all relays of the stream. It stays in the list if anything is still due. */
static bool flush_relays_of(struct hq_stream *s, struct arena *a)
{
	struct hq_region *r = streams_find_region(relays.h, s->region);
	bool is_waiting = false;

	for (struct hq_former_relay *g = s->former_relays; g != NULL; g = g->next) {
		if (!relays_former_is_linked(g))
			continue;
		is_waiting |= flush_to(g->relay, s, &g->due, &g->acked_ms, a);
		if (g->due != 0)
			relays_list_due(s);
	}
	if (r == NULL || !r->is_up)
		s->due = 0; /* it is sent again after the relay's next hello */
	else
		is_waiting |= flush_to(r, s, &s->due, &s->acked_ms, a);
	if (s->due != 0)
		relays_list_due(s);
	return is_waiting;
}

void relays_flush(void)
{
	static uint8_t memory[ROSTER_ARENA_BYTES];
	struct hqd *h = relays.h;
	struct hq_stream *next = STAILQ_FIRST(&relays.due);
	struct arena a;
	bool is_waiting = false;

	if (h == NULL)
		return; /* nobody can be linked yet */
	arena_init(&a, memory, sizeof(memory));
	for (struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->is_up)
			flush_region(r, &a);
	}
	relays.n_flushes++;
	STAILQ_INIT(&relays.due);
	while (next != NULL) {
		struct hq_stream *s = next;

		next = STAILQ_NEXT(s, in_due);
		s->is_in_due = false;
		is_waiting |= flush_relays_of(s, &a);
	}
	if (is_waiting)
		relays_flush_soon();
}

void relays_booked(struct hqd *h, const struct ingest_group *g, struct ingest_batch *released)
{
	for (size_t i = 0; g != NULL && i < g->n_cursors; i++) {
		const struct cursor_row *c = &g->cursors[i];
		struct hq_stream *s;

		if (c->stream == UINT32_MAX || c->to.seq == c->from.seq)
			continue;
		s = h->streams[c->stream];
		sync_in_persisted(&s->up, c->to.seq, c->to.head);
		relays_due(s, HQ_DUE_ACK);
	}
	for (size_t i = 0; g != NULL && i < g->n_quarantined; i++)
		streams_find(h, g->quarantined[i].store, g->quarantined[i].incarnation)
			->quarantined++;
	while (released != NULL) {
		struct ingest_batch *b = released;

		released = b->next;
		relays_release(h, b);
		free(b);
	}
	relays_flush();
}

void relays_repaired(struct hq_stream *s)
{
	s->quarantined -= s->quarantined > 0;
	relays.h->recovery->n_changes++;
	relays.h->up->on_relay_report();
	relays_due(s, HQ_DUE_ACK);
	relays_flush();
}

void relays_reset(struct hqd *h)
{
	relays_rewrite_status();
	/* The state that was read may have an enrolment whose outcome was unknown: send rosters. */
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++)
		h->regions[i].is_roster_due |= h->regions[i].is_up;
	for (uint32_t i = 0; i < h->n_streams; i++) {
		struct hq_stream *s = h->streams[i];

		relays_due(s, HQ_DUE_RESUME);
		relays_send_down(s);
	}
	relays_flush();
}

void relays_roster_changed(struct hqd *h, int32_t region)
{
	struct hq_region *r = streams_find_region(h, region);

	if (r == NULL)
		return;
	r->is_roster_due = true;
	relays_flush();
}

/* ---- down logs ---- */

/* One batch of down messages, decoded from the database's text. */
struct down_batch {
	uint64_t first_seq;
	size_t n, bytes;
	ProtobufCBinaryData items[RELAY_DOWN_BATCH]; /* each owned */
	uint8_t *prev_head; /* owned */
	Trib__V1__Signed *head; /* owned */
};

static uint8_t *unescape(const PGresult *rows, int row, int col, size_t *ret_len)
{
	return xcheck(PQunescapeBytea((const unsigned char *)PQgetvalue(rows, row, col), ret_len));
}

static uint64_t seq_of(const PGresult *rows, int row)
{
	return strtoull(PQgetvalue(rows, row, MESSAGES_SEQ), NULL, 10);
}

/* Row 0 is the message before the batch; only its head is used. A batch can end only at a message
 * with a signature. We stop at end_seq: messages behind it may be in the database already, but we
 * have not seen the result of their commit, so ingest does not know yet what they grant.
 *
 * Returns false if the rows make no batch with message `next`: the database is damaged. */
static bool down_batch_fill(struct down_batch *b, const PGresult *rows, uint64_t next,
			    uint64_t end_seq, size_t max_bytes)
{
	uint8_t *head;
	size_t len;

	b->first_seq = seq_of(rows, 0) + 1;
	for (int i = 1; i < PQntuples(rows) && seq_of(rows, i) == b->first_seq + b->n &&
			b->n < RELAY_DOWN_BATCH && b->first_seq + b->n <= end_seq;
	     i++) {
		uint8_t *item = unescape(rows, i, MESSAGES_BYTES, &len);

		if (!PQgetisnull(rows, i - 1, MESSAGES_SIGNED) && b->bytes + len > max_bytes) {
			PQfreemem(item);
			break;
		}
		b->items[b->n++] = (ProtobufCBinaryData){ len, item };
		b->bytes += len;
	}
	head = unescape(rows, (int)b->n, MESSAGES_SIGNED, &len);
	b->head = trib__v1__signed__unpack(NULL, len, head);
	PQfreemem(head);
	b->prev_head = unescape(rows, 0, MESSAGES_HEAD, &len);
	return b->first_seq + b->n > next && b->head != NULL && len == HEAD_BYTES;
}

static void down_batch_finish(struct down_batch *b)
{
	trib__v1__signed__free_unpacked(b->head, NULL);
	PQfreemem(b->prev_head);
	for (size_t i = 0; i < b->n; i++)
		PQfreemem(b->items[i].data);
}

/* False when the link does not take the batch; on_writable() or the tick then tries again. */
static bool send_batch(struct hq_region *r, struct hq_stream *s, struct down_batch *b)
{
	Trib__V1__Envelope e;
	Trib__V1__Batch m = TRIB__V1__BATCH__INIT;
	Trib__V1__Stream stream = stream_of(s, TRIB__V1__DIRECTION__DOWN);
	int err;

	envelope_init(&e);
	m.stream = &stream;
	m.first_seq = b->first_seq;
	m.prev_head = (ProtobufCBinaryData){ HEAD_BYTES, b->prev_head };
	m.n_items = b->n;
	m.items = b->items;
	m.head = b->head;
	e.body_case = TRIB__V1__ENVELOPE__BODY_BATCH;
	e.batch = &m;
	err = relays_send(r, &e);
	if (err == 0) {
		sync_window_sent(&r->out, b->bytes, (uint64_t)hq_mono_ms());
		sync_out_sent(&s->down, b->first_seq + b->n - 1);
		if (s->down_skip_seq > s->down.sent_seq)
			sync_out_sent(&s->down, s->down_skip_seq);
		s->down_skip_seq = 0;
	} else if (err == ERR_FULL) {
		log_event(LOG_LEVEL_CRITICAL, "down_batch_too_large", "store=%s first_seq=%llu",
			  s->code, (unsigned long long)b->first_seq);
	}
	return err == 0;
}

static bool send_down_rows(struct hq_region *r, struct hq_stream *s, const PGresult *rows)
{
	struct down_batch b = { 0 };
	bool is_sent = false;

	if (down_batch_fill(&b, rows, s->read_from, s->down.end_seq,
			    sync_window_batch_bytes(&r->out)))
		is_sent = send_batch(r, s, &b);
	else
		log_event(LOG_LEVEL_CRITICAL, "down_log_incomplete", "store=%s seq=%llu", s->code,
			  (unsigned long long)s->read_from);
	down_batch_finish(&b);
	return is_sent;
}

/* The stream's region if its relay can take message `next` now, and no read for the stream is
 * running; else NULL. What a till waits for does not wait for the line (LW1). */
static struct hq_region *region_for(const struct hq_stream *s, uint64_t next, bool is_urgent)
{
	struct hq_region *r = streams_find_region(relays.h, s->region);

	if (next == 0 || s->is_reading || !s->is_presented || r == NULL || !r->is_up ||
	    !(sync_window_is_open(&r->out) || (is_urgent && r->out.used < r->out.granted)))
		return NULL;
	return r;
}

/* Send a message that was just written, without reading it again: a till may be waiting for it. */
static void send_item(struct hq_stream *s, const struct down_fresh *x)
{
	struct hq_region *r = region_for(s, sync_out_next(&s->down), x->is_urgent);
	struct down_batch b = { .first_seq = x->seq, .n = 1, .bytes = x->len };
	_Alignas(16) uint8_t memory[2048];
	const Trib__V1__Signed *head;
	struct arena a;

	if (r == NULL || sync_out_next(&s->down) != x->seq)
		return;
	arena_init(&a, memory, sizeof(memory));
	if (payload_unpack_signed(&a, x->signed_head, x->signed_len, &head) < 0)
		abort(); /* it was packed a moment ago */
	b.items[0] = (ProtobufCBinaryData){ x->len, x->bytes };
	b.prev_head = (uint8_t *)(uintptr_t)x->prev_head;
	b.head = (Trib__V1__Signed *)(uintptr_t)head;
	(void)send_batch(r, s, &b);
}

void relays_down_extended(struct hqd *h, struct hq_stream *s, const struct down_fresh *first)
{
	last_message_note(h, s);
	sync_out_extend(&s->down, s->down_end.seq);
	if (first != NULL && first->bytes != NULL)
		send_item(s, first);
	relays_send_down(s);
}

static void on_down_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hq_stream *s = ctx;
	struct hq_region *r = streams_find_region(relays.h, s->region);
	uint64_t next = sync_out_next(&s->down);
	struct log_value v;

	s->is_reading = false;
	relays.n_reads--;
	if (err < 0) { /* the tick tries again, not we at once */
		log_event(LOG_LEVEL_ERROR, "down_log_unreadable", "store=%s message=%s", s->code,
			  log_quote(&v, message));
		return;
	}
	/* If the link's window has filled meanwhile, the rows are read again when it has space. */
	if (r != NULL && r->is_up && next == s->read_from && sync_window_is_open(&r->out) &&
	    !send_down_rows(r, s, rows))
		return; /* the tick tries again */
	/* If the next message is another one by now, these rows are of no use: read again. */
	if (relays.is_read_due)
		relays_send_all_down();
	relays_send_down(s);
}

int relays_head_at(const PGresult *rows, uint64_t seq, uint8_t ret[HEAD_BYTES])
{
	if (pg_bytes(rows, 0, MESSAGES_HEAD, ret, HEAD_BYTES) < 0)
		return ERR_INVALID;
	for (int i = 1; (uint64_t)pg_int(rows, i - 1, MESSAGES_SEQ) < seq; i++) {
		uint8_t *bytes;
		size_t len;

		if (i == PQntuples(rows) || pg_bytes_dup(rows, i, MESSAGES_BYTES, &bytes, &len) < 0)
			return ERR_INVALID;
		chain_next(ret, bytes, len, ret);
		free(bytes);
	}
	return 0;
}

void relays_read_down(struct db *db, const struct hq_stream *s, uint64_t from_seq, db_callback cb,
		      void *ctx)
{
	char store[16], incarnation[16], from[24], limit[16], seed[2 * HEAD_BYTES + 3];
	const char *values[5] = { store, incarnation, from, limit, seed };
	uint8_t head[HEAD_BYTES];
	const Trib__V1__Signed *c;
	uint8_t memory[2048];
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	if (payload_unpack_signed(&a, s->certificate, s->certificate_len, &c) < 0)
		abort(); /* it was checked when it was loaded */
	chain_seed(TRIB__V1__DIRECTION__DOWN, c->payload.data, c->payload.len, head);
	snprintf(store, sizeof(store), "%d", s->node);
	snprintf(incarnation, sizeof(incarnation), "%u", s->incarnation);
	snprintf(from, sizeof(from), "%llu", (unsigned long long)from_seq);
	snprintf(limit, sizeof(limit), "%d", RELAY_DOWN_BATCH);
	memcpy(seed, "\\x", 2);
	sodium_bin2hex(seed + 2, sizeof(seed) - 2, head, sizeof(head));
	db_query(db, messages_sql, 5, values, cb, ctx);
}

static void start_read(struct hq_stream *s, uint64_t from_seq)
{
	s->is_reading = true;
	s->read_from = from_seq;
	relays.n_reads++;
	relays_read_down(relays.h->live, s, from_seq, on_down_rows, s);
}

void relays_send_down(struct hq_stream *s)
{
	uint64_t next = sync_out_next(&s->down);

	if (next != 0 && s->is_presented && !s->is_in_unsent) {
		STAILQ_INSERT_TAIL(&relays.unsent, s, in_unsent);
		s->is_in_unsent = true;
		relays.n_unsent++;
	}
	if (region_for(s, next, false) == NULL)
		return;
	if (relays.n_reads >= RELAY_READS_MAX)
		relays.is_read_due = true; /* when a read ends, it starts the next one */
	else
		start_read(s, next);
}

void relays_send_all_down(void)
{
	relays.is_read_due = false;
	for (uint32_t n = relays.n_unsent; n > 0 && relays.n_unsent > 0; n--) {
		struct hq_stream *s = STAILQ_FIRST(&relays.unsent);

		if (relays.n_reads >= RELAY_READS_MAX) { /* this stream keeps its turn */
			relays.is_read_due = true;
			return;
		}
		STAILQ_REMOVE_HEAD(&relays.unsent, in_unsent);
		s->is_in_unsent = false;
		relays.n_unsent--;
		relays_send_down(s);
	}
}
