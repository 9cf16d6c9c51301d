#include "common/io/link/envelope_check.h"

#include <stdint.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/core/cards.h"
#include "common/core/ledger/pause.h"
#include "common/core/chain.h"
#include "common/core/history_name.h"
#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/holdings.h"
#include "common/core/money.h"
#include "common/core/pickup.h"
#include "common/core/run.h"
#include "common/core/sync.h"
#include "common/core/till/coupon.h"
#include "common/core/till/rules.h"
#include "common/io/enroll/enroll.h"
#include "common/io/link/envelope.h"
#include "common/io/sign.h"
#include "common/io/pin_seal.h"

#define MAC_BYTES 32
#define SMALL_SIGNED_MAX 4096 /* a signed payload's bytes, except a roster's */
#define REFUSED_LANES_MAX 16 /* in one report */
#define OFFLINE_HOLDERS_MAX 8
#define HEALTH_MAX 4096 /* reports in one heartbeat */
#define TIME_MAX_MS INT64_C(253402300799999) /* the year 9999 */
#define COUNTER_MAX ((uint64_t)INT64_MAX) /* what SQL's bigint holds */

static bool has_len(ProtobufCBinaryData b, size_t len)
{
	return b.len == len;
}

static bool is_text(const char *s, size_t max)
{
	return s[0] != '\0' && text_is_valid(s, max);
}

static bool is_optional_text(const char *s, size_t max)
{
	return s == NULL || is_text(s, max);
}

static bool is_time(int64_t ms)
{
	return ms >= 0 && ms <= TIME_MAX_MS;
}

static bool is_seq(uint64_t seq)
{
	return seq <= WIRE_SEQ_MAX;
}

static bool is_node(int32_t node, uint32_t incarnation)
{
	return node >= 1 && node <= NODE_MAX && incarnation >= 1 && incarnation <= INCARNATION_MAX;
}

static bool stream_is_sound(const Trib__V1__Stream *s)
{
	return s->direction != TRIB__V1__DIRECTION__DIRECTION_NONE &&
	       is_node(s->node, s->incarnation);
}

static bool position_is_sound(const Trib__V1__Position *p)
{
	return is_seq(p->seq) && has_len(p->head, HEAD_BYTES);
}

bool signed_is_sound(const Trib__V1__Signed *s)
{
	return s->payload.len > 0 && has_len(s->key_id, SIGN_KEY_ID_BYTES) &&
	       has_len(s->signature, SIGN_SIGNATURE_BYTES);
}

static bool small_signed_is_sound(const Trib__V1__Signed *s)
{
	return signed_is_sound(s) && s->payload.len <= SMALL_SIGNED_MAX;
}

/* ---- payloads ---- */

static bool certificate_prev_is_sound(const Trib__V1__Certificate *c)
{
	if (!c->has_prev_incarnation)
		return !c->has_prev_seq && !c->has_prev_head;
	return c->has_node && c->has_prev_seq && c->has_prev_head && c->prev_incarnation >= 1 &&
	       c->prev_incarnation < c->incarnation && is_seq(c->prev_seq) &&
	       has_len(c->prev_head, HEAD_BYTES);
}

bool certificate_is_sound(const Trib__V1__Certificate *c)
{
	if (!has_len(c->chain, CHAIN_ID_BYTES) || !has_len(c->sign_key, SIGN_KEY_BYTES) ||
	    !has_len(c->curve_key, CURVE_KEY_BYTES) || c->region < 0 || !is_time(c->issued_ms))
		return false;
	if (c->has_node) {
		if (!c->has_incarnation || c->store == NULL || !is_node(c->node, c->incarnation) ||
		    !store_code_is_valid(c->store))
			return false;
	} else if (c->has_incarnation || c->store != NULL) {
		return false;
	}
	return certificate_prev_is_sound(c);
}

bool signed_head_is_sound(const Trib__V1__SignedHead *h)
{
	return has_len(h->chain, CHAIN_ID_BYTES) && stream_is_sound(h->stream) && is_seq(h->seq) &&
	       has_len(h->head, HEAD_BYTES);
}

bool booked_ack_is_sound(const Trib__V1__BookedAck *a)
{
	return has_len(a->chain, CHAIN_ID_BYTES) && is_node(a->node, a->incarnation) &&
	       is_seq(a->seq) && has_len(a->head, HEAD_BYTES) && is_time(a->at_ms) &&
	       a->quarantined <= a->seq;
}

static bool run_is_sound(const Trib__V1__Run *r)
{
	return r == NULL || (r->counter <= COUNTER_MAX && run_is_name(r->name) &&
			     (r->clone == NULL || run_is_name(r->clone)));
}

static bool watermark_is_sound(const Trib__V1__Watermark *w)
{
	return w == NULL || (w->tick <= COUNTER_MAX && w->seq <= COUNTER_MAX);
}

bool hello_payload_is_sound(const Trib__V1__HelloPayload *h)
{
	if (!has_len(h->chain, CHAIN_ID_BYTES) || h->protocol_min < 1 ||
	    h->protocol_min > h->protocol_max || !is_text(h->software, SOFTWARE_MAX) ||
	    !is_time(h->clock_ms) || (h->has_roster_version && h->roster_version > COUNTER_MAX) ||
	    h->directory_version > COUNTER_MAX || !watermark_is_sound(h->watermark))
		return false;
	if (h->has_node)
		return h->has_incarnation && is_node(h->node, h->incarnation) && !h->has_region &&
		       h->listen_endpoint == NULL && h->enroll_endpoint == NULL &&
		       h->journal != NULL && position_is_sound(h->journal) && h->down != NULL &&
		       position_is_sound(h->down) && run_is_sound(h->run);
	return !h->has_incarnation && h->journal == NULL && h->down == NULL && h->has_region &&
	       h->region >= 0 && is_optional_text(h->listen_endpoint, ENDPOINT_MAX) &&
	       is_optional_text(h->enroll_endpoint, ENDPOINT_MAX);
}

static bool availability_is_sound(const Trib__V1__Availability *a)
{
	for (size_t i = 0; a != NULL && i < a->n_holders; i++) {
		if (i == OFFLINE_HOLDERS_MAX || !store_code_is_valid(a->holders[i]->store))
			return false;
	}
	return true;
}

bool health_is_sound(const Trib__V1__Health *h)
{
	if (h->n_whys > WHYS_MAX || !is_time(h->mode_since_ms) || !is_time(h->corrected_ms) ||
	    h->disk_free_bytes > COUNTER_MAX || h->clock_offset_ms > TIME_MAX_MS ||
	    h->clock_offset_ms < -TIME_MAX_MS || !run_is_sound(h->run) ||
	    !availability_is_sound(h->availability) || !watermark_is_sound(h->watermark))
		return false;
	for (size_t i = 0; i < h->n_refused_lanes; i++) {
		if (i == REFUSED_LANES_MAX || !is_time(h->refused_lanes[i]->at_ms))
			return false;
	}
	for (size_t i = 0; i < h->n_whys; i++) {
		if (!is_text(h->whys[i], MODE_MAX))
			return false;
	}
	return has_len(h->chain, CHAIN_ID_BYTES) && is_node(h->node, h->incarnation) &&
	       is_time(h->clock_ms) && is_seq(h->stored_seq) && is_seq(h->relayed_seq) &&
	       is_seq(h->booked_seq) && is_seq(h->down_seq) && h->rules_version <= COUNTER_MAX &&
	       is_text(h->software, SOFTWARE_MAX) && is_optional_text(h->mode, MODE_MAX);
}

bool roster_is_sound(const Trib__V1__Roster *r)
{
	size_t i;

	if (!has_len(r->chain, CHAIN_ID_BYTES) || r->region < 0 || r->version > COUNTER_MAX)
		return false;
	for (i = 0; i < r->n_certificates; i++) {
		if (!small_signed_is_sound(r->certificates[i]))
			return false;
	}
	for (i = 0; i < r->n_revoked; i++) {
		if (!has_len(r->revoked[i], CURVE_KEY_BYTES))
			return false;
	}
	return true;
}

bool directory_is_sound(const Trib__V1__Directory *d)
{
	if (!has_len(d->chain, CHAIN_ID_BYTES) || d->region < 0 || d->version > COUNTER_MAX)
		return false;
	for (size_t i = 0; i < d->n_managers; i++) {
		/* To check a password against an empty verifier would be to make a new one. */
		if (d->managers[i]->verifier[0] == '\0' ||
		    strlen(d->managers[i]->name) > MANAGER_NAME_MAX)
			return false;
	}
	return true;
}

bool backup_report_is_sound(const Trib__V1__BackupReport *r)
{
	if (!has_len(r->chain, CHAIN_ID_BYTES) || !is_time(r->verified_ms) ||
	    (r->n_positions > 0 && !r->has_verified_ms))
		return false;
	for (size_t i = 0; i < r->n_positions; i++) {
		const Trib__V1__BackupPosition *p = r->positions[i];

		if (!is_node(p->node, p->incarnation) || !position_is_sound(p->journal) ||
		    !position_is_sound(p->down) || !is_seq(p->applied_seq))
			return false;
	}
	return true;
}

bool endpoint_is_sound(const Trib__V1__Endpoint *d)
{
	return is_text(d->endpoint, ENDPOINT_MAX) && has_len(d->curve_key, CURVE_KEY_BYTES);
}

bool assignment_is_sound(const Trib__V1__RelayAssignment *p)
{
	return is_node(p->node, p->incarnation) && has_len(p->nonce, ASSIGNMENT_NONCE_BYTES) &&
	       endpoint_is_sound(p->relay);
}

bool incarnation_request_is_sound(const Trib__V1__IncarnationRequest *r)
{
	return is_node(r->node, r->incarnation) && has_len(r->sign_key, SIGN_KEY_BYTES) &&
	       has_len(r->curve_key, CURVE_KEY_BYTES) && run_is_sound(r->run) &&
	       is_seq(r->unbooked) && is_seq(r->probe_seq) &&
	       (r->damage == NULL || (is_seq(r->damage->first_seq) && is_seq(r->damage->last_seq)));
}

bool incarnation_answer_is_sound(const Trib__V1__IncarnationAnswer *a)
{
	return has_len(a->sign_key, SIGN_KEY_BYTES) && position_is_sound(a->booked) &&
	       (a->probed == NULL || position_is_sound(a->probed)) &&
	       (a->certificate == NULL || small_signed_is_sound(a->certificate));
}

/* ---- wants ---- */

static bool receipt_name_is_sound(const Trib__V1__ReceiptName *n)
{
	if (!store_code_is_valid(n->store) || (n->has_node && !is_node(n->node, 1)))
		return false;
	if (n->has_seq)
		return n->has_incarnation && n->incarnation >= 1 &&
		       n->incarnation <= INCARNATION_MAX && n->seq >= 1 && is_seq(n->seq) &&
		       is_optional_text(n->order_no, ORDER_NO_MAX);
	return !n->has_incarnation && n->order_no != NULL && is_text(n->order_no, ORDER_NO_MAX);
}

static bool history_request_is_sound(const Trib__V1__HistoryRequest *p, uint32_t asker)
{
	return p->incarnation < asker && p->n_indexed < asker && is_seq(p->first_seq) &&
	       is_seq(p->last_seq) && p->max_bytes >= HISTORY_NAME_BYTES &&
	       (p->budgets_after == NULL || text_is_valid(p->budgets_after, RULE_ID_MAX));
}

/* Whether there can be n entries from first_seq on. */
static bool is_run(uint64_t first_seq, size_t n)
{
	return first_seq >= 1 && first_seq <= LOT_SEQ_MAX && first_seq - 1 + n <= LOT_SEQ_MAX;
}

static bool history_is_sound(const Trib__V1__Verdict *v)
{
	const Trib__V1__HistoryIndex *x = v->history_index;
	const Trib__V1__HistoryEntries *e = v->history_entries;

	if (x != NULL)
		return e == NULL && x->incarnation < v->incarnation &&
		       x->names.len % HISTORY_NAME_BYTES == 0 &&
		       is_run(x->first_seq, x->names.len / HISTORY_NAME_BYTES);
	return e == NULL ||
	       (e->incarnation >= 1 && e->incarnation < v->incarnation &&
		is_run(e->first_seq, e->n_items) && e->n_items <= HISTORY_PAGE_MAX_ENTRIES &&
		has_len(e->prev_head, HEAD_BYTES));
}

static bool card_ask_is_sound(const Trib__V1__CardAsk *c)
{
	if (card_action_is_pause(c->action) != (c->pause != NULL))
		return false;
	return (c->action == TRIB__V1__CARD_ACTION__CARD_CLAIM_COUPON ?
			c->coupon_code != NULL && is_text(c->coupon_code, COUPON_TYPED_MAX) :
			c->action == TRIB__V1__CARD_ACTION__CARD_NEW_PHONE || c->pause != NULL ||
				c->action == TRIB__V1__CARD_ACTION__CARD_TRANSFER ||
				(c->action >= TRIB__V1__CARD_ACTION__CARD_UNBLOCK &&
				 c->action <= TRIB__V1__CARD_ACTION__CARD_NEW_PIN)) &&
	       is_text(c->order_no, ORDER_NO_MAX) && has_len(c->fingerprint, 16) &&
	       is_optional_text(c->operator_, OPERATOR_MAX) &&
	       c->card_sealed.len <= CARD_SEALED_MAX && is_optional_text(c->card_last4, 4) &&
	       c->other_card_sealed.len <= CARD_SEALED_MAX;
}

static bool want_code_is_sound(const Trib__V1__Want *w)
{
	if (!has_len(w->code, PIN_CODE_BYTES) || w->has_pin || !money_is_amount(w->code_amount, 0))
		return false;
	if (w->card_ask != NULL)
		return w->code_order == NULL;
	return w->code_order != NULL && w->code_order[0] != '\0' &&
	       is_text(w->code_order, ORDER_NO_MAX);
}

static bool want_authorization_is_sound(const Trib__V1__Want *w)
{
	return online_order_is_number(w->code_order) && money_is_amount(w->code_amount, 0) &&
	       !w->has_code && !w->has_pin && w->queued_order == NULL && w->card_ask == NULL &&
	       w->receipt == NULL && w->lot == 0;
}

bool want_is_sound(const Trib__V1__Want *w)
{
	if (!has_len(w->chain, CHAIN_ID_BYTES) || !is_node(w->node, w->incarnation) ||
	    !is_time(w->clock_ms) || w->steady_ms > COUNTER_MAX)
		return false;
	if (w->card_ask != NULL && (w->receipt != NULL || !card_ask_is_sound(w->card_ask)))
		return false;
	if (w->history != NULL && !history_request_is_sound(w->history, w->incarnation))
		return false;
	if (!is_optional_text(w->item, LOT_ITEM_MAX) || (w->is_part && w->lot == 0))
		return false;
	if (w->is_authorized ? !want_authorization_is_sound(w) :
	    w->has_code      ? !want_code_is_sound(w) :
			       w->code_order != NULL)
		return false;
	if (w->queued_order != NULL &&
	    (w->queued_order[0] == '\0' || !is_text(w->queued_order, ORDER_NO_MAX) ||
	     !money_is_amount(w->queued_amount, 0) || !is_time(w->queued_ms) || w->lot != 0 ||
	     w->card_ask != NULL || !w->has_card ||
	     (w->shortfall != 0 && w->unit != TRIB__V1__UNIT__UNIT_VALUE)))
		return false;
	if (w->receipt != NULL)
		return !w->has_account && receipt_name_is_sound(w->receipt);
	return w->has_account && has_len(w->account, ACCOUNT_ID_BYTES) &&
	       money_is_amount(w->shortfall, 0) &&
	       (w->shortfall == 0 || w->unit == TRIB__V1__UNIT__UNIT_VALUE ||
		w->unit == TRIB__V1__UNIT__UNIT_POINTS || w->unit == TRIB__V1__UNIT__UNIT_USES);
}

/* Each holder has at most HELD_MAX, so their sums fit. */
static bool holders_are_sound(Trib__V1__HolderFact *const *list, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const Trib__V1__HolderFact *h = list[i];

		if (!is_text(h->store, STORE_CODE_MAX - 1) || h->principal < 0 || h->bonus < 0 ||
		    h->points < 0 || h->principal > HELD_MAX || h->bonus > HELD_MAX ||
		    h->points > HELD_MAX)
			return false;
	}
	return n <= FACTS_MAX_HOLDERS;
}

bool entitlement_facts_are_sound(const Trib__V1__AccountFacts *f)
{
	const Trib__V1__MembershipFacts *all = f->memberships;

	for (size_t i = 0; i < f->n_items; i++) {
		const Trib__V1__ItemFact *x = f->items[i];

		if (!terms_are_sound(x->terms) || !money_is_amount(x->terms->principal, 0) ||
		    !money_is_amount(x->terms->bonus, 0) ||
		    !is_text(x->issuer_store, STORE_CODE_MAX - 1) ||
		    !holders_are_sound(x->holders, x->n_holders))
			return false;
	}
	for (size_t i = 0; all != NULL && i < all->n_sold; i++) {
		const Trib__V1__MembershipFact *m = all->sold[i];

		if (!is_text(m->store, STORE_CODE_MAX - 1) || !money_is_amount(m->paid, 0) ||
		    !money_is_amount(m->refunded, 0) || m->days_before_merge < 0 ||
		    m->days_paused < 0 || m->days_when_received < 0 ||
		    !pauses_are_sound(pauses_of_period(m)) ||
		    !text_is_valid(m->membership->plan, RULE_ID_MAX) ||
		    !is_text(m->membership->tier, ACCOUNT_TYPE_MAX - 1))
			return false;
	}
	for (size_t i = 0; all != NULL && i < all->n_packages; i++) {
		const Trib__V1__PausedPackage *p = all->packages[i];

		if (!pauses_are_sound((struct pauses){ p->pauses, p->n_pauses }))
			return false;
	}
	for (size_t i = 0; all != NULL && i < all->n_awards; i++) {
		if (!text_is_valid(all->awards[i]->tier, ACCOUNT_TYPE_MAX - 1))
			return false;
	}
	return f->n_items <= ACCOUNT_MAX_ITEM_LOTS;
}

/* What a relay or HQ says of an account. */
static bool facts_are_sound(const Trib__V1__AccountFacts *f)
{
	if (!has_len(f->account, ACCOUNT_ID_BYTES) || !is_time(f->as_of_ms) ||
	    !is_text(f->home_store, STORE_CODE_MAX - 1) ||
	    !is_optional_text(f->account_type, ACCOUNT_TYPE_MAX - 1) ||
	    !tier_names_are_valid(f->paid_tiers, f->n_paid_tiers) ||
	    (f->tier != NULL && !text_is_valid(f->tier, ACCOUNT_TYPE_MAX - 1)))
		return false;
	return entitlement_facts_are_sound(f) && holders_are_sound(f->holders, f->n_holders);
}

bool verdict_is_sound(const Trib__V1__Verdict *v)
{
	return has_len(v->chain, CHAIN_ID_BYTES) && is_node(v->node, v->incarnation) &&
	       v->code != TRIB__V1__VERDICT_CODE__VERDICT_NONE && history_is_sound(v) &&
	       (v->facts == NULL || facts_are_sound(v->facts));
}

static bool want_end_is_sound(const Trib__V1__WantEnd *w)
{
	return is_node(w->node, w->incarnation) &&
	       (w->verdict == NULL || signed_is_sound(w->verdict)) &&
	       (w->region == NULL || facts_are_sound(w->region));
}

bool enroll_request_is_sound(const Trib__V1__EnrollRequest *r)
{
	return has_len(r->sign_key, SIGN_KEY_BYTES) && has_len(r->curve_key, CURVE_KEY_BYTES) &&
	       has_len(r->nonce, ENROLL_NONCE_BYTES) && is_text(r->software, SOFTWARE_MAX) &&
	       has_len(r->code_id, ENROLL_CODE_ID_BYTES);
}

bool enroll_grant_is_sound(const Trib__V1__EnrollGrant *g)
{
	return has_len(g->chain, CHAIN_ID_BYTES) && has_len(g->hq_sign_key, SIGN_KEY_BYTES) &&
	       has_len(g->account_key, ACCOUNT_KEY_BYTES) &&
	       small_signed_is_sound(g->certificate) &&
	       has_len(g->peer_curve_key, CURVE_KEY_BYTES) &&
	       is_text(g->peer_endpoint, ENDPOINT_MAX);
}

/* ---- bodies ---- */

static bool hello_is_sound(const Trib__V1__Hello *h)
{
	return small_signed_is_sound(h->hello) && small_signed_is_sound(h->certificate) &&
	       h->window_bytes <= COUNTER_MAX;
}

static bool clocks_are_sound(const Trib__V1__Clocks *c)
{
	return c == NULL || (c->steady_ms <= COUNTER_MAX && is_time(c->hq_ms) &&
			     is_time(c->database_ms) && watermark_is_sound(c->watermark));
}

static bool welcome_is_sound(const Trib__V1__Welcome *w)
{
	return w->protocol >= 1 && w->window_bytes <= COUNTER_MAX && is_time(w->clock_ms) &&
	       (w->relayed == NULL || position_is_sound(w->relayed)) &&
	       (w->booked == NULL || small_signed_is_sound(w->booked)) &&
	       (!w->has_rules_version || w->rules_version <= COUNTER_MAX) &&
	       is_text(w->software, SOFTWARE_MAX) && clocks_are_sound(w->clocks);
}

static bool batch_is_sound(const Trib__V1__Batch *b)
{
	size_t bytes = 0;
	size_t i;

	if (!stream_is_sound(b->stream) || !has_len(b->prev_head, HEAD_BYTES) ||
	    !small_signed_is_sound(b->head))
		return false;
	if (b->n_items == 0 || b->n_items > SYNC_BATCH_MAX_ITEMS || b->first_seq < 1 ||
	    b->first_seq > WIRE_SEQ_MAX || b->n_items - 1 > WIRE_SEQ_MAX - b->first_seq)
		return false;
	for (i = 0; i < b->n_items; i++) {
		if (b->items[i].len == 0 || b->items[i].len > ENTRY_MAX_BYTES)
			return false;
		bytes += b->items[i].len;
	}
	return bytes <= SYNC_BATCH_MAX_BYTES;
}

static bool ack_is_sound(const Trib__V1__Ack *a)
{
	bool is_up;

	if (!stream_is_sound(a->stream) || !is_seq(a->seq))
		return false;
	is_up = a->stream->direction == TRIB__V1__DIRECTION__UP;
	switch (a->stage) {
	case TRIB__V1__STAGE__RELAYED: /* of either direction: the relay spools both */
		return a->booked == NULL;
	case TRIB__V1__STAGE__BOOKED:
		return is_up && a->booked != NULL && small_signed_is_sound(a->booked);
	case TRIB__V1__STAGE__APPLIED:
		return !is_up && a->booked == NULL;
	case TRIB__V1__STAGE__STAGE_NONE:
	case _TRIB__V1__STAGE_IS_INT_SIZE:
		break;
	}
	return false;
}

static bool pull_is_sound(const Trib__V1__Pull *p)
{
	return stream_is_sound(p->stream) && p->from_seq >= 1 && is_seq(p->from_seq);
}

static bool heartbeat_is_sound(const Trib__V1__Heartbeat *h)
{
	size_t i;

	if (!is_time(h->clock_ms) || !is_time(h->corrected_ms) || h->n_health > HEALTH_MAX ||
	    !clocks_are_sound(h->clocks))
		return false;
	for (i = 0; i < h->n_health; i++) {
		if (!small_signed_is_sound(h->health[i]))
			return false;
	}
	return true;
}

static bool enroll_is_sound(const Trib__V1__Enroll *e)
{
	return e->request.len > 0 && e->request.len <= SMALL_SIGNED_MAX &&
	       has_len(e->mac, MAC_BYTES);
}

static bool enroll_reply_is_sound(const Trib__V1__EnrollReply *r)
{
	if (r->has_sealed)
		return r->refused == NULL && r->sealed.len > 0 && r->sealed.len <= SMALL_SIGNED_MAX;
	return r->refused != NULL && is_text(r->refused, REFUSE_CODE_MAX);
}

static bool refuse_is_sound(const Trib__V1__Refuse *r)
{
	return is_text(r->code, REFUSE_CODE_MAX) &&
	       is_optional_text(r->detail, REFUSE_DETAIL_MAX) &&
	       r->has_protocol_min == r->has_protocol_max &&
	       (!r->has_protocol_min || r->protocol_min <= r->protocol_max) &&
	       (r->stream == NULL || stream_is_sound(r->stream));
}

static bool present_is_sound(const Trib__V1__Present *p)
{
	return small_signed_is_sound(p->certificate) && position_is_sound(p->spooled) &&
	       position_is_sound(p->down);
}

static bool resume_is_sound(const Trib__V1__Resume *r)
{
	return is_node(r->node, r->incarnation) && small_signed_is_sound(r->booked) &&
	       is_seq(r->down_seq);
}

static bool ends_are_sound(const Trib__V1__Ends *e)
{
	return stream_is_sound(e->stream) && is_seq(e->down_seq) && is_seq(e->applied_seq) &&
	       is_seq(e->spooled_seq) && is_seq(e->host_seq) && is_seq(e->pruned_seq) &&
	       (e->booked == NULL || small_signed_is_sound(e->booked));
}

static bool back_is_sound(const Trib__V1__Back *b)
{
	return (b->ends == NULL || ends_are_sound(b->ends)) &&
	       (b->batch == NULL || batch_is_sound(b->batch)) &&
	       (b->roster == NULL || signed_is_sound(b->roster));
}

bool envelope_is_sound(const Trib__V1__Envelope *e)
{
	switch (e->body_case) {
	case TRIB__V1__ENVELOPE__BODY_HELLO:
		return hello_is_sound(e->hello);
	case TRIB__V1__ENVELOPE__BODY_WELCOME:
		return welcome_is_sound(e->welcome);
	case TRIB__V1__ENVELOPE__BODY_BATCH:
		return batch_is_sound(e->batch);
	case TRIB__V1__ENVELOPE__BODY_ACK:
		return ack_is_sound(e->ack);
	case TRIB__V1__ENVELOPE__BODY_PULL:
		return pull_is_sound(e->pull);
	case TRIB__V1__ENVELOPE__BODY_CREDIT:
		return e->credit->total_bytes <= COUNTER_MAX;
	case TRIB__V1__ENVELOPE__BODY_HEARTBEAT:
		return heartbeat_is_sound(e->heartbeat);
	case TRIB__V1__ENVELOPE__BODY_ENROLL:
		return enroll_is_sound(e->enroll);
	case TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY:
		return enroll_reply_is_sound(e->enroll_reply);
	case TRIB__V1__ENVELOPE__BODY_REFUSE:
		return refuse_is_sound(e->refuse);
	case TRIB__V1__ENVELOPE__BODY_ROSTER:
		return signed_is_sound(e->roster);
	case TRIB__V1__ENVELOPE__BODY_DIRECTORY:
		return signed_is_sound(e->directory);
	case TRIB__V1__ENVELOPE__BODY_BACKUP_REPORT:
		return signed_is_sound(e->backup_report);
	case TRIB__V1__ENVELOPE__BODY_WATERMARK:
		return watermark_is_sound(e->watermark);
	case TRIB__V1__ENVELOPE__BODY_HOST_LINK:
		return stream_is_sound(e->host_link->stream);
	case TRIB__V1__ENVELOPE__BODY_PRESENT:
		return present_is_sound(e->present);
	case TRIB__V1__ENVELOPE__BODY_CLONE:
		return e->clone->duplicate == NULL || run_is_name(e->clone->duplicate);
	case TRIB__V1__ENVELOPE__BODY_ASK_BACK:
		return e->ask_back->log == NULL || pull_is_sound(e->ask_back->log);
	case TRIB__V1__ENVELOPE__BODY_BACK:
		return back_is_sound(e->back);
	case TRIB__V1__ENVELOPE__BODY_RESUME:
		return resume_is_sound(e->resume);
	case TRIB__V1__ENVELOPE__BODY_WANT:
		return small_signed_is_sound(e->want);
	case TRIB__V1__ENVELOPE__BODY_WANT_END:
		return want_end_is_sound(e->want_end);
	case TRIB__V1__ENVELOPE__BODY__NOT_SET:
	case _TRIB__V1__ENVELOPE__BODY__CASE_IS_INT_SIZE:
		break;
	}
	return false;
}
