/* Admin API: takes cards and packages over from the old system, and sends a store's cards back. Called by
 * gate.c. */
#include <stdio.h>
#include <stdlib.h>

#include "common/core/money.h"
#include "common/core/till/package.h"
#include "common/io/date.h"
#include "hq/io/api/gate.h"
#include "hq/io/cards/cards.h"
#include "hq/io/cards/import.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/approvals/permits.h"
#include "common/io/member/member_record.h"
#include "common/io/xalloc.h"
#include "hq/io/members/member_news.h"
#include "hq/io/api/cards/imports.sql.h"

static const struct body_text store_text = { 1, STORE_CODE_MAX - 1, BODY_ANY };

struct import_call {
	struct import_page page; /* first; it borrows from the body */
	struct hqd *h;
	struct http_request *req;
	struct json_body body;
	struct permit_name permit;
	json_t *deducted; /* from that permit; owned, or NULL */
	enum hq_error refusal;
};

static int32_t read_day(struct body_scope *s, const char *name)
{
	const char *text = body_text(s, name, BODY_OPTIONAL,
				     &(struct body_text){ 1, DATE_TEXT_BYTES - 1, BODY_PRINTABLE });
	int32_t day = IMPORT_NO_DAY;

	if (text != NULL && date_parse(text, &day) < 0)
		body_fail(s, name, CODE_BAD_VALUE, "must be a date such as 2027-01-31");
	return day <= 365 * 1000 ? day : IMPORT_NO_DAY; /* old systems write 9999-12-31 for never */
}

static void read_row(struct body_scope *s, struct import_row *r)
{
	static const struct body_text name = { 1, ACCOUNT_TYPE_MAX - 1, BODY_ANY };
	struct body_scope member;

	r->card_no = body_text(s, "card_no", BODY_REQUIRED,
			       &(struct body_text){ 1, CARD_NO_MAX, BODY_PRINTABLE });
	r->store = body_text(s, "store", BODY_OPTIONAL, &store_text);
	r->principal = body_int(s, "principal", BODY_OPTIONAL, 0, AMOUNT_MAX / 2, 0);
	r->bonus = body_int(s, "bonus", BODY_OPTIONAL, 0, AMOUNT_MAX / 2, 0);
	r->points = body_int(s, "points", BODY_OPTIONAL, 0, AMOUNT_MAX, 0);
	r->bonus_expires = read_day(s, "bonus_expires");
	r->account_type = body_text(s, "account_type", BODY_OPTIONAL, &name);
	r->tier = body_text(s, "tier", BODY_OPTIONAL, &name);
	r->tier_until = read_day(s, "tier_until");
	r->last_used = read_day(s, "last_used");
	r->had_password = body_bool(s, "had_password", BODY_OPTIONAL, false);
	r->is_blocked = body_bool(s, "blocked", BODY_OPTIONAL, false);
	r->is_active = !body_bool(s, "blocked", BODY_OPTIONAL, true);
	if (body_object(s, "member", BODY_OPTIONAL, &member)) {
		r->member = member_read(&member);
		body_end(&member);
	}
	body_end(s);
}

static void read_package(struct body_scope *s, bool is_dry_run, struct import_package *r)
{
	static const struct body_text name = { 1, IMPORT_REF_MAX, BODY_ANY };

	r->card_no = body_text(s, "card_no", BODY_REQUIRED,
			       &(struct body_text){ 1, CARD_NO_MAX, BODY_PRINTABLE });
	r->package = body_text(s, "package", BODY_REQUIRED, &name);
	r->ref = body_text(s, "ref", BODY_OPTIONAL, &name);
	r->ref = r->ref != NULL ? r->ref : r->package;
	r->uses = body_int(s, "uses", BODY_REQUIRED, 0, PACKAGE_MAX_USES, 0);
	r->uses_left = body_int(s, "uses_left", BODY_REQUIRED, 0, PACKAGE_MAX_USES, 0);
	r->paid = body_int(s, "paid", BODY_REQUIRED, 0, AMOUNT_MAX / 2, 0);
	r->last_day = read_day(s, "last_day");
	r->store = body_text(s, "store", BODY_OPTIONAL, &store_text);
	if (r->store != NULL && !is_dry_run)
		body_fail(s, "store", CODE_BAD_VALUE, "is only for a dry run");
	body_end(s);
}

static void destroy(struct import_call *c)
{
	for (size_t i = 0; i < c->page.n; i++)
		json_decref(c->page.rows[i].member);
	body_finish(&c->body);
	json_decref(c->deducted);
	free(c);
}

/* IC15 Each page deducts its sums from the permit. */
static int use_permit(struct import_page *p, const struct import_sums *sums)
{
	struct import_call *c = (struct import_call *)p;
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
	c->permit =
		(struct permit_name){ p->by, &import_proposals, p->store != NULL ? p->store : "" };
	if (!permits_cover(&c->permit, amounts) || !permits_cover(&c->permit, largest))
		c->refusal = HQ_ERROR_IMPORT_NEEDS_APPROVAL;
	else if (!permits_add(&c->permit, amounts, -1))
		c->refusal = HQ_ERROR_APPROVALS_NOT_SAVED;
	else
		c->deducted = json_incref(amounts);
	json_decref(amounts);
	json_decref(largest);
	return c->refusal == HQ_ERROR_NONE ? 0 : ERR_STATE;
}

static void on_imported(struct import_page *p, int err, const char *message, json_t *items)
{
	struct import_call *c = (struct import_call *)p;

	member_news_send(c->h);
	/* After ERR_IO, the page may have been committed all the same. */
	if (err != 0 && err != ERR_IO && c->deducted != NULL)
		(void)permits_add(&c->permit, c->deducted, 1);
	if (err == 0)
		api_reply_items(c->req, items);
	else if (c->refusal != HQ_ERROR_NONE)
		api_refuse(c->req, c->refusal);
	else
		api_reply_failed(c->req, err, message);
	destroy(c);
}

void api_import(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct import_call *c = xcalloc(1, sizeof(*c));
	struct body_scope rows, row;
	struct import_page *p;
	bool has_packages;

	(void)m;
	c->h = h;
	c->req = req;
	p = &c->page;
	p->done = on_imported;
	p->by = api_who(req);
	p->permit = api_needs_approval(req) ? use_permit : NULL;
	api_open_body(req, &c->body);
	p->reason = api_body_reason(&c->body);
	p->store = body_text(&c->body.top, "store", BODY_OPTIONAL, &store_text);
	p->is_dry_run = body_bool(&c->body.top, "dry_run", BODY_OPTIONAL, false);
	p->is_again = body_bool(&c->body.top, "again", BODY_OPTIONAL, false);
	has_packages = body_has(&c->body.top, "packages");
	p->n = body_array(&c->body.top, has_packages ? "packages" : "rows", BODY_REQUIRED, 1,
			  IMPORT_PAGE, &rows);
	for (size_t i = 0; i < p->n && body_item(&rows, i, &row); i++) {
		if (has_packages)
			read_package(&row, p->is_dry_run, &p->packages[i]);
		else
			read_row(&row, &p->rows[i]);
	}
	if (!api_check_body(req, &c->body)) {
		destroy(c);
	} else if (recovery_is_restored(
			   h->recovery)) { /* an offline region may know of their import */
		api_put_off(h, req);
		destroy(c);
	} else {
		(has_packages ? import_packages : import_page)(h, p);
	}
}

/* ---- a store's cards ---- */

static void on_state(void *req, int err, const PGresult *rows, const char *message)
{
	if (api_check_row(req, err, rows, message))
		api_reply(req, 200, json_loads(pg_text(rows, 0, 0), 0, NULL));
}

static bool check_store(struct http_request *req, const char *code)
{
	if (!store_code_is_valid(code))
		api_reply_error(req, CODE_NOT_FOUND, NULL, NULL);
	return store_code_is_valid(code);
}

void api_show_import(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	if (check_store(req, m->arg[0]))
		db_query(api_reader(h, req), show_import_sql, 1, (const char *const[]){ m->arg[0] },
			 on_state, req);
}

static void on_sent_back(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	(void)rows;
	cards_do_due(c->h);
	if (err == 0)
		db_query(api_reader(c->h, c->req), show_import_sql, 1,
			 (const char *const[]){ c->text }, on_state, c->req);
	else
		api_reply_failed(c->req, err, message);
	free(c);
}

static void send_back(struct http_request *req, const char *store, const char *reason)
{
	struct hqd *h = api_caller(req)->h;
	struct api_call *c = api_call_create(h, req);

	snprintf(c->text, sizeof(c->text), "%.*s", STORE_CODE_MAX, store);
	db_query(h->decisions, send_back_sql, 3,
		 (const char *const[]){ c->text, api_who(req), reason }, on_sent_back, c);
}

void api_send_back(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *reason;
	struct json_body b;

	(void)h;
	api_open_body(req, &b);
	reason = api_body_reason(&b);
	if (api_check_body(req, &b) && check_store(req, m->arg[0]) &&
	    api_check_permit(req, &way_back_proposals, m->arg[0], json_object(), reason))
		send_back(req, m->arg[0], reason);
	body_finish(&b);
}
