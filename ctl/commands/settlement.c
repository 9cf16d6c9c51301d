/* `tribctl settlement`: shows who pays whom for a month, and the statement of one party. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/finance/statement_page.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

static int settlement_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print_months(ctl, "/v1/settlements");
}

static int ask_debts(const struct ctl *ctl, const char *month, bool by_store, bool is_pooled,
		     json_t **ret)
{
	char path[PATH_BYTES];

	snprintf(path, sizeof(path), "/v1/settlements/%s/debts?by=%s&method=%s", month,
		 by_store ? "store" : "entity", is_pooled ? "pool" : "netted");
	return client_ask(ctl, TARGET_HQ, "GET", path, NULL, ret);
}

static bool is_closed(const json_t *debts)
{
	return strcmp(json_text(debts, "state"), "closed") == 0;
}

static void say_if_open(const struct ctl *ctl, const json_t *debts)
{
	if (ctl->format == FORMAT_TABLE && !is_closed(debts))
		say(T("the month is not closed, so these figures may still change",
		      "该月尚未月结，以上数字仍可能变动"));
}

static int settlement_show(struct ctl *ctl, const struct args *args)
{
	json_t *debts = NULL;
	int r = options_check_month(args);

	ctl->totals = "owes is_owed amount bonus";
	if (r == EXIT_OK)
		r = ask_debts(ctl, args->positions[0], args_has(args, "by-store"),
			      args_has(args, "pool"), &debts);
	if (r == EXIT_OK)
		r = output_print(ctl, debts);
	if (r == EXIT_OK && json_array_size(output_items(debts)) > 0)
		say_if_open(ctl, debts);
	else if (r == EXIT_OK && !args_has(args, "by-store"))
		say(T("no legal entity owes another one; --by-store shows the debts between stores",
		      "各法人主体之间没有往来；门店之间的往来可用 --by-store 查看"));
	json_decref(debts);
	return r;
}

/* ---- statements ---- */

struct sorted {
	json_t *line;
	bool is_carried;
	const char *day;
	size_t position;
};

/* Lines carried over from closed months come first. The others follow by day, in journal order. */
static int by_day(const void *left, const void *right)
{
	const struct sorted *a = left, *b = right;
	int order = a->is_carried != b->is_carried ? b->is_carried - a->is_carried :
						     strcmp(a->day, b->day);

	return order != 0 ? order : (a->position > b->position) - (a->position < b->position);
}

/* A new array; NULL: memory ran out. */
static json_t *sort_lines(const json_t *lines)
{
	size_t n = json_array_size(lines);
	struct sorted *all = calloc(n + 1, sizeof(*all));
	json_t *ret;

	if (all == NULL)
		return NULL;
	for (size_t i = 0; i < n; i++) {
		json_t *line = json_array_get(lines, i);

		all[i] = (struct sorted){ line, json_is_true(json_object_get(line, "carried")),
					  json_text(line, "business_day"), i };
	}
	qsort(all, n, sizeof(*all), by_day);
	ret = json_array();
	for (size_t i = 0; i < n; i++)
		(void)json_array_append(ret, all[i].line);
	free(all);
	return ret;
}

/* The lines come from the entries, and the settlement from the sums. In a closed month they must agree. */
static bool adds_up(const struct statement *s, const json_t *pool)
{
	long long difference = 0;
	json_t *x;
	size_t i;

	json_array_foreach(s->lines, i, x) difference += answer_number(x, "amount");
	json_array_foreach(output_items(pool), i, x)
	{
		if (strcmp(json_text(x, "party"), s->party) == 0)
			difference -= answer_number(x, "amount");
	}
	return difference == 0;
}

static int print_statement(const struct ctl *ctl, const struct statement *s, const json_t *pool,
			   bool as_page)
{
	int r = EXIT_OK;

	if (s->lines == NULL)
		return say_failed(T("out of memory", "内存不足"));
	if (s->is_closed && !adds_up(s, pool)) {
		say(T("the lines do not add up to the month's settlement; run tribctl books check --full",
		      "明细合计与该月结算金额不符，请运行 tribctl books check --full"));
		return EXIT_DIFFERENCE;
	}
	if (as_page)
		statement_page_write(s, stdout);
	else
		r = output_print(ctl, s->lines);
	if (as_page && (fflush(stdout) != 0 || ferror(stdout)))
		return say_failed(T("cannot write the result: %s", "无法输出结果：%s"),
				  strerror(errno));
	if (r == EXIT_OK)
		say_if_open(ctl, pool);
	return r;
}

static int settlement_statement(struct ctl *ctl, const struct args *args)
{
	const char *store = args_value(args, "store");
	struct statement s = { .month = args->positions[0],
			       .party = store != NULL ? store : args->positions[1],
			       .other = store != NULL ? "other_store" : "other_entity" };
	char path[PATH_BYTES], party[PATH_BYTES / 2];
	json_t *pool = NULL, *lines, *sorted;
	int r = options_check_month(args);

	if (r != EXIT_OK)
		return r;
	if ((store == NULL) == (args->positions[1] == NULL))
		return say_usage(args->name, T("give either ENTITY or --store",
					       "请给出 ENTITY 或 --store，二者选一"));
	snprintf(path, sizeof(path), "/v1/settlements/%s/lines?%s=%s", s.month,
		 store != NULL ? "store" : "entity", client_segment(s.party, party));
	ctl->totals = "amount principal bonus";
	lines = json_array();
	r = ask_debts(ctl, s.month, store != NULL, true,
		      &pool); /* first: then no line is older than "closed" */
	if (r == EXIT_OK)
		r = answer_gather(ctl, path, lines);
	s.is_closed = is_closed(pool);
	s.lines = sorted = sort_lines(lines);
	if (r == EXIT_OK)
		r = print_statement(ctl, &s, pool, args_has(args, "html"));
	json_decref(sorted);
	json_decref(lines);
	json_decref(pool);
	return r;
}

const struct command settlement_commands[] = {
	{ .verb = { "list", settlement_list },
	  .en = "List the months of the settlement, and whether they are final",
	  .zh = "列出跨店结算的各月及其是否已月结" },
	{ .verb = { "show", settlement_show },
	  .positions = { { "MONTH", true } },
	  .options = { { "by-store", NULL, false, "between stores; default: between legal entities",
			 "按门店结算，默认按法人主体" },
		       { "pool", NULL, false, "what each pays into a pool, or gets out of it",
			 "通过资金池结算：各方应缴或应得的金额" } },
	  .en = "Show who pays whom for a month",
	  .zh = "查看某月各方的应收应付" },
	{ .verb = { "statement", settlement_statement },
	  .positions = { { "MONTH", true }, { "ENTITY", false } },
	  .options = { { "store", "CODE", false, "for one store, in place of ENTITY",
			 "只出一家门店的结算单，代替 ENTITY" },
		       { "html", NULL, false, "write a page to print", "输出可打印的网页" } },
	  .en = "List a legal entity's part of the settlement, receipt by receipt",
	  .zh = "逐笔列出某法人主体的结算明细",
	  .more_en = "An amount above 0 is one that it pays. No line names a customer.",
	  .more_zh = "金额为正表示该方应付。明细不含任何顾客信息。" },
	{ 0 },
};
