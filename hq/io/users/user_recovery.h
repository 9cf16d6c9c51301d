/* `trib-hq user recover`: gives a user a new invitation without approval, for when no approver can
 * sign in (IC13).
 *
 * The command needs HQ's data directory, so only root on HQ's host can run it. It leaves the
 * invitation's hash in a file there. The daemon takes the file, at once or at its next start. It
 * resets the user and opens an exception in one transaction, so the invitation never works without
 * that exception. */
#ifndef TRIB_HQ_USER_RECOVERY_H
#define TRIB_HQ_USER_RECOVERY_H

#include "hq/io/hqd.h"

/* Run the command, which prints the invitation. Returns the exit status. */
int user_recovery_main(const char *data_dir, const char *name);

/* Start the daemon's worker that takes the file. Called whenever the books can be written again. */
void user_recovery_start(struct hqd *h);

#endif
