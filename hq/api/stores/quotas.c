/* Admin API: lists the quotas with their use, and changes them. Called by gate.c. */
#include "hq/api/stores/stores.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/quotas/quota_watch.h"
#include "hq/api/stores/limits.sql.h"

static void wake_watch(struct call *c)
{
	quota_watch_wake(c->h);
}
#include "hq/api/stores/quotas.sql.h"

void call_list_quotas(struct call *c)
{
	if (call_has(c, "store") && call_has(c, "user"))
		call_refuse(c, CODE_BAD_VALUE, "user", "门店和用户只能给出一个",
			    "give a store or a user, not both");
	else
		call_query_row(c, via_reader, STATEMENT(list_quotas), call_reply_row);
}

/* ---- changing ---- */

/* Takes terms. */
static void propose(struct call *c, json_t *terms)
{
	const char *quota = json_string_value(json_object_get(terms, "quota"));
	struct sqltext subject = { 0 };

	sqltext_add(&subject, quota != NULL ? quota : "all");
	if (call_has(c, "store"))
		sqltext_addf(&subject, " store %s", call_text(c, "store"));
	else if (call_has(c, "user"))
		sqltext_addf(&subject, " user %s", call_text(c, "user"));
	else if (call_has(c, "scope"))
		sqltext_addf(&subject, " %s", call_text(c, "scope"));
	api_propose_instead(c->req, &quota_proposals, subject.data, terms, call_text(c, "reason"));
	sqltext_finish(&subject);
}

/* Make the change that `terms` describe (see quota_proposals), and continue with `next`. A change
 * that needs approval or is refused is answered here instead. Takes terms. */
static void change(struct call *c, json_t *terms, call_step *next)
{
	if (api_needs_approval(c->req)) {
		propose(c, terms);
		return;
	}
	call_set(c, "terms", terms);
	c->after_query = wake_watch;
	call_query(c, via_decisions, STATEMENT(set_quota), next);
}

static void on_quota_set(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0)
		call_refuse(c, CODE_NOT_FOUND, call_has(c, "user") ? "user" : "store", NULL, NULL);
	else
		call_reply(c, json_incref(call_json(c, "terms")));
}

void call_set_quota(struct call *c)
{
	json_t *terms = call_own_json(c, api_terms_of(c));

	(void)json_object_del(terms, "all"); /* terms without a quota mean all */
	if (call_has(c, "scope") + call_has(c, "store") + call_has(c, "user") > 1)
		call_refuse(c, CODE_BAD_VALUE, call_has(c, "user") ? "user" : "store",
			    "store、user 和 scope 只能给出一个",
			    "give only one of store, user and scope");
	else if (call_bool(c, "all") == call_has(c, "quota"))
		call_refuse(c, CODE_BAD_VALUE, "quota", "请给出 quota 或 all，二者选一",
			    "give either a quota or all");
	else if (call_bool(c, "all") && json_is_integer(call_json(c, "limit")))
		call_refuse(c, CODE_BAD_VALUE, "limit",
			    "各项限额的单位不同，只能一并设为 none 或 default",
			    "must be none or default for all quotas, since their units differ");
	else if (call_is(c, "limit", "default") && call_has(c, "until"))
		call_refuse(c, CODE_BAD_VALUE, "until", "限额为数字或 none 时才能设截止日期",
			    "needs a limit that is a number or none");
	else
		change(c, json_incref(terms), on_quota_set);
}

static void on_limit_set(struct call *c, const PGresult *rows)
{
	(void)rows;
	if (call_has(c, "store")) /* this also reports an unknown store */
		call_query_row(c, via_reader, STATEMENT(show_store_limit), call_reply_row);
	else
		call_query(c, via_reader, STATEMENT(list_store_limits), call_reply_page);
}

/* Change the quota `fetched`, and show what the store has needed of it. Without a store's code this
 * changes the chain's limit, and shows all stores. */
void call_set_limit(struct call *c)
{
	json_t *limit = call_json(c, "away_limit");

	if (call_bool(c, "by_default") == (limit != NULL))
		call_refuse(c, limit != NULL ? CODE_UNKNOWN_FIELD : CODE_MISSING_FIELD,
			    "away_limit", "请给出 away_limit 或 by_default，二者选一",
			    "give either away_limit or by_default");
	else
		change(c,
		       json_pack("{s:s, s:s*, s:o}", "quota", "fetched", "store",
				 call_text(c, "store"), "limit",
				 limit != NULL ? json_incref(limit) : json_string("default")),
		       on_limit_set);
}
