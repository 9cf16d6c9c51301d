/* Decides what the store may still do when its disk fills up.
 *
 * The agent refuses verbs in three levels, so that the last free space is left for cancels and the
 * day's close. R is the configured reserve. F is the free space of the file system. The ballast is
 * a file of R/8, which the agent deletes to gain some last space.
 *
 *   F                        R = 64 MiB   what happens
 *   above 5/4 R              80 MiB       a ballast is made where there is none
 *   below R                  64 MiB       level 1: no spends; ends at 9/8 R
 *   below R/2                32 MiB       level 2: no top-ups, refunds, new cards; ends at 5/8 R
 *   below R/4                16 MiB       the ballast is deleted: F grows by R/8
 *   below R/16, no ballast    4 MiB       level 3: no cancels, no day's close; ends at 3/16 R
 *
 * For each command, a commit writes a few pages of 4 KiB to SQLite's log. At about 1000 pages,
 * SQLite copies the log to the database, where new pages need space a second time. When level 3
 * begins, there is still enough space to copy the whole log. The agent writes down messages and
 * acks at every level.
 *
 * Invariants
 *   U1  Deleting the ballast ends no level, because R/4 + R/8 is below R/2.
 *   U2  Creating the ballast begins no level, because 5/4 R - R/8 is 9/8 R.
 *   U3  Level 3 never begins while there is a ballast, even if the disk fills up suddenly.
 *   U4  A level ends R/8 above the limit at which it began. Otherwise free space near the limit
 *       would change the level all the time.
 *   U5  If a write fails for lack of space, the agent deletes the ballast and stays at level 2 or
 *       higher, whatever the file system reports as free. (The cause may be a quota, or another
 *       process's files.) This ends when the agent can create a ballast again, at first of twice
 *       its size, or when creating it fails for a reason other than space.
 *   U6  Fewer than 64 free inodes mean level 1, and fewer than 16 mean level 2. The open files need
 *       no more inodes, but the next start does. */
#ifndef TRIB_AGENT_DISK_H
#define TRIB_AGENT_DISK_H

#include <stdbool.h>
#include <stdint.h>

#define AGENT_DISK_RETRY_MS 2000u /* between attempts to make a ballast */
#define AGENT_DISK_UNKNOWN UINT64_MAX

enum agent_ballast {
	AGENT_BALLAST_NONE,
	AGENT_BALLAST_KEPT,
	AGENT_BALLAST_IMPOSSIBLE, /* the file system can't make such a file */
};

enum agent_disk_wish {
	AGENT_DISK_NOTHING,
	AGENT_DISK_MAKE_BALLAST,
	AGENT_DISK_GIVE_UP_BALLAST,
};

struct agent_disk_facts {
	uint64_t free_bytes, free_inodes; /* for this process; or AGENT_DISK_UNKNOWN */
	enum agent_ballast ballast; /* when free_bytes was read */
	bool is_full; /* a write failed for lack of space since the last facts */
};

struct agent_disk {
	uint64_t reserve_bytes; /* 0: not watched */
	unsigned level; /* 0: enough space */
	uint64_t free_bytes;
	bool is_full; /* U5 */
	uint64_t retry_ms; /* monotonic: make no ballast before */
	unsigned reported_level; /* the level that io knows */
};

void agent_disk_init(struct agent_disk *d, uint64_t reserve_bytes);

/* Set the level by these facts. Returns what io has to do about the ballast. */
enum agent_disk_wish agent_disk_judge(struct agent_disk *d, const struct agent_disk_facts *f,
				      uint64_t now_ms);

/* Size of the ballast for that reserve. */
uint64_t agent_ballast_bytes(uint64_t reserve_bytes);

#endif
