/* Watches the backups that deploy/backup keeps, and sets synchronous_standby_names as core/receiver.h decides.
 * It has a connection of its own, since any other may wait behind a commit that hangs. */
#ifndef TRIB_HQ_BACKUP_H
#define TRIB_HQ_BACKUP_H

#include <stdbool.h>
#include <stdint.h>

struct hqd;

/* Begin to watch. Call it before the books are opened, because that is a commit too. */
void backup_start(struct hqd *h);
void backup_stop(void);

struct backup_state {
	bool is_received; /* the receiver is connected, and commits wait for it or for a standby */
	bool has_base, has_trial;
	int64_t base_hours, trial_days; /* their ages */
	const char *trial_error; /* or ""; valid until the loop's next turn */
};

/* What the last look has seen. False: it failed, or we do not watch. */
bool backup_state(struct backup_state *ret);

#endif
