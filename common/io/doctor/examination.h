/* Holds the state of a `GET /v1/doctor` request while the daemon works on it.
 *
 * The daemon first measures its disk, which takes a while, and then runs its other checks.
 */
#ifndef TRIB_IO_EXAMINATION_H
#define TRIB_IO_EXAMINATION_H

#include <ev.h>
#include <stdint.h>

#include "common/io/doctor/doctor.h"

struct http_request;

struct examination {
	void *daemon;
	struct http_request *http;
	json_t *findings; /* owned; checks add to it */
	struct sync_result sync; /* of the disk, for doctor_check_sync() */
	void (*check)(struct examination *e);
};

/* Measure data_dir's disk, then call check, which must call examination_end(), now or later.
 * Borrows loop, daemon and http until then. */
void examination_begin(struct ev_loop *loop, const char *data_dir, struct http_request *http,
		       void (*check)(struct examination *e), void *daemon);

/* Answer with the findings, and free e. name is the store's or region's, or "". */
void examination_end(struct examination *e, const char *service, const char *name);

#endif
