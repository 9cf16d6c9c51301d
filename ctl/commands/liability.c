/* `tribctl liability`: shows what the chain owes its customers. */
#include <string.h>
#include <unistd.h>

#include "ctl/client.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

/* A split divides the liability, so it has a total. The movement begins with one balance and ends with
 * another, and each row of what expires includes the rows before it. */
static const struct {
	const char *by, *list;
	bool is_split;
} lists[] = {
	{ "change", "movement", false },   { "type", "by_card_type", true },
	{ "region", "by_region", true },   { "entity", "by_entity", true },
	{ "age", "by_age", true },         { "expiry", "expiring", false },
	{ "package", "by_package", true },
};
#define N_LISTS (sizeof(lists) / sizeof(lists[0]))

/* Waits while HQ computes the report in the background. */
static int ask_of_month(const struct ctl *ctl, const char *path, const char *month, json_t **ret)
{
	char whole[PATH_BYTES], segment[PATH_BYTES / 2];
	struct service s;
	int r = service_find(ctl, TARGET_HQ, &s);

	snprintf(whole, sizeof(whole), "%s%s%s", path, month != NULL ? "?period=" : "",
		 client_segment(month != NULL ? month : "", segment));
	for (unsigned n = 0; r == EXIT_OK; n++) {
		r = client_call_expecting(&s, "GET", whole, NULL, "report_computing", ret);
		if (r != EXIT_OK || *ret != NULL)
			break;
		if (n == 0)
			say(T("HQ is computing this report; with many cards that takes some minutes",
			      "总部正在计算这份报表，卡量很大时可能需要几分钟"));
		sleep(1);
	}
	return r;
}

/* Each row has its name in both languages. Show the name in the user's language instead of the
 * code. */
static void name_rows(const struct ctl *ctl, json_t *rows)
{
	json_t *row;
	size_t i;

	json_array_foreach(rows, i, row)
	{
		json_t *name = json_object_get(json_object_get(row, "name"), T("en", "zh"));

		answer_retitle(ctl, row, "cards", "n_cards");
		if (name == NULL)
			continue;
		(void)json_object_set(row, json_object_del(row, "kind") == 0 ? "what" : "name",
				      name);
		if (json_object_get(row, "what") != NULL)
			(void)json_object_del(row, "name");
		(void)json_object_del(row, "type");
	}
}

static int liability_show(struct ctl *ctl, const struct args *args)
{
	const char *by = args_value(args, "by");
	json_t *answer = NULL, *shown;
	size_t which = 0;
	int r;

	while (by != NULL && which < N_LISTS && strcmp(lists[which].by, by) != 0)
		which++;
	if (which == N_LISTS)
		return say_usage(
			args->name,
			T("--by takes type, region, entity, age, expiry, package or change",
			  "--by 只能是 type、region、entity、age、expiry、package 或 change"));
	r = ask_of_month(ctl, "/v1/liability", args_value(args, "since"), &answer);
	if (r != EXIT_OK)
		return r;
	answer_warn_of_gaps(answer);
	shown = json_copy(answer);
	for (size_t i = 0; i < N_LISTS && ctl->format != FORMAT_JSON; i++) {
		json_t *rows = json_object_get(answer, lists[i].list);

		name_rows(ctl, rows);
		(void)json_object_del(shown, lists[i].list);
		if (ctl->format != FORMAT_CSV) /* now they are in our order */
			(void)json_object_set(shown, lists[i].list, rows);
	}
	if (ctl->format != FORMAT_JSON) {
		(void)json_object_del(shown, "coverage");
		(void)json_object_del(shown, "custody");
	}
	answer_retitle(ctl, shown, "cards", "n_cards");
	answer_retitle(ctl, shown, "packages", "package_value");
	if (ctl->format == FORMAT_CSV && by == NULL)
		say(T("a CSV file has one list; --by gives the others",
		      "CSV 只能容纳一张表，其他各表请用 --by 导出"));
	if (by == NULL)
		ctl->totals =
			"by_card_type:principal by_card_type:bonus by_region:principal by_region:bonus "
			"by_entity:principal by_entity:bonus by_age:principal by_age:bonus";
	else if (lists[which].is_split)
		ctl->totals = "principal bonus";
	r = output_print(ctl, by != NULL ? json_object_get(answer, lists[which].list) : shown);
	json_decref(shown);
	json_decref(answer);
	return r;
}

static int liability_months(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = ask_of_month(ctl, "/v1/liability/months", args->positions[0], &answer);

	/* Balances, breakage among them, add up only within one month. */
	ctl->totals = args->positions[0] != NULL ?
			      "opening added used expired principal bonus breakage" :
			      "added used expired";
	if (r == EXIT_OK)
		r = answer_print_entities(ctl, answer);
	json_decref(answer);
	return r;
}

static int liability_memberships(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = ask_of_month(ctl, "/v1/liability/memberships", args->positions[0], &answer);

	ctl->totals = "membership_count unearned";
	if (r == EXIT_OK)
		r = answer_print_entities(ctl, answer);
	json_decref(answer);
	return r;
}

const struct command liability_commands[] = {
	{ .verb = { "show", liability_show },
	  .options = { { "by", "WHAT", false,
			 "only one list: type, region, entity, age, expiry, package or change",
			 "只列一张表：type、region、entity、age、expiry、package 或 change" },
		       { "since", "MONTH", false,
			 "the change since the start of this month, as 2026-12",
			 "从该月月初起算变动，如 2026-12，默认本月" } },
	  .en = "Show the stored-value liability now, and what has changed",
	  .zh = "查看目前的储值余额及其变动",
	  .more_en = "With very many cards HQ computes this in the background, and AS OF\n"
		     "says when the figures held. For the end of a month, use\n"
		     "'liability months', which is always current.",
	  .more_zh = "卡量很大时，总部在后台计算此报表，“截至”是数据对应的时间。\n"
		     "月末数字请用 liability months 查看，它总是即时计算。" },
	{ .verb = { "months", liability_months },
	  .positions = { { "MONTH", false } },
	  .en = "List what each legal entity owed at the end of each month, with its breakage",
	  .zh = "按法人主体列出各月末的储值余额和过期沉淀资金" },
	{ .verb = { "memberships", liability_memberships },
	  .positions = { { "MONTH", false } },
	  .en = "List what each legal entity has not yet earned of memberships at a month's end",
	  .zh = "按法人主体列出某月末付费会员尚未履约的金额" },
	{ 0 },
};
