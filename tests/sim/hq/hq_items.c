/* Keeps and reports the lots with an item, like account_items.c and the statement `lot_terms` of
 * book_sql.sql. Called by HQ's other files. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/items.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

struct hq_cell hq_held(const struct hq *h, const struct lot_row *row, size_t cell)
{
	struct hq_cell sum = row->cells[cell];

	for (size_t i = 0; i < h->t->n_transits; i++) {
		const struct transit_row *x = &h->t->transits[i];

		if (HQ_INCARNATION(x->stream) != cell || x->t.lot != row->terms.lot)
			continue;
		sum.principal += x->t.principal;
		sum.bonus += x->t.bonus;
	}
	return sum;
}

/* After a restore the pool may be below zero. */
static bool has_some(struct hq_cell c)
{
	return (c.principal | c.bonus) > 0;
}

/* True if a holder other than the cell `but` has some of the lot. */
static bool is_held(const struct hq *h, const struct lot_row *row, size_t but)
{
	for (size_t cell = 0; cell <= h->t->n_streams; cell++) {
		if (cell != but && has_some(hq_held(h, row, cell)))
			return true;
	}
	return false;
}

bool hq_has_item(const struct hq *h, size_t member, uint32_t stream, const char *item)
{
	const struct hq_account *a = &h->t->accounts[member];

	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		if (strcmp(row->terms.item.id, item) == 0 &&
		    is_held(h, row, HQ_INCARNATION(stream)))
			return true;
	}
	return false;
}

/* ---- facts ---- */

static void add_holder(struct hq *h, Trib__V1__ItemFact *f, size_t cell, struct hq_cell held)
{
	size_t i = 0;

	f->holders[f->n_holders] = hq_holder_of(h, cell);
	while (strcmp(f->holders[i]->store, f->holders[f->n_holders]->store) != 0)
		i++;
	f->n_holders += i == f->n_holders;
	f->holders[i]->principal += held.principal;
	f->holders[i]->bonus += held.bonus;
}

static Trib__V1__ItemFact *fact_of(struct hq *h, const struct lot_row *row)
{
	struct heap *heap = &h->w->heap;
	Trib__V1__ItemFact *f = heap_room(heap, sizeof(*f));
	const struct slice *s = &row->terms;

	trib__v1__item_fact__init(f);
	f->lot = s->lot;
	f->unit = (Trib__V1__Unit)s->unit;
	f->terms = heap_room(heap, sizeof(*f->terms));
	slice_put_terms(s, f->terms);
	item_put(f->terms, heap_copy(heap, s->item.id, strlen(s->item.id) + 1), &s->item);
	f->issuer_store = s->issuer == 0 ? hq_holder_of(h, HQ_POOL)->store :
					   h->w->stores[setup_store_of(s->issuer)]->id.store;
	f->holders = heap_room(heap, HQ_CELLS * sizeof(Trib__V1__HolderFact *));
	for (size_t cell = 0; cell <= h->t->n_streams; cell++) {
		struct hq_cell held = hq_held(h, row, cell);

		if (has_some(held))
			add_holder(h, f, cell, held);
	}
	return f;
}

/* Insert the lot into a list of the ITEMS_LISTED lots that end first. It has space for one more. */
static void insert(const struct lot_row **list, size_t *n, const struct lot_row *row)
{
	size_t i = *n;

	for (; i > 0 && item_is_sooner(&row->terms, &list[i - 1]->terms); i--)
		list[i] = list[i - 1];
	list[i] = row;
	*n += *n < ITEMS_LISTED;
}

/* A coupon is listed until the day after its last one. */
static bool is_listed(const struct hq *h, const struct lot_row *row)
{
	return slice_has_item(&row->terms) &&
	       (row->terms.unit == TRIB__V1__UNIT__UNIT_VALUE ||
		row->terms.item.last_day >= world_today(h->w) - 1) &&
	       is_held(h, row, HQ_CELLS);
}

static void list_unit(struct hq *h, const struct hq_account *a, int32_t unit,
		      Trib__V1__AccountFacts *f)
{
	const struct lot_row *list[ITEMS_LISTED + 1];
	size_t n = 0;

	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		if (row->terms.unit == unit && is_listed(h, row))
			insert(list, &n, row);
	}
	for (size_t i = 0; i < n; i++)
		f->items[f->n_items++] = fact_of(h, list[i]);
}

void hq_list_items(struct hq *h, size_t member, Trib__V1__AccountFacts *f)
{
	f->items = heap_room(&h->w->heap, ACCOUNT_MAX_ITEM_LOTS * sizeof(Trib__V1__ItemFact *));
	list_unit(h, &h->t->accounts[member], TRIB__V1__UNIT__UNIT_VALUE, f);
	list_unit(h, &h->t->accounts[member], TRIB__V1__UNIT__UNIT_USES, f);
}

/* ---- ingest ---- */

/* Like trib.notify_holders(). */
void hq_notify_holders(struct hq *h, size_t member, uint32_t cells)
{
	struct hq_account *a = &h->t->accounts[member];

	for (size_t i = 0; i < a->n_lots; i++)
		cells |= a->rows[i].has;
	for (size_t i = 0; i < h->t->n_transits; i++) {
		if (world_member(h->w, h->t->transits[i].t.account) == member)
			cells |= 1u << HQ_INCARNATION(h->t->transits[i].stream);
	}
	for (size_t i = 0; i < h->t->n_streams; i++) {
		size_t store = h->t->streams[i].host->store;

		if (store == a->home || (cells >> HQ_INCARNATION(i) & 1) != 0)
			DISK_SET(&h->disk, a->are_facts_due[store], true);
	}
}

/* G20 of ingest.h. Both sides are multiplied by what was issued. */
static bool is_skewed(const struct slice *terms, struct hq_cell held, const struct holding_delta *d)
{
	int64_t whole = terms->issued_principal + terms->issued_bonus;

	return d->skew * whole > llabs((d->skew_before + held.bonus) * whole -
				       (held.principal + held.bonus) * terms->issued_bonus);
}

void hq_check_item(struct hq *h, const struct lot_row *row, const struct holding_delta *d)
{
	struct lot_item named;

	if (d->is_plain && slice_has_item(&row->terms))
		hq_refuse(h, "treats a lot with an item as money", d->key.account, d->key.lot,
			  d->key.node);
	if (d->item_terms == NULL)
		return;
	if (is_skewed(&row->terms, row->cells[hq_cell_of(h, d->key.node)], d))
		hq_refuse(h, "does not take a package pro rata", d->key.account, d->key.lot,
			  d->key.node);
	named = item_of_terms(d->item_terms);
	if (d->is_item_disputed || !item_is_same(&named, &row->terms.item))
		hq_refuse(h, "names another item than its lot has", d->key.account, d->key.lot,
			  d->key.node);
	hq_notify_holders(h, world_member(h->w, d->key.account), 1u << hq_cell_of(h, d->key.node));
}
