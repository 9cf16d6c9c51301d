/* `tribctl refund`: what HQ owes to customers, and finance's decisions about those that wait. */
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

/* A cell cannot hold a list, so a table gets the sum of the bills' refunds that are not in HQ's list. */
static void sum_unlisted(const struct ctl *ctl, json_t *row)
{
	const json_t *billed = json_object_get(row, "bill_refunds");
	json_int_t fen = 0;

	if (billed == NULL || (ctl->format != FORMAT_TABLE && ctl->format != FORMAT_XLSX))
		return;
	for (size_t i = 0; i < json_array_size(billed); i++)
		if (!json_is_true(json_object_get(json_array_get(billed, i), "is_listed")))
			fen += answer_number(json_array_get(billed, i), "amount");
	(void)json_object_del(row, "bill_refunds");
	(void)json_object_set_new(row, "refund.unlisted", json_integer(fen));
}

static int refund_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/refunds?limit=1000";
	json_t *items = json_array();
	int r;

	options_add_filter(path, "only", args_has(args, "waiting") ? "waiting" : NULL);
	options_add_filter(path, "store", args_value(args, "store"));
	options_add_filter(path, "number", args_value(args, "number"));
	r = answer_gather(ctl, path, items);
	for (size_t i = 0; i < json_array_size(items); i++)
		sum_unlisted(ctl, json_array_get(items, i));
	answer_retitle_all(ctl, items, "id", "refund.id");
	answer_retitle_all(ctl, items, "kind", "refund.kind");
	answer_retitle_all(ctl, items, "state", "refund.state");
	answer_retitle_all(ctl, items, "reason", "refund.reason");
	answer_retitle_all(ctl, items, "number", "refund.number");
	answer_retitle_all(ctl, items, "actions", "refund.actions");
	return answer_finish(ctl, r, items);
}

static int decide(struct ctl *ctl, const struct args *args, const char *action)
{
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/refunds/decide",
			    json_pack("{s:[s], s:s, s:s}", "ids", args->positions[0], "action",
				      action, "reason", args_value(args, "reason")));
}

static int refund_release(struct ctl *ctl, const struct args *args)
{
	return decide(ctl, args, "release");
}

static int refund_pay_by_hand(struct ctl *ctl, const struct args *args)
{
	return decide(ctl, args, "pay_by_hand");
}

static int refund_decline(struct ctl *ctl, const struct args *args)
{
	return decide(ctl, args, "decline");
}

const struct command refund_commands[] = {
	{ .verb = { "list", refund_list },
	  .options = { { "waiting", NULL, false, "only those that need finance",
			 "只列出待财务处理的" },
		       { "store", "CODE", false, "only of this store", "只列出该门店的" },
		       { "number", "NUMBER", false, "only of this payment, refund or receipt",
			 "按商户单号、退款单号或小票号查找" } },
	  .en = "List the refunds to customers, the newest first",
	  .zh = "列出顾客退款，最新的在前" },
	{ .verb = { "release", refund_release },
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "Send a held or refused refund to its gateway now",
	  .zh = "放行暂缓或被拒的退款，立即提交支付网关" },
	{ .verb = { "pay-by-hand", refund_pay_by_hand },
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "Mark a refund as paid by hand; do this before you pay",
	  .zh = "登记为线下退款；请先登记，再付款" },
	{ .verb = { "decline", refund_decline },
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "End a refund that nobody is owed",
	  .zh = "驳回不应支付的退款" },
	{ 0 },
};
