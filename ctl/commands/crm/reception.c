/* `tribctl reception`: the devices that may use a store's reception page. */
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"

static int reception_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/receptions";
	json_t *answer = NULL;
	int r;

	options_add_filter(path, "store", args_value(args, "store"));
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	answer_retitle_all(ctl, json_object_get(answer, "items"), "used_on", "reception.used_on");
	return answer_finish(ctl, r, answer);
}

static int reception_pair(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST",
			   client_path("/v1/crm/receptions", args->positions[0], "", path),
			   json_pack("{s:s, s:s}", "name", args->positions[1], "reason",
				     args_value(args, "reason")),
			   &answer);

	answer_retitle(ctl, answer, "code", "reception.code");
	answer_retitle(ctl, answer, "used_on", NULL);
	return answer_finish_change(ctl, r, answer);
}

static int reception_revoke(struct ctl *ctl, const struct args *args)
{
	char store[PATH_BYTES], path[PATH_BYTES];

	client_path("/v1/crm/receptions", args->positions[0], "", store);
	return answer_print(ctl, TARGET_HQ, "POST",
			    client_path(store, args->positions[1], "/revoke", path), json_object());
}

const struct command reception_commands[] = {
	{ .verb = { "list", reception_list },
	  .options = { { "store", "CODE", false, "only of this store", "只列出该门店的" } },
	  .en = "List the devices of the stores' reception pages",
	  .zh = "列出门店前台页面的设备" },
	{ .verb = { "pair", reception_pair },
	  .positions = { { "CODE", true }, { "NAME", true } },
	  .options = { REASON },
	  .en = "Make the code that pairs a device with a reception page",
	  .zh = "为门店前台页面的设备生成配对码",
	  .more_en =
		  "The code works once, within an hour.\n"
		  "Once the chain has an approver, this makes a proposal; run it again after the approval.",
	  .more_zh = "配对码 1 小时内有效，只能使用一次。\n"
		     "有了审批人之后，此命令只是提交申请，批准后须再执行一次。" },
	{ .verb = { "revoke", reception_revoke },
	  .positions = { { "CODE", true }, { "NAME", true } },
	  .en = "End a device's access to a reception page at once",
	  .zh = "立即吊销门店前台页面的一台设备" },
	{ 0 },
};
