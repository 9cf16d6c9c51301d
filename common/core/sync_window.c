#include "common/core/sync_window.h"

void sync_window_start(struct sync_window *w, uint64_t granted, bool is_reported)
{
	*w = (struct sync_window){ .granted = granted,
				   .is_reported = is_reported,
				   .line = SYNC_LINE_MIN_BYTES };
}

bool sync_window_is_open(const struct sync_window *w)
{
	return w->used < w->granted &&
	       (!w->is_reported || w->used - w->received + sync_window_batch_bytes(w) <= w->line);
}

size_t sync_window_batch_bytes(const struct sync_window *w)
{
	if (!w->is_reported)
		return SYNC_BATCH_BLIND_BYTES;
	if (w->line / 4 < SYNC_BATCH_MIN_BYTES)
		return SYNC_BATCH_MIN_BYTES;
	return w->line / 4 < SYNC_BATCH_MAX_BYTES ? (size_t)w->line / 4 : SYNC_BATCH_MAX_BYTES;
}

void sync_window_sent(struct sync_window *w, size_t bytes, uint64_t now_ms)
{
	if (w->timed_to == 0) {
		w->timed_from = w->used;
		w->timed_to = w->used + bytes;
		w->timed_ms = now_ms;
	}
	w->used += bytes;
}

/* The timed batch took so long: LW2, LW3. */
static void judge_line(struct sync_window *w, uint64_t took_ms)
{
	uint64_t aim_ms = SYNC_DRAIN_MS, next;

	if (took_ms == 0)
		took_ms = 1;
	if (w->shortest_ms == 0 || took_ms < w->shortest_ms)
		w->shortest_ms = took_ms;
	if (aim_ms < 2 * w->shortest_ms)
		aim_ms = 2 * w->shortest_ms;
	next = w->line * aim_ms / took_ms;
	if (next > w->line && w->used - w->timed_from < w->line / 2)
		return;
	if (next > 2 * w->line)
		next = 2 * w->line;
	if (next < w->line / 2)
		next = w->line / 2;
	if (next > SYNC_LINE_MAX_BYTES)
		next = SYNC_LINE_MAX_BYTES;
	w->line = next < SYNC_LINE_MIN_BYTES ? SYNC_LINE_MIN_BYTES : next;
}

void sync_window_received(struct sync_window *w, uint64_t total, uint64_t now_ms)
{
	if (total <= w->received || total > w->used)
		return;
	w->received = total;
	if (w->timed_to == 0 || total < w->timed_to)
		return;
	w->timed_to = 0;
	judge_line(w, now_ms - w->timed_ms);
}
