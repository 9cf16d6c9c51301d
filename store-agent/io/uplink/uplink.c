#include "store-agent/io/uplink/uplink.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/link/health_mac.h"
#include "common/io/link/watermark.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/sqlite/damage.h"
#include "common/io/xalloc.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define ARENA_BYTES (256u * 1024)
#define BATCHES_PER_TURN 8

/* A batch costs a signature, two verifications and a commit at the relay, however small it is. So beyond this rate,
 * entries wait for up to 20 ms, and share a batch. A backlog's full batches do not count. */
static const struct rate BATCH_RATE = { .n = 50, .period_ms = 1000 };

void uplink_send(struct store *s, Trib__V1__Envelope *e)
{
	struct uplink *u = s->uplink;
	int r;

	if (envelope_pack(&u->buffer, e) < 0)
		return;
	r = link_client_send(u->client, u->buffer.data, u->buffer.len);
	if (r == ERR_AGAIN) /* what caused a small message will send it again */
		log_event(LOG_LEVEL_DEBUG, "uplink_full", NULL);
}

Trib__V1__Signed *uplink_sign(struct store *s, const char *domain, const ProtobufCMessage *m)
{
	struct arena *a = &s->uplink->arena;
	size_t len = protobuf_c_message_get_packed_size(m);
	uint8_t *payload = arena_alloc(a, len);
	Trib__V1__Signed *ret;

	if (payload == NULL)
		abort(); /* our own messages are small */
	protobuf_c_message_pack(m, payload);
	if (sign_payload(a, domain, payload, len, s->identity.keys.sign_secret, &ret) < 0)
		abort();
	return ret;
}

static Trib__V1__Signed *sign_health(struct store *s, const Trib__V1__Health *health)
{
	const struct node_keys *keys = &s->identity.keys;
	uint8_t key[SHARED_KEY_BYTES];
	Trib__V1__Signed *ret;

	if (health_mac_key(keys, s->identity.hq_key, key) < 0)
		return uplink_sign(s, SIGN_DOMAIN_HEALTH, &health->base);
	if (health_mac_sign(&s->uplink->arena, health, key, keys->sign_secret, &ret) < 0)
		abort(); /* our own messages are small */
	sodium_memzero(key, sizeof(key));
	return ret;
}

ProtobufCBinaryData uplink_bytes(const void *p, size_t len)
{
	return (ProtobufCBinaryData){ .len = len, .data = (uint8_t *)(uintptr_t)p };
}

void uplink_stream(struct store *s, Trib__V1__Direction d, Trib__V1__Stream *ret)
{
	trib__v1__stream__init(ret);
	ret->direction = d;
	ret->node = s->identity.agent.node;
	ret->incarnation = s->identity.agent.incarnation;
}

static void position_set(Trib__V1__Position *to, const struct position *from)
{
	trib__v1__position__init(to);
	to->seq = from->seq;
	to->head = uplink_bytes(from->head, HEAD_BYTES);
}

void uplink_hello(struct store *s)
{
	struct uplink *u = s->uplink;
	Trib__V1__HelloPayload p = TRIB__V1__HELLO_PAYLOAD__INIT;
	Trib__V1__Hello h = TRIB__V1__HELLO__INIT;
	Trib__V1__Position journal, down;
	Trib__V1__Run run = run_message(&u->run);
	Trib__V1__Envelope e;

	arena_reset(&u->arena);
	position_set(&journal, &s->agent->durable);
	position_set(&down, &s->agent->down.durable);
	p.chain = uplink_bytes(s->identity.chain, sizeof(s->identity.chain));
	p.has_node = 1;
	p.node = s->identity.agent.node;
	p.has_incarnation = 1;
	p.incarnation = s->identity.agent.incarnation;
	p.journal = &journal;
	p.down = &down;
	p.run = s->agent->is_rolled_back ? NULL : &run; /* an old one would be turned away */
	p.has_hands_back = p.hands_back = 1;
	p.protocol_min = ENVELOPE_PROTOCOL_MIN;
	p.protocol_max = ENVELOPE_PROTOCOL_MAX;
	p.software = (char *)(uintptr_t)"trib-store " TRIB_VERSION;
	p.clock_ms = clock_wall_ms();
	h.hello = uplink_sign(s, SIGN_DOMAIN_HELLO, &p.base);
	h.certificate = trib__v1__signed__unpack(&u->arena.allocator, s->identity.certificate_len,
						 s->identity.certificate);
	h.window_bytes = AGENT_DOWN_WINDOW_BYTES;
	h.has_reports_received = h.reports_received = 1;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HELLO;
	e.hello = &h;
	if (h.certificate != NULL)
		uplink_send(s, &e);
}

static void send_credit(struct store *s, uint64_t total)
{
	Trib__V1__Credit c = TRIB__V1__CREDIT__INIT;
	Trib__V1__Envelope e;

	c.total_bytes = total;
	c.has_received_bytes = 1;
	c.received_bytes = s->agent->down_bytes;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_CREDIT;
	e.credit = &c;
	uplink_send(s, &e);
}

struct refused_lanes {
	Trib__V1__RefusedLane items[STORE_REFUSED_LANES_MAX], *list[STORE_REFUSED_LANES_MAX];
};

/* Add the lanes that the quota `misses` has refused. p borrows `memory`. */
static void put_refused_lanes(const struct store_misses *m, struct refused_lanes *memory,
			      Trib__V1__Health *p)
{
	for (size_t i = 0; i < m->n_refused; i++) {
		trib__v1__refused_lane__init(&memory->items[i]);
		memory->items[i].lane = m->refused[i].lane;
		memory->items[i].at_ms = m->refused[i].wall_ms;
		memory->list[i] = &memory->items[i];
	}
	p->n_refused_lanes = m->n_refused;
	p->refused_lanes = memory->list;
}

void uplink_heartbeat(struct store *s)
{
	const struct agent *a = s->agent;
	const Trib__V1__RuleSet *rules = agent_rules_at(a, store_time_ms(s));
	const char *whys[AGENT_MAX_WHYS];
	Trib__V1__Health p = TRIB__V1__HEALTH__INIT;
	Trib__V1__Heartbeat b = TRIB__V1__HEARTBEAT__INIT;
	Trib__V1__Run run = run_message(&s->uplink->run);
	Trib__V1__UpgradeReport upgrade = upgrade_request_report(&s->upgrade);
	char software[SOFTWARE_MAX + 1];
	const struct queue_sums queued = journal_queue_sums(s->journal, store_time_ms(s));
	struct refused_lanes refused;
	struct availability_report availability;
	Trib__V1__Signed *health;
	Trib__V1__Envelope e;

	arena_reset(&s->uplink->arena);
	p.chain = uplink_bytes(s->identity.chain, sizeof(s->identity.chain));
	p.node = s->identity.agent.node;
	p.incarnation = s->identity.agent.incarnation;
	p.clock_ms = clock_wall_ms();
	p.stored_seq = a->durable.seq;
	p.relayed_seq = a->relayed_seq;
	p.booked_seq = a->booked_seq;
	p.down_seq = a->down.durable.seq;
	p.rules_version = rules != NULL ? rules->version : 0;
	p.has_rules_format = p.has_rules_ready = 1;
	p.rules_format = s->formats.rules_format;
	p.rules_ready = s->rules.n > 0 ? s->rules.versions[s->rules.n - 1].set->version : 0;
	p.has_rules_refused = s->rules.refused != 0;
	p.rules_refused = s->rules.refused;
	snprintf(software, sizeof(software), "trib-store %s", version_running());
	p.software = software;
	p.upgrade = &upgrade;
	p.mode = (char *)(uintptr_t)agent_mode(a);
	p.n_whys = agent_mode_whys(a, whys);
	p.whys = (char **)(uintptr_t)whys;
	p.has_mode_since_ms = 1;
	p.mode_since_ms = store_since_ms(s, &a->mode_since);
	p.run = agent_claims_run(a) && run.counter != 0 ? &run : NULL;
	p.has_follows_assignment = p.follows_assignment = 1;
	p.has_relay_faults = 1;
	p.relay_faults = s->uplink->n_faults;
	p.has_disk_free_bytes = a->disk.free_bytes != AGENT_DISK_UNKNOWN;
	p.disk_free_bytes = p.has_disk_free_bytes ? a->disk.free_bytes : 0;
	p.has_clock_offset_ms = store_clock_offset(s, &p.clock_offset_ms);
	p.commit_us = tally_worst_us(&s->tally, metrics_now_us());
	p.has_commit_us = p.commit_us > 0;
	p.corrected_ms = damage_corrected_ms(s->data_dir, JOURNAL_FILE);
	p.has_corrected_ms = p.corrected_ms != 0;
	p.has_has_damaged_page = p.has_damaged_page = s->scan.damaged_page != 0;
	put_refused_lanes(&s->misses, &refused, &p);
	availability_report(s, &availability);
	p.availability = &availability.message;
	p.watermark = watermark_if_any(&s->uplink->watermark);
	p.has_queued_count = p.has_queued_amount = p.has_queued_refused = queued.count > 0;
	p.queued_count = (uint32_t)queued.count;
	p.queued_amount = queued.amount;
	p.queued_refused = (uint32_t)queued.refused;
	health = sign_health(s, &p);
	b.clock_ms = p.clock_ms;
	b.n_health = 1;
	b.health = &health;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_HEARTBEAT;
	e.heartbeat = &b;
	uplink_send(s, &e);
	/* An earlier credit may be lost, if the link's queue was full. Without it the relay would
	 * keep back all that it has for us. */
	send_credit(s, a->down_bytes + AGENT_DOWN_WINDOW_BYTES);
}

/* Take an entry into the batch; false: the batch is full. */
static bool collect(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct uplink *u = ctx;

	if (len == 0 || at->seq != u->send_first + u->n_items) /* a gap in a salvaged journal */
		return false;
	if (u->n_items == SYNC_BATCH_MAX_ITEMS ||
	    (u->n_items > 0 && u->items_len + len > u->send_max_bytes))
		return false;
	memcpy(u->items + u->items_len, bytes, len);
	u->item[u->n_items++] = uplink_bytes(u->items + u->items_len, len);
	u->items_len += len;
	u->last = *at;
	return true;
}

static int send_batch(struct store *s, uint64_t first_seq, uint64_t end_seq)
{
	struct uplink *u = s->uplink;
	Trib__V1__SignedHead p = TRIB__V1__SIGNED_HEAD__INIT;
	Trib__V1__Batch b = TRIB__V1__BATCH__INIT;
	Trib__V1__Stream stream;
	Trib__V1__Envelope e;
	uint8_t prev_head[HEAD_BYTES];

	if (!journal_head_at(s->journal, first_seq - 1, prev_head))
		return ERR_NOT_FOUND;
	arena_reset(&u->arena);
	u->n_items = 0;
	u->items_len = 0;
	journal_each_entry(s->journal, first_seq, end_seq, collect, u);
	if (u->n_items == 0)
		return ERR_NOT_FOUND;
	uplink_stream(s, TRIB__V1__DIRECTION__UP, &stream);
	p.chain = uplink_bytes(s->identity.chain, sizeof(s->identity.chain));
	p.stream = &stream;
	p.seq = u->last.seq;
	p.head = uplink_bytes(u->last.head, HEAD_BYTES);
	b.stream = &stream;
	b.first_seq = first_seq;
	b.prev_head = uplink_bytes(prev_head, HEAD_BYTES);
	b.n_items = u->n_items;
	b.items = u->item;
	b.head = uplink_sign(s, SIGN_DOMAIN_HEAD, &p.base);
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BATCH;
	e.batch = &b;
	if (envelope_pack(&u->buffer, &e) < 0)
		return ERR_FULL;
	return link_client_send(u->client, u->buffer.data, u->buffer.len);
}

uint64_t uplink_deadline_ms(const struct store *s, uint64_t now_ms)
{
	const struct uplink *u = s->uplink;

	return u->has_send ? now_ms + rate_wait_ms(&u->batches, BATCH_RATE, now_ms) : AGENT_NEVER;
}

void uplink_expedite(struct store *s)
{
	s->uplink->batches = (struct rate_bucket){ 0 };
}

bool uplink_pump(struct store *s)
{
	struct uplink *u = s->uplink;
	uint64_t now_ms = clock_monotonic_ms();

	if (s->agent->link != AGENT_LINK_OPEN) /* the link closed or halted since */
		u->has_send = false;
	if (uplink_deadline_ms(s, now_ms) > now_ms)
		return false;
	for (int i = 0; i < BATCHES_PER_TURN && u->has_send; i++) {
		struct agent_event ev = { .kind = AGENT_EV_BATCH_SENT };
		int r;

		u->has_send = false;
		r = send_batch(s, u->send_first, u->send_end);
		if (r == 0) {
			ev.sent.last_seq = u->last.seq;
			ev.sent.bytes = u->items_len;
			if (u->last.seq == u->send_end)
				(void)rate_take(&u->batches, BATCH_RATE, now_ms);
		} else {
			ev.kind = AGENT_EV_BLOCKED;
		}
		if (r < 0 && r != ERR_AGAIN && r != ERR_STATE)
			log_event(LOG_LEVEL_ERROR, "batch_not_sent", "seq=%llu error=%d",
				  (unsigned long long)u->send_first, r);
		(void)store_step(s, &ev);
	}
	return u->has_send;
}

void uplink_down_ack(struct store *s, uint64_t seq, uint64_t credit_total)
{
	Trib__V1__Ack a = TRIB__V1__ACK__INIT;
	Trib__V1__Stream stream;
	Trib__V1__Envelope e;

	uplink_stream(s, TRIB__V1__DIRECTION__DOWN, &stream);
	a.stream = &stream;
	a.stage = TRIB__V1__STAGE__APPLIED;
	a.seq = seq;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ACK;
	e.ack = &a;
	uplink_send(s, &e);
	send_credit(s, credit_total);
}

void uplink_down_pull(struct store *s, uint64_t from_seq, uint64_t credit_total)
{
	Trib__V1__Pull p = TRIB__V1__PULL__INIT;
	Trib__V1__Stream stream;
	Trib__V1__Envelope e;

	uplink_stream(s, TRIB__V1__DIRECTION__DOWN, &stream);
	p.stream = &stream;
	p.from_seq = from_seq;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_PULL;
	e.pull = &p;
	uplink_send(s, &e);
	send_credit(s, credit_total);
}

static void on_up(void *ctx)
{
	struct store *s = ctx;
	struct agent_event ev = { .kind = AGENT_EV_LINK_UP };

	if (!next_incarnation_linked(s))
		return;
	backfill_linked(s);
	(void)store_step(s, &ev);
}

static void on_down(void *ctx, enum link_end why)
{
	struct store *s = ctx;
	struct agent_event ev = { .kind = AGENT_EV_LINK_LOST };

	log_event(LOG_LEVEL_NOTICE, "uplink_down", "why=%s", link_end_name(why));
	s->uplink->has_send = false;
	(void)store_step(s, &ev);
}

static void on_writable(void *ctx)
{
	struct store *s = ctx;
	struct agent_event ev = { .kind = AGENT_EV_WRITABLE };

	(void)store_step(s, &ev);
}

static void on_failed(void *ctx, enum link_end why)
{
	(void)ctx;
	log_event(LOG_LEVEL_DEBUG, "uplink_failed", "why=%s", link_end_name(why));
}

int uplink_dial(struct store *s, const struct address *to, struct link_client_config config,
		const struct link_client_handler *handler, struct link_client **ret)
{
	int r;

	config.endpoint = to->endpoint;
	memcpy(config.server_key, to->key, LINK_KEY_BYTES);
	memcpy(config.public_key, s->identity.keys.curve_pub, LINK_KEY_BYTES);
	memcpy(config.secret_key, s->identity.keys.curve_secret, LINK_KEY_BYTES);
	r = link_client_create(s->uplink->context, &config, handler, ret);
	sodium_memzero(config.secret_key, sizeof(config.secret_key));
	return r;
}

int uplink_connect(struct store *s, const struct address *to)
{
	const struct link_client_handler handler = {
		.on_up = on_up,
		.on_message = uplink_on_message,
		.on_writable = on_writable,
		.on_down = on_down,
		.on_failed = on_failed,
		.ctx = s,
	};
	struct uplink *u = s->uplink;
	struct link_client *old = u->client;
	int r = uplink_dial(s, to, (struct link_client_config){ 0 }, &handler, &u->client);

	if (r < 0 || old == NULL)
		return r;
	link_client_destroy(old, 0);
	u->refused[0] = '\0';
	if (s->agent->link != AGENT_LINK_DOWN)
		on_down(s, LINK_END_RESTART);
	return 0;
}

int uplink_open(struct store *s, const char *configured, char *err)
{
	struct uplink *u = s->uplink;
	struct address relay;
	int r;

	u->memory = xmalloc(ARENA_BYTES);
	u->items = xmalloc(SYNC_BATCH_MAX_BYTES);
	arena_init(&u->arena, u->memory, ARENA_BYTES);
	r = link_context_create(s->loop, 0, &u->context);
	if (r < 0) {
		snprintf(err, STORE_ERROR_BYTES, "cannot start ZeroMQ");
		return r;
	}
	own_run_open(s);
	next_incarnation_review(s);
	backfill_open(s);
	relay = assignment_open(s, configured);
	r = uplink_connect(s, &relay);
	if (r < 0)
		snprintf(err, STORE_ERROR_BYTES, "the relay's endpoint %s cannot be used",
			 relay.endpoint);
	return r;
}

void uplink_close(struct store *s)
{
	struct uplink *u = s->uplink;

	next_incarnation_close(s);
	backfill_close(s);
	assignment_close(s);
	if (u->client != NULL)
		link_client_destroy(u->client, 200);
	if (u->context != NULL)
		link_context_destroy(u->context);
	if (u->reader.memory != NULL)
		envelope_reader_finish(&u->reader);
	send_buffer_finish(&u->buffer);
	free(u->memory);
	free(u->items);
	memset(u, 0, sizeof(*u));
}
