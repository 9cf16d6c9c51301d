/* Admin API: lists, counts and exports members, with masked names and numbers. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/xalloc.h"
#include "hq/api/api_reports.h"
#include "hq/api/export.h"
#include "hq/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/api/cards/member_list.sql.h"

/* These may need the sums of all accounts. */
#define COSTLY_FILTERS "min_balance", "max_balance", "last_sale_from", "last_sale_to"
#define FILTERS "store", "tier", "status", "opened_from", "opened_to", COSTLY_FILTERS

/* Set the argument `filter` to the fields of trib.member_filter. They are texts, as the audit log
 * keeps them. False: the request has been answered. */
static bool set_filter(struct call *c)
{
	static const char *const names[] = { FILTERS };
	const char *tier = call_text(c, "tier");

	if (tier != NULL && tier[0] != '\0' && tier_rank(tier_review_rules(c->h), tier) == 0) {
		api_refuse(c->req, HQ_ERROR_UNKNOWN_TIER);
		return false;
	}
	call_set(c, "filter", json_object());
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		json_t *v = call_json(c, names[i]);

		v = json_is_integer(v) ? json_sprintf("%lld", json_integer_value(v)) :
					 json_incref(v);
		sqljson_set(call_json(c, "filter"), json_pack("{s:o*}", names[i], v));
	}
	return true;
}

/* ---- a page ---- */

/* The masked name and phone number, as a new object. Both are null if keys is NULL. Any thread may call this. */
static json_t *masked_member(const struct node_keys *keys, const PGresult *rows, int row)
{
	json_t *record = NULL, *masked;

	if (keys != NULL)
		record = member_vault_open(keys, pg_text(rows, row, LIST_MEMBERS_CHANGES));
	masked = member_masked(record);
	json_decref(record);
	return masked;
}

static int64_t balance_of(const PGresult *r, int row)
{
	return pg_int(r, row, LIST_MEMBERS_PRINCIPAL) + pg_int(r, row, LIST_MEMBERS_BONUS);
}

/* Restored books may contain members who were erased since the backup. So names and numbers are left out while the
 * books are unverified. */
static json_t *member_json(struct hqd *h, const PGresult *r, int row)
{
	return json_pack("{s:o, s:o, s:s, s:s, s:s, s:s, s:I, s:o, s:o, s:o, s:s, s:o}", "account",
			 api_account(r, row, LIST_MEMBERS_ACCOUNT), "member",
			 masked_member(streams_may_decide(h) ? &h->keys : NULL, r, row),
			 "card_no_masked", pg_text(r, row, LIST_MEMBERS_CARD_NO_MASKED),
			 "home_store", pg_text(r, row, LIST_MEMBERS_HOME_STORE), "tier",
			 pg_text(r, row, LIST_MEMBERS_TIER), "status",
			 pg_text(r, row, LIST_MEMBERS_STATUS), "account_balance",
			 (json_int_t)balance_of(r, row), "principal",
			 api_int(r, row, LIST_MEMBERS_PRINCIPAL), "bonus",
			 api_int(r, row, LIST_MEMBERS_BONUS), "points",
			 api_int(r, row, LIST_MEMBERS_POINTS), "opened_at",
			 pg_text(r, row, LIST_MEMBERS_OPENED_AT), "last_sale",
			 api_text(r, row, LIST_MEMBERS_LAST_SALE));
}

static json_t *cursor_after(const PGresult *rows, int row)
{
	json_t *account = api_account(rows, row, LIST_MEMBERS_ACCOUNT);
	json_t *cursor = json_pack("s++", pg_text(rows, row, LIST_MEMBERS_KEY), ".",
				   json_string_value(account));

	json_decref(account);
	return cursor;
}

/* The query has asked for one row more than the page has, to see whether the list goes on. */
static void on_listed(struct call *c, const PGresult *rows)
{
	int found = PQntuples(rows), n = found - (found > call_int(c, "limit"));
	json_t *items = json_array(), *logged = json_incref(call_json(c, "filter"));

	for (int row = 0; row < n; row++)
		sqljson_append(items, member_json(c->h, rows, row));
	sqljson_set(logged, json_pack("{s:i}", "row_count", n));
	api_caller(c->req)->details = logged;
	call_reply(c, json_pack("{s:o, s:o?, s:o}", "items", items, "next",
				found > n ? cursor_after(rows, n - 1) : NULL, "as_of",
				api_time(hq_wall_ms())));
}

void call_list_members(struct call *c)
{
	static const char *const costly[] = { COSTLY_FILTERS, "sort" };

	/* No card's page should wait for the sums of all accounts. */
	for (size_t i = 0; i < sizeof(costly) / sizeof(costly[0]); i++)
		api_caller(c->req)->is_costly |= call_has(c, costly[i]);
	if (set_filter(c))
		call_query(c, via_reader, STATEMENT(list_members), on_listed);
}

/* ---- the export ---- */

enum column {
	COLUMN_ACCOUNT,
	COLUMN_CARD,
	COLUMN_NAME,
	COLUMN_PHONE,
	COLUMN_STORE,
	COLUMN_TIER,
	COLUMN_STATUS,
	COLUMN_OPENED,
	COLUMN_LAST_SALE,
	COLUMN_POINTS,
	COLUMN_PRINCIPAL,
	COLUMN_BONUS,
	COLUMN_BALANCE,
	N_COLUMNS,
};

static const struct export_column columns[N_COLUMNS] = {
	[COLUMN_ACCOUNT] = { "Account", "账户号", XLSX_TEXT, false },
	[COLUMN_CARD] = { "Card", "卡号", XLSX_TEXT, false },
	[COLUMN_NAME] = { "Name", "姓名", XLSX_TEXT, false },
	[COLUMN_PHONE] = { "Phone", "手机号", XLSX_TEXT, false },
	[COLUMN_STORE] = { "Home store", "开卡门店", XLSX_TEXT, false },
	[COLUMN_TIER] = { "Tier", "等级", XLSX_TEXT, false },
	[COLUMN_STATUS] = { "Status", "状态", XLSX_TEXT, false },
	[COLUMN_OPENED] = { "Opened", "开卡日期", XLSX_DAY, false },
	[COLUMN_LAST_SALE] = { "Last sale", "最近消费", XLSX_DAY, false },
	[COLUMN_POINTS] = { "Points", "积分", XLSX_NUMBER, true },
	[COLUMN_PRINCIPAL] = { "Principal", "本金", XLSX_MONEY, true },
	[COLUMN_BONUS] = { "Bonus", "赠送金", XLSX_MONEY, true },
	[COLUMN_BALANCE] = { "Balance", "余额", XLSX_MONEY, true },
};

static bool fill(struct export_row *ret, const PGresult *r, int row, void *keys)
{
	const char *store = pg_text(r, row, LIST_MEMBERS_HOME_STORE);
	json_t *account = api_account(r, row, LIST_MEMBERS_ACCOUNT);
	json_t *member = masked_member(keys, r, row);

	export_put(ret, COLUMN_ACCOUNT, json_string_value(account));
	export_put(ret, COLUMN_CARD, pg_text(r, row, LIST_MEMBERS_CARD_NO_MASKED));
	export_put(ret, COLUMN_NAME, member_text(member, "name"));
	export_put(ret, COLUMN_PHONE, member_text(member, "phone"));
	export_put(ret, COLUMN_STORE,
		   strcmp(store, "HQ") == 0 ? export_word(ret, "HQ", "总部") : store);
	export_put(ret, COLUMN_TIER, pg_text(r, row, LIST_MEMBERS_TIER));
	export_put(ret, COLUMN_STATUS,
		   export_name(ret, "card_status", pg_text(r, row, LIST_MEMBERS_STATUS)));
	export_put(ret, COLUMN_OPENED, pg_text(r, row, LIST_MEMBERS_OPENED_ON));
	export_put(ret, COLUMN_LAST_SALE, pg_text(r, row, LIST_MEMBERS_LAST_SALE));
	export_put_int(ret, COLUMN_POINTS, pg_int(r, row, LIST_MEMBERS_POINTS));
	export_put_int(ret, COLUMN_PRINCIPAL, pg_int(r, row, LIST_MEMBERS_PRINCIPAL));
	export_put_int(ret, COLUMN_BONUS, pg_int(r, row, LIST_MEMBERS_BONUS));
	export_put_int(ret, COLUMN_BALANCE, balance_of(r, row));
	json_decref(account);
	json_decref(member);
	return true;
}

static void destroy_keys(void *keys)
{
	sodium_memzero(keys, sizeof(struct node_keys));
	free(keys);
}

static const struct export_kind members_export = {
	.file = "members",
	.en = "Members",
	.zh = "会员",
	.columns = columns,
	.n_columns = N_COLUMNS,
	.fill = fill,
	.destroy = destroy_keys,
};

/* A file outlasts the verification of the books. So it is refused meanwhile, and not written without names. */
void call_export_members(struct call *c)
{
	struct node_keys *keys;

	if (!set_filter(c))
		return;
	if (!streams_may_decide(c->h)) {
		api_put_off(c->h, c->req);
		return;
	}
	keys = xmalloc(sizeof(*keys));
	*keys = c->h->keys;
	call_export(c, &members_export, STATEMENT(list_members), keys);
}

/* ---- the count ---- */

static void on_counted(struct call *c, const PGresult *rows)
{
	call_reply(c, json_pack("{s:o, s:o}", "count", api_int(rows, 0, COUNT_MEMBERS_N), "as_of",
				api_as_of(c->req)));
}

void call_count_members(struct call *c)
{
	if (set_filter(c))
		call_query(c, via_replica, STATEMENT(count_members), on_counted);
}
