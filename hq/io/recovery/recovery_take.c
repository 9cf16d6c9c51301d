/* Verifies what relays and hosts hand back, and writes it into the database. Only HQ's own
 * signature proves that the books were restored, so a relay's mere claim cannot stop other regions.
 * Called through hq_up, and by recovery_job.c. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/finance/periods.h"
#include "hq/io/recovery/recovery_private.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/cards/cards.h"

#define BYTES_AT_ONCE (2u << 20)

static struct {
	json_t *items; /* certificates and revocations; owned */
	size_t n_writing; /* the first so many are in the transaction */
} takings;

static json_t *items(void)
{
	if (takings.items == NULL)
		takings.items = xcheck(json_array());
	return takings.items;
}

static void notice(uint32_t epoch, const char *what)
{
	recovery_job.h->is_taking_back = true;
	recovery_job_notice(epoch, what);
}

static bool is_ours(const Trib__V1__Signed *m, const char *domain)
{
	return m != NULL && verify_signed(m, domain, recovery_job.h->keys.sign_pub) == 0;
}

/* ---- certificates ---- */

/* Whether the incarnation is unknown, and can be added: incarnations have no gaps, and a code names
 * one store. */
static bool is_next_incarnation(struct hqd *h, const Trib__V1__Certificate *c)
{
	const struct hq_stream *last = h->by_node[c->node];

	return !recovery_job_report_rival(c) &&
	       c->incarnation == (last != NULL ? last->incarnation : 0) + 1;
}

bool recovery_job_on_certificate(const Trib__V1__Signed *m)
{
	_Alignas(16) uint8_t memory[4096];
	const Trib__V1__Certificate *c;
	struct hqd *h = recovery_job.h;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	if (!is_ours(m, SIGN_DOMAIN_CERT) ||
	    payload_unpack_certificate(&a, m->payload.data, m->payload.len, &c) < 0)
		return false;
	if (c->has_node ? !is_next_incarnation(h, c) :
			  streams_find_relay(h, c->curve_key.data) != NULL)
		return false;
	if (json_array_size(items()) < HQ_MAX_INCARNATIONS)
		recovery_job_add_certificate(items(), m, c);
	h->recovery->news_ms = (uint64_t)hq_mono_ms();
	notice(c->hq_epoch, "certificate");
	return true;
}

/* ---- rosters, acks and messages ---- */

static void take_revoked(struct hqd *h, ProtobufCBinaryData key)
{
	const struct hq_stream *s = key.len == CURVE_KEY_BYTES ? streams_find_key(h, key.data) :
								 NULL;

	if (s == NULL || streams_is_shut_out(h, s))
		return;
	recovery_job_add_revocation(items(), s->node, s->incarnation, NULL);
	notice(0, "revocation");
}

static void take_roster(struct hqd *h, const struct hq_region *r, const Trib__V1__Signed *m,
			struct arena *a)
{
	const Trib__V1__Roster *roster;
	uint32_t epoch;

	if (!is_ours(m, SIGN_DOMAIN_ROSTER) ||
	    payload_unpack_roster(a, m->payload.data, m->payload.len, &roster) < 0 ||
	    roster->region != r->region)
		return;
	/* An epoch that we have just begun may have been begun before, from the same backup. */
	epoch = roster_epoch(roster->version);
	if (roster->version > h->roster_version ||
	    (epoch > recovery_job.first_epoch && !r->has_our_roster))
		notice(epoch, "roster");
	for (size_t i = 0; i < roster->n_revoked; i++)
		take_revoked(h, roster->revoked[i]);
}

/* What an earlier epoch has booked may be lost for good, and that is no news. */
static void take_ack(struct hq_stream *s, const Trib__V1__Signed *m, struct arena *a)
{
	const Trib__V1__BookedAck *b;

	if (m == NULL || payload_unpack_booked_ack(a, m->payload.data, m->payload.len, &b) < 0 ||
	    b->node != s->node || b->incarnation != s->incarnation ||
	    b->seq <= ingest_stream_at(recovery_job.h->ingest, s->index)->booked.seq ||
	    !is_ours(m, SIGN_DOMAIN_ACK))
		return;
	if (b->seq > s->once_booked_seq)
		s->once_booked_seq = b->seq;
	if (b->quarantined == 0)
		recovery_job.h->recovery->incarnations[s->index].accepted_seq = b->seq;
	if (b->hq_epoch >= recovery_job.epoch && b->seq > s->up.durable.seq)
		notice(b->hq_epoch, "ack");
}

/* The hash chain begins at the incarnation's certificate, so a head that HQ has signed cannot
 * belong to another log. */
static bool continues_log(const struct hq_stream *s, const Trib__V1__Batch *b, struct arena *a)
{
	const Trib__V1__SignedHead *signed_head;
	struct position at = s->down_end;

	for (size_t i = 0; i < b->n_items; i++)
		chain_next(at.head, b->items[i].data, b->items[i].len, at.head);
	return is_ours(b->head, SIGN_DOMAIN_HEAD) &&
	       payload_unpack_head(a, b->head->payload.data, b->head->payload.len, &signed_head) ==
		       0 &&
	       head_equal(at.head, signed_head->head.data);
}

static struct recovery_offer offer_of(const Trib__V1__Batch *b)
{
	return b != NULL ? (struct recovery_offer){ b->items, b->n_items } :
			   (struct recovery_offer){ 0 };
}

static void take_batch(struct hq_stream *s, const Trib__V1__Batch *b, bool is_of_host,
		       struct arena *a)
{
	uint8_t *bytes;

	if (b->first_seq != s->down_end.seq + 1)
		return;
	if (!continues_log(s, b, a)) {
		log_event(LOG_LEVEL_ERROR, "handed_back_refused", "store=%s incarnation=%u",
			  s->code, s->incarnation);
		return;
	}
	if (!recovery_on_offer(recovery_job.h->recovery, s->index, offer_of(s->back), offer_of(b),
			       is_of_host, (uint64_t)hq_mono_ms()))
		return;
	trib__v1__batch__free_unpacked(s->back, NULL);
	bytes = xmalloc(trib__v1__batch__get_packed_size(b));
	s->back = xcheck(trib__v1__batch__unpack(NULL, trib__v1__batch__pack(b, bytes), bytes));
	free(bytes);
	notice(0, "message");
}

/* In a chain of one region, the abandoned messages may have all notes of a decision, so a user must
 * learn of them (MD10). HQ does not know where the branch begins. */
void recovery_job_on_abandoned(const struct hq_stream *s, uint64_t last_seq)
{
	char messages[RELAYS_RANGE_BYTES];

	snprintf(messages, sizeof(messages), "?-%" PRIu64, last_seq);
	recovery_job_report_lost(s, "-", messages);
}

static void report_abandoned(const struct hq_stream *s, const Trib__V1__Back *m, struct arena *a)
{
	const Trib__V1__Signed *proof = m->batch->head;
	const Trib__V1__SignedHead *head;

	if (!is_ours(proof, SIGN_DOMAIN_HEAD) ||
	    payload_unpack_head(a, proof->payload.data, proof->payload.len, &head) < 0 ||
	    head->stream->node != s->node || head->stream->incarnation != s->incarnation ||
	    head->seq <= s->down_end.seq)
		return;
	recovery_job_on_abandoned(s, m->ends->down_seq);
}

void recovery_job_on_back(struct hq_region *r, struct hq_stream *s, const Trib__V1__Back *m,
			  struct arena *a)
{
	if (s == NULL) {
		take_roster(recovery_job.h, r, m->roster, a);
		return;
	}
	take_ack(s, m->ends->booked, a);
	if (m->batch == NULL)
		return;
	if (recovery_is_branch_abandoned(streams_is_served_by(s, r), &s->down_end,
					 m->batch->first_seq, m->batch->prev_head.data))
		report_abandoned(s, m, a);
	else
		take_batch(s, m->batch, m->is_of_host && !r->is_replaced, a);
}

/* ---- the transaction ---- */

static bool may_append(const struct hqd *h, const struct hq_stream *s)
{
	return s->back != NULL && s->back->first_seq == s->down_end.seq + 1 &&
	       recovery_may_append(h->recovery, s->index, relays_is_answer_due(s),
				   relays_count_awaited(h), (uint64_t)hq_mono_ms());
}

bool recovery_job_has_takings(void)
{
	struct hqd *h = recovery_job.h;
	bool has_any = json_array_size(takings.items) > 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		struct hq_stream *s = h->streams[i];

		if (s->back != NULL && s->back->first_seq <= s->down_end.seq) {
			trib__v1__batch__free_unpacked(s->back, NULL);
			s->back = NULL;
		}
		has_any |= may_append(h, s);
	}
	return has_any;
}

/* Returns the batch's bytes. Its first grant counts as due at once: if we fail, entries wait for it
 * all the same. */
static size_t add_batch(struct down_op *op, struct hq_stream *s, json_t *all, json_t *cards,
			json_t *periods)
{
	struct recovery_incarnation *l = &recovery_job.h->recovery->incarnations[s->index];
	size_t bytes = 0;

	for (size_t i = 0; i < s->back->n_items; i++) {
		ProtobufCBinaryData item = s->back->items[i];
		Trib__V1__DownMessage *m =
			xcheck(trib__v1__down_message__unpack(NULL, item.len, item.data));

		down_op_add_again(op, s, m, item);
		if (period_notes_read(recovery_job.h, m, periods))
			recovery_job.must_reload = true;
		else
			cards_read_note(recovery_job.h, m, cards);
		recovery_job.must_reload |= recovery_job_add_message(all, m);
		if (l->redo_seq == 0 &&
		    (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT ||
		     m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT))
			l->redo_seq = m->seq;
		trib__v1__down_message__free_unpacked(m, NULL);
		bytes += item.len;
	}
	return bytes;
}

static int fill(struct down_op *op)
{
	struct book_statement take = { .sql = "SELECT trib.take_back($1::jsonb)",
				       .n_params = 1,
				       .want_rows = 1 };
	struct hqd *h = recovery_job.h;
	json_t *all = json_copy(items()), *cards = json_array(), *periods = json_array();
	size_t bytes = 0;
	char *text;

	takings.n_writing = json_array_size(all);
	recovery_job.must_reload = takings.n_writing > 0;
	for (uint32_t i = 0; i < h->n_streams && bytes < BYTES_AT_ONCE; i++) {
		struct hq_stream *s = h->streams[i];

		if (may_append(h, s))
			bytes += add_batch(op, s, all, cards, periods);
	}
	take.values[0] = text = xcheck(json_dumps(all, JSON_COMPACT));
	down_op_statement(op, &take);
	cards_state_redo(cards, op);
	period_notes_state(periods, op);
	if (recovery_job.must_reload)
		down_op_numbers(op, ROSTER_RAISE_VERSION, 0, NULL);
	free(text);
	json_decref(all);
	return 0;
}

static void on_taken(void)
{
	while (takings.n_writing > 0)
		(void)json_array_remove(takings.items, --takings.n_writing);
}

const struct recovery_job_task recovery_job_take = { .fill = fill, .committed = on_taken };
