/* Translates the codes in services' answers for Chinese tables; called by table.c. English tables,
 * JSON and CSV keep the codes. */
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/kinds.h"
#include "common/io/doctor/finding_text.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

/* The columns that have codes. In other columns the same word may be somebody's name. */
static const char *const coded[] = { "about.kind", "state",      "status",         "mode",
				     "trouble",    "kind",       "verb",           "unit",
				     "tender",     "sync_state", "uplink.state",   "change",
				     "section",    "entry.kind", "cancelled_kind", "to",
				     NULL };

static const struct {
	const char *code, *zh;
} words[] = {
	/* stores, regions, links */
	{ "new", "待入网" },
	{ "enrolled", "已入网" },
	{ "online", "在线" },
	{ "offline", "离线" },
	{ "removed", "已删除" },
	{ "revoked", "已吊销" },
	{ "fenced", "已停用" },
	{ "ending", "待退役" },
	{ "ended", "已退役" },
	{ "normal", "正常" },
	{ "degraded", "受限" },
	{ "other", "其他" },
	{ "unknown", "未知" },
	/* differences of rule sets */
	{ "added", "新增" },
	{ "removed", "删除" },
	{ "changed", "修改" },
	{ "moved", "顺序调整" },
	{ "account_types", "账户类型" },
	{ "tiers", "等级" },
	{ "top_ups", "充值赠送" },
	{ "packages", "次卡" },
	{ "prices", "价格" },
	{ "promotions", "促销" },
	{ "points_pay", "积分抵现" },
	{ "list", "价目表" },
	{ "counter", "收银设置" },
	{ "catalog", "商品目录" },
	/* accounts and what they hold */
	{ "active", "正常" },
	{ "blocked", "已停用" },
	{ "merged", "已并户" },
	{ "closed", "已注销" },
	{ "held", "持有" },
	{ "in_transit", "在途" },
	{ "value", "储值" },
	{ "points", "积分" },
	{ "uses", "次数" },
	/* how far an entry has come; the kinds of entries are in kinds.h */
	{ "stored", "已存" },
	{ "relayed", "已转发" },
	{ "booked", "已入账" },
	/* a version of the rules in a store */
	{ "in_force", "已生效" },
	{ "replaced", "已被取代" },
	{ "waiting", "待生效" },
	{ "on_its_way", "下发中" },
	{ "too_old", "程序过旧" },
	{ "refused", "已拒绝" },
	/* tenders */
	{ "stored_value", "储值卡" },
	{ "cash", "现金" },
	{ "bank_card", "银行卡" },
	{ "alipay", "支付宝" },
	{ "wechat", "微信支付" },
	{ "unionpay", "银联" },
	/* migrations */
	{ "present", "已有" },
	{ "applied", "已执行" },
};

/* Codes that have a meaning of their own in one column. */
static const struct {
	const char *field, *code, *zh;
} own_words[] = {
	{ "day_state", "open", "营业中" },
	{ "day_state", "not_closed", "未日结" },
	{ "day_state", "closed", "已日结" },
	{ "day_state", "unknown", "未知" },
	{ "day_state", "late", "未日结" },
	{ "day_state", "incomplete", "不完整" },
	{ "day_state", "differs", "有差异" },
	{ "day_state", "explained", "已说明" },
	{ "day_state", "matched", "一致" },
	{ "day_state", "not_compared", "未核对" },
	{ "shift.state", "open", "未交班" },
	{ "shift.state", "closed", "已交班" },
	{ "shift.state", "abandoned", "已中断" },
	{ "shift.action", "cash_in", "存入" },
	{ "shift.action", "cash_out", "取出" },
	{ "every", "day", "每天" },
	{ "every", "month", "每月" },
	{ "coupon.every", "day", "每天" },
	{ "coupon.every", "month", "每月" },
	{ "coupon.result", "issued", "已发放" },
	{ "coupon.result", "replayed", "此前已发放" },
	{ "for", "counter", "收银端" },
	{ "for", "online", "线上商城" },
	{ "till", "list", "订单清单" },
	{ "till", "totals", "合计" },
	{ "till", "nothing", "未提供" },
	{ "closed_by", "store", "门店" },
	{ "closed_by", "hq", "总部" },
	{ "result", "matched", "一致" },
	{ "result", "refund", "退款" },
	{ "result", "without_card", "非会员交易" },
	{ "result", "paid_not_booked", "已付未入账" },
	{ "result", "booked_not_paid", "入账未付款" },
	{ "result", "other_amount", "金额不符" },
	{ "result", "no_bill", "缺少账单" },
	{ "because", "paid_twice", "重复支付" },
	{ "because", "other_tender", "记成了其他支付方式" },
	{ "because", "in_till_list", "收银清单中有此单" },
	{ "because", "order_in_books", "账上有此订单" },
	{ "because", "renewal_number", "单号属于自动续费" },
	{ "because", "top_up_number", "单号属于充值" },
	{ "because", "refund_not_booked", "退款未入账" },
	{ "book_account", "tender_clearing", "收款" },
	{ "book_account", "principal", "预收本金" },
	{ "book_account", "revenue", "收入" },
	{ "book_account", "deferred_revenue", "递延收入" },
	{ "book_account", "output_vat", "销项税额" },
	{ "book_account", "promotion_cost", "促销费用" },
	{ "book_account", "breakage", "沉淀资金" },
	{ "book_account", "chain_loss", "损失" },
	{ "book_account", "receivable", "应收款" },
	{ "book_account", "rounding", "尾差" },
	{ "book_account", "opening_balance", "期初转入" },
	{ "book_account", "settlement", "往来" },
	{ "ledger_account", "chain_loss", "连锁承担的损失" },
	{ "ledger_account", "receivable", "应收款" },
	{ "ledger_account", "promotion_cost", "促销费用" },
	{ "ledger_account", "rounding", "尾差" },
	{ "ledger_account", "opening_balance", "期初余额" },
	{ "account_type", "default", "默认卡种" },
	{ "action", "refund", "退款" },
	{ "part", "principal", "本金" },
	{ "part", "bonus", "赠送金" },
	{ "part", "package_principal", "其中次卡本金" },
	{ "part", "package_bonus", "其中次卡赠送金" },
	{ "range", "this", "本期" },
	{ "range", "previous", "上期" },
	{ "hit", "cashier_refunds", "退款和撤销过多" },
	{ "hit", "top_up_cancelled", "充值超时撤销" },
	{ "hit", "account_sales", "账户消费频繁" },
	{ "rule", "points_pay", "积分抵现" },
	{ "channel", "wechat", "微信支付" },
	{ "channel", "alipay", "支付宝" },
	{ "progress", "open", "待处理" },
	{ "progress", "proposed", "待审批" },
	{ "progress", "closed", "已处理" },
	{ "full_because", "asked", "按要求" },
	{ "full_because", "no_proof", "没有上次的结果" },
	{ "full_because", "restored", "数据库曾恢复" },
	{ "server", "replica", "只读副本" },
	{ "full_because", "store_closed", "有门店闭店" },
	{ "full_because", "pin_changed", "支付密码记录有变" },
	{ "full_because", "logs_differ", "流水与上次不符" },
	{ "full_because", "rows_changed", "表内容与上次不符" },
	{ "period_state", "open", "未月结" },
	{ "period_state", "closing", "月结中" },
	{ "period_state", "closed", "已月结" },
	{ "subject.kind", "period", "月结" },
	{ "decision", "waiting", "待审批" },
	{ "decision", "approved", "已批准" },
	{ "decision", "rejected", "已驳回" },
	{ "decision", "lapsed", "已失效" },
	{ "action", "judge_anew", "重新审核" },
	{ "action", "write_off", "核销" },
	{ "action", "discard", "作废" },
	{ "action", "close", "关闭" },
	{ "action", "take_over", "导入" },
	{ "subject.kind", "import", "旧系统导入" },
	{ "subject.kind", "way_back", "退回旧系统" },
	{ "subject.kind", "coupons", "发放优惠券" },
	{ "subject.kind", "coupon_codes", "一次性券码" },
	{ "subject.kind", "campaign", "营销活动" },
	{ "action", "run_campaign", "运行活动" },
	{ "campaign_state", "running", "运行中" },
	{ "campaign_state", "paused", "已暂停" },
	{ "campaign_state", "ended", "已结束" },
	{ "effect_return.verdict", "higher", "高于对照组" },
	{ "effect_return.verdict", "lower", "低于对照组" },
	{ "effect_return.verdict", "no_effect_shown", "未显示效果" },
	{ "effect_spend.verdict", "higher", "高于对照组" },
	{ "effect_spend.verdict", "lower", "低于对照组" },
	{ "effect_spend.verdict", "no_effect_shown", "未显示效果" },
	{ "action", "give_coupons", "发券" },
	{ "action", "make_codes", "生成券码" },
	{ "action", "adjust", "调整余额" },
	{ "subject.kind", "account", "账户" },
	{ "subject.kind", "merge", "并户" },
	{ "subject.kind", "unblock", "解除挂失" },
	{ "subject.kind", "replace", "补卡" },
	{ "subject.kind", "link", "绑卡" },
	{ "subject.kind", "pin", "支付密码" },
	{ "subject.kind", "package", "次卡" },
	{ "action", "cancel_package", "退次卡" },
	{ "cause", "customer", "顾客原因" },
	{ "cause", "merchant", "商家原因" },
	{ "status", "replaced", "已补卡" },
	{ "action", "block", "挂失" },
	{ "action", "unblock", "解除挂失" },
	{ "action", "replace", "补卡" },
	{ "action", "link", "绑卡" },
	{ "action", "merge", "并户" },
	{ "action", "pin", "重置密码" },
	{ "action", "send_back", "转回旧系统" },
	{ "action", "publish", "发布" },
	{ "action", "set", "修改" },
	{ "action", "release", "释放" },
	{ "subject.kind", "exception", "异常" },
	{ "subject.kind", "rules", "规则" },
	{ "subject.kind", "quota", "限额" },
	{ "scope", "store", "门店" },
	{ "scope", "user", "用户" },
	{ "limit", "none", "不限" },
	{ "limit", "default", "默认值" },
	{ "unit", "count", "次" },
	{ "quota_period", "day", "每天" },
	{ "quota_period", "hour", "每小时" },
	{ "quota_period", "ten_minutes", "每十分钟" },
	{ "quota_period", "order", "每笔订单" },
	{ "unit", "percent", "百分比" },
	{ "unit", "minutes", "分钟" },
	{ "beyond", "report", "列入防损报表" },
	{ "beyond", "refused", "拒绝" },
	{ "beyond", "approval", "须经审批" },
	{ "beyond", "alert", "产生异常" },
	{ "set_for", "default", "默认值" },
	{ "set_for", "chain", "连锁设置" },
	{ "set_for", "store", "门店设置" },
	{ "set_for", "user", "用户设置" },
	{ "subject.kind", "store", "门店" },
	{ "subject.kind", "host", "门店主机" },
	{ "subject.kind", "relay", "区域中继" },
	{ "action", "enroll_store", "门店入网" },
	{ "action", "enroll_stores", "批量门店入网" },
	{ "action", "replace_host", "更换主机" },
	{ "action", "accept_host", "认可主机" },
	{ "action", "pair_reception", "前台设备配对" },
	{ "action", "enroll_crm", "客户关系服务入网" },
	{ "action", "enroll_relay", "中继入网" },
	{ "action", "replace_relay", "更换中继" },
	{ "subject.kind", "staff", "门店员工" },
	{ "action", "staff_code", "生成店长码" },
	{ "rights", "sell", "收银" },
	{ "rights", "top_up", "充值" },
	{ "rights", "refund", "退款" },
	{ "rights", "change_price", "改价" },
	{ "rights", "stock", "库存" },
	{ "rights", "manage", "店长" },
	{ "subject.kind", "user", "用户" },
	{ "action", "add", "添加" },
	{ "action", "role", "更改角色" },
	{ "action", "reset", "重置登录" },
	{ "state", "paired", "已配对" },
	{ "state", "unpaired", "待配对" },
	{ "state", "enabled", "正常" },
	{ "state", "disabled", "已停用" },
	{ "state", "failing", "推送失败" },
	{ "state", "created", "待支付" },
	{ "state", "paid", "已支付" },
	{ "state", "credited", "已到账" },
	{ "state", "refunding", "退款中" },
	{ "state", "refunded", "已退款" },
	{ "state", "queued", "待发送" },
	{ "state", "sending", "发送中" },
	{ "state", "sent", "已发送" },
	{ "state", "failed", "失败" },
	{ "state", "skipped", "已跳过" },
	{ "state", "opted_out", "已退订" },
	{ "channel_state", "open", "正常" },
	{ "channel_state", "paused", "已暂停" },
	{ "channel_state", "off", "未配置" },
	{ "class", "marketing", "营销" },
	{ "class", "service", "服务" },
	{ "class", "required", "必要通知" },
	{ "fleet.state", "unknown", "未上报" },
	{ "fleet.state", "idle", "无升级任务" },
	{ "fleet.state", "manual", "须手动升级" },
	{ "fleet.state", "pending", "待送达" },
	{ "fleet.state", "scheduled", "等待日切" },
	{ "fleet.state", "requested", "等待安装" },
	{ "fleet.state", "trial", "试运行" },
	{ "fleet.state", "upgraded", "已升级" },
	{ "fleet.state", "retrying", "重试中" },
	{ "fleet.state", "failed", "失败" },
	{ "failure", "not_in_repository", "软件源中没有该版本" },
	{ "failure", "repository_unreachable", "无法连接软件源" },
	{ "failure", "disk_full", "磁盘已满" },
	{ "failure", "install_failed", "安装失败" },
	{ "failure", "crashed", "新版本崩溃" },
	{ "failure", "not_ready", "新版本未能就绪" },
	{ "failure", "not_reconnected", "新版本未能重新连接" },
	{ "failure", "bad_signature", "软件源的签名不符" },
	{ "subject.kind", "upgrade", "升级" },
	{ "subject.kind", "ring", "升级批次" },
	{ "action", "upgrade", "升级" },
	{ "action", "move_hosts", "移入批次" },
	{ "renewal.method", "stored_value", "会员卡余额" },
	{ "renewal.method", "wechat", "微信支付" },
	{ "renewal.method", "alipay", "支付宝" },
	{ "renewal.method", "external", "外部扣款" },
	{ "renewal.state", "pending", "待签约" },
	{ "renewal.state", "active", "生效中" },
	{ "renewal.state", "ended", "已终止" },
	{ "renewal.outcome", "pending", "处理中" },
	{ "renewal.outcome", "paid", "已扣款" },
	{ "renewal.outcome", "failed", "扣款失败" },
	{ "renewal.outcome", "refunded", "已退回" },
	{ "renewal.outcome", "handed_over", "已交外部系统" },
	{ "renewal.reason", "cancelled", "已取消" },
	{ "renewal.reason", "terminated", "已在支付平台解约" },
	{ "renewal.reason", "payment_failed", "三次扣款均失败" },
	{ "renewal.reason", "not_signed", "未完成签约" },
	{ "renewal.reason", "replaced", "已重新开通" },
	{ "renewal.reason", "merged", "账户已合并" },
	{ "renewal.reason", "other_plan", "已改买其他方案" },
	{ "renewal.reason", "refunded", "付费会员已退款" },
	{ "renewal.reason", "plan_removed", "方案已停售" },
	{ "renewal.reason", "expired", "到期已超过 60 天" },
	{ "renewal.reason", "price_raised", "已涨价，等待会员同意" },
	{ "renewal.reason", "insufficient_balance", "余额不足" },
	{ "renewal.reason", "insufficient_here", "等待持有余额的门店联网" },
	{ "renewal.reason", "store_limit_reached", "线上商城已达限额" },
	{ "renewal.reason", "card_blocked", "卡已挂失" },
	{ "renewal.reason", "subscription_ended", "扣款时已取消续费" },
	{ "renewal.kind", "payment_without_sale", "已扣款，但未入账也未退款" },
	{ "renewal.kind", "sale_without_payment", "已入账，但没有扣款" },
	{ "renewal.kind", "amount_differs", "扣款与入账金额不符" },
	{ "renewal.kind", "paid_twice", "同一期扣款两次" },
	{ "renewal.kind", "charge_before_notice", "扣款早于提醒" },
	{ "renewal.kind", "charge_without_notice", "扣款前未按期提醒" },
	{ "renewal.kind", "attempt_without_payment", "扣款记录没有对应的支付" },
	{ "renewal.kind", "payment_without_attempt", "支付没有对应的扣款记录" },
	{ "renewal.kind", "due_without_cycle", "即将到期，但未开始续费" },
	{ "ticket.kind", "feedback", "意见建议" },
	{ "ticket.kind", "complaint", "投诉" },
	{ "ticket.kind", "cancellation", "退卡退款" },
	{ "ticket.kind", "survey", "消费评价" },
	{ "ticket.kind", "not_my_account", "非本人账户" },
	{ "ticket.kind", "erasure", "删除个人信息" },
	{ "ticket.state", "open", "待回复" },
	{ "ticket.state", "answered", "已回复" },
	{ "ticket.state", "closed", "已关闭" },
	{ "activity", "new", "尚未开始" },
	{ "activity", "clearing", "清除旧数据" },
	{ "activity", "loading", "读取账目" },
	{ "activity", "counting", "统计会员" },
	{ "activity", "fitting", "拟合模型" },
	{ "activity", "staging", "划分阶段" },
	{ "activity", "following", "跟进账目" },
	{ "campaign.expiring", "bonus", "赠送金" },
	{ "campaign.expiring", "points", "积分" },
	{ "campaign.expiring", "coupon", "优惠券" },
	{ "campaign.expiring", "package", "次卡" },
	{ "crm.reason", "hours", "等待发送时段" },
	{ "crm.reason", "capped", "已达到该号码的频次上限" },
	{ "crm.reason", "no_response", "服务商未响应" },
	{ "crm.reason", "interrupted", "发送时服务中断" },
	{ "crm.reason", "bad_response", "无法识别服务商的响应" },
	{ "crm.reason", "no_consent", "未同意接收" },
	{ "crm.reason", "opted_out", "已退订" },
	{ "crm.reason", "no_contact", "没有可用的联系方式" },
	{ "crm.reason", "foreign_number", "不是中国大陆手机号" },
	{ "crm.reason", "duplicate", "同一号码的另一账户已收到" },
	{ "crm.reason", "expired", "已过发送期限" },
	{ "crm.reason", "restored", "数据库曾恢复，可能已发送过" },
	{ "crm.reason", "no_template", "模板不存在" },
	{ "crm.reason", "wrong_class", "模板类别不符" },
	{ "crm.reason", "missing_parameter", "缺少参数" },
	{ "crm.reason", "long_parameter", "参数过长" },
	{ "crm.reason", "link_parameter", "参数是链接" },
	{ "crm.reason", "bad_parameter", "参数无效" },
	{ "appointment_state", "booked", "已预约" },
	{ "appointment_state", "arrived", "已到店" },
	{ "appointment_state", "cancelled", "已取消" },
	{ "appointment_state", "no_show", "爽约" },
	{ "crm.reason", "appointment_changed", "预约已变更" },
	{ "crm.reason", "left_segment", "会员已不在目标人群中" },
	{ "crm.reason", "used_up", "即将到期的权益已用完" },
	{ "crm.reason", "campaign_changed", "活动已修改" },
	{ "crm.reason", "campaign_paused", "活动已暂停" },
	{ "crm.reason", "blocked", "会员的卡均已挂失" },
	{ "crm.reason", "rewarded_before", "此前已获得奖励" },
	{ "crm.reason", "limit_reached", "已达到人数上限" },
	{ "crm.reason", "per_member_reached", "已达到每人可领的张数" },
	{ "crm.reason", "rule_ended", "优惠券的活动已结束" },
	{ "crm.reason", "template_changed", "模板缺失或与获批的不同" },
	{ "crm.reason", "clock", "各机器的时钟不一致" },
	{ "crm.reason", "books_unverified", "总部正在核实账目" },
	{ "crm.reason", "statistics_behind", "会员统计正在更新" },
	{ "crm.reason", "quota_exceeded", "今天读取联系方式的限额已用完" },
	{ "crm.reason", "unreachable", "无法连接服务商" },
	{ "crm.reason", "key_file_missing", "缺少密钥文件" },
	{ "crm.reason", "key_file_not_private", "密钥文件可被他人读取" },
	{ "crm.reason", "key_file_malformed", "密钥文件格式有误" },
	{ "role", "finance", "财务" },
	{ "role", "operations", "运营" },
	{ "role", "rule_author", "规则编辑" },
	{ "role", "support", "客服" },
	{ "role", "regional_manager", "区域经理" },
	{ "role", "auditor", "审计" },
	/* the evidence of exceptions */
	{ "fact", "incarnation", "主机序号" },
	{ "fact", "seq", "流水序号" },
	{ "fact", "reason", "原因" },
	{ "fact", "detail", "详情" },
	{ "fact", "txn", "交易号" },
	{ "fact", "other", "另一笔交易" },
	{ "fact", "order_no", "订单号" },
	{ "fact", "day", "营业日" },
	{ "fact", "points", "积分" },
	{ "fact", "amount", "金额" },
	{ "fact", "paid", "实付" },
	{ "fact", "tender", "支付方式" },
	{ "fact", "payment_ref", "支付流水号" },
	{ "fact", "principal", "本金" },
	{ "fact", "bonus", "赠送金" },
	{ "stock.action", "delivery", "入库" },
	{ "stock.action", "count", "盘点" },
	{ "stock.action", "write_off", "报损" },
	{ "stock.action", "off_sale", "下架" },
	{ "stock.action", "on_sale", "上架" },
	{ "stock.action", "sale", "销售" },
	{ "stock.action", "redemption", "积分兑换" },
	{ "stock.action", "return", "退货" },
	{ "fact", "value", "储值金额" },
	{ "fact", "refunded", "已退款" },
	{ "fact", "came_back", "已追回" },
	{ "fact", "granted", "已调取" },
	{ "fact", "away_limit", "限额" },
	{ "fact", "issuers", "主要发行店" },
	{ "fact", "quota", "限额项目" },
	{ "fact", "limit", "限额" },
	{ "fact", "used", "用量" },
	{ "fact", "highest_used", "此后的最高用量" },
	{ "fact", "highest_day", "最高用量的日期" },
	{ "fact", "store", "门店" },
	{ "fact", "user", "用户" },
	{ "fact", "lane", "收银台" },
	{ "fact", "rules_version", "规则版本" },
	{ "fact", "proposal", "申请编号" },
	{ "fact", "subject", "事项" },
	{ "fact", "action", "操作" },
	{ "fact", "by", "申请人" },
	{ "fact", "decided_by", "审批人" },
	{ "fact", "unknown_users", "多出的用户" },
	{ "fact", "changed_users", "被改动的用户" },
	{ "fact", "missing_users", "缺少的用户" },
	{ "fact", "period", "月份" },
	{ "fact", "at", "时间" },
	{ "fact", "opened_in", "再次开卡的门店" },
	{ "fact", "home_store", "归属门店" },
	{ "fact", "linked_in", "绑卡、补卡或并户的门店" },
	{ "fact", "card_no_masked", "卡号" },
	{ "fact", "cards", "卡的张数" },
	{ "fact", "with_member", "登记了会员" },
	{ "fact", "with_pin", "设置了密码" },
	{ "fact", "blocked_at", "挂失时间" },
	{ "fact", "rows_written", "总部已写入的记录数" },
	{ "fact", "rows_found", "数据库中的记录数" },
	{ "fact", "last_call_at", "最后一条记录的时间" },
	{ "fact", "silent_since", "离线时间" },
	{ "fact", "unit", "单位" },
};

/* The columns that name a store or a legal entity, and those that name a user. */
static const char *const parties[] = { "store",  "home_store", "other_store",    "about.store",
				       "issuer", "entity",     "issuing_entity", "other_entity",
				       "origin", "party",      "debtor",         "creditor",
				       NULL };
static const char *const users[] = {
	"user",       "by",        "operator", "decided_by", "approved_by",         "added_by",
	"created_by", "paused_by", "saved_by", "written_by", "follow_up.closed_by", NULL
};

static const char *const stages[] = { "stage", "segment.stage", NULL };
static const char *const triggers[] = { "trigger", "campaign.trigger", NULL };
static const char *const message_channels[] = { "crm.channel", "channels", "campaign.channels",
						NULL };

/* Words that several columns share, such as what HQ calls itself, and what has got no name. */
static const struct {
	const char *const *fields;
	const char *name, *zh;
} own_names[] = {
	{ parties, "HQ", "总部" },
	{ parties, "default", "默认主体" },
	{ users, "(hq)", "总部" },
	{ users, "(admin)", "管理员" },
	{ stages, "none", "未消费" },
	{ stages, "new", "新客" },
	{ stages, "returning", "回头客" },
	{ stages, "loyal", "忠诚" },
	{ stages, "at_risk", "流失预警" },
	{ stages, "lost", "流失" },
	{ triggers, "once", "仅一次" },
	{ triggers, "daily", "每天" },
	{ triggers, "birthday", "会员生日" },
	{ triggers, "anniversary", "入会周年" },
	{ triggers, "expiry", "权益即将到期" },
	{ triggers, "sale", "消费后" },
	{ triggers, "top_up", "充值后" },
	{ message_channels, "sms", "短信" },
	{ message_channels, "mail", "邮件" },
	{ message_channels, "wechat", "微信" },
};

const char *output_word(const char *word)
{
	return finding_word(word, text_lang() == LANG_ZH);
}

static const char *word_of(const char *code)
{
	const char *kind = entry_kind_name_zh(code);

	if (kind != NULL)
		return kind;
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (strcmp(words[i].code, code) == 0)
			return words[i].zh;
	return output_word(code);
}

static bool is_among(const char *field, const char *const *fields)
{
	while (*fields != NULL && strcmp(*fields, field) != 0)
		fields++;
	return *fields != NULL;
}

/* A region that was given no name is called "region 7". Returns its number, or else NULL. */
static const char *unnamed_region(const char *field, const char *value)
{
	static const char *const names[] = { "name", "region_name", NULL };
	size_t n = strlen("region ");

	if (!is_among(field, names) || strncmp(value, "region ", n) != 0)
		return NULL;
	return value[n] != '\0' && value[n + strspn(value + n, "0123456789")] == '\0' ? value + n :
											NULL;
}

const char *output_value(const char *field, const char *value, char ret[OUTPUT_VALUE_BYTES])
{
	const char *region = unnamed_region(field, value);
	size_t len = 0;

	if (region != NULL && text_lang() == LANG_ZH) {
		snprintf(ret, OUTPUT_VALUE_BYTES, "区域 %.20s", region);
		return ret;
	}
	if (strcmp(field, "unit") == 0 && strcmp(value, "fen") == 0)
		return T("yuan", "元"); /* as the row's amounts are printed */
	if (is_among(field, coded) && strcmp(value, "silent") == 0)
		return T("offline", "离线");
	for (size_t i = 0; i < sizeof(own_words) / sizeof(own_words[0]); i++)
		if (strcmp(own_words[i].field, field) == 0 && strcmp(own_words[i].code, value) == 0)
			return T(value, own_words[i].zh);
	for (size_t i = 0; i < sizeof(own_names) / sizeof(own_names[0]); i++)
		if (strcmp(own_names[i].name, value) == 0 && is_among(field, own_names[i].fields))
			return T(value, own_names[i].zh);
	if (text_lang() != LANG_ZH || !is_among(field, coded) ||
	    strlen(value) >= OUTPUT_VALUE_BYTES / 4)
		return value;
	ret[0] = '\0';
	while (*value != '\0' &&
	       len < OUTPUT_VALUE_BYTES) { /* blanks or commas separate several codes */
		char code[OUTPUT_VALUE_BYTES / 4];
		size_t n = strcspn(value, " ,");

		snprintf(code, sizeof(code), "%.*s", (int)n, value);
		len += (size_t)snprintf(ret + len, OUTPUT_VALUE_BYTES - len, "%s%s",
					len > 0 ? "，" : "", word_of(code));
		value += n + strspn(value + n, " ,");
	}
	return ret;
}
