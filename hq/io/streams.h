/* Keeps HQ's in-memory tables of streams, regions and relays.
 *
 * A stream here is one incarnation of a store. Besides the lookups, this module records when each
 * store was last seen, decides which stores are online, and compares their clocks and the relays'
 * clocks with HQ's. */
#ifndef TRIB_HQ_STREAMS_H
#define TRIB_HQ_STREAMS_H

#include "hq/io/hqd.h"

#define STREAMS_SILENCE_MS 20000 /* a relay or a store that sends nothing for longer is offline */

/* Create the empty tables. They grow with the number of streams. */
void streams_init(struct hqd *h);

/* Add a stream that is booked up to `booked`. Copies proto, but takes its certificate. */
struct hq_stream *streams_add(struct hqd *h, const struct hq_stream *proto,
			      const struct position *booked);

/* Whether so many more incarnations may enrol. */
static inline bool streams_has_room(const struct hqd *h, size_t n)
{
	return h->n_streams + n <= HQ_MAX_INCARNATIONS;
}

/* The delay between two runs of a job that looks at every stream: base_s in a small chain, and
 * longer in proportion to the streams. So the job takes a bounded share of the event loop. */
static inline double streams_scale_delay(const struct hqd *h, double base_s)
{
	return base_s * (1. + h->n_streams / 4096.);
}

/* NULL when there is none. */
struct hq_stream *streams_find(const struct hqd *h, int32_t node, uint32_t incarnation);
struct hq_stream *streams_of_holder(const struct hqd *h, int32_t holder);
struct hq_stream *streams_find_newest(const struct hqd *h, const char *code);
struct hq_stream *streams_find_active(const struct hqd *h, const char *code);

/* The first stream that has this key of 32 bytes, for signatures or for CURVE; or NULL. */
struct hq_stream *streams_find_key(const struct hqd *h, const uint8_t key[32]);

/* Whether `key`, which may have any length, is the key with which the stream's host signs. */
bool streams_has_sign_key(const struct hq_stream *s, ProtobufCBinaryData key);

/* The first of the region's streams, or NULL. The others follow by `next_of_region`: the stream that
 * came to the region last comes first. */
struct hq_stream *streams_of_region(const struct hqd *h, int32_t region);

void streams_set_region(struct hqd *h, struct hq_stream *s, int32_t region);

/* Get head(0) of a journal, which may be HQ's own. ERR_NOT_FOUND: this HQ knows no such journal. */
int MUST_CHECK streams_seed(struct hqd *h, int32_t node, uint32_t incarnation,
			    uint8_t ret[HEAD_BYTES]);
struct hq_region *streams_find_region(struct hqd *h, int32_t region);

/* The region, or else an unused slot for it. NULL: there are HQ_MAX_REGIONS others. */
struct hq_region *streams_find_region_slot(struct hqd *h, int32_t region);

/* Whether r is the relay that serves the stream now. */
static inline bool streams_is_served_by(const struct hq_stream *s, const struct hq_region *r)
{
	return s->region == r->region && !r->is_replaced;
}

/* These are the keys of the region's relay. If it had another one, that is replaced. */
void streams_set_relay(struct hqd *h, struct hq_region *r, const uint8_t sign_key[32],
		       const uint8_t curve_key[32]);

/* These were once the keys of the region's relay. Does nothing if they are known. */
void streams_add_replaced(struct hqd *h, int32_t region, const uint8_t sign_key[32],
			  const uint8_t curve_key[32]);

/* The relay with this CURVE key, also a replaced one; or NULL. */
struct hq_region *streams_find_relay(const struct hqd *h, const uint8_t curve_key[32]);

/* Write the user id that the relay with this key has on its link. */
void streams_name_relay(const uint8_t curve_key[32], char ret[LINK_USER_ID_BYTES]);

/* Record that the store was seen online ago_ms ago, unless it has been seen since. */
void streams_heard(struct hq_stream *s, int64_t ago_ms);

/* The time that the store's clock shows now, going by its last Health. HQ's own time if no Health
 * has arrived. */
int64_t streams_clock_ms(const struct hq_stream *s);

/* The time of the region's relay minus HQ's time. The relay must have sent its hello. */
int64_t streams_relay_clock_off(const struct hq_region *r);

/* The same for all linked relays. Returns their number. */
size_t streams_relay_clocks(const struct hqd *h, int64_t ret_off_ms[HQ_MAX_REGIONS]);

/* HQ's wall time, or the time of most relays if they are behind HQ. So nothing expires early
 * because HQ's clock is ahead. */
int64_t streams_verified_ms(const struct hqd *h);

/* True if most relays agree with our clock. A machine may have a wrong time until it has asked a time
 * server. */
bool streams_is_clock_agreed(const struct hqd *h);

/* Keep the time that the region's relay has just reported. */
void streams_hear_relay_clock(struct hqd *h, struct hq_region *r, int64_t clock_ms);

/* True if most relays agree with our clock, and their majority has not disputed it for a minute. By
 * then their stores have received the same time. Only such a time of ours limits an entry's date
 * (G16). */
bool streams_is_time_verified(const struct hqd *h);

/* Correct the "last seen" wall time of the stream, or of each region, after HQ's clock was set. A
 * time that this process has recorded is computed again from the monotonic clock. An older time that
 * lies in the future becomes the present time. */
void streams_correct_time(struct hq_stream *s);
void streams_correct_region_times(struct hqd *h);

/* Whether the store counts as online. If this process has seen the store, the monotonic clock
 * decides. If not (s may be NULL), the wall clock is compared with seen_ms, the time when the store
 * was last seen. */
bool streams_is_online(const struct hq_stream *s, int64_t seen_ms);

/* True if the region's relay is linked, and the store or its relay has lately reported that the
 * store is online. Right after the relay has connected, every store that it presented counts,
 * because the store's own heartbeat is still on its way. */
bool streams_is_reachable(const struct hqd *h, const struct hq_stream *s);

/* True if the store's heartbeat is overdue. HQ may then lack the store's latest top-ups. */
bool streams_is_overdue(const struct hqd *h, const struct hq_stream *s);

/* True if the host or its relay has closed its connection, and has not linked since. */
bool streams_is_closed(const struct hqd *h, const struct hq_stream *s);

/* False while the books may lack something that HQ has already sent to others: see
 * hq/core/recovery.h. */
static inline bool streams_may_decide(const struct hqd *h)
{
	return recovery_may_decide(h->recovery);
}

/* True if the host can answer a recall, and HQ can book that answer. */
static inline bool streams_may_recall(const struct hqd *h, const struct hq_stream *s)
{
	return streams_is_reachable(h, s) && !recovery_is_stalled(h->recovery, s->index);
}

/* Whether we may decide, and append to this down log. */
static inline bool streams_is_log_open(const struct hqd *h, const struct hq_stream *s)
{
	return streams_may_decide(h) && recovery_is_log_open(h->recovery, s->index);
}

/* Whether the incarnation is revoked. This includes a revocation that recovery has got back, but
 * has not booked again yet. */
static inline bool streams_is_shut_out(const struct hqd *h, const struct hq_stream *s)
{
	return ingest_stream_at(h->ingest, s->index)->state == INCARNATION_REVOKED ||
	       h->recovery->incarnations[s->index].revoked_seq != 0;
}

#endif
