#include "tests/sim/fault.h"

#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"

#define CUT_MS 40000 /* at most: longer than either end of a link waits */
#define MAX_DAYS 5 /* agents accept an unconfirmed clock for a week only */

void fault_begin(struct world *w)
{
	static const unsigned deaths[] = { 0, 2, 10, 30 };

	w->faults.next = N_MARKS;
	if (w->how.is_scene)
		return;
	w->faults.deaths = deaths[prng_between(&w->prng, 0, 3)];
	w->faults.hq_deaths = deaths[prng_between(&w->prng, 0, 3)];
	w->faults.cuts = prng_chance(&w->prng, 600) ? 30 : 0;
	w->faults.fences = prng_chance(&w->prng, 400) ? 12 : 0;
	w->faults.moves = prng_chance(&w->prng, 400) ? 8 : 0;
	w->faults.unverified_starts = prng_chance(&w->prng, 250) ? 15 : 0;
	w->faults.idle = prng_chance(&w->prng, 200) ? 15 : 0;
	w->faults.restores = w->how.seed % 3 == 0 ? 12 : 0;
	w->faults.has_pruning = w->how.seed % 4 == 1;
	w->faults.clones = w->how.seed % 3 == 2 && w->faults.moves == 0 ? 15 : 0;
}

static bool is_of_hq(enum mark m)
{
	return m >= MARK_HQ_DIED_BEFORE_GROUP && m <= MARK_READ_FAILED;
}

bool fault_strikes(struct world *w, enum mark m)
{
	if (w->faults.next == m) {
		w->faults.next = N_MARKS;
		return true;
	}
	return !w->is_resting &&
	       prng_chance(&w->prng, is_of_hq(m) ? w->faults.hq_deaths : w->faults.deaths);
}

static void die(struct world *w, struct host *b, enum mark m)
{
	world_mark(w, m);
	world_trouble(w);
	world_say(w, "%s: %s", b != NULL ? b->id.store : "HQ", mark_text(m));
	if (b != NULL)
		host_die(b);
	else
		hq_die(w);
}

void fault_point(struct world *w, struct host *b, enum mark m)
{
	if (!fault_strikes(w, m))
		return;
	die(w, b, m);
	longjmp(w->power, 1);
}

/* ---- relays ---- */

/* A relay commits far more often than a host, and takes a whole region with it. */
void fault_relay_point(struct sim_relay *s, enum mark m)
{
	if (!prng_chance(&s->w->prng, 100) || !fault_strikes(s->w, m))
		return;
	world_mark(s->w, m);
	world_say(s->w, "%s: %s", s->line.name, mark_text(m));
	sim_relay_die(s);
	longjmp(s->w->power, 1);
}

/* Try until this machine, or a later one, is the region's relay. */
static void enrol_relay(struct world *w, void *subject, uint64_t n)
{
	struct sim_relay *s = subject;

	if (w->hq->t->relay_of[s->region]->no >= s->no)
		return;
	hq_command(w->hq, OP_NEW_RELAY, 0, s->no);
	world_after(w, FAULT_AGAIN_MS, enrol_relay, s, n);
}

void fault_replace_relay(struct world *w, size_t region)
{
	enrol_relay(w, sim_relay_create(w, region), 0);
}

/* Move one store, or all stores, away from their relay. This is more likely while the relay is
 * offline and its spool fills. The host may be lost at the same time: then the spool has the only
 * copy of its entries. */
static void draw_assignments(struct world *w, struct host *b)
{
	struct sim_relay *s = hq_relay_of(w->hq, b->stream);

	if (!s->line.is_cut && prng_chance(&w->prng, w->faults.cuts / 8 + w->faults.moves / 2))
		net_cut(w, &s->line, (uint64_t)prng_between(&w->prng, 50, CUT_MS));
	if (!prng_chance(&w->prng, w->faults.moves * (s->line.is_cut ? 5 : 1)))
		return;
	if (w->faults.fences > 0 && prng_chance(&w->prng, 500))
		fault_lose(w, b);
	if (w->n_relays == WORLD_MAX_RELAYS || prng_chance(&w->prng, 600)) {
		hq_command(w->hq, OP_MOVE, b->stream, (s->region + 1) % WORLD_REGIONS);
		return;
	}
	if (prng_chance(&w->prng, 500)) {
		world_mark(w, MARK_RELAY_DESTROYED);
		s->is_destroyed = true;
		sim_relay_die(s);
	}
	fault_replace_relay(w, s->region);
}

/* ---- between orders ---- */

static void pass_a_day(struct world *w)
{
	if (w->now_ms > MAX_DAYS * WORLD_DAY_MS)
		return;
	w->now_ms += WORLD_DAY_MS; /* events of that time run late */
	w->slept_ms = w->now_ms;
	world_trouble(w);
	for (size_t i = 0; i < w->n_stores; i++) {
		if (w->stores[i]->is_on)
			host_look_for_idle(w->stores[i]);
	}
}

void fault_draw(struct world *w)
{
	struct host *b = w->stores[prng_between(&w->prng, 0, (int64_t)w->n_stores - 1)];

	if (b->is_on && prng_chance(&w->prng, w->faults.deaths))
		die(w, b, MARK_DIED_IDLE);
	if (!b->line.is_cut && prng_chance(&w->prng, w->faults.cuts))
		net_cut(w, &b->line, (uint64_t)prng_between(&w->prng, 50, CUT_MS));
	if (prng_chance(&w->prng, w->faults.fences * (b->line.is_cut ? 4 : 1)))
		fault_lose(w, b);
	draw_assignments(w, w->stores[b->store]);
	if (prng_chance(&w->prng, w->faults.unverified_starts))
		fault_misjudge(w, w->hosts[prng_between(&w->prng, 0, (int64_t)w->n_hosts - 1)], 0);
	if (prng_chance(&w->prng, w->faults.unverified_starts))
		fault_damage(w, b, 0);
	if (prng_chance(&w->prng, w->faults.idle))
		pass_a_day(w);
	fault_draw_restore(w);
	fault_draw_backup_report(w);
	fault_draw_image(w, b);
}
