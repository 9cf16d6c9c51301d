#include "hq/core/ingest.h"

#include <assert.h>
#include <string.h>

#include "hq/core/ingest_private.h"

/* One hostile entry of 64 KiB unpacks to at most 72 times that; then it is priced again. */
#define ARENA_RESERVE ((7u << 20) + REPRICE_ARENA_BYTES)
#define OWN_ENTRY_BYTES 1024
#define OWN_ENTRY_RESERVE                                                                         \
	(OWN_ENTRY_BYTES + HEAD_BYTES + sizeof(Trib__V1__Entry) + sizeof(Trib__V1__Quarantined) + \
	 64)

size_t ingest_size(void)
{
	return sizeof(struct ingest);
}

static void cells_init(struct cells *c, void *rows, size_t row_bytes, size_t key_bytes, size_t cap,
		       uint32_t *slots, size_t n_slots, uint32_t *order)
{
	*c = (struct cells){ .rows = rows,
			     .row_bytes = row_bytes,
			     .key_bytes = key_bytes,
			     .cap = cap,
			     .slots = slots,
			     .n_slots = n_slots,
			     .order = order,
			     .scratch = order + cap };
}

static void room_init(struct ingest_room *r)
{
	struct ingest_group *out = &r->group;

	arena_init(&r->arena, r->arena_memory, sizeof(r->arena_memory));
	cells_init(&out->holdings, r->holding_rows, sizeof(struct holding_delta),
		   sizeof(struct holding_key), HOLDING_CELLS, r->holding_slots, 2 * HOLDING_CELLS,
		   r->holding_order);
	cells_init(&out->lots, r->lot_rows, sizeof(struct lot_sum), sizeof(struct lot_key),
		   HOLDING_CELLS, r->lot_slots, 2 * HOLDING_CELLS, r->lot_order);
	cells_init(&out->postings, r->posting_rows, sizeof(struct posting_sum),
		   sizeof(struct posting_key), POSTING_CELLS, r->posting_slots, 2 * POSTING_CELLS,
		   r->posting_order);
	cells_init(&out->totals, r->total_rows, sizeof(struct total_sum), sizeof(struct total_key),
		   TOTAL_CELLS, r->total_slots, 2 * TOTAL_CELLS, r->total_order);
	cells_init(&out->owed, r->owed_rows, sizeof(struct owed_delta), sizeof(struct owed_key),
		   OWED_CELLS, r->owed_slots, 2 * OWED_CELLS, r->owed_order);
	cells_init(&out->receipts, r->receipt_rows, sizeof(struct receipt_sum),
		   sizeof(struct receipt_key), RECEIPT_CELLS, r->receipt_slots, 2 * RECEIPT_CELLS,
		   r->receipt_order);
	cells_init(&r->blocked, r->blocked_rows, sizeof(struct blocked), sizeof(struct blocked_key),
		   INGEST_MAX_ENTRIES, r->blocked_slots, 2 * INGEST_MAX_ENTRIES, r->blocked_order);
}

struct ingest *ingest_init(void *memory, uint32_t hq_epoch, const struct position *hq_journal,
			   const uint8_t account_key[ACCOUNT_KEY_BYTES])
{
	struct ingest *g = memory;

	g->hq_epoch = hq_epoch;
	g->hq_journal = *hq_journal;
	memcpy(g->account_key, account_key, ACCOUNT_KEY_BYTES);
	g->group_max = INGEST_MAX_ENTRIES;
	g->streams = g->first_streams;
	g->apart = g->first_apart;
	g->cap_streams = INGEST_FIRST_STREAMS;
	ingest_queue_init(&g->shared);
	cells_init(&g->blocked, g->blocked_rows, sizeof(struct blocked), sizeof(struct blocked_key),
		   INGEST_MAX_BLOCKED, g->blocked_slots, 2 * INGEST_MAX_BLOCKED, g->blocked_order);
	room_init(&g->rooms[0]);
	room_init(&g->rooms[1]);
	g->now = &g->rooms[0];
	return g;
}

int64_t ingest_add_stream(struct ingest *g, int32_t store, uint32_t incarnation,
			  const struct position *booked)
{
	struct ingest_stream *s;

	if (g->n_streams == g->cap_streams)
		return ERR_FULL;
	s = &g->streams[g->n_streams];
	*s = (struct ingest_stream){ .store = store,
				     .incarnation = incarnation,
				     .booked = *booked };
	return g->n_streams++;
}

size_t ingest_streams_size(uint32_t cap)
{
	return cap * (sizeof(struct ingest_stream) + sizeof(uint32_t));
}

void ingest_move_streams(struct ingest *g, void *memory, uint32_t cap)
{
	struct ingest_stream *to = memory;

	assert(cap >= g->n_streams);
	for (uint32_t i = 0; i < g->n_streams; i++) {
		const struct ingest_queue *own = &g->streams[i].own;

		to[i] = g->streams[i];
		if (own->tail == &own->first)
			to[i].own.tail = &to[i].own.first;
		for (size_t k = 0; k < 2; k++) {
			if (g->rooms[k].queue == own)
				g->rooms[k].queue = &to[i].own;
		}
	}
	g->apart = memcpy(to + cap, g->apart, g->n_apart * sizeof(*g->apart));
	g->streams = to;
	g->cap_streams = cap;
}

const struct ingest_stream *ingest_stream_at(const struct ingest *g, uint32_t stream)
{
	assert(stream < g->n_streams);
	return &g->streams[stream];
}

void ingest_push(struct ingest *g, struct ingest_batch *b)
{
	struct ingest_stream *s = &g->streams[b->stream];
	struct ingest_queue *q = ingest_queue_of(g, s);
	struct ingest_batch **at = q->tail;

	assert(b->stream < g->n_streams && b->n > 0 && b->done == 0);
	b->planned = 0;
	b->run = b->n;
	/* Groups take entries from the queue's front. So if no group has all of the stream's last
	 * batch, none has anything behind it, and b may go there. */
	if (s->last != NULL && s->last->planned < s->last->n &&
	    s->last->run + b->n <= INGEST_MAX_RUN) {
		at = &s->last->next;
		b->run += s->last->run;
	}
	b->next = *at;
	*at = b;
	if (b->next == NULL)
		q->tail = &b->next;
	s->last = b;
	q->backlog += b->n;
}

size_t ingest_backlog(const struct ingest *g)
{
	size_t n = g->shared.backlog;

	for (uint32_t i = 0; i < g->n_apart; i++)
		n += g->streams[g->apart[i]].own.backlog;
	return n;
}

/* ---- groups ---- */

static struct ingest_room *other_room(const struct ingest *g)
{
	return (struct ingest_room *)(uintptr_t)&g->rooms[g->now == &g->rooms[0]];
}

/* The older of the groups that are out: it is booked first. */
static struct ingest_room *first_out(const struct ingest *g)
{
	assert(g->n_out > 0);
	return g->n_out == 2 ? other_room(g) : g->now;
}

const struct ingest_room *ingest_before(const struct ingest *g)
{
	return g->n_out == 1 ? other_room(g) : NULL;
}

/* The stream's cursor in the group that is being built. A new one begins where the group before
 * ends, or else at what is booked (G1). */
static struct cursor_row *cursor_of(struct ingest *g, uint32_t stream)
{
	struct ingest_group *out = &g->now->group;
	const struct ingest_room *before = ingest_before(g);
	struct ingest_stream *s = &g->streams[stream];
	struct cursor_row *c;

	if (s->cursor_of == g->now->no)
		return &out->cursors[s->cursor_index];
	c = &out->cursors[out->n_cursors];
	*c = (struct cursor_row){ .stream = stream,
				  .store = s->store,
				  .incarnation = s->incarnation,
				  .from = s->booked,
				  .rules = s->rules };
	if (before != NULL && s->cursor_of == before->no) {
		c->from = before->group.cursors[s->cursor_index].to;
		c->rules = before->group.cursors[s->cursor_index].rules;
	} else {
		s->covering = s->transit;
	}
	c->to = c->from;
	s->cursor_of = g->now->no;
	s->cursor_index = out->n_cursors++;
	return c;
}

void ingest_set_group_max(struct ingest *g, size_t entries)
{
	assert(entries > 0 && entries <= INGEST_MAX_ENTRIES);
	g->group_max = entries;
}

static bool is_group_full(const struct ingest *g)
{
	return g->now->group.n_rows >= g->now->queue->limit ||
	       g->now->group.n_rows >= g->group_max || g->now->group.late != NULL;
}

/* Plan as much of one batch as fits. False when the group is full. */
static bool add_batch(struct ingest *g, struct ingest_batch *b)
{
	struct ingest_group *out = &g->now->group;
	const struct arena *arena = &g->now->arena;
	struct cursor_row *c;

	if (is_group_full(g))
		return false;
	c = cursor_of(g, b->stream);
	while (b->planned < b->n) {
		const ProtobufCBinaryData *item = &b->items[b->planned];
		struct journal_row *row = &out->rows[out->n_rows];

		if (is_group_full(g) ||
		    arena->cap - arena->used <
			    ARENA_RESERVE +
				    (out->n_quarantined + out->n_redated) * OWN_ENTRY_RESERVE)
			return false;
		assert(b->first_seq + b->planned == c->to.seq + 1); /* G1, G3 */
		*row = (struct journal_row){ .store = c->store,
					     .incarnation = c->incarnation,
					     .seq = c->to.seq + 1,
					     .head = b->heads[b->planned],
					     .bytes = item->data,
					     .len = item->len };
		if (!ingest_add_entry(g, c, row))
			return false;
		c->to.seq = row->seq;
		memcpy(c->to.head, row->head, HEAD_BYTES);
		out->n_rows++;
		b->planned++;
	}
	out->signed_heads[out->n_signed++] = (struct signed_row){ .store = c->store,
								  .incarnation = c->incarnation,
								  .seq = c->to.seq,
								  .signed_head = b->signed_head };
	return true;
}

void ingest_add_own(struct ingest *g, Trib__V1__Entry *e, int64_t wall_ms)
{
	struct ingest_group *out = &g->now->group;
	struct position *end = &g->now->hq_end;
	uint8_t *bytes, *head = arena_alloc(&g->now->arena, HEAD_BYTES);
	size_t len;

	e->incarnation = g->hq_epoch;
	e->seq = ++end->seq;
	e->wall_ms = wall_ms;
	e->business_day = ingest_own_day(g, wall_ms);
	bytes = arena_alloc(&g->now->arena, trib__v1__entry__get_packed_size(e));
	assert(bytes != NULL && head != NULL); /* ARENA_RESERVE leaves space for them */
	len = trib__v1__entry__pack(e, bytes);
	chain_next(end->head, bytes, len, head);
	memcpy(end->head, head, HEAD_BYTES);
	out->rows[out->n_rows++] = (struct journal_row){ .store = 0,
							 .incarnation = g->hq_epoch,
							 .seq = e->seq,
							 .entry = e,
							 .head = head,
							 .bytes = bytes,
							 .len = len };
}

/* Add an entry of HQ's own journal for each quarantined entry (G5), or for a late one (G9). */
static void add_own_entries(struct ingest *g, int64_t wall_ms)
{
	const struct ingest_room *before = ingest_before(g);
	struct ingest_group *out = &g->now->group;
	struct position from = before != NULL ? before->hq_end : g->hq_journal;
	struct position *end = &g->now->hq_end;

	*end = from;
	for (size_t i = 0; i < out->n_quarantined; i++) {
		const struct quarantine_row *q = &out->quarantined[i];
		Trib__V1__Quarantined *body = arena_alloc(&g->now->arena, sizeof(*body));
		Trib__V1__Entry *e = arena_alloc(&g->now->arena, sizeof(*e));

		assert(e != NULL && body != NULL); /* ARENA_RESERVE leaves space for them */
		trib__v1__entry__init(e);
		e->has_account = q->has_account;
		e->account = (ProtobufCBinaryData){ q->has_account ? ACCOUNT_ID_BYTES : 0,
						    (uint8_t *)(uintptr_t)q->account };
		trib__v1__quarantined__init(body);
		body->node = q->store;
		body->incarnation = q->incarnation;
		body->seq = q->seq;
		body->reason = (char *)(uintptr_t)q->reason;
		body->detail = (char *)(uintptr_t)q->detail;
		e->body_case = TRIB__V1__ENTRY__BODY_QUARANTINED;
		e->quarantined = body;
		ingest_add_own(g, e, wall_ms);
	}
	ingest_add_verdict(g, wall_ms);
	ingest_add_redated(g, wall_ms);
	if (end->seq != from.seq)
		out->cursors[out->n_cursors++] = (struct cursor_row){ .stream = UINT32_MAX,
								      .store = 0,
								      .incarnation = g->hq_epoch,
								      .from = from,
								      .to = *end };
}

void ingest_clear_room(struct ingest_room *r)
{
	struct ingest_group *out = &r->group;

	out->n_reversals = 0;
	out->n_rows = out->n_opened = out->n_cursors = out->n_quarantined = out->n_signed = 0;
	out->n_pins = out->n_tiers = out->n_refunds = out->n_old = out->n_redated = 0;
	out->n_of_accounts = out->n_card_dues = out->n_typed = 0;
	out->late = NULL;
	cells_clear(&out->holdings);
	cells_clear(&out->lots);
	cells_clear(&out->postings);
	cells_clear(&out->totals);
	cells_clear(&out->owed);
	cells_clear(&out->receipts);
	cells_clear(&r->blocked);
	arena_reset(&r->arena);
}

void ingest_sort(struct ingest_group *out)
{
	cells_sort(&out->holdings, holding_less);
	cells_sort(&out->postings, posting_less);
	cells_sort(&out->totals, total_less);
	cells_sort(&out->owed, owed_less);
	cells_sort(&out->receipts, receipt_less);
}

/* Build a group in `g->now`, from those entries of the queue that no other group has. */
static const struct ingest_group *build(struct ingest *g, struct ingest_queue *q, int64_t wall_ms)
{
	struct ingest_group *out = &g->now->group;

	ingest_clear_room(g->now);
	g->now->no = ++g->group_no;
	g->now->queue = q;
	g->n_since = q == &g->shared ? g->n_since + 1 : 0;
	for (struct ingest_batch *b = q->first; b != NULL; b = b->next) {
		if (b->planned == b->n)
			continue;
		if (!add_batch(g, b) || out->n_signed == INGEST_MAX_ENTRIES)
			break;
	}
	if (out->n_rows == 0 && (g->lacking_rules != 0 || g->late.entry != NULL || g->waiter != 0))
		return NULL;
	g->now->n_store_rows = out->n_rows;
	add_own_entries(g, wall_ms);
	ingest_sort(out);
	g->n_out++;
	return out;
}

static const struct ingest_group *build_next(struct ingest *g, int64_t wall_ms)
{
	const struct ingest_group *group;
	struct ingest_queue *q;

	q = g->late.facts != NULL ? &g->streams[g->late.stream].own : ingest_next_queue(g);
	g->lacking_rules = 0;
	g->late.entry = NULL;
	g->waiter = 0;
	group = q != NULL && !g->is_paused ? build(g, q, wall_ms) : NULL;
	g->late.facts = NULL;
	/* Late entries are booked one by one, so the other stores must not wait behind them. */
	if (g->late.entry != NULL && !g->streams[g->late.stream].is_apart)
		ingest_set_apart(g, g->late.stream);
	return group;
}

const struct ingest_group *ingest_build(struct ingest *g, int64_t wall_ms)
{
	const struct ingest_group *group;

	if (g->n_out != 0)
		return NULL;
	while ((group = build_next(g, wall_ms)) == NULL && g->waiter != 0) {
		ingest_give_queue(g, g->waiter - 1);
		g->must_quarantine = false;
	}
	return group;
}

const struct ingest_group *ingest_build_ahead(struct ingest *g, size_t min, int64_t wall_ms)
{
	const struct ingest_group *ahead;

	/* After a try that lacked something, the streams no longer lead to the cursors that are out. */
	if (g->n_out != 1 || g->is_paused || g->waiter != 0 || g->lacking_rules != 0 ||
	    g->late.entry != NULL || g->now->queue != &g->shared ||
	    g->shared.backlog - g->now->n_store_rows < min ||
	    g->shared.limit < INGEST_MAX_ENTRIES || ingest_is_turn_apart(g))
		return NULL;
	g->now = other_room(g);
	ahead = build(g, &g->shared, wall_ms);
	if (ahead == NULL)
		g->now = other_room(g);
	return ahead;
}

/* Move the queue's batches that are booked, or all, to the end of a list. Returns that end. */
static struct ingest_batch **release(struct ingest *g, struct ingest_queue *q, bool all,
				     struct ingest_batch **released)
{
	while (q->first != NULL && (all || q->first->done == q->first->n)) {
		struct ingest_batch *b = q->first;

		q->first = b->next;
		if (g->streams[b->stream].last == b)
			g->streams[b->stream].last = NULL;
		b->next = NULL;
		*released = b;
		released = &b->next;
	}
	if (q->first == NULL)
		q->tail = &q->first;
	return released;
}

/* How many items of the batch are booked, by its stream's cursor. */
static size_t n_booked(const struct ingest *g, const struct ingest_batch *b)
{
	uint64_t seq = g->streams[b->stream].booked.seq;

	if (seq < b->first_seq)
		return 0;
	return seq - b->first_seq < b->n ? (size_t)(seq - b->first_seq) + 1 : b->n;
}

void ingest_booked(struct ingest *g, struct ingest_batch **ret_released)
{
	struct ingest_room *r = first_out(g);

	g->n_out--;
	for (size_t i = 0; i < r->group.n_cursors; i++) {
		const struct cursor_row *c = &r->group.cursors[i];

		if (c->stream == UINT32_MAX)
			continue;
		g->streams[c->stream].booked = c->to;
		g->streams[c->stream].rules = c->rules;
		if (c->is_ended && g->streams[c->stream].state == INCARNATION_ENDING)
			g->streams[c->stream].state = INCARNATION_ENDED;
		ingest_drop_covered(g, c);
	}
	g->hq_journal = r->hq_end;
	for (size_t i = 0; i < r->blocked.n; i++)
		ingest_add_blocked(&g->blocked, &r->blocked_rows[i].key, r->blocked_rows[i].n);
	for (struct ingest_batch *b = r->queue->first; b != NULL && n_booked(g, b) > b->done;
	     b = b->next) {
		r->queue->backlog -= n_booked(g, b) - b->done;
		b->done = n_booked(g, b);
	}
	*ret_released = NULL;
	(void)release(g, r->queue, false, ret_released);
	ingest_go_on(g, r);
	g->must_quarantine = false;
}

struct ingest_failed ingest_failed(struct ingest *g, bool is_data, const char *detail)
{
	const struct ingest_room *r = first_out(g);
	uint32_t stream = r->group.cursors[0].stream;

	g->n_out = 0;
	for (struct ingest_batch *b = r->queue->first; b != NULL; b = b->next)
		b->planned = b->done;
	if (!is_data)
		return (struct ingest_failed){ INGEST_SEARCHES, 0 };
	if (r->n_store_rows > 1) {
		r->queue->limit = r->n_store_rows / 2;
		return (struct ingest_failed){ INGEST_SEARCHES, 0 };
	}
	if (ingest_bears_refusal(g, stream, r->group.rows[0].entry)) {
		g->must_quarantine = false;
		return (struct ingest_failed){ INGEST_SEARCHES, 0 };
	}
	if (r->group.n_quarantined > 0) {
		ingest_set_apart(g, stream);
		g->streams[stream].stop = STOP_REFUSED;
		g->must_quarantine = false;
		return (struct ingest_failed){ INGEST_STOPS, stream };
	}
	ingest_set_apart(g, stream);
	g->must_quarantine = true;
	g->culprit_stream = stream;
	g->culprit_seq = r->group.rows[0].seq;
	memset(g->detail, 0, sizeof(g->detail));
	memcpy(g->detail, detail, strnlen(detail, sizeof(g->detail) - 1));
	return (struct ingest_failed){ INGEST_FOUND, stream };
}

struct ingest_failed ingest_failed_for_archive(struct ingest *g)
{
	const struct ingest_room *r = first_out(g);
	uint32_t stream = r->group.cursors[0].stream;

	if (r->n_store_rows > 1)
		return ingest_failed(g, true, "");
	(void)ingest_failed(g, false, "");
	ingest_give_queue(g, stream);
	g->streams[stream].stop = STOP_ARCHIVED;
	g->must_quarantine = false;
	return (struct ingest_failed){ INGEST_WAITS, stream };
}

uint32_t ingest_stop_late(struct ingest *g)
{
	g->streams[g->late.stream].stop = STOP_ARCHIVED; /* build_next() has set it apart */
	return g->late.stream;
}

const struct position *ingest_hq_journal(const struct ingest *g)
{
	return &g->hq_journal;
}

void ingest_reset(struct ingest *g, struct ingest_batch **ret_released)
{
	struct ingest_batch **end;

	g->n_out = 0;
	g->must_quarantine = false; /* the next entry may be of another store */
	*ret_released = NULL;
	end = release(g, &g->shared, true, ret_released);
	ingest_queue_init(&g->shared);
	for (uint32_t i = 0; i < g->n_apart; i++) {
		struct ingest_queue *q = &g->streams[g->apart[i]].own;

		g->streams[g->apart[i]].wait.why = WAIT_NONE;
		end = release(g, q, true, end);
		ingest_queue_init(q);
	}
	ingest_resume(g);
}

void ingest_set_booked(struct ingest *g, uint32_t stream, const struct position *booked)
{
	assert(stream < g->n_streams && g->shared.first == NULL);
	g->streams[stream].booked = *booked;
}

void ingest_set_hq_journal(struct ingest *g, const struct position *at)
{
	assert(g->n_out == 0);
	g->hq_journal = *at;
}
