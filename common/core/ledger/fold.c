#include "common/core/ledger/fold.h"

#include <stdbool.h>

#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/folding.h"
#include "common/core/ledger/items.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"

static int merge(struct folding *f, const struct posting *p)
{
	struct fold *out = f->out;

	if (p->debit == 0 && p->credit == 0)
		return 0;
	for (size_t i = 0; i < out->n_postings; i++) {
		struct posting *have = &out->postings[i];
		int r;

		if (have->account != p->account || have->unit != p->unit ||
		    have->party1 != p->party1 || have->party2 != p->party2 ||
		    (have->debit > 0) != (p->debit > 0))
			continue;
		r = money_add(have->debit, p->debit, &have->debit);
		return r < 0 ? r : money_add(have->credit, p->credit, &have->credit);
	}
	if (out->n_postings == FOLD_MAX_POSTINGS) {
		f->why = "too many postings";
		return ERR_FULL;
	}
	out->postings[out->n_postings++] = *p;
	return 0;
}

static int post(struct folding *f, const struct posting *p)
{
	struct posting undo = *p;

	undo.debit = p->credit;
	undo.credit = p->debit;
	return merge(f, f->is_undo ? &undo : p);
}

int fold_debit(struct folding *f, enum ledger_account account, enum ledger_unit unit,
	       int32_t party1, int32_t party2, int64_t amount)
{
	struct posting p = { (int16_t)account, (int16_t)unit, party1, party2, amount, 0 };

	return post(f, &p);
}

int fold_credit(struct folding *f, enum ledger_account account, enum ledger_unit unit,
		int32_t party1, int32_t party2, int64_t amount)
{
	struct posting p = { (int16_t)account, (int16_t)unit, party1, party2, 0, amount };

	return post(f, &p);
}

int fold_tender_out(struct folding *f, const Trib__V1__Tender *paid_out)
{
	enum tender_kind kind = tender_parse(paid_out->type);
	int32_t store = paid_out->has_received_by ? paid_out->received_by : f->e->node;

	if (paid_out->has_received_by && (kind == TENDER_CASH || store < 1 || store > NODE_MAX))
		return fold_refuse(f, "the tender cannot be refunded from that store's account");
	if (paid_out->is_to_payer && f->is_undo) /* SP7 */
		return fold_refuse(f, "a refund to the payer cannot be undone");
	return fold_credit(f, LEDGER_TENDER_CLEARING, LEDGER_UNIT_MONEY, store, (int32_t)kind,
			   paid_out->amount);
}

int fold_total(struct folding *f, enum total_kind kind, enum tender_kind tender,
	       enum ledger_unit unit, int64_t amount)
{
	struct fold *out = f->out;

	if (amount == 0 && unit != LEDGER_UNIT_MONEY)
		return 0;
	for (size_t i = 0; i < out->n_totals; i++) {
		struct day_total *t = &out->totals[i];

		if (t->kind == (int16_t)kind && t->tender == (int16_t)tender &&
		    t->unit == (int16_t)unit)
			return money_add(t->amount, amount, &t->amount);
	}
	if (out->n_totals == FOLD_MAX_TOTALS)
		return ERR_FULL;
	out->totals[out->n_totals++] =
		(struct day_total){ (int16_t)kind, (int16_t)tender, (int16_t)unit, 1, amount };
	return 0;
}

bool fold_is_earlier(const struct folding *f, uint32_t incarnation, uint64_t seq)
{
	return incarnation < f->at_incarnation ||
	       (incarnation == f->at_incarnation && seq < f->at_seq);
}

int fold_points(struct folding *f, int64_t given, int64_t taken)
{
	int32_t store = f->e->node;
	int64_t in = f->is_undo ? f->points_out : f->points_in;
	int64_t out = f->is_undo ? f->points_in : f->points_out;
	int64_t owed = f->is_undo ? -f->e->points_owed : f->e->points_owed;
	int64_t gain = given - taken, exchanged = in < out ? in : out;
	int r;

	if (exchanged <= given && exchanged <= taken) {
		in -= exchanged;
		out -= exchanged;
	}
	if (gain >= 0 && (out != 0 || owed > 0))
		return fold_refuse(f, "this kind of entry must not take points");
	if (gain <= 0 && (in != 0 || owed < 0))
		return fold_refuse(f, "this kind of entry must not give points");
	if (in - out - owed != gain)
		return fold_refuse(f, gain >= 0 ? "the effects do not add up to the points given" :
						  "the effects do not add up to the points taken");
	r = fold_debit(f, LEDGER_ISSUED, LEDGER_UNIT_POINTS, store, 0, in);
	if (r == 0)
		r = fold_credit(f, LEDGER_POINTS, LEDGER_UNIT_POINTS, 0, 0, in);
	if (r == 0)
		r = fold_debit(f, LEDGER_POINTS, LEDGER_UNIT_POINTS, 0, 0, out);
	return r < 0 ? r : fold_credit(f, LEDGER_ISSUED, LEDGER_UNIT_POINTS, store, 0, out);
}

int fold_points_given(struct folding *f, enum total_kind kind, int64_t given)
{
	int r = fold_points(f, given, 0);

	return r < 0 ? r : fold_total(f, kind, TENDER_NONE, LEDGER_UNIT_POINTS, given);
}

int fold_points_taken(struct folding *f, enum total_kind kind, int64_t taken)
{
	int r = fold_points(f, 0, taken);

	return r < 0 ? r : fold_total(f, kind, TENDER_NONE, LEDGER_UNIT_POINTS, taken);
}

static bool is_delta(int64_t x)
{
	return x >= -AMOUNT_MAX && x <= AMOUNT_MAX;
}

static bool is_terms_valid(const Trib__V1__LotTerms *t)
{
	return t == NULL || (t->principal >= 0 && t->principal <= AMOUNT_MAX && t->bonus >= 0 &&
			     t->bonus <= AMOUNT_MAX);
}

static int add_value_effect(struct folding *f, const Trib__V1__SliceEffect *x)
{
	if (x->lot <= 0)
		return fold_refuse(f, "not the number of a value lot");
	if (x->terms != NULL && x->terms->issuer != lot_issuer(x->lot))
		return fold_refuse(f, "the issuer is not the one in the lot's number");
	f->n_value++;
	f->is_mixed |= (x->principal < 0 && x->bonus > 0) || (x->principal > 0 && x->bonus < 0);
	if (x->principal < 0 || x->bonus < 0)
		f->value_out -= x->principal + x->bonus;
	else
		f->value_in += x->principal + x->bonus;
	return 0;
}

static int add_points_effect(struct folding *f, const Trib__V1__SliceEffect *x)
{
	int32_t expires;

	if (points_lot_expires(x->lot, &expires) < 0)
		return fold_refuse(f, "not the number of a points lot");
	if (x->bonus != 0)
		return fold_refuse(f, "points cannot have a bonus");
	f->n_points++;
	if (x->principal < 0)
		f->points_out -= x->principal;
	else
		f->points_in += x->principal;
	return 0;
}

/* Check EN1. A refund of a top-up takes all that is there, and what HQ writes after a loss may be any
 * part. */
static bool is_whole_uses(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *x)
{
	if (e->node == 0 || entry_refund_top_up(e) != NULL)
		return true;
	return x->terms->per_use > 0 && (x->principal + x->bonus) % x->terms->per_use == 0;
}

static int check_item(struct folding *f, const Trib__V1__SliceEffect *x)
{
	if (x->unit == TRIB__V1__UNIT__UNIT_POINTS || x->lot == lot_credit(x->lot))
		return fold_refuse(f, "this lot cannot have an item");
	if (x->unit == TRIB__V1__UNIT__UNIT_VALUE &&
	    (x->terms->has_expires || x->terms->has_principal_expires))
		return fold_refuse(f, "a package must not expire");
	return is_whole_uses(f->e, x) ? 0 : fold_refuse(f, "an effect moves a part of a use");
}

static int add_effect(struct folding *f, size_t i)
{
	const Trib__V1__SliceEffect *x = f->e->effects[i];

	if (!is_delta(x->principal) || !is_delta(x->bonus) || !is_terms_valid(x->terms))
		return fold_refuse(f, "an effect is out of bounds");
	if (x->principal == 0 && x->bonus == 0)
		return fold_refuse(f, "an effect moves nothing");
	for (size_t k = 0; k < i; k++) {
		if (f->e->effects[k]->lot == x->lot && f->e->effects[k]->unit == x->unit)
			return fold_refuse(f, "a lot appears twice in the effects");
	}
	if (effect_has_item(x) && check_item(f, x) < 0)
		return ERR_INVALID;
	if (x->unit == TRIB__V1__UNIT__UNIT_VALUE)
		return add_value_effect(f, x);
	if (x->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return add_points_effect(f, x);
	f->n_coupons++; /* fold_coupons() checks the unit */
	return 0;
}

/* Besides walk-in sales and their refunds, HQ's entries about these have no account: the verdict on a late one,
 * and the grant of a receipt. */
static bool may_lack_account(const Trib__V1__Entry *e)
{
	if (e->has_account || e->n_effects > 0 || e->points_owed != 0)
		return false;
	return entry_is_walk_in(e) || e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_LATE ||
	       (e->body_case == TRIB__V1__ENTRY__BODY_GRANTED && e->granted->has_receipt_seq);
}

/* Check the header, and add up its effects. This is the same for all kinds that move value. */
static int check_header(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;
	bool is_hq = !kind_of(e)->is_from_store || e->body_case == TRIB__V1__ENTRY__BODY_EXPIRED ||
		     e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP ||
		     (e->body_case == TRIB__V1__ENTRY__BODY_REFUND && e->decision != NULL);

	if (e->node < (is_hq ? 0 : 1) || e->node > NODE_MAX || e->incarnation > INCARNATION_MAX ||
	    e->seq < 1 || e->seq > (e->node == 0 ? (uint64_t)INT64_MAX : LOT_SEQ_MAX))
		return fold_refuse(f, "node, incarnation or seq is out of bounds");
	if ((!e->has_account || e->account.len != ACCOUNT_ID_BYTES) && !may_lack_account(e))
		return fold_refuse(f, "the entry names no account");
	if (e->n_effects > ENTRY_MAX_EFFECTS)
		return fold_refuse(f, "too many effects");
	if (!is_delta(e->points_owed))
		return fold_refuse(f, "points owed are out of bounds");
	for (size_t i = 0; i < e->n_effects; i++) {
		int r = add_effect(f, i);

		if (r < 0)
			return r;
	}
	if (f->is_mixed)
		return fold_refuse(f, "an effect gives and takes at once");
	return f->n_coupons > 0 ? fold_coupons(f) : 0;
}

/* Check F1. The kinds' checks should ensure it, but a mistake in them must not reach the books. */
static int check_balance(struct folding *f)
{
	int64_t diff[LEDGER_UNIT_USES + 1] = { 0 };

	for (size_t i = 0; i < f->out->n_postings; i++) {
		const struct posting *p = &f->out->postings[i];

		if (p->debit < 0 || p->credit < 0 ||
		    money_add(diff[p->unit], p->debit - p->credit, &diff[p->unit]) < 0)
			return fold_refuse(f, "a posting is negative or too large");
	}
	for (size_t i = 0; i <= LEDGER_UNIT_USES; i++) {
		if (diff[i] != 0)
			return fold_refuse(f, "debits differ from credits");
	}
	return 0;
}

/* An account's opening counts, but posts nothing. */
static int fold_opened(struct folding *f)
{
	if (!f->e->has_account || f->e->account.len != ACCOUNT_ID_BYTES)
		return fold_refuse(f, "the entry names no account");
	return fold_total(f, TOTAL_ACCOUNT_OPENED, TENDER_NONE, LEDGER_UNIT_MONEY, 0);
}

const struct entry_kind kind_account_opened = {
	.is_from_store = true,
	.fold = fold_opened,
	.total = { TOTAL_ACCOUNT_OPENED, "account_opened" },
};

/* Value that moves to another node posts nothing, since it is nobody's income. Such an entry may
 * only take value from its own node. */
static int fold_moved(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;

	if (f->value_in != 0 || f->points_in != 0 || e->points_owed != 0)
		return fold_refuse(f, "this kind of entry must not take value in");
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE &&
		    e->effects[i]->terms == NULL)
			return fold_refuse(f, "a slice leaves without its lot's terms");
	}
	return 0;
}

const struct entry_kind kind_slices_returned = {
	.is_from_store = true,
	.moves_value = true,
	.fold = fold_moved,
};
const struct entry_kind kind_granted = { .moves_value = true, .fold = fold_moved };

const struct entry_kind kind_period_closed = { 0 };

/* Whether a sale's discounts, or a top-up's bonus, are at least `saved`. Their bounds are not checked yet. */
static bool covers_savings(const Trib__V1__Entry *e, int64_t saved)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		return e->sale->payable >= 0 && e->sale->list_amount >= saved &&
		       e->sale->list_amount - saved >= e->sale->payable;
	for (size_t i = 0; e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP && i < e->top_up->n_gives;
	     i++)
		saved -= most(least(e->top_up->gives[i]->bonus, saved), 0);
	return e->body_case != TRIB__V1__ENTRY__BODY_TOP_UP || saved == 0;
}

/* Only a purchase adds savings, only a refund takes them back, and a reversal adds them again (EN31). */
static bool are_savings_valid(const Trib__V1__Entry *e)
{
	bool is_refund = e->body_case == TRIB__V1__ENTRY__BODY_REFUND ||
			 e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP;
	bool adds = e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
		    e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ||
		    e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	int64_t sum = 0;

	if (!e->has_account || (!is_refund && !adds) || e->n_savings > ENTRY_MAX_EFFECTS)
		return false;
	for (size_t i = 0; i < e->n_savings; i++) {
		const Trib__V1__Saving *x = e->savings[i];

		if (x->node < 1 || x->node > NODE_MAX || x->incarnation > INCARNATION_MAX ||
		    x->seq > LOT_SEQ_MAX || !is_delta(x->amount) || (x->amount < 0) != is_refund)
			return false;
		sum += x->amount;
	}
	return covers_savings(e, sum);
}

static int fold_kind(struct folding *f)
{
	const struct entry_kind *k = kind_of(f->e);
	bool is_moving = f->e->n_effects > 0 || f->e->points_owed != 0;
	int r = 0;

	if (f->e->n_savings > 0 && !are_savings_valid(f->e))
		return fold_refuse(f, "the savings are out of bounds");
	if (k == NULL) {
		f->why = "an entry of an unknown kind moves value";
		return is_moving ? ERR_VERSION : 0;
	}
	if (k->moves_value)
		r = check_header(f);
	else if (is_moving)
		r = fold_refuse(f, "this kind of entry must not have effects");
	return r == 0 && k->fold != NULL ? k->fold(f) : r;
}

int fold_entry(const Trib__V1__Entry *e, struct fold *ret, const char **ret_why)
{
	struct folding f = { .e = e,
			     .out = ret,
			     .why = "a sum is too large",
			     .at_incarnation = e->incarnation,
			     .at_seq = e->seq };
	int r;

	ret->n_postings = 0;
	ret->n_totals = 0;
	r = fold_kind(&f);
	if (r == 0)
		r = check_balance(&f);
	if (r < 0)
		*ret_why = f.why;
	return r;
}
