/* Lets a books check (a proof) continue where the last one ended. Called by check.c.
 *
 *   the last proof's rows ──┬── new entries ──> rows now ──compare── rows of the books that were written since
 *                           └── the hashes of the books' rows ──XOR── PostgreSQL's digest of each whole table
 *
 * A row's xmin shows whether the row was written since the last proof, by ingest or by anybody
 * else. That is only a hint. The digest verifies all other rows: each must have the hash that it
 * had when it was proven.
 *
 * A full proof writes a new file. It also evicts the rows of its large tables to that file, so that
 * its memory does not grow with the chain. See check_steps.c.
 *
 * Invariants
 *   DP1 The proof file keeps only rows that were computed from entries, and only a proof that found
 *       no difference saves them. Otherwise a wrong row of the books could become the reference for
 *       later proofs.
 *   DP2 If the saved rows are not enough to decide whether something is correct, the proof starts
 *       again at the first entry.
 *   DP3 After a full proof has found a difference, no saved proof remains, so the next proof is a
 *       full one too. Otherwise a daily proof could pass while the difference still exists. */
#include <inttypes.h>
#include <sodium.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "hq/io/check/check_kept.h"
#include "hq/io/check/check_daily.sql.h"

struct kept_ends {
	struct refold_stream_key key;
	struct check_ends ends;
	uint8_t moves[16]; /* hash of the regions by which its entries were priced */
};

static struct growing *table_of(struct check_run *c, enum kept table)
{
	struct refold *r = &c->refold;
	struct growing *const all[N_KEPT] = {
		[KEPT_HOLDINGS] = &r->holdings,
		[KEPT_POSTINGS] = &r->postings,
		[KEPT_TOTALS] = &r->totals,
		[KEPT_POOL] = &r->pool,
		[KEPT_ACCOUNTS] = &r->accounts,
		[KEPT_CARDS] = &r->cards,
		[KEPT_DECIDED] = &r->decided,
		[KEPT_RECEIPTS] = &r->receipts,
		[KEPT_LOTS] = &r->lots,
		[KEPT_STREAMS] = &r->streams,
		[KEPT_LIABILITIES] = &r->liabilities,
		[KEPT_DEBTS] = &r->debts,
		[KEPT_QUARANTINE] = &r->quarantine,
		[KEPT_PERIODS] = &c->periods,
		[KEPT_TEXTS] = &r->texts,
		[KEPT_GRANTS] = &r->grants,
		[KEPT_RELEASED] = &r->released,
		[KEPT_REDATED] = &r->redated,
		[KEPT_INHERITED] = &r->inherited,
		[KEPT_DIGESTS] = &c->digests.parts,
		[KEPT_RULE_VERSIONS] = &c->rule_versions,
		[KEPT_MEMBERSHIPS] = &c->memberships,
		[KEPT_MEMBERSHIP_TEXTS] = &c->membership_texts,
		[KEPT_ITEMS] = &c->items,
		[KEPT_TRANSFERS] = &c->transfers,
	};

	return all[table];
}

/* ---- keeping rows ---- */

/* Make a row what the next proof must begin with. False: it needs no such row. */
static bool settle(enum kept table, void *row)
{
	struct refold_holding *holding = row;
	struct refold_posting *posting = row;
	struct refold_total *total = row;
	struct refold_receipt *receipt = row;
	struct refold_stream *stream = row;
	struct refold_debt *debt = row;
	struct refold_grant *grant = row;

	switch ((int)table) {
	case KEPT_HOLDINGS:
	case KEPT_POOL:
		holding->proven_principal = holding->principal;
		holding->proven_bonus = holding->bonus;
		holding->is_seen = false;
		break;
	case KEPT_POSTINGS:
		posting->proven_debit = posting->debit;
		posting->proven_credit = posting->credit;
		posting->is_seen = false;
		break;
	case KEPT_TOTALS:
		total->proven_count = total->count;
		total->proven_amount = total->amount;
		total->is_seen = false;
		break;
	case KEPT_RECEIPTS:
		receipt->proven_refunded = receipt->refunded;
		receipt->proven_moved_no = receipt->moved_no;
		receipt->is_seen = false;
		break;
	case KEPT_DECIDED:
		((struct refold_decided *)row)->is_seen = false;
		break;
	case KEPT_STREAMS:
		stream->covering = stream->last = stream->last_released = 0;
		break;
	case KEPT_DEBTS:
		debt->found = 0;
		return debt->owed != 0;
	case KEPT_QUARANTINE:
		((struct refold_quarantine *)row)->is_found = false;
		break;
	case KEPT_PERIODS:
		((struct check_period *)row)->is_seen = false;
		break;
	case KEPT_GRANTS:
		grant->is_seen = false;
		return !grant->is_covered;
	}
	return true;
}

void kept_require_file(struct check_run *c)
{
	const char *failure = proof_file_failure(c->daily->file);

	if (failure == NULL || c->goes_on || c->daily->is_compared)
		return;
	fprintf(stderr, "trib-hq: books-check: the full proof's %s: %s\n",
		c->daily->is_temporary ? "temporary file" : "file in HQ's data folder", failure);
	proof_file_close(c->daily->file);
	exit(1);
}

/* The rows that one store's entries need lie together. */
static struct proof_key key_of(const struct kept_source *s, const void *key)
{
	struct proof_key k = { (uint8_t)s->table, 0, key, s->of->cells.key_bytes };

	if (s->table <= KEPT_TOTALS)
		k.part = s->c->daily->store;
	else if (s->table == KEPT_POOL || s->table == KEPT_LOTS || s->table == KEPT_ITEMS)
		k.part = (int32_t)(*(const int64_t *)key >> 32); /* the lot's issuer */
	return k;
}

static bool load(struct growing_source *base, const void *key, void *ret_row)
{
	const struct kept_source *s = (const struct kept_source *)base;
	struct proof_key k = key_of(s, key);

	if (!s->has_rows)
		return false;
	memcpy(ret_row, key, k.len);
	if (proof_file_get(s->c->daily->file, &k, (uint8_t *)ret_row + k.len,
			   s->of->cells.row_bytes - k.len))
		return true;
	kept_require_file(s->c);
	return false;
}

static bool next(struct growing_source *base, bool is_first, void *ret_row)
{
	const struct kept_source *s = (const struct kept_source *)base;
	struct proof_file *f = s->c->daily->file;

	if (is_first)
		proof_file_scan(f, (struct proof_range){ (uint8_t)s->table, 0, UINT32_MAX });
	if (proof_file_next(f, ret_row, s->of->cells.key_bytes, s->of->cells.row_bytes))
		return true;
	kept_require_file(s->c);
	return false;
}

static void put_row(const struct kept_source *s, const struct proof_key *k)
{
	proof_file_put(s->c->daily->file, k, (const uint8_t *)k->key + k->len,
		       s->of->cells.row_bytes - k->len);
}

static int by_key(const void *x, const void *y)
{
	const struct proof_key *a = x, *b = y;

	if (a->part != b->part)
		return a->part < b->part ? -1 : 1;
	return memcmp(a->key, b->key, a->len);
}

/* In the order of their keys, so that each page of the file is written once. */
static void save(struct growing_source *base)
{
	struct kept_source *s = (struct kept_source *)base;
	size_t n = growing_n(s->of);
	struct proof_key *keys = s->of->grower->alloc((n + 1) * sizeof(*keys));

	for (size_t i = 0; i < n; i++)
		keys[i] = key_of(s, growing_row(s->of, i));
	qsort(keys, n, sizeof(*keys), by_key);
	for (size_t i = 0; i < n; i++)
		put_row(s, &keys[i]);
	free(keys);
	s->has_rows |= n > 0;
}

/* Settle all rows of a large table, and write them. */
static void keep_large(struct check_run *c, enum kept table)
{
	struct kept_source *s = &c->daily->sources[table];

	for (size_t i = 0; i < growing_n(s->of); i++)
		(void)settle(table, growing_row(s->of, i));
	save(&s->base);
	growing_clear(s->of);
	if (!s->base.has_evicted || table == KEPT_ACCOUNTS || table == KEPT_CARDS ||
	    table == KEPT_LOTS)
		return;
	for (struct growing_scan scan = { 0 }; growing_next(s->of, &scan);) {
		struct proof_key k = key_of(s, scan.copy);

		(void)settle(table, scan.copy);
		put_row(s, &k);
	}
}

/* The rows of a small table are numbered, so they come back in their order. */
void kept_write_small(struct check_run *c, enum kept table)
{
	const struct growing *g = table_of(c, table);

	proof_file_clear(c->daily->file, (uint8_t)table);
	for (size_t i = 0, n = 0; i < growing_n(g); i++) {
		if (!c->daily->is_compared || settle(table, growing_row(g, i)))
			proof_file_put(c->daily->file, KEPT_NTH(table, n++), growing_row(g, i),
				       g->cells.row_bytes);
	}
}

void kept_read_small(struct check_run *c, enum kept table)
{
	_Alignas(16) uint8_t row[GROWING_ROW_MAX];
	struct growing *g = table_of(c, table);

	for (size_t n = 0;
	     proof_file_get(c->daily->file, KEPT_NTH(table, n), row, g->cells.row_bytes); n++) {
		if (table == KEPT_GRANTS)
			refold_resume_grant(&c->refold, (const void *)row);
		else
			memcpy(growing_at(g, row), row, g->cells.row_bytes);
	}
}

/* If the file lost one text, the numbers in all accounts could mean other texts. */
static void hash_texts(const struct check_run *c, uint8_t ret[32])
{
	const struct growing *g = &c->refold.texts;

	crypto_generichash(ret, 32, growing_row(g, 0), growing_n(g) * g->cells.row_bytes, NULL, 0);
}

static const uint8_t *hash_moves(const struct check_incarnation *i, uint8_t ret[16])
{
	crypto_generichash(ret, 16, (const uint8_t *)i->moved_to, i->n_moves * sizeof(*i->moved_to),
			   NULL, 0);
	return ret;
}

void kept_write_chain(struct check_run *c)
{
	hash_texts(c, c->proof.texts);
	for (enum kept t = KEPT_POOL; t <= KEPT_GRANTS; t++) {
		if (t >= N_LARGE)
			kept_write_small(c, t);
		else if (c->daily->is_compared)
			keep_large(c, t);
		else
			growing_evict(table_of(c, t));
	}
	for (size_t n = 0; n < c->n_incarnations; n++) {
		const struct check_incarnation *i = &c->incarnations[n];
		struct kept_ends x = { { i->store, i->incarnation }, i->proven, { 0 } };

		(void)hash_moves(i, x.moves);
		if (i->is_walked)
			x.ends = (struct check_ends){ i->booked, i->down, i->signed_seq };
		proof_file_put(c->daily->file, KEPT_NTH(KEPT_ENDS, n), &x, sizeof(x));
	}
}

static void keep_all(struct check_run *c)
{
	kept_write_chain(c);
	for (enum kept t = KEPT_STEP; t < N_KEPT; t++)
		proof_file_clear(c->daily->file, (uint8_t)t);
	proof_file_put(c->daily->file, KEPT_NTH(KEPT_PROOF, 0), &c->proof, sizeof(c->proof));
	proof_file_commit(c->daily->file);
}

/* ---- going on ---- */

/* Another build may lay its rows out in another way. */
static void name_program(const struct check_run *c, uint8_t ret[32])
{
	struct stat program = { 0 };

	(void)stat("/proc/self/exe", &program);
	crypto_generichash(ret, 32,
			   (const uint8_t *)(const int64_t[]){ program.st_size, program.st_mtime },
			   2 * sizeof(int64_t), c->chain, sizeof(c->chain));
}

/* Read where the books stand now. Returns whether they have the last proof's last booking. */
static bool read_books(struct check_run *c, const struct check_proof *last, struct check_proof *ret,
		       char snapshot[64])
{
	struct pgcursor rows;
	bool has_booking = false;

	pgcursor_open(&rows, c->conn, "books", books_sql, (long long)last->booking_no);
	if (pgcursor_next(&rows)) {
		ret->epoch = pgc_int(&rows, BOOKS_HQ_EPOCH);
		ret->booking_no = pgc_int(&rows, BOOKS_BOOKING_NO);
		ret->booking_us = pgc_us(&rows, BOOKS_BOOKING_AT);
		ret->xid = pgc_int(&rows, BOOKS_XID);
		c->daily->is_recovered = pgc_int(&rows, BOOKS_IS_RECOVERED) != 0;
		has_booking = pgc_us(&rows, BOOKS_PROVEN_BOOKING_AT) == last->booking_us;
		snprintf(snapshot, 64, "%s", pgc_text(&rows, BOOKS_SNAPSHOT));
	}
	pgcursor_close(&rows);
	return has_booking;
}

/* On a connection of its own, but in our snapshot: so PostgreSQL reads its tables while we fold. */
static void ask_digests(struct check_run *c, const char *postgres, const char *snapshot)
{
	char sql[128];

	c->daily->digester = check_connect(postgres);
	snprintf(sql, sizeof(sql), "SET TRANSACTION SNAPSHOT '%s'", snapshot);
	pg_run(c->daily->digester, sql);
	if (!PQsendQuery(c->daily->digester, digests_sql))
		pg_die(c->daily->digester, "digests");
}

static void compare_digests(struct check_run *c)
{
	PGresult *r = PQgetResult(c->daily->digester);

	if (PQresultStatus(r) != PGRES_TUPLES_OK)
		pg_die(c->daily->digester, "digests");
	for (int i = 0; i < CHECK_TABLES; i++) {
		if ((uint64_t)pg_int(r, 0, i) != c->proof.digests[i])
			c->full_proof_reason = "rows_changed";
	}
	PQclear(r);
}

static void resume(struct check_run *c, const struct check_proof *last)
{
	uint8_t texts[sizeof(last->texts)];
	struct kept_ends x;
	uint8_t moves[sizeof(x.moves)];

	c->proof.n_entries = last->n_entries;
	c->proof.n_accounts = last->n_accounts;
	c->proof.n_evicted_grants = last->n_evicted_grants;
	memcpy(c->proof.digests, last->digests, sizeof(last->digests));
	c->proof.savings = last->savings;
	memcpy(c->proof.weights_key, last->weights_key, sizeof(last->weights_key));
	for (enum kept t = KEPT_POOL; t < N_LARGE; t++) {
		c->daily->sources[t].has_rows = true;
		c->daily->sources[t].base.has_evicted = c->is_continued;
	}
	for (enum kept t = N_LARGE; t <= KEPT_GRANTS; t++)
		kept_read_small(c, t);
	hash_texts(c, texts);
	if (memcmp(texts, last->texts, sizeof(texts)) != 0)
		c->full_proof_reason = "no_proof";
	for (size_t n = 0; proof_file_get(c->daily->file, KEPT_NTH(KEPT_ENDS, n), &x, sizeof(x));
	     n++) {
		struct check_incarnation *i =
			check_find_incarnation(c, x.key.store, x.key.incarnation);

		if (i == NULL || (c->is_continued && (i->booked.seq < x.ends.journal.seq ||
						      i->down.seq < x.ends.down.seq)))
			c->full_proof_reason = "restored";
		else if (c->is_continued && x.ends.journal.seq > 0 &&
			 memcmp(hash_moves(i, moves), x.moves, sizeof(moves)) != 0)
			c->full_proof_reason = "rows_changed";
		else
			i->proven = x.ends;
	}
	if (c->is_continued) {
		kept_read_step(c);
		return;
	}
	c->proven_booking_no = last->booking_no;
	snprintf(c->changed, sizeof(c->changed), "age(xmin) <= (SELECT age('%" PRIu32 "'::xid))",
		 (uint32_t)last->xid);
}

static void attach(struct check_run *c, enum kept table, size_t max_rows)
{
	struct kept_source *s = &c->daily->sources[table];

	*s = (struct kept_source){
		{ load, max_rows, false, save, next }, c, table, table_of(c, table), false
	};
	s->of->source = &s->base;
}

void check_daily_limit(struct check_run *c, struct growing *table)
{
	for (enum kept t = KEPT_MEMBERSHIPS; !c->goes_on && t < N_KEPT; t++) {
		if (table_of(c, t) == table)
			attach(c, t, check_max_rows(c));
	}
}

/* Returns the kind of file that it has opened. For PROOF_LAST, c->daily stays NULL if there is none. */
static enum proof_kind open_file(struct check_run *c, const char *data_dir, enum proof_kind kind)
{
	struct proof_file *file = NULL;

	while (proof_file_open(data_dir, kind, &file) < 0) {
		if (kind == PROOF_LAST)
			return kind;
		if (kind == PROOF_TEMPORARY)
			pg_die(NULL, "a temporary file");
		if (kind == PROOF_NEW)
			fputs("trib-hq: books-check: this proof cannot be kept: another one runs, or " PROOF_FILE
			      " cannot be made\n",
			      stderr);
		kind = kind == PROOF_STEPS ? PROOF_NEW : PROOF_TEMPORARY;
	}
	c->daily = c->refold.grower->alloc(sizeof(*c->daily));
	c->daily->file = file;
	c->daily->is_temporary = kind == PROOF_TEMPORARY;
	for (enum kept t = 0; t < N_LARGE; t++)
		attach(c, t, kind == PROOF_LAST || t <= KEPT_TOTALS ? 0 : check_max_rows(c));
	return kind;
}

void check_daily_begin(struct check_run *c, const char *data_dir, const char *postgres,
		       enum proof_kind kind)
{
	struct check_proof last = { 0 };
	char snapshot[64] = "";
	bool has_booking;

	kind = open_file(c, data_dir, kind);
	if (c->daily == NULL)
		c->full_proof_reason = "no_proof";
	if (c->daily == NULL || kind == PROOF_TEMPORARY)
		return;
	(void)proof_file_get(c->daily->file,
			     KEPT_NTH(kind == PROOF_LAST ? KEPT_PROOF : KEPT_STEP, 0), &last,
			     sizeof(last));
	name_program(c, c->proof.program);
	has_booking = read_books(c, &last, &c->proof, snapshot);
	if (kind == PROOF_NEW)
		return;
	if (memcmp(last.program, c->proof.program, sizeof(last.program)) != 0) {
		c->full_proof_reason = "no_proof";
	} else if (!has_booking || !c->daily->is_recovered || last.epoch != c->proof.epoch) {
		c->full_proof_reason = "restored";
	} else {
		c->goes_on = kind == PROOF_LAST;
		c->is_continued = !c->goes_on;
		ask_digests(c, postgres, snapshot);
		resume(c, &last);
	}
}

void check_daily_end_store(struct check_run *c)
{
	for (enum kept t = 0; !c->daily->is_temporary && t <= KEPT_TOTALS; t++)
		keep_large(c, t);
}

void check_daily_forget(struct check_run *c)
{
	if (c->daily != NULL && !c->goes_on)
		proof_file_forget(c->daily->file);
}

void check_daily_end(struct check_run *c)
{
	struct check_daily *d = c->daily;

	if (d == NULL)
		return;
	d->is_compared = true;
	if (c->goes_on && proof_file_failure(d->file) != NULL)
		c->full_proof_reason = "no_proof";
	if (!check_folds_all(c) && c->full_proof_reason == NULL && c->n_differences == 0)
		compare_digests(c);
	if (c->full_proof_reason == NULL && c->n_differences == 0 && d->is_recovered)
		keep_all(c);
	else if (c->full_proof_reason == NULL)
		check_daily_forget(c);
	if (proof_file_failure(d->file) != NULL)
		fprintf(stderr, "trib-hq: books-check: " PROOF_FILE ": %s\n",
			proof_file_failure(d->file));
	PQfinish(d->digester);
	proof_file_close(d->file);
	free(d);
	c->daily = NULL;
}
