/* Hands the down log back to an HQ that has lost it; called by uplink_receive.c. */
#include <string.h>

#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

struct page {
	struct uplink *u;
	Trib__V1__Batch batch; /* the items up to the last signed head */
};

static bool collect(void *ctx, ProtobufCBinaryData item, ProtobufCBinaryData signed_head)
{
	struct page *p = ctx;
	struct uplink *u = p->u;

	if (u->n_items == SYNC_BATCH_MAX_ITEMS ||
	    u->items_len + item.len >
		    (p->batch.head != NULL ? SYNC_BACK_BYTES : SYNC_BATCH_MAX_BYTES))
		return false;
	u->item[u->n_items++] =
		uplink_bytes(memcpy(u->items + u->items_len, item.data, item.len), item.len);
	u->items_len += item.len;
	if (signed_head.len == 0)
		return true;
	arena_reset(&u->arena);
	p->batch.head =
		trib__v1__signed__unpack(&u->arena.allocator, signed_head.len, signed_head.data);
	p->batch.n_items = u->n_items;
	return true;
}

void uplink_hand_back(struct store *s, uint64_t first_seq)
{
	struct page p = { s->uplink, TRIB__V1__BATCH__INIT };
	Trib__V1__Back back = TRIB__V1__BACK__INIT;
	uint8_t prev_head[HEAD_BYTES];
	Trib__V1__Stream stream;
	Trib__V1__Envelope e;

	p.u->n_items = p.u->items_len = 0;
	journal_each_down(s->journal, first_seq, collect, &p);
	if (p.batch.head == NULL || !journal_down_head_at(s->journal, first_seq - 1, prev_head))
		return;
	uplink_stream(s, TRIB__V1__DIRECTION__DOWN, &stream);
	p.batch.stream = &stream;
	p.batch.first_seq = first_seq;
	p.batch.prev_head = uplink_bytes(prev_head, HEAD_BYTES);
	p.batch.items = p.u->item;
	back.batch = &p.batch;
	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_BACK;
	e.back = &back;
	uplink_send(s, &e);
}
