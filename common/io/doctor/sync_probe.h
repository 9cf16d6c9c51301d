/* Measures how long a durable write takes on a folder's disk. Each sale waits for such a write.
 *
 * A separate thread writes and syncs a small file, so that a hanging disk blocks neither the event
 * loop nor the caller. If the thread hangs, the caller gets a timeout, and the thread ends by
 * itself when the disk responds.
 */
#ifndef TRIB_IO_SYNC_PROBE_H
#define TRIB_IO_SYNC_PROBE_H

#include <ev.h>
#include <stdint.h>

#define SYNC_PROBE_PATIENCE_MS 5000

struct sync_result {
	int32_t error; /* 0, or an errno and no figures; ETIMEDOUT: the disk did not answer */
	uint32_t n;
	uint32_t median_us, slowest_us;
};

/* Measure, and call done once: later from the loop, or at once if no thread can be started. Borrows
 * loop. If a thread already works on that folder, the caller shares its result. So each folder has
 * only one thread, however long it hangs. */
void sync_probe_start(struct ev_loop *loop, const char *dir,
		      void (*done)(void *ctx, const struct sync_result *r), void *ctx);

/* Measure and wait for the result, SYNC_PROBE_PATIENCE_MS at most. */
void sync_probe_wait(const char *dir, struct sync_result *ret);

#endif
