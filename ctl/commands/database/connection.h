/* For the commands that connect to PostgreSQL themselves, and not to HQ. */
#ifndef TRIB_CTL_CONNECTION_H
#define TRIB_CTL_CONNECTION_H

#include <libpq-fe.h>

#include "ctl/args.h"

#define DATABASE_OPTION                                                          \
	{ "postgres", "CONNINFO", false, "the database; default: TRIB_POSTGRES", \
	  "数据库连接串，默认取 TRIB_POSTGRES" }

/* Switches JIT off for all logins of this database, unless a DBA has set it there. Our views have large plans with
 * high estimates, so compiling them takes longer than running them. */
#define DATABASE_NO_JIT_SQL                                                                            \
	"DO $$ BEGIN IF NOT EXISTS (SELECT FROM pg_db_role_setting s"                                  \
	" JOIN pg_database d ON d.oid = s.setdatabase, unnest(s.setconfig) v"                          \
	" WHERE d.datname = current_database() AND s.setrole = 0 AND v LIKE 'jit=%')"                  \
	" THEN EXECUTE format('ALTER DATABASE %I SET jit = off', current_database()); END IF;"         \
	" EXCEPTION WHEN insufficient_privilege THEN RAISE WARNING"                                    \
	" 'reports are slow until the owner runs ALTER DATABASE % SET jit = off', current_database();" \
	" END $$"

/* EXIT_OK, or EXIT_USAGE after an error message. libpq's own message could quote a password. */
int MUST_CHECK database_check_conninfo(const struct args *args, const char *conninfo);

/* Connect to the database that the command's DATABASE_OPTION names. EXIT_OK: call PQfinish(*ret).
 * Otherwise it has printed why not. */
int MUST_CHECK database_connect(const struct args *args, PGconn **ret);

/* Print the first line of PostgreSQL's message, and return the exit code for it. */
int database_report(PGconn *pg, const PGresult *res, const char *what);

/* EXIT_OK, or EXIT_DENIED after an error message. */
int MUST_CHECK database_require_superuser(const PGconn *pg);

/* Print that the database is of another checkout. `file` names what differs. */
void database_report_other_checkout(const char *file);

/* EXIT_OK, or another exit code after an error message. An empty database passes, as does another release. */
int MUST_CHECK database_require_same_checkout(PGconn *pg);

#endif
