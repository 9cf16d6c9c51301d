/* Reads for the core of wants: accounts, and where receipts lie. Called by wants_do.c. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sodium.h>

#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants_private.h"
#include "hq/io/wants/wants_read.sql.h"

/* ---- accounts ---- */

/* Few accounts have very many lots. Reading one takes long, so it has a connection of its own:
 *
 *   due ──one query for many──> read ──> the core
 *                                └── crowded ──> due alone ──one query for one──> the core */

static void report_unknown(uint32_t want)
{
	static const struct wants_account unknown;
	struct wants_event ev = { .kind = WANTS_READ, .want = want, .account = &unknown };

	hq_wants_step(&ev, NULL);
}

static void report_account(const struct wants_read *x, const struct account_view *view)
{
	const struct hq_stream *from = view->h->by_node[x->store];
	struct wants_account account;
	struct wants_event ev = { .kind = WANTS_READ, .want = x->want, .account = &account };

	account_view_wanted(view, x->account, &account);
	account.booked_seq = x->booked_seq;
	account.has_item = x->item[0] != '\0' && account_view_has_item(view, from, x->item);
	if (!account_view_serves(view, x->account, x->may_be_refund ? NULL : x->card))
		account.is_active = account.has_pin = false; /* so no PIN is tried either */
	/* The store's entries of this account go into quarantine, so it gets only the facts. */
	if (ingest_is_blocked(view->h->ingest, x->store, from->incarnation, x->account))
		account.is_active = false;
	hq_wants_step(&ev, view);
}

/* A sale's refund that lacks points asks only for them, but also depends on what became of its lots.
 * Other wants of points do without the lots, because those are read from the account's whole history. */
static struct account_reader reader_of(const struct wants_read *x)
{
	return (struct account_reader){ .store = x->store,
					.needs_lots = (x->lot != 0 && !x->is_part) ||
						      x->may_be_refund || x->has_transferred,
					.unit = x->unit,
					.lot = x->lot,
					.today = x->today };
}

/* Take a read out of a list of *n. */
static struct wants_read take(struct wants_read *list, size_t *n, size_t at)
{
	struct wants_read x = list[at];

	memmove(list + at, list + at + 1, (--*n - at) * sizeof(*list));
	return x;
}

/* ---- accounts with very many lots ---- */

static void start_alone(void);

static void on_view_alone(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hq_wants *w = ctx;
	struct wants_read x = w->reading_alone;
	struct account_view view;
	struct log_value v;
	int at = 0;

	w->is_reading_alone = false;
	if (err < 0) {
		log_event(LOG_LEVEL_WARNING, "wants_unread", "why=%s", log_quote(&v, message));
		hq_wants_failed(x.want);
	} else if (account_view_at(w->h, rows, 0, x.today, &at, &view)) {
		report_account(&x, &view);
	} else {
		report_unknown(x.want);
	}
	start_alone();
}

/* Read the next of these accounts. One store may ask for many of them, so the next one is of another
 * store than the last if there is such a one. */
static void start_alone(void)
{
	struct hq_wants *w = &hq_wants;
	struct account_reader reader;
	size_t at = 0;

	if (w->is_reading_alone || w->n_alone_due == 0)
		return;
	while (at < w->n_alone_due && w->alone_due[at].store == w->reading_alone.store)
		at++;
	w->reading_alone = take(w->alone_due, &w->n_alone_due, at < w->n_alone_due ? at : 0);
	w->is_reading_alone = true;
	reader = reader_of(&w->reading_alone);
	account_views_read(w->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])w->reading_alone.account,
			   &reader, 1, true, on_view_alone, w);
}

/* ---- all others ---- */

static void start(void);

/* A giver's use can follow a package that HQ has refunded. Only its record then tells a till what is due. */
static bool must_read_again(struct wants_read *x, const struct account_view *view)
{
	bool has_lots = reader_of(x).needs_lots;

	x->has_transferred = account_view_has_transferred(view);
	return x->has_transferred && !has_lots;
}

static void on_views(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hq_wants *w = ctx;
	struct account_view view;
	struct log_value v;
	int at = 0;

	if (err < 0)
		log_event(LOG_LEVEL_WARNING, "wants_unread", "why=%s", log_quote(&v, message));
	for (size_t i = 0; i < w->n_reading; i++) {
		struct wants_read *x = &w->reading[i];

		if (err < 0)
			hq_wants_failed(x->want);
		else if (!account_view_at(w->h, rows, i, x->today, &at, &view))
			report_unknown(x->want);
		else if (must_read_again(x, &view))
			w->reads[w->n_reads++] = *x;
		else if (view.is_crowded)
			w->alone_due[w->n_alone_due++] = *x;
		else
			report_account(x, &view);
	}
	w->n_reading = 0;
	start_alone();
	start();
	book_kick(w->h->book); /* a group may have waited for a grant that is none */
}

/* Read the accounts that are due, unless a query is running: then they share the next one. */
static void start(void)
{
	struct hq_wants *w = &hq_wants;
	uint8_t ids[VIEW_MAX_ACCOUNTS][ACCOUNT_ID_BYTES];
	struct account_reader readers[VIEW_MAX_ACCOUNTS];
	size_t n = w->n_reads < VIEW_MAX_ACCOUNTS ? w->n_reads : VIEW_MAX_ACCOUNTS;

	if (w->n_reading > 0 || n == 0)
		return;
	memcpy(w->reading, w->reads, n * sizeof(w->reads[0]));
	w->n_reads -= n;
	memmove(w->reads, w->reads + n, w->n_reads * sizeof(w->reads[0]));
	w->n_reading = n;
	for (size_t i = 0; i < n; i++) {
		memcpy(ids[i], w->reading[i].account, ACCOUNT_ID_BYTES);
		readers[i] = reader_of(&w->reading[i]);
	}
	account_views_read(w->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])ids, readers, n, false,
			   on_views, w);
}

void hq_wants_read(const struct wants_effect *e)
{
	struct wants_read *x;

	assert(hq_wants.n_reads < WANTS_MAX);
	x = &hq_wants.reads[hq_wants.n_reads++];
	*x = (struct wants_read){ .want = e->want,
				  .store = hq_wants.h->streams[e->stream]->node,
				  .unit = e->asked->unit,
				  .today = e->asked->today,
				  .lot = e->asked->lot,
				  .is_part = e->asked->is_part,
				  .booked_seq = hq_wants.h->streams[e->stream]->up.durable.seq };
	memcpy(x->account, e->asked->account, ACCOUNT_ID_BYTES);
	memcpy(x->item, e->asked->item, sizeof(x->item));
	if (e->asked->queued_order[0] == '\0') /* its card may have been replaced since (SF7) */
		memcpy(x->card, e->asked->card, ACCOUNT_ID_BYTES);
	x->may_be_refund = (e->asked->is_own_lot || x->unit == TRIB__V1__UNIT__UNIT_POINTS) &&
			   sodium_is_zero(x->card, sizeof(x->card));
	start();
}

/* ---- receipts ---- */

static void on_located(void *ctx, int err, const PGresult *rows, const char *message)
{
	uint32_t *want = ctx;
	struct wants_event ev = { .kind = WANTS_LOCATED, .want = *want };
	struct hqd *h = hq_wants.h;
	const struct hq_stream *s;
	struct log_value v;

	free(want);
	if (err < 0) {
		log_event(LOG_LEVEL_WARNING, "receipt_not_located", "why=%s",
			  log_quote(&v, message));
		hq_wants_failed(ev.want);
		return;
	}
	ev.located.location = WANTS_NOWHERE;
	if (PQntuples(rows) == 1) {
		int32_t holder = (int32_t)pg_int(rows, 0, BY_NUMBER_HOLDER);

		s = streams_of_holder(h, holder);
		ev.located.incarnation = (uint32_t)pg_int(rows, 0, BY_NUMBER_INCARNATION);
		ev.located.seq = (uint64_t)pg_int(rows, 0, BY_NUMBER_SEQ);
		ev.away.is_limited[WANTS_RECEIPTS] = !pg_null(rows, 0, BY_NUMBER_RECEIPTS_LEFT);
		ev.away.left[WANTS_RECEIPTS] = pg_int(rows, 0, BY_NUMBER_RECEIPTS_LEFT);
		if (holder == 0)
			ev.located.location = recovery_may_lack_grants(h->recovery) ?
						      WANTS_IN_DOUBT :
						      WANTS_AT_HQ;
		if (s != NULL) {
			ev.located.location = WANTS_AT_STORE;
			ev.located.stream = s->index;
			ev.located.is_reachable = streams_may_recall(h, s);
		}
		if (s != NULL && pg_bool(rows, 0, BY_NUMBER_IS_RESERVED))
			ev.located.location = WANTS_RESERVED;
		if (!pg_null(rows, 0, BY_NUMBER_RECEIVER))
			ev.located.location = WANTS_TRANSFERRED;
	}
	hq_wants_step(&ev, NULL);
}

void hq_wants_locate(const struct wants_effect *e)
{
	const struct wants_receipt *r = &e->asked->receipt;
	uint32_t *want = xmalloc(sizeof(*want));
	char asker[16], incarnation[16], seq[24];

	*want = e->want;
	snprintf(asker, sizeof(asker), "%d", hq_wants.h->streams[e->stream]->node);
	if (r->seq == 0) {
		db_query(hq_wants.h->live, by_order_sql, 3,
			 (const char *const[]){ r->store, asker, r->order_no }, on_located, want);
		return;
	}
	snprintf(incarnation, sizeof(incarnation), "%u", r->incarnation);
	snprintf(seq, sizeof(seq), "%llu", (unsigned long long)r->seq);
	db_query(hq_wants.h->live, by_number_sql, 4,
		 (const char *const[]){ r->store, asker, incarnation, seq }, on_located, want);
}
