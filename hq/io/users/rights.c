#include "hq/io/users/rights.h"

#include <string.h>

static const struct role roles[] = {
	{ "owner", RIGHTS_ALL, ROLE_SCOPE_CHAIN },
	{ "finance", (RIGHTS_TO_READ & ~RIGHT_RULES) | RIGHT_PROPOSE, ROLE_SCOPE_CHAIN },
	{ "operations", RIGHTS_ALL & ~RIGHT_USERS, ROLE_SCOPE_CHAIN },
	{ "rule_author", RIGHT_RULES | RIGHT_PROPOSE, ROLE_SCOPE_CHAIN },
	{ "support", RIGHT_CARDS | RIGHT_PROPOSE | RIGHT_CHANGE_CARDS, ROLE_SCOPE_CHAIN },
	{ "regional_manager", RIGHT_STORES | RIGHT_ADD_STAFF, ROLE_SCOPE_REGIONS },
	{ "store_manager", RIGHT_STORES | RIGHT_ADD_STAFF, ROLE_SCOPE_STORES },
	{ "franchisee", RIGHT_STORES | RIGHT_ADD_STAFF, ROLE_SCOPE_ENTITY },
	{ "auditor", RIGHTS_TO_READ, ROLE_SCOPE_CHAIN },
};

const struct role role_admin = { "admin", RIGHTS_ALL, ROLE_SCOPE_CHAIN };
const struct role role_crm = { "crm", RIGHT_CRM, ROLE_SCOPE_CHAIN };
const struct role role_unknown = { "unknown", 0, ROLE_SCOPE_CHAIN };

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
					     "change_cards", "crm",     "add_staff" };
	json_t *list = json_array();

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (rights & 1u << i)
			(void)json_array_append_new(list, json_string(names[i]));
	}
	return list;
}
