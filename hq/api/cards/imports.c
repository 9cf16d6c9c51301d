/* Admin API: takes cards and packages over from the old system, and sends a store's cards back. Called by
 * gate.c. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/tier_status.h"
#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/member/package_ref.h"
#include "common/io/xalloc.h"
#include "hq/api/finance/files.h"
#include "hq/api/gate.h"
#include "hq/io/cards/cards.h"
#include "hq/io/cards/import.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/approvals/permits.h"
#include "common/io/member/member_record.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/members/member_news.h"
#include "hq/api/cards/imports.sql.h"

struct import {
	struct import_page page; /* first; it borrows from the call */
	struct call *call;
	struct permit_name permit;
	json_t *deducted; /* from that permit, or NULL */
	enum hq_error refusal;
};

static const char *text_or_null(const struct body_scope *row, const char *name)
{
	return json_text_or_null(row->value, name);
}

static int64_t int_of(const struct body_scope *row, const char *name)
{
	return json_integer_value(json_object_get(row->value, name));
}

static int32_t day_of(const struct body_scope *row, const char *name)
{
	int32_t day;

	if (text_or_null(row, name) == NULL || date_parse(text_or_null(row, name), &day) < 0)
		return IMPORT_NO_DAY;
	return day <= 365 * 1000 ? day : IMPORT_NO_DAY; /* old systems write 9999-12-31 for never */
}

/* An old system knows a tier by its name. An id, or a name that several tiers have, stays as it is. */
static const char *tier_of(struct call *c, const char *name)
{
	const Trib__V1__RuleSet *rules = tier_review_rules(c->h);
	const char *id = name;
	size_t n = 0;

	if (rules == NULL || name == NULL || tier_rank(rules, name) > 0)
		return name;
	for (size_t i = 0; i < rules->n_tiers; i++) {
		if (strcmp(rules->tiers[i]->display_name, name) == 0 && n++ == 0)
			id = rules->tiers[i]->name;
	}
	return n == 1 ? call_own(c, xstrdup(id), free) : name;
}

static void read_row(struct call *c, struct body_scope *row, struct import_row *r)
{
	struct body_scope member;

	r->card_no = text_or_null(row, "card_no");
	r->store = text_or_null(row, "store");
	r->principal = int_of(row, "principal");
	r->bonus = int_of(row, "bonus");
	r->points = int_of(row, "points");
	r->bonus_expires = day_of(row, "bonus_expires");
	r->account_type = text_or_null(row, "account_type");
	r->tier = tier_of(c, text_or_null(row, "tier"));
	r->tier_until = day_of(row, "tier_until");
	r->last_used = day_of(row, "last_used");
	r->had_password = json_is_true(json_object_get(row->value, "had_password"));
	r->is_blocked = json_is_true(json_object_get(row->value, "blocked"));
	r->is_active = json_is_false(json_object_get(row->value, "blocked"));
	if (body_object(row, "member", BODY_OPTIONAL, &member))
		r->member = call_own_json(c, member_read(&member));
}

static void read_package(struct call *c, struct body_scope *row, struct import_package *r)
{
	r->card_no = text_or_null(row, "card_no");
	r->package = text_or_null(row, "package");
	r->ref = text_or_null(row, "ref") != NULL ? text_or_null(row, "ref") : r->package;
	r->ref = call_own(c, package_ref_hide(r->ref, r->card_no), free);
	r->uses = int_of(row, "uses");
	r->uses_left = int_of(row, "uses_left");
	r->paid = int_of(row, "paid");
	r->last_day = day_of(row, "last_day");
	r->store = text_or_null(row, "store");
	if (r->store != NULL && !call_bool(c, "dry_run"))
		body_refuse(row, "store", CODE_BAD_VALUE, "仅用于预演", "is only for a dry run");
}

/* False: the request has been answered. */
static bool read_rows(struct call *c, struct import_page *p)
{
	bool has_packages = call_has(c, "packages");
	struct body_scope rows, row;
	struct json_body b;

	body_init_value(&b, c->body);
	if (has_packages && call_has(c, "rows"))
		body_refuse(&b.top, "rows", CODE_UNKNOWN_FIELD, "rows 和 packages 只能填写一个",
			    "give either rows or packages");
	p->n = body_array(&b.top, has_packages ? "packages" : "rows", BODY_REQUIRED, 1, IMPORT_PAGE,
			  &rows);
	for (size_t i = 0; i < p->n && body_item(&rows, i, &row); i++) {
		if (has_packages)
			read_package(c, &row, &p->packages[i]);
		else
			read_row(c, &row, &p->rows[i]);
	}
	body_finish(&b);
	if (b.code != CODE_OK)
		call_refuse(c, b.code, b.param, b.detail_zh, b.detail);
	return b.code == CODE_OK;
}

/* IC15 Each page deducts its sums from the permit. */
static int use_permit(struct import_page *p, const struct import_sums *sums)
{
	struct import *x = (struct import *)p;
	json_t *amounts =
		json_pack("{s:I, s:I, s:I, s:I, s:I, s:I}", "amount", (json_int_t)sums->amount,
			  "points", (json_int_t)sums->points, "cards", (json_int_t)sums->cards,
			  "blocked", (json_int_t)sums->blocked, "unblocked",
			  (json_int_t)sums->unblocked, "new_phones", (json_int_t)sums->new_phones);
	json_t *largest = json_pack("{s:I}", "largest", (json_int_t)sums->largest);

	if (sums->packages != NULL) {
		(void)json_object_set(amounts, "packages", sums->packages);
		(void)json_object_set(largest, "packages", sums->largest_packages);
	}
	x->permit =
		(struct permit_name){ p->by, &import_proposals, p->store != NULL ? p->store : "" };
	if (!permits_cover(&x->permit, amounts) || !permits_cover(&x->permit, largest))
		x->refusal = HQ_ERROR_IMPORT_NEEDS_APPROVAL;
	else if (!permits_add(&x->permit, amounts, -1))
		x->refusal = HQ_ERROR_APPROVALS_NOT_SAVED;
	else
		x->deducted = call_own_json(x->call, json_incref(amounts));
	json_decref(amounts);
	json_decref(largest);
	return x->refusal == HQ_ERROR_NONE ? 0 : ERR_STATE;
}

static void on_imported(struct import_page *p, int err, const char *message, json_t *items)
{
	struct import *x = (struct import *)p;
	struct call *c = x->call;

	member_news_send(c->h);
	/* After ERR_IO, the page may have been committed all the same. */
	if (err != 0 && err != ERR_IO && x->deducted != NULL)
		(void)permits_add(&x->permit, x->deducted, 1);
	if (err == 0)
		call_reply(c, json_pack("{s:o, s:o}", "items", items, "as_of",
					api_time(hq_wall_ms())));
	else if (x->refusal != HQ_ERROR_NONE)
		api_refuse(c->req, x->refusal);
	else
		api_reply_failed(c->req, err, message);
}

void call_import(struct call *c)
{
	struct import *x = call_alloc(c, sizeof(*x));
	struct import_page *p = &x->page;

	x->call = c;
	p->done = on_imported;
	p->by = call_text(c, "caller");
	p->permit = api_needs_approval(c->req) ? use_permit : NULL;
	p->reason = call_text(c, "reason");
	p->store = call_text(c, "store");
	p->is_dry_run = call_bool(c, "dry_run");
	p->is_again = call_bool(c, "again");
	if (!read_rows(c, p))
		return;
	if (recovery_is_restored(c->h->recovery)) /* an offline region may know of their import */
		api_put_off(c->h, c->req);
	else
		(call_has(c, "packages") ? import_packages : import_page)(c->h, p);
}

/* ---- reading an uploaded export ---- */

static void on_stores(struct call *c, const PGresult *rows)
{
	api_convert(c, pg_text(rows, 0, 0));
}

void call_read_import_file(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(stores_of_import), on_stores);
}

/* ---- sending a store's cards back ---- */

static void on_sent_back(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;

	(void)rows;
	cards_do_due(c->h); /* after ERR_IO, the cards may have been queued all the same */
	if (err == 0)
		call_query_row(c, via_reader, STATEMENT(show_import), call_reply_row);
	else
		api_reply_failed(c->req, err, message);
}

void call_send_back(struct call *c)
{
	struct bound_statement s;

	if (recovery_may_lack_grants(c->h->recovery)) /* MD25 */
		api_refuse(c->req, HQ_ERROR_BOOKS_UNVERIFIED);
	else if (api_check_permit(c->req, &way_back_proposals, call_text(c, "store"), json_object(),
				  call_text(c, "reason")) &&
		 call_bind(c, STATEMENT(send_back), &s))
		via_decisions(c, &s, on_sent_back);
}
