/* Runs the store's link to its relay.
 *
 * This module verifies the relay's messages and turns them into events of the core. It also turns
 * the core's effects into messages: Hello, batches, acks, heartbeats and wants. */
#ifndef TRIB_STORE_UPLINK_H
#define TRIB_STORE_UPLINK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/member_code.h"
#include "common/io/link/envelope.h"
#include "common/io/link/link.h"
#include "store-agent/core/agent.h"
#include "store-agent/io/rate.h"
#include "store-agent/io/uplink/availability.h"
#include "store-agent/io/uplink/backfill.h"
#include "store-agent/io/uplink/next_incarnation.h"
#include "store-agent/io/uplink/own_run.h"
#include "store-agent/io/uplink/relay_assignment.h"

struct store;

struct uplink {
	struct link_context *context;
	struct link_client *client;
	struct assignment assignment;
	struct availability availability;
	struct backfill history;
	/* Both are of members/, which this folder must not call. `verdict` may be NULL; true: the want was
	 * one about members. The news are applied in the down log's transaction; ERR_FULL. */
	bool (*on_member_answer)(struct store *s, uint64_t want, const Trib__V1__Verdict *verdict);
	int (*on_member_news)(struct store *s, const Trib__V1__MemberNews *news);
	void (*on_payment_answer)(struct store *s, const Trib__V1__Verdict *verdict); /* of api/ */
	void (*on_order_notice)(struct store *s); /* the same */
	struct run run;
	struct next_incarnation next;
	struct envelope_reader reader;
	struct send_buffer buffer;
	struct arena arena; /* of the message under construction, over memory */
	void *memory; /* owned */

	uint8_t *items; /* owned: bytes of the batch under construction */
	size_t n_items, items_len;
	ProtobufCBinaryData item[SYNC_BATCH_MAX_ITEMS];
	struct position last; /* that of the batch's last item */

	bool has_send; /* the core wants a batch sent: see uplink_pump */
	uint64_t send_first, send_end;
	size_t send_max_bytes;
	struct rate_bucket batches; /* those that reached the journal's end */

	const Trib__V1__Batch *down; /* the batch being judged; NULL: none */
	size_t n_granted; /* wants that it grants */
	uint64_t granted[SYNC_BATCH_MAX_ITEMS];
	const Trib__V1__Signed *booked; /* HQ's ack being judged; NULL: none */

	char refused[32]; /* the relay's last refusal since a Welcome, or "" */
	uint32_t n_faults; /* links that we cut since the relay broke the protocol */
	char contact[256]; /* whom to call about the limit, as HQ last said; or "" */
	uint64_t quarantined; /* entries that HQ could not book, as its last ack says */
	int64_t relay_ms, hq_ms, database_ms; /* what these clocks last showed; 0: not reported */
	uint64_t clocks_at_ms; /* when that was, by our monotonic clock */
	Trib__V1__Watermark watermark; /* HQ's latest one; zero: none since our start */
	/* The state of the relay's link to HQ, as it last reported; static. NULL: it has not. */
	const char *hq_state;
	int64_t hq_offline_ms; /* when it first reported that link as down; 0: it is not */
};

/* Start connecting to the relay; `configured` is the setting `relay`, or "".
 * ERR_IO, ERR_INVALID, with one line in err (STORE_ERROR_BYTES). */
int MUST_CHECK uplink_open(struct store *s, const char *configured, char *err);
void uplink_close(struct store *s);

/* Send batches that the core asked for, a bounded number per call. True: there are more. */
bool uplink_pump(struct store *s);

/* When uplink_pump() will send the entries that it holds back, or AGENT_NEVER. */
uint64_t uplink_deadline_ms(const struct store *s, uint64_t now_ms);

/* Let the next batches leave at once, because somebody may be waiting for their entries. */
void uplink_expedite(struct store *s);

/* Read HQ's ack of our journal that is kept under a name of acks.h. The result is not `present` if
 * there is none that HQ signed for this incarnation. Its own_head lies in storage. */
struct agent_claim uplink_kept(struct store *s, const char *name, uint8_t storage[HEAD_BYTES]);

/* Effects of the core. */
void uplink_want(struct store *s, const struct agent_want *w, const char *pin,
		 const struct member_code *code, const struct queued_order *queued);

/* The same for a change of a card. A PIN that was not given is "". */
void uplink_card_ask(struct store *s, const struct agent_want *w, const char *pin,
		     const struct member_code *code, const char *other_pin);
void uplink_hello(struct store *s);
void uplink_heartbeat(struct store *s);
void uplink_keep_booked(struct store *s);
void uplink_keep_proof(struct store *s);
void uplink_down_ack(struct store *s, uint64_t seq, uint64_t credit_total);
void uplink_down_pull(struct store *s, uint64_t from_seq, uint64_t credit_total);
void uplink_down_compare(struct store *s, uint64_t seq);
void uplink_down_persist(struct store *s, size_t skip);

/* down_apply.c: write what follows from one down message; a is scratch memory. Sets *ret_rules or
 * *ret_settings if those changed, and adds a granted want to the uplink's list. ERR_FULL. */
int MUST_CHECK down_apply(struct store *s, uint64_t seq, const void *bytes, size_t len,
			  struct arena *a, bool *ret_rules, bool *ret_settings);

#endif
