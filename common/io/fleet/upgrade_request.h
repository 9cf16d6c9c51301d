/* Passes HQ's target on to trib-upgrade, and builds the host's report for HQ. Stores and relays use it.
 *
 *   target from HQ ──due──> DATA/upgrade-request ──> trib-upgrade ──> status file ──> report to HQ
 *
 * The file DATA/upgrade-state has what must survive a restart and a rollback. The design is in
 * docs/internals/operation/fleet.md.
 *
 * Invariants
 *   UR1 The request exists only while the target is due, and is above the running version or on
 *       trial.
 *   UR2 A status answers a request only if trib-upgrade wrote it after that request. Otherwise an
 *       old failure would stop an upgrade that was approved later. No two clocks are compared for
 *       this: the daemon notes the status that it found when it wrote the request.
 *   UR3 The request is not created during a trial, nor again after a final failure. trib-upgrade
 *       would take it for a new approval, and install the failed version again. */
#ifndef TRIB_IO_UPGRADE_REQUEST_H
#define TRIB_IO_UPGRADE_REQUEST_H

#include <stdbool.h>
#include <stdint.h>

#include "common/io/upgrade_status.h"
#include "common/io/fleet/version.h"
#include "wire.pb-c.h"

#define UPGRADE_REQUEST_FILE "upgrade-request"
#define UPGRADE_STATE_FILE "upgrade-state"
#define UPGRADE_CHECK_MS 1000 /* at least, between two calls of upgrade_request_update() */

struct upgrade_progress { /* the contents of UPGRADE_STATE_FILE */
	int64_t target; /* the id of the last target that has arrived */
	int64_t arrived_ms; /* when it arrived, by the wall clock */
	int64_t requested; /* the id of the last target that was requested */
	int64_t status_before_s; /* `at_s` of the status at that moment */
};

struct upgrade_request {
	const char *data_dir, *status_path; /* borrowed */
	int64_t target; /* 0: there is none */
	char version[VERSION_BYTES]; /* of the target */
	struct upgrade_progress progress;
	struct upgrade_status status;
	bool is_requested; /* the request exists */
	bool is_write_failing;
	uint64_t next_check_ms; /* for the daemon, by its monotonic clock; 0 after a new target */
};

/* Read the state and the status. Borrows both paths. There is no target yet. */
void upgrade_request_init(struct upgrade_request *u, const char *data_dir, const char *status_path);

/* Take the target from a message whose signature by HQ was verified. NULL or a malformed one means
 * that there is none. It has no effect before upgrade_request_update(). */
void upgrade_request_set_target(struct upgrade_request *u, const Trib__V1__UpgradeTarget *m);

/* Read the status, and create or remove the request. The target is due if it arrived before
 * `due_before_ms`. Both times are of the wall clock. A failed write is logged once, and the next
 * call repeats it. */
void upgrade_request_update(struct upgrade_request *u, int64_t now_ms, int64_t due_before_ms);

/* The report for HQ, which borrows from u. */
Trib__V1__UpgradeReport upgrade_request_report(const struct upgrade_request *u);

/* Whether a failure with this reason stops the upgrade. After the others, trib-upgrade retries. */
bool upgrade_failure_is_final(const char *reason);

#endif
