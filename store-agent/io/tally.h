/* Counts and times the tills' operations and the journal's commits, for the agent's metrics. */
#ifndef TRIB_STORE_TALLY_H
#define TRIB_STORE_TALLY_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/code.h"
#include "common/io/metrics.h"
#include "store-agent/core/agent_command.h"

#define TALLY_OPERATIONS AGENT_VERBS /* by the verb's number; 0: a quote */
#define TALLY_RESULTS (CODE_NOT_ENROLLED + 2) /* one per code, then TALLY_REPLAYED */
#define TALLY_REPLAYED (TALLY_RESULTS - 1) /* a stored answer was repeated */

#define TALLY_WINDOW_US (UINT64_C(5) * 60 * 1000000)

struct tally {
	uint64_t results[TALLY_OPERATIONS][TALLY_RESULTS];
	struct histogram durations[TALLY_OPERATIONS]; /* µs from the whole request to its answer */
	struct histogram commits; /* µs that each took */
	struct histogram shares; /* operations per commit */
	uint64_t window_us; /* when the present window of TALLY_WINDOW_US began */
	uint32_t worst_us[2]; /* slowest commit of this window and of the one before; 0: none */
};

/* Index of a till's command in the tables. */
unsigned tally_operation(const struct agent_command *c);

/* Count an answered operation by its code, or as replayed if a stored answer was repeated. */
void tally_answer(struct tally *t, unsigned operation, enum code code, bool is_replay,
		  uint64_t took_us);
void tally_commit(struct tally *t, uint64_t began_us, uint64_t ended_us);

/* Time of the slowest commit in this window and the one before; 0: there was none. */
uint32_t tally_worst_us(struct tally *t, uint64_t now_us);

/* Add the families tributary_store_operations_total, _operation_duration_seconds and those of
 * commits. */
void tally_measure(const struct tally *t, struct metrics *m);

#endif
