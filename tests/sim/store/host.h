/* Simulates a store's host: the real agent core, a model of the agent's io, and a disk.
 *
 *   event ──> agent_step ──> effects ──> tables, messages, answers    (store-agent/io/turn/store.c)
 *   one commit a turn; before and after it the power may fail         (store-agent/io/turn/turn.c)
 *
 * After a power failure, the host starts again from its tables (host_tables.h). A host that was
 * replaced keeps running. When it gets a link again, HQ books its late entries. */
#ifndef TRIB_SIM_HOST_H
#define TRIB_SIM_HOST_H

#include "store-agent/core/agent.h"
#include "store-agent/core/discovery.h"
#include "tests/sim/disk.h"
#include "tests/sim/store/host_tables.h"
#include "tests/sim/world.h"

#define HOST_MAX_REQUESTS 16

struct order;

/* An order's answer. The till gets it after the turn's commit. */
struct host_answer {
	bool is_decided;
	enum code code;
	uint64_t seq; /* of the entry; 0: a refusal */
	bool is_replay;
	struct till_facts facts;
};

struct host_request {
	struct order *order; /* NULL: this slot is free */
	struct agent_command command;
	struct host_answer answer;
};

/* The origin of a clone: a host that starts from a disk image of another host, and so has the same
 * keys and stream. A clone is not in `world.hosts`. */
struct clone {
	struct host *of;
	struct host *before; /* the clone that was started before it; or NULL */
	struct host_tables *image;
	uint64_t n_entries, run_counter; /* when the image was taken */
	bool is_copy; /* a copy runs beside the original host, instead of replacing it */
	uint32_t connection; /* of that host when the copy was started, like the next two */
	uint64_t cuts, slept_ms;
};

struct host {
	struct world *w;
	size_t store; /* number of the store */
	uint32_t stream; /* HQ's number for its journal */
	struct agent_identity id;
	bool is_stolen; /* so it is revoked when it is replaced */
	bool is_given_up; /* an operator replaces the host, or closes its store */
	uint64_t misjudged_ms; /* until then HQ treats the host's rules as wrong */
	const struct clone *clone; /* or NULL */
	/* The clone that replaced this host. From then on, only the oracle uses this host's
	 * tables. */
	struct host *put_back;
	struct host *next; /* the incarnation that it has asked for, once that is certified */

	struct disk disk;
	struct host_tables *t;

	/* memory of the process */
	bool is_on;
	uint64_t boot_no; /* rises with each start */
	struct agent *agent;
	struct host_request requests[HOST_MAX_REQUESTS];
	struct agent_loaded loaded;
	struct account account; /* as host_load() last read it */
	struct lot_record lots[ENTRY_MAX_EFFECTS]; /* of the loaded receipt */
	const Trib__V1__AccountFacts *reported; /* the facts that HQ last sent about an account */
	struct position claimed; /* end of what is booked, by the ack that the core judges now */
	struct position booked; /* the same by the newest ack, which may not be on the disk yet */
	const struct sync_batch *down; /* HQ's batch that the core judges now, or NULL */
	bool has_down; /* the transaction has messages of HQ */
	bool has_send; /* the core wants to send entries */
	bool has_questions, has_surplus; /* the tables may have some to settle */
	bool is_later; /* one of them must be tried again later */
	uint64_t seen_booked_seq;
	uint64_t tick_ms; /* when the next tick is due; 0: none */

	struct discovery discovery;
	struct run run;

	struct line line; /* `line.sim_relay` is stored on the disk too */
};

/* A new host for store number `store`, switched on. */
struct host *host_create(struct world *w, size_t store, uint32_t incarnation);

/* A host that starts from the image. */
struct host *host_create_clone(const struct clone *t);

static inline bool host_is_copy(const struct host *b)
{
	return b->clone != NULL && b->clone->is_copy;
}

/* Whether HQ has fenced its incarnation. The host itself may not know it. */
bool host_is_replaced(const struct host *b);

static inline int32_t host_holder(const struct host *b)
{
	return holder_of(b->id.node, b->id.incarnation);
}

/* Give the core the settings that the down log has for this incarnation, like
 * store_load_settings(). */
void host_load_settings(struct host *b);

/* The power fails: what was not committed is gone. The host starts again after a while. */
void host_die(struct host *b);

/* The same in two parts. */
void host_switch_off(struct host *b);
void host_switch_on(struct host *b, uint64_t after_ms);

/* Let the core judge a till's order. False: all lanes are busy, or the host is off. */
bool host_take(struct host *b, struct order *o);

/* host_turn.c */
int host_step(struct host *b, struct agent_event *ev);
void host_judge(struct host *b, const struct agent_command *c);
void host_turn_end(struct host *b);

/* Every event of a host ends with this: commit the turn, and do what follows from the commit. */
void host_settle(struct host *b);

/* host_load.c: read from the tables what the core needs to judge c. */
void host_load(struct host *b, const struct agent_command *c);

/* host_history.c: fetch the store's history from HQ, if HQ is reachable; report to the core whether the
 * host has the history. */
void host_fetch_history(struct host *b);
void host_report_history(struct host *b);

/* The same file: an entry by its seq or history_ref(), or NULL; the record of an order of any
 * incarnation. */
const Trib__V1__Entry *host_entry(const struct host *b, uint64_t ref);
struct agent_record host_order(const struct host *b, const char *order_no);

/* host_write.c: an entry and all that its transaction writes. */
void host_append(struct host *b, const struct agent_append *x);
void host_put_account(struct host *b, const struct account *a);
void host_keep_key(struct host *b, const struct agent_command *c, enum code code, uint64_t seq);

/* host_down.c: a batch of HQ's messages, in one transaction with the orders that it helps. */
void host_down_persist(struct host *b, size_t skip);
void host_down_compare(struct host *b, uint64_t seq);
void host_learn(struct host *b, const Trib__V1__AccountFacts *f);

/* host_own.c: answer HQ's questions, and return what the keep rules do not let stay. */
void host_run_own(struct host *b);
void host_look_for_idle(struct host *b);

/* host_run.c. Hosts have runs only in chains with clones; in others they are of an older version. */
void host_open_run(struct host *b);
void host_on_welcomed(struct host *b);
const struct run *host_named_run(struct host *b); /* for a message; or NULL */
void host_send_heartbeat(struct host *b);
void host_on_challenge(struct host *b);
void host_on_turned_away(struct host *b, const struct run *proof);

/* host_next.c: take the next step towards an incarnation in which the store can sell again. */
void host_ask_for_incarnation(struct host *b);

/* host_link.c */
struct agent_claim host_claim_of(struct host *b, const struct position *at);
void host_connect(struct host *b);
void host_send_hello(struct host *b);
void host_send_entries(struct host *b);
void host_send_want(struct host *b, const struct agent_want *want);
void host_send(struct host *b, struct message *m);
void host_on_message(struct host *b, const struct message *m);
void host_on_lost(struct host *b, uint32_t connection);

/* Whether the whole way between the host and HQ is open. Only for oracles. */
bool host_is_served(const struct host *b);

/* Begin to watch whether the relay serves the host, like relay_assignment.c. */
void host_discover(struct host *b);

#endif
