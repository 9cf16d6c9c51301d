/* Takes the stores' Health reports out of the relays' heartbeats. A thread verifies them, because
 * a large chain sends thousands a second, and after a start each one needs a new key or a signature
 * check. Called by relays.c.
 *
 *   heartbeat ──> queue ──> thread: one job at a time ──> loop: apply, answer the heartbeat
 *
 * Invariants
 *   HB1 A report changes nothing before its MAC or its signature is verified. It is applied only
 *       if the relay that sent it still serves the store then.
 *   HB2 A store's reports are applied in the order of their arrival.
 *   HB3 The queue has at most one report for each incarnation. A newer one takes its place, as it
 *       does at the relay. Only the store's own relay can queue one, so a relay that floods HQ
 *       delays other regions no more than an honest one of its size.
 *   HB4 While a report is unverified, its host does not count as offline for a succession. So a
 *       long queue cannot let another host take over from one that is alive.
 *   HB5 HQ keeps a report as a claim only if it has verified the signature, because relays get the
 *       claim, and cannot verify its MAC. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/link/health_mac.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/relays/fleet.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"

#define HEALTH_USUAL_AGE_MS 7000 /* a relay sends a heartbeat every 5 s */
#define HEALTH_MAX_AGE_MS INT32_MAX /* 24 days; a relay may claim any age */
#define JOB_REPORTS 256 /* the loop applies them in one burst */

struct health_report {
	struct health_report *next; /* in the queue, or in a job */
	struct hq_stream *stream;
	struct hq_region *relay;
	uint8_t relay_key[SIGN_KEY_BYTES]; /* the region has another one once its relay is replaced */
	uint32_t connection; /* on which it came */
	bool ends_heartbeat; /* the relay gets its answer after this one */
	int64_t sent_ms; /* by the store, as far as we know; by hq_mono_ms() */
	struct health_keys
		keys; /* a copy for the thread, which adds the MAC's key if it is missing */
	bool needs_signature; /* otherwise its MAC is enough */
	Trib__V1__Signed health; /* its fields point into `bytes` */
	uint8_t *bytes; /* owned */
	bool is_verified; /* the thread sets these two */
	uint8_t hash[32];
};

static struct {
	struct health_report *first, *last; /* owned */
	struct background *job; /* NULL: none is running */
	struct node_keys hq_keys; /* a copy for the thread, which may outlive struct hqd */
	bool is_dropped; /* HQ is ending */
	struct relays_health_counts counts;
} queue; /* a process has one HQ */

/* ---- applying ---- */

/* A store counts how often it had to refuse what its relay said. If n has risen, the relay changes
 * or mixes up messages. */
static void on_faults(struct hqd *h, struct hq_stream *s, uint32_t n)
{
	char evidence[80];

	if (n > s->relay_faults) {
		log_event(LOG_LEVEL_CRITICAL, "relay_misbehaves", "store=%s region=%d faults=%u",
			  s->code, s->region, n);
		snprintf(evidence, sizeof(evidence), "{\"incarnation\":%u,\"region\":%d}",
			 s->incarnation, s->region);
		exception_open(h, "relay_misbehaves", s->node, evidence);
	}
	s->relay_faults = n;
}

/* Whether the report changes what relays_write_status() writes, apart from the time. */
static bool changes_status(const struct hq_stream *s, const Trib__V1__Health *p)
{
	return s->stored_seq != p->stored_seq || s->relayed_seq != p->relayed_seq ||
	       s->rules_version != p->rules_version || !s->rules.has_format ||
	       s->rules.format != p->rules_format || s->health.queued_count != p->queued_count ||
	       s->health.queued_amount != p->queued_amount ||
	       s->health.queued_refused != p->queued_refused || s->health.said_ms == 0;
}

static void apply(struct hqd *h, const struct health_report *x)
{
	struct hq_stream *s = x->stream;
	const Trib__V1__Health *p;

	queue.counts.verified++;
	if (memcmp(x->hash, s->health_hash, sizeof(x->hash)) == 0)
		return; /* the relay repeats an old one: nothing new from the store */
	arena_reset(&relays.reader.arena);
	if (payload_unpack_health(&relays.reader.arena, x->health.payload.data,
				  x->health.payload.len, &p) < 0)
		return;
	memcpy(s->health_hash, x->hash, sizeof(x->hash));
	streams_heard(s, hq_mono_ms() - x->sent_ms);
	h->up->watermark_shown(p->watermark);
	s->is_status_dirty |= changes_status(s, p);
	relays_take_claim(h, s, p->run, x->needs_signature ? &x->health : NULL);
	store_health_read(p, &s->health);
	s->health_ms = x->sent_ms;
	s->stored_seq = p->stored_seq;
	s->relayed_seq = p->relayed_seq;
	s->rules_version = p->rules_version;
	s->is_immovable = !p->follows_assignment;
	if (!s->rules.has_format || s->has_missed_refills)
		h->up->refills_due(h);
	s->has_missed_refills = false;
	s->rules.has_format = true;
	s->rules.format = p->rules_format < INT32_MAX ? p->rules_format : INT32_MAX;
	s->rules.ready = p->rules_ready;
	s->rules.refused = p->rules_refused;
	relays_take_damage(h, s, p);
	on_faults(h, s, p->relay_faults);
	relays_take_misses(h, s, p);
	relays_take_availability(h, s, p->availability);
	snprintf(s->software, sizeof(s->software), "%s", p->software);
	fleet_take_store_report(h, s, p->upgrade);
}

static void refuse(const struct hq_region *r, int32_t node)
{
	queue.counts.refused++;
	log_event(LOG_LEVEL_WARNING, "health_refused", "region=%d node=%d", r->region, node);
}

static void finish_report(struct hqd *h, const struct health_report *x)
{
	struct hq_region *r = x->relay;

	x->stream->is_health_unverified = x->stream->queued_health != NULL;
	x->stream->health_keys = x->keys;
	if (h->is_stopping)
		return;
	if (!x->is_verified || !streams_is_served_by(x->stream, r) ||
	    memcmp(r->sign_key, x->relay_key, sizeof(x->relay_key)) != 0)
		refuse(r, x->stream->node);
	else
		apply(h, x);
	if (x->ends_heartbeat && r->is_up && r->connection == x->connection)
		relays_answer_heartbeat(r);
}

/* ---- jobs: a job is a list of reports ---- */

static bool is_authentic(struct health_report *x)
{
	struct health_keys *k = &x->keys;

	if (x->needs_signature)
		return verify_signed(&x->health, SIGN_DOMAIN_HEALTH, k->sign_key) == 0;
	if (!k->has_mac_key)
		k->has_mac_key = health_mac_key(&queue.hq_keys, k->sign_key, k->mac_key) == 0;
	return k->has_mac_key && health_mac_verify(x->health.payload, k->mac_key) == 0;
}

static void verify(void *job)
{
	for (struct health_report *x = job; x != NULL; x = x->next) {
		x->is_verified = is_authentic(x);
		crypto_generichash(x->hash, sizeof(x->hash), x->health.payload.data,
				   x->health.payload.len, NULL, 0);
	}
}

static void free_reports(struct health_report *x)
{
	while (x != NULL) {
		struct health_report *next = x->next;

		sodium_memzero(&x->keys, sizeof(x->keys));
		free(x->bytes);
		free(x);
		x = next;
	}
}

static void free_job(struct health_report *job)
{
	node_keys_wipe(&queue.hq_keys);
	free_reports(job);
}

static void finish_job(struct health_report *job)
{
	for (const struct health_report *x = job; x != NULL; x = x->next)
		finish_report(relays.h, x);
	free_job(job);
}

static struct health_report *take_job(void)
{
	struct health_report *job = queue.first, *last = NULL;

	for (size_t n = 0; n < JOB_REPORTS && queue.first != NULL; n++) {
		last = queue.first;
		last->stream->queued_health = NULL;
		queue.first = last->next;
	}
	if (last != NULL)
		last->next = NULL;
	return job;
}

static void start_job(void);

static void on_verified(void *job)
{
	queue.job = NULL;
	finish_job(job);
	start_job();
}

/* If no thread starts, start_job() still needs the job. */
static void drop_job(void *job)
{
	if (queue.is_dropped)
		free_job(job);
}

static void start_job(void)
{
	static const struct background_job how = { verify, on_verified, drop_job };

	while (queue.job == NULL && queue.first != NULL) {
		struct health_report *job = take_job();

		queue.hq_keys = relays.h->keys;
		queue.job = background_start(relays.h->loop, &how, job);
		if (queue.job == NULL) { /* otherwise all stores would seem offline */
			verify(job);
			finish_job(job);
		}
	}
}

/* ---- the queue ---- */

/* How long the relay has kept the i-th Health because it could not reach us. The usual wait for its
 * next heartbeat counts as 0, because the bounds for a store's silence allow for that wait. */
static int64_t health_delay_ms(const Trib__V1__Heartbeat *m, size_t i)
{
	uint64_t age_ms = i < m->n_health_age_ms ? m->health_age_ms[i] : 0;

	if (age_ms <= HEALTH_USUAL_AGE_MS)
		return 0;
	return age_ms < HEALTH_MAX_AGE_MS ? (int64_t)age_ms : HEALTH_MAX_AGE_MS;
}

static ProtobufCBinaryData copy_field(uint8_t **at, ProtobufCBinaryData field)
{
	ProtobufCBinaryData copy = { field.len, *at };

	if (field.len > 0)
		memcpy(*at, field.data, field.len);
	*at += field.len;
	return copy;
}

/* The stream's slot in the queue, which is the last one if it had none (HB3). */
static struct health_report *queue_slot(struct hq_stream *s)
{
	struct health_report *x = s->queued_health;

	if (x != NULL)
		return x;
	x = xcalloc(1, sizeof(*x));
	x->stream = s;
	*(queue.first == NULL ? &queue.first : &queue.last->next) = x;
	queue.last = s->queued_health = x;
	s->is_health_unverified = true;
	return x;
}

/* Returns the report in the queue, or NULL if the relay may not send it. */
static struct health_report *add_report(struct hqd *h, struct hq_region *r,
					const Trib__V1__Signed *m, int64_t sent_ms)
{
	const Trib__V1__Health *p;
	struct health_report *x;
	struct hq_stream *s;
	uint8_t *at;

	if (payload_unpack_health(&relays.reader.arena, m->payload.data, m->payload.len, &p) < 0)
		return NULL;
	s = streams_find(h, p->node, p->incarnation);
	if (s == NULL || !streams_is_served_by(s, r)) {
		refuse(r, p->node);
		return NULL;
	}
	queue.counts.skipped += s->queued_health != NULL;
	x = queue_slot(s);
	x->relay = r;
	memcpy(x->relay_key, r->sign_key, sizeof(x->relay_key));
	x->connection = r->connection;
	x->sent_ms = sent_ms;
	x->keys = s->health_keys;
	x->keys.has_mac_key &= memcmp(x->keys.sign_key, s->sign_key, SIGN_KEY_BYTES) == 0;
	memcpy(x->keys.sign_key, s->sign_key, SIGN_KEY_BYTES);
	x->needs_signature = !p->has_mac || relays_is_claim_new(s, p->run);
	at = x->bytes = xrealloc(x->bytes, m->payload.len + m->key_id.len + m->signature.len);
	trib__v1__signed__init(&x->health);
	x->health.payload = copy_field(&at, m->payload);
	x->health.key_id = copy_field(&at, m->key_id);
	x->health.signature = copy_field(&at, m->signature);
	return x;
}

void relays_queue_health(struct hqd *h, struct hq_region *r, const Trib__V1__Heartbeat *m)
{
	struct health_report *last = NULL;
	int64_t now = hq_mono_ms();

	for (size_t i = 0; i < m->n_health; i++) {
		struct health_report *x =
			add_report(h, r, m->health[i], now - health_delay_ms(m, i));

		last = x != NULL ? x : last;
	}
	if (last != NULL)
		last->ends_heartbeat = true;
	else
		relays_answer_heartbeat(r);
	start_job();
}

struct relays_health_counts relays_count_health(void)
{
	return queue.counts;
}

void relays_drop_health(void)
{
	queue.is_dropped = true;
	background_abandon(queue.job);
	free_reports(queue.first);
	queue.job = NULL;
	queue.first = NULL;
}
