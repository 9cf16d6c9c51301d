/* Saves a full proof after each step, so that it can continue after an interruption. Called by check.c.
 *
 *   first snapshot   HQ's journal │ stores 1-40 │ stores 41-80 │ stores 81-…  killed
 *   next snapshot    new entries of HQ and of stores 1-80, stores 81-120 │ … │ the chain's tables, digests
 *
 * A step ends after a whole store. The proof that continues compares the tables of all stores again, so its result
 * is that of its own snapshot.
 *
 * Invariants
 *   DP4 A step is saved only if the proof has found no difference, and has verified all signatures so far. Otherwise
 *       an interruption could hide a difference.
 *   DP5 If the file fails while it has rows that the proof needs, the proof ends without a result. Otherwise it would
 *       report the missing rows as differences.
 *   DP6 If anybody has written or deleted a row of a store's logs after the step that read it, the proof verifies these
 *       logs again from their first entry. Otherwise a full proof could pass although an old entry is wrong.
 *   DP7 If a store's rows of stock, shifts and budgets are as its step left them, but a new entry should have changed
 *       them, the proof begins again. Otherwise it would not find the missing row. */
#include "common/io/fault.h"
#include "hq/io/check/check_kept.h"
#include "hq/io/check/check_steps.sql.h"

/* A step rewrites pages all over the file. So a long proof makes its steps up to this many times as long. */
#define STRETCH_MAX 16

/* The digest of the store's rows up to the ends of an earlier step, or else up to the present ends. */
static int64_t read_versions(struct check_run *c, int32_t store, bool is_earlier)
{
	struct sqltext arrays[3] = { 0 };
	struct pgcursor rows;
	int64_t digest;

	for (size_t k = check_first_incarnation(c, store);
	     k < c->n_incarnations && c->incarnations[k].store == store; k++) {
		const struct check_incarnation *i = &c->incarnations[k];

		sqltext_item_int(&arrays[0], i->incarnation);
		sqltext_item_int(&arrays[1],
				 (int64_t)(is_earlier ? i->proven.journal : i->booked).seq);
		sqltext_item_int(&arrays[2], (int64_t)(is_earlier ? i->proven.down : i->down).seq);
	}
	for (size_t k = 0; k < 3; k++)
		sqltext_array_end(&arrays[k]);
	pgcursor_open(&rows, c->conn, "versions", versions_sql, store, arrays[0].data,
		      arrays[1].data, arrays[2].data);
	digest = pgcursor_next(&rows) ? pgc_int(&rows, VERSIONS_DIGEST) : 0;
	pgcursor_close(&rows);
	for (size_t k = 0; k < 3; k++)
		sqltext_finish(&arrays[k]);
	return digest;
}

void check_steps_begin_store(struct check_run *c, int32_t store)
{
	struct check_daily *d = c->daily;
	int64_t digest = 0;
	bool is_done = c->is_continued && proof_file_get(d->file, KEPT_NTH(KEPT_VERSIONS, store),
							 &digest, sizeof(digest));

	if (c->is_continued)
		kept_require_file(c);
	d->store = store;
	for (enum kept t = 0; t <= KEPT_TOTALS; t++)
		d->sources[t].has_rows = c->goes_on || is_done;
	c->skips_proven = c->goes_on || (is_done && read_versions(c, store, true) == digest);
}

/* The table only grows, and no row of it changes. */
static void write_verdicts(struct check_run *c)
{
	for (size_t n = 0; n < growing_n(&c->refold.verdicts); n++) {
		const struct refold_verdict *v = growing_row(&c->refold.verdicts, n);

		proof_file_put_bytes(c->daily->file, KEPT_NTH(KEPT_VERDICTS, n), &v->key,
				     sizeof(v->key), v->bytes, v->len);
	}
}

static void read_verdicts(struct check_run *c)
{
	struct refold_verdict v;

	for (size_t n = 0; proof_file_get_bytes(c->daily->file, KEPT_NTH(KEPT_VERDICTS, n), &v.key,
						sizeof(v.key), &v.bytes, &v.len);
	     n++)
		*(struct refold_verdict *)growing_at(&c->refold.verdicts, &v.key) = v;
}

void kept_read_step(struct check_run *c)
{
	for (enum kept t = KEPT_RELEASED; t <= KEPT_RULE_VERSIONS; t++)
		kept_read_small(c, t);
	for (enum kept t = KEPT_MEMBERSHIPS; t < N_KEPT; t++)
		proof_file_clear(c->daily->file, (uint8_t)t);
	read_verdicts(c);
	check_repairs_read(c, c->daily->file, KEPT_REPAIRS);
	c->daily->has_evicted_grants = true;
	kept_require_file(c);
	check_rule_versions(c);
}

static void save_step(struct check_run *c, size_t n_stores)
{
	struct check_daily *d = c->daily;
	struct check_proof so_far;

	for (; d->n_saved_stores < n_stores; d->n_saved_stores++) {
		int32_t store = c->stores[d->n_saved_stores].store;
		int64_t digest = read_versions(c, store, false);

		proof_file_put(d->file, KEPT_NTH(KEPT_VERSIONS, store), &digest, sizeof(digest));
	}
	kept_evict_grants(c);
	kept_write_chain(c);
	for (enum kept t = KEPT_RELEASED; t <= KEPT_RULE_VERSIONS; t++)
		kept_write_small(c, t);
	write_verdicts(c);
	check_repairs_write(c, d->file, KEPT_REPAIRS);
	so_far = c->proof;
	so_far.n_entries += c->n_entries;
	proof_file_commit_step(d->file, KEPT_NTH(KEPT_STEP, 0), &so_far, sizeof(so_far));
	kept_require_file(c);
	d->n_saved_entries = c->n_read;
	FAULT_POINT("check.after_step");
}

void check_steps_end_store(struct check_run *c, size_t n_stores)
{
	const struct check_daily *d = c->daily;
	uint64_t n = c->n_read - d->n_saved_entries;

	if (c->goes_on || d->is_temporary || !d->is_recovered || n < c->step_entries)
		return;
	if (n < c->n_to_read / STRETCH_MAX && n < c->step_entries * STRETCH_MAX)
		return;
	check_signatures_wait(c);
	if (c->n_differences == 0)
		save_step(c, n_stores);
}
