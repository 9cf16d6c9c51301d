/* Enrols a new host or relay: sends the request for a token, and writes HQ's answer to the data directory.
 *
 * An attempt may be repeated with the same token after any failure or crash: the same keys and code make the same
 * request, which HQ answers alike.
 */
#ifndef TRIB_IO_ENROLL_CLIENT_H
#define TRIB_IO_ENROLL_CLIENT_H

#include <ev.h>
#include <stdbool.h>

#include "common/io/config/daemon_args.h"
#include "common/io/enroll/enroll_token.h"

#define ENROLL_CLIENT_ERROR_BYTES 1024

struct enroll_client {
	const char *data_dir; /* we make its node.keys if there are none */
	bool is_store; /* the code must be for a store, else for a relay */
	bool (*is_enrolled)(const char *data_dir);
	/* Write what HQ granted. If a crash interrupts it, enrolment must be repeatable. On
	 * failure, one line in err. */
	int (*write)(const char *data_dir, const Trib__V1__EnrollGrant *grant, char *err);
};

enum enroll_outcome {
	ENROLL_DONE,
	ENROLL_USED, /* another machine has used the code */
	ENROLL_EXPIRED, /* or a newer code has replaced it */
	ENROLL_UNKNOWN, /* HQ has no such code */
	ENROLL_UNANSWERED, /* the code is still valid */
	ENROLL_FAILED,
};

struct enroll_attempt;

/* `why` is one line in the process's language, which in a daemon is English, or "" with ENROLL_DONE. It is valid until
 * the attempt is destroyed. */
typedef void enroll_ended(void *ctx, enum enroll_outcome outcome, const char *why);

/* Start an attempt, which borrows `options`. The loop calls ended() once, within about 30 s, and ended() may destroy
 * the attempt. Until it is destroyed, other attempts on that directory fail, also those of other processes. */
struct enroll_attempt *enroll_attempt_create(struct ev_loop *loop,
					     const struct enroll_client *options,
					     const struct enroll_token *token, enroll_ended *ended,
					     void *ctx);
void enroll_attempt_destroy(struct enroll_attempt *a);

/* Run `PROGRAM enroll` on the default loop, with the command line's token, or its code, endpoint and key. Prints the
 * result in the environment's language, turns the log off, and returns the exit status. */
int enroll_client_main(const struct daemon_cli *cli, const struct daemon_args *args,
		       const struct enroll_client *options);

#endif
