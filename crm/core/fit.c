#include "crm/core/fit.h"

#include <math.h>
#include <nlopt.h>

#define N_PARAMETERS 4
#define LOG_BOUND 9.2 /* of a parameter's logarithm */
#define LOG_TOLERANCE 1e-6
#define EVALUATIONS_MAX 1500 /* a usual fit needs about 300 */
#define WEEK_DAYS 7.0

struct sample {
	const struct fit_history *histories;
	size_t n;
};

/* Unlike lgamma(), this writes no global variable. */
static double log_gamma(double x)
{
	int sign;

	return lgamma_r(x, &sign);
}

static double log_sum_exp(double x, double y)
{
	return fmax(x, y) + log1p(exp(-fabs(x - y)));
}

/* NLopt's objective: the sum of ln L, given the logarithms of r, α, a and b. */
static double log_likelihood(unsigned n_parameters, const double *logs, double *gradient, void *ctx)
{
	const struct sample *s = ctx;
	double r = exp(logs[0]), alpha = exp(logs[1]), a = exp(logs[2]), b = exp(logs[3]);
	double of_all = r * logs[1] - log_gamma(r) + log_gamma(a + b) - log_gamma(b);
	double of_repeats = 0, log_odds = 0, sum = 0;

	(void)n_parameters;
	(void)gradient;
	for (size_t i = 0; i < s->n; i++) {
		const struct fit_history *h = &s->histories[i];
		double x = h->repeats, n = r + x, stays, leaves;

		if (i == 0 || h->repeats != h[-1].repeats) {
			of_repeats = log_gamma(n) + log_gamma(b + x + 1) - log_gamma(a + b + x + 1);
			log_odds = log(a / (b + x));
		}
		stays = -n * log(alpha + h->today_days / WEEK_DAYS);
		leaves = log_odds - n * log(alpha + h->last_days / WEEK_DAYS);
		sum += h->members * (of_all + of_repeats + log_sum_exp(stays, leaves));
	}
	return sum;
}

int fit_model(const struct fit_history *histories, size_t n, struct fit_model *ret)
{
	struct sample sample = { histories, n };
	double logs[N_PARAMETERS] = { 0 }, best = NAN;
	nlopt_result result;
	nlopt_opt opt;

	if (n == 0)
		return ERR_INVALID;
	opt = nlopt_create(NLOPT_LN_BOBYQA, N_PARAMETERS);
	if (opt == NULL)
		return ERR_FULL;
	nlopt_set_max_objective(opt, log_likelihood, &sample);
	nlopt_set_lower_bounds1(opt, -LOG_BOUND);
	nlopt_set_upper_bounds1(opt, LOG_BOUND);
	nlopt_set_initial_step1(opt, 1);
	nlopt_set_xtol_abs1(opt, LOG_TOLERANCE);
	nlopt_set_maxeval(opt, EVALUATIONS_MAX);
	result = nlopt_optimize(opt, logs, &best);
	nlopt_destroy(opt);

	/* On a flat optimum, rounding ends the search before the tolerance does. */
	if ((result < 0 && result != NLOPT_ROUNDOFF_LIMITED) || !isfinite(best))
		return ERR_INVALID;
	*ret = (struct fit_model){ exp(logs[0]), exp(logs[1]), exp(logs[2]), exp(logs[3]), best };
	return 0;
}
