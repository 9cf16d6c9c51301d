/* Passes stores' wants to HQ and its answers back. While HQ is out of reach the region view answers
 * them. Called by the links' handlers and by step.c. */
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "relay/io/holders.h"
#include "relay/io/relayd.h"

#define WANT_WAIT_MAX_MS 1000u

void relayd_on_want(struct relayd *d, struct peer *p, const Trib__V1__Signed *m)
{
	struct relay_event ev = { .kind = RELAY_STORE_WANT,
				  .node = p->node,
				  .incarnation = p->incarnation };
	const Trib__V1__Want *w;

	if (verify_signed(m, SIGN_DOMAIN_WANT, p->sign_pub) != 0) {
		relayd_raise(d, RELAY_ALARM_BAD_SIGNATURE, p);
		relayd_refuse_store(d, p, "signature");
	} else if (payload_unpack_want(&d->reader.arena, m->payload.data, m->payload.len, &w) !=
		   0) {
		relayd_refuse_store(d, p, "malformed");
	} else if (memcmp(w->chain.data, d->id.chain, CHAIN_ID_BYTES) != 0 || w->node != p->node ||
		   w->incarnation != p->incarnation) {
		relayd_raise(d, RELAY_ALARM_WRONG_NODE, p);
		relayd_refuse_store(d, p, "identity");
	} else {
		(void)!relayd_step(d, &ev, &(struct step_input){ .want_signed = m, .want = w });
	}
}

/* ---- the answer while HQ is out of reach ---- */

static void end_want(struct relayd *d, const struct region_question *q,
		     Trib__V1__AccountFacts *facts)
{
	const struct peer *p = peers_find(&d->peers, q->node, q->incarnation);
	Trib__V1__WantEnd end = TRIB__V1__WANT_END__INIT;
	Trib__V1__Envelope e;

	end.node = q->node;
	end.incarnation = q->incarnation;
	end.want = q->want;
	end.region = facts;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT_END;
	e.want_end = &end;
	if (p != NULL)
		relayd_send_to_store(d, p, &e);
}

static void set_holder(const struct holder *h, Trib__V1__HolderFact *ret)
{
	trib__v1__holder_fact__init(ret);
	ret->store = (char *)(uintptr_t)h->peer->store;
	ret->principal = h->value.principal;
	ret->has_bonus = ret->has_points = 1;
	ret->bonus = h->value.bonus;
	ret->points = h->value.points;
	ret->has_offline_since_ms = h->is_offline;
	ret->offline_since_ms = h->offline_since_ms;
}

void relayd_answer_want(struct relayd *d, const struct region_question *q)
{
	Trib__V1__AccountFacts f = TRIB__V1__ACCOUNT_FACTS__INIT;
	Trib__V1__HolderFact *facts;
	struct holders h;
	size_t n;

	arena_reset(&d->scratch);
	if (holders_find(d, q->account, &d->scratch, &h) != 0 || !h.is_known) {
		end_want(d, q, NULL);
		return;
	}
	n = h.n < FACTS_MAX_HOLDERS ? h.n : FACTS_MAX_HOLDERS;
	f.holders = arena_alloc(&d->scratch, (n + 1) * sizeof(*f.holders));
	facts = arena_alloc(&d->scratch, (n + 1) * sizeof(*facts));
	if (f.holders == NULL || facts == NULL) {
		end_want(d, q, NULL);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		set_holder(&h.list[i], &facts[i]);
		f.holders[i] = &facts[i];
	}
	f.n_holders = n;
	f.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)q->account };
	f.home_store = (char *)(uintptr_t)(h.home_store != NULL ? h.home_store : HOLDINGS_HQ);
	f.as_of_ms = relayd_wall_ms();
	f.principal = h.sum.principal;
	f.has_bonus = f.has_points = 1;
	f.bonus = h.sum.bonus;
	f.points = h.sum.points;
	end_want(d, q, &f);
}

/* Answer a want from the region view. That knows no receipts: a want of one ends without facts. */
static void answer_here(struct relayd *d, const struct relay_effect *fx, const Trib__V1__Want *w)
{
	struct region_question q = { .topic = REGION_WANT,
				     .node = fx->node,
				     .incarnation = fx->incarnation,
				     .want = w->id };

	if (w->receipt != NULL) {
		end_want(d, &q, NULL);
		return;
	}
	memcpy(q.account, w->account.data, ACCOUNT_ID_BYTES);
	q.until_ms =
		relayd_now_ms() + (w->ttl_ms < WANT_WAIT_MAX_MS ? w->ttl_ms : WANT_WAIT_MAX_MS);
	if (region_ask(d->region, &q) != 0)
		relayd_answer_want(d, &q);
}

bool relayd_run_want(struct relayd *d, const struct relay_effect *fx, const struct step_input *in)
{
	Trib__V1__Envelope e;

	if (fx->kind != RELAY_DO_PASS_WANT && fx->kind != RELAY_DO_ANSWER_WANT)
		return false;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT;
	e.want = (Trib__V1__Signed *)(uintptr_t)in->want_signed;
	/* If HQ's queue is full, we answer as if HQ were out of reach. */
	if (fx->kind == RELAY_DO_ANSWER_WANT || relayd_send_hq(d, &e) != 0)
		answer_here(d, fx, in->want);
	return true;
}

/* ---- HQ's answer ---- */

void relayd_on_want_end(struct relayd *d, const Trib__V1__WantEnd *m)
{
	const struct peer *p = peers_find(&d->peers, m->node, m->incarnation);
	Trib__V1__Envelope e;

	if (p == NULL || !p->is_listed) {
		log_event(LOG_LEVEL_WARNING, "hq_want_end_ignored", "peer=%d.%u", m->node,
			  m->incarnation);
		return;
	}
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WANT_END;
	e.want_end = (Trib__V1__WantEnd *)(uintptr_t)m;
	relayd_send_to_store(d, p, &e);
}
