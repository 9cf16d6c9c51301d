#include "hq/member_check.h"

#include <limits.h>
#include <sodium.h>
#include <stdio.h>

#include "common/io/config/daemon_paths.h"
#include "hq/io/check/check_run.h"
#include "hq/io/members/member_vault.h"

#define NEWEST_SQL "SELECT trib.member_of(account) FROM trib.member_change ORDER BY no DESC LIMIT 1"

static bool can_decrypt(const struct records_key *key, const char *changes)
{
	json_t *record = member_vault_open(key, changes);
	bool can = record != NULL;

	json_decref(record);
	return can;
}

int member_check_main(const struct config *config)
{
	char path[PATH_MAX], why[KEYS_WHY_BYTES];
	const char *failure = NULL;
	struct records_key key;
	PGresult *rows;
	PGconn *conn;

	snprintf(path, sizeof(path), "%s/" RECORDS_KEY_FILE,
		 config_string(config, "hq", "data_dir"));
	if (secret_file_read(path, key.bytes, sizeof(key.bytes), why) < 0) {
		fprintf(stderr, "trib-hq: member-check: %s\n", why);
		return 1;
	}
	conn = check_connect(config_string(config, "hq", "postgres"));
	rows = PQexec(conn, NEWEST_SQL);
	if (PQresultStatus(rows) != PGRES_TUPLES_OK)
		failure = PQerrorMessage(conn);
	else if (PQntuples(rows) > 0 && !can_decrypt(&key, PQgetvalue(rows, 0, 0)))
		failure = RECORDS_KEY_FILE
			" in data_dir does not decrypt the members of this database";
	if (failure != NULL)
		fprintf(stderr, "trib-hq: member-check: %s\n", failure);
	else
		printf("{\"members_read\": %d}\n", PQntuples(rows));
	PQclear(rows);
	PQfinish(conn);
	sodium_memzero(&key, sizeof(key));
	return failure != NULL;
}
