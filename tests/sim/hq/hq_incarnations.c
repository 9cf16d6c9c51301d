/* Ends incarnations and releases what they held, like `hq/io/incarnations` and the functions of its
 * migration. Called by hq_decide.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

void hq_add_slice(struct hq *h, struct lot_row *row, size_t to, struct hq_cell more)
{
	disk_touch(&h->disk, row, sizeof(*row));
	row->has |= 1u << to;
	row->cells[to].principal += more.principal;
	row->cells[to].bonus += more.bonus;
}

/* Move all that one cell has of the account. True if there was something. */
static bool move_all(struct hq *h, struct hq_account *a, size_t from, size_t to)
{
	bool has_any = false;

	for (size_t i = 0; i < a->n_lots; i++) {
		struct hq_cell held = a->rows[i].cells[from];

		if (held.principal + held.bonus == 0)
			continue;
		DISK_SET(&h->disk, a->rows[i].cells[from], (struct hq_cell){ 0 });
		hq_add_slice(h, &a->rows[i], to, held);
		a->rows[i].released[from].principal += held.principal;
		a->rows[i].released[from].bonus += held.bonus;
		if (slice_has_item(&a->rows[i].terms))
			world_mark(h->w, a->rows[i].terms.unit == TRIB__V1__UNIT__UNIT_USES ?
						 MARK_COUPON_RELEASED :
						 MARK_USES_RELEASED);
		has_any = true;
	}
	return has_any;
}

/* ---- fence ---- */

/* Nobody knows how much of what was under way has arrived, so it is stranded with the rest. */
static void strand_transits(struct hq *h, uint32_t stream)
{
	size_t to = world_has_mutant(h->w, MUTANT_FENCE_TO_POOL) ? HQ_POOL : HQ_INCARNATION(stream);
	struct transit_row *rows = h->t->transits;
	size_t kept = 0, n = h->t->n_transits;

	disk_touch(&h->disk, rows, n * sizeof(*rows));
	for (size_t i = 0; i < n; i++) {
		const struct transit *t = &rows[i].t;
		struct hq_account *a = &h->t->accounts[world_member(h->w, t->account)];

		if (rows[i].stream != stream) {
			rows[kept++] = rows[i];
			continue;
		}
		hq_add_slice(h, hq_find_lot(a, t->lot), to,
			     (struct hq_cell){ t->principal, t->bonus });
		if (h->t->streams[stream].stranded_seq == 0)
			h->t->streams[stream].stranded_seq = t->down_seq;
	}
	DISK_SET(&h->disk, h->t->n_transits, kept);
	if (kept < n)
		world_mark(h->w, MARK_FENCED_UNDER_WAY);
}

void hq_end_incarnation(struct hq *h, uint32_t stream, bool is_revoked)
{
	struct stream_row *row = &h->t->streams[stream];

	world_say(h->w, "%s is %s", row->host->line.name, is_revoked ? "revoked" : "fenced");
	disk_touch(&h->disk, row, sizeof(*row));
	if (row->state == INCARNATION_ACTIVE)
		row->fenced_seq = row->t->n_entries;
	row->state = is_revoked ? INCARNATION_REVOKED : INCARNATION_ENDING;
	strand_transits(h, stream);
	if (is_revoked && h->w->stores[row->host->store] == row->host) /* it has no new host */
		hq_forget_usual_store(h, row->host->store);
	for (size_t i = 0; i < h->w->n_members && is_revoked; i++)
		fault_unverify(h->w, i);
}

void hq_end_log(struct hq *h, struct hq_op *op)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Ended ended = TRIB__V1__ENDED__INIT;
	struct stream_row *row = &h->t->streams[op->stream];

	DISK_SET(&h->disk, row->is_end_due, !hq_is_log_open(h, op->stream));
	ended.has_seq = 1;
	ended.seq = row->t->n_entries;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
	m.ended = &ended;
	if (!row->is_end_due)
		hq_put_message(h, op, &m);
}

/* A certificate is the number of its stream here. */
static void put_notes(struct hq *h, const struct hq_op *op)
{
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__FenceNote note = TRIB__V1__FENCE_NOTE__INIT;
	uint8_t certificate = (uint8_t)op->stream;

	note.certificate = note.head = (ProtobufCBinaryData){ 1, &certificate };
	note.seq = h->t->streams[op->stream].fenced_seq;
	note.has_is_revoked = note.is_revoked = h->t->streams[op->stream].state ==
						INCARNATION_REVOKED;
	note.has_successor_store = op->kind == OP_CLOSE;
	note.successor_store = h->w->stores[op->to]->id.node;
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_FENCE_NOTE;
	m.fence_note = &note;
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (!hq_is_fenced(h, i) && hq_is_log_open(h, i))
			hq_put_message(h, &(struct hq_op){ .stream = i }, &m);
	}
}

/* Only entries that were booked before the restore count, because no other store knew of later ones. */
static void unverify_unreported(const struct hq *h, uint32_t stream)
{
	const struct stream_row *row = &h->t->streams[stream];
	uint64_t seq = row->t->n_entries + recovery_unbooked(h->recovery, stream);

	while (++seq <= row->host->agent->booked_seq && seq <= row->host->t->n_entries) {
		const Trib__V1__Entry *e = row->host->t->entries[seq].entry;

		if (e->has_account && e->body_case != TRIB__V1__ENTRY__BODY_RECALL_REFUSED)
			fault_unverify(h->w, world_customer(h->w, e));
	}
}

void hq_unverify_lost(const struct hq *h, uint32_t stream)
{
	if (recovery_is_offline(h->recovery, stream))
		unverify_unreported(h, stream);
}

void hq_unverify_withdrawn(const struct hq *h, uint32_t stream, uint64_t n_unbooked_before)
{
	if (hq_is_fenced(h, stream) && recovery_unbooked(h->recovery, stream) < n_unbooked_before)
		unverify_unreported(h, stream);
}

void hq_write_fence(struct hq *h, struct hq_op *op)
{
	struct stream_row *row = &h->t->streams[op->stream];
	struct world *w = h->w;

	if (row->state != INCARNATION_ACTIVE)
		return;
	world_mark(w, row->host->id.incarnation > 1 ? MARK_FENCED_AGAIN : MARK_FENCED);
	hq_unverify_lost(h, op->stream);
	hq_end_incarnation(h, op->stream, op->kind == OP_FENCE && op->to == 1);
	if (row->state == INCARNATION_ENDING)
		hq_end_log(h, op);
	if (w->faults.restores > 0)
		put_notes(h, op);
	for (size_t i = 0; i < w->n_members && world_has_mutant(w, MUTANT_ONE_CELL); i++)
		(void)move_all(h, &h->t->accounts[i], HQ_INCARNATION(op->stream),
			       hq_cell_of(h, host_holder(row->host)));
	if (world_has_mutant(w, MUTANT_OFFLINE_RELEASED) &&
	    w->now_ms > h->links[op->stream].heard_ms + HQ_REACH_MS)
		hq_note_release(h, op->stream);
}

/* While fences are booked again, the store's first active incarnation is not its newest. */
static const struct host *collector_of(const struct hq *h, size_t store)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (h->t->streams[i].host->store == store && !hq_is_fenced(h, i))
			return h->t->streams[i].host;
	}
	return h->w->stores[store];
}

/* Points debt goes to the store's next incarnation, which may not be enrolled yet, or to the
 * successor store. */
void hq_pass_debt(struct hq *h, struct hq_account *a, size_t store, uint32_t incarnation)
{
	const struct host *successor_store = collector_of(h, h->t->successor_store_of[store]);
	struct debt_row *from = &a->debts[store][incarnation];
	struct debt_row *to =
		hq_debt_of(a, holder_of(successor_store->id.node,
					successor_store->id.incarnation +
						hq_is_fenced(h, successor_store->stream)));

	if (from->owed == 0)
		return;
	world_mark(h->w, MARK_DEBT_PASSED);
	disk_touch(&h->disk, to, sizeof(*to));
	to->owed += from->owed;
	to->passed += from->owed;
	DISK_SET(&h->disk, from->released, from->released + from->owed);
	DISK_SET(&h->disk, from->owed, 0);
	DISK_SET(&h->disk, a->are_facts_due[successor_store->store], true);
}

void hq_write_close(struct hq *h, size_t store, size_t successor_store)
{
	world_mark(h->w, MARK_CLOSED);
	for (size_t i = 0; i < h->w->n_stores; i++) {
		if (h->t->successor_store_of[i] == store)
			DISK_SET(&h->disk, h->t->successor_store_of[i], successor_store);
	}
	for (size_t i = 0; i < h->w->n_members; i++) /* it has waited for the store's next host */
		hq_pass_debt(h, &h->t->accounts[i], store, h->w->stores[store]->id.incarnation + 1);
	for (size_t i = 0; i < h->w->n_members && !world_has_mutant(h->w, MUTANT_HOME_CLOSED);
	     i++) {
		struct hq_account *a = &h->t->accounts[i];

		if (!a->is_known || a->home != store)
			continue;
		DISK_SET(&h->disk, a->home, successor_store);
		DISK_SET(&h->disk, a->are_facts_due[successor_store], true);
	}
	hq_forget_usual_store(h, store);
}

/* ---- release ---- */

void hq_note_release(struct hq *h, uint32_t stream)
{
	for (size_t i = 0; i < h->w->n_members; i++)
		DISK_SET(&h->disk, h->t->streams[stream].is_release_due[i], true);
}

void hq_write_release(struct hq *h, uint32_t stream, size_t member)
{
	struct stream_row *row = &h->t->streams[stream];
	struct hq_account *a = &h->t->accounts[member];

	DISK_SET(&h->disk, row->is_release_due[member], false);
	if (row->n_quarantined[member] > 0 && !world_has_mutant(h->w, MUTANT_UNVERIFIED_RELEASED))
		return; /* those entries may have spent what seems to be left */
	DISK_SET(&h->disk, row->n_releases[member], row->n_releases[member] + 1);
	world_say(h->w, "what %s held of member %zu is released", row->host->line.name, member);
	hq_pass_debt(h, a, row->host->store, row->host->id.incarnation);
	if (!move_all(h, a, HQ_INCARNATION(stream), HQ_POOL))
		return;
	world_mark(h->w, row->state == INCARNATION_ENDED ? MARK_RELEASED : MARK_RELEASED_EARLY);
	DISK_SET(&h->disk, a->are_facts_due[a->home], true);
}
