/* Sends watermarks to the relays, and commits their ticks. With them, HQ can tell after a start whether its machine
 * was put back from a snapshot: see MD17 in hq/core/recovery.h. Called by relays.c.
 *
 * A tick is sent only after its commit, so a node has a later one only if the database has lost a commit. Ticks
 * stand still while HQ may not decide, or hears no relay. The nodes' watermarks then stay valid for the next start. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "common/io/link/watermark.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"
#include "hq/io/relays/relays_watermark.sql.h"

#define TICK_MS 4500 /* just below the interval of a relay's heartbeats */

static struct {
	uint64_t committed, writing; /* by this process; 0: none */
	int64_t next_ms; /* by hq_mono_ms() */
} ticks; /* a process has one HQ */

static Trib__V1__Watermark current(const struct hqd *h)
{
	return watermark_make(&h->keys, h->hq_epoch, MAX(ticks.committed, h->recovery->start.tick),
			      ingest_hq_journal(h->ingest)->seq);
}

Trib__V1__Watermark *relays_renew_watermark(const struct hqd *h, struct hq_region *r)
{
	if (!h->is_ready || !streams_may_decide(h))
		return NULL;
	r->watermark = current(h);
	return &r->watermark;
}

void relays_send_watermarks(const struct hqd *h)
{
	const Trib__V1__Watermark now = current(h);
	Trib__V1__Envelope e;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_WATERMARK;
	for (struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (!r->is_up || !watermark_is_later(&now, &r->watermark))
			continue;
		e.watermark = relays_renew_watermark(h, r);
		if (e.watermark != NULL)
			(void)!relays_send(r, &e); /* if it is lost, the next heartbeat will do */
	}
}

/* The next tick repeats a failed write. Other statements report why the database fails. */
static void on_written(void *ctx, int err, const PGresult *rows, const char *message)
{
	const struct hqd *h = ctx;

	(void)rows;
	(void)message;
	if (err == 0)
		ticks.committed = ticks.writing;
	ticks.writing = 0;
	if (err == 0 && !h->is_stopping)
		relays_send_watermarks(h);
}

void relays_advance_watermark(struct hqd *h)
{
	char tick[24];

	if (ticks.writing != 0 || hq_mono_ms() < ticks.next_ms || !streams_may_decide(h))
		return;
	ticks.next_ms = hq_mono_ms() + TICK_MS;
	ticks.writing = ++h->recovery->tick;
	snprintf(tick, sizeof(tick), "%" PRIu64, ticks.writing);
	db_query(h->decisions, write_tick_sql, 1, (const char *const[]){ tick }, on_written, h);
}
