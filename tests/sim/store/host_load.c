/* Reads from the tables what the core needs to judge a command, like journal_load() and, for
 * receipts, journal_receipt.c. Called by host_turn.c. */
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/till/refund_to_card.h"
#include "tests/sim/store/host.h"
#include "tests/sim/tills.h"

static bool load_account(struct host *b, const uint8_t *id)
{
	const struct account_row *row;

	if (id == NULL || world_is_nobody(id)) /* a walk-in sale, or a recall of nothing */
		return false;
	row = &b->t->accounts[world_member(b->w, id)];
	if (row->is_known)
		account_copy(&b->account, &row->account);
	return row->is_known;
}

static const struct entry_row *entry_at(const struct host *b, uint64_t seq)
{
	return seq >= 1 && seq <= b->t->n_entries ? &b->t->entries[seq] : NULL;
}

/* Load the records of the receipt's lots. They combine this journal with what HQ last reported
 * about all other journals. */
static void load_lots(struct host *b, const Trib__V1__Entry *receipt)
{
	const Trib__V1__AccountFacts *f;
	size_t n = 0;

	for (size_t i = 0; i < receipt->n_effects; i++) {
		if (receipt->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			b->lots[n++] = (struct lot_record){ .lot = receipt->effects[i]->lot };
	}
	b->loaded.n_lots = n;
	if (n == 0)
		return;
	for (uint64_t i = 1; i <= b->t->n_entries; i++)
		(void)!lot_records_add(b->lots, n, &n, b->t->entries[i].entry);
	f = b->t->accounts[world_member(b->w, receipt->account.data)].lots_reported;
	for (size_t i = 0; f != NULL && i < f->n_lots; i++) {
		const Trib__V1__LotFact *x = f->lots[i];
		const struct lot_record r = { .lot = x->lot,
					      .expired = x->expired,
					      .refunds = x->refunds,
					      .by_merchant = x->by_merchant,
					      .gone = x->gone,
					      .expired_bonus = x->expired_bonus,
					      .given = x->given,
					      .to_balance = x->to_balance };

		(void)!lot_records_merge(b->lots, n, &n, &r);
	}
}

/* True if r is the last refund of its receipt. If other stores also refunded from the receipt, our
 * own entries do not show that, but the sum refunded does. */
static bool is_last_of(const Trib__V1__Refund *r, int64_t payable, const struct agent_loaded *l)
{
	return l->receipt_refunded == payable - r->rest &&
	       (r->returned == NULL || l->receipt_returned == NULL ||
		returned_equal(r->returned, l->receipt_returned));
}

static bool has_later_refund(const struct host *b, int64_t of_no, uint64_t seq)
{
	for (uint64_t i = seq + 1; i <= b->t->n_entries; i++) {
		if (b->t->entries[i].refund_of == of_no && !b->t->entries[i].is_undone)
			return true;
	}
	return false;
}

static bool is_cancelled(const struct host *b, const Trib__V1__Entry *e)
{
	struct agent_record r;

	if (e == NULL || e->order_no == NULL || e->node != b->id.node)
		return false;
	r = host_order(b, e->order_no);
	return r.cancel_seq != 0 &&
	       r.seq == history_ref(e->incarnation != b->id.incarnation ? e->incarnation : 0,
				    e->seq);
}

/* ---- receipts of other stores and of earlier incarnations ---- */

static void load_foreign_row(struct host *b, size_t i)
{
	const struct foreign_row *row = &b->t->foreign[i];
	struct agent_loaded *l = &b->loaded;

	l->receipt_no = -(int64_t)(i + 1);
	l->receipt_name = (struct agent_receipt_name){ .store = row->name->store,
						       .incarnation = row->entry->incarnation,
						       .seq = row->entry->seq };
	l->receipt_refunded = row->refunded;
	l->receipt_returned = row->returned;
	l->is_receipt_away = row->is_away;
}

static bool is_named(const struct foreign_row *row, const struct agent_receipt_name *n)
{
	if (strcmp(row->name->store, n->store) != 0)
		return false;
	if (n->seq != 0)
		return row->entry->seq == n->seq && row->entry->incarnation == n->incarnation;
	return n->order_no != NULL && row->entry->order_no != NULL &&
	       strcmp(row->entry->order_no, n->order_no) == 0;
}

static void load_foreign(struct host *b, const struct agent_receipt_name *n)
{
	for (size_t i = 0; i < b->t->n_foreign; i++) {
		const struct foreign_row *row = &b->t->foreign[i];

		if (!is_named(row, n))
			continue;
		load_foreign_row(b, i);
		b->loaded.receipt = row->entry;
		b->loaded.has_account = load_account(b, row->entry->account.data);
		load_lots(b, row->entry);
		return;
	}
}

/* NULL: only an earlier incarnation had it. */
static const Trib__V1__Entry *load_named(struct host *b, int32_t node, uint32_t incarnation,
					 uint64_t seq)
{
	for (size_t i = 0; i < b->t->n_foreign; i++) {
		const Trib__V1__Entry *of = b->t->foreign[i].entry;

		if (of->node != node || of->incarnation != incarnation || of->seq != seq)
			continue;
		load_foreign_row(b, i);
		return of;
	}
	b->loaded.is_receipt_left = b->loaded.is_receipt_away = true;
	b->loaded.receipt_name =
		(struct agent_receipt_name){ b->id.store, incarnation, seq, NULL, node };
	return NULL;
}

static void load_refund_of_foreign(struct host *b, const Trib__V1__Entry *e,
				   const Trib__V1__Entry *of)
{
	uint64_t seq = e->incarnation == b->id.incarnation ? e->seq : 0;
	struct agent_loaded *l = &b->loaded;
	int64_t amount;

	if (of == NULL)
		return;
	l->is_receipt_cancelled = is_cancelled(b, of);
	l->is_receipt_refund = of->body_case == TRIB__V1__ENTRY__BODY_REFUND;
	amount = l->is_receipt_refund ? refund_credited(of->refund) : entry_amount(of);
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		l->is_last_refund = is_last_of(e->refund, amount, l);
	else
		l->is_last_refund = !has_later_refund(b, l->receipt_no, seq) &&
				    l->receipt_refunded == amount - e->refund_top_up->rest;
}

static void load_history(struct host *b, uint64_t ref)
{
	const Trib__V1__Entry *e =
		load_named(b, b->id.node, history_incarnation(ref), history_seq(ref));
	struct agent_loaded *l = &b->loaded;

	if (e == NULL)
		return;
	l->receipt = e;
	l->has_account = load_account(b, e->account.data);
	l->is_receipt_cancelled = is_cancelled(b, e);
	load_lots(b, e);
}

/* ---- own receipts ---- */

static void load_own(struct host *b, const Trib__V1__Entry *e, uint64_t of_seq)
{
	const struct entry_row *of = entry_at(b, of_seq);
	struct agent_loaded *l = &b->loaded;

	l->receipt_no = (int64_t)of_seq;
	l->receipt_name = (struct agent_receipt_name){ .store = b->id.store,
						       .incarnation = e->incarnation,
						       .seq = of_seq };
	l->receipt_refunded = of->refunded;
	l->receipt_returned = of->returned;
	l->is_receipt_away = of->location == HOST_LOCATION_AWAY;
	if (of_seq == e->seq)
		return;
	l->is_last_refund = !has_later_refund(b, (int64_t)of_seq, e->seq);
	if (of->location != HOST_LOCATION_HERE && e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		l->is_last_refund &= is_last_of(e->refund, entry_amount(of->entry), l);
	l->is_receipt_refund = of->entry->body_case == TRIB__V1__ENTRY__BODY_REFUND;
	l->is_receipt_cancelled = is_cancelled(b, of->entry);
}

static void load_refund_of(struct host *b, const Trib__V1__Entry *e, int32_t node,
			   uint32_t incarnation, uint64_t seq)
{
	if (holder_of(node, incarnation) == host_holder(b))
		load_own(b, e, seq);
	else
		load_refund_of_foreign(b, e, load_named(b, node, incarnation, seq));
}

static void load_receipt(struct host *b, uint64_t seq)
{
	const Trib__V1__Entry *e = host_entry(b, seq);

	b->loaded.receipt = e;
	if (e == NULL)
		return;
	if (e->has_account)
		b->loaded.has_account = load_account(b, e->account.data);
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		load_refund_of(b, e, e->refund->has_of_node ? e->refund->of_node : e->node,
			       e->refund->of_incarnation, e->refund->of_seq);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		load_refund_of(b, e, e->node, e->refund_top_up->of_incarnation,
			       e->refund_top_up->of_seq);
	else if (history_incarnation(seq) == 0)
		load_own(b, e, seq);
	else if (entry_order_verb(e) != AGENT_VERB_REDEMPTION)
		(void)load_named(b, e->node, e->incarnation, e->seq);
	load_lots(b, e);
}

static void load_refund(struct host *b, const struct agent_receipt_name *n)
{
	uint64_t seq = history_ref(n->incarnation < b->id.incarnation ? n->incarnation : 0, n->seq);

	if (strcmp(n->store, b->id.store) != 0) {
		load_foreign(b, n);
		return;
	}
	if (n->seq == 0 && n->order_no != NULL) {
		struct agent_record order = host_order(b, n->order_no);

		if (order.status == 201 && order.verb != AGENT_VERB_REFUND)
			seq = order.seq;
	}
	if (history_incarnation(seq) != 0) {
		load_history(b, seq);
		return;
	}
	load_receipt(b, seq);
	if (b->loaded.receipt != NULL &&
	    b->loaded.receipt->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		load_own(b, b->loaded.receipt, seq); /* what it put onto the card */
}

/* ---- commands ---- */

static void load_question(struct host *b, const Trib__V1__DownMessage *m)
{
	const Trib__V1__ReceiptName *n;

	if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECALL) {
		b->loaded.has_account = load_account(b, m->recall->account.data);
	} else if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL) {
		n = m->receipt_recall->receipt;
		load_refund(b, &(struct agent_receipt_name){ n->store, n->incarnation, n->seq,
							     n->order_no, 0 });
	}
}

/* Find the account by its card; the account's id is derived from the card number. This also finds
 * an account that HQ has reported, and that no till of this store opened. */
static void load_card(struct host *b, const struct agent_command *c)
{
	uint8_t id[ACCOUNT_ID_BYTES];

	account_id(b->id.account_key, c->card_no, strlen(c->card_no), id);
	b->loaded.has_account = load_account(b, id);
	b->loaded.has_card = b->loaded.has_account;
	if (world_has_mutant(b->w, MUTANT_PACKAGE_SPENT) && c->verb == AGENT_VERB_SALE &&
	    c->sale.package.id == NULL && b->account.slices[0].unit == TRIB__V1__UNIT__UNIT_VALUE)
		b->account.slices[0].item = (struct lot_item){ 0 };
}

/* For the mutant `MUTANT_COUPON_TWICE`: forget a sale's refunds once its coupon has left again. */
static void forget_refunds(struct host *b)
{
	const Trib__V1__SliceEffect *f =
		b->loaded.receipt != NULL ? entry_coupon(b->loaded.receipt, NULL) : NULL;

	if (f != NULL && b->loaded.receipt_refunded == entry_amount(b->loaded.receipt) &&
	    account_find(&b->account, (int32_t)f->unit, f->lot) == NULL) {
		b->loaded.receipt_refunded = 0;
		b->loaded.receipt_returned = NULL;
	}
}

void host_load(struct host *b, const struct agent_command *c)
{
	struct agent_loaded *l = &b->loaded;
	struct agent_event ev = { .kind = AGENT_EV_LOADED, .loaded = { .command = c, .with = l } };

	*l = (struct agent_loaded){ .account = &b->account, .lots = b->lots };
	if (c->key != NULL)
		l->by_key = b->t->keys[order_number(c->key)].record;
	if (c->order_no != NULL)
		l->by_order = host_order(b, c->order_no);
	if (c->verb == AGENT_VERB_REFUND)
		load_refund(b,
			    &(struct agent_receipt_name){ c->refund.store, c->refund.incarnation,
							  c->refund.seq, c->refund.order_no, 0 });
	else if (c->verb == AGENT_VERB_ANSWER_HQ)
		load_question(b, c->own.down);
	else if (c->account != NULL)
		l->has_account = load_account(b, c->account);
	else if (c->card_no != NULL && c->verb != AGENT_VERB_CANCEL)
		load_card(b, c);
	else if (c->verb == AGENT_VERB_CANCEL && l->by_order.is_found && l->by_order.status == 201)
		load_receipt(b, l->by_order.seq);
	if (history_incarnation(l->by_order.seq) != 0 &&
	    host_entry(b, l->by_order.seq)->has_account) {
		l->history_account = host_entry(b, l->by_order.seq)->account.data;
		l->has_account = load_account(b, l->history_account);
	}
	if (world_has_mutant(b->w, MUTANT_COUPON_TWICE) && c->verb == AGENT_VERB_REFUND &&
	    !c->refund.how.has_amount)
		forget_refunds(b);
	(void)host_step(b, &ev);
}
