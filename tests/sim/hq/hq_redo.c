/* The transactions that recover the books after a restore, like `hq/io/recovery` and the functions of
 * its migration. Called by hq_op.c. */
#include <string.h>
#include <sys/param.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

/* ---- what comes back ---- */

void hq_take_fence(struct hq *h, uint32_t stream, uint64_t seq)
{
	struct stream_row *row = &h->t->streams[stream];

	if (row->state != INCARNATION_ACTIVE)
		return;
	disk_touch(&h->disk, row, sizeof(*row));
	row->is_end_due |= row->late_due == 0;
	row->late_due = row->late_due == 0 ? seq + 1 : MIN(row->late_due, seq + 1);
}

static void take_note(struct hq *h, const Trib__V1__FenceNote *n)
{
	uint32_t stream = n->certificate.data[0];

	if (n->is_revoked && !world_has_mutant(h->w, MUTANT_CERTIFICATE_WINS))
		DISK_SET(&h->disk, h->t->streams[stream].revoked_due, n->seq + 1);
	else
		hq_take_fence(h, stream, n->seq);
	if (n->has_successor_store)
		DISK_SET(&h->disk, h->t->streams[stream].successor_store_due, n->successor_store);
}

static void take_facts(struct hq *h, const struct host *b, const Trib__V1__AccountFacts *f)
{
	struct hq_account *a = &h->t->accounts[world_member(h->w, f->account.data)];

	if (f->points_passed > hq_debt_of(a, host_holder(b))->sent)
		DISK_SET(&h->disk, hq_debt_of(a, host_holder(b))->sent, f->points_passed);
	if (a->is_known && f->points_passed > 0)
		DISK_SET(&h->disk, a->are_facts_due[b->store], true);
}

static void take_batch(struct hq *h, uint32_t stream, const struct sync_batch *b)
{
	struct stream_row *of = &h->t->streams[stream];

	if (b->first_seq != of->t->n_down + 1 || !hq_may_append(h, stream))
		return;
	world_say(h->w, "HQ has %zu messages to %s back", b->n, of->host->line.name);
	for (size_t i = 0; i < b->n; i++) {
		struct down_row *row = hq_put_bytes(h, stream, b->items[i]);
		const Trib__V1__DownMessage *m = row->message;

		row->is_redo = m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT ||
			       m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT;
		row->is_note_due = m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE;
		if (row->is_note_due)
			DISK_SET(&h->disk, h->t->n_notes_due, h->t->n_notes_due + 1);
		if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_FENCE_NOTE)
			take_note(h, m->fence_note);
		if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_ACCOUNT_FACTS)
			take_facts(h, of->host, m->account_facts);
		if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_ENDED)
			continue;
		hq_take_fence(h, stream, m->ended->seq);
		DISK_SET(&h->disk, of->is_end_due, false);
	}
	if (!head_equal(of->t->down[of->t->n_down].head, b->signed_head))
		world_fail(h->w, "the down log of %s has split", of->host->line.name);
}

/* ---- grants ---- */

uint64_t hq_next_redo(const struct hq *h, uint32_t stream)
{
	const struct host_tables *t = h->t->streams[stream].t;

	for (uint64_t seq = 1; seq <= t->n_down; seq++) {
		if (t->down[seq].is_redo)
			return seq;
	}
	return 0;
}

static bool has_room(const struct hq *h, struct hq_account *a, uint32_t stream,
		     const Trib__V1__SliceEffect *s)
{
	const struct lot_row *of = hq_find_lot(a, lot_uncredit(s->lot)),
			     *row = hq_find_lot(a, s->lot);
	struct hq_cell sum;

	if (row == NULL)
		return of != NULL;
	sum = hq_held(h, row, HQ_INCARNATION(stream));
	return sum.principal + s->principal <= row->terms.issued_principal + row->excess &&
	       sum.bonus + s->bonus <= row->terms.issued_bonus + row->excess;
}

static bool grant_value(struct hq *h, uint32_t stream, const Trib__V1__DownMessage *m)
{
	const Trib__V1__Grant *g = m->grant;
	struct hq_account *a = &h->t->accounts[world_member(h->w, g->account.data)];

	for (size_t i = 0; i < g->n_slices; i++) {
		if (!a->is_known ||
		    (g->slices[i]->lot > 0 && !has_room(h, a, stream, g->slices[i])))
			return false;
	}
	for (size_t i = 0; i < g->n_slices; i++) {
		const Trib__V1__SliceEffect *s = g->slices[i];
		struct transit t = { .down_seq = m->seq,
				     .lot = s->lot,
				     .unit = (int32_t)s->unit,
				     .principal = s->principal,
				     .bonus = s->bonus };
		struct lot_row *row = hq_lot_at(h, a, t.lot, t.unit);

		memcpy(t.account, g->account.data, ACCOUNT_ID_BYTES);
		hq_add_slice(h, row, HQ_POOL, (struct hq_cell){ -t.principal, -t.bonus });
		row->moved += t.principal + t.bonus;
		if (slice_has_item(&row->terms))
			world_mark(h->w, t.unit == TRIB__V1__UNIT__UNIT_USES ?
						 MARK_COUPON_GRANT_AGAIN :
						 MARK_USES_AGAIN);
		if (row->cells[HQ_POOL].principal < 0)
			world_mark(h->w, MARK_POOL_BELOW);
		if (hq_is_fenced(h, stream))
			hq_add_slice(h, row, HQ_INCARNATION(stream),
				     (struct hq_cell){ t.principal, t.bonus });
		else
			hq_put_transit(h, stream, &t);
	}
	return true;
}

static bool has_earlier_grant(const struct hq *h, const Trib__V1__DownMessage *m)
{
	const Trib__V1__ReceiptName *name = m->receipt_grant->receipt, *other;

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct host_tables *t = h->t->streams[i].t;

		for (const struct down_row *x = t->down + 1; x <= t->down + t->n_down; x++) {
			if (!x->is_redo || x->message->wall_ms >= m->wall_ms ||
			    x->message->body_case != TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT)
				continue;
			other = x->message->receipt_grant->receipt;
			if (other->seq == name->seq && other->incarnation == name->incarnation &&
			    strcmp(other->store, name->store) == 0)
				return true;
		}
	}
	return false;
}

static bool grant_receipt(struct hq *h, uint32_t stream, const Trib__V1__DownMessage *m)
{
	const Trib__V1__ReceiptGrant *g = m->receipt_grant;
	const Trib__V1__Entry *sale =
		trib__v1__entry__unpack(&world_arena(h->w)->allocator, g->entry.len, g->entry.data);
	struct receipt_row *row;

	if (sale->seq >
		    h->t->streams[hq_stream_of(h, sale->node, sale->incarnation)].t->n_entries ||
	    !h->recovery->may_grant_receipts || has_earlier_grant(h, m))
		return false;
	row = hq_receipt_at(h, &(struct receipt_key){ (int64_t)sale->seq, sale->node,
						      sale->incarnation });
	if (row->refunded != g->refunded ||
	    !(row->is_at_hq || hq_is_fenced(h, hq_stream_of(h, holder_node(row->holder),
							    holder_incarnation(row->holder)))))
		return false;
	world_mark(h->w, MARK_RECEIPT_AGAIN);
	hq_move_receipt(h, row, stream);
	return true;
}

static bool redo(struct hq *h)
{
	bool has_any = false;

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		for (uint64_t seq;
		     recovery_wants_grants(h->recovery, i) && (seq = hq_next_redo(h, i)) != 0;) {
			struct down_row *row = &h->t->streams[i].t->down[seq];
			bool is_value = row->message->body_case ==
					TRIB__V1__DOWN_MESSAGE__BODY_GRANT;

			if (!(is_value ? grant_value : grant_receipt)(h, i, row->message))
				break;
			DISK_SET(&h->disk, row->is_redo, false);
			has_any = true;
		}
	}
	return has_any;
}

/* ---- what does not add up ---- */

static void note_settled(struct hq *h, struct settled_row row)
{
	row.before = h->t->settled;
	DISK_SET(&h->disk, h->t->settled, heap_copy(&h->w->heap, &row, sizeof(row)));
}

static void void_oldest(struct hq *h)
{
	struct down_row *oldest = NULL;
	const Trib__V1__DownMessage *m;

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		struct down_row *row = &h->t->streams[i].t->down[hq_next_redo(h, i)];

		if (row->is_redo &&
		    (oldest == NULL || row->message->wall_ms < oldest->message->wall_ms))
			oldest = row;
	}
	if (oldest == NULL)
		world_fail(h->w, "there is no grant to drop");
	m = oldest->message;
	world_say(h->w, "message %llu to %d.%u of kind %d is void", (unsigned long long)m->seq,
		  m->node, m->incarnation, m->body_case);
	world_mark(h->w, MARK_GRANT_VOID);
	DISK_SET(&h->disk, oldest->is_redo, false);
	for (size_t i = 0;
	     m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT && i < m->grant->n_slices; i++) {
		const Trib__V1__SliceEffect *s = m->grant->slices[i];

		note_settled(
			h, (struct settled_row){
				   .member = world_member(h->w, m->grant->account.data),
				   .lot = s->lot,
				   .cell = HQ_INCARNATION(hq_stream_of(h, m->node, m->incarnation)),
				   .sum = { s->principal, s->bonus } });
	}
}

static bool awaits_return(const struct hq *h, size_t member)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct host_tables *t = h->t->streams[i].t;

		for (const struct entry_row *q = hq_first_quarantined(h, i, member);
		     q != NULL && q <= &t->entries[t->n_entries]; q++) {
			if (q->is_quarantined &&
			    q->entry->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED &&
			    world_customer(h->w, q->entry) == member)
				return true;
		}
	}
	return false;
}

/* Cover a negative pool with value from an incarnation's cell. If `cell` is HQ_POOL, book the
 * missing amount as a loss. */
static void fill_pool(struct hq *h, size_t member, struct lot_row *row, size_t cell)
{
	struct hq_cell x = { MAX(0, -row->cells[HQ_POOL].principal),
			     MAX(0, -row->cells[HQ_POOL].bonus) };

	if (cell != HQ_POOL)
		x = (struct hq_cell){ MIN(x.principal, row->cells[cell].principal),
				      MIN(x.bonus, row->cells[cell].bonus) };
	if (x.principal + x.bonus == 0)
		return;
	world_mark(h->w, cell == HQ_POOL ? MARK_MADE_GOOD : MARK_RELEASED_AGAIN);
	hq_add_slice(h, row, HQ_POOL, x);
	note_settled(h, (struct settled_row){
				.member = member, .lot = row->terms.lot, .cell = cell, .sum = x });
	if (cell == HQ_POOL) {
		hq_raise_lot(h, &h->t->accounts[member], row->terms.lot, x.principal + x.bonus);
		return;
	}
	hq_add_slice(h, row, cell, (struct hq_cell){ -x.principal, -x.bonus });
	row->released[cell].principal += x.principal;
	row->released[cell].bonus += x.bonus;
}

static struct debt_row *debt_at(const struct hq *h, uint32_t stream, size_t member)
{
	return hq_debt_of(&h->t->accounts[member], host_holder(h->t->streams[stream].host));
}

/* Like trib.debt_short. */
static int64_t debt_short(const struct hq *h, uint32_t stream, size_t member)
{
	if (hq_is_fenced(h, stream) || hq_may_inherit_debt(h, stream, member))
		return 0;
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		size_t collector = h->t->successor_store_of[h->t->streams[i].host->store];

		if (hq_is_fenced(h, i) && collector == h->t->streams[stream].host->store &&
		    debt_at(h, i, member)->has_entries)
			return debt_at(h, stream, member)->sent -
			       debt_at(h, stream, member)->passed;
	}
	return 0;
}

static void pass_again(struct hq *h, uint32_t stream, size_t member, int64_t points)
{
	struct debt_row *d = debt_at(h, stream, member);

	if (points <= 0)
		return;
	disk_touch(&h->disk, d, sizeof(*d));
	d->owed += points;
	d->passed += points;
	d->twice += points;
	DISK_SET(&h->disk, h->t->accounts[member].are_facts_due[h->t->streams[stream].host->store],
		 true);
}

static void settle(struct hq *h, size_t member)
{
	struct hq_account *a = &h->t->accounts[member];

	for (uint32_t i = 0; i < h->t->n_streams; i++)
		pass_again(h, i, member, debt_short(h, i, member));
	if (awaits_return(h, member))
		return;
	for (size_t k = 0; k < a->n_lots; k++) {
		for (uint32_t i = 0; i < h->t->n_streams; i++) {
			if (hq_is_fenced(h, i))
				fill_pool(h, member, &a->rows[k], HQ_INCARNATION(i));
		}
		if (!world_has_mutant(h->w, MUTANT_MEMBER_PAYS))
			fill_pool(h, member, &a->rows[k], HQ_POOL);
	}
}

static void pass_debts(struct hq *h, size_t member)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct host *of = h->t->streams[i].host;

		if (hq_is_fenced(h, i))
			hq_pass_debt(h, &h->t->accounts[member], of->store, of->id.incarnation);
	}
}

static void forget_sent_debts(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		for (size_t k = 0; k < h->w->n_members; k++) {
			if (debt_at(h, i, k)->sent != 0)
				DISK_SET(&h->disk, debt_at(h, i, k)->sent, 0);
		}
	}
}

/* Like the statement `collected`. */
static void pass_collected(struct hq *h, uint32_t stream)
{
	const struct ingest_wait *w = &ingest_stream_at(h->ingest, stream)->wait;
	size_t member = world_member(h->w, w->debtor);
	int64_t lack = w->collected - debt_at(h, stream, member)->owed;

	if (lack <= debt_short(h, stream, member))
		pass_again(h, stream, member, lack);
}

/* ---- all of them ---- */

static void fence(struct hq *h, uint32_t stream)
{
	const struct recovery_incarnation *l = &h->recovery->incarnations[stream];
	bool is_revocation;
	uint64_t seq = recovery_next_fence(l, &is_revocation);

	if (seq == 0 && l->successor_store == 0)
		return; /* a user's command came first */
	if (seq == 0) {
		hq_write_close(h, h->t->streams[stream].host->store,
			       h->t->successor_store_of[setup_store_of(l->successor_store)]);
		return;
	}
	world_mark(h->w, is_revocation ? MARK_REVOCATION_BACK : MARK_FENCE_BACK);
	hq_end_incarnation(h, stream, is_revocation);
	for (size_t i = 0; i < h->w->n_members && h->t->streams[stream].t->n_entries + 1 < seq; i++)
		fault_unverify(h->w, i); /* others may have built on the entries that are lost */
}

bool hq_write_recovery(struct hq *h, struct hq_op *op)
{
	switch ((enum recovery_step_kind)op->to) {
	case RECOVERY_WAIT:
		DISK_SET(&h->disk, h->t->saved, hq_recovery_state(h));
		if (!recovery_is_restored(h->recovery))
			forget_sent_debts(h);
		for (uint32_t i = 0; i < h->t->n_streams; i++)
			take_batch(h, i, &h->links[i].back);
		break;
	case RECOVERY_DO_FENCE:
		fence(h, op->stream);
		break;
	case RECOVERY_DO_REDO:
		return redo(h);
	case RECOVERY_DO_VOID:
		void_oldest(h);
		break;
	case RECOVERY_DO_PASS_DEBTS:
	case RECOVERY_DO_SETTLE:
		for (size_t i = 0; i < h->w->n_members; i++)
			(op->to == RECOVERY_DO_SETTLE ? settle : pass_debts)(h, i);
		break;
	case RECOVERY_DO_PASS_COLLECTED:
		pass_collected(h, op->stream);
		break;
	case RECOVERY_DO_END_LOG:
		hq_end_log(h, op);
		break;
	case RECOVERY_DO_MOVE_BACK: /* see next_step() */
	case RECOVERY_DO_SKIP_NUMBERS: /* the simulator chooses numbers and versions itself */
		break;
	}
	return disk_has_writes(&h->disk);
}
