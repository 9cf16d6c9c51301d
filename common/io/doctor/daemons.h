/* Lists what the doctor examines for each daemon: its address, folder, files and disk reserve.
 *
 * A running daemon examines itself. If the daemon does not answer, tribctl examines it instead.
 */
#ifndef TRIB_IO_DAEMONS_H
#define TRIB_IO_DAEMONS_H

#include "common/io/doctor/doctor.h"

struct daemon_facts {
	const char *section, *program;
	const char *http_listen, *data_dir; /* defaults */
	const char *lock; /* file that a running daemon keeps locked */
	const char *damaged; /* the finding's code if that file is damaged; NULL: it holds nothing */
	const char *enrolled; /* file that enrolment writes last; NULL: it does not enrol */
	/* With less free space than this on the data folder's disk, the activity that `stops` names
	 * stops. A store can configure its own value. */
	uint64_t reserve_bytes;
	const char *stops;
	struct doctor_secret secrets[13]; /* ended by one without a name */
};

extern const struct daemon_facts daemon_hq, daemon_crm, daemon_relay, daemon_store;

/* Report if SQLite found the daemon's file in this folder damaged, now or before a restart. */
void daemon_check_damage(json_t *findings, const struct daemon_facts *k, const char *dir);

#endif
