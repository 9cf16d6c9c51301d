/* Starts the checks that HQ runs in child processes, and reads their results. */
#ifndef TRIB_HQ_API_CHECK_H
#define TRIB_HQ_API_CHECK_H

#include "hq/api/api.h"

/* `result` is the JSON of check_main(), and is borrowed. NULL: the check did not finish. */
typedef void checks_done(struct hqd *h, const char *result);

/* Start a check of the books for which no request waits. done() runs once, from the loop. False: another check is
 * running, or no process can be started. */
bool checks_start(struct hqd *h, bool is_full, checks_done *done);

/* Whether the newest check of the books since HQ's start has ended without a result. */
bool checks_is_unfinished(void);

/* Read a file of the data folder in which a check has kept its result. Returns a new reference, or NULL. */
json_t *checks_read_kept(const struct hqd *h, const char *file);

/* The differences that the last check has listed, as a new reference; NULL if it has kept no result. */
json_t *checks_read_differences(const struct hqd *h);

/* nightly_proof.c: the task for Today if the last proof has failed or is overdue, as a new list of at most one. */
json_t *checks_list_tasks(const struct hqd *h);

#endif
