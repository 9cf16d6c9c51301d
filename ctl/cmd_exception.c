/* The commands exception and user: two people decide what headquarters could not. */
#include <stdio.h>
#include <string.h>

#include "ctl/client.h"
#include "ctl/commands.h"
#include "ctl/output.h"
#include "ctl/text.h"

static const char *text_of(const json_t *object, const char *name)
{
	const char *text = json_string_value(json_object_get(object, name));

	return text != NULL ? text : "";
}

static long long number_of(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

/* Print the answer of a call that ended with r. Takes the answer. */
static int finish(const struct ctl *ctl, int r, json_t *answer)
{
	if (r == EXIT_OK)
		r = output_print(ctl, answer);
	json_decref(answer);
	return r;
}

/* Fields whose headings would mislead people get other names in tables. */
static void retitle(const struct ctl *ctl, json_t *object, const char *name, const char *title)
{
	if (ctl->format != FORMAT_TABLE)
		return;
	if (title != NULL)
		(void)json_object_set(object, title, json_object_get(object, name));
	(void)json_object_del(object, name);
}

static void tidy_proposal(const struct ctl *ctl, json_t *p)
{
	retitle(ctl, p, "id", "proposal");
	retitle(ctl, p, "state", "decision");
	retitle(ctl, p, "subject", NULL);
}

static void tidy_exception(const struct ctl *ctl, json_t *e)
{
	const json_t *proposals = json_object_get(e, "proposals");

	retitle(ctl, e, "id", "exception");
	retitle(ctl, e, "state", "progress");
	retitle(ctl, e, "opened_at", "at");
	for (size_t i = 0; i < json_array_size(proposals); i++)
		tidy_proposal(ctl, json_array_get(proposals, i));
}

int user_add(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/users",
			   json_pack("{s:s}", "name", args->positions[0]), &answer);

	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		say(T("the token is shown only now; give it to this person alone",
		      "令牌只显示这一次，请只交给本人"));
	return finish(ctl, r, answer);
}

int store_refund(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/refund-claims",
			   json_pack("{s:s, s:s}", "txn", args->positions[0], "reason",
				     args_value(args, "reason")),
			   &answer);

	if (r == EXIT_OK)
		(void)json_object_set_new(
			answer, "command",
			json_sprintf("tribctl exception propose %lld refund --reason TEXT",
				     number_of(answer, "exception")));
	return finish(ctl, r, answer);
}

int exception_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES], cursor[PATH_BYTES / 2] = "0";
	json_t *all = json_array();
	int r = EXIT_OK;

	while (r == EXIT_OK && cursor[0] != '\0') {
		json_t *page = NULL;

		snprintf(path, sizeof(path), "/v1/exceptions?state=%s&cursor=%s",
			 args_value(args, "all") != NULL ? "all" : "open", cursor);
		r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &page);
		if (r == EXIT_OK && json_array_extend(all, output_items(page)) != 0) {
			say(T("the answer is no list", "返回的内容不是列表"));
			r = EXIT_FAILED;
		}
		client_segment(text_of(page, "next"), cursor);
		json_decref(page);
	}
	for (size_t i = 0; i < json_array_size(all); i++)
		tidy_exception(ctl, json_array_get(all, i));
	return finish(ctl, r, all);
}

static int fetch(const struct ctl *ctl, const struct args *args, json_t **ret)
{
	char path[PATH_BYTES];
	int64_t id;

	if (args_int(args, "ID", args->positions[0], 1, INT64_MAX, &id) != EXIT_OK)
		return EXIT_USAGE;
	snprintf(path, sizeof(path), "/v1/exceptions/%lld", (long long)id);
	return client_ask(ctl, TARGET_HQ, "GET", path, NULL, ret);
}

int exception_show(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = fetch(ctl, args, &answer);

	tidy_exception(ctl, answer);
	return finish(ctl, r, answer);
}

int exception_propose(struct ctl *ctl, const struct args *args)
{
	const char *action = args->positions[1], *to = args_value(args, "to");
	const char *last = args_value(args, "through");
	json_t *answer = NULL;
	int64_t id, through = 0;
	int r;

	if (args_int(args, "ID", args->positions[0], 1, INT64_MAX, &id) != EXIT_OK)
		return EXIT_USAGE;
	if (last != NULL && args_int(args, "--through", last, id, INT64_MAX, &through) != EXIT_OK)
		return EXIT_USAGE;
	if ((strcmp(action, "write_off") == 0) != (to != NULL))
		return say_usage("exception propose",
				 T("write_off needs --to, and no other action takes it",
				   "write_off 必须给出 --to，其他处理办法不能使用该选项"));
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/proposals",
		       json_pack("{s:{s:s, s:I}, s:s, s:s*, s:o*, s:s}", "subject", "kind",
				 "exception", "id", (json_int_t)id, "action", action,
				 "ledger_account", to, "through",
				 through != 0 ? json_integer(through) : NULL, "reason",
				 args_value(args, "reason")),
		       &answer);
	if (r == EXIT_OK)
		(void)json_object_set_new(
			answer, "command",
			json_sprintf("tribctl exception approve %lld --proposal %lld",
				     (long long)id, number_of(answer, "id")));
	tidy_proposal(ctl, answer);
	return finish(ctl, r, answer);
}

/* Decide the proposal that waits for the exception, which must be `only` unless that is 0. */
static int decide(const struct ctl *ctl, const struct args *args, int64_t only, const char *verb,
		  const char *reason, json_t **ret)
{
	char path[PATH_BYTES] = "";
	json_t *e = NULL;
	int r = fetch(ctl, args, &e);
	const json_t *proposals = json_object_get(e, "proposals");

	for (size_t i = 0; i < json_array_size(proposals); i++) {
		const json_t *p = json_array_get(proposals, i);

		if (strcmp(text_of(p, "state"), "waiting") == 0 &&
		    (only == 0 || only == number_of(p, "id")))
			snprintf(path, sizeof(path), "/v1/proposals/%lld/%s", number_of(p, "id"),
				 verb);
	}
	json_decref(e);
	if (r != EXIT_OK)
		return r;
	if (path[0] == '\0') {
		say(T("no such proposal waits; see tribctl exception show %s",
		      "没有这样的待批提议，请查看 tribctl exception show %s"),
		    args->positions[0]);
		return EXIT_FAILED;
	}
	r = client_ask(ctl, TARGET_HQ, "POST", path, json_pack("{s:s*}", "reason", reason), ret);
	if (r == EXIT_OK)
		tidy_proposal(ctl, *ret);
	return r;
}

int exception_approve(struct ctl *ctl, const struct args *args)
{
	const char *named = args_value(args, "proposal");
	json_t *answer = NULL;
	long long stopped_at;
	int64_t only = 0;
	bool is_done;
	int r;

	if (named != NULL && args_int(args, "--proposal", named, 1, INT64_MAX, &only) != EXIT_OK)
		return EXIT_USAGE;
	r = decide(ctl, args, only, "approve", NULL, &answer);
	is_done = json_object_get(answer, "outcome") != NULL;
	stopped_at = number_of(json_object_get(answer, "outcome"), "stopped_at");
	r = finish(ctl, r, answer);
	if (r != EXIT_OK || (is_done && stopped_at == 0))
		return r;
	if (is_done)
		say(T("an entry still cannot be booked; see tribctl exception show %lld",
		      "仍有流水无法入账，请查看 tribctl exception show %lld"),
		    stopped_at);
	else
		say(T("it is approved, but not done yet; headquarters keeps trying",
		      "已批准，但尚未执行完毕；总部会自动重试"));
	return EXIT_PARTLY;
}

int exception_reject(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = decide(ctl, args, 0, "reject", args_value(args, "reason"), &answer);

	return finish(ctl, r, answer);
}
