/* Monitors the backups that deploy/system/backup makes, and controls whether commits wait for Barman's
 * receiver.
 *
 * hq/core/receiver.h decides this, and this module sets PostgreSQL's `synchronous_standby_names`
 * accordingly. It has a connection of its own, because any other connection may be blocked by a
 * commit that waits for a failed receiver.
 *
 * With failover, that setting is Patroni's, and this module only monitors. ALTER SYSTEM would
 * override Patroni for good, which would then promote no replica. */
#ifndef TRIB_HQ_BACKUP_H
#define TRIB_HQ_BACKUP_H

#include <stdbool.h>
#include <stdint.h>

struct hqd;

/* Start the worker. Call it before the books are opened, because opening them commits too, and that
 * commit may wait for the receiver. */
void backup_start(struct hqd *h);
void backup_stop(void);

/* Whether the configuration says that the operator keeps backups without trib-backup. */
bool backup_is_left_to_operator(const struct hqd *h);

enum backup_tool {
	BACKUP_RESTIC,
	BACKUP_BARMAN,
	BACKUP_TOOLS
};

struct backup_state { /* its texts are valid until the loop's next turn */
	/* Barman's receiver is connected; without failover, commits also wait for somebody. */
	bool is_received;
	bool is_saved, has_trial;
	bool is_local; /* the target is on HQ's own machine */
	bool has_books;
	int64_t hours, trial_days; /* the ages of the newest backup and of the newest trial */
	int64_t copy_minutes; /* since the minute's copy was up to date; 0 if there never was one */
	const char *save_error, *trial_error; /* or "" */
};

/* Get a tool's state from the last query. False: that query failed. */
bool backup_state(enum backup_tool tool, struct backup_state *ret);

#endif
