/* Creates a simulated chain from its seed.
 *
 * The seed decides the chain's rules, members and stores, and how unreliable its links are. It also
 * decides which entry format HQ announces, and whether the rules have items. */
#ifndef TRIB_SIM_SETUP_H
#define TRIB_SIM_SETUP_H

#include "tests/sim/world.h"

#define SETUP_WALL_MS INT64_C(1800000000000) /* at time 0 */

extern const uint8_t setup_account_key[ACCOUNT_KEY_BYTES];

/* The ids of the rules whose coupons are counted, in chains with items. */
extern const char *const setup_coupons[WORLD_COUPON_RULES];

void setup_chain(struct world *w);

/* The code of store i, and its node number. */
void setup_store_code(size_t i, char ret[STORE_CODE_MAX]);
static inline int32_t setup_node(size_t i)
{
	return 101 + (int32_t)i;
}
static inline size_t setup_store_of(int32_t node)
{
	return (size_t)(node - 101);
}

#endif
