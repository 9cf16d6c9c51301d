/* Fits the MBG/NBD model of repeat visits (Batislam, Denizel and Filiztekin 2007) to members' histories.
 *
 * With x visits after the first, t and T the weeks from the first visit to the last one and to today,
 * n = r + x, and B the beta function, a history has the likelihood
 *
 *   Γ(n) α^r / Γ(r) × B(a, b+x+1) / B(a, b) × [(α+T)^−n + a/(b+x) × (α+t)^−n]
 *
 * The SQL function crm.risk() computes a member's risk from the fitted parameters. */
#ifndef TRIB_CRM_FIT_H
#define TRIB_CRM_FIT_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

/* What some members have in common. */
struct fit_history {
	int32_t repeats; /* x */
	int32_t last_days, today_days; /* t and T, in days: 0 <= t <= T */
	int32_t members;
};

struct fit_model {
	double r, alpha, a, b;
	double log_likelihood;
};

/* Find the parameters with the highest likelihood, each between 0.0001 and 10,000. An optimum at a
 * bound is valid, as when nobody leaves. The same histories always give the same model. It is
 * quickest if they are sorted by `repeats`, and still takes up to seconds, so call it off the event
 * loop. ERR_INVALID: there are no histories, or NLopt has found no finite result. ERR_FULL. */
int MUST_CHECK fit_model(const struct fit_history *histories, size_t n, struct fit_model *ret);

#endif
