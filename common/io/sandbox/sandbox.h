/* Runs a parser in a child process that has none of the daemon's secrets. This is the daemon's side, and
 * confinement.h is the child's. docs/internals/access/sandbox.md has the design. */
#ifndef TRIB_IO_SANDBOX_H
#define TRIB_IO_SANDBOX_H

#include <ev.h>
#include <sys/uio.h>

#include "common/core/err.h"

#define SANDBOX_COMMAND "convert" /* the child is "PROGRAM convert TASK" */
#define SANDBOX_CHILDREN_MAX 2

enum sandbox_end {
	SANDBOX_DONE,
	SANDBOX_STOPPED, /* the child has exceeded a limit, or has crashed */
	SANDBOX_KILLED, /* it has made a forbidden system call; users must be notified */
	SANDBOX_FAILED, /* it could not confine itself, and has parsed nothing */
};

/* Takes `output`, which has a NUL behind its `len` bytes. It is empty unless the end is SANDBOX_DONE. A hostile file
 * may have chosen each byte of it. */
typedef void sandbox_done(void *ctx, enum sandbox_end end, char *output, size_t len);

struct sandbox_job {
	const char *task; /* static */
	struct iovec input[2]; /* the child gets a copy of both parts, as one */
	size_t output_max_bytes;
	sandbox_done *done;
	void *ctx;
};

/* Start a child, and call done() from `loop` when it has ended. That must be libev's default loop. Logs each failure.
 * ERR_AGAIN: SANDBOX_CHILDREN_MAX are running. ERR_IO: no process could be started. */
int MUST_CHECK sandbox_start(struct ev_loop *loop, const struct sandbox_job *job);

#endif
