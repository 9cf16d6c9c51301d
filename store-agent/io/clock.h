/* Reads the host's wall clock and monotonic clock, and the UTC offset of the store's time zone.
 *
 * Whether the wall clock is trusted is decided in agent_clock.h. */
#ifndef TRIB_STORE_CLOCK_H
#define TRIB_STORE_CLOCK_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/err.h"

int64_t clock_wall_ms(void);

/* Time since boot. Nobody can set this clock, and it counts on while the machine is suspended. */
uint64_t clock_monotonic_ms(void);

/* Set the process's time zone by its IANA name ("Asia/Shanghai"). On errors it stays as it was.
 * ERR_INVALID: the name is malformed. ERR_NOT_FOUND: this machine does not know the zone. */
int MUST_CHECK clock_set_zone(const char *name);

/* Read the zone's rules again if their file has changed, since a new package of them must not wait for a
 * restart. True: it has. */
bool clock_refresh_zone(void);

/* How many minutes that zone is east of UTC at the given time. */
int32_t clock_utc_offset_min(int64_t wall_ms);

#endif
