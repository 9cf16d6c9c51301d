#include "store-agent/io/tally.h"

#include "store-agent/core/agent_verbs.h"

unsigned tally_operation(const struct agent_command *c)
{
	return c->is_quote ? 0 : (unsigned)c->verb;
}

void tally_answer(struct tally *t, unsigned operation, enum code code, bool is_replay,
		  uint64_t took_us)
{
	t->results[operation][is_replay ? TALLY_REPLAYED : (unsigned)code]++;
	histogram_add(&t->durations[operation], &histogram_us, took_us);
}

static void turn_window(struct tally *t, uint64_t now_us)
{
	uint64_t age_us = now_us - t->window_us;

	if (age_us < TALLY_WINDOW_US)
		return;
	t->worst_us[1] = age_us < 2 * TALLY_WINDOW_US ? t->worst_us[0] : 0;
	t->worst_us[0] = 0;
	t->window_us = now_us;
}

void tally_commit(struct tally *t, uint64_t began_us, uint64_t ended_us)
{
	uint64_t took_us = ended_us - began_us;

	histogram_add(&t->commits, &histogram_us, took_us);
	turn_window(t, ended_us);
	if (took_us > t->worst_us[0])
		t->worst_us[0] = took_us < UINT32_MAX ? (uint32_t)took_us : UINT32_MAX;
}

uint32_t tally_worst_us(struct tally *t, uint64_t now_us)
{
	turn_window(t, now_us);
	return t->worst_us[0] > t->worst_us[1] ? t->worst_us[0] : t->worst_us[1];
}

static const char *operation_name(unsigned operation)
{
	return operation == 0 ? "quote" : agent_verb_name((enum agent_verb)operation);
}

/* The numbers in between, and the store's own verbs, are no operations of a till. */
static bool is_operation(unsigned operation)
{
	enum agent_verb v = (enum agent_verb)operation;

	return operation == 0 || (agent_verb_row(v)->name != NULL && !agent_verb_is_own(v));
}

static const char *result_name(unsigned result)
{
	return result == TALLY_REPLAYED ? "replayed" : code_name((enum code)result);
}

/* We report "ok" even at 0, so that a rate can be computed from the first operation on. */
static void measure_results(const struct tally *t, struct metrics *m)
{
	static const char name[] = "tributary_store_operations_total";

	metrics_family(m, name, METRICS_COUNTER, "Tills' operations by kind and result.");
	for (unsigned o = 0; o < TALLY_OPERATIONS; o++)
		for (unsigned r = 0; r < TALLY_RESULTS && is_operation(o); r++)
			if (t->results[o][r] > 0 || r == CODE_OK)
				metrics_sample(m, name,
					       METRICS_LABELS({ "operation", operation_name(o) },
							      { "result", result_name(r) }),
					       (int64_t)t->results[o][r], 0);
}

void tally_measure(const struct tally *t, struct metrics *m)
{
	static const char durations[] = "tributary_store_operation_duration_seconds",
			  commits[] = "tributary_store_commit_duration_seconds",
			  shares[] = "tributary_store_commit_operations";

	measure_results(t, m);
	metrics_family(m, durations, METRICS_HISTOGRAM,
		       "From a till's complete request to its answer, in seconds.");
	for (unsigned o = 0; o < TALLY_OPERATIONS; o++) {
		if (is_operation(o))
			metrics_histogram(m, durations,
					  METRICS_LABELS({ "operation", operation_name(o) }),
					  &t->durations[o], &histogram_us);
	}
	metrics_family(m, commits, METRICS_HISTOGRAM,
		       "Commits of the journal, the disk's sync included, in seconds.");
	metrics_histogram(m, commits, NULL, &t->commits, &histogram_us);
	metrics_family(m, shares, METRICS_HISTOGRAM, "Operations that shared one commit.");
	metrics_histogram(m, shares, NULL, &t->shares, &histogram_count);
}
