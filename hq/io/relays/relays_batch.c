/* Verifies the batches of journals from relays, and gives them to ingest. Called by relays.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "hq/io/db/exception.h"
#include "hq/io/db/journal.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"
#include "hq/io/db/journal.sql.h"
#include "hq/io/relays/relays_batch.sql.h"

#define MAX_COMPARES 64

/* The heads of the batch that was judged last. */
static uint8_t judged_heads[SYNC_BATCH_MAX_ITEMS][HEAD_BYTES];

/* One allocation holds the batch, its items' table, their heads and all bytes. */
static struct ingest_batch *copy_batch(const Trib__V1__Batch *m, size_t skip)
{
	size_t n = m->n_items - skip, bytes = 0, head_len;
	struct ingest_batch *b;
	ProtobufCBinaryData *items;
	uint8_t(*heads)[HEAD_BYTES];
	uint8_t *p;

	for (size_t i = 0; i < n; i++)
		bytes += m->items[skip + i].len;
	head_len = trib__v1__signed__get_packed_size(m->head);
	b = xmalloc(sizeof(*b) + n * (sizeof(*items) + HEAD_BYTES) + bytes + head_len);
	items = (void *)(b + 1);
	heads = (uint8_t(*)[HEAD_BYTES])(items + n);
	memcpy(heads, judged_heads + skip, n * HEAD_BYTES);
	p = heads[n];
	for (size_t i = 0; i < n; i++) {
		const ProtobufCBinaryData *item = &m->items[skip + i];

		memcpy(p, item->data, item->len);
		items[i] = (ProtobufCBinaryData){ item->len, p };
		p += item->len;
	}
	trib__v1__signed__pack(m->head, p);
	*b = (struct ingest_batch){ .first_seq = m->first_seq + skip,
				    .n = n,
				    .items = items,
				    .heads = (const uint8_t(*)[HEAD_BYTES])heads,
				    .signed_head = { head_len, p } };
	return b;
}

static size_t item_bytes(const Trib__V1__Batch *m)
{
	size_t bytes = 0;

	for (size_t i = 0; i < m->n_items; i++)
		bytes += m->items[i].len;
	return bytes;
}

/* ---- windows ---- */

/* NULL: that connection has ended. */
static struct hq_region *relay_on(uint32_t connection)
{
	struct hq_region *r = relays.h->relays;

	while (r != NULL && r->connection != connection)
		r = r->next;
	return r;
}

static void credit(uint32_t connection, uint64_t bytes)
{
	struct hq_region *r = relay_on(connection);

	if (r == NULL)
		return;
	sync_window_credit(&r->in, r->in.granted + bytes);
	r->is_credit_due = true;
}

/* The batch's store is set apart. Its entries may wait for long, so they must not use up the window
 * that all stores of the region share. */
static void park(struct hqd *h, struct ingest_batch *b)
{
	struct hq_stream *s = h->streams[b->stream];

	if (b->link == 0)
		return;
	credit(b->link, b->bytes);
	b->link = 0; /* connections count from 1 */
	s->parked += b->bytes;
}

void relays_release(struct hqd *h, const struct ingest_batch *b)
{
	struct hq_stream *s = h->streams[b->stream];

	if (b->link != 0) {
		credit(b->link, b->bytes);
		return;
	}
	s->parked -= b->bytes;
	if (s->parked == 0 && s->is_pull_due) {
		s->is_pull_due = false;
		relays_due(s, HQ_DUE_PULL);
	}
}

static void park_stream(struct hqd *h, uint32_t stream)
{
	for (struct ingest_batch *b = ingest_stream_at(h->ingest, stream)->own.first; b != NULL;
	     b = b->next)
		park(h, b);
}

void relays_park_waiting(struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++)
		park_stream(h, i);
	relays_flush();
}

void relays_apart(struct hqd *h, uint32_t stream, bool is_stopped)
{
	struct hq_stream *s = h->streams[stream];
	char evidence[96];

	log_event(LOG_LEVEL_WARNING, "store_set_apart", "store=%s incarnation=%u stopped=%d",
		  s->code, s->incarnation, is_stopped);
	park_stream(h, stream);
	relays_flush();
	if (!is_stopped)
		return;
	snprintf(evidence, sizeof(evidence), "{\"incarnation\":%u,\"seq\":%llu}", s->incarnation,
		 (unsigned long long)s->up.durable.seq + 1);
	exception_open(h, "booking_stopped", s->node, evidence);
}

/* We keep nothing of this batch, so the relay may send as many bytes again. */
static void give_back(struct hq_region *r, const Trib__V1__Batch *m)
{
	sync_window_credit(&r->in, r->in.granted + item_bytes(m));
	r->is_credit_due = true;
	relays_flush();
}

/* The batch's signed head; NULL if the store has not signed it, or it is of another stream. */
static const Trib__V1__SignedHead *verified_head(struct hqd *h, const struct hq_stream *s,
						 const Trib__V1__Batch *m)
{
	const Trib__V1__SignedHead *head;

	if (verify_signed(m->head, SIGN_DOMAIN_HEAD, s->sign_key) < 0 ||
	    payload_unpack_head(&relays.reader.arena, m->head->payload.data, m->head->payload.len,
				&head) < 0)
		return NULL;
	if (memcmp(head->chain.data, h->chain, sizeof(h->chain)) != 0 ||
	    head->stream->direction != TRIB__V1__DIRECTION__UP || head->stream->node != s->node ||
	    head->stream->incarnation != s->incarnation)
		return NULL;
	return head;
}

static void open_exception(struct hqd *h, const struct hq_region *r, const char *kind,
			   const struct hq_stream *s, const Trib__V1__Batch *m)
{
	char evidence[256];

	snprintf(evidence, sizeof(evidence),
		 "{\"incarnation\":%u,\"first_seq\":%llu,\"items\":%zu,\"region\":%d}",
		 s->incarnation, (unsigned long long)m->first_seq, m->n_items, r->region);
	log_event(LOG_LEVEL_CRITICAL, kind, "store=%s incarnation=%u first_seq=%llu region=%d",
		  s->code, s->incarnation, (unsigned long long)m->first_seq, r->region);
	exception_open(h, kind, s->node, evidence);
}

/* Marks a stream as forked, and keeps the evidence. It runs on the writing connection, which also
 * writes the stream's row otherwise. */
struct fork_op {
	struct book_op op;
	struct hq_stream *s;
	struct sqltext store, incarnation, first_seq, region, batch;
};

static void on_fork_kept(struct book_op *op, int err, const char *message)
{
	struct fork_op *f = op->ctx;
	struct log_value v;

	if (err == ERR_IO) { /* it may have been committed; then it changes nothing now */
		book_submit(relays.h->book, op);
		return;
	}
	if (err == 0) /* the state may have been read anew meanwhile */
		f->s->up.is_forked = true;
	else
		log_event(LOG_LEVEL_ERROR, "evidence_not_written", "message=%s",
			  log_quote(&v, message));
	sqltext_finish(&f->store);
	sqltext_finish(&f->incarnation);
	sqltext_finish(&f->first_seq);
	sqltext_finish(&f->region);
	sqltext_finish(&f->batch);
	free(f);
}

/* The store has signed two different histories. Keep this batch, of the one that we do not book, as
 * evidence. Mark the stream as forked, so that we take nothing more of it, even after a restart. */
static void keep_fork(struct hqd *h, const struct hq_region *r, struct hq_stream *s,
		      const Trib__V1__Batch *m)
{
	size_t len = trib__v1__batch__get_packed_size(m);
	struct fork_op *f = xcalloc(1, sizeof(*f));
	uint8_t *bytes = xmalloc(len);

	trib__v1__batch__pack(m, bytes);
	sqltext_add_hex(&f->batch, bytes, len);
	free(bytes);
	sqltext_addf(&f->store, "%d", s->node);
	sqltext_addf(&f->incarnation, "%u", s->incarnation);
	sqltext_addf(&f->first_seq, "%llu", (unsigned long long)m->first_seq);
	sqltext_addf(&f->region, "%d", r->region);
	f->s = s;
	f->op = (struct book_op){
		.done = on_fork_kept,
		.ctx = f,
		.n_statements = 1,
		.statements = { {
			.sql = keep_fork_sql,
			.n_params = 5,
			.values = { f->store.data, f->incarnation.data, f->first_seq.data,
				    f->region.data, f->batch.data },
			.want_rows = -1,
		} },
	};
	book_submit(h->book, &f->op);
}

static void act(struct hqd *h, struct hq_region *r, struct hq_stream *s, const Trib__V1__Batch *m,
		const struct sync_judged *j)
{
	struct ingest_batch *b;

	switch (j->verdict) {
	case SYNC_PERSIST:
		b = copy_batch(m, j->skip);
		b->stream = s->index;
		b->bytes = item_bytes(m);
		b->link = r->connection;
		if (ingest_stream_at(h->ingest, s->index)->is_apart) {
			park(h, b);
			relays_flush();
		}
		ingest_push(h->ingest, b);
		book_kick(h->book);
		return;
	case SYNC_DUPLICATE:
		relays_due(s, HQ_DUE_ACK);
		break;
	case SYNC_GAP:
		relays_due(s, HQ_DUE_PULL);
		break;
	case SYNC_FORK:
		open_exception(h, r, "fork", s, m);
		keep_fork(h, r, s, m);
		relays_refuse(r, s, "fork", NULL);
		break;
	case SYNC_TAMPERED:
		open_exception(h, r, "tampered", s, m);
		relays_refuse(r, s, "tampered", NULL);
		break;
	case SYNC_STOPPED:
		relays_refuse(r, s, "fork", NULL);
		break;
	case SYNC_COMPARE:
		break;
	}
	give_back(r, m);
}

/* The relay has sent a part of the journal that we have already. To see if it is the same, we must
 * read our own head from the database; we keep the message until then. */
struct compare {
	struct hq_stream *s;
	uint32_t connection;
	uint8_t *data;
	size_t len;
};

static void on_compared(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct compare *c = ctx;
	struct hqd *h = relays.h;
	struct hq_region *r = relay_on(c->connection);
	const Trib__V1__Envelope *e;
	uint8_t seed[HEAD_BYTES], own[HEAD_BYTES];
	bool has_own = false;
	struct log_value v;

	relays.n_compares--;
	if (err < 0) /* then it counts as the same: what is booked stays as it is */
		log_event(LOG_LEVEL_WARNING, "batch_not_compared", "store=%s why=%s", c->s->code,
			  log_quote(&v, message));
	if (err == 0 && streams_seed(h, c->s->node, c->s->incarnation, seed) == 0)
		has_own = journal_head(rows, seed, own) == 0;
	if (r != NULL && r->is_up && envelope_unpack(&relays.reader, c->data, c->len, &e) == 0) {
		const Trib__V1__Batch *m = e->batch;
		const Trib__V1__SignedHead *head = verified_head(h, c->s, m);

		if (head != NULL) {
			struct sync_batch b = { m->first_seq, m->prev_head.data, m->n_items,
						m->items,     head->seq,         head->head.data,
						NULL };
			struct sync_judged j = { 0 };

			j.verdict = sync_in_compared(&c->s->up, &b, has_own ? own : NULL);
			act(h, r, c->s, m, &j);
		} else {
			give_back(r, m);
		}
	}
	free(c->data);
	free(c);
}

static void start_compare(struct hqd *h, struct hq_region *r, struct hq_stream *s, uint64_t seq,
			  const uint8_t *data, size_t len)
{
	char store[16], incarnation[16], text[24];
	const char *values[3] = { store, incarnation, text };
	struct compare *c = xmalloc(sizeof(*c));

	c->data = xmalloc(len);
	memcpy(c->data, data, len);
	c->len = len;
	c->s = s;
	c->connection = r->connection;
	relays.n_compares++;
	snprintf(store, sizeof(store), "%d", s->node);
	snprintf(incarnation, sizeof(incarnation), "%u", s->incarnation);
	snprintf(text, sizeof(text), "%llu", (unsigned long long)seq);
	db_query(h->db, journal_head_sql, 3, values, on_compared, c);
}

void relays_on_batch(struct hqd *h, struct hq_region *r, const Trib__V1__Batch *m,
		     const uint8_t *data, size_t len)
{
	const Trib__V1__SignedHead *head;
	struct sync_judged j;
	struct hq_stream *s;

	r->in.used += item_bytes(m);
	r->is_credit_due = true; /* it also reports to the relay what has arrived */
	relays_flush_soon();
	if (r->in.used > r->in.granted + SYNC_BATCH_MAX_BYTES) { /* L4 */
		relays_refuse(r, NULL, "window", "more was sent than granted");
		r->is_up = false;
		return;
	}
	s = m->stream->direction == TRIB__V1__DIRECTION__UP ?
		    streams_find(h, m->stream->node, m->stream->incarnation) :
		    NULL;
	if (s == NULL) {
		relays_refuse(r, NULL, "not_listed", "batch");
		give_back(r, m);
		return;
	}
	relays_former_sent(s, r, m->first_seq + m->n_items - 1);
	if (s->parked > PARKED_MAX_BYTES) {
		s->is_pull_due = true;
		give_back(r, m);
		return;
	}
	head = verified_head(h, s, m);
	if (head == NULL) {
		open_exception(h, r, "bad_signature", s, m);
		relays_refuse(r, s, "signature", "batch");
		give_back(r, m);
		return;
	}
	struct sync_batch b = { m->first_seq, m->prev_head.data, m->n_items,  m->items,
				head->seq,    head->head.data,   judged_heads };

	sync_in_batch(&s->up, &b, &j);
	if (j.verdict == SYNC_COMPARE && relays.n_compares < MAX_COMPARES) {
		start_compare(h, r, s, j.compare_seq, data, len);
		return;
	}
	if (j.verdict == SYNC_COMPARE)
		j.verdict = SYNC_DUPLICATE;
	act(h, r, s, m, &j);
}
