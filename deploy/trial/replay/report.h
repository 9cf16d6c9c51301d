/* Collects the statistics of a replay: counts of operations, and their latencies.
 *
 * During the replay, this module shows the progress on stderr. At the end it prints a summary as
 * JSON. */
#ifndef TRIB_REPLAY_REPORT_H
#define TRIB_REPLAY_REPORT_H

#include <stdbool.h>
#include <stdint.h>

#include "deploy/trial/replay/rows.h"

#define REFUSAL_CODES 64
#define CODE_BYTES 32

struct refusals {
	char code[CODE_BYTES];
	uint64_t n;
};

enum latency_of {
	LATENCY_ALL,
	LATENCY_LOCAL,
	LATENCY_FOREIGN, /* another store holds the value or the receipt */
	LATENCY_KINDS,
};

struct latencies {
	uint32_t *us; /* owned; of answers to operations */
	uint32_t n;
};

struct report {
	double started, ended; /* seconds of the loop's clock */
	uint32_t n_total; /* operations to do */
	uint32_t n_done; /* answered for good, or given up */
	struct {
		uint64_t n;
		int64_t sum;
	} by_kind[ROW_KINDS]; /* successes */
	struct refusals refused[REFUSAL_CODES];
	unsigned int n_codes;
	uint64_t n_refused;
	uint64_t n_unanswered; /* given up */
	uint64_t n_cards; /* issued */
	uint64_t n_retries;
	uint64_t n_replayed;
	struct latencies latencies[LATENCY_KINDS];
	bool is_terminal;
	unsigned int percent_shown;
	double shown; /* time of the last progress line */
};

int report_init(struct report *r, uint32_t n_total, double now) __attribute__((warn_unused_result));
void report_finish(struct report *r);

void report_success(struct report *r, const struct row *row);
void report_refusal(struct report *r, const char *code);
void report_latency(struct report *r, bool is_foreign, double seconds);

/* Show the progress: on a terminal one line that is updated, otherwise a new line every 10 %. */
void report_progress(struct report *r, double now);

/* Print the summary as one line of JSON on standard output. 0, or -1. */
int report_print(struct report *r, double now) __attribute__((warn_unused_result));

#endif
