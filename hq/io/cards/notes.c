/* Keeps a copy (a "note") of each entry about cards in two down logs, from where recovery gets it
 * back after a restore. The note is encrypted, because it may contain card numbers. Called by jobs.c
 * and hq/io/recovery. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/lot_records.h"
#include "common/io/xalloc.h"
#include "hq/io/cards/cards_private.h"
#include "hq/io/sealing.h"
#include "hq/io/streams.h"

#define PURPOSE "trib.card-note.v1"
#define NOTE_BYTES \
	16384 /* a note ends with the entry that passes this; a grant may wait behind it */

static uint8_t plain[ENTRY_MAX_BYTES];

/* ---- down ---- */

static bool can_keep(const struct hqd *h, const struct hq_stream *s)
{
	return s != NULL && s->is_active && streams_is_log_open(h, s);
}

enum { /* why a down log is likely to return a note; a higher sum is better */
	HOST_IS_REACHABLE = 1,
	IS_IN_OTHER_REGION = 2,
	RELAY_IS_UP = 4,
	SAFEST = 7
};

/* A note is safe only when a relay has it. The second copy must outlast the first one's relay. */
static int safety_of(struct hqd *h, const struct hq_stream *s, const struct hq_stream *first)
{
	const struct hq_region *r = can_keep(h, s) ? streams_find_region(h, s->region) : NULL;

	if (r == NULL || s == first)
		return -1;
	if (first == NULL)
		return r->is_up ? SAFEST : 0;
	return RELAY_IS_UP * r->is_up + IS_IN_OTHER_REGION * (s->region != first->region) +
	       HOST_IS_REACHABLE * streams_is_reachable(h, s);
}

/* The safest down log other than `first`, or NULL. Of equals, that of the store that the note is
 * about, or else the next one in turn. */
static struct hq_stream *keeper_of(const struct card_batch *b, const struct hq_stream *first)
{
	struct hqd *h = b->h;
	struct hq_stream *keeper = h->by_node[b->store];
	uint32_t turn = b->own.at.head[0] * 256u + b->own.at.head[1];
	int best = safety_of(h, keeper, first);

	for (uint32_t i = 0; i < h->n_streams && best < SAFEST; i++) {
		struct hq_stream *s = h->streams[(turn + i) % h->n_streams];
		int safety = safety_of(h, s, first);

		if (safety > best) {
			best = safety;
			keeper = s;
		}
	}
	return best >= 0 ? keeper : NULL;
}

static int add_note(struct card_batch *b, struct hq_stream *s, const Trib__V1__CardNote *note)
{
	static uint8_t sealed[SEALING_EXTRA_BYTES + sizeof(plain)];
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	size_t len = trib__v1__card_note__get_packed_size(note);

	if (len > sizeof(plain))
		return ERR_FULL;
	trib__v1__card_note__pack(note, plain);
	sealing_seal(&b->h->keys, PURPOSE, plain, len, sealed);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE;
	m.card_note = (ProtobufCBinaryData){ SEALING_EXTRA_BYTES + len, sealed };
	return down_op_add(b->op, s, &m);
}

int cards_add_notes(struct card_batch *b)
{
	Trib__V1__CardNote note = TRIB__V1__CARD_NOTE__INIT;
	ProtobufCBinaryData entries[JOURNAL_ROW_MAX], keys[JOURNAL_ROW_MAX];
	struct hq_stream *s = keeper_of(b, NULL), *second = keeper_of(b, s);
	size_t bytes = 0;
	int r = 0;

	note.entries = entries;
	note.old_keys = keys;
	for (size_t i = 0; s != NULL && i < b->own.n_entries && r == 0; i++) {
		const struct journal_row *row = &b->own.entries[i];

		entries[note.n_entries++] =
			(ProtobufCBinaryData){ row->len, (uint8_t *)(uintptr_t)row->bytes };
		keys[note.n_old_keys++] = (ProtobufCBinaryData){
			b->old_keys[i] != NULL ? ACCOUNT_ID_BYTES : 0,
			(uint8_t *)(uintptr_t)(b->old_keys[i] != NULL ? b->old_keys[i] : plain)
		};
		bytes += row->len;
		if (bytes < NOTE_BYTES && i + 1 < b->own.n_entries)
			continue;
		r = add_note(b, s, &note);
		if (r == 0 && second != NULL)
			r = add_note(b, second, &note);
		note.n_entries = note.n_old_keys = bytes = 0;
	}
	return r;
}

/* ---- back ---- */

/* The accounts that the books must have before the entry. */
static json_t *accounts_of(const Trib__V1__Entry *e)
{
	const Trib__V1__CardChanged *c =
		e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED ? e->card_changed : NULL;
	const uint8_t *into = c != NULL                                   ? c->into.data :
			      e->body_case == TRIB__V1__ENTRY__BODY_MOVED ? e->moved->into.data :
									    NULL;

	if ((c != NULL && (c->action == TRIB__V1__CARD_ACTION__CARD_BLOCK ||
			   c->action == TRIB__V1__CARD_ACTION__CARD_UNBLOCK)) ||
	    (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED && e->issued->opened != NULL))
		return json_array();
	if (c != NULL && c->transfer != NULL)
		into = c->transfer->receiver.data;
	if (into == NULL || memcmp(into, e->account.data, ACCOUNT_ID_BYTES) == 0)
		return json_pack("[o]", sqljson_uuid(e->account.data));
	return json_pack("[o, o]", sqljson_uuid(e->account.data), sqljson_uuid(into));
}

/* The older lots that a refund puts value into. */
static json_t *refilled_lots_of(const Trib__V1__Entry *e)
{
	bool is_refund = entry_refund(e) != NULL || entry_refund_top_up(e) != NULL;
	json_t *lots = json_array();

	for (size_t i = 0; is_refund && i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (f->lot > 0 && f->principal + f->bonus > 0 && f != refund_new_lot(e))
			sqljson_append(lots, json_integer(lot_uncredit(f->lot)));
	}
	return lots;
}

/* The highest number decides a card's state and a PIN, so these may be booked in any order. A closing
 * cannot wait either, or the balance that it has paid out could be spent. */
static bool is_urgent(const Trib__V1__Entry *e)
{
	Trib__V1__CardAction action = e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED ?
					      e->card_changed->action :
					      TRIB__V1__CARD_ACTION__CARD_NONE;

	return action == TRIB__V1__CARD_ACTION__CARD_BLOCK ||
	       action == TRIB__V1__CARD_ACTION__CARD_UNBLOCK ||
	       action == TRIB__V1__CARD_ACTION__CARD_REPLACE ||
	       action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN ||
	       action == TRIB__V1__CARD_ACTION__CARD_CLOSE;
}

static void add_redo(ProtobufCBinaryData bytes, ProtobufCBinaryData old_key, json_t *redo)
{
	Trib__V1__Entry *e = xcheck(trib__v1__entry__unpack(NULL, bytes.len, bytes.data));
	bool is_debt = e->body_case == TRIB__V1__ENTRY__BODY_MOVED && e->n_effects == 0;
	json_t *sent_back = e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_OUT ? cards_slices_of(e) :
									       NULL;
	json_t *lots = json_array();

	if (transfer_of(e) != NULL && transfer_of(e)->has_lot)
		sqljson_append(lots, json_integer(transfer_of(e)->lot));
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->lot > 0 && e->effects[i]->principal + e->effects[i]->bonus < 0)
			sqljson_append(lots, json_integer(e->effects[i]->lot));
	}
	sqljson_append(redo,
		       json_pack("{s:o, s:I, s:o, s:o, s:o, s:o, s:o, s:o, s:b, s:o*, s:s*}",
				 "old_key", sqljson_uuid(old_key.len > 0 ? old_key.data : NULL),
				 "no", (json_int_t)e->decision->no, "account",
				 sqljson_uuid(e->account.data), "accounts", accounts_of(e), "lots",
				 lots, "refilled_lots", refilled_lots_of(e), "receipt",
				 cards_receipt_of(e), "bytes", sqljson_bytea(bytes.data, bytes.len),
				 "is_urgent", is_urgent(e), "sent_back", sent_back, "debt",
				 is_debt ? e->decision->request : NULL));
	trib__v1__entry__free_unpacked(e, NULL);
}

void cards_read_note(const struct hqd *h, const Trib__V1__DownMessage *m, json_t *redo)
{
	const ProtobufCBinaryData *sealed = &m->card_note;
	Trib__V1__CardNote *note;

	if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE)
		return;
	if (!sealing_open(&h->keys, PURPOSE, sealed->data, sealed->len - SEALING_EXTRA_BYTES,
			  plain) ||
	    (note = trib__v1__card_note__unpack(NULL, sealed->len - SEALING_EXTRA_BYTES, plain)) ==
		    NULL)
		abort(); /* the same secret has signed it, so memory has run out */
	for (size_t i = 0; i < note->n_entries; i++)
		add_redo(note->entries[i], note->old_keys[i], redo);
	trib__v1__card_note__free_unpacked(note, NULL);
}

void cards_state_redo(json_t *redo, struct down_op *op)
{
	char *text = sqljson_finish(redo);

	down_op_statement(op, &(struct book_statement){ .sql = "SELECT trib.take_notes($1::jsonb)",
							.n_params = 1,
							.values = { text },
							.want_rows = 1 });
	free(text);
}
