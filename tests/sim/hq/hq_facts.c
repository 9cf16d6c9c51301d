/* Builds the facts that HQ sends to stores about an account: how much is in the pool, and how much
 * each store holds or has in transit. Called by hq_op.c and hq_wants.c. */
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/core/ledger/lot_records.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

static Trib__V1__HolderFact *new_holder(struct hq *h, const char *store)
{
	Trib__V1__HolderFact *x = heap_alloc(&h->w->heap, sizeof(*x));

	trib__v1__holder_fact__init(x);
	x->store = (char *)(uintptr_t)store;
	x->has_bonus = x->has_points = 1;
	return x;
}

static Trib__V1__HolderFact *new_stranded(struct hq *h)
{
	Trib__V1__HolderFact *x = new_holder(h, HOLDINGS_STRANDED);

	x->has_offline_since_ms = 1;
	x->offline_since_ms = world_wall_ms(h->w);
	return x;
}

Trib__V1__HolderFact *hq_holder_of(struct hq *h, size_t cell)
{
	uint32_t stream = (uint32_t)(cell - HQ_INCARNATION(0));
	Trib__V1__HolderFact *x;

	if (cell == HQ_POOL)
		return new_holder(h, HOLDINGS_HQ);
	if (hq_is_fenced(h, stream))
		return new_stranded(h);
	x = new_holder(h, h->t->streams[stream].host->id.store);
	x->has_offline_since_ms = !hq_is_reachable(h, stream);
	if (x->has_offline_since_ms)
		x->offline_since_ms =
			world_wall_ms(h->w) - (int64_t)(h->w->now_ms - h->links[stream].heard_ms);
	return x;
}

static Trib__V1__HolderFact *add_holder(Trib__V1__AccountFacts *f, Trib__V1__HolderFact *x)
{
	f->holders[f->n_holders++] = x;
	return x;
}

static void count(Trib__V1__AccountFacts *f, Trib__V1__HolderFact *x, int32_t unit,
		  int64_t principal, int64_t bonus)
{
	if (principal < 0 || bonus < 0)
		return;
	if (unit == TRIB__V1__UNIT__UNIT_POINTS) {
		x->points += principal;
		f->points += principal;
		return;
	}
	x->principal += principal;
	x->bonus += bonus;
	f->principal += principal;
	f->bonus += bonus;
}

static void count_cells(const struct hq_account *a, size_t cell, Trib__V1__AccountFacts *f,
			Trib__V1__HolderFact *x)
{
	for (size_t i = 0; i < a->n_lots; i++) {
		const struct lot_row *row = &a->rows[i];

		if (!slice_has_item(&row->terms))
			count(f, x, row->terms.unit, row->cells[cell].principal,
			      row->cells[cell].bonus);
	}
}

static void count_store(struct hq *h, size_t member, size_t store, Trib__V1__AccountFacts *f)
{
	const struct host *b = h->w->stores[store];
	Trib__V1__HolderFact *x = add_holder(f, hq_holder_of(h, HQ_INCARNATION(b->stream)));
	struct hq_account *a = &h->t->accounts[member];

	count_cells(a, HQ_INCARNATION(b->stream), f, x);
	for (size_t i = 0; i < h->t->n_transits; i++) {
		const struct transit_row *row = &h->t->transits[i];

		if (row->stream == b->stream && world_member(h->w, row->t.account) == member &&
		    !slice_has_item(&hq_find_lot(a, row->t.lot)->terms))
			count(f, x, row->t.unit, row->t.principal, row->t.bonus);
	}
}

static void count_stranded(struct hq *h, const struct hq_account *a, Trib__V1__AccountFacts *f)
{
	Trib__V1__HolderFact *x = add_holder(f, new_stranded(h));

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (hq_is_fenced(h, i))
			count_cells(a, HQ_INCARNATION(i), f, x);
	}
	f->n_holders -= x->principal + x->bonus + x->points == 0;
}

static void add_records(struct hq *h, const uint8_t *id, const Trib__V1__Entry *e,
			struct lot_record *list, size_t *n)
{
	if (e->has_account && memcmp(e->account.data, id, ACCOUNT_ID_BYTES) == 0 &&
	    lot_records_add(list, HQ_MAX_RECORDS, n, e) < 0)
		world_fail(h->w, "facts have room for %d lots", HQ_MAX_RECORDS);
}

size_t hq_lot_records(struct hq *h, const uint8_t *id, uint32_t reader,
		      struct lot_record ret[HQ_MAX_RECORDS])
{
	size_t n = 0;

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct host_tables *t = h->t->streams[i].t;

		for (uint64_t k = 1; i != reader && k <= t->n_entries; k++) {
			if (!t->entries[k].is_quarantined)
				add_records(h, id, t->entries[k].entry, ret, &n);
		}
	}
	for (const struct refund_row *x = h->t->refunds; x != NULL; x = x->before)
		add_records(h, id, x->entry, ret, &n);
	return n;
}

static void send_lots(struct hq *h, const uint8_t *id, uint32_t reader, Trib__V1__AccountFacts *f)
{
	struct lot_record list[HQ_MAX_RECORDS];
	size_t n = hq_lot_records(h, id, reader, list);

	f->lots = heap_room(&h->w->heap, n * sizeof(f->lots[0]));
	for (size_t i = 0; i < n; i++) {
		Trib__V1__LotFact *x = heap_alloc(&h->w->heap, sizeof(*x));

		trib__v1__lot_fact__init(x);
		x->has_expired = x->has_refunds = x->has_by_merchant = 1;
		x->has_gone = x->has_expired_bonus = x->has_given = x->has_to_balance = 1;
		x->lot = list[i].lot;
		x->expired = list[i].expired;
		x->refunds = list[i].refunds;
		x->by_merchant = list[i].by_merchant;
		x->gone = list[i].gone;
		x->expired_bonus = list[i].expired_bonus;
		x->given = list[i].given;
		x->to_balance = list[i].to_balance;
		f->lots[f->n_lots++] = x;
	}
}

Trib__V1__AccountFacts *hq_facts(struct hq *h, size_t member, uint32_t reader)
{
	struct hq_account *a = &h->t->accounts[member];
	Trib__V1__AccountFacts *f;

	if (!a->is_known)
		return NULL;
	f = heap_alloc(&h->w->heap, sizeof(*f));
	trib__v1__account_facts__init(f);
	f->account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, h->w->members[member].id };
	f->home_store = h->w->stores[a->home]->id.store;
	if (a->usual.store != 0)
		f->usual_store = h->w->stores[setup_store_of(a->usual.store)]->id.store;
	f->as_of_ms = world_wall_ms(h->w);
	f->account_type = (char *)(uintptr_t)a->type;
	f->has_status = 1;
	f->status = ACCOUNT_ACTIVE;
	f->has_bonus = f->has_points = f->has_has_member = 1;
	f->has_member = a->has_member;
	f->holders =
		heap_room(&h->w->heap, (WORLD_MAX_STORES + 2) * sizeof(Trib__V1__HolderFact *));
	count_cells(a, HQ_POOL, f, add_holder(f, hq_holder_of(h, HQ_POOL)));
	for (size_t i = 0; i < h->w->n_stores; i++) {
		if (!host_is_replaced(h->w->stores[i]))
			count_store(h, member, i, f);
	}
	count_stranded(h, a, f);
	f->points_passed = hq_debt_of(a, host_holder(h->t->streams[reader].host))->passed;
	f->has_points_passed = f->points_passed > 0;
	f->has_booked_seq = 1;
	f->booked_seq = h->t->streams[reader].t->n_entries;
	hq_list_items(h, member, f);
	send_lots(h, h->w->members[member].id, reader, f);
	return f;
}

const Trib__V1__AccountFacts *hq_holder_facts(struct hq *h, uint32_t stream)
{
	Trib__V1__AccountFacts *f = heap_alloc(&h->w->heap, sizeof(*f));

	trib__v1__account_facts__init(f);
	f->holders = heap_room(&h->w->heap, sizeof(Trib__V1__HolderFact *));
	add_holder(f, new_holder(h, h->t->streams[stream].host->id.store));
	return f;
}
