/* The part of `tribctl import plan`, `run` and `check` that is about packages. Called by take.c, after
 * the same step for the cards. */
#ifndef TRIB_CTL_PACKAGES_H
#define TRIB_CTL_PACKAGES_H

#include "ctl/import/import.h"

struct package_sums { /* zero is empty */
	struct import *x;
	json_t *all; /* by store and package: the file's sums, and how many rows are in which state */
	json_t *coming; /* the same keys: the sums that need a permit */
	json_t *changed; /* rows that differ from what was taken over */
	size_t n_changed, n_skipped, n_staying;
	bool is_check;
};

/* Compare x->packages with the books, as if the cards with `is_coming` had been sent. Afterwards, the
 * new packages are due. s borrows x. Returns an enum exit_code. */
int MUST_CHECK packages_compare(struct package_sums *s, struct import *x, bool is_check);

/* Send the new packages. Returns an enum exit_code. */
int MUST_CHECK packages_take(struct package_sums *s, const char *reason);

/* The `packages` of POST /v1/import-permits. */
json_t *packages_bounds(const struct package_sums *s);

/* Add the sums to the command's report. */
void packages_report(const struct package_sums *s, bool has_sent, json_t *report);

/* Check that the file and the books have the same packages for each store that has some of them.
 * Returns EXIT_DIFFERENCE after a message if they do not. */
int MUST_CHECK packages_check_counts(const struct package_sums *s);

void packages_finish(struct package_sums *s);

#endif
