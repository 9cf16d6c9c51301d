/* GET /v1/orders and GET /v1/receipts/{}: a business day's orders, and one of them with its lines;
 * routes.c calls them. Both only read what this host has, and never ask HQ. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/shift.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/staff_credit.h"
#include "common/core/till/refund_to_card.h"
#include "common/io/date.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/journal/journal_orders.h"
#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"

#define LIMIT_DEFAULT 50
#define LIMIT_MAX 200
#define READ_MAX 10000 /* entries for one page; tills wait meanwhile */

/* The verb of a customer's order, or AGENT_VERB_CANCEL if it undoes one. 0: it is neither. */
static enum agent_verb verb_of(const Trib__V1__Entry *e)
{
	int verb = entry_order_verb(e);

	if (e->has_cancels && e->body_case != TRIB__V1__ENTRY__BODY_ORDER_CANCELLED)
		return AGENT_VERB_CANCEL;
	return (enum agent_verb)(verb <= ORDER_REDEMPTION ? verb : ORDER_NONE);
}

static void put_tender(struct json_writer *w, const char *type, int64_t amount, const char *ref,
		       bool is_to_payer)
{
	if (amount == 0)
		return;
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "type", type);
	writer_key_int(w, "amount", amount);
	if (ref != NULL)
		writer_key_string(w, "payment_ref", ref);
	if (is_to_payer)
		writer_key_bool(w, "refunded_to_payer", true);
	writer_raw(w, "}");
}

static void put_each_tender(struct json_writer *w, Trib__V1__Tender *const *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		put_tender(w, list[i]->type, list[i]->amount, list[i]->payment_ref,
			   list[i]->is_to_payer);
}

/* How the money came in or went out. */
static void put_tenders(const Trib__V1__Entry *e, struct json_writer *w)
{
	const Trib__V1__Refund *refund = entry_refund(e);
	int64_t principal, bonus;

	writer_key(w, "tenders");
	writer_raw(w, "[");
	put_tender(w, TENDER_STORED_VALUE, entry_by_balance(e), NULL, false);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE) {
		put_each_tender(w, e->sale->tenders, e->sale->n_tenders);
	} else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP) {
		put_tender(w, e->top_up->tender, e->top_up->paid, e->top_up->payment_ref, false);
	} else if (refund != NULL) {
		answer_sum_effects(e, TRIB__V1__UNIT__UNIT_VALUE, &principal, &bonus);
		put_tender(w, TENDER_STORED_VALUE, llabs(principal + bonus), NULL, false);
		put_each_tender(w, refund->paid_out, refund->n_paid_out);
	} else if (entry_refund_top_up(e) != NULL) {
		put_each_tender(w, &entry_refund_top_up(e)->paid_out, 1);
	}
	writer_raw(w, "]");
}

static void keep_card(void *ctx, const uint8_t *card, const char *masked, enum card_state state)
{
	char *kept = ctx;

	(void)card;
	if (kept[0] == '\0' && state != CARD_REPLACED)
		snprintf(kept, CARD_NO_MAX + 1, "%s", masked);
}

static void put_customer(struct store *s, const Trib__V1__Entry *e, struct json_writer *w)
{
	char masked[CARD_NO_MAX + 1] = "";
	struct member m = { 0 };

	if (!e->has_account) {
		writer_key_bool(w, "walk_in", true);
		return;
	}
	if (members_read(s, e->account.data, &m) && m.name[0] != '\0')
		writer_key_string(w, "name", m.name);
	sodium_memzero(&m, sizeof(m));
	journal_each_card(s->journal, e->account.data, keep_card, masked);
	if (masked[0] != '\0')
		writer_key_string(w, "card", masked);
}

/* What the order is about, if not goods or plain value. */
static void put_subject(const Trib__V1__Entry *e, struct json_writer *w)
{
	const Trib__V1__SliceEffect *package = entry_package(e);

	if (package != NULL) {
		writer_key_string(w, "package", package->terms->item);
		writer_key_int(w, "uses", llabs(effect_uses(package)));
	}
	if (entry_membership(e) != NULL)
		writer_key_string(w, "membership", entry_membership(e)->plan);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE && e->sale->is_check_in)
		writer_key_bool(w, "is_check_in", true);
	if (e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED) {
		writer_key_string(w, "item", e->points_redeemed->item);
		writer_key_int(w, "points", e->points_redeemed->points);
	}
	answer_put_name(w, "item_name", e->item_name);
}

/* Only this store's own entries can have been cancelled here. */
static void put_state(struct store *s, const Trib__V1__Entry *e, struct json_writer *w)
{
	const struct agent_identity *id = &s->identity.agent;
	uint64_t ref = history_ref(e->incarnation != id->incarnation ? e->incarnation : 0, e->seq);
	struct agent_record r = { 0 };
	char txn[TXN_TEXT_BYTES];
	bool is_cancelled = e->node == id->node && e->order_no != NULL &&
			    journal_find_order(s->journal, verb_of(e), e->order_no, &r) &&
			    r.seq == ref && r.cancel_seq != 0;

	writer_key_string(w, "state", is_cancelled ? "cancelled" : "done");
	if (is_cancelled && r.is_reversed) {
		answer_txn(s, r.cancel_seq, txn);
		writer_key_string(w, "cancel_txn", txn);
	}
}

/* Append what a row of the list and a receipt share, without the closing brace. */
static void put_summary(struct store *s, const char *txn, const Trib__V1__Entry *e,
			int64_t refunded, struct json_writer *w)
{
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "txn", txn);
	writer_key_string(w, "verb", agent_verb_name(verb_of(e)));
	if (e->has_cancels)
		writer_key_string(w, "cancels", agent_verb_name((enum agent_verb)e->cancels));
	answer_put_entry_order(w, e->order_no);
	if (e->incarnation != 0) { /* no till has made an issued lot */
		writer_key_time(w, "at", e->wall_ms, e->utc_offset_min);
		writer_key_day(w, "business_day", e->business_day);
	}
	if (e->has_lane)
		writer_key_int(w, "lane", e->lane);
	if (e->operator_ != NULL)
		writer_key_string(w, "operator", e->operator_);
	if (e->approved_by != NULL)
		writer_key_string(w, "approved_by", e->approved_by);
	(void)answer_put_online_pickup_no(e, w);
	put_customer(s, e, w);
	put_subject(e, w);
	writer_key_int(w, "amount", entry_order_amount(e));
	if (entry_by_balance(e) > 0)
		writer_key_int(w, "by_balance", entry_by_balance(e));
	put_tenders(e, w);
	writer_key_int(w, "refunded", refunded + journal_returned_to_balance(s->journal, e));
	put_state(s, e, w);
}

/* ---- the list ---- */

struct page {
	int32_t day;
	enum agent_verb verb; /* 0: any */
	int64_t rows_left, reads_left;
	uint64_t before; /* as history_ref(), but never of incarnation 0; the next entries are below it */
	uint64_t after; /* the same; the caller may see only the entries above it */
};

static bool is_listed(const struct page *p, const Trib__V1__Entry *e)
{
	enum agent_verb verb = e != NULL && e->business_day == p->day ? verb_of(e) : 0;

	if (verb == AGENT_VERB_CANCEL && p->verb == AGENT_VERB_REFUND)
		return true;
	return verb != 0 && (p->verb == 0 || verb == p->verb);
}

/* Append the part's orders, newest first. False: the page is full, and more may follow. */
static bool put_part(struct store *s, const struct journal_day_part *part, struct page *p,
		     struct json_writer *w)
{
	const struct agent_identity *id = &s->identity.agent;
	uint64_t first = history_ref(part->incarnation, part->first_seq);
	uint64_t last = history_ref(part->incarnation, part->last_seq);
	char txn[TXN_TEXT_BYTES];

	for (uint64_t at = last < p->before ? last : p->before - 1; at >= first && at > p->after;
	     at--) {
		uint64_t seq = history_seq(at);
		const Trib__V1__Entry *e = journal_own_entry(s->journal, part->incarnation, seq);
		bool is_own = part->incarnation == id->incarnation;

		if (p->reads_left-- == 0 || (is_listed(p, e) && p->rows_left-- == 0))
			return false;
		p->before = at;
		if (!is_listed(p, e))
			continue;
		txn_format(id->store, part->incarnation, seq, txn);
		put_summary(s, txn, e, is_own ? journal_refunded(s->journal, seq) : 0, w);
		writer_raw(w, "}");
	}
	return true;
}

static void write_page(struct store *s, struct page *p, struct json_writer *w)
{
	struct journal_day_part parts[SEAL_MAX_RANGES];
	size_t n = journal_day_parts(s->journal, p->day, parts);
	char txn[TXN_TEXT_BYTES];

	writer_clear(w);
	writer_raw(w, "{");
	writer_key_day(w, "day", p->day);
	writer_key(w, "orders");
	writer_raw(w, "[");
	while (n > 0 && put_part(s, &parts[n - 1], p, w))
		n--;
	writer_raw(w, "]");
	if (n > 0) {
		txn_format(s->identity.agent.store, history_incarnation(p->before),
			   history_seq(p->before), txn);
		writer_key_string(w, "next_cursor", txn);
	}
	writer_raw(w, "}");
}

/* A parameter's value, or NULL. Generated clients send an empty one for each that they leave out. */
static const char *filled(const struct call *call, const char *name)
{
	const char *text = http_query(call->http, name);

	return text != NULL && text[0] != '\0' ? text : NULL;
}

static bool read_cursor(const struct store *s, const char *text, uint64_t *ret)
{
	char store[STORE_CODE_MAX];
	uint32_t incarnation;
	uint64_t seq;

	if (txn_parse(text, store, &incarnation, &seq) < 0 ||
	    strcmp(store, s->identity.agent.store) != 0)
		return false;
	*ret = history_ref(incarnation, seq);
	return true;
}

static bool read_verb(const char *text, enum agent_verb *ret)
{
	for (int v = ORDER_TOP_UP; v <= ORDER_REDEMPTION; v++) {
		if (strcmp(text, agent_verb_name((enum agent_verb)v)) == 0) {
			*ret = (enum agent_verb)v;
			return true;
		}
	}
	return false;
}

/* False: the query is wrong, and the call is answered. */
static bool read_query(struct call *call, struct page *p)
{
	static const char *const known[] = { "day", "verb", "cursor", "limit", NULL };
	const char *unknown = http_query_unknown(call->http, known);
	const char *day = filled(call, "day"), *verb = filled(call, "verb");
	const char *cursor = filled(call, "cursor");
	struct store *s = call->store;

	p->rows_left = call_query_int(call, "limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
	if (unknown != NULL)
		answer_error(s, call->http, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (day != NULL && date_parse(day, &p->day) < 0)
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "day",
				    "必须是日期，例如 2027-01-31",
				    "must be a date such as 2027-01-31");
	else if (verb != NULL && !read_verb(verb, &p->verb))
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "verb",
				    "只能是 sale、top_up、refund 或 redemption",
				    "must be sale, top_up, refund or redemption");
	else if (cursor != NULL && !read_cursor(s, cursor, &p->before))
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "cursor",
				    "必须是此前某一页的 next_cursor",
				    "must be the next_cursor of an earlier page");
	else if (p->rows_left < 0)
		call_query_refuse(call, "limit", 1, LIMIT_MAX);
	else
		return true;
	return false;
}

static void note_opening(void *ctx, const Trib__V1__Entry *e)
{
	if (e->shift->action == TRIB__V1__SHIFT_ACTION__SHIFT_OPEN)
		*(Trib__V1__Entry *)ctx = (Trib__V1__Entry){ .incarnation = e->incarnation,
							     .seq = e->seq,
							     .business_day = e->business_day };
}

/* Of a day that is over, a cashier sees the orders since the lane's shift was opened. False: the
 * call is refused. */
static bool limit_to_shift(struct call *call, struct page *p)
{
	Trib__V1__Entry opening = TRIB__V1__ENTRY__INIT;
	struct shift shift;

	journal_last_shift(call->store->journal, call->who.lane, &shift);
	if (shift.is_open && (call->who.lacked_rights & STAFF_MANAGE) != 0)
		journal_each_shift_entry(call->store->journal, shift.seq, note_opening, &opening);
	if (opening.seq == 0 || p->day < opening.business_day)
		return counter_check_right(call, STAFF_MANAGE);
	p->after = history_ref(opening.incarnation, opening.seq);
	return true;
}

void handle_orders(struct call *call)
{
	struct store *s = call->store;
	int64_t now_ms = store_time_ms(s);
	int32_t offset = time_zone_offset_min(now_ms);
	struct page p = { .reads_left = READ_MAX, .before = UINT64_MAX };

	turn_end(s); /* commit first: we may read what this turn wrote */
	p.day = agent_entry_day(s->agent, now_ms, offset);
	if (!read_query(call, &p))
		return;
	/* After an early close, the day that the clock says is still the cashier's own. */
	if (p.day < agent_business_day(now_ms, offset, s->agent->cutoff_min) &&
	    p.day != agent_entry_day(s->agent, now_ms, offset) && !limit_to_shift(call, &p))
		return;
	write_page(s, &p, &s->api->text);
	answer_text(s, call->http, 200, &s->api->text);
}

/* ---- a receipt ---- */

static void put_credit(struct staff_credit c, struct json_writer *w)
{
	if (c.staff != NULL)
		writer_key_string(w, "staff", c.staff);
	if (c.second_staff == NULL)
		return;
	writer_key_string(w, "second_staff", c.second_staff);
	writer_key_int(w, "second_percent", c.second_percent);
}

static void put_lines(const struct receipt *of, struct json_writer *w)
{
	const Trib__V1__Sale *b = of->entry->sale;
	struct sold sold;

	sold_init(&sold, b);
	sold_resume(&sold, of);
	writer_key(w, "lines");
	writer_raw(w, "[");
	for (size_t i = 0; i < b->n_lines; i++) {
		const Trib__V1__SaleLine *l = b->lines[i];

		writer_comma(w);
		writer_raw(w, "{");
		writer_key_int(w, "line", (int64_t)i + 1);
		if (l->sku[0] != '\0')
			writer_key_string(w, "sku", l->sku);
		answer_put_name(w, "sku_name", l->name);
		put_credit(staff_credit_of(of->entry, i), w);
		if (l->is_stocked)
			writer_key_bool(w, "stocked", true);
		if (l->is_service)
			writer_key_bool(w, "service", true);
		writer_key_int(w, "qty", l->qty_milli);
		answer_put_line_kind(w, l);
		writer_key_int(w, "amount", l->amount);
		if (l->has_catalog_amount)
			writer_key_int(w, "catalog_amount", l->catalog_amount);
		if (sold_is_day_price(l))
			writer_key_bool(w, "is_day_price", true);
		writer_key_int(w, "net", sold.lines[i].net);
		writer_key_int(w, "returned_qty", sold.lines[i].back_qty);
		writer_key_int(w, "returned_amount", sold.lines[i].back);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static void write_receipt(struct store *s, const char *txn, const struct journal_receipt *r,
			  struct json_writer *w)
{
	const Trib__V1__Entry *e = r->receipt.entry;
	char account[ACCOUNT_TEXT_BYTES];

	writer_clear(w);
	put_summary(s, txn, e, r->receipt.refunded, w);
	if (e->has_account) {
		account_format(e->account.data, account);
		writer_key_string(w, "account", account);
	}
	if (r->of[0] != '\0')
		writer_key_string(w, "of", r->of);
	if (entry_refund_top_up(e) != NULL)
		answer_put_cause(entry_refund_top_up(e), w);
	if (r->is_elsewhere)
		writer_key_bool(w, "elsewhere", true);
	if (r->is_ambiguous)
		writer_key_bool(w, "ambiguous", true);
	if (r->other[0] != '\0')
		writer_key_string(w, "other_txn", r->other);
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND && refund_credited(e->refund) > 0)
		writer_key_int(w, "credited", refund_credited(e->refund));
	if (entry_refund(e) != NULL && entry_refund(e)->is_not_restocked)
		writer_key_bool(w, "restock", false);
	put_credit(staff_credit_of(e, STAFF_WHOLE_ORDER), w);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		put_lines(&r->receipt, w);
	writer_raw(w, "}");
}

void handle_receipt(struct call *call)
{
	struct store *s = call->store;
	const char *txn = call->match.arg[0];
	char store[STORE_CODE_MAX];
	struct journal_receipt r;
	uint32_t incarnation;
	uint64_t seq;

	turn_end(s); /* as above */
	if (txn_parse(txn, store, &incarnation, &seq) < 0) {
		answer_error_detail(s, call->http, CODE_BAD_VALUE, "txn",
				    "必须是此前响应中的交易号",
				    "must be a txn of an earlier answer");
		return;
	}
	journal_read_receipt(s->journal, store, incarnation, seq, &r);
	if (r.receipt.entry == NULL || verb_of(r.receipt.entry) == 0) {
		answer_error(s, call->http, CODE_UNKNOWN_ORDER, NULL,
			     r.other[0] != '\0' ? json_pack("{s:s}", "other_txn", r.other) : NULL);
		return;
	}
	write_receipt(s, txn, &r, &s->api->text);
	answer_text(s, call->http, 200, &s->api->text);
}
