/* Describes each verb (type of command) of the agent in one table.
 *
 * A row has the verb's name, its rank, the function that decides it, and what it asks HQ for. Other
 * code looks a verb up here instead of listing verbs itself. */
#ifndef TRIB_AGENT_VERBS_H
#define TRIB_AGENT_VERBS_H

#include "store-agent/core/agent.h"

struct agent_want;

/* A command that is being judged. A decision sets *e and *facts, and may add to *out. */
struct agent_case {
	struct agent *a;
	const struct agent_command *c;
	struct agent_loaded *l;
	const struct till_context *t;
	Trib__V1__Entry *e;
	struct till_facts *facts;
	struct agent_effects *out;
};

/* If the disk is nearly full or the clock is wrong, the verbs of low ranks are refused first
 * (agent_gate.c). */
enum agent_rank {
	AGENT_RANK_SPEND = 1, /* the store can take cash instead */
	AGENT_RANK_VALUE = 2, /* it brings value in or back */
	AGENT_RANK_END = 3, /* it ends an order or a day */
};

struct agent_verb_row {
	const char *name; /* NULL: there is no such verb */
	enum agent_rank rank;
	bool has_orders; /* its orders can be cancelled; the verb's number is its enum order_verb */
	bool needs_account; /* if it is not known here, the card is refused as unknown */

	/* CODE_OK: *e is complete. Else the command is refused with that code, unless *out already
	 * has an effect for it. NULL: the verb is judged elsewhere. */
	enum code (*decide)(const struct agent_case *x);

	/* Whether we may ask HQ for an account that this store does not know. If `want` is not
	 * NULL, it adds how much of the account the command needs. */
	bool asks_for_account;
	void (*want)(const struct agent_command *c, const struct till_context *t,
		     struct agent_want *ret);
};

/* Never NULL. If v is not a verb, the row's name is NULL. */
const struct agent_verb_row *agent_verb_row(enum agent_verb v);

#endif
