#include "hq/io/down/down.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/money.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"
#include "hq/io/down/down.sql.h"

#define EXTRA_MAX (BOOK_OP_STATEMENTS - 2)
#define HEAD_ARENA_BYTES 1024

/* ---- rows ---- */

static void sign_head(const struct hqd *h, int32_t node, uint32_t incarnation,
		      const struct position *at, struct down_fresh *ret)
{
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;
	Trib__V1__SignedHead head = TRIB__V1__SIGNED_HEAD__INIT;
	_Alignas(16) uint8_t memory[HEAD_ARENA_BYTES];
	uint8_t payload[256];
	Trib__V1__Signed *s;
	struct arena a;
	int r;

	stream.direction = TRIB__V1__DIRECTION__DOWN;
	stream.node = node;
	stream.incarnation = incarnation;
	head.chain = (ProtobufCBinaryData){ sizeof(h->chain), (uint8_t *)(uintptr_t)h->chain };
	head.stream = &stream;
	head.seq = at->seq;
	head.head = (ProtobufCBinaryData){ HEAD_BYTES, (uint8_t *)(uintptr_t)at->head };
	assert(trib__v1__signed_head__get_packed_size(&head) <= sizeof(payload));
	arena_init(&a, memory, sizeof(memory));
	r = sign_payload(&a, SIGN_DOMAIN_HEAD, payload, trib__v1__signed_head__pack(&head, payload),
			 h->keys.sign_secret, &s);
	assert(r == 0 && trib__v1__signed__get_packed_size(s) <= sizeof(ret->signed_head));
	(void)r;
	ret->signed_len = trib__v1__signed__pack(s, ret->signed_head);
}

/* A part of a rule set is the end of its message. The database has it already, so the row only names
 * it. */
static void add_bytes(struct down_rows *r, const Trib__V1__DownMessage *m,
		      const struct down_fresh *x)
{
	size_t len = m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RULE_PART ? m->rule_part.len : 0;
	uint8_t hash[RULE_HASH_BYTES] = { 0 };

	if (len > 0) {
		assert(memcmp(x->bytes + x->len - len, m->rule_part.data, len) == 0);
		rule_hash(m->rule_part.data, len, hash);
	}
	sqltext_item_bytes(&r->bytes, x->bytes, x->len - len);
	sqltext_item_bytes(&r->part, hash, len > 0 ? sizeof(hash) : 0);
}

/* Chain and sign x, which has the bytes of m. */
static void add_row(const struct hqd *h, struct down_rows *r, struct position *at,
		    const Trib__V1__DownMessage *m, struct down_fresh *x)
{
	memcpy(x->prev_head, at->head, HEAD_BYTES);
	at->seq++;
	chain_next(at->head, x->bytes, x->len, at->head);
	sign_head(h, m->node, m->incarnation, at, x);
	sqltext_item_int(&r->store, m->node);
	sqltext_item_int(&r->incarnation, m->incarnation);
	sqltext_item_int(&r->seq, (int64_t)at->seq);
	add_bytes(r, m, x);
	sqltext_item_bytes(&r->head, at->head, HEAD_BYTES);
	sqltext_item_bytes(&r->signed_head, x->signed_head, x->signed_len);
	sqltext_item_int(&r->is_time_verified, !m->has_is_time_verified || m->is_time_verified);
}

int down_rows_add(const struct hqd *h, struct down_rows *r, int32_t node, uint32_t incarnation,
		  struct position *at, Trib__V1__DownMessage *m, struct down_fresh *ret_item)
{
	struct down_fresh x = { .seq = at->seq + 1 };

	m->node = node;
	m->incarnation = incarnation;
	m->seq = at->seq + 1;
	m->wall_ms = hq_wall_ms();
	m->has_is_time_verified = 1;
	m->is_time_verified = streams_is_time_verified(h);
	x.len = trib__v1__down_message__get_packed_size(m);
	x.is_urgent = m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT ||
		      m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECALL ||
		      m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT ||
		      m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL;
	if (x.len > ENTRY_MAX_BYTES)
		return ERR_FULL;
	x.bytes = xmalloc(x.len);
	trib__v1__down_message__pack(m, x.bytes);
	add_row(h, r, at, m, &x);
	if (ret_item != NULL)
		*ret_item = x;
	else
		free(x.bytes);
	return 0;
}

void down_rows_statement(struct down_rows *r, struct book_statement *ret)
{
	struct sqltext *arrays[] = { &r->store, &r->incarnation, &r->seq,  &r->bytes,
				     &r->head,  &r->signed_head, &r->part, &r->is_time_verified };

	*ret = (struct book_statement){
		.sql = append_messages_sql,
		.n_params = 8,
		.want_rows = -1,
	};
	for (int i = 0; i < ret->n_params; i++) {
		sqltext_array_end(arrays[i]);
		ret->values[i] = arrays[i]->data;
	}
}

void down_rows_finish(struct down_rows *r)
{
	sqltext_finish(&r->store);
	sqltext_finish(&r->incarnation);
	sqltext_finish(&r->seq);
	sqltext_finish(&r->bytes);
	sqltext_finish(&r->head);
	sqltext_finish(&r->signed_head);
	sqltext_finish(&r->part);
	sqltext_finish(&r->is_time_verified);
}

Trib__V1__DownMessage *down_message_copy(const Trib__V1__DownMessage *m)
{
	size_t len = trib__v1__down_message__get_packed_size(m);
	uint8_t *bytes = xmalloc(len + 1);
	Trib__V1__DownMessage *copy;

	trib__v1__down_message__pack(m, bytes);
	copy = xcheck(trib__v1__down_message__unpack(NULL, len, bytes));
	free(bytes);
	return copy;
}

/* ---- the op ---- */

struct moved {
	struct hq_stream *stream;
	uint64_t from_seq;
	struct position to;
	bool is_ended;
	struct down_fresh first; /* the first message that was added */
};

struct extra {
	struct book_statement statement;
	char *values[BOOK_OP_PARAMS]; /* owned */
};

struct down_op {
	struct book_op op;
	struct hqd *h;
	int (*fill)(void *ctx, struct down_op *op);
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;

	bool is_recovering; /* it decides nothing new */
	struct down_rows rows;
	struct sqltext store, incarnation, from, to, head; /* of the UPDATE */
	struct moved *moved; /* owned */
	size_t n_moved, cap_moved;
	struct position hq_end; /* of HQ's journal after the op; seq 0: the op adds no entry */
	int n_extra;
	struct extra extra[EXTRA_MAX];
};

static void forget(struct down_op *op)
{
	down_rows_finish(&op->rows);
	sqltext_finish(&op->store);
	sqltext_finish(&op->incarnation);
	sqltext_finish(&op->from);
	sqltext_finish(&op->to);
	sqltext_finish(&op->head);
	for (size_t i = 0; i < op->n_moved; i++)
		free(op->moved[i].first.bytes);
	free(op->moved);
	op->moved = NULL;
	op->n_moved = op->cap_moved = 0;
	for (int i = 0; i < op->n_extra; i++) {
		for (int k = 0; k < BOOK_OP_PARAMS; k++)
			free(op->extra[i].values[k]);
	}
	op->hq_end.seq = 0;
	op->n_extra = 0;
	op->op.n_statements = 0;
}

static struct moved *moved_at(struct down_op *op, struct hq_stream *s)
{
	if (s->moved_index < op->n_moved && op->moved[s->moved_index].stream == s)
		return &op->moved[s->moved_index];
	if (op->n_moved == op->cap_moved) {
		op->cap_moved = op->cap_moved == 0 ? 16 : 2 * op->cap_moved;
		op->moved = xreallocarray(op->moved, op->cap_moved, sizeof(*op->moved));
	}
	op->moved[op->n_moved] =
		(struct moved){ .stream = s, .from_seq = s->down_end.seq, .to = s->down_end };
	s->moved_index = op->n_moved++;
	return &op->moved[s->moved_index];
}

int down_op_add(struct down_op *op, struct hq_stream *s, Trib__V1__DownMessage *m)
{
	struct moved *at;

	if (!s->is_active)
		return 0;
	if (!streams_is_log_open(op->h, s))
		return ERR_AGAIN;
	at = moved_at(op, s);
	return down_rows_add(op->h, &op->rows, s->node, s->incarnation, &at->to, m,
			     at->first.bytes == NULL ? &at->first : NULL);
}

int down_op_recall(struct down_op *op, struct hq_stream *s, const uint8_t *account,
		   Trib__V1__Unit unit, int64_t lot, uint32_t ttl_ms)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Recall r = TRIB__V1__RECALL__INIT;

	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECALL;
	m.recall = &r;
	r.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)account };
	r.unit = unit;
	r.amount = AMOUNT_MAX;
	r.has_lot = lot != 0;
	r.lot = lot;
	r.has_ttl_ms = r.has_asked_ms = 1;
	r.ttl_ms = ttl_ms;
	r.asked_ms = hq_steady_ms();
	r.until_ms = hq_wall_ms() + ttl_ms;
	return down_op_add(op, s, &m);
}

int down_op_recall_receipt(struct down_op *op, struct hq_stream *s, Trib__V1__ReceiptName *name,
			   uint32_t ttl_ms)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__ReceiptRecall r = TRIB__V1__RECEIPT_RECALL__INIT;

	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL;
	m.receipt_recall = &r;
	r.receipt = name;
	r.has_ttl_ms = r.has_asked_ms = 1;
	r.ttl_ms = ttl_ms;
	r.asked_ms = hq_steady_ms();
	r.until_ms = hq_wall_ms() + ttl_ms;
	return down_op_add(op, s, &m);
}

int down_op_end_log(struct down_op *op, struct hq_stream *s)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Ended ended = TRIB__V1__ENDED__INIT;
	struct moved *at = moved_at(op, s);
	bool is_open = streams_is_log_open(op->h, s);

	at->is_ended = true;
	if (!is_open || op->is_recovering)
		down_op_numbers(op,
				"UPDATE trib.incarnation SET is_end_due = $3::int4 = 0"
				" WHERE store = $1::int4 AND incarnation = $2::int4",
				3, (const int64_t[]){ s->node, s->incarnation, is_open });
	if (!is_open)
		return 0;
	ended.has_seq = 1;
	ended.seq = ingest_stream_at(op->h->ingest, s->index)->booked.seq;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
	m.ended = &ended;
	return down_rows_add(op->h, &op->rows, s->node, s->incarnation, &at->to, &m, NULL);
}

void down_op_add_again(struct down_op *op, struct hq_stream *s, const Trib__V1__DownMessage *m,
		       ProtobufCBinaryData bytes)
{
	struct down_fresh x = { .bytes = bytes.data, .len = bytes.len };

	add_row(op->h, &op->rows, &moved_at(op, s)->to, m, &x);
}

void down_list_holders(const struct hqd *h, bool (*test)(const struct recovery *m, uint32_t stream),
		       bool wanted, struct sqltext *ret)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (test(h->recovery, i) == wanted)
			sqltext_item_int(ret, holder_of(h->streams[i]->node,
							h->streams[i]->incarnation));
	}
	sqltext_array_end(ret);
}

void down_list_closed(const struct hqd *h, struct sqltext *ret)
{
	const struct recovery *m = h->recovery;

	for (uint32_t i = m->first_closed; i != 0; i = m->incarnations[i - 1].next_closed) {
		const struct hq_stream *s = h->streams[i - 1];

		if (!recovery_is_log_open(m, s->index))
			sqltext_item_int(ret, holder_of(s->node, s->incarnation));
	}
	sqltext_array_end(ret);
}

void down_op_statement(struct down_op *op, const struct book_statement *s)
{
	struct extra *x;

	assert(op->n_extra < EXTRA_MAX && s->n_params <= BOOK_OP_PARAMS);
	x = &op->extra[op->n_extra++];
	*x = (struct extra){ .statement = *s };
	for (int i = 0; i < s->n_params; i++) {
		size_t len = (size_t)s->lengths[i];

		if (s->values[i] == NULL)
			continue;
		if (len == 0)
			len = strlen(s->values[i]) + 1;
		x->values[i] = xmalloc(len);
		memcpy(x->values[i], s->values[i], len);
		x->statement.values[i] = x->values[i];
	}
}

void down_op_set_hq_end(struct down_op *op, const struct position *end)
{
	assert(op->hq_end.seq == 0 && end->seq > 0);
	op->hq_end = *end;
}

void down_op_keep_plans(struct down_op *op)
{
	op->op.keeps_plans = true;
}

void down_op_sums(struct down_op *op, const struct ingest_group *g)
{
	op->op.sums = g;
}

void down_op_numbers(struct down_op *op, const char *sql, int n, const int64_t *numbers)
{
	struct book_statement s = { .sql = sql, .n_params = n, .want_rows = -1 };
	char texts[BOOK_OP_PARAMS][24];

	for (int i = 0; i < n; i++) {
		snprintf(texts[i], sizeof(texts[i]), "%lld", (long long)numbers[i]);
		s.values[i] = texts[i];
	}
	down_op_statement(op, &s);
}

/* Move the down logs' ends. If one is not where this op found it, somebody else has written, and
 * the whole op fails. */
static void add_update(struct down_op *op)
{
	struct sqltext *arrays[] = { &op->store, &op->incarnation, &op->from, &op->to, &op->head };
	struct book_statement *s = &op->op.statements[op->op.n_statements++];

	for (size_t i = 0; i < op->n_moved; i++) {
		const struct moved *m = &op->moved[i];

		sqltext_item_int(&op->store, m->stream->node);
		sqltext_item_int(&op->incarnation, m->stream->incarnation);
		sqltext_item_int(&op->from, (int64_t)m->from_seq);
		sqltext_item_int(&op->to, (int64_t)m->to.seq);
		sqltext_item_bytes(&op->head, m->to.head, HEAD_BYTES);
	}
	*s = (struct book_statement){
		.sql = move_ends_sql,
		.n_params = 5,
		.want_rows = (int)op->n_moved,
	};
	for (int i = 0; i < 5; i++) {
		sqltext_array_end(arrays[i]);
		s->values[i] = arrays[i]->data;
	}
}

static int on_prepare(struct book_op *base)
{
	struct down_op *op = base->ctx;
	int r;

	if (!op->is_recovering && !streams_may_decide(op->h))
		return ERR_AGAIN;
	forget(op);
	r = op->fill(op->ctx, op);
	if (r < 0)
		return r;
	for (int i = 0; i < op->n_extra; i++)
		base->statements[base->n_statements++] = op->extra[i].statement;
	if (op->n_moved > 0) {
		down_rows_statement(&op->rows, &base->statements[base->n_statements++]);
		add_update(op);
	}
	return 0;
}

static void on_done(struct book_op *base, int err, const char *message)
{
	struct down_op *op = base->ctx;
	struct log_value v;

	for (size_t i = 0; err == 0 && i < op->n_moved; i++) {
		struct moved *m = &op->moved[i];

		m->stream->down_end = m->to;
		if (m->is_ended)
			op->h->recovery->incarnations[m->stream->index].is_end_due = m->to.seq ==
										     m->from_seq;
		ingest_set_down(op->h->ingest, m->stream->index, m->to.seq);
	}
	/* This precedes done(), which may start an op or a group that continues the journal. */
	if (err == 0 && op->hq_end.seq > 0) {
		ingest_set_hq_journal(op->h->ingest, &op->hq_end);
		tier_review_on_own_entries();
	}
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "down_append_failed", "err=%d why=%s", err,
			  log_quote(&v, message));
	if (err == ERR_STATE && op->h->recovery->was_restored)
		op->h->up->on_relay_report(); /* a surplus may have refused it (MD18) */
	if (op->done != NULL)
		op->done(op->ctx, err, message);
	/* Send the messages only now: done() has passed on what they change in the books. */
	for (size_t i = 0; err == 0 && i < op->n_moved; i++)
		op->h->up->down_extended(op->h, op->moved[i].stream, &op->moved[i].first);
	forget(op);
	free(op);
}

enum op_kind {
	OP_PLAIN,
	OP_BACKGROUND,
	OP_RECOVERY
};

static void submit(struct hqd *h, enum op_kind kind, int (*fill)(void *ctx, struct down_op *op),
		   void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	struct down_op *op = xcalloc(1, sizeof(*op));

	op->h = h;
	op->is_recovering = kind == OP_RECOVERY;
	op->op.is_background = kind == OP_BACKGROUND;
	op->fill = fill;
	op->done = done;
	op->ctx = ctx;
	op->op.prepare = on_prepare;
	op->op.done = on_done;
	op->op.ctx = op;
	book_submit(h->book, &op->op);
}

void down_append(struct hqd *h, int (*fill)(void *ctx, struct down_op *op),
		 void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	submit(h, OP_PLAIN, fill, done, ctx);
}

void down_background(struct hqd *h, int (*fill)(void *ctx, struct down_op *op),
		     void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	submit(h, OP_BACKGROUND, fill, done, ctx);
}

void down_recovery(struct hqd *h, int (*fill)(void *ctx, struct down_op *op),
		   void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	submit(h, OP_RECOVERY, fill, done, ctx);
}
