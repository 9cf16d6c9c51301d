/* Keeps the file `approvals` in HQ's data directory, with what the database's owner must not change (IC14).
 *
 * A MAC shows that HQ once wrote a row, but not that the row is still current: the owner can put an older copy back.
 * So whatever may happen only once is recorded here: that an approved proposal is still to be carried out, and what is
 * left of a permit. So is the version of each campaign that was approved last, and who gets the alerts. */
#ifndef TRIB_HQ_APPROVAL_FILE_H
#define TRIB_HQ_APPROVAL_FILE_H

#include <jansson.h>
#include <stdbool.h>

#include "common/core/err.h"

struct retention { /* see retention.h */
	json_int_t years; /* 0: nobody is erased */
	json_int_t set_ms; /* the wall time at which the period was set, or the books were restored */
	json_int_t run_ms; /* how long HQ has run since, by the monotonic clock */
	json_int_t epoch; /* in which the period was announced; 0: not yet */
};

struct approval_file {
	bool is_complete; /* false in a new file, until proposal_mac_recover_approvals() has run */
	json_int_t last_proposal; /* the highest id so far; HQ never gives an id twice */

	/* The approved proposals whose outcome is not in the database yet, by their MACs. Each is an
	 * object with `proposal`, its id. Once it is carried out, it also has its `outcome`. */
	json_t *approved;
	json_t *permits; /* see permits.c */
	json_t *campaigns; /* see campaigns.h */
	json_t *recipients; /* see recipients.h; trib-alerts reads them from the file */
	json_t *merchants; /* see provider_settings.h */
	bool renews_from_balance; /* ONLINE gets value without the member's PIN */
	struct retention retention;

	json_int_t version; /* each save raises it; 0: there is no file */
	void (*on_saved)(void); /* runs after each save; or NULL */
};

/* Read the file, if it exists. ERR_INVALID, with a message on stderr. Borrows data_dir for ever. */
int MUST_CHECK approval_file_load(const char *data_dir);

/* The contents, which the caller may change. A process has one HQ. */
struct approval_file *approval_file(void);

/* Write the contents to the disk. A failure is logged, and returns false. */
bool approval_file_save(void);

/* The contents as the file's text. The caller frees it. */
char *approval_file_dump(void);

/* Replace the contents and the file by another process's approval_file_dump(), if that has a higher version. Nobody
 * may have borrowed a part of the contents. ERR_INVALID. */
int MUST_CHECK approval_file_take(const char *text);

/* Add an approval to `approved`, without saving. Returns false if it is there already. */
bool approval_file_add(const char *mac, const char *proposal);

/* Give all approvals of a proposal their outcome, without saving. There are several if the database has not confirmed
 * one approver's decision, and another approver has then decided. */
void approval_file_set_outcome(const char *proposal, const char *outcome);

/* Remove all approvals of a proposal from `approved`, and save. */
void approval_file_remove(const char *proposal);

#endif
