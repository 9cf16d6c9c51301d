/* Keeps the relay's active alarms, for the log and the health page.
 *
 * The list has a fixed size. When it is full, a new alarm replaces the one that was raised longest
 * ago. */
#ifndef TRIB_RELAY_ALARMS_H
#define TRIB_RELAY_ALARMS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "relay/core/relay.h"

#define ALARMS_MAX 256u

struct alarm {
	bool is_used;
	enum relay_alarm kind;
	int32_t node; /* 0: about no store */
	uint32_t incarnation;
	uint64_t count;
	int64_t first_ms, last_ms; /* wall time */
	int64_t logged_ms;
};

struct alarms {
	struct alarm list[ALARMS_MAX];
};

/* Raise an alarm, or count it once more. Logs the first one, then at most one a minute. */
void alarm_raise(struct alarms *a, enum relay_alarm kind, int32_t node, uint32_t incarnation,
		 int64_t wall_ms);

/* How many alarms of that kind are active. */
size_t alarm_count(const struct alarms *a, enum relay_alarm kind);

/* End an alarm; does nothing if it is not active. */
void alarm_calm(struct alarms *a, enum relay_alarm kind, int32_t node, uint32_t incarnation);

#endif
