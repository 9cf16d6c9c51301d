/* Writes the answers to a top-up and its quote, a refund, a redemption, a record of stock and a cancel. */
#include <stdlib.h>

#include "common/core/ledger/stock.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

static void put_gives(const Trib__V1__Entry *e, struct json_writer *w)
{
	const Trib__V1__TopUp *b = e->top_up;
	const Trib__V1__SliceEffect *package = entry_package(e);
	int64_t bonus = 0, points = 0, uses = package != NULL ? effect_uses(package) : 0;
	const char *tier = NULL;

	for (size_t i = 0; i < b->n_gives; i++) {
		bonus += b->gives[i]->bonus;
		points += b->gives[i]->points;
		uses += b->gives[i]->uses;
		if (b->gives[i]->tier != NULL)
			tier = b->gives[i]->tier;
	}
	writer_key(w, "gives");
	writer_raw(w, "{");
	writer_key_int(w, "principal", entry_order_amount(e));
	writer_key_int(w, "bonus", bonus);
	writer_key_int(w, "points", points);
	writer_key_int(w, "uses", uses);
	if (tier != NULL)
		writer_key_string(w, "tier", tier);
	writer_raw(w, "}");
}

void answer_of_top_up(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	struct slice_live change = entry_balance_change(x->entry);

	writer_raw(w, "{");
	answer_put_txn(s, x, w);
	put_gives(x->entry, w);
	if (entry_by_balance(x->entry) > 0)
		answer_put_moved(w, "paid_from", -change.principal, -change.bonus, 0);
	answer_put_balances(x, w);
	writer_raw(w, "}");
}

/* Append what a top-up would do. Its first effect is its lot. A package is no part of the balance. */
static void put_outcome(const Trib__V1__Entry *e, struct balance balance, struct json_writer *w)
{
	const Trib__V1__LotTerms *terms = e->effects[0]->terms;
	int64_t points, unused;

	writer_key_int(w, "paid", e->top_up->paid);
	put_gives(e, w);
	writer_key_day(w, "bonus_expires",
		       terms->bonus > 0 && terms->has_expires ? terms->expires : LOT_NEVER);
	if (entry_package(e) != NULL)
		return;
	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_POINTS, &points, &unused);
	balance.principal += terms->principal;
	balance.bonus += terms->bonus;
	balance.points += points;
	answer_put_balance(w, "balance_after", &balance);
}

/* Append the "terms" of a top-up that buys no package. */
static void put_bonus_terms(const Trib__V1__TopUp *b, struct json_writer *w)
{
	int64_t bonus = 0, points = 0;

	for (size_t i = 0; i < b->n_gives; i++) {
		bonus += b->gives[i]->bonus;
		points += b->gives[i]->points;
	}
	if (b->package != NULL || bonus + points == 0)
		return;
	writer_key(w, "terms");
	writer_raw(w, "{");
	writer_key_int(w, "bonus", bonus);
	writer_key_int(w, "points", points);
	writer_raw(w, "}");
}

void answer_of_top_up_quote(const struct agent_answer *x, const struct account *a,
			    struct json_writer *w)
{
	const Trib__V1__Entry *e = x->quoted;
	char id[ACCOUNT_TEXT_BYTES];
	struct balance here, total;

	account_balance(a, agent_calendar_day(e->wall_ms, e->utc_offset_min), &here);
	total = answer_total_balance(a, &here);
	account_format(a->id, id);
	writer_clear(w);
	writer_raw(w, "{");
	writer_key_string(w, "account", id);
	answer_put_balance(w, "balance", &total);
	if (body_has(&command_reader_of(x->command)->body.top, "paid")) {
		put_outcome(e, total, w);
		put_bonus_terms(e->top_up, w);
	}
	answer_put_terms(&x->facts, w);
	writer_key(w, "steps");
	writer_raw(w, "[");
	for (size_t i = 0; i < x->n_steps; i++) {
		writer_comma(w);
		writer_raw(w, "{");
		put_outcome(&x->steps[i], total, w);
		writer_raw(w, "}");
	}
	writer_raw(w, "]}");
}

void answer_of_refund(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	writer_raw(w, "{");
	answer_put_txn(s, x, w);
	if (x->entry->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		answer_put_refund(x, w);
	else
		answer_put_top_up_refund(x, w);
	answer_put_balances(x, w);
	writer_raw(w, "}");
}

static void put_causes(const struct agent_answer *x, struct json_writer *w)
{
	bool is_by_merchant = x->command->refund.how.is_by_merchant;
	int64_t amount = entry_order_amount(x->refund);

	writer_key(w, "by_cause");
	writer_raw(w, "{");
	writer_key_int(w, "customer", is_by_merchant ? x->for_other_cause : amount);
	writer_key_int(w, "merchant", is_by_merchant ? amount : x->for_other_cause);
	writer_raw(w, "}");
}

void answer_of_refund_quote(const struct agent_answer *x, struct json_writer *w)
{
	const struct agent_append unwritten = { .command = x->command, .entry = x->refund };
	const Trib__V1__SliceEffect *package = entry_package(x->refund);

	writer_clear(w);
	writer_raw(w, "{");
	if (x->refund->body_case == TRIB__V1__ENTRY__BODY_REFUND) {
		answer_put_refund(&unwritten, w);
	} else {
		answer_put_top_up_refund(&unwritten, w);
		put_causes(x, w);
	}
	if (x->payout == AGENT_PAYOUT_GESTURE)
		writer_key_bool(w, "membership_goes_on", true);
	if (package != NULL) {
		writer_key_string(w, "package", package->terms->item);
		writer_key_int(w, "uses", llabs(effect_uses(package)));
	}
	if (package != NULL && x->refund->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		writer_key_int(w, "uses_taken",
			       x->refund->refund_top_up->used / package->terms->per_use);
	writer_raw(w, "}");
}

void answer_of_redemption(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__PointsRedeemed *b = x->entry->points_redeemed;

	writer_raw(w, "{");
	answer_put_txn(s, x, w);
	writer_key_int(w, "points", b->points);
	writer_key_string(w, "item", b->item);
	answer_put_balances(x, w);
	writer_raw(w, "}");
}

void answer_of_stock(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__Stock *b = x->entry->stock;

	writer_raw(w, "{");
	answer_put_txn(s, x, w);
	writer_key_string(w, "action", stock_cause_name((enum stock_cause)b->action));
	writer_key(w, "lines");
	writer_raw(w, "[");
	for (size_t i = 0; i < b->n_lines; i++) {
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "sku", b->lines[i]->sku);
		if (b->lines[i]->has_qty_milli)
			writer_key_int(w, "qty", b->lines[i]->qty_milli);
		if (b->lines[i]->has_price)
			writer_key_int(w, "price", b->lines[i]->price);
		if (b->lines[i]->name != NULL)
			writer_key_string(w, "name", b->lines[i]->name);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
	if (b->reason != NULL)
		writer_key_string(w, "reason", b->reason);
	writer_raw(w, "}");
}

/* Append the amount of an undone refund, and what of it the till paid out and has to collect. */
static void put_collect(const Trib__V1__Reversal *r, struct json_writer *w)
{
	switch ((int)r->what_case) {
	case TRIB__V1__REVERSAL__WHAT_REFUND:
		writer_key_int(w, "amount", r->refund->amount);
		answer_put_tenders(w, "collect", "tender", r->refund->paid_out,
				   r->refund->n_paid_out);
		break;
	case TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP:
		writer_key_int(w, "amount",
			       r->refund_top_up->amount + r->refund_top_up->to_balance);
		answer_put_tenders(w, "collect", "tender", &r->refund_top_up->paid_out,
				   r->refund_top_up->amount > 0);
		break;
	}
}

/* Append what was moved to undo a refund or redemption. */
static void put_reversal(const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__Entry *e = x->entry;
	int64_t principal, bonus, points, unused;

	put_collect(e->reversal, w);
	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
	answer_sum_effects(e, TRIB__V1__UNIT__UNIT_POINTS, &points, &unused);
	if (entry_by_balance(e) > 0 && entry_package(e) != NULL) { /* `uses` shows the package */
		principal -= entry_package(e)->principal;
		bonus -= entry_package(e)->bonus;
	}
	answer_put_moved(w, "restored", principal, bonus, points - e->points_owed);
}

/* Append the entry that reversed the order. */
static void put_reversing(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	answer_put_txn(s, x, w);
	switch ((int)x->entry->body_case) {
	case TRIB__V1__ENTRY__BODY_REFUND:
		answer_put_refund(x, w);
		break;
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
		answer_put_top_up_refund(x, w);
		break;
	default:
		put_reversal(x, w);
		break;
	}
	answer_put_balances(x, w);
}

void answer_of_cancel(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	writer_raw(w, "{");
	writer_key_string(w, "state", "cancelled");
	writer_key_string(w, "verb", agent_verb_name(x->command->cancel));
	writer_key_bool(w, "reversed", x->is_reversing);
	if (x->is_reversing)
		put_reversing(s, x, w);
	else
		answer_put_order(w, x->command->order_no);
	writer_raw(w, "}");
}
