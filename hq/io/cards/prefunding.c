/* Prefunds imported cards: grants their value to their store without a want, so that the cards work
 * on the first morning even if the store is offline. An imported package is granted as a whole, by a
 * grant of its own. Called by due.c.
 *
 *   trib.prefund_due of one store ──> the accounts ──one op──> grants, and a recall of nothing
 *
 * Only an entry of the store covers a grant, and at night a store writes no entries. But it answers
 * each recall with an entry, so HQ adds a recall of nothing. */
#include <string.h>

#include "common/core/till/rules.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"
#include "hq/io/wants/wants_rows.h"
#include "hq/io/cards/prefunding.sql.h"

#define AT_ONCE 100
#define SLICES_OF_CARD 4
#define UNDER_WAY_MAX 1024u /* to one store; the remaining capacity is for its tills */

static struct {
	struct hqd *h;
	void (*done)(void *ctx, int err, const char *message);
	struct hq_stream *stream;
	size_t n, n_granted;
	uint8_t ids[AT_ONCE][ACCOUNT_ID_BYTES];
	int64_t lots[AT_ONCE]; /* of a package; 0: a part of the balance */
	PGresult *views; /* owned */
	struct wants_write granted[AT_ONCE];
	struct card_bulk bulk;
} prefunding; /* a process has one HQ */

_Static_assert(AT_ONCE == 100, "as in the statement `due`");

/* AV3 A store that its relay has only presented counts as reachable for some seconds. That is not
 * enough here, so the store itself must have sent something. */
static bool is_online(const struct hqd *h, const struct hq_stream *s)
{
	return streams_is_online(s, 0) && !streams_is_overdue(h, s);
}

static bool may_get_grants(const struct hqd *h, const struct hq_stream *s)
{
	return is_online(h, s) && streams_is_log_open(h, s) &&
	       ingest_n_transits(h->ingest, s->index) < UNDER_WAY_MAX &&
	       ingest_transit_room(h->ingest) > INGEST_MAX_TRANSITS / 2;
}

/* Returns how many moves there are. They borrow from memory that the next call uses again. */
static size_t choose(const struct account_view *v, const uint8_t *id, int64_t lot,
		     struct holdings_move *ret)
{
	static struct account pool;
	struct holdings_need need = { .unit = TRIB__V1__UNIT__UNIT_VALUE, .today = v->today };
	struct wants_account a;
	size_t n = 0;

	account_view_wanted(v, id, &pool, &a);
	if (lot !=
	    0) { /* also of a blocked card, as if the store had sold it: the facts have the block */
		need.lot = lot;
		need.amount = HELD_MAX;
		need.is_part = true;
		if (account_view_serves(v, id, NULL))
			(void)holdings_choose(&pool, &need, ret, &n);
		return n;
	}
	need.amount = rules_account_type(tier_review_rules(v->h), pool.type)->offline_keep;
	for (size_t i = 0; i < a.n_holders; i++) { /* it may have been prefunded before a restore */
		if (a.holders[i].stream == prefunding.stream->index)
			need.amount -= a.holders[i].amount;
	}
	if (a.is_active && need.amount > 0 && account_view_serves(v, id, id))
		(void)holdings_choose(&pool, &need, ret, &n);
	return n < SLICES_OF_CARD ? n : SLICES_OF_CARD;
}

static int add_grant(const struct account_view *v, uint8_t *id, int64_t lot, struct wants_rows *t,
		     struct down_op *op)
{
	static _Alignas(16) uint8_t memory[GRANT_ARENA_BYTES];
	static struct account_facts facts;
	struct wants_write *w = &prefunding.granted[prefunding.n_granted];
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	Trib__V1__Grant g = TRIB__V1__GRANT__INIT;
	size_t n = choose(v, id, lot, moves);
	struct arena a;
	int r;

	if (n == 0)
		return 0;
	arena_init(&a, memory, sizeof(memory));
	hq_wants_set_slices(moves, n, &a, &g);
	account_view_facts(v, prefunding.stream, moves, n, &facts);
	tier_review_on_facts_sent(prefunding.stream, &facts.m);
	g.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, id };
	g.facts = &facts.m;
	g.has_is_prefunded = g.is_prefunded = 1;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	m.grant = &g;
	r = down_op_add(op, prefunding.stream, &m);
	*w = (struct wants_write){ .kind = WANTS_DO_GRANT,
				   .stream = prefunding.stream,
				   .message = down_message_copy(&m) };
	memcpy(w->account, id, ACCOUNT_ID_BYTES);
	prefunding.n_granted++;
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
	return down_op_add(op, prefunding.stream, &m);
}

static void state_prefunded(struct down_op *op)
{
	struct sqltext store = { 0 }, accounts = { 0 }, lots = { 0 };

	sqltext_addf(&store, "%d", prefunding.stream->node);
	for (size_t i = 0; i < prefunding.n; i++) {
		sqltext_item_uuid(&accounts, prefunding.ids[i]);
		sqltext_item_int(&lots, prefunding.lots[i]);
	}
	sqltext_array_end(&accounts);
	sqltext_array_end(&lots);
	down_op_statement(
		op, &(struct book_statement){ .sql = "SELECT trib.note_prefunded($1, $2, $3)",
					      .n_params = 3,
					      .values = { store.data, accounts.data, lots.data },
					      .want_rows = 1 });
	sqltext_finish(&store);
	sqltext_finish(&accounts);
	sqltext_finish(&lots);
}

static int fill(void *ctx, struct down_op *op)
{
	int at = 0, r = may_get_grants(prefunding.h, prefunding.stream) ? 0 : ERR_AGAIN;
	struct account_view view;
	struct wants_rows t;

	(void)ctx;
	wants_rows_init(&t, prefunding.h);
	for (size_t i = 0; i < prefunding.n && r == 0; i++) {
		if (account_view_at(prefunding.h, prefunding.views, i,
				    account_view_day(prefunding.h, 0), &at, &view))
			r = add_grant(&view, prefunding.ids[i], prefunding.lots[i], &t, op);
	}
	wants_rows_state(&t, op);
	wants_rows_finish(&t);
	state_prefunded(op);
	return r < 0 ? r : add_recall(op);
}

static void on_written(void *ctx, int err, const char *message)
{
	if (err == 0)
		facts_send_due(prefunding.h);
	for (size_t i = 0; i < prefunding.n_granted; i++) {
		if (err == 0)
			hq_wants_add_transits(&prefunding.granted[i]);
		trib__v1__down_message__free_unpacked(prefunding.granted[i].message, NULL);
	}
	prefunding.n_granted = 0;
	PQclear(prefunding.views);
	prefunding.done(ctx, err, message);
}

static void write_grants(void *ctx)
{
	down_append(prefunding.h, fill, on_written, ctx);
}

static void on_views(void *ctx, int err, const PGresult *rows, const char *message)
{
	if (err != 0) {
		prefunding.done(ctx, err, message);
		return;
	}
	prefunding.views = pg_copy(rows);
	prefunding.bulk =
		(struct card_bulk){ .h = prefunding.h, .start = write_grants, .ctx = ctx };
	cards_give_way(&prefunding.bulk);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct account_reader readers[AT_ONCE];

	if (err != 0 || PQntuples(rows) == 0) {
		prefunding.done(ctx, err != 0 ? err : ERR_NOT_FOUND, message);
		return;
	}
	prefunding.stream = prefunding.h->by_node[pg_int(rows, 0, DUE_STORE)];
	prefunding.n = (size_t)PQntuples(rows);
	for (int i = 0; i < PQntuples(rows); i++) {
		(void)!pg_uuid(rows, i, DUE_ACCOUNT,
			       prefunding.ids[i]); /* the column has that type */
		prefunding.lots[i] = pg_int(rows, i, DUE_LOT);
		readers[i] = (struct account_reader){ .store = prefunding.stream->node,
						      .unit = TRIB__V1__UNIT__UNIT_VALUE,
						      .lot = prefunding.lots[i],
						      .today = account_view_day(prefunding.h, 0) };
	}
	account_views_read(prefunding.h, (const uint8_t(*)[ACCOUNT_ID_BYTES])prefunding.ids,
			   readers, prefunding.n, true, on_views, ctx);
}

void cards_prefund(struct hqd *h, void (*done)(void *ctx, int err, const char *message))
{
	struct sqltext stores = { 0 };

	prefunding.h = h;
	prefunding.done = done;
	for (uint32_t i = 0; i < h->n_streams; i++) {
		h->streams[i]->has_missed_prefunding = !is_online(h, h->streams[i]);
		if (!may_get_grants(h, h->streams[i]))
			continue;
		sqltext_item_int(&stores, h->streams[i]->node);
	}
	sqltext_array_end(&stores);
	db_query(h->db, due_sql, 1, (const char *const[]){ stores.data }, on_due, NULL);
	sqltext_finish(&stores);
}
