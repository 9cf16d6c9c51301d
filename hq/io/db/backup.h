/* Watches the backups that deploy/backup keeps, and sets synchronous_standby_names as core/receiver.h decides.
 * It has a connection of its own, since any other may wait behind a commit that hangs. */
#ifndef TRIB_HQ_BACKUP_H
#define TRIB_HQ_BACKUP_H

#include <jansson.h>
#include <stdbool.h>

struct hqd;

/* Begin to watch. Call it before the books are opened, because that is a commit too. */
void backup_start(struct hqd *h);
void backup_stop(void);

/* Add the doctor's finding, as of the last look. */
void backup_examine(json_t *findings);

/* Whether that finding is a problem. */
bool backup_is_failing(void);

#endif
