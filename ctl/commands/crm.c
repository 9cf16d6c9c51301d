/* `tribctl crm`: sets trib-crm up, and shows its state. */
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static int crm_enroll(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/crm/enroll",
			   json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);

	return answer_finish_change(ctl, r, answer);
}

static int crm_revoke(struct ctl *ctl, const struct args *args)
{
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/crm/revoke",
			    json_pack("{s:s*}", "reason", args_value(args, "reason")));
}

static int crm_status(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", "/v1/crm/status", NULL);
}

const struct command crm_commands[] = {
	{ .verb = { "enroll", crm_enroll },
	  .options = { REASON },
	  .en = "Make the code with which trib-crm gets its token",
	  .zh = "为客户关系服务 trib-crm 生成入网码",
	  .more_en =
		  "Run the printed command on HQ's machine within 72 hours. An earlier token works until then.\n"
		  "Once the chain has an approver, this makes a proposal; run it again after the approval.",
	  .more_zh = "请在 72 小时内到总部主机上执行输出的命令，此前原有令牌仍然有效。\n"
		     "有了审批人之后，此命令只是提交申请，批准后须再执行一次。" },
	{ .verb = { "revoke", crm_revoke },
	  .options = { ANY_REASON },
	  .en = "End trib-crm's token at once",
	  .zh = "立即吊销 trib-crm 的令牌" },
	{ .verb = { "status", crm_status },
	  .en = "Show how much work waits in trib-crm",
	  .zh = "查看 trib-crm 的待处理任务" },
	{ 0 },
};
