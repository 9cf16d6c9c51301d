/* One step of the worker in report_sums.h: turns the entries that it has read into the parameters
 * of the statement that saves their sums. */
#ifndef TRIB_HQ_REPORT_STEP_H
#define TRIB_HQ_REPORT_STEP_H

#include "hq/core/reports/report_rows.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/rule_sets.h"

#define REPORT_REF_PARAMS 3
#define REPORT_SUM_PARAMS (6 + REPORT_NUMBERS)

struct report_step {
	PGresult *entries; /* owned; of next_entries_sql */
	int n_entries; /* how many of them this step takes */
	uint64_t lacking_rules; /* the version that the next entry needs in memory; 0: none */
	int n_refs; /* in `refs`; with none, report_step_sum() needs no related entries */
	struct sqltext refs[REPORT_REF_PARAMS]; /* the parameters of related_entries_sql */
	struct sqltext sums[REPORT_SUM_PARAMS]; /* those of add_to_reports_sql */
	struct summing *summing; /* owned; how far report_step_sum() has got */
};

/* Begin a step with a result of next_entries_sql, which is copied, and fill `refs`. */
void report_step_init(struct report_step *s, const PGresult *entries);

/* Prepare report_step_sum() with the result of related_entries_sql, which is copied. The step borrows `rules`. */
void report_step_begin_sum(struct report_step *s, const PGresult *related, struct rule_sets *rules);

/* Do a bounded part of the summing. True: `sums` is complete. This may lower n_entries, also to 0. */
bool report_step_sum(struct report_step *s);

/* Free the step, and make it all zeroes. It may be so already. */
void report_step_finish(struct report_step *s);

#endif
