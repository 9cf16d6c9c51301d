/* Runs trib-hq, from its configuration to the end of the process. */
#ifndef TRIB_HQ_RUN_H
#define TRIB_HQ_RUN_H

#include "common/io/config/config_http.h"

struct hqd_http {
	struct endpoint plain; /* where tribctl on this machine connects */
	struct config_tls tls; /* and on other machines */
	struct endpoint crm; /* where trib-crm listens */
};

/* Run the daemon until SIGTERM or SIGINT, and return the exit status of the process. Borrows http and
 * c, which was read from the file `path`. Call it once. */
int hqd_run(const struct config *c, const struct hqd_http *http, const char *path);

#endif
