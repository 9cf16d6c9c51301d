/* Connects the relay's core to the event loop, the spool and three sockets.
 *
 * The sockets are those for stores, for enrolment and to HQ. In each turn of the loop, the daemon
 * verifies the messages that arrived and passes them to the core as events. The core's effects
 * write into the spool's transaction or send messages. Before the loop sleeps, the daemon commits
 * the transaction and reports the result to the core.
 *
 * This header also declares the functions that the files of this folder share. */
#ifndef TRIB_RELAY_RELAYD_H
#define TRIB_RELAY_RELAYD_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "common/core/guesses.h"
#include "common/io/fleet/upgrade_request.h"
#include "common/io/http/tls_listener.h"
#include "common/io/link/envelope.h"
#include "common/io/link/link.h"
#include "common/io/sqlite/page_scan.h"
#include "relay/core/relay.h"
#include "relay/core/tickets.h"
#include "relay/io/alarms.h"
#include "relay/io/copier.h"
#include "relay/io/daemon_metrics.h"
#include "relay/io/directory.h"
#include "relay/io/identity.h"
#include "relay/io/peers.h"
#include "relay/io/pruner.h"
#include "relay/io/region_run.h"
#include "relay/io/settings.h"
#include "relay/io/spool/spool.h"

#define SCRATCH_BYTES (3u << 20)
#define ADMIN_TOKEN_BYTES 32

struct relayd {
	struct ev_loop *loop;
	struct settings *settings; /* borrowed */
	struct identity id;
	char admin_token[2 * ADMIN_TOKEN_BYTES + 1];

	struct spool *spool;
	struct relay *core;
	void *core_memory; /* owned */
	struct peers peers;
	uint64_t roster_version;
	bool is_hq_outdated; /* its last ack was of an earlier epoch than our roster */
	struct directory directory;
	struct upgrade_request upgrade; /* its target is the directory's */
	struct guesses guesses; /* of passwords */
	struct alarms alarms;
	bool has_items; /* the open transaction appends items to a stream */
	struct tickets tickets;
	struct region *region;
	struct pruner pruner;
	struct copier copier;
	struct page_scan scan;
	struct daemon_metrics metrics;

	struct link_context *links;
	struct link_server *stores;
	struct link_server *enroll;
	struct link_client *hq;
	uint64_t hq_since_ms; /* when that link last went up or down, by relayd_now_ms() */
	int64_t hq_clock_ms; /* HQ's clock in its last Welcome or Heartbeat; 0: none yet */
	uint64_t hq_clock_at_ms; /* when that was, by relayd_now_ms() */
	uint64_t hq_steady_ms; /* what HQ's steady clock showed then; 0: not reported */
	int64_t database_ms; /* what PostgreSQL's clock showed then; 0: not reported */
	Trib__V1__Watermark watermark; /* HQ's latest one; zero: none since our start */
	uint64_t listened_ms; /* when we last checked on which links bytes arrive */
	char hq_refused[32]; /* HQ's last Refuse that ended the link; "" after a Welcome */
	struct http_server *http; /* for this machine */
	struct tls_listener tls; /* for other machines, if the configuration wants it */
	char listen_endpoint[LINK_ENDPOINT_BYTES]; /* as reported to HQ */
	char enroll_endpoint[LINK_ENDPOINT_BYTES];

	struct envelope_reader reader; /* of the current message */
	void *scratch_memory; /* owned */
	struct arena scratch; /* of the current effect */
	struct send_buffer out;

	ev_prepare prepare;
	ev_timer timer;
	ev_signal sigterm, sigint;
	bool is_stopping;
};

/* Set up everything and bind; logs what fails. ERR_*. */
int MUST_CHECK relayd_create(struct ev_loop *loop, struct settings *settings, struct relayd **ret);

/* Close and free everything; after a signal to stop, first commit and send the acks. */
void relayd_destroy(struct relayd *d);

uint64_t relayd_now_ms(void); /* monotonic, from 1 */
int64_t relayd_wall_ms(void);

/* The wall time of a moment that relayd_now_ms() gave. It stays right if our clock is corrected. */
int64_t relayd_since_ms(uint64_t at_ms);

/* Get HQ's clock minus ours, also while HQ is offline. False: HQ has not reported its clock yet. */
bool relayd_clock_off(const struct relayd *d, int64_t *ret_ms);

/* Fill in what HQ's and PostgreSQL's clocks show now, for our stores. */
void relayd_clocks(const struct relayd *d, Trib__V1__Clocks *ret);

/* Whether our clock and HQ's differ so much that stores must not check theirs against ours. */
bool relayd_is_clock_disputed(const struct relayd *d);

/* ---- step.c ---- */

/* The messages that an event's effects need besides the event itself. */
struct step_input {
	struct peer *peer; /* whose stream it is, or NULL */
	const Trib__V1__Batch *batch; /* *_BATCH */
	const Trib__V1__Signed *booked; /* HQ_RESUME, HQ_ACK */
	const Trib__V1__Signed *want_signed; /* STORE_WANT, with what it says */
	const Trib__V1__Want *want;
};

/* Fill in the event's time, pass the event to the core and run the effects. in may be NULL. Returns
 * what relay_step() returned. */
int relayd_step(struct relayd *d, struct relay_event *ev, const struct step_input *in);

/* Raise an alarm about a store, or (p is NULL) about none. */
void relayd_raise(struct relayd *d, enum relay_alarm kind, const struct peer *p);

/* Commit the turn's transaction, and report the result to the core. */
void relayd_commit(struct relayd *d);

/* ---- outgoing.c: packs and sends; errors as of envelope_pack() and link.h ---- */
int relayd_send_store(struct relayd *d, const struct peer *p, const Trib__V1__Envelope *e);
int relayd_send_hq(struct relayd *d, const Trib__V1__Envelope *e);
void relayd_refuse_store(struct relayd *d, const struct peer *p, const char *code);

/* Send a small message to a store. If its queue is full, the store is not reading: end its link. */
void relayd_send_to_store(struct relayd *d, const struct peer *p, const Trib__V1__Envelope *e);

/* Send a small message to HQ. It must not get lost: if the queue is full, start the link anew. */
void relayd_send_to_hq(struct relayd *d, const Trib__V1__Envelope *e);

/* Send HQ's batch to the store, unchanged. */
void relayd_pass_batch(struct relayd *d, const struct peer *p, const Trib__V1__Batch *b);

/* Run one effect other than a write. A SEND fills ret_answer and returns true. */
bool relayd_run_effect(struct relayd *d, const struct relay_effect *fx,
		       struct relay_event *ret_answer);

/* Send a heartbeat to each connected store now, because the link to HQ has opened or ended. */
void relayd_send_link_state(struct relayd *d);
void relayd_send_hello(struct relayd *d, uint64_t window_bytes);

/* Stored Signed bytes as a message in the scratch arena; NULL where there are none. */
Trib__V1__Signed *relayd_unpack_signed(struct relayd *d, const void *data, size_t len);

/* ---- hand_back.c: HQ's question, and a host's answer to it ---- */

void relayd_on_ask_back(struct relayd *d, const Trib__V1__Envelope *e);
void relayd_on_back(struct relayd *d, struct peer *p, const Trib__V1__Back *m);

/* ---- wants.c ---- */

/* Handle a store's want, and the message by which HQ ends one. */
void relayd_on_want(struct relayd *d, struct peer *p, const Trib__V1__Signed *m);
void relayd_on_want_end(struct relayd *d, const Trib__V1__WantEnd *m);

/* Run an effect that is about the event's want; false for any other one. */
bool relayd_run_want(struct relayd *d, const struct relay_effect *fx, const struct step_input *in);

/* End a want with what the region view knows of its account. */
void relayd_answer_want(struct relayd *d, const struct region_question *q);

/* ---- duplicate_connections.c; `health` is a packed, Signed Health ---- */
bool relayd_on_duplicate(void *ctx, const struct link_peer *from, const uint8_t *data, size_t len);

/* The connected host claims a run. False: the run is old, and the host has lost the link. */
bool relayd_take_claim(struct relayd *d, struct peer *p, const Trib__V1__Run *claimed,
		       ProtobufCBinaryData health);

/* HQ reports the newest run that it knows. If that makes the connected host's run old, the host
 * loses the link. */
void relayd_learn_claim(struct relayd *d, struct peer *p, ProtobufCBinaryData health);

/* ---- doctor.c ---- */
void relayd_on_doctor(struct relayd *d, struct http_request *req);

/* ---- region_page.c ---- */

/* GET /v1/region, /v1/today, /v1/stores, /v1/days and /v1/accounts/{account}: ask the region view. */
void relayd_on_region(struct relayd *d, struct http_request *req);
void relayd_on_today(struct relayd *d, struct http_request *req, const char *unused);
void relayd_on_stores(struct relayd *d, struct http_request *req, const char *unused);
void relayd_on_days(struct relayd *d, struct http_request *req, const char *unused);
void relayd_on_account(struct relayd *d, struct http_request *req, const char *account);

/* Answer a question, now that the region view has counted what it needs (Q2 of region_run.h). */
void relayd_answer(struct relayd *d, const struct region_question *q);

/* ---- roster.c ---- */

/* Load from the spool where the peer's two streams begin and end. */
void relayd_load_streams(struct relayd *d, struct peer *p);

/* Verify a roster, and from now on serve the stores that it lists. We also keep it in the spool,
 * unless it came from there (from_spool). ERR_SIGNATURE, ERR_INVALID, ERR_VERSION (not newer),
 * ERR_FULL (the arena). Uses the arena. */
int MUST_CHECK relayd_apply_roster(struct relayd *d, const Trib__V1__Signed *roster,
				   bool from_spool, struct arena *a);

/* At the start: take over the stores and the roster that the spool has. */
int MUST_CHECK relayd_load_stores(struct relayd *d);

/* ---- store_messages.c, hq_messages.c, enroll_relay.c, health_page.c: what comes in ---- */
enum link_verdict relayd_admit(void *ctx, const uint8_t key[LINK_KEY_BYTES],
			       char ret_user_id[LINK_USER_ID_BYTES]);
void relayd_on_store_message(void *ctx, const struct link_peer *from, const uint8_t *data,
			     size_t len);
void relayd_on_hq_up(void *ctx);
void relayd_on_hq_message(void *ctx, const uint8_t *data, size_t len);
void relayd_on_hq_down(void *ctx, enum link_end why);
void relayd_on_writable(void *ctx);
void relayd_on_store_closed(void *ctx, const char *user_id);
void relayd_on_enroll_message(void *ctx, const struct link_peer *from, const uint8_t *data,
			      size_t len);
void relayd_on_enroll_reply(struct relayd *d, const Trib__V1__EnrollReply *reply);
void relayd_on_http(void *ctx, struct http_request *req);

/* If the store's message asks for its next incarnation, pass it to HQ and return true. */
bool relayd_pass_incarnation_request(struct relayd *d, const struct link_peer *from,
				     const Trib__V1__Envelope *e);

/* Check that the batch's head is signed by pub and belongs to the batch's stream. *ret: the head's
 * content, in the arena. ERR_SIGNATURE, ERR_INVALID. */
int MUST_CHECK relayd_verify_head(struct relayd *d, const Trib__V1__Batch *b, const uint8_t *pub,
				  struct arena *a, const Trib__V1__SignedHead **ret);

/* Turn a batch into the core's event *ev, which then points to sb and own. */
void relayd_batch_event(struct relayd *d, struct peer *p, const Trib__V1__Batch *b,
			const Trib__V1__SignedHead *h, struct sync_batch *sb,
			uint8_t own[HEAD_BYTES], struct relay_event *ev);

/* ---- sessions.c ---- */

/* Whether the request has the cookie of a valid session. A request that a user's click caused also
 * resets the session's idle timeout. */
bool sessions_admit(struct relayd *d, const struct http_request *req);

/* POST /v1/session; and GET or DELETE /v1/session, DELETE /v1/sessions. */
void sessions_on_sign_in(struct relayd *d, struct http_request *req, const char *unused);
void sessions_on_session(struct relayd *d, struct http_request *req, const char *unused);

/* ---- region_today.c ---- */

/* The answer to GET /v1/today or, with is_of_stores, to GET /v1/stores; a new reference. */
json_t *region_today(struct relayd *d, const struct peer *const *stores, size_t n,
		     bool is_of_stores);

/* ---- region_days.c ---- */

/* A day over all incarnations of a store. */
struct region_day_facts {
	struct region_day sums;
	enum region_seal seal;
	bool is_known; /* the relay has entries of it */
	bool is_whole; /* false: the view began in the middle of the journal, and may lack some */
};

struct region_day_facts region_day_facts(struct relayd *d, const struct peer *p, int32_t day);

/* Read the question of GET /v1/days. False: the request has been answered. */
bool region_days_read(struct http_request *req, struct region_question *ret);

/* A store's item in its answer; a new reference. */
json_t *region_days_of(struct relayd *d, const struct peer *p, const struct region_question *q);

#endif
