/* tribctl: one command line for the whole chain. */
#include <curl/curl.h>
#include <locale.h>
#include <stdlib.h>
#include <unistd.h>
#include <jansson.h>

#include "common/io/xalloc.h"
#include "ctl/args.h"
#include "ctl/commands/options.h"
#include "ctl/text.h"

/* NOUN.c defines the table NOUN_commands. */
extern const struct command account_commands[], alert_commands[], api_commands[],
	appointment_commands[], archive_commands[], books_commands[], brand_commands[],
	card_commands[], channel_commands[], coupon_commands[], crm_commands[], custody_commands[],
	day_commands[], db_commands[], doctor_commands[], exception_commands[], expense_commands[],
	fleet_commands[], import_commands[], journal_commands[], lane_commands[],
	liability_commands[], log_commands[], member_commands[], package_commands[],
	period_commands[], proposal_commands[], provider_commands[], quota_commands[],
	reader_commands[], reception_commands[], refund_commands[], region_commands[],
	renewal_commands[], report_commands[], rules_commands[], segment_commands[],
	settlement_commands[], shift_commands[], staff_commands[], stock_commands[],
	store_commands[], support_bundle_commands[], ticket_commands[], tier_commands[],
	transaction_commands[], user_commands[], vat_commands[], version_commands[],
	voucher_commands[], webhook_commands[];

/* In the order of the help. */
static const struct noun nouns[] = {
	{ "store", store_commands, GROUP_STORES, "Enrol, change, replace and close stores",
	  "门店入网、变更、更换主机和关店" },
	{ "region", region_commands, GROUP_STORES, "Regions and their relays", "区域及其中继" },
	{ "lane", lane_commands, GROUP_STORES, "Pair tills with a store", "收银台配对" },
	{ "staff", staff_commands, GROUP_STORES, "A store's employees and their rights",
	  "门店员工及其权限" },
	{ "rules", rules_commands, GROUP_STORES, "Check and publish prices and offers",
	  "检查和发布价格及优惠规则" },
	{ "stock", stock_commands, GROUP_STORES, "Stock levels and movements",
	  "库存数量和出入库记录" },
	{ "shift", shift_commands, GROUP_STORES, "The counters' shifts and cash",
	  "收银端的班次和现金" },
	{ "transaction", transaction_commands, GROUP_STORES, "Sales, top-ups and refunds",
	  "消费、充值和退款明细" },
	{ "report", report_commands, GROUP_STORES, "Reports on sales, members and stored value",
	  "销售、会员和储值报表" },
	{ "member", member_commands, GROUP_MEMBERS, "Find, change and export members",
	  "查找、修改和导出会员" },
	{ "account", account_commands, GROUP_MEMBERS, "Balances and their corrections",
	  "账户余额及其调整" },
	{ "card", card_commands, GROUP_MEMBERS, "Block and unblock cards", "卡的挂失和解挂" },
	{ "tier", tier_commands, GROUP_MEMBERS, "Members' tiers", "会员等级" },
	{ "package", package_commands, GROUP_MEMBERS, "Cancel packages (times cards)", "次卡退卡" },
	{ "coupon", coupon_commands, GROUP_MEMBERS, "List and give coupons", "查询和发放优惠券" },
	{ "renewal", renewal_commands, GROUP_MEMBERS, "Memberships that renew automatically",
	  "付费会员自动续费" },
	{ "segment", segment_commands, GROUP_MEMBERS, "Members' stages, tags and segments",
	  "会员的阶段、标签和分群" },
	{ "crm", crm_commands, GROUP_MEMBERS, "trib-crm, its campaigns and its messages",
	  "客户关系服务、营销活动和消息" },
	{ "brand", brand_commands, GROUP_MEMBERS, "Colour, logo, terms and posters",
	  "品牌色、标志、会员卡章程和门店海报" },
	{ "ticket", ticket_commands, GROUP_MEMBERS, "Members' feedback and complaints",
	  "会员的意见和投诉工单" },
	{ "appointment", appointment_commands, GROUP_MEMBERS, "Calendars and appointments",
	  "预约和预约设置" },
	{ "reception", reception_commands, GROUP_MEMBERS,
	  "The devices of the stores' reception pages", "门店前台页面的设备" },
	{ "day", day_commands, GROUP_FINANCE, "The stores' day close", "门店日结" },
	{ "channel", channel_commands, GROUP_FINANCE, "Match the bills of payment channels",
	  "支付渠道对账" },
	{ "refund", refund_commands, GROUP_FINANCE,
	  "Refunds that gateways or finance pay to customers", "原路退回或由财务支付的顾客退款" },
	{ "period", period_commands, GROUP_FINANCE, "The month close", "月结" },
	{ "settlement", settlement_commands, GROUP_FINANCE, "Settlement between legal entities",
	  "跨店结算" },
	{ "liability", liability_commands, GROUP_FINANCE, "The stored-value liability",
	  "储值余额" },
	{ "custody", custody_commands, GROUP_FINANCE, "The money that must be kept in custody",
	  "资金存管" },
	{ "expense", expense_commands, GROUP_FINANCE, "Expenses and their budgets", "费用与预算" },
	{ "vat", vat_commands, GROUP_FINANCE, "Rates of output VAT", "销项税率" },
	{ "voucher", voucher_commands, GROUP_FINANCE, "Vouchers for an accounting program",
	  "记账凭证" },
	{ "user", user_commands, GROUP_CONTROLS, "Users, their roles and their credentials",
	  "用户、角色和凭据" },
	{ "proposal", proposal_commands, GROUP_CONTROLS, "Changes that need dual approval",
	  "需要双人审批的申请" },
	{ "quota", quota_commands, GROUP_CONTROLS, "Limits for stores and users",
	  "门店和用户的限额" },
	{ "exception", exception_commands, GROUP_CONTROLS, "Exceptions that a user has to decide",
	  "待处理的异常" },
	{ "log", log_commands, GROUP_CONTROLS, "The audit log", "操作日志" },
	{ "books", books_commands, GROUP_CONTROLS, "Check the books, and resume after a restore",
	  "账目核对，数据库恢复后继续入账" },
	{ "journal", journal_commands, GROUP_CONTROLS, "Show and verify the stores' journals",
	  "查看和校验门店流水账" },
	{ "import", import_commands, GROUP_OPERATION, "Import an old system's cards",
	  "从旧系统导入会员卡" },
	{ "reader", reader_commands, GROUP_OPERATION, "Other systems that read the event feed",
	  "订阅事件的其他系统" },
	{ "webhook", webhook_commands, GROUP_OPERATION, "Send events to other systems",
	  "向其他系统推送事件" },
	{ "fleet", fleet_commands, GROUP_OPERATION, "Upgrade stores and relays", "升级门店和中继" },
	{ "db", db_commands, GROUP_OPERATION, "HQ's database", "总部数据库" },
	{ "archive", archive_commands, GROUP_OPERATION, "The archive for old months",
	  "存放早期月份的归档库" },
	{ "provider", provider_commands, GROUP_OPERATION,
	  "SMS, mail, WeChat and the payment gateways", "短信、邮件、公众号和支付接入" },
	{ "alert", alert_commands, GROUP_OPERATION, "Who gets a message when something fails",
	  "故障告警的接收方" },
	{ "doctor", doctor_commands, GROUP_OPERATION,
	  "Find out what is wrong with a store, a relay or HQ", "诊断门店、中继或总部的问题" },
	{ "support-bundle", support_bundle_commands, GROUP_OPERATION,
	  "Collect versions, findings and logs in one file", "生成诊断包" },
	{ "api", api_commands, GROUP_OPERATION, "Make any call of HQ's API", "调用总部的任意接口" },
	{ "version", version_commands, GROUP_OPERATION, "The versions of tribctl and the services",
	  "tribctl 和各服务的版本" },
};

static struct command *commands; /* of all nouns; owned until the process ends */

/* Fill `commands`, and return their number. */
static size_t gather(void)
{
	size_t n = 0;

	for (size_t i = 0; i < sizeof(nouns) / sizeof(nouns[0]); i++) {
		for (const struct command *c = nouns[i].commands; c->verb.run != NULL; c++) {
			commands = xreallocarray(commands, n + 1, sizeof(*commands));
			commands[n] = *c;
			commands[n].parent = &nouns[i];
			commands[n++].noun = nouns[i].name;
		}
	}
	return n;
}

/* Exit if jansson runs out of memory. Otherwise a request could lack a field, and still be sent. */
static void *allocate_or_end(size_t bytes)
{
	void *p = malloc(bytes);

	if (p != NULL)
		return p;
	exit(say_failed(T("out of memory", "内存不足")));
}

int main(int argc, char **argv)
{
	const size_t n_commands = gather();
	struct ctl ctl = { .format = FORMAT_TABLE };
	const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
	struct args args;
	int code;

	/* Whatever the environment says, we print UTF-8 and measure the width of UTF-8 text. */
	(void)setlocale(LC_CTYPE, "C.UTF-8");
	text_set_lang(text_lang_of_environment());
	ctl.color = isatty(STDOUT_FILENO) && (no_color == NULL || *no_color == '\0') &&
		    (term == NULL || term[0] != 'd');
	if (args_parse(argc, argv, commands, n_commands, &ctl, &args, &code) != 0)
		return code;
	if (ctl.format == FORMAT_XLSX && isatty(STDOUT_FILENO))
		return say_usage("", T("XLSX is not for the screen: add  > FILE.xlsx",
				       "XLSX 无法在终端显示，请在命令后加上 > 文件名.xlsx"));
	json_set_alloc_funcs(allocate_or_end, free);
	(void)curl_global_init(CURL_GLOBAL_DEFAULT);
	code = options_resolve_days(&ctl, &args);
	if (code == EXIT_OK)
		code = args.command->verb.run(&ctl, &args);
	curl_global_cleanup();
	return code;
}
