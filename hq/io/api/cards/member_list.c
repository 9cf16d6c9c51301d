/* Admin API: lists, counts and exports members, with masked names and numbers. Called by gate.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/export.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/io/api/cards/member_list.sql.h"

#define LIST_DEFAULT 100
#define KEY_MAX 200000000000000000 /* as microseconds, it is still a time for PostgreSQL */

#define DAY_FILTERS "opened_from", "opened_to", "last_sale_from", "last_sale_to"
#define FILTERS "store", "tier", "status", "min_balance", "max_balance", DAY_FILTERS

/* ---- the query ---- */

/* Whether the argument is absent, or one of the NULL-ended words. Else the request has been answered. */
static bool check_word(struct http_request *req, const char *name, const char *const *words,
		       const char *detail)
{
	const char *given = http_query(req, name);

	for (; *words != NULL; words++) {
		if (given == NULL || strcmp(given, *words) == 0)
			return true;
	}
	api_reply_error(req, CODE_BAD_VALUE, name, json_pack("{s:s}", "detail", detail));
	return false;
}

/* Whether the query has only these arguments, and valid values. Else the request has been answered. */
static bool check_query(struct hqd *h, struct http_request *req, const char *const *names)
{
	static const char *const statuses[] = { "active", "blocked", NULL };
	static const char *const sorts[] = { "opened", "balance", "last_sale", NULL };
	static const char *const days[] = { DAY_FILTERS };
	const char *unknown = http_query_unknown(req, names);
	const char *store = http_query(req, "store"), *tier = http_query(req, "tier");

	for (size_t i = 0; i < sizeof(days) / sizeof(days[0]); i++) {
		if (!api_check_day(req, days[i], http_query(req, days[i])))
			return false;
	}
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (store != NULL && !store_code_is_valid(store))
		api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	else if (tier != NULL && tier[0] != '\0' && tier_rank(tier_review_rules(h), tier) == 0)
		api_refuse(req, HQ_ERROR_UNKNOWN_TIER);
	else if (api_query_number(req, "min_balance", 0, KEY_MAX, 0) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "min_balance", NULL);
	else if (api_query_number(req, "max_balance", 0, KEY_MAX, 0) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "max_balance", NULL);
	else
		return check_word(req, "status", statuses, "must be active or blocked") &&
		       check_word(req, "sort", sorts, "must be opened, balance or last_sale");
	return false;
}

/* The filters of a valid query, as a new object with the fields of trib.member_filter. */
static json_t *filter_of(const struct http_request *req)
{
	static const char *const names[] = { FILTERS };
	json_t *filter = json_object();

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		sqljson_set(filter, json_pack("{s:s*}", names[i], http_query(req, names[i])));
	return filter;
}

static const char *sort_of(const struct http_request *req)
{
	return http_query(req, "sort") != NULL ? http_query(req, "sort") : "opened";
}

struct cursor { /* as parameters of a query; "": the list's start */
	char key[24], account[2 * ACCOUNT_ID_BYTES + 1];
};

/* Read ?cursor=KEY.ACCOUNT. False: the request has been answered. */
static bool read_cursor(struct http_request *req, struct cursor *ret)
{
	const char *text = http_query(req, "cursor");
	uint8_t id[ACCOUNT_ID_BYTES];
	long long key;
	char *end;

	*ret = (struct cursor){ .key = "" };
	if (text == NULL)
		return true;
	key = strtoll(text, &end, 10);
	if (key < -KEY_MAX || key > KEY_MAX || *end != '.' || account_parse(end + 1, id) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "cursor", NULL);
		return false;
	}
	snprintf(ret->key, sizeof(ret->key), "%lld", key);
	sodium_bin2hex(ret->account, sizeof(ret->account), id, sizeof(id));
	return true;
}

/* False: the query has failed or names an unknown store, and the request has been answered. */
static bool check_rows(struct http_request *req, int err, const PGresult *rows, const char *message)
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	return err == 0 && PQntuples(rows) > 0;
}

/* ---- a page ---- */

/* The masked name and phone number, as a new object. Both are null if keys is NULL. Any thread may call this. */
static json_t *masked_member(const struct node_keys *keys, const PGresult *rows, int row)
{
	uint8_t id[ACCOUNT_ID_BYTES];
	json_t *record = NULL, *masked;

	if (keys != NULL && !pg_null(rows, row, LIST_MEMBERS_RECORD_ACCOUNT) &&
	    pg_uuid(rows, row, LIST_MEMBERS_RECORD_ACCOUNT, id) == 0)
		record = member_vault_open(keys, id, pg_text(rows, row, LIST_MEMBERS_CHANGES));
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
static void reply_page(const struct api_call *c, const PGresult *rows)
{
	int found = pg_null(rows, 0, LIST_MEMBERS_ACCOUNT) ? 0 : PQntuples(rows);
	int n = found < c->number ? found : (int)c->number;
	json_t *items = json_array(), *logged = filter_of(c->req);

	for (int row = 0; row < n; row++)
		sqljson_append(items, member_json(c->h, rows, row));
	sqljson_set(logged, json_pack("{s:i}", "row_count", n));
	api_caller(c->req)->details = logged;
	api_reply(c->req, 200,
		  json_pack("{s:o, s:o?, s:o}", "items", items, "next",
			    found > n ? cursor_after(rows, n - 1) : NULL, "as_of",
			    api_time(hq_wall_ms())));
}

static void on_listed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (check_rows(c->req, err, rows, message))
		reply_page(c, rows);
	free(c);
}

static void list(struct hqd *h, struct http_request *req)
{
	int64_t limit = api_query_number(req, "limit", 1, API_PAGE_MAX, LIST_DEFAULT);
	char most[24], *filter;
	struct api_call *c;
	struct cursor after;

	if (limit < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "limit", NULL);
		return;
	}
	if (!read_cursor(req, &after))
		return;
	c = api_call_create(h, req);
	c->number = limit;
	snprintf(most, sizeof(most), "%lld", (long long)limit + 1);
	filter = sqljson_finish(filter_of(req));
	db_query(api_reader(h, req), list_members_sql, 5,
		 (const char *const[]){ filter, sort_of(req),
					after.key[0] != '\0' ? after.key : NULL,
					after.key[0] != '\0' ? after.account : NULL, most },
		 on_listed, c);
	free(filter);
}

void api_list_members(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { FILTERS, "sort", "limit", "cursor", NULL };
	static const char *const quick[] = { "store",     "tier",  "status", "opened_from",
					     "opened_to", "limit", "cursor", NULL };

	(void)m;
	/* Any other argument may need the sums of all accounts, and no card's page should wait for those. */
	api_caller(req)->is_costly = http_query_unknown(req, quick) != NULL;
	if (check_query(h, req, names))
		list(h, req);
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
	bool is_active = strcmp(pg_text(r, row, LIST_MEMBERS_STATUS), "active") == 0;
	json_t *account, *member;

	if (pg_null(r, row, LIST_MEMBERS_ACCOUNT))
		return false;
	account = api_account(r, row, LIST_MEMBERS_ACCOUNT);
	member = masked_member(keys, r, row);
	export_put(ret, COLUMN_ACCOUNT, json_string_value(account));
	export_put(ret, COLUMN_CARD, pg_text(r, row, LIST_MEMBERS_CARD_NO_MASKED));
	export_put(ret, COLUMN_NAME, member_text(member, "name"));
	export_put(ret, COLUMN_PHONE, member_text(member, "phone"));
	export_put(ret, COLUMN_STORE,
		   strcmp(store, "HQ") == 0 ? export_word(ret, "HQ", "总部") : store);
	export_put(ret, COLUMN_TIER, pg_text(r, row, LIST_MEMBERS_TIER));
	export_put(ret, COLUMN_STATUS,
		   is_active ? export_word(ret, "Active", "正常") :
			       export_word(ret, "Blocked", "已挂失"));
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

static const char *const export_arguments[] = { FILTERS, "sort", "lang", NULL };

static const struct export_kind members_export = {
	.file = "members",
	.en = "Members",
	.zh = "会员",
	.filters = export_arguments,
	.columns = columns,
	.n_columns = N_COLUMNS,
	.sql = list_members_sql,
	.fill = fill,
	.destroy = destroy_keys,
};

static void start_export(struct hqd *h, struct http_request *req)
{
	struct node_keys *keys = xmalloc(sizeof(*keys));
	char *filter = sqljson_finish(filter_of(req));

	*keys = h->keys;
	api_export(h, req, &members_export, 5,
		   (const char *const[]){ filter, sort_of(req), NULL, NULL, NULL }, keys);
	free(filter);
}

static void on_store_checked(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (check_rows(c->req, err, rows, message))
		start_export(c->h, c->req);
	free(c);
}

/* A file outlasts the verification of the books. So it is refused meanwhile, and not written without names. */
void api_export_members(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *store = http_query(req, "store");

	(void)m;
	if (!check_query(h, req, export_arguments))
		return;
	if (!streams_may_decide(h))
		api_put_off(h, req);
	else if (store == NULL)
		start_export(h, req);
	else
		db_query(api_quick_reader(h, req), "SELECT FROM trib.store WHERE code = $1", 1,
			 &store, on_store_checked, api_call_create(h, req));
}

/* ---- the count ---- */

static void on_counted(void *req, int err, const PGresult *rows, const char *message)
{
	if (check_rows(req, err, rows, message))
		api_reply(req, 200,
			  json_pack("{s:o, s:o}", "count", api_int(rows, 0, COUNT_MEMBERS_N),
				    "as_of", api_as_of(req)));
}

void api_count_members(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { FILTERS, NULL };
	char *filter;

	(void)m;
	if (!check_query(h, req, names))
		return;
	filter = sqljson_finish(filter_of(req));
	api_query_report(req, count_members_sql, 1, (const char *const[]){ filter }, on_counted,
			 req);
	free(filter);
}
