#include "ctl/output/answer.h"

#include <string.h>

#include "common/io/json_text.h"
#include "common/io/words.h"
#include "ctl/client.h"
#include "ctl/output/campaign.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

long long answer_number(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

int answer_finish(const struct ctl *ctl, int r, json_t *answer)
{
	if (r == EXIT_OK)
		r = output_print(ctl, answer);
	json_decref(answer);
	return r;
}

void answer_retitle(const struct ctl *ctl, json_t *object, const char *name, const char *title)
{
	if (ctl->format != FORMAT_TABLE && (ctl->format != FORMAT_XLSX || title == NULL))
		return;
	if (title != NULL)
		(void)json_object_set(object, title, json_object_get(object, name));
	(void)json_object_del(object, name);
}

void answer_localize(json_t *row)
{
	const char *field;
	json_t *value;

	json_object_foreach(row, field, value)
	{
		json_t *text = json_object_get(value, T("en", "zh"));

		if (text != NULL)
			(void)json_object_set(row, field, text);
	}
}

void answer_retitle_all(const struct ctl *ctl, json_t *rows, const char *name, const char *title)
{
	for (size_t i = 0; i < json_array_size(rows); i++)
		answer_retitle(ctl, json_array_get(rows, i), name, title);
}

int answer_gather(const struct ctl *ctl, const char *path, json_t *all)
{
	char whole[PATH_BYTES], cursor[PATH_BYTES / 2] = "0";
	int r = EXIT_OK;

	while (r == EXIT_OK && cursor[0] != '\0') {
		json_t *page = NULL;

		snprintf(whole, sizeof(whole), "%s&cursor=%s", path, cursor);
		r = client_ask(ctl, TARGET_HQ, "GET", whole, NULL, &page);
		if (r == EXIT_OK && json_array_extend(all, output_items(page)) != 0)
			r = say_failed(T("the answer is no list", "返回的内容不是列表"));
		client_segment(json_text(page, "next"), cursor);
		json_decref(page);
	}
	return r;
}

/* Append further pages to `first` until its array `field` has n items, or the list ends. */
static int follow_pages(const struct ctl *ctl, const char *path, const char *field, size_t n,
			json_t *first)
{
	char whole[2 * PATH_BYTES], cursor[PATH_BYTES / 2];
	json_t *items = json_object_get(first, field);
	int r = EXIT_OK;

	while (r == EXIT_OK && json_array_size(items) < n && json_text(first, "next")[0] != '\0') {
		json_t *page = NULL;

		snprintf(whole, sizeof(whole), "%s%ccursor=%s", path,
			 strchr(path, '?') != NULL ? '&' : '?',
			 client_segment(json_text(first, "next"), cursor));
		r = client_ask(ctl, TARGET_HQ, "GET", whole, NULL, &page);
		if (r == EXIT_OK &&
		    (json_array_extend(items, json_object_get(page, field)) != 0 ||
		     json_object_set(first, "next", json_object_get(page, "next")) != 0))
			r = say_failed(T("the answer is no list", "返回的内容不是列表"));
		json_decref(page);
	}
	return r;
}

int answer_complete(const struct ctl *ctl, int r, const char *path, const char *field,
		    json_t **answer)
{
	if (r == EXIT_OK)
		r = follow_pages(ctl, path, field, SIZE_MAX, *answer);
	if (r == EXIT_OK) {
		(void)json_object_del(*answer, "next");
	} else {
		json_decref(*answer);
		*answer = NULL;
	}
	return r;
}

int answer_gather_all(const struct ctl *ctl, const char *path, json_t **ret)
{
	return answer_gather_first(ctl, path, SIZE_MAX, ret);
}

int answer_gather_first(const struct ctl *ctl, const char *path, size_t n, json_t **ret)
{
	json_t *first = NULL, *items;
	int r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &first);

	if (r == EXIT_OK)
		r = follow_pages(ctl, path, "items", n, first);
	if (r != EXIT_OK) {
		json_decref(first);
		return r;
	}
	items = output_items(first);
	while (json_array_size(items) > n) {
		(void)json_array_remove(items, json_array_size(items) - 1);
		(void)json_object_set_new(first, "next", json_true());
	}
	*ret = first;
	return EXIT_OK;
}

bool answer_is_waiting(const json_t *answer)
{
	return json_object_get(answer, "subject") != NULL &&
	       strcmp(json_text(answer, "state"), "waiting") == 0;
}

void answer_say_warnings(const struct ctl *ctl, json_t *answer)
{
	const json_t *warnings = json_object_get(answer, "warnings");

	for (size_t i = 0; i < json_array_size(warnings); i++) {
		const json_t *text = json_object_get(json_array_get(warnings, i), "text");

		if (json_object_get(answer, "id") != NULL)
			say(T("warning about proposal %lld: %s", "申请 %lld 的提醒：%s"),
			    answer_number(answer, "id"), json_text(text, T("en", "zh")));
		else
			say(T("warning: %s", "提醒：%s"), json_text(text, T("en", "zh")));
	}
	if (ctl->format != FORMAT_JSON)
		(void)json_object_del(answer, "warnings");
}

/* Replace a month's open items by rows in the user's language, or by their number 0. */
static void tidy_open_items(json_t *p)
{
	const json_t *items = json_object_get(p, "open_items");
	json_t *rows;

	if (!json_is_array(items))
		return;
	rows = json_array_size(items) > 0 ? json_array() : json_integer(0);
	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *item = json_array_get(items, i);

		(void)json_array_append_new(
			rows,
			json_pack("{s:I, s:s}", "count", (json_int_t)answer_number(item, "count"),
				  "note", json_text(json_object_get(item, "text"), T("en", "zh"))));
	}
	(void)json_object_set_new(p, "open_items", rows);
}

/* Why a proposal with this outcome was not carried out, in the user's language. */
static const char *failure_text(const json_t *outcome)
{
	if (json_object_get(outcome, "detail") != NULL)
		return json_text(outcome, T("detail", "detail_zh"));
	return word("failure", json_text(outcome, "why"), text_lang() == LANG_ZH);
}

static void tidy_outcome(const struct ctl *ctl, json_t *outcome)
{
	if ((ctl->format != FORMAT_TABLE && ctl->format != FORMAT_XLSX) ||
	    json_object_get(outcome, "why") == NULL)
		return;
	(void)json_object_set_new(outcome, "why", json_string(failure_text(outcome)));
	(void)json_object_del(outcome, "detail");
	(void)json_object_del(outcome, "detail_zh");
}

void answer_tidy_proposal(const struct ctl *ctl, json_t *p)
{
	answer_say_warnings(ctl, p);
	if (ctl->format != FORMAT_JSON)
		tidy_open_items(p);
	campaign_tidy(ctl, p);
	tidy_outcome(ctl, json_object_get(p, "outcome"));
	if (ctl->format == FORMAT_TABLE && strcmp(json_text(p, "state"), "approved") == 0 &&
	    json_object_get(json_object_get(p, "outcome"), "why") != NULL)
		(void)json_object_set_new(p, "state",
					  json_string("failed")); /* nobody may pay it */
	answer_retitle_all(ctl, json_object_get(p, "changes"), "from", "setting_before");
	answer_retitle_all(ctl, json_object_get(p, "changes"), "to", "setting_value");
	answer_retitle_all(ctl, json_object_get(p, "changes"), "secret", "setting_secret");
	answer_retitle(ctl, p, "changes", "setting_changes");
	answer_retitle(ctl, p, "id", "proposal");
	answer_retitle(ctl, p, "state", "decision");
	answer_retitle(ctl, p, "from", "address");
	answer_retitle(ctl, p, "cards", "max_cards");
	answer_retitle(ctl, p, "is_permit", NULL);
	answer_retitle(ctl, p, "counted_ms", NULL);
	answer_retitle(ctl, p, "rule_changes", NULL); /* `rules diff` lists them */
	answer_retitle(ctl, p, "kept", NULL);
	answer_retitle(ctl, p, "names", NULL);
	answer_retitle(ctl, json_object_get(p, "outcome"), "conflict", NULL);
}

static int judge_outcome(const json_t *outcome)
{
	if (outcome == NULL)
		say(T("it is approved, but not done yet; HQ keeps trying",
		      "已批准，但尚未执行完毕；总部会自动重试"));
	else if (answer_number(outcome, "stopped_at") != 0)
		say(T("an entry still cannot be booked; see tribctl exception show %lld",
		      "仍有流水无法入账，请查看 tribctl exception show %lld"),
		    answer_number(outcome, "stopped_at"));
	else if (json_object_get(outcome, "why") != NULL)
		say(T("it is approved, but could not be done: %s", "已批准，但未能执行：%s"),
		    failure_text(outcome));
	else
		return EXIT_OK;
	return EXIT_PARTLY;
}

/* A waiting permit is no success, because a script expects the result of its command. */
static int explain_permit(const json_t *p)
{
	if (answer_is_waiting(p)) {
		say(T("another user must approve this: tribctl proposal approve %lld. Then run the "
		      "same command again, within a day",
		      "须由另一人批准：tribctl proposal approve %lld。批准后，请在一天内再次执行同一命令"),
		    answer_number(p, "id"));
		return EXIT_PARTLY;
	}
	if (json_is_true(json_object_get(json_object_get(p, "outcome"), "permitted")))
		say(T("%s can now run the same command again, within a day",
		      "%s 现在可以在一天内再次执行同一命令"),
		    json_text(p, "by"));
	return EXIT_OK;
}

int answer_finish_proposal(const struct ctl *ctl, int r, json_t *p)
{
	json_t *shown = json_copy(p);

	if (answer_is_waiting(p) && json_object_get(p, "command") == NULL)
		(void)json_object_set_new(shown, "command",
					  json_sprintf("tribctl proposal approve %lld",
						       answer_number(p, "id")));
	answer_tidy_proposal(ctl, shown);
	r = answer_finish(ctl, r, shown);
	if (r == EXIT_OK && json_is_true(json_object_get(p, "is_permit")))
		r = explain_permit(p);
	else if (r == EXIT_OK && answer_is_waiting(p) && ctl->format == FORMAT_TABLE)
		say(T("nothing changes until another user approves this",
		      "须经另一人批准后才会生效"));
	if (r == EXIT_OK && strcmp(json_text(p, "state"), "approved") == 0)
		r = judge_outcome(json_object_get(p, "outcome"));
	json_decref(p);
	return r;
}

bool answer_is_stored(const json_t *answer)
{
	return strcmp(json_text(answer, "state"), "stored") == 0;
}

static int finish_stored(const struct ctl *ctl, int r, json_t *answer)
{
	json_t *shown = json_copy(answer);

	if (ctl->format != FORMAT_JSON)
		(void)json_object_del(shown, "message");
	r = answer_finish(ctl, r, shown);
	if (ctl->format != FORMAT_JSON)
		say("%s", json_text(json_object_get(answer, "message"), T("en", "zh")));
	json_decref(answer);
	return r;
}

int answer_finish_change(const struct ctl *ctl, int r, json_t *answer)
{
	if (answer_is_stored(answer))
		return finish_stored(ctl, r, answer);
	if (answer_is_waiting(answer))
		return answer_finish_proposal(ctl, r, answer);
	return answer_finish(ctl, r, answer);
}

int answer_print(const struct ctl *ctl, enum target t, const char *method, const char *path,
		 json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, t, method, path, body, &answer);

	return answer_finish(ctl, r, answer);
}

bool answer_has_difference(const json_t *answer)
{
	return json_integer_value(json_object_get(answer, "difference")) != 0 ||
	       json_array_size(json_object_get(answer, "differences")) > 0 ||
	       json_is_false(json_object_get(answer, "ok"));
}

int answer_print_months(const struct ctl *ctl, const char *path)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);

	answer_retitle_all(ctl, output_items(answer), "state", "period_state");
	answer_retitle_all(ctl, output_items(answer), "closed_at", "period_closed_at");
	return answer_finish(ctl, r, answer);
}

int answer_print_entities(const struct ctl *ctl, const json_t *answer)
{
	json_t *rows = json_deep_copy(output_items(answer));

	answer_retitle_all(ctl, rows, "entity", "issuing_entity");
	return answer_finish(ctl, EXIT_OK, rows);
}

void answer_warn_of_gaps(const json_t *answer)
{
	const json_t *coverage = json_object_get(answer, "coverage");
	const json_t *behind =
		json_object_get(coverage, "behind"); /* only the first of very many */

	if (json_array_size(behind) > 0)
		say(T("stores that are offline or behind, so that their latest entries are "
		      "missing: %lld, first %s",
		      "有 %lld 家门店离线或尚有流水未入账（如 %s），其最新流水未计入"),
		    answer_number(coverage, "stores") - answer_number(coverage, "complete"),
		    json_text(json_array_get(behind, 0), "store"));
	if (answer_number(answer, "unsummed_count") > 0)
		say(T("booked entries that HQ has not summed yet, and that this result lacks: %lld; "
		      "ask again later",
		      "有 %lld 条已入账流水尚未汇总，未计入本次结果，请稍后再查"),
		    answer_number(answer, "unsummed_count"));
}
