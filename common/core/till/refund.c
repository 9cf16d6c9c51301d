/* Decides refunds of sales (till.h); called by trib-store's core. */
#include "common/core/till/till.h"

#include "common/core/ids.h"
#include "common/core/ledger/draft.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/lots.h"
#include "common/core/ledger/membership.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/coupon.h"
#include "common/core/till/refund_lines.h"
#include "common/core/till/refund_tenders.h"
#include "common/core/till/refund_to_card.h"
#include "common/core/till/refund_to_payer.h"
#include "common/core/till/savings.h"

/* What is refunded of a receipt, before and after this refund. */
struct progress {
	struct tenders_back before, after;
};

static bool is_receipt_of(const struct receipt *of, const struct account *acc)
{
	const Trib__V1__Entry *e = of->entry;

	return e->body_case == TRIB__V1__ENTRY__BODY_SALE && draft_is_entry_of(e, acc) &&
	       e->sale->n_tenders <= SALE_MAX_TENDERS && of->refunded >= 0 &&
	       of->refunded <= e->sale->payable;
}

/* Add what goes back to the tenders other than stored value. */
static int pay_out(const struct receipt *of, int32_t day, const struct progress *p, struct arena *a,
		   Trib__V1__Refund *body)
{
	const Trib__V1__Sale *sale = of->entry->sale;

	body->paid_out = arena_alloc(a, sale->n_tenders * sizeof(Trib__V1__Tender *));
	if (body->paid_out == NULL)
		return ERR_FULL;
	for (size_t i = 0; i < sale->n_tenders; i++) {
		const Trib__V1__Tender *from = sale->tenders[i];
		int64_t part = p->after.fen[i] - p->before.fen[i];
		Trib__V1__Tender *t;

		if (tender_parse(from->type) == TENDER_KIND_STORED_VALUE || part == 0)
			continue;
		t = draft_tender(a, from->type, part, from->payment_ref);
		if (t == NULL)
			return ERR_FULL;
		refund_to_payer_mark(of, day, t);
		body->paid_out[body->n_paid_out++] = t;
	}
	return 0;
}

/* Put stored value back into its lots: what the other tenders leave of all refunds. */
static int put_back(const struct receipt *of, const struct progress *p, int32_t today,
		    struct draft *d, Trib__V1__Refund *body)
{
	const Trib__V1__Sale *sale = of->entry->sale;
	int64_t before = of->refunded, after = of->refunded + body->amount;

	for (size_t i = 0; i < sale->n_tenders; i++) {
		if (tender_parse(sale->tenders[i]->type) == TENDER_KIND_STORED_VALUE)
			continue;
		before -= p->before.fen[i];
		after -= p->after.fen[i];
	}
	return draft_give_back(d, of, today, before, after, &body->back, &body->n_back);
}

/* What a refund has of its sale's lines. The options of a service are part of that service. */
struct contents {
	bool has_services, has_goods; /* pieces or money */
	bool returns_services; /* pieces */
	int64_t for_services; /* fen */
};

static struct contents contents_of(const Trib__V1__Sale *sale, const Trib__V1__Refund *b)
{
	struct contents x = { 0 };
	bool is_of_service = false;

	for (size_t i = 0; b->returned != NULL && i < sale->n_lines; i++) {
		const Trib__V1__SaleLine *l = sale->lines[i];
		struct line_back back = returned_by(b, i);

		is_of_service = l->is_option ? is_of_service : l->is_service;
		if (is_of_service || l->is_service) {
			x.has_services |= back.qty_milli != 0 || back.amount != 0;
			x.returns_services |= back.qty_milli != 0;
			x.for_services += back.amount;
		} else {
			x.has_goods |= back.qty_milli != 0 || back.amount != 0;
		}
	}
	return x;
}

/* Whether the seller loses the revenue. Ingest never accepts that for a sale of goods alone. */
static bool is_service(const Trib__V1__Entry *sale, const Trib__V1__Refund *b)
{
	struct contents x = contents_of(sale->sale, b);

	return entry_membership(sale) != NULL || entry_package(sale) != NULL ||
	       (x.has_services && !x.has_goods);
}

/* A refund lowers the revenue of one store: that of the seller for services, and ours for goods. */
static enum code check_contents(const struct receipt *of, const Trib__V1__Refund *b,
				struct till_facts *facts)
{
	struct contents x = contents_of(of->entry->sale, b);

	if (!b->has_of_node || !x.returns_services || is_service(of->entry, b))
		return CODE_OK;
	facts->param = "lines";
	facts->detail = DETAIL("其他门店的服务项目和商品须分两次退：请先只退服务项目，再退其余部分",
			       "another store's services and goods need two refunds: "
			       "refund only the services first, and then the rest");
	return CODE_BAD_VALUE;
}

static Trib__V1__Refund *make_body(const struct till_context *t, const struct receipt *of,
				   const struct refund_command *cmd, struct arena *a)
{
	Trib__V1__Refund *body = arena_alloc(a, sizeof(*body));

	if (body == NULL)
		return NULL;
	trib__v1__refund__init(body);
	body->of_incarnation = of->entry->incarnation;
	body->of_seq = of->entry->seq;
	body->has_of_node = of->entry->node != t->node;
	body->of_node = body->has_of_node ? of->entry->node : 0;
	body->has_is_of_membership = body->is_of_membership = of->entry->sale->membership != NULL;
	if (cmd->is_by_merchant) {
		body->has_cause = 1;
		body->cause = TRIB__V1__REFUND_CAUSE__REFUND_BY_MERCHANT;
	}
	if (cmd->reason != NULL) {
		body->reason = arena_strdup(a, cmd->reason);
		if (body->reason == NULL)
			return NULL;
	}
	return body;
}

/* What other nodes may know better. Points come first. Then what became of the sale's lots: another
 * store may have refunded their top-up, and HQ may have cancelled a package. */
static struct till_need need_of(const struct till_context *t, const struct receipt *of,
				const struct till_facts *facts, bool takes_less)
{
	struct till_need need = draft_need_points(facts, takes_less);

	for (size_t i = 0; i < of->entry->n_effects && need.amount == 0 && need.lot == 0; i++) {
		const Trib__V1__SliceEffect *f = of->entry->effects[i];
		const struct lot_record *r = lot_records_find(of->lots, of->n_lots, f->lot);

		if (f->unit == TRIB__V1__UNIT__UNIT_VALUE &&
		    (lot_issuer(f->lot) != t->node || effect_has_item(f) ||
		     (r != NULL && r->refunds > 0)))
			need = (struct till_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
						   .lot = f->lot,
						   .takes_less = true };
	}
	return need;
}

/* Decide what comes back of a membership, and whether that ends it (EN5). Without an amount, it is the days
 * left. If the customer is the cause, the savings may lower that, even to 0 (EN31). */
static enum code take_days_back(const struct till_context *t, const struct account *acc,
				const struct receipt *of, struct refund_command cmd,
				struct arena *a, Trib__V1__Refund *body, struct till_facts *facts)
{
	Trib__V1__MembershipFact m = memberships_find(acc->memberships, of->entry, of->refunded);
	int64_t left = membership_price_left(&m, t->business_day);
	int64_t due = cmd.is_by_merchant ? left : membership_refund(&m, t->business_day);
	bool pays_nothing = false;
	enum code c = CODE_OK;

	if (!cmd.is_cancel && !cmd.has_amount && cmd.n_lines == 0 && facts->rest > 0) {
		cmd.has_amount = true;
		cmd.amount = due;
		if (left == 0 || (due == 0 && m.has_days_used)) {
			facts->membership = MEMBERSHIP_NO_DAY_LEFT;
			facts->detail = DETAIL("要退还已开始的天数，请指定金额",
					       "to pay back days that have begun, name an amount");
			return CODE_REFUND_EXCEEDS_SALE;
		}
		pays_nothing = due == 0;
	}
	if (pays_nothing)
		body->rest = facts->rest;
	else
		c = refund_lines(of, &cmd, a, body, facts);
	if (c == CODE_OK && !cmd.is_cancel && !m.has_days_used &&
	    (body->amount == due || body->amount >= (left > 0 ? left : m.paid - m.refunded))) {
		body->has_days_used = 1;
		body->days_used = membership_days_used(&m, t->business_day);
	}
	body->has_saved = !cmd.is_by_merchant &&
			  (cmd.is_cancel || body->has_days_used || m.has_days_used);
	body->saved = body->has_saved ? m.saved : 0;
	return c;
}

/* Decide what comes back. facts->rest is what is left of the receipt, or of the tender that is named. */
static enum code take_back(const struct till_context *t, const struct account *acc,
			   const struct receipt *of, struct refund_command cmd, struct arena *a,
			   Trib__V1__Refund *body, struct till_facts *facts)
{
	bool is_part = facts->rest < facts->payable - of->refunded;
	enum code c;

	/* HQ pays a membership's rest out by the sum refunded, so its refunds keep the usual order. */
	if (body->is_of_membership && is_part) {
		facts->param = "tender";
		facts->detail =
			DETAIL("付费会员按原支付顺序退款，请去掉 tender",
			       "a membership is refunded in the usual order: remove tender");
		return CODE_BAD_VALUE;
	}
	if (body->is_of_membership)
		return take_days_back(t, acc, of, cmd, a, body, facts);
	if (is_part && !cmd.has_amount && cmd.n_lines == 0) {
		if (facts->rest == 0)
			return CODE_REFUND_EXCEEDS_SALE;
		cmd.has_amount = true;
		cmd.amount = facts->rest;
	}
	c = refund_lines(of, &cmd, a, body, facts);
	return c == CODE_OK && body->amount > facts->rest ? CODE_REFUND_EXCEEDS_SALE : c;
}

/* Uses of a package come back only whole (EN1). */
static enum code check_uses(const struct receipt *of, int64_t amount, struct till_facts *facts)
{
	const Trib__V1__SliceEffect *f = entry_package(of->entry);

	if (f == NULL || f->terms->per_use < 1 || amount % f->terms->per_use == 0)
		return CODE_OK;
	facts->package_refusal = PACKAGE_PART;
	facts->param = "amount";
	return CODE_BAD_VALUE;
}

enum code refund_decide(const struct till_context *t, const struct account *acc,
			const struct receipt *of, const struct refund_command *cmd, struct arena *a,
			Trib__V1__Entry *ret_entry, struct till_facts *ret_facts)
{
	const Trib__V1__AccountType *type = rules_account_type(t->rules, acc->type);
	Trib__V1__Entry e = *ret_entry;
	struct till_facts facts = { 0 };
	struct progress p;
	struct draft d;
	bool is_refusing;
	int64_t points;
	enum code c;

	*ret_facts = facts;
	if (!is_receipt_of(of, acc))
		return CODE_INTERNAL;
	if (acc->is_none && cmd->to_card) {
		ret_facts->walk_in = WALK_IN_TO_CARD;
		return CODE_BAD_VALUE;
	}
	facts = draft_facts(acc, t->today);
	facts.payable = of->entry->sale->payable;
	facts.rest = facts.payable - of->refunded;
	p.before = p.after = refund_tenders_so_far(of);
	if (cmd->tender != NULL)
		facts.rest = refund_tenders_left(of->entry->sale, &p.before, cmd->tender);
	e.body_case = TRIB__V1__ENTRY__BODY_REFUND;
	e.refund = make_body(t, of, cmd, a);
	if (e.refund == NULL)
		return CODE_INTERNAL;
	c = take_back(t, acc, of, *cmd, a, e.refund, &facts);
	if (c == CODE_OK)
		c = check_uses(of, e.refund->amount, &facts);
	if (c == CODE_OK)
		c = check_contents(of, e.refund, &facts);
	if (draft_have_points_expired(of->entry, t->today)) {
		e.refund->has_points_clawed_back = 0;
		e.refund->points_clawed_back = 0;
	}
	points = e.refund->points_returned - e.refund->points_clawed_back;
	facts.points_wanted = points < 0 ? -points : 0;
	is_refusing = cmd->refuses_debt ||
		      (type->clawback == TRIB__V1__CLAWBACK__CLAWBACK_REFUSE && !cmd->is_cancel);
	if (c == CODE_OK)
		facts.need = need_of(t, of, &facts, !is_refusing);
	*ret_facts = facts;
	if (c != CODE_OK)
		return c;
	if (is_refusing && facts.need.amount > 0)
		return CODE_POINTS_SHORT;

	e.refund->has_is_service = e.refund->is_service = e.refund->has_of_node &&
							  is_service(of->entry, e.refund);
	e.refund->for_services = contents_of(of->entry->sale, e.refund).for_services;
	e.refund->has_for_services = e.refund->for_services != 0;
	refund_tenders_add(of->entry->sale, cmd->tender, e.refund->amount, &p.after);
	if (draft_init(&d, a, of->entry->n_effects + (size_t)acc->n_slices + 1) < 0 ||
	    pay_out(of, t->business_day, &p, a, e.refund) < 0 ||
	    refund_tenders_record(of, &p.before, &p.after, a, e.refund) < 0 ||
	    put_back(of, &p, t->today, &d, e.refund) < 0 ||
	    (cmd->to_card && refund_to_card(t, of, cmd->spares_payers, &d, e.refund) < 0) ||
	    draft_undo_points(&d, t, acc, of->entry, e.refund->points_returned,
			      e.refund->points_clawed_back) < 0 ||
	    coupons_put_back(acc, of, e.refund, &d) < 0 || savings_take_back(of->entry, a, &e) < 0)
		return CODE_INTERNAL;
	for (size_t i = 0; i < e.refund->n_paid_out; i++)
		draft_name_receiver(t, of, e.refund->paid_out[i]);
	if (draft_overfills(&d, acc, ret_facts))
		return CODE_FORBIDDEN;
	if (draft_finish(&d, t, acc, &e) < 0)
		return CODE_INTERNAL;
	*ret_entry = e;
	return CODE_OK;
}
