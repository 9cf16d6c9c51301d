/* Declares the state and the functions that the files relays*.c share. relays.h has the
 * overview. */
#ifndef TRIB_HQ_RELAYS_PRIVATE_H
#define TRIB_HQ_RELAYS_PRIVATE_H

#include "hq/io/relays/relays.h"

#define RELAY_WINDOW_BYTES (16u << 20)
#define PARKED_MAX_BYTES (32u << 20)
#define RELAY_DOWN_BATCH 200 /* messages read from the down log at a time */
#define RELAY_READS_MAX 64 /* reads of down logs under way */
#define ACK_INTERVAL_MS 10

/* ---- relays.c ---- */
struct relays {
	struct hqd *h;
	struct envelope_reader reader;
	struct send_buffer out;
	uint32_t connections;
	struct enroll_bucket open_enrolments; /* of the open socket */
	unsigned n_compares; /* look-ups under way */
	unsigned n_reads; /* reads of down logs under way; at most RELAY_READS_MAX */
	STAILQ_HEAD(, hq_stream) due; /* streams for which an ack or the like may be due */
	STAILQ_HEAD(, hq_stream) unsent; /* streams that may have down messages to send, in turn */
	uint32_t n_unsent;
	uint64_t n_flushes;
	uint32_t next_swept; /* index of the stream that the next tick examines first */
	bool is_read_due; /* a stream could not be read, since too many reads were under way */
	bool is_directory_stale; /* something has changed since the last read began */
	struct ev_timer flush_timer, tick_timer;
};
extern struct relays relays;

/* The stream's own relay has presented it, and has its down log up to down_seq. Sends nothing. */
void relays_open_stream(struct hqd *h, struct hq_stream *s, uint64_t down_seq);

/* Send the relay a heartbeat with HQ's clocks. */
void relays_answer_heartbeat(struct hq_region *r);

/* ---- relays_watermark.c ---- */

/* Return the present watermark, which counts as sent to r, and which r owns. NULL while HQ may not decide. */
Trib__V1__Watermark *relays_renew_watermark(const struct hqd *h, struct hq_region *r);

/* Send it to each linked relay that has an earlier one. HQ may stop before the next heartbeat. */
void relays_send_watermarks(const struct hqd *h);

/* Note that a relay has sent a message. Commits the next tick if that is due. */
void relays_advance_watermark(struct hqd *h);

/* ---- relays_health.c ---- */

/* Queue the stores' reports of a heartbeat. When they are verified and applied, the relay gets its
 * answer. Borrows m. */
void relays_queue_health(struct hqd *h, struct hq_region *r, const Trib__V1__Heartbeat *m);

/* Call this when the loop has ended. Frees the reports that are not applied yet. */
void relays_drop_health(void);

/* ---- relays_former.c ---- */

/* A relay that does not serve the stream has presented it: a Resume is due. */
void relays_former_presents(struct hq_stream *s, struct hq_region *r, const Trib__V1__Present *m);

/* Find out whether the former relays of s have an abandoned branch of its down log. */
void relays_former_compare(const struct hq_stream *s);

/* A batch came from r, which may be a former relay. */
void relays_former_sent(struct hq_stream *s, const struct hq_region *r, uint64_t last_seq);

/* As relays_due(), for the former relays that wait for entries to be booked. */
void relays_former_due(struct hq_stream *s, unsigned due);

/* False also for NULL. */
bool relays_former_is_linked(const struct hq_former_relay *g);

/* NULL: the relay has not presented the stream. */
struct hq_asking *relays_asking(struct hq_stream *s, const struct hq_region *r);

/* ---- relays_ask.c ---- */

void relays_ask_greeted(struct hq_region *r, const Trib__V1__HelloPayload *p);
void relays_ask_presented(struct hq_stream *s, struct hq_region *r, const Trib__V1__Present *m);
void relays_on_back(struct hqd *h, struct hq_region *r, const Trib__V1__Back *m);

/* A peer whose key we do not know can only show its certificate, and connect again. e may be NULL. */
void relays_on_unknown_relay(struct hqd *h, const struct link_peer *peer,
			     const Trib__V1__Envelope *e);

/* ---- relays_backup.c ---- */

/* The relay has connected: soon report to it what the verified backup has, if its program takes such
 * a report. */
void relays_report_backup(struct hq_region *r);

/* ---- relays_batch.c ---- */

/* Handle a batch of a journal. data is the whole message: we keep it while the batch must be
 * compared with the database. */
void relays_on_batch(struct hqd *h, struct hq_region *r, const Trib__V1__Batch *m,
		     const uint8_t *data, size_t len);

/* Call this when the batch is no longer kept. It subtracts the batch's bytes from the limit that
 * they counted against. */
void relays_release(struct hqd *h, const struct ingest_batch *b);

/* ---- relays_send.c ---- */

/* Send what is due for every stream and region, as far as queues take it. */
void relays_flush(void);

/* The same after ACK_INTERVAL_MS, for what comes with each of many messages. */
void relays_flush_soon(void);

/* Note what is due for s (enum hq_due), for relays_flush() to send. */
void relays_due(struct hq_stream *s, unsigned due);

/* Let relays_flush() look at s, after `due` of s or of one of its former relays was set. */
void relays_list_due(struct hq_stream *s);

/* Query the next messages of a down log, as db_query() does. The rows are those of `messages` in
 * relays_send.sql. */
void relays_read_down(struct db *db, const struct hq_stream *s, uint64_t from_seq, db_callback cb,
		      void *ctx);

/* Compute the log's head at seq from such rows. Returns 0, or ERR_INVALID if they lack a message. */
int relays_head_at(const PGresult *rows, uint64_t seq, uint8_t ret[HEAD_BYTES]);

/* Send the next down messages of s, if the window and the link allow. If too many streams are being
 * read, this happens later. */
void relays_send_down(struct hq_stream *s);

/* The same for all streams that have had to wait, in turn. */
void relays_send_all_down(void);

/* ---- relays_status.c ---- */

/* Note that a linked relay has sent a message. The database gets the time every ten seconds. */
void relays_hear(struct hqd *h, struct hq_region *r);

/* Write what stores and relays have reported of themselves since the last time. */
void relays_write_status(struct hqd *h);

/* The database may have lost the stores' status, so the next call of that function writes it again. */
void relays_rewrite_status(void);

/* relays_damage.c: open an exception for the damage that this message reports. */
void relays_take_spool_damage(struct hqd *h, struct hq_region *r, const Trib__V1__Heartbeat *m);
void relays_take_damage(struct hqd *h, struct hq_stream *s, const Trib__V1__Health *p);

/* relays_misses.c: open an alert for each lane that this Health reports as refused. */
void relays_take_misses(struct hqd *h, struct hq_stream *s, const Trib__V1__Health *p);

/* relays_availability.c: record what the to-do list needs of a verified report. a may be NULL. */
void relays_take_availability(struct hqd *h, struct hq_stream *s, const Trib__V1__Availability *a);

/* relays_claims.c: whether the database lacks this run of a Health. `claimed` may be NULL. */
bool relays_is_claim_new(const struct hq_stream *s, const Trib__V1__Run *claimed);

/* Note that a verified Health of the store has this run, and keep the Health if the run is new.
 * `health` is NULL if only its MAC was verified; the store's next one is then kept (HB5). */
void relays_take_claim(struct hqd *h, struct hq_stream *s, const Trib__V1__Run *claimed,
		       const Trib__V1__Signed *health);

#endif
