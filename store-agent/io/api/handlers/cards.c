/* Opens a card with its member and PIN, and shows the privacy notice; routes.c calls both. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/member/member_age.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/turn/store.h"

static void read_member(struct command_reader *r)
{
	struct body_scope s;

	if (!body_object(&r->body.top, "member", BODY_OPTIONAL, &s))
		return;
	r->member = member_read(&s);
	r->command.open.has_member = true;
	body_end(&s);
	if (r->call.who.is_for_online && json_object_get(r->member, "guardian") != NULL)
		body_refuse(&s, "guardian", CODE_BAD_VALUE, "线上收银台不能指定此项",
			    "a lane for online may not choose it");
	member_check_age(&s, r->member, r->member, store_time_ms(r->call.store));
	if (json_object_get(r->member, "name") == NULL &&
	    json_object_get(r->member, "phone") == NULL &&
	    json_object_get(r->member, "birthday") == NULL)
		body_refuse(&r->body.top, "member", CODE_BAD_VALUE, "须有姓名、手机号或生日",
			    "must have a name, a phone or a birthday");
}

/* A member without a card gets a number that nobody is ever shown. It begins with the store's node, so
 * offline stores never make the same one. Its end stays visible when it is masked. */
static void make_card_no(struct command_reader *r)
{
	const struct store *s = r->call.store;

	snprintf(r->card_no, sizeof(r->card_no), "%d-%016" PRIx64 "-NONE", (int)s->agent->id.node,
		 member_card_digits(&s->members->keys, r->command.key));
	r->command.card_no = r->card_no;
}

/* Without a card, the member is found by the phone number, and pays with the PIN. */
static void check_without_card(struct command_reader *r)
{
	struct body_scope *top = &r->body.top;

	if (r->member == NULL)
		body_refuse(top, "card_no", CODE_MISSING_FIELD, "不登记会员时必须填写",
			    "is needed, unless there is a member");
	else if (json_text(r->member, "phone")[0] == '\0')
		body_refuse(top, "member.phone", CODE_MISSING_FIELD, "无卡会员须有手机号和密码",
			    "a member without card_no needs a phone number and a PIN");
	else if (r->pin[0] == '\0')
		body_refuse(top, "pin", CODE_MISSING_FIELD, "无卡会员须有手机号和密码",
			    "a member without card_no needs a phone number and a PIN");
}

/* CR1. With a number of its choice, trib-crm would know that number, and could open an existing account a second time.
 * Another account type may have better prices. */
static void check_online(struct command_reader *r)
{
	struct body_scope *top = &r->body.top;

	if (r->command.card_no != NULL)
		body_refuse(top, "card_no", CODE_BAD_VALUE, "线上收银台不能指定此项",
			    "a lane for online may not choose it");
	else if (r->command.open.account_type != NULL)
		body_refuse(top, "account_type", CODE_BAD_VALUE, "线上收银台不能指定此项",
			    "a lane for online may not choose it");
	command_require_key(r);
}

/* MC7. Only HQ knows the chain's stores, so it decides whether this one counts. */
static void read_home(struct command_reader *r)
{
	static const struct body_text code = { 1, STORE_CODE_MAX - 1, BODY_NAME };
	struct body_scope *top = &r->body.top;
	const char *home = command_text(r, top, "home_store", BODY_OPTIONAL, &code);

	if (home != NULL && !r->call.who.is_for_online)
		body_refuse(top, "home_store", CODE_BAD_VALUE, "只有线上收银台可以指定此项",
			    "only a lane for online may choose it");
	else if (home != NULL && !store_code_is_valid(home))
		body_refuse(top, "home_store", CODE_BAD_VALUE, "必须是门店编号",
			    "must be a store's code");
	r->command.open.home = home;
}

/* The fingerprint goes into the entry, and from any hash there a forgotten phone number could be found
 * again. So it says only whether this is another member than the card has, which no true repeat is. */
static void print_member(struct command_reader *r)
{
	struct store *s = r->call.store;
	uint8_t id[ACCOUNT_ID_BYTES];

	if (member_keys_need(&s->members->keys, s->data_dir) < 0) {
		body_refuse(&r->body.top, "member", CODE_INTERNAL,
			    "无法读取或创建用于加密会员资料的密钥",
			    "the key that encrypts members' data cannot be read or created");
		return;
	}
	if (r->command.card_no == NULL)
		make_card_no(r);
	account_id(s->agent->id.account_key, r->command.card_no, strlen(r->command.card_no), id);
	fingerprint_text(&r->print, NULL, "member",
			 members_has_other(s, id, r->member) ? "another" : "its own", NULL);
}

/* The account as it is stored: the current fields and its member are added later. */
static void answer(struct store *s, const struct agent_append *x, struct json_writer *w)
{
	answer_of_account(s, x->account, x->command->card_no, x->command->wall_ms, w);
}

void handle_cards(struct call *call)
{
	static const struct body_text card_no = { 1, CARD_NO_MAX, BODY_PRINTABLE };
	static const struct body_text type = { 1, ACCOUNT_TYPE_MAX - 1, BODY_NAME };
	struct command_reader *r = command_begin(call, AGENT_VERB_OPEN_CARD, answer);
	struct body_scope *top = &r->body.top;
	enum body_need need = body_has(top, "member") ? BODY_OPTIONAL : BODY_REQUIRED;

	r->command.card_no = command_text(r, top, "card_no", need, &card_no);
	r->command.open.account_type = body_text(top, "account_type", BODY_OPTIONAL, &type);
	fingerprint_text(&r->print, NULL, "account_type", r->command.open.account_type, "default");
	if (call->who.is_for_online)
		check_online(r);
	read_home(r);
	read_member(r);
	command_pin(r);
	if (pin_is_weak(r->pin))
		body_refuse(top, "pin", CODE_BAD_VALUE, PIN_WEAK_ZH, PIN_WEAK_EN);
	if (r->command.card_no == NULL)
		check_without_card(r);
	if (r->member != NULL && body_result(&r->body) == CODE_OK)
		print_member(r);
	command_finish(r);
}

void handle_privacy_notice(struct call *call)
{
	json_t *notice = members_read_notice(call->store);
	char *text = xcheck(json_dumps(notice, JSON_COMPACT));

	json_decref(notice);
	answer_headers(call->store, call->http);
	http_reply_take(call->http, 200, text, strlen(text));
}
