/* Defines the rights of HQ's users, and the roles that combine them.
 *
 * The right to an area, such as RIGHT_CARDS, lets a user read that area. A change needs
 * RIGHT_PROPOSE as well, and a serious change needs RIGHT_APPROVE. Changes of cards and members
 * have a right of their own, which finance lacks: whoever explains the books must not be able
 * to take over an account. */
#ifndef TRIB_HQ_RIGHTS_H
#define TRIB_HQ_RIGHTS_H

#include <jansson.h>
#include <stdbool.h>

enum right { /* the numbers are stored */
	RIGHT_BOOKS = 1 << 0,
	RIGHT_STORES = 1 << 1,
	RIGHT_EXCEPTIONS = 1 << 2,
	RIGHT_CARDS = 1 << 3,
	RIGHT_RULES = 1 << 4,
	RIGHT_PROPOSE = 1 << 5,
	RIGHT_APPROVE = 1 << 6,
	RIGHT_USERS = 1 << 7,
	RIGHT_CHANGE_CARDS = 1 << 8,
	RIGHT_CRM =
		1 << 9, /* only trib-crm has it, and may make no call that does not name it (CR1) */
	RIGHT_ADD_STAFF = 1 << 10, /* without RIGHT_APPROVE, it only makes a proposal */
};

#define RIGHTS_TO_READ (RIGHT_BOOKS | RIGHT_STORES | RIGHT_EXCEPTIONS | RIGHT_CARDS | RIGHT_RULES)
#define RIGHTS_ALL                                                                           \
	(RIGHTS_TO_READ | RIGHT_PROPOSE | RIGHT_APPROVE | RIGHT_USERS | RIGHT_CHANGE_CARDS | \
	 RIGHT_ADD_STAFF)

enum role_scope { /* what limits the stores that a role's users see */
	ROLE_SCOPE_CHAIN,
	ROLE_SCOPE_REGIONS,
	ROLE_SCOPE_STORES,
	ROLE_SCOPE_ENTITY,
};

struct role {
	const char *name;
	unsigned rights;
	enum role_scope scope;
};

/* Neither of these can be given to a user. `role_admin` describes the administrator's token, whose rights the gate
 * may narrow. `role_unknown` stands for a role that only a newer version knows. */
extern const struct role role_admin, role_unknown;

/* The role of trib-crm. No user can be given it, so role_find() does not find it. */
extern const struct role role_crm;

/* NULL: there is no such role. */
const struct role *role_find(const char *name);

/* The names of these rights, as a new array. */
json_t *rights_json(unsigned rights);

#endif
