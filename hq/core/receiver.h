/* Decides whether PostgreSQL's commits wait for the backup host that receives the WAL.
 *
 * While commits wait for the receiver, losing the database server loses no commit. But if the
 * receiver fails, PostgreSQL waits for ever, and no store can get value from another store. So
 * HQ turns the waiting off when the receiver stays behind for too long, and on again when the
 * receiver keeps up. */
#ifndef TRIB_HQ_RECEIVER_H
#define TRIB_HQ_RECEIVER_H

#include <stdbool.h>
#include <stdint.h>

#define RECEIVER_LOOKS 3 /* in a row at which it has kept up, before commits wait for it */

struct receiver { /* zero at first, and after a look has failed */
	int64_t due_lsn; /* it should have the WAL up to here, */
	int64_t due_ms; /* since then */
	unsigned n_kept_up;
};

struct receiver_look {
	int64_t now_ms; /* monotonic */
	int64_t patience_ms;
	bool is_awaited; /* commits wait for it now */
	int64_t written_lsn; /* on the database's disk */
	int64_t received_lsn; /* on the receiver's; 0: it is not connected */
};

/* Whether commits should wait for it from now on. */
bool receiver_judge(struct receiver *r, const struct receiver_look *l);

#endif
