/* Asks relays for what a restore may have lost: first for the roster, then for each unverified down
 * log. HQ repeats a question until everything is verified, so relays keep no state for it. Called
 * by relays.c and hq/io/recovery. */
#include <inttypes.h>
#include <stdio.h>

#include "common/io/log.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"

#define AGAIN_MS 1000 /* after an answer that left something unverified */
#define UNANSWERED_MS 10000

void relays_await(struct hqd *h)
{
	/* A relay without an endpoint has never linked, unless a restore has lost that. */
	for (struct hq_region *r = h->relays; r != NULL; r = r->next)
		r->is_awaited = !streams_may_decide(h) && (r->listen_endpoint[0] != '\0' ||
							   (recovery_is_restored(h->recovery) &&
							    r->is_enrolled && !r->is_replaced));
	for (uint32_t i = 0; i < h->n_streams; i++) {
		struct hq_region *r = streams_find_region(h, h->streams[i]->region);

		if (r != NULL && h->recovery->incarnations[i].is_unreported)
			r->is_awaited = true;
	}
}

unsigned relays_count_awaited(const struct hqd *h)
{
	unsigned n = 0;

	for (const struct hq_region *r = h->relays; r != NULL; r = r->next)
		n += r->is_awaited;
	return n;
}

/* ---- what relays say ---- */

static void on_reported(struct hq_region *r)
{
	if (r->is_awaited)
		relays.h->recovery->news_ms = (uint64_t)hq_mono_ms();
	if (r->is_awaited && streams_may_decide(relays.h))
		log_event(LOG_LEVEL_INFO, "relay_reported", "region=%d", r->region);
	r->is_awaited = false;
	r->report_state = HQ_REPORTED;
}

void relays_ask_greeted(struct hq_region *r, const Trib__V1__HelloPayload *p)
{
	const struct hqd *h = relays.h;

	r->hands_back = p->hands_back;
	r->n_unpresented = p->incarnations;
	r->report_state = HQ_PRESENTING;
	if (!p->hands_back || (!r->is_awaited && h->recovery->state == RECOVERY_VERIFIED &&
			       p->roster_version <= h->roster_version))
		on_reported(r);
	h->up->on_relay_report();
}

void relays_ask_presented(struct hq_stream *s, struct hq_region *r, const Trib__V1__Present *m)
{
	const struct recovery_report reported = {
		.is_home = streams_is_served_by(s, r),
		.is_complete = !r->hands_back, /* an older relay can report no more */
		.down_seq = m->down->seq,
		.spooled_seq = r->hands_back ? 0 : m->spooled->seq
	};

	*relays_asking(s, r) = (struct hq_asking){ .down_seq = m->down->seq };
	if (r->hands_back && m->down->seq <= s->down_end.seq)
		return;
	/* An older relay cannot prove that the books were restored. They stay unverified until that
	 * relay is upgraded, or an operator overrides. */
	r->is_awaited |= !r->hands_back && m->down->seq > s->down_end.seq &&
			 !streams_may_decide(relays.h);
	recovery_on_report(relays.h->recovery, s->index, &reported, (uint64_t)hq_mono_ms());
	recovery_hold_stream(relays.h->recovery, s->index);
}

static void on_ends(struct hq_stream *s, struct hq_region *r, struct hq_asking *x,
		    const Trib__V1__Back *back)
{
	const Trib__V1__Ends *m = back->ends;
	const Trib__V1__Batch *b = back->batch;
	struct hqd *h = relays.h;
	bool is_home = streams_is_served_by(s, r);
	bool is_abandoned = b != NULL &&
			    recovery_is_branch_abandoned(is_home, &s->down_end, b->first_seq,
							 b->prev_head.data);
	uint64_t down_seq = is_abandoned ? s->down_end.seq : m->down_seq;
	const struct recovery_report reported = { .is_home = is_home,
						  .is_complete = m->is_complete,
						  .down_seq = down_seq,
						  .spooled_seq = m->spooled_seq,
						  .host_seq = m->host_seq,
						  .pruned_seq = m->pruned_seq,
						  .is_of_host = back->is_of_host };

	x->down_seq = down_seq;
	x->pruned_seq = m->pruned_seq;
	if (b != NULL || !back->is_of_host) /* else the host's own batch follows */
		x->answered_seq = b != NULL ? b->first_seq : x->from_seq;
	/* While a batch waits (MD14), the same question would only bring it again. */
	x->again_ms = hq_mono_ms() + (b != NULL && s->back != NULL ? UNANSWERED_MS : AGAIN_MS);
	if (x->epoch != h->hq_epoch)
		return; /* the relay has not followed our Resume then */
	x->is_answered = true;
	recovery_on_report(h->recovery, s->index, &reported, (uint64_t)hq_mono_ms());
	if (reported.is_home && m->applied_seq > s->down_applied &&
	    m->applied_seq <= s->down_end.seq) {
		s->down_applied = m->applied_seq;
		s->is_status_dirty = true;
	}
}

void relays_on_back(struct hqd *h, struct hq_region *r, const Trib__V1__Back *m)
{
	const Trib__V1__Stream *of = m->ends != NULL ? m->ends->stream : NULL;
	struct hq_stream *s = of != NULL ? streams_find(h, of->node, of->incarnation) : NULL;
	struct hq_asking *x = s != NULL ? relays_asking(s, r) : NULL;

	if (x != NULL && x->from_seq != 0)
		on_ends(s, r, x, m);
	else if (of == NULL && r->report_state == HQ_ASKED)
		on_reported(r);
	else
		return; /* we have not asked */
	h->up->handed_back(r, s, m, &relays.reader.arena);
	h->up->on_relay_report();
}

void relays_on_unknown_relay(struct hqd *h, const struct link_peer *peer,
			     const Trib__V1__Envelope *e)
{
	if (e != NULL && e->body_case == TRIB__V1__ENVELOPE__BODY_HELLO) {
		(void)h->up->certificate_shown(e->hello->certificate);
		envelope_pack_refuse(&relays.out, "hello_first", NULL);
		(void)!link_server_send_to(h->relay_server, &peer->route, relays.out.data,
					   relays.out.len);
	}
	/* Each attempt costs the unauthenticated client a handshake, which is more work than our
	 * check of a signature. */
	link_server_forget(h->relay_server, peer->user_id);
}

static void format_range(bool is_missing, uint64_t after_seq, uint64_t last_seq,
			 char ret[RELAYS_RANGE_BYTES])
{
	if (is_missing)
		snprintf(ret, RELAYS_RANGE_BYTES, "%" PRIu64 "-%" PRIu64, after_seq + 1, last_seq);
	else
		snprintf(ret, RELAYS_RANGE_BYTES, "-");
}

bool relays_find_missing(const struct hqd *h, const struct hq_stream *s,
			 char ret_entries[RELAYS_RANGE_BYTES],
			 char ret_messages[RELAYS_RANGE_BYTES])
{
	bool lacks_entries = s->once_booked_seq > s->up.durable.seq &&
			     h->recovery->incarnations[s->index].spooled_seq <= s->up.durable.seq;
	bool lacks_messages = s->asking.pruned_seq > s->down_end.seq;

	if (!lacks_entries && !lacks_messages)
		return false;
	format_range(lacks_entries, s->up.durable.seq, s->once_booked_seq, ret_entries);
	/* The relay's later messages are of no use without the pruned ones. */
	format_range(lacks_messages, s->down_end.seq, s->asking.down_seq, ret_messages);
	return true;
}

static bool is_answer_due(const struct hq_stream *s, const struct hq_region *r,
			  const struct hq_asking *x)
{
	return x->down_seq > s->down_end.seq && x->answered_seq != s->down_end.seq + 1 &&
	       r != NULL &&
	       (r->is_up ||
		(!r->is_replaced && relays.h->recovery->override == RECOVERY_OVERRIDE_NONE));
}

bool relays_is_answer_due(const struct hq_stream *s)
{
	bool is_due = is_answer_due(s, streams_find_region(relays.h, s->region), &s->asking);

	for (const struct hq_former_relay *g = s->former_relays; g != NULL; g = g->next)
		is_due |= is_answer_due(s, g->relay, &g->asking);
	return is_due;
}

/* ---- questions ---- */

/* s is NULL for the roster. False: the link does not take it. */
static bool send_question(struct hq_region *r, const struct hq_stream *s)
{
	Trib__V1__AskBack m = TRIB__V1__ASK_BACK__INIT;
	Trib__V1__Stream stream = TRIB__V1__STREAM__INIT;
	Trib__V1__Pull log = TRIB__V1__PULL__INIT;
	Trib__V1__Envelope e;

	if (s != NULL) {
		stream.direction = TRIB__V1__DIRECTION__DOWN;
		stream.node = s->node;
		stream.incarnation = s->incarnation;
		log.stream = &stream;
		log.from_seq = s->down_end.seq + 1;
		m.log = &log;
	}
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ASK_BACK;
	e.ask_back = &m;
	return relays_send(r, &e) == 0;
}

/* Returns whether we lack something of this relay: messages, or its first answer. */
static bool ask_for_log(struct hq_stream *s, struct hq_region *r, struct hq_asking *x)
{
	const struct hqd *h = relays.h;
	bool is_unreported = h->recovery->incarnations[s->index].is_unreported, is_lacking;

	if (r == NULL || !r->is_up || !r->hands_back)
		return false;
	if (x->epoch != h->hq_epoch)
		*x = (struct hq_asking){ .epoch = h->hq_epoch, .down_seq = x->down_seq };
	is_lacking = x->down_seq > s->down_end.seq ||
		     (!x->is_answered && h->recovery->state != RECOVERY_VERIFIED);
	/* HQ still asks while the log is unreported, because the host may be found, or be revoked. */
	is_lacking &= !recovery_is_log_given_up(h->recovery, s->index, x->pruned_seq);
	if ((is_lacking || is_unreported) &&
	    (x->from_seq != s->down_end.seq + 1 || hq_mono_ms() >= x->again_ms) &&
	    send_question(r, s)) {
		x->from_seq = s->down_end.seq + 1;
		x->again_ms = hq_mono_ms() + UNANSWERED_MS;
	}
	return is_lacking;
}

static void ask_for_stream(struct hqd *h, struct hq_stream *s)
{
	bool is_lacking = s->is_presented &&
			  ask_for_log(s, streams_find_region(h, s->region), &s->asking);

	for (struct hq_former_relay *g = s->former_relays; g != NULL; g = g->next)
		is_lacking |= relays_former_is_linked(g) && ask_for_log(s, g->relay, &g->asking);
	h->recovery->incarnations[s->index].is_lacking = is_lacking;
	relays_former_compare(s);
	if (s->is_presented && s->is_restored && s->presented_seq <= s->down_end.seq) {
		relays_open_stream(h, s, s->presented_seq);
		relays_send_down(s);
	}
}

static void ask_for_roster(struct hq_region *r)
{
	bool is_due = r->report_state == HQ_ASKED ?
			      hq_mono_ms() >= r->ask_again_ms :
			      r->report_state == HQ_PRESENTING && r->n_unpresented == 0;

	if (is_due && send_question(r, NULL)) {
		r->report_state = HQ_ASKED;
		r->ask_again_ms = hq_mono_ms() + UNANSWERED_MS;
	}
	if (r->report_state != HQ_KNOWS_MORE)
		return;
	relays_refuse(r, NULL, "hello_first", "we know its stores now");
	r->is_up = false;
}

unsigned relays_ask(struct hqd *h)
{
	h->is_taking_back = false;
	relays_flush();
	for (struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->is_up)
			ask_for_roster(r);
	}
	for (uint32_t i = 0; i < h->n_streams; i++)
		ask_for_stream(h, h->streams[i]);
	return relays_count_awaited(h);
}
