/* Reads the file in which trib-upgrade reports the last upgrade of this host.
 *
 * Root writes the file atomically, and the daemons only read it:
 *
 *   state=failed
 *   version=1.1.0
 *   previous=1.0.0
 *   at=1798480230
 *   reason=crashed
 *
 * After a rollback, a later release may have written the file. So the reader ignores other keys,
 * and accepts any word as a reason. See docs/internals/operation/upgrades.md.
 */
#ifndef TRIB_IO_UPGRADE_STATUS_H
#define TRIB_IO_UPGRADE_STATUS_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/err.h"

#define UPGRADE_STATUS_PATH "/var/lib/trib-upgrade/status" /* the default of `upgrade_status` */
#define UPGRADE_STATUS_HELP "the file in which trib-upgrade reports this host's last upgrade"
#define UPGRADE_WORD_BYTES 32

enum upgrade_state {
	UPGRADE_NONE, /* trib-upgrade has not tried any version on this host */
	UPGRADE_TRIAL, /* `version` is being installed or tested, and may still be rolled back */
	UPGRADE_CONFIRMED,
	UPGRADE_FAILED,
};

struct upgrade_status {
	enum upgrade_state state;
	char version[UPGRADE_WORD_BYTES]; /* that was tried: MAJOR.MINOR.PATCH */
	char previous[UPGRADE_WORD_BYTES]; /* that was installed before */
	char reason[UPGRADE_WORD_BYTES]; /* of a failure, in [a-z_]; otherwise "" */
	int64_t at_s; /* Unix time at which this state began */
};

/* Read the file at `path`. A missing file is UPGRADE_NONE, with empty texts. ERR_IO: the file
 * cannot be read. ERR_INVALID: a line is missing or malformed. */
int MUST_CHECK upgrade_status_read(const char *path, struct upgrade_status *ret);

/* Whether a program of `version` may still be replaced by its predecessor, according to the file at
 * `path`. True also if that file exists and cannot be read. */
bool upgrade_status_is_unconfirmed(const char *path, const char *version);

#endif
