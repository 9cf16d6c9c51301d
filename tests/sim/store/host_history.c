/* Fetches and reads a store's history, which is the journals of its earlier incarnations, like
 * backfill.c and journal_history_load.c. Here the index and its entries come together, in one step.
 * Called by host.c, host_link.c and host_load.c. */
#include <string.h>
#include <sys/param.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

static const struct box_tables *booked_of(const struct box *b, uint32_t life)
{
	return b->w->hq->t->streams[hq_stream_of(b->w->hq, b->id.node, life)].t;
}

/* The host keeps the history that it has fetched, even if HQ is restored from a backup. */
static const struct box_tables *fetched_of(const struct box *b, uint32_t life)
{
	return b->w->boxes[hq_stream_of(b->w->hq, b->id.node, life)]->t;
}

void box_tell_past(struct box *b)
{
	struct agent_days sealed;
	struct agent_event ev = { .kind = AGENT_EV_PAST, .past.sealed = &sealed };

	ev.past.is_awaited = b->id.incarnation > 1 && !b->t->has_past &&
			     !world_has_plant(b->w, PLANT_PAST_UNAWAITED);
	agent_days_init(&sealed, INT32_MIN);
	(void)box_step(b, &ev);
}

void box_fetch_past(struct box *b)
{
	uint32_t first = world_has_plant(b->w, PLANT_ONE_PAST) ? b->id.incarnation - 1 : 1;

	if (b->id.incarnation == 1 || box_is_replaced(b) || !box_is_served(b))
		return;
	for (uint32_t life = first; life < b->id.incarnation; life++)
		b->t->n_past[life] = MAX(b->t->n_past[life], booked_of(b, life)->n_entries);
	b->t->has_past = true;
	box_tell_past(b);
	box_settle(b);
}

const Trib__V1__Entry *box_entry(const struct box *b, uint64_t ref)
{
	const struct box_tables *t = past_life(ref) != 0 ? fetched_of(b, past_life(ref)) : b->t;

	return past_seq(ref) <= t->n_entries ? t->entries[past_seq(ref)].entry : NULL;
}

static void add_entry(const Trib__V1__Entry *e, struct agent_record *r)
{
	uint64_t ref = past_ref(e->incarnation, e->seq);
	struct agent_record found = { .is_found = true, .seq = ref, .status = 409 };

	if (entry_order_verb(e) != 0) {
		*r = found;
		r->verb = (enum agent_verb)entry_order_verb(e);
		r->status = 201;
		memcpy(r->fingerprint, e->fingerprint.data, AGENT_FINGERPRINT_BYTES);
		return;
	}
	found.verb = (enum agent_verb)e->cancels;
	if (!r->is_found)
		*r = found;
	r->cancel_seq = ref;
	r->is_reversed = e->body_case != TRIB__V1__ENTRY__BODY_ORDER_CANCELLED;
}

struct agent_record box_order(const struct box *b, const char *order_no)
{
	struct agent_record own = b->t->orders[order_number(order_no)], past = { 0 };

	for (uint32_t life = 1; life < b->id.incarnation && own.status != 201; life++) {
		const struct box_tables *t = fetched_of(b, life);

		for (uint64_t seq = 1; seq <= b->t->n_past[life]; seq++) {
			const Trib__V1__Entry *e = t->entries[seq].entry;

			if (e->order_no != NULL && strcmp(e->order_no, order_no) == 0)
				add_entry(e, &past);
		}
	}
	if (own.is_found) { /* this incarnation has cancelled it */
		past.cancel_seq = own.cancel_seq;
		past.is_reversed = own.is_reversed;
	}
	return past.is_found ? past : own;
}
