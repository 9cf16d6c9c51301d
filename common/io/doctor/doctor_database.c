/* Checks HQ's database and its schema; trib-hq and tribctl call it. */
#include <stdlib.h>
#include <string.h>

#include "common/io/doctor/doctor.h"

#define VERSION_LEAST 150000

enum {
	VERSION_NUM,
	VERSION,
	FSYNC,
	FULL_PAGE_WRITES,
	IN_RECOVERY,
	READ_ONLY,
	WAITING
};

bool doctor_check_database(json_t *findings, const char *const row[DOCTOR_DATABASE_COLUMNS])
{
	bool is_fsync_off = strcmp(row[FSYNC], "on") != 0;
	bool is_unsafe = is_fsync_off || strcmp(row[FULL_PAGE_WRITES], "on") != 0;
	const char *code = NULL;
	bool can_commit;

	if (*row[IN_RECOVERY] == 't')
		code = "db_standby";
	else if (strcmp(row[READ_ONLY], "on") == 0)
		code = "db_read_only";
	else if (atoi(row[WAITING]) > 0)
		code = "db_commit_hangs";
	can_commit = code == NULL;
	if (can_commit && is_unsafe)
		code = "db_unsafe";
	else if (can_commit && atoi(row[VERSION_NUM]) < VERSION_LEAST)
		code = "db_old";
	doctor_add(findings, code == NULL ? DOCTOR_OK : DOCTOR_PROBLEM, "database",
		   code == NULL ? "db_ok" : code, "{s:s, s:s}", "server_version", row[VERSION],
		   "setting", is_fsync_off ? "fsync" : "full_page_writes");
	return can_commit;
}

void doctor_check_roles(json_t *findings, const char *names)
{
	if (names != NULL && *names != '\0')
		doctor_add(findings, DOCTOR_PROBLEM, "schema", "roles_lost", "{s:s}", "names",
			   names);
}

void doctor_check_schema(json_t *findings, int applied, int known)
{
	doctor_add(findings, applied == known ? DOCTOR_OK : DOCTOR_PROBLEM, "schema",
		   applied == known ? "schema_ok" :
		   applied < known  ? "schema_old" :
				      "schema_new",
		   "{s:i, s:i}", "applied", applied, "known", known);
}
