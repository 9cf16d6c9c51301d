#include "common/core/ledger/entry.h"

#include <stdbool.h>
#include <string.h>

#include "common/core/chain.h"
#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/shift.h"
#include "common/core/ledger/sold.h"
#include "common/core/money.h"
#include "common/core/pickup.h"
#include "common/core/wire_check.h"

/* Times from year 1 to 9999, days from about 1700 to 4700: every database can show them. */
#define WALL_MIN_MS INT64_C(-62135596800000)
#define WALL_MAX_MS INT64_C(253402300799999)
#define DAY_MIN (-100000)
#define DAY_MAX 1000000

int entry_kind(const Trib__V1__Entry *e)
{
	return (int)e->body_case; /* the oneof's case equals the body's field number */
}

int32_t entry_holder(const Trib__V1__Entry *e)
{
	return holder_of(e->node, e->late_of != NULL ? e->late_of->incarnation : e->incarnation);
}

int32_t entry_holder_of(const Trib__V1__Entry *e, int32_t maker)
{
	return maker == holder_of(e->node, e->incarnation) ? maker : entry_holder(e);
}

int32_t entry_slice_holder(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *s)
{
	return e->late_of != NULL && s->lot > 0 ? entry_holder_of(e, lot_holder(s->lot)) :
						  entry_holder(e);
}

int entry_order_verb(const Trib__V1__Entry *e)
{
	const struct entry_kind *k = kind_of(e);

	return k != NULL && !e->has_cancels ? (int)k->verb : ORDER_NONE;
}

int entry_record_verb(const Trib__V1__Entry *e)
{
	return e->has_cancels ? (int)e->cancels : (int)kind_record_verb(kind_of(e));
}

int64_t entry_amount(const Trib__V1__Entry *e)
{
	const struct entry_kind *k = kind_of(e);

	return k != NULL && k->amount != NULL ? k->amount(e) : 0;
}

const Trib__V1__Refund *entry_refund(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		return e->reversal->what_case == TRIB__V1__REVERSAL__WHAT_REFUND ?
			       e->reversal->refund :
			       NULL;
	return e->body_case == TRIB__V1__ENTRY__BODY_REFUND ? e->refund : NULL;
}

const Trib__V1__RefundTopUp *entry_refund_top_up(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		return e->reversal->what_case == TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP ?
			       e->reversal->refund_top_up :
			       NULL;
	return e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP ? e->refund_top_up : NULL;
}

int64_t entry_by_balance(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		return e->top_up->from_balance;
	return entry_refund_top_up(e) != NULL ? entry_refund_top_up(e)->to_balance : 0;
}

int64_t entry_order_amount(const Trib__V1__Entry *e)
{
	int64_t sum; /* an entry in quarantine may have any numbers */

	return money_add(entry_amount(e), entry_by_balance(e), &sum) == 0 ? sum : 0;
}

bool entry_is_purchase(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
	       (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP && e->top_up->from_balance > 0);
}

size_t entry_slices_back(const Trib__V1__Entry *e, Trib__V1__SliceBack ***ret_list)
{
	const Trib__V1__Refund *sale = entry_refund(e);
	const Trib__V1__RefundTopUp *top_up = entry_refund_top_up(e);

	if (sale != NULL) {
		*ret_list = sale->back;
		return sale->n_back;
	}
	*ret_list = top_up != NULL ? top_up->slices_back : NULL;
	return top_up != NULL ? top_up->n_slices_back : 0;
}

const Trib__V1__Queued *entry_queued(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_ORDER_CANCELLED)
		return e->order_cancelled->queued;
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE ? e->sale->queued : NULL;
}

int entry_pack(const Trib__V1__Entry *e, uint8_t *buf, size_t cap, size_t *ret_len)
{
	size_t len = trib__v1__entry__get_packed_size(e);

	if (len > cap || len > ENTRY_MAX_BYTES)
		return ERR_FULL;
	*ret_len = trib__v1__entry__pack(e, buf);
	return 0;
}

static size_t utf8_sequence(const uint8_t *s)
{
	if (s[0] < 0x80)
		return s[0] >= 0x20 && s[0] != 0x7f;
	if (s[0] >= 0xc2 && s[0] <= 0xdf)
		return (s[1] & 0xc0) == 0x80 && !(s[0] == 0xc2 && s[1] < 0xa0) ? 2 : 0;
	if (s[0] >= 0xe0 && s[0] <= 0xef) {
		if ((s[1] & 0xc0) != 0x80 || (s[2] & 0xc0) != 0x80)
			return 0;
		if ((s[0] == 0xe0 && s[1] < 0xa0) || (s[0] == 0xed && s[1] > 0x9f))
			return 0; /* overlong; surrogates */
		return 3;
	}
	if (s[0] >= 0xf0 && s[0] <= 0xf4) {
		if ((s[1] & 0xc0) != 0x80 || (s[2] & 0xc0) != 0x80 || (s[3] & 0xc0) != 0x80)
			return 0;
		if ((s[0] == 0xf0 && s[1] < 0x90) || (s[0] == 0xf4 && s[1] > 0x8f))
			return 0;
		return 4;
	}
	return 0;
}

int text_is_valid(const char *text, size_t max)
{
	const uint8_t *s = (const uint8_t *)text;

	if (strnlen(text, max + 1) > max)
		return 0;
	while (*s != '\0') {
		size_t n = utf8_sequence(s);

		if (n == 0)
			return 0;
		s += n;
	}
	return 1;
}

static int optional_text(const char *s, size_t max)
{
	return s == NULL || text_is_valid(s, max);
}

static int is_day(int64_t day)
{
	return day >= DAY_MIN && day <= DAY_MAX;
}

static int is_wall(int64_t ms)
{
	return ms >= WALL_MIN_MS && ms <= WALL_MAX_MS;
}

static int item_is_sound(const Trib__V1__LotTerms *t)
{
	if (t->item == NULL)
		return !t->has_per_use && !t->has_last_day;
	return t->item[0] != '\0' && text_is_valid(t->item, LOT_ITEM_MAX) &&
	       money_is_amount(t->per_use, 1) && (!t->has_last_day || is_day(t->last_day));
}

int terms_are_sound(const Trib__V1__LotTerms *t)
{
	return item_is_sound(t) && t->issuer >= 0 && t->principal >= 0 && t->bonus >= 0 &&
	       is_wall(t->issued_ms) && (!t->has_expires || is_day(t->expires)) &&
	       (!t->has_principal_expires || is_day(t->principal_expires)) && bearers_are_sound(t);
}

static int effects_are_sound(const Trib__V1__Entry *e)
{
	if (e->n_effects > ENTRY_MAX_EFFECTS || (e->n_effects > 0 && !e->has_account))
		return 0;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];

		if (s->unit != TRIB__V1__UNIT__UNIT_VALUE &&
		    s->unit != TRIB__V1__UNIT__UNIT_POINTS && s->unit != TRIB__V1__UNIT__UNIT_USES)
			return 0;
		if (s->unit != TRIB__V1__UNIT__UNIT_VALUE && s->bonus != 0)
			return 0;
		if (s->lot == 0 || (s->terms != NULL && !terms_are_sound(s->terms)))
			return 0;
		for (size_t j = 0; j < i; j++) {
			if (e->effects[j]->lot == s->lot && e->effects[j]->unit == s->unit)
				return 0;
		}
	}
	return 1;
}

static const char *seal_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__DaySealed *b = e->day_sealed;

	if (b->n_ranges > SEAL_MAX_RANGES || b->n_totals > SEAL_MAX_TOTALS)
		return "a seal has too many ranges or totals";
	if (!is_day(b->day))
		return "a date is out of range";
	for (size_t i = 0; i < b->n_ranges; i++) {
		const Trib__V1__SeqRange *x = b->ranges[i];

		if (x->head.len != HEAD_BYTES || x->incarnation > INCARNATION_MAX ||
		    x->first_seq > LOT_SEQ_MAX || x->last_seq > LOT_SEQ_MAX)
			return "a sealed range is out of bounds";
	}
	for (size_t i = 0; i < b->n_totals; i++) {
		const Trib__V1__SealedTotal *x = b->totals[i];

		if (x->kind < 0 || x->kind > INT16_MAX || x->tender < 0 || x->tender > INT16_MAX ||
		    x->unit < 0 || x->unit > INT16_MAX || x->count < 0 ||
		    !optional_text(x->operator_, OPERATOR_MAX))
			return "a sealed total is out of bounds";
	}
	if (b->n_differences > SEAL_MAX_DIFFERENCES || b->n_differences > b->different ||
	    b->different > INT32_MAX || b->listed > INT32_MAX ||
	    b->n_unanswered > SEAL_MAX_UNANSWERED)
		return "a seal names too many orders";
	for (size_t i = 0; i < b->n_differences; i++) {
		const Trib__V1__OrderDifference *x = b->differences[i];

		if (x->verb > INT8_MAX || !text_is_valid(x->order_no, ORDER_NO_MAX) ||
		    !money_is_amount(x->pos, 0) || !money_is_amount(x->journal, 0))
			return "a sealed difference is out of bounds";
	}
	for (size_t i = 0; i < b->n_unanswered; i++) {
		if (b->unanswered[i] >= e->seq)
			return "a seal names a later entry";
	}
	return NULL;
}

static const char *pin_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__PinEvent *b = e->pin_event;

	if (b->result != TRIB__V1__PIN_RESULT__PIN_FAILED &&
	    b->result != TRIB__V1__PIN_RESULT__PIN_LOCKED)
		return "a PIN event has an unknown result";
	if (b->failures > INT32_MAX || (b->has_locked_until_ms && !is_wall(b->locked_until_ms)))
		return "a PIN event is out of bounds";
	return NULL;
}

static const char *handed_over_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__ReceiptHandedOver *b = e->receipt_handed_over;
	bool is_own = !b->has_of_node || b->of_node == e->node;

	if (!e->has_account || b->of_seq < 1 || b->of_seq > LOT_SEQ_MAX || b->of_incarnation < 1 ||
	    b->of_incarnation > INCARNATION_MAX || !money_is_amount(b->refunded, 0) ||
	    (b->has_of_node && (b->of_node < 1 || b->of_node > NODE_MAX)))
		return "a receipt handed over is out of bounds";
	if (is_own && b->of_incarnation == e->incarnation && b->of_seq >= e->seq)
		return "hands over a receipt that was not sold yet";
	return returned_fault(b->returned);
}

static const char *cancelled_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__OrderCancelled *b = e->order_cancelled;
	bool is_of_earlier_incarnation = b->of_incarnation >= 1 &&
					 b->of_incarnation < e->incarnation &&
					 b->of_seq <= LOT_SEQ_MAX;

	if (b->has_of_seq && (!is_of_earlier_incarnation && b->of_seq >= e->seq))
		return "cancels an entry that was not written yet";
	return order_verb_is_known(b->verb) ? NULL : "cancels an unknown verb";
}

/* These kinds move nothing, so checking the bounds of their bodies is enough. */
const struct entry_kind kind_day_sealed = { .is_from_store = true, .fault = seal_fault };
const struct entry_kind kind_pin_event = { .is_from_store = true, .fault = pin_fault };
const struct entry_kind kind_order_cancelled = {
	.is_from_store = true,
	.fault = cancelled_fault,
};
const struct entry_kind kind_receipt_handed_over = {
	.is_from_store = true,
	.fault = handed_over_fault,
};

static bool queued_is_sound(const Trib__V1__Queued *q)
{
	return money_is_amount(q->amount, 0) && money_is_amount(q->manual_off, 0) &&
	       is_wall(q->at_ms) && optional_text(q->operator_, OPERATOR_MAX) &&
	       optional_text(q->approved_by, OPERATOR_MAX) && optional_text(q->refusal, 64);
}

static bool pickup_is_sound(const Trib__V1__Entry *e)
{
	const Trib__V1__Pickup *p = e->pickup;

	return is_wall(p->at_ms) && is_wall(p->due_ms) && is_day(p->day) && p->no >= 1 &&
	       p->no <= INT32_MAX && online_order_is_number(e->order_no) &&
	       (e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
		e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED);
}

static const char *entry_fault(const Trib__V1__Entry *e)
{
	const struct entry_kind *k;

	if (e->has_account && e->account.len != ACCOUNT_ID_BYTES)
		return "account id is not 16 bytes";
	if (e->card.len != 0 && e->card.len != ACCOUNT_ID_BYTES)
		return "card is not 16 bytes";
	if (e->has_down_head && e->down_head.len != HEAD_BYTES)
		return "down head is not 32 bytes";
	if (e->has_fingerprint && e->fingerprint.len != 16)
		return "fingerprint is not 16 bytes";
	if (e->has_trace_id && e->trace_id.len != 16)
		return "trace id is not 16 bytes";
	if (!optional_text(e->operator_, OPERATOR_MAX) ||
	    !optional_text(e->approved_by, OPERATOR_MAX) ||
	    !optional_text(e->order_no, ORDER_NO_MAX) || !optional_text(e->idempotency_key, 64))
		return "a text of the header is too long, not UTF-8 or has control characters";
	if (!is_day(e->business_day) || !is_wall(e->wall_ms))
		return "a date is out of range";
	if (e->has_cancels && (!order_verb_is_known(e->cancels) || e->order_no == NULL))
		return "cancels an unknown verb, or no order";
	if (e->late_of != NULL &&
	    (e->late_of->incarnation < 1 || e->late_of->incarnation >= e->incarnation))
		return "is rewritten from an incarnation that is not an earlier one";
	if (entry_queued(e) != NULL && !queued_is_sound(entry_queued(e)))
		return "a queued order is out of bounds";
	if (e->pickup != NULL && !pickup_is_sound(e))
		return "a pick-up is out of bounds, or of no online order";
	if (!effects_are_sound(e))
		return "the slice effects are invalid";
	if (e->in_shift != NULL && shift_ref_fault(e) != NULL)
		return shift_ref_fault(e);
	k = kind_of(e);
	return k != NULL && k->fault != NULL ? k->fault(e) : NULL;
}

int entry_check(const Trib__V1__Entry *e, const char **ret_why)
{
	const char *why = entry_fault(e);

	if (why == NULL)
		return 0;
	*ret_why = why;
	return ERR_INVALID;
}

int entry_unpack(const void *bytes, size_t len, int32_t node, uint32_t incarnation, uint64_t seq,
		 struct arena *a, Trib__V1__Entry **ret_entry, const char **ret_why)
{
	Trib__V1__Entry *e;
	int r;

	if (len > ENTRY_MAX_BYTES) {
		*ret_why = "the entry is larger than 64 KiB";
		return ERR_INVALID;
	}
	e = wire_check(&trib__v1__entry__descriptor, bytes, len) == 0 ?
		    trib__v1__entry__unpack(&a->allocator, len, bytes) :
		    NULL;
	if (e == NULL) {
		*ret_why = "the bytes are not an entry";
		return ERR_INVALID;
	}
	if (e->node != node || e->incarnation != incarnation || e->seq != seq) {
		*ret_why = "the entry names another node, incarnation or seq than its place";
		return ERR_INVALID;
	}
	r = entry_check(e, ret_why);
	if (r == 0)
		*ret_entry = e;
	return r;
}
