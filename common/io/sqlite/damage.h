/* Records that SQLite found a database file damaged, so that the finding survives a restart.
 *
 * The daemon exits when it finds damage. After its restart, it may work until it reads the damaged
 * page again, so without a record it would appear healthy. The record (the "note") is a file beside
 * the database, NAME-damaged. Removing NAME* therefore removes the note too.
 */
#ifndef TRIB_IO_DAMAGE_H
#define TRIB_IO_DAMAGE_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stddef.h>

/* Whether db's last error says that its file is damaged. If so, leave the note. */
bool damage_note(sqlite3 *db);

/* At the start: if there is a note, check the whole file, and remove the note if it is sound. */
void damage_review(sqlite3 *db);

/* Read the note of dir/name: what SQLite said. False: there is none. */
bool damage_read(const char *dir, const char *name, char *ret, size_t cap);

#endif
