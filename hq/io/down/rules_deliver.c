/* Sends rule sets in parts, to each store as fast as its link allows.
 *
 *   read parts that its down log lacks ──> append them ──> the store has applied them ──┐
 *        ^                                  └─ with the last ones, the signed set       │
 *        └──────────────────────────────────────────────────────────────────────────────┘
 *
 * A down log is delivered in order, so a grant waits for all parts before it. Therefore HQ sends
 * the parts in steps, and a step has only as many parts as the link carries in a moment. The down
 * log itself shows which parts a store has got. So a delivery continues where it was after any
 * failure, and no store gets a part twice. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/down.h"
#include "hq/io/down/rules.h"
#include "hq/io/streams.h"
#include "hq/io/down/rules_deliver.sql.h"

#define ROUNDS_MAX 2 /* that are read or written at a time: a grant may wait for their commits */
#define PARTS_MIN 2u /* in one step */
#define PARTS_MAX 64u
#define QUICK_MS 150 /* after a quicker step, the next has twice the parts */
#define SLOW_MS 400 /* after a longer one half of them */
#define ZONES_MS (INT64_C(26) * 3600 * 1000) /* a new store may lie so far west of all others */

struct round {
	struct hqd *h;
	struct hq_stream *stream;
	uint64_t version;
	bool is_in_parts;
	PGresult *rows; /* owned: the signed set, then the parts, and one more if more are lacking */
};

static unsigned n_rounds; /* a process has one HQ */
static uint32_t next_stream; /* whose turn it is */
static bool is_any_waiting; /* a stream may wait until a round ends */

const struct published_rules *rules_next(const struct hqd *h, uint64_t sent)
{
	const struct published_rules *p;

	while ((p = rule_sets_next(&h->rule_sets, sent, hq_wall_ms() - ZONES_MS)) != NULL &&
	       p->is_lost)
		sent = p->version;
	return p;
}

static void end_round(struct round *r)
{
	r->stream->rules.is_busy = false;
	n_rounds--;
	PQclear(r->rows);
	free(r);
}

static bool is_last(const struct round *r)
{
	return PQntuples(r->rows) - 1 <= (int)r->stream->rules.n_parts;
}

static int add_row(const struct round *r, struct down_op *op, int row)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	ProtobufCBinaryData bytes;
	int err;

	if (pg_null(r->rows, row, LACKING_SIGNED_OR_PART) ||
	    pg_bytes_dup(r->rows, row, LACKING_SIGNED_OR_PART, &bytes.data, &bytes.len) < 0)
		return ERR_NOT_FOUND;
	m.has_rules_wait_ms = row == 0;
	if (row > 0) {
		m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RULE_PART;
		m.rule_part = bytes;
	} else if (r->is_in_parts) {
		m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET_IN_PARTS;
		m.rule_set_in_parts = bytes;
	} else {
		m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET;
		m.rule_set = bytes;
	}
	err = down_op_add(op, r->stream, &m);
	free(bytes.data);
	return err;
}

/* The first parameters of a step's statements. */
struct names {
	char store[16], incarnation[16], version[24];
};

static struct names names_of(const struct round *r)
{
	struct names n;

	snprintf(n.store, sizeof(n.store), "%d", r->stream->node);
	snprintf(n.incarnation, sizeof(n.incarnation), "%u", r->stream->incarnation);
	snprintf(n.version, sizeof(n.version), "%llu", (unsigned long long)r->version);
	return n;
}

static int fill(void *ctx, struct down_op *op)
{
	const struct round *r = ctx;
	const struct names n = names_of(r);
	const struct book_statement sent = {
		.sql = "UPDATE trib.incarnation SET rules_sent = $3::bigint"
		       " WHERE store = $1::int AND incarnation = $2::int",
		.n_params = 3,
		.values = { n.store, n.incarnation, n.version },
		.want_rows = 1,
	};
	int err = 0;

	if (!r->stream->is_active || r->stream->rules.sent >= r->version)
		return ERR_STATE; /* a plain set has overtaken this one */
	for (int i = 1; i < PQntuples(r->rows) - !is_last(r) && err == 0; i++)
		err = add_row(r, op, i);
	if (err < 0 || !is_last(r))
		return err;
	down_op_statement(op, &sent);
	return add_row(r, op, 0);
}

static void on_appended(void *ctx, int err, const char *message)
{
	struct round *r = ctx;
	struct hq_delivery *d = &r->stream->rules;
	struct hqd *h = r->h;

	(void)message; /* logged by the op */
	if (err == 0) {
		d->awaited_seq = r->stream->down_end.seq;
		d->round_ms = hq_mono_ms();
	}
	if (err == 0 && is_last(r)) {
		d->sent = r->version;
		d->n_parts = 0; /* the line may be another one next time */
	}
	end_round(r);
	if (err == 0 && is_any_waiting)
		rules_deliver_all(h);
}

static void on_lacking(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct round *r = ctx;
	struct log_value v;

	if (err < 0 || PQntuples(rows) == 0) {
		log_event(LOG_LEVEL_WARNING, "rules_unread", "version=%llu why=%s",
			  (unsigned long long)r->version,
			  log_quote(&v, err < 0 ? message : "gone"));
		end_round(r);
		return;
	}
	r->rows = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	down_append(r->h, fill, on_appended, r);
}

/* The store has applied the last step: size the next one by how long that took. */
static void pace(struct hq_delivery *d)
{
	int64_t took_ms = hq_mono_ms() - d->round_ms;

	if (d->round_ms != 0 && took_ms < QUICK_MS && d->n_parts < PARTS_MAX)
		d->n_parts *= 2;
	else if (d->round_ms != 0 && took_ms > SLOW_MS)
		d->n_parts /= 2;
	if (d->n_parts < PARTS_MIN)
		d->n_parts = PARTS_MIN;
	d->round_ms = 0;
}

void rules_deliver(struct hqd *h, struct hq_stream *s)
{
	const struct published_rules *p;
	struct round *r;
	struct names n;
	char parts[16];

	if (s->rules.sent >= h->rules_version || s->rules.is_busy || !s->is_active ||
	    !streams_is_log_open(h, s) || s->down_applied < s->rules.awaited_seq || h->is_stopping)
		return;
	pace(&s->rules);
	p = rules_next(h, s->rules.sent);
	is_any_waiting |= p != NULL && n_rounds == ROUNDS_MAX;
	if (p == NULL || n_rounds == ROUNDS_MAX || !book_is_connected(h->book))
		return;
	r = xmalloc(sizeof(*r));
	*r = (struct round){
		.h = h, .stream = s, .version = p->version, .is_in_parts = p->is_in_parts
	};
	s->rules.is_busy = true;
	n_rounds++;
	n = names_of(r);
	snprintf(parts, sizeof(parts), "%u", s->rules.n_parts);
	db_query(h->db, lacking_sql, 4,
		 (const char *const[]){ n.store, n.incarnation, n.version, parts }, on_lacking, r);
}

void rules_deliver_all(struct hqd *h)
{
	uint32_t i;

	is_any_waiting = false;
	for (i = 0; i < h->n_streams && n_rounds < ROUNDS_MAX; i++)
		rules_deliver(h, h->streams[next_stream++ % h->n_streams]);
	is_any_waiting |= i < h->n_streams;
}
