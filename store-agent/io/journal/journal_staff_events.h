/* Keeps the staff log on the host until HQ has it. The caller commits each write; its error is ERR_FULL. */
#ifndef TRIB_STORE_JOURNAL_STAFF_EVENTS_H
#define TRIB_STORE_JOURNAL_STAFF_EVENTS_H

#include "common/core/staff.h"
#include "store-agent/io/journal/journal.h"

/* As StaffEvent in member.proto. A text that does not apply is "". */
struct staff_event {
	int64_t id, at_ms;
	uint32_t times, lane;
	char kind[24];
	char staff[STAFF_NO_MAX + 1], approved_by[STAFF_NO_MAX + 1], colleague[STAFF_NO_MAX + 1];
	char detail[ORDER_NO_MAX + 1], address[64];
};

/* Add the event. In a flood, only raise `times` of the last one with the same kind and employees. */
int MUST_CHECK journal_put_staff_event(struct journal *j, const struct staff_event *e);

/* Read the oldest events that HQ lacks, and return their number. */
size_t journal_unsent_staff_events(struct journal *j, struct staff_event *ret, size_t max);

/* HQ has the event. It stays unsent if its `times` has grown since it was read. */
int MUST_CHECK journal_staff_event_is_sent(struct journal *j, const struct staff_event *e);

int MUST_CHECK journal_send_staff_events_again(struct journal *j);

#endif
