/* Imports the cards and packages of an old system's exports.
 *
 *   read all ──> compare all, by dry runs ──> (run, if nothing is wrong) send what is missing ──> report
 *
 * Only HQ's books record how far a run has come, so the same command continues after any interruption.
 * In `x` the caller sets only the fields above `hq`. Each function returns an enum exit_code. */
#ifndef TRIB_CTL_TAKE_H
#define TRIB_CTL_TAKE_H

#include "ctl/import/import.h"

/* Report what a run would do. x->is_plan must be set. */
int MUST_CHECK take_plan(const struct import *x);

/* Report the cards that have changed in the old system since their import. */
int MUST_CHECK take_check(const struct import *x);

int MUST_CHECK take_run(const struct import *x, const char *reason, bool skips_changed);

#endif
