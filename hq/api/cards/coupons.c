/* Admin API: gives coupons by key, makes single-use codes, and lists the rules' counts. Called by gate.c. */
#include "common/io/package_json.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/cards/coupons.h"
#include "hq/io/clock.h"
#include "hq/api/cards/coupons.sql.h"

/* ---- giving ---- */

struct giving {
	struct coupon_page page; /* first; it borrows from the call */
	struct call *call;
	struct permit_name permit;
	json_t *needs; /* of that permit, if the quota is too small; or NULL */
	bool is_deducted; /* from the permit */
};

static bool may_exceed(struct coupon_page *p, int64_t n_new)
{
	struct giving *g = (struct giving *)p;

	if (!api_needs_approval(g->call->req))
		return true;
	g->needs = call_own_json(g->call, json_pack("{s:I}", "count", (json_int_t)n_new));
	g->is_deducted = permits_cover(&g->permit, g->needs) &&
			 permits_add(&g->permit, g->needs, -1);
	return g->is_deducted;
}

static const char *item_text(const struct call *c, size_t i, const char *name)
{
	return json_string_value(json_object_get(json_array_get(call_json(c, "items"), i), name));
}

static json_t *item_json(const struct coupon_request *x, const char *rule, const char *account)
{
	bool has_coupon = x->outcome <= COUPON_REPLAYED;
	json_t *item = has_coupon ? coupon_json(x->lot, rule, x->last_day) :
				    json_pack("{s:s}", "why", coupon_outcome_name(x->outcome));

	sqljson_set(item, json_pack("{s:s, s:s, s:s}", "account", account, "key", x->key, "result",
				    has_coupon ? coupon_outcome_name(x->outcome) : "refused"));
	return item;
}

static void reply(struct call *c, const struct coupon_page *p)
{
	json_t *items = json_array();

	for (size_t i = 0; i < p->n; i++) {
		sqljson_append(items, item_json(&p->items[i], p->rule, item_text(c, i, "account")));
		if (p->items[i].outcome == COUPON_ISSUED)
			sqltext_addf(&api_caller(c->req)->found, "%s ", item_text(c, i, "account"));
	}
	call_reply(c, json_pack("{s:o, s:o}", "items", items, "as_of", api_time(hq_wall_ms())));
}

static void on_given(struct coupon_page *p, int err, const char *message)
{
	struct giving *g = (struct giving *)p;
	struct call *c = g->call;

	/* After ERR_IO, the page may have been committed all the same. */
	if (err != 0 && err != ERR_IO && g->is_deducted)
		(void)permits_add(&g->permit, g->needs, 1);
	if (g->needs != NULL && !g->is_deducted)
		api_propose_instead(c->req, &coupon_proposals, p->rule, json_incref(g->needs),
				    p->reason);
	else if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (!p->is_rule_known)
		api_refuse(c->req, HQ_ERROR_UNKNOWN_COUPON_RULE);
	else
		reply(c, p);
}

void call_give_coupons(struct call *c)
{
	size_t n = json_array_size(call_json(c, "items"));
	struct coupon_request *items = call_alloc(c, n * sizeof(*items));
	struct giving *g = call_alloc(c, sizeof(*g));

	for (size_t i = 0; i < n; i++) {
		(void)!account_parse(item_text(c, i, "account"), items[i].id); /* it is valid */
		items[i].key = item_text(c, i, "key");
	}
	g->call = c;
	g->page = (struct coupon_page){ .rule = call_text(c, "rule"),
					.by = call_text(c, "caller"),
					.reason = call_text(c, "reason"),
					.n = n,
					.items = items,
					.may_exceed = may_exceed,
					.done = on_given };
	g->permit = (struct permit_name){ g->page.by, &coupon_proposals, g->page.rule };
	if (recovery_is_restored(c->h->recovery))
		api_put_off(c->h, c->req);
	else
		coupons_issue(c->h, &g->page);
}

/* ---- codes ---- */

static void reply_codes(struct call *c, const char *rule, json_int_t from, json_int_t count)
{
	char code[COUPON_CODE_BYTES];
	json_t *codes = json_array();

	for (int64_t serial = from; serial < from + count; serial++) {
		coupons_make_code(c->h, rule, (uint32_t)serial, code);
		sqljson_append(codes, json_string(code));
	}
	call_reply(c, json_pack("{s:s, s:I, s:o}", "rule", rule, "from", from, "codes", codes));
}

void call_make_coupon_codes(struct call *c)
{
	json_int_t from = call_int(c, "from"), count = call_int(c, "count");
	const char *rule = call_text(c, "rule");

	if (from + count - 1 > COUPON_SERIAL_MAX)
		call_refuse(c, CODE_BAD_VALUE, "count", "序号最大为 16777215",
			    "serial numbers end at 16777215");
	else if (coupon_rule(coupons_book(c->h), rule) == NULL)
		api_refuse(c->req, HQ_ERROR_UNKNOWN_COUPON_RULE);
	else if (api_use_permit(c->req, &coupon_code_proposals, "make_codes", rule,
				json_pack("{s:I, s:I}", "first", from, "count", count),
				call_text(c, "reason")))
		reply_codes(c, rule, from, count);
}

/* ---- the list ---- */

static json_t *bound_json(int64_t n)
{
	return n > 0 ? json_integer(n) : json_null();
}

/* The rules in force, as a new list. */
static json_t *rules_json(const struct rule_book *book)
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
	return rules;
}

/* Rule authors see this list too. */
void call_list_coupons(struct call *c)
{
	if (!(api_caller(c->req)->rights & RIGHT_RULES) && !api_check_rights(c->req, RIGHT_CARDS))
		return;
	call_set(c, "rules", rules_json(coupons_book(c->h)));
	call_query_row(c, via_quick_reader, STATEMENT(coupons), call_reply_row);
}
