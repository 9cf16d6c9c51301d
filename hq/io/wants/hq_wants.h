/* HQ's io for wants, the requests by which a store asks for value, a receipt or facts.
 *
 * The core (hq/core/wants.h) decides. This module passes events to it, carries out its effects, and
 * passes their results back as further events.
 *
 *   relay ──Want──> ASKED ──> core ──┬── READ ─────> one query for all accounts that are due
 *                    ^               ├── LOCATE ───> where a receipt lies
 *                    │               ├── GRANT, RECALL, receipts ──> one transaction for many
 *   books ──BOOKED───┤               ├── VERDICT ──> relay
 *                    └── answers ────┴── ALARM ────> log, exception */
#ifndef TRIB_HQ_HQ_WANTS_H
#define TRIB_HQ_HQ_WANTS_H

#include "hq/io/hqd.h"

void hq_wants_create(struct hqd *h);
void hq_wants_destroy(void);

/* While `is_approved` returns true, the store ONLINE gets value without a PIN, as `renewal_store` does. */
void hq_wants_allow_renewals_if(bool (*is_approved)(void));

/* See hq_up.streams_grew. */
void hq_wants_grow(const struct hqd *h);

/* See hq_up.want_came. */
void hq_wants_on_message(struct hq_region *r, const Trib__V1__Signed *m, struct arena *a);

/* As hq_up.stream_linked. The recalls that the store has not answered then no longer count against it. */
void hq_wants_forgive(const struct hq_stream *s);

/* The group is in the books: go on with the wants that wait for its entries. */
void hq_wants_booked(const struct ingest_group *g);

/* Call this when the state was read after a reconnect. It examines all waiting wants again, because
 * they were not notified of what was booked last on the old connection. */
void hq_wants_look_again(void);

/* The thread that compares PINs, borrowed until hq_wants_destroy(). */
struct pin_worker *hq_wants_pin_worker(void);

/* The fen that member codes may pay in a day for an account of this type (MC3). */
int64_t hq_wants_code_limit(const char *account_type);

/* See hq_up.is_grant_likely. */
bool hq_wants_are_about(void);

/* True if some till waits for our answer. */
bool hq_wants_are_open(void);

/* See hq_up.is_grant_due. */
bool hq_wants_are_due(void);

#endif
