/* Checks a request's member code before the core judges it; called by command_reader.c. */
#include <sodium.h>
#include <string.h>

#include "common/io/member/code_tag.h"
#include "store-agent/io/api/misses.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

/* The body's depth is bounded. */
static bool has_code(json_t *value)
{
	if (json_is_string(value))
		return member_code_is_within(json_string_value(value));
	for (size_t i = 0; i < json_array_size(value); i++) {
		if (has_code(json_array_get(value, i)))
			return true;
	}
	for (void *at = json_object_iter(value); at != NULL;
	     at = json_object_iter_next(value, at)) {
		if (has_code(json_object_iter_value(at)))
			return true;
	}
	return false;
}

void command_refuse_stray_codes(struct command_reader *r)
{
	json_t *body = r->body.top.value;

	if (body_result(&r->body) != CODE_OK)
		return;
	for (void *at = json_object_iter(body); at != NULL; at = json_object_iter_next(body, at)) {
		const char *name = json_object_iter_key(at);

		if (strcmp(name, "card_no") != 0 && has_code(json_object_iter_value(at)))
			body_refuse(&r->body.top, name, CODE_BAD_VALUE, "顾客的会员码不能填在这里",
				    "must not have a customer's member code");
	}
}

/* MC2, MC6 */
static bool is_for_command(const struct member_code *code, const struct agent_command *c)
{
	if (code->prefix == MEMBER_CODE_PAY)
		return agent_is_purchase(c);
	return c->verb == AGENT_VERB_CHANGE_CARD &&
	       c->card.action == TRIB__V1__CARD_ACTION__CARD_NEW_PIN;
}

static enum agent_tag check_store_tag(const struct identity *id, const struct member_code *code,
				      int64_t time_s)
{
	uint8_t key[CODE_TAG_KEY_BYTES];
	bool is_right;

	if (code->store_tag == 0 || code_tag_store_key(&id->keys, id->hq_key, key) < 0)
		return AGENT_TAG_NONE;
	is_right = code_tag(key, code, time_s) == code->store_tag;
	sodium_memzero(key, sizeof(key));
	return is_right ? AGENT_TAG_RIGHT : AGENT_TAG_WRONG;
}

void command_offer_code(struct command_reader *r)
{
	const struct member_code *code = &r->code;
	struct agent_command *c = &r->command;
	int64_t time_s = 0;

	if ((code->hq_tag == 0 && code->store_tag == 0) || r->pin[0] != '\0' ||
	    !is_for_command(code, c) || !misses_admit_tag(r->call.store, c->lane))
		return;
	c->code = (struct agent_code){
		.has_tags = true,
		.has_hq_tag = code->hq_tag != 0,
		.is_fresh = member_code_is_fresh(code, c->wall_ms / 1000, &time_s),
		.time = code->time,
	};
	if (c->code.is_fresh)
		c->code.store_tag = check_store_tag(&r->call.store->identity, code, time_s);
}
