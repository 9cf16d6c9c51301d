#include "hq/io/cards/transfers.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/membership_rows.h"
#include "hq/io/streams.h"

#define WAIT_MS 8000
#define RECALL_EVERY_MS 500 /* a store refuses a recall while it sells on the card */

void transfers_init(struct transfer *t, const struct card_request *r)
{
	*t = (struct transfer){ .request = r, .until_ms = hq_mono_ms() + WAIT_MS };
	/* If the holder does not answer, the refusal must reach the till while that still waits. */
	if (r->want != NULL && r->want->ttl_ms / 3 * 2 < WAIT_MS)
		t->until_ms = hq_mono_ms() + r->want->ttl_ms / 3 * 2;
	if (txn_parse(r->of_txn, t->store, &t->incarnation, &t->seq) < 0)
		t->store[0] = '\0'; /* so nothing is found */
}

json_t *transfers_param(const struct transfer *t)
{
	return json_pack("{s:s, s:I, s:I}", "of_store", t->store, "of_incarnation",
			 (json_int_t)t->incarnation, "of_seq", (json_int_t)t->seq);
}

/* ---- reading ---- */

static int64_t number_of(const json_t *row, const char *name)
{
	return json_integer_value(json_object_get(row, name));
}

static bool is_account(const json_t *row, const char *name, const uint8_t *account)
{
	uint8_t named[ACCOUNT_ID_BYTES];

	return account_parse(json_text(row, name), named) == 0 &&
	       memcmp(named, account, sizeof(named)) == 0;
}

/* An offline store may put a use back into a cancelled package. What was paid for that package is only in the
 * giver's entries, so it must stay there. */
static bool is_cancelled(int64_t lot, const json_t *entries)
{
	static uint8_t bytes[ENTRY_MAX_BYTES];
	struct lot_record record = { .lot = lot };
	size_t n = 1, len;

	for (size_t i = 0; i < json_array_size(entries); i++) {
		const char *hex = json_string_value(json_array_get(entries, i));
		Trib__V1__Entry *e;

		if (sodium_hex2bin(bytes, sizeof(bytes), hex, strlen(hex), NULL, &len, NULL) != 0)
			return true;
		e = xcheck(trib__v1__entry__unpack(NULL, len, bytes)); /* it was booked */
		(void)!lot_records_add(&record, 1, &n, e); /* other lots are left out */
		trib__v1__entry__free_unpacked(e, NULL);
	}
	return record.refunds > 0;
}

static void read_package(struct transfer *t, const json_t *row)
{
	const json_t *held = json_object_get(row, "held");

	t->terms.has_lot = 1;
	t->terms.lot = number_of(row, "lot");
	snprintf(t->item, sizeof(t->item), "%s", json_text(row, "item"));
	t->follows = (uint64_t)number_of(row, "follows");
	t->bonus = 0;
	for (size_t i = 0; i < json_array_size(held); i++) {
		t->terms.amount += number_of(json_array_get(held, i), "principal");
		t->bonus += number_of(json_array_get(held, i), "bonus");
	}
	if (!is_cancelled(t->terms.lot, json_object_get(row, "entries")))
		t->terms.quantity = (t->terms.amount + t->bonus) / number_of(row, "per_use");
}

static void read_membership(struct transfer *t, const json_t *row)
{
	const Trib__V1__MembershipFacts *f = membership_rows_read(json_text(row, "memberships"));
	Trib__V1__Transfer *x = &t->terms;

	x->has_of_node = x->has_of_incarnation = x->has_of_seq = x->has_rest = x->has_days_used = 1;
	x->of_node = (int32_t)number_of(row, "node");
	x->of_incarnation = t->incarnation;
	x->of_seq = t->seq;
	x->rest = number_of(row, "rest");
	for (size_t i = 0; i < f->n_sold; i++) {
		const Trib__V1__MembershipFact *m = f->sold[i];

		if (m->node != x->of_node || m->incarnation != t->incarnation || m->seq != t->seq ||
		    m->has_given_on)
			continue;
		snprintf(t->item, sizeof(t->item), "%s",
			 m->node != 0 ? m->membership->plan : m->membership->tier);
		x->quantity = membership_days_left(m, x->day);
		x->days_used = membership_days_used(m, x->day);
		x->amount = membership_price_left(m, x->day);
	}
}

/* ---- recalling ---- */

/* The host that has this element of `held`, under the account *ret_account. NULL: the pool has it. */
static struct hq_stream *host_of(const struct hqd *h, const json_t *row,
				 uint8_t ret_account[ACCOUNT_ID_BYTES])
{
	int32_t holder = (int32_t)number_of(row, "holder");

	if (holder == 0 || account_parse(json_text(row, "account"), ret_account) < 0)
		return NULL;
	return streams_find(h, holder_node(holder), holder_incarnation(holder));
}

static enum cancel_reach farthest_of(const struct hqd *h, const json_t *held, const uint8_t *giver,
				     char ret_store[STORE_CODE_MAX])
{
	enum cancel_reach farthest = CANCEL_IN_POOL;

	ret_store[0] = '\0';
	for (size_t i = 0; i < json_array_size(held); i++) {
		const json_t *row = json_array_get(held, i);
		uint8_t account[ACCOUNT_ID_BYTES];
		const struct hq_stream *s = host_of(h, row, account);
		/* A sweep brings what the pool has under a merged account. */
		enum cancel_reach where = is_account(row, "account", giver) ? CANCEL_IN_POOL :
									      CANCEL_IN_REACH;

		if (s != NULL)
			where = cards_reach_of(h, s, account);
		if (s != NULL && where >= farthest)
			memcpy(ret_store, s->code, sizeof(s->code));
		if (where > farthest)
			farthest = where;
	}
	return farthest;
}

static void recall(struct transfer *t, const json_t *held, struct card_batch *b)
{
	Trib__V1__ReceiptName name = TRIB__V1__RECEIPT_NAME__INIT;

	name.store = t->store;
	name.has_incarnation = name.has_seq = 1;
	name.incarnation = t->incarnation;
	name.seq = t->seq;
	t->recall_ms = hq_mono_ms() + RECALL_EVERY_MS;
	for (size_t i = 0; i < json_array_size(held); i++) {
		uint8_t account[ACCOUNT_ID_BYTES];
		struct hq_stream *s = host_of(b->h, json_array_get(held, i), account);

		if (s != NULL && t->terms.has_lot)
			cards_recall(b, s, account, TRIB__V1__UNIT__UNIT_VALUE, t->terms.lot,
				     WAIT_MS);
		else if (s != NULL)
			b->err = down_op_recall_receipt(b->op, s, &name, WAIT_MS);
	}
}

/* ---- deciding ---- */

enum card_outcome transfers_judge(struct transfer *t, const char *read, const uint8_t *giver,
				  const uint8_t *receiver, struct card_batch *b)
{
	json_t *row = json_loads(read, 0, NULL), *held = json_object_get(row, "held");
	bool is_owner = json_text(row, "receiver")[0] == '\0' || is_account(row, "receiver", giver);
	enum card_outcome outcome;

	trib__v1__transfer__init(&t->terms);
	t->terms.receiver =
		(ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)receiver };
	t->terms.day = hq_today();
	t->terms.item = t->item;
	if (number_of(row, "lot") != 0)
		read_package(t, row);
	else
		read_membership(t, row);
	outcome = transfer_decide(&(struct transfer_case){
		.quantity = is_owner ? t->terms.quantity : 0,
		.principal = t->terms.has_lot ? t->terms.amount : 0,
		.receiver = t->receiver,
		.is_repeat = t->request->want == NULL && is_account(row, "receiver", receiver),
		.is_recovering = json_is_true(json_object_get(row, "is_recovering")) ||
				 recovery_may_lack_grants(b->h->recovery),
		.is_paused = json_is_true(json_object_get(row, "is_paused")),
		.needs_approval = t->request->needs_approval,
		.farthest = farthest_of(b->h, held, giver, t->holder),
		.is_overdue = hq_mono_ms() > t->until_ms,
	});
	if (outcome == CARD_UNDECIDED && hq_mono_ms() >= t->recall_ms)
		recall(t, held, b);
	json_decref(row);
	return outcome;
}

static void add_moved(const struct transfer *t, const uint8_t *giver, struct card_batch *b)
{
	Trib__V1__SliceEffect slice = TRIB__V1__SLICE_EFFECT__INIT, *effects = &slice;
	Trib__V1__Moved moved = TRIB__V1__MOVED__INIT;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	slice.lot = t->terms.lot;
	slice.unit = TRIB__V1__UNIT__UNIT_VALUE;
	slice.principal = -t->terms.amount;
	slice.has_bonus = t->bonus != 0;
	slice.bonus = -t->bonus;
	moved.into = t->terms.receiver;
	moved.n_follows = 1;
	moved.follows = &(uint64_t){ t->follows };
	cards_begin_entry(b, giver, &d, &e);
	e.n_effects = 1;
	e.effects = &effects;
	e.body_case = TRIB__V1__ENTRY__BODY_MOVED;
	e.moved = &moved;
	(void)cards_add_entry(b, &e);
}

void transfers_add_rest(const struct transfer *t, const Trib__V1__Entry *given,
			struct card_batch *b)
{
	Trib__V1__CardChanged c = *given->card_changed;
	Trib__V1__Decision d = *given->decision;
	Trib__V1__Entry e = *given;

	d.no++;
	c.action = TRIB__V1__CARD_ACTION__CARD_RECEIVE;
	e.account = e.card = t->terms.receiver;
	e.decision = &d;
	e.card_changed = &c;
	(void)cards_add_entry(b, &e);
	if (t->terms.has_lot)
		add_moved(t, given->account.data, b);
}
