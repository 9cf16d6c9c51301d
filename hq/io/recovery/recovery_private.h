/* Declares the state and the tasks that the files in hq/io/recovery share. recovery_job.h has the
 * overview. */
#ifndef TRIB_HQ_RECOVERY_PRIVATE_H
#define TRIB_HQ_RECOVERY_PRIVATE_H

#include <jansson.h>

#include "hq/io/down/own_entries.h"
#include "hq/io/recovery/recovery_job.h"

#define RECOVERY_REASON "decided before the database was restored"
#define RECOVERY_JOB_MAX_PARAMS 3

/* A transaction. If it has a query, it is written only when that returns rows. */
struct recovery_job_task {
	const char *query;
	int (*bind)(
		struct sqltext *ret); /* writes the query's parameters, and counts them; or NULL */
	int (*fill)(struct down_op *op);
	void (*committed)(void); /* or NULL */
};

struct recovery_job {
	struct hqd *h;
	uint32_t first_epoch, epoch; /* of the database at our start; the one that it shall have */
	uint32_t n_open; /* 0: HQ may not decide; else one more than there are open down logs */
	struct sqltext saved, saving; /* the state that the database has, and that it is getting */
	enum recovery_obstacle logged; /* the last reason to wait that HQ has logged */

	const struct recovery_job_task *task; /* under way; or NULL. The rest is of this task */
	struct hq_stream *stream; /* that it is about */
	uint64_t n_changes; /* the recovery's, when it began */
	PGresult *rows; /* owned; of its query */
	bool must_reload; /* the state is to be read again after it */
	int64_t retry_ms; /* after a failure, none begins before this time of hq_mono_ms() */
};

extern struct recovery_job recovery_job;

/* ---- recovery_job.c ---- */

/* Call this on proof that HQ has signed something that the books lack. `epoch` is the epoch in
 * which HQ signed it; 0: unknown. */
void recovery_job_notice(uint32_t epoch, const char *what);

/* Log that these ranges of seqs will not come back, and open the exception `entries_lost`. */
void recovery_job_report_lost(const struct hq_stream *s, const char *entries, const char *messages);

/* ---- recovery_take.c, recovery_redo.c, recovery_settle.c ---- */

bool recovery_job_has_takings(void);

extern const struct recovery_job_task recovery_job_take, recovery_job_redo, recovery_job_void,
	recovery_job_fence, recovery_job_end_log, recovery_job_pass_debts,
	recovery_job_pass_collected, recovery_job_move_back, recovery_job_settle;

/* ---- recovery_items.c: says what verified things mean, as items for trib.take_back() ---- */

void recovery_job_add_certificate(json_t *items, const Trib__V1__Signed *certificate,
				  const Trib__V1__Certificate *c);

/* Returns true, and opens `enrolled_twice`, if another host has enrolled in place of this store's certificate, or of
 * its predecessor. Nothing that is said of the certificate's incarnation must then be applied. */
bool recovery_job_report_rival(const Trib__V1__Certificate *c);

/* `at` may be NULL: then only those entries of the incarnation count that are already booked. */
void recovery_job_add_revocation(json_t *items, int32_t node, uint32_t incarnation,
				 const Trib__V1__FenceNote *at);

/* True if the message changes more of the state in memory than its own down log. */
bool recovery_job_add_message(json_t *items, const Trib__V1__DownMessage *m);

#endif
