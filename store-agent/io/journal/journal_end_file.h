/* Records outside of SQLite where the journal ends, in DATA/journal.end.
 *
 * The agent writes the record after each commit and before any answer, without a sync. So the record
 * is never ahead of a sound journal, but after a power cut it may be behind. */
#ifndef TRIB_STORE_JOURNAL_END_FILE_H
#define TRIB_STORE_JOURNAL_END_FILE_H

#include "common/io/sqlite/wal_vfs.h"
#include "store-agent/io/journal/journal.h"

#define JOURNAL_END_FILE "journal.end"

struct end_record { /* as in the file */
	uint8_t seed[HEAD_BYTES]; /* of the journal's hash chain */
	struct position end;
	struct wal_position wal;
	uint64_t run_counter, run_id, run_last_id; /* run.h */
	uint64_t is_final; /* the agent has stopped, so the record is not behind */
	uint64_t checksum;
};

struct end_file {
	int fd; /* -1: not open */
	bool is_started;
	struct end_record record;
};

/* Lock the file, and read it. If it is new, damaged or of another journal, the record has only the
 * seed. ERR_EXISTS: another process has the lock. ERR_IO. err: JOURNAL_ERROR_BYTES. */
int MUST_CHECK end_file_open(struct end_file *f, const char *dir, const uint8_t seed[HEAD_BYTES],
			     char *err);

/* Begin to record, once the journal is known to be complete. Until then, nothing is written. */
void end_file_start(struct end_file *f, const struct position *end);
void end_file_write(struct end_file *f, const struct position *end, struct wal_position wal);

/* Make the record final, and unlock the file. */
void end_file_close(struct end_file *f);

#endif
