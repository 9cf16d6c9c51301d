/* Runs the backfill: fetches the journals of earlier incarnations from HQ, one page at a time.
 *
 * store-agent/core/history.h has the design. The next request follows from the journal alone, so the
 * backfill continues after a restart. */
#ifndef TRIB_STORE_BACKFILL_H
#define TRIB_STORE_BACKFILL_H

#include <ev.h>

#include "common/core/till/rules.h"
#include "store-agent/core/history.h"

struct store;

struct backfill {
	ev_timer timer; /* until the next question */
	struct backfill_pace pace;
	uint64_t want; /* of the question under way; 0: there is none */
	uint64_t asked_ms; /* when it was first sent; monotonic */
	struct history_span lacks; /* the entries that are to be fetched next */
	/* What earlier incarnations have used of budgets comes with the end of the index. It is
	 * due on each new link, and after each late entry. */
	bool are_budgets_due;
	char budgets_after[RULE_ID_MAX + 1]; /* the last rule of the page before */
};

/* Report to the core what the journal has of the history. Does nothing in a store's first
 * incarnation. */
void backfill_open(struct store *s);
void backfill_close(struct store *s);

/* There is a new link: begin to ask. */
void backfill_linked(struct store *s);

/* Keep the page that HQ's verdict has, if any. False: that failed. */
bool backfill_take(struct store *s, const Trib__V1__Verdict *v);

/* Ask for these entries, or for the index if there are none, as want number `id`. */
void backfill_ask(struct store *s, uint64_t id, struct history_span span);

/* "awaited", "fetching", "complete" or "disproved"; NULL in a store's first incarnation. */
const char *backfill_state(const struct store *s);

#endif
