/* Runs the books check: folds the journals again from their bytes, and compares the books with the
 * result.
 *
 * The check blocks while it reads the database, so it runs in a process of its own. */
#ifndef TRIB_HQ_CHECK_H
#define TRIB_HQ_CHECK_H

#include "common/io/config/config.h"

#define CHECK_TASK "TRIB_CHECK" /* in the environment */
#define CHECK_REPLICA "TRIB_CHECK_REPLICA" /* likewise */
#define CHECK_STEP "TRIB_CHECK_STEP" /* likewise, for tests: the entries of a full proof's step */
#define CHECK_LAST_FILE "last-check.json" /* in the data folder */
#define CHECK_LAST_FULL_FILE "last-full-check.json"

/* Recompute the books in one snapshot, and print the result as one JSON object:
 *
 *   {"difference": N, "stores", "entries", "accounts", "unsigned", "seconds",
 *    "entries_read", "rules_read", "full_because", "as_of", "server", "differences": [first 100]}
 *
 * HQ's public key is taken from data_dir, not from the database. Without CHECK_TASK the proof
 * begins at the first entry, and keeps nothing. A running trib-hq sets it to one of these:
 *
 *   daily       go on from the last proof if that can be done, and keep this one (check_daily.c)
 *   full        begin at the first entry or at the last step (check_steps.c), and keep this proof
 *   store CODE  check only that store's journal: {"store", "entries", "ok", "differences"}
 *   custody DAY see trace.h
 *
 * With the first two, lines before the result report the progress: entries read, and all that are
 * to be read. They also keep the result in CHECK_LAST_FILE, as {"at", "result"}, and that of
 * a full proof in CHECK_LAST_FULL_FILE too.
 *
 * If CHECK_REPLICA has the three numbers of a struct replica_reference, the check reads the replica
 * of `postgres_reports`. It waits until that has all that the primary has now, or fails.
 *
 * Returns the exit status: 0 proven, 5 differences, 1 could not be checked (stderr says why). */
int check_main(const struct config *config);

#endif
