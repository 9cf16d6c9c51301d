/* Applies HQ's down messages: settings, rules, facts, grants, recalls; for uplink_receive.c. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/rules.h"
#include "common/io/link/envelope_check.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "down.pb-c.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

#define VERIFIED_STEP_MS (3600 * 1000) /* so that few messages cost another write */

/* Log a message that this version can't use. It moves no value here, but stays in the down log, and
 * its position counts as applied. */
static int keep_unread(uint64_t seq, const char *why)
{
	log_event(LOG_LEVEL_WARNING, "down_unread", "seq=%llu why=%s", (unsigned long long)seq,
		  why);
	return 0;
}

static int apply_settings(struct store *s, uint64_t seq, const Trib__V1__StoreSettings *m,
			  struct arena *a, bool *ret_settings)
{
	size_t len = trib__v1__store_settings__get_packed_size(m);
	uint8_t *packed;

	if (strcmp(m->code, s->identity.agent.store) != 0)
		return keep_unread(seq, "settings_of_another_store");
	if (m->cutoff_min < 0 || m->cutoff_min >= 24 * 60)
		return keep_unread(seq, "cutoff_out_of_range");
	packed = arena_alloc(a, len);
	if (packed == NULL)
		return keep_unread(seq, "settings_too_large");
	trib__v1__store_settings__pack(m, packed);
	*ret_settings = true;
	if (journal_put_int(s->journal, STORE_SETTINGS_SEQ, (int64_t)seq) < 0)
		return ERR_FULL;
	return journal_put(s->journal, "settings", packed, len);
}

static int apply_ambiguous(struct store *s, const Trib__V1__DownMessage *m)
{
	for (size_t i = 0; i < m->n_ambiguous; i++) {
		if (journal_put_ambiguous(s->journal, m->ambiguous[i]) < 0)
			return ERR_FULL;
	}
	return 0;
}

/* When the rules take effect, by our clock: HQ's clock may show another time. Mostly that is at
 * once, and 0 says so: then they also stay in force if our clock is moved backwards. */
static int64_t effective_ms(struct store *s, const Trib__V1__DownMessage *m,
			    const Trib__V1__RuleSet *r)
{
	int64_t wait_ms = m->has_rules_wait_ms ? (int64_t)(m->rules_wait_ms & INT64_MAX) :
						 r->effective_ms - m->wall_ms;

	return wait_ms <= 0 ? 0 : store_time_ms(s) + wait_ms;
}

static int apply_rules(struct store *s, const Trib__V1__DownMessage *m, struct arena *a,
		       bool *ret_rules)
{
	bool is_in_parts = m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET_IN_PARTS;
	const ProtobufCBinaryData *bytes = is_in_parts ? &m->rule_set_in_parts : &m->rule_set;
	const Trib__V1__Signed *signed_rules;
	uint64_t seq = m->seq;
	const char *why = "";
	Trib__V1__RuleSet *r;
	int64_t from_ms;
	int err;

	if (payload_unpack_signed(a, bytes->data, bytes->len, &signed_rules) < 0 ||
	    verify_signed(signed_rules, SIGN_DOMAIN_RULES, s->identity.hq_key) < 0)
		return keep_unread(seq, "rules_not_signed_by_hq");
	r = trib__v1__rule_set__unpack(&a->allocator, signed_rules->payload.len,
				       signed_rules->payload.data);
	if (r == NULL || r->version > INT64_MAX || (bool)r->has_parts != is_in_parts)
		return keep_unread(seq, "rules_unreadable");
	if (rules_validate(r, &why) < 0)
		return keep_unread(seq, "rules_invalid");
	from_ms = effective_ms(s, m, r);
	err = journal_put_rule_set(s->journal, r->version, from_ms, signed_rules->payload.data,
				   signed_rules->payload.len);
	if (err == ERR_EXISTS)
		return keep_unread(seq, "rules_version_goes_backwards");
	*ret_rules = true;
	log_event(LOG_LEVEL_NOTICE, "rules_received", "version=%llu effective_ms=%lld",
		  (unsigned long long)r->version, (long long)from_ms);
	return err;
}

static bool is_amount(int64_t x)
{
	return x >= 0 && x <= HELD_MAX;
}

/* Sums of other nodes may be below 0: one refunds a top-up, another one gets goods back. */
static bool is_lot_fact_sound(const Trib__V1__LotFact *x)
{
	const int64_t sums[] = { x->expired, x->expired_bonus, x->refunds,   x->by_merchant,
				 x->gone,    x->given,         x->to_balance };

	for (size_t i = 0; i < sizeof(sums) / sizeof(sums[0]); i++) {
		if (sums[i] < -HELD_MAX || sums[i] > HELD_MAX)
			return false;
	}
	return x->lot > 0 && is_amount(x->removed_principal) && is_amount(x->removed_bonus) &&
	       is_amount(x->above_share) && is_amount(x->final_refunds);
}

static bool are_facts_sound(const Trib__V1__AccountFacts *f)
{
	if (f->account.len != ACCOUNT_ID_BYTES || !store_code_is_valid(f->home_store) ||
	    f->as_of_ms <= 0 || !is_amount(f->principal) || !is_amount(f->bonus) ||
	    !is_amount(f->points) || !is_amount(f->points_passed))
		return false;
	for (size_t i = 0; i < f->n_holders; i++) {
		const Trib__V1__HolderFact *h = f->holders[i];

		if (!store_code_is_valid(h->store) || !is_amount(h->principal) ||
		    !is_amount(h->bonus) || !is_amount(h->points))
			return false;
		for (size_t k = 0; k < i; k++) {
			if (strcmp(f->holders[k]->store, h->store) == 0)
				return false;
		}
	}
	for (size_t i = 0; i < f->n_lots; i++) {
		if (!is_lot_fact_sound(f->lots[i]))
			return false;
	}
	return entitlement_facts_are_sound(f);
}

static int apply_facts(struct store *s, uint64_t seq, const Trib__V1__AccountFacts *f)
{
	bool is_known = true;
	int r;

	if (!are_facts_sound(f))
		return keep_unread(seq, "facts_unsound");
	r = journal_lower_debt(s->journal, f);
	if (r == 0)
		r = journal_put_facts(s->journal, f, &is_known);
	if (r == 0 && !is_known)
		return keep_unread(seq, "facts_of_an_unknown_account");
	s->holdings.has_surplus = true; /* less may stay by the new balance or usual store */
	return r == 0 ? journal_look_again(s->journal, f->account.data, 0) : r;
}

/* ---- value ---- */

static void note_granted(struct store *s, uint64_t want)
{
	struct uplink *u = s->uplink;

	assert(u->n_granted < SYNC_BATCH_MAX_ITEMS); /* at most one per message */
	u->granted[u->n_granted++] = want;
}

/* Take in a grant. One that can't be taken in becomes a question: an entry gives its value back. */
static int apply_grant(struct store *s, uint64_t seq, Trib__V1__Grant *g)
{
	bool is_taken = false;
	int r;

	if (g->account.len != ACCOUNT_ID_BYTES || g->n_slices > ENTRY_MAX_EFFECTS)
		return keep_unread(seq, "grant_unsound");
	if (g->facts != NULL && !are_facts_sound(g->facts))
		g->facts = NULL;
	r = journal_take_grant(s->journal, seq, g, &is_taken);
	if (r < 0)
		return r;
	if (is_taken) {
		if (g->is_refill)
			agent_note_refill(s->agent, g->account.data);
		else
			note_granted(s, g->want);
		s->holdings.has_surplus = true;
		return 0;
	}
	log_event(LOG_LEVEL_WARNING, "grant_refused", "seq=%llu", (unsigned long long)seq);
	s->holdings.has_questions = true;
	return journal_put_question(s->journal, seq);
}

static int apply_question(struct store *s, uint64_t seq)
{
	s->holdings.has_questions = true;
	return journal_put_question(s->journal, seq);
}

static int apply_receipt(struct store *s, uint64_t seq, const Trib__V1__ReceiptGrant *g)
{
	bool is_known = true;
	int r = 0;

	if (!store_code_is_valid(g->receipt->store) || !is_amount(g->refunded))
		return keep_unread(seq, "receipt_unsound");
	if (g->facts != NULL && are_facts_sound(g->facts))
		r = journal_put_facts(s->journal, g->facts, &is_known);
	if (r == 0)
		r = journal_take_receipt(s->journal, g);
	if (r == ERR_INVALID)
		return keep_unread(seq, "receipt_unreadable");
	if (r == 0)
		note_granted(s, g->want);
	return r;
}

/* Keep the time of the message if it lies before the certificate's: see agent_clock_signed(). */
static int keep_signed_ms(struct store *s, int64_t wall_ms)
{
	if (wall_ms <= 0 ||
	    wall_ms >= journal_get_int(s->journal, STORE_SIGNED_MS, s->identity.issued_ms))
		return 0;
	return journal_put_int(s->journal, STORE_SIGNED_MS, wall_ms);
}

/* Keep the time of the message if HQ has verified it: see agent_clock_verified(). */
static int keep_verified_ms(struct store *s, const Trib__V1__DownMessage *m)
{
	int64_t kept_ms = journal_get_int(s->journal, STORE_VERIFIED_MS, 0);

	if (!m->is_time_verified || m->wall_ms <= 0 ||
	    (m->wall_ms >= kept_ms && m->wall_ms - kept_ms < VERIFIED_STEP_MS))
		return 0;
	return journal_put_int(s->journal, STORE_VERIFIED_MS, m->wall_ms);
}

int down_apply(struct store *s, uint64_t seq, const void *bytes, size_t len, struct arena *a,
	       bool *ret_rules, bool *ret_settings)
{
	Trib__V1__DownMessage *m = trib__v1__down_message__unpack(&a->allocator, len, bytes);

	if (m == NULL)
		return keep_unread(seq, "unreadable");
	if (m->node != s->identity.agent.node || m->incarnation != s->identity.agent.incarnation ||
	    m->seq != seq)
		return keep_unread(seq, "names_another_position");
	if (keep_signed_ms(s, m->wall_ms) < 0 || keep_verified_ms(s, m) < 0)
		return ERR_FULL;
	switch (m->body_case) {
	case TRIB__V1__DOWN_MESSAGE__BODY_STORE_SETTINGS:
		if (apply_ambiguous(s, m) < 0)
			return ERR_FULL;
		return apply_settings(s, seq, m->store_settings, a, ret_settings);
	case TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET:
	case TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET_IN_PARTS:
		return apply_rules(s, m, a, ret_rules);
	case TRIB__V1__DOWN_MESSAGE__BODY_RULE_PART:
		return journal_put_rule_part(s->journal, seq, m->rule_part.data, m->rule_part.len);
	case TRIB__V1__DOWN_MESSAGE__BODY_ACCOUNT_FACTS:
		return apply_facts(s, seq, m->account_facts);
	case TRIB__V1__DOWN_MESSAGE__BODY_GRANT:
		return apply_grant(s, seq, m->grant);
	case TRIB__V1__DOWN_MESSAGE__BODY_RECALL:
		uplink_expedite(s);
		if (m->recall->account.len != ACCOUNT_ID_BYTES)
			return keep_unread(seq, "recall_unsound");
		return apply_question(s, seq);
	case TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL:
		uplink_expedite(s);
		return apply_question(s, seq);
	case TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT:
		return apply_receipt(s, seq, m->receipt_grant);
	case TRIB__V1__DOWN_MESSAGE__BODY_ENDED:
		log_event(LOG_LEVEL_CRITICAL, "store_fenced", "seq=%llu", (unsigned long long)seq);
		*ret_settings = true;
		return apply_question(s, seq);
	case TRIB__V1__DOWN_MESSAGE__BODY_MEMBER_NEWS:
		return s->uplink->on_member_news(s, m->member_news);
	case TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE:
	case TRIB__V1__DOWN_MESSAGE__BODY_FENCE_NOTE:
		return 0;
	case TRIB__V1__DOWN_MESSAGE__BODY__NOT_SET:
	case _TRIB__V1__DOWN_MESSAGE__BODY__CASE_IS_INT_SIZE:
		break;
	}
	return keep_unread(seq, "kind_not_known");
}
