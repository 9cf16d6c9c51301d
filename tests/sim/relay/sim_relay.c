#include "tests/sim/relay/sim_relay.h"

#include <stdio.h>
#include <string.h>

#define DOWN_MS 3000 /* at most, until a relay that lost power starts again */

static const struct relay_config config = { .max_stores = WORLD_MAX_HOSTS,
					    .store_window_bytes = NET_WINDOW_BYTES,
					    .hq_window_bytes = NET_WINDOW_BYTES };

static struct position end_of(const struct spool_log *log)
{
	struct position at = { .seq = log->end_seq };

	memcpy(at.head, log->rows[at.seq].head, HEAD_BYTES);
	return at;
}

static void add_stream(struct sim_relay *s, struct spooled *x, const struct relay_event *of)
{
	struct heap *heap = &s->w->heap;

	disk_touch(&s->disk, x, sizeof(*x));
	x->is_known = true;
	x->up.rows = heap_room(heap, (HOST_MAX_ENTRIES + 1) * sizeof(struct spool_row));
	x->down.rows = heap_room(heap, (HOST_MAX_DOWN + 1) * sizeof(struct spool_row));
	host_seed(TRIB__V1__DIRECTION__UP, of->node, of->incarnation, x->up.rows[0].head);
	host_seed(TRIB__V1__DIRECTION__DOWN, of->node, of->incarnation, x->down.rows[0].head);
}

void sim_relay_apply_roster(struct sim_relay *s, uint32_t roster)
{
	if (roster != s->roster)
		DISK_SET(&s->disk, s->roster, roster);
	for (uint32_t i = 0; i < WORLD_MAX_HOSTS; i++) {
		struct spooled *x = &s->spool[i];
		bool is_listed = (roster >> i & 1) != 0;
		struct relay_event ev;

		if (!x->is_known && !is_listed)
			continue;
		ev = sim_relay_event(s, RELAY_KNOWN, i);
		if (!x->is_known)
			add_stream(s, x, &ev);
		if (!is_listed)
			sim_relay_hang_up(s, i);
		ev.known = (struct relay_known){ .is_listed = is_listed,
						 .up_base_seq = x->up.base_seq,
						 .up_end = end_of(&x->up),
						 .down_base_seq = x->down.base_seq,
						 .down_end = end_of(&x->down),
						 .booked_seq = x->booked.seq };
		sim_relay_step(s, &ev, NULL);
	}
}

static void switch_on(struct world *w, void *subject, uint64_t n)
{
	struct sim_relay *s = subject;
	(void)w;

	if (s->is_on || s->is_destroyed || s->boot_no != n)
		return;
	s->is_on = true;
	s->core = relay_init(s->memory, &config);
	s->is_committing = false;
	memset(s->clones, 0, sizeof(s->clones));
	memset(s->heard_ms, 0, sizeof(s->heard_ms));
	s->tick_ms = 0;
	sim_relay_apply_roster(s, s->roster);
	sim_relay_connect(s);
}

void sim_relay_die(struct sim_relay *s)
{
	struct world *w = s->w;

	disk_roll_back(&s->disk);
	s->is_on = false;
	s->boot_no++;
	s->line.connection = 0;
	for (uint32_t i = 0; i < WORLD_MAX_HOSTS; i++)
		sim_relay_hang_up(s, i);
	world_trouble(w);
	world_after(w, (uint64_t)prng_between(&w->prng, 1, DOWN_MS), switch_on, s, s->boot_no);
}

struct sim_relay *sim_relay_create(struct world *w, size_t region)
{
	struct sim_relay *s = heap_alloc(&w->heap, sizeof(*s));

	s->w = w;
	s->no = w->n_relays++;
	s->region = region;
	s->line.sim_relay = s;
	snprintf(s->line.name, sizeof(s->line.name), "relay %zu", s->no);
	s->memory = heap_room(&w->heap, relay_size(&config));
	disk_init(&s->disk, &w->heap);
	w->relays[s->no] = s;
	world_after(w, 0, switch_on, s, s->boot_no);
	return s;
}
