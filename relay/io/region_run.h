/* Keeps the region view (region.h) up to date with the spool, and answers questions from it.
 *
 * Counting must not delay forwarding, so it is done later, in passes. A pass (`round` in the code)
 * visits each store once, and counts what the spool has of that store at that moment. A question is
 * an HTTP request or a want that needs the view.
 *
 *   commit of the spool ──in REGION_LAG_MS──> pass ── while the loop has nothing else to do
 *   question ───────────────at once─────────> pass ── a step in each turn ──> answer
 *
 * Invariants
 *   Q1  Each step of a pass is a transaction of its own, with at most REGION_STEP_ITEMS items. So
 *       it delays a turn of the loop only briefly, and a full disk undoes nothing but that step.
 *   Q2  The relay answers a question after a whole pass that began after the question arrived. So
 *       the answer includes every item that was durable when the question arrived. Only if the disk
 *       is full, or a want times out, does the relay answer earlier, with what it has counted so
 *       far. */
#ifndef TRIB_RELAY_REGION_RUN_H
#define TRIB_RELAY_REGION_RUN_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/ledger/fold.h"
#include "relay/core/region.h"

#define REGION_LAG_MS 1000
#define REGION_STEP_ITEMS 256u
#define REGION_MAX_QUESTIONS 256u

struct http_request;
struct peer;
struct relayd;

enum region_topic {
	REGION_NOTHING, /* an unused slot */
	REGION_STORES, /* HTTP: the stores' sums */
	REGION_TODAY, /* HTTP: the page Today */
	REGION_STORES_PAGE, /* HTTP: the page Stores */
	REGION_DAYS, /* HTTP: the stores' days */
	REGION_ACCOUNT, /* HTTP: who holds an account */
	REGION_WANT, /* a store's want: who holds an account */
};

struct region_question {
	enum region_topic topic;
	uint8_t account[ACCOUNT_ID_BYTES];
	struct http_request *request; /* all but WANT */
	int32_t first_day, last_day; /* DAYS */
	int32_t node; /* WANT: who asked, and the want's number */
	uint32_t incarnation;
	uint64_t want;
	uint64_t until_ms; /* WANT: answer by then */
	uint64_t round; /* answer after this pass (Q2) */
};

struct region {
	struct relayd *d; /* borrowed */
	ev_timer timer;
	ev_idle idle;
	uint64_t round; /* how many passes have begun */
	bool is_under_way; /* the last one has not ended */
	bool is_due; /* another one is needed */
	size_t at; /* index of the peer that the pass is at */
	bool is_aimed; /* that peer has more to count, up to the two targets */
	uint64_t up_target, down_target;
	size_t n_questions;
	struct region_question questions[REGION_MAX_QUESTIONS];
	struct fold fold; /* scratch */
};

struct region *region_create(struct relayd *d);
void region_destroy(struct region *g);

/* Something was committed: begin a pass in REGION_LAG_MS. */
void region_wake(struct region *g);

/* Ask a question; q is copied. relayd_answer() is called once all that is durable now is counted.
 * ERR_FULL: too many questions wait already. */
int MUST_CHECK region_ask(struct region *g, const struct region_question *q);

/* ---- region_count.c ---- */

/* Load the peer's view from the spool, or start a new one. The peer's streams must be loaded. */
void region_load(struct relayd *d, struct peer *p);

/* Count up to `max` items of p, the store that the pass is at, in the open transaction. Returns how
 * many; g->is_aimed then says whether there are more. */
size_t region_count(struct region *g, struct peer *p, size_t max);

#endif
