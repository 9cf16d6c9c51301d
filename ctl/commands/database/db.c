/* `tribctl db`: migrates HQ's database, and limits the logins for reports. */
#include <errno.h>
#include <jansson.h>
#include <libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/fault.h"
#include "ctl/commands/database/connection.h"
#include "ctl/migrations.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define WAIT_MS 200
#define ADMIT_USERS CALL_IF_THERE("trib.admit_users()")
#define ADMIT_CRM CALL_IF_THERE("trib.admit_crm()")
#define LOCK_NOT_AVAILABLE "55P03" /* SQLSTATE */
#define DEADLOCK_DETECTED "40P01"
#define DEADLOCK_RETRIES 3

/* Any login may take any advisory lock, and could block migrations that way. So we wait for the
 * lock only if its holder is allowed to run migrations. The key is an arbitrary number that no
 * other program locks. */
#define LOCK_SQL                                                                          \
	"SELECT CASE WHEN pg_try_advisory_lock(key) THEN true ELSE NOT EXISTS ("          \
	"SELECT 1 FROM pg_locks l JOIN pg_stat_activity a USING (pid)"                    \
	" WHERE l.locktype = 'advisory' AND l.granted AND a.datname = current_database()" \
	" AND l.objsubid = 1 AND l.classid::int8 << 32 | l.objid::int8 = key"             \
	" AND has_database_privilege(a.usesysid, current_database(), 'CREATE')) END"      \
	" FROM (VALUES (7310570061)) AS lock (key)"

/* Run statements without parameters or results. ret_state gets the SQLSTATE of a failure. */
static int run_and_keep(PGconn *pg, const char *sql, const char *what, char ret_state[6])
{
	PGresult *res = PQexec(pg, sql);
	ExecStatusType status = PQresultStatus(res);
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	int r = EXIT_OK;

	if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK && status != PGRES_EMPTY_QUERY)
		r = database_report(pg, res, what);
	snprintf(ret_state, 6, "%s", state != NULL ? state : "");
	PQclear(res);
	return r;
}

static int run_sql(PGconn *pg, const char *sql, const char *what)
{
	char state[6];

	return run_and_keep(pg, sql, what, state);
}

/* One migrator at a time; the lock ends with the connection. If somebody who may not migrate holds it,
 * and two migrate at once, one of them fails: a migration's number is recorded only once. */
static int take_lock(PGconn *pg)
{
	const struct timespec pause = { .tv_nsec = WAIT_MS * 1000000L };

	for (bool is_reported = false;; is_reported = true) {
		PGresult *res = PQexec(pg, LOCK_SQL);
		bool is_known = PQresultStatus(res) == PGRES_TUPLES_OK;
		bool is_ours = is_known && *PQgetvalue(res, 0, 0) == 't';
		int r = is_known ? EXIT_OK : database_report(pg, res, T("advisory lock", "咨询锁"));

		PQclear(res);
		if (is_ours || !is_known)
			return r;
		if (!is_reported)
			say(T("waiting for another migration to end", "等待另一个迁移结束"));
		nanosleep(&pause, NULL);
	}
}

/* Check that the database's migrations are the same as the files. *ret: how many it has. */
static int compare_applied(PGconn *pg, const struct migrations *m, size_t *ret)
{
	PGresult *res;
	size_t n;
	int r = EXIT_FAILED;

	*ret = 0;
	res = PQexec(pg, "SELECT to_regclass('trib.schema_migration') IS NOT NULL");
	if (PQresultStatus(res) != PGRES_TUPLES_OK) {
		r = database_report(pg, res, "schema_migration");
		PQclear(res);
		return r;
	}
	n = *PQgetvalue(res, 0, 0) == 't';
	PQclear(res);
	if (n == 0)
		return EXIT_OK;
	/* With to_jsonb(), a table that lacks the column is refused with the same message. */
	res = PQexec(pg, "SELECT version, name, hash, to_jsonb(m)->>'schema_hash'"
			 " FROM trib.schema_migration m ORDER BY version");
	if (PQresultStatus(res) != PGRES_TUPLES_OK) {
		r = database_report(pg, res, "schema_migration");
		goto done;
	}
	n = (size_t)PQntuples(res);
	for (size_t i = 0; i < n; i++) {
		const char *version = PQgetvalue(res, (int)i, 0),
			   *name = PQgetvalue(res, (int)i, 1);

		if (i >= m->n || atoi(version) != m->list[i].version) {
			say(T("the database has migration %s (%s), which this version does not "
			      "know; install the newer version",
			      "数据库已执行迁移 %s（%s），而本版本没有该迁移，请安装更新的版本"),
			    version, name);
			goto done;
		}
		if (strcmp(PQgetvalue(res, (int)i, 2), m->list[i].hash) != 0) {
			database_report_other_checkout(m->list[i].file);
			goto done;
		}
	}
	if (n == m->n && strcmp(PQgetvalue(res, (int)n - 1, 3), m->schema_hash) != 0) {
		database_report_other_checkout("schema/");
		goto done;
	}
	*ret = n;
	r = EXIT_OK;
done:
	PQclear(res);
	return r;
}

/* Record the migration in trib.schema_migration. This must come after the migration itself, because
 * the first one creates the schema trib. schema_hash is NULL unless the migration has applied schema/. */
static int record(PGconn *pg, const struct migration *m, const char *schema_hash)
{
	const char *params[4];
	char version[16];
	PGresult *res;
	int r = run_sql(pg,
			"CREATE SCHEMA IF NOT EXISTS trib;"
			"CREATE TABLE IF NOT EXISTS trib.schema_migration ("
			"version int PRIMARY KEY, name text NOT NULL, hash text NOT NULL, "
			"schema_hash text, applied_at timestamptz NOT NULL DEFAULT now())",
			"schema_migration");

	if (r != EXIT_OK)
		return r;
	snprintf(version, sizeof(version), "%d", m->version);
	params[0] = version;
	params[1] = m->name;
	params[2] = m->hash;
	params[3] = schema_hash;
	res = PQexecParams(pg,
			   "INSERT INTO trib.schema_migration (version, name, hash, schema_hash) "
			   "VALUES ($1, $2, $3, $4)",
			   4, NULL, params, NULL, NULL, 0);
	if (PQresultStatus(res) != PGRES_COMMAND_OK)
		r = database_report(pg, res, "schema_migration");
	PQclear(res);
	return r;
}

/* Call a function of the database, if it has it: a new database gets it with its last migration. */
#define CALL_IF_THERE(name)                                      \
	"DO $$ BEGIN IF to_regprocedure('" name "') IS NOT NULL" \
	" THEN PERFORM " name "; END IF; END $$"

/* A login that reads reports can keep its transaction open for ever. A migration that waits for it
 * would hold up trib-hq, too, so we give up after a while: by default, or after the session's own
 * lock_timeout. */
#define BEGIN_SQL                                                            \
	"BEGIN; SET LOCAL client_min_messages = warning; SELECT set_config(" \
	"'lock_timeout', coalesce(nullif(current_setting('lock_timeout'), '0'), '20s'), true)"
#define OPEN_SQL                                                                                    \
	"SELECT string_agg(DISTINCT format('%s (pid %s)', a.usename, a.pid), ', ')"                 \
	" FROM pg_locks l JOIN pg_stat_activity a USING (pid) WHERE a.datname = current_database()" \
	" AND l.locktype = 'relation' AND l.granted AND a.pid <> pg_backend_pid()"

/* Report the open transactions that a migration may have waited for. */
static void report_open(PGconn *pg)
{
	PGresult *res = PQexec(pg, OPEN_SQL);

	if (PQresultStatus(res) == PGRES_TUPLES_OK && !PQgetisnull(res, 0, 0))
		say(T("open transactions: %s; end them by select pg_terminate_backend(PID), and "
		      "migrate again",
		      "未结束的事务：%s。请执行 select pg_terminate_backend(PID) 结束它们，然后重新迁移"),
		    PQgetvalue(res, 0, 0));
	PQclear(res);
}

/* Run a file within the open transaction. ret_state gets the SQLSTATE of a failure. */
static int run_file(PGconn *pg, const char *file, const char *text, char ret_state[6])
{
	int r = run_and_keep(pg, text, file, ret_state);

	if (r == EXIT_OK && PQtransactionStatus(pg) != PQTRANS_INTRANS)
		return say_failed(T("%s ends its own transaction", "%s 自行结束了事务"), file);
	return r;
}

/* While a migration moves a table in steps, stubs replace trib.open_books() and the views of that table.
 * schema/ would overwrite the stubs before the first step, so it must wait for the next migration. */
#define NO_STEPS_SQL                                                                        \
	"DO $$ BEGIN IF to_regproc('trib.migration_step') IS NOT NULL THEN RAISE EXCEPTION" \
	" 'a migration with steps cannot apply schema/: add a further migration';"          \
	" END IF; END $$"

/* Apply one migration in one transaction, together with schema/ if it is the newest.
 * schema/ locks all views, so it can deadlock with a query of a running HQ; then we retry. */
static int apply(PGconn *pg, const struct migrations *all, const struct migration *m, int retries)
{
	bool is_newest = m == &all->list[all->n - 1];
	int r = run_sql(pg, BEGIN_SQL, m->file);
	char state[6] = "";

	if (r == EXIT_OK)
		r = run_file(pg, m->file, m->text, state);
	if (r == EXIT_OK && is_newest)
		r = run_sql(pg, NO_STEPS_SQL, m->file);
	for (size_t i = 0; r == EXIT_OK && is_newest && i < all->n_schema; i++)
		r = run_file(pg, all->schema[i].file, all->schema[i].text, state);
	if (r == EXIT_OK)
		r = record(pg, m, is_newest ? all->schema_hash : NULL);
	if (r == EXIT_OK)
		r = run_sql(pg, ADMIT_USERS ";" ADMIT_CRM ";" CALL_IF_THERE("trib.keep_grants()"),
			    m->file);
	if (r == EXIT_OK)
		return run_sql(pg, "COMMIT", m->file);
	if (PQtransactionStatus(pg) != PQTRANS_IDLE)
		PQclear(PQexec(pg, "ROLLBACK"));
	if (strcmp(state, DEADLOCK_DETECTED) == 0 && retries > 0) {
		say(T("%s: trying again", "%s：正在重试"), m->file);
		return apply(pg, all, m, retries - 1);
	}
	if (strcmp(state, LOCK_NOT_AVAILABLE) == 0)
		report_open(pg);
	return r;
}

/* A migration that moves a large table leaves a function behind, trib.migration_step(). Each call
 * moves a part, in its own transaction. It returns the number of rows done and the total, or NULL
 * once all are done. After an interruption, the next `db migrate` continues here. */
#define STEP_SQL "SELECT done, total FROM trib.migration_step()"

static int take_step(PGconn *pg, const char *file, bool *ret_is_done)
{
	bool is_locked = false;
	PGresult *res;
	int r = run_sql(pg, BEGIN_SQL, file);

	if (r != EXIT_OK)
		return r;
	res = PQexec(pg, STEP_SQL);
	if (PQresultStatus(res) != PGRES_TUPLES_OK) {
		const char *found = PQresultErrorField(res, PG_DIAG_SQLSTATE);

		r = database_report(pg, res, file);
		is_locked = found != NULL && strcmp(found, LOCK_NOT_AVAILABLE) == 0;
	}
	*ret_is_done = r == EXIT_OK && PQgetisnull(res, 0, 0);
	if (r == EXIT_OK && !*ret_is_done)
		say(T("%s: %s of %s rows moved", "%s：已移动 %s 行，共 %s 行"), file,
		    PQgetvalue(res, 0, 0), PQgetvalue(res, 0, 1));
	PQclear(res);
	if (r == EXIT_OK && *ret_is_done)
		r = run_sql(pg, "DROP FUNCTION trib.migration_step()", file);
	if (r == EXIT_OK)
		return run_sql(pg, "COMMIT", file);
	if (PQtransactionStatus(pg) != PQTRANS_IDLE)
		PQclear(PQexec(pg, "ROLLBACK"));
	if (is_locked)
		report_open(pg);
	return r;
}

/* Take all steps that the last migration has left. */
static int take_steps(PGconn *pg, const char *file)
{
	PGresult *res = PQexec(pg, "SELECT to_regproc('trib.migration_step') IS NULL");
	bool is_done = PQresultStatus(res) == PGRES_TUPLES_OK && *PQgetvalue(res, 0, 0) == 't';
	int r = PQresultStatus(res) == PGRES_TUPLES_OK ? EXIT_OK : database_report(pg, res, file);

	PQclear(res);
	while (r == EXIT_OK && !is_done) {
		r = take_step(pg, file, &is_done);
		FAULT_POINT("ctl.migration_step");
	}
	return r;
}

/* Apply the missing migrations. Then print all that the database has, also if one failed. */
static int migrate(struct ctl *ctl, PGconn *pg, const struct migrations *m)
{
	json_t *rows = json_array();
	size_t n_applied = 0;
	int r = take_lock(pg), printed;

	if (r == EXIT_OK)
		r = compare_applied(pg, m, &n_applied);
	if (r == EXIT_OK) /* on each run, because a dump does not keep the setting */
		r = run_sql(pg, DATABASE_NO_JIT_SQL, "jit");
	if (r == EXIT_OK) /* roles are no part of a dump that was restored */
		r = run_sql(pg,
			    ADMIT_USERS ";" CALL_IF_THERE("trib.give_back_grants()") ";" ADMIT_CRM,
			    T("the reports' roles", "报表角色"));
	if (r != EXIT_OK) {
		json_decref(rows);
		return r;
	}
	for (size_t i = 0; i < m->n && r == EXIT_OK; i++) {
		if (i >= n_applied)
			r = apply(pg, m, &m->list[i], DEADLOCK_RETRIES);
		if (r == EXIT_OK && i + 1 >= n_applied)
			r = take_steps(pg, m->list[i].file);
		if (r == EXIT_OK)
			(void)json_array_append_new(
				rows, json_pack("{s:i, s:s, s:s}", "version", m->list[i].version,
						"name", m->list[i].name, "state",
						i < n_applied ? "present" : "applied"));
	}
	printed = output_print(ctl, rows);
	json_decref(rows);
	return r != EXIT_OK ? r : printed;
}

static int db_migrate(struct ctl *ctl, const struct args *args)
{
	struct migrations m = { .n = 0 };
	PGconn *pg = NULL;
	int r = database_connect(args, &pg);

	if (r != EXIT_OK)
		return r;
	r = migrations_load(args_value(args, "dir"), &m);
	if (r == EXIT_OK)
		r = migrate(ctl, pg, &m);
	/* The server's process may outlive this one, and would make the next migration wait. */
	PQclear(PQexec(pg, "SELECT pg_advisory_unlock_all()"));
	PQfinish(pg);
	migrations_finish(&m);
	return r;
}

static int db_protect(struct ctl *ctl, const struct args *args)
{
	static const char sql[] =
#include "protect.sql.h"
		;
	PGresult *res;
	json_t *rows;
	PGconn *pg = NULL;
	int r = database_connect(args, &pg);

	if (r != EXIT_OK)
		return r;
	r = database_require_same_checkout(pg);
	if (r != EXIT_OK) {
		PQfinish(pg);
		return r;
	}
	res = PQexec(pg, sql); /* one transaction; the result is that of the last statement */
	if (PQresultStatus(res) == PGRES_TUPLES_OK) {
		rows = json_array();
		for (int i = 0; i < PQntuples(res); i++)
			(void)json_array_append_new(
				rows, json_pack("{s:s, s:s, s:i}", "login", PQgetvalue(res, i, 0),
						"regions", PQgetvalue(res, i, 1), "connections_max",
						atoi(PQgetvalue(res, i, 2))));
		r = output_print(ctl, rows);
		json_decref(rows);
	} else {
		r = database_report(pg, res, "db protect");
	}
	PQclear(res);
	PQfinish(pg);
	return r;
}

const struct command db_commands[] = {
	{ .verb = { "migrate", db_migrate },
	  .options = { DATABASE_OPTION,
		       { "dir", "DIR", false,
			 "where the migrations are; default: as installed, else ./migrations",
			 "迁移脚本目录，默认为安装位置，其次为 ./migrations" } },
	  .en = "Bring HQ's database to this version",
	  .zh = "将总部数据库升级到当前版本",
	  .more_en = "Each NNNN_name.sql runs once, in order, in a transaction of its own. Put a\n"
		     "password into PGPASSFILE or PGPASSWORD, not into CONNINFO.",
	  .more_zh = "每个 NNNN_名称.sql 按顺序各执行一次，各自为一个事务。密码应放在 PGPASSFILE\n"
		     "或 PGPASSWORD 中，而不是写在 CONNINFO 里。" },
	{ .verb = { "protect", db_protect },
	  .options = { DATABASE_OPTION },
	  .en = "Limit the logins for reports, and list which regions each sees",
	  .zh = "限制报表账号，并列出各账号可见的区域",
	  .more_en =
		  "A login that can only read can still use up the database's connections, locks or disk,\n"
		  "and then nothing is booked any more. Run this as a superuser of PostgreSQL, and again\n"
		  "after you made a login. Stricter limits that you set yourself stay. The database's owner\n"
		  "can run it too: it then warns of each limit that only a superuser can set.",
	  .more_zh =
		  "只读登录仍可能占满数据库的连接、锁或磁盘，导致无法入账。请以 PostgreSQL 超级用户执行，\n"
		  "每次新建登录后再执行一次。自行设置的更严格的限制保持不变。数据库所有者也可以执行，\n"
		  "此时会逐项提示只有超级用户才能设置的限制。" },
	{ 0 },
};
