/* Folds repaired entries. Called by check_journal.c.
 *
 * Such an entry was booked later than its position in the journal implies, and entries in between
 * may have covered a grant that it needs. So it is kept until its incarnation has been folded up to
 * Repaired.after_seq. */
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/check/check_run.h"

struct repair {
	struct refold_position key;
	Trib__V1__Entry *own; /* HQ's entry; owned */
	struct refold_booking booking;
	uint8_t *bytes; /* the repaired entry; owned */
	size_t len;
	size_t next; /* of the same moment: row + 1 */
	bool is_folded;
};

struct moment {
	struct refold_position key;
	size_t first, last; /* row + 1 */
};

void check_repairs_init(struct check_run *c)
{
	growing_init(&c->repairs.all, c->refold.grower, sizeof(struct repair),
		     sizeof(struct refold_position));
	growing_init(&c->repairs.moments, c->refold.grower, sizeof(struct moment),
		     sizeof(struct refold_position));
}

static struct repair *repair_at(const struct check_run *c, size_t number)
{
	return number != 0 ? growing_row(&c->repairs.all, number - 1) : NULL;
}

void check_repairs_finish(struct check_run *c)
{
	for (size_t i = 0; i < growing_n(&c->repairs.all); i++) {
		struct repair *x = growing_row(&c->repairs.all, i);

		trib__v1__entry__free_unpacked(x->own, NULL);
		c->refold.grower->release(x->bytes);
	}
	growing_finish(&c->repairs.all);
	growing_finish(&c->repairs.moments);
}

static void differ(struct check_run *c, const struct refold_position *k, const char *expected,
		   const char *found)
{
	check_differ(c, "repair", expected, found, "store %s, incarnation %u, entry %" PRIu64,
		     check_code(c, k->store), k->incarnation, k->seq);
}

/* Mark the entry as repaired. True if it is to be folded. */
static bool end_quarantine(struct check_run *c, const Trib__V1__Repaired *b)
{
	struct refold_position key = { b->node, b->incarnation, b->seq };
	struct refold_quarantine *q = growing_find(&c->refold.quarantine, &key);

	if (q == NULL || q->is_booked || q->is_void) {
		differ(c, &key, "an entry in quarantine", q == NULL ? "none" : "a repaired one");
		return false;
	}
	q->is_void = b->write_off != NULL && b->write_off->is_void;
	q->is_booked = !q->is_void;
	return q->is_booked;
}

static Trib__V1__Entry *unpack(const uint8_t *bytes, size_t len)
{
	Trib__V1__Entry *own = trib__v1__entry__unpack(NULL, len, bytes);

	if (own == NULL)
		pg_die(NULL, "memory");
	return own;
}

/* Takes `own`. */
static void add_repair(struct check_run *c, Trib__V1__Entry *own,
		       const struct refold_booking *booking)
{
	const Trib__V1__Repaired *b = own->repaired;
	struct repair *x;
	struct moment *m;

	x = growing_at(&c->repairs.all,
		       &(struct refold_position){ b->node, b->incarnation, b->seq });
	x->own = own;
	x->booking = *booking;
	m = growing_at(&c->repairs.moments,
		       &(struct refold_position){ b->node, b->incarnation, b->after_seq });
	if (m->last != 0)
		repair_at(c, m->last)->next = growing_n(&c->repairs.all);
	else
		m->first = growing_n(&c->repairs.all);
	m->last = growing_n(&c->repairs.all);
}

void check_repairs_note(struct check_run *c, const uint8_t *bytes, size_t len,
			const struct refold_booking *booking)
{
	Trib__V1__Entry *own = unpack(bytes, len);

	if (end_quarantine(c, own->repaired))
		add_repair(c, own, booking);
	else
		trib__v1__entry__free_unpacked(own, NULL);
}

void check_repairs_write(struct check_run *c, struct proof_file *f, uint8_t table)
{
	struct proof_key key = { table, 0, "", 0 };

	proof_file_clear(f, table);
	for (size_t i = 0; i < growing_n(&c->repairs.all); i++) {
		const struct repair *x = growing_row(&c->repairs.all, i);
		uint8_t *bytes;

		if (x->is_folded)
			continue;
		bytes = c->refold.grower->alloc(trib__v1__entry__get_packed_size(x->own));
		proof_file_put_bytes(f, &key, &x->booking, sizeof(x->booking), bytes,
				     trib__v1__entry__pack(x->own, bytes));
		free(bytes);
		key.part++;
	}
}

void check_repairs_read(struct check_run *c, struct proof_file *f, uint8_t table)
{
	struct proof_key key = { table, 0, "", 0 };
	struct refold_booking booking;
	uint8_t *bytes;
	size_t len;

	for (; proof_file_get_bytes(f, &key, &booking, sizeof(booking), &bytes, &len); key.part++) {
		add_repair(c, unpack(bytes, len), &booking);
		free(bytes);
	}
}

bool check_repairs_keep(struct check_run *c, const struct check_incarnation *i, uint64_t seq,
			const uint8_t *bytes, size_t len)
{
	struct repair *x = growing_find(&c->repairs.all,
					&(struct refold_position){ i->store, i->incarnation, seq });

	if (x == NULL)
		return false;
	x->bytes = memcpy(c->refold.grower->alloc(len + 1), bytes, len);
	x->len = len;
	return true;
}

/* The entry was in quarantine when the last proof saw it. */
static void read_again(struct check_run *c, const struct check_incarnation *i, uint64_t seq)
{
	const struct refold_quarantine *q = growing_find(
		&c->refold.quarantine, &(struct refold_position){ i->store, i->incarnation, seq });
	uint8_t hash[HEAD_BYTES] = { 0 };
	struct pgcursor rows;
	size_t len;

	pgcursor_open(&rows, c->conn, "repaired",
		      "SELECT bytes FROM trib.entry_at(%d, %u, %" PRIu64 ")", i->store,
		      i->incarnation, seq);
	if (pgcursor_next(&rows)) {
		const uint8_t *bytes = pgc_bytes(&rows, 0, &len);

		crypto_generichash(hash, sizeof(hash), bytes, len, NULL, 0);
		(void)check_repairs_keep(c, i, seq, bytes, len);
	}
	pgcursor_close(&rows);
	if (memcmp(hash, q->hash, sizeof(hash)) != 0)
		c->full_proof_reason = "logs_differ";
}

static void fold(struct check_run *c, const struct check_incarnation *i, const struct repair *x)
{
	const Trib__V1__WriteOff *w = x->own->repaired->write_off;
	const char *why = "no entry";
	Trib__V1__Entry *e;

	if (x->bytes == NULL && x->key.seq <= i->proven.journal.seq)
		read_again(c, i, x->key.seq);
	arena_reset(&c->arena);
	if (x->bytes == NULL || entry_unpack(x->bytes, x->len, i->store, i->incarnation, x->key.seq,
					     &c->arena, &e, &why) < 0) {
		differ(c, &x->key, "a valid entry", why);
		return;
	}
	check_sums(c, e); /* a write-off changes e */
	if ((w != NULL ? refold_written_off(&c->refold, e, w, &x->booking, &why) :
			 refold_entry(&c->refold, e, &x->booking, &why)) < 0) {
		differ(c, &x->key, "a valid entry", why);
		return;
	}
	check_decisions(c, e, w != NULL && w->has_refunded);
	if (w == NULL || !w->has_refunded) /* or else the refund counts for no receipt */
		check_memberships(c, e);
	if (w == NULL || !w->is_void)
		check_savings(c, e);
	check_budgets(c, e);
	check_shifts(c, e);
	check_stock(c, e);
	if (w == NULL) {
		check_price(c, i, e);
		check_items(c, e);
	} else if (!w->is_void && e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP) {
		check_items(c, e); /* its lot stands; other entries may have named any terms */
	}
}

void check_repairs_fold(struct check_run *c, const struct check_incarnation *i, uint64_t seq)
{
	const struct moment *m = growing_find(
		&c->repairs.moments, &(struct refold_position){ i->store, i->incarnation, seq });

	if (m == NULL)
		return;
	for (struct repair *x = repair_at(c, m->first); x != NULL; x = repair_at(c, x->next)) {
		fold(c, i, x);
		x->is_folded = true;
	}
}
