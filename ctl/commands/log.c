/* `tribctl log`: lists HQ's audit log. */
#include "ctl/client.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static int log_list(struct ctl *ctl, const struct args *args)
{
	const char *user = args_value(args, "user");
	char path[PATH_BYTES], name[PATH_BYTES / 2];
	int64_t days = 7;
	json_t *all;
	int r;

	if (args_option_int(args, "days", 1, 36500, &days) != EXIT_OK)
		return EXIT_USAGE;
	snprintf(path, sizeof(path), "/v1/log?days=%d%s%s", (int)days, user != NULL ? "&user=" : "",
		 user != NULL ? client_segment(user, name) : "");
	all = json_array();
	r = answer_gather(ctl, path, all);
	answer_retitle_all(ctl, all, "id", "seq");
	answer_retitle_all(ctl, all, "by", "user");
	answer_retitle_all(ctl, all, "from", "address");
	answer_retitle_all(ctl, all, "request", NULL);
	return answer_finish(ctl, r, all);
}

const struct command log_commands[] = {
	{ .verb = { "list", log_list },
	  .options = { { "user", "NAME", false, "only of this user", "只列出该用户的" },
		       { "days", "N", false, "of the last N days; default: 7",
			 "最近多少天，默认 7" } },
	  .en = "List what users have done, or tried without permission",
	  .zh = "查看操作日志，包括被拒绝的操作",
	  .more_en =
		  "STATUS is that of HTTP: 200 and 201 done, 202 proposed, 4xx refused. Without one the call\n"
		  "was broken off. -o json also shows what was asked for.",
	  .more_zh =
		  "状态即 HTTP 状态码：200、201 为已执行，202 为已提议，4xx 为被拒绝；为空表示请求曾被中断。\n"
		  "使用 -o json 还可查看请求的内容。" },
	{ 0 },
};
