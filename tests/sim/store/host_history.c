/* Fetches and reads a store's history, which is the journals of its earlier incarnations, like
 * backfill.c and journal_history_load.c. Here the index and its entries come together, in one step.
 * Called by host.c, host_link.c and host_load.c. */
#include <string.h>
#include <sys/param.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

static const struct host_tables *booked_of(const struct host *b, uint32_t incarnation)
{
	return b->w->hq->t->streams[hq_stream_of(b->w->hq, b->id.node, incarnation)].t;
}

/* The host keeps the history that it has fetched, even if HQ is restored from a backup. */
static const struct host_tables *fetched_of(const struct host *b, uint32_t incarnation)
{
	return b->w->hosts[hq_stream_of(b->w->hq, b->id.node, incarnation)]->t;
}

void host_report_history(struct host *b)
{
	struct agent_days sealed;
	struct agent_event ev = { .kind = AGENT_EV_HISTORY, .history.sealed = &sealed };

	ev.history.is_awaited = b->id.incarnation > 1 && !b->t->has_history &&
				!world_has_mutant(b->w, MUTANT_HISTORY_UNAWAITED);
	agent_days_init(&sealed, INT32_MIN);
	(void)host_step(b, &ev);
}

void host_fetch_history(struct host *b)
{
	uint32_t first = world_has_mutant(b->w, MUTANT_ONE_HISTORY) ? b->id.incarnation - 1 : 1;

	if (b->id.incarnation == 1 || host_is_replaced(b) || !host_is_served(b))
		return;
	for (uint32_t incarnation = first; incarnation < b->id.incarnation; incarnation++)
		b->t->n_history[incarnation] =
			MAX(b->t->n_history[incarnation], booked_of(b, incarnation)->n_entries);
	b->t->has_history = true;
	host_report_history(b);
	host_settle(b);
}

const Trib__V1__Entry *host_entry(const struct host *b, uint64_t ref)
{
	const struct host_tables *t =
		history_incarnation(ref) != 0 ? fetched_of(b, history_incarnation(ref)) : b->t;

	return history_seq(ref) <= t->n_entries ? t->entries[history_seq(ref)].entry : NULL;
}

static void add_entry(const Trib__V1__Entry *e, struct agent_record *r)
{
	uint64_t ref = history_ref(e->incarnation, e->seq);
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

struct agent_record host_order(const struct host *b, const char *order_no)
{
	struct agent_record own = b->t->orders[order_number(order_no)], history = { 0 };

	for (uint32_t incarnation = 1; incarnation < b->id.incarnation && own.status != 201;
	     incarnation++) {
		const struct host_tables *t = fetched_of(b, incarnation);

		for (uint64_t seq = 1; seq <= b->t->n_history[incarnation]; seq++) {
			const Trib__V1__Entry *e = t->entries[seq].entry;

			if (e->order_no != NULL && strcmp(e->order_no, order_no) == 0)
				add_entry(e, &history);
		}
	}
	if (own.is_found) { /* this incarnation has cancelled it */
		history.cancel_seq = own.cancel_seq;
		history.is_reversed = own.is_reversed;
	}
	return history.is_found ? history : own;
}
