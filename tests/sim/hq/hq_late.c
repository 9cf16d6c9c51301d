/* Reads what ingest must know of a late entry, and writes what its verdict says, like book_late.c and
 * book_fill_late.c. Called by hq_write.c and hq_group.c. */
#include "common/core/money.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

static void read_receipt(struct hq *h, const struct receipt_key *key, size_t cell,
			 struct late_facts *ret)
{
	const struct host_tables *t =
		h->t->streams[hq_stream_of(h, key->store, key->incarnation)].t;
	const struct receipt_row *row = hq_find_receipt(h, key);

	ret->receipt.is_found = (uint64_t)key->seq <= t->n_entries;
	if (!ret->receipt.is_found)
		return;
	ret->receipt.amount = entry_amount(t->entries[key->seq].entry);
	ret->receipt.holder = holder_of(key->store, key->incarnation);
	if (row == NULL)
		return;
	ret->receipt.holder = row->is_at_hq ? 0 : row->holder;
	ret->receipt.refunded = row->refunded;
	ret->receipt.has_left = (row->has_left >> cell & 1) != 0;
	ret->receipt.own_refunded = row->own_refunded[cell];
	ret->receipt.own_points = AMOUNT_MAX; /* these tables do not count a receipt's points */
	ret->receipt.points_used = 2 * AMOUNT_MAX;
}

void hq_read_late(struct hq *h, const Trib__V1__Entry *e, struct late_facts *ret)
{
	size_t cell = hq_cell_of(h, entry_holder(e));
	struct receipt_change c;
	struct hq_account *a;

	*ret = (struct late_facts){ .open_day = e->business_day };
	if (receipt_change_of(e, &c))
		read_receipt(h, &c.key, hq_cell_of(h, holder_of(e->node, e->incarnation)), ret);
	if (world_customer(h->w, e) == WORLD_WALK_INS)
		return;
	a = &h->t->accounts[world_member(h->w, e->account.data)];
	ret->points_owed = hq_debt_of(a, entry_holder(e))->owed;
	ret->points_passed = hq_debt_of(a, entry_holder(e))->released;
	for (size_t i = 0; i < e->n_effects; i++) {
		const struct lot_row *row = hq_find_lot(a, e->effects[i]->lot);
		size_t at = hq_cell_of(h, entry_slice_holder(e, e->effects[i]));

		if (row != NULL)
			ret->lots[i] = (struct late_lot){
				.held = { row->cells[at].principal, row->cells[at].bonus },
				.released = row->released[cell],
				.lost = row->lost[cell],
				.issued = { row->terms.issued_principal, row->terms.issued_bonus }
			};
	}
}

const struct ingest_group *hq_build(struct hq *h)
{
	const struct ingest_group *g = ingest_build(h->ingest, world_wall_ms(h->w));
	static struct late_facts facts;

	if (g != NULL || ingest_lacking_late(h->ingest) == NULL)
		return g;
	hq_read_late(h, ingest_lacking_late(h->ingest), &facts);
	ingest_set_late(h->ingest, &facts);
	return ingest_build(h->ingest, world_wall_ms(h->w));
}

void hq_raise_lot(struct hq *h, struct hq_account *a, int64_t lot, int64_t fen)
{
	for (size_t i = 0; i < a->n_lots && fen != 0; i++) {
		if (a->lots[i] > 0 && lot_uncredit(a->lots[i]) == lot_uncredit(lot))
			DISK_SET(&h->disk, a->rows[i].excess, a->rows[i].excess + fen);
	}
}

static void note_missing(struct hq *h, const Trib__V1__Entry *verdict, struct entry_row *row)
{
	struct hq_account *a = &h->t->accounts[world_member(h->w, verdict->account.data)];
	Trib__V1__Missing why = verdict->booked_late->missing;
	size_t cell = hq_cell_of(h, entry_holder(row->entry));

	row->lacks = heap_alloc(&h->w->heap, verdict->n_effects * sizeof(*row->lacks));

	for (size_t i = 0; i < verdict->n_effects; i++) {
		const Trib__V1__SliceEffect *s = verdict->effects[i];
		struct lot_row *lot = hq_lot_at(h, a, s->lot, (int32_t)s->unit);

		disk_touch(&h->disk, lot, sizeof(*lot));
		lot->released[cell].principal -= s->principal;
		lot->released[cell].bonus -= s->bonus;
		if (why == TRIB__V1__MISSING__MISSING_LOST) {
			lot->lost[cell].principal += s->principal;
			lot->lost[cell].bonus += s->bonus;
			if (s->principal + s->bonus < 0)
				row->lacks[row->n_lacks++] = *s;
			else
				row->lost += s->principal + s->bonus;
			world_mark(h->w, MARK_SPENT_TWICE);
		}
		if (why == TRIB__V1__MISSING__MISSING_RETURNED) {
			struct hq_cell *pool = &lot->cells[HQ_POOL];

			world_mark(h->w, MARK_RETURNED_TWICE);
			if (world_has_mutant(h->w, MUTANT_WHOLE_RETURN))
				DISK_SET(&h->disk, *pool,
					 ((struct hq_cell){ pool->principal + s->principal,
							    pool->bonus + s->bonus }));
		}
	}
}

void hq_write_late(struct hq *h, const struct ingest_group *g)
{
	const Trib__V1__Entry *e = g->late;
	uint32_t stream = hq_stream_of(h, e->node, e->incarnation);
	struct stream_row *of = &h->t->streams[stream];
	struct entry_row *row = &of->t->entries[e->seq];
	struct receipt_change c;

	world_mark(h->w, MARK_LATE_ENTRY);
	DISK_SET(&h->disk, h->t->last_booked, row);
	if (e->body_case == TRIB__V1__ENTRY__BODY_INCARNATION_ENDED) {
		DISK_SET(&h->disk, of->state, INCARNATION_ENDED);
		hq_note_release(h, stream);
	}
	if (!late_needs_verdict(e))
		return;
	if (!e->has_account)
		world_mark(h->w, MARK_WALK_IN_LATE);
	for (size_t i = 0; i < e->n_effects; i++)
		hq_raise_lot(h, &h->t->accounts[world_member(h->w, e->account.data)],
			     e->effects[i]->lot, late_excess(e, g->verdict, i));
	disk_touch(&h->disk, row, sizeof(*row));
	if (world_customer(h->w, e) != WORLD_WALK_INS)
		note_missing(h, g->verdict, row);
	row->points_forgiven = g->verdict->points_owed;
	row->is_off_receipt = g->verdict->booked_late->is_receipt_gone;
	if (row->is_off_receipt && receipt_change_of(e, &c)) {
		size_t cell = hq_cell_of(h, holder_of(e->node, e->incarnation));
		int64_t *own = &hq_receipt_at(h, &c.key)->own_refunded[cell];

		DISK_SET(&h->disk, *own, *own + c.amount);
	}
	if (g->verdict->booked_late->refunded_twice > 0)
		world_mark(h->w, MARK_REFUNDED_TWICE);
}
