#include "store-agent/io/uplink/relay_assignment.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/file.h"
#include "common/io/link/envelope_check.h"
#include "common/io/log.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define PATIENCE_MS 10000
#define FILE_BYTES (LINK_ENDPOINT_BYTES + LINK_ENROLL_MAX_BYTES)

static struct address address_of(const char *endpoint, const uint8_t *key)
{
	struct address a = { 0 };

	snprintf(a.endpoint, sizeof(a.endpoint), "%s", endpoint);
	memcpy(a.key, key, sizeof(a.key));
	return a;
}

static void add_endpoints(struct whereabouts *w, Trib__V1__Endpoint *const *endpoints, size_t n)
{
	for (size_t i = 0; i < n && i < ENDPOINTS_MAX; i++) {
		struct address a;
		size_t k = 0;

		if (!endpoint_is_sound(endpoints[i]))
			continue;
		a = address_of(endpoints[i]->endpoint, endpoints[i]->curve_key.data);
		while (k < w->n_endpoints && memcmp(&w->endpoints[k], &a, sizeof(a)) != 0)
			k++;
		if (k == w->n_endpoints)
			w->endpoints[w->n_endpoints++] = a;
	}
}

/* Read a signed relay assignment. False: HQ did not sign it for this host, or not for that question
 * (if nonce is not NULL). */
static bool read_assignment(struct store *s, const void *bytes, size_t len, const uint8_t *nonce,
			    struct whereabouts *ret)
{
	struct arena *a = &s->uplink->arena;
	const Trib__V1__Signed *m;
	const Trib__V1__RelayAssignment *p;

	arena_reset(a);
	if (payload_unpack_signed(a, bytes, len, &m) < 0 ||
	    verify_signed(m, SIGN_DOMAIN_ASSIGNMENT, s->identity.hq_key) < 0 ||
	    payload_unpack_assignment(a, m->payload.data, m->payload.len, &p) < 0 ||
	    p->node != s->identity.agent.node || p->incarnation > s->identity.agent.incarnation ||
	    (nonce != NULL && memcmp(p->nonce.data, nonce, ASSIGNMENT_NONCE_BYTES) != 0))
		return false;
	memset(ret, 0, sizeof(*ret));
	ret->relay = address_of(p->relay->endpoint, p->relay->curve_key.data);
	add_endpoints(ret, p->endpoints, p->n_endpoints);
	return true;
}

static struct address way_to(const struct assignment *p, const struct whereabouts *w)
{
	bool holds = p->configured[0] != '\0' && strcmp(p->configured, w->set_aside) != 0;

	return holds ? address_of(p->configured, w->relay.key) : w->relay;
}

static bool is_elsewhere(const struct address *a, const char *endpoint, const uint8_t *key)
{
	return strcmp(a->endpoint, endpoint) != 0 && memcmp(a->key, key, sizeof(a->key)) != 0;
}

/* If this fails, the next answer is written. After a restart the store would only have to ask
 * again. */
static void keep(struct store *s, const uint8_t *bytes, size_t len)
{
	struct assignment *p = &s->uplink->assignment;
	char text[FILE_BYTES];
	size_t n = (size_t)snprintf(text, sizeof(text), "%s\n", p->known.set_aside);

	memcpy(text + n, bytes, len);
	p->is_unwritten = file_write(s->data_dir, ASSIGNMENT_FILE, text, n + len, 0600) < 0;
	if (p->is_unwritten)
		log_event(LOG_LEVEL_WARNING, "relay_assignment_not_kept", "why=\"%s\"",
			  strerror(errno));
}

static void follow(struct store *s, struct whereabouts *w, const uint8_t *bytes, size_t len)
{
	struct assignment *p = &s->uplink->assignment;
	const struct address *last = &p->known.relay;
	struct address from = way_to(p, &p->known), to;
	struct log_value v;

	if (is_elsewhere(&w->relay, s->identity.relay_endpoint, s->identity.relay_key))
		memcpy(w->set_aside,
		       is_elsewhere(&w->relay, last->endpoint, last->key) ? p->configured :
									    p->known.set_aside,
		       sizeof(w->set_aside));
	to = way_to(p, w);
	if (memcmp(&from, &to, sizeof(to)) != 0) {
		if (uplink_connect(s, &to) < 0) {
			log_event(LOG_LEVEL_ERROR, "relay_assignment_unusable", "endpoint=%s",
				  log_quote(&v, to.endpoint));
			return;
		}
		log_event(LOG_LEVEL_NOTICE, "relay_changed", "endpoint=%s",
			  log_quote(&v, to.endpoint));
		/* A stolen relay may have sent one that is later than all of HQ's. */
		s->uplink->watermark = (Trib__V1__Watermark){ 0 };
		discovery_init(&p->discovery, clock_monotonic_ms());
	}
	if (p->is_unwritten || memcmp(w, &p->known, sizeof(*w)) != 0) {
		p->known = *w;
		keep(s, bytes, len);
	}
}

/* ---- one question ---- */

static void on_up(void *ctx)
{
	struct store *s = ctx;
	struct uplink *u = s->uplink;
	Trib__V1__Enroll m = TRIB__V1__ENROLL__INIT;
	Trib__V1__Envelope e;

	m.has_is_for_assignment = m.is_for_assignment = 1;
	m.request = uplink_bytes(s->identity.certificate, s->identity.certificate_len);
	m.mac = uplink_bytes(u->assignment.nonce, sizeof(u->assignment.nonce));
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL;
	e.enroll = &m;
	if (envelope_pack(&u->buffer, &e) < 0 ||
	    link_client_send(u->assignment.client, u->buffer.data, u->buffer.len) < 0)
		u->assignment.until_ms = 0;
}

static void on_message(void *ctx, const uint8_t *data, size_t len)
{
	struct store *s = ctx;
	struct assignment *p = &s->uplink->assignment;
	const struct node_keys *keys = &s->identity.keys;
	uint8_t bytes[LINK_ENROLL_MAX_BYTES];
	const Trib__V1__Envelope *e;
	ProtobufCBinaryData sealed;
	struct whereabouts w;

	p->until_ms = 0;
	if (p->is_answered || envelope_unpack(&s->uplink->reader, data, len, &e) < 0 ||
	    e->body_case != TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY)
		return;
	sealed = e->enroll_reply->sealed;
	if (sealed.len <= crypto_box_SEALBYTES || sealed.len > sizeof(bytes) ||
	    crypto_box_seal_open(bytes, sealed.data, sealed.len, keys->curve_pub,
				 keys->curve_secret) != 0)
		return;
	len = sealed.len - crypto_box_SEALBYTES;
	p->is_answered = read_assignment(s, bytes, len, p->nonce, &w);
	if (p->is_answered)
		follow(s, &w, bytes, len);
}

static void on_ended(void *ctx, enum link_end why)
{
	struct store *s = ctx;

	(void)why;
	s->uplink->assignment.until_ms = 0;
}

static void ask(struct store *s, uint64_t now_ms)
{
	const struct link_client_handler handler = { .on_up = on_up,
						     .on_message = on_message,
						     .on_down = on_ended,
						     .on_failed = on_ended,
						     .ctx = s };
	struct link_client_config config = { .max_message_bytes = LINK_ENROLL_MAX_BYTES,
					     .backoff_min_ms = PATIENCE_MS,
					     .is_quiet = true };
	Trib__V1__StoreSettings *settings = store_read_settings(s);
	struct assignment *p = &s->uplink->assignment;
	struct whereabouts w = p->known;

	if (settings != NULL) {
		add_endpoints(&w, settings->endpoints, settings->n_endpoints);
		trib__v1__store_settings__free_unpacked(settings, NULL);
	}
	if (w.n_endpoints == 0)
		return;
	config.failed_attempts = (unsigned)(p->endpoint / w.n_endpoints);
	randombytes_buf(p->nonce, sizeof(p->nonce));
	p->until_ms = now_ms + PATIENCE_MS;
	p->is_answered = false;
	if (uplink_dial(s, &w.endpoints[p->endpoint % w.n_endpoints], config, &handler,
			&p->client) < 0)
		p->endpoint++;
}

static void on_timer(struct ev_loop *loop, ev_timer *t, int revents)
{
	struct store *s = t->data;
	struct assignment *p = &s->uplink->assignment;
	uint64_t now_ms = clock_monotonic_ms();
	const struct discovery_look look = { .now_ms = now_ms,
					     .is_linked = agent_is_linked(s->agent, now_ms),
					     .stored_seq = s->agent->durable.seq,
					     .booked_seq = s->agent->booked_seq };

	(void)loop;
	(void)revents;
	if (p->client != NULL && now_ms >= p->until_ms) {
		link_client_destroy(p->client, 0);
		p->client = NULL;
		p->endpoint += !p->is_answered;
	}
	if (p->client == NULL && discovery_is_due(&p->discovery, &look))
		ask(s, now_ms);
}

struct address assignment_open(struct store *s, const char *configured)
{
	struct assignment *p = &s->uplink->assignment;
	char text[FILE_BYTES], *end = NULL;
	size_t len = 0;

	snprintf(p->configured, sizeof(p->configured), "%s", configured);
	p->known.relay = address_of(s->identity.relay_endpoint, s->identity.relay_key);
	if (file_read(s->data_dir, ASSIGNMENT_FILE, text, sizeof(text), &len) == 0)
		end = memchr(text, '\n', len < LINK_ENDPOINT_BYTES ? len : LINK_ENDPOINT_BYTES);
	if (end != NULL &&
	    read_assignment(s, end + 1, len - (size_t)(end + 1 - text), NULL, &p->known))
		memcpy(p->known.set_aside, text, (size_t)(end - text));
	discovery_init(&p->discovery, clock_monotonic_ms());
	ev_timer_init(&p->timer, on_timer, DISCOVERY_LOOK_MS / 1000., DISCOVERY_LOOK_MS / 1000.);
	p->timer.data = s;
	ev_timer_start(s->loop, &p->timer);
	return way_to(p, &p->known);
}

void assignment_close(struct store *s)
{
	ev_timer_stop(s->loop, &s->uplink->assignment.timer);
	link_client_destroy(s->uplink->assignment.client, 0);
}
