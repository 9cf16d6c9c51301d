/* Fences an incarnation, and closes a store: see incarnations.h. Called by hq/api. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"

struct fencing {
	struct hqd *h;
	struct fence f;
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;
};

static bool must_fence(const struct hqd *h, const struct fence *f)
{
	return f->incarnation->is_active ||
	       (f->is_revoked &&
		ingest_stream_at(h->ingest, f->incarnation->index)->state == INCARNATION_ENDING);
}

#define NOTES_PER_REGION 32u

void incarnations_add_fenced(const struct fence *f, struct own_entries *own)
{
	Trib__V1__Fenced body = TRIB__V1__FENCED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	body.node = f->incarnation->node;
	body.incarnation = f->incarnation->incarnation;
	body.seq = ingest_stream_at(own->h->ingest, f->incarnation->index)->booked.seq;
	body.reason = (char *)(uintptr_t)f->reason;
	body.has_is_revoked = body.is_revoked = f->is_revoked;
	e.body_case = TRIB__V1__ENTRY__BODY_FENCED;
	e.fenced = &body;
	own_entries_add(own, &e);
}

static int add_fence(const struct fence *f, struct own_entries *own, struct down_op *op)
{
	const int64_t at[] = {
		f->incarnation->node, f->incarnation->incarnation,
		(int64_t)ingest_stream_at(own->h->ingest, f->incarnation->index)->booked.seq,
		f->is_repaired
	};

	incarnations_add_fenced(f, own);
	if (f->incarnation->is_active)
		down_op_numbers(op, "SELECT trib.fence($1::int4, $2::int4, $3::int8, $4::bool)", 4,
				at);
	if (!f->is_revoked)
		return down_op_end_log(op, f->incarnation);
	down_op_numbers(op, "SELECT trib.revoke($1::int4, $2::int4)", 2, at);
	return 0;
}

/* The other hosts keep a note of the fence, so that it survives a restore of HQ and relays together.
 * In a large region only NOTES_PER_REGION of them do. Otherwise the notes of a chain would grow with the
 * square of its stores. */
static int add_notes(const struct hqd *h, const struct fence *f, struct down_op *op)
{
	struct position booked = ingest_stream_at(h->ingest, f->incarnation->index)->booked;
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__FenceNote note = TRIB__V1__FENCE_NOTE__INIT;
	int r = 0;

	note.certificate = (ProtobufCBinaryData){ f->incarnation->certificate_len,
						  f->incarnation->certificate };
	note.seq = booked.seq;
	note.head = (ProtobufCBinaryData){ HEAD_BYTES, booked.head };
	note.has_is_revoked = note.is_revoked = f->is_revoked;
	note.has_successor_store = f->successor_store != NULL;
	note.successor_store = f->successor_store != NULL ? f->successor_store->node : 0;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_FENCE_NOTE;
	m.fence_note = &note;
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		struct hq_stream *s = streams_of_region(h, h->regions[i].region);

		for (unsigned n = 0; s != NULL && n < NOTES_PER_REGION && r == 0;
		     s = s->next_of_region) {
			if (s == f->incarnation || !s->is_active || !streams_is_log_open(h, s))
				continue;
			r = down_op_add(op, s, &m);
			n++;
		}
	}
	return r;
}

void incarnations_add_close(const struct fence *f, struct own_entries *own, struct down_op *op)
{
	Trib__V1__StoreClosed body = TRIB__V1__STORE_CLOSED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	body.node = f->incarnation->node;
	body.successor_store = f->successor_store->node;
	body.reason = (char *)(uintptr_t)f->reason;
	e.body_case = TRIB__V1__ENTRY__BODY_STORE_CLOSED;
	e.store_closed = &body;
	own_entries_add(own, &e);
	down_op_numbers(op, "SELECT trib.close_store($1::int4, $2::int4)", 2,
			(const int64_t[]){ body.node, body.successor_store });
}

static void add_promise(const struct fence *f, struct down_op *op)
{
	struct sqltext node = { 0 }, key = { 0 }, before = { 0 };

	sqltext_addf(&node, "%d", f->incarnation->node);
	if (f->successor != NULL)
		sqltext_add_hex(&key, f->successor, sizeof(f->incarnation->sign_key));
	if (f->is_unattended && !f->incarnation->is_active)
		sqltext_add_hex(&before, f->incarnation->sign_key,
				sizeof(f->incarnation->sign_key));
	down_op_statement(
		op,
		&(struct book_statement){
			.sql = "UPDATE trib.store SET successor = $2::bytea WHERE store = $1::int4"
			       " AND ($3::bytea IS NULL OR successor = $3::bytea)",
			.n_params = 3,
			.values = { node.data, key.data, before.data },
			.want_rows = 1 });
	sqltext_finish(&node);
	sqltext_finish(&key);
	sqltext_finish(&before);
}

static int fill(void *ctx, struct down_op *op)
{
	struct fencing *x = ctx;
	const struct fence *f = &x->f;
	struct own_entries own;
	int r = 0;

	if ((x->h->by_node[f->incarnation->node] != f->incarnation && !f->is_revoked) ||
	    (f->successor_store != NULL && !f->successor_store->is_active))
		return ERR_STATE;
	if (!f->incarnation->is_active &&
	    ingest_stream_at(x->h->ingest, f->incarnation->index)->state == INCARNATION_ACTIVE)
		return ERR_AGAIN; /* a fence that was lost is being booked again */
	if (x->h->by_node[f->incarnation->node] ==
	    f->incarnation) /* revoking an earlier one breaks no promise */
		add_promise(f, op);
	if (f->was_stored)
		down_op_numbers(op, "SELECT trib.end_stored_revocation($1::int4, $2::int4)", 2,
				(const int64_t[]){ f->incarnation->node,
						   f->incarnation->incarnation });
	own_entries_init(&own, x->h);
	if (must_fence(x->h, f))
		r = add_fence(f, &own, op);
	if (f->successor_store != NULL)
		incarnations_add_close(f, &own, op);
	if (r == 0 && own.n_entries > 0)
		r = add_notes(x->h, f, op);
	own_entries_state(&own, op);
	own_entries_finish(&own);
	return r;
}

static void on_done(void *ctx, int err, const char *message)
{
	struct fencing *x = ctx;
	struct hq_stream *s = x->f.incarnation;
	struct hqd *h = x->h;

	if (err == 0 && must_fence(h, &x->f)) {
		h->roster_version += (unsigned)s->is_active + x->f.is_revoked;
		s->is_active = false;
		ingest_set_incarnation_state(h->ingest, s->index,
					     x->f.is_revoked ? INCARNATION_REVOKED :
							       INCARNATION_ENDING);
		relays_roster_changed(h, s->region);
		log_event(LOG_LEVEL_NOTICE,
			  x->f.is_revoked ? "incarnation_revoked" : "incarnation_fenced",
			  "store=%s incarnation=%u", s->code, s->incarnation);
	}
	if (err == 0) {
		facts_send_due(h);
		incarnations_release_due(h); /* points debt may have waited for a successor store */
	}
	x->done(x->ctx, err, message);
	free(x);
}

void incarnations_fence(struct hqd *h, const struct fence *f,
			void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	struct fencing *x = xmalloc(sizeof(*x));

	*x = (struct fencing){ .h = h, .f = *f, .done = done, .ctx = ctx };
	down_append(h, fill, on_done, x);
}
