/* The lines from boxes to relays, and from relays to HQ: messages that come late, doubled, out of
 * order or never.
 *
 * A line has one connection at a time. Its lower end opens it, and only that end hears when it has
 * ended, as with ZeroMQ. Messages on an older connection are ignored. A connection that lost a
 * message breaks soon, like that of a real transport that cannot send the message again. */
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
struct box;
struct station;

#define NET_WINDOW_BYTES (UINT64_C(1) << 40) /* nobody waits for credit here */

struct line {
	char name[32]; /* of its lower end */
	struct box *box; /* that end; NULL: it is the station, and HQ is the other one */
	struct station *station;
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
	MESSAGE_HELLO, /* own: the end of the box's journal; peer: of its copy of the down log */
	MESSAGE_WELCOME, /* to a box, own: where the spool ends; peer: what is booked */
	MESSAGE_BATCH, /* either way */
	MESSAGE_ACK, /* own.seq: what the sender has on its disk */
	MESSAGE_BOOKED, /* own: signed by HQ */
	MESSAGE_PULL, /* own.seq: send again from there */
	MESSAGE_WANT,
	MESSAGE_WANT_END,
	MESSAGE_HEARTBEAT, /* to HQ, streams: whose boxes were heard since the last one */
	MESSAGE_ROSTER, /* streams: who is listed */
	MESSAGE_PRESENT, /* own, peer: where the spool ends, up and down */
	MESSAGE_RESUME, /* own: what is booked; peer.seq: the end of the down log */
	MESSAGE_ASK_BACK, /* own.seq: from there on */
	MESSAGE_BACK, /* ends, perhaps a batch; peer: what was booked */
	MESSAGE_CHALLENGE, /* a Twin with a newcomer */
	MESSAGE_TURNED_AWAY, /* any other Twin; run: its proof */
};

struct message {
	enum message_kind kind;
	bool is_up;
	uint32_t stream;
	uint32_t streams; /* a bit for each */
	uint32_t connection;
	struct position own, peer;
	const struct run *run; /* that a box's Hello names, or its heartbeat claims; or NULL */
	struct sync_batch batch; /* what it points at lives as long as the chain */
	struct wants_asked want;
	struct relay_ends ends;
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

/* End a connection. The lower end hears of it in a step of its own. */
void net_hang_up(struct world *w, struct line *l, uint32_t connection);

/* Cut the line for ms milliseconds, in place of an earlier cut. */
#define NET_FOR_EVER (UINT64_C(1) << 40)
void net_cut(struct world *w, struct line *l, uint64_t ms);

#endif
