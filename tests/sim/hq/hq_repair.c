/* Keeps the quarantine and repairs its entries, like `hq/io/approvals/repair.c`. Called by hq_group.c,
 * hq_decide.c and hq.c. */
#include "hq/core/ingest_repair.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"
#include <string.h>
#include <sys/param.h>

/* ---- the quarantine ---- */

void hq_quarantine(struct hq *h, const struct quarantine_row *q)
{
	struct stream_row *of = &h->t->streams[hq_stream_of(h, q->store, q->incarnation)];
	struct entry_row *row = &of->t->entries[q->seq]; /* it is new */
	bool has_account = q->has_account && !world_is_nobody(q->account);
	bool has_key = has_account || q->is_walk_in;
	size_t member = has_account ? world_member(h->w, q->account) : WORLD_WALK_INS;

	if (!has_key && (of->state == INCARNATION_REVOKED || of->revoked_due != 0))
		return; /* it moves nothing */
	if (!has_key || !fault_is_unverified(h->w, member))
		world_fail(h->w, "entry %llu of %s is quarantined: %s, %s",
			   (unsigned long long)q->seq, of->host->line.name, q->reason, q->detail);
	if (q->is_walk_in)
		world_mark(h->w, MARK_WALK_IN_QUARANTINED);
	world_say(h->w, "entry %llu of %s is quarantined: %s", (unsigned long long)q->seq,
		  of->host->line.name, q->detail);
	world_mark(h->w, of->n_quarantined[member] > 0 ? MARK_BLOCKED : MARK_QUARANTINED);
	row->is_quarantined = row->was_quarantined = true;
	DISK_SET(&h->disk, of->n_quarantined[member], of->n_quarantined[member] + 1);
}

void hq_make_room(struct hq *h, const struct quarantine_row *q)
{
	size_t cell = HQ_INCARNATION(hq_stream_of(h, q->store, q->incarnation));
	struct hq_account *a;

	if (!q->has_account || world_is_nobody(q->account))
		return;
	a = &h->t->accounts[world_member(h->w, q->account)];
	for (const struct lot_row *row = a->rows; row < a->rows + a->n_lots; row++) {
		struct hq_cell held = hq_held(h, row, cell);
		int64_t over = MAX(held.principal - row->terms.issued_principal,
				   held.bonus - row->terms.issued_bonus);

		if (row->terms.lot > 0 && over > row->excess)
			hq_raise_lot(h, a, row->terms.lot, over - row->excess);
	}
}

static void find_blocked(const Trib__V1__Entry *e, uint8_t ret[ACCOUNT_ID_BYTES])
{
	if (e->has_account)
		memcpy(ret, e->account.data, ACCOUNT_ID_BYTES);
	else
		ingest_walk_in_key(e, ret);
}

void hq_load_blocks(struct hq *h)
{
	ingest_forget_blocks(h->ingest);
	if (world_has_mutant(h->w, MUTANT_BLOCK_FORGOTTEN))
		return;
	for (size_t i = 0; i < h->t->n_streams; i++) {
		const struct stream_row *of = &h->t->streams[i];

		for (uint64_t seq = 1; seq <= of->t->n_entries; seq++) {
			uint8_t key[ACCOUNT_ID_BYTES];

			if (!of->t->entries[seq].is_quarantined)
				continue;
			find_blocked(of->t->entries[seq].entry, key);
			ingest_block(h->ingest, of->host->id.node, of->host->id.incarnation, key,
				     1);
		}
	}
}

bool hq_is_blocked(const struct hq *h, uint32_t stream, const uint8_t *account)
{
	const struct agent_identity *id = &h->t->streams[stream].host->id;

	return ingest_is_blocked(h->ingest, id->node, id->incarnation, account);
}

struct entry_row *hq_first_quarantined(const struct hq *h, uint32_t stream, size_t member)
{
	struct entry_row *row = h->t->streams[stream].t->entries;

	if (h->t->streams[stream].n_quarantined[member] == 0)
		return NULL;
	while (!row->is_quarantined || world_customer(h->w, row->entry) != member)
		row++;
	return row;
}

/* ---- a repair ---- */

/* The store that takes over from this one, also by a closing that a recovery has yet to book; or the same. */
static size_t next_store(const struct hq *h, size_t store)
{
	if (h->t->successor_store_of[store] != store || !recovery_is_restored(h->recovery))
		return h->t->successor_store_of[store];
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct stream_row *of = &h->t->streams[i];

		if (of->host->store == store && of->successor_store_due != 0)
			return setup_store_of(of->successor_store_due);
	}
	return store;
}

static bool is_reached(const struct hq *h, size_t from, size_t to)
{
	for (size_t n = 0; n < h->w->n_stores && from != to; n++)
		from = next_store(h, from);
	return from == to;
}

bool hq_may_inherit_debt(const struct hq *h, uint32_t stream, size_t member)
{
	for (uint32_t i = 0; i < h->t->n_streams && !hq_is_fenced(h, stream); i++) {
		const struct stream_row *of = &h->t->streams[i];

		if (i != stream &&
		    is_reached(h, of->host->store, h->t->streams[stream].host->store) &&
		    (of->n_quarantined[member] > 0 ||
		     hq_debt_of(&h->t->accounts[member], host_holder(of->host))->owed > 0))
			return true;
	}
	return false;
}

/* Like trib.held_of(). */
static void read_books(struct hq *h, const struct hq_op *op, struct write_off_books *ret)
{
	struct hq_account *a = &h->t->accounts[op->member];
	struct write_off_lot *lots = heap_alloc(&h->w->heap, a->n_lots * sizeof(*lots));
	const Trib__V1__Entry *e = hq_first_quarantined(h, op->stream, op->member)->entry;
	const struct debt_row *debt = hq_debt_of(a, host_holder(h->t->streams[op->stream].host));

	for (size_t i = 0; i < a->n_lots; i++) {
		const struct lot_row *row = &a->rows[i];
		const Trib__V1__SliceEffect s = { .lot = a->lots[i] };
		size_t cell = hq_cell_of(h, entry_slice_holder(e, &s));
		struct hq_cell here = row->cells[cell], all = hq_all_of(h, row);
		int64_t bonus = row->terms.issued_bonus;

		if (world_has_mutant(h->w, MUTANT_WHOLE_WRITE_OFF))
			here = (struct hq_cell){ 0 };
		lots[i] = (struct write_off_lot){
			.lot = a->lots[i],
			.here = { here.principal, here.bonus },
			.all = { all.principal, all.bonus },
			.issued = { row->terms.issued_principal + row->excess,
				    bonus > 0 ? bonus + row->excess : 0 },
		};
	}
	ret->lots = lots;
	ret->n_lots = a->n_lots;
	ret->points_owed = hq_debt_of(a, entry_holder(e))->owed;
	ret->may_inherit_debt = hq_may_inherit_debt(h, op->stream, op->member) ||
				(!hq_is_fenced(h, op->stream) && debt->sent > debt->passed);
}

static void note_write_off(struct hq *h, const Trib__V1__WriteOff *x, struct entry_row *row)
{
	bool is_spent = !x->is_move && row->entry->body_case != TRIB__V1__ENTRY__BODY_EXPIRED;

	row->points_forgiven = x->points_owed;
	row->is_off_receipt = x->has_refunded;
	row->n_lacks = x->n_lacks;
	row->lacks = heap_alloc(&h->w->heap, x->n_lacks * sizeof(*row->lacks));
	for (size_t i = 0; i < x->n_lacks; i++) {
		int64_t lack = x->lacks[i]->principal + x->lacks[i]->bonus;

		row->lacks[i] = *x->lacks[i];
		row->lost += is_spent && lack > 0 ? lack : 0;
		world_mark(h->w, MARK_WRITTEN_OFF);
	}
}

/* If a card's opening is lost, a user opens it again. A refusal rolls that back, so each attempt repeats it. */
static void open_again(struct hq *h, const Trib__V1__Entry *e)
{
	size_t member = world_customer(h->w, e);
	struct hq_account *a = member != WORLD_WALK_INS ? &h->t->accounts[member] : NULL;

	if (a == NULL || a->is_known || !fault_may_lose(h->w) || !h->w->is_resting)
		return;
	DISK_SET(&h->disk, a->is_known, true);
	DISK_SET(&h->disk, a->home, h->t->successor_store_of[setup_store_of(e->node)]);
	strcpy(a->type, "default");
}

static bool try_repair(struct hq *h, const Trib__V1__Entry *e, struct ingest_repair *x)
{
	static struct late_facts facts;

	open_again(h, e);
	if (x->write_off != NULL)
		trib__v1__write_off__init(x->write_off);
	ingest_repair(h->ingest, x);
	if (x->lacks_late) {
		hq_read_late(h, x->row.entry, &facts);
		x->late = &facts;
		ingest_repair(h->ingest, x);
	}
	return x->group != NULL && hq_write_sums(h, x->group);
}

/* An operator asks HQ to judge the entry again. If the books still refuse the entry, the operator
 * requests a write-off. */
static bool book(struct hq *h, const struct hq_op *op, struct entry_row *row)
{
	const Trib__V1__Entry *e = row->entry;
	Trib__V1__WriteOff write_off;
	struct ingest_repair x = { .stream = op->stream,
				   .row = { .store = e->node,
					    .incarnation = e->incarnation,
					    .seq = e->seq,
					    .bytes = row->bytes,
					    .len = row->len } };

	if (try_repair(h, e, &x)) {
		world_mark(h->w, MARK_JUDGED_ANEW);
		return true;
	}
	if (x.lacking_rules != 0)
		return false; /* HQ lacks the rules still */
	x.write_off = &write_off;
	if (e->has_account)
		read_books(h, op, &x.books);
	if (!try_repair(h, e, &x)) {
		x.books.is_receipt_refused = true;
		if (!try_repair(h, e, &x))
			return false;
	}
	disk_touch(&h->disk, row, sizeof(*row));
	note_write_off(h, &write_off, row);
	return true;
}

bool hq_write_repair(struct hq *h, struct hq_op *op)
{
	struct entry_row *row = hq_first_quarantined(h, op->stream, op->member);
	struct hq_account *a = op->member != WORLD_WALK_INS ? &h->t->accounts[op->member] : NULL;
	struct stream_row *of = &h->t->streams[op->stream];

	if (row == NULL || !book(h, op, row))
		return false;
	world_say(h->w, "entry %llu of %s is repaired", (unsigned long long)row->entry->seq,
		  of->host->line.name);
	find_blocked(row->entry, op->blocked);
	DISK_SET(&h->disk, row->is_quarantined, false);
	DISK_SET(&h->disk, of->n_quarantined[op->member], of->n_quarantined[op->member] - 1);
	DISK_SET(&h->disk, h->t->last_booked, row);
	if (a != NULL && of->state == INCARNATION_ENDED &&
	    !world_has_mutant(h->w, MUTANT_REPAIR_STRANDS))
		DISK_SET(&h->disk, of->is_release_due[op->member], true);
	return true;
}

void hq_repair(struct hq *h, uint32_t stream, size_t member)
{
	const struct hq_op op = { .kind = OP_REPAIR, .stream = stream, .member = member };

	if (h->is_on && h->t->streams[stream].n_quarantined[member] > 0)
		hq_submit(h, heap_copy(&h->w->heap, &op, sizeof(op)));
}

void hq_on_repaired(struct hq *h, const struct hq_op *op)
{
	const struct agent_identity *id = &h->t->streams[op->stream].host->id;

	ingest_unblock(h->ingest, id->node, id->incarnation, op->blocked);
	hq_repair(h, op->stream, op->member);
}
