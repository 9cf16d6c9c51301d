/* Dispatches each effect of the core to the part of the agent that carries it out.
 *
 * The effects go to all folders of io/, and lower folders may not call higher ones. So this module
 * stands above them all, and they reach it through the callback `store.run_effect`. */
#ifndef TRIB_STORE_EFFECTS_H
#define TRIB_STORE_EFFECTS_H

#include "store-agent/core/agent.h"

struct store;

void effects_run(struct store *s, const struct agent_effect *e);

#endif
