/* Reports a booked group to the wants core: the answers to recalls, and the accounts that have
 * changed in the books. Called by hq_write.c. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

/* False: the entry answers no recall. */
static bool read_answer(uint32_t stream, const Trib__V1__Entry *e, struct wants_recall_answer *ret)
{
	struct wants_recall_answer a = { .stream = stream };

	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
		if (!e->slices_returned->has_recall_seq || e->slices_returned->is_refused)
			return false;
		a.recall_seq = e->slices_returned->recall_seq;
		break;
	case TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER:
		a.recall_seq = e->receipt_handed_over->recall_seq;
		a.incarnation = e->receipt_handed_over->of_incarnation;
		a.seq = e->receipt_handed_over->of_seq;
		break;
	case TRIB__V1__ENTRY__BODY_RECALL_REFUSED:
		a.recall_seq = e->recall_refused->recall_seq;
		a.outcome = WANTS_RECALL_REFUSED;
		if (e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_UNKNOWN)
			a.outcome = WANTS_RECALL_UNKNOWN;
		if (e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_HANDED_OVER)
			a.outcome = WANTS_RECALL_MOVED;
		a.incarnation = e->recall_refused->of_incarnation;
		a.seq = e->recall_refused->of_seq;
		break;
	default:
		return false;
	}
	a.account = e->has_account ? e->account.data : NULL;
	*ret = a;
	return true;
}

static void mark(struct world *w, const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
		world_mark(w, MARK_RECALL_GIVEN);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER)
		world_mark(w, MARK_RECEIPT_RECALLED);
	else if (e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_NOTHING_FREE)
		world_mark(w, MARK_RECALL_NOTHING);
	else if (e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_TOO_LATE)
		world_mark(w, MARK_RECALL_LATE);
}

void hq_wants_on_group(struct hq *h, const struct ingest_group *g)
{
	for (size_t i = 0; i < g->n_rows && g->rows[i].store != 0; i++) {
		const Trib__V1__Entry *e = g->rows[i].entry;
		struct wants_event ev = { .kind = WANTS_RECALL_ANSWERED };
		uint32_t stream = hq_stream_of(h, e->node, e->incarnation);
		bool is_booked = !h->t->streams[stream].t->entries[e->seq].is_quarantined;

		if (read_answer(stream, e, &ev.answer)) {
			if (!is_booked)
				ev.answer.outcome = WANTS_RECALL_REFUSED;
			if (!e->has_account || !world_is_nobody(e->account.data))
				mark(h->w, e);
			hq_want(h, &ev);
		} else if (is_booked && e->has_account &&
			   wants_is_waiting(h->wants, e->account.data)) {
			ev = (struct wants_event){ .kind = WANTS_BOOKED,
						   .booked = e->account.data };
			hq_want(h, &ev);
		}
	}
}
