/* Follows slices and receipts between HQ and the stores; called by refold.c and hq/io/check. */
#include <string.h>

#include "hq/core/check/refold_private.h"

/* ---- the pool ---- */

static struct refold_holding *pool_at(struct refold *r, const Trib__V1__Entry *e,
				      const Trib__V1__SliceEffect *s)
{
	struct holding_key key = holding_key_of(e, s);

	key.node = 0;
	return growing_at(&r->pool, &key);
}

void refold_pool_changed(struct refold *r, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		struct refold_holding *h = pool_at(r, e, e->effects[i]);

		h->principal += e->effects[i]->principal;
		h->bonus += e->effects[i]->bonus;
		expiry_record_note(&h->expiry_record, e, e->effects[i]);
	}
}

void refold_returned(struct refold *r, const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		struct refold_holding *h = pool_at(r, e, e->effects[i]);

		h->principal -= e->effects[i]->principal;
		h->bonus -= e->effects[i]->bonus;
	}
}

/* ---- grants ---- */

static struct refold_grant_key grant_key(int32_t store, uint32_t incarnation, uint64_t down_seq,
					 const ProtobufCBinaryData *account,
					 const Trib__V1__SliceEffect *s)
{
	struct refold_grant_key key;

	memset(&key, 0, sizeof(key));
	key.store = store;
	key.incarnation = incarnation;
	key.down_seq = down_seq;
	key.lot = s->lot;
	key.unit = (int32_t)s->unit;
	if (account->len == ACCOUNT_ID_BYTES)
		memcpy(key.account, account->data, ACCOUNT_ID_BYTES);
	return key;
}

struct refold_stream *refold_stream_at(struct refold *r, int32_t store, uint32_t incarnation)
{
	struct refold_stream_key key = { store, incarnation };

	return growing_at(&r->streams, &key);
}

/* Put the grant that was added last behind the others of its incarnation. */
static void append_grant(struct refold *r, const struct refold_grant_key *key)
{
	struct refold_stream *stream = refold_stream_at(r, key->store, key->incarnation);
	uint32_t at = (uint32_t)growing_n(&r->grants);

	if (stream->last != 0)
		((struct refold_grant *)growing_row(&r->grants, stream->last - 1))->next = at;
	else
		stream->covering = at;
	stream->last = at;
}

void refold_put_grant(struct refold *r, const struct refold_grant *g)
{
	size_t n = growing_n(&r->grants);
	struct refold_grant *row = growing_at(&r->grants, &g->key);

	/* A message grants a slice only once, so the comparison will report this sum. */
	if (growing_n(&r->grants) == n) {
		row->principal += g->principal;
		row->bonus += g->bonus;
		return;
	}
	memcpy(row, g, sizeof(*row));
	row->next = 0;
	if (!g->is_covered)
		append_grant(r, &g->key);
}

void refold_clear_grants(struct refold *r)
{
	for (size_t i = 0; i < growing_n(&r->grants); i++) {
		const struct refold_grant *g = growing_row(&r->grants, i);
		struct refold_stream *stream =
			refold_stream_at(r, g->key.store, g->key.incarnation);

		stream->covering = stream->last = 0;
	}
	growing_clear(&r->grants);
}

void refold_resume_grant(struct refold *r, const struct refold_grant *g)
{
	struct holding_key key = { .lot = g->key.lot, .unit = g->key.unit };

	refold_put_grant(r, g);
	refold_add_held(r, &key, -g->principal,
			-g->bonus); /* it counts again at the end, wherever it is then */
}

static void add_grant(struct refold *r, const Trib__V1__Entry *e, const Trib__V1__SliceEffect *s,
		      const struct refold_booking *booking)
{
	const Trib__V1__Granted *b = e->granted;
	struct refold_grant_key key =
		grant_key(b->node, b->incarnation, b->down_seq, &e->account, s);
	struct refold_grant g = {
		.principal = -s->principal, .bonus = -s->bonus, .want = b->want, .no = booking->no
	};

	memcpy(&g.key, &key, sizeof(key)); /* with its padding */
	refold_put_grant(r, &g);
}

void refold_granted(struct refold *r, const Trib__V1__Entry *e,
		    const struct refold_booking *booking)
{
	const Trib__V1__Granted *b = e->granted;
	struct refold_position key;

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *s = e->effects[i];
		struct refold_holding *h = pool_at(r, e, s);

		h->principal += s->principal;
		h->bonus += s->bonus;
		h->moved -= s->principal + s->bonus;
		add_grant(r, e, s, booking);
	}
	if (!b->has_receipt_seq)
		return;
	key = refold_position(b->receipt_node, b->receipt_incarnation, b->receipt_seq);
	refold_receipt_moved(growing_at(&r->receipts, &key), holder_of(b->node, b->incarnation),
			     booking);
}

void refold_cover(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *booking)
{
	struct refold_stream_key key = { e->node, e->incarnation };
	struct refold_stream *stream = growing_find(&r->streams, &key);

	while (stream != NULL && stream->covering != 0) {
		struct refold_grant *g = growing_row(&r->grants, stream->covering - 1);
		struct refold_holding *h;
		struct holding_key at;

		if (g->key.down_seq > e->down_seq || (booking->no != 0 && g->no > booking->no))
			return;
		memset(&at, 0, sizeof(at));
		at.lot = g->key.lot;
		at.node = holder_of(e->node, e->incarnation);
		at.unit = g->key.unit;
		memcpy(at.account, g->key.account, ACCOUNT_ID_BYTES);
		h = growing_at(&r->holdings, &at);
		h->principal += g->principal;
		h->bonus += g->bonus;
		g->is_covered = true;
		stream->covering = g->next;
	}
}

/* ---- receipts ---- */

void refold_receipt_moved(struct refold_receipt *receipt, int32_t holder,
			  const struct refold_booking *booking)
{
	if (receipt->has_moved && receipt->moved_no > booking->no)
		return;
	receipt->has_moved = true;
	receipt->moved_no = booking->no;
	receipt->holder = holder;
}

/* ---- the chain ---- */

void refold_end_chain(struct refold *r)
{
	for (struct growing_scan scan = { 0 }; growing_next(&r->accounts, &scan);) {
		const struct refold_account *a = scan.row;
		bool is_right = a->is_opened_by_hq ? a->found_home == refold_home(r, a->home) :
						     a->is_home_right;

		if (is_right != a->is_home_right)
			((struct refold_account *)growing_at(&r->accounts, a->account))
				->is_home_right = is_right;
	}
	for (struct growing_scan scan = { 0 }; growing_next(&r->pool, &scan);) {
		const struct refold_holding *h = scan.row;

		refold_add_held(r, &h->key, h->principal - h->proven_principal,
				h->bonus - h->proven_bonus);
	}
	for (size_t i = 0; i < growing_n(&r->grants); i++) {
		const struct refold_grant *g = growing_row(&r->grants, i);
		struct holding_key key = { .lot = g->key.lot, .unit = g->key.unit };

		if (!g->is_covered)
			refold_add_held(r, &key, g->principal, g->bonus);
	}
}

bool refold_sent(struct refold *r, const Trib__V1__DownMessage *m)
{
	bool is_right = true;

	if (m->body_case != TRIB__V1__DOWN_MESSAGE__BODY_GRANT)
		return true;
	for (size_t i = 0; i < m->grant->n_slices; i++) {
		const Trib__V1__SliceEffect *s = m->grant->slices[i];
		struct refold_grant_key key =
			grant_key(m->node, m->incarnation, m->seq, &m->grant->account, s);
		struct refold_grant *g = growing_find(&r->grants, &key);

		if (g == NULL || g->is_sent || g->principal != s->principal ||
		    g->bonus != s->bonus || g->want != m->grant->want)
			is_right = false;
		if (g != NULL)
			g->is_sent = true;
	}
	return is_right;
}
