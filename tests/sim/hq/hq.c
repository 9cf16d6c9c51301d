#include "tests/sim/hq/hq.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

#define DOWN_MS 3000 /* at most, until a dead HQ starts again */

/* ---- starting and stopping the process ---- */

/* Zeroed memory, as a new process has it. Most of it is never used, so we have the kernel drop the
 * used pages rather than clear all of it. */
static void renew(void **memory, size_t size)
{
	if (*memory == NULL)
		*memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1,
			       0);
	if (*memory == MAP_FAILED || madvise(*memory, size, MADV_DONTNEED) != 0)
		abort();
}

static void load_stream(struct hq *h, uint32_t i)
{
	const struct stream_row *row = &h->t->streams[i];
	struct position booked = host_entry_at(row->t, row->t->n_entries);
	int64_t index = ingest_add_stream(h->ingest, row->host->id.node, row->host->id.incarnation,
					  &booked);

	if (index != i)
		world_fail(h->w, "ingest numbers streams in another way");
	if (row->host->id.is_branch)
		ingest_set_branch_of(h->ingest, i, row->host->id.incarnation - 1);
	if (row->state != INCARNATION_ACTIVE)
		ingest_set_incarnation_state(h->ingest, i, row->state);
	ingest_set_down(h->ingest, i, row->t->n_down);
	h->links[i] = (struct hq_link){ .home = hq_relay_of(h, i) };
	sync_in_init(&h->links[i].up, &booked);
	sync_out_init(&h->links[i].down, row->t->n_down);
}

static void load_transits(struct hq *h)
{
	if (world_has_mutant(h->w, MUTANT_TRANSIT_FORGOTTEN))
		return;
	for (size_t i = 0; i < h->t->n_transits; i++) {
		const struct transit_row *row = &h->t->transits[i];

		if (ingest_add_transit(h->ingest, row->stream, &row->t) < 0)
			world_fail(h->w, "there is no room for what is under way");
	}
}

static struct ingest_rules find_rules(void *ctx, uint32_t stream, uint64_t version)
{
	const struct hq *h = ctx;
	const struct host *b = h->t->streams[stream].host;
	bool is_sent = version == h->w->rules->version && h->w->now_ms >= b->misjudged_ms;

	return (struct ingest_rules){
		.state = is_sent ? RULES_AT_HAND : RULES_NOT_SENT,
		.by = { .rules = h->w->rules,
			.book = h->w->book,
			.store = b->id.store,
			.region = b->id.region },
	};
}

static void start(struct hq *h)
{
	static void *ingest_memory, *wants_memory, *recovery_memory, *incarnations_memory;

	renew(&ingest_memory, ingest_size());
	renew(&wants_memory, wants_size());
	renew(&recovery_memory, sizeof(*h->recovery));
	renew(&incarnations_memory, INGEST_FIRST_STREAMS * sizeof(*h->recovery->incarnations));
	h->recovery = recovery_memory;
	h->recovery->incarnations = incarnations_memory;
	h->ingest = ingest_init(ingest_memory, 1, &h->t->journal, setup_account_key);
	ingest_set_rules(h->ingest, find_rules, h);
	h->wants = wants_init(wants_memory);
	for (uint32_t i = 0; i < h->t->n_streams; i++)
		load_stream(h, i);
	load_transits(h);
	hq_load_blocks(h);
	memset(h->relays, 0, sizeof(h->relays));
	h->is_on = true;
	h->boot_no++;
	h->is_writing = false;
	h->group = h->ahead = NULL;
	h->op = h->ops = NULL;
	h->ops_tail = &h->ops;
	h->tick_ms = 0;
	memset(h->usual_ms, 0, sizeof(h->usual_ms));
	memset(h->refill_ms, 0, sizeof(h->refill_ms));
	hq_recovery_start(h);
}

void hq_load_logs(struct hq *h)
{
	ingest_forget_transits(h->ingest);
	load_transits(h);
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		struct hq_link *l = &h->links[i];
		uint64_t end = h->t->streams[i].t->n_down;

		if (end == l->down.end_seq)
			continue;
		ingest_set_down(h->ingest, i, end);
		sync_out_extend(&l->down, end);
		if (!l->down.is_open)
			hq_resume(h, l->home, i);
		hq_send_down(h, i);
	}
}

void hq_load(struct hq *h)
{
	struct ingest_batch *released;

	ingest_reset(h->ingest, &released);
	ingest_set_hq_journal(h->ingest, &h->t->journal);
	ingest_forget_transits(h->ingest);
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct stream_row *row = &h->t->streams[i];
		struct position booked = host_entry_at(row->t, row->t->n_entries);

		if (booked.seq < h->links[i].up.durable.seq ||
		    row->t->n_down < h->links[i].down.end_seq)
			world_fail(h->w,
				   "HQ acked entries or sent messages to %s.%u that its "
				   "database does not have",
				   row->host->id.store, row->host->id.incarnation);
		sync_in_init(&h->links[i].up, &booked);
		ingest_set_booked(h->ingest, i, &booked);
		ingest_set_down(h->ingest, i, row->t->n_down);
		sync_out_extend(&h->links[i].down, row->t->n_down);
		for (size_t k = 0; k < h->w->n_relays; k++)
			hq_resume(h, h->w->relays[k], i);
		hq_send_down(h, i);
	}
	load_transits(h);
	hq_load_blocks(h);
	hq_follow_decisions(h);
}

static void switch_on(struct world *w, void *subject, uint64_t n)
{
	struct hq *h = subject;
	(void)w;

	if (h->is_on || h->boot_no != n)
		return;
	start(h);
	hq_kick(h);
}

void hq_die(struct world *w)
{
	struct hq *h = w->hq;

	disk_roll_back(&h->disk);
	h->is_on = false;
	for (size_t i = 0; i < w->n_relays; i++)
		net_hang_up(w, &w->relays[i]->line, w->relays[i]->line.connection);
	world_after(w, w->how.is_scene ? 100 : (uint64_t)prng_between(&w->prng, 1, DOWN_MS),
		    switch_on, h, h->boot_no);
}

void hq_create(struct world *w)
{
	struct hq *h = heap_alloc(&w->heap, sizeof(*h));
	struct hq_tables *t = heap_room(&w->heap, sizeof(*t));

	memset(t, 0, offsetof(struct hq_tables, streams));
	for (size_t i = 0; i < WORLD_MAX_ACCOUNTS; i++)
		memset(&t->accounts[i], 0, offsetof(struct hq_account, lots));
	for (size_t i = 0; i < WORLD_REGIONS; i++)
		t->relay_of[i] = sim_relay_create(w, i);
	for (size_t i = 0; i < WORLD_MAX_STORES; i++) {
		t->region_of[i] = i % WORLD_REGIONS;
		t->successor_store_of[i] = i;
	}
	h->w = w;
	h->t = t;
	disk_init(&h->disk, &w->heap);
	w->hq = h;
	start(h);
}

uint32_t hq_enrol(struct world *w, struct host *b)
{
	struct hq *h = w->hq;
	uint32_t i = (uint32_t)h->t->n_streams++;

	h->t->streams[i] =
		(struct stream_row){ .host = b,
				     .t = host_tables_create(w, b->id.node, b->id.incarnation) };
	if (b->id.incarnation > 1)
		h->t->streams[i].prev_seq =
			h->t->streams[hq_stream_of(h, b->id.node, b->id.incarnation - 1)]
				.t->n_entries;
	load_stream(h, i);
	hq_follow_assignments(h);
	return i;
}
