#include "hq/io/down/account_view.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/down/down.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"

#define DAY_MS INT64_C(86400000)
#define DAY_LAST 1000001 /* no lot expires later, and PostgreSQL has this date */
#define LAST_ZONE_MS (DAY_MS / 2) /* how far the last time zone is behind UTC */

_Static_assert(ACCOUNT_MAX_SLICES == ACCOUNT_MAX_SLICES_IN_SQL, "a view fits into an account");
_Static_assert(ITEMS_LISTED == ITEMS_LISTED_IN_SQL, "facts list so many");

int32_t account_view_day(const struct hqd *h, int32_t reported)
{
	int64_t now_ms = h != NULL ? streams_verified_ms(h) : hq_wall_ms();
	int32_t earliest = (int32_t)((now_ms - LAST_ZONE_MS) / DAY_MS);

	return reported > earliest ? reported : earliest;
}

/* Only the variants that need it read the journal. */
static const char *choose_variant(bool needs_sales, bool needs_lots)
{
	if (needs_lots)
		return needs_sales ? view_with_sales_and_lots_sql : view_with_lots_sql;
	return needs_sales ? view_with_sales_sql : view_sql;
}

void account_views_read(struct hqd *h, const uint8_t (*ids)[ACCOUNT_ID_BYTES],
			const struct account_reader *readers, size_t n, bool is_patient,
			db_callback cb, void *ctx)
{
	struct sqltext columns[6] = { 0 };
	const char *values[7];
	bool needs_lots = false;

	assert(n <= VIEW_MAX_ACCOUNTS);
	for (size_t i = 0; i < n; i++) {
		const struct account_reader *r = &readers[i];

		sqltext_item_uuid(&columns[0], ids[i]);
		sqltext_item_int(&columns[1], r->store);
		sqltext_item_int(&columns[2], r->needs_lots); /* PostgreSQL reads 1 as true */
		sqltext_item_int(&columns[3], r->unit);
		sqltext_item_int(&columns[4], r->lot);
		sqltext_item_int(&columns[5], r->today < DAY_LAST ? r->today : DAY_LAST);
		needs_lots |= r->needs_lots;
	}
	for (int i = 0; i < 6; i++) {
		sqltext_array_end(&columns[i]);
		values[i] = columns[i].data;
	}
	values[6] = is_patient ? "true" : "false";
	db_query(is_patient ? h->views : h->live,
		 choose_variant(tier_review_wants_purchases(h), needs_lots), 7, values, cb, ctx);
	for (int i = 0; i < 6; i++)
		sqltext_finish(&columns[i]);
}

bool account_view_at(const struct hqd *h, const PGresult *rows, size_t i, int32_t today, int *at,
		     struct account_view *ret)
{
	int64_t number = (int64_t)i + 1;
	int row = *at;

	while (row < PQntuples(rows) && pg_int(rows, row, VIEW_N) < number)
		row++;
	*ret = (struct account_view){ .h = h, .rows = rows, .first = row, .today = today };
	ret->is_crowded = row < PQntuples(rows) && pg_bool(rows, row, VIEW_IS_CROWDED);
	while (row < PQntuples(rows) && pg_int(rows, row, VIEW_N) == number)
		row++;
	ret->end = *at = row;
	return ret->first < ret->end;
}

bool account_view_is_overtaken(const struct account_view *v, const struct hq_stream *s,
			       const uint8_t id[ACCOUNT_ID_BYTES])
{
	return s->granted_seqs[id[0]] > (uint64_t)pg_int(v->rows, v->first, VIEW_DOWN_SEQ);
}

/* ---- slices ---- */

void account_view_slice(const struct account_view *v, int row, struct slice *ret)
{
	const PGresult *r = v->rows;

	*ret = (struct slice){
		.lot = pg_int(r, row, VIEW_LOT),
		.unit = (int32_t)pg_int(r, row, VIEW_UNIT),
		.issuer = (int32_t)pg_int(r, row, VIEW_ISSUER),
		.expires = pg_null(r, row, VIEW_EXPIRES) ? LOT_NEVER :
							   (int32_t)pg_int(r, row, VIEW_EXPIRES),
		.principal_expires = pg_null(r, row, VIEW_PRINCIPAL_EXPIRES) ?
					     LOT_NEVER :
					     (int32_t)pg_int(r, row, VIEW_PRINCIPAL_EXPIRES),
		.issued_ms = pg_int(r, row, VIEW_ISSUED_MS),
		.issued_principal = pg_int(r, row, VIEW_ISSUED_PRINCIPAL),
		.issued_bonus = pg_int(r, row, VIEW_ISSUED_BONUS),
		.bearers = { pg_int(r, row, VIEW_HQ_BEARS), pg_int(r, row, VIEW_ISSUER_BEARS) },
		.principal = pg_int(r, row, VIEW_PRINCIPAL),
		.bonus = pg_int(r, row, VIEW_BONUS),
		.moved = pg_int(r, row, VIEW_MOVED)
	};
	if (!pg_null(r, row, VIEW_ITEM)) {
		snprintf(ret->item.id, LOT_ITEM_MAX + 1, "%s", pg_text(r, row, VIEW_ITEM));
		ret->item.per_use = pg_int(r, row, VIEW_PER_USE);
		ret->item.last_day = pg_null(r, row, VIEW_LAST_DAY) ?
					     LOT_NEVER :
					     (int32_t)pg_int(r, row, VIEW_LAST_DAY);
	}
	if (ret->unit == TRIB__V1__UNIT__UNIT_POINTS &&
	    points_lot_expires(ret->lot, &ret->expires) < 0)
		ret->expires = INT32_MIN; /* not a points lot; ingest accepts none such */
}

bool account_view_next(const struct account_view *v, int *row, struct account_part *ret)
{
	const PGresult *r = v->rows;

	while (*row < v->end && (pg_null(r, *row, VIEW_NODE) || pg_int(r, *row, VIEW_NODE) < 0 ||
				 !pg_null(r, *row, VIEW_LOT)))
		(*row)++;
	if (*row == v->end)
		return false;
	*ret = (struct account_part){ .node = (int32_t)pg_int(r, *row, VIEW_NODE),
				      .unit = (int32_t)pg_int(r, *row, VIEW_UNIT),
				      .principal = pg_int(r, *row, VIEW_PRINCIPAL),
				      .bonus = pg_int(r, *row, VIEW_BONUS),
				      .wanted = pg_int(r, *row, VIEW_MOVED),
				      .own = pg_int(r, *row, VIEW_OWN),
				      .n_slices = (size_t)pg_int(r, *row, VIEW_ISSUER),
				      .slices = pg_text(r, *row, VIEW_ENTRIES) };
	(*row)++;
	return true;
}

/* ---- what became of lots ---- */

static uint8_t hex_digit(char c)
{
	return (uint8_t)(c <= '9' ? c - '0' : c - 'a' + 10);
}

/* Read one entry in hexadecimal, up to a comma or the end, and add it to the list. */
static const char *add_entry(const char *p, struct lot_record *ret, size_t cap, size_t *n)
{
	static uint8_t bytes[ENTRY_MAX_BYTES];
	Trib__V1__Entry *e;
	size_t len = 0;

	for (; *p != '\0' && *p != ','; p += 2) {
		if (len < sizeof(bytes))
			bytes[len++] = (uint8_t)(hex_digit(p[0]) << 4 | hex_digit(p[1]));
	}
	e = trib__v1__entry__unpack(NULL, len, bytes);
	if (e != NULL)
		(void)!lot_records_add(ret, cap, n, e); /* full: older lots are left out */
	trib__v1__entry__free_unpacked(e, NULL);
	return *p == ',' ? p + 1 : p;
}

void account_view_add_receivers(const char *text, struct lot_record *list, size_t cap, size_t *n)
{
	struct lot_record x = { 0 };
	char *end;

	for (; (x.lot = strtoll(text, &end, 10)) != 0; text = end) {
		x.above_share = strtoll(end, &end, 10);
		x.final_refunds = strtoll(end, &end, 10);
		(void)!lot_records_merge(list, cap, n, &x);
	}
}

bool account_view_has_transferred(const struct account_view *v)
{
	for (int row = v->first; row < v->end; row++) {
		if (pg_bool(v->rows, row, VIEW_IS_TRANSFERRED))
			return true;
	}
	return false;
}

size_t account_view_lots(const struct account_view *v, struct lot_record *ret, size_t cap)
{
	size_t n = 0;

	for (int row = v->first; row < v->end && pg_int(v->rows, row, VIEW_NODE) < 0; row++) {
		const char *p = pg_null(v->rows, row, VIEW_ENTRIES) ?
					"" :
					pg_text(v->rows, row, VIEW_ENTRIES);

		if (!pg_null(v->rows, row, VIEW_UNIT)) {
			account_view_add_receivers(p, ret, cap, &n);
			continue;
		}
		while (*p != '\0')
			p = add_entry(p, ret, cap, &n);
	}
	return n;
}

/* ---- for a want ---- */

/* Insert a holder into the list, which keeps the largest ones in order. */
static void note_holder(struct wants_account *a, const struct wants_holder *h)
{
	size_t i = a->n_holders;

	if (h->amount == 0)
		return;
	if (i == WANTS_MAX_HOLDERS && a->holders[i - 1].amount >= h->amount)
		return;
	if (i < WANTS_MAX_HOLDERS)
		a->n_holders++;
	else
		i--;
	for (; i > 0 && a->holders[i - 1].amount < h->amount; i--)
		a->holders[i] = a->holders[i - 1];
	a->holders[i] = *h;
}

/* Read the next slice of account_part.slices. False: the text has ended. */
static bool read_slice(const char **text, int32_t unit, struct slice *ret)
{
	int64_t x[8];
	char *end;

	if (**text == '\0')
		return false;
	for (size_t i = 0; i < sizeof(x) / sizeof(x[0]); i++, *text = end)
		x[i] = strtoll(*text, &end, 10);
	*ret = (struct slice){ .lot = x[0],
			       .unit = unit,
			       .issuer = unit == TRIB__V1__UNIT__UNIT_POINTS ? 0 : lot_issuer(x[0]),
			       .principal = x[1],
			       .bonus = x[2],
			       .expires = (int32_t)x[3],
			       .principal_expires = (int32_t)x[4],
			       .issued_ms = x[5],
			       .issued_principal = x[6],
			       .issued_bonus = x[7] };
	return unit != TRIB__V1__UNIT__UNIT_POINTS || points_lot_expires(x[0], &ret->expires) == 0;
}

static void read_quota(const struct account_view *v, int column, enum wants_quota q,
		       struct wants_away *ret)
{
	ret->is_limited[q] = !pg_null(v->rows, v->first, column);
	ret->left[q] = pg_int(v->rows, v->first, column);
}

void account_view_wanted(const struct account_view *v, const uint8_t id[ACCOUNT_ID_BYTES],
			 struct wants_account *ret)
{
	static struct slice held[ACCOUNT_MAX_SLICES];
	static struct account pool;
	struct account_part part;
	int row = v->first;
	size_t n_held = 0;
	struct slice s;

	account_init(&pool, id, pg_text(v->rows, v->first, VIEW_ACCOUNT_TYPE));
	ret->is_known = true;
	ret->is_active = strcmp(pg_text(v->rows, v->first, VIEW_STATUS), "active") == 0;
	ret->has_pin = pg_bool(v->rows, v->first, VIEW_HAS_PIN);
	ret->has_only_verifier = pg_null(v->rows, v->first, VIEW_PIN_SEALED) &&
				 pg_bool(v->rows, v->first, VIEW_IS_HOME);
	ret->is_usual = pg_bool(v->rows, v->first, VIEW_IS_USUAL) &&
			!pg_null(v->rows, v->first, VIEW_USUAL_CODE);
	ret->is_sweep_awaited = pg_bool(v->rows, v->first, VIEW_IS_SWEEP_AWAITED);
	ret->away = (struct wants_away){ 0 };
	read_quota(v, VIEW_FETCHED_LEFT, WANTS_FETCHED, &ret->away);
	read_quota(v, VIEW_FETCHED_OWN_LEFT, WANTS_FETCHED_OWN, &ret->away);
	read_quota(v, VIEW_FETCHED_POINTS_LEFT, WANTS_FETCHED_POINTS, &ret->away);
	ret->consumption = rules_account_type(tier_review_rules(v->h), pool.type)->consumption;
	ret->pool = &pool;
	ret->n_holders = 0;
	ret->has_stranded = false;
	for (int i = v->first; i < v->end; i++) {
		if (pg_null(v->rows, i, VIEW_LOT) || pg_int(v->rows, i, VIEW_NODE) != 0)
			continue;
		account_view_slice(v, i, &s);
		(void)!account_put(&pool, &s); /* all that the query returns fits */
	}
	while (account_view_next(v, &row, &part)) {
		const struct hq_stream *stream = streams_of_holder(v->h, part.node);
		size_t first = n_held;

		ret->has_stranded |= stream != NULL && !stream->is_active && part.wanted > 0;
		if (stream == NULL || !stream->is_active)
			continue; /* the pool; or stranded: nobody can be asked for it */
		/* Without its slices, nothing waits for a store that was shut down (W9, AV11). */
		while (n_held < ACCOUNT_MAX_SLICES && !streams_is_closed(v->h, stream) &&
		       read_slice(&part.slices, part.unit, &held[n_held]))
			n_held++;
		/* An account in quarantine at the store: what it returned would be, too. */
		note_holder(ret,
			    &(struct wants_holder){
				    .stream = stream->index,
				    .amount = part.wanted,
				    .own = part.own,
				    .n_slices = n_held - first,
				    .slices = &held[first],
				    .is_reachable = streams_may_recall(v->h, stream) &&
						    !ingest_is_blocked(v->h->ingest, stream->node,
								       stream->incarnation, id) });
	}
}
