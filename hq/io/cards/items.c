/* Computes what an entry changes in the tables. It reads nothing but the entry, so an entry that
 * has come back after a restore is booked as it was the first time. Called by jobs.c. */
#include <stdio.h>

#include "common/core/ledger/items.h"
#include "common/io/date.h"
#include "hq/io/cards/cards_private.h"

static json_t *id_of(ProtobufCBinaryData id)
{
	return id.len > 0 ? sqljson_uuid(id.data) : NULL;
}

static void set_number(json_t *item, ProtobufCBinaryData sealed, const char *masked)
{
	sqljson_set(item, json_pack("{s:o, s:s}", "sealed", sqljson_bytea(sealed.data, sealed.len),
				    "masked", masked));
}

static json_t *numbers_of(const int64_t *list, size_t n)
{
	json_t *numbers = json_array();

	for (size_t i = 0; i < n; i++)
		sqljson_append(numbers, json_integer(list[i]));
	return numbers;
}

static void set_pause(json_t *item, const Trib__V1__PauseChange *p)
{
	sqljson_set(item, json_pack("{s:{s:i, s:i, s:o, s:o, s:o}}", "pause", "first_day",
				    p->first_day, "last_day", p->last_day, "periods",
				    numbers_of(p->periods, p->n_periods), "lots",
				    numbers_of(p->lots, p->n_lots), "ended",
				    numbers_of(p->ended, p->n_ended)));
	sqljson_set(json_object_get(item, "pause"),
		    json_pack("{s:s?, s:o?, s:o?}", "tier", p->tier, "lot",
			      p->has_lot ? json_integer(p->lot) : NULL, "adds_to",
			      p->has_adds_to ? json_integer(p->adds_to) : NULL));
}

static void set_changed(json_t *item, const Trib__V1__CardChanged *c)
{
	sqljson_set(item,
		    json_pack("{s:s, s:o*, s:o*, s:o*}", "what", card_action_name(c->action),
			      "new_card", id_of(c->new_card), "into_account", id_of(c->into), "pin",
			      c->has_pin_sealed ?
				      sqljson_bytea(c->pin_sealed.data, c->pin_sealed.len) :
				      NULL));
	if (c->is_unproven)
		sqljson_set(item, json_pack("{s:b}", "is_unproven", true));
	if (c->pause != NULL)
		set_pause(item, c->pause);
	if (c->new_card_masked != NULL)
		set_number(item, c->new_card_sealed, c->new_card_masked);
}

static void set_transfer(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__Transfer *t = transfer_of(e);
	char day[DATE_TEXT_BYTES];
	json_t *row;

	date_format(t->day, day);
	row = json_pack("{s:o, s:s, s:s, s:I, s:I}", "receiver", id_of(t->receiver), "day", day,
			"item", t->item, "quantity", (json_int_t)t->quantity, "amount",
			(json_int_t)t->amount);
	if (t->has_lot)
		sqljson_set(row, json_pack("{s:I}", "lot", (json_int_t)t->lot));
	else
		sqljson_set(row, json_pack("{s:i, s:I, s:I, s:i}", "store", t->of_node,
					   "incarnation", (json_int_t)t->of_incarnation, "seq",
					   (json_int_t)t->of_seq, "days_used", t->days_used));
	sqljson_set(item, json_pack("{s:o, s:o}", "transfer", row, "receipt", cards_receipt_of(e)));
}

json_t *cards_receipt_of(const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *b = entry_refund(e);
	const Trib__V1__Transfer *t = transfer_of(e);

	if (t != NULL && t->of_node != 0)
		return json_pack("[i, I, I, I]", t->of_node, (json_int_t)t->of_incarnation,
				 (json_int_t)t->of_seq, (json_int_t)t->rest);
	if (b == NULL)
		return json_null();
	return json_pack("[i, I, I, I]", b->of_node, (json_int_t)b->of_incarnation,
			 (json_int_t)b->of_seq, (json_int_t)(b->amount + b->rest));
}

/* The rows for trib.put_back, as put_back_visit() computes those of a store. */
static json_t *put_back_of(const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *b = entry_refund(e);
	Trib__V1__SliceBack **back;
	size_t n = entry_slices_back(e, &back);
	json_t *rows = json_array();

	if (b != NULL && b->for_services > 0)
		sqljson_append(rows, json_pack("[i, I, I]", 0, (json_int_t)b->for_services,
					       (json_int_t)refund_off(b)));
	if (b != NULL && refund_off_by_hq(b) > 0)
		sqljson_append(rows, json_pack("[i, I, i]", -entry_revenue_store(e),
					       (json_int_t)refund_off_by_hq(b), 0));
	for (size_t i = 0; i < n; i++) {
		const Trib__V1__SliceBack *s = back[i];
		int64_t lot = lot_uncredit(s->lot);

		sqljson_append(rows,
			       json_pack("[I, I, I]", (json_int_t)lot,
					 (json_int_t)(s->principal + s->bonus + s->expired_bonus),
					 (json_int_t)(s->lot == lot ? s->principal : 0)));
	}
	return rows;
}

static json_t *returned_of(const Trib__V1__Refund *b)
{
	static uint8_t bytes[ENTRY_MAX_BYTES];

	return b->returned != NULL ?
		       sqljson_bytea(bytes, trib__v1__returned__pack(b->returned, bytes)) :
		       NULL;
}

static void set_refund(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *b = e->refund;

	sqljson_set(item,
		    json_pack("{s:s, s:o, s:I, s:I, s:i, s:o*}", "what", "refund", "receipt",
			      cards_receipt_of(e), "amount", (json_int_t)b->amount, "seq",
			      (json_int_t)e->seq, "business_day", e->business_day, "days_used",
			      b->has_days_used ? json_integer(b->days_used) : NULL));
	sqljson_set(item,
		    json_pack("{s:o, s:o*, s:I, s:o*}", "put_back", put_back_of(e), "returned",
			      returned_of(b), "points", (json_int_t)b->points_returned, "saved",
			      b->has_saved ? json_integer(b->saved) : NULL));
}

/* The numbers for trib.note_savings(). */
static json_t *savings_of(const Trib__V1__Entry *e)
{
	json_t *numbers = json_array();

	for (size_t i = 0; i < e->n_savings; i++) {
		sqljson_append(numbers, json_integer(e->savings[i]->node));
		sqljson_append(numbers, json_integer(e->savings[i]->incarnation));
		sqljson_append(numbers, json_integer((json_int_t)e->savings[i]->seq));
		sqljson_append(numbers, json_integer(e->savings[i]->amount));
		sqljson_append(numbers, json_integer(e->node));
	}
	return numbers;
}

json_t *cards_slices_of(const Trib__V1__Entry *e)
{
	json_t *slices = json_array();

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];

		sqljson_append(slices, json_pack("[I, I, I]", (json_int_t)s->lot,
						 (json_int_t)-s->principal, (json_int_t)-s->bonus));
	}
	return slices;
}

/* Each of the item's slices gets its `follows` as a fourth number. */
static void set_moved(json_t *item, const Trib__V1__Moved *m)
{
	sqljson_set(item, json_pack("{s:o, s:I, s:i}", "into_account", id_of(m->into), "points",
				    (json_int_t)m->points_owed, "holder", m->holder));
	for (size_t i = 0; i < m->n_follows; i++)
		sqljson_append(json_array_get(json_object_get(item, "slices"), i),
			       json_integer((json_int_t)m->follows[i]));
}

static void set_leaving(json_t *item, const Trib__V1__Entry *e)
{
	sqljson_set(item, json_pack("{s:s, s:o}", "what", e->n_effects > 0 ? "sweep" : "debt",
				    "slices", cards_slices_of(e)));
	if (e->body_case == TRIB__V1__ENTRY__BODY_ADJUSTED)
		sqljson_set(item, json_pack("{s:s}", "what", "adjust"));
	if (e->body_case == TRIB__V1__ENTRY__BODY_RECOUPED)
		sqljson_set(item, json_pack("{s:s}", "what", "recoup"));
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		sqljson_set(item,
			    json_pack("{s:s, s:I}", "what",
				      e->decision->request != NULL ? "pay_out" : "cancel_package",
				      "seq", (json_int_t)e->seq));
	if (refund_new_lot(e) != NULL)
		sqljson_set(item, json_pack("{s:I}", "lot", (json_int_t)refund_new_lot(e)->lot));
	if (entry_by_balance(e) > 0)
		sqljson_set(item, json_pack("{s:o}", "put_back", put_back_of(e)));
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		set_refund(item, e);
	if (e->n_savings > 0)
		sqljson_set(item, json_pack("{s:o}", "savings", savings_of(e)));
	if (e->body_case == TRIB__V1__ENTRY__BODY_MOVED)
		set_moved(item, e->moved);
}

static json_t *lot_of(const Trib__V1__SliceEffect *s)
{
	if (s->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return json_pack("{s:I}", "points", (json_int_t)s->principal);
	return json_pack("{s:I, s:I, s:I, s:o}", "lot", (json_int_t)s->lot, "principal",
			 (json_int_t)s->principal, "bonus", (json_int_t)s->bonus, "expires",
			 s->terms->has_expires ? json_integer(s->terms->expires) : json_null());
}

static void set_issued(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__Issued *x = e->issued;

	sqljson_set(item, json_pack("{s:s, s:i, s:b, s:b, s:b, s:s*, s:s*, s:i}", "what", "issued",
				    "store", x->store, "is_waiting", x->is_waiting, "is_prefunded",
				    x->is_prefunded, "has_member",
				    x->opened != NULL ? x->opened->has_member : x->brings_member,
				    "pin", x->needs_pin ? "" : NULL, "tier", x->tier, "tier_until",
				    x->tier_until));
	if (x->membership != NULL)
		sqljson_set(item, json_pack("{s:s, s:i, s:i}", "paid_tier", x->membership->tier,
					    "paid_from", x->membership->first_day, "paid_until",
					    x->membership->last_day));
	for (size_t i = 0; i < e->n_effects; i++)
		sqljson_set(item, lot_of(e->effects[i]));
	if (x->opened == NULL) {
		sqljson_set(item, json_pack("{s:s*}", "account_type", x->account_type));
		return;
	}
	set_number(item, x->opened->card_sealed, x->opened->card_masked);
	sqljson_set(item, json_pack("{s:s}", "account_type", x->opened->account_type));
}

static void set_taken_package(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__SliceEffect *s = entry_package(e);

	sqljson_set(item, lot_of(s));
	sqljson_set(item,
		    json_pack("{s:s, s:i, s:{s:s, s:I, s:o*}}", "what", "taken_package", "store",
			      e->issued->store, "taken_terms", "item", s->terms->item, "per_use",
			      (json_int_t)s->terms->per_use, "last_day",
			      s->terms->has_last_day ? json_integer(s->terms->last_day) : NULL));
}

static void set_coupon(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__SliceEffect *s = e->effects[0];

	sqljson_set(item, json_pack("{s:s, s:I, s:s, s:i, s:o}", "what", "coupon", "lot",
				    (json_int_t)s->lot, "rule", s->terms->item, "issued_on",
				    e->coupon_issued->day, "expires",
				    s->terms->has_last_day ? json_integer(s->terms->last_day) :
							     json_null()));
}

static void set_rewarded(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__SliceEffect *s = e->effects[0];
	int32_t last_day;

	sqljson_set(item, json_pack("{s:s, s:I}", "what", "reward", "lot", (json_int_t)s->lot));
	sqljson_set(item, lot_of(s));
	if (points_lot_expires(s->lot, &last_day) == 0 && last_day != LOT_NEVER)
		sqljson_set(item, json_pack("{s:i}", "expires", last_day));
}

json_t *cards_item_of(const Trib__V1__Entry *e)
{
	const Trib__V1__Decision *d = e->decision;
	json_t *item = json_pack("{s:I, s:I, s:o, s:o*, s:s*, s:s*, s:s*}", "no", (json_int_t)d->no,
				 "at_ms", (json_int_t)d->at_ms, "account", id_of(e->account),
				 "card", id_of(e->card), "request", d->request, "by", d->by,
				 "reason", d->reason);

	if (d->has_store)
		sqljson_set(item,
			    json_pack("{s:i, s:o}", "asker", d->store, "fingerprint",
				      sqljson_bytea(e->fingerprint.data, e->fingerprint.len)));
	if (d->reward != NULL)
		sqljson_set(item,
			    json_pack("{s:s, s:i, s:s*}", "campaign", d->reward->campaign,
				      "issued_on", d->reward->day, "call_key", d->reward->key));
	if (transfer_of(e) != NULL)
		set_transfer(item, e);
	if (e->has_lane)
		sqljson_set(item, json_pack("{s:I}", "lane", (json_int_t)e->lane));
	if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED)
		set_changed(item, e->card_changed);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED && entry_package(e) != NULL)
		set_taken_package(item, e);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED)
		set_issued(item, e);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_COUPON_ISSUED)
		set_coupon(item, e);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_REWARDED)
		set_rewarded(item, e);
	else
		set_leaving(item, e);
	return item;
}
