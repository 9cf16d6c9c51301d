/* Serves wants of receipts, as the second diagram of wants.h shows; called by wants.c. */
#include <string.h>

#include "hq/core/wants_private.h"

void wants_receipt_start(struct wants *t, uint32_t i, struct wants_effects *out)
{
	t->wants[i].state = WANT_LOCATING;
	wants_settle(t, i);
	wants_add_for(t, out, WANTS_DO_LOCATE, i);
}

/* From now on, name the receipt by the number of its entry. */
static void rename_receipt(struct want *w, uint32_t incarnation, uint64_t seq)
{
	w->asked.receipt.incarnation = incarnation;
	w->asked.receipt.seq = seq;
}

static void write_grant(struct wants *t, uint32_t i, struct wants_effects *out)
{
	t->wants[i].state = WANT_WRITING;
	wants_add_for(t, out, WANTS_DO_GRANT_RECEIPT, i);
}

static void recall(struct wants *t, uint32_t i, uint32_t stream, struct wants_effects *out)
{
	struct want *w = &t->wants[i];
	struct wants_effect *e = wants_add_for(t, out, WANTS_DO_RECALL_RECEIPT, i);

	w->state = WANT_RECALLING;
	w->recall_seq = 0;
	e->stream = stream;
	e->ttl_ms = (uint32_t)(w->deadline_ms - t->now_ms);
	wants_recalled(t, stream);
}

/* False: the want has ended, or will be tried again (W7). */
static bool may_take(struct wants *t, uint32_t i, const struct wants_located *at,
		     const struct wants_away *away, struct wants_effects *out)
{
	bool would_move = at->location == WANTS_AT_HQ || (at->location == WANTS_AT_STORE &&
							  at->stream != t->wants[i].asked.stream);
	const struct wants_amounts amounts = {
		.of[WANTS_RECEIPTS] = would_move && away->is_limited[WANTS_RECEIPTS]
	};
	enum wants_room room = wants_room_for(t, i, away, amounts, out);

	if (room == ROOM_NONE)
		wants_verdict(t, i, WANTS_LIMIT, out);
	else if (room == ROOM_UNKNOWN)
		wants_receipt_on_failed(t, i, out);
	else
		wants_promise(t, i, amounts);
	return room == ROOM_ENOUGH;
}

void wants_receipt_on_located(struct wants *t, uint32_t i, const struct wants_located *at,
			      const struct wants_away *away, struct wants_effects *out)
{
	struct want *w = &t->wants[i];

	if (w->state != WANT_LOCATING || !may_take(t, i, at, away, out))
		return;
	w->holder = at->stream;
	if (at->seq != 0)
		rename_receipt(w, at->incarnation, at->seq);
	if (at->location == WANTS_AT_HQ)
		write_grant(t, i, out);
	else if (at->location == WANTS_TRANSFERRED)
		wants_verdict(t, i, WANTS_UNKNOWN, out)->is_transferred = true;
	else if (at->location == WANTS_NOWHERE)
		wants_verdict(t, i, WANTS_UNKNOWN, out);
	else if (at->location == WANTS_RESERVED)
		wants_verdict(t, i, WANTS_HELD, out);
	else if (at->location == WANTS_IN_DOUBT)
		wants_verdict(t, i, WANTS_BUSY, out);
	else if (at->stream == w->asked.stream) /* the store has it already */
		wants_verdict(t, i, WANTS_ANSWERED, out);
	else if (t->now_ms < w->deadline_ms &&
		 wants_may_recall(t, at->stream, at->is_reachable, out))
		recall(t, i, at->stream, out);
	else
		wants_verdict(t, i, WANTS_HELD, out);
}

void wants_receipt_on_stored(struct wants *t, uint32_t i, uint64_t down_seq,
			     struct wants_effects *out)
{
	(void)out;
	if (t->wants[i].state == WANT_WRITING)
		wants_free(t, i);
	else if (t->wants[i].state == WANT_RECALLING)
		t->wants[i].recall_seq = down_seq;
}

void wants_receipt_on_failed(struct wants *t, uint32_t i, struct wants_effects *out)
{
	struct want *w = &t->wants[i];

	if (w->state == WANT_RECALLING)
		wants_not_recalled(t, w->holder);
	if (t->now_ms > w->deadline_ms) {
		wants_verdict(t, i, WANTS_BUSY, out);
		return;
	}
	w->state = WANT_RETRYING;
	w->again_ms = t->now_ms + RETRY_MS;
}

bool wants_receipt_on_answer(struct wants *t, const struct wants_recall_answer *a,
			     struct wants_effects *out)
{
	for (uint32_t i = 0; i < WANTS_MAX && t->n > 0; i++) {
		struct want *w = &t->wants[i];

		if (w->state != WANT_RECALLING || w->recall_seq == 0 ||
		    w->recall_seq != a->recall_seq || w->holder != a->stream)
			continue;
		switch (a->outcome) {
		case WANTS_RECALL_GIVEN:
			rename_receipt(w, a->incarnation, a->seq);
			write_grant(t, i, out);
			break;
		case WANTS_RECALL_MOVED:
			rename_receipt(w, a->incarnation, a->seq);
			if (++w->n_moves < MAX_MOVES)
				wants_receipt_start(t, i, out);
			else
				wants_verdict(t, i, WANTS_HELD, out);
			break;
		case WANTS_RECALL_UNKNOWN:
			wants_verdict(t, i, WANTS_UNKNOWN, out);
			break;
		case WANTS_RECALL_REFUSED:
			wants_verdict(t, i, WANTS_HELD, out);
			break;
		}
		return true;
	}
	return false;
}

void wants_receipt_on_tick(struct wants *t, uint32_t i, struct wants_effects *out)
{
	struct wants_effect *e;

	if (t->wants[i].state == WANT_RETRYING) {
		wants_receipt_start(t, i, out);
		return;
	}
	e = wants_verdict(t, i, WANTS_HELD, out);
	e->n_offline = 1;
	e->offline = &t->wants[i].holder;
}
