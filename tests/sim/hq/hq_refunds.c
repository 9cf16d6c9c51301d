/* Lets support refund a sale, like hq/io/cards/payouts.c and trib.refund_sale(). Approvals and the recall of points
 * are not modelled. Called by tills.c, scenes and HQ's other files. */
#include <string.h>
#include <sys/param.h>

#include "hq/core/sale_refund.h"
#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

#define ROUND_MS 300
#define MAX_ROUNDS 5

void hq_refund(struct hq *h, const struct host *seller, uint64_t seq, int64_t amount)
{
	struct hq_op op = { .kind = OP_REFUND,
			    .amount = amount,
			    .ttl_ms = ROUND_MS * MAX_ROUNDS,
			    .asked.receipt = { .incarnation = seller->id.incarnation,
					       .seq = seq } };

	memcpy(op.asked.receipt.store, seller->id.store, STORE_CODE_MAX);
	hq_submit_decision(h, op);
}

/* ---- booking ---- */

static struct receipt_key key_of(const Trib__V1__Refund *b)
{
	return (struct receipt_key){ (int64_t)b->of_seq, b->of_node, b->of_incarnation };
}

static bool awaits_grant(const struct hq *h, const char *store, const Trib__V1__Refund *b,
			 int64_t refunded)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct host_tables *t = h->t->streams[i].t;

		for (const struct down_row *x = t->down + 1; x <= t->down + t->n_down; x++) {
			const Trib__V1__ReceiptGrant *g = x->message->receipt_grant;

			if (x->is_redo &&
			    x->message->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT &&
			    g->refunded == refunded && g->receipt->seq == b->of_seq &&
			    g->receipt->incarnation == b->of_incarnation &&
			    strcmp(g->receipt->store, store) == 0)
				return true;
		}
	}
	return false;
}

/* A sale that was written off is booked even if its lots are not. */
static bool has_lots(struct hq *h, const Trib__V1__Entry *e)
{
	struct hq_account *a = &h->t->accounts[world_member(h->w, e->account.data)];

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (f->lot > 0 && f != refund_new_lot(e) &&
		    hq_find_lot(a, lot_uncredit(f->lot)) == NULL)
			return false;
	}
	return true;
}

bool hq_can_book_refund(struct hq *h, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *b = e->refund;
	const struct receipt_key key = key_of(b);
	const struct receipt_row *row = hq_find_receipt(h, &key);
	int64_t refunded = row != NULL ? row->refunded : 0;
	uint32_t stream = hq_stream_of(h, key.store, key.incarnation);
	struct wants_receipt name = { .incarnation = b->of_incarnation, .seq = b->of_seq };
	const Trib__V1__Entry *sale;
	struct wants_located at;

	memcpy(name.store, h->t->streams[stream].host->id.store, STORE_CODE_MAX);
	sale = hq_find_sale(h, &name, &stream);
	hq_locate(h, &name, &at);
	return sale != NULL && has_lots(h, e) && at.location == WANTS_AT_HQ &&
	       entry_amount(sale) - refunded == b->amount + b->rest &&
	       !awaits_grant(h, name.store, b, refunded);
}

static struct lot_row *row_of(struct hq *h, struct hq_account *a, const Trib__V1__Entry *e,
			      const Trib__V1__SliceEffect *f)
{
	struct slice terms;

	if (f == refund_new_lot(e) && slice_from_effect(f, &terms) == 0)
		return hq_add_lot(h, a, &terms);
	return hq_lot_at(h, a, f->lot, (int32_t)f->unit);
}

void hq_book_refund(struct hq *h, const Trib__V1__Entry *e)
{
	size_t member = world_member(h->w, e->account.data);
	const struct receipt_key key = key_of(e->refund);
	struct receipt_row *row = hq_receipt_at(h, &key);
	const struct refund_row booked = { .before = h->t->refunds, .entry = e };

	world_say(h->w, "HQ books its refund of %lld of receipt %d.%u.%lld",
		  (long long)e->refund->amount, key.store, key.incarnation, (long long)key.seq);
	hq_take_receipt(h, row);
	row->refunded += e->refund->amount;
	row->returned = e->refund->returned;
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		hq_add_slice(h, row_of(h, &h->t->accounts[member], e, f), HQ_POOL,
			     (struct hq_cell){ f->principal, f->bonus });
	}
	hq_note_coupons_of(h, e);
	hq_notify_holders(h, member, 0);
	DISK_SET(&h->disk, h->t->refunds, heap_copy(&h->w->heap, &booked, sizeof(booked)));
}

/* Like trib.raise_overfull_lot(). */
void hq_raise_overfull_lots(struct hq *h, const Trib__V1__Entry *e)
{
	size_t member = world_member(h->w, e->account.data);
	struct hq_account *a = &h->t->accounts[member];

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		const struct lot_row *row = hq_find_lot(a, f->lot);
		struct hq_cell all = hq_all_of(h, row);
		int64_t over = MAX(all.principal - row->terms.issued_principal,
				   all.bonus - row->terms.issued_bonus);

		if (f->lot < 0 || f->principal + f->bonus <= 0 || over <= row->excess)
			continue;
		if (!fault_is_unverified(h->w, member))
			world_fail(h->w, "a recovered refund overfills a lot without a write-off");
		hq_raise_lot(h, a, f->lot, over - row->excess);
	}
}

/* ---- deciding ---- */

/* All value and coupons, wherever they are, and the pool's points. False: a loss has overfilled a lot. */
static bool read_pool(struct hq *h, size_t member, struct account *ret)
{
	const struct hq_account *a = &h->t->accounts[member];

	account_init(ret, h->w->members[member].id, "default");
	for (size_t i = 0; i < a->n_lots; i++) {
		struct hq_cell held = a->lots[i] < 0 ? a->rows[i].cells[HQ_POOL] :
						       hq_all_of(h, &a->rows[i]);
		struct slice s = a->rows[i].terms;

		s.principal = held.principal;
		s.bonus = held.bonus;
		if ((s.principal | s.bonus) != 0 && account_put(ret, &s) < 0)
			return false;
	}
	return true;
}

static bool refund(struct hq *h, struct hq_op *op, const Trib__V1__Entry *sale)
{
	static struct lot_record records[HQ_MAX_RECORDS];
	static struct account pool;
	const struct receipt_row *row = hq_find_receipt(
		h, &(struct receipt_key){ (int64_t)sale->seq, sale->node, sale->incarnation });
	const struct sale_refund how = { .of = { .entry = sale,
						 .refunded = row != NULL ? row->refunded : 0,
						 .returned = row != NULL ? row->returned : NULL,
						 .n_lots = hq_lot_records(h, sale->account.data,
									  UINT32_MAX, records),
						 .lots = records },
					 .amount = op->amount,
					 .day = world_today(h->w),
					 .decision_no = h->w->n_decisions + 1,
					 .wall_ms = world_wall_ms(h->w) };
	struct sale_refund_sums sums;
	Trib__V1__Entry e;

	if (!read_pool(h, world_member(h->w, sale->account.data), &pool) ||
	    sale_refund_decide(&pool, &how, world_arena(h->w), &e, &sums) != CODE_OK)
		return false;
	hq_put_decision(h, op, e, ++h->w->n_decisions);
	return true;
}

static void try_again(struct world *w, void *op, uint64_t boot_no)
{
	if (w->hq->boot_no == boot_no)
		hq_submit_decision(w->hq, *(struct hq_op *)op);
}

/* The recall goes to the holder, so the op becomes one of that stream. */
static bool recall(struct hq *h, struct hq_op *op, uint32_t holder)
{
	struct hq_op *next = heap_copy(&h->w->heap, op, sizeof(*op));

	if (++next->to < MAX_ROUNDS)
		world_after(h->w, ROUND_MS, try_again, next, h->boot_no);
	if (op->to > 0)
		return false;
	op->stream = holder;
	hq_put_receipt_recall(h, op);
	return true;
}

bool hq_write_refund(struct hq *h, struct hq_op *op)
{
	uint32_t stream;
	const Trib__V1__Entry *sale = hq_find_sale(h, &op->asked.receipt, &stream);
	struct wants_located at;

	if (sale == NULL || sale->body_case != TRIB__V1__ENTRY__BODY_SALE || !sale->has_account ||
	    recovery_is_restored(h->recovery) || h->t->n_notes_due > 0)
		return false;
	hq_locate(h, &op->asked.receipt, &at);
	if (at.location == WANTS_AT_HQ)
		return refund(h, op, sale);
	if (at.is_reachable && hq_is_log_open(h, at.stream) &&
	    !hq_is_blocked(h, at.stream, sale->account.data))
		return recall(h, op, at.stream);
	if (world_has_mutant(h->w, MUTANT_REFUND_UNRECALLED))
		return refund(h, op, sale);
	world_mark(h->w, MARK_SUPPORT_REFUND_OFFLINE);
	return false;
}
