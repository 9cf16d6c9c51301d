/* Ends each turn of the loop with one commit of the journal.
 *
 * A turn is one transaction. The core judges any number of commands in it, and the tills get their
 * answers after the commit. So many orders share one fsync. If the disk is full, the whole turn is
 * rolled back and its requests are refused. */
#ifndef TRIB_STORE_TURN_H
#define TRIB_STORE_TURN_H

#include "store-agent/core/agent.h"

struct store;

/* Judge a command: a till's, which has its request's slot already, or one of the store's own. */
void turn_judge(struct store *s, struct agent_command *c);

/* Commit, and report the result to the core, which then releases the answers. Does nothing if there
 * are no writes and no waiting requests. */
void turn_end(struct store *s);

/* Commit what io itself wrote (lanes, acks); the core gets no event. ERR_FULL: the disk is full. */
int MUST_CHECK turn_commit(struct store *s);

/* Effect of the core: one of the store's own commands is done, so delete its row. */
void turn_settled(struct store *s, const struct agent_command *c);

#endif
