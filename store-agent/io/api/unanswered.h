/* Records the orders whose answer did not reach the till.
 *
 * Such a till may count the order as failed. So if the till's figures of the day differ from the
 * journal's, these orders are the most likely cause.
 *
 *   the till has hung up when the answer is due ──> noted ──> in the day's seal
 *                                                     └── a repeat is answered ──> forgotten
 *
 * A note is only a hint. The agent cannot detect an answer that was lost after it was sent, and a
 * note is lost if the process dies before the next turn. */
#ifndef TRIB_STORE_UNANSWERED_H
#define TRIB_STORE_UNANSWERED_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "store-agent/core/agent.h"

struct store;

struct unanswered { /* what is not written yet */
	size_t n;
	struct {
		uint64_t seq;
		bool is_lost;
	} notes[AGENT_MAX_PENDING];
	ev_timer timer;
};

void unanswered_init(struct store *s);

/* Note what became of an answer about this entry of the present incarnation. It is written in a
 * later turn. */
void unanswered_note(struct store *s, uint64_t seq, bool is_lost);

/* Write the notes now, and end the turn if there were any. */
void unanswered_write(struct store *s);

void unanswered_finish(struct store *s);

#endif
