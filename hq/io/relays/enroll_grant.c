/* Enrols a store or a relay, whose request enroll.c has checked, in one transaction. */
#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/certificate_file.h"
#include "hq/io/clock.h"
#include "hq/io/down/down.h"
#include "hq/io/down/rules.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/relays/enroll_grant.sql.h"

#define ARENA_BYTES (32u * 1024)

struct enroll_op {
	struct book_op op;
	struct hqd *h;
	const struct enroll_subject *subject;
	void (*done)(void *ctx, int err, const char *refused, const ProtobufCBinaryData *sealed);
	void *ctx;
	const char *refused;
	ProtobufCBinaryData sealed; /* in memory */
	uint8_t *certificate; /* packed Signed; owned */
	size_t certificate_len;
	uint32_t incarnation; /* of a store */
	bool are_settings_due; /* it has staff, which its first messages lack */
	struct position booked, down_end;
	uint64_t roster_version, rules_sent;
	struct rules_used rules_used;
	struct down_rows rows;
	/* parameters */
	struct sqltext region, node, roster, code_id, hash, grant, cert, sign_key, curve_key,
		booked_head, down_head, down_seq, rules, lowest, incarnation_text, misses;
	struct arena arena;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
};

size_t enroll_certificate_pack(const struct hqd *h, const struct enroll_subject *s,
			       uint32_t incarnation, int64_t issued_ms, uint8_t *ret, size_t cap)
{
	Trib__V1__Certificate c = TRIB__V1__CERTIFICATE__INIT;
	const struct hq_stream *before = streams_find(h, s->node, incarnation - 1);
	size_t len;

	c.chain = (ProtobufCBinaryData){ sizeof(h->chain), (uint8_t *)(uintptr_t)h->chain };
	c.hq_epoch = h->hq_epoch;
	if (s->node > 0) {
		c.has_node = c.has_incarnation = true;
		c.node = s->node;
		c.incarnation = incarnation;
		c.store = (char *)(uintptr_t)s->store;
	}
	if (before != NULL) {
		const struct position *end = &ingest_stream_at(h->ingest, before->index)->booked;

		c.has_prev_incarnation = c.has_prev_seq = c.has_prev_head = true;
		c.prev_incarnation = before->incarnation;
		c.prev_seq = end->seq;
		c.prev_head = (ProtobufCBinaryData){ HEAD_BYTES, (uint8_t *)(uintptr_t)end->head };
		c.has_prev_sign_key = true;
		c.prev_sign_key = (ProtobufCBinaryData){ SIGN_KEY_BYTES,
							 (uint8_t *)(uintptr_t)before->sign_key };
	}
	c.has_branch_of = s->branch_of != 0;
	c.branch_of = s->branch_of;
	c.has_is_prev_repaired = c.is_prev_repaired = s->is_prev_repaired;
	c.region = s->region;
	c.sign_key =
		(ProtobufCBinaryData){ SIGN_KEY_BYTES, (uint8_t *)(uintptr_t)s->exchange.sign_pub };
	c.curve_key = (ProtobufCBinaryData){ CURVE_KEY_BYTES,
					     (uint8_t *)(uintptr_t)s->exchange.curve_pub };
	c.issued_ms = issued_ms;
	len = trib__v1__certificate__get_packed_size(&c);
	assert(len <= cap);
	(void)cap;
	return trib__v1__certificate__pack(&c, ret);
}

static void add(struct enroll_op *e, const char *sql, int want_rows, int n,
		const char *const *values)
{
	struct book_statement *s = &e->op.statements[e->op.n_statements++];

	*s = (struct book_statement){ .sql = sql, .n_params = n, .want_rows = want_rows };
	for (int k = 0; k < n; k++)
		s->values[k] = values[k];
}

/* Add the down messages that a store needs before it can sell: its settings, and the rules. */
static int first_messages(struct enroll_op *e)
{
	const struct enroll_subject *s = e->subject;
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	const struct published_rules *first = rules_next(e->h, 0);
	Trib__V1__StoreSettings settings;
	int r;

	settings_init(&settings, s->store, s->entity, s->time_zone, s->cutoff_min, s->misses_limit,
		      s->allows_top_ups);
	settings_set_region(e->h, &settings, s->region);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_STORE_SETTINGS;
	m.store_settings = &settings;
	r = down_rows_add(e->h, &e->rows, s->node, e->incarnation, &e->down_end, &m, NULL);
	if (r < 0 || first == NULL || first->version != e->h->plain_version)
		return r; /* rules_deliver() sends a set in parts */
	e->rules_sent = first->version;
	trib__v1__down_message__init(&m);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET;
	m.rule_set = e->h->plain_rules;
	m.has_rules_wait_ms = 1; /* 0: at once */
	return down_rows_add(e->h, &e->rows, s->node, e->incarnation, &e->down_end, &m, NULL);
}

/* Make the certificate and the sealed grant. A store's grant names its relay's address: ERR_STATE
 * if we do not know it yet. */
static int seal(struct enroll_op *e)
{
	struct hqd *h = e->h;
	const struct enroll_subject *s = e->subject;
	const struct hq_region *region = s->node > 0 ? streams_find_region(h, s->region) : NULL;
	uint8_t no_key[ACCOUNT_KEY_BYTES] = {
		0
	}; /* for a relay: an older one insists on the field */
	Trib__V1__EnrollGrant grant = TRIB__V1__ENROLL_GRANT__INIT;
	Trib__V1__EnrollReply *reply;
	Trib__V1__Signed *certificate;
	uint8_t payload[512];
	size_t len;
	int r;

	if (s->node > 0 && (region == NULL || !region->is_enrolled || !region->listen_endpoint[0]))
		return ERR_STATE;
	len = enroll_certificate_pack(h, s, e->incarnation, hq_wall_ms(), payload, sizeof(payload));
	chain_seed(TRIB__V1__DIRECTION__UP, payload, len, e->booked.head);
	chain_seed(TRIB__V1__DIRECTION__DOWN, payload, len, e->down_end.head);
	r = sign_payload(&e->arena, SIGN_DOMAIN_CERT, payload, len, h->keys.sign_secret,
			 &certificate);
	if (r < 0)
		return r;
	e->certificate_len = trib__v1__signed__get_packed_size(certificate);
	e->certificate = xmalloc(e->certificate_len);
	trib__v1__signed__pack(certificate, e->certificate);
	if (s->is_successor)
		return 0;
	grant.chain = (ProtobufCBinaryData){ sizeof(h->chain), h->chain };
	grant.hq_sign_key = (ProtobufCBinaryData){ sizeof(h->keys.sign_pub), h->keys.sign_pub };
	grant.account_key = (ProtobufCBinaryData){ sizeof(no_key), no_key };
	grant.certificate = certificate;
	grant.peer_curve_key = (ProtobufCBinaryData){ CURVE_KEY_BYTES, h->keys.curve_pub };
	grant.peer_endpoint = (char *)(uintptr_t)h->advertise;
	if (region != NULL) {
		grant.account_key.data = h->account_key;
		grant.peer_curve_key.data = (uint8_t *)(uintptr_t)region->curve_key;
		grant.peer_endpoint = (char *)(uintptr_t)region->listen_endpoint;
	}
	r = enroll_reply_seal(&e->arena, &s->code, &s->exchange, &grant, &reply);
	if (r == 0)
		e->sealed = reply->sealed;
	return r;
}

static void common_params(struct enroll_op *e)
{
	const struct enroll_subject *s = e->subject;

	sqltext_addf(&e->region, "%d", s->region);
	sqltext_add_hex(&e->code_id, s->code_id, sizeof(s->code_id));
	sqltext_add_hex(&e->hash, s->request_hash, sizeof(s->request_hash));
	sqltext_add_hex(&e->grant, e->sealed.data, e->sealed.len);
	sqltext_add_hex(&e->cert, e->certificate, e->certificate_len);
	sqltext_add_hex(&e->sign_key, s->exchange.sign_pub, sizeof(s->exchange.sign_pub));
	sqltext_add_hex(&e->curve_key, s->exchange.curve_pub, sizeof(s->exchange.curve_pub));
	if (s->is_successor) {
		add(e,
		    "SELECT FROM trib.store WHERE code = $1 AND successor = $2::bytea AND region = $3::int",
		    1, 3, (const char *const[]){ s->store, e->sign_key.data, e->region.data });
		return;
	}
	add(e, use_code_sql, 1, 4,
	    (const char *const[]){ e->code_id.data, e->hash.data, e->grant.data, e->region.data });
}

/* Whether a node of the chain already has one of the host's keys. Then both were cloned from one
 * image that had keys. The relay would treat them as one peer, and each could sign for the
 * other. */
static bool are_keys_in_use(const struct enroll_op *e)
{
	const struct enroll_exchange *x = &e->subject->exchange;
	const struct hqd *h = e->h;

	if (streams_find_key(h, x->sign_pub) != NULL || streams_find_key(h, x->curve_pub) != NULL)
		return true;
	for (const struct hq_region *r = h->relays; r != NULL; r = r->next)
		if (memcmp(r->sign_key, x->sign_pub, SIGN_KEY_BYTES) == 0 ||
		    memcmp(r->curve_key, x->curve_pub, CURVE_KEY_BYTES) == 0)
			return true;
	return memcmp(h->keys.sign_pub, x->sign_pub, SIGN_KEY_BYTES) == 0 ||
	       memcmp(h->keys.curve_pub, x->curve_pub, CURVE_KEY_BYTES) == 0;
}

/* The relay that the region has so far is replaced. Its next roster, which is empty, needs a higher
 * version than its last. */
static void replace_relay(struct enroll_op *e)
{
	e->roster_version = e->h->roster_version + 1;
	add(e, ROSTER_RAISE_VERSION, 1, 0, NULL);
	add(e,
	    "INSERT INTO trib.replaced_relay (curve_key, sign_key, region)"
	    " SELECT curve_key, sign_key, region FROM trib.region WHERE region = $1::int",
	    1, 1, (const char *const[]){ e->region.data });
}

static int prepare_relay(struct enroll_op *e)
{
	const struct hq_region *r = streams_find_region(e->h, e->subject->region);

	if (are_keys_in_use(e))
		e->refused = "keys_in_use";
	else if (streams_find_region_slot(e->h, e->subject->region) == NULL)
		e->refused = "chain_full";
	if (e->refused != NULL || seal(e) < 0)
		return ERR_STATE;
	common_params(e);
	if (r != NULL && r->is_enrolled)
		replace_relay(e);
	add(e, enroll_relay_sql, 1, 4,
	    (const char *const[]){ e->region.data, e->cert.data, e->sign_key.data,
				   e->curve_key.data });
	return 0;
}

static int prepare_store(struct enroll_op *e)
{
	const struct enroll_subject *s = e->subject;
	const struct hq_stream *last = e->h->by_node[s->node];

	e->incarnation = last != NULL ? last->incarnation + 1 : 1;
	if (last != NULL && last->is_active)
		e->refused = "already_enrolled";
	else if (are_keys_in_use(e))
		e->refused = "keys_in_use";
	else if (!streams_has_room(e->h, 1))
		e->refused = "chain_full";
	else if (e->incarnation > INCARNATION_MAX)
		e->refused = "store_full";
	if (e->refused != NULL || seal(e) < 0 || first_messages(e) < 0)
		return ERR_STATE;
	if (!roster_has_room(e->h, s->region, e->certificate_len)) {
		e->refused = "region_full";
		return ERR_STATE;
	}
	common_params(e);
	e->roster_version = e->h->roster_version + 1;
	sqltext_addf(&e->incarnation_text, "%u", e->incarnation);
	sqltext_addf(&e->node, "%d", s->node);
	sqltext_addf(&e->roster, "%llu", (unsigned long long)e->roster_version);
	sqltext_addf(&e->down_seq, "%llu", (unsigned long long)e->down_end.seq);
	sqltext_addf(&e->rules, "%llu", (unsigned long long)e->rules_sent);
	/* Whatever our clock shows, it gets nothing older than the newest set that began at once. */
	if (s->branch_of == 0)
		e->rules_used.lowest = rule_sets_due_version(&e->h->rule_sets, INT64_MIN);
	sqltext_addf(&e->lowest, "%llu", (unsigned long long)e->rules_used.lowest);
	sqltext_addf(&e->misses, "%lld", (long long)s->misses_limit);
	sqltext_add_hex(&e->booked_head, e->booked.head, HEAD_BYTES);
	sqltext_add_hex(&e->down_head, e->down_end.head, HEAD_BYTES);
	add(e,
	    "UPDATE trib.chain SET roster_version = $1::bigint WHERE roster_version < $1::bigint",
	    1, 1, (const char *const[]){ e->roster.data });
	add(e,
	    "UPDATE trib.store SET state = 'enrolled', successor = $2::bytea WHERE store = $1::int"
	    " AND state IN ('new', 'fenced')",
	    1, 2,
	    (const char *const[]){ e->node.data, s->branch_of != 0 ? e->sign_key.data : NULL });
	add(e, add_incarnation_sql, 1, 12,
	    (const char *const[]){ e->node.data, e->cert.data, e->sign_key.data, e->curve_key.data,
				   e->booked_head.data, e->down_seq.data, e->down_head.data,
				   settings_kinds(), e->rules.data, e->lowest.data,
				   e->incarnation_text.data, e->misses.data });
	down_rows_statement(&e->rows, &e->op.statements[e->op.n_statements++]);
	return 0;
}

static int on_prepare(struct book_op *op)
{
	struct enroll_op *e = op->ctx;
	const struct hq_region *r = streams_find_region(e->h, e->subject->region);

	/* A relay that has not reported yet may know an incarnation with the number that we would
	 * give. */
	if (!streams_may_decide(e->h) || (e->subject->node > 0 && r != NULL && r->is_awaited))
		return ERR_AGAIN;
	/* A stored revocation comes first: it cancels the store's codes, and must not hit a new host. */
	for (const struct hq_stream *s = e->h->by_node[e->subject->node]; s != NULL; s = s->older) {
		if (e->h->recovery->incarnations[s->index].is_revocation_stored)
			return ERR_AGAIN;
	}
	return e->subject->node > 0 ? prepare_store(e) : prepare_relay(e);
}

static void relay_enrolled(struct enroll_op *e)
{
	struct hqd *h = e->h;
	struct hq_region *r = streams_find_region_slot(h, e->subject->region);

	assert(r != NULL); /* prepare_relay() has found it */
	r->region = e->subject->region;
	streams_set_relay(h, r, e->subject->exchange.sign_pub, e->subject->exchange.curve_pub);
	if (h->roster_version < e->roster_version)
		h->roster_version = e->roster_version;
	log_event(LOG_LEVEL_NOTICE, "relay_enrolled", "region=%d", r->region);
}

static void store_enrolled(struct enroll_op *e)
{
	const struct enroll_subject *s = e->subject;
	struct hqd *h = e->h;
	struct hq_stream proto = {
		.node = s->node,
		.incarnation = e->incarnation,
		.region = s->region,
		.is_active = true,
		.has_kinds = !e->are_settings_due,
		.certificate = e->certificate,
		.certificate_len = e->certificate_len,
		.down_end = e->down_end,
		.rules.sent = e->rules_sent,
	};
	struct hq_stream *stream;

	memcpy(proto.code, s->store, sizeof(proto.code));
	memcpy(proto.sign_key, s->exchange.sign_pub, sizeof(proto.sign_key));
	memcpy(proto.curve_key, s->exchange.curve_pub, sizeof(proto.curve_key));
	if (h->roster_version < e->roster_version)
		h->roster_version = e->roster_version;
	stream = streams_add(h, &proto, &e->booked);
	e->certificate = NULL; /* the stream's now */
	ingest_set_rules_used(h->ingest, stream->index, &e->rules_used);
	log_event(LOG_LEVEL_NOTICE, "store_enrolled", "store=%s node=%d region=%d", s->store,
		  s->node, s->region);
	relays_roster_changed(h, s->region);
	relays_down_extended(h, stream, NULL);
	rules_deliver(h, stream);
	if (e->are_settings_due)
		settings_announce_due(h);
	if (s->branch_of == 0)
		facts_send_due(h); /* they have waited for this host */
}

static void finish(struct enroll_op *e)
{
	struct sqltext *all[] = { &e->region,      &e->node,      &e->roster,
				  &e->code_id,     &e->hash,      &e->grant,
				  &e->cert,        &e->sign_key,  &e->curve_key,
				  &e->booked_head, &e->down_head, &e->down_seq,
				  &e->rules,       &e->lowest,    &e->incarnation_text,
				  &e->misses };

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
		sqltext_finish(all[i]);
	down_rows_finish(&e->rows);
	free(e->certificate);
	sodium_memzero(e->memory, sizeof(e->memory));
	free(e);
}

static void on_rows(struct book_op *op, const PGresult *rows)
{
	struct enroll_op *e = op->ctx;

	if (PQfnumber(rows, "are_settings_due") == 0 && PQntuples(rows) == 1)
		e->are_settings_due = pg_text(rows, 0, 0)[0] == 't';
}

static void on_done(struct book_op *op, int err, const char *message)
{
	struct enroll_op *e = op->ctx;
	struct log_value v;

	if (err == 0)
		certificate_file_add(e->h, e->certificate, e->certificate_len);
	if (err == 0 && e->subject->node > 0)
		store_enrolled(e);
	else if (err == 0)
		relay_enrolled(e);
	else
		log_event(LOG_LEVEL_WARNING, "enrolment_failed", "region=%d store=%s err=%d why=%s",
			  e->subject->region, e->subject->store, err, log_quote(&v, message));
	e->done(e->ctx, err, e->refused, err == 0 ? &e->sealed : NULL);
	finish(e);
}

void enroll_grant(struct hqd *h, const struct enroll_subject *s,
		  void (*done)(void *ctx, int err, const char *refused,
			       const ProtobufCBinaryData *sealed),
		  void *ctx)
{
	struct enroll_op *e = xcalloc(1, sizeof(*e));

	arena_init(&e->arena, e->memory, sizeof(e->memory));
	e->h = h;
	e->subject = s;
	e->done = done;
	e->ctx = ctx;
	e->op.prepare = on_prepare;
	e->op.on_rows = on_rows;
	e->op.done = on_done;
	e->op.ctx = e;
	rules_ensure_base(h); /* before this op, so that the store's first messages have rules */
	book_submit(h->book, &e->op);
}
