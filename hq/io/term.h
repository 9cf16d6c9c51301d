/* The term of a trib-hq with `failover = synchronous`: the time for which this process, and no
 * other, keeps the books. schema/operation/recovery.sql enforces it.
 *
 *   STANDBY ──nobody has the books open──> ACTIVE ──it finds another process's term──> exit
 *                                           │  ^
 *                                           └──┘ reconnects, to whichever server is the primary
 *
 * Invariants
 *   FO1 A process has at most one term. Its memory shows whether the database went back only as
 *       long as no other process has written the books.
 *   FO2 When a term begins, all sessions of the process before have ended, and its later sessions
 *       can only read. So two processes never both commit, on any of their connections.
 *   FO3 After each connect, the writer makes one synchronous commit before it reads the state.
 *       Otherwise HQ could acknowledge a commit that is visible but not replicated.
 *   FO4 A process with another node.keys, account.key or records.key never begins a term.
 *   FO5 A promoted replica counts as the same database, unless it lacks something that this
 *       process has seen committed. */
#ifndef TRIB_HQ_TERM_H
#define TRIB_HQ_TERM_H

#include "hq/io/hqd.h"

#define TERM_LOST_SQLSTATE "TB010"

struct term {
	int32_t process; /* this process's random number, above 0 */
	char sign_key[65], keys_mac[65]; /* in hex */
};

/* Compute the values of term(). With failover, also prepare all connections to h->postgres: call it
 * before the first one, and again when h->is_ready becomes true. */
void term_prepare(const struct hqd *h);

/* A process has one HQ. */
const struct term *term(void);

#endif
