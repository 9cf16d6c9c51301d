/* Shares the slots of a table fairly between independent callers, such as a store's lanes. */
#ifndef TRIB_CORE_SHARE_H
#define TRIB_CORE_SHARE_H

#include <stdbool.h>
#include <stddef.h>

/* True if a caller that has `own` of the `taken` slots may take one more. It may while it has fewer
 * slots than are free. So one busy caller gets half of the table, two get a third each, and a slot
 * remains for the next caller. */
static inline bool share_has_slot(size_t own, size_t taken, size_t slots)
{
	return own < slots - taken;
}

#endif
