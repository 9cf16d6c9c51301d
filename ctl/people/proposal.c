/* The commands proposal and log: what waits for a second person, and what people have done. */
#include <stdio.h>

#include "ctl/answer.h"
#include "ctl/client.h"
#include "ctl/commands.h"
#include "ctl/output.h"
#include "ctl/text.h"

#define WIDE_SCREEN 200 /* columns; proposals of several kinds need so many */

/* What an approver must see of a tidied proposal, as a new object. */
static json_t *brief_of(const json_t *p, bool with_state)
{
	static const char *const kept[] = { "proposal", "action", "amount", "by", "reason" };
	json_t *brief = json_pack("{s:O*, s:O*, s:O*}", "subject.id",
				  json_object_get(json_object_get(p, "subject"), "id"), "amount",
				  json_object_get(p, "away_limit"), "decision",
				  with_state ? json_object_get(p, "decision") : NULL);
	json_int_t fen = answer_number(p, "principal") + answer_number(p, "bonus");

	if (fen != 0)
		(void)json_object_set_new(brief, "amount", json_integer(fen));
	if (answer_number(p, "points") != 0)
		(void)json_object_set(brief, "points", json_object_get(p, "points"));
	for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++)
		(void)json_object_set(brief, kept[i], json_object_get(p, kept[i]));
	return brief;
}

int proposal_list(struct ctl *ctl, const struct args *args)
{
	int width = ctl->format == FORMAT_TABLE ? output_terminal_width() : 0;
	bool is_brief = width > 0 && width < WIDE_SCREEN,
	     with_decided = args_value(args, "all") != NULL;
	json_t *all = json_array();
	int r = answer_gather(
		ctl, with_decided ? "/v1/proposals?state=all" : "/v1/proposals?state=waiting", all);

	for (size_t i = 0; i < json_array_size(all); i++) {
		answer_tidy_proposal(ctl, json_array_get(all, i));
		if (is_brief)
			(void)json_array_set_new(all, i,
						 brief_of(json_array_get(all, i), with_decided));
	}
	if (is_brief && json_array_size(all) > 0)
		say(T("tribctl proposal show ID has the details",
		      "详情请用 tribctl proposal show ID 查看"));
	return answer_finish(ctl, r, all);
}

static int find_path(const struct args *args, const char *end, char ret[PATH_BYTES])
{
	int64_t id = 0;
	int r = args_int(args, "ID", args->positions[0], 1, INT64_MAX, &id);

	snprintf(ret, PATH_BYTES, "/v1/proposals/%lld%s", (long long)id, end);
	return r;
}

int proposal_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = find_path(args, "", path);

	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	answer_tidy_proposal(ctl, answer);
	return answer_finish(ctl, r, answer);
}

static int decide(const struct ctl *ctl, const struct args *args, const char *end)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = find_path(args, end, path);

	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "POST", path,
			       json_pack("{s:s*}", "reason", args_value(args, "reason")), &answer);
	return answer_finish_proposal(ctl, r, answer);
}

int proposal_approve(struct ctl *ctl, const struct args *args)
{
	return decide(ctl, args, "/approve");
}

int proposal_reject(struct ctl *ctl, const struct args *args)
{
	return decide(ctl, args, "/reject");
}

int log_list(struct ctl *ctl, const struct args *args)
{
	const char *user = args_value(args, "user"), *text = args_value(args, "days");
	char path[PATH_BYTES], name[PATH_BYTES / 2];
	int64_t days = 7;
	json_t *all;
	int r;

	if (text != NULL && args_int(args, "--days", text, 1, 36500, &days) != EXIT_OK)
		return EXIT_USAGE;
	snprintf(path, sizeof(path), "/v1/log?days=%d%s%s", (int)days, user != NULL ? "&user=" : "",
		 user != NULL ? client_segment(user, name) : "");
	all = json_array();
	r = answer_gather(ctl, path, all);
	for (size_t i = 0; i < json_array_size(all); i++) {
		json_t *item = json_array_get(all, i);

		answer_retitle(ctl, item, "id", "seq");
		answer_retitle(ctl, item, "by", "user");
		answer_retitle(ctl, item, "from", "address");
		answer_retitle(ctl, item, "request", NULL);
	}
	return answer_finish(ctl, r, all);
}
