/* Books a group, like the statements of book_sql.c. What those refuse, HQ quarantines; here a
 * refusal fails the chain, unless a fault explains it. Called by hq_write.c. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

uint32_t hq_stream_of(const struct hq *h, int32_t node, uint32_t incarnation)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct agent_identity *id = &h->t->streams[i].host->id;

		if (id->node == node && id->incarnation == incarnation)
			return i;
	}
	world_fail(h->w, "HQ knows no journal %d.%u", node, incarnation);
}

/* ---- journal and cursors ---- */

static void put_entries(struct hq *h, const struct ingest_group *g)
{
	for (size_t i = 0; i < g->n_cursors; i++) {
		const struct cursor_row *c = &g->cursors[i];

		if (c->stream != UINT32_MAX && c->from.seq != h->t->streams[c->stream].t->n_entries)
			world_fail(h->w, "a cursor is not where ingest has it");
		if (c->stream == UINT32_MAX && c->from.seq != h->t->journal.seq)
			world_fail(h->w, "HQ's own journal does not end where ingest has it");
		if (c->stream == UINT32_MAX)
			DISK_SET(&h->disk, h->t->journal, c->to);
	}
	for (size_t i = 0; i < g->n_rows && g->rows[i].store != 0; i++) {
		const struct journal_row *row = &g->rows[i];
		const struct stream_row *of =
			&h->t->streams[hq_stream_of(h, row->store, row->incarnation)];
		struct host_tables *t = of->t;
		struct entry_row *to = &t->entries[row->seq];

		*to = (struct entry_row){ .bytes = row->bytes, .len = row->len };
		memcpy(to->head, row->head, HEAD_BYTES);
		to->entry = trib__v1__entry__unpack(&world_arena(h->w)->allocator, row->len,
						    row->bytes);
		DISK_SET(&h->disk, t->n_entries, row->seq);
		if (of->stranded_seq != 0 && row->entry->down_seq >= of->stranded_seq)
			world_mark(h->w, MARK_LATE_COVER);
	}
}

/* ---- accounts ---- */

/* The store that an opening asks for as the home (MC7). */
static size_t chosen_home(const struct world *w, const struct opened_row *o)
{
	const char *home = o->entry->account_opened->home;
	size_t own = setup_store_of(o->store);

	if (home == NULL || strcmp(w->stores[own]->id.store, AGENT_ONLINE_STORE) != 0)
		return own;
	for (size_t i = 0; i < w->n_stores; i++) {
		if (strcmp(w->stores[i]->id.store, home) == 0)
			return i;
	}
	return own;
}

static void open_accounts(struct hq *h, const struct ingest_group *g)
{
	for (size_t i = 0; i < g->n_opened; i++) {
		const struct opened_row *o = &g->opened[i];
		size_t member = world_member(h->w, o->entry->account.data);
		struct hq_account *a = &h->t->accounts[member];

		if (!a->is_known) {
			size_t home = chosen_home(h->w, o);

			DISK_SET(&h->disk, a->home, h->t->successor_store_of[home]);
			if (home != setup_store_of(o->store)) {
				DISK_SET(&h->disk, a->are_facts_due[a->home], true);
				DISK_SET(&h->disk, a->are_facts_due[setup_store_of(o->store)],
					 true);
			}
			DISK_SET(&h->disk, a->is_known, true);
			strncpy(a->type, o->entry->account_opened->account_type,
				sizeof(a->type) - 1);
		} else if (a->home != setup_store_of(o->store)) {
			DISK_SET(&h->disk, a->are_facts_due[setup_store_of(o->store)], true);
		}
		if (o->entry->account_opened->has_member)
			DISK_SET(&h->disk, a->has_member, true);
	}
}

struct debt_row *hq_debt_of(struct hq_account *a, int32_t holder)
{
	return &a->debts[setup_store_of(holder_node(holder))][holder_incarnation(holder)];
}

static void change_debts(struct hq *h, const struct ingest_group *g)
{
	for (size_t i = 0; i < g->owed.n; i++) {
		const struct owed_delta *d = cells_sorted(&g->owed, i);
		struct hq_account *a = &h->t->accounts[world_member(h->w, d->key.account)];
		struct debt_row *debt = hq_debt_of(a, d->key.holder);

		if (!a->is_known || debt->owed + d->min_points_owed < 0)
			hq_refuse(h, "debt below nothing", d->key.account, 0, 0);
		DISK_SET(&h->disk, debt->owed, debt->owed + d->points_owed);
		DISK_SET(&h->disk, debt->has_entries, true);
	}
}

/* ---- receipts ---- */

struct receipt_row *hq_find_receipt(struct hq *h, const struct receipt_key *key)
{
	for (size_t i = 0; i < h->t->n_receipts; i++) {
		if (memcmp(&h->t->receipts[i].key, key, sizeof(*key)) == 0)
			return &h->t->receipts[i];
	}
	return NULL;
}

static struct receipt_row *add_receipt(struct hq *h, const struct receipt_key *key)
{
	const struct host_tables *t =
		h->t->streams[hq_stream_of(h, key->store, key->incarnation)].t;
	struct receipt_row *row = &h->t->receipts[h->t->n_receipts];

	if (h->t->n_receipts == HQ_MAX_RECEIPTS)
		world_fail(h->w, "HQ has room for %d receipts: fewer steps", HQ_MAX_RECEIPTS);
	if ((uint64_t)key->seq > t->n_entries)
		world_fail(h->w, "the books refuse a refund of what nobody sold");
	*row = (struct receipt_row){ .key = *key,
				     .amount = entry_amount(t->entries[key->seq].entry),
				     .holder = holder_of(key->store, key->incarnation) };
	DISK_SET(&h->disk, h->t->n_receipts, h->t->n_receipts + 1);
	return row;
}

struct receipt_row *hq_receipt_at(struct hq *h, const struct receipt_key *key)
{
	struct receipt_row *row = hq_find_receipt(h, key);

	return row != NULL ? row : add_receipt(h, key);
}

static const Trib__V1__Returned *copy_returned(struct heap *heap, const Trib__V1__Returned *from)
{
	Trib__V1__Returned *to;

	if (from == NULL)
		return NULL;
	to = heap_copy(heap, from, sizeof(*from));
	to->qty_milli = heap_copy(heap, from->qty_milli, from->n_qty_milli * sizeof(int64_t));
	to->amounts = heap_copy(heap, from->amounts, from->n_amounts * sizeof(int64_t));
	to->tenders = heap_copy(heap, from->tenders, from->n_tenders * sizeof(int64_t));
	return to;
}

static void change_receipt(struct hq *h, const struct receipt_sum *r)
{
	const uint8_t *account = r->is_walk_in ? NULL : r->account;
	const char *why = NULL;
	struct receipt_row *row;

	if ((uint64_t)r->key.seq >
	    h->t->streams[hq_stream_of(h, r->key.store, r->key.incarnation)].t->n_entries)
		hq_refuse(h, "refunds what nobody sold", account, r->key.seq, r->by);
	row = hq_receipt_at(h, &r->key);

	if (row->is_at_hq || row->holder != r->by)
		why = "refunds a receipt that is elsewhere";
	else if (row->refunded + r->min_refunded < 0 ||
		 row->refunded + r->max_refunded > row->amount)
		why = "refunds more than the receipt";
	else if (r->is_handed_over && r->handed != row->refunded + r->refunded)
		why = "hands a receipt over with another sum refunded";
	if (why != NULL)
		hq_refuse(h, why, account, r->key.seq, r->by);
	disk_touch(&h->disk, row, sizeof(*row));
	row->refunded += r->refunded;
	row->returned = copy_returned(&h->w->heap, r->returned);
	if (!r->is_handed_over)
		return;
	row->is_at_hq = true;
	if (++row->n_moves == 2)
		world_mark(h->w, MARK_RECEIPT_MOVED_TWICE);
}

static void undo(struct hq *h, const Trib__V1__Entry *e)
{
	uint32_t stream = hq_stream_of(h, e->node, e->reversal->of_incarnation);
	struct entry_row *of = &h->t->streams[stream].t->entries[e->reversal->of_seq];

	if (of->is_undone)
		hq_refuse(h, "reverses an entry again", e->account.data, 0, e->node);
	DISK_SET(&h->disk, of->is_undone, true);
}

/* ---- all of it ---- */

/* I9 of oracle.h */
static void check_postings(struct hq *h, const struct ingest_group *g)
{
	int64_t diff[LEDGER_UNIT_USES + 1] = { 0 };

	for (size_t i = 0; i < g->postings.n; i++) {
		const struct posting_sum *p = cells_sorted(&g->postings, i);

		diff[p->key.unit] += p->debit - p->credit;
	}
	for (size_t i = 0; i <= LEDGER_UNIT_USES; i++) {
		if (diff[i] != 0)
			world_fail(h->w, "a group's debits are not its credits");
	}
}

static void write_sums(struct hq *h, const struct ingest_group *g)
{
	check_postings(h, g);
	open_accounts(h, g);
	if (g->late != NULL)
		hq_write_late(h, g);
	hq_change_holdings(h, g);
	change_debts(h, g);
	for (size_t i = 0; i < g->receipts.n; i++)
		change_receipt(h, cells_sorted(&g->receipts, i));
	hq_note_coupon_uses(h, g);
	for (size_t i = 0; i < g->n_reversals; i++)
		undo(h, g->reversals[i]->entry);
}

bool hq_write_sums(struct hq *h, const struct ingest_group *g)
{
	if (setjmp(h->refused) != 0) {
		world_say(h->w, "the books refuse: %s", h->refusal);
		disk_roll_back(&h->disk);
		return false;
	}
	write_sums(h, g);
	return true;
}

/* I17 of oracle.h */
static void check_order(struct hq *h, const struct journal_row *row)
{
	uint32_t stream = hq_stream_of(h, row->store, row->incarnation);
	const struct entry_row *first;

	if (world_customer(h->w, row->entry) == WORLD_WALK_INS ||
	    h->t->streams[stream].t->entries[row->seq].is_quarantined)
		return;
	first = hq_first_quarantined(h, stream, world_member(h->w, row->entry->account.data));
	if (first != NULL && first->entry->seq < row->seq)
		world_fail(h->w, "an entry of %s overtakes one in quarantine",
			   h->t->streams[stream].host->line.name);
}

static void note_booking(struct hq *h, const struct journal_row *row)
{
	const struct entry_row *x =
		&h->t->streams[hq_stream_of(h, row->store, row->incarnation)].t->entries[row->seq];

	if (!x->is_quarantined)
		hq_note_booking(h, x->entry);
}

bool hq_write_group(struct hq *h, const struct ingest_group *g)
{
	put_entries(h, g);
	for (size_t i = 0; i < g->n_quarantined; i++)
		hq_quarantine(h, &g->quarantined[i]);
	for (size_t i = 0; i < g->n_rows && g->rows[i].store != 0; i++) {
		check_order(h, &g->rows[i]);
		note_booking(h, &g->rows[i]);
	}
	for (size_t i = 0; i < g->n_cursors; i++)
		hq_drop_transits(h, &g->cursors[i]);
	if (!hq_write_sums(h, g))
		return false;
	for (size_t i = 0; i < g->n_quarantined; i++)
		hq_make_room(h, &g->quarantined[i]);
	return true;
}
