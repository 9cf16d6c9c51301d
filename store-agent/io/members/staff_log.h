/* Brings the staff's sign-ins and sensitive acts to HQ, by an errand of member_sync.h.
 *
 *   event ──> the journal's table ─────────────┬──> a sealed question ──> trib.staff_event
 *        └──> memory, while the disk is full ──┘
 *
 * "The staff log" in docs/internals/access/audit-log.md has the reasons. */
#ifndef TRIB_STORE_STAFF_LOG_H
#define TRIB_STORE_STAFF_LOG_H

#include "member.pb-c.h"
#include "store-agent/io/journal/journal_staff_events.h"

#define STAFF_LOG_PAGE 14 /* relays take wants of 4096 bytes, and an event has less than 240 */
#define STAFF_LOG_UNWRITTEN 256

struct store;

struct staff_log {
	struct staff_event unwritten[STAFF_LOG_UNWRITTEN];
	size_t n_unwritten;
	/* The question that is under way. */
	struct staff_event asked[STAFF_LOG_PAGE];
	size_t n_asked;
	Trib__V1__StaffEvent messages[STAFF_LOG_PAGE], *list[STAFF_LOG_PAGE];
};

/* End the turn, and commit the event. If the disk is full, keep it in memory. */
void staff_log_commit(struct store *s, const struct staff_event *e);

/* Put the next events into the question, which borrows them. False: there are none. */
bool staff_log_ask(struct store *s, Trib__V1__MemberAsk *ask);

/* HQ has those events. The caller commits. ERR_FULL. */
int MUST_CHECK staff_log_on_kept(struct store *s, const Trib__V1__MemberAnswer *a);

#endif
