#include "hq/io/users/rights.h"

#include <string.h>

static const struct role roles[] = {
	{ "finance", (RIGHTS_TO_READ & ~RIGHT_RULES) | RIGHT_PROPOSE, false },
	{ "operations", RIGHTS_TO_READ | RIGHT_PROPOSE | RIGHT_APPROVE | RIGHT_CHANGE_CARDS,
	  false },
	{ "rule_author", RIGHT_RULES | RIGHT_PROPOSE, false },
	{ "support", RIGHT_CARDS | RIGHT_PROPOSE | RIGHT_CHANGE_CARDS, false },
	{ "regional_manager", RIGHT_STORES, true },
	{ "auditor", RIGHTS_TO_READ, false },
};

const struct role role_admin = { "admin", RIGHTS_ALL, false };
const struct role role_crm = { "crm", RIGHT_CRM, false };
const struct role role_unknown = { "unknown", 0, false };

const struct role *role_find(const char *name)
{
	for (size_t i = 0; i < sizeof(roles) / sizeof(roles[0]); i++) {
		if (strcmp(roles[i].name, name) == 0)
			return &roles[i];
	}
	return NULL;
}

json_t *rights_json(unsigned rights)
{
	static const char *const names[] = { "books",        "stores",  "exceptions", "cards",
					     "rules",        "propose", "approve",    "users",
					     "change_cards", "crm" };
	json_t *list = json_array();

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (rights & 1u << i)
			(void)json_array_append_new(list, json_string(names[i]));
	}
	return list;
}
