#include "hq/io/streams.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/core/clock_vote.h"
#include "hq/io/clock.h"

#define CLOCK_SETTLES_MS 60000 /* a store gets a heartbeat sooner, or connects anew */
#define CLOCK_SLEWS_MS 2000 /* a larger difference means that the clock was set */
#define ONLINE_MS 30000
#define RELAY_OVERDUE_MS 7000 /* a relay sends a heartbeat every 5 s */
#define STORE_OVERDUE_MS 12000 /* a store's heartbeat, also every 5 s, comes with its relay's */

/* ---- tables and indexes ---- */

/* The indexes have rows of this type. A code or a region's number is padded with zeroes. */
struct index_row {
	uint8_t key[32];
	struct hq_stream *stream;
};

static void *alloc_zeroed(size_t bytes)
{
	return xcalloc(1, bytes);
}

static struct hq_stream **index_at(struct growing *index, const void *key, size_t len)
{
	struct index_row row = { 0 };

	memcpy(row.key, key, len);
	return &((struct index_row *)growing_at(index, row.key))->stream;
}

static struct hq_stream *index_find(const struct growing *index, const void *key, size_t len)
{
	struct index_row row = { 0 };
	const struct index_row *found;

	memcpy(row.key, key, len);
	found = cells_find(&index->cells, row.key);
	return found != NULL ? found->stream : NULL;
}

static void index_key(struct hqd *h, const uint8_t key[32], struct hq_stream *s)
{
	if (streams_find_key(h, key) == NULL)
		*index_at(&h->by_key, key, 32) = s;
}

static void join_region(struct hqd *h, struct hq_stream *s)
{
	struct hq_stream **first = index_at(&h->by_region, &s->region, sizeof(s->region));

	s->next_of_region = *first;
	*first = s;
}

/* Takes `old`, which has n rows. The further rows are zero. */
static void *enlarge(void *old, size_t n, size_t cap, size_t row_bytes)
{
	void *rows = xcalloc(1, cap * row_bytes);

	if (n > 0)
		memcpy(rows, old, n * row_bytes);
	free(old);
	return rows;
}

static void grow(struct hqd *h, uint32_t cap)
{
	void *memory = xcalloc(1, ingest_streams_size(cap));

	ingest_move_streams(h->ingest, memory, cap);
	free(h->ingest_streams);
	h->ingest_streams = memory;
	h->streams = enlarge(h->streams, h->n_streams, cap, sizeof(*h->streams));
	h->recovery->incarnations = enlarge(h->recovery->incarnations, h->n_streams, cap,
					    sizeof(*h->recovery->incarnations));
	h->cap_streams = cap;
	h->up->streams_grew(h);
}

void streams_init(struct hqd *h)
{
	static const struct grower grower = { alloc_zeroed, free };
	struct growing *indexes[] = { &h->by_code, &h->by_key, &h->by_region };

	h->by_node = xcalloc(1, (NODE_MAX + 1) * sizeof(*h->by_node));
	for (size_t i = 0; i < sizeof(indexes) / sizeof(indexes[0]); i++)
		growing_init(indexes[i], &grower, sizeof(struct index_row),
			     offsetof(struct index_row, stream));
	grow(h, INGEST_FIRST_STREAMS);
}

/* Fill in what follows from its claim and its certificate. */
static void read_signed(struct hqd *h, struct hq_stream *s)
{
	/* Decoding a Health of 4 KB takes many times that, if it consists of tiny fields. */
	static _Alignas(16) uint8_t memory[512 * 1024];
	const Trib__V1__Certificate *c;
	const Trib__V1__Signed *m;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	s->run = store_health_claim(s->claim, s->sign_key, &a);
	arena_reset(&a);
	s->first_region = s->region;
	memcpy(s->certified_code, s->code, sizeof(s->code));
	if (payload_unpack_signed(&a, s->certificate, s->certificate_len, &m) < 0 ||
	    payload_unpack_certificate(&a, m->payload.data, m->payload.len, &c) < 0)
		return; /* books check reports such a certificate */
	s->first_region = c->region;
	if (c->store != NULL)
		snprintf(s->certified_code, sizeof(s->certified_code), "%s", c->store);
	s->branch_of = streams_find(h, s->node, c->branch_of);
	ingest_set_branch_of(h->ingest, s->index, c->branch_of);
}

struct hq_stream *streams_add(struct hqd *h, const struct hq_stream *proto,
			      const struct position *booked)
{
	struct hq_stream *s = xcalloc(1, sizeof(*s));
	int64_t index;

	if (h->n_streams == h->cap_streams)
		grow(h, 2 * h->cap_streams);
	index = ingest_add_stream(h->ingest, proto->node, proto->incarnation, booked);
	assert(index == h->n_streams);
	*s = *proto;
	s->index = (uint32_t)index;
	read_signed(h, s);
	sync_in_init(&s->up, booked);
	s->up.is_forked = proto->up.is_forked;
	sync_out_init(&s->down, s->down_end.seq);
	ingest_set_down(h->ingest, s->index, s->down_end.seq);
	s->down_watched = s->down_applied;
	s->down_watched_ms = hq_mono_ms(); /* watch_down() begins to wait now */
	s->older = h->by_node[s->node];
	h->by_node[s->node] = s;
	h->streams[h->n_streams++] = s;
	*index_at(&h->by_code, s->code, strlen(s->code)) = s;
	index_key(h, s->sign_key, s);
	index_key(h, s->curve_key, s);
	join_region(h, s);
	return s;
}

void streams_set_region(struct hqd *h, struct hq_stream *s, int32_t region)
{
	struct hq_stream **at = index_at(&h->by_region, &s->region, sizeof(s->region));

	while (*at != s)
		at = &(*at)->next_of_region;
	*at = s->next_of_region;
	s->region = region;
	join_region(h, s);
}

struct hq_stream *streams_of_region(const struct hqd *h, int32_t region)
{
	return index_find(&h->by_region, &region, sizeof(region));
}

struct hq_stream *streams_find_key(const struct hqd *h, const uint8_t key[32])
{
	return index_find(&h->by_key, key, 32);
}

struct hq_stream *streams_find(const struct hqd *h, int32_t node, uint32_t incarnation)
{
	struct hq_stream *s = node > 0 && node <= NODE_MAX ? h->by_node[node] : NULL;

	while (s != NULL && s->incarnation != incarnation)
		s = s->older;
	return s;
}

struct hq_stream *streams_of_holder(const struct hqd *h, int32_t holder)
{
	return streams_find(h, holder_node(holder), holder_incarnation(holder));
}

struct hq_stream *streams_find_newest(const struct hqd *h, const char *code)
{
	return index_find(&h->by_code, code, strnlen(code, STORE_CODE_MAX));
}

struct hq_stream *streams_find_active(const struct hqd *h, const char *code)
{
	struct hq_stream *s = streams_find_newest(h, code);

	while (s != NULL && !s->is_active)
		s = s->older;
	return s;
}

bool streams_has_sign_key(const struct hq_stream *s, ProtobufCBinaryData key)
{
	return key.len == SIGN_KEY_BYTES && memcmp(s->sign_key, key.data, SIGN_KEY_BYTES) == 0;
}

int streams_seed(struct hqd *h, int32_t node, uint32_t incarnation, uint8_t ret[HEAD_BYTES])
{
	const struct hq_stream *s = streams_find(h, node, incarnation);
	const Trib__V1__Signed *certificate;
	uint8_t memory[4096];
	struct arena a;

	if (node == 0) {
		hq_chain_seed(h->chain, incarnation, ret);
		return 0;
	}
	if (s == NULL)
		return ERR_NOT_FOUND;
	arena_init(&a, memory, sizeof(memory));
	if (payload_unpack_signed(&a, s->certificate, s->certificate_len, &certificate) < 0)
		return ERR_INVALID;
	chain_seed(TRIB__V1__DIRECTION__UP, certificate->payload.data, certificate->payload.len,
		   ret);
	return 0;
}

struct hq_region *streams_find_region(struct hqd *h, int32_t region)
{
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		if (h->regions[i].region == region && region != 0)
			return &h->regions[i];
	}
	return NULL;
}

struct hq_region *streams_find_region_slot(struct hqd *h, int32_t region)
{
	struct hq_region *r = streams_find_region(h, region);

	for (size_t i = 0; r == NULL && i < HQ_MAX_REGIONS; i++) {
		if (h->regions[i].region == 0)
			r = &h->regions[i];
	}
	return r;
}

struct hq_region *streams_find_relay(const struct hqd *h, const uint8_t curve_key[32])
{
	struct hq_region *r = h->relays;

	while (r != NULL && memcmp(r->curve_key, curve_key, sizeof(r->curve_key)) != 0)
		r = r->next;
	return r;
}

void streams_name_relay(const uint8_t curve_key[32], char ret[LINK_USER_ID_BYTES])
{
	sodium_bin2base64(ret, LINK_USER_ID_BYTES, curve_key, 32,
			  sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

static void set_keys(struct hqd *h, struct hq_region *r, const uint8_t *sign_key,
		     const uint8_t *curve_key)
{
	if (r->user_id[0] == '\0') {
		r->next = h->relays;
		h->relays = r;
	}
	r->is_enrolled = true;
	memcpy(r->sign_key, sign_key, sizeof(r->sign_key));
	memcpy(r->curve_key, curve_key, sizeof(r->curve_key));
	streams_name_relay(curve_key, r->user_id);
}

void streams_add_replaced(struct hqd *h, int32_t region, const uint8_t sign_key[32],
			  const uint8_t curve_key[32])
{
	struct hq_region *r;

	if (streams_find_relay(h, curve_key) != NULL)
		return;
	r = xcalloc(1, sizeof(*r));
	r->region = region;
	r->is_replaced = true;
	set_keys(h, r, sign_key, curve_key);
}

void streams_set_relay(struct hqd *h, struct hq_region *r, const uint8_t sign_key[32],
		       const uint8_t curve_key[32])
{
	const struct hq_region old = *r;

	set_keys(h, r, sign_key, curve_key);
	if (strcmp(old.user_id, r->user_id) == 0)
		return;
	r->is_awaited |= !streams_may_decide(h); /* its certificate has come back (MD15) */
	if (old.user_id[0] == '\0')
		return;
	r->is_up = false; /* if the old one is linked, it is asked to say hello again */
	r->connection = 0;
	r->has_our_roster = false;
	r->listen_endpoint[0] = r->enroll_endpoint[0] = '\0';
	streams_add_replaced(h, r->region, old.sign_key, old.curve_key);
}

/* ---- when stores were last seen ---- */

void streams_heard(struct hq_stream *s, int64_t ago_ms)
{
	int64_t at_ms = hq_mono_ms() - ago_ms; /* negative if it was before this machine started */

	if (s->heard_ms != 0 && at_ms < s->heard_ms)
		return;
	s->last_seen_ms = hq_wall_ms() - ago_ms;
	s->heard_ms = at_ms;
	if (s->written != HQ_STATUS_REPORTING)
		s->is_status_dirty = true;
}

int64_t streams_clock_ms(const struct hq_stream *s)
{
	return s->health_ms != 0 ? s->health.said_ms + hq_mono_ms() - s->health_ms : hq_wall_ms();
}

int64_t streams_relay_clock_off(const struct hq_region *r)
{
	return r->clock_ms + hq_mono_ms() - r->clock_at_ms - hq_wall_ms();
}

size_t streams_relay_clocks(const struct hqd *h, int64_t ret_off_ms[HQ_MAX_REGIONS])
{
	size_t n = 0;

	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		if (h->regions[i].region != 0 && h->regions[i].is_up)
			ret_off_ms[n++] = streams_relay_clock_off(&h->regions[i]);
	}
	return n;
}

/* True if *seen_ms was wrong. heard_ms: 0 if not seen by this process. */
static bool correct(int64_t *seen_ms, int64_t heard_ms, int64_t now_ms, int64_t mono_ms)
{
	int64_t right_ms = heard_ms != 0 ? now_ms - (mono_ms - heard_ms) : *seen_ms;

	if (right_ms > now_ms)
		right_ms = now_ms;
	if (llabs(right_ms - *seen_ms) < CLOCK_SLEWS_MS)
		return false;
	*seen_ms = right_ms;
	return true;
}

void streams_correct_time(struct hq_stream *s)
{
	if (correct(&s->last_seen_ms, s->heard_ms, hq_wall_ms(), hq_mono_ms()))
		s->is_status_dirty = true;
}

void streams_correct_region_times(struct hqd *h)
{
	int64_t now = hq_wall_ms(), mono = hq_mono_ms();

	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		struct hq_region *r = &h->regions[i];

		if (r->region != 0 && correct(&r->last_seen_ms, r->heard_ms, now, mono))
			r->is_status_dirty = true;
	}
}

bool streams_is_online(const struct hq_stream *s, int64_t seen_ms)
{
	int64_t now = hq_wall_ms();

	if (s != NULL && s->heard_ms != 0)
		return hq_mono_ms() - s->heard_ms < ONLINE_MS;
	return seen_ms <= now && now - seen_ms < ONLINE_MS;
}

/* How long ago the stream's store was last seen; INT64_MAX: it is not linked. */
static int64_t unheard_ms(const struct hq_region *r, const struct hq_stream *s)
{
	int64_t heard_ms;

	if (r == NULL || !r->is_up || !s->is_presented || !s->is_active)
		return INT64_MAX;
	heard_ms = s->heard_ms > s->linked_ms ? s->heard_ms : s->linked_ms;
	return hq_mono_ms() - (heard_ms > r->up_ms ? heard_ms : r->up_ms);
}

bool streams_is_reachable(const struct hqd *h, const struct hq_stream *s)
{
	return unheard_ms(streams_find_region((struct hqd *)(uintptr_t)h, s->region), s) <=
	       STREAMS_SILENCE_MS;
}

bool streams_is_overdue(const struct hqd *h, const struct hq_stream *s)
{
	const struct hq_region *r = streams_find_region((struct hqd *)(uintptr_t)h, s->region);

	return unheard_ms(r, s) > STORE_OVERDUE_MS || hq_mono_ms() - r->heard_ms > RELAY_OVERDUE_MS;
}

bool streams_is_closed(const struct hqd *h, const struct hq_stream *s)
{
	const struct hq_region *r = streams_find_region((struct hqd *)(uintptr_t)h, s->region);

	return r == NULL || r->is_closed || s->is_closed;
}

int64_t streams_verified_ms(const struct hqd *h)
{
	int64_t off_ms[HQ_MAX_REGIONS];

	return hq_wall_ms() - clock_vote_behind_ms(off_ms, streams_relay_clocks(h, off_ms));
}

bool streams_is_clock_agreed(const struct hqd *h)
{
	int64_t off_ms[HQ_MAX_REGIONS];
	size_t n = streams_relay_clocks(h, off_ms), n_enrolled = 0;

	for (size_t i = 0; i < HQ_MAX_REGIONS; i++)
		n_enrolled += h->regions[i].region != 0 && h->regions[i].is_enrolled;
	return clock_vote_agrees(off_ms, n, n_enrolled, hq_mono_ms() - h->started_ms);
}

static void note_dispute(struct hqd *h)
{
	int64_t off_ms[HQ_MAX_REGIONS];
	size_t n = streams_relay_clocks(h, off_ms);

	if (n > 0 && !clock_vote_agrees(off_ms, n, n, 0))
		h->clock_disputed_ms = hq_mono_ms();
}

void streams_hear_relay_clock(struct hqd *h, struct hq_region *r, int64_t clock_ms)
{
	/* If all clocks were set at once, only the relay's earlier report shows it. */
	if (r->clock_at_ms != 0)
		note_dispute(h);
	r->clock_ms = clock_ms;
	r->clock_at_ms = hq_mono_ms();
	note_dispute(h);
}

bool streams_is_time_verified(const struct hqd *h)
{
	return streams_is_clock_agreed(h) &&
	       (h->clock_disputed_ms == 0 ||
		hq_mono_ms() - h->clock_disputed_ms > CLOCK_SETTLES_MS);
}
