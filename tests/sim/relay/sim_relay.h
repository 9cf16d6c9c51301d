/* Simulates a relay: the real relay core, a model of the relay's io, and a spool.
 *
 *   message ──> relay_step ──> effects ──> spool, messages                     (relay/io/step.c)
 *   the commit follows a moment later; before and after it the power may fail
 *
 * A relay that was replaced may keep running. It then only delivers the entries in its spool. */
#ifndef TRIB_SIM_SIM_RELAY_H
#define TRIB_SIM_SIM_RELAY_H

#include "relay/core/clones.h"
#include "relay/core/relay.h"
#include "tests/sim/store/host.h"

struct spool_row {
	ProtobufCBinaryData item;
	uint8_t head[HEAD_BYTES];
	bool is_signed; /* a batch may end here */
};

struct spool_log { /* it has the items (base_seq, end_seq], and the head at base_seq */
	uint64_t base_seq, end_seq;
	struct spool_row *rows; /* by seq */
};

struct spooled { /* of one stream */
	bool is_known;
	struct spool_log up, down;
	struct position booked;
};

struct sim_relay_peer { /* the newest connection that has spoken for a stream */
	struct host *host;
	uint32_t connection;
	struct position hello_down;
};

struct sim_relay {
	struct world *w;
	size_t no; /* index in `world.relays` */
	size_t region;
	bool is_destroyed;
	struct line line;

	struct disk disk;
	uint32_t roster; /* a bit for each stream */
	struct spooled spool[WORLD_MAX_HOSTS];

	/* memory of the process */
	bool is_on;
	uint64_t boot_no;
	void *memory;
	struct relay *core;
	struct sim_relay_peer peers[WORLD_MAX_HOSTS];
	struct clones clones[WORLD_MAX_HOSTS];
	uint64_t heard_ms[WORLD_MAX_HOSTS]; /* when each stream's last heartbeat came; 0: never */
	bool is_committing;
	uint64_t tick_ms;

	uint64_t safe_seq[WORLD_MAX_HOSTS]; /* for the oracle: where each journal ends on the disk */
};

/* A new machine for the region, switched on. HQ does not know it yet. */
struct sim_relay *sim_relay_create(struct world *w, size_t region);

/* The power fails. Unless it is destroyed, it starts again after a while. */
void sim_relay_die(struct sim_relay *s);

/* Serve the streams of this roster from now on. */
void sim_relay_apply_roster(struct sim_relay *s, uint32_t roster);

/* sim_relay_step.c: give the core an event, and run the effects. m is the message that caused it, or
 * NULL. */
void sim_relay_step(struct sim_relay *s, struct relay_event *ev, const struct message *m);

/* The same file: answer HQ's question, or pass a host's answer on, like hand_back.c. */
void sim_relay_hand_back(struct sim_relay *s, const struct message *cause);

/* The same file: delete what the core allows of the stream, like pruner.c with a `keep_days` of 0. */
void sim_relay_prune(struct sim_relay *s, uint32_t stream);

/* sim_relay_clones.c: judge the run of a Hello, and of a heartbeat. False: the host was turned
 * away. */
bool sim_relay_takes_duplicate(struct sim_relay *s, struct host *b, const struct message *m);
bool sim_relay_takes_claim(struct sim_relay *s, struct host *b, const struct message *m);

/* sim_relay_link.c */
void sim_relay_connect(struct sim_relay *s);
void sim_relay_on_lost(struct sim_relay *s, uint32_t connection);
void sim_relay_on_host_message(struct sim_relay *s, struct host *b, const struct message *m);
void sim_relay_on_hq_message(struct sim_relay *s, const struct message *m);

/* An event about the stream. */
struct relay_event sim_relay_event(const struct sim_relay *s, enum relay_event_kind kind,
				   uint32_t stream);

/* End the connection of the stream's host. */
void sim_relay_hang_up(struct sim_relay *s, uint32_t stream);

#endif
