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

#endif
