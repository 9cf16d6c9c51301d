/* Keeps the tills' requests while the core judges them, and runs the core's effects for them.
 *
 * This module loads what the core asks for, writes the entries, and turns each decision into an
 * answer. It sends the answers at the end of the turn, after the commit (E2 of agent.h). */
#ifndef TRIB_STORE_REQUESTS_H
#define TRIB_STORE_REQUESTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "store-agent/core/agent.h"
#include "store-agent/io/turn/store.h"

struct http_request;
struct journal_loaded;

struct request {
	struct http_request *http; /* borrowed; NULL: a free slot */
	char *answer; /* owned: the stored text, with space for the current fields */
	size_t len;
	int status;
	enum code code; /* of a refusal; else CODE_OK */
	uint64_t seq; /* of the entry that was answered; 0: none */
	struct entry_date date; /* of that entry */
	bool is_replay;
	bool is_order; /* the answer is the success of an order, or its cancel */
	unsigned operation; /* as tally.h counts them */
	bool is_account; /* the answer is the object of this account: */
	uint8_t account[ACCOUNT_ID_BYTES];
	uint32_t next_free;
};

struct requests {
	uint32_t first_free; /* of those that were used */
	uint32_t n_used; /* the slots behind these are still zero */
	const struct journal_loaded *loaded; /* of the command under way */
	struct request list[AGENT_MAX_PENDING];
};

/* r must be zeroed. */
void requests_init(struct requests *r);

/* Judge a command; its answer is sent at the turn's end. c->request is set here. If the quota
 * `misses` refuses the command, it is answered at once. */
void requests_take(struct store *s, struct http_request *http, struct agent_command *c);

/* Judge a command again that the core held. Destroys its command_reader unless it is held again. */
void requests_judge_held(struct store *s, const struct agent_command *c);

/* Effects of the core. The commands of ASK and CHECK_PIN belong to a command_reader. */
void requests_ask(struct store *s, const struct agent_want *w);
void requests_check_pin(struct store *s, const struct agent_command *c);
void requests_learn_pin(struct store *s, const struct agent_command *c);
void requests_load(struct store *s, const struct agent_command *c);
void requests_append(struct store *s, const struct agent_append *x);
void requests_answer(struct store *s, const struct agent_answer *x);
void requests_release(struct store *s, const uint32_t *requests, size_t n);
void requests_refuse(struct store *s, const uint32_t *requests, size_t n, enum code code);

#endif
