/* Admin API: shows an account, and finds one by its card. Called by gate.c. */
#include "hq/api/cards/accounts.h"

#include "common/io/membership_json.h"
#include "common/io/package_json.h"
#include "hq/api/admin/check.h"
#include "hq/api/admin/proposal_preview.h"
#include "hq/api/cards/card_numbers.h"
#include "hq/api/gate.h"
#include "hq/api/names.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/membership_rows.h"
#include "hq/api/cards/accounts.sql.h"

bool accounts_check_found(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0)
		call_refuse(c, CODE_UNKNOWN_ACCOUNT, NULL, NULL, NULL);
	return PQntuples(rows) > 0;
}

const char *accounts_name(struct call *c, const char *argument)
{
	char *name = call_alloc(c, ACCOUNT_TEXT_BYTES);

	account_format(call_account(c, argument), name);
	return name;
}

/* ---- one account; the call's state is its JSON ---- */

static json_t *account_json(const struct hqd *h, const PGresult *r)
{
	json_t *account = json_loads(pg_text(r, 0, ACCOUNT_FIGURES), 0, NULL);
	json_int_t max = proposal_preview_balance_max(h, pg_text(r, 0, ACCOUNT_ACCOUNT_TYPE),
						      pg_bool(r, 0, ACCOUNT_MAY_HAVE_MEMBER));

	sqljson_set(account, json_loads(pg_text(r, 0, ACCOUNT_CARDS_JSON), 0, NULL));
	sqljson_set(account,
		    memberships_json(membership_rows_read(pg_text(r, 0, ACCOUNT_MEMBERSHIPS)),
				     rule_sets_in_force(&h->rule_sets, hq_wall_ms()), hq_today()));
	sqljson_set(account, json_loads(pg_text(r, 0, ACCOUNT_MOVED_TO), 0, NULL));
	sqljson_set(account,
		    json_pack("{s:I, s:[], s:[]}", "balance_max", max, "packages", "coupons"));
	return account;
}

/* trib-crm gets only what a member can cancel. */
static void send_account(struct call *c)
{
	json_t *account = c->state;

	if (api_is_for_crm(c->req))
		call_reply(c,
			   json_pack("{s:O, s:O}", "packages", json_object_get(account, "packages"),
				     "memberships", json_object_get(account, "memberships")));
	else
		api_reply_named(c, json_incref(account));
}

static void set_payout_stores(json_t *account, const json_t *by_lot)
{
	json_t *p;
	size_t i;

	json_array_foreach(json_object_get(account, "packages"), i, p)
	{
		const char *lot = json_string_value(json_object_get(p, "lot"));

		sqljson_set(p, json_pack("{s:O?}", "payout_store", json_object_get(by_lot, lot)));
	}
}

static json_t *items_of(const struct account_view *v)
{
	static struct item_facts items;
	static struct account a;
	const struct published_rules *due = rule_sets_due(&v->h->rule_sets, hq_wall_ms());
	struct lot_record records[VIEW_MAX_LOTS];
	Trib__V1__AccountFacts f = TRIB__V1__ACCOUNT_FACTS__INIT;
	const struct package_reader by = {
		.store = HOLDINGS_HQ,
		.rules = rule_sets_in_force(&v->h->rule_sets, hq_wall_ms()),
		.n_records = account_view_lots(v, records, VIEW_MAX_LOTS),
		.records = records,
		.paused = membership_rows_read(pg_text(v->rows, v->first, VIEW_MEMBERSHIPS)),
		.today = v->today,
	};

	account_view_items(v, NULL, NULL, 0, &f, &items);
	items_learn(&a, &f, "");
	return json_pack("{s:o, s:o}", "packages", packages_json(&a, &by), "coupons",
			 coupons_json(&a, due != NULL ? due->compiled.book : NULL, v->today));
}

static void on_packages(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;
	struct account_view view;
	int at = 0;

	if (err != 0) {
		api_reply_failed(c->req, err, message);
		return;
	}
	if (account_view_at(c->h, rows, 0, hq_today(), &at, &view))
		sqljson_set(c->state, items_of(&view));
	set_payout_stores(c->state, call_json(c, "payout_stores"));
	send_account(c);
}

/* The account's packages and coupons are read as for a store's facts, so both show the same. */
static void on_account(struct call *c, const PGresult *rows)
{
	const struct account_reader reader = { .store = -1,
					       .needs_lots = true,
					       .today = hq_today() };
	const void *id = call_account(c, "account");

	if (!accounts_check_found(c, rows))
		return;
	c->state = call_own_json(c, account_json(c->h, rows));
	call_set(c, "payout_stores", json_loads(pg_text(rows, 0, ACCOUNT_PAYOUT_STORES), 0, NULL));
	if (pg_bool(rows, 0, ACCOUNT_HAS_ITEMS))
		account_views_read(c->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])id, &reader, 1, true,
				   on_packages, c);
	else
		send_account(c);
}

void call_show_account(struct call *c)
{
	call_set(c, "differences", checks_read_differences(c->h));
	call_query(c, via_quick_reader, STATEMENT(account), on_account);
}

/* ---- search ---- */

static json_t *found_json(struct call *c, const PGresult *rows, int row)
{
	(void)c;
	return json_loads(pg_text(rows, row, BY_CARD_ITEM), 0, NULL);
}

static void on_found(struct call *c, const PGresult *rows)
{
	action_log_found(c->req, rows, BY_CARD_ACCOUNT);
	call_reply(c, call_list_of(c, rows, found_json));
}

void call_search_accounts(struct call *c)
{
	card_numbers_set_hash(c);
	call_query(c, via_quick_reader, STATEMENT(by_card), on_found);
}
