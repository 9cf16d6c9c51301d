/* Simulates a whole chain in one process, on virtual time, from one seed.
 *
 *   till ──command──> host ═════════════> relay ══════════> HQ     ══ late, lost, doubled
 *                     │ agent core        │ relay core      │ ingest and wants cores
 *                     │ host_tables.h     │ spool           │ hq_tables.h
 *
 * The cores are the product's own code. The simulator replaces their io by a model, which defines
 * what is written in each transaction, and which messages are sent after each commit.
 *
 * One event is one step. A step runs to its end, or to the point at which the power fails. After
 * each step, the oracle (oracle.h) checks the whole chain.
 *
 * Invariants of the simulator itself
 *   Z1  The same seed always gives the same run. Nothing depends on memory addresses, real clocks
 *       or earlier runs. Otherwise a failure could not be reproduced from its seed.
 *   Z2  A process that crashes loses its memory and its uncommitted writes, and nothing else.
 *   Z3  A node gets information about other nodes only from messages. Only the oracle reads the
 *       state of all nodes. */
#ifndef TRIB_SIM_WORLD_H
#define TRIB_SIM_WORLD_H

#include <setjmp.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "down.pb-c.h"
#include "tests/sim/fault.h"
#include "tests/sim/heap.h"
#include "tests/sim/marks.h"
#include "tests/sim/mutants.h"
#include "tests/sim/net.h"
#include "tests/sim/prng.h"

#define WORLD_MAX_STORES 8
#define WORLD_MAX_HOSTS 12 /* with those that were replaced */
#define WORLD_REGIONS 2
#define WORLD_MAX_RELAYS 5 /* relays, with those that were replaced */
#define WORLD_MAX_ACCOUNTS 3
#define WORLD_WALK_INS WORLD_MAX_ACCOUNTS /* in place of a member */
#define WORLD_COUPON_RULES 2
#define WORLD_WHY_BYTES 1024
#define WORLD_DAY_MS (UINT64_C(24) * 3600 * 1000)
#define WORLD_STEPS 400 /* orders of a chain, unless n_steps says otherwise */

struct host;
struct hq;
struct oracle;
struct rule_book;
struct tills;

struct world_options {
	uint64_t seed;
	unsigned n_stores; /* 0: the seed decides */
	unsigned n_steps; /* orders that the tills send */
	enum mutant mutant;
	bool is_verbose;
	bool is_scene; /* a test sends the orders and causes the faults */
	int64_t offline_keep; /* used by scenes only */
	bool has_online; /* likewise: the last store is ONLINE */
};

struct member { /* an account and its one card */
	uint8_t id[ACCOUNT_ID_BYTES];
	char card_no[16];
	bool is_unverified; /* a fault has struck after which the books may refuse its entries */
};

/* At at_ms the world calls run(w, subject, n). n says for which process start, connection or tick
 * of the subject the event was made, so that the handler can ignore an outdated one. */
struct event {
	uint64_t at_ms, order;
	void (*run)(struct world *w, void *subject, uint64_t n);
	void *subject;
	uint64_t n;
};

struct world {
	struct world_options how;
	struct prng prng;
	struct marks marks;
	struct heap heap;
	struct arena *arena; /* unpacked messages, kept until the chain ends */
	uint64_t now_ms; /* monotonic time, the same for all nodes */
	uint64_t step;

	size_t n_events;
	uint64_t order;
	struct event *events; /* the earliest first, as a binary heap */

	const Trib__V1__RuleSet *rules;
	const struct rule_book *book; /* of the same rules; NULL: they are plain, and have no items */
	size_t n_members, n_stores, n_hosts, n_relays;
	struct member members[WORLD_MAX_ACCOUNTS];
	struct host *stores[WORLD_MAX_STORES]; /* each store's present host */
	struct host *hosts[WORLD_MAX_HOSTS];
	struct sim_relay *relays[WORLD_MAX_RELAYS];
	struct hq *hq;
	struct tills *tills;
	struct oracle *oracle;
	struct net net;
	struct faults faults;
	int64_t refill_quota; /* of a store for a day, in fen */
	uint64_t n_decisions; /* numbers that HQ has used: it skips them after a restore */
	bool is_resting; /* no new orders, no new faults */
	uint64_t slept_ms; /* when a fault last moved the time on by a day */
	uint64_t trouble_ms; /* when something last went wrong that may delay an order */

	jmp_buf failed; /* world_fail() jumps here */
	jmp_buf power; /* fault_point() jumps here: the running node died */
	char why[WORLD_WHY_BYTES];
};

/* Run one chain from its seed. False: an invariant failed; w->why says which one, w->step and
 * w->now_ms say when. */
bool world_run(struct world *w, const struct world_options *how);

/* The same in parts, for scenes: begin a chain; then run the events of the next ms milliseconds. */
void world_begin(struct world *w, const struct world_options *how);
void world_go_on(struct world *w, uint64_t ms);

/* A digest of what happened: two runs of one seed must have the same (Z1). */
uint64_t world_digest(const struct world *w);

/* Call run(w, subject, n) as a step of its own, ms milliseconds from now. */
void world_after(struct world *w, uint64_t ms, void (*run)(struct world *, void *, uint64_t),
		 void *subject, uint64_t n);

/* Call run(w, subject, *tick_ms) at a core's deadline, unless an earlier tick is due. *tick_ms is when
 * the next one is; 0: none. */
void world_tick_at(struct world *w, uint64_t at_ms, uint64_t *tick_ms,
		   void (*run)(struct world *, void *, uint64_t), void *subject);

/* The wall time, which all clocks show. */
int64_t world_wall_ms(const struct world *w);

/* The calendar day of all stores. */
int32_t world_today(const struct world *w);

/* Report that an invariant does not hold, and end the chain. */
void world_fail(struct world *w, const char *format, ...)
	__attribute__((noreturn, format(printf, 2, 3)));

/* Note that something goes wrong now: orders under way may be refused because of it (J5). */
static inline void world_trouble(struct world *w)
{
	w->trouble_ms = w->now_ms;
}

/* Print what happens, if the chain is verbose. */
void world_say(const struct world *w, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

static inline void world_mark(struct world *w, enum mark m)
{
	w->marks.count[m]++;
}

static inline bool world_has_mutant(const struct world *w, enum mutant p)
{
	return w->how.mutant == p;
}

/* An arena with space for at least one unpacked message. */
struct arena *world_arena(struct world *w);

/* The index of the member whose account it is. Fails the chain if nobody has it. */
size_t world_member(struct world *w, const uint8_t id[ACCOUNT_ID_BYTES]);

/* Whether the id is that of no account, as in the recall that follows a refill. */
bool world_is_nobody(const uint8_t id[ACCOUNT_ID_BYTES]);

/* The entry's member; WORLD_WALK_INS if it has no account. */
size_t world_customer(struct world *w, const Trib__V1__Entry *e);

#endif
