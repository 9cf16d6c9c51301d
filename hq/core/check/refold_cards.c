/* Follows what HQ decided about cards, merged accounts and the old system. Called by refold.c and hq/io/check. */
#include <string.h>

#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "hq/core/check/refold_private.h"

static struct refold_decided *decided_at(struct refold *r, const uint8_t *id)
{
	return growing_at(&r->decided, id);
}

const uint8_t *refold_root(struct refold *r, const uint8_t *id, uint8_t ret[ACCOUNT_ID_BYTES])
{
	const struct refold_decided *d;

	memcpy(ret, id, ACCOUNT_ID_BYTES);
	while ((d = growing_find(&r->decided, ret)) != NULL && d->is_merged)
		memcpy(ret, d->merged_into, ACCOUNT_ID_BYTES);
	return ret;
}

/* Decisions that were booked again may stand in another order than their numbers. */
static void set_state(struct refold *r, const Trib__V1__Entry *e, const uint8_t *card,
		      enum card_state to)
{
	struct refold_decided *d = decided_at(r, card);

	if (d->no == 0)
		memcpy(d->account, e->account.data, ACCOUNT_ID_BYTES);
	if (to == CARD_REPLACED || (d->state != CARD_REPLACED && d->no < e->decision->no))
		d->state = to;
	if (d->no < e->decision->no)
		d->no = e->decision->no;
}

static void merge(struct refold *r, const uint8_t *account, const uint8_t *into)
{
	uint8_t gone[ACCOUNT_ID_BYTES], stays[ACCOUNT_ID_BYTES];
	struct refold_decided *d;

	(void)refold_root(r, account, gone);
	(void)refold_root(r, into, stays);
	(void)decided_at(r, stays); /* add_effect() lets it have lots that were issued to `gone` */
	d = decided_at(r, gone);
	d->is_merged = memcmp(gone, stays, sizeof(gone)) != 0;
	memcpy(d->merged_into, stays, sizeof(stays));
}

/* As trib.is_imported_since(). */
static bool is_imported_since(struct refold *r, const Trib__V1__Entry *e)
{
	return decided_at(r, e->account.data)->taken_no > e->decision->no;
}

static void take_change(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *b)
{
	const Trib__V1__CardChanged *c = e->card_changed;

	if (c->action == TRIB__V1__CARD_ACTION__CARD_BLOCK)
		set_state(r, e, e->card.data, CARD_BLOCKED);
	else if (c->action == TRIB__V1__CARD_ACTION__CARD_UNBLOCK)
		set_state(r, e, e->card.data, CARD_ACTIVE);
	else if (c->action == TRIB__V1__CARD_ACTION__CARD_REPLACE)
		set_state(r, e, e->card.data, CARD_REPLACED);
	else if (c->action == TRIB__V1__CARD_ACTION__CARD_SEND_BACK && !is_imported_since(r, e))
		decided_at(r, e->account.data)->is_sent_back = true;
	else if (c->action == TRIB__V1__CARD_ACTION__CARD_CLOSE)
		decided_at(r, e->account.data)->is_closed = true;
	if (c->new_card_masked != NULL) {
		const struct refold_card_name card = { c->new_card.data, c->new_card_sealed,
						       c->new_card_masked };

		set_state(r, e, c->new_card.data, CARD_ACTIVE);
		memcpy(decided_at(r, c->new_card.data)->account, e->account.data, ACCOUNT_ID_BYTES);
		refold_name_card(r, card, &e->account, b);
	}
	if (c->has_into)
		merge(r, e->account.data, c->into.data);
	if (c->has_pin_sealed)
		refold_set_pin(r, c->has_into ? c->into.data : e->account.data, e->decision->no,
			       c->pin_sealed);
}

static void take_move(struct refold *r, const Trib__V1__Entry *e)
{
	const Trib__V1__Moved *m = e->moved;
	Trib__V1__Entry arrival = *e;

	arrival.account = m->into;
	refold_returned(r, &arrival);
	for (size_t i = 0; i < e->n_effects; i++) {
		struct holding_key key = holding_key_of(&arrival, e->effects[i]);

		if (key.unit == TRIB__V1__UNIT__UNIT_POINTS)
			continue;
		key.lot = lot_uncredit(key.lot);
		key.node = lot_holder(key.lot);
		(void)growing_at(key.node != 0 ? &r->inherited : &r->pool, &key);
	}
	if (m->points_owed != 0) {
		((struct refold_account *)growing_at(&r->accounts, m->into.data))->points_owed +=
			m->points_owed;
		refold_debt_at(r, m->holder, m->into.data)->owed += m->points_owed;
	}
}

void refold_inherit(struct refold *r, int32_t store)
{
	for (size_t i = 0; i < growing_n(&r->inherited); i++) {
		const struct holding_key *key = growing_row(&r->inherited, i);

		if (holder_node(key->node) == store)
			((struct refold_holding *)growing_at(&r->holdings, key))->is_inherited =
				true;
	}
}

static void add_amounts(const Trib__V1__Entry *e, int64_t sign, int64_t to[3])
{
	for (size_t i = 0; i < e->n_effects; i++) {
		to[e->effects[i]->unit == TRIB__V1__UNIT__UNIT_POINTS ? 2 : 0] +=
			sign * e->effects[i]->principal;
		to[1] += sign * e->effects[i]->bonus;
	}
}

static void issue_lot(struct refold *r, const Trib__V1__Entry *e, const Trib__V1__SliceEffect *s)
{
	struct refold_lot *lot = growing_at(&r->lots, &(struct refold_lot_key){ s->lot, s->unit });
	struct holding_key key = holding_key_of(e, s);

	refold_set_terms(growing_at(&r->pool, &key), s->terms);
	lot->issued_principal = s->principal;
	lot->issued_bonus = s->bonus;
}

static void issue_lots(struct refold *r, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];

		if (s->unit != TRIB__V1__UNIT__UNIT_POINTS && s->principal + s->bonus > 0)
			issue_lot(r, e, s);
	}
}

static void take_issue(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *b)
{
	const Trib__V1__Issued *x = e->issued;
	struct refold_decided *d = decided_at(r, e->account.data);

	d->is_taken_over = true;
	d->is_waiting = x->is_waiting;
	d->is_sent_back = false;
	d->store = x->store;
	d = decided_at(r, e->card.data);
	d->is_card_taken = true;
	d->taken_no = e->decision->no;
	memcpy(d->takeover.account, e->account.data, ACCOUNT_ID_BYTES);
	d->takeover.store = x->store;
	d->takeover.is_waiting = x->is_waiting;
	memset(d->taken, 0, sizeof(d->taken));
	memset(d->returned, 0, sizeof(d->returned));
	add_amounts(e, 1, d->taken);
	issue_lots(r, e);
	if (x->opened != NULL)
		refold_open_account(r, e, x->opened, x->store, b);
	if (x->needs_pin)
		refold_set_pin(r, e->account.data, e->decision->no, (ProtobufCBinaryData){ 0 });
	if (x->tier != NULL)
		refold_set_tier(r, e->account.data, x->tier);
	if (x->account_type != NULL)
		refold_set_type(r, e->account.data, x->account_type);
	if (x->brings_member)
		((struct refold_account *)growing_at(&r->accounts, e->account.data))->has_member =
			true;
}

void refold_cards(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *b)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED)
		take_change(r, e, b);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_MOVED)
		take_move(r, e);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED && entry_package(e) == NULL)
		take_issue(r, e, b);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED ||
		 e->body_case == TRIB__V1__ENTRY__BODY_ADJUSTED ||
		 e->body_case == TRIB__V1__ENTRY__BODY_REWARDED ||
		 e->body_case == TRIB__V1__ENTRY__BODY_COUPON_ISSUED)
		issue_lots(r, e);
	else if (refund_new_lot(e) != NULL)
		issue_lot(r, e, refund_new_lot(e));
	else if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_OUT && entry_package(e) == NULL &&
		 !is_imported_since(r, e))
		add_amounts(e, -1, decided_at(r, e->account.data)->returned);
}
