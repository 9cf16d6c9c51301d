/* Finds the sale that a receipt's name means, and where the receipt is now. Called by hq_read.c and
 * hq_op.c. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

static bool is_named(const Trib__V1__Entry *e, const struct wants_receipt *r)
{
	if (r->seq != 0)
		return e->incarnation == r->incarnation && e->seq == r->seq;
	return e->order_no != NULL && strcmp(e->order_no, r->order_no) == 0 &&
	       (e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
		e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP);
}

const Trib__V1__Entry *hq_find_sale(const struct hq *h, const struct wants_receipt *r,
				    uint32_t *ret_stream)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct host_tables *t = h->t->streams[i].t;

		if (strcmp(h->t->streams[i].host->id.store, r->store) != 0)
			continue;
		for (uint64_t seq = 1; seq <= t->n_entries; seq++) {
			if (t->entries[seq].is_quarantined || !is_named(t->entries[seq].entry, r))
				continue;
			*ret_stream = i;
			return t->entries[seq].entry;
		}
	}
	return NULL;
}

/* A receipt whose holder is a fenced incarnation counts as held by HQ. */
static void set_location(struct hq *h, int32_t holder, struct wants_located *ret)
{
	ret->stream = hq_stream_of(h, holder_node(holder), holder_incarnation(holder));
	ret->location = hq_is_fenced(h, ret->stream) ? WANTS_AT_HQ : WANTS_AT_STORE;
	ret->is_reachable = hq_may_recall(h, ret->stream);
}

void hq_locate(struct hq *h, const struct wants_receipt *r, struct wants_located *ret)
{
	const struct receipt_row *row;
	const Trib__V1__Entry *sale;
	uint32_t stream;

	*ret = (struct wants_located){ .location = WANTS_NOWHERE };
	for (size_t i = 0; i < h->w->n_stores; i++) {
		const struct host *b = h->w->stores[i];

		if (strcmp(b->id.store, r->store) == 0 && !host_is_replaced(b) &&
		    (r->seq == 0 || r->incarnation == b->id.incarnation))
			set_location(h, host_holder(b),
				     ret); /* only it knows what is not booked yet */
	}
	sale = hq_find_sale(h, r, &stream);
	if (sale == NULL)
		return;
	ret->incarnation = sale->incarnation;
	ret->seq = sale->seq;
	row = hq_find_receipt(h, &(struct receipt_key){ (int64_t)sale->seq, sale->node,
							sale->incarnation });
	set_location(h, row != NULL ? row->holder : holder_of(sale->node, sale->incarnation), ret);
	if (row != NULL && row->is_at_hq)
		ret->location = WANTS_AT_HQ;
}
