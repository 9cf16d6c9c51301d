#include "hq/io/down/account_view.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/entry.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqltext.h"
#include "hq/io/down/down.h"
#include "hq/io/down/review.h"
#include "hq/io/streams.h"

#define DAY_MS INT64_C(86400000)
#define DAY_LAST 1000001 /* no lot expires later, and PostgreSQL has this date */
#define LAST_ZONE_MS (DAY_MS / 2) /* how far the last time zone is behind UTC */

/* If lots are asked for, a row of node -1 lists the entries from which lot_records.h learns something.
 * It is null if these are too many: then the store keeps to what it knows. */
#define LOT_ENTRIES                                                                             \
	" UNION ALL SELECT -1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,"     \
	" (SELECT CASE WHEN count(*) <= 1000 AND sum(length(e.bytes)) < 4000000"                \
	" THEN string_agg(encode(e.bytes, 'hex'), ',') END FROM (SELECT j.bytes FROM"           \
	" trib.account_entry j WHERE j.of = a.account AND j.kind IN (37, 38, 41, 51, 110, 113)" \
	" AND (j.store, j.incarnation) IS DISTINCT FROM (reader.store, reader.incarnation)"     \
	" AND NOT EXISTS (SELECT 1 FROM trib.quarantine q WHERE q.store = j.store"              \
	" AND q.incarnation = j.incarnation AND q.seq = j.seq) LIMIT 1001) e), NULL WHERE w.needs_lots"

/* Whether principal and bonus of slice r can still be spent on w.today, as slice_live() says. The
 * number of a points lot is the negative of its last month. */
#define IS_LIVE                                                       \
	"CASE r.unit WHEN 2 THEN -r.lot >= w.month"                   \
	" WHEN 1 THEN coalesce(r.principal_expires >= w.today, true)" \
	" ELSE coalesce(r.expires >= w.today, true) END"
#define HAS_SOME(r) "(" r ".principal | " r ".bonus) > 0" /* and neither is below zero: B61 */
#define IS_BONUS_LIVE "coalesce(r.expires >= w.today, true)"
#define IS_OF_LOT "w.lot IN (r.lot, r.lot & -4611686018427387905)" /* H4 */

/* For each node and unit, a row with the sums of what is live, and of what is wanted (`moved`). Slices
 * under way count for the store that gets them; their lots' terms are in the pool's row. */
#define SUMS                                                                                         \
	"SELECT r.node, NULL::int8 AS lot, r.unit, least(sum(s.p), " SQL_HELD_MAX ")::int8"          \
	" AS principal, least(sum(s.b), " SQL_HELD_MAX ")::int8 AS bonus,"                           \
	" NULL::date AS expires, NULL::int4 AS issuer, NULL::timestamptz AS issued_at,"              \
	" NULL::int8 AS issued_principal, NULL::int8 AS issued_bonus,"                               \
	" least(sum(CASE WHEN r.unit <> w.unit THEN 0 WHEN w.lot = 0 THEN s.p + s.b"                 \
	" WHEN " IS_OF_LOT " THEN r.principal + r.bonus ELSE 0 END), " SQL_HELD_MAX ")::int8"        \
	" AS moved, NULL::text AS entries, NULL::date AS principal_expires"                          \
	" FROM (SELECT h.node, h.unit, h.lot,"                                                       \
	" h.principal, h.bonus, h.expires, h.principal_expires FROM trib.holding h"                  \
	" WHERE h.account = a.account AND " HAS_SOME(                                                \
		"h") " UNION ALL SELECT trib.holder_of(t.store, t.incarnation),"                     \
		     " t.unit, t.lot, t.principal, t.bonus, p.expires,"                              \
		     " p.principal_expires FROM trib.transit t JOIN trib.holding p ON p.node = 0"    \
		     " AND p.account = t.account AND p.lot = t.lot AND p.unit = t.unit"              \
		     " WHERE t.account = a.account) r CROSS JOIN LATERAL (SELECT CASE WHEN " IS_LIVE \
		     " THEN r.principal ELSE 0 END AS p, CASE WHEN " IS_BONUS_LIVE                   \
		     " THEN r.bonus ELSE 0"                                                          \
		     " END AS b) s WHERE size.is_read GROUP BY r.node, r.unit"

/* For a want: the pool's slices that can serve it. The largest ones are enough, however many tiny
 * ones there are: a grant has at most HOLDINGS_MAX_MOVES. After a loss the pool may have more of a lot
 * than was issued (B23). No box holds that much, so it gets only what fits beside what it has. */
#define FITTING(part)                                                                   \
	"CASE WHEN r.excess IS NULL THEN r." part " ELSE least(r." part ", greatest(0," \
	" r.issued_" part " - coalesce((SELECT o." part " FROM trib.holding o"          \
	" WHERE o.account = r.account AND o.lot = r.lot AND o.unit = r.unit"            \
	" AND o.node = trib.holder_of(reader.store, reader.incarnation)), 0))) END,"
#define FITTING_PARTS FITTING("principal") FITTING("bonus")
#define POOL                                                                               \
	" UNION ALL (SELECT 0, r.lot, r.unit, " FITTING_PARTS                              \
	" r.expires, r.issuer, r.issued_at, r.issued_principal, r.issued_bonus, r.moved,"  \
	" NULL, r.principal_expires FROM trib.holding r WHERE size.is_read AND r.node = 0" \
	" AND r.account = a.account AND r.unit = w.unit AND " HAS_SOME(                    \
		"r") " AND CASE WHEN w.lot <> 0 THEN " IS_OF_LOT " ELSE " IS_LIVE          \
		     " OR r.bonus > 0 AND " IS_BONUS_LIVE " END"                           \
		     " ORDER BY r.principal + r.bonus DESC, r.lot LIMIT 1024)"
_Static_assert(ACCOUNT_MAX_SLICES == 1024, "the statement above has the same bound");

/* An account with more rows than these is crowded. Few members top up so often in ten years. */
#define IS_CROWDED_SQL                                                                  \
	"(SELECT count(*) FROM (SELECT FROM trib.holding c WHERE c.account = a.account" \
	" LIMIT 513) c) > 512"
#define HAS_MANY_ENTRIES                                                               \
	" OR v.needs_lots AND (SELECT count(*) FROM (SELECT FROM trib.account_entry c" \
	" WHERE c.of = a.account LIMIT 4097) c) > 4096"

/* Only the journal tells that there was no sale. It is asked only if rules want to know. */
#define ELSE_HAS_SALE \
	" ELSE EXISTS (SELECT FROM trib.account_entry c WHERE c.of = a.account AND c.kind = 36 OFFSET 0)"

/* The statement's parts, without HAS_MANY_ENTRIES and LOT_ENTRIES if nobody asks for lots: then it
 * needs nothing of the journal, and waits for nobody who has locked it. */
static const char views_standing_sql[] =
	"SELECT w.n, a.account_type, a.tier, CASE WHEN NOT EXISTS (SELECT FROM trib.tier_top_up t"
	" WHERE t.account = a.account AND t.store = v.reader OFFSET 0) THEN coalesce(st.tier_no, 0) END,"
	" CASE WHEN st.has_bought OR a.is_taken_over THEN true";
static const char views_sql[] =
	" END, a.status, home.code, a.has_pin, a.pin_sealed,"
	" pin.failures, trib.pin_lock_ms(pin.failures, pin.failed_at), home.store = v.reader,"
	" a.has_member, home.store, (SELECT nullif(o.passed, 0) FROM trib.points_debt o"
	" WHERE o.account = a.account AND o.node = trib.holder_of(reader.store, reader.incarnation)),"
	" a.account, CASE WHEN card.card IS NOT NULL THEN trib.card_lines(a.account)"
	" WHEN a.is_taken_over THEN '' END, a.merged_into, a.pin_no, a.pin_sealed = '',"
	" (SELECT code FROM trib.store WHERE store = a.old_system), a.is_sent_back,"
	" reader.booked_seq, reader.down_seq, x.node,"
	" x.lot, x.unit, x.principal, x.bonus, x.expires - date '1970-01-01', x.issuer,"
	" (extract(epoch FROM x.issued_at) * 1000)::int8, x.issued_principal, x.issued_bonus, x.moved,"
	" x.entries, x.principal_expires - date '1970-01-01', NOT size.is_read,"
	" terms.hq_bears, terms.issuer_bears, away.most, away.in_day, away.in_hour"
	" FROM unnest($1::uuid[], $2::int[], $3::bool[], $4::int[], $5::int8[], $6::int[]) WITH ORDINALITY"
	" AS v(account, reader, needs_lots, unit, lot, today, n)"
	" LEFT JOIN trib.card_state card ON card.card = v.account JOIN trib.account a ON a.account = CASE"
	" WHEN card.account <> v.account THEN coalesce((SELECT o.account FROM trib.account o"
	" WHERE o.account = v.account), trib.root(card.account)) ELSE v.account END"
	" JOIN trib.store home ON home.store = a.home_store"
	" LEFT JOIN trib.pin_count pin ON pin.account = a.account"
	" LEFT JOIN trib.standing st ON st.account = a.account"
	" LEFT JOIN trib.incarnation reader ON reader.store = v.reader AND reader.state = 'active'"
	" CROSS JOIN LATERAL trib.away_now(CASE v.unit WHEN 1 THEN v.reader END) away"
	" CROSS JOIN LATERAL (SELECT $7::bool OR NOT (" IS_CROWDED_SQL;
static const char views_slices_sql[] =
	") AS is_read OFFSET 0) size"
	" CROSS JOIN LATERAL (SELECT v.n, v.needs_lots AND size.is_read AS needs_lots, v.unit, v.lot,"
	" d.today, (extract(year FROM d.today) * 100 + extract(month FROM d.today))::int8 AS month"
	" FROM (SELECT date '1970-01-01' + v.today AS today) d OFFSET 0) w"
	" LEFT JOIN LATERAL (" SUMS POOL;
static const char views_end_sql[] =
	") x ON true LEFT JOIN LATERAL (SELECT t.hq_bears, t.issuer_bears FROM trib.holding t"
	" WHERE x.issued_bonus > 0 AND t.account = a.account AND t.lot = x.lot"
	" AND t.node = trib.lot_holder(x.lot)"
	" AND t.unit = x.unit OFFSET 0) terms ON true ORDER BY w.n, x.node";

enum {
	NUMBER,
	NODE = VIEW_DOWN_SEQ + 1,
	LOT, /* null: the row is a sum */
	UNIT,
	PRINCIPAL,
	BONUS,
	EXPIRES,
	ISSUER,
	ISSUED_MS,
	ISSUED_PRINCIPAL,
	ISSUED_BONUS,
	MOVED,
	ENTRIES,
	PRINCIPAL_EXPIRES,
	IS_CROWDED,
	HQ_BEARS,
	ISSUER_BEARS,
	AWAY_LIMIT,
	AWAY_IN_DAY,
	AWAY_IN_HOUR
};

int32_t account_view_day(const struct hqd *h, int32_t told)
{
	int64_t now_ms = h != NULL ? streams_sure_ms(h) : hq_wall_ms();
	int32_t earliest = (int32_t)((now_ms - LAST_ZONE_MS) / DAY_MS);

	return told > earliest ? told : earliest;
}

void account_views_read(struct hqd *h, const uint8_t (*ids)[ACCOUNT_ID_BYTES],
			const struct account_reader *readers, size_t n, bool is_patient,
			db_callback cb, void *ctx)
{
	struct sqltext columns[6] = { 0 }, sql = { 0 };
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
	sqltext_add(&sql, views_standing_sql);
	sqltext_add(&sql, review_wants_purchases(h) ? ELSE_HAS_SALE : "");
	sqltext_add(&sql, views_sql);
	sqltext_add(&sql, needs_lots ? HAS_MANY_ENTRIES : "");
	sqltext_add(&sql, views_slices_sql);
	sqltext_add(&sql, needs_lots ? LOT_ENTRIES : "");
	sqltext_add(&sql, views_end_sql);
	db_query(is_patient ? h->patient : h->live, sql.data, 7, values, cb, ctx);
	sqltext_finish(&sql);
	for (int i = 0; i < 6; i++)
		sqltext_finish(&columns[i]);
}

bool account_view_at(const struct hqd *h, const PGresult *rows, size_t i, int32_t today, int *at,
		     struct account_view *ret)
{
	int64_t number = (int64_t)i + 1;
	int row = *at;

	while (row < PQntuples(rows) && pg_int(rows, row, NUMBER) < number)
		row++;
	*ret = (struct account_view){ .h = h, .rows = rows, .first = row, .today = today };
	ret->is_crowded = row < PQntuples(rows) && pg_bool(rows, row, IS_CROWDED);
	while (row < PQntuples(rows) && pg_int(rows, row, NUMBER) == number)
		row++;
	ret->end = *at = row;
	return ret->first < ret->end;
}

/* ---- slices ---- */

static void read_slice(const struct account_view *v, int row, struct slice *ret)
{
	const PGresult *r = v->rows;

	*ret = (struct slice){
		.lot = pg_int(r, row, LOT),
		.unit = (int32_t)pg_int(r, row, UNIT),
		.issuer = (int32_t)pg_int(r, row, ISSUER),
		.expires = pg_null(r, row, EXPIRES) ? LOT_NEVER : (int32_t)pg_int(r, row, EXPIRES),
		.principal_expires = pg_null(r, row, PRINCIPAL_EXPIRES) ?
					     LOT_NEVER :
					     (int32_t)pg_int(r, row, PRINCIPAL_EXPIRES),
		.issued_ms = pg_int(r, row, ISSUED_MS),
		.issued_principal = pg_int(r, row, ISSUED_PRINCIPAL),
		.issued_bonus = pg_int(r, row, ISSUED_BONUS),
		.bearers = { pg_int(r, row, HQ_BEARS), pg_int(r, row, ISSUER_BEARS) },
		.principal = pg_int(r, row, PRINCIPAL),
		.bonus = pg_int(r, row, BONUS),
		.moved = pg_int(r, row, MOVED)
	};
	if (ret->unit == TRIB__V1__UNIT__UNIT_POINTS &&
	    points_lot_expires(ret->lot, &ret->expires) < 0)
		ret->expires = INT32_MIN; /* not a points lot; ingest accepts none such */
}

bool account_view_next(const struct account_view *v, int *row, struct account_part *ret)
{
	const PGresult *r = v->rows;

	while (*row < v->end &&
	       (pg_null(r, *row, NODE) || pg_int(r, *row, NODE) < 0 || !pg_null(r, *row, LOT)))
		(*row)++;
	if (*row == v->end)
		return false;
	*ret = (struct account_part){ .node = (int32_t)pg_int(r, *row, NODE),
				      .unit = (int32_t)pg_int(r, *row, UNIT),
				      .principal = pg_int(r, *row, PRINCIPAL),
				      .bonus = pg_int(r, *row, BONUS),
				      .wanted = pg_int(r, *row, MOVED) };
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

size_t account_view_lots(const struct account_view *v, struct lot_record *ret, size_t cap)
{
	size_t n = 0;

	for (int row = v->first; row < v->end; row++) {
		const char *p = pg_null(v->rows, row, ENTRIES) ? "" :
								 pg_text(v->rows, row, ENTRIES);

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

void account_view_wanted(const struct account_view *v, const uint8_t id[ACCOUNT_ID_BYTES],
			 struct account *pool, struct wants_account *ret)
{
	struct account_part part;
	int row = v->first;
	struct slice s;

	account_init(pool, id, pg_text(v->rows, v->first, VIEW_TYPE));
	ret->is_known = true;
	ret->is_active = strcmp(pg_text(v->rows, v->first, VIEW_STATUS), "active") == 0;
	ret->has_pin = pg_bool(v->rows, v->first, VIEW_HAS_PIN);
	ret->has_only_verifier = pg_null(v->rows, v->first, VIEW_PIN_SEALED) &&
				 pg_bool(v->rows, v->first, VIEW_IS_HOME);
	ret->away = (struct wants_away){ .is_counted = !pg_null(v->rows, v->first, AWAY_LIMIT),
					 .limit = pg_int(v->rows, v->first, AWAY_LIMIT),
					 .in_day = pg_int(v->rows, v->first, AWAY_IN_DAY),
					 .in_hour = pg_int(v->rows, v->first, AWAY_IN_HOUR) };
	ret->pool = pool;
	ret->n_holders = 0;
	for (int i = v->first; i < v->end; i++) {
		if (pg_null(v->rows, i, LOT))
			continue;
		read_slice(v, i, &s);
		(void)!account_put(pool, &s); /* there is room for all that the query returns */
	}
	while (account_view_next(v, &row, &part)) {
		const struct hq_stream *stream = streams_of_holder(v->h, part.node);

		if (stream == NULL || !stream->is_active)
			continue; /* the pool; or stranded: nobody can be asked for it */
		/* An account in quarantine at the store: what it returned would be, too. */
		note_holder(ret,
			    &(struct wants_holder){
				    .stream = stream->index,
				    .amount = part.wanted,
				    .is_reachable = streams_is_reachable(v->h, stream) &&
						    !ingest_is_blocked(v->h->ingest, stream->node,
								       stream->incarnation, id) });
	}
}
