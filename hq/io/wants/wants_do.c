/* Runs what the core of wants decides: messages, verdicts, alarms. Called by wants.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/cards.h"
#include "common/core/history_name.h"
#include "common/io/config/config.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "hq/core/refill.h"
#include "hq/io/clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/down/down.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/wants/hq_wants_private.h"

#define VERDICT_BYTES (2 * HISTORY_PAGE_MAX_BYTES) /* a page of the index has its days too */
#define CLOCKS_APART_MS (INT64_C(5) * 60 * 1000) /* further off, a store does not sell */

void hq_wants_send_verdict(struct hq_stream *s, Trib__V1__Verdict *v)
{
	static _Alignas(16) uint8_t memory[2 * VERDICT_BYTES];
	static uint8_t payload[VERDICT_BYTES];
	struct hq_region *r = streams_find_region(hq_wants.h, s->region);
	Trib__V1__WantEnd end = TRIB__V1__WANT_END__INIT;
	Trib__V1__Envelope e;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	if (r == NULL || !r->is_up)
		return;
	v->chain = (ProtobufCBinaryData){ sizeof(hq_wants.h->chain), hq_wants.h->chain };
	v->node = s->node;
	v->incarnation = s->incarnation;
	if (trib__v1__verdict__get_packed_size(v) > sizeof(payload) ||
	    sign_payload(&a, SIGN_DOMAIN_VERDICT, payload, trib__v1__verdict__pack(v, payload),
			 hq_wants.h->keys.sign_secret, &end.verdict) < 0) {
		log_event(LOG_LEVEL_ERROR, "verdict_too_large", "store=%s want=%llu", s->code,
			  (unsigned long long)v->want);
		return;
	}
	envelope_init(&e);
	end.node = s->node;
	end.incarnation = s->incarnation;
	end.want = v->want;
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT_END;
	e.want_end = &end;
	/* If the verdict is lost, the store answers its till when the want's time ends. */
	(void)!relays_send(r, &e);
}

/* Build facts that say only which store has the receipt. */
static void held_facts(const struct wants_effect *e, Trib__V1__AccountFacts *facts,
		       Trib__V1__HolderFact *holder, Trib__V1__HolderFact **list)
{
	static uint8_t nobody[ACCOUNT_ID_BYTES];

	trib__v1__account_facts__init(facts);
	account_facts_holder(hq_wants.h, hq_wants.h->streams[e->holder]->node, holder);
	facts->account = (ProtobufCBinaryData){ sizeof(nobody), nobody };
	facts->home_store = (char *)(uintptr_t)e->asked->receipt.store;
	facts->as_of_ms = hq_wall_ms();
	*list = holder;
	facts->n_holders = 1;
	facts->holders = list;
}

static void mark_holders(const struct hq_stream *s, Trib__V1__HolderFact *const *list, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (list[i]->has_offline_since_ms || strcmp(list[i]->store, s->code) != 0)
			continue;
		list[i]->has_offline_since_ms = 1;
		list[i]->offline_since_ms = s->last_seen_ms;
	}
}

/* Mark the stores that have not answered a recall as offline, even if their relay has not noticed
 * that yet. */
static void mark_offline(const struct wants_effect *e, const Trib__V1__AccountFacts *facts)
{
	for (size_t i = 0; i < e->n_offline; i++) {
		const struct hq_stream *s = hq_wants.h->streams[e->offline[i]];

		mark_holders(s, facts->holders, facts->n_holders);
		for (size_t k = 0; k < facts->n_items; k++)
			mark_holders(s, facts->items[k]->holders, facts->items[k]->n_holders);
	}
}

static void do_verdict(const struct wants_effect *e, const struct account_view *view)
{
	static struct account_facts facts;
	struct hq_stream *s = hq_wants.h->streams[e->stream];
	Trib__V1__Verdict v = TRIB__V1__VERDICT__INIT;
	Trib__V1__AccountFacts held;
	Trib__V1__HolderFact holder, *list;

	v.want = e->asked->id;
	v.code = (Trib__V1__VerdictCode)e->verdict;
	v.has_waited_ms = 1;
	v.waited_ms = e->waited_ms;
	v.has_pin = v.has_pin_failures = v.has_pin_lock_ms = e->pin.found != PIN_UNCHECKED;
	v.pin = (Trib__V1__PinCheck)e->pin.found;
	v.pin_failures = e->pin.failures;
	v.pin_lock_ms = e->pin.lock_ms;
	v.has_card_outcome = e->is_transferred ||
			     (view != NULL && pg_bool(view->rows, view->first, VIEW_IS_LOT_GIVEN));
	v.card_outcome = CARD_WAS_TRANSFERRED;
	if (e->verdict == WANTS_LIMIT)
		v.contact = (char *)(uintptr_t)config_string(hq_wants.h->config, "hq", "contact");
	if (e->verdict == WANTS_HELD && e->asked->is_receipt) {
		held_facts(e, &held, &holder, &list);
		v.facts = &held;
	} else if (view != NULL) {
		account_view_facts(view, s, NULL, 0, &facts);
		v.facts = &facts.m;
		tier_review_on_facts_sent(s, v.facts);
	}
	if (v.facts != NULL)
		mark_offline(e, v.facts);
	hq_wants_send_verdict(s, &v);
	counters_add_want(&hq_wants.h->counters, e->verdict, e->waited_ms);
}

/* The effects say what leaves the pool, so their signs are turned. */
void hq_wants_set_slices(const struct holdings_move *moves, size_t n, struct arena *a,
			 Trib__V1__Grant *ret)
{
	struct draft d;

	if (draft_init(&d, a, n) < 0 || holdings_effects(&d, moves, n) < 0)
		abort(); /* HOLDINGS_MAX_MOVES always fit */
	for (size_t i = 0; i < d.n; i++) {
		d.effects[i]->principal = -d.effects[i]->principal;
		d.effects[i]->bonus = -d.effects[i]->bonus;
	}
	ret->n_slices = d.n;
	ret->slices = d.effects;
}

static void do_grant(const struct wants_effect *e, const struct account_view *view)
{
	static _Alignas(16) uint8_t memory[GRANT_ARENA_BYTES];
	static struct account_facts facts;
	struct hq_stream *to = hq_wants.h->streams[e->stream];
	struct wants_write w = { .kind = e->kind,
				 .want = e->want,
				 .stream = to,
				 .is_for_sale = usual_is_grant_for_sale(e->asked),
				 .asked_ms = hq_mono_ms() - e->waited_ms };
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Grant g = TRIB__V1__GRANT__INIT;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	hq_wants_set_slices(e->moves, e->n_moves, &a, &g);
	account_view_facts(view, to, e->moves, e->n_moves, &facts);
	memcpy(w.account, e->asked->account, ACCOUNT_ID_BYTES);
	memcpy(w.queued_order, e->asked->queued_order, sizeof(w.queued_order));
	w.code_made_s = e->asked->code.made_s;
	g.want = e->asked->id;
	g.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, w.account };
	g.facts = &facts.m;
	tier_review_on_facts_sent(to, g.facts);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	m.grant = &g;
	hq_wants_write(&w, &m);
}

/* Until when an older store answers a recall: it compares this with its own clock, so we add what
 * that clock may be off. An answer that comes too late only moves value into the pool. */
static int64_t until_ms(const struct wants_effect *e)
{
	return hq_wall_ms() + e->ttl_ms + CLOCKS_APART_MS;
}

static void do_recall(const struct wants_effect *e)
{
	struct wants_write w = { .kind = e->kind,
				 .want = e->want,
				 .stream = hq_wants.h->streams[e->stream] };
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__Recall r = TRIB__V1__RECALL__INIT;

	memcpy(w.account, e->asked->account, ACCOUNT_ID_BYTES);
	r.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, w.account };
	r.unit = (Trib__V1__Unit)e->asked->unit;
	r.amount = e->amount;
	r.has_lot = e->asked->lot != 0;
	r.lot = e->asked->lot;
	r.until_ms = until_ms(e);
	r.has_ttl_ms = r.has_asked_ms = 1;
	r.ttl_ms = e->ttl_ms;
	r.asked_ms = hq_steady_ms();
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECALL;
	m.recall = &r;
	hq_wants_write(&w, &m);
}

static void do_recall_receipt(const struct wants_effect *e)
{
	const struct wants_receipt *of = &e->asked->receipt;
	struct wants_write w = { .kind = e->kind,
				 .want = e->want,
				 .stream = hq_wants.h->streams[e->stream] };
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__ReceiptRecall r = TRIB__V1__RECEIPT_RECALL__INIT;
	Trib__V1__ReceiptName name = TRIB__V1__RECEIPT_NAME__INIT;

	name.store = (char *)(uintptr_t)of->store;
	name.has_incarnation = name.has_seq = of->seq != 0;
	name.incarnation = of->incarnation;
	name.seq = of->seq;
	name.order_no = of->order_no[0] != '\0' ? (char *)(uintptr_t)of->order_no : NULL;
	r.receipt = &name;
	r.until_ms = until_ms(e);
	r.has_ttl_ms = r.has_asked_ms = 1;
	r.ttl_ms = e->ttl_ms;
	r.asked_ms = hq_steady_ms();
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL;
	m.receipt_recall = &r;
	hq_wants_write(&w, &m);
}

static void note_refusal(const struct wants_effect *e, const struct hq_stream *s,
			 const char *evidence)
{
	char store[16], amount[24];

	snprintf(store, sizeof(store), "%d", s->node);
	snprintf(amount, sizeof(amount), "%lld", (long long)e->amount);
	db_query(hq_wants.h->db, "SELECT trib.note_away_refused($1, $2, $3, $4)", 4,
		 (const char *const[]){ wants_quota_name(e->quota), store, amount, evidence },
		 exception_on_written, NULL);
}

static void do_alarm(const struct wants_effect *e)
{
	const struct hq_stream *s = hq_wants.h->streams[e->stream];
	const char *name = wants_alarm_name(e->alarm);
	char evidence[64];

	log_event(LOG_LEVEL_CRITICAL, name, "store=%s incarnation=%u region=%d", s->code,
		  s->incarnation, s->region);
	snprintf(evidence, sizeof(evidence), "{\"incarnation\":%u,\"region\":%d}", s->incarnation,
		 s->region);
	if (e->alarm == WANTS_ALARM_LIMIT)
		note_refusal(e, s, evidence);
	else
		exception_open(hq_wants.h, name, s->node, evidence);
}

void hq_wants_do(const struct wants_effect *e, const struct account_view *view)
{
	if (e->kind == WANTS_DO_RECALL || e->kind == WANTS_DO_GRANT)
		hq_wants.moving_ms = hq_mono_ms();
	switch (e->kind) {
	case WANTS_DO_READ:
		hq_wants_read(e);
		break;
	case WANTS_DO_CHECK_PIN:
		hq_wants_check_pin(e, view);
		break;
	case WANTS_DO_LOCATE:
		hq_wants_locate(e);
		break;
	case WANTS_DO_GRANT:
		do_grant(e, view);
		break;
	case WANTS_DO_RECALL:
		do_recall(e);
		break;
	case WANTS_DO_GRANT_RECEIPT:
		hq_wants_grant_receipt(e);
		break;
	case WANTS_DO_RECALL_RECEIPT:
		do_recall_receipt(e);
		break;
	case WANTS_DO_VERDICT:
		do_verdict(e, view);
		break;
	case WANTS_DO_ALARM:
		do_alarm(e);
		break;
	}
}
