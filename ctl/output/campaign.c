#include "ctl/output/campaign.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "ctl/text.h"

/* Move object.outer.inner to object.name. Returns it, or NULL. */
static json_t *lift(json_t *object, const char *outer, const char *inner, const char *name)
{
	json_t *parent = json_object_get(object, outer), *value = json_object_get(parent, inner);

	if (json_is_object(value))
		(void)json_object_set(object, name, value);
	(void)json_object_del(parent, inner);
	return json_object_get(object, name);
}

static const char *bound_text(const json_t *bound, bool is_money, char ret[TEXT_YUAN_BYTES])
{
	if (is_money)
		return text_yuan(json_integer_value(bound), ret);
	snprintf(ret, TEXT_YUAN_BYTES, "%.15g", json_number_value(bound));
	return ret;
}

/* Replace each range of a segment by a text such as ">= 200.00", with money in yuan. */
static void write_ranges(json_t *segment)
{
	const char *name;
	json_t *range;

	json_object_foreach(segment, name, range)
	{
		const json_t *min = json_object_get(range, "min"),
			     *max = json_object_get(range, "max");
		bool is_money = strcmp(name, "spend") == 0 || strcmp(name, "balance") == 0;
		char low[TEXT_YUAN_BYTES], high[TEXT_YUAN_BYTES];
		json_t *text;

		if (json_is_number(min) && json_is_number(max))
			text = json_sprintf(T("%s to %s", "%s 至 %s"),
					    bound_text(min, is_money, low),
					    bound_text(max, is_money, high));
		else if (json_is_number(min))
			text = json_sprintf(">= %s", bound_text(min, is_money, low));
		else if (json_is_number(max))
			text = json_sprintf("<= %s", bound_text(max, is_money, high));
		else
			continue;
		(void)json_object_iter_set_new(segment, json_object_key_to_iter(name), text);
	}
}

/* A table would print a line break as "?". Returns a new string, or NULL. */
static json_t *in_one_line(const json_t *text)
{
	char *copy = json_is_string(text) ? strdup(json_string_value(text)) : NULL;
	json_t *line;

	for (char *c = copy; c != NULL && (c = strpbrk(c, "\t\r\n")) != NULL;)
		*c = ' ';
	line = json_string(copy);
	free(copy);
	return line;
}

static json_t *texts_of(const json_t *template)
{
	const json_t *mail = json_object_get(template, "mail");

	return json_pack("{s:O*, s:O*, s:o*, s:O*}", "sms",
			 json_object_get(json_object_get(template, "sms"), "text"), "subject",
			 json_object_get(mail, "subject"), "mail",
			 in_one_line(json_object_get(mail, "text")), "wechat",
			 json_object_get(json_object_get(template, "wechat"), "data"));
}

void campaign_tidy(const struct ctl *ctl, json_t *object)
{
	json_t *preview = json_object_get(object, "preview");
	const json_t *template;

	if (ctl->format == FORMAT_JSON)
		return;
	(void)lift(object, "effect", "return_percent", "effect_return");
	(void)lift(object, "effect", "spend", "effect_spend");
	if (!json_is_object(json_object_get(object, "campaign")))
		return;
	(void)lift(object, "campaign", "reward", "reward");
	write_ranges(lift(object, "campaign", "segment", "segment"));
	if (json_is_null(json_object_get(preview, "detectable_percent")))
		(void)json_object_set_new(preview, "detectable_percent",
					  json_string(T("no effect can be detected", "无法检出")));
	template = lift(object, "preview", "template", "template");
	if (json_is_object(template))
		(void)json_object_set_new(object, "wording", texts_of(template));
	(void)json_object_del(object, "template");
	(void)json_object_del(object, "pause_count");
}
