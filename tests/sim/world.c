#include "tests/sim/world.h"

#include <assert.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/rest.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

#define MAX_EVENTS 65536u
#define ARENA_BYTES (4u << 20)
#define ARENA_LEAST (512u * 1024) /* one message may need so much */

/* ---- memory and words ---- */

struct arena *world_arena(struct world *w)
{
	if (w->arena == NULL || w->arena->cap - w->arena->used < ARENA_LEAST) {
		w->arena = heap_alloc(&w->heap, sizeof(*w->arena));
		arena_init(w->arena, heap_room(&w->heap, ARENA_BYTES), ARENA_BYTES);
	}
	return w->arena;
}

int64_t world_wall_ms(const struct world *w)
{
	return SETUP_WALL_MS + (int64_t)w->now_ms;
}

int32_t world_today(const struct world *w)
{
	return agent_calendar_day(world_wall_ms(w), 0);
}

size_t world_member(struct world *w, const uint8_t id[ACCOUNT_ID_BYTES])
{
	for (size_t i = 0; i < w->n_members; i++) {
		if (memcmp(w->members[i].id, id, ACCOUNT_ID_BYTES) == 0)
			return i;
	}
	world_fail(w, "an account that nobody has");
}

bool world_is_nobody(const uint8_t id[ACCOUNT_ID_BYTES])
{
	static const uint8_t nobody[ACCOUNT_ID_BYTES];

	return memcmp(id, nobody, ACCOUNT_ID_BYTES) == 0;
}

size_t world_customer(struct world *w, const Trib__V1__Entry *e)
{
	if (!e->has_account || world_is_nobody(e->account.data))
		return WORLD_WALK_INS;
	return world_member(w, e->account.data);
}

void world_say(const struct world *w, const char *format, ...)
{
	va_list args;

	if (!w->how.is_verbose)
		return;
	printf("%6llu %9llu.%03llu  ", (unsigned long long)w->step,
	       (unsigned long long)w->now_ms / 1000, (unsigned long long)w->now_ms % 1000);
	va_start(args, format);
	vprintf(format, args);
	va_end(args);
	putchar('\n');
}

void world_fail(struct world *w, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(w->why, sizeof(w->why), format, args);
	va_end(args);
	longjmp(w->failed, 1);
}

/* ---- events ---- */

static bool is_earlier(const struct event *x, const struct event *y)
{
	return x->at_ms != y->at_ms ? x->at_ms < y->at_ms : x->order < y->order;
}

void world_after(struct world *w, uint64_t ms, void (*run)(struct world *, void *, uint64_t),
		 void *subject, uint64_t n)
{
	const struct event e = { w->now_ms + ms, w->order++, run, subject, n };
	size_t i = w->n_events++;

	assert(i < MAX_EVENTS);
	for (; i > 0 && is_earlier(&e, &w->events[(i - 1) / 2]); i = (i - 1) / 2)
		w->events[i] = w->events[(i - 1) / 2];
	w->events[i] = e;
}

void world_tick_at(struct world *w, uint64_t at_ms, uint64_t *tick_ms,
		   void (*run)(struct world *, void *, uint64_t), void *subject)
{
	if (at_ms <= w->now_ms)
		at_ms = w->now_ms + 1;
	if (at_ms == UINT64_MAX || (*tick_ms != 0 && *tick_ms <= at_ms))
		return;
	*tick_ms = at_ms;
	world_after(w, at_ms - w->now_ms, run, subject, at_ms);
}

static struct event take_event(struct world *w)
{
	const struct event first = w->events[0], last = w->events[--w->n_events];
	size_t i = 0, k;

	for (; (k = 2 * i + 1) < w->n_events; i = k) {
		if (k + 1 < w->n_events && is_earlier(&w->events[k + 1], &w->events[k]))
			k++;
		if (!is_earlier(&w->events[k], &last))
			break;
		w->events[i] = w->events[k];
	}
	w->events[i] = last;
	return first;
}

static void step(struct world *w)
{
	const struct event e = take_event(w);

	if (e.at_ms > w->now_ms) /* pass_a_day() may have skipped it */
		w->now_ms = e.at_ms;
	w->step++;
	if (setjmp(w->power) == 0)
		e.run(w, e.subject, e.n);
	oracle_check(w);
}

void world_go_on(struct world *w, uint64_t ms)
{
	uint64_t until = w->now_ms + ms;

	while (w->n_events > 0 && w->events[0].at_ms <= until)
		step(w);
	w->now_ms = until;
}

/* ---- a whole chain ---- */

void world_begin(struct world *w, const struct world_options *how)
{
	struct heap heap = w->heap;

	memset(w, 0, offsetof(struct world, failed));
	w->heap = heap;
	heap_reset(&w->heap);
	w->how = *how;
	w->prng.state = how->seed;
	w->events = heap_room(&w->heap, MAX_EVENTS * sizeof(*w->events));
	setup_chain(w);
}

uint64_t world_digest(const struct world *w)
{
	uint64_t sum = w->step ^ w->now_ms << 32;

	for (size_t i = 0; i < w->n_hosts; i++) {
		uint64_t head;

		memcpy(&head, w->hosts[i]->agent->durable.head, sizeof(head));
		sum = sum * UINT64_C(0x100000001b3) ^ head;
	}
	return sum;
}

static struct world *running;

/* An assertion of a core failed: report it like a failed invariant. */
static void on_abort(int signal_no)
{
	(void)signal_no;
	if (running != NULL)
		world_fail(running, "an assertion of the cores does not hold (see above)");
}

bool world_run(struct world *w, const struct world_options *how)
{
	running = w;
	(void)signal(SIGABRT, on_abort);
	if (setjmp(w->failed) != 0) {
		running = NULL;
		oracle_say(w);
		return false;
	}
	world_begin(w, how);
	while (!tills_are_done(w))
		step(w);
	rest(w);
	running = NULL;
	return true;
}
