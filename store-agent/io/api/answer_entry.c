/* Writes what the answers to several verbs share; called by answer_sale.c and the handlers. */
#include "common/core/ledger/items.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/sold_names.h"
#include "common/io/order_name.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/turn/store.h"

void answer_put_balances(const struct agent_append *x, struct json_writer *w)
{
	struct balance total = { 0 };

	if (entry_is_walk_in(x->entry)) { /* existing tills rely on both balances */
		writer_key_bool(w, "walk_in", true);
		answer_put_balance(w, "balance", &total);
		answer_put_balance(w, "available_here", &total);
		return;
	}
	total = answer_total_balance(x->account, &x->here);
	answer_put_balance(w, "balance", &total);
	answer_put_balance(w, "available_here", &x->here);
	writer_key_int(w, "points_owed", x->account->points_owed);
	answer_put_package(x, w);
}

static void put_order(struct json_writer *w, const char *name, const char *lane, const char *day)
{
	struct order_name n;

	order_name_split(name, &n);
	writer_key_string(w, "order_no", n.number);
	if (n.lane == 0)
		return;
	writer_key_int(w, lane, n.lane);
	writer_key_string(w, day, n.day);
}

void answer_put_order(struct json_writer *w, const char *name)
{
	put_order(w, name, "lane", "day");
}

void answer_put_entry_order(struct json_writer *w, const char *name)
{
	if (name != NULL)
		put_order(w, name, "order_lane", "order_day");
}

void answer_put_txn(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	char txn[TXN_TEXT_BYTES];

	answer_txn(s, x->at.seq, txn);
	writer_key_string(w, "txn", txn);
	answer_put_order(w, x->command->order_no);
}

void answer_sum_effects(const Trib__V1__Entry *e, int unit, int64_t *ret_principal,
			int64_t *ret_bonus)
{
	*ret_principal = 0;
	*ret_bonus = 0;
	for (size_t i = 0; i < e->n_effects; i++) {
		if ((int)e->effects[i]->unit != unit)
			continue;
		*ret_principal += e->effects[i]->principal;
		*ret_bonus += e->effects[i]->bonus;
	}
}

void answer_put_tenders(struct json_writer *w, const char *name, const char *what,
			Trib__V1__Tender **list, size_t n)
{
	writer_key(w, name);
	writer_raw(w, "[");
	for (size_t i = 0; i < n; i++) {
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, what, list[i]->type);
		writer_key_int(w, "amount", list[i]->amount);
		if (list[i]->payment_ref != NULL)
			writer_key_string(w, "payment_ref", list[i]->payment_ref);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

/* A till hands over what `paid_out` lists, so that must not have what trib-crm refunds. */
static void put_payouts(struct json_writer *w, Trib__V1__Tender **list, size_t n)
{
	Trib__V1__Tender *by_hand[SALE_MAX_TENDERS] = { 0 }, *to_payer[SALE_MAX_TENDERS];
	size_t n_by_hand = 0, n_to_payer = 0;

	for (size_t i = 0; i < n && i < SALE_MAX_TENDERS; i++) {
		if (list[i]->is_to_payer)
			to_payer[n_to_payer++] = list[i];
		else
			by_hand[n_by_hand++] = list[i];
	}
	answer_put_tenders(w, "paid_out", "tender", by_hand, n_by_hand);
	if (n_to_payer > 0)
		answer_put_tenders(w, "refunded_to_payer", "tender", to_payer, n_to_payer);
}

void answer_put_moved(struct json_writer *w, const char *name, int64_t principal, int64_t bonus,
		      int64_t points)
{
	writer_key(w, name);
	writer_raw(w, "{");
	writer_key_int(w, "principal", principal);
	writer_key_int(w, "bonus", bonus);
	writer_key_int(w, "points", points);
	writer_raw(w, "}");
}

static void put_returned(const Trib__V1__Refund *b, struct json_writer *w)
{
	writer_key(w, "lines");
	writer_raw(w, "[");
	for (size_t i = 0; i < b->returned->n_amounts; i++) {
		struct line_back back = returned_by(b, i);

		if (back.qty_milli == 0 && back.amount == 0)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_int(w, "line", (int64_t)i + 1);
		writer_key_int(w, "qty", back.qty_milli);
		writer_key_int(w, "amount", back.amount);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

void answer_put_refund(const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__Refund *b = x->entry->refund;
	int64_t principal, bonus, expired, coupons;

	answer_sum_effects(x->entry, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
	expired = b->amount - principal - bonus;
	for (size_t i = 0; i < b->n_paid_out; i++)
		expired -= b->paid_out[i]->amount;
	writer_key_int(w, "amount", b->amount);
	answer_put_moved(w, "restored", principal, bonus, b->points_returned);
	put_payouts(w, b->paid_out, b->n_paid_out);
	if (expired > 0)
		writer_key_int(w, "expired_bonus", expired);
	writer_key_int(w, "points_clawed_back", b->points_clawed_back);
	answer_sum_effects(x->entry, TRIB__V1__UNIT__UNIT_USES, &coupons, &bonus);
	if (coupons > 0)
		writer_key_int(w, "coupons_returned", coupons);
	if (b->saved > 0)
		writer_key_int(w, "saved", b->saved);
	writer_key_int(w, "rest", b->rest);
	if (returned_has_lines(b->returned))
		put_returned(b, w);
}

void answer_put_cause(const Trib__V1__RefundTopUp *b, struct json_writer *w)
{
	writer_key_string(w, "cause",
			  b->cause == TRIB__V1__REFUND_CAUSE__REFUND_BY_MERCHANT ? "merchant" :
										   "customer");
}

void answer_put_top_up_refund(const struct agent_append *x, struct json_writer *w)
{
	Trib__V1__RefundTopUp *b = x->entry->refund_top_up;
	struct slice_live back = entry_balance_change(x->entry);
	int64_t principal, bonus;

	answer_sum_effects(x->entry, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
	writer_key_int(w, "amount", entry_order_amount(x->entry));
	answer_put_cause(b, w);
	writer_key_int(w, "used", b->used);
	answer_put_moved(w, "restored", back.principal, back.bonus, 0);
	if (b->to_balance > back.principal + back.bonus)
		writer_key_int(w, "expired_bonus", b->to_balance - back.principal - back.bonus);
	answer_put_moved(w, "taken", back.principal - principal, back.bonus - bonus, 0);
	put_payouts(w, &b->paid_out, b->amount > 0);
	writer_key_int(w, "points_clawed_back", b->points_clawed_back);
	/* The entry's rest is what was not paid back. None of it can be refunded now. */
	writer_key_int(w, "rest", 0);
}

void answer_put_name(struct json_writer *w, const char *key, const Trib__V1__Name *name)
{
	if (!sold_name_is_valid(name))
		return;
	writer_key(w, key);
	writer_raw(w, "{");
	writer_key_string(w, "zh", name->zh);
	writer_key_string(w, "en", name->en != NULL ? name->en : name->zh);
	writer_raw(w, "}");
}
