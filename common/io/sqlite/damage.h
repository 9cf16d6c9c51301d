/* Records that SQLite found a database file damaged, so that the finding survives a restart.
 *
 * The daemon exits when it finds damage. After its restart, it may work until it reads the damaged
 * page again, so without a record it would appear healthy. The record (the "note") is a file beside
 * the database, NAME-damaged. Removing NAME* therefore removes the note too. A second note,
 * NAME-corrected, has the time at which a single wrong bit was last corrected.
 */
#ifndef TRIB_IO_DAMAGE_H
#define TRIB_IO_DAMAGE_H

#include <sqlite3.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Whether db's last error says that its file is damaged. If so, leave the note. */
bool damage_note(sqlite3 *db);
void damage_note_page(sqlite3 *db, uint32_t page);

/* At the start: if there is a note, check the whole file, and remove the note if it is sound.
 * False: the note stays. */
bool damage_review(sqlite3 *db);

/* Read the note of dir/name: what SQLite said. False: there is none. */
bool damage_read(const char *dir, const char *name, char *ret, size_t cap);

/* Log and note that a bit of the database at `path`, or of its WAL, was corrected. */
void damage_note_correction(const char *path);

/* When that last happened to dir/name; 0: never. */
int64_t damage_corrected_ms(const char *dir, const char *name);

#endif
