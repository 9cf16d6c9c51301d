#include "ctl/output/campaign.h"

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

static void write_in_yuan(json_t *range)
{
	char yuan[TEXT_YUAN_BYTES];
	const char *bound;
	json_t *fen;

	json_object_foreach(range, bound, fen)
	{
		(void)json_object_iter_set_new(
			range, json_object_key_to_iter(bound),
			json_string(text_yuan(json_integer_value(fen), yuan)));
	}
}

static json_t *texts_of(const json_t *template)
{
	const json_t *mail = json_object_get(template, "mail");

	return json_pack("{s:O*, s:O*, s:O*, s:O*}", "sms",
			 json_object_get(json_object_get(template, "sms"), "text"), "subject",
			 json_object_get(mail, "subject"), "mail", json_object_get(mail, "text"),
			 "wechat", json_object_get(json_object_get(template, "wechat"), "data"));
}

void campaign_tidy(const struct ctl *ctl, json_t *object)
{
	const json_t *segment, *template;

	if (ctl->format == FORMAT_JSON)
		return;
	(void)lift(object, "effect", "return_percent", "effect_return");
	(void)lift(object, "effect", "spend", "effect_spend");
	if (!json_is_object(json_object_get(object, "campaign")))
		return;
	(void)lift(object, "campaign", "reward", "reward");
	segment = lift(object, "campaign", "segment", "segment");
	write_in_yuan(json_object_get(segment, "spend"));
	write_in_yuan(json_object_get(segment, "balance"));
	template = lift(object, "preview", "template", "template");
	if (json_is_object(template))
		(void)json_object_set_new(object, "wording", texts_of(template));
	(void)json_object_del(object, "template");
	(void)json_object_del(object, "pause_count");
}
