/* Describes how to connect to the replica of `postgres_reports`, and judges whether a session there
 * may serve a report. It has no state, so threads and the books check's process use it too.
 *
 * docs/internals/reports/replica.md has the design. */
#ifndef TRIB_HQ_REPLICA_SESSION_H
#define TRIB_HQ_REPLICA_SESSION_H

#include <libpq-fe.h>
#include <stdbool.h>
#include <stdint.h>

#include "common/io/config/config.h"

/* A session with this option stays on the server that its connection string chooses. */
#define REPLICA_SESSION " -c default_transaction_read_only=on"

enum replica_state {
	REPLICA_UNKNOWN, /* none is configured, or HQ has not looked yet */
	REPLICA_USABLE,
	REPLICA_DOWN,
	REPLICA_LAGS,
	REPLICA_FOREIGN, /* it has no heartbeat of the present primary */
	REPLICA_NO_STANDBY,
};

/* What a replica is compared with. It holds in all processes of this machine. */
struct replica_reference {
	int64_t source; /* of the primary's heartbeats */
	int64_t clock_offset_ms; /* hq_mono_ms() plus this is not behind the primary's clock */
	int64_t lag_max_ms;
};

/* A statement without parameters, whose result replica_judge() reads. It also makes trib.as_of()
 * return the time of the replica's heartbeat, for the rest of the session. */
extern const char *const replica_look_sql;

struct replica_look {
	enum replica_state state;
	int64_t as_of_ms, lag_ms; /* set if it is usable or lags; as_of_ms by the primary's clock */
	bool cancels; /* its settings let the replay cancel long queries */
};

struct replica_look replica_judge(const struct replica_reference *ref, const PGresult *rows);

/* Block until the session sees everything that the primary had committed before this call. Returns
 * false if that takes longer than the allowed lag, or if the server is not usable. The session must
 * not be in a transaction. */
bool replica_await(const struct replica_reference *ref, PGconn *conn, int64_t *ret_as_of_ms);

/* Returns the connection string of the replica, for free(); NULL if there is none. It is `postgres`
 * with the parameters of `postgres_reports` in place of its own. With is_for_users, a login of
 * `postgres_users` is kept, so that users' queries have no more rights than on the primary. */
char *replica_conninfo(const struct config *c, bool is_for_users);

#endif
