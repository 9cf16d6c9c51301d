#include "ctl/rules/trial.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/date.h"
#include "common/io/rules/rule_trial.h"
#include "ctl/client.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define PAGE_SEQS 512 /* the most that HQ returns in one call */

struct trial {
	const struct ctl *ctl;
	struct rule_trial costs;
	int64_t done, all; /* entries */
	int reported; /* percent of them that the progress showed last */
};

/* A terminal gets one line that changes, a log one line for each tenth. */
static void report_progress(struct trial *t)
{
	int percent = (int)(t->done * 100 / t->all);
	bool is_terminal = isatty(STDERR_FILENO);

	if (is_terminal ? percent == t->reported : percent / 10 == t->reported / 10)
		return;
	t->reported = percent;
	fprintf(stderr, T("%3d %%: %lld receipts priced", "%3d%%：已试算 %lld 张小票"), percent,
		answer_number(t->costs.sums, "receipts"));
	fputc(is_terminal && percent < 100 ? '\r' : '\n', stderr);
}

/* Price one journal's receipts, page by page. *n_failed counts those that can't be priced. */
static int try_run(struct trial *t, const json_t *run, int64_t *n_failed)
{
	int64_t last = answer_number(run, "to");

	t->costs.by.store = json_string_value(json_object_get(run, "store"));
	t->costs.by.region = (int32_t)answer_number(run, "region");
	for (int64_t from = answer_number(run, "from"); from <= last && t->costs.by.store != NULL;
	     from += PAGE_SEQS) {
		int64_t to = last - from < PAGE_SEQS ? last : from + PAGE_SEQS - 1;
		char path[PATH_BYTES], code[PATH_BYTES / 2];
		json_t *page = NULL, *items;
		int r;

		snprintf(path, sizeof(path), "/v1/receipts/%s?incarnation=%lld&from=%lld&to=%lld",
			 client_segment(t->costs.by.store, code), answer_number(run, "incarnation"),
			 (long long)from, (long long)to);
		r = client_ask(t->ctl, TARGET_HQ, "GET", path, NULL, &page);
		if (r != EXIT_OK)
			return r;
		items = output_items(page);
		for (size_t i = 0; i < json_array_size(items); i++)
			*n_failed += !rule_trial_add(&t->costs,
						     json_string_value(json_array_get(items, i)));
		json_decref(page);
		t->done += to - from + 1;
		report_progress(t);
	}
	return EXIT_OK;
}

/* Only CSV and JSON get a row for each store and rule, which would be too many for a screen. */
static int print(struct trial *t)
{
	json_t *cells = rule_trial_cells(&t->costs), *sums = rule_trial_sums(&t->costs);
	int r;

	if (t->ctl->format == FORMAT_JSON)
		json_object_set(sums, "by_store_and_rule", cells);
	if (t->ctl->format == FORMAT_JSON && t->costs.ignores_budgets)
		json_object_set_new(sums, "ignores_budgets", json_true());
	r = output_print(t->ctl, t->ctl->format == FORMAT_CSV ? cells : sums);
	json_decref(cells);
	return r;
}

static int try_all(struct trial *t)
{
	char path[PATH_BYTES], since[DATE_TEXT_BYTES], until[DATE_TEXT_BYTES];
	json_t *answer = NULL, *runs;
	int64_t n_failed = 0;
	int r;

	date_format(t->costs.since, since);
	date_format(t->costs.until, until);
	snprintf(path, sizeof(path), "/v1/receipts?since=%s&until=%s", since, until);
	r = client_ask(t->ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r != EXIT_OK)
		return r;
	runs = output_items(answer);
	for (size_t i = 0; i < json_array_size(runs); i++)
		t->all += answer_number(json_array_get(runs, i), "to") -
			  answer_number(json_array_get(runs, i), "from") + 1;
	for (size_t i = 0; i < json_array_size(runs) && r == EXIT_OK && t->all > 0; i++)
		r = try_run(t, json_array_get(runs, i), &n_failed);
	json_decref(answer);
	if (r != EXIT_OK)
		return r;
	r = print(t);
	if (t->costs.asks_customer)
		say(T("rules for birthdays and first purchases may cost more: a receipt records "
		      "these only if the rules of its own time used them",
		      "生日和首单规则的实际成本可能更高：只有当时的规则用到这两项，小票才会记录"));
	if (t->costs.ignores_budgets)
		say(T("budgets are ignored: each rule costs here what it would cost without one",
		      "试算不考虑活动预算：各规则的成本均按不设预算计算"));
	if (n_failed > 0)
		say(T("%lld receipts are left out: by these rules they have too many discounts or points",
		      "有 %lld 张小票未计入：按此规则，其优惠或积分超出上限"),
		    (long long)n_failed);
	else if (answer_number(t->costs.sums, "receipts") == 0)
		say(T("the books have no receipts of these days", "账上没有这几天的小票"));
	return r == EXIT_OK && n_failed > 0 ? EXIT_PARTLY : r;
}

int trial_run(const struct ctl *ctl, const char *rules_path, int32_t since, int32_t until)
{
	struct trial t = { .ctl = ctl };
	struct rule_file *file;
	char *text = NULL;
	size_t len;
	int r = EXIT_FAILED;

	file = input_rules(rules_path, &text, &len);
	if (file == NULL)
		return EXIT_FAILED;
	if (rule_trial_init(&t.costs, file, since, until) == 0)
		r = try_all(&t);
	else
		say(T("out of memory", "内存不足"));
	rule_trial_finish(&t.costs);
	rule_file_destroy(file);
	free(text);
	return r;
}
