/* Replaces a store's box. Called by fault.c.
 *
 * The transaction that closes the old box's journal also strands what the box held and what was
 * under way to it, since nobody knows how much of that arrived (G9 of ingest.h). */
#include "tests/sim/box.h"
#include "tests/sim/hq.h"

static void strand(struct hq *h, struct lot_row *row, size_t to, int64_t principal, int64_t bonus)
{
	disk_touch(&h->disk, row, sizeof(*row));
	row->has |= 1u << to;
	row->cells[to].principal += principal;
	row->cells[to].bonus += bonus;
}

static bool strand_holding(struct hq *h, struct hq_account *a, size_t store)
{
	bool has_any = false;

	for (size_t i = 0; i < a->n_lots; i++) {
		struct hq_cell held = a->rows[i].cells[HQ_STORE(store)];

		strand(h, &a->rows[i], HQ_STRANDED(store), held.principal, held.bonus);
		a->rows[i].cells[HQ_STORE(store)] = (struct hq_cell){ 0 };
		has_any = has_any || held.principal + held.bonus > 0;
	}
	return has_any;
}

/* True if anything was under way. */
static bool strand_transits(struct hq *h, const struct box *b)
{
	size_t to = world_has_plant(h->w, PLANT_FENCE_TO_POOL) ? HQ_POOL : HQ_STRANDED(b->store);
	struct transit_row *rows = h->t->transits;
	size_t kept = 0, n = h->t->n_transits;

	disk_touch(&h->disk, rows, n * sizeof(*rows));
	for (size_t i = 0; i < n; i++) {
		const struct transit *t = &rows[i].t;
		struct hq_account *a = &h->t->accounts[world_member(h->w, t->account)];

		if (rows[i].stream == b->stream) {
			strand(h, hq_find_lot(a, t->lot), to, t->principal, t->bonus);
			if (h->t->streams[b->stream].stranded_seq == 0)
				h->t->streams[b->stream].stranded_seq = t->down_seq;
		} else {
			rows[kept++] = rows[i];
		}
	}
	DISK_SET(&h->disk, h->t->n_transits, kept);
	return kept < n;
}

void hq_fence(struct world *w, struct box *b)
{
	struct hq *h = w->hq;
	bool has_any = false;

	for (size_t i = 0; i < w->n_members; i++)
		has_any |= strand_holding(h, &h->t->accounts[i], b->store);
	if (has_any)
		world_mark(w, MARK_FENCED_HOLDING);
	if (strand_transits(h, b))
		world_mark(w, MARK_FENCED_UNDER_WAY);
	DISK_SET(&h->disk, h->t->streams[b->stream].is_fenced, true);
	disk_commit(&h->disk);
	ingest_set_life(h->ingest, b->stream, LIFE_ENDING);
}
