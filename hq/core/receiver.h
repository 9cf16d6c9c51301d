/* Decides whether commits wait for the machine that receives the database's WAL. While they do, the loss of
 * the database loses no commit. But PostgreSQL would wait for ever, and no shop would get another's value. */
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
