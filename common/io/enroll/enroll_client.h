/* Implements a daemon's `enroll` command.
 *
 * It sends an enrolment request with the code that the operator entered, and writes HQ's answer to
 * the host's data directory.
 */
#ifndef TRIB_IO_ENROLL_CLIENT_H
#define TRIB_IO_ENROLL_CLIENT_H

#include <stdbool.h>

#include "common/io/config/daemon_args.h"
#include "common/io/enroll/enroll.h"

#define ENROLL_CLIENT_ERROR_BYTES 1024

struct enroll_client {
	const char *data_dir; /* we make its node.keys if there are none */
	bool is_store; /* the code must be for a store, else for a relay */
	bool (*is_enrolled)(const char *data_dir);
	/* Write what HQ granted. If a crash interrupts it, enrolment must be repeatable. On
	 * failure, one line in err. */
	int (*write)(const char *data_dir, const Trib__V1__EnrollGrant *grant, char *err);
};

/* Run `PROGRAM enroll` with the code, endpoint and key of the command line, on the default loop,
 * for at most about 30 s. It may be repeated with the same code after a failure: the same keys and
 * code make the same request, which HQ answers alike. Prints the result and returns the exit
 * status. */
int enroll_client_main(const struct daemon_cli *cli, const struct daemon_args *args,
		       const struct enroll_client *options);

#endif
