/* Writes grants and recalls into down logs, and what they change in the books. Called by wants_do.c
 * and wants_receipt_io.c. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/wants/wants_rows.h"

/* All messages that wait are written in one transaction, with what they change in the books. If it
 * is refused, each of them gets a transaction of its own, to find the one at fault:
 *
 *   writes ──fill──> writing ──committed──> under way in ingest ──> event for the core
 *     ^                 │
 *     └── refused, and it was not alone */

_Static_assert(WANTS_MAX_UNCOVERED <= INGEST_MAX_COVERED, "one entry may cover them all");

#define WRITES_AT_ONCE 200
#define PATIENCE_MS 5000 /* no till waits that long */
#define AGAIN_S 0.05

static void start_in(double seconds)
{
	struct hq_wants *w = &hq_wants;

	if (w->writes == NULL || w->is_writing || ev_is_active(&w->write))
		return;
	ev_timer_set(&w->write, seconds, 0.);
	ev_timer_start(w->h->loop, &w->write);
}

void hq_wants_write(const struct wants_write *from, const Trib__V1__DownMessage *m)
{
	struct wants_write *x = xmalloc(sizeof(*x));

	*x = *from;
	x->next = NULL;
	x->message = down_message_copy(m);
	x->queued_ms = hq_mono_ms();
	*hq_wants.writes_tail = x;
	hq_wants.writes_tail = &x->next;
	start_in(0.);
}

static void write_free(struct wants_write *x)
{
	trib__v1__down_message__free_unpacked(x->message, NULL);
	free(x);
}

/* ---- the transaction ---- */

static size_t n_slices(const struct wants_write *x)
{
	return x->kind == WANTS_DO_GRANT ? x->message->grant->n_slices : 0;
}

/* Move the next write that is due to the end of those under way. */
static struct wants_write *take(struct hq_wants *w, struct wants_write ***tail)
{
	struct wants_write *x = w->writes;

	w->writes = x->next;
	if (w->writes == NULL)
		w->writes_tail = &w->writes;
	x->next = NULL;
	**tail = x;
	*tail = &x->next;
	return x;
}

/* True if what x grants still fits: one entry of the store may take in all that is under way to it,
 * and must fit into a group of ingest. */
static bool has_room(const struct hq_wants *w, const struct wants_rows *t,
		     const struct wants_write *x)
{
	size_t n = ingest_n_transits(w->h->ingest, x->stream->index) + n_slices(x);

	for (const struct wants_write *y = w->writing; y != x; y = y->next)
		n += y->stream == x->stream && y->err == 0 ? n_slices(y) : 0;
	return n_slices(x) == 0 || (n <= WANTS_MAX_UNCOVERED &&
				    t->n_slices + n_slices(x) <= ingest_transit_room(w->h->ingest));
}

static void add_away(struct sqltext *columns, const struct wants_write *x, int64_t lot, int64_t fen)
{
	sqltext_item_int(&columns[0], holder_of(x->stream->node, x->stream->incarnation));
	sqltext_item_uuid(&columns[1], x->account);
	sqltext_item_int(&columns[2], lot);
	sqltext_item_int(&columns[3], fen);
}

/* Call a function with these arrays, unless they are empty. Takes the arrays. */
static void add_call(struct down_op *op, const char *sql, struct sqltext *columns, int n)
{
	struct book_statement s = { .sql = sql, .n_params = n, .want_rows = 1 };

	if (columns[0].data == NULL)
		return;
	for (int i = 0; i < s.n_params; i++) {
		sqltext_array_end(&columns[i]);
		s.values[i] = columns[i].data;
	}
	down_op_statement(op, &s);
	for (int i = 0; i < s.n_params; i++)
		sqltext_finish(&columns[i]);
}

/* Count the grants against their stores' quotas (W7). */
static void count_away(const struct wants_write *x, struct down_op *op)
{
	struct sqltext columns[4] = { 0 };

	for (; x != NULL; x = x->next) {
		if (x->err != 0)
			continue;
		if (x->kind == WANTS_DO_GRANT_RECEIPT && x->receipt_node != x->stream->node)
			add_away(columns, x, 0, 0);
		for (size_t i = 0; i < n_slices(x); i++) {
			const Trib__V1__SliceEffect *f = x->message->grant->slices[i];

			if (f->unit == TRIB__V1__UNIT__UNIT_VALUE ||
			    f->unit == TRIB__V1__UNIT__UNIT_POINTS)
				add_away(columns, x, f->lot, f->principal + f->bonus);
		}
	}
	add_call(op, "SELECT trib.count_away($1, $2, $3, $4)", columns, 4);
}

/* SF3 Count the grants against their queued orders. Two wants of one order may both have passed the check
 * of the PIN, so the statement can refuse the transaction. */
static void count_queued(const struct wants_write *x, struct down_op *op)
{
	struct sqltext columns[3] = { 0 };

	for (; x != NULL; x = x->next) {
		if (x->err != 0 || x->queued_order[0] == '\0')
			continue;
		for (size_t i = 0; i < n_slices(x); i++) {
			const Trib__V1__SliceEffect *f = x->message->grant->slices[i];

			sqltext_item_int(&columns[0], x->stream->node);
			sqltext_item_bytes(&columns[1], x->queued_order, strlen(x->queued_order));
			sqltext_item_int(&columns[2], f->principal + f->bonus);
		}
	}
	add_call(op, "SELECT trib.count_queued_grants($1, $2, $3)", columns, 3);
}

/* MC3 The same for the grants that member codes allow. */
static void count_codes(const struct wants_write *x, struct down_op *op)
{
	struct sqltext columns[3] = { 0 };

	for (; x != NULL; x = x->next) {
		int64_t fen = 0;

		if (x->err != 0 || x->code_made_s == 0)
			continue;
		for (size_t i = 0; i < n_slices(x); i++) {
			const Trib__V1__SliceEffect *f = x->message->grant->slices[i];

			if (f->unit == TRIB__V1__UNIT__UNIT_VALUE)
				fen += f->principal + f->bonus;
		}
		sqltext_item_uuid(&columns[0], x->account);
		sqltext_item_int(&columns[1], x->code_made_s);
		sqltext_item_int(&columns[2], fen);
	}
	add_call(op, "SELECT trib.count_code_grants($1, $2, $3)", columns, 3);
}

/* Runs when the op's turn has come, so the transaction has all that was queued until then. */
static int fill(void *ctx, struct down_op *op)
{
	struct hq_wants *w = ctx;
	struct wants_write **tail = &w->writing;
	size_t max = w->n_alone > 0 ? 1 : WRITES_AT_ONCE;
	struct wants_rows t;

	down_op_keep_plans(op);
	wants_rows_init(&t, w->h);
	for (size_t n = 0; w->writes != NULL && n < max; n++) {
		struct wants_write *x = take(w, &tail);

		if (hq_mono_ms() - x->queued_ms > PATIENCE_MS)
			x->err = ERR_AGAIN;
		else if (!x->stream->is_active)
			x->err = ERR_STATE;
		else if (!has_room(w, &t, x))
			x->err = ERR_FULL;
		else
			x->err = down_op_add(op, x->stream, x->message);
		if (x->err == 0)
			wants_rows_add(&t, x);
	}
	w->n_alone -= w->n_alone > 0;
	wants_rows_state(&t, op);
	wants_rows_finish(&t);
	count_away(w->writing, op);
	count_queued(w->writing, op);
	count_codes(w->writing, op);
	return 0;
}

/* ---- what came of it ---- */

/* `why` is the error of the transaction, or NULL. */
static void notify(const struct wants_write *x, const char *why)
{
	struct wants_event ev = { .kind = WANTS_STORED, .want = x->want };

	if (x->kind == WANTS_DO_RECALL && x->err == 0)
		return; /* the store's answer follows */
	if (x->kind == WANTS_DO_RECALL) {
		ev.kind = WANTS_RECALL_FAILED;
		ev.answer = (struct wants_recall_answer){ .stream = x->stream->index,
							  .account = x->account };
	} else if (x->err == 0) {
		ev.down_seq = x->message->seq;
		if (x->asked_ms != 0)
			counters_add_want(&hq_wants.h->counters, COUNTERS_GRANTED,
					  hq_mono_ms() - x->asked_ms);
	} else {
		ev.kind = WANTS_FAILED;
		ev.is_code_used_up = why != NULL && strstr(why, "code_limit_used_up") != NULL;
	}
	hq_wants_step(&ev, NULL);
}

void hq_wants_add_transits(const struct wants_write *x)
{
	for (size_t i = 0; i < n_slices(x); i++) {
		const Trib__V1__SliceEffect *s = x->message->grant->slices[i];
		struct transit t = { .down_seq = x->message->seq,
				     .lot = s->lot,
				     .unit = (int32_t)s->unit,
				     .principal = s->principal,
				     .bonus = s->bonus };
		int r;

		memcpy(t.account, x->account, ACCOUNT_ID_BYTES);
		r = ingest_add_transit(hq_wants.h->ingest, x->stream->index, &t);
		assert(r == 0); /* fill() has checked the capacity */
		(void)r;
		x->stream->granted_seqs[x->account[0]] = x->message->seq;
	}
}

/* Put a list, which must not be empty, back in front of the queue. Returns its length. */
static size_t put_back(struct hq_wants *w, struct wants_write *list)
{
	struct wants_write *last = list;
	size_t n = 1;

	for (; last->next != NULL; last = last->next)
		n++;
	if (w->writes == NULL)
		w->writes_tail = &last->next;
	last->next = w->writes;
	w->writes = list;
	return n;
}

/* For a transaction whose outcome was unknown. The down log's end was read again, and nobody else
 * writes there: if it has reached the message's number, the message was committed. */
static bool is_committed(const struct wants_write *x)
{
	return x->err == 0 && x->stream->down_end.seq >= x->message->seq;
}

static void on_done(void *ctx, int err, const char *message)
{
	struct hq_wants *w = ctx;
	struct wants_write *list = w->writing;

	if (err == 0 && list != NULL)
		FAULT_POINT("hq.after_wants_written");
	w->writing = NULL;
	w->is_writing = false;
	if (err == ERR_AGAIN && list != NULL) {
		(void)put_back(w, list);
		start_in(AGAIN_S);
		return;
	}
	if ((err == ERR_STATE || err == ERR_INVALID) && list != NULL && list->next != NULL) {
		w->n_alone = put_back(w, list);
		start_in(0.);
		return;
	}
	for (struct wants_write *x = list; x != NULL; x = x->next) {
		if (err == ERR_IO && is_committed(x))
			continue; /* its slices were read with the state */
		x->err = err != 0 ? err : x->err;
		if (x->err == 0)
			hq_wants_add_transits(x);
	}
	while (list != NULL) {
		struct wants_write *x = list;

		list = x->next;
		notify(x, message);
		write_free(x);
	}
	start_in(err == ERR_AGAIN ? PATIENCE_MS / 1000. : 0.); /* then HQ may not decide */
}

static void on_write(struct ev_loop *loop, struct ev_timer *timer, int revents)
{
	struct hq_wants *w = timer->data;

	(void)loop;
	(void)revents;
	w->is_writing = true;
	down_append(w->h, fill, on_done, w);
}

void hq_wants_write_init(void)
{
	ev_init(&hq_wants.write, on_write);
	hq_wants.write.data = &hq_wants;
	hq_wants.writes_tail = &hq_wants.writes;
}

void hq_wants_write_finish(void)
{
	ev_timer_stop(hq_wants.h->loop, &hq_wants.write);
}
