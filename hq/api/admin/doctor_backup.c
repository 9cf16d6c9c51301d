/* Judges HQ's backups, for doctor.c and daemon_metrics.c. */
#include <string.h>

#include "common/io/doctor/doctor.h"
#include "hq/api/api.h"
#include "hq/io/clock.h"
#include "hq/io/db/backup.h"

#define COPY_MAX_MINUTES 10
#define HOURLY_MAX_HOURS 3
#define DAILY_MAX_HOURS 48
#define TRIAL_MAX_DAYS 35
#define STARTING_MS (15 * 60 * 1000) /* a machine that was switched off needs time for its backup */

static void add(json_t *findings, enum doctor_state state, const char *code,
		const struct backup_state *b, const char *detail)
{
	doctor_add(findings, state, "backup", code, "{s:I, s:I, s:I, s:s}", "minutes",
		   (json_int_t)b->copy_minutes, "hours", (json_int_t)b->hours, "days",
		   (json_int_t)b->trial_days, "detail", detail);
}

static bool is_untried(const struct backup_state *b)
{
	return !b->has_trial || b->trial_days >= TRIAL_MAX_DAYS;
}

/* Add the gravest finding about the hourly backups. */
static void check_restic(const struct hqd *h, const struct backup_state *b, json_t *findings)
{
	bool is_starting = hq_mono_ms() - h->started_ms < STARTING_MS;

	if (b->save_error[0] != '\0')
		add(findings, DOCTOR_PROBLEM, "backup_failed", b, b->save_error);
	else if (!b->is_saved)
		add(findings, DOCTOR_WARNING, "backup_none", b, "");
	else if (b->hours >= (is_starting ? DAILY_MAX_HOURS : HOURLY_MAX_HOURS))
		add(findings, DOCTOR_PROBLEM, "backup_old", b, "");
	else if (b->copy_minutes >= COPY_MAX_MINUTES)
		add(findings, DOCTOR_PROBLEM, "backup_copy_old", b, "");
	else if (b->trial_error[0] != '\0')
		add(findings, DOCTOR_PROBLEM, "backup_trial_failed", b, b->trial_error);
	else if (is_untried(b))
		add(findings, DOCTOR_WARNING, "backup_untried", b, "");
	else if (!b->is_local)
		add(findings, DOCTOR_OK, "backup_ok", b, "");
	if (b->is_local)
		add(findings, DOCTOR_WARNING, "backup_local", b, "");
}

static void check_barman(const struct backup_state *b, json_t *findings)
{
	if (!b->is_received)
		add(findings, DOCTOR_PROBLEM, "barman_receiver_gone", b, "");
	else if (b->trial_error[0] != '\0')
		add(findings, DOCTOR_PROBLEM, "barman_trial_failed", b, b->trial_error);
	else if (b->hours >= DAILY_MAX_HOURS)
		add(findings, DOCTOR_PROBLEM, "barman_old", b, "");
	else if (is_untried(b))
		add(findings, DOCTOR_WARNING, "barman_untried", b, "");
	else
		add(findings, DOCTOR_OK, "barman_ok", b, "");
}

void api_examine_backup(const struct hqd *h, json_t *findings)
{
	bool has_own_backups = backup_is_left_to_operator(h);
	struct backup_state restic, barman;

	if (!backup_state(BACKUP_RESTIC, &restic) || !backup_state(BACKUP_BARMAN, &barman))
		return;
	if (restic.is_saved || restic.save_error[0] != '\0' || !has_own_backups)
		check_restic(h, &restic, findings);
	if (barman.is_saved)
		check_barman(&barman, findings);
	else if (!restic.has_books && !has_own_backups)
		add(findings, DOCTOR_PROBLEM, "backup_lacks_books", &restic, "");
}

bool api_is_backup_failing(const struct hqd *h)
{
	json_t *findings = json_array();
	bool is_failing = false;

	api_examine_backup(h, findings);
	for (size_t i = 0; i < json_array_size(findings); i++)
		is_failing |= strcmp(json_string_value(
					     json_object_get(json_array_get(findings, i), "state")),
				     "problem") == 0;
	json_decref(findings);
	return is_failing;
}
