/* The bounds of a counter's call to HQ's API (CounterCall in member.proto). The host checks them so that it can name
 * the wrong field. HQ checks them again, because a host may be modified. */
#ifndef TRIB_IO_COUNTER_CALL_H
#define TRIB_IO_COUNTER_CALL_H

#include <stddef.h>

/* With all three at their longest, the sealed question still fits into a want of 4,096 bytes. */
#define COUNTER_CALL_BODY_MAX_BYTES 3000
#define COUNTER_CALL_PATH_MAX 512
#define COUNTER_CALL_KEY_MAX 64

#define COUNTER_CALLS_OPEN_MAX 4 /* of one host; its other questions about members need room too */
#define COUNTER_CALL_WAIT_MS 10000

/* The list ends with NULL. */
static inline const char *const *counter_call_methods(void)
{
	static const char *const methods[] = { "GET", "POST", "DELETE", NULL };

	return methods;
}

#endif
