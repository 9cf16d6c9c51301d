/* Takes an image of a host's disk, and later starts a host from it: see fault.h. Called by
 * fault.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"

#define IMAGE_MS 20000 /* at most, until an image is used */
#define CUT_MS 30000 /* at most, until a host that was put back has a line */
#define RESTART_MS 300

static struct box *start_twin(struct world *w, struct twin *t, uint64_t cut_ms)
{
	struct box *b = box_create_twin(t);

	world_say(w, "%s starts with %llu entries, %s", b->line.name,
		  (unsigned long long)t->n_entries, t->is_copy ? "as a copy" : "put back");
	t->before = w->faults.last_twin;
	w->faults.last_twin = b;
	net_cut(w, &b->line, cut_ms);
	return b;
}

/* ---- a clone that replaces the host ---- */

static void put_back(struct world *w, struct twin *t)
{
	struct box *of = t->of;

	if (w->hq->t->streams[of->stream].t->n_entries <= t->n_entries ||
	    w->n_boxes + w->faults.n_busy + FAULT_NEXT_LIVES > WORLD_MAX_BOXES)
		return;
	w->faults.n_busy += FAULT_NEXT_LIVES;
	of->is_given_up = true;
	box_switch_off(of);
	of->put_back = start_twin(w, t, (uint64_t)dice_between(&w->dice, 0, CUT_MS));
	if (dice_chance(&w->dice, 200))
		fault_release(w, of);
}

/* ---- a clone that runs beside the host ---- */

static void restart(struct world *w, void *subject, uint64_t n)
{
	(void)w;
	box_switch_off(subject);
	box_switch_on(subject, n);
}

static void start_copy(struct world *w, struct twin *t)
{
	uint64_t n_starts = (uint64_t)dice_between(&w->dice, 1, 3);
	struct box *b;

	if (!box_is_served(t->of) || w->net.n_breaking > 0)
		return;
	t->connection = t->of->line.connection;
	t->cuts = t->of->line.cuts;
	t->slept_ms = w->slept_ms;
	b = start_twin(w, t, n_starts * RESTART_MS);
	for (uint64_t i = 1; i < n_starts; i++)
		world_after(w, i * RESTART_MS, restart, b, 0);
}

bool fault_ends_copy(struct box *b)
{
	const struct twin *t = b->twin;
	const struct line *l = &t->of->line;

	if (l->connection == t->connection && l->cuts == t->cuts && t->slept_ms == b->w->slept_ms &&
	    l->station->peers[b->stream].connection == t->connection)
		return false;
	box_switch_off(b);
	return true;
}

/* ---- images ---- */

static void use_image(struct world *w, void *subject, uint64_t n)
{
	struct twin *t = subject;
	(void)n;

	if (w->is_resting || t->of->is_given_up)
		return;
	if (t->is_copy)
		start_copy(w, t);
	else
		put_back(w, t);
}

void fault_draw_image(struct world *w, struct box *b)
{
	struct twin *t;

	if (w->faults.twins == 0 || w->faults.n_images == FAULT_MAX_IMAGES || b->is_given_up ||
	    !dice_chance(&w->dice, w->faults.twins))
		return;
	w->faults.n_images++;
	t = heap_room(&w->heap, sizeof(*t));
	*t = (struct twin){ .of = b,
			    .image = box_tables_copy(w, b->t),
			    .n_entries = b->t->n_entries,
			    .run_counter = b->t->run.counter,
			    .is_copy = dice_chance(&w->dice, 400) };
	world_after(w, (uint64_t)dice_between(&w->dice, 0, IMAGE_MS), use_image, t, 0);
}
