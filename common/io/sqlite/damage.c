#include "common/io/sqlite/damage.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"

#define SUFFIX "-damaged"
#define PATH_BYTES 4200

/* Split the database's path into its folder and the note's name in it. */
static bool path_of(sqlite3 *db, char dir[PATH_BYTES], const char **ret_name)
{
	const char *path = sqlite3_db_filename(db, "main");
	char *slash;

	if (path == NULL || snprintf(dir, PATH_BYTES, "%s" SUFFIX, path) >= PATH_BYTES)
		return false;
	slash = strrchr(dir, '/');
	if (slash == NULL)
		return false;
	*slash = '\0';
	*ret_name = slash + 1;
	return true;
}

bool damage_note(sqlite3 *db)
{
	int code = sqlite3_errcode(db) & 0xff;
	const char *why = sqlite3_errmsg(db), *name;
	char dir[PATH_BYTES];

	if (code != SQLITE_CORRUPT && code != SQLITE_NOTADB)
		return false;
	if (path_of(db, dir, &name) && file_write(dir, name, why, strlen(why), 0600) < 0)
		log_event(LOG_LEVEL_ERROR, "note_not_written", "file=%s/%s", dir, name);
	return true;
}

void damage_review(sqlite3 *db)
{
	sqlite3_stmt *q = NULL;
	char path[PATH_BYTES];
	const char *name;

	if (!path_of(db, path, &name))
		return;
	path[strlen(path)] = '/'; /* name follows: the whole path again */
	if (access(path, F_OK) != 0)
		return;
	if (sqlite3_prepare_v2(db, "PRAGMA quick_check(1)", -1, &q, NULL) == SQLITE_OK &&
	    sqlite3_step(q) == SQLITE_ROW &&
	    strcmp((const char *)sqlite3_column_text(q, 0), "ok") == 0)
		(void)unlink(path);
	sqlite3_finalize(q);
}

bool damage_read(const char *dir, const char *name, char *ret, size_t cap)
{
	char note[256];
	size_t len;

	snprintf(note, sizeof(note), "%s" SUFFIX, name);
	if (file_read(dir, note, ret, cap - 1, &len) < 0)
		return false;
	ret[len] = '\0';
	return true;
}
