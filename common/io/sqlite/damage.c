#include "common/io/sqlite/damage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/sqlite/schema.h"
#include "common/io/sqlite/wal_vfs.h"

#define DAMAGED "-damaged"
#define CORRECTED "-corrected"
#define PATH_BYTES 4200

static void write_note(const char *database, const char *suffix, const char *text)
{
	char dir[PATH_BYTES], *name;

	snprintf(dir, sizeof(dir), "%s%s", database != NULL ? database : "", suffix);
	name = strrchr(dir, '/');
	if (name == NULL)
		return;
	*name++ = '\0';
	if (file_write(dir, name, text, strlen(text), 0600) < 0)
		log_event(LOG_LEVEL_ERROR, "note_not_written", "file=%s/%s", dir, name);
}

static bool read_note(const char *dir, const char *name, const char *suffix, char *ret, size_t cap)
{
	char note[256];
	size_t len;

	snprintf(note, sizeof(note), "%s%s", name, suffix);
	if (file_read(dir, note, ret, cap - 1, &len) < 0)
		return false;
	ret[len] = '\0';
	return true;
}

bool damage_note(sqlite3 *db)
{
	int code = sqlite3_errcode(db) & 0xff;

	if (code != SQLITE_CORRUPT && code != SQLITE_NOTADB &&
	    sqlite3_extended_errcode(db) != SQLITE_IOERR_CORRUPTFS)
		return false;
	write_note(sqlite3_db_filename(db, "main"), DAMAGED, sqlite3_errmsg(db));
	return true;
}

void damage_note_page(sqlite3 *db, uint32_t page)
{
	char text[32];

	snprintf(text, sizeof(text), "page %u", page);
	write_note(sqlite3_db_filename(db, "main"), DAMAGED, text);
}

bool damage_review(sqlite3 *db)
{
	char path[PATH_BYTES];
	uint32_t page = 1;

	snprintf(path, sizeof(path), "%s" DAMAGED, sqlite3_db_filename(db, "main"));
	if (access(path, F_OK) != 0)
		return true;
	if (wal_vfs_check_pages(db, &page, UINT32_MAX) < 0 ||
	    sqlite_read_int(db, "SELECT quick_check = 'ok' FROM pragma_quick_check") != 1)
		return false;
	(void)unlink(path);
	return true;
}

bool damage_read(const char *dir, const char *name, char *ret, size_t cap)
{
	return read_note(dir, name, DAMAGED, ret, cap);
}

void damage_note_correction(const char *path)
{
	char text[32];

	log_event(LOG_LEVEL_ERROR, "bit_corrected", "file=%s", path);
	snprintf(text, sizeof(text), "%lld", (long long)time(NULL));
	write_note(path, CORRECTED, text);
}

int64_t damage_corrected_ms(const char *dir, const char *name)
{
	char text[12];

	if (!read_note(dir, name, CORRECTED, text, sizeof(text)))
		return 0;
	return llabs(strtoll(text, NULL, 10)) * 1000;
}
