/* `tribctl report`: sales, stored value, members, promotions, loss prevention, staff and price
 * changes over a range of business days, and the legal entities' results by month. */
#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

struct report {
	const char *path; /* after /v1/reports/ */
	const char *prefix; /* of its figures' fields in columns.c */
	const char *compared; /* the figure whose previous value a row shows; or NULL */
	const char *totals; /* the columns that a spreadsheet adds up */
	const char *
		list; /* the answer's list of single cases, which is shown unless --by is given; or NULL */
	bool is_monthly; /* it takes months, and has no limit */
	const char *parts[3]; /* if a group has objects of figures: those that get a row each */
};

/* The fields that name a group. All others are figures. */
static bool is_label(const char *field)
{
	static const char *const labels[] = {
		"from",         "to",       "region",        "region_name", "store",      "name",
		"tender",       "cashier",  "sku",           "category",    "rule",       "range",
		"period",       "entity",   "state",         "staff",       "staff_name", "hour",
		"cashier_name", "sku_name", "category_name", "rule_name"
	};

	for (size_t i = 0; i < sizeof(labels) / sizeof(labels[0]); i++) {
		if (strcmp(labels[i], field) == 0)
			return true;
	}
	return false;
}

/* Add the value that a row is compared with, and the change since then in per cent. */
static void add_comparison(const struct report *r, const json_t *group, json_t *figures)
{
	json_t *previous = json_object_get(json_object_get(group, "previous"), r->compared);
	double before = json_number_value(previous);
	char percent[64];

	if (previous == NULL)
		return;
	(void)json_object_set(figures, "previous", previous);
	if (before <= 0)
		return;
	snprintf(percent, sizeof(percent), "%.1f",
		 100 * (json_number_value(json_object_get(group, r->compared)) - before) / before);
	(void)json_object_set_new(figures, "change_percent", json_string(percent));
}

/* Append a row with the labels of the group and these figures. For a table, the figures get the
 * report's prefix, because their names mean other things in other commands. */
static void add_row(const struct ctl *ctl, const struct report *r, json_t *group, const char *part,
		    json_t *rows)
{
	json_t *figures = part != NULL ? json_object_get(group, part) : group;
	json_t *row = json_object(), *own = row, *value;
	const char *field;

	json_object_foreach(group, field, value)
	{
		if (is_label(field))
			(void)json_object_set(row, field, value);
	}
	answer_localize(row);
	answer_retitle(ctl, row, "from", "first_day");
	answer_retitle(ctl, row, "to", "final_day");
	answer_retitle(ctl, row, "entity", "issuing_entity");
	answer_retitle(ctl, row, "state", "period_state");
	if (r->parts[1] != NULL)
		(void)json_object_set_new(row, "part", json_string(part));
	if (ctl->format != FORMAT_CSV) {
		own = json_object();
		(void)json_object_set_new(row, r->prefix, own);
	}
	json_object_foreach(figures, field, value)
	{
		if (!is_label(field) && !json_is_array(value) && strcmp(field, "previous") != 0)
			(void)json_object_set(own, field, value);
	}
	if (r->compared != NULL)
		add_comparison(r, group, own);
	(void)json_array_append_new(rows, row);
}

static void add_rows(const struct ctl *ctl, const struct report *r, json_t *group, json_t *rows)
{
	add_row(ctl, r, group, r->parts[0], rows);
	if (r->parts[1] != NULL)
		add_row(ctl, r, group, r->parts[1], rows);
	if (r->parts[1] != NULL && json_object_get(group, "package_principal") != NULL) {
		add_row(ctl, r, group, "package_principal", rows);
		add_row(ctl, r, group, "package_bonus", rows);
	}
}

/* The totals of the range and of the one before, as a new array. */
static json_t *summary_of(const struct ctl *ctl, const struct report *r, const json_t *answer)
{
	static const char *const ranges[][4] = { { "this", "total", "from", "to" },
						 { "previous", "previous", "previous_from",
						   "previous_to" } };
	json_t *rows = json_array();

	for (size_t i = 0; i < 2; i++) {
		json_t *group = json_copy(json_object_get(answer, ranges[i][1]));

		(void)json_object_update_new(group,
					     json_pack("{s:s, s:s, s:s}", "range", ranges[i][0],
						       "from", json_text(answer, ranges[i][2]),
						       "to", json_text(answer, ranges[i][3])));
		add_rows(ctl, r, group, rows);
		json_decref(group);
	}
	return rows;
}

/* What a table or a file shows of the answer, as a new reference. A CSV file has only one list. */
static json_t *arrange(const struct ctl *ctl, const struct report *r, json_t *answer,
		       bool is_grouped)
{
	json_t *total = json_object_get(answer, "total"),
	       *cases = r->list != NULL ? json_object_get(answer, r->list) : NULL;
	json_t *rows = json_array(), *campaigns = json_object_get(answer, "campaigns"), *row;
	json_t *discounts = json_object_get(answer, "order_discounts");
	size_t i;

	json_array_foreach(discounts, i, row) answer_localize(row);
	json_array_foreach(cases, i, row) answer_localize(row);
	json_array_foreach(json_object_get(total, "by_tier"), i, row) answer_localize(row);
	answer_retitle_all(ctl, cases, "kind", "hit");
	answer_retitle_all(ctl, cases, "sales", "cashier_sales");
	answer_retitle_all(ctl, cases, "difference", "price_difference");
	if (cases != NULL && !is_grouped) {
		json_decref(rows);
		rows = NULL;
	}
	for (i = 0; rows != NULL && i < json_array_size(json_object_get(answer, "groups")); i++)
		add_rows(ctl, r, json_array_get(json_object_get(answer, "groups"), i), rows);
	if (ctl->format == FORMAT_CSV)
		return rows != NULL ? rows : json_incref(cases);
	return json_pack("{s:O*, s:o, s:o*, s:O*, s:O*, s:O*, s:O*, s:O*}", "as_of",
			 json_object_get(answer, "as_of"), "summary", summary_of(ctl, r, answer),
			 "groups", rows, "campaigns",
			 json_array_size(campaigns) > 0 ? campaigns : NULL, "by_tier",
			 json_object_get(total, "by_tier"), "by_spend",
			 json_object_get(total, "by_spend"), cases != NULL ? r->list : "", cases,
			 "order_discounts", json_array_size(discounts) > 0 ? discounts : NULL);
}

static void warn_of_gaps(const json_t *answer)
{
	long long n_groups = answer_number(answer, "group_count");

	answer_warn_of_gaps(answer);
	if (answer_number(answer, "quarantined_count") > 0)
		say(T("entries in quarantine, which no report counts: %lld; see tribctl exception list",
		      "有 %lld 条流水被隔离，未计入报表，请查看 tribctl exception list"),
		    answer_number(answer, "quarantined_count"));
	if (n_groups > (long long)json_array_size(json_object_get(answer, "groups")))
		say(T("only the first of %lld rows are listed; choose fewer days or one store",
		      "共 %lld 行，只列出了前一部分，请缩短日期范围或只查一家门店"),
		    n_groups);
}

/* Each option of the command becomes the query's argument of that name. */
static int show(struct ctl *ctl, const struct args *args, const struct report *r)
{
	char path[PATH_BYTES], encoded[PATH_BYTES / 2];
	json_t *answer = NULL;
	int code;

	snprintf(path, sizeof(path), "/v1/reports/%s%s", r->path,
		 r->is_monthly ? "" : "?limit=100000");
	if (!r->is_monthly && (!options_check_day(args, "--from", args_value(args, "from")) ||
			       !options_check_day(args, "--to", args_value(args, "to"))))
		return EXIT_USAGE;
	for (const struct option_spec *o = args->command->options; o->name != NULL; o++) {
		size_t len = strlen(path);

		if (args_has(args, o->name))
			snprintf(path + len, sizeof(path) - len, "%c%s=%s",
				 strchr(path, '?') != NULL ? '&' : '?', o->name,
				 client_segment(args_value(args, o->name), encoded));
	}
	code = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (code != EXIT_OK)
		return code;
	warn_of_gaps(answer);
	ctl->totals = r->totals;
	if (ctl->format == FORMAT_JSON)
		return answer_finish(ctl, code, answer);
	code = answer_finish(ctl, code,
			     arrange(ctl, r, answer, r->is_monthly || args_has(args, "by")));
	json_decref(answer);
	return code;
}

static int report_sales(struct ctl *ctl, const struct args *args)
{
	static const struct report r = {
		.path = "sales",
		.prefix = "sales",
		.compared = "sales",
		.totals =
			"groups:sales.gross groups:sales.discounts groups:sales.refunds groups:sales.net "
			"groups:sales.sales groups:sales.received groups:sales.margin groups:sales.walk_in_net"
	};

	return show(ctl, args, &r);
}

static int report_stored_value(struct ctl *ctl, const struct args *args)
{
	static const struct report r = { .path = "stored-value",
					 .prefix = "value",
					 .parts = { "principal", "bonus" } };

	return show(ctl, args, &r);
}

static int report_points(struct ctl *ctl, const struct args *args)
{
	static const struct report r = { .path = "stored-value",
					 .prefix = "points",
					 .parts = { "points" } };

	return show(ctl, args, &r);
}

static int report_top_ups(struct ctl *ctl, const struct args *args)
{
	static const struct report r = {
		.path = "top-ups",
		.prefix = "top_up",
		.compared = "amount",
		.totals = "groups:top_up.orders groups:top_up.amount groups:top_up.bonus "
			  "groups:top_up.refunds groups:top_up.net groups:top_up.online"
	};

	return show(ctl, args, &r);
}

static int report_members(struct ctl *ctl, const struct args *args)
{
	static const struct report r = { .path = "members",
					 .prefix = "members",
					 .compared = "active" };

	return show(ctl, args, &r);
}

static int report_promotions(struct ctl *ctl, const struct args *args)
{
	static const struct report r = { .path = "promotions",
					 .prefix = "promotion",
					 .compared = "cost",
					 .totals = "groups:promotion.cost groups:promotion.cost_hq "
						   "groups:promotion.cost_store "
						   "groups:promotion.cost_where_spent" };

	return show(ctl, args, &r);
}

static int report_result(struct ctl *ctl, const struct args *args)
{
	static const struct report r = {
		.path = "result",
		.prefix = "result",
		.is_monthly = true,
		.totals =
			"groups:result.revenue groups:result.promotion_cost groups:result.breakage "
			"groups:result.losses groups:result.channel_fees groups:result.net "
			"groups:result.taxable groups:result.output_vat groups:result.other_fees "
			"groups:result.deferred_revenue groups:result.cost_of_goods "
			"groups:result.expenses groups:result.profit"
	};

	return show(ctl, args, &r);
}

static int report_loss_prevention(struct ctl *ctl, const struct args *args)
{
	static const struct report r = { .path = "loss-prevention",
					 .prefix = "loss",
					 .list = "hits" };

	return show(ctl, args, &r);
}

static int report_staff(struct ctl *ctl, const struct args *args)
{
	static const struct report r = {
		.path = "staff",
		.prefix = "credit",
		.totals = "groups:credit.sales groups:credit.uses groups:credit.uses_paid "
			  "groups:credit.memberships groups:credit.top_ups groups:credit.packages "
			  "groups:credit.from_balance"
	};

	return show(ctl, args, &r);
}

static int report_price_changes(struct ctl *ctl, const struct args *args)
{
	static const struct report r = {
		.path = "price-changes",
		.prefix = "changed",
		.list = "price_changes",
		.totals =
			"price_changes:catalog_amount price_changes:amount price_changes:price_difference"
	};

	return show(ctl, args, &r);
}

#define OPTIONS(by_en, by_zh)                                                                    \
	{ { "from", "DAY", false, "the first business day; by default, 30 days are shown",       \
	    "起始营业日，默认统计 30 天" },                                                      \
	  { "to", "DAY", false, "the last business day; by default today",                       \
	    "结束营业日，默认今天" },                                                            \
	  { "by", "WHAT", false, by_en, by_zh },                                                 \
	  { "compare", "WHAT", false, "year: compare with a year ago", "year：与去年同期对比" }, \
	  { "store", "CODE", false, "only this store", "只统计这家门店" },                       \
	  { "region", "N", false, "only this region", "只统计这个区域" } }
#define BY_EN "group by day, week, month, region or store"
#define BY_ZH "分组方式：day、week、month、region 或 store"

const struct command report_commands[] = {
	{ .verb = { "sales", report_sales },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Sum sales, discounts and refunds, and compare them with the days before",
	  .zh = "销售报表：消费、优惠和退款，并与上期对比",
	  .more_en = "--by also takes hour, tender, cashier, category and sku.",
	  .more_zh = "--by 还可以是 hour（时段）、tender（支付方式）、cashier（收银员）、\n"
		     "category（分类）或 sku（商品）。" },
	{ .verb = { "stored-value", report_stored_value },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Show how principal and bonus have changed, by issuing store",
	  .zh = "储值报表：本金和赠送金的变动，按发行门店统计" },
	{ .verb = { "points", report_points },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Show how many points were earned, were spent and have expired",
	  .zh = "积分报表：积分的发放、使用和过期" },
	{ .verb = { "top-ups", report_top_ups },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Sum top-ups, their bonus and their refunds",
	  .zh = "充值报表：充值、赠送金和充值退款",
	  .more_en = "--by also takes tender.",
	  .more_zh = "--by 还可以是 tender（支付方式）。" },
	{ .verb = { "members", report_members },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Count new, active and repeat members",
	  .zh = "会员报表：新增、活跃和复购会员" },
	{ .verb = { "promotions", report_promotions },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Show the orders and the cost of each discount and bonus",
	  .zh = "促销报表：各项优惠和赠送的订单与成本" },
	{ .verb = { "staff", report_staff },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "Sum what each employee is credited with, less refunds",
	  .zh = "员工业绩：每名员工的消费、扣次、充值等业绩，已扣除退款",
	  .more_en = "With --by, each row has the sums of all employees.",
	  .more_zh = "指定 --by 后，每行是所有员工的合计。" },
	{ .verb = { "price-changes", report_price_changes },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "List what was sold at a changed price, and who approved that",
	  .zh = "改价记录：改价售出的商品和次卡，以及授权人" },
	{ .verb = { "result", report_result },
	  .options = { { "from", "DAY", false, "the first month; by default, 12 months are shown",
			 "起始月份，默认统计 12 个月" },
		       { "to", "DAY", false, "the last month; by default this month",
			 "结束月份，默认本月" },
		       { "entity", "ENTITY", false, "only this legal entity",
			 "只统计这个法人主体" } },
	  .en = "Show each legal entity's revenue, costs, profit and output VAT by month",
	  .zh = "损益报表：各法人主体每月的收入、成本、费用、利润和销项税额",
	  .more_en = "Name a month as 2026-12, or by any of its days.",
	  .more_zh = "月份写成 2026-12，或写该月的任意一天。" },
	{ .verb = { "loss-prevention", report_loss_prevention },
	  .options = OPTIONS(BY_EN, BY_ZH),
	  .en = "List unusual refunds, cancellations and sales",
	  .zh = "防损报表：异常的退款、撤销和消费",
	  .more_en = "Its limits are the quotas whose names begin with loss_.",
	  .more_zh = "判定标准是名称以 loss_ 开头的几项限额。" },
	{ 0 },
};
