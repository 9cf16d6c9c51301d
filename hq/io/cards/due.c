/* The worker for the card tasks that the database records as due, so that they continue after a
 * restart. It first books the entries that a restore has lost, then handles the rows of
 * trib.card_due, and then wakes the refills of imported cards. Called through hq_up. */
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/cards/cards_private.h"
#include "common/io/pg/db.h"
#include "hq/io/streams.h"

#define GATHER_S 0.05
#define RETRY_S 1.0
#define RECALL_TTL_MS 60000
#define DUES_AT_ONCE 64
#define REDOS_AT_ONCE 250
#define SLICES_AT_ONCE 64 /* as in trib.next_card_dues() */

static struct {
	struct hqd *h;
	struct card_job job;
} due; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run, .rescheduling = WORKER_OLD_TIME };

/* ---- trib.card_due ---- */

enum {
	ID,
	WHAT,
	ACCOUNT,
	ROOT,
	HOLDER,
	POINTS,
	REQUEST,
	BY,
	REASON,
	PIN,
	SLICES,
	PAUSE,
	TERMS /* the first of five */
};

struct row {
	const PGresult *rows;
	int at;
	uint8_t account[ACCOUNT_ID_BYTES], root[ACCOUNT_ID_BYTES];
};

static char *text_of(const struct row *r, int column)
{
	return pg_null(r->rows, r->at, column) ? NULL : PQgetvalue(r->rows, r->at, column);
}

static void begin(const struct row *r, struct card_batch *b, Trib__V1__Decision *d,
		  Trib__V1__Entry *e)
{
	cards_begin_entry(b, r->account, d, e);
	d->request = text_of(r, REQUEST);
	d->by = text_of(r, BY);
	d->reason = text_of(r, REASON);
	d->has_store = d->request != NULL && text_of(r, HOLDER) != NULL;
	d->store = holder_node((int32_t)pg_int(r->rows, r->at, HOLDER));
}

static void add_change(const struct row *r, Trib__V1__CardAction action, struct card_batch *b)
{
	Trib__V1__CardChanged c = TRIB__V1__CARD_CHANGED__INIT;
	uint8_t sealed[PIN_SEALED_BYTES];
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	begin(r, b, &d, &e);
	cards_set_id(&e.has_card, &e.card, r->account);
	c.action = action;
	if (action == TRIB__V1__CARD_ACTION__CARD_MERGE) {
		d.reason = (char *)(uintptr_t)"a store opened a linked card as a new one";
		cards_set_id(&c.has_into, &c.into, r->root);
		cards_pass_pin(b->h, r->account, r->rows, r->at, PIN, &c, sealed);
	} else {
		cards_set_id(&e.has_account, &e.account, r->root);
	}
	e.body_case = TRIB__V1__ENTRY__BODY_CARD_CHANGED;
	e.card_changed = &c;
	(void)cards_add_entry(b, &e);
}

/* Add a sale to a pause or extension that has overtaken it (EN10). */
static void add_to_pause(const struct row *r, struct card_batch *b)
{
	Trib__V1__CardChanged c = TRIB__V1__CARD_CHANGED__INIT;
	Trib__V1__PauseChange p = TRIB__V1__PAUSE_CHANGE__INIT;
	char *text = text_of(r, PAUSE); /* of trib.missed_pause() */
	int64_t sold[4];
	size_t n = 0;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	if (text == NULL)
		return;
	p.has_adds_to = 1;
	p.adds_to = strtoll(text, &text, 10);
	c.action = strtol(text, &text, 10) ? TRIB__V1__CARD_ACTION__CARD_EXTEND :
					     TRIB__V1__CARD_ACTION__CARD_PAUSE;
	p.first_day = (int32_t)strtol(text, &text, 10);
	p.last_day = (int32_t)strtol(text, &text, 10);
	while (*text != '\0' && n < 4)
		sold[n++] = strtoll(text, &text, 10);
	p.lots = p.periods = sold;
	*(n == 1 ? &p.n_lots : &p.n_periods) = n;
	c.pause = &p;

	cards_begin_entry(b, r->root, &d, &e);
	cards_set_id(&e.has_card, &e.card, r->root);
	d.reason = (char *)(uintptr_t)"also for an earlier sale that was booked later";
	e.body_case = TRIB__V1__ENTRY__BODY_CARD_CHANGED;
	e.card_changed = &c;
	(void)cards_add_entry(b, &e);
}

/* Let the entry take the slices of a list of numbers, until the next call. Writes Moved.follows of each. */
static void take_slices(char *text, Trib__V1__Entry *e, uint64_t ret_follows[SLICES_AT_ONCE])
{
	static Trib__V1__SliceEffect effects[SLICES_AT_ONCE], *list[SLICES_AT_ONCE];

	for (e->effects = list; *text != '\0' && e->n_effects < SLICES_AT_ONCE; e->n_effects++) {
		Trib__V1__SliceEffect *s = list[e->n_effects] = &effects[e->n_effects];

		trib__v1__slice_effect__init(s);
		s->lot = strtoll(text, &text, 10);
		s->unit = (Trib__V1__Unit)strtol(text, &text, 10);
		s->principal = -strtoll(text, &text, 10);
		s->bonus = -strtoll(text, &text, 10);
		s->has_bonus = s->bonus != 0;
		ret_follows[e->n_effects] = strtoull(text, &text, 10);
	}
}

/* Slices or a debt leave the account. */
static void add_leaving(const struct row *r, struct card_batch *b)
{
	Trib__V1__BookedOut out = TRIB__V1__BOOKED_OUT__INIT;
	Trib__V1__Moved moved = TRIB__V1__MOVED__INIT;
	uint64_t follows[SLICES_AT_ONCE];
	Trib__V1__LotTerms terms;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	begin(r, b, &d, &e);
	take_slices(PQgetvalue(r->rows, r->at, SLICES), &e, follows);
	moved.n_follows = e.n_effects;
	moved.follows = follows;
	if (text_of(r, TERMS) != NULL)
		e.effects[0]->terms =
			cards_read_terms(r->rows, r->at, TERMS, e.effects[0]->lot, &terms);
	moved.into = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)r->root };
	moved.points_owed = pg_int(r->rows, r->at, POINTS);
	moved.has_points_owed = moved.has_holder = moved.points_owed != 0;
	out.store = moved.holder = (int32_t)pg_int(r->rows, r->at, HOLDER);
	if (moved.has_points_owed || memcmp(r->root, r->account, ACCOUNT_ID_BYTES) != 0) {
		e.body_case = TRIB__V1__ENTRY__BODY_MOVED;
		e.moved = &moved;
	} else {
		e.body_case = TRIB__V1__ENTRY__BODY_BOOKED_OUT;
		e.booked_out = &out;
	}
	if (e.n_effects > 0 || moved.has_points_owed)
		(void)cards_add_entry(b, &e);
}

/* A store has put a use back into a package that the account has given away. Its answer is an entry of that
 * account, which makes the next sweep due. */
static void recall_given(const struct row *r, struct card_batch *b)
{
	int32_t holder = (int32_t)pg_int(r->rows, r->at, HOLDER);
	struct hq_stream *s = streams_find(b->h, holder_node(holder), holder_incarnation(holder));

	if (s != NULL && s->is_active && streams_is_log_open(b->h, s) &&
	    !ingest_is_blocked(b->h->ingest, s->node, s->incarnation, r->account))
		cards_recall(b, s, r->account, TRIB__V1__UNIT__UNIT_VALUE,
			     pg_int(r->rows, r->at, POINTS), RECALL_TTL_MS);
}

static void add_dues(void *ctx, const PGresult *rows, struct card_batch *b)
{
	(void)ctx;
	for (struct row r = { .rows = rows }; r.at < PQntuples(rows); r.at++) {
		const char *what = pg_text(rows, r.at, WHAT);

		if (pg_uuid(rows, r.at, ACCOUNT, r.account) < 0 ||
		    pg_uuid(rows, r.at, ROOT, r.root) < 0)
			abort(); /* the columns have that type */
		sqljson_append(b->items,
			       json_pack("{s:s, s:s}", "what", "done", "no", text_of(&r, ID)));
		if (strcmp(what, "block") == 0)
			add_change(&r, TRIB__V1__CARD_ACTION__CARD_BLOCK, b);
		else if (strcmp(what, "merge") == 0)
			add_change(&r, TRIB__V1__CARD_ACTION__CARD_MERGE, b);
		else if (strcmp(what, "send_back") == 0)
			add_change(&r, TRIB__V1__CARD_ACTION__CARD_SEND_BACK, b);
		else if (strcmp(what, "pause") == 0)
			add_to_pause(&r, b);
		else if (strcmp(what, "recall") == 0)
			recall_given(&r, b);
		else if (what[0] != '\0')
			add_leaving(&r, b);
	}
}

/* ---- trib.card_redo ---- */

static void add_redos(void *ctx, const PGresult *rows, struct card_batch *b)
{
	(void)ctx;
	for (int i = 0; i < PQntuples(rows); i++) {
		Trib__V1__Entry *e;
		uint8_t *bytes;
		size_t len;

		if (pg_bytes_dup(rows, i, 0, &bytes, &len) < 0 ||
		    (e = trib__v1__entry__unpack(NULL, len, bytes)) == NULL)
			abort(); /* it was unpacked when it came back */
		sqljson_set(cards_add_entry(b, e),
			    json_pack("{s:b, s:s?}", "is_again", true, "old_key",
				      pg_null(rows, i, 1) ? NULL : pg_text(rows, i, 1)));
		trib__v1__entry__free_unpacked(e, NULL);
		free(bytes);
	}
}

/* ---- runs ---- */

static void on_done(void *ctx, int err, const char *message)
{
	struct log_value v;

	(void)ctx;
	if (err == 0 || err == ERR_NOT_FOUND) {
		worker_done(&worker, err == 0 ? 0. : WORKER_UNTIL_WOKEN);
		return;
	}
	log_event(LOG_LEVEL_WARNING, "cards_put_off", "why=%s", log_quote(&v, message));
	worker_fail(&worker, RETRY_S);
}

static void on_redone(void *ctx, int err, const char *message)
{
	due.h->recovery->n_changes++; /* grants and entries may have waited for these */
	due.h->up->on_relay_report();
	on_done(ctx, err, message);
}

static void on_looked(void *ctx, int err, const PGresult *rows, const char *message)
{
	bool may_decide = streams_may_decide(due.h);

	if (err != 0) {
		on_done(ctx, err, message);
	} else if (pg_bool(rows, 0, 0) && !due.h->recovery->is_gathering) {
		due.job = (struct card_job){
			.sql = "SELECT bytes, old_key FROM trib.card_redo_ready ORDER BY no LIMIT $1::int4",
			.param = json_integer(REDOS_AT_ONCE),
			.decides_nothing = true,
			.decide = add_redos,
			.done = on_redone
		};
		cards_submit(due.h, &due.job);
	} else if (pg_bool(rows, 0, 1) && may_decide) {
		due.job = (struct card_job){ .sql = "SELECT * FROM trib.next_card_dues($1::int4)",
					     .param = json_integer(DUES_AT_ONCE),
					     .decide = add_dues,
					     .done = recovery_is_restored(due.h->recovery) ?
							     on_redone :
							     on_done };
		cards_submit(due.h, &due.job);
	} else {
		if (pg_bool(rows, 0, 2))
			refills_wake(due.h);
		on_done(ctx, ERR_NOT_FOUND, NULL);
	}
}

static void run(void *ctx)
{
	due.h = ctx;
	if (!book_is_connected(due.h->book))
		worker_done(&worker, WORKER_UNTIL_WOKEN);
	else
		db_query_prepared(due.h->db, "SELECT * FROM trib.card_work()", 0, NULL, on_looked,
				  NULL);
}

void cards_do_due(struct hqd *h)
{
	worker_wake(&worker, &h->workers, GATHER_S);
}
