/* Admin API: lists what expires soon, and revives expired principal. Called by gate.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/expiry.h"
#include "hq/io/api/cards/expiry.sql.h"

#define DAYS_MAX 3650
#define PAGE 5000

/* Where the next page begins, as "DAY.ACCOUNT"; null after the last one. */
static json_t *next_cursor(const PGresult *rows)
{
	char text[ACCOUNT_TEXT_BYTES], next[64];
	uint8_t id[ACCOUNT_ID_BYTES];
	int last = PQntuples(rows) - 1;

	if (last + 1 < PAGE || pg_uuid(rows, last, EXPIRING_ACCOUNT, id) < 0)
		return json_null();
	account_format(id, text);
	snprintf(next, sizeof(next), "%lld.%s", (long long)pg_int(rows, last, EXPIRING_DAY_NUMBER),
		 text);
	return json_string(next);
}

static void on_expiring(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;
	json_t *items = json_array();

	for (int i = 0; err == 0 && i < PQntuples(rows); i++)
		api_items_add(&items,
			      json_pack("{s:o, s:o, s:s, s:s, s:s, s:o, s:o}", "expires",
					api_text(rows, i, EXPIRING_DAY), "account",
					api_account(rows, i, EXPIRING_ACCOUNT), "card_no_masked",
					pg_text(rows, i, EXPIRING_CARD_NO_MASKED), "account_type",
					pg_text(rows, i, EXPIRING_ACCOUNT_TYPE), "home_store",
					pg_text(rows, i, EXPIRING_HOME_CODE), "bonus",
					api_int(rows, i, EXPIRING_BONUS), "principal",
					api_int(rows, i, EXPIRING_PRINCIPAL)));
	if (err == 0 && items != NULL) {
		api_reply(c->req, 200,
			  json_pack("{s:o, s:o}", "items", items, "next", next_cursor(rows)));
	} else {
		json_decref(items);
		api_reply_failed(c->req, err != 0 ? err : ERR_INVALID,
				 err != 0 ? message : "an item cannot be written as JSON");
	}
	free(c);
}

/* Read a whole number in [0, max] that ends at `end`. -1: it is none. */
static int64_t number(const char *text, char end, int64_t max, const char **ret_after)
{
	char *after = NULL;
	long long n = text != NULL && text[0] >= '0' && text[0] <= '9' ? strtoll(text, &after, 10) :
									 -1;

	if (n < 0 || n > max || *after != end)
		return -1;
	*ret_after = after;
	return n;
}

void api_list_accounts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "expiring", "after", NULL };
	const char *unknown = http_query_unknown(req, names), *after = http_query(req, "after");
	uint8_t id[ACCOUNT_ID_BYTES] = { 0 };
	char texts[6][2 * ACCOUNT_ID_BYTES + 1];
	int64_t from = account_view_day(NULL, 0), days;
	const char *rest = "";

	(void)m;
	if (unknown != NULL) {
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
		return;
	}
	if (!http_has_query(req, "expiring")) {
		api_reply_error(req, CODE_MISSING_FIELD, "expiring", NULL);
		return;
	}
	days = number(http_query(req, "expiring"), '\0', DAYS_MAX, &rest);
	if (days >= 0 && http_has_query(req, "after")) {
		from = number(after, '.', INT32_MAX / 2, &rest);
		if (from >= 0 && account_parse(rest + 1, id) < 0)
			from = -1;
	}
	if (days < 0 || from < 0) {
		api_reply_error(req, CODE_BAD_VALUE, days < 0 ? "expiring" : "after", NULL);
		return;
	}
	snprintf(texts[0], sizeof(texts[0]), "%lld", (long long)from);
	sodium_bin2hex(texts[1], sizeof(texts[1]), id, sizeof(id));
	/* In the first time zone it may be two days later than in the last one. */
	snprintf(texts[2], sizeof(texts[2]), "%lld",
		 (long long)(account_view_day(NULL, 0) + 2 + days));
	snprintf(texts[3], sizeof(texts[3]), "%lld", (long long)hq_wall_ms());
	snprintf(texts[4], sizeof(texts[4]), "%lld", (long long)days);
	snprintf(texts[5], sizeof(texts[5]), "%d", PAGE);
	db_query(api_quick_reader(h, req), expiring_sql, 6,
		 (const char *const[]){ texts[0], texts[1], texts[2], texts[3], texts[4],
					texts[5] },
		 on_expiring, api_call_create(h, req));
}

/* ---- revival ---- */

static void on_revived(void *ctx, int err, const char *message, int64_t principal)
{
	struct api_call *c = ctx;

	if (err == ERR_NOT_FOUND)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else if (err == ERR_DENIED)
		api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "revived");
	else if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (principal == 0)
		api_refuse(c->req, HQ_ERROR_NOTHING_EXPIRED);
	else
		api_reply(c->req, 200,
			  json_pack("{s:s, s:I}", "account", c->text, "principal",
				    (json_int_t)principal));
	free(c);
}

void api_revive_account(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	uint8_t id[ACCOUNT_ID_BYTES];
	struct json_body b;
	const char *text, *reason;
	size_t len;

	text = http_body(req, &len);
	body_init(&b, text, len);
	reason = api_body_reason(&b);
	if (body_result(&b) != CODE_OK) {
		api_reply_error(req, b.code, b.param, body_facts(&b));
	} else if (account_parse(m->arg[0], id) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "account", NULL);
	} else {
		struct api_call *c = api_call_create(h, req);
		const char *user = api_caller(req)->kind == CALLER_USER ? api_who(req) : NULL;

		account_format(id, c->text);
		revive_account(h, id, user, reason, on_revived, c);
	}
	body_finish(&b);
}
