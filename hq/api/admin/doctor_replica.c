/* Judges the replica for reports, for doctor.c. The primary serves them if it fails, so no finding is a problem. */
#include "common/io/doctor/doctor.h"
#include "hq/api/api.h"
#include "hq/io/reports/replica.h"

void api_examine_replica(json_t *findings)
{
	const char *why;
	const struct replica_look l = replica_status(&why);
	const json_int_t seconds = l.lag_ms / 1000;

	switch (l.state) {
	case REPLICA_UNKNOWN:
		break;
	case REPLICA_USABLE:
		doctor_add(findings, l.cancels ? DOCTOR_WARNING : DOCTOR_OK, "replica",
			   l.cancels ? "replica_cancels" : "replica_ok", "{s:I}", "seconds",
			   seconds);
		break;
	case REPLICA_DOWN:
		doctor_add(findings, DOCTOR_WARNING, "replica", "replica_down", "{s:s}", "detail",
			   why);
		break;
	case REPLICA_LAGS:
		doctor_add(findings, DOCTOR_WARNING, "replica", "replica_lags", "{s:I}", "seconds",
			   seconds);
		break;
	case REPLICA_FOREIGN:
		doctor_add(findings, DOCTOR_WARNING, "replica", "replica_foreign", NULL);
		break;
	case REPLICA_NO_STANDBY:
		doctor_add(findings, DOCTOR_WARNING, "replica", "replica_no_standby", NULL);
		break;
	}
}
