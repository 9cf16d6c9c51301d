/* Admin API: lists and exports transactions, and shows their receipts. Called by gate.c.
 *
 *   check the filters ──> find the days, stores and accounts to search ──> read a page, or export */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/fold.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/reports/transaction_export.h"
#include "hq/io/api/reports/transaction_json.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/api/reports/transactions.sql.h"

#define PAGE_DEFAULT 100
#define NUMBER_MAX_BYTES 127 /* so that its length is one byte in an entry */
#define CURSOR_PARTS 5
#define KINDS_TEXT "sale, refund, top_up, refund_top_up, points_redeemed, cancellation, walk_in"
#define KIND_WALK_IN 1 /* no order has this kind */

struct search {
	struct http_request *req;
	bool is_export;
	struct sqltext kinds, cursor; /* arrays; without data if they were not given */
	int64_t limit;
	json_t *answer; /* owned; all but the items. NULL at first */
};

static void search_destroy(struct search *s)
{
	sqltext_finish(&s->kinds);
	sqltext_finish(&s->cursor);
	json_decref(s->answer);
	free(s);
}

/* ---- the filters ---- */

static bool refuse(struct http_request *req, const char *name, const char *detail)
{
	api_reply_error(req, CODE_BAD_VALUE, name,
			detail != NULL ? json_pack("{s:s}", "detail", detail) : NULL);
	return false;
}

/* The number by which the statement knows a kind; -1: there is no such kind. */
static int kind_named(const char *name, size_t len)
{
	for (int kind = TRIB__V1__ENTRY__BODY_TOP_UP; kind <= TRIB__V1__ENTRY__BODY_POINTS_REDEEMED;
	     kind++) {
		if (strlen(entry_kind_name(kind)) == len &&
		    strncmp(entry_kind_name(kind), name, len) == 0)
			return kind;
	}
	if (len == strlen("walk_in") && strncmp(name, "walk_in", len) == 0)
		return KIND_WALK_IN;
	return len == strlen("cancellation") && strncmp(name, "cancellation", len) == 0 ? 0 : -1;
}

static bool read_kinds(struct search *s)
{
	const char *at = http_query(s->req, "kind");

	while (at != NULL) {
		size_t len = strcspn(at, ",");

		if (kind_named(at, len) < 0)
			return refuse(s->req, "kind", "must be one of " KINDS_TEXT);
		sqltext_item_int(&s->kinds, kind_named(at, len));
		at = at[len] == ',' ? at + len + 1 : NULL;
		if (at == NULL)
			sqltext_array_end(&s->kinds);
	}
	return true;
}

static bool read_cursor(struct search *s)
{
	const char *at = http_query(s->req, "cursor");

	if (at == NULL || strcmp(at, "0") == 0)
		return true;
	for (int i = 1; i <= CURSOR_PARTS; i++) {
		char *end;

		sqltext_item_int(&s->cursor, strtoll(at, &end, 10));
		if (end == at || *end != (i < CURSOR_PARTS ? '_' : '\0'))
			return refuse(s->req, "cursor", NULL);
		at = end + 1;
	}
	sqltext_array_end(&s->cursor);
	return true;
}

static bool check_text(struct http_request *req, const char *name, size_t max_bytes)
{
	const char *text = http_query(req, name);

	return text == NULL || (text[0] != '\0' && text_is_valid(text, max_bytes)) ||
	       refuse(req, name, NULL);
}

static bool check_number(struct http_request *req, const char *name, int64_t min, int64_t max)
{
	return api_query_number(req, name, min, max, min) >= 0 || refuse(req, name, NULL);
}

/* False, here and above: the request has been answered. */
static bool check_filters(struct search *s)
{
	static const char *const names[] = { "from",       "to",      "store",   "region",
					     "kind",       "cashier", "tender",  "min_amount",
					     "max_amount", "number",  "account", "cursor",
					     "limit",      NULL };
	struct http_request *req = s->req;
	const char *unknown =
		http_query_unknown(req, s->is_export ? transaction_export_arguments : names);
	const char *store = http_query(req, "store"), *tender = http_query(req, "tender"),
		   *account = http_query(req, "account");
	uint8_t id[ACCOUNT_ID_BYTES];

	if (unknown != NULL || (store != NULL && !store_code_is_valid(store))) {
		api_reply_error(req, unknown != NULL ? CODE_UNKNOWN_FIELD : CODE_NOT_FOUND,
				unknown != NULL ? unknown : "store", NULL);
		return false;
	}
	if (tender != NULL && tender_parse(tender) == TENDER_NONE)
		return refuse(req, "tender",
			      "must be one of stored_value, cash, bank_card, alipay, wechat, "
			      "unionpay, other");
	if (account != NULL && account_parse(account, id) < 0)
		return refuse(req, "account", NULL);
	return api_check_day(req, "from", http_query(req, "from")) &&
	       api_check_day(req, "to", http_query(req, "to")) &&
	       check_number(req, "region", 1, INT32_MAX) &&
	       check_number(req, "min_amount", 0, INT64_MAX - 1) &&
	       check_number(req, "max_amount", 0, INT64_MAX - 1) &&
	       check_number(req, "limit", 1, API_PAGE_MAX) &&
	       check_text(req, "cashier", OPERATOR_MAX) &&
	       check_text(req, "number", NUMBER_MAX_BYTES) && read_kinds(s) && read_cursor(s);
}

static bool is_lookup(const struct http_request *req)
{
	return http_query(req, "number") != NULL || http_query(req, "account") != NULL;
}

/* Whoever may see accounts but not the stores' figures, such as support, may only look orders up. */
static bool check_rights(struct http_request *req)
{
	unsigned rights = api_caller(req)->rights;

	if (http_query(req, "account") != NULL || !(rights & (RIGHT_CARDS | RIGHT_STORES)))
		return api_check_rights(req, RIGHT_CARDS);
	if ((rights & RIGHT_STORES) || is_lookup(req))
		return true;
	api_refuse(req, HQ_ERROR_NEEDS_ORDER_OR_ACCOUNT);
	return false;
}

/* ---- the list ---- */

static void on_page(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct search *s = ctx;
	struct transaction_reader *reader;
	struct transaction_row x;
	int n = PQntuples(rows);
	json_t *items;

	if (err != 0) {
		api_reply_failed(s->req, err, message);
		search_destroy(s);
		return;
	}
	reader = transaction_reader_create(s->req);
	items = json_array();
	for (int row = 0; row < n; row++) {
		if (transaction_row_read(reader, rows, row, &x))
			sqljson_append(items, transaction_json(&x));
	}
	transaction_reader_destroy(reader);
	sqljson_set(s->answer, json_pack("{s:o, s:s?, s:o}", "items", items, "next",
					 n == s->limit ? pg_text(rows, n - 1, LISTED_NEXT) : NULL,
					 "as_of", api_as_of(s->req)));
	api_reply(s->req, 200, json_incref(s->answer));
	search_destroy(s);
}

static const char *text_or_null(const PGresult *rows, int column)
{
	return pg_null(rows, 0, column) ? NULL : pg_text(rows, 0, column);
}

/* Takes s. */
static void find(struct search *s, const PGresult *scope)
{
	struct http_request *req = s->req;
	const char *lang = http_query(req, "lang");
	char limit[24];
	const char *const values[] = {
		text_or_null(scope, SCOPE_FIRST_DAY),
		text_or_null(scope, SCOPE_FINAL_DAY),
		pg_text(scope, 0, SCOPE_STORES),
		text_or_null(scope, SCOPE_ACCOUNTS),
		http_query(req, "number"),
		s->kinds.data,
		http_query(req, "cashier"),
		http_query(req, "tender"),
		http_query(req, "min_amount"),
		http_query(req, "max_amount"),
		s->cursor.data,
		s->is_export ? NULL : limit,
		lang != NULL && strcmp(lang, "zh") == 0 ? "zh" : "en",
	};
	const int n_values = sizeof(values) / sizeof(values[0]);

	if (s->is_export) {
		transaction_export(req, n_values, values);
		search_destroy(s);
		return;
	}
	s->limit = api_query_number(req, "limit", 1, API_PAGE_MAX, PAGE_DEFAULT);
	snprintf(limit, sizeof(limit), "%lld", (long long)s->limit);
	s->answer = json_pack("{s:s?, s:s?, s:o*}", "from", values[0], "to", values[1], "coverage",
			      api_caller(req)->rights & RIGHT_STORES ?
				      json_loads(pg_text(scope, 0, SCOPE_COVERAGE), 0, NULL) :
				      NULL);
	/* A rare filter reads all days of the range, and no card's page should wait for that. */
	api_caller(req)->is_costly = !is_lookup(req);
	if (is_lookup(req))
		db_query(api_reader(api_caller(req)->h, req), listed_sql, n_values, values, on_page,
			 s);
	else
		api_query_report(req, listed_sql, n_values, values, on_page, s);
}

static void on_scope(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct search *s = ctx;

	if (err != 0) {
		api_reply_failed(s->req, err, message);
	} else if (PQntuples(rows) == 0) {
		api_reply_error(s->req, CODE_NOT_FOUND,
				http_query(s->req, "store") != NULL ? "store" : "region", NULL);
	} else if (!pg_bool(rows, 0, SCOPE_IS_VALID)) {
		api_refuse(s->req, HQ_ERROR_REPORT_RANGE);
	} else {
		find(s, rows);
		return;
	}
	search_destroy(s);
}

static void search(struct hqd *h, struct http_request *req, bool is_export)
{
	const char *account = http_query(req, "account");
	struct search *s = xcalloc(1, sizeof(*s));

	s->req = req;
	s->is_export = is_export;
	if (!check_rights(req) || !check_filters(s)) {
		search_destroy(s);
		return;
	}
	if (account != NULL)
		sqltext_addf(&api_caller(req)->found, "%s ", account);
	db_query(api_reader(h, req), scope_sql, 6,
		 (const char *const[]){ http_query(req, "from"), http_query(req, "to"),
					http_query(req, "store"), http_query(req, "region"),
					account, is_lookup(req) ? "t" : "f" },
		 on_scope, s);
}

void api_list_transactions(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	search(h, req, false);
}

void api_export_transactions(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	search(h, req, true);
}

/* ---- one receipt ---- */

static void on_receipt(void *req, int err, const PGresult *rows, const char *message)
{
	const char *account;
	json_t *receipt;

	if (!api_check_row(req, err, rows, message))
		return;
	receipt = transaction_receipt_json(req, rows);
	if (receipt == NULL) {
		api_reply_failed(req, ERR_INVALID, "a booked entry cannot be read");
		return;
	}
	account = json_string_value(json_object_get(receipt, "account"));
	if (account != NULL)
		sqltext_addf(&api_caller(req)->found, "%s ", account);
	api_reply(req, 200, receipt);
}

void api_show_transaction(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char store[STORE_CODE_MAX], numbers[2][24];
	uint32_t incarnation;
	uint64_t seq;

	if (!(api_caller(req)->rights & RIGHT_CARDS) && !api_check_rights(req, RIGHT_STORES))
		return;
	if (txn_parse_at_hq(m->arg[0], store, &incarnation, &seq) < 0 || incarnation > INT32_MAX ||
	    seq > INT64_MAX) {
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
		return;
	}
	snprintf(numbers[0], sizeof(numbers[0]), "%u", incarnation);
	snprintf(numbers[1], sizeof(numbers[1]), "%llu", (unsigned long long)seq);
	db_query(api_reader(h, req), receipt_sql, 3,
		 (const char *const[]){ store, numbers[0], numbers[1] }, on_receipt, req);
}
