#include "tests/sim/store/host.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/tills.h"

#define DOWN_MS 5000 /* at most, until a host that lost power starts again */
#define ONLINE_WAIT_MS 3000 /* a till waits at most so long for HQ */

struct position box_entry_at(const struct box_tables *t, uint64_t seq)
{
	struct position at = { .seq = seq };

	memcpy(at.head, t->entries[seq].head, HEAD_BYTES);
	return at;
}

struct position box_down_at(const struct box_tables *t, uint64_t seq)
{
	struct position at = { .seq = seq };

	memcpy(at.head, t->down[seq].head, HEAD_BYTES);
	return at;
}

static size_t n_order_numbers(const struct world *w)
{
	return w->how.n_steps * 2 + 64;
}

struct box_tables *box_tables_copy(struct world *w, const struct box_tables *t)
{
	struct box_tables *ret = heap_copy(&w->heap, t, sizeof(*t));

	ret->orders = heap_copy(&w->heap, t->orders, n_order_numbers(w) * sizeof(t->orders[0]));
	ret->keys = heap_copy(&w->heap, t->keys, n_order_numbers(w) * sizeof(t->keys[0]));
	return ret;
}

struct box_tables *box_tables_create(struct world *w, int32_t node, uint32_t incarnation)
{
	struct box_tables *t = heap_room(&w->heap, sizeof(*t));
	size_t n = n_order_numbers(w);

	memset(t, 0, offsetof(struct box_tables, accounts));
	t->orders = heap_alloc(&w->heap, n * sizeof(t->orders[0]));
	t->keys = heap_alloc(&w->heap, n * sizeof(t->keys[0]));
	for (size_t i = 0; i < WORLD_MAX_ACCOUNTS; i++)
		memset(&t->accounts[i], 0, offsetof(struct account_row, account.slices));
	t->entries[0] = (struct entry_row){ 0 };
	t->down[0] = (struct down_row){ 0 };
	box_seed(TRIB__V1__DIRECTION__UP, node, incarnation, t->entries[0].head);
	box_seed(TRIB__V1__DIRECTION__DOWN, node, incarnation, t->down[0].head);
	return t;
}

void box_seed(int direction, int32_t node, uint32_t incarnation, uint8_t ret_head[HEAD_BYTES])
{
	const int64_t certificate[2] = { node, incarnation };

	chain_seed(direction, certificate, sizeof(certificate), ret_head);
}

/* ---- starting and stopping the process ---- */

/* Read what the core starts with from the tables, as daemon_open() does. */
static void resume(struct box *b, struct agent_resume *ret)
{
	const struct box_tables *t = b->t;
	const struct entry_row *last = &t->entries[t->n_entries];

	*ret = (struct agent_resume){ .journal = box_entry_at(t, t->n_entries),
				      .business_day = INT32_MIN,
				      .down = box_down_at(t, t->n_down),
				      .relayed_seq = t->relayed_seq,
				      .online_wait_ms = ONLINE_WAIT_MS,
				      .entropy = dice_next(&b->w->dice) >> 1,
				      .now_ms = b->w->now_ms,
				      .wall_ms = world_wall_ms(b->w) };
	if (last->entry != NULL) {
		ret->business_day = last->entry->business_day;
		ret->entry_wall_ms = last->entry->wall_ms;
	}
	if (t->proof.seq > 0)
		ret->proof = box_claim_of(b, &t->proof);
	if (t->booked.seq > 0) {
		ret->booked = (struct agent_claim){ .present = true, .at = t->booked };
		if (t->booked.seq <= t->n_entries)
			ret->booked.own_head = t->entries[t->booked.seq].head;
	}
}

bool box_is_replaced(const struct box *b)
{
	return hq_is_fenced(b->w->hq, b->stream) || b->w->hq->t->streams[b->stream].late_due != 0;
}

void box_load_settings(struct box *b)
{
	const Trib__V1__DownMessage *last = b->t->down[b->t->n_down].message;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS, .settings.is_fenced = true };

	if (last == NULL || last->body_case != TRIB__V1__DOWN_MESSAGE__BODY_ENDED)
		return;
	b->has_questions = true;
	(void)box_step(b, &ev);
}

static void start(struct box *b)
{
	struct agent_event ev = { .kind = AGENT_EV_RULES };
	struct agent_resume r;

	resume(b, &r);
	agent_init(b->agent, &b->id, &r);
	b->is_on = true;
	b->life++;
	memset(b->requests, 0, sizeof(b->requests));
	b->booked = b->t->booked;
	b->down = NULL;
	b->has_down = b->has_send = b->is_later = false;
	b->has_questions = b->has_surplus = true;
	b->seen_booked_seq = 0;
	b->tick_ms = 0;
	tills_check(b);
	ev.rules.n = 1;
	ev.rules.sets = &b->w->rules;
	(void)box_step(b, &ev);
	box_load_settings(b);
	box_tell_past(b);
	box_open_run(b);
	box_seek(b);
	box_connect(b);
	box_settle(b);
}

static void switch_on(struct world *w, void *subject, uint64_t n)
{
	struct box *b = subject;
	(void)w;

	if (!b->is_on && b->life == n)
		start(b);
}

void box_switch_on(struct box *b, uint64_t after_ms)
{
	world_after(b->w, after_ms, switch_on, b, b->life);
}

void box_switch_off(struct box *b)
{
	b->life++; /* a start that is due does not happen */
	disk_roll_back(&b->disk);
	b->is_on = false;
	for (size_t i = 0; i < BOX_MAX_REQUESTS; i++) {
		if (b->requests[i].order != NULL)
			order_lost(b->requests[i].order);
	}
	b->line.connection = 0;
}

void box_die(struct box *b)
{
	struct world *w = b->w;

	box_switch_off(b);
	box_switch_on(b, w->how.is_scene ? 100 : (uint64_t)dice_between(&w->dice, 1, DOWN_MS));
}

struct box *box_create(struct world *w, size_t store, uint32_t incarnation)
{
	static struct agent *agents[WORLD_MAX_BOXES]; /* 1 MB each: all chains share them */
	struct box *b = heap_alloc(&w->heap, sizeof(*b));
	size_t i = w->n_boxes;

	if (i == WORLD_MAX_BOXES)
		world_fail(w, "there is room for %d boxes", WORLD_MAX_BOXES);
	if (agents[i] == NULL && (agents[i] = malloc(sizeof(struct agent))) == NULL)
		abort();
	b->w = w;
	b->store = store;
	b->id.node = setup_node(store);
	b->id.incarnation = incarnation;
	setup_store_code(store, b->id.store);
	memcpy(b->id.account_key, setup_account_key, ACCOUNT_KEY_BYTES);
	b->agent = agents[i];
	b->t = box_tables_create(w, b->id.node, incarnation);
	disk_init(&b->disk, &w->heap);
	w->boxes[w->n_boxes++] = b;
	b->stream = hq_enrol(w, b);
	b->line.box = b;
	b->line.station = hq_station_of(w->hq, b->stream);
	snprintf(b->line.name, sizeof(b->line.name), "%s.%u", b->id.store, incarnation);
	box_switch_on(b, 0);
	return b;
}

struct box *box_create_twin(const struct twin *t)
{
	const struct box *of = t->of;
	struct heap *heap = &of->w->heap;
	struct box *b = heap_room(heap, sizeof(*b));

	*b = (struct box){ .w = of->w,
			   .store = of->store,
			   .stream = of->stream,
			   .id = of->id,
			   .is_given_up = true,
			   .twin = t,
			   .t = t->image,
			   .agent = heap_room(heap, sizeof(*b->agent)),
			   .line = { .box = b, .station = of->line.station } };
	disk_init(&b->disk, heap);
	snprintf(b->line.name, sizeof(b->line.name), "%s.%u'", of->id.store, of->id.incarnation);
	box_switch_on(b, 0);
	return b;
}

bool box_take(struct box *b, struct order *o)
{
	struct box_request *q = b->requests;

	while (q < b->requests + BOX_MAX_REQUESTS && q->order != NULL)
		q++;
	if (!b->is_on || q == b->requests + BOX_MAX_REQUESTS)
		return false;
	*q = (struct box_request){ .order = o };
	order_command(o, &q->command);
	q->command.request = (uint32_t)(q - b->requests);
	q->command.wall_ms = world_wall_ms(b->w);
	box_judge(b, &q->command);
	return true;
}
