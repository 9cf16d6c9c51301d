/* Decides the entry that opens a card's account; called by agent_verbs.c. */
#include <string.h>

#include "common/core/card_seal.h"
#include "store-agent/core/agent_internal.h"

static bool is_account_type(const Trib__V1__RuleSet *rules, const char *type)
{
	if (strcmp(type, "default") == 0)
		return true;
	for (size_t i = 0; rules != NULL && i < rules->n_account_types; i++) {
		if (strcmp(rules->account_types[i]->name, type) == 0)
			return true;
	}
	return false;
}

/* The account's id is computed from the card number, so that it is the same in every store. */
enum code agent_open_card(struct agent *a, const struct agent_command *c,
			  const struct agent_loaded *l, const struct till_context *t,
			  Trib__V1__Entry *e, struct agent_effects *out)
{
	const char *type = c->open.account_type != NULL ? c->open.account_type : "default";
	size_t card_len = strlen(c->card_no);
	struct account *acc = l->account;
	uint8_t id[ACCOUNT_ID_BYTES];
	Trib__V1__AccountOpened *body;
	struct sealed_card *card;

	/* The type comes first. Otherwise a wrong one would show whether the number is in use,
	 * without a miss and without an entry. */
	if (!is_account_type(t->rules, type) || strlen(type) >= ACCOUNT_TYPE_MAX) {
		agent_refuse_value(out, c, "account_type",
				   DETAIL("规则中没有这个卡种",
					  "the rules have no such account type"));
		return CODE_BAD_VALUE;
	}
	if (strcmp(type, "default") != 0 && !c->is_manager) { /* IC20 */
		struct agent_answer *x = agent_refuse(out, c, CODE_FORBIDDEN);

		x->param = "account_type";
		x->detail = DETAIL("只有店长收银台可以开这个卡种",
				   "only a manager's lane opens a card of this type");
		return CODE_FORBIDDEN;
	}
	if (l->has_card)
		return CODE_CARD_EXISTS;
	account_id(a->id.account_key, c->card_no, card_len, id);
	if (agent_want_opening(a, c, id, out))
		return CODE_CARD_EXISTS; /* not the answer: the command is judged again */
	body = arena_alloc(&a->arena, sizeof(*body));
	card = arena_alloc(&a->arena, sizeof(*card));
	if (body == NULL || card == NULL)
		return CODE_INTERNAL;
	account_init(acc, id, type);
	acc->member = c->open.has_member ? ACCOUNT_WITH_MEMBER : ACCOUNT_WITHOUT_MEMBER;
	trib__v1__account_opened__init(body);
	body->account_type = acc->type;
	card_seal_opening(a->id.account_key, c->card_no, card, body);
	body->has_has_pin = c->open.has_pin;
	body->has_pin = c->open.has_pin;
	body->has_has_member = 1;
	body->has_member = c->open.has_member;
	body->home = (char *)(uintptr_t)c->open.home;
	if (c->open.pin_sealed != NULL)
		agent_bytes_set(&body->has_pin_sealed, &body->pin_sealed, c->open.pin_sealed,
				c->open.pin_sealed_len);
	e->body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	e->account_opened = body;
	agent_bytes_set(&e->has_account, &e->account, acc->id, ACCOUNT_ID_BYTES);
	if (t->rules != NULL) {
		e->has_rules_version = 1;
		e->rules_version = t->rules->version;
	}
	return CODE_OK;
}
