/* Watches the free space of the data folder's file system, and manages the ballast file.
 *
 * About once a second, this module reports the free space to the core. It creates or removes
 * DATA/ballast when the core asks for it. agent_disk.h has the rules. */
#ifndef TRIB_STORE_DISK_H
#define TRIB_STORE_DISK_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "store-agent/core/agent_disk.h"

#define BALLAST_FILE "ballast"

struct store;

struct disk {
	ev_timer poll;
	enum agent_ballast ballast;
	bool is_full; /* a write failed for lack of space; the next poll reports it */
	bool is_reported_full; /* that is logged already; until there is space again */
	bool is_stat_failing;
};

/* Look for the ballast that belongs to this reserve; remove one of another size. */
void disk_init(struct store *s, uint64_t reserve_bytes);

/* Report the free space to the core now, and then every second. */
void disk_start(struct store *s);
void disk_stop(struct store *s);

/* A write found the disk full: log it, and notify the core before the loop sleeps. `doing` names
 * the write in the log. */
void disk_saw_full(struct store *s, const char *doing);

/* Whether a salvage of the journal would certainly fit onto the disk. */
bool disk_fits_salvage(const struct store *s);

/* Effects of the core. */
void disk_make_ballast(struct store *s, uint64_t bytes);
void disk_give_up_ballast(struct store *s);
void disk_report(struct store *s); /* log the core's new level */

#endif
