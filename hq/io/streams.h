/* The tables of streams and regions in memory: finds them, and tells which stores are online. */
#ifndef TRIB_HQ_STREAMS_H
#define TRIB_HQ_STREAMS_H

#include "hq/io/hqd.h"

#define STREAMS_SILENCE_MS \
	20000 /* a relay or a store that says nothing for longer counts as away */

/* Add a stream that is booked up to `booked`. Copies proto, but takes its certificate. ERR_FULL. */
int MUST_CHECK streams_add(struct hqd *h, const struct hq_stream *proto,
			   const struct position *booked, struct hq_stream **ret);

/* NULL when there is none. */
struct hq_stream *streams_find(const struct hqd *h, int32_t node, uint32_t incarnation);
struct hq_stream *streams_of_holder(const struct hqd *h, int32_t holder);
struct hq_stream *streams_find_active(struct hqd *h, const char *code);

/* Get head(0) of a journal, which may be HQ's own. ERR_NOT_FOUND: this HQ knows no such journal. */
int MUST_CHECK streams_seed(struct hqd *h, int32_t node, uint32_t incarnation,
			    uint8_t ret[HEAD_BYTES]);
struct hq_region *streams_find_region(struct hqd *h, int32_t region);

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

/* Note that the store has just given a sign of life. */
void streams_heard(struct hq_stream *s);

/* What the store's clock shows now, as its last Health tells; ours if we have not heard one. */
int64_t streams_clock_ms(const struct hq_stream *s);

/* What the clock of the region's relay shows now, less ours. The relay has said hello. */
int64_t streams_relay_clock_off(const struct hq_region *r);

/* The same for all linked relays. Returns their number. */
size_t streams_relay_clocks(const struct hqd *h, int64_t ret_off_ms[HQ_MAX_REGIONS]);

/* Our wall time, or that of most relays if they are behind us. So nothing ends early because our clock
 * is ahead. */
int64_t streams_verified_ms(const struct hqd *h);

/* True if most relays agree with our clock. A machine may have a wrong time until it has asked a time
 * server. */
bool streams_is_clock_agreed(const struct hqd *h);

/* Set the wall times of all signs of life right after our clock was corrected. Those that we heard
 * ourselves follow from the monotonic clock; an older one that lies ahead was at the latest now. */
void streams_correct_times(struct hqd *h);

/* Whether the store counts as online. If this process has heard it, the monotonic clock decides. If
 * not (s may be NULL), the wall clock decides by seen_ms, the last sign of life. */
bool streams_is_online(const struct hq_stream *s, int64_t seen_ms);

/* True if the region's relay is linked, and the store or its relay gave a sign of the store's life
 * lately. Right after the relay's connect, every store that it presented counts, since the store's
 * own sign of life is still on its way. */
bool streams_is_reachable(const struct hqd *h, const struct hq_stream *s);

/* True if a sign of life of the store is overdue. Then we may not know what it took in lately. */
bool streams_is_overdue(const struct hqd *h, const struct hq_stream *s);

/* False while the books may be older than what we have told others: see recovery.h. */
static inline bool streams_may_decide(const struct hqd *h)
{
	return recovery_may_decide(h->recovery);
}

/* Whether we may decide, and append to this down log. */
static inline bool streams_is_log_open(const struct hqd *h, const struct hq_stream *s)
{
	return streams_may_decide(h) && recovery_is_log_open(h->recovery, s->index);
}

/* Whether the life is revoked, also if that has come back and is not booked again yet. */
static inline bool streams_is_shut_out(const struct hqd *h, const struct hq_stream *s)
{
	return ingest_stream_at(h->ingest, s->index)->state == INCARNATION_REVOKED ||
	       h->recovery->incarnations[s->index].revoked_seq != 0;
}

#endif
