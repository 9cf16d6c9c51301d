/* Compares holdings, postings and day totals with the folded journals. Called by check.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/check/check_run.h"
#include "hq/io/check/check_tables.sql.h"

/* ---- holdings ---- */

static const char *unit_text(int64_t unit)
{
	switch (unit) {
	case TRIB__V1__UNIT__UNIT_VALUE:
		return "value";
	case TRIB__V1__UNIT__UNIT_POINTS:
		return "points";
	case TRIB__V1__UNIT__UNIT_USES:
		return "uses";
	default:
		return "no unit";
	}
}

static const char *held_text(int64_t principal, int64_t bonus, char ret[64])
{
	snprintf(ret, 64, "P%" PRId64 " B%" PRId64, principal, bonus);
	return ret;
}

static void differ_holding(struct check_run *c, const struct holding_key *k, const char *check,
			   const char *expected, const char *found)
{
	char account[ACCOUNT_TEXT_BYTES];

	check_differ(c, check, expected, found, "store %s, account %s, lot %" PRId64 ", %s",
		     check_code(c, holder_node(k->node)), check_account_text(k->account, account),
		     k->lot, unit_text(k->unit));
}

static const char *last_day_text(int32_t day, char ret[16])
{
	return day == LOT_NEVER ? "never" : check_day_text(day, ret);
}

static const char *terms_text(char ret[160], int64_t issuer, int32_t expires,
			      int32_t principal_expires, int64_t issued_us, int64_t principal,
			      int64_t bonus)
{
	char day[16], principal_day[16];

	snprintf(ret, 160,
		 "issuer %" PRId64 ", P%" PRId64 " B%" PRId64 ", expires %s, principal %s, "
		 "issued %" PRId64,
		 issuer, principal, bonus, last_day_text(expires, day),
		 last_day_text(principal_expires, principal_day), issued_us);
	return ret;
}

static int32_t last_day(const struct pgcursor *row, int col)
{
	return pgc_null(row, col) ? LOT_NEVER : pgc_date(row, col);
}

static void compare_terms(struct check_run *c, const struct refold_holding *h,
			  const struct pgcursor *row)
{
	char expected[160], found[160];

	if (!h->is_issued)
		return;
	terms_text(expected, h->issuer, h->expires, h->principal_expires, h->issued_ms * 1000,
		   h->issued_principal, h->issued_bonus);
	terms_text(found, pgc_int(row, SLICES_ISSUER), last_day(row, SLICES_EXPIRES),
		   last_day(row, SLICES_PRINCIPAL_EXPIRES),
		   pgc_null(row, SLICES_ISSUED_AT) ? 0 : pgc_us(row, SLICES_ISSUED_AT),
		   pgc_int(row, SLICES_ISSUED_PRINCIPAL), pgc_int(row, SLICES_ISSUED_BONUS));
	if (strcmp(expected, found) != 0)
		differ_holding(c, &h->key, "holding_terms", expected, found);
}

/* `moved` is how much the pool has granted of a lot: later grants compute their bonus from it. */
static void compare_moved(struct check_run *c, const struct refold_holding *h,
			  const struct pgcursor *row)
{
	char expected[24], found[24];

	if (h->moved == pgc_int(row, SLICES_MOVED))
		return;
	snprintf(expected, sizeof(expected), "%" PRId64, h->moved);
	snprintf(found, sizeof(found), "%" PRId64, pgc_int(row, SLICES_MOVED));
	differ_holding(c, &h->key, "holding_moved", expected, found);
}

/* cells is NULL if the node is none that the books know. */
static void compare_holding(struct check_run *c, int32_t node, struct growing *cells,
			    const struct pgcursor *row)
{
	struct refold_holding *h;
	struct holding_key key;
	char expected[64], found[64];
	int64_t principal = pgc_int(row, SLICES_PRINCIPAL), bonus = pgc_int(row, SLICES_BONUS);
	bool is_shared = pgc_int(row, SLICES_IS_SHARED) != 0;
	size_t len;

	memset(&key, 0, sizeof(key));
	key.node = node;
	key.lot = pgc_int(row, SLICES_LOT);
	key.unit = (int32_t)pgc_int(row, SLICES_UNIT);
	memcpy(key.account, pgc_bytes(row, SLICES_ACCOUNT, &len), ACCOUNT_ID_BYTES);
	/* No entry names an empty copy of a lot's terms. check_cards() compares it with the original. */
	h = cells != NULL ? (is_shared ? growing_at : growing_find)(cells, &key) : NULL;
	if (h == NULL) {
		differ_holding(c, &key, "holding", "nothing", held_text(principal, bonus, found));
		return;
	}
	h->is_seen = true;
	h->is_inherited |= is_shared && !h->is_issued;
	check_note_row(c, TABLE_HOLDING, &h->row_hash, row, SLICES_HASH);
	if (h->principal != principal || h->bonus != bonus)
		differ_holding(c, &key, "holding", held_text(h->principal, h->bonus, expected),
			       held_text(principal, bonus, found));
	compare_terms(c, h, row);
	compare_moved(c, h, row);
	if (expiry_record_is_early(&h->expiry_record, last_day(row, SLICES_EXPIRES),
				   last_day(row, SLICES_PRINCIPAL_EXPIRES)))
		differ_holding(c, &key, "holding_terms", "kept until its last day",
			       "expired early");
	if (!h->is_inherited && (h->bearers.hq != pgc_int(row, SLICES_HQ_BEARS) ||
				 h->bearers.issuer != pgc_int(row, SLICES_ISSUER_BEARS)))
		differ_holding(c, &key, "holding_terms", "the bearers of its top-up", "others");
	if (!pgc_int(row, SLICES_HAS_TERMS) || (h->needs_original && !is_shared))
		differ_holding(c, &key, "holding_terms", "those at its issuer", "others");
}

void check_holdings_open(struct check_run *c)
{
	pgcursor_open(&c->holdings, c->conn, "holdings", slices_sql, c->changed);
	c->has_holding = pgcursor_next(&c->holdings);
}

void check_holdings_end(struct check_run *c)
{
	for (; c->has_holding; c->has_holding = pgcursor_next(&c->holdings))
		compare_holding(c, (int32_t)pgc_int(&c->holdings, SLICES_NODE), NULL, &c->holdings);
	pgcursor_close(&c->holdings);
}

/* Whether a comes before b in the order of the cursor. */
static bool is_node_before(int32_t a, int32_t b)
{
	return a != b && a != 0 && (b == 0 || a < b);
}

void check_holdings(struct check_run *c, int32_t node, struct growing *cells)
{
	while (c->has_holding) {
		int32_t of = (int32_t)pgc_int(&c->holdings, SLICES_NODE);

		if (is_node_before(node, holder_node(of)))
			break;
		compare_holding(c, of, holder_node(of) == node ? cells : NULL, &c->holdings);
		c->has_holding = pgcursor_next(&c->holdings);
	}
	for (struct growing_scan scan = { 0 }; growing_next(cells, &scan);) {
		const struct refold_holding *h = scan.row;
		char expected[64], found[64];

		if (!h->is_seen &&
		    (h->principal != h->proven_principal || h->bonus != h->proven_bonus))
			differ_holding(c, &h->key, "holding",
				       held_text(h->principal, h->bonus, expected),
				       h->row_hash != 0 ? held_text(h->proven_principal,
								    h->proven_bonus, found) :
							  "nothing");
	}
}

/* ---- postings ---- */

static const char *sides_text(int64_t debit, int64_t credit, char ret[64])
{
	snprintf(ret, 64, "Dr %" PRId64 " Cr %" PRId64, debit, credit);
	return ret;
}

static void differ_posting(struct check_run *c, const struct posting_key *k, const char *expected,
			   const char *found)
{
	char day[16];

	check_differ(c, "posting", expected, found, "store %s, %s, %s(%d, %d), %s",
		     check_code(c, k->store), check_day_text(k->business_day, day),
		     ledger_account_name((enum ledger_account)k->account), k->party1, k->party2,
		     ledger_unit_name((enum ledger_unit)k->unit));
}

static void check_postings(struct check_run *c, const struct check_store *s)
{
	char expected[64], found[64];
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "postings", postings_sql, s->store, c->changed);
	while (pgcursor_next(&rows)) {
		int64_t debit = pgc_int(&rows, POSTINGS_DEBIT),
			credit = pgc_int(&rows, POSTINGS_CREDIT);
		struct refold_posting *p;
		struct posting_key key;

		memset(&key, 0, sizeof(key));
		key.store = s->store;
		key.business_day = pgc_date(&rows, POSTINGS_BUSINESS_DAY);
		key.account = (int16_t)pgc_int(&rows, POSTINGS_LEDGER_ACCOUNT);
		key.party1 = (int32_t)pgc_int(&rows, POSTINGS_PARTY1);
		key.party2 = (int32_t)pgc_int(&rows, POSTINGS_PARTY2);
		key.unit = (int16_t)pgc_int(&rows, POSTINGS_UNIT);
		p = growing_find(&c->refold.postings, &key);
		if (p != NULL) {
			p->is_seen = true;
			check_note_row(c, TABLE_POSTING, &p->row_hash, &rows, POSTINGS_HASH);
		}
		if (p == NULL || p->debit != debit || p->credit != credit)
			differ_posting(c, &key,
				       p != NULL ? sides_text(p->debit, p->credit, expected) :
						   "nothing",
				       sides_text(debit, credit, found));
	}
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(&c->refold.postings); i++) {
		const struct refold_posting *p = growing_row(&c->refold.postings, i);

		if (p->key.business_day < c->first_posted_day)
			c->first_posted_day = p->key.business_day;
		if (!p->is_seen && (p->debit != p->proven_debit || p->credit != p->proven_credit))
			differ_posting(c, &p->key, sides_text(p->debit, p->credit, expected),
				       p->row_hash != 0 ? sides_text(p->proven_debit,
								     p->proven_credit, found) :
							  "nothing");
	}
	for (size_t i = 0; i < growing_n(&c->refold.balances); i++) {
		const struct refold_balance *b = growing_row(&c->refold.balances, i);
		char day[16];

		if (b->debit != b->credit)
			check_differ(c, "trial_balance", "debits = credits",
				     sides_text(b->debit, b->credit, found), "store %s, %s, %s",
				     s->code, check_day_text(b->key.business_day, day),
				     ledger_unit_name((enum ledger_unit)b->key.unit));
	}
}

/* ---- day totals ---- */

static const char *total_text(int64_t count, int64_t amount, char ret[64])
{
	snprintf(ret, 64, "%" PRId64 " x, %" PRId64, count, amount);
	return ret;
}

static void differ_total(struct check_run *c, const struct total_key *k, const char *expected,
			 const char *found)
{
	char day[16];

	check_differ(c, "day_total", expected, found, "store %s, %s, %s, %s, %s",
		     check_code(c, k->store), check_day_text(k->business_day, day),
		     total_kind_name((enum total_kind)k->kind),
		     k->tender == TENDER_NONE ? "no tender" :
						tender_name((enum tender_kind)k->tender),
		     ledger_unit_name((enum ledger_unit)k->unit));
}

static void check_totals(struct check_run *c, const struct check_store *s)
{
	char expected[64], found[64];
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "totals", totals_sql, s->store, c->changed);
	while (pgcursor_next(&rows)) {
		int64_t count = pgc_int(&rows, TOTALS_COUNT),
			amount = pgc_int(&rows, TOTALS_AMOUNT);
		struct refold_total *t;
		struct total_key key;

		memset(&key, 0, sizeof(key));
		key.store = s->store;
		key.business_day = pgc_date(&rows, TOTALS_BUSINESS_DAY);
		key.kind = (int16_t)pgc_int(&rows, TOTALS_KIND);
		key.tender = (int16_t)pgc_int(&rows, TOTALS_TENDER);
		key.unit = (int16_t)pgc_int(&rows, TOTALS_UNIT);
		t = growing_find(&c->refold.totals, &key);
		if (t != NULL) {
			t->is_seen = true;
			check_note_row(c, TABLE_TOTAL, &t->row_hash, &rows, TOTALS_HASH);
		}
		if (t == NULL || t->count != count || t->amount != amount)
			differ_total(c, &key,
				     t != NULL ? total_text(t->count, t->amount, expected) :
						 "nothing",
				     total_text(count, amount, found));
	}
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(&c->refold.totals); i++) {
		const struct refold_total *t = growing_row(&c->refold.totals, i);

		if (!t->is_seen && (t->count != t->proven_count || t->amount != t->proven_amount))
			differ_total(c, &t->key, total_text(t->count, t->amount, expected),
				     t->row_hash != 0 ?
					     total_text(t->proven_count, t->proven_amount, found) :
					     "nothing");
	}
}

void check_store_tables(struct check_run *c, const struct check_store *s)
{
	if (s->store != 0) /* check_moves() does the pool, when all stores are known */
		check_holdings(c, s->store, &c->refold.holdings);
	check_postings(c, s);
	check_totals(c, s);
}
