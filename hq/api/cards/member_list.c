/* Admin API: lists, counts and exports members, with masked names and numbers. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/http/segment.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/api/api_reports.h"
#include "hq/api/crm_client.h"
#include "hq/api/export.h"
#include "hq/api/gate.h"
#include "hq/api/names.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/streams.h"
#include "hq/api/cards/member_list.sql.h"

/* ---- the conditions; while they are checked, the call's state is the handler that follows ---- */

/* Nobody could see from a list that members are missing, so there is none while trib-crm loads. */
static void on_obstacles(struct call *c, const PGresult *rows)
{
	bool needs_crm = pg_bool(rows, 0, OBSTACLES_NEEDS_CRM);
	call_handler **go_on = c->state;

	call_set(c, "unsummed_count", api_int(rows, 0, OBSTACLES_UNSUMMED_COUNT));
	if (pg_bool(rows, 0, OBSTACLES_HAS_UNKNOWN_STORE))
		call_refuse(c, CODE_NOT_FOUND, "home_store", "请核对门店编号",
			    "check the store's code");
	else if (needs_crm && !crm_is_enrolled())
		api_refuse(c->req, HQ_ERROR_CRM_NOT_ENROLLED);
	else if (needs_crm && pg_bool(rows, 0, OBSTACLES_IS_LOADING))
		api_refuse(c->req, HQ_ERROR_CRM_LOADING);
	else if (c->h->is_stopping)
		api_refuse(c->req, HQ_ERROR_DATABASE_UNAVAILABLE);
	else
		(*go_on)(c);
}

static bool has_unknown_tier(struct hqd *h, const json_t *tiers)
{
	for (size_t i = 0; i < json_array_size(tiers); i++) {
		const char *tier = json_string_value(json_array_get(tiers, i));

		if (tier[0] != '\0' && tier_rank(tier_review_rules(h), tier) == 0)
			return true;
	}
	return false;
}

/* Call go_on() if the argument `conditions` can be evaluated. Otherwise refuse the request. */
static void check_conditions(struct call *c, call_handler *go_on)
{
	const char *conditions = call_text(c, "conditions");
	struct json_body b;

	c->state = memcpy(call_alloc(c, sizeof(go_on)), &go_on, sizeof(go_on));
	body_init(&b, conditions, strlen(conditions));
	segment_read(&b.top);
	if (b.code != CODE_OK)
		api_reply_error(c->req, b.code, b.param, body_facts(&b));
	else if (has_unknown_tier(c->h, json_object_get(b.top.value, "tier")))
		api_refuse(c->req, HQ_ERROR_UNKNOWN_TIER);
	else
		call_query_row(c, via_quick_reader, STATEMENT(obstacles), on_obstacles);
	body_finish(&b);
}

/* ---- a page ---- */

/* The masked name and phone number, as a new object. Both are null if key is NULL. Any thread may call this. */
static json_t *masked_member(const struct records_key *key, const char *changes)
{
	json_t *record = NULL, *masked;

	if (key != NULL)
		record = member_vault_open(key, changes);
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
			 masked_member(streams_may_decide(h) ? &h->records_key : NULL,
				       pg_text(r, row, LIST_MEMBERS_CHANGES)),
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
	json_t *items = json_array(),
	       *logged = json_pack("{s:s, s:i}", "conditions", call_text(c, "conditions"),
				   "row_count", n);

	for (int row = 0; row < n; row++)
		sqljson_append(items, member_json(c->h, rows, row));
	api_caller(c->req)->details = logged;
	api_reply_named(c, json_pack("{s:o, s:o?, s:I, s:o}", "items", items, "next",
				     found > n ? cursor_after(rows, n - 1) : NULL, "unsummed_count",
				     (json_int_t)call_int(c, "unsummed_count"), "as_of",
				     api_time(hq_wall_ms())));
}

static void list(struct call *c)
{
	/* No card's page should wait for the sums of all accounts. */
	api_caller(c->req)->is_costly = call_has(c, "sort") ||
					strcmp(call_text(c, "conditions"), "{}") != 0;
	call_set(c, "lang", NULL);
	call_set(c, "has_figures", json_false());
	call_query(c, via_reader, STATEMENT(list_members), on_listed);
}

void call_list_members(struct call *c)
{
	check_conditions(c, list);
}

/* ---- the names of some members ---- */

static json_t *name_json(struct call *c, const PGresult *r, int row)
{
	return json_pack("{s:o, s:o, s:s}", "account", api_account(r, row, MEMBER_NAMES_ACCOUNT),
			 "member",
			 masked_member(streams_may_decide(c->h) ? &c->h->records_key : NULL,
				       pg_text(r, row, MEMBER_NAMES_CHANGES)),
			 "card_no_masked", pg_text(r, row, MEMBER_NAMES_CARD_NO_MASKED));
}

static void on_names(struct call *c, const PGresult *rows)
{
	api_caller(c->req)->details = json_pack("{s:i}", "row_count", PQntuples(rows));
	call_reply(c, call_list_of(c, rows, name_json));
}

void call_read_member_names(struct call *c)
{
	call_query(c, via_reader, STATEMENT(member_names), on_names);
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
	COLUMN_STAGE, /* from here on, only with trib-crm */
	COLUMN_VISITS,
	COLUMN_SPEND,
	COLUMN_TAGS,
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
	[COLUMN_STAGE] = { "Stage", "阶段", XLSX_TEXT, false },
	[COLUMN_VISITS] = { "Visits", "到店次数", XLSX_NUMBER, true },
	[COLUMN_SPEND] = { "Spend in 365 days", "近一年消费", XLSX_MONEY, true },
	[COLUMN_TAGS] = { "Tags", "标签", XLSX_TEXT, false },
};

static bool fill(struct export_row *ret, const PGresult *r, int row, void *key)
{
	const char *store = pg_text(r, row, LIST_MEMBERS_HOME_STORE);
	json_t *account = api_account(r, row, LIST_MEMBERS_ACCOUNT);
	json_t *member = masked_member(key, pg_text(r, row, LIST_MEMBERS_CHANGES));

	export_put(ret, COLUMN_ACCOUNT, json_string_value(account));
	export_put(ret, COLUMN_CARD,
		   export_card(ret, pg_text(r, row, LIST_MEMBERS_CARD_NO_MASKED)));
	export_put(ret, COLUMN_NAME, json_text(member, "name"));
	export_put(ret, COLUMN_PHONE, json_text(member, "phone"));
	export_put(ret, COLUMN_STORE,
		   strcmp(store, "HQ") == 0 ? export_word(ret, "HQ", "总部") :
					      pg_text(r, row, LIST_MEMBERS_HOME_STORE_NAME));
	export_put(ret, COLUMN_TIER, pg_text(r, row, LIST_MEMBERS_TIER_NAME));
	export_put(ret, COLUMN_STATUS,
		   export_name(ret, "card_status", pg_text(r, row, LIST_MEMBERS_STATUS)));
	export_put(ret, COLUMN_OPENED, pg_text(r, row, LIST_MEMBERS_OPENED_ON));
	export_put(ret, COLUMN_LAST_SALE, pg_text(r, row, LIST_MEMBERS_LAST_SALE));
	export_put_int(ret, COLUMN_POINTS, pg_int(r, row, LIST_MEMBERS_POINTS));
	export_put_int(ret, COLUMN_PRINCIPAL, pg_int(r, row, LIST_MEMBERS_PRINCIPAL));
	export_put_int(ret, COLUMN_BONUS, pg_int(r, row, LIST_MEMBERS_BONUS));
	export_put_int(ret, COLUMN_BALANCE, balance_of(r, row));
	if (!pg_null(r, row, LIST_MEMBERS_STAGE)) {
		export_put(ret, COLUMN_STAGE,
			   export_name(ret, "stage", pg_text(r, row, LIST_MEMBERS_STAGE)));
		export_put_int(ret, COLUMN_VISITS, pg_int(r, row, LIST_MEMBERS_VISITS));
		export_put_int(ret, COLUMN_SPEND, pg_int(r, row, LIST_MEMBERS_SPEND));
		export_put(ret, COLUMN_TAGS, pg_text(r, row, LIST_MEMBERS_TAGS));
	}
	json_decref(account);
	json_decref(member);
	return true;
}

static void destroy_key(void *key)
{
	sodium_memzero(key, sizeof(struct records_key));
	free(key);
}

#define KIND_WITH(n)          \
	{ .file = "members",  \
	  .en = "Members",    \
	  .zh = "会员",       \
	  .columns = columns, \
	  .n_columns = n,     \
	  .fill = fill,       \
	  .destroy = destroy_key }

/* A file outlasts the verification of the books. So it is refused meanwhile, and not written without names. */
static void export(struct call *c)
{
	static const struct export_kind with_crm = KIND_WITH(N_COLUMNS),
					without = KIND_WITH(COLUMN_STAGE);
	struct records_key *key;

	if (!streams_may_decide(c->h)) {
		api_refuse(c->req, HQ_ERROR_BOOKS_UNVERIFIED);
		return;
	}
	key = xmalloc(sizeof(*key));
	*key = c->h->records_key;
	call_set(c, "has_figures", json_boolean(crm_is_enrolled()));
	call_export(c, crm_is_enrolled() ? &with_crm : &without, STATEMENT(list_members), key);
}

void call_export_members(struct call *c)
{
	if (streams_may_decide(c->h))
		check_conditions(c, export);
	else
		api_put_off(c->h, c->req);
}

/* ---- the count ---- */

static void on_counted(struct call *c, const PGresult *rows)
{
	call_reply(c, json_pack("{s:o, s:o}", "count", api_int(rows, 0, COUNT_MEMBERS_N), "as_of",
				api_as_of(c->req)));
}

static void count(struct call *c)
{
	call_query(c, via_replica, STATEMENT(count_members), on_counted);
}

void call_count_members(struct call *c)
{
	check_conditions(c, count);
}
