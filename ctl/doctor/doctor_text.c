#include "ctl/doctor/doctor_text.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "ctl/doctor/doctor_texts.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define TEXT_BYTES 2048
#define VALUE_BYTES 1024

static void write_bytes(char *ret, int64_t bytes)
{
	static const char *const units[] = { "KiB", "MiB", "GiB", "TiB" };
	double n = (double)bytes / 1024;
	size_t i = 0;

	for (; n >= 1024 && i < 3; i++)
		n /= 1024;
	snprintf(ret, VALUE_BYTES, n < 10 && i > 1 ? "%.1f %s" : "%.0f %s", n, units[i]);
}

/* Write a time in the largest unit of which it has at least two. Below 10 ms we add a decimal. */
static void write_span(char *ret, int64_t us)
{
	static const struct {
		int64_t us;
		const char *en, *zh;
	} units[] = {
		{ INT64_C(86400000000), "days", "天" },
		{ INT64_C(3600000000), "hours", "小时" },
		{ 60000000, "minutes", "分钟" },
		{ 1000000, "s", "秒" },
	};
	size_t i = 0;

	while (i < 4 && us < 2 * units[i].us)
		i++;
	if (i < 4)
		snprintf(ret, VALUE_BYTES, "%lld %s", (long long)(us / units[i].us),
			 T(units[i].en, units[i].zh));
	else
		snprintf(ret, VALUE_BYTES, us > 0 && us < 10000 ? "%.1f %s" : "%.0f %s",
			 (double)us / 1000, T("ms", "毫秒"));
}

static bool ends_in(const char *name, const char *unit)
{
	size_t n = strlen(name), u = strlen(unit);

	return n > u && strcmp(name + n - u, unit) == 0;
}

static void write_text(char *ret, const char *s)
{
	s = output_word(s);
	if (!text_local_time(s, ret))
		snprintf(ret, VALUE_BYTES, "%s", s);
}

/* Translate a list of words that are separated by spaces. */
static void write_words(char *ret, const char *list)
{
	size_t len = 0;

	ret[0] = '\0';
	while (*list != '\0' && len < VALUE_BYTES) {
		char word[64];
		size_t n = strcspn(list, " ");

		snprintf(word, sizeof(word), "%.*s", (int)n, list);
		len += (size_t)snprintf(ret + len, VALUE_BYTES - len, "%s%s",
					len > 0 ? T(", ", "，") : "", output_word(word));
		list += n + strspn(list + n, " ");
	}
}

static void write_fact(char *ret, const char *name, const json_t *v)
{
	int64_t n = json_integer_value(v);

	if (json_is_string(v) && strcmp(name, "trouble") == 0)
		write_words(ret, json_string_value(v));
	else if (json_is_string(v))
		write_text(ret, json_string_value(v));
	else if (!json_is_integer(v))
		snprintf(ret, VALUE_BYTES, "?");
	else if (ends_in(name, "_bytes"))
		write_bytes(ret, n);
	else if (ends_in(name, "_ms"))
		write_span(ret, n * 1000);
	else if (ends_in(name, "_us"))
		write_span(ret, n);
	else
		snprintf(ret, VALUE_BYTES, "%lld", (long long)n);
}

/* Fill the finding's facts into a template (doctor_texts.h). */
static json_t *fill(const char *template, const json_t *finding)
{
	char text[TEXT_BYTES], value[VALUE_BYTES], name[32];
	size_t len = 0;

	while (*template != '\0' && len + 1 < sizeof(text)) {
		size_t n = *template == '{' ? strcspn(template, "}") : 0;

		if (n == 0 || n > sizeof(name)) {
			text[len++] = *template ++;
			continue;
		}
		snprintf(name, sizeof(name), "%.*s", (int)n - 1, template + 1);
		write_fact(value, name, json_object_get(finding, name));
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s", value);
		template += n + 1;
	}
	text[len < sizeof(text) ? len : sizeof(text) - 1] = '\0';
	return json_string(text);
}

/* The text for a finding that only a newer tribctl knows: its code and facts as they are. */
static json_t *found_by_newer(const json_t *finding)
{
	char text[TEXT_BYTES], *facts = json_dumps(finding, JSON_COMPACT);

	snprintf(text, sizeof(text),
		 T("unknown to this tribctl: %s", "当前版本的 tribctl 无法识别：%s"),
		 facts != NULL ? facts : "");
	free(facts);
	return json_string(text);
}

static const struct finding_text *find_text(const char *code)
{
	const struct finding_text *const tables[] = { doctor_texts_machine, doctor_texts_chain };

	for (size_t i = 0; i < 2; i++)
		for (const struct finding_text *t = tables[i]; t->code != NULL; t++)
			if (strcmp(t->code, code) == 0)
				return t;
	return NULL;
}

void doctor_text_add(json_t *finding)
{
	const char *code = json_string_value(json_object_get(finding, "code"));
	const struct finding_text *t = code != NULL ? find_text(code) : NULL;

	(void)json_object_set_new(finding, "found",
				  t != NULL ? fill(T(t->found_en, t->found_zh), finding) :
					      found_by_newer(finding));
	if (t == NULL || t->cause_en == NULL)
		return;
	(void)json_object_set_new(finding, "cause", fill(T(t->cause_en, t->cause_zh), finding));
	(void)json_object_set_new(finding, "fix", fill(T(t->fix_en, t->fix_zh), finding));
}
