/* Monitors the database backups that deploy/system/backup makes, and controls whether commits wait for the
 * backup host.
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

struct backup_state {
	bool is_received; /* the receiver is connected; without failover, commits also wait for somebody */
	bool has_base, has_trial;
	int64_t base_hours, trial_days; /* their ages */
	const char *trial_error; /* or ""; valid until the loop's next turn */
};

/* Get the result of the last query. False: that query failed, or HQ does not monitor the
 * backups. */
bool backup_state(struct backup_state *ret);

#endif
