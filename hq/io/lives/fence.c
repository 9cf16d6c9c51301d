/* Fences a life, and closes a store: see lives.h. Called by hq/io/api. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/log.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/lives/lives.h"
#include "hq/io/relays/relays.h"

struct fencing {
	struct hqd *h;
	struct fence f;
	struct position hq_end;
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;
};

static bool must_fence(const struct hqd *h, const struct fence *f)
{
	return f->life->is_active ||
	       (f->is_revoked && ingest_stream_at(h->ingest, f->life->index)->life == LIFE_ENDING);
}

static int add_fence(const struct fence *f, struct own_entries *own, struct down_op *op)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Ended ended = TRIB__V1__ENDED__INIT;
	Trib__V1__Fenced body = TRIB__V1__FENCED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	body.node = f->life->node;
	body.incarnation = f->life->incarnation;
	body.seq = ingest_stream_at(own->h->ingest, f->life->index)->booked.seq;
	body.reason = (char *)(uintptr_t)f->reason;
	body.has_is_revoked = body.is_revoked = f->is_revoked;
	e.body_case = TRIB__V1__ENTRY__BODY_FENCED;
	e.fenced = &body;
	own_entries_add(own, &e);
	if (f->life->is_active)
		down_op_numbers(op, "SELECT trib.fence($1::int4, $2::int4, $3::int8)", 3,
				(const int64_t[]){ body.node, body.incarnation,
						   (int64_t)body.seq });
	if (f->is_revoked) {
		down_op_numbers(op, "SELECT trib.revoke($1::int4, $2::int4)", 2,
				(const int64_t[]){ body.node, body.incarnation });
		return 0;
	}
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
	m.ended = &ended;
	return down_op_add(op, f->life, &m);
}

static void add_close(const struct fence *f, struct own_entries *own, struct down_op *op)
{
	Trib__V1__StoreClosed body = TRIB__V1__STORE_CLOSED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	body.node = f->life->node;
	body.heir = f->heir->node;
	body.reason = (char *)(uintptr_t)f->reason;
	e.body_case = TRIB__V1__ENTRY__BODY_STORE_CLOSED;
	e.store_closed = &body;
	own_entries_add(own, &e);
	down_op_numbers(op, "SELECT trib.close_store($1::int4, $2::int4)", 2,
			(const int64_t[]){ body.node, body.heir });
}

static void add_promise(const struct fence *f, struct down_op *op)
{
	struct sqltext node = { 0 }, key = { 0 }, before = { 0 };

	sqltext_addf(&node, "%d", f->life->node);
	if (f->successor != NULL)
		sqltext_add_hex(&key, f->successor, sizeof(f->life->sign_key));
	if (f->is_unattended && !f->life->is_active)
		sqltext_add_hex(&before, f->life->sign_key, sizeof(f->life->sign_key));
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

	if ((x->h->by_node[f->life->node] != f->life && !f->is_revoked) ||
	    (f->heir != NULL && !f->heir->is_active))
		return ERR_STATE;
	add_promise(f, op);
	own_entries_init(&own, x->h);
	if (must_fence(x->h, f))
		r = add_fence(f, &own, op);
	if (f->heir != NULL)
		add_close(f, &own, op);
	x->hq_end = own.at;
	own_entries_state(&own, op);
	own_entries_finish(&own);
	return r;
}

static void on_done(void *ctx, int err, const char *message)
{
	struct fencing *x = ctx;
	struct hq_stream *s = x->f.life;
	struct hqd *h = x->h;

	if (err == 0 && must_fence(h, &x->f)) {
		h->roster_version += (unsigned)s->is_active + x->f.is_revoked;
		s->is_active = false;
		ingest_set_life(h->ingest, s->index, x->f.is_revoked ? LIFE_REVOKED : LIFE_ENDING);
		relays_roster_changed(h, s->region);
		log_event(LOG_LEVEL_NOTICE, x->f.is_revoked ? "life_revoked" : "life_fenced",
			  "store=%s incarnation=%u", s->code, s->incarnation);
	}
	if (err == 0) {
		ingest_set_hq_journal(h->ingest, &x->hq_end);
		facts_send_due(h);
		lives_release_due(h); /* points debt may have waited for an heir */
	}
	x->done(x->ctx, err, message);
	free(x);
}

void lives_fence(struct hqd *h, const struct fence *f,
		 void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	struct fencing *x = malloc(sizeof(*x));

	if (x == NULL)
		abort();
	*x = (struct fencing){ .h = h, .f = *f, .done = done, .ctx = ctx };
	down_append(h, fill, on_done, x);
}
