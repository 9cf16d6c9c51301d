/* Admin API: lists tiers and who has them, and gives one by hand. Called by gate.c. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/routes.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/api/cards/tiers.sql.h"

#define PAGE 5000

static const struct body_text tier_text = { 0, ACCOUNT_TYPE_MAX - 1, BODY_ANY };
static const struct body_text date_text = { 1, DATE_TEXT_BYTES - 1, BODY_PRINTABLE };

/* ---- the tiers ---- */

static json_t *bound_json(const Trib__V1__TierBound *b)
{
	if (b == NULL)
		return NULL;
	return json_pack("{s:I, s:o*}",
			 b->is_purchase_days ? "purchase_days" :
			 b->is_top_up        ? "top_up" :
					       "spent",
			 (json_int_t)b->amount, "days", b->has_days ? json_integer(b->days) : NULL);
}

static json_int_t count_of(const PGresult *rows, const char *tier)
{
	for (int i = 0; i < PQntuples(rows); i++) {
		if (strcmp(pg_text(rows, i, 0), tier) == 0)
			return pg_int(rows, i, 1);
	}
	return 0;
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;
	const Trib__V1__RuleSet *r = err == 0 ? tier_review_rules(c->h) : NULL;
	json_t *items = err == 0 ? json_array() : NULL;

	for (size_t i = 0; r != NULL && i < r->n_tiers; i++) {
		const Trib__V1__Tier *t = r->tiers[i];

		api_items_add(&items,
			      json_pack("{s:s, s:I, s:o, s:o*, s:o*}", "tier", t->name, "accounts",
					count_of(rows, t->name), "days",
					t->has_days ? json_integer(t->days) : json_null(), "reach",
					bound_json(t->reach), "keep", bound_json(t->keep)));
	}
	if (err == 0)
		api_reply_items(c->req, items);
	else
		api_reply_failed(c->req, err, message);
	free(c);
}

void api_list_tiers(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	db_query(api_quick_reader(h, req),
		 "SELECT tier, count(*) FROM trib.account WHERE tier <> '' GROUP BY tier", 0, NULL,
		 on_counted, api_call_create(h, req));
}

/* ---- who has one ---- */

static void on_members(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;
	json_t *items = json_array();
	int n = err == 0 ? PQntuples(rows) : 0;

	for (int i = 0; i < n; i++)
		api_items_add(&items,
			      json_pack("{s:o, s:s, s:s, s:s, s:o, s:o}", "account",
					api_account(rows, i, IN_TIER_ACCOUNT), "card_no_masked",
					pg_text(rows, i, IN_TIER_CARD_NO_MASKED), "tier",
					pg_text(rows, i, IN_TIER_TIER), "home_store",
					pg_text(rows, i, IN_TIER_HOME_CODE), "until",
					api_text(rows, i, IN_TIER_TIER_UNTIL), "reason",
					api_text(rows, i, IN_TIER_GIVEN_REASON)));
	if (err == 0 && items != NULL) {
		api_reply(c->req, 200,
			  json_pack("{s:o, s:o}", "items", items, "next",
				    n == PAGE ? api_account(rows, n - 1, IN_TIER_ACCOUNT) :
						json_null()));
	} else {
		json_decref(items);
		api_reply_failed(c->req, err != 0 ? err : ERR_INVALID,
				 err != 0 ? message : "an item cannot be written as JSON");
	}
	free(c);
}

void api_list_tier_accounts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "tier", "after", NULL };
	const char *unknown = http_query_unknown(req, names), *after = http_query(req, "after");
	const char *tier = http_query(req, "tier");
	char hex[2 * ACCOUNT_ID_BYTES + 1], page[16];
	uint8_t id[ACCOUNT_ID_BYTES] = { 0 };

	(void)m;
	if (unknown != NULL) {
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	} else if (after != NULL && account_parse(after, id) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "after", NULL);
	} else if (tier_rank(tier_review_rules(h), tier) == 0) {
		api_refuse(req, HQ_ERROR_UNKNOWN_TIER);
	} else {
		sodium_bin2hex(hex, sizeof(hex), id, sizeof(id));
		snprintf(page, sizeof(page), "%d", PAGE);
		db_query(api_quick_reader(h, req), in_tier_sql, 3,
			 (const char *const[]){ tier, hex, page }, on_members,
			 api_call_create(h, req));
	}
}

/* ---- by hand ---- */

static void on_given(void *ctx, int err, const char *message, const char *tier, int32_t until)
{
	struct api_call *c = ctx;
	char day[DATE_TEXT_BYTES];

	date_format(until, day);
	if (err == ERR_NOT_FOUND)
		api_reply_error(c->req, CODE_UNKNOWN_ACCOUNT, NULL, NULL);
	else if (err == ERR_UNDERFLOW)
		api_refuse(c->req, HQ_ERROR_DAY_IS_OVER);
	else if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		api_reply(c->req, 200,
			  json_pack("{s:s, s:s, s:s?}", "account", c->text, "tier", tier, "until",
				    until != TIER_FOR_EVER ? day : NULL));
	free(c);
}

static void on_award_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct tier_award *award = ctx;
	struct api_call *c = award->ctx;

	if (err == 0 && pg_bool(rows, 0, 0)) {
		tier_review_give(award);
	} else {
		if (err != 0)
			api_reply_failed(c->req, err, message);
		else
			api_refuse_with(c->req, HQ_ERROR_QUOTA_USED_UP, "awards");
		free(c);
	}
	free(award);
}

/* Give the tier if the user's quota `awards` allows it. An account counts once a day. */
static void count_award(const struct tier_award *award)
{
	const struct api_call *c = award->ctx;
	struct tier_award *copy = xmalloc(sizeof(*copy));

	*copy = *award;
	db_query(c->h->actions, "SELECT trib.quota_take('awards', 'user', $1, 1, $2)", 2,
		 (const char *const[]){ api_who(c->req), c->text }, on_award_counted, copy);
}

/* Read the body into the award. The tier "" takes back the one that was given, and needs no end. */
static void read_award(struct json_body *b, struct tier_award *award)
{
	const char *tier = body_text(&b->top, "tier", BODY_REQUIRED, &tier_text);
	const char *reason = api_body_reason(b), *until;

	snprintf(award->tier, sizeof(award->tier), "%s", tier != NULL ? tier : "");
	snprintf(award->reason, sizeof(award->reason), "%s", reason != NULL ? reason : "");
	until = body_text(&b->top, "until", award->tier[0] != '\0' ? BODY_REQUIRED : BODY_OPTIONAL,
			  &date_text);
	if (until != NULL && date_parse(until, &award->until) < 0)
		body_fail(&b->top, "until", CODE_BAD_VALUE, "must be a date such as 2027-01-31");
}

void api_set_tier(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct tier_award award = { .done = on_given };
	struct json_body b;
	size_t len;
	const char *text = http_body(req, &len);

	body_init(&b, text, len);
	read_award(&b, &award);
	if (body_result(&b) != CODE_OK) {
		api_reply_error(req, b.code, b.param, body_facts(&b));
	} else if (account_parse(m->arg[0], award.account) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "account", NULL);
	} else if (award.tier[0] != '\0' && tier_rank(tier_review_rules(h), award.tier) == 0) {
		api_refuse(req, HQ_ERROR_UNKNOWN_TIER);
	} else {
		struct api_call *c = api_call_create(h, req);

		account_format(award.account, c->text);
		award.ctx = c;
		if (award.tier[0] != '\0' && api_caller(req)->kind == CALLER_USER)
			count_award(&award);
		else
			tier_review_give(&award);
	}
	body_finish(&b);
}
