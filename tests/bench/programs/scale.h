/* Declares what the files of `bench-scale` share. scale.c has the overview. */
#ifndef TRIB_BENCH_SCALE_H
#define TRIB_BENCH_SCALE_H

#include <ev.h>

#include "common/core/ledger/account.h"
#include "common/core/sync.h"
#include "common/io/link/link.h"
#include "common/io/rules/rule_version.h"
#include "down.pb-c.h"
#include "tests/bench/programs/nodes.h"

#define STORES_A_REGION 300u

struct relay {
	int32_t region;
	struct bench_node self;
	struct store *stores;
	uint32_t n_stores;
	struct link_client *link;
	bool is_welcomed;
	uint64_t received_bytes; /* of down messages */
	struct ev_timer heartbeat;
};

struct store {
	int32_t node;
	struct bench_node self;
	uint8_t health_key[SHARED_KEY_BYTES];
	struct relay *relay;
	struct position at, down; /* the ends of its journal and its down log */
	uint64_t booked_seq;
	bool is_resumed;
};

struct card {
	uint8_t id[ACCOUNT_ID_BYTES];
	struct store *home;
	struct slice value; /* what its home holds */
	int64_t wanted; /* the amount of a sale that waits for a grant; 0: none */
	double wanted_at_s;
};

struct scale_counts {
	uint64_t sales, cross_store_sales, entries, down_messages, health_reports;
	uint64_t refused_wants, bytes_up, bytes_down;
	double grant_wait_s; /* of all cross-store sales */
};

struct scale {
	struct ev_loop *loop;
	struct bench_chain chain;
	struct rule_version rules;
	struct relay *relays;
	struct store *stores; /* the node of stores[i] is i + 1 */
	struct card *cards;
	uint32_t n_relays, n_stores, n_cards;
	uint32_t n_resumed, n_wants; /* wants that are not answered yet */
	uint64_t n_unbooked;
	struct scale_counts counts;
	struct arena arena; /* for one step of a store */
};
extern struct scale scale;

static inline int64_t wall_ms(void)
{
	return (int64_t)(ev_time() * 1000);
}

/* ---- scale_relays.c ---- */

/* Connect all relays to HQ, whose CURVE key is this text. They present their stores, and from then on
 * send heartbeats. */
void relays_connect(const char *endpoint, const char *key);

/* Send the message, which has only its body yet. */
void relay_send(struct relay *r, Trib__V1__Envelope *e);

/* ---- scale_stores.c ---- */

/* Sign a message with the node's key. The result is in scale.arena. */
Trib__V1__Signed *node_sign(const struct bench_node *n, const char *domain,
			    const ProtobufCMessage *m);

/* Open the card in its home, and top it up. */
void store_open_card(struct card *c);

/* Sell to the card. Another store than its home first asks HQ for the value. */
void store_sell(struct store *s, struct card *c);

/* Apply the next message of the store's down log. */
void store_apply(struct store *s, ProtobufCBinaryData message);

/* HQ has answered a want without a grant. */
void store_on_want_refused(uint64_t want);

/* The store's signed report of this moment, in scale.arena. */
Trib__V1__Signed *store_report_health(const struct store *s);

#endif
