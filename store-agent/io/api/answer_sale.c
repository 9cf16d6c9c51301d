/* Writes the answers to sales and quotes; called by requests.c. */
#include <stdio.h>

#include "common/core/ledger/sold.h"
#include "common/core/till/catalog.h"
#include "common/core/till/coupon.h"
#include "common/io/http/api_error.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/turn/store.h"

#define NOTES_REPORTED 200 /* of a quote; a set may have thousands of rules for other articles */

static void put_discount(struct json_writer *w, const char *rule, int64_t amount)
{
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "rule", rule);
	writer_key_int(w, "amount", amount);
	writer_raw(w, "}");
}

static void put_discounts(struct json_writer *w, const Trib__V1__Sale *b)
{
	writer_key(w, "discounts");
	writer_raw(w, "[");
	for (size_t i = 0; i < b->n_discounts; i++)
		put_discount(w, b->discounts[i]->rule, b->discounts[i]->amount);
	writer_raw(w, "]");
}

void answer_put_line_kind(struct json_writer *w, const Trib__V1__SaleLine *l)
{
	if (l->unit_grams != 0)
		writer_key_string(w, "unit", sold_unit(l->unit_grams));
	if (l->is_option)
		writer_key_bool(w, "option", true);
	if (l->included != NULL)
		answer_put_included_pieces(l->included, w);
}

static void put_lines(struct json_writer *w, const Trib__V1__Sale *b)
{
	writer_key(w, "lines");
	writer_raw(w, "[");
	for (size_t line = 0; line < b->n_lines; line++) {
		writer_comma(w);
		writer_raw(w, "{");
		if (b->lines[line]->is_labelled) {
			writer_key_string(w, "sku", b->lines[line]->sku);
			writer_key_int(w, "qty", b->lines[line]->qty_milli);
		}
		answer_put_line_kind(w, b->lines[line]);
		if (b->lines[line]->has_catalog_amount || b->lines[line]->is_labelled)
			writer_key_int(w, "amount", b->lines[line]->amount);
		if (b->lines[line]->has_catalog_amount)
			writer_key_int(w, "catalog_amount", b->lines[line]->catalog_amount);
		if (sold_is_day_price(b->lines[line]))
			writer_key_bool(w, "is_day_price", true);
		writer_key_int(w, "selling", sold_selling(b->lines[line]));
		writer_key_int(w, "net", sold_net(b->lines[line]));
		writer_key(w, "discounts");
		writer_raw(w, "[");
		for (size_t i = 0; i < b->n_discounts; i++) {
			const Trib__V1__Discount *d = b->discounts[i];

			for (size_t k = 0; k < d->n_lines; k++) {
				if (d->lines[k] == line)
					put_discount(w, d->rule, d->line_amounts[k]);
			}
		}
		writer_raw(w, "]}");
	}
	writer_raw(w, "]");
}

static void put_note(struct json_writer *w, const char *rule, const struct price_note *note)
{
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "rule", rule);
	writer_key_string(w, "why", price_why_word((enum price_why)note->why));
	if (note->lacks > 0)
		writer_key_int(w, "lacks", note->lacks);
	writer_raw(w, "}");
}

/* Append why rules did nothing, in the order of their file. If they are too many, we list those
 * that came nearest to applying. */
static void put_not_applied(const struct till_facts *f, struct json_writer *w)
{
	size_t n = f->notes != NULL ? rule_book_count(f->book) : 0, room = NOTES_REPORTED;
	size_t slots[N_WHYS] = { 0 };
	int64_t unreported = 0;

	for (size_t i = 0; i < n; i++)
		slots[f->notes[i].why]++;
	for (int why = N_WHYS - 1; why > WHY_NONE; why--) {
		slots[why] = slots[why] < room ? slots[why] : room;
		room -= slots[why];
	}
	writer_key(w, "not_applied");
	writer_raw(w, "[");
	for (uint32_t i = 0; i < n; i++) {
		const struct price_note *note = &f->notes[i];

		unreported += note->why != WHY_NONE && slots[note->why] == 0;
		if (note->why == WHY_NONE || slots[note->why] == 0)
			continue;
		slots[note->why]--;
		put_note(w, rule_book_id(f->book, i), note);
	}
	writer_raw(w, "]");
	if (unreported > 0)
		writer_key_int(w, "not_applied_more", unreported);
}

/* Why the sale did not take its i-th coupon, if that is a counted one. NULL: there is nothing to add. */
static const struct price_note *why_kept(const struct agent_append *x, size_t i)
{
	const struct rule_issue *issue = coupon_rule(x->book, x->entry->sale->coupons[i]);
	const struct price_note *note = issue != NULL && x->notes != NULL ? &x->notes[issue->rule] :
									    NULL;

	return note != NULL && note->why != WHY_NONE && note->why != WHY_BUDGET_USED_UP ? note :
											  NULL;
}

/* Of the reasons why rules did nothing, a sale tells only the budgets and the coupons that the member
 * keeps. */
static void put_left_out(const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__Sale *b = x->entry->sale;
	size_t n = b->n_exhausted;

	for (size_t i = 0; i < b->n_coupons; i++)
		n += why_kept(x, i) != NULL;
	if (n == 0)
		return;
	writer_key(w, "not_applied");
	writer_raw(w, "[");
	for (size_t i = 0; i < b->n_exhausted && i < NOTES_REPORTED; i++)
		put_note(w, b->exhausted[i], &(struct price_note){ .why = WHY_BUDGET_USED_UP });
	for (size_t i = 0; i < b->n_coupons; i++) {
		if (why_kept(x, i) != NULL)
			put_note(w, b->coupons[i], why_kept(x, i));
	}
	writer_raw(w, "]");
}

static void put_membership(struct json_writer *w, const Trib__V1__Membership *m)
{
	writer_key(w, "membership");
	writer_raw(w, "{");
	writer_key_string(w, "membership", m->plan);
	writer_key_string(w, "tier", m->tier);
	writer_key_day(w, "first_day", m->first_day);
	writer_key_day(w, "last_day", m->last_day);
	writer_raw(w, "}");
}

void answer_put_priced(struct store *s, const Trib__V1__Sale *b, int64_t rules_version,
		       struct json_writer *w)
{
	struct tier_list paid;

	writer_key_int(w, "list_amount", b->list_amount);
	put_discounts(w, b);
	if (b->n_lines > 0)
		put_lines(w, b);
	if (b->membership != NULL)
		put_membership(w, b->membership);
	if (b->is_check_in && b->n_lines == 1 && sold_has_included(b))
		answer_put_check_in(s, b->lines[0], w);
	tier_list_init(&paid, b->paid_tiers, b->n_paid_tiers);
	if (b->tier != NULL || paid.n > 0)
		answer_put_tiers(s, b->tier, &paid, w);
	if (b->points_used > 0) {
		writer_key_int(w, "points_used", b->points_used);
		writer_key_int(w, "paid_by_points", b->paid_by_points);
	}
	writer_key_int(w, "payable", b->payable);
	answer_put_tenders(w, "tenders", "type", b->tenders, b->n_tenders);
	writer_key_int(w, "points_earned", b->points_earned);
	writer_key_int(w, "rules_version", rules_version);
}

/* Append what is left to pay by other means if allow_partial let the card pay only a part. */
static void put_remaining(const Trib__V1__Sale *b, struct json_writer *w)
{
	int64_t remaining = sold_due(b) - b->payable;

	if (remaining > 0)
		writer_key_int(w, "remaining", remaining);
}

const char *answer_manual_field(enum manual_kind kind)
{
	static const char *const fields[] = { [MANUAL_OFF] = "manual_off",
					      [MANUAL_TOTAL] = "manual_total",
					      [MANUAL_PERCENT] = "manual_percent" };

	return fields[kind];
}

void answer_explain_manual(const struct agent_answer *x, json_t *error)
{
	static const struct detail texts[] = {
		[MANUAL_ABOVE_TOTAL] = { "整单优惠超过了应收金额，请减少优惠。",
					 "The order discount is more than the total. Lower it." },
		[MANUAL_NOT_FOR_GOODS] = { "付费会员和次卡扣次不能使用整单优惠。",
					   "A membership or a package's use gets no order discount." },
		[MANUAL_NEEDS_RIGHT] = { "整单优惠超过了免授权额度，需要有改价权限的员工授权。",
					 "An order discount of this size needs the approval of an employee "
					 "who may change prices." },
	};
	const struct detail *text = &texts[x->facts.manual];

	if (x->facts.manual == MANUAL_NOT_REFUSED)
		return;
	json_object_set_new(error, "param",
			    json_string(answer_manual_field(x->command->sale.manual.kind)));
	json_object_set_new(error, "message",
			    json_pack("{s:s, s:s}", "zh", text->zh, "en", text->en));
}

/* A counter reprints from the stored answer, when the promotions may have left the rules. */
static void put_rule_names(struct store *s, const Trib__V1__Entry *e, struct json_writer *w)
{
	const struct catalog *c = agent_catalog_at(s->agent, e->wall_ms);
	json_t *names = c != NULL ? json_loads(c->names, 0, NULL) : NULL;

	writer_key(w, "rule_names");
	writer_raw(w, "[");
	for (size_t i = 0; i < e->sale->n_discounts; i++) {
		const char *rule = e->sale->discounts[i]->rule;
		Trib__V1__Name name = TRIB__V1__NAME__INIT;

		if (json_unpack(names, "{s:{s:{s:s, s:s}}}", "rule", rule, "zh", &name.zh, "en",
				&name.en) != 0)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "rule", rule);
		answer_put_name(w, "name", &name);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
	json_decref(names);
}

bool answer_put_online_pickup_no(const Trib__V1__Entry *e, struct json_writer *w)
{
	char no[16];

	if (e->pickup == NULL)
		return false;
	snprintf(no, sizeof(no), "W%03u", (unsigned)e->pickup->no);
	writer_key_string(w, "pickup_no", no);
	return true;
}

void answer_of_sale(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__Sale *b = x->entry->sale;
	int64_t principal, bonus;
	char pickup_no[4];

	answer_sum_effects(x->entry, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
	writer_raw(w, "{");
	answer_put_txn(s, x, w);
	snprintf(pickup_no, sizeof(pickup_no), "%03u", (unsigned)(x->entry->seq % 1000));
	if (!answer_put_online_pickup_no(x->entry, w))
		writer_key_string(w, "pickup_no", pickup_no);
	answer_put_priced(s, b, (int64_t)x->entry->rules_version, w);
	writer_key_bool(w, "approvable", true);
	answer_put_moved(w, "paid_from", -principal, -bonus, b->points_used);
	put_remaining(b, w);
	put_left_out(x, w);
	if (x->command != NULL && x->command->is_counter && x->entry->sale->n_discounts > 0)
		put_rule_names(s, x->entry, w);
	answer_put_balances(x, w);
	writer_raw(w, "}");
}

/* Append why the sale would be refused. A counter shows that to the cashier, so it also gets the words. */
static void put_why(const struct agent_answer *x, struct json_writer *w)
{
	json_t *error = x->command->is_counter ? api_error_json(x->code, NULL, NULL, "") : NULL;
	const char *zh, *en;

	writer_key_string(w, "why", code_name(x->code));
	if (json_unpack(error, "{s:{s:{s:s, s:s}}}", "error", "message", "zh", &zh, "en", &en) ==
	    0) {
		writer_key(w, "message");
		writer_raw(w, "{");
		writer_key_string(w, "zh", zh);
		writer_key_string(w, "en", en);
		writer_raw(w, "}");
	}
	json_decref(error);
}

void answer_of_quote(struct store *s, const struct agent_answer *x, struct json_writer *w)
{
	writer_clear(w);
	writer_raw(w, "{");
	answer_put_priced(s, x->quote, (int64_t)x->quote_rules_version, w);
	writer_key_bool(w, "approvable", x->code == CODE_OK);
	if (x->code != CODE_OK)
		put_why(x, w);
	put_remaining(x->quote, w);
	answer_put_terms(&x->facts, w);
	if (x->facts.is_tier_earned)
		writer_key_bool(w, "is_tier_earned", true);
	if (x->facts.package.terms != NULL)
		answer_put_uses(w, x->facts.package.terms, x->facts.package_last_day,
				x->command->sale.package.uses,
				x->facts.package.left -
					(x->code == CODE_OK ? x->quote->payable : 0));
	if (sold_has_lines(x->quote))
		put_not_applied(&x->facts, w);
	if (x->is_pin_required)
		writer_key_bool(w, "pin_required", true);
	writer_raw(w, "}");
}
