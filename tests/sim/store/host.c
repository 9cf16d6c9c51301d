#include "tests/sim/store/host.h"

#include <stdio.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/setup.h"
#include "tests/sim/tills.h"

#define DOWN_MS 5000 /* at most, until a host that lost power starts again */
#define ONLINE_WAIT_MS 3000 /* a till waits at most so long for HQ */

struct position host_entry_at(const struct host_tables *t, uint64_t seq)
{
	struct position at = { .seq = seq };

	memcpy(at.head, t->entries[seq].head, HEAD_BYTES);
	return at;
}

struct position host_down_at(const struct host_tables *t, uint64_t seq)
{
	struct position at = { .seq = seq };

	memcpy(at.head, t->down[seq].head, HEAD_BYTES);
	return at;
}

static size_t n_order_numbers(const struct world *w)
{
	return w->how.n_steps * 2 + 64;
}

struct host_tables *host_tables_copy(struct world *w, const struct host_tables *t)
{
	struct host_tables *ret = heap_copy(&w->heap, t, sizeof(*t));

	ret->orders = heap_copy(&w->heap, t->orders, n_order_numbers(w) * sizeof(t->orders[0]));
	ret->keys = heap_copy(&w->heap, t->keys, n_order_numbers(w) * sizeof(t->keys[0]));
	return ret;
}

struct host_tables *host_tables_create(struct world *w, int32_t node, uint32_t incarnation)
{
	struct host_tables *t = heap_room(&w->heap, sizeof(*t));
	size_t n = n_order_numbers(w);

	memset(t, 0, offsetof(struct host_tables, accounts));
	t->orders = heap_alloc(&w->heap, n * sizeof(t->orders[0]));
	t->keys = heap_alloc(&w->heap, n * sizeof(t->keys[0]));
	for (size_t i = 0; i < WORLD_MAX_ACCOUNTS; i++)
		memset(&t->accounts[i], 0, offsetof(struct account_row, account.slices));
	t->entries[0] = (struct entry_row){ 0 };
	t->down[0] = (struct down_row){ 0 };
	host_seed(TRIB__V1__DIRECTION__UP, node, incarnation, t->entries[0].head);
	host_seed(TRIB__V1__DIRECTION__DOWN, node, incarnation, t->down[0].head);
	return t;
}

void host_seed(int direction, int32_t node, uint32_t incarnation, uint8_t ret_head[HEAD_BYTES])
{
	const int64_t certificate[2] = { node, incarnation };

	chain_seed(direction, certificate, sizeof(certificate), ret_head);
}

/* ---- starting and stopping the process ---- */

/* Read what the core starts with from the tables, as daemon_open() does. */
static void resume(struct host *b, struct agent_resume *ret)
{
	const struct host_tables *t = b->t;
	const struct entry_row *last = &t->entries[t->n_entries];

	*ret = (struct agent_resume){ .journal = host_entry_at(t, t->n_entries),
				      .business_day = INT32_MIN,
				      .down = host_down_at(t, t->n_down),
				      .relayed_seq = t->relayed_seq,
				      .online_wait_ms = ONLINE_WAIT_MS,
				      .entropy = prng_next(&b->w->prng) >> 1,
				      .now_ms = b->w->now_ms,
				      .wall_ms = world_wall_ms(b->w) };
	if (last->entry != NULL) {
		ret->business_day = last->entry->business_day;
		ret->entry_wall_ms = last->entry->wall_ms;
	}
	if (t->proof.seq > 0)
		ret->proof = host_claim_of(b, &t->proof);
	if (t->booked.seq > 0) {
		ret->booked = (struct agent_claim){ .present = true, .at = t->booked };
		if (t->booked.seq <= t->n_entries)
			ret->booked.own_head = t->entries[t->booked.seq].head;
	}
}

bool host_is_replaced(const struct host *b)
{
	return hq_is_fenced(b->w->hq, b->stream) || b->w->hq->t->streams[b->stream].late_due != 0;
}

void host_load_settings(struct host *b)
{
	const Trib__V1__DownMessage *last = b->t->down[b->t->n_down].message;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS };

	ev.settings.entry_format = ENTRY_FORMAT;
	ev.settings.is_fenced = last != NULL &&
				last->body_case == TRIB__V1__DOWN_MESSAGE__BODY_ENDED;
	b->has_questions |= ev.settings.is_fenced;
	(void)host_step(b, &ev);
}

static void start(struct host *b)
{
	struct agent_event ev = { .kind = AGENT_EV_RULES };
	struct agent_resume r;

	resume(b, &r);
	agent_init(b->agent, &b->id, &r);
	b->is_on = true;
	b->boot_no++;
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
	ev.rules.books = &b->w->book;
	(void)host_step(b, &ev);
	host_load_settings(b);
	host_report_history(b);
	host_open_run(b);
	host_discover(b);
	host_connect(b);
	host_settle(b);
}

static void switch_on(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	(void)w;

	if (!b->is_on && b->boot_no == n)
		start(b);
}

void host_switch_on(struct host *b, uint64_t after_ms)
{
	world_after(b->w, after_ms, switch_on, b, b->boot_no);
}

void host_switch_off(struct host *b)
{
	b->boot_no++; /* a start that is due does not happen */
	disk_roll_back(&b->disk);
	b->is_on = false;
	for (size_t i = 0; i < HOST_MAX_REQUESTS; i++) {
		if (b->requests[i].order != NULL)
			order_lost(b->requests[i].order);
	}
	b->line.connection = 0;
}

void host_die(struct host *b)
{
	struct world *w = b->w;

	host_switch_off(b);
	host_switch_on(b, w->how.is_scene ? 100 : (uint64_t)prng_between(&w->prng, 1, DOWN_MS));
}

struct host *host_create(struct world *w, size_t store, uint32_t incarnation)
{
	static struct agent *agents[WORLD_MAX_HOSTS]; /* 1 MB each: all chains share them */
	struct host *b = heap_alloc(&w->heap, sizeof(*b));
	size_t i = w->n_hosts;

	if (i == WORLD_MAX_HOSTS)
		world_fail(w, "there is room for %d hosts", WORLD_MAX_HOSTS);
	if (agents[i] == NULL)
		agents[i] = xmalloc(sizeof(struct agent));
	b->w = w;
	b->store = store;
	b->id.node = setup_node(store);
	b->id.incarnation = incarnation;
	setup_store_code(store, b->id.store);
	if (w->how.has_online && store + 1 == w->how.n_stores)
		strcpy(b->id.store, AGENT_ONLINE_STORE);
	memcpy(b->id.account_key, setup_account_key, ACCOUNT_KEY_BYTES);
	b->agent = agents[i];
	b->t = host_tables_create(w, b->id.node, incarnation);
	disk_init(&b->disk, &w->heap);
	w->hosts[w->n_hosts++] = b;
	b->stream = hq_enrol(w, b);
	b->line.host = b;
	b->line.sim_relay = hq_relay_of(w->hq, b->stream);
	snprintf(b->line.name, sizeof(b->line.name), "%s.%u", b->id.store, incarnation);
	host_switch_on(b, 0);
	return b;
}

struct host *host_create_clone(const struct clone *t)
{
	const struct host *of = t->of;
	struct heap *heap = &of->w->heap;
	struct host *b = heap_room(heap, sizeof(*b));

	*b = (struct host){ .w = of->w,
			    .store = of->store,
			    .stream = of->stream,
			    .id = of->id,
			    .is_given_up = true,
			    .clone = t,
			    .t = t->image,
			    .agent = heap_room(heap, sizeof(*b->agent)),
			    .line = { .host = b, .sim_relay = of->line.sim_relay } };
	disk_init(&b->disk, heap);
	snprintf(b->line.name, sizeof(b->line.name), "%s.%u'", of->id.store, of->id.incarnation);
	host_switch_on(b, 0);
	return b;
}

bool host_take(struct host *b, struct order *o)
{
	struct host_request *q = b->requests;

	while (q < b->requests + HOST_MAX_REQUESTS && q->order != NULL)
		q++;
	if (!b->is_on || q == b->requests + HOST_MAX_REQUESTS)
		return false;
	*q = (struct host_request){ .order = o };
	order_command(o, &q->command);
	q->command.request = (uint32_t)(q - b->requests);
	q->command.wall_ms = world_wall_ms(b->w);
	host_judge(b, &q->command);
	return true;
}
