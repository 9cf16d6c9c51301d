/* Computes what the tables of HQ's decisions, of coupons and of refunds must have. Called for each entry by
 * check_journal.c and check_repairs.c. check_digests.sql reads the same rows from the books. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"
#include "hq/core/put_back.h"
#include "hq/io/cards/cards.h"
#include "hq/io/check/check_run.h"

#define DAY_MS 86400000
#define FIELDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

static int64_t number_of(const json_t *item, const char *field)
{
	return json_integer_value(json_object_get(item, field));
}

/* Expect a row whose item is these fields of a trib.card_item, with a bar between them. */
static void expect_item(struct check_run *c, struct check_row row, const json_t *item,
			const char *const *fields)
{
	struct sqltext text = { 0 };

	for (; *fields != NULL; fields++) {
		if (json_is_integer(json_object_get(item, *fields)))
			sqltext_addf(&text, "%" PRId64, number_of(item, *fields));
		sqltext_add(&text, json_text(item, *fields));
		sqltext_add(&text, fields[1] != NULL ? "|" : "");
	}
	row.topic = "";
	row.item = text.data;
	row.numbers[0] = 1;
	check_expect(c, &row);
	sqltext_finish(&text);
}

static void expect_of_receipt(struct check_run *c, const char *table, struct receipt_key of,
			      int64_t lot, int64_t first, int64_t second)
{
	char item[64];

	snprintf(item, sizeof(item), "%" PRId64 " %" PRId64 " %" PRId64, (int64_t)of.incarnation,
		 (int64_t)of.seq, lot);
	check_expect(c,
		     &(struct check_row){ table, "", of.store, 0, item, NULL, { first, second } });
}

static void expect_put_back(void *c, struct put_back x)
{
	expect_of_receipt(c, "put_back", x.receipt, x.lot, x.fen, x.principal);
}

static int64_t number_at(const json_t *numbers, size_t i)
{
	return json_integer_value(json_array_get(numbers, i));
}

/* A package has no receipt. Its slice is the first, and has the position of its top-up. */
static void expect_put_back_by_hq(struct check_run *c, const Trib__V1__Entry *e, const json_t *rows)
{
	struct receipt_change change;

	if (!receipt_change_of(e, &change)) {
		int64_t lot = lot_uncredit(e->effects[0]->lot);

		change.key.store = lot_issuer(lot);
		change.key.incarnation = (lot >> 32) & 1023;
		change.key.seq = lot & UINT32_MAX;
	}
	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);

		expect_of_receipt(c, "put_back", change.key, number_at(row, 0), number_at(row, 1),
				  number_at(row, 2));
	}
}

/* The same sum as in trib.due_by_hand(). */
static void expect_payout(struct check_run *c, const char *account, const Trib__V1__Tender *t)
{
	if (t != NULL && t->amount > 0 && !t->is_to_payer && strcmp(t->type, "stored_value") != 0)
		check_expect(c, &(struct check_row){ "hq_payout", "", .item = account,
						     .numbers = { t->amount } });
}

/* The same choices as in trib.apply_cards(). */
static void expect_decision(struct check_run *c, const Trib__V1__Entry *e)
{
	json_t *item = cards_item_of(e);
	const char *what = json_text(item, "what");
	int32_t day = (int32_t)number_of(item, "issued_on");

	if (json_object_get(item, "campaign") != NULL)
		expect_item(c,
			    (struct check_row){ "reward", .day = day,
						.numbers = { 0, number_of(item, "bonus"),
							     number_of(item, "points") } },
			    item,
			    FIELDS("no", "account", "expires", "campaign", "rule", "call_key",
				   "by"));
	if (strcmp(what, "coupon") == 0)
		expect_item(c, (struct check_row){ "coupon", .day = day }, item,
			    FIELDS("lot", "account", "expires", "asker", "rule", "request", "by",
				   "reason"));
	else if (strcmp(what, "reward") != 0 && strcmp(what, "pay_out") != 0 &&
		 strcmp(what, "sweep") != 0 && strcmp(what, "recoup") != 0)
		expect_item(c,
			    (struct check_row){ "card_decision",
						.day = (int32_t)(e->decision->at_ms / DAY_MS) },
			    item,
			    FIELDS("no", "account", "card", "what", "at_ms", "asker", "request",
				   "by", "reason", "lane"));
	if (json_array_size(json_object_get(item, "put_back")) > 0)
		expect_put_back_by_hq(c, e, json_object_get(item, "put_back"));
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		expect_payout(c, json_text(item, "account"), e->refund_top_up->paid_out);
	for (size_t i = 0;
	     e->body_case == TRIB__V1__ENTRY__BODY_REFUND && i < e->refund->n_paid_out; i++)
		expect_payout(c, json_text(item, "account"), e->refund->paid_out[i]);
	json_decref(item);
}

static void expect_coupon_uses(struct check_run *c, const Trib__V1__Entry *e)
{
	char item[64];

	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit != TRIB__V1__UNIT__UNIT_USES)
			continue;
		snprintf(item, sizeof(item), "%u %" PRIu64 " %" PRId64, e->incarnation, e->seq,
			 e->effects[i]->lot);
		check_expect(
			c, &(struct check_row){
				   "coupon", "uses", e->node, e->business_day, item, NULL, { 1 } });
	}
}

static void expect_closing(struct check_run *c, const Trib__V1__PeriodClosed *p)
{
	json_t *item = json_pack("{ss ss ss}", "proposed_by", p->proposed_by, "approved_by",
				 p->approved_by, "reason", p->reason);

	expect_item(c, (struct check_row){ "period", .day = p->first_day }, item,
		    FIELDS("proposed_by", "approved_by", "reason"));
	json_decref(item);
}

void check_decisions(struct check_run *c, const Trib__V1__Entry *e, bool is_receipt_refused)
{
	if (!c->digests.is_checked)
		return;
	if (e->node == 0 && e->body_case == TRIB__V1__ENTRY__BODY_PERIOD_CLOSED)
		expect_closing(c, e->period_closed);
	else if (e->node == 0 && e->decision != NULL &&
		 e->body_case != TRIB__V1__ENTRY__BODY_ISSUED)
		expect_decision(c, e);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		expect_coupon_uses(c, e);
	else if (e->node != 0 && !is_receipt_refused && put_back_is_possible(e))
		(void)put_back_visit(e, expect_put_back, c);
}
