#include "common/core/ledger/entry.h"
#include "store-agent/core/branch.h"

static void compare(struct branch_search *b, const struct agent_claim *c)
{
	if (!c->present)
		return;
	if (c->own_head != NULL && head_equal(c->own_head, c->at.head))
		b->common = c->at.seq > b->common ? c->at.seq : b->common;
	else if (b->differs == 0 || c->at.seq < b->differs)
		b->differs = c->at.seq;
}

enum branch_step branch_hear(struct branch_search *b, uint64_t end_seq,
			     const struct agent_claim *booked, const struct agent_claim *probed,
			     bool is_final)
{
	compare(b, booked);
	compare(b, probed);
	if (b->differs > end_seq)
		b->differs = end_seq + 1;
	if (b->differs == 0)
		return b->common == end_seq || is_final ? BRANCH_FOUND : BRANCH_SEND;
	return b->differs <= b->common + 1 ? BRANCH_FOUND : BRANCH_PROBE;
}

uint64_t branch_probe(const struct branch_search *b)
{
	return (b->common + b->differs) / 2;
}

bool branch_may_end(const struct branch_search *b, uint64_t end_seq)
{
	return b->differs == 0 && b->common == end_seq;
}

bool branch_keeps(const Trib__V1__Entry *e)
{
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
	case TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER:
	case TRIB__V1__ENTRY__BODY_RECALL_REFUSED:
	case TRIB__V1__ENTRY__BODY_DEBT_RETURNED:
	case TRIB__V1__ENTRY__BODY_DAY_SEALED:
	case TRIB__V1__ENTRY__BODY_PIN_EVENT:
	case TRIB__V1__ENTRY__BODY_INCARNATION_ENDED:
		return false;
	}
	return true;
}

/* If (`*incarnation`, `*seq`) is an entry of e's branch, give it its new number. */
static void move_entry(const struct branch *b, const Trib__V1__Entry *e, uint32_t *incarnation,
		       uint64_t *seq)
{
	size_t low = 0, high = *incarnation == e->late_of->incarnation ? b->n : 0;

	while (low < high) {
		size_t i = (low + high) / 2;

		if (b->seqs[i] == *seq) {
			*incarnation = b->incarnation;
			*seq = i + 1;
			return;
		}
		if (b->seqs[i] < *seq)
			low = i + 1;
		else
			high = i;
	}
}

static void move_lot(const struct branch *b, const Trib__V1__Entry *e, int64_t *lot)
{
	uint64_t seq = (uint64_t)*lot & LOT_SEQ_MAX;
	uint32_t incarnation;

	if (*lot < 0 || holder_node(lot_holder(*lot)) != e->node)
		return; /* a lot of points is named by its month */
	incarnation = holder_incarnation(lot_holder(*lot));
	move_entry(b, e, &incarnation, &seq);
	*lot += lot_id(e->node, incarnation, seq) - lot_uncredit(*lot);
}

static void move_refund(const struct branch *b, const Trib__V1__Entry *e, Trib__V1__Refund *r)
{
	if (!r->has_of_node || r->of_node == e->node)
		move_entry(b, e, &r->of_incarnation, &r->of_seq);
}

static void move_reversal(const struct branch *b, const Trib__V1__Entry *e, Trib__V1__Reversal *r)
{
	move_entry(b, e, &r->of_incarnation, &r->of_seq);
	if (r->what_case == TRIB__V1__REVERSAL__WHAT_REFUND)
		move_refund(b, e, r->refund);
	if (r->what_case == TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP)
		move_entry(b, e, &r->refund_top_up->of_incarnation, &r->refund_top_up->of_seq);
}

void branch_rewrite(const struct branch *b, Trib__V1__Entry *e, Trib__V1__LateOf *late_of)
{
	Trib__V1__SliceBack **back;
	size_t n_back = entry_slices_back(e, &back);

	trib__v1__late_of__init(late_of);
	late_of->incarnation = e->incarnation;
	late_of->seq = e->seq;
	e->late_of = late_of;
	e->down_seq = 0; /* the fence has stranded what it covered */
	e->has_down_head = 0;
	move_entry(b, e, &e->incarnation, &e->seq);
	if (e->in_shift != NULL)
		move_entry(b, e, &e->in_shift->incarnation, &e->in_shift->seq);
	for (size_t i = 0; i < e->n_effects; i++)
		move_lot(b, e, &e->effects[i]->lot);
	for (size_t i = 0; i < n_back; i++)
		move_lot(b, e, &back[i]->lot);
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_REFUND:
		move_refund(b, e, e->refund);
		break;
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
		move_entry(b, e, &e->refund_top_up->of_incarnation, &e->refund_top_up->of_seq);
		break;
	case TRIB__V1__ENTRY__BODY_ORDER_CANCELLED:
		move_entry(b, e, &e->order_cancelled->of_incarnation, &e->order_cancelled->of_seq);
		break;
	case TRIB__V1__ENTRY__BODY_REVERSAL:
		move_reversal(b, e, e->reversal);
		break;
	}
}
