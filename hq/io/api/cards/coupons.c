/* Admin API: gives coupons by key, makes single-use codes, and lists the rules' counts. Called by gate.c. */
#include <stdlib.h>

#include "common/io/package_json.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/cards/coupons.h"
#include "hq/io/api/cards/coupons.sql.h"

#define CODES_OF_A_CALL 100000

static const struct body_text rule_text = { 1, RULE_ID_MAX, BODY_ANY };

/* ---- giving ---- */

struct give_call {
	struct coupon_page page; /* first; it borrows from the body */
	struct http_request *req;
	struct json_body body;
	json_t *needs; /* of a permit, if the quota is too small; owned, or NULL */
	bool is_deducted; /* from the permit */
	struct coupon_request items[COUPON_PAGE];
	const char *accounts[COUPON_PAGE]; /* as they were written */
};

static void destroy(struct give_call *c)
{
	body_finish(&c->body);
	json_decref(c->needs);
	free(c);
}

static struct permit_name permit_of(const struct give_call *c)
{
	return (struct permit_name){ c->page.by, &coupon_proposals, c->page.rule };
}

static bool may_exceed(struct coupon_page *p, int64_t n_new)
{
	struct give_call *c = (struct give_call *)p;
	const struct permit_name permit = permit_of(c);

	if (!api_needs_approval(c->req))
		return true;
	c->needs = json_pack("{s:I}", "count", (json_int_t)n_new);
	c->is_deducted = permits_cover(&permit, c->needs) && permits_add(&permit, c->needs, -1);
	return c->is_deducted;
}

static json_t *item_json(const struct give_call *c, size_t i)
{
	const struct coupon_request *x = &c->items[i];
	bool has_coupon = x->outcome <= COUPON_REPLAYED;
	json_t *item = has_coupon ? coupon_json(x->lot, c->page.rule, x->last_day) :
				    json_pack("{s:s}", "why", coupon_outcome_name(x->outcome));

	sqljson_set(item,
		    json_pack("{s:s, s:s, s:s}", "account", c->accounts[i], "key", x->key, "result",
			      has_coupon ? coupon_outcome_name(x->outcome) : "refused"));
	return item;
}

static void reply(const struct give_call *c)
{
	json_t *items = json_array();

	for (size_t i = 0; i < c->page.n; i++) {
		api_items_add(&items, item_json(c, i));
		if (c->items[i].outcome == COUPON_ISSUED)
			sqltext_addf(&api_caller(c->req)->found, "%s ", c->accounts[i]);
	}
	api_reply_items(c->req, items);
}

static void on_given(struct coupon_page *p, int err, const char *message)
{
	struct give_call *c = (struct give_call *)p;
	const struct permit_name permit = permit_of(c);

	/* After ERR_IO, the page may have been committed all the same. */
	if (err != 0 && err != ERR_IO && c->is_deducted)
		(void)permits_add(&permit, c->needs, 1);
	if (c->needs != NULL && !c->is_deducted)
		api_propose_instead(c->req, &coupon_proposals, p->rule, json_incref(c->needs),
				    p->reason);
	else if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (!p->is_rule_known)
		api_refuse(c->req, HQ_ERROR_UNKNOWN_COUPON_RULE);
	else
		reply(c);
	destroy(c);
}

static void read_item(struct body_scope *s, struct give_call *c, size_t i)
{
	c->accounts[i] =
		body_text(s, "account", BODY_REQUIRED, &(struct body_text){ 1, 64, BODY_ANY });
	if (c->accounts[i] != NULL && account_parse(c->accounts[i], c->items[i].id) < 0)
		body_fail(s, "account", CODE_BAD_VALUE,
			  "an account is named by 26 characters of base32");
	c->items[i].key = body_text(s, "key", BODY_REQUIRED,
				    &(struct body_text){ 1, COUPON_KEY_MAX, BODY_PRINTABLE });
	body_end(s);
}

void api_give_coupons(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct give_call *c = xcalloc(1, sizeof(*c));
	struct body_scope items, item;

	(void)m;
	c->req = req;
	c->page = (struct coupon_page){
		.by = api_who(req), .items = c->items, .may_exceed = may_exceed, .done = on_given
	};
	api_open_body(req, &c->body);
	c->page.rule = body_text(&c->body.top, "rule", BODY_REQUIRED, &rule_text);
	c->page.reason = api_body_reason(&c->body);
	c->page.n = body_array(&c->body.top, "items", BODY_REQUIRED, 1, COUPON_PAGE, &items);
	for (size_t i = 0; i < c->page.n && body_item(&items, i, &item); i++)
		read_item(&item, c, i);
	if (!api_check_body(req, &c->body)) {
		destroy(c);
	} else if (recovery_is_restored(h->recovery)) {
		api_put_off(h, req);
		destroy(c);
	} else {
		coupons_issue(h, &c->page);
	}
}

/* ---- codes ---- */

static void reply_codes(const struct hqd *h, struct http_request *req, const char *rule,
			int64_t from, int64_t count)
{
	char code[COUPON_CODE_BYTES];
	json_t *codes = json_array();

	for (int64_t serial = from; serial < from + count; serial++) {
		coupons_make_code(h, rule, (uint32_t)serial, code);
		api_items_add(&codes, json_string(code));
	}
	api_reply(req, 200,
		  json_pack("{s:s, s:I, s:o}", "rule", rule, "from", (json_int_t)from, "codes",
			    codes));
}

void api_make_coupon_codes(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *rule, *reason;
	struct json_body b;
	json_int_t from, count;

	(void)m;
	api_open_body(req, &b);
	rule = body_text(&b.top, "rule", BODY_REQUIRED, &rule_text);
	from = body_int(&b.top, "from", BODY_REQUIRED, 1, COUPON_SERIAL_MAX, 1);
	count = body_int(&b.top, "count", BODY_REQUIRED, 1, CODES_OF_A_CALL, 1);
	reason = body_text(&b.top, "reason", BODY_OPTIONAL,
			   &(struct body_text){ 1, DECISION_REASON_MAX, BODY_ANY });
	if (from + count - 1 > COUPON_SERIAL_MAX)
		body_fail(&b.top, "count", CODE_BAD_VALUE, "serial numbers end at 16777215");
	if (!api_check_body(req, &b))
		;
	else if (coupon_rule(coupons_book(h), rule) == NULL)
		api_refuse(req, HQ_ERROR_UNKNOWN_COUPON_RULE);
	else if (api_use_permit(req, &coupon_code_proposals, "make_codes", rule,
				json_pack("{s:I, s:I}", "first", from, "count", count), reason))
		reply_codes(h, req, rule, from, count);
	body_finish(&b);
}

/* ---- the list ---- */

static json_t *bound_json(int64_t n)
{
	return n > 0 ? json_integer(n) : json_null();
}

/* The rules in force, as a text for free(). */
static char *rules_text(const struct rule_book *book)
{
	static const char *const everys[N_BUDGET_EVERYS] = { NULL, "day", "month" };
	const struct rule_issue *all;
	size_t n = rule_book_issues(book, &all);
	json_t *rules = json_array();

	for (size_t i = 0; i < n; i++)
		sqljson_append(rules,
			       json_pack("{s:s, s:o, s:o, s:o, s:s?, s:s?}", "rule",
					 rule_book_id(book, all[i].rule), "limit",
					 bound_json(all[i].limit), "per_member",
					 bound_json(all[i].per_member), "days",
					 bound_json(all[i].days), "every", everys[all[i].every],
					 "code", all[i].code[0] != '\0' ? all[i].code : NULL));
	return sqljson_finish(rules);
}

/* Rule authors see this list too. */
void api_list_coupons(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "rule", NULL };
	const char *rule = http_query(req, "rule"), *unknown = http_query_unknown(req, names);
	char *rules;

	(void)m;
	if (!(api_caller(req)->rights & RIGHT_RULES) && !api_check_rights(req, RIGHT_CARDS))
		return;
	if (unknown != NULL) {
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	} else if (rule != NULL && !text_is_valid(rule, RULE_ID_MAX)) {
		api_reply_error(req, CODE_BAD_VALUE, "rule", NULL);
	} else {
		rules = rules_text(coupons_book(h));
		db_query(api_quick_reader(h, req), coupons_sql, 2,
			 (const char *const[]){ rules, rule }, api_reply_written, req);
		free(rules);
	}
}
