/* Moves a stopped host to its store's next incarnation, like next_incarnation.c, journal_next.c and HQ's
 * requests.c. A request and its answer take one step here. Called by host_link.c. */
#include <sys/param.h>

#include "hq/core/succession.h"
#include "store-agent/core/branch.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"

#define QUIET_MS 6000 /* the setting clone_quiet_s */

/* ---- HQ ---- */

static bool is_agreed(struct hq *h, const struct host *b)
{
	const struct stream_row *row = &h->t->streams[b->stream];
	uint64_t since_ms =
		MAX(h->links[b->stream].heard_ms, h->relays[b->line.sim_relay->no].up_ms);
	const struct succession_facts f = { .state = row->state,
					    .is_promised = row->is_promised,
					    .is_carrier = b->id.is_branch,
					    .is_same_machine = true,
					    .offline_ms = (int64_t)(h->w->now_ms - since_ms),
					    .quiet_ms = QUIET_MS };
	enum succession verdict = succession_judge(&f);

	if (verdict == SUCCESSION_PROMISE)
		hq_command(h, OP_PROMISE, b->stream, 0);
	return verdict == SUCCESSION_AGREED;
}

/* The next incarnation's host stays off until its journal is written. */
static void certify(struct host *b, bool has_branch)
{
	struct world *w = b->w;

	b->next = w->stores[b->store] = host_create(w, b->store, b->id.incarnation + 1);
	host_switch_off(b->next);
	b->next->id.is_branch = b->next->is_given_up = has_branch;
	if (has_branch)
		ingest_set_branch_of(w->hq->ingest, b->next->stream, b->id.incarnation);
	hq_kick(w->hq);
}

/* ---- the host ---- */

static struct agent_claim booked_at(struct host *b, uint64_t seq)
{
	const struct position at = host_entry_at(b->w->hq->t->streams[b->stream].t, seq);

	return host_claim_of(b, &at);
}

static struct branch find_branch(struct host *b)
{
	struct agent_claim booked = booked_at(b, b->w->hq->t->streams[b->stream].t->n_entries);
	uint64_t end = b->t->n_entries, *seqs = heap_room(&b->w->heap, end * sizeof(*seqs));
	struct branch ret = { .incarnation = b->id.incarnation + 1, .seqs = seqs };
	struct agent_claim probed = { 0 };
	struct branch_search search = { 0 };
	enum branch_step step;

	while ((step = branch_hear(&search, end, &booked, &probed, false)) == BRANCH_PROBE)
		probed = booked_at(b, branch_probe(&search));
	if (step != BRANCH_FOUND)
		world_fail(b->w, "%s believes that it continues what HQ has booked", b->line.name);
	if (world_has_mutant(b->w, MUTANT_BRANCH_DROPPED))
		search.common = end;
	if (world_has_mutant(b->w, MUTANT_FORK_UNSOUGHT) && b->clone != NULL)
		search.common = b->t->booked.seq;
	for (uint64_t seq = search.common + 1; seq <= end; seq++) {
		if (branch_keeps(b->t->entries[seq].entry))
			seqs[ret.n++] = seq;
	}
	return ret;
}

static void write_again(struct host *b, const struct branch *branch, const struct entry_row *old)
{
	Trib__V1__Entry *e =
		trib__v1__entry__unpack(&world_arena(b->w)->allocator, old->len, old->bytes);
	struct entry_row *row = &b->t->entries[++b->t->n_entries];
	uint8_t bytes[ENTRY_MAX_BYTES];

	branch_rewrite(branch, e, heap_room(&b->w->heap, sizeof(*e->late_of)));
	*row = (struct entry_row){ .entry = e };
	if (entry_pack(e, bytes, sizeof(bytes), &row->len) < 0)
		world_fail(b->w, "%s cannot write an entry of the branch", b->line.name);
	row->bytes = heap_copy(&b->w->heap, bytes, row->len);
	chain_next(row[-1].head, bytes, row->len, row->head);
	world_say(b->w, "%s writes %llu, which was %llu", b->line.name, (unsigned long long)e->seq,
		  (unsigned long long)e->late_of->seq);
}

static void complete(struct host *b, const struct branch *branch)
{
	for (size_t i = 0; i < branch->n; i++)
		write_again(b->next, branch, &b->t->entries[branch->seqs[i]]);
	if (branch->n == 0) {
		world_mark(b->w, b->id.is_branch ? MARK_BRANCH_CARRIED : MARK_NO_BRANCH);
		b->w->faults.n_busy -= FAULT_NEXT_INCARNATIONS;
	}
	if (branch->n > 0 && b->w->faults.unverified_starts > 0)
		fault_misjudge(b->w, b->next, 0);
	host_switch_off(b);
	host_switch_on(b->next, 0);
}

void host_ask_for_incarnation(struct host *b)
{
	const struct sim_relay *s = b->line.sim_relay;
	struct hq *h = b->w->hq;
	struct branch branch;

	if (b->agent->is_rolled_back)
		host_on_lost(b, b->line.connection);
	if (host_is_copy(b) || b->line.is_cut || s->line.is_cut || s->line.connection == 0 ||
	    !h->is_on || !recovery_may_decide(h->recovery) || !is_agreed(h, b))
		return;
	branch = find_branch(b);
	if (b->next == NULL)
		certify(b, branch.n > 0);
	if (branch.n > 0 &&
	    ingest_stream_at(h->ingest, b->next->stream)->state == INCARNATION_ACTIVE)
		hq_command(h, OP_FENCE, b->next->stream, 0);
	else
		complete(b, &branch);
}
