/* Collects a daemon's metrics, and writes them in Prometheus' text format (0.0.4).
 *
 * Counting an event costs only an addition. The text is built when a client asks for it:
 *
 *   metrics_begin ──> metrics_family ──> metrics_sample ... ──> metrics_family ... ──> metrics_end
 *
 * Names follow Prometheus' conventions: `tributary_PART_...`, base units, and `_total` for
 * counters. Numbers are formatted from integers, with a decimal point inserted, so neither the
 * locale nor rounding can change them.
 *
 * Invariants
 *   MX1  All samples of a family are written together, and each family appears only once, as the
 *        format requires.
 *   MX2  The number of different label values is bounded. Labels contain stores, regions and our
 *        own fixed words, never an account, a card, a phone number or a lane.
 */
#ifndef TRIB_IO_METRICS_H
#define TRIB_IO_METRICS_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

/* ---- histograms ---- */

#define HISTOGRAM_BOUNDS 16

/* What a histogram's numbers mean: value / 10^decimals in the unit of its name. */
struct histogram_scale {
	unsigned decimals;
	uint64_t bounds[HISTOGRAM_BOUNDS]; /* highest value of each bucket, rising */
};
extern const struct histogram_scale histogram_us; /* 100 µs to 10 s, reported in seconds */
extern const struct histogram_scale histogram_count; /* 1 to 32768, by powers of two */

struct histogram { /* zero is empty */
	uint64_t counts[HISTOGRAM_BOUNDS + 1]; /* the last: beyond all bounds */
	uint64_t sum;
};

void histogram_add(struct histogram *h, const struct histogram_scale *scale, uint64_t value);

/* Monotonic microseconds, for measuring how long something takes. */
uint64_t metrics_now_us(void);

/* ---- the text ---- */

enum metrics_type {
	METRICS_COUNTER,
	METRICS_GAUGE,
	METRICS_HISTOGRAM,
};

struct metrics_label {
	const char *name, *value; /* any UTF-8; is escaped */
};

struct metrics {
	const struct metrics_label *common; /* labels of every sample, or NULL */
	char *text; /* owned until the end */
	size_t len, cap;
};

/* Begin the text. common: labels that every sample gets, borrowed until metrics_end(), or NULL; the
 * last one has the name NULL. All these functions abort when out of memory. */
void metrics_begin(struct metrics *m, const struct metrics_label *common);

/* The text, which the caller frees, and its length; a NUL is behind it. */
char *metrics_end(struct metrics *m, size_t *ret_len);

/* Begin a family. name and help are our own texts of one line; we do not escape them. */
void metrics_family(struct metrics *m, const char *name, enum metrics_type type, const char *help);

/* Add one sample of the family `name`: value / 10^decimals. labels end with one whose name is NULL;
 * NULL: no labels. */
void metrics_sample(struct metrics *m, const char *name, const struct metrics_label *labels,
		    int64_t value, unsigned decimals);

/* The samples of one histogram of the family `name`. */
void metrics_histogram(struct metrics *m, const char *name, const struct metrics_label *labels,
		       const struct histogram *h, const struct histogram_scale *scale);

/* A family with one sample. */
void metrics_counter(struct metrics *m, const char *name, const char *help, uint64_t value);
void metrics_gauge(struct metrics *m, const char *name, const char *help, int64_t value,
		   unsigned decimals);

/* Labels for a call: METRICS_LABELS({ "store", code }, { "region", number }) */
#define METRICS_LABELS(...) ((const struct metrics_label[]){ __VA_ARGS__, { NULL, NULL } })

/* ---- metrics_process.c ---- */

/* Add the families process_*, named as all exporters name them: CPU time, memory, open files,
 * start. We leave out what /proc does not provide. */
void metrics_process(struct metrics *m);

#endif
