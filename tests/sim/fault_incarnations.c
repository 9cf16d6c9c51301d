/* Simulates the operators who replace a host, close its store or release its value: see fault.h.
 * Called by fault.c, rest.c and scenes. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"

#define SPOOLED_MS 5000
#define LOST_MS 90000 /* at most, until a lost host is found; and until its value is released */

static void try_replace(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;

	if (hq_is_fenced(w->hq, b->stream) && w->hq->is_on &&
	    recovery_may_decide(w->hq->recovery)) {
		w->faults.n_busy--;
		w->stores[b->store] = host_create(w, b->store, b->id.incarnation + 1);
		hq_kick(w->hq);
		return;
	}
	hq_command(w->hq, OP_FENCE, b->stream, b->is_stolen);
	world_after(w, FAULT_AGAIN_MS, try_replace, b, n);
}

static void try_close(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	size_t successor_store = (b->store + 1 + n % (w->n_stores - 1)) % w->n_stores;

	if (w->hq->t->successor_store_of[b->store] != b->store) {
		w->faults.n_busy--;
		return;
	}
	hq_command(w->hq, OP_CLOSE, b->stream, successor_store);
	world_after(w, FAULT_AGAIN_MS, try_close, b, n + 1);
}

/* n: how often it had been released before. */
static void try_release(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;

	if (w->hq->t->streams[b->stream].n_releases[0] > n) {
		w->faults.n_busy--;
		return;
	}
	oracle_allow_release(w, b->stream);
	if (host_is_replaced(b))
		hq_command(w->hq, OP_ALLOW_RELEASE, b->stream, 0);
	world_after(w, FAULT_AGAIN_MS, try_release, b, n);
}

void fault_replace(struct world *w, struct host *b)
{
	b->is_given_up = true;
	w->faults.n_busy++;
	try_replace(w, b, 0);
}

void fault_close(struct world *w, struct host *b)
{
	b->is_given_up = true;
	w->faults.n_busy++;
	try_close(w, b, 0);
}

void fault_release(struct world *w, struct host *b)
{
	w->faults.n_busy++;
	try_release(w, b, w->hq->t->streams[b->stream].n_releases[0]);
}

static void lose_patience(struct world *w, void *subject, uint64_t n)
{
	(void)n;
	if (!w->is_resting)
		fault_release(w, subject);
}

void fault_lose(struct world *w, struct host *b)
{
	uint64_t lost_ms = (uint64_t)prng_between(&w->prng, 0, LOST_MS);
	size_t n_open = 0;

	if (b->is_given_up || w->n_hosts + w->faults.n_busy >= WORLD_MAX_HOSTS)
		return;
	for (size_t i = 0; i < w->n_stores; i++)
		n_open += !w->stores[i]->is_given_up;
	if (prng_chance(&w->prng, 850))
		net_cut(w, &b->line, prng_chance(&w->prng, 400) ? NET_FOR_EVER : lost_ms);
	if (w->faults.unverified_starts > 0 && prng_chance(&w->prng, 500))
		fault_misjudge(w, b, lost_ms); /* until it is found */
	b->is_stolen = w->faults.restores > 0 && prng_chance(&w->prng, 300);
	if (n_open > 2 && prng_chance(&w->prng, 200))
		fault_close(w, b);
	else
		fault_replace(w, b);
	if (prng_chance(&w->prng, 500))
		world_after(w, prng_chance(&w->prng, 500) ? 0 : LOST_MS - lost_ms, lose_patience, b,
			    0);
}

static void lose_with_entry(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	(void)n;

	if (w->is_resting)
		return;
	fault_lose(w, b);
	hq_command(w->hq, OP_MOVE, b->stream, (b->line.sim_relay->region + 1) % WORLD_REGIONS);
}

void fault_on_return(struct host *b)
{
	struct world *w = b->w;

	if (w->is_resting || w->faults.clones > 0 || !prng_chance(&w->prng, w->faults.fences))
		return;
	net_cut(w, &b->line.sim_relay->line, SPOOLED_MS);
	world_after(w, FAULT_AGAIN_MS, lose_with_entry, b, 0);
}
