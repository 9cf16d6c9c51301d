/* Writes an entry and all that belongs to it in the turn's transaction, like journal_append().
 * Called by host_turn.c; host_down.c uses host_put_account(). */
#include <assert.h>
#include <string.h>

#include "tests/sim/oracle.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

void account_copy(struct account *to, const struct account *from)
{
	memcpy(to, from, offsetof(struct account, slices) + from->n_slices * sizeof(struct slice));
	memcpy(to->item_lots, from->item_lots, from->n_item_lots * sizeof(struct item_lot));
}

void host_put_account(struct host *b, const struct account *a)
{
	struct account_row *row = &b->t->accounts[world_member(b->w, a->id)];

	disk_touch(&b->disk, &row->account,
		   offsetof(struct account, slices) + row->account.n_slices * sizeof(struct slice));
	if (row->account.n_item_lots > 0)
		disk_touch(&b->disk, row->account.item_lots,
			   row->account.n_item_lots * sizeof(struct item_lot));
	account_copy(&row->account, a);
	if (row->points_collected < row->points_passed - a->points_owed)
		DISK_SET(&b->disk, row->points_collected, row->points_passed - a->points_owed);
	if (!row->is_known)
		DISK_SET(&b->disk, row->is_known, true);
}

void host_keep_key(struct host *b, const struct agent_command *c, enum code code, uint64_t seq)
{
	struct key_row row = { .record = { .is_found = true,
					   .verb = c->verb,
					   .status = code_status(code),
					   .seq = seq },
			       .code = code };

	memcpy(row.record.fingerprint, c->fingerprint, sizeof(row.record.fingerprint));
	DISK_SET(&b->disk, b->t->keys[order_number(c->key)], row);
}

static void put_order(struct host *b, const struct agent_append *x)
{
	const struct agent_command *c = x->command;
	struct agent_record *row = &b->t->orders[order_number(c->order_no)];
	struct agent_record r = *row;

	if (x->keeps == AGENT_KEEPS_CANCEL) {
		if (!r.is_found) /* the order never arrived */
			r = (struct agent_record){
				.is_found = true, .verb = c->cancel, .status = 409, .seq = x->at.seq
			};
		r.cancel_seq = x->at.seq;
		r.is_reversed = x->is_reversing;
	} else {
		r = (struct agent_record){
			.is_found = true, .verb = c->verb, .status = 201, .seq = x->at.seq
		};
		memcpy(r.fingerprint, c->fingerprint, sizeof(r.fingerprint));
	}
	DISK_SET(&b->disk, *row, r);
}

/* ---- receipts ---- */

/* `returned` is taken from the entry's row, because the core's copy lasts only for this step. */
static void put_refunded(struct host *b, const struct agent_append *x)
{
	struct agent_receipt_change c;

	agent_receipt_change_of(b->t->entries[x->at.seq].entry, &c);
	if (x->receipt.no > 0) {
		DISK_SET(&b->disk, b->t->entries[x->receipt.no].refunded, x->receipt_refunded);
		DISK_SET(&b->disk, b->t->entries[x->receipt.no].returned, c.returned);
	} else {
		DISK_SET(&b->disk, b->t->foreign[-x->receipt.no - 1].refunded, x->receipt_refunded);
		DISK_SET(&b->disk, b->t->foreign[-x->receipt.no - 1].returned, c.returned);
	}
}

static void put_receipt(struct host *b, const struct agent_append *x)
{
	put_refunded(b, x);
	if (history_incarnation(x->receipt.undone_seq) != 0)
		return;
	if (x->receipt.undone_seq != 0)
		DISK_SET(&b->disk, b->t->entries[x->receipt.undone_seq].is_undone, true);
	else
		b->t->entries[x->at.seq].refund_of = x->receipt.no; /* the row is new */
}

static void send_receipt(struct host *b, int64_t no)
{
	if (no > 0)
		DISK_SET(&b->disk, b->t->entries[no].location, HOST_LOCATION_AWAY);
	else
		DISK_SET(&b->disk, b->t->foreign[-no - 1].is_away, true);
}

/* ---- what the entry settles ---- */

static void put_surplus(struct host *b, const struct account *a, uint64_t after_seq)
{
	struct account_row *row = &b->t->accounts[world_member(b->w, a->id)];
	struct surplus_row s = { .is_there = true,
				 .is_idle = row->surplus.is_there && row->surplus.is_idle,
				 .after_seq = after_seq };

	DISK_SET(&b->disk, row->surplus, s);
	b->has_surplus = true;
}

static void answer_question(struct host *b, uint64_t seq)
{
	if (seq != 0 && !world_has_mutant(b->w, MUTANT_RECALL_TWICE))
		DISK_SET(&b->disk, b->t->down[seq].is_question, false);
}

static void settle(struct host *b, const struct agent_append *x)
{
	const Trib__V1__Entry *e = x->entry;

	if (x->has_surplus)
		put_surplus(b, x->account, x->at.seq);
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
		answer_question(b, e->slices_returned->recall_seq);
		fault_on_return(b);
		if (!e->slices_returned->has_recall_seq) /* more may be left than one entry holds */
			put_surplus(b, x->account, x->at.seq);
		break;
	case TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER:
		answer_question(b, e->receipt_handed_over->recall_seq);
		send_receipt(b, b->loaded.receipt_no);
		break;
	case TRIB__V1__ENTRY__BODY_INCARNATION_ENDED:
		answer_question(b, e->down_seq);
		break;
	case TRIB__V1__ENTRY__BODY_RECALL_REFUSED:
		answer_question(b, e->recall_refused->recall_seq);
		break;
	}
}

/* ---- the entry ---- */

/* For the mutant `MUTANT_DOWN_POSITION`: pack the entry again without its down position, and chain
 * those bytes. */
static const uint8_t *strip_position(struct host *b, const struct agent_append *x, size_t *len)
{
	Trib__V1__Entry e = *x->entry;
	uint8_t *bytes;
	int r;

	e.down_seq = 0;
	e.has_down_head = 0;
	bytes = heap_room(&b->w->heap, ENTRY_MAX_BYTES);
	r = entry_pack(&e, bytes, ENTRY_MAX_BYTES, len);
	assert(r == 0);
	(void)r;
	chain_next(b->t->entries[x->at.seq - 1].head, bytes, *len, b->agent->head.head);
	return bytes;
}

static void put_entry(struct host *b, const struct agent_append *x)
{
	struct entry_row *row = &b->t->entries[x->at.seq];
	Trib__V1__Entry *e = NULL;
	const char *why = "";

	if (x->at.seq > HOST_MAX_ENTRIES)
		world_fail(b->w, "a host has room for %d entries: fewer steps", HOST_MAX_ENTRIES);
	*row = (struct entry_row){ .len = x->len };
	row->bytes = world_has_mutant(b->w, MUTANT_DOWN_POSITION) ?
			     strip_position(b, x, &row->len) :
			     heap_copy(&b->w->heap, x->bytes, x->len);
	memcpy(row->head, b->agent->head.head, HEAD_BYTES);
	if (entry_unpack(row->bytes, row->len, b->id.node, b->id.incarnation, x->at.seq,
			 world_arena(b->w), &e, &why) < 0)
		world_fail(b->w, "%s.%u writes an entry that is none: %s", b->id.store,
			   b->id.incarnation, why);
	row->entry = e;
	DISK_SET(&b->disk, b->t->n_entries, x->at.seq);
}

static void say_entry(const struct host *b, const Trib__V1__Entry *e)
{
	int64_t value = 0;

	for (size_t i = 0; i < e->n_effects; i++)
		value += e->effects[i]->principal + e->effects[i]->bonus;
	world_say(b->w, "%s.%u writes %llu, %s: %lld in %zu lots", b->id.store, b->id.incarnation,
		  (unsigned long long)e->seq, entry_kind_name(entry_kind(e)), (long long)value,
		  e->n_effects);
}

static void mark_own(struct host *b, const struct agent_append *x)
{
	const Trib__V1__Entry *e = x->entry;
	bool is_surplus = e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED &&
			  !e->slices_returned->has_recall_seq;

	if (is_surplus)
		world_mark(b->w,
			   x->command->own.is_idle ? MARK_IDLE_RETURNED : MARK_SURPLUS_RETURNED);
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECALL_REFUSED &&
	    e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_NOTHING_FREE &&
	    b->loaded.has_account && b->account.n_slices > 0 && b->agent->wants.n > 0)
		world_mark(b->w, MARK_RECALL_PINNED);
}

static void mark_refund(struct host *b, const Trib__V1__Refund *r)
{
	for (size_t i = 0; i < r->n_back; i++) {
		if (r->back[i]->of_closed > 0)
			world_mark(b->w, MARK_CAME_BACK_LATER);
	}
}

void host_append(struct host *b, const struct agent_append *x)
{
	const struct agent_command *c = x->command;
	bool is_own = agent_verb_is_own(c->verb);

	if (x->at.seq != b->t->n_entries + 1)
		world_fail(b->w, "%s.%u leaves out an entry", b->id.store, b->id.incarnation);
	put_entry(b, x);
	say_entry(b, x->entry);
	oracle_on_entry(b, x);
	if (x->account != NULL) {
		host_put_account(b, x->account);
		if (!is_own)
			DISK_SET(&b->disk,
				 b->t->accounts[world_member(b->w, x->account->id)].used_day,
				 world_today(b->w));
	}
	if (x->receipt.no != 0)
		put_receipt(b, x);
	settle(b, x);
	if (x->entry->points_owed > 0)
		world_mark(b->w, MARK_POINTS_OWED);
	if (x->entry->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		mark_refund(b, x->entry->refund);
	if (x->entry->body_case == TRIB__V1__ENTRY__BODY_REFUND && x->entry->refund->n_credited > 0)
		world_mark(b->w, MARK_CREDITED);
	if (is_own) {
		mark_own(b, x);
		return;
	}
	if (c->order_no != NULL)
		put_order(b, x);
	if (c->key != NULL)
		host_keep_key(b, c, CODE_OK, x->at.seq);
}
