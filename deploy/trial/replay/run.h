/* Runs a replay: acts as the tills of all stores, and sends the operations of rows.h.
 *
 * Each card has at most one call in flight, so its operations arrive in order. Different cards run
 * concurrently. If a call gets no answer or a temporary refusal, the run repeats the call until
 * `patience_s` has passed. */
#ifndef TRIB_REPLAY_RUN_H
#define TRIB_REPLAY_RUN_H

#include <ev.h>
#include <stdio.h>

#include "deploy/trial/replay/report.h"
#include "deploy/trial/replay/rows.h"
#include "deploy/trial/replay/stores.h"

struct run_options {
	unsigned int n_connections; /* calls in flight over all stores */
	double patience_s; /* how long to retry one operation, or an unresponsive store */
	double rate; /* operations started per second at most; 0: no limit */
};

struct run;

/* Borrows all arguments. NULL if there is no memory. */
struct run *run_create(struct ev_loop *loop, const struct run_options *o, const struct rows *rows,
		       struct stores *stores, struct report *report);

/* Start. Ends the loop when every operation has its answer or was given up. */
void run_start(struct run *r);

/* Write `card_no,principal,bonus,points` of each card, from the last answer that the tills
 * received. Returns 0, or -1. */
int run_write_accounts(const struct run *r, FILE *to) __attribute__((warn_unused_result));

void run_destroy(struct run *r);

#endif
