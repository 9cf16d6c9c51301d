/* Turns wants and booked entries into events, and passes them to the core. Called through hq_up. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sign.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/down/down.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants_private.h"

#define STALE_MS (INT64_C(5) * 60 * 1000)
#define ABOUT_MS 300
#define ALARM_EVERY_MS 10000

struct hq_wants hq_wants;

static void set_timer(void)
{
	uint64_t at = wants_deadline_ms(hq_wants.table);
	int64_t left_ms = at == UINT64_MAX ? 0 : (int64_t)at - hq_mono_ms();

	ev_timer_stop(hq_wants.h->loop, &hq_wants.due);
	if (at == UINT64_MAX)
		return;
	ev_timer_set(&hq_wants.due, left_ms > 0 ? (double)left_ms / 1000 : 0., 0.);
	ev_timer_start(hq_wants.h->loop, &hq_wants.due);
}

void hq_wants_step(struct wants_event *ev, const struct account_view *view)
{
	struct wants_effects fx;

	if (hq_wants.table == NULL) /* after hq_wants_destroy() */
		return;
	ev->now_ms = (uint64_t)hq_mono_ms();
	wants_step(hq_wants.table, ev, &fx);
	for (size_t i = 0; i < fx.n; i++) /* none of them calls us again before it returns */
		hq_wants_do(&fx.list[i], view);
	set_timer();
}

void hq_wants_failed(uint32_t want)
{
	struct wants_event ev = { .kind = WANTS_FAILED, .want = want };

	hq_wants_step(&ev, NULL);
}

static void on_due(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	struct wants_event ev = { .kind = WANTS_TICK };

	(void)loop;
	(void)w;
	(void)revents;
	hq_wants_step(&ev, NULL);
}

/* ---- wants come in ---- */

static void copy_receipt(const Trib__V1__ReceiptName *from, struct wants_receipt *to)
{
	const struct hq_stream *s =
		from->has_node ? streams_find(hq_wants.h, from->node, from->incarnation) : NULL;

	/* payload_unpack_want() has bounded the texts */
	snprintf(to->store, sizeof(to->store), "%s", s != NULL ? s->code : from->store);
	snprintf(to->order_no, sizeof(to->order_no), "%s",
		 from->order_no != NULL ? from->order_no : "");
	to->incarnation = from->incarnation;
	to->seq = from->seq;
}

static bool (*are_renewals_approved)(void);

void hq_wants_allow_renewals_if(bool (*is_approved)(void))
{
	are_renewals_approved = is_approved;
}

static bool may_renew(const char *store)
{
	const char *configured = config_string(hq_wants.h->config, "hq", "renewal_store");

	if (configured != NULL && strcmp(store, configured) == 0)
		return true;
	return strcmp(store, "ONLINE") == 0 && are_renewals_approved != NULL &&
	       are_renewals_approved();
}

static void ask(const struct hq_stream *s, const Trib__V1__Want *w)
{
	struct wants_event ev = { .kind = WANTS_ASKED };
	struct wants_asked *a = &ev.asked;

	*a = (struct wants_asked){ .stream = s->index,
				   .store = s->node,
				   .id = w->id,
				   .ttl_ms = w->ttl_ms,
				   .n_uncovered = ingest_n_transits(hq_wants.h->ingest, s->index),
				   .is_receipt = w->receipt != NULL,
				   .unit = (int32_t)w->unit,
				   .shortfall = w->shortfall,
				   .lot = w->lot,
				   .is_part = w->is_part,
				   .after_seq = w->after_seq,
				   .today = account_view_day(hq_wants.h, w->today),
				   .takes_less = w->takes_less,
				   .is_pin_open = w->is_pin_open,
				   .queued_amount = w->queued_amount,
				   .queued_ms = w->queued_ms,
				   .is_queued_by_account = w->is_queued_by_account,
				   .is_queued_with_pin = w->pin.len == WANTS_PIN_BYTES,
				   .is_renewal = w->lot == 0 && may_renew(s->code),
				   .is_own_lot = w->lot > 0 && !w->is_part &&
						 holder_node(lot_holder(w->lot)) == s->node,
				   .has_pin = w->pin.len == WANTS_PIN_BYTES };
	if (recovery_may_lack_grants(hq_wants.h->recovery))
		a->doubt_until_ms = hq_wall_ms() - (hq_mono_ms() - hq_wants.h->started_ms);
	if (w->item != NULL)
		snprintf(a->item, sizeof(a->item), "%s", w->item);
	if (w->queued_order != NULL)
		snprintf(a->queued_order, sizeof(a->queued_order), "%s", w->queued_order);
	if (w->card.len == ACCOUNT_ID_BYTES)
		memcpy(a->card, w->card.data, ACCOUNT_ID_BYTES);
	if (a->has_pin)
		memcpy(a->pin, w->pin.data, WANTS_PIN_BYTES);
	a->has_pin |= w->queued_order != NULL;
	if ((w->has_code || w->is_authorized) && w->receipt == NULL) {
		a->has_pin = a->is_code = true;
		a->code = hq_wants_open_code(s, w);
	}
	if (w->receipt != NULL)
		copy_receipt(w->receipt, &a->receipt);
	else
		memcpy(a->account, w->account.data, ACCOUNT_ID_BYTES);
	hq_wants_step(&ev, NULL);
}

/* A want must be signed by its store. This one is not, so the relay forged it or let it pass:
 * refuse it, and raise an alarm at most every ALARM_EVERY_MS. */
static void refuse_forged(struct hq_region *r, const struct hq_stream *s)
{
	int64_t now = hq_mono_ms();
	char evidence[64];

	relays_refuse(r, s, "signature", "want");
	if (hq_wants.alarmed_ms != 0 && now - hq_wants.alarmed_ms < ALARM_EVERY_MS)
		return;
	hq_wants.alarmed_ms = now;
	log_event(LOG_LEVEL_CRITICAL, "bad_signature", "store=%s region=%d of=want", s->code,
		  s->region);
	snprintf(evidence, sizeof(evidence), "{\"of\":\"want\",\"region\":%d}", s->region);
	exception_open(hq_wants.h, "bad_signature", s->node, evidence);
}

/* Whether the want is an old one that a relay has kept. The want has the time of HQ's steady clock,
 * which the store has learned from HQ. A store that has not learned it yet names only its own clock,
 * so we compare that with what the same clock shows now. */
static bool is_stale(const struct hq_stream *s, const Trib__V1__Want *w)
{
	int64_t age_ms = w->has_steady_ms ? (int64_t)(hq_steady_ms() - w->steady_ms) :
					    streams_clock_ms(s) - w->clock_ms;

	return llabs(age_ms) > STALE_MS;
}

void hq_wants_on_message(struct hq_region *r, const Trib__V1__Signed *m, struct arena *a)
{
	struct hqd *h = hq_wants.h;
	const Trib__V1__Want *w;
	struct hq_stream *s;

	if (payload_unpack_want(a, m->payload.data, m->payload.len, &w) < 0) {
		relays_refuse(r, NULL, "malformed", "want");
		return;
	}
	s = streams_find(h, w->node, w->incarnation);
	if (s == NULL || !streams_is_served_by(s, r) || !s->is_active) {
		relays_refuse(r, NULL, "not_listed", "want");
		return;
	}
	if (verify_signed(m, SIGN_DOMAIN_WANT, s->sign_key) < 0 ||
	    memcmp(w->chain.data, h->chain, sizeof(h->chain)) != 0) {
		refuse_forged(r, s);
		return;
	}
	if (is_stale(s, w)) {
		relays_refuse(r, s, "stale", "the store made this want more than 5 minutes ago");
		return;
	}
	streams_heard(s, 0);
	if (!streams_is_log_open(h, s))
		return; /* as if we were away: even our facts may be old */
	if (w->has_member_ask) {
		hq_wants_send_members(s, w);
		return;
	}
	if (w->has_payment_ask) {
		h->up->payment_asked(h, s, w);
		return;
	}
	if (w->card_ask != NULL) {
		h->up->card_asked(h, s, w);
		return;
	}
	if (w->history != NULL) {
		hq_wants_send_history(s, w);
		return;
	}
	if (w->receipt != NULL || w->shortfall != 0)
		hq_wants.moving_ms = hq_mono_ms();
	ask(s, w);
}

/* ---- entries are booked ---- */

/* True if the entry answers a recall of value or of a receipt; *ret then has the answer. */
static bool recall_answer_of(const Trib__V1__Entry *e, struct wants_recall_answer *ret)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED) {
		ret->recall_seq = e->slices_returned->recall_seq;
		ret->outcome = WANTS_RECALL_GIVEN;
		return e->slices_returned->has_recall_seq && !e->slices_returned->is_refused;
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER) {
		ret->recall_seq = e->receipt_handed_over->recall_seq;
		ret->outcome = WANTS_RECALL_GIVEN;
		ret->incarnation = e->receipt_handed_over->of_incarnation;
		ret->seq = e->receipt_handed_over->of_seq;
		return true;
	}
	if (e->body_case != TRIB__V1__ENTRY__BODY_RECALL_REFUSED)
		return false;
	ret->recall_seq = e->recall_refused->recall_seq;
	ret->incarnation = e->recall_refused->of_incarnation;
	ret->seq = e->recall_refused->of_seq;
	ret->outcome = e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_UNKNOWN ?
			       WANTS_RECALL_UNKNOWN :
		       e->recall_refused->why == TRIB__V1__RECALL_REFUSAL__RECALL_HANDED_OVER ?
			       WANTS_RECALL_MOVED :
			       WANTS_RECALL_REFUSED;
	return true;
}

static void on_row(const struct journal_row *row, bool is_quarantined)
{
	const Trib__V1__Entry *e = row->entry;
	const uint8_t *account = e->has_account ? e->account.data : NULL;
	struct wants_event ev = { .kind = WANTS_RECALL_ANSWERED };

	if (recall_answer_of(e, &ev.answer)) {
		if (is_quarantined) /* the store has answered, but nothing came back */
			ev.answer.outcome = WANTS_RECALL_REFUSED;
		ev.answer.stream = streams_find(hq_wants.h, row->store, row->incarnation)->index;
		ev.answer.account = account;
		hq_wants_step(&ev, NULL);
	} else if (!is_quarantined && account != NULL &&
		   wants_is_waiting(hq_wants.table, account)) {
		ev.kind = WANTS_BOOKED;
		ev.booked = account;
		hq_wants_step(&ev, NULL);
	}
}

/* A store that has just written an entry, by its own clock, is online. */
static void hear(const struct journal_row *row)
{
	struct hq_stream *s = streams_find(hq_wants.h, row->store, row->incarnation);

	if (llabs(streams_clock_ms(s) - row->entry->wall_ms) < STREAMS_SILENCE_MS)
		streams_heard(s, 0);
}

void hq_wants_booked(const struct ingest_group *g)
{
	size_t q = 0; /* quarantined entries stand in the order of the rows */

	for (size_t i = 0; i < g->n_rows && g->rows[i].store != 0; i++) {
		const struct journal_row *row = &g->rows[i];
		bool is_quarantined = q < g->n_quarantined && g->quarantined[q].seq == row->seq &&
				      g->quarantined[q].store == row->store &&
				      g->quarantined[q].incarnation == row->incarnation;

		q += is_quarantined;
		if (row->entry == NULL)
			continue;
		on_row(row, is_quarantined);
		if (i + 1 == g->n_rows || g->rows[i + 1].store != row->store)
			hear(row);
	}
}

/* ---- the rest ---- */

void hq_wants_forgive(const struct hq_stream *s)
{
	wants_forgive(hq_wants.table, s->index);
}

void hq_wants_look_again(void)
{
	wants_look_again(hq_wants.table);
	set_timer();
}

bool hq_wants_are_about(void)
{
	return hq_wants.moving_ms != 0 && hq_mono_ms() - hq_wants.moving_ms < ABOUT_MS;
}

bool hq_wants_are_open(void)
{
	return hq_wants.table != NULL && wants_deadline_ms(hq_wants.table) != UINT64_MAX;
}

bool hq_wants_are_due(void)
{
	return hq_wants.n_reading > 0 || hq_wants.writes != NULL;
}

static void *streams_memory; /* of the table; owned */

void hq_wants_create(struct hqd *h)
{
	void *memory = xcalloc(1, wants_size());

	if (pin_worker_create(h->loop, &hq_wants.pins) < 0)
		abort();
	hq_wants.h = h;
	hq_wants.table = wants_init(memory);
	ev_init(&hq_wants.due, on_due);
	hq_wants_write_init();
}

void hq_wants_grow(const struct hqd *h)
{
	void *memory = xcalloc(1, wants_streams_size(h->cap_streams));

	if (hq_wants.table != NULL) /* else after hq_wants_destroy() */
		wants_move_streams(hq_wants.table, memory, h->cap_streams);
	free(streams_memory);
	streams_memory = memory;
}

void hq_wants_destroy(void)
{
	ev_timer_stop(hq_wants.h->loop, &hq_wants.due);
	hq_wants_write_finish();
	pin_worker_destroy(hq_wants.pins);
	free(hq_wants.table);
	hq_wants.table = NULL;
}
