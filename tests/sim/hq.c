#include "tests/sim/hq.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "tests/sim/box.h"
#include "tests/sim/setup.h"

#define DOWN_MS 3000 /* at most, until a dead HQ starts again */
#define DOWN_BATCH 20 /* messages */

/* ---- a process's life ---- */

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
	struct position booked = box_entry_at(row->t, row->t->n_entries);
	int64_t index =
		ingest_add_stream(h->ingest, row->box->id.node, row->box->id.incarnation, &booked);

	if (index != i)
		world_fail(h->w, "ingest numbers streams in another way");
	if (row->is_fenced)
		ingest_set_life(h->ingest, i, LIFE_ENDING);
	ingest_set_down(h->ingest, i, row->t->n_down);
	h->links[i] = (struct hq_link){ 0 };
	sync_in_init(&h->links[i].up, &booked);
	sync_out_init(&h->links[i].down, row->t->n_down);
}

static void load_transits(struct hq *h)
{
	if (world_has_plant(h->w, PLANT_TRANSIT_FORGOTTEN))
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
	const struct box *b = h->t->streams[stream].box;

	return (struct ingest_rules){
		.state = version == h->w->rules->version ? RULES_AT_HAND : RULES_NOT_SENT,
		.by = { .rules = h->w->rules, .store = b->id.store, .region = b->id.region },
	};
}

static void start(struct hq *h)
{
	static void *ingest_memory, *wants_memory;

	renew(&ingest_memory, ingest_size());
	renew(&wants_memory, wants_size());
	h->ingest = ingest_init(ingest_memory, 1, &h->t->journal, setup_account_key);
	ingest_set_rules(h->ingest, find_rules, h);
	h->wants = wants_init(wants_memory);
	for (uint32_t i = 0; i < h->t->n_streams; i++)
		load_stream(h, i);
	load_transits(h);
	h->is_on = true;
	h->life++;
	h->is_writing = false;
	h->group = h->ahead = NULL;
	h->op = h->ops = NULL;
	h->ops_tail = &h->ops;
	h->tick_ms = 0;
}

void hq_load(struct hq *h)
{
	struct ingest_batch *released;

	ingest_reset(h->ingest, &released);
	ingest_set_hq_journal(h->ingest, &h->t->journal);
	ingest_forget_transits(h->ingest);
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct stream_row *row = &h->t->streams[i];
		struct position booked = box_entry_at(row->t, row->t->n_entries);
		struct message pull = { .kind = MESSAGE_PULL, .own.seq = booked.seq + 1 };

		if (booked.seq < h->links[i].up.durable.seq ||
		    row->t->n_down < h->links[i].down.end_seq)
			world_fail(h->w,
				   "HQ acked entries or sent messages to %s.%u that its "
				   "database does not have",
				   row->box->id.store, row->box->id.incarnation);
		sync_in_init(&h->links[i].up, &booked);
		ingest_set_booked(h->ingest, i, &booked);
		ingest_set_down(h->ingest, i, row->t->n_down);
		sync_out_extend(&h->links[i].down, row->t->n_down);
		hq_send_ack(h, i); /* ack and pull are what a relay gets as a Resume */
		hq_send(h, i, &pull);
		hq_send_down(h, i);
	}
	load_transits(h);
}

static void switch_on(struct world *w, void *subject, uint64_t n)
{
	struct hq *h = subject;
	(void)w;

	if (!h->is_on && h->life == n)
		start(h);
}

void hq_die(struct world *w)
{
	struct hq *h = w->hq;

	disk_roll_back(&h->disk);
	h->is_on = false;
	for (size_t i = 0; i < w->n_boxes; i++)
		world_after(w, 0, box_on_link_end, w->boxes[i], w->boxes[i]->connection);
	world_after(w, w->how.is_scene ? 100 : (uint64_t)dice_between(&w->dice, 1, DOWN_MS),
		    switch_on, h, h->life);
}

void hq_create(struct world *w)
{
	struct hq *h = heap_alloc(&w->heap, sizeof(*h));
	struct hq_tables *t = heap_room(&w->heap, sizeof(*t));

	t->journal = (struct position){ 0 };
	t->n_streams = t->n_transits = t->n_receipts = 0;
	for (size_t i = 0; i < WORLD_MAX_ACCOUNTS; i++)
		memset(&t->accounts[i], 0, offsetof(struct hq_account, lots));
	h->w = w;
	h->t = t;
	disk_init(&h->disk, &w->heap);
	w->hq = h;
	start(h);
}

uint32_t hq_enrol(struct world *w, struct box *b)
{
	struct hq *h = w->hq;
	uint32_t i = (uint32_t)h->t->n_streams++;

	h->t->streams[i] =
		(struct stream_row){ .box = b,
				     .t = box_tables_create(w, b->id.node, b->id.incarnation) };
	if (h->is_on)
		load_stream(h, i);
	return i;
}

/* ---- links ---- */

bool hq_is_reachable(const struct hq *h, uint32_t stream)
{
	const struct hq_link *l = &h->links[stream];

	return !h->t->streams[stream].is_fenced && l->connection != 0 &&
	       h->w->now_ms < l->heard_ms + HQ_REACH_MS;
}

void hq_send(struct hq *h, uint32_t stream, struct message *m)
{
	if (h->links[stream].connection == 0)
		return;
	m->is_up = false;
	m->connection = h->links[stream].connection;
	net_send(h->w, h->t->streams[stream].box, m);
}

void hq_send_ack(struct hq *h, uint32_t stream)
{
	struct message m = { .kind = MESSAGE_ACK, .own = h->links[stream].up.durable };

	hq_send(h, stream, &m);
}

void hq_send_down(struct hq *h, uint32_t stream)
{
	struct hq_link *l = &h->links[stream];
	const struct box_tables *t = h->t->streams[stream].t;
	uint64_t first;

	while (l->connection != 0 && (first = sync_out_next(&l->down)) != 0) {
		struct message m = { .kind = MESSAGE_BATCH };
		uint64_t n = l->down.end_seq - first + 1;
		ProtobufCBinaryData *items;

		n = n < DOWN_BATCH ? n : DOWN_BATCH;
		items = heap_room(&h->w->heap, n * sizeof(*items));
		for (uint64_t i = 0; i < n; i++) {
			const struct down_row *row = &t->down[first + i];

			items[i] =
				(ProtobufCBinaryData){ row->len, (uint8_t *)(uintptr_t)row->bytes };
		}
		m.batch = (struct sync_batch){ .first_seq = first,
					       .prev_head = t->down[first - 1].head,
					       .n = n,
					       .items = items,
					       .signed_seq = first + n - 1,
					       .signed_head = t->down[first + n - 1].head };
		hq_send(h, stream, &m);
		sync_out_sent(&l->down, m.batch.signed_seq);
	}
}

void hq_on_lost(struct world *w, struct box *b, uint32_t connection)
{
	struct hq_link *l = &w->hq->links[b->stream];

	if (!w->hq->is_on || l->connection != connection)
		return;
	l->connection = 0;
	sync_out_close(&l->down);
}

void hq_on_link_end(struct world *w, void *box, uint64_t connection)
{
	hq_on_lost(w, box, (uint32_t)connection);
}
