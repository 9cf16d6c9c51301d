/* Sends wants to HQ, and handles how they end; called by api/requests.c and uplink_receive.c. */
#include <stdio.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/io/log.h"
#include "common/io/member/member_post.h"
#include "common/io/pin_seal.h"
#include "common/io/sign.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

static void set_receipt(const struct agent_receipt_name *from, Trib__V1__ReceiptName *to)
{
	trib__v1__receipt_name__init(to);
	to->store = (char *)(uintptr_t)from->store;
	to->has_seq = to->has_incarnation = from->seq != 0;
	to->seq = from->seq;
	to->has_node = from->node != 0;
	to->node = from->node;
	to->incarnation = from->incarnation;
	to->order_no = from->seq != 0 ? NULL : (char *)(uintptr_t)from->order_no;
}

void uplink_send_want(struct store *s, Trib__V1__Want *m)
{
	Trib__V1__Envelope e;

	arena_reset(&s->uplink->arena);
	m->chain = uplink_bytes(s->identity.chain, sizeof(s->identity.chain));
	m->node = s->identity.agent.node;
	m->incarnation = s->identity.agent.incarnation;
	m->clock_ms = store_time_ms(s); /* HQ refuses a want whose time is far off */
	m->steady_ms = agent_steady_ms(s->agent, clock_monotonic_ms());
	m->has_steady_ms = m->steady_ms != 0;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT;
	e.want = uplink_sign(s, SIGN_DOMAIN_WANT, &m->base);
	uplink_send(s, &e);
	uplink_expedite(s);
}

static struct pin_try try_of(const struct store *s, const struct agent_want *w, uint64_t id)
{
	return (struct pin_try){ .account = w->account,
				 .holder = holder_of(s->agent->id.node, s->agent->id.incarnation),
				 .want = id };
}

static void add_code(const struct store *s, const struct agent_want *w,
		     const struct member_code *code, uint8_t sealed[PIN_CODE_BYTES],
		     Trib__V1__Want *m)
{
	const struct pin_try of = try_of(s, w, w->id);

	m->has_is_authorized = m->is_authorized = w->command->code.is_authorization;
	m->has_code = !m->is_authorized;
	if (m->has_code)
		pin_seal_code(s->identity.hq_key, &of, code, sealed);
	m->code = uplink_bytes(sealed, PIN_CODE_BYTES);
	if (w->is_card_ask)
		return;
	m->code_order = (char *)(uintptr_t)w->command->order_no;
	m->has_code_amount = 1;
	m->code_amount = w->code_amount;
}

static ProtobufCBinaryData seal_pin(const struct store *s, const struct agent_want *w, uint64_t id,
				    const char *pin, uint8_t ret[PIN_TRY_BYTES])
{
	const struct pin_try of = try_of(s, w, id);

	pin_seal_try(s->identity.hq_key, &of, pin, ret);
	return uplink_bytes(ret, PIN_TRY_BYTES);
}

void uplink_card_ask(struct store *s, const struct agent_want *w, const char *pin,
		     const struct member_code *code, const char *other_pin)
{
	Trib__V1__CardAsk ask = TRIB__V1__CARD_ASK__INIT;
	const struct agent_command *c = w->command;
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	uint8_t sealed[2][PIN_TRY_BYTES], sealed_code[PIN_CODE_BYTES], receiver[ACCOUNT_ID_BYTES];
	const uint8_t *key = s->agent->id.account_key;
	struct sealed_card card, other_card;

	ask.action = c->card.action;
	ask.order_no = (char *)(uintptr_t)c->card.order_no;
	ask.fingerprint = uplink_bytes(c->fingerprint, sizeof(c->fingerprint));
	ask.after_seq = s->agent->durable.seq;
	ask.lane = c->lane;
	ask.operator_ = (char *)(uintptr_t)c->operator_name;
	ask.has_card_sealed = c->card_no != NULL;
	if (ask.has_card_sealed)
		ask.card_sealed = card_seal(key, c->card_no, &card);
	ask.card_last4 = (char *)(uintptr_t)c->card.last4;
	ask.has_is_card_shown = ask.is_card_shown = c->card.is_shown;
	ask.of_txn = (char *)(uintptr_t)c->card.of_txn;
	ask.has_receiver = c->card.into_account != NULL &&
			   account_parse(c->card.into_account, receiver) == 0;
	ask.receiver = (ProtobufCBinaryData){ sizeof(receiver), receiver };
	ask.has_other_card_sealed = c->card.other_card_no != NULL;
	if (ask.has_other_card_sealed)
		ask.other_card_sealed = card_seal(key, c->card.other_card_no, &other_card);
	ask.coupon_code = (char *)(uintptr_t)c->card.coupon_code;
	if (card_action_is_pause(c->card.action))
		ask.pause = (Trib__V1__PauseRequest *)(uintptr_t)&c->card.pause;
	ask.has_other_pin = other_pin[0] != '\0';
	ask.other_pin = seal_pin(s, w, ~w->id, other_pin, sealed[0]);
	if (c->card.phone != NULL) {
		json_t *record = json_pack("{s:s}", "phone", c->card.phone);

		ask.has_member_change = 1;
		ask.member_change =
			member_post_seal_change(s->identity.hq_key, w->account, 0, record);
		json_decref(record);
	}
	m.id = w->id;
	m.ttl_ms = w->ttl_ms;
	m.has_account = 1;
	m.account = uplink_bytes(w->account, ACCOUNT_ID_BYTES);
	m.has_pin = w->has_pin;
	m.pin = seal_pin(s, w, w->id, pin, sealed[1]);
	if (w->has_code)
		add_code(s, w, code, sealed_code, &m);
	m.card_ask = &ask;
	uplink_send_want(s, &m);
	free(ask.member_change.data);
}

static void add_queued(const struct queued_order *o, Trib__V1__Want *m)
{
	m->queued_order = (char *)(uintptr_t)o->order_no;
	m->has_queued_amount = m->has_queued_ms = m->has_card = 1;
	m->queued_amount = o->sale->payable;
	m->queued_ms = o->at_ms;
	m->card = uplink_bytes(o->card, ACCOUNT_ID_BYTES);
	m->has_is_queued_by_account = m->is_queued_by_account = o->masked == NULL;
	m->has_pin = o->pin_sealed != NULL;
	m->pin = uplink_bytes(o->pin_sealed, PIN_TRY_BYTES);
	m->has_code = m->has_code_amount = o->code_sealed != NULL;
	m->code = uplink_bytes(o->code_sealed, PIN_CODE_BYTES);
	m->code_order = m->has_code ? m->queued_order : NULL;
	m->code_amount = m->queued_amount;
}

void uplink_want(struct store *s, const struct agent_want *w, const char *pin,
		 const struct member_code *code, const struct queued_order *queued)
{
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	Trib__V1__ReceiptName receipt;
	uint8_t sealed[PIN_TRY_BYTES], sealed_code[PIN_CODE_BYTES];

	if (w->history.last != 0) {
		backfill_ask(s, w->id, w->history);
		return;
	}
	m.id = w->id;
	m.ttl_ms = w->ttl_ms;
	if (w->receipt.store != NULL) {
		set_receipt(&w->receipt, &receipt);
		m.receipt = &receipt;
	} else {
		m.has_account = 1;
		m.account = uplink_bytes(w->account, ACCOUNT_ID_BYTES);
		m.has_unit = w->need.amount > 0 || w->need.item != NULL;
		m.unit = (Trib__V1__Unit)w->need.unit;
		m.has_shortfall = 1;
		m.shortfall = w->need.amount;
		m.has_lot = w->need.lot != 0;
		m.lot = w->need.lot;
		m.has_is_part = m.is_part = w->need.is_part;
		m.item = (char *)(uintptr_t)w->need.item;
		m.has_after_seq = m.has_lot;
		m.after_seq = s->agent->head.seq;
		m.has_takes_less = 1;
		m.takes_less = w->need.takes_less;
		m.has_is_pin_open = 1;
		m.is_pin_open = w->is_pin_open;
		m.has_today = 1;
		m.today = w->today;
	}
	m.has_card = w->has_card;
	m.card = uplink_bytes(w->card, ACCOUNT_ID_BYTES);
	m.has_pin = w->has_pin;
	if (w->has_pin && w->command->pin == AGENT_PIN_SEALED) {
		add_queued(queued, &m);
	} else if (w->has_pin) {
		m.pin = seal_pin(s, w, w->id, pin, sealed);
	} else if (w->has_code) {
		add_code(s, w, code, sealed_code, &m);
	}
	uplink_send_want(s, &m);
}

static enum agent_verdict verdict_of(Trib__V1__VerdictCode code)
{
	switch (code) {
	case TRIB__V1__VERDICT_CODE__VERDICT_ANSWERED:
		return AGENT_VERDICT_ANSWERED;
	case TRIB__V1__VERDICT_CODE__VERDICT_UNKNOWN:
		return AGENT_VERDICT_UNKNOWN;
	case TRIB__V1__VERDICT_CODE__VERDICT_HELD:
		return AGENT_VERDICT_HELD;
	case TRIB__V1__VERDICT_CODE__VERDICT_BUSY:
		return AGENT_VERDICT_BUSY;
	case TRIB__V1__VERDICT_CODE__VERDICT_LIMIT:
		return AGENT_VERDICT_LIMIT;
	case TRIB__V1__VERDICT_CODE__VERDICT_SHORT:
	case TRIB__V1__VERDICT_CODE__VERDICT_NONE: /* envelope_check refuses it */
	case _TRIB__V1__VERDICT_CODE_IS_INT_SIZE:
		break;
	}
	return AGENT_VERDICT_SHORT;
}

/* Read HQ's signed verdict on our want; NULL: HQ did not sign it, or it is of another want. */
static const Trib__V1__Verdict *read_verdict(struct store *s, const Trib__V1__WantEnd *w)
{
	const Trib__V1__Verdict *v;

	if (verify_signed(w->verdict, SIGN_DOMAIN_VERDICT, s->identity.hq_key) < 0 ||
	    payload_unpack_verdict(&s->uplink->reader.arena, w->verdict->payload.data,
				   w->verdict->payload.len, &v) < 0 ||
	    memcmp(v->chain.data, s->identity.chain, sizeof(s->identity.chain)) != 0 ||
	    v->node != s->identity.agent.node || v->incarnation != s->identity.agent.incarnation ||
	    v->want != w->want)
		return NULL;
	return v;
}

/* Whether HQ is in touch with all stores that may hold value of the account. */
static bool is_all_heard(const Trib__V1__AccountFacts *f)
{
	for (size_t i = 0; i < f->n_holders; i++) {
		if (f->holders[i]->has_offline_since_ms)
			return false;
	}
	return true;
}

/* Report to the core how a want ended. If a holder or HQ is out of reach, also name who holds the
 * receipt, or most of the account. */
static void notify_core(struct store *s, struct agent_event *ev, const Trib__V1__AccountFacts *f)
{
	const Trib__V1__HolderFact *most = NULL;
	bool is_name_wanted = ev->ended.verdict == AGENT_VERDICT_HELD ||
			      ev->ended.verdict == AGENT_VERDICT_UNREACHED;

	for (size_t i = 0; is_name_wanted && f != NULL && i < f->n_holders; i++) {
		const Trib__V1__HolderFact *h = f->holders[i];

		if (most == NULL || h->principal + h->bonus > most->principal + most->bonus)
			most = h;
	}
	if (most != NULL) {
		ev->ended.holder = most->store;
		ev->ended.holder_amount = most->principal + most->bonus;
		ev->ended.holder_since_ms = most->offline_since_ms;
	}
	(void)store_step(s, ev);
}

bool uplink_on_want_end(struct store *s, const Trib__V1__WantEnd *w)
{
	struct agent_event ev = { .kind = AGENT_EV_WANT_ENDED, .ended = { .id = w->want } };
	const Trib__V1__Verdict *v = NULL;
	bool is_known;
	int r = 0;

	if (w->node != s->identity.agent.node || w->incarnation != s->identity.agent.incarnation)
		return false;
	if (w->verdict != NULL && (v = read_verdict(s, w)) == NULL)
		return false;
	if (v != NULL && v->payment != NULL) {
		s->uplink->on_payment_answer(s, v);
		return true;
	}
	if (v != NULL && v->is_order_notice) {
		s->uplink->on_order_notice(s);
		return true;
	}
	if (s->uplink->on_member_answer(s, w->want, v))
		return true;
	if (v != NULL) {
		ev.ended.is_total_known = v->facts != NULL && is_all_heard(v->facts);
		ev.ended.verdict = backfill_take(s, v) ? verdict_of(v->code) : AGENT_VERDICT_BUSY;
		ev.ended.waited_ms = v->waited_ms;
		ev.ended.card_outcome = v->card_outcome;
		ev.ended.coupon = v->coupon;
		ev.ended.pin = (struct pin_verdict){ (enum pin_found)v->pin, v->pin_failures,
						     v->pin_lock_ms };
		if (ev.ended.verdict == AGENT_VERDICT_LIMIT)
			snprintf(s->uplink->contact, sizeof(s->uplink->contact), "%s",
				 v->contact != NULL ? v->contact : "");
		ev.ended.down_seq = v->facts != NULL ? v->facts->down_seq : 0;
		/* Facts about a receipt's holder name no account, so the journal ignores them. */
		if (v->facts != NULL)
			r = journal_put_facts(s->journal, v->facts, &is_known);
	} else {
		ev.ended.verdict = AGENT_VERDICT_UNREACHED;
		if (w->region != NULL && agent_is_asking(s->agent, w->want))
			r = journal_put_holders(s->journal, w->region);
	}
	if (r < 0) /* the disk is full: the turn's end refuses the requests */
		s->is_turn_broken = true;
	notify_core(s, &ev, v != NULL ? v->facts : w->region);
	return true;
}
