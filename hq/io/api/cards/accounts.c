/* Admin API: shows an account, and finds one by its card. Called by gate.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/membership_json.h"
#include "common/io/package_json.h"
#include "common/io/xalloc.h"
#include "hq/io/api/admin/proposal_preview.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/membership_rows.h"
#include "hq/io/api/cards/accounts.sql.h"

static const char *unit_name(int64_t unit)
{
	switch (unit) {
	case TRIB__V1__UNIT__UNIT_VALUE:
		return "value";
	case TRIB__V1__UNIT__UNIT_POINTS:
		return "points";
	default:
		return "uses";
	}
}

static json_t *holding_json(const PGresult *r, int i)
{
	return json_pack("{s:s, s:s, s:o, s:s, s:o, s:o, s:o, s:o}", "store",
			 pg_text(r, i, ACCOUNT_HOLDER_CODE), "state",
			 pg_bool(r, i, ACCOUNT_IS_UNDER_WAY) ? "in_transit" : "held", "lot",
			 api_text(r, i, ACCOUNT_LOT), "unit", unit_name(pg_int(r, i, ACCOUNT_UNIT)),
			 "principal", api_int(r, i, ACCOUNT_PRINCIPAL), "bonus",
			 api_int(r, i, ACCOUNT_BONUS), "issuer",
			 api_text(r, i, ACCOUNT_ISSUER_CODE), "expires",
			 api_text(r, i, ACCOUNT_EXPIRES));
}

/* The sums are of what is held. in_transit is value that nobody holds yet; the reporting view
 * counts in the same way. */
static json_t *account_json(const PGresult *r)
{
	int64_t principal = pg_int(r, 0, ACCOUNT_HELD_PRINCIPAL),
		bonus = pg_int(r, 0, ACCOUNT_HELD_BONUSES);
	int64_t points = pg_int(r, 0, ACCOUNT_HELD_POINTS), uses = pg_int(r, 0, ACCOUNT_HELD_USES);
	int64_t in_transit = pg_int(r, 0, ACCOUNT_IN_TRANSIT), n = 0;
	json_t *holdings = json_array();

	for (int i = 0; i < PQntuples(r); i++) {
		if (pg_null(r, i, ACCOUNT_HOLDER_CODE))
			continue;
		api_items_add(&holdings, holding_json(r, i));
		n++;
	}
	return json_pack(
		"{s:o, s:s, s:s, s:s, s:s, s:o, s:s, s:I, s:I, s:I, s:I, s:o, s:I, s:o, s:o, s:I}",
		"account", api_account(r, 0, ACCOUNT_ACCOUNT), "card_no_masked",
		pg_text(r, 0, ACCOUNT_CARD_NO_MASKED), "account_type",
		pg_text(r, 0, ACCOUNT_ACCOUNT_TYPE), "tier", pg_text(r, 0, ACCOUNT_TIER), "status",
		pg_text(r, 0, ACCOUNT_STATUS), "home_store", api_text(r, 0, ACCOUNT_HOME_CODE),
		"opened_at", pg_text(r, 0, ACCOUNT_OPENED), "principal", (json_int_t)principal,
		"bonus", (json_int_t)bonus, "points", (json_int_t)points, "uses", (json_int_t)uses,
		"points_owed", api_int(r, 0, ACCOUNT_POINTS_OWED), "in_transit",
		(json_int_t)in_transit, "balance",
		json_pack("{s:I, s:I, s:I, s:I}", "principal", (json_int_t)principal, "bonus",
			  (json_int_t)bonus, "points", (json_int_t)points, "uses",
			  (json_int_t)uses),
		"holdings", holdings, "holdings_left_out",
		(json_int_t)(pg_int(r, 0, ACCOUNT_N_SLICES) - n));
}

static json_t *with_cards(const struct hqd *h, json_t *account, const PGresult *r)
{
	sqljson_set(account, json_loads(pg_text(r, 0, ACCOUNT_CARDS_JSON), 0, NULL));
	sqljson_set(account,
		    memberships_json(membership_rows_read(pg_text(r, 0, ACCOUNT_MEMBERSHIPS)),
				     rule_sets_in_force(&h->rule_sets, hq_wall_ms()), hq_today()));
	if (!pg_null(r, 0, ACCOUNT_MERGED_INTO))
		sqljson_set(account, json_pack("{s:o}", "merged_into",
					       api_account(r, 0, ACCOUNT_MERGED_INTO)));
	if (!pg_null(r, 0, ACCOUNT_OLD_SYSTEM))
		sqljson_set(account, json_pack("{s:o}", "in_old_system",
					       api_text(r, 0, ACCOUNT_OLD_SYSTEM)));
	return account;
}

static json_t *with_limit(const struct hqd *h, json_t *account, const PGresult *r)
{
	json_int_t max = proposal_preview_balance_max(h, pg_text(r, 0, ACCOUNT_ACCOUNT_TYPE),
						      pg_bool(r, 0, ACCOUNT_MAY_HAVE_MEMBER));

	sqljson_set(account, json_pack("{s:I}", "balance_max", max));
	return account;
}

/* trib-crm gets only what a member can cancel. Takes `account`. */
static void send_account(struct http_request *req, json_t *account)
{
	if (!api_is_for_crm(req)) {
		api_reply(req, 200, account);
		return;
	}
	api_reply(req, 200,
		  json_pack("{s:O, s:O}", "packages", json_object_get(account, "packages"),
			    "memberships", json_object_get(account, "memberships")));
	json_decref(account);
}

/* An answer that waits for the account's packages and coupons. */
struct shown {
	struct api_call call;
	json_t *account; /* owned */
	json_t *payout_stores; /* owned; by lot */
};

static void set_payout_stores(const struct shown *x)
{
	json_t *p;
	size_t i;

	json_array_foreach(json_object_get(x->account, "packages"), i, p)
	{
		const char *lot = json_string_value(json_object_get(p, "lot"));

		sqljson_set(p, json_pack("{s:O?}", "payout_store",
					 json_object_get(x->payout_stores, lot)));
	}
}

static json_t *items_of(const struct account_view *v)
{
	static struct item_facts items;
	static struct account a;
	struct lot_record records[VIEW_MAX_LOTS];
	Trib__V1__AccountFacts f = TRIB__V1__ACCOUNT_FACTS__INIT;
	const struct package_reader by = {
		.store = HOLDINGS_HQ,
		.rules = rule_sets_in_force(&v->h->rule_sets, hq_wall_ms()),
		.n_records = account_view_lots(v, records, VIEW_MAX_LOTS),
		.records = records,
	};

	account_view_items(v, NULL, NULL, 0, &f, &items);
	items_learn(&a, &f, "");
	return json_pack("{s:o, s:o}", "packages", packages_json(&a, &by), "coupons",
			 coupons_json(&a, v->today));
}

static void on_packages(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct shown *x = ctx;
	struct account_view view;
	int at = 0;

	if (err != 0) {
		json_decref(x->account);
		api_reply_failed(x->call.req, err, message);
	} else {
		if (account_view_at(x->call.h, rows, 0, hq_today(), &at, &view))
			sqljson_set(x->account, items_of(&view));
		set_payout_stores(x);
		send_account(x->call.req, x->account);
	}
	json_decref(x->payout_stores);
	free(x);
}

/* Answer with the account. Its packages and coupons are read as for a store's facts, so both show the same. Takes
 * `account`. */
static void reply(const struct api_call *c, json_t *account, const PGresult *rows)
{
	const struct account_reader reader = { .store = -1,
					       .needs_lots = true,
					       .today = hq_today() };
	uint8_t id[1][ACCOUNT_ID_BYTES];
	struct shown *x;

	sqljson_set(account, json_pack("{s:[], s:[]}", "packages", "coupons"));
	if (!pg_bool(rows, 0, ACCOUNT_HAS_ITEMS) || pg_uuid(rows, 0, ACCOUNT_ACCOUNT, id[0]) < 0) {
		send_account(c->req, account);
		return;
	}
	x = xmalloc(sizeof(*x));
	*x = (struct shown){ *c, account,
			     json_loads(pg_text(rows, 0, ACCOUNT_PAYOUT_STORES), 0, NULL) };
	account_views_read(c->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])id, &reader, 1, true,
			   on_packages, x);
}

static void on_account(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else
		reply(c, with_limit(c->h, with_cards(c->h, account_json(rows), rows), rows), rows);
	free(c);
}

void api_reply_account(struct hqd *h, struct http_request *req, const uint8_t *id)
{
	char hex[2 * ACCOUNT_ID_BYTES + 1];

	sodium_bin2hex(hex, sizeof(hex), id, ACCOUNT_ID_BYTES);
	db_query(api_quick_reader(h, req), account_sql, 1, (const char *const[]){ hex }, on_account,
		 api_call_create(h, req));
}

void api_show_account(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	uint8_t id[ACCOUNT_ID_BYTES];

	if (account_parse(m->arg[0], id) < 0) {
		api_reply_error(
			req, CODE_BAD_VALUE, "account",
			json_pack("{s:s}", "detail",
				  "an account is named by 26 characters of base32; to look up a "
				  "card, post it to /v1/accounts/search"));
		return;
	}
	api_reply_account(h, req, id);
}

/* ---- search ---- */

static void on_card(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else if (PQntuples(rows) == 0) {
		api_reply_items(c->req, json_array());
	} else {
		json_t *item = json_pack("{s:o, s:s, s:s, s:s, s:s, s:o, s:I, s:I, s:I, s:I, s:I}",
					 "account", api_account(rows, 0, BY_CARD_ACCOUNT),
					 "card_no_masked", pg_text(rows, 0, BY_CARD_CARD_NO_MASKED),
					 "account_type", pg_text(rows, 0, BY_CARD_ACCOUNT_TYPE),
					 "tier", pg_text(rows, 0, BY_CARD_TIER), "status",
					 pg_text(rows, 0, BY_CARD_STATUS), "home_store",
					 api_text(rows, 0, BY_CARD_HOME_STORE), "principal",
					 (json_int_t)pg_int(rows, 0, BY_CARD_PRINCIPAL), "bonus",
					 (json_int_t)pg_int(rows, 0, BY_CARD_BONUS), "points",
					 (json_int_t)pg_int(rows, 0, BY_CARD_POINTS), "points_owed",
					 (json_int_t)pg_int(rows, 0, BY_CARD_POINTS_OWED),
					 "in_transit",
					 (json_int_t)pg_int(rows, 0, BY_CARD_IN_TRANSIT));

		action_log_found(c->req, rows, BY_CARD_ACCOUNT);
		api_reply_items(c->req, json_pack("[o]", item));
	}
	free(c);
}

void api_search_accounts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *text, *card;
	size_t len;

	(void)m;
	text = http_body(req, &len);
	body_init(&b, text, len);
	card = body_text(&b.top, "card_no", BODY_REQUIRED,
			 &(struct body_text){ 1, CARD_NO_MAX, BODY_ANY });
	body_check_card(&b.top, "card_no", card);
	if (body_result(&b) != CODE_OK)
		api_reply_error(req, b.code, b.param, body_facts(&b));
	else
		db_query(api_quick_reader(h, req), by_card_sql, 1, (const char *const[]){ card },
			 on_card, api_call_create(h, req));
	body_finish(&b);
}
