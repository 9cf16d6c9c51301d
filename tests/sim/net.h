/* Simulates the network between hosts and relays, and between relays and HQ.
 *
 * Messages may be delayed, duplicated, reordered or lost.
 *
 * A line joins two nodes, and has one connection at a time. Its lower end, which is the node
 * farther from HQ, opens the connection. As with ZeroMQ, only that end is notified when the
 * connection ends. Messages on an older connection are ignored. A connection that has lost a
 * message breaks soon afterwards, as it does when a real transport cannot resend a message. */
#ifndef TRIB_SIM_NET_H
#define TRIB_SIM_NET_H

#include <stdbool.h>
#include <stdint.h>

#include "common/core/run.h"
#include "common/core/sync.h"
#include "hq/core/wants.h"
#include "relay/core/relay.h"
#include "store-agent/core/agent.h"

struct world;
struct host;
struct sim_relay;

#define NET_WINDOW_BYTES (UINT64_C(1) << 40) /* nobody waits for credit here */

struct line {
	char name[32]; /* of its lower end */
	struct host *host; /* that end; NULL: the lower end is the relay, and the upper end is HQ */
	struct sim_relay *sim_relay;
	uint32_t connection; /* 0: none */
	bool is_cut;
	uint64_t cuts;
	uint64_t last_ms[2]; /* when the latest message arrives: [0] downwards, [1] upwards */
};

struct net { /* how bad the links are */
	unsigned lost, doubled, overtaking; /* permille of messages */
	int64_t delay_ms, jitter_ms;
	uint32_t connections; /* so far */
	size_t n_breaking; /* connections that lost a message and will break */
};

enum message_kind {
	MESSAGE_HELLO, /* own: the end of the host's journal; peer: of its copy of the down log */
	MESSAGE_WELCOME, /* to a host, own: where the spool ends; peer: what is booked */
	MESSAGE_BATCH, /* either way */
	MESSAGE_ACK, /* own.seq: what the sender has on its disk */
	MESSAGE_BOOKED, /* own: signed by HQ */
	MESSAGE_PULL, /* own.seq: send again from there */
	MESSAGE_WANT,
	MESSAGE_WANT_END,
	/* to HQ, streams: whose hosts have sent something since the last heartbeat */
	MESSAGE_HEARTBEAT,
	MESSAGE_ROSTER, /* streams: who is listed */
	MESSAGE_PRESENT, /* own, peer: where the spool ends, up and down */
	MESSAGE_RESUME, /* own: what is booked; peer.seq: the end of the down log */
	MESSAGE_ASK_BACK, /* own.seq: from there on */
	MESSAGE_BACK, /* ends, perhaps a batch; peer: what was booked */
	MESSAGE_BACKUP, /* own, peer: where a verified backup ends, up and down; ends.applied_seq */
	MESSAGE_PULL_PRUNED, /* own.seq: send one batch from there */
	MESSAGE_CHALLENGE, /* a `Clone` message that reports a duplicate connection */
	MESSAGE_TURNED_AWAY, /* any other `Clone` message; run: its proof */
};

struct message {
	enum message_kind kind;
	bool is_up;
	uint32_t stream;
	uint32_t streams; /* a bit for each */
	const uint64_t *heard_ms; /* a relay's HEARTBEAT to HQ: as in `struct sim_relay` */
	uint32_t connection;
	struct position own, peer;
	const struct run *run; /* that a host's Hello names, or its heartbeat claims; or NULL */
	struct sync_batch batch; /* the data that it points to stays valid until the chain ends */
	struct wants_asked want;
	struct relay_ends ends;
	bool is_of_host; /* as in a Back */
	struct {
		uint64_t id;
		enum agent_verdict verdict;
		uint32_t waited_ms;
		const Trib__V1__AccountFacts *facts; /* or NULL */
	} end;
};

/* Send m upwards on the line's present connection, if it has one; or downwards on that one. */
void net_send_up(struct world *w, struct line *l, const struct message *m);
void net_send_down(struct world *w, struct line *l, uint32_t connection, const struct message *m);

/* End a connection. The lower end is notified in a separate step. */
void net_hang_up(struct world *w, struct line *l, uint32_t connection);

/* Cut the line for ms milliseconds. This replaces an earlier cut. */
#define NET_FOR_EVER (UINT64_C(1) << 40)
void net_cut(struct world *w, struct line *l, uint64_t ms);

#endif
