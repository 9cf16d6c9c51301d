#include "hq/api/reports/transaction_json.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/fold.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/staff_credit.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"
#include "hq/api/entry_change.h"
#include "hq/api/gate.h"
#include "hq/io/db/sqljson.h"
#include "hq/api/reports/transactions.sql.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */
#define MEMBER_LINES_MAX 100

struct transaction_reader *transaction_reader_create(const struct call *c)
{
	enum tender_kind tender = tender_parse(call_text(c, "tender"));
	struct transaction_reader *r = xmalloc(sizeof(*r));
	void *memory = xmalloc(ARENA_BYTES);

	arena_init(&r->arena, memory, ARENA_BYTES);
	r->sees_accounts = (api_caller(c->req)->rights & RIGHT_CARDS) != 0;
	r->staff_names = NULL;
	r->tender = tender != TENDER_NONE ? tender_name(tender) : NULL;
	return r;
}

void transaction_reader_destroy(void *reader)
{
	json_decref(((struct transaction_reader *)reader)->staff_names);
	free(((struct transaction_reader *)reader)->arena.base);
	free(reader);
}

bool transaction_row_read(struct transaction_reader *r, const PGresult *rows, int row,
			  struct transaction_row *ret)
{
	Trib__V1__Entry *e;
	const char *why;
	uint8_t *bytes;
	size_t len;
	int unpacked;

	if (pg_bytes_dup(rows, row, LISTED_BYTES, &bytes, &len) < 0)
		return false;
	arena_reset(&r->arena);
	unpacked = entry_unpack(bytes, len, (int32_t)pg_int(rows, row, LISTED_STORE),
				(uint32_t)pg_int(rows, row, LISTED_INCARNATION),
				(uint64_t)pg_int(rows, row, LISTED_SEQ), &r->arena, &e, &why);
	free(bytes);
	if (unpacked < 0 || !transaction_read(e, &ret->t) ||
	    !transaction_has_tender(&ret->t, r->tender))
		return false;
	txn_format(pg_text(rows, row, LISTED_CODE), e->incarnation, e->seq, ret->txn);
	snprintf(ret->order_no, sizeof(ret->order_no), "%s",
		 e->order_no != NULL ? e->order_no : "");
	ret->order_no[strcspn(ret->order_no, " ")] = '\0'; /* lane and day may follow */
	ret->store = e->node == 0 ? "HQ" : pg_text(rows, row, LISTED_CODE);
	ret->card = r->sees_accounts && e->has_account ? pg_text(rows, row, LISTED_CARD_NO_MASKED) :
							 NULL;
	ret->may_see_reason = r->sees_accounts;
	return true;
}

json_t *transaction_json(const struct transaction_row *x)
{
	const Trib__V1__Entry *e = x->t.e;
	char day[DATE_TEXT_BYTES], account[ACCOUNT_TEXT_BYTES];
	json_t *tenders = json_array(), *item;
	struct transaction_tender paid;

	for (size_t i = 0; transaction_tender(&x->t, i, &paid); i++)
		sqljson_append(tenders,
			       json_pack("{s:s, s:I, s:s?}", "tender", paid.type, "amount",
					 (json_int_t)paid.amount, "payment_ref", paid.payment_ref));
	date_format(e->business_day, day);
	item = json_pack("{s:s, s:o, s:s, s:s, s:s, s:b, s:s, s:s?, s:o, s:I, s:I, s:o}", "txn",
			 x->txn, "at", api_time(e->wall_ms), "business_day", day, "store", x->store,
			 "kind", entry_kind_name(x->t.kind), "is_cancellation",
			 (int)x->t.is_cancellation, "order_no", x->order_no, "cashier",
			 e->operator_, "lane", e->has_lane ? json_integer(e->lane) : json_null(),
			 "amount", (json_int_t)x->t.amount, "discount_amount",
			 (json_int_t)x->t.discount, "tenders", tenders);
	if (e->approved_by != NULL)
		sqljson_set(item, json_pack("{s:s}", "approved_by", e->approved_by));
	api_entry_set_package(item, e);
	if (e->pickup != NULL)
		sqljson_set(item, json_pack("{s:I, s:o}", "pickup_no", (json_int_t)e->pickup->no,
					    "pickup_at", api_time(e->pickup->at_ms)));
	if (entry_is_walk_in(e))
		sqljson_set(item, json_pack("{s:b}", "walk_in", 1));
	if (item != NULL && x->card != NULL) {
		account_format(e->account.data, account);
		sqljson_set(item,
			    json_pack("{s:s, s:s}", "account", account, "card_no_masked", x->card));
	}
	return item;
}

/* ---- the receipt ---- */

static void add_credit(json_t *to, struct staff_credit c)
{
	sqljson_set(to, json_pack("{s:s*}", "staff", c.staff));
	if (c.second_staff != NULL)
		sqljson_set(to, json_pack("{s:s, s:i}", "second_staff", c.second_staff,
					  "second_percent", (int)c.second_percent));
}

static json_t *line_json(const Trib__V1__Entry *sale, size_t i, int64_t qty_milli, int64_t net)
{
	const Trib__V1__SaleLine *l = sale->sale->lines[i];
	json_t *line = json_pack("{s:I, s:s, s:s?, s:I, s:I, s:o*, s:s*}", "line",
				 (json_int_t)i + 1, "sku", l->sku, "category", l->category, "qty",
				 (json_int_t)qty_milli, "net", (json_int_t)net, "sku_name",
				 api_entry_name(l->name), "qty_unit", sold_unit(l->unit_grams));

	add_credit(line, staff_credit_of(sale, i));
	return line;
}

static void add_discount(json_t *receipt, const char *rule, int64_t amount)
{
	if (amount != 0)
		sqljson_append(json_object_get(receipt, "discounts"),
			       json_pack("{s:s, s:I}", "rule", rule, "amount", (json_int_t)amount));
}

static void add_membership(json_t *receipt, const Trib__V1__Membership *m)
{
	char first[DATE_TEXT_BYTES], last[DATE_TEXT_BYTES];

	if (m == NULL)
		return;
	date_format(m->first_day, first);
	date_format(m->last_day, last);
	sqljson_set(receipt,
		    json_pack("{s:{s:s, s:s, s:s, s:s}}", "membership", "membership", m->plan,
			      "tier", m->tier, "first_day", first, "last_day", last));
}

static void add_sale(json_t *receipt, const Trib__V1__Entry *e)
{
	const Trib__V1__Sale *b = e->sale;

	for (size_t i = 0; i < b->n_lines; i++) {
		json_t *line = line_json(e, i, b->lines[i]->qty_milli, sold_net(b->lines[i]));

		sqljson_set(line, json_pack("{s:I}", "shelf", (json_int_t)b->lines[i]->amount));
		if (b->lines[i]->included != NULL)
			sqljson_set(line, json_pack("{s:I}", "included",
						    (json_int_t)b->lines[i]->included->pieces));
		if (b->lines[i]->has_catalog_amount)
			sqljson_set(line, json_pack("{s:I}", "catalog_amount",
						    (json_int_t)b->lines[i]->catalog_amount));
		if (sold_is_day_price(b->lines[i]))
			sqljson_set(line, json_pack("{s:b}", "is_day_price", true));
		sqljson_append(json_object_get(receipt, "lines"), line);
	}
	for (size_t i = 0; i < b->n_discounts; i++)
		add_discount(receipt, b->discounts[i]->rule, b->discounts[i]->amount);
	add_discount(receipt, "points_pay", b->paid_by_points);
	add_membership(receipt, b->membership);
}

json_t *transaction_member_json(const struct transaction *t)
{
	const Trib__V1__Sale *b = t->e->body_case == TRIB__V1__ENTRY__BODY_SALE ? t->e->sale : NULL;
	json_t *receipt = json_pack("{s:[], s:[], s:[]}", "lines", "discounts", "tenders");
	struct transaction_tender paid;

	for (size_t i = 0; transaction_tender(t, i, &paid); i++)
		sqljson_append(json_object_get(receipt, "tenders"),
			       json_pack("{s:s, s:I}", "tender", paid.type, "amount",
					 (json_int_t)paid.amount));
	if (b == NULL)
		return receipt;
	for (size_t i = 0; i < b->n_lines && i < MEMBER_LINES_MAX; i++) {
		const Trib__V1__SaleLine *l = b->lines[i];

		sqljson_append(json_object_get(receipt, "lines"),
			       json_pack("{s:o*, s:o*, s:I, s:s*, s:I}", "sku", json_string(l->sku),
					 "sku_name", api_entry_name(l->name), "qty",
					 (json_int_t)l->qty_milli, "qty_unit",
					 sold_unit(l->unit_grams), "shelf", (json_int_t)l->amount));
	}
	for (size_t i = 0; i < b->n_discounts; i++)
		add_discount(receipt, b->discounts[i]->rule, b->discounts[i]->amount);
	add_discount(receipt, "points_pay", b->paid_by_points);
	return receipt;
}

json_t *transaction_refunded_lines(const Trib__V1__Refund *b, const Trib__V1__Entry *sale)
{
	json_t *lines = json_array();

	for (size_t i = 0; b->returned != NULL && i < sale->sale->n_lines; i++) {
		struct line_back back = returned_by(b, i);

		if (back.qty_milli > 0)
			sqljson_append(lines, line_json(sale, i, back.qty_milli, back.amount));
	}
	return lines;
}

/* Only the sale, which may be NULL, has the names of the articles that come back. */
static void add_refund(json_t *receipt, const Trib__V1__Refund *b, int64_t sign,
		       const Trib__V1__Entry *of)
{
	const Trib__V1__Sale *sale = of != NULL ? of->sale : NULL;
	bool has_lines = sale != NULL && returned_has_lines(b->returned) &&
			 b->returned->n_amounts == sale->n_lines;

	for (size_t i = 0; has_lines && i < sale->n_lines; i++) {
		struct line_back back = returned_by(b, i);

		if (back.amount != 0 || back.qty_milli != 0)
			sqljson_append(json_object_get(receipt, "lines"),
				       line_json(of, i, sign * back.qty_milli, sign * back.amount));
	}
	for (size_t i = 0; i < b->n_discounts; i++)
		add_discount(receipt, b->discounts[i]->rule, sign * b->discounts[i]->amount);
	add_discount(receipt, "points_pay", sign * b->paid_by_points);
	add_membership(receipt, sale != NULL ? sale->membership : NULL);
	if (b->is_not_restocked)
		sqljson_set(receipt, json_pack("{s:b}", "restock", 0));
}

static void add_top_up(json_t *receipt, const Trib__V1__TopUp *b)
{
	for (size_t i = 0; i < b->n_gives; i++) {
		const Trib__V1__RuleGive *g = b->gives[i];

		if (g->bonus != 0 || g->points != 0)
			sqljson_append(json_object_get(receipt, "gives"),
				       json_pack("{s:s, s:I, s:I}", "rule", g->rule, "bonus",
						 (json_int_t)g->bonus, "points",
						 (json_int_t)g->points));
	}
}

/* A reason is free text, which may name the member. */
static const char *reason_of(const struct transaction_row *x)
{
	const Trib__V1__Entry *e = x->t.e;

	if (!x->may_see_reason)
		return NULL;
	if (e->node == 0 && e->decision != NULL)
		return e->decision->reason;
	if (entry_refund(e) != NULL)
		return entry_refund(e)->reason;
	if (entry_refund_top_up(e) != NULL)
		return entry_refund_top_up(e)->reason;
	return e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ? e->top_up->reason : NULL;
}

static json_t *receipt_of(const struct transaction_row *x)
{
	const Trib__V1__Entry *e = x->t.e;
	bool is_redemption = x->t.kind == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED;
	json_t *receipt = transaction_json(x);

	sqljson_set(receipt, json_pack("{s:[], s:[], s:[], s:[], s:o, s:s*, s:s*}", "lines",
				       "discounts", "gives", "related", "change",
				       api_entry_change(e), "reason", reason_of(x), "redeemed",
				       is_redemption ? KIND_BODY(e, points_redeemed)->item : NULL));
	add_credit(receipt, staff_credit_of(e, STAFF_WHOLE_ORDER));
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		add_sale(receipt, e);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		add_top_up(receipt, e->top_up);
	else if (is_redemption)
		sqljson_set(receipt,
			    json_pack("{s:o*}", "redeemed_name", api_entry_name(e->item_name)));
	return receipt;
}

/* Add the further rows to the receipt of `own`. */
static void add_related(json_t *receipt, const struct transaction *own, const PGresult *rows,
			struct transaction_reader *r)
{
	const Trib__V1__Refund *refund = entry_refund(own->e);
	json_int_t n_unseen = 0;
	struct transaction_row x;

	for (int row = 1; row < PQntuples(rows); row++) {
		if (!transaction_row_read(r, rows, row, &x))
			continue;
		if (refund != NULL && x.t.e->body_case == TRIB__V1__ENTRY__BODY_SALE) {
			add_refund(receipt, refund, own->sign, x.t.e);
			refund = NULL;
		}
		if (pg_null(rows, row, RECEIPT_CODE))
			n_unseen++;
		else
			sqljson_append(json_object_get(receipt, "related"), transaction_json(&x));
	}
	if (refund != NULL)
		add_refund(receipt, refund, own->sign, NULL);
	sqljson_set(receipt, json_pack("{s:I}", "unseen_count", n_unseen));
}

json_t *transaction_receipt_json(const struct call *c, const PGresult *rows)
{
	struct transaction_reader *first = transaction_reader_create(c),
				  *others = transaction_reader_create(c);
	json_t *receipt = NULL;
	struct transaction_row own;

	if (transaction_row_read(first, rows, 0, &own)) {
		receipt = receipt_of(&own);
		add_related(receipt, &own.t, rows, others);
		if (!pg_null(rows, 0, RECEIPT_AMBIGUITY))
			sqljson_set(receipt,
				    json_loads(pg_text(rows, 0, RECEIPT_AMBIGUITY), 0, NULL));
	}
	transaction_reader_destroy(first);
	transaction_reader_destroy(others);
	return receipt;
}
