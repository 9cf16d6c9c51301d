/* Checks a store's journal (chain, bookings, columns), and folds its entries. Called by check.c. */
#include <assert.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "hq/io/check/check_run.h"
#include "hq/io/db/journal.h"
#include "hq/io/check/check_journal.sql.h"

/* What we know while we read one store's journal. */
struct journal {
	struct check_run *c;
	const struct check_store *store;
	struct journal_reader entries;
	struct pgcursor signed_heads, seals; /* in the order of the entries */
	bool has_signed, has_seal; /* these have a row at hand */
	struct check_incarnation *i; /* of the entry at hand */
	struct check_walk walk;
	uint64_t booked_to; /* entries up to it lie in a booking that was seen */
	bool is_unbooked; /* a missing booking was reported already */
	bool is_twice; /* so was that the row at hand overlaps another */
};

/* ---- bookings ---- */

static void bookings_next(struct check_run *c)
{
	struct check_bookings *b = &c->bookings;

	b->has_row = pgcursor_next(&b->cursor);
	if (!b->has_row)
		return;
	b->store = (int32_t)pgc_int(&b->cursor, BOOKINGS_STORE);
	b->incarnation = (uint32_t)pgc_int(&b->cursor, BOOKINGS_INCARNATION);
	b->from = (uint64_t)pgc_int(&b->cursor, BOOKINGS_FROM_SEQ);
	b->to = (uint64_t)pgc_int(&b->cursor, BOOKINGS_TO_SEQ);
	b->booking.no = pgc_int(&b->cursor, BOOKINGS_NO);
	b->booking.at = pgc_us(&b->cursor, BOOKINGS_AT);
}

static void check_checksums(struct check_run *c)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "damaged", damaged_sql, (long long)c->proven_booking_no);
	while (pgcursor_next(&rows))
		check_differ(c, "booking", "their checksum", "another",
			     "packed bookings up to %" PRId64, pgc_int(&rows, DAMAGED_LAST_NO));
	pgcursor_close(&rows);
}

void check_bookings_open(struct check_run *c)
{
	c->has_bookings = true;
	check_checksums(c);
	pgcursor_open(&c->bookings.cursor, c->conn, "bookings", bookings_sql,
		      (long long)c->proven_booking_no);
	bookings_next(c);
}

static void booking_of_nothing(struct check_run *c)
{
	const struct check_bookings *b = &c->bookings;
	char found[64];

	snprintf(found, sizeof(found), "%" PRIu64 " to %" PRIu64, b->from, b->to);
	check_differ(c, "booking", "nothing", found, "store %s, incarnation %u, booking %" PRId64,
		     check_code(c, b->store), b->incarnation, b->booking.no);
}

void check_bookings_end(struct check_run *c)
{
	for (; c->bookings.has_row; bookings_next(c))
		booking_of_nothing(c);
	pgcursor_close(&c->bookings.cursor);
}

static bool is_before(const struct check_bookings *b, int32_t store, uint32_t incarnation)
{
	return b->store < store || (b->store == store && b->incarnation < incarnation);
}

/* Find the booking that has entry seq. Reports bookings that do not follow each other. */
static void book(struct journal *j, uint64_t seq, struct refold_booking *ret)
{
	struct check_bookings *b = &j->c->bookings;
	char found[64] = "nothing";

	memset(ret, 0, sizeof(*ret));
	if (!j->c->has_bookings)
		return;
	while (b->has_row && is_before(b, j->i->store, j->i->incarnation)) {
		booking_of_nothing(j->c);
		bookings_next(j->c);
	}
	while (b->has_row && b->store == j->i->store && b->incarnation == j->i->incarnation &&
	       b->to < seq) {
		if (b->from != j->booked_to + 1)
			booking_of_nothing(j->c);
		j->booked_to = b->to;
		bookings_next(j->c);
	}
	if (b->has_row && b->store == j->i->store && b->incarnation == j->i->incarnation &&
	    b->from <= seq && (b->from == j->booked_to + 1 || j->is_unbooked)) {
		*ret = b->booking;
		j->is_unbooked = false;
		return;
	}
	if (j->is_unbooked)
		return;
	j->is_unbooked = true;
	if (b->has_row && b->store == j->i->store && b->incarnation == j->i->incarnation)
		snprintf(found, sizeof(found), "%" PRIu64 " to %" PRIu64, b->from, b->to);
	check_differ(j->c, "booking", "one booking", found,
		     "store %s, incarnation %u, entry %" PRIu64, j->store->code, j->i->incarnation,
		     seq);
}

/* The incarnation's last entry was read: any booking beyond it is one of nothing. */
static void end_bookings(struct journal *j)
{
	struct check_bookings *b = &j->c->bookings;

	if (!j->c->has_bookings)
		return;
	if (b->has_row && b->store == j->i->store && b->incarnation == j->i->incarnation &&
	    b->from == j->booked_to + 1 && b->to == j->walk.at.seq)
		bookings_next(j->c);
	while (b->has_row && b->store == j->i->store && b->incarnation == j->i->incarnation) {
		booking_of_nothing(j->c);
		bookings_next(j->c);
	}
}

/* ---- columns ---- */

static void differ(void *ctx, const char *column, const char *expected, const char *found)
{
	struct journal *j = ctx;

	check_differ(j->c, "journal", expected, found,
		     "store %s, incarnation %u, entry %" PRIu64 ", %s", j->store->code,
		     j->i->incarnation, j->walk.at.seq, column);
}

/* ---- signed heads and day seals ---- */

/* Whether the cursor's row belongs to an earlier entry than the one at hand (< 0), to it, or to a later
 * one. */
static int side(const struct journal *j, const struct pgcursor *rows)
{
	int64_t incarnation = pgc_int(rows, HEADS_INCARNATION), seq = pgc_int(rows, HEADS_SEQ);

	if (incarnation != j->entries.incarnation)
		return incarnation < j->entries.incarnation ? -1 : 1;
	return seq<(int64_t)j->entries.seq ? -1 : seq>(int64_t) j->entries.seq;
}

static void row_of_nothing(const struct journal *j, const struct pgcursor *rows, const char *check,
			   const char *found)
{
	check_differ(j->c, check, "nothing", found,
		     "store %s, incarnation %" PRId64 ", entry %" PRId64, j->store->code,
		     pgc_int(rows, HEADS_INCARNATION), pgc_int(rows, HEADS_SEQ));
}

/* Go to the signed head of the entry at hand, or if is_end, beyond the last one. True if there is one. */
static bool find_signed(struct journal *j, bool is_end)
{
	for (; j->has_signed && (is_end || side(j, &j->signed_heads) < 0);
	     j->has_signed = pgcursor_next(&j->signed_heads))
		row_of_nothing(j, &j->signed_heads, "signature", "a signed head without its entry");
	return j->has_signed && side(j, &j->signed_heads) == 0;
}

static void check_signed(struct journal *j)
{
	const void *signed_head;
	size_t len;

	if (!find_signed(j, false))
		return;
	signed_head = pgc_bytes(&j->signed_heads, HEADS_SIGNED, &len);
	check_walk_signed(j->c, &j->walk, "journal", j->i, TRIB__V1__DIRECTION__UP, j->i->sign_key,
			  signed_head, len);
	j->has_signed = pgcursor_next(&j->signed_heads);
}

static bool find_seal(struct journal *j, bool is_end)
{
	for (; j->has_seal && (is_end || side(j, &j->seals) < 0);
	     j->has_seal = pgcursor_next(&j->seals))
		row_of_nothing(j, &j->seals, "day_seal", "a sealed day");
	return j->has_seal && side(j, &j->seals) == 0;
}

#define SEAL_FORMAT "%s, at %" PRId64 " us by %s, till: %s%" PRId64 " in %s%" PRId64 ", differs: %d"

static void check_seal(struct journal *j, const Trib__V1__Entry *e)
{
	const Trib__V1__DaySealed *m = e->day_sealed;
	char expected[256], found[256] = "nothing", day[16];

	snprintf(expected, sizeof(expected), SEAL_FORMAT, check_day_text(m->day, day),
		 e->wall_ms * 1000, e->operator_ != NULL ? e->operator_ : "nobody",
		 m->has_pos_stored_value ? "" : "no ", m->pos_stored_value,
		 m->has_pos_count ? "" : "no ", m->pos_count, m->is_mismatch != 0);
	if (find_seal(j, false)) {
		const struct pgcursor *r = &j->seals;

		snprintf(found, sizeof(found), SEAL_FORMAT,
			 check_day_text(pgc_date(r, SEALS_BUSINESS_DAY), day), pgc_us(r, SEALS_AT),
			 pgc_null(r, SEALS_OPERATOR) ? "nobody" : pgc_text(r, SEALS_OPERATOR),
			 pgc_null(r, SEALS_POS_STORED_VALUE) ? "no " : "",
			 pgc_int(r, SEALS_POS_STORED_VALUE),
			 pgc_null(r, SEALS_POS_COUNT) ? "no " : "", pgc_int(r, SEALS_POS_COUNT),
			 pgc_int(r, SEALS_IS_MISMATCH) != 0);
		if (j->entries.seq > j->i->proven.journal.seq)
			check_note_row(j->c, TABLE_SEAL, &(uint64_t){ 0 }, r, SEALS_HASH);
		j->has_seal = pgcursor_next(&j->seals);
	}
	if (strcmp(expected, found) != 0)
		check_differ(j->c, "day_seal", expected, found,
			     "store %s, incarnation %u, entry %" PRIu64, j->store->code,
			     j->i->incarnation, j->entries.seq);
}

/* ---- entries ---- */

/* A later proof reads the entry again if it is repaired, and then has no hash chain to verify it
 * with. */
static void note_quarantined(struct journal *j, const struct journal_value *bytes)
{
	struct refold_quarantine *q = growing_find(
		&j->c->refold.quarantine,
		&(struct refold_position){ j->i->store, j->i->incarnation, j->entries.seq });

	crypto_generichash(q->hash, sizeof(q->hash), bytes->data, bytes->len, NULL, 0);
}

static void check_entry(struct journal *j, const struct journal_value *bytes)
{
	struct check_run *c = j->c;
	const char *why = "the bytes are not an entry";
	struct refold_booking booking;
	Trib__V1__Entry *e = NULL;
	uint64_t seq = j->entries.seq;
	struct journal_row want = { .amount = 0 };
	bool is_quarantined;
	int r;

	book(j, seq, &booking);
	is_quarantined = refold_is_quarantined(&c->refold, j->i->store, j->i->incarnation, seq);
	if (is_quarantined)
		note_quarantined(j, bytes);
	arena_reset(&c->arena);
	r = entry_unpack(bytes->data, bytes->len, j->i->store, j->i->incarnation, seq, &c->arena,
			 &e, &why);
	if (r < 0)
		e = NULL;
	want.entry = e;
	if (e != NULL &&
	    (!is_quarantined || check_repairs_keep(c, j->i, seq, bytes->data, bytes->len)))
		want.amount = entry_amount(e);
	journal_compare(&j->entries, &want, differ, j);
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_DAY_SEALED)
		check_seal(j, e);
	if (e != NULL && j->i->store != 0)
		refold_cover(&c->refold, e, &booking);
	if (is_quarantined)
		return;
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_QUARANTINED && j->i->store == 0)
		refold_quarantined(&c->refold, e->quarantined->node, e->quarantined->incarnation,
				   e->quarantined->seq, e->quarantined->reason);
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_REPAIRED && j->i->store == 0)
		check_repairs_note(c, bytes->data, bytes->len, &booking);
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_PERIOD_CLOSED && j->i->store == 0)
		check_period_note(c, e->period_closed);
	/* It changes the home of accounts that no entry names. */
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_STORE_CLOSED && !check_folds_all(c))
		c->full_proof_reason = "store_closed";
	if (e == NULL || refold_entry(&c->refold, e, &booking, &why) < 0) {
		differ(j, "bytes", "a valid entry", why);
		return;
	}
	check_price(c, j->i, e);
	check_memberships(c, e);
	check_savings(c, e);
	check_budgets(c, e);
	check_shifts(c, e);
	check_stock(c, e);
	check_imports(c, e);
	check_items(c, e);
	check_sums(c, e);
	check_decisions(c, e, false);
}

/* DP6 An earlier step has folded the entry. Compare it with the rows that no digest covers. */
static void check_entry_again(struct journal *j, const struct journal_value *bytes)
{
	struct check_run *c = j->c;
	const struct refold_position key = { j->i->store, j->i->incarnation, j->entries.seq };
	const struct refold_quarantine *q = growing_find(&c->refold.quarantine, &key);
	struct journal_row want = { .amount = 0 };
	Trib__V1__Entry *e = NULL;
	const char *why;
	bool is_booked;

	arena_reset(&c->arena);
	if (entry_unpack(bytes->data, bytes->len, key.store, key.incarnation, key.seq, &c->arena,
			 &e, &why) < 0)
		e = NULL;
	is_booked = e != NULL && (q == NULL || q->is_booked);
	want.entry = e;
	want.amount = is_booked ? entry_amount(e) : 0;
	journal_compare(&j->entries, &want, differ, j);
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_DAY_SEALED)
		check_seal(j, e);
	/* A new repair makes the calls below itself. They need an entry that folds. */
	if (!is_booked || growing_find(&c->repairs.all, &key) != NULL ||
	    fold_entry(e, &c->refold.fold, &why) < 0)
		return;
	check_budgets(c, e);
	check_shifts(c, e);
	check_stock(c, e);
}

static void begin_incarnation(struct journal *j, struct check_incarnation *i)
{
	i->is_walked = true;
	j->i = i;
	j->booked_to = j->c->goes_on ? i->proven.journal.seq : 0;
	j->is_unbooked = false;
	check_walk_begin(j->c, &j->walk, i->up_seed, &i->proven.journal);
	j->walk.signed_seq = j->c->skips_proven ? i->proven.signed_seq : 0;
	if (!j->c->skips_proven)
		j->c->n_to_read += i->proven.journal.seq;
	if (j->c->is_continued && i->proven.journal.seq > 0) /* checks the bookings up to there */
		book(j, i->proven.journal.seq, &(struct refold_booking){ 0 });
	if (i->proven.journal.seq > 0)
		check_repairs_fold(j->c, i, i->proven.journal.seq);
}

static void end_incarnation(struct journal *j)
{
	if (j->i == NULL)
		return;
	check_walk_end(j->c, &j->walk, "journal", j->i, &j->i->booked);
	end_bookings(j);
	j->i->signed_seq = j->walk.signed_seq;
	if (j->i->store != 0) /* HQ's own journal has no signed heads: nobody else gets it */
		j->c->n_unsigned += j->walk.at.seq - j->walk.signed_seq;
	j->i = NULL;
}

/* Check the store's incarnations before this one, of which no entry was read. */
static void walk_unread(struct journal *j, uint64_t before)
{
	struct check_run *c = j->c;

	for (size_t k = check_first_incarnation(c, j->store->store);
	     k < c->n_incarnations && c->incarnations[k].store == j->store->store; k++) {
		struct check_incarnation *i = &c->incarnations[k];

		if (!i->is_walked && i->incarnation < before) {
			begin_incarnation(j, i);
			end_incarnation(j);
		}
	}
}

/* Report an entry that a row has which was in an earlier row already, once for each such row. */
static void entry_is_twice(struct journal *j)
{
	if (!j->is_twice)
		check_differ(j->c, "journal", "once", "twice",
			     "store %s, incarnation %u, entries %" PRIu64 " to %" PRIu64,
			     j->store->code, j->i->incarnation, j->entries.seq,
			     j->entries.last_seq < j->walk.at.seq ? j->entries.last_seq :
								    j->walk.at.seq);
	j->is_twice = j->entries.seq < j->entries.last_seq;
}

static void check_next(struct journal *j)
{
	static const uint8_t none[1];
	const struct journal_reader *r = &j->entries;
	struct journal_value bytes = r->values[0];

	if (j->i == NULL || j->i->incarnation != r->incarnation) {
		struct check_incarnation *i =
			check_find_incarnation(j->c, j->store->store, r->incarnation);

		if (i == NULL) {
			check_differ(j->c, "journal", "nothing", "an entry",
				     "store %s, incarnation %u, entry %" PRIu64, j->store->code,
				     r->incarnation, r->seq);
			return;
		}
		end_incarnation(j);
		if (j->c->is_continued) /* their old bookings come first */
			walk_unread(j, i->incarnation);
		begin_incarnation(j, i);
	}
	if (j->c->skips_proven && r->seq <= j->i->proven.journal.seq)
		return; /* its row has newer entries, too */
	if (r->seq <= j->walk.at.seq) {
		entry_is_twice(j);
		return;
	}
	j->is_twice = false;
	if (bytes.data == NULL) /* the array is too short */
		bytes.data = none;
	check_walk_item(j->c, &j->walk, "journal", j->i, r->seq, bytes.data, bytes.len, r->head,
			r->head_len);
	check_signed(j);
	if (check_walk_is_proven(j->c, &j->walk, &j->i->proven.journal)) {
		check_entry_again(j, &bytes);
		check_count_entry(j->c);
		return;
	}
	check_entry(j, &bytes);
	if (j->i->store == 0)
		check_grants_limit(j->c);
	check_repairs_fold(j->c, j->i, r->seq);
	j->c->n_entries++;
	check_count_entry(j->c);
}

static void read_journal(struct journal *j, const char *beyond)
{
	struct check_run *c = j->c;
	int32_t store = j->store->store;
	struct sqltext rows = { 0 };

	pgcursor_open(&j->signed_heads, c->conn, "signed_heads", heads_sql, store, beyond);
	pgcursor_open(&j->seals, c->conn, "seals", seals_sql, store, beyond);
	j->has_signed = pgcursor_next(&j->signed_heads);
	j->has_seal = pgcursor_next(&j->seals);
	(void)check_beyond(c, store, false, "first_seq", JOURNAL_ROW_MAX - 1, &rows);
	journal_open(&j->entries, c->conn, store, rows.data);
	sqltext_finish(&rows);
	while (journal_next(&j->entries))
		check_next(j);
	(void)find_signed(j, true);
	(void)find_seal(j, true);
	end_incarnation(j);
	journal_close(&j->entries);
	pgcursor_close(&j->signed_heads);
	pgcursor_close(&j->seals);
}

void check_journal(struct check_run *c, const struct check_store *s)
{
	struct journal j = { .c = c, .store = s };
	struct sqltext beyond = { 0 };

	refold_begin(&c->refold);
	refold_inherit(&c->refold, s->store);
	if (check_beyond(c, s->store, false, "seq", 0, &beyond))
		read_journal(&j, beyond.data);
	sqltext_finish(&beyond);
	walk_unread(&j, UINT64_MAX);
	refold_end_incarnations(&c->refold, s->store);
	refold_end(&c->refold);
}
