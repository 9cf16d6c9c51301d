#include "hq/io/db/replica_session.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/pg/sqltext.h"
#include "hq/io/clock.h"
#include "hq/io/db/replica_session.sql.h"

#define POLL_MS 100

const char *const replica_look_sql = look_at_replica_sql;

struct replica_look replica_judge(const struct replica_reference *ref, const PGresult *rows)
{
	struct replica_look l = { .cancels = pg_bool(rows, 0, LOOK_AT_REPLICA_CANCELS) };

	if (!pg_bool(rows, 0, LOOK_AT_REPLICA_IS_STANDBY)) {
		l.state = REPLICA_NO_STANDBY;
	} else if (pg_int(rows, 0, LOOK_AT_REPLICA_SOURCE) != ref->source) {
		l.state = REPLICA_FOREIGN;
	} else {
		l.as_of_ms = pg_int(rows, 0, LOOK_AT_REPLICA_AT_MS);
		/* A heartbeat from the future is from before the primary's clock went backwards. */
		l.lag_ms = llabs(hq_mono_ms() + ref->clock_offset_ms - l.as_of_ms);
		l.state = l.lag_ms > ref->lag_max_ms ? REPLICA_LAGS : REPLICA_USABLE;
	}
	return l;
}

/* A heartbeat with a later time was committed later, and a replica replays commits in their order. */
bool replica_await(const struct replica_reference *ref, PGconn *conn, int64_t *ret_as_of_ms)
{
	const int64_t began_ms = hq_mono_ms();

	while (hq_mono_ms() - began_ms <= ref->lag_max_ms) {
		PGresult *rows = PQexec(conn, replica_look_sql);
		struct replica_look l = { .state = REPLICA_DOWN };

		if (PQresultStatus(rows) == PGRES_TUPLES_OK)
			l = replica_judge(ref, rows);
		PQclear(rows);
		if (l.state != REPLICA_USABLE)
			return false;
		if (l.as_of_ms > began_ms + ref->clock_offset_ms + 1) { /* both are rounded down */
			*ret_as_of_ms = l.as_of_ms;
			return true;
		}
		(void)poll(NULL, 0, POLL_MS);
	}
	return false;
}

/* ---- the connection string ---- */

static bool is_one_of(const char *keyword, const char *const *keywords)
{
	while (*keywords != NULL && strcmp(*keywords, keyword) != 0)
		keywords++;
	return *keywords != NULL;
}

/* Add the parameters of a connection string, except the omitted ones. libpq takes the last of two
 * with the same keyword. */
static void add_parameters(struct sqltext *t, const char *conninfo, const char *const *omitted)
{
	PQconninfoOption *all = PQconninfoParse(conninfo, NULL);

	for (const PQconninfoOption *o = all; o != NULL && o->keyword != NULL; o++) {
		if (o->val == NULL || is_one_of(o->keyword, omitted))
			continue;
		sqltext_addf(t, " %s='", o->keyword);
		for (const char *p = o->val; *p != '\0'; p++)
			sqltext_addf(t, "%s%c", *p == '\'' || *p == '\\' ? "\\" : "", *p);
		sqltext_add(t, "'");
	}
	PQconninfoFree(all);
}

char *replica_conninfo(const struct config *c, bool is_for_users)
{
	static const char *const server[] = { "host", "hostaddr", "port", "target_session_attrs",
					      NULL };
	static const char *const login[] = { "user",   "password",    "passfile", "sslcert",
					     "sslkey", "sslpassword", NULL };
	static const char *const none[] = { NULL };
	bool has_own_login = is_for_users && config_has(c, "hq", "postgres_users");
	struct sqltext t = { 0 };

	if (!config_has(c, "hq", "postgres_reports"))
		return NULL;
	sqltext_add(&t, "target_session_attrs=prefer-standby");
	add_parameters(&t, config_string(c, "hq", has_own_login ? "postgres_users" : "postgres"),
		       server);
	add_parameters(&t, config_string(c, "hq", "postgres_reports"),
		       has_own_login ? login : none);
	return t.data;
}
