/* Admin API: what happened on an account, and on those that were merged with it. Called by gate.c.
 *
 * The running balance begins with the present one, and goes back in time entry by entry. The cursor
 * carries it to the next page, so no page has to read the entries of another. */
#include <stdio.h>
#include <stdlib.h>

#include "common/core/cards.h"
#include "common/io/xalloc.h"
#include "hq/core/reports/transaction.h"
#include "hq/api/cards/accounts.h"
#include "hq/api/entry_change.h"
#include "hq/api/gate.h"
#include "hq/api/names.h"
#include "hq/api/reports/transaction_json.h"
#include "hq/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/api/cards/activities.sql.h"

#define ARENA_BYTES (8u << 20) /* one entry of 64 KiB unpacks to at most 72 times that */
#define N_UNITS 3

static const char *const units[N_UNITS] = { "principal", "bonus", "points" };

struct page_start {
	long long n; /* the page has the entries before this one; 0: it begins with the newest */
	long long balance[N_UNITS]; /* after the page's first entry */
};

/* NULL: the entry is malformed. */
static const Trib__V1__Entry *entry_of(const PGresult *r, int row, struct arena *a)
{
	Trib__V1__Entry *e = NULL;
	uint8_t *bytes = NULL;
	const char *why;
	size_t len;

	arena_reset(a);
	if (pg_bytes_dup(r, row, ACTIVITIES_BYTES, &bytes, &len) < 0 ||
	    entry_unpack(bytes, len, (int32_t)pg_int(r, row, ACTIVITIES_STORE),
			 (uint32_t)pg_int(r, row, ACTIVITIES_INCARNATION),
			 (uint64_t)pg_int(r, row, ACTIVITIES_SEQ), a, &e, &why) < 0)
		e = NULL;
	free(bytes);
	return e;
}

static void set_transfer(json_t *item, const Trib__V1__CardChanged *c)
{
	const Trib__V1__Transfer *t = c->transfer;
	json_int_t sign = c->action == TRIB__V1__CARD_ACTION__CARD_RECEIVE ? 1 : -1;

	sqljson_set(item, json_pack("{s:s}", "action", card_action_name(c->action)));
	if (t->has_lot)
		sqljson_set(item, json_pack("{s:s, s:I}", "package", t->item, "uses",
					    sign * t->quantity));
	else
		sqljson_set(item,
			    json_pack("{s:s}", t->of_node != 0 ? "membership" : "tier", t->item));
}

/* What the entry has sold, redeemed or issued. A host may have written any bytes, and those are left out. */
static void set_contents(json_t *item, const Trib__V1__Entry *e)
{
	const Trib__V1__Sale *sale = e->body_case == TRIB__V1__ENTRY__BODY_SALE ? e->sale : NULL;

	if (sale != NULL && sale->is_check_in)
		sqljson_set(item, json_pack("{s:b}", "is_check_in", true));
	if (sale != NULL && sale->n_lines > 0)
		sqljson_set(item,
			    json_pack("{s:o*, s:o*, s:I}", "sku", json_string(sale->lines[0]->sku),
				      "sku_name", api_entry_name(sale->lines[0]->name),
				      "line_count", (json_int_t)sale->n_lines));
	else if (entry_membership(e) != NULL)
		sqljson_set(item, json_pack("{s:o*}", "membership",
					    json_string(entry_membership(e)->plan)));
	else if (e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED)
		sqljson_set(item, json_pack("{s:o*, s:o*}", "redeemed",
					    json_string(e->points_redeemed->item), "redeemed_name",
					    api_entry_name(e->item_name)));
	else if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED &&
		 e->card_changed->transfer != NULL)
		set_transfer(item, e->card_changed);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_TIER_CHANGED)
		sqljson_set(item, json_pack("{s:o*}", "tier", json_string(e->tier_changed->tier)));
	else if (e->body_case == TRIB__V1__ENTRY__BODY_COUPON_ISSUED && e->node == 0)
		sqljson_set(item,
			    json_pack("{s:o*}", "coupon", json_string(e->effects[0]->terms->item)));
}

static json_t *cursor_json(const struct page_start *at)
{
	return json_sprintf("%lld_%lld_%lld_%lld", at->n, at->balance[0], at->balance[1],
			    at->balance[2]);
}

/* Moves the balance of `at` to before the entry. */
static json_t *activity_json(const PGresult *r, int row, bool is_for_member, struct arena *a,
			     struct page_start *at)
{
	json_t *item = json_loads(pg_text(r, row, ACTIVITIES_ITEM), 0, NULL), *balance;
	const Trib__V1__Entry *e = entry_of(r, row, a);
	json_t *change = e != NULL ? api_entry_change(e) : json_null();
	bool is_booked = json_is_null(json_object_get(item, "quarantined")), is_order;
	char txn[TXN_TEXT_BYTES];
	struct transaction t;

	if (item == NULL) {
		json_decref(change);
		return NULL;
	}
	txn_format(pg_text(r, row, ACTIVITIES_CODE),
		   (uint32_t)pg_int(r, row, ACTIVITIES_INCARNATION),
		   (uint64_t)pg_int(r, row, ACTIVITIES_SEQ), txn);
	if (e != NULL) {
		api_entry_set_package(item, e);
		set_contents(item, e);
	}
	at->n = pg_int(r, row, ACTIVITIES_N) + 1;
	if (is_for_member)
		sqljson_set(item, json_pack("{s:o}", "cursor", cursor_json(at)));
	else
		(void)json_object_del(item, "of");
	balance = json_object();
	for (size_t i = 0; i < N_UNITS; i++) {
		(void)json_object_set_new(balance, units[i], json_integer(at->balance[i]));
		if (is_booked)
			at->balance[i] -= json_integer_value(json_object_get(change, units[i]));
	}
	is_order = !json_is_null(change) && transaction_read(e, &t);
	if (is_order && is_booked && entry_by_balance(e) > 0)
		sqljson_set(item, json_pack("{s:I}", "amount", (json_int_t)entry_order_amount(e)));
	if (is_for_member && is_order && is_booked)
		sqljson_set(item, json_pack("{s:o}", "receipt", transaction_member_json(&t)));
	sqljson_set(item,
		    json_pack("{s:s, s:o, s:o, s:s?}", "txn", txn, "change", change, "balance",
			      balance, "cancelled_kind",
			      is_order && t.is_cancellation ? entry_kind_name(t.kind) : NULL));
	return item;
}

static void reply(struct call *c, const PGresult *rows)
{
	int n = pg_null(rows, 0, ACTIVITIES_N) ? 0 : PQntuples(rows);
	bool is_for_member = (api_caller(c->req)->rights & RIGHT_CRM) != 0;
	void *memory = xmalloc(ARENA_BYTES);
	json_t *items = json_array();
	struct page_start at = { .balance = { pg_int(rows, 0, ACTIVITIES_PRINCIPAL),
					      pg_int(rows, 0, ACTIVITIES_BONUS),
					      pg_int(rows, 0, ACTIVITIES_POINTS) } };
	struct arena a;

	/* The cursor "0" leaves the present balance. The contract bounds the numbers of any other, so
	 * that no page makes them overflow. */
	(void)sscanf(call_text(c, "cursor"), "%lld_%lld_%lld_%lld", &at.n, &at.balance[0],
		     &at.balance[1], &at.balance[2]);
	arena_init(&a, memory, ARENA_BYTES);
	for (int row = 0; row < n; row++) {
		if (json_array_append_new(items, activity_json(rows, row, is_for_member, &a, &at)) <
		    0) {
			json_decref(items);
			items = NULL; /* fails the request */
		}
	}
	free(memory);
	at.n = n > 0 ? pg_int(rows, n - 1, ACTIVITIES_N) : 0;
	api_reply_named(c, json_pack("{s:o, s:o?, s:o}", "items", items, "next",
				     at.n > 1 ? cursor_json(&at) : NULL, "as_of",
				     api_time(hq_wall_ms())));
}

static void on_listed(struct call *c, const PGresult *rows)
{
	if (accounts_check_found(c, rows))
		reply(c, rows);
}

/* The contract allows only short pages, because the loop unpacks each of their entries. */
void call_list_activities(struct call *c)
{
	call_set_int(c, "before", strtoll(call_text(c, "cursor"), NULL, 10));
	call_query(c, via_reader, STATEMENT(activities), on_listed);
}
