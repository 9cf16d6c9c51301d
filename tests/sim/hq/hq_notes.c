/* Writes HQ's decisions about cards with their notes, and books them again after a restore, like hq/io/cards. Here
 * a note is the bare entry, and has no second copy. Called by hq_coupons.c, hq_refunds.c and hq_decide.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

/* A note is safe only when a relay has it, so the store that keeps it must have a linked one. */
void hq_submit_decision(struct hq *h, struct hq_op op)
{
	struct world *w = h->w;

	for (size_t i = 0; i < w->n_stores && h->is_on; i++) {
		const struct host *b = w->stores[(w->n_decisions + i) % w->n_stores];

		if (b->id.is_branch || hq_is_fenced(h, b->stream) ||
		    !h->links[b->stream].down.is_open)
			continue;
		op.stream = b->stream;
		hq_submit(h, heap_copy(&w->heap, &op, sizeof(op)));
		return;
	}
}

static const Trib__V1__Entry *entry_of(struct hq *h, ProtobufCBinaryData note)
{
	return trib__v1__entry__unpack(&world_arena(h->w)->allocator, note.len, note.data);
}

static void book(struct hq *h, const Trib__V1__Entry *e)
{
	(entry_refund(e) != NULL ? hq_book_refund : hq_book_coupon)(h, e);
}

void hq_put_decision(struct hq *h, struct hq_op *op, Trib__V1__Entry e, uint64_t no)
{
	static char key[] = "key";
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Decision d = TRIB__V1__DECISION__INIT;

	d.no = no;
	d.at_ms = world_wall_ms(h->w);
	d.request = key;
	e.decision = &d;
	hq_put_own_entry(h, &e);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE;
	m.card_note.data = heap_room(&h->w->heap, trib__v1__entry__get_packed_size(&e));
	m.card_note.len = trib__v1__entry__pack(&e, m.card_note.data);
	hq_put_message(h, op, &m);
	book(h, entry_of(h, m.card_note));
}

static bool is_ready(struct hq *h, const Trib__V1__Entry *e)
{
	return h->t->accounts[world_member(h->w, e->account.data)].is_known &&
	       (entry_refund(e) == NULL || hq_can_book_refund(h, e));
}

struct down_row *hq_next_note(struct hq *h)
{
	if (h->t->n_notes_due == 0 || h->recovery->is_gathering)
		return NULL;
	for (size_t i = 0; i < h->t->n_streams; i++) {
		struct host_tables *t = h->t->streams[i].t;

		for (struct down_row *row = t->down + 1; row <= t->down + t->n_down; row++) {
			if (row->is_note_due && is_ready(h, entry_of(h, row->message->card_note)))
				return row;
		}
	}
	return NULL;
}

bool hq_write_note_again(struct hq *h)
{
	struct down_row *row = hq_next_note(h);
	const Trib__V1__Entry *e;

	if (row == NULL)
		return false;
	e = entry_of(h, row->message->card_note);
	DISK_SET(&h->disk, row->is_note_due, false);
	DISK_SET(&h->disk, h->t->n_notes_due, h->t->n_notes_due - 1);
	book(h, e);
	if (entry_refund(e) != NULL)
		hq_raise_overfull_lots(h, e);
	world_mark(h->w, entry_refund(e) != NULL ? MARK_SUPPORT_REFUND_AGAIN : MARK_COUPON_AGAIN);
	return true;
}
