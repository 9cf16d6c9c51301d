/* Sends receipts to one of the host's printers, one after another, in a thread.
 *
 * Invariants
 *   PT2  At most PRINTER_JOBS_MAX jobs are in memory, each for at most a minute. A job that fails takes the
 *        waiting ones with it, so no receipt is printed long after its customer has left.
 *   PT3  After a failure or a start, the printer may still wait for the rest of an image. So the next job
 *        begins with a filler. Otherwise the printer would take a part of that job's image for commands.
 *   PT5  A manager can only choose a printer's port on the network. With a path, or with another port, the counter
 *        could write bytes of its choice to a file of the host, or to a service that trusts the host.
 */
#ifndef TRIB_STORE_PRINTER_H
#define TRIB_STORE_PRINTER_H

#include <ev.h>
#include <sys/socket.h>

#include "common/core/err.h"
#include "common/io/config/config.h"
#include "store-agent/io/escpos.h"

#define PRINTER_JOBS_MAX 8

struct printer_address {
	char name[CONFIG_LINE_MAX + 1]; /* as it was written; "": there is no printer */
	struct sockaddr_storage socket;
	socklen_t socket_len; /* 0: `name` is the path of a device file */
};

/* Who waits for a job. The printer only calls `done`: from the loop, with 0 or an errno. */
struct printer_client {
	void (*done)(const struct printer_client *client, int error);
	void *store, *http, *ctx;
	uint32_t lane;
	uint64_t drawer_seq, drawer_count;
};

struct printer { /* zeroed: there is none */
	struct ev_loop *loop;
	struct printer_address at;
	struct printer_job *jobs[PRINTER_JOBS_MAX]; /* owned; the thread has the first */
	size_t n_jobs;
	struct background *thread;
	bool is_in_step; /* PT3: it has taken the whole of the last receipt */
	int error; /* of the last job: 0 or an errno */
};

/* Read "ADDRESS:PORT", whose address is numeric, or an absolute path. ERR_INVALID. */
int MUST_CHECK printer_parse_address(const char *text, struct printer_address *ret);

/* The same for a manager's choice, which is a numeric address with a port from 9100 to 9109 (PT5). */
int MUST_CHECK printer_parse_choice(const char *text, struct printer_address *ret);

void printer_init(struct printer *p, struct ev_loop *loop, const struct printer_address *at);

/* Forget all jobs, without calling their clients. */
void printer_finish(struct printer *p);

/* Queue a receipt, or with NULL only a check that the printer can be reached. Copies both. The client may be
 * called before this returns. ERR_FULL: too many jobs wait. */
int MUST_CHECK printer_submit(struct printer *p, const struct escpos_receipt *receipt,
			      const struct printer_client *client);

#endif
