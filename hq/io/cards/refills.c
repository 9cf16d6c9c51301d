/* The worker that refills usual stores: it grants them value without a want, so that cards pay there
 * offline. hq/core/refill.h decides. An imported package is granted as a whole, by a grant of its own.
 * So is a new member's coupon.
 *
 *   trib.refill_due of one store ──> the accounts ──one op──> grants, and a recall of nothing
 *
 * Only an entry of the store covers a grant, and at night a store writes no entries. But it answers
 * each recall with an entry, so HQ adds a recall of nothing. */
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "hq/core/refill.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"
#include "hq/io/wants/wants_rows.h"
#include "hq/io/cards/refills.sql.h"

#define AT_ONCE 100
#define SLICES_OF_CARD 16
#define UNDER_WAY_MAX 1024u /* to one store; the remaining capacity is for its tills */

#define GATHER_S 0.05
#define PAUSE_S 0.5 /* after a run whose refills all had to wait */
#define RETRY_S 1.0
#define LOOK_S 60.0 /* nothing reports that a quota allows more again */

static struct {
	struct hqd *h;
	struct hq_stream *stream;
	uint32_t next_index; /* of the stream whose turn is next */
	size_t n_granted, n_done;
	uint8_t ids[AT_ONCE][ACCOUNT_ID_BYTES];
	bool is_done[AT_ONCE];
	int64_t counted; /* against the store's quota */
	PGresult *due, *views; /* owned during a run */
	struct wants_write granted[AT_ONCE];
	struct card_bulk bulk;
} refills; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

_Static_assert(AT_ONCE == 100, "as in the statement `due`");
_Static_assert(REFILL_MAX_SLICES + SLICES_OF_CARD <= ACCOUNT_MAX_SLICES,
	       "the last grant fits (AV12)");

/* AV3 A store that its relay has only presented counts as reachable for some seconds. That is not
 * enough here, so the store itself must have sent something. A host that was shut down counts as offline at once. */
static bool is_online(const struct hqd *h, const struct hq_stream *s)
{
	return streams_is_online(s, 0) && !streams_is_overdue(h, s) && !streams_is_closed(h, s);
}

/* Until a recovery ends, the pool may show value that a lost grant has given to an offline store. An
 * operator accepts that risk for a customer who waits, but nobody waits for a refill. */
static bool may_get_grants(const struct hqd *h, const struct hq_stream *s)
{
	return !recovery_is_restored(h->recovery) && is_online(h, s) && streams_is_log_open(h, s) &&
	       ingest_n_transits(h->ingest, s->index) < UNDER_WAY_MAX &&
	       ingest_transit_room(h->ingest) > INGEST_MAX_TRANSITS / 2;
}

/* A want's grant that was written after the view was read makes the view too old for a refill. */
static bool meets_want(const struct account_view *v, const uint8_t *id)
{
	return wants_is_waiting(hq_wants.table, id) ||
	       account_view_is_overtaken(v, refills.stream, id);
}

static size_t count_slices(const struct account_view *v, const struct hq_stream *s)
{
	struct account_part part;
	int row = v->first;
	size_t n = 0;

	while (account_view_next(v, &row, &part)) {
		if (part.node == holder_of(s->node, s->incarnation))
			n += part.n_slices;
	}
	return n;
}

/* Decide the refill of the balance that row i is about. */
static struct refill_decision decide(const struct account_view *v, int i, struct wants_account *a)
{
	static const uint8_t any_card[ACCOUNT_ID_BYTES];
	const struct hq_stream *s = refills.stream;
	const uint8_t *id = refills.ids[i];
	int64_t left = pg_int(refills.due, i, DUE_QUOTA_LEFT) - refills.counted;
	static struct spending_order order;
	struct refill_case c;

	/* A store could not give back the value of an account that is in quarantine there. */
	a->is_active &= account_view_serves(v, id, any_card) &&
			pg_bool(v->rows, v->first, VIEW_IS_USUAL) &&
			!ingest_is_blocked(v->h->ingest, s->node, s->incarnation, id);
	c = (struct refill_case){
		.type = rules_account_type(tier_review_rules(v->h), a->pool->type),
		.account = a,
		.stream = s->index,
		.n_slices = count_slices(v, s),
		.today = v->today,
		.is_online = may_get_grants(v->h, s),
		.has_open_want = meets_want(v, id),
		.quota_left = pg_bool(refills.due, i, DUE_IS_IMPORT) ? HELD_MAX : left
	};
	return refill_decide(&c, &order);
}

/* The same for a package or coupon, also of a blocked card, as if the store had sold it: the facts have the block. */
static struct refill_decision decide_package(const struct account_view *v, const uint8_t *id)
{
	if (!may_get_grants(v->h, refills.stream) || meets_want(v, id))
		return (struct refill_decision){ .stays_due = true };
	return (struct refill_decision){ .amount = account_view_serves(v, id, NULL) ? HELD_MAX :
										      0 };
}

/* Returns how many moves row i gets. They borrow from memory that the next call uses again. */
static size_t choose(const struct account_view *v, int i, struct holdings_move *ret)
{
	struct holdings_need need = { .unit = (int32_t)pg_int(refills.due, i, DUE_UNIT),
				      .lot = pg_int(refills.due, i, DUE_LOT),
				      .is_part = true,
				      .today = v->today };
	struct refill_decision d;
	struct wants_account a;
	size_t n = 0;

	account_view_wanted(v, refills.ids[i], &a);
	d = need.lot == 0 ? decide(v, i, &a) : decide_package(v, refills.ids[i]);
	need.amount = d.amount;
	need.consumption = a.consumption;
	if (need.amount > 0)
		(void)holdings_choose(a.pool, &need, ret, &n);
	refills.is_done[i] = !d.stays_due && n <= SLICES_OF_CARD;
	n = n < SLICES_OF_CARD ? n : SLICES_OF_CARD;
	for (size_t k = 0; k < n && !pg_bool(refills.due, i, DUE_IS_IMPORT); k++)
		refills.counted += ret[k].principal + ret[k].bonus;
	return n;
}

static int add_grant(const struct account_view *v, int i, struct wants_rows *t, struct down_op *op)
{
	static _Alignas(16) uint8_t memory[GRANT_ARENA_BYTES];
	static struct account_facts facts;
	struct wants_write *w = &refills.granted[refills.n_granted];
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	Trib__V1__Grant g = TRIB__V1__GRANT__INIT;
	size_t n = choose(v, i, moves);
	uint8_t *id = refills.ids[i];
	struct arena a;
	int r;

	if (n == 0)
		return 0;
	arena_init(&a, memory, sizeof(memory));
	hq_wants_set_slices(moves, n, &a, &g);
	account_view_facts(v, refills.stream, moves, n, &facts);
	tier_review_on_facts_sent(refills.stream, &facts.m);
	g.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, id };
	g.facts = &facts.m;
	g.has_is_refill = g.is_refill = 1;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	m.grant = &g;
	r = down_op_add(op, refills.stream, &m);
	*w = (struct wants_write){ .kind = WANTS_DO_GRANT,
				   .stream = refills.stream,
				   .message = down_message_copy(&m) };
	memcpy(w->account, id, ACCOUNT_ID_BYTES);
	refills.n_granted++;
	wants_rows_add(t, w);
	return r;
}

static int add_recall(struct down_op *op)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Recall recall = TRIB__V1__RECALL__INIT;
	uint8_t nobody[ACCOUNT_ID_BYTES] = { 0 };

	recall.account = (ProtobufCBinaryData){ sizeof(nobody), nobody };
	recall.unit = TRIB__V1__UNIT__UNIT_VALUE;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECALL;
	m.recall = &recall;
	return down_op_add(op, refills.stream, &m);
}

static void state_refilled(struct down_op *op)
{
	enum {
		STORE,
		ACCOUNTS,
		LOTS,
		TURNS,
		GRANTED,
		COUNTED,
		N_PARAMS
	};
	struct book_statement s = { .sql = "SELECT trib.note_refilled($1, $2, $3, $4, $5, $6)",
				    .n_params = N_PARAMS,
				    .want_rows = 1 };
	struct sqltext params[N_PARAMS] = { 0 };

	sqltext_addf(&params[STORE], "%d", refills.stream->node);
	sqltext_addf(&params[COUNTED], "%lld", (long long)refills.counted);
	for (int i = 0; i < PQntuples(refills.due); i++) {
		if (!refills.is_done[i])
			continue;
		refills.n_done++;
		sqltext_item_uuid(&params[ACCOUNTS], refills.ids[i]);
		sqltext_item_int(&params[LOTS], pg_int(refills.due, i, DUE_LOT));
		sqltext_item_int(&params[TURNS], pg_int(refills.due, i, DUE_TURN));
	}
	for (size_t i = 0; i < refills.n_granted; i++)
		sqltext_item_uuid(&params[GRANTED], refills.granted[i].account);
	for (int i = ACCOUNTS; i <= GRANTED; i++)
		sqltext_array_end(&params[i]);
	for (int i = 0; i < N_PARAMS; i++)
		s.values[i] = params[i].data;
	down_op_statement(op, &s);
	for (int i = 0; i < N_PARAMS; i++)
		sqltext_finish(&params[i]);
}

static int fill(void *ctx, struct down_op *op)
{
	struct account_view view;
	struct wants_rows t;
	int at = 0, r = 0;

	(void)ctx;
	wants_rows_init(&t, refills.h);
	for (int i = 0; i < PQntuples(refills.due) && r == 0; i++) {
		refills.is_done[i] = true;
		if (account_view_at(refills.h, refills.views, (size_t)i,
				    account_view_day(refills.h, 0), &at, &view))
			r = add_grant(&view, i, &t, op);
	}
	wants_rows_state(&t, op);
	wants_rows_finish(&t);
	state_refilled(op);
	return r < 0 || refills.n_granted == 0 ? r : add_recall(op);
}

static void end_run(int err, const char *message, double next_s)
{
	struct log_value v;

	PQclear(refills.due);
	PQclear(refills.views);
	refills.due = refills.views = NULL;
	refills.n_granted = refills.n_done = 0;
	refills.counted = 0;
	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "refills_failed", "why=%s", log_quote(&v, message));
	if (err != 0)
		worker_fail(&worker, RETRY_S);
	else
		worker_done(&worker, next_s);
}

static void on_written(void *ctx, int err, const char *message)
{
	(void)ctx;
	if (err == 0 && refills.n_granted > 0) {
		FAULT_POINT("hq.after_refill");
		facts_send_due(refills.h);
	}
	for (size_t i = 0; i < refills.n_granted; i++) {
		if (err == 0)
			hq_wants_add_transits(&refills.granted[i]);
		trib__v1__down_message__free_unpacked(refills.granted[i].message, NULL);
	}
	end_run(err, message, refills.n_done > 0 ? 0. : PAUSE_S);
}

static void write_grants(void *ctx)
{
	down_background(refills.h, fill, on_written, ctx);
}

static void on_views(void *ctx, int err, const PGresult *rows, const char *message)
{
	if (err != 0) {
		end_run(err, message, 0.);
		return;
	}
	refills.views = pg_copy(rows);
	refills.bulk = (struct card_bulk){ .h = refills.h, .start = write_grants, .ctx = ctx };
	/* A few refills delay nobody, and their views would grow old while they waited. */
	if (PQntuples(refills.due) < AT_ONCE / 4)
		write_grants(ctx);
	else
		cards_give_way(&refills.bulk);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct account_reader readers[AT_ONCE];

	if (err != 0 || PQntuples(rows) == 0) {
		end_run(err, message, LOOK_S);
		return;
	}
	refills.due = pg_copy(rows);
	refills.stream = refills.h->by_node[pg_int(rows, 0, DUE_STORE)];
	refills.next_index = refills.stream->index + 1;
	for (int i = 0; i < PQntuples(rows); i++) {
		(void)!pg_uuid(rows, i, DUE_ACCOUNT, refills.ids[i]); /* the column has that type */
		readers[i] = (struct account_reader){ .store = refills.stream->node,
						      .unit = (int32_t)pg_int(rows, i, DUE_UNIT),
						      .lot = pg_int(rows, i, DUE_LOT),
						      .today = account_view_day(refills.h, 0) };
	}
	account_views_read(refills.h, (const uint8_t(*)[ACCOUNT_ID_BYTES])refills.ids, readers,
			   (size_t)PQntuples(rows), true, on_views, ctx);
}

/* The stores take turns, so that no store's refills can hold up the others. */
static void run(void *ctx)
{
	struct hqd *h = refills.h = ctx;
	struct sqltext stores = { 0 };

	if (!book_is_connected(h->book) || !streams_may_decide(h)) {
		worker_done(&worker, LOOK_S);
		return;
	}
	for (uint32_t i = 0; i < h->n_streams; i++) {
		struct hq_stream *s = h->streams[(refills.next_index + i) % h->n_streams];

		s->has_missed_refills = !may_get_grants(h, s);
		if (!s->has_missed_refills)
			sqltext_item_int(&stores, s->node);
	}
	sqltext_array_end(&stores);
	db_query(h->db, due_sql, 1, (const char *const[]){ stores.data }, on_due, NULL);
	sqltext_finish(&stores);
}

void refills_wake(struct hqd *h)
{
	worker_wake(&worker, &h->workers, GATHER_S);
}
