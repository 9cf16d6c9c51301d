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

struct station_peer { /* the newest connection that has spoken for a stream */
	struct box *box;
	uint32_t connection;
};

struct station {
	struct world *w;
	size_t no; /* index in `world.stations` */
	size_t region;
	bool is_destroyed;
	struct line line;

	struct disk disk;
	uint32_t roster; /* a bit for each stream */
	struct spooled spool[WORLD_MAX_BOXES];

	/* memory of the process */
	bool is_on;
	uint64_t life;
	void *memory;
	struct relay *core;
	struct station_peer peers[WORLD_MAX_BOXES];
	struct twins twins[WORLD_MAX_BOXES];
	uint32_t heard; /* streams whose health HQ does not have yet */
	bool is_committing;
	uint64_t tick_ms;

	uint64_t safe_seq[WORLD_MAX_BOXES]; /* for the oracle: where each journal ends on the disk */
};

/* A new machine for the region, switched on. HQ does not know it yet. */
struct station *station_create(struct world *w, size_t region);

/* The power fails. Unless it is destroyed, it starts again after a while. */
void station_die(struct station *s);

/* Serve the streams of this roster from now on. */
void station_apply_roster(struct station *s, uint32_t roster);

/* sim_relay_step.c: give the core an event, and run the effects. m is the message that caused it, or
 * NULL. */
void station_step(struct station *s, struct relay_event *ev, const struct message *m);

/* The same file: answer HQ's question, or pass a host's answer on, like hand_back.c. */
void station_hand_back(struct station *s, const struct message *cause);

/* sim_relay_clones.c: judge the run of a Hello, and of a heartbeat. False: the host was turned
 * away. */
bool station_takes_newcomer(struct station *s, struct box *b, const struct message *m);
bool station_takes_claim(struct station *s, struct box *b, const struct message *m);

/* sim_relay_link.c */
void station_connect(struct station *s);
void station_on_lost(struct station *s, uint32_t connection);
void station_on_box_message(struct station *s, struct box *b, const struct message *m);
void station_on_hq_message(struct station *s, const struct message *m);

/* An event about the stream. */
struct relay_event station_event(const struct station *s, enum relay_event_kind kind,
				 uint32_t stream);

/* End the connection of the stream's host. */
void station_hang_up(struct station *s, uint32_t stream);

#endif
