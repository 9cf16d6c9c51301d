/* The commands proposal and log: what waits for a second person, and what people have done. */
#include <stdio.h>

#include "ctl/answer.h"
#include "ctl/client.h"
#include "ctl/commands.h"
#include "ctl/text.h"

int proposal_list(struct ctl *ctl, const struct args *args)
{
	json_t *all = json_array();
	int r = answer_gather(ctl,
			      args_value(args, "all") != NULL ? "/v1/proposals?state=all" :
								"/v1/proposals?state=waiting",
			      all);

	for (size_t i = 0; i < json_array_size(all); i++)
		answer_tidy_proposal(ctl, json_array_get(all, i));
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
