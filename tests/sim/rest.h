/* Brings a simulated chain to rest at the end of its run, and makes the final checks.
 *
 * Some invariants of oracle.h hold only when nothing is in progress. So faults and new orders stop,
 * and all work that has begun must then finish. */
#ifndef TRIB_SIM_REST_H
#define TRIB_SIM_REST_H

#include "tests/sim/world.h"

/* Heal everything, wait until the chain is at rest, and check what must hold then (I10, I11). In
 * between, spend all of each account at one store, and refund a sale at another store. */
void rest(struct world *w);

/* Let time pass until I10 of oracle.h holds. Fails the chain if that takes too long. */
void rest_wait(struct world *w);

/* At rest: let days pass without trade, and let the stores return what is idle then. Checks I30. */
void rest_for_days(struct world *w, uint64_t days);

#endif
