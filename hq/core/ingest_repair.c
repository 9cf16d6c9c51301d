#include "hq/core/ingest_repair.h"

#include <assert.h>

#include "hq/core/ingest_private.h"

/* The entry, with its postings in g->fold. NULL: it can't be booked, whatever the books hold. */
static Trib__V1__Entry *read_entry(struct ingest *g, struct ingest_repair *x)
{
	const struct journal_row *row = &x->row;
	Trib__V1__Entry *e;

	x->reason = "malformed";
	x->detail = "too large to unpack";
	if (entry_unpack(row->bytes, row->len, row->store, row->incarnation, row->seq,
			 &g->now->arena, &e, &x->detail) < 0)
		return NULL;
	if (x->write_off != NULL)
		e->down_seq = 0; /* whatever it claims here, it covers nothing any more */
	x->reason = ingest_fold(g, &g->streams[x->stream], e, &x->detail);
	return x->reason == NULL ? e : NULL;
}

static void set_verdict(struct ingest_group *out, const Trib__V1__Entry *e,
			Trib__V1__Entry *verdict)
{
	assert(verdict != NULL); /* the arena is made for a whole group */
	out->late = e;
	out->verdict = verdict;
}

static void judge_anew(struct ingest *g, struct ingest_repair *x)
{
	const struct ingest_stream *of = &g->streams[x->stream];
	struct ingest_group *out = &g->now->group;
	struct cursor_row *c = &out->cursors[out->n_cursors++];

	*c = (struct cursor_row){ .stream = x->stream,
				  .store = of->store,
				  .incarnation = of->incarnation };
	/* The store may have gone on to newer rules since, which is no fault of this entry. */
	if (x->had_wrong_rules)
		c->rules = of->rules;
	if (!ingest_price(g, c, x->row.entry, &x->reason, &x->detail)) {
		x->lacking_rules = g->lacking_rules;
		return;
	}
	c->replaced.seq = 0;
	if (x->reason != NULL)
		return;
	if (x->late != NULL) {
		x->detail = late_fault(x->row.entry, x->late);
		if (x->detail != NULL) {
			x->reason = "inconsistent";
			return;
		}
		set_verdict(out, x->row.entry, late_judge(x->row.entry, x->late, &g->now->arena));
	}
	ingest_add_sums(g, &x->row, ingest_note_repair_date(g, x->row.entry));
	x->group = out;
}

static void write_off(struct ingest *g, struct ingest_repair *x, Trib__V1__Entry *e)
{
	struct ingest_group *out = &g->now->group;
	int64_t amount = entry_amount(e);
	int r = write_off_decide(e, &x->books, &g->now->arena, x->write_off);
	size_t n = 0;

	assert(r == 0); /* the arena is made for a whole group */
	/* The host has collected that debt. If it arrived after the write-off, it would stay for ever. */
	if (x->write_off->has_points_owed && x->books.may_inherit_debt) {
		x->reason = "inconsistent";
		x->detail =
			"first repair and release what the store's earlier host has of this account, "
			"and let a recovery end";
		return;
	}
	write_off_apply(x->write_off, e);
	if (x->late != NULL)
		set_verdict(out, e, late_pass(e, x->late->open_day, &g->now->arena));
	ingest_add_sums(g, &x->row, ingest_note_repair_date(g, x->row.entry));
	x->row.amount = amount;
	for (size_t i = 0; i < out->holdings.n;
	     i++) { /* it may spend expired value, or a package */
		struct holding_delta *d = &g->now->holding_rows[i];

		d->principal_spent_on = d->bonus_spent_on = 0;
		d->is_plain = false;
	}
	if (x->write_off->has_refunded)
		cells_clear(&out->receipts);
	if (x->books.is_receipt_refused)
		out->n_reversals = out->n_refunds = 0;
	for (size_t i = 0; i < out->n_tiers; i++) {
		if (out->tiers[i].is_given) /* its price stands, at whatever tier */
			out->tiers[n++] = out->tiers[i];
	}
	out->n_tiers = n;
	x->group = out;
}

void ingest_repair(struct ingest *g, struct ingest_repair *x)
{
	struct ingest_room *last = g->now;
	Trib__V1__Entry *e;

	assert(g->n_out == 0);
	g->now = &g->rooms[last == &g->rooms[0]]; /* io may still be reading the last group */
	ingest_clear_room(g->now);
	x->group = NULL;
	x->lacking_rules = 0;
	x->row.amount = 0;
	x->row.entry = e = x->is_discarded ? NULL : read_entry(g, x);
	x->lacks_late = e != NULL && x->late == NULL && ingest_is_late(&g->streams[x->stream], e);
	if (x->lacks_late) {
		/* The caller asks again. */
	} else if (e != NULL && x->write_off != NULL) {
		write_off(g, x, e);
	} else if (e != NULL) {
		judge_anew(g, x);
	} else if (x->write_off != NULL && g->streams[x->stream].state != INCARNATION_ACTIVE) {
		/* An entry may be left out only when its host can no longer sell. */
		x->write_off->has_is_void = x->write_off->is_void = 1;
		x->reason = NULL;
		x->group = &g->now->group;
	}
	ingest_sort(&g->now->group);
	g->now = last;
}
