/* The command rules: checks rule sets with headquarters' own code, publishes and shows them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/rules/rule_findings.h"
#include "ctl/client.h"
#include "ctl/commands.h"
#include "ctl/input.h"
#include "ctl/output.h"
#include "ctl/published.h"
#include "ctl/rule_text.h"
#include "ctl/text.h"
#include "ctl/answer.h"

#define FINDINGS_TOLD 50 /* the rest is only counted */

/* Warn if a set gives no points or no gifts: that may be intended, or forgotten. */
static void warn_of_nothing(const char *path, const json_t *counts)
{
	if (counts == NULL)
		return;
	if (json_integer_value(json_object_get(counts, "points")) == 0)
		say(T("%s: gives no points", "%s：不赠送积分"), path);
	if (json_integer_value(json_object_get(counts, "top_ups")) == 0)
		say(T("%s: no gifts for top-ups", "%s：充值不赠送"), path);
}

/* What a file has. Kinds that it lacks are left out, except for the three that all files had before. */
static json_t *counts_of(const char *path, const struct rule_file *f)
{
	const struct {
		const char *name;
		size_t n;
		bool is_new;
	} kinds[] = {
		{ "tiers", f->n_tiers, true },
		{ "prices", f->n_prices, true },
		{ "promotions", f->n_promotions, true },
		{ "points", f->n_points, false },
		{ "top_ups", f->set->n_top_ups, false },
		{ "account_types", f->set->n_account_types, false },
	};
	json_t *counts = json_pack("{s:s, s:s}", "file", path, "name", f->set->name);

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (kinds[i].n > 0 || !kinds[i].is_new)
			json_object_set_new(counts, kinds[i].name,
					    json_integer((json_int_t)kinds[i].n));
	return counts;
}

/* Where findings go: to stderr, with line and column. */
struct report {
	const char *path, *text;
	size_t len, n_problems, n_told;
};

static void tell_finding(void *data, const struct rule_finding *finding)
{
	char line[2 * RULES_ERROR_BYTES], words[RULE_TEXT_BYTES];
	struct report *r = data;
	int at_line = 1, column = 1;

	r->n_problems += finding->is_problem;
	if (r->n_told++ >= FINDINGS_TOLD)
		return;
	(void)json_place(r->text, r->len, finding->place, &at_line, &column);
	snprintf(line, sizeof(line), "%s: %s (line %d, column %d)", finding->place, finding->text,
		 at_line, column);
	say(T("%s: %s", "%s：%s"), r->path, rule_text(line, words));
}

int rules_check(struct ctl *ctl, const struct args *args)
{
	const char *path = args->positions[0], *share = args_value(args, "max-share");
	struct report report = { .path = path };
	struct rule_file *file;
	json_t *counts;
	char *text;
	int64_t percent = 100;
	int r;

	if (share != NULL && args_int(args, "--max-share", share, 0, 100, &percent) != EXIT_OK)
		return EXIT_USAGE;
	file = input_rules(path, &text, &report.len);
	if (file == NULL)
		return EXIT_FAILED;
	report.text = text;
	counts = counts_of(path, file);
	r = output_print(ctl, counts);
	warn_of_nothing(path, counts);
	if (rule_findings(file, percent * PRICING_WHOLE / 100, tell_finding, &report) < 0) {
		say(T("out of memory", "内存不足"));
		r = EXIT_FAILED;
	}
	if (report.n_told > FINDINGS_TOLD)
		say(T("%s: %zu more like these", "%s：还有 %zu 处类似问题"), path,
		    report.n_told - FINDINGS_TOLD);
	json_decref(counts);
	rule_file_destroy(file);
	free(text);
	return r == EXIT_OK && report.n_problems > 0 ? EXIT_FAILED : r;
}

/* Put the rules into a request. A short file without prices and promotions goes as it is: it may be a
 * plain set, which older shops run too. */
static int add_rules(const struct ctl *ctl, const struct rule_file *file,
		     const struct rule_bytes *source, json_t *request)
{
	json_t *top = NULL;
	int r;

	if (file->n_prices + file->n_promotions == 0 && source->len <= RULES_TEXT_MAX_BYTES) {
		json_object_set_new(request, "rules",
				    json_loadb((const char *)source->data, source->len, 0, NULL));
		return EXIT_OK;
	}
	r = published_send_parts(ctl, source, &top);
	json_object_set_new(request, "parts", top);
	return r;
}

int rules_publish(struct ctl *ctl, const struct args *args)
{
	const char *path = args->positions[0], *as = args_value(args, "as");
	json_t *counts, *request, *answer = NULL;
	struct rule_bytes source = { 0 };
	struct rule_file *file;
	int64_t version = 0;
	int r;

	if (as != NULL && args_int(args, "--as", as, 1, INT64_MAX, &version) != EXIT_OK)
		return EXIT_USAGE;
	file = input_rule_source(path, &source);
	if (file == NULL) {
		free(source.data);
		return EXIT_FAILED;
	}
	counts = counts_of(path, file);
	warn_of_nothing(path, counts);
	request = json_pack("{s:s, s:s*, s:o*}", "reason", args_value(args, "reason"), "at",
			    args_value(args, "at"), "version",
			    as != NULL ? json_integer(version) : NULL);
	if (args_value(args, "dry-run") != NULL)
		json_object_set_new(request, "dry_run", json_true());
	r = add_rules(ctl, file, &source, request);
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "POST", "/v1/rules", json_incref(request), &answer);
	if (answer_is_waiting(answer))
		r = answer_finish_proposal(ctl, r, json_incref(answer));
	else if (r == EXIT_OK)
		r = output_print(ctl, answer);
	if (r == EXIT_OK && args_value(args, "dry-run") != NULL)
		say(T("this was a dry run: nothing is published", "仅为预演，并未发布"));
	if (json_array_size(json_object_get(answer, "too_old")) > 0)
		say(T("the stores named keep their rules until trib-store is upgraded there",
		      "所列门店在升级 trib-store 之前仍使用原有规则"));
	json_decref(answer);
	json_decref(request);
	json_decref(counts);
	rule_file_destroy(file);
	free(source.data);
	return r;
}

int rules_show(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	char path[PATH_BYTES] = "/v1/rules";
	int64_t version;
	int r;

	if (args->positions[0] != NULL) {
		if (args_int(args, "VERSION", args->positions[0], 1, INT64_MAX, &version) !=
		    EXIT_OK)
			return EXIT_USAGE;
		snprintf(path, sizeof(path), "/v1/rules/%lld", (long long)version);
	}
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r == EXIT_OK)
		r = output_print(ctl, answer);
	json_decref(answer);
	return r;
}
