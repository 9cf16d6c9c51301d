/* Passes events to the core, and runs those of its effects that write into the spool. Called by the
 * files that handle messages, and by the loop in relayd.c. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/fault.h"
#include "common/io/link/watermark.h"
#include "common/io/log.h"
#include "relay/io/relayd.h"

#define CLOCK_DISPUTED_MS (2 * 60 * 1000) /* stores tolerate 5 minutes, also for their own error */

uint64_t relayd_now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000 + 1;
}

int64_t relayd_wall_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

int64_t relayd_since_ms(uint64_t at_ms)
{
	return relayd_wall_ms() - (int64_t)(relayd_now_ms() - at_ms);
}

bool relayd_clock_off(const struct relayd *d, int64_t *ret_ms)
{
	if (d->hq_clock_ms == 0)
		return false;
	*ret_ms =
		d->hq_clock_ms + (int64_t)(relayd_now_ms() - d->hq_clock_at_ms) - relayd_wall_ms();
	return true;
}

void relayd_clocks(const struct relayd *d, Trib__V1__Clocks *ret)
{
	int64_t since_ms = (int64_t)(relayd_now_ms() - d->hq_clock_at_ms);

	trib__v1__clocks__init(ret);
	ret->has_steady_ms = d->hq_steady_ms != 0;
	ret->steady_ms = ret->has_steady_ms ? d->hq_steady_ms + (uint64_t)since_ms : 0;
	ret->has_hq_ms = d->hq_clock_ms != 0;
	ret->hq_ms = ret->has_hq_ms ? d->hq_clock_ms + since_ms : 0;
	ret->has_database_ms = d->database_ms != 0;
	ret->database_ms = ret->has_database_ms ? d->database_ms + since_ms : 0;
	ret->watermark = watermark_if_any(&d->watermark);
}

bool relayd_is_clock_disputed(const struct relayd *d)
{
	int64_t off_ms;

	return relayd_clock_off(d, &off_ms) && llabs(off_ms) > CLOCK_DISPUTED_MS;
}

void relayd_raise(struct relayd *d, enum relay_alarm kind, const struct peer *p)
{
	alarm_raise(&d->alarms, kind, p != NULL ? p->node : 0, p != NULL ? p->incarnation : 0,
		    relayd_wall_ms());
}

static struct spool_stream *stream_of(struct peer *p, int direction)
{
	return direction == TRIB__V1__DIRECTION__DOWN ? &p->down : &p->up;
}

/* A Signed message as bytes in the scratch arena. */
static ProtobufCBinaryData pack_signed(struct relayd *d, const Trib__V1__Signed *s)
{
	ProtobufCBinaryData b = { .len = trib__v1__signed__get_packed_size(s) };

	b.data = arena_alloc(&d->scratch, b.len);
	if (b.data == NULL) {
		b.len = 0;
		return b;
	}
	trib__v1__signed__pack(s, b.data);
	return b;
}

static void keep_evidence(struct relayd *d, struct peer *p, int direction,
			  const Trib__V1__Batch *batch)
{
	size_t len = trib__v1__batch__get_packed_size(batch);
	uint8_t *bytes = arena_alloc(&d->scratch, len);

	if (bytes == NULL)
		return;
	trib__v1__batch__pack(batch, bytes);
	spool_keep_evidence(d->spool, stream_of(p, direction), bytes, len, relayd_wall_ms());
}

/* Returns false for an effect that is no write. */
static bool run_write(struct relayd *d, const struct relay_effect *fx, const struct relay_event *ev,
		      const struct step_input *in)
{
	ProtobufCBinaryData b;

	switch ((int)fx->kind) {
	case RELAY_DO_PERSIST:
		d->has_items = true;
		b = pack_signed(d, in->batch->head);
		spool_append(d->spool, stream_of(in->peer, fx->direction), ev->batch.batch,
			     fx->skip, b.data, b.len);
		return true;
	case RELAY_DO_REBASE:
		log_event(LOG_LEVEL_NOTICE, "spool_starts", "peer=%s seq=%llu", in->peer->user_id,
			  (unsigned long long)fx->at.seq);
		spool_rebase(d->spool, &in->peer->up, &fx->at, relayd_wall_ms());
		return true;
	case RELAY_DO_KEEP_BOOKED:
		b = pack_signed(d, in->booked);
		spool_keep_booked(d->spool, fx->node, fx->incarnation, ev->booked.at.seq, b.data,
				  b.len);
		return true;
	case RELAY_DO_EVIDENCE:
		keep_evidence(d, in->peer, fx->direction, in->batch);
		return true;
	default:
		return false;
	}
}

/* Handle one event. True: it led to a SEND, whose answer in *ret_next must be the next event. */
static bool step_once(struct relayd *d, struct relay_event *ev, const struct step_input *in,
		      struct relay_event *ret_next, int *ret_err)
{
	struct relay_effects fx;
	bool has_next = false;

	ev->now_ms = relayd_now_ms();
	*ret_err = relay_step(d->core, ev, &fx);
	for (size_t i = 0; i < fx.n; i++) {
		arena_reset(&d->scratch);
		if (fx.list[i].kind == RELAY_DO_PASS_BATCH)
			relayd_pass_batch(d, in->peer, in->batch);
		else if (!run_write(d, &fx.list[i], ev, in) && !relayd_run_want(d, &fx.list[i], in))
			has_next |= relayd_run_effect(d, &fx.list[i], ret_next);
	}
	return has_next;
}

int relayd_step(struct relayd *d, struct relay_event *ev, const struct step_input *in)
{
	struct relay_event answer, next;
	int err, ignored;

	if (!step_once(d, ev, in, &answer, &err))
		return err;
	while (step_once(d, &answer, NULL, &next, &ignored))
		answer = next;
	return err;
}

/* After a rollback, load the streams' bounds as they are on disk. Write all stores again, because
 * the lost transaction may have added one. */
static void reload_streams(struct relayd *d)
{
	for (size_t i = 0; i < d->peers.n; i++) {
		struct peer *p = &d->peers.list[i];

		relayd_load_streams(d, p);
		spool_add_store(d->spool, p->node, p->incarnation, p->certificate,
				p->certificate_len);
	}
}

void relayd_commit(struct relayd *d)
{
	struct relay_event ev = { .kind = RELAY_COMMITTED };
	uint64_t began_us;
	int err;

	if (!spool_is_dirty(d->spool))
		return;
	FAULT_POINT("relay.before_commit");
	began_us = metrics_now_us();
	err = spool_commit(d->spool);
	histogram_add(&d->metrics.commits, &histogram_us, metrics_now_us() - began_us);
	if (err != 0) {
		relayd_raise(d, RELAY_ALARM_DISK_FULL, NULL);
		reload_streams(d);
		ev.kind = RELAY_COMMIT_FAILED;
	} else {
		if (d->has_items) /* a smaller write does not prove that the disk has space */
			alarm_calm(&d->alarms, RELAY_ALARM_DISK_FULL, 0, 0);
		region_wake(d->region);
	}
	d->has_items = false;
	FAULT_POINT("relay.after_commit");
	(void)!relayd_step(d, &ev, NULL);
}
