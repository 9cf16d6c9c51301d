/* Receives the relay's messages and HQ's down log; called by uplink.c and effects.c. */
#include <stdio.h>
#include <string.h>

#include "common/core/till/catalog.h"
#include "common/io/fault.h"
#include "common/io/link/watermark.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

bool uplink_is_own(const struct store *s, const Trib__V1__Stream *stream, Trib__V1__Direction d)
{
	return stream->direction == d && stream->node == s->identity.agent.node &&
	       stream->incarnation == s->identity.agent.incarnation;
}

/* The relay broke the protocol: cut the link and connect anew. Our next heartbeat reports to HQ how
 * often that happened. */
static void distrust(struct store *s, const char *why)
{
	s->uplink->n_faults++;
	log_event(LOG_LEVEL_WARNING, "relay_misbehaves", "why=%s", why);
	link_client_restart(s->uplink->client, why);
}

/* Our journal's head at seq, in storage; NULL: the journal ends before seq. */
static const uint8_t *own_head(struct store *s, uint64_t seq, uint8_t storage[HEAD_BYTES])
{
	return journal_head_at(s->journal, seq, storage) ? storage : NULL;
}

/* Read HQ's signed ack of our journal. False: HQ did not sign it, or it is of another journal. */
static bool read_booked(struct store *s, const Trib__V1__Signed *signed_ack,
			struct agent_claim *ret, uint8_t storage[HEAD_BYTES])
{
	const Trib__V1__BookedAck *b;

	if (verify_signed(signed_ack, SIGN_DOMAIN_ACK, s->identity.hq_key) < 0 ||
	    payload_unpack_booked_ack(&s->uplink->reader.arena, signed_ack->payload.data,
				      signed_ack->payload.len, &b) < 0 ||
	    b->chain.len != sizeof(s->identity.chain) ||
	    memcmp(b->chain.data, s->identity.chain, sizeof(s->identity.chain)) != 0 ||
	    b->node != s->identity.agent.node || b->incarnation != s->identity.agent.incarnation)
		return false;
	ret->present = true;
	ret->at.seq = b->seq;
	memcpy(ret->at.head, b->head.data, HEAD_BYTES);
	ret->own_head = own_head(s, b->seq, storage);
	s->uplink->booked = signed_ack;
	s->uplink->quarantined = b->quarantined;
	return true;
}

/* Note the clocks of relay, HQ and database, and return what HQ says of the relay's. An older relay
 * does not report whether it has HQ's clock. */
static enum agent_clock_check take_clocks(struct store *s, int64_t clock_ms, bool is_disputed,
					  const Trib__V1__Clocks *above)
{
	struct uplink *u = s->uplink;

	u->relay_ms = clock_ms;
	u->hq_ms = above != NULL ? above->hq_ms : 0;
	u->database_ms = above != NULL ? above->database_ms : 0;
	u->clocks_at_ms = clock_monotonic_ms();
	watermark_keep(&u->watermark, above != NULL ? above->watermark : NULL);
	if (is_disputed)
		return AGENT_CLOCK_DISPUTED;
	return above != NULL && above->hq_ms == 0 ? AGENT_CLOCK_UNCHECKED : AGENT_CLOCK_AGREED;
}

/* A relay with an older program does not report its link to HQ. */
static void take_hq_state(struct store *s, bool is_reported, bool is_linked)
{
	s->uplink->hq_state = !is_reported ? NULL : is_linked ? "online" : "offline";
	if (!is_reported || is_linked)
		s->uplink->hq_offline_ms = 0;
	else if (s->uplink->hq_offline_ms == 0)
		s->uplink->hq_offline_ms = store_time_ms(s);
}

/* If the relay's time has overruled the verified time (K6), that must not come back with the next
 * down message, or after a restart. A failed write is repeated with the next heartbeat. */
static void forget_overruled_time(struct store *s)
{
	if (!s->agent->clock.verified.is_known &&
	    journal_get_int(s->journal, STORE_VERIFIED_MS, 0) != 0 &&
	    journal_put_int(s->journal, STORE_VERIFIED_MS, 0) < 0)
		s->is_turn_broken = true;
}

static void on_welcome(struct store *s, const Trib__V1__Welcome *w)
{
	struct agent_event ev = { .kind = AGENT_EV_WELCOME };
	uint8_t relayed_head[HEAD_BYTES], booked_head[HEAD_BYTES];

	if (w->booked != NULL && !read_booked(s, w->booked, &ev.welcome.booked, booked_head)) {
		distrust(s, "booked_ack_invalid");
		return;
	}
	if (w->relayed != NULL) {
		ev.welcome.relayed.present = true;
		ev.welcome.relayed.at.seq = w->relayed->seq;
		memcpy(ev.welcome.relayed.at.head, w->relayed->head.data, HEAD_BYTES);
		ev.welcome.relayed.own_head = own_head(s, w->relayed->seq, relayed_head);
	}
	ev.welcome.is_rest_wanted = next_incarnation_wants_rest(s);
	ev.welcome.window_bytes = w->window_bytes;
	ev.welcome.clock_ms = w->clock_ms;
	ev.clock_check = take_clocks(s, w->clock_ms, w->is_clock_disputed, w->clocks);
	ev.steady_ms = w->clocks != NULL ? w->clocks->steady_ms : 0;
	take_hq_state(s, w->has_is_hq_linked, w->is_hq_linked);
	ev.welcome.reports_received = w->reports_received;
	if (store_step(s, &ev) < 0) {
		distrust(s, "welcome_twice");
		return;
	}
	forget_overruled_time(s);
	s->uplink->refused[0] = '\0';
	if (agent_claims_run(s->agent))
		own_run_welcomed(s);
	log_event(LOG_LEVEL_NOTICE, "uplink_up", "relayed=%llu booked=%llu stored=%llu",
		  (unsigned long long)s->agent->relayed_seq,
		  (unsigned long long)s->agent->booked_seq,
		  (unsigned long long)s->agent->durable.seq);
}

static void on_ack(struct store *s, const Trib__V1__Ack *a)
{
	struct agent_event ev = { .kind = AGENT_EV_ACK };
	uint8_t storage[HEAD_BYTES];

	if (!uplink_is_own(s, a->stream, TRIB__V1__DIRECTION__UP)) {
		distrust(s, "ack_of_another_stream");
		return;
	}
	ev.ack.seq = a->seq;
	if (a->stage == TRIB__V1__STAGE__BOOKED) {
		ev.ack.is_booked = true;
		if (a->booked == NULL || !read_booked(s, a->booked, &ev.ack.booked, storage)) {
			distrust(s, "booked_ack_invalid");
			return;
		}
	} else if (a->stage != TRIB__V1__STAGE__RELAYED) {
		distrust(s, "ack_of_another_stage");
		return;
	}
	if (store_step(s, &ev) < 0)
		distrust(s, "ack_before_welcome");
}

static void on_pull(struct store *s, const Trib__V1__Pull *p)
{
	struct agent_event ev = { .kind = AGENT_EV_PULL, .pull_from = p->from_seq };

	if (!uplink_is_own(s, p->stream, TRIB__V1__DIRECTION__UP) || store_step(s, &ev) < 0)
		distrust(s, "pull_misplaced");
}

static struct sync_batch as_sync_batch(const Trib__V1__Batch *b, const Trib__V1__SignedHead *h)
{
	return (struct sync_batch){
		.first_seq = b->first_seq,
		.prev_head = b->prev_head.data,
		.n = b->n_items,
		.items = b->items,
		.signed_seq = h->seq,
		.signed_head = h->head.data,
	};
}

/* Read the batch's signed head. False: HQ did not sign it, or it is not of our down log. */
static bool read_down_head(struct store *s, const Trib__V1__Batch *b,
			   const Trib__V1__SignedHead **ret)
{
	const Trib__V1__SignedHead *h;

	if (verify_signed(b->head, SIGN_DOMAIN_HEAD, s->identity.hq_key) < 0 ||
	    payload_unpack_head(&s->uplink->reader.arena, b->head->payload.data,
				b->head->payload.len, &h) < 0 ||
	    h->chain.len != sizeof(s->identity.chain) ||
	    memcmp(h->chain.data, s->identity.chain, sizeof(s->identity.chain)) != 0 ||
	    !uplink_is_own(s, h->stream, TRIB__V1__DIRECTION__DOWN))
		return false;
	*ret = h;
	return true;
}

static void on_batch(struct store *s, const Trib__V1__Batch *b)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_BATCH };
	const Trib__V1__SignedHead *h;

	if (!uplink_is_own(s, b->stream, TRIB__V1__DIRECTION__DOWN) || !read_down_head(s, b, &h)) {
		distrust(s, "down_batch_invalid");
		return;
	}
	turn_end(s); /* if these messages don't fit on the disk, only they are rolled back */
	s->uplink->down = b;
	ev.down = as_sync_batch(b, h);
	if (store_step(s, &ev) < 0)
		distrust(s, "batch_before_welcome");
	s->uplink->down = NULL;
}

void uplink_down_compare(struct store *s, uint64_t seq)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_COMPARED };
	const Trib__V1__SignedHead *h;
	uint8_t head[HEAD_BYTES];

	if (s->uplink->down == NULL || !read_down_head(s, s->uplink->down, &h))
		return;
	ev.compared.batch = as_sync_batch(s->uplink->down, h);
	ev.compared.own_head = journal_down_head_at(s->journal, seq, head) ? head : NULL;
	(void)store_step(s, &ev);
}

static int persist_down(struct store *s, const Trib__V1__Batch *b, size_t skip, bool *ret_rules,
			bool *ret_settings)
{
	struct position at;
	uint8_t packed[ACK_BYTES];
	size_t len = trib__v1__signed__get_packed_size(b->head);
	int r = 0;

	journal_down_end(s->journal, &at);
	for (size_t i = skip; i < b->n_items && r == 0; i++) {
		struct arena *a = &s->uplink->reader.arena;
		size_t mark = a->used; /* the batch itself lies before it */

		at.seq++;
		chain_next(at.head, b->items[i].data, b->items[i].len, at.head);
		r = journal_down_append(s->journal, &at, b->items[i].data, b->items[i].len);
		if (r == 0)
			r = down_apply(s, at.seq, b->items[i].data, b->items[i].len, a, ret_rules,
				       ret_settings);
		a->used = mark;
	}
	if (r == 0 && len <= sizeof(packed)) {
		trib__v1__signed__pack(b->head, packed);
		r = journal_down_sign(s->journal, packed, len);
	}
	return r;
}

static void down_failed(struct store *s)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_FAILED };

	journal_rollback(s->journal);
	disk_saw_full(s, "down");
	(void)store_step(s, &ev);
}

/* A host's first rules may be old, so their first counts include no movement. No order may fail with these rows. */
static void note_first_counts(struct store *s, bool had_rules)
{
	const struct catalog *catalog = s->rules.versions[s->rules.n - 1].catalog;
	const struct article *a;
	size_t position = 0;

	turn_end(s);
	while ((a = catalog_next(catalog, s->agent->id.store, &position)) != NULL) {
		if (a->is_stocked && a->first_count != ARTICLE_NO_AMOUNT &&
		    journal_put_first_count(s->journal, a->sku, a->first_count, had_rules) < 0)
			break;
	}
	(void)!turn_commit(s);
}

/* The orders that waited for what these messages grant are judged in the same transaction, and recalls
 * are answered in it: somewhere a till waits, so a message and its entry should cost one commit. */
void uplink_down_persist(struct store *s, size_t skip)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_WRITTEN };
	bool has_rules = false, has_settings = false;
	bool had_rules = s->rules.versions[s->rules.n - 1].set->version > 0;
	struct position end;

	s->uplink->n_granted = 0;
	if (persist_down(s, s->uplink->down, skip, &has_rules, &has_settings) < 0) {
		down_failed(s);
		return;
	}
	journal_down_end(s->journal, &end);
	s->has_down = true;
	ev.granted.n = s->uplink->n_granted;
	ev.granted.wants = s->uplink->granted;
	ev.granted.signed_ms = journal_get_int(s->journal, STORE_SIGNED_MS, 0);
	ev.granted.verified_ms = journal_get_int(s->journal, STORE_VERIFIED_MS, 0);
	(void)store_step(s, &ev);
	if (s->holdings.has_questions)
		(void)holdings_run_step(s); /* the loop's next turn takes what is left */
	FAULT_POINT("store.down_before_commit");
	turn_end(s);
	if (s->agent->down.durable.seq < end.seq)
		return; /* the disk is full */
	if (has_settings)
		store_load_settings(s);
	if (has_rules || has_settings) /* the time zone decides when a set begins */
		store_load_rules(s);
	if (has_rules) {
		note_first_counts(s, had_rules);
		holdings_run_rules_changed(&s->holdings);
	}
}

static void on_heartbeat(struct store *s, const Trib__V1__Heartbeat *b)
{
	struct agent_event ev = { .kind = AGENT_EV_HEARD };

	take_hq_state(s, b->has_is_hq_linked, b->is_hq_linked);
	ev.heard_clock_ms = b->clock_ms;
	ev.clock_check = take_clocks(s, b->clock_ms, b->is_clock_disputed, b->clocks);
	ev.steady_ms = b->clocks != NULL ? b->clocks->steady_ms : 0;
	ev.is_steady_new = b->is_clock_new;
	(void)store_step(s, &ev);
	forget_overruled_time(s);
}

static void on_refuse(struct store *s, const Trib__V1__Refuse *r)
{
	struct log_value code, detail;

	log_event(LOG_LEVEL_ERROR, "relay_refuses", "code=%s detail=%s", log_quote(&code, r->code),
		  log_quote(&detail, r->detail));
	snprintf(s->uplink->refused, sizeof(s->uplink->refused), "%s", r->code);
	link_client_restart(s->uplink->client, "refused");
}

void uplink_on_message(void *ctx, const uint8_t *data, size_t len)
{
	struct store *s = ctx;
	struct agent_event heard = { .kind = AGENT_EV_CREDIT };
	const Trib__V1__Envelope *e;

	if (envelope_unpack(&s->uplink->reader, data, len, &e) < 0) {
		distrust(s, "malformed");
		return;
	}
	s->uplink->booked = NULL;
	switch ((int)e->body_case) {
	case TRIB__V1__ENVELOPE__BODY_WELCOME:
		on_welcome(s, e->welcome);
		break;
	case TRIB__V1__ENVELOPE__BODY_ACK:
		on_ack(s, e->ack);
		break;
	case TRIB__V1__ENVELOPE__BODY_PULL:
		on_pull(s, e->pull);
		break;
	case TRIB__V1__ENVELOPE__BODY_CREDIT:
		heard.credit.total = e->credit->total_bytes;
		heard.credit.received = e->credit->received_bytes;
		if (store_step(s, &heard) < 0)
			distrust(s, "credit_before_welcome");
		break;
	case TRIB__V1__ENVELOPE__BODY_BATCH:
		on_batch(s, e->batch);
		break;
	case TRIB__V1__ENVELOPE__BODY_ASK_BACK:
		if (e->ask_back->log != NULL)
			uplink_hand_back(s, e->ask_back->log->from_seq);
		break;
	case TRIB__V1__ENVELOPE__BODY_WANT_END:
		if (!uplink_on_want_end(s, e->want_end))
			distrust(s, "want_end_invalid");
		break;
	case TRIB__V1__ENVELOPE__BODY_HEARTBEAT:
		on_heartbeat(s, e->heartbeat);
		break;
	case TRIB__V1__ENVELOPE__BODY_CLONE:
		if (!own_run_on_clone(s, e->clone))
			distrust(s, "clone_unproven");
		break;
	case TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY:
		if (!next_incarnation_on_reply(s, e->enroll_reply))
			distrust(s, "incarnation_answer_invalid");
		break;
	case TRIB__V1__ENVELOPE__BODY_REFUSE:
		on_refuse(s, e->refuse);
		break;
	default:
		distrust(s, "not_for_a_store");
		break;
	}
	s->uplink->booked = NULL;
	next_incarnation_review(s);
}

/* Copy the ack being judged, if there is one that is not too large. */
static void keep_ack(const struct uplink *u, struct packed_ack *ret)
{
	ret->len = 0;
	if (u->booked != NULL && trib__v1__signed__get_packed_size(u->booked) <= ACK_BYTES)
		ret->len = trib__v1__signed__pack(u->booked, ret->bytes);
	ret->is_dirty = ret->len > 0;
}

void uplink_keep_booked(struct store *s)
{
	keep_ack(s->uplink, &s->acks.booked);
}

void uplink_keep_proof(struct store *s)
{
	keep_ack(s->uplink, &s->acks.proof);
	s->acks.is_proof_new = s->acks.proof.is_dirty;
}

struct agent_claim uplink_kept(struct store *s, const char *name, uint8_t storage[HEAD_BYTES])
{
	struct uplink *u = s->uplink;
	struct agent_claim claim = { 0 };
	uint8_t packed[ACK_BYTES];
	const Trib__V1__Signed *signed_ack;
	size_t len;

	if (!journal_get(s->journal, name, packed, sizeof(packed), &len))
		return claim;
	arena_reset(&u->reader.arena);
	if (payload_unpack_signed(&u->reader.arena, packed, len, &signed_ack) == 0 &&
	    read_booked(s, signed_ack, &claim, storage))
		u->booked = NULL; /* no message is being judged */
	return claim;
}
