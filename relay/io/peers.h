/* Keeps io's table of peers: the incarnations that this relay serves or once served.
 *
 * A peer has its keys, its certificate, the bounds of its two streams and its latest health
 * report. */
#ifndef TRIB_RELAY_PEERS_H
#define TRIB_RELAY_PEERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/ids.h"
#include "common/io/doctor/store_health.h"
#include "common/io/link/link.h"
#include "common/io/sign.h"
#include "relay/core/clones.h"
#include "relay/io/spool/region_rows.h"
#include "relay/io/spool/spool.h"

struct peer {
	int32_t node;
	uint32_t incarnation;
	char store[STORE_CODE_MAX];
	char user_id[LINK_USER_ID_BYTES]; /* "107.1" */
	uint8_t sign_pub[SIGN_KEY_BYTES];
	uint8_t curve_pub[LINK_KEY_BYTES];
	bool is_listed;
	bool is_closed; /* its host has closed its connection, and has sent no hello since */
	bool hands_back, is_asked_back; /* its program answers AskBack; it owes us that answer */
	struct position hello_down; /* where its down log ended at its last hello */
	bool is_fenced; /* its host was replaced: it may still deliver, but is no store any more */
	uint8_t *certificate; /* Signed; owned */
	size_t certificate_len;
	uint8_t *health; /* newest, Signed; owned */
	size_t health_len;
	struct store_health said; /* the same, for reports */
	uint64_t stored_seq, rules_version; /* as that health says */
	bool health_is_news; /* not sent to HQ yet */
	uint64_t health_at_ms; /* when it came, by relayd_now_ms(); 0: not since the start */
	uint64_t heard_ms; /* the last time, by relayd_now_ms(); 0: not since the start */
	struct clones clones;
	ProtobufCBinaryData claim; /* the Signed Health that claimed `clones.known`; owned */
	bool is_claim_of_link; /* it came by the newest connection */
	uint8_t up_seed[HEAD_BYTES], down_seed[HEAD_BYTES];
	struct spool_stream up, down;
	struct region_row region; /* what the region view counted of them */
};

/* Whether reports count it as a store of the region. */
static inline bool peer_is_store(const struct peer *p)
{
	return p->is_listed && !p->is_fenced;
}

struct peers {
	size_t n, cap;
	struct peer *list; /* owned; in the order in which they were added; never moved */
	size_t n_slots;
	uint32_t *slots; /* index + 1 by (node, incarnation); owned */
	size_t n_revoked;
	uint8_t (*revoked)[LINK_KEY_BYTES]; /* owned */
};

/* Allocate space for cap peers. Aborts when out of memory. */
void peers_init(struct peers *p, size_t cap);
void peers_finish(struct peers *p);

struct peer *peers_find(struct peers *p, int32_t node, uint32_t incarnation);
struct peer *peers_find_user(struct peers *p, const char *user_id);

/* A listed peer with this CURVE key. */
struct peer *peers_find_curve(struct peers *p, const uint8_t key[LINK_KEY_BYTES]);

/* Add a peer by its verified certificate; signed_bytes, its Signed form, is copied. The caller then
 * loads the peer's streams. NULL: the table is full. */
struct peer *peers_add(struct peers *p, const Trib__V1__Certificate *c,
		       const ProtobufCBinaryData *payload, const void *signed_bytes, size_t len);

/* Keep a store's newest health and a copy of its Signed form. The newest one is the last to arrive,
 * whatever its time says: the store's clock may have been moved backwards. */
void peer_keep_health(struct peer *p, const Trib__V1__Health *health, const void *signed_bytes,
		      size_t len);

/* Keep a copy of the Health that claims its newest run. */
void peer_keep_claim(struct peer *p, ProtobufCBinaryData health);

void peers_set_revoked(struct peers *p, const ProtobufCBinaryData *keys, size_t n);
bool peers_is_revoked(const struct peers *p, const uint8_t key[LINK_KEY_BYTES]);

#endif
