#include "hq/core/reports/report_rows.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/ledger/shift.h"
#include "common/core/ledger/stock.h"
#include "common/core/till/gtin.h"
#include "hq/core/reports/report_orders.h"
#include "hq/core/reports/transaction.h"

/* ---- stored value and points ---- */

static const char *step_of(const struct adding *a)
{
	const Trib__V1__Entry *e = a->e;

	if (entry_refund(e) != NULL)
		return a->is_cancel ? "spent" : "refunds";
	if (entry_is_cancel_onto_card(e))
		return "package_cancels";
	if (entry_refund_top_up(e) != NULL)
		return a->is_cancel ? "top_ups" : "top_up_refunds";
	switch (entry_kind(e)) {
	case TRIB__V1__ENTRY__BODY_TOP_UP:
		return "top_ups";
	case TRIB__V1__ENTRY__BODY_SALE:
	case TRIB__V1__ENTRY__BODY_POINTS_REDEEMED:
	case TRIB__V1__ENTRY__BODY_REVERSAL: /* of a redemption */
		return "spent";
	case TRIB__V1__ENTRY__BODY_EXPIRED:
		return "expired";
	case TRIB__V1__ENTRY__BODY_ISSUED:
	case TRIB__V1__ENTRY__BODY_BOOKED_OUT:
		return "imports";
	case TRIB__V1__ENTRY__BODY_REWARDED:
		return "rewards";
	default:
		return "adjustments";
	}
}

static void add_points(struct adding *a, const char *step, int64_t points)
{
	if (points != 0)
		adding_row(a, topic_value, a->store, step)->numbers[2] += points;
}

/* RR7 Move from the entry's step to `kept` what a refund of a top-up takes beyond its amount. */
static void move_kept(struct adding *a, const char *topic, int32_t issuer)
{
	const Trib__V1__RefundTopUp *b = entry_refund_top_up(a->e);
	int64_t change;

	if (b == NULL)
		return;
	change = entry_is_cancel_onto_card(a->e) ? 0 : a->sign * b->amount;
	for (size_t i = 0; i < a->x->fold->n_postings; i++) {
		const struct posting *p = &a->x->fold->postings[i];

		if (p->account == LEDGER_PRINCIPAL)
			change += p->credit - p->debit;
	}
	change += a->sign * b->to_balance - entry_balance_change(a->e).principal;
	if (change == 0)
		return;
	adding_row(a, topic, issuer, step_of(a))->numbers[0] -= change;
	adding_row(a, topic, issuer, "kept")->numbers[0] += change;
}

/* RR7 */
static void split_top_up_refund(struct adding *a, const Trib__V1__RefundTopUp *b)
{
	int32_t issuer = top_up_store(a->e, b);

	move_kept(a, topic_value, issuer);
	if (!entry_is_cancel_onto_card(a->e))
		return;
	adding_row(a, topic_value, issuer, step_of(a))->numbers[0] -= a->sign * b->amount;
	adding_row(a, topic_value, issuer, "refunds")->numbers[0] += a->sign * b->amount;
}

static void move_to_converted(struct adding *a, const char *topic, int32_t issuer,
			      int64_t principal, int64_t bonus)
{
	struct report_row *row = adding_row(a, topic, issuer, step_of(a));

	row->numbers[0] -= principal;
	row->numbers[1] -= bonus;
	row = adding_row(a, topic, issuer, "converted");
	row->numbers[0] += principal;
	row->numbers[1] += bonus;
}

/* What passes between the balance and a package is neither a top-up nor its refund (EN20). */
static void split_converted(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;
	int64_t gained = (entry_refund_top_up(e) != NULL ? -a->sign : 1) * entry_by_balance(e);

	if (gained == 0)
		return;
	move_to_converted(a, topic_value, a->store, gained, 0);
	if (entry_package(e) != NULL)
		move_to_converted(a, topic_packages, a->store, gained, 0);
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (effect_pays_for_package(e, f))
			move_to_converted(a, topic_value, lot_issuer(f->lot), f->principal,
					  f->bonus);
	}
}

/* Points have no issuer, so they count in the entry's store. Their postings are net of what the
 * entry earns, spends and leaves as debt; the steps show these apart. */
static void add_value(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;
	const char *step = step_of(a);
	int64_t points = 0, earned = 0, debt = 0;

	for (size_t i = 0; i < a->x->fold->n_postings; i++) {
		const struct posting *p = &a->x->fold->postings[i];

		if (p->account == LEDGER_POINTS)
			points += p->credit - p->debit;
		else if (p->account == LEDGER_PRINCIPAL || p->account == LEDGER_BONUS)
			adding_row(a, topic_value, p->party1, step)
				->numbers[p->account == LEDGER_BONUS] += p->credit - p->debit;
	}
	if (entry_refund_top_up(e) != NULL)
		split_top_up_refund(a, entry_refund_top_up(e));
	if (kind_of(e)->verb != ORDER_NONE || e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		debt = e->points_owed;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		earned = e->sale->points_earned;
	else if (a->is_cancel && e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		earned = -e->refund->points_clawed_back;
	add_points(a, "earned", earned);
	add_points(a, "debt", debt);
	add_points(a, step, points - earned - debt);
}

/* An entry that posts changes at most one package. */
static void add_packages(struct adding *a)
{
	struct slice_live change = entry_package_change(a->e);
	const Trib__V1__SliceEffect *f = entry_package(a->e);
	struct report_row *row;

	if (change.principal == 0 && change.bonus == 0)
		return;
	if (f == NULL) /* a write-off */
		f = a->e->repaired->write_off->lacks[0];
	row = adding_row(a, topic_packages, lot_issuer(f->lot), step_of(a));
	row->numbers[0] += change.principal;
	row->numbers[1] += change.bonus;
	move_kept(a, topic_packages, lot_issuer(f->lot));
}

/* A lot of HQ's own is a reward or an adjustment. SQL knows which, by the number of its decision. */
static void add_rewards_spent(struct adding *a)
{
	if (a->e->body_case != TRIB__V1__ENTRY__BODY_SALE && entry_refund(a->e) == NULL &&
	    entry_by_balance(a->e) == 0)
		return;
	for (size_t i = 0; i < a->e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = a->e->effects[i];
		char decision[20 + 1] = "";

		if (f->unit != TRIB__V1__UNIT__UNIT_VALUE || f->bonus == 0 ||
		    !lot_is_issued(f->lot) || lot_issuer(f->lot) != 0 ||
		    (f->terms != NULL && f->terms->issuer != 0))
			continue;
		adding_digits(decision, 20, (uint64_t)f->lot);
		adding_add(a, topic_reward, decision, NUMBERS(0, -f->bonus));
	}
}

/* ---- shifts ---- */

static void add_shift(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;
	struct shift_cash cash = { 0 };
	char position[TXN_TEXT_BYTES];
	struct report_row *row;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SHIFT) {
		txn_format("0", e->incarnation, e->seq, position);
		adding_add(a, topic_shift, position, NUMBERS(e->incarnation, (int64_t)e->seq));
	} else if (shift_add_cash(&cash, e)) {
		txn_format("0", e->in_shift->incarnation, e->in_shift->seq, position);
		row = adding_row(a, topic_shift_cash, a->store, position);
		for (size_t i = 0; i < N_PAYMENT_KINDS; i++)
			row->numbers[i] += cash.exact[i];
	}
}

/* ---- stock ---- */

/* The row whose item is the entry's position, then `label`, then a text of at most REASON_MAX bytes. */
static struct report_row *stock_row(struct adding *a, const char *topic, const char *label,
				    const char *text)
{
	char item[REPORT_ITEM_MAX + 1];
	char *at = adding_digits(adding_digits(item, 4, a->e->incarnation), 20, a->e->seq);
	struct report_row *row;

	memcpy(at, label, strlen(label) + 1);
	memcpy(at + strlen(label), text, strlen(text) + 1);
	row = adding_row(a, topic, a->store, item);
	row->numbers[0] = (int64_t)((uint64_t)a->e->incarnation << 32 | a->e->seq);
	return row;
}

static void add_stock_note(struct adding *a, const char *label, const char *text)
{
	if (text != NULL)
		(void)stock_row(a, topic_stock_note, label, text);
}

/* A line without a price may end a local article. */
static void add_local_articles(struct adding *a)
{
	static const char topic[] = "local_article";

	for (size_t i = 0; i < a->e->stock->n_lines; i++) {
		const Trib__V1__StockLine *l = a->e->stock->lines[i];
		char gtin[GTIN_DIGITS + 1], label[GTIN_DIGITS + 2] = "";
		size_t len = strlen(l->sku);

		if ((l->has_price && l->name == NULL) || gtin_normalize(l->sku, gtin) != gtin)
			continue;
		memcpy(label, l->sku, len);
		label[len] = ' ';
		stock_row(a, topic, label, l->name != NULL ? l->name : "")->numbers[1] = l->price;
	}
}

/* A line without a price may end a day price. */
static void add_day_prices(struct adding *a)
{
	static const char topic[] = "day_price_set";

	for (size_t i = 0; i < a->e->stock->n_lines; i++) {
		const Trib__V1__StockLine *l = a->e->stock->lines[i];

		if (l->name == NULL)
			stock_row(a, topic, "", l->sku)->numbers[1] = l->price;
	}
}

static void add_stock(struct adding *a)
{
	struct stock_movement m;
	size_t position = 0;

	if (stock_is_of_prices(a->e)) {
		add_local_articles(a);
		add_day_prices(a);
		return;
	}
	while (stock_next_movement(a->e, a->x->related[REPORT_RECEIPT], &position, &m)) {
		struct report_row *row = stock_row(a, topic_stock, "", m.sku);

		row->numbers[1] = a->e->wall_ms;
		row->numbers[2] = m.cause;
		row->numbers[3] += m.qty_milli;
		row->numbers[4] = m.queued_milli;
	}
	if (a->e->body_case != TRIB__V1__ENTRY__BODY_STOCK)
		return;
	add_stock_note(a, "o", a->e->operator_);
	add_stock_note(a, "a", a->e->approved_by);
	add_stock_note(a, "r", a->e->stock->reason);
}

/* ---- entries ---- */

/* HQ writes some entries for a store. */
static int32_t store_of(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED)
		return e->issued->store;
	if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_OUT)
		return e->booked_out->store;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP && e->node == 0)
		return top_up_store(e, e->refund_top_up);
	return e->node;
}

static void add_account(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;

	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		adding_row(a, topic_opening, a->store, "opened")->numbers[0] = e->wall_ms;
	else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED && e->issued->opened != NULL)
		adding_row(a, topic_opening, a->store, "imported")->numbers[0] = e->wall_ms;
	else if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED)
		(void)adding_row(a, topic_merge, 0, NULL);
}

/* The number ends at the first of the characters in `ends`. */
static void add_number(struct adding *a, const char *text, const char *ends)
{
	struct report_key key = { .topic = topic_number,
				  .store = a->e->node,
				  .day = a->e->business_day };

	if (text == NULL || !text_is_valid(text, REPORT_ITEM_MAX))
		return;
	memcpy(key.item, text, strcspn(text, ends));
	(void)growing_at(a->rows, &key);
}

/* No account leads from a walk-in sale to its refunds. So these count the sale's position as a number. */
static void add_numbers(struct adding *a)
{
	const Trib__V1__Refund *refund = entry_refund(a->e);
	char position[TXN_TEXT_BYTES];
	struct transaction_tender paid;
	struct transaction t;

	if (!transaction_read(a->e, &t))
		return;
	add_number(a, a->e->order_no, " "); /* lane and day may follow */
	for (size_t i = 0; transaction_tender(&t, i, &paid); i++)
		add_number(a, paid.payment_ref, "");
	if (refund != NULL && !a->e->has_account) {
		txn_format("0", refund->of_incarnation, refund->of_seq, position);
		add_number(a, position, "");
	}
}

void report_refs(const Trib__V1__Entry *e, struct report_ref ret[REPORT_RELATIONS])
{
	const Trib__V1__Refund *r = entry_refund(e);
	const Trib__V1__RefundTopUp *t = entry_refund_top_up(e);

	memset(ret, 0, REPORT_RELATIONS * sizeof(ret[0]));
	if (r != NULL)
		ret[REPORT_RECEIPT] = (struct report_ref){ r->has_of_node ? r->of_node : e->node,
							   r->of_incarnation, r->of_seq };
	else if (t != NULL)
		ret[REPORT_RECEIPT] =
			(struct report_ref){ top_up_store(e, t), t->of_incarnation, t->of_seq };
	else
		return;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		ret[REPORT_UNDONE] = (struct report_ref){ e->node, e->reversal->of_incarnation,
							  e->reversal->of_seq };
}

uint64_t report_rules_version(const struct report_entry *x)
{
	const Trib__V1__Entry *of = x->e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ?
					    x->e :
					    adding_receipt(x, TRIB__V1__ENTRY__BODY_TOP_UP);

	if (entry_membership(x->e) != NULL)
		return x->e->rules_version;
	return of != NULL && (of->top_up->n_gives > 1 ||
			      (of == x->e && of->top_up->package != NULL)) ?
		       of->rules_version :
		       0;
}

void report_rows_init(struct growing *rows, const struct grower *grower)
{
	growing_init(rows, grower, sizeof(struct report_row), sizeof(struct report_key));
}

void report_rows_add(struct growing *rows, const struct report_entry *x)
{
	const Trib__V1__Entry *e = x->e;
	bool is_reversal = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	struct adding a = { .rows = rows,
			    .x = x,
			    .e = e,
			    .store = store_of(e),
			    .is_cancel = e->has_cancels && !is_reversal,
			    .sign = is_reversal ? -1 : 1 };

	if (kind_of(e) == NULL)
		return;
	add_value(&a);
	add_packages(&a);
	split_converted(&a);
	add_rewards_spent(&a);
	add_numbers(&a);
	if (e->in_shift != NULL)
		add_shift(&a);
	add_stock(&a);
	if (!report_orders_add(&a) && e->account.len == ACCOUNT_ID_BYTES)
		add_account(&a);
}
