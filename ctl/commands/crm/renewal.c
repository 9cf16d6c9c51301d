/* `tribctl renewal`: members' subscriptions, and the check of their charges. */
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static void retitle(const struct ctl *ctl, json_t *s)
{
	answer_retitle_all(ctl, json_object_get(s, "notices"), "channel", "crm.channel");
	answer_retitle_all(ctl, json_object_get(s, "notices"), "reason", "crm.reason");
	answer_retitle_all(ctl, json_object_get(s, "attempts"), "reason", "renewal.reason");
	answer_retitle_all(ctl, json_object_get(s, "attempts"), "outcome", "renewal.outcome");
	answer_retitle(ctl, s, "id", "subscription");
	answer_retitle(ctl, s, "method", "renewal.method");
	answer_retitle(ctl, s, "state", "renewal.state");
	answer_retitle(ctl, s, "due_on", "renewal.due_on");
	answer_retitle(ctl, s, "outcome", "renewal.outcome");
	answer_retitle(ctl, s, "reason", "renewal.reason");
	answer_retitle(ctl, s, "attempts", "renewal.attempts");
}

static int renewal_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/renewals?limit=1000";
	json_t *items = json_array(), *subscription;
	size_t i;
	int r;

	options_add_filter(path, "view", args_value(args, "view"));
	options_add_filter(path, "account", args_value(args, "account"));
	r = answer_gather(ctl, path, items);
	json_array_foreach(items, i, subscription)
	{
		retitle(ctl, subscription);
	}
	return answer_finish(ctl, r, items);
}

static int fetch(const struct ctl *ctl, const char *id, json_t **ret)
{
	char path[PATH_BYTES];

	return client_ask(ctl, TARGET_HQ, "GET", client_path("/v1/crm/renewals", id, "", path),
			  NULL, ret);
}

static int renewal_show(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = fetch(ctl, args->positions[0], &answer);

	retitle(ctl, answer);
	return answer_finish(ctl, r, answer);
}

/* The call's path names the account, so that the audit log does too. */
static int renewal_cancel(struct ctl *ctl, const struct args *args)
{
	char renewals[PATH_BYTES], path[PATH_BYTES];
	json_t *found = NULL, *answer = NULL;
	int r = fetch(ctl, args->positions[0], &found);

	if (r == EXIT_OK) {
		client_path("/v1/crm/accounts", json_text(found, "account"), "/renewals", renewals);
		r = client_ask(ctl, TARGET_HQ, "POST",
			       client_path(renewals, args->positions[0], "/cancel", path),
			       json_object(), &answer);
	}
	json_decref(found);
	retitle(ctl, answer);
	return answer_finish(ctl, r, answer);
}

static int renewal_check(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/renewal-check";
	json_t *answer = NULL;
	long long n;
	int r;

	options_add_filter(path, "days", args_value(args, "days"));
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	n = answer_number(answer, "difference_count");
	answer_retitle_all(ctl, json_object_get(answer, "differences"), "kind", "renewal.kind");
	r = answer_finish(ctl, r, answer);
	if (r != EXIT_OK || n == 0)
		return r;
	say(T("the renewals differ", "自动续费存在差异"));
	return EXIT_DIFFERENCE;
}

const struct command renewal_commands[] = {
	{ .verb = { "list", renewal_list },
	  .options = { { "view", "VIEW", false,
			 "only due (in 7 days), paid, failed, pending or cancelled ones",
			 "只列出 due（7 天内扣款）、paid（已扣款）、failed（失败）、pending（处理中）或 cancelled（已终止）的" },
		       { "account", "ACCOUNT", false, "only of this account", "只列出该账户的" } },
	  .en = "List the memberships that renew automatically",
	  .zh = "列出会员的自动续费" },
	{ .verb = { "show", renewal_show },
	  .positions = { { "ID", true } },
	  .en = "Show a subscription with its notices and attempts",
	  .zh = "查看一份自动续费及其通知和扣款记录" },
	{ .verb = { "cancel", renewal_cancel },
	  .positions = { { "ID", true } },
	  .en = "Cancel an automatic renewal; the paid period stays",
	  .zh = "取消自动续费，已付费的期限不变" },
	{ .verb = { "check", renewal_check },
	  .options = { { "days", "N", false, "the charges and sales of the last N days; default 35",
			 "核对最近 N 天的扣款和销售，默认 35" } },
	  .en = "Compare notices, charges and the books; exit code 5 where they differ",
	  .zh = "核对续费提醒、扣款和账目；有差异时退出码为 5" },
	{ 0 },
};
