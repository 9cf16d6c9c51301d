/* Takes an image of a host's disk, and later starts a host from it: see fault.h. Called by
 * fault.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"

#define IMAGE_MS 20000 /* at most, until an image is used */
#define CUT_MS 30000 /* at most, until a host that was put back has a line */
#define RESTART_MS 300

static struct host *start_clone(struct world *w, struct clone *t, uint64_t cut_ms)
{
	struct host *b = host_create_clone(t);

	world_say(w, "%s starts with %llu entries, %s", b->line.name,
		  (unsigned long long)t->n_entries, t->is_copy ? "as a copy" : "restored");
	t->before = w->faults.last_clone;
	w->faults.last_clone = b;
	net_cut(w, &b->line, cut_ms);
	return b;
}

/* ---- a clone that replaces the host ---- */

static void put_back(struct world *w, struct clone *t)
{
	struct host *of = t->of;

	if (w->hq->t->streams[of->stream].t->n_entries <= t->n_entries ||
	    w->n_hosts + w->faults.n_busy + FAULT_NEXT_INCARNATIONS > WORLD_MAX_HOSTS)
		return;
	w->faults.n_busy += FAULT_NEXT_INCARNATIONS;
	of->is_given_up = true;
	host_switch_off(of);
	of->put_back = start_clone(w, t, (uint64_t)prng_between(&w->prng, 0, CUT_MS));
	if (prng_chance(&w->prng, 200))
		fault_release(w, of);
}

/* ---- a clone that runs beside the host ---- */

static void restart(struct world *w, void *subject, uint64_t n)
{
	(void)w;
	host_switch_off(subject);
	host_switch_on(subject, n);
}

static void start_copy(struct world *w, struct clone *t)
{
	uint64_t n_starts = (uint64_t)prng_between(&w->prng, 1, 3);
	struct host *b;

	if (!host_is_served(t->of) || w->net.n_breaking > 0)
		return;
	t->connection = t->of->line.connection;
	t->cuts = t->of->line.cuts;
	t->slept_ms = w->slept_ms;
	b = start_clone(w, t, n_starts * RESTART_MS);
	for (uint64_t i = 1; i < n_starts; i++)
		world_after(w, i * RESTART_MS, restart, b, 0);
}

bool fault_ends_copy(struct host *b)
{
	const struct clone *t = b->clone;
	const struct line *l = &t->of->line;

	if (l->connection == t->connection && l->cuts == t->cuts && t->slept_ms == b->w->slept_ms &&
	    l->sim_relay->peers[b->stream].connection == t->connection)
		return false;
	host_switch_off(b);
	return true;
}

/* ---- images ---- */

static void use_image(struct world *w, void *subject, uint64_t n)
{
	struct clone *t = subject;
	(void)n;

	if (w->is_resting || t->of->is_given_up)
		return;
	if (t->is_copy)
		start_copy(w, t);
	else
		put_back(w, t);
}

void fault_draw_image(struct world *w, struct host *b)
{
	struct clone *t;

	if (w->faults.clones == 0 || w->faults.n_images == FAULT_MAX_IMAGES || b->is_given_up ||
	    !prng_chance(&w->prng, w->faults.clones))
		return;
	w->faults.n_images++;
	t = heap_room(&w->heap, sizeof(*t));
	*t = (struct clone){ .of = b,
			     .image = host_tables_copy(w, b->t),
			     .n_entries = b->t->n_entries,
			     .run_counter = b->t->run.counter,
			     .is_copy = prng_chance(&w->prng, 400) };
	world_after(w, (uint64_t)prng_between(&w->prng, 0, IMAGE_MS), use_image, t, 0);
}
