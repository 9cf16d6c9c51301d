/* Judges the backups of HQ's database, for doctor.c and daemon_metrics.c. */
#include "common/io/doctor/doctor.h"
#include "hq/api/api.h"
#include "hq/io/db/backup.h"

#define BASE_MAX_HOURS 48
#define TRIAL_MAX_DAYS 35

/* The gravest finding. */
static const char *code_of(const struct backup_state *b, enum doctor_state *ret_state)
{
	*ret_state = DOCTOR_WARNING;
	if (!b->has_base)
		return "backup_none";
	*ret_state = DOCTOR_PROBLEM;
	if (!b->is_received)
		return "backup_receiver_gone";
	if (b->trial_error[0] != '\0')
		return "backup_trial_failed";
	if (b->base_hours >= BASE_MAX_HOURS)
		return "backup_old";
	*ret_state = DOCTOR_WARNING;
	if (!b->has_trial || b->trial_days >= TRIAL_MAX_DAYS)
		return "backup_untried";
	*ret_state = DOCTOR_OK;
	return "backup_ok";
}

void api_examine_backup(json_t *findings)
{
	struct backup_state b;
	enum doctor_state state;
	const char *code;

	if (!backup_state(&b))
		return;
	code = code_of(&b, &state);
	doctor_add(findings, state, "backup", code, "{s:I, s:I, s:s}", "hours",
		   (json_int_t)b.base_hours, "days", (json_int_t)b.trial_days, "detail",
		   b.trial_error);
}

bool api_is_backup_failing(void)
{
	enum doctor_state state = DOCTOR_OK;
	struct backup_state b;

	if (backup_state(&b))
		(void)code_of(&b, &state);
	return state == DOCTOR_PROBLEM;
}
