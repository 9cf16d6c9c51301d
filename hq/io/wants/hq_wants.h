/* HQ's io for wants: runs the effects of the core (hq/core/wants.h), and gives it their results.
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

/* See hq_up.want_came. */
void hq_wants_on_message(struct hq_region *r, const Trib__V1__Signed *m, struct arena *a);

/* The relay has presented the stream, on a new link or once more: forgive its store the recalls
 * that it did not answer. */
void hq_wants_forgive(const struct hq_stream *s);

/* The group is in the books: go on with the wants that wait for its entries. */
void hq_wants_booked(const struct ingest_group *g);

/* The state was read after a reconnect: look at all waiting wants again, since nobody has told them
 * what was booked last on the old connection. */
void hq_wants_look_again(void);

/* Seal anew the verifiers that older boxes have sent. Called whenever the books can be written again. */
void hq_wants_wrap_pins(void);

/* See hq_up.is_grant_likely. */
bool hq_wants_are_about(void);

/* True if some till waits for our answer. */
bool hq_wants_are_open(void);

/* See hq_up.is_grant_due. */
bool hq_wants_are_due(void);

#endif
