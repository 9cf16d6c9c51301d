/* Queues the requests that close a business day, and sums each day for its seal.
 *
 * A day can have many entries. So the agent sums them in small steps between the turns of the loop,
 * one day after the other, while the tills continue to sell. day_run.h does the steps.
 *
 *   SUM_DAY ──> queue ──> step ... step ──> COMMAND again, in the turn in which the sum caught up
 *
 * A request in the queue is carried out even if its client no longer waits. A daemon that is
 * stopping finishes the request first.
 *
 * Requests that only read a day's totals (day_totals.h) wait in the same queue. */
#ifndef TRIB_STORE_DAY_CLOSE_H
#define TRIB_STORE_DAY_CLOSE_H

#include <ev.h>
#include <stddef.h>

#include "store-agent/core/agent.h"

#define DAY_CLOSE_MAX_READS 8

struct command_reader;
struct day_run;
struct store;
struct json_writer;

struct day_close {
	size_t n;
	struct command_reader *queue[AGENT_MAX_CLOSES + DAY_CLOSE_MAX_READS]; /* owned */
	struct day_run *run; /* owned: the first one's sum; NULL: not begun */
	bool is_asked_again; /* entries came since: the core wants them summed too */
	ev_timer timer;
};

void day_close_init(struct store *s);

/* Effect of the core: sum the day of c. Takes the command_reader that c belongs to. */
void day_close_sum_day(struct store *s, const struct agent_command *c);

/* Answer r with the totals of r->command.close.day, later. Takes r. */
void day_close_read_day(struct store *s, struct command_reader *r);

/* Write the answer to the seal under way, as it is stored, into w (cleared first). */
void day_close_answer(struct store *s, const struct agent_append *x, struct json_writer *w);

/* Drop the requests that are not done; they are never answered. */
void day_close_finish(struct store *s);

#endif
