/* Assembles the trib-store daemon: opens its parts in the right order, and runs them on one loop.
 *
 * Before the loop sleeps, the daemon ends the turn: it commits once, sends the answers to the
 * tills, and then sends new entries to the relay. */
#ifndef TRIB_STORE_DAEMON_H
#define TRIB_STORE_DAEMON_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "store-agent/daemon_metrics.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/settings.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

struct daemon {
	struct store store;
	struct uplink uplink;
	struct members members;
	struct api api;
	struct daemon_metrics metrics;
	ev_prepare prepare;
	ev_timer tick; /* at the core's deadline, and for housekeeping */
	ev_signal sigterm, sigint;
	int64_t maintained_ms;
	int64_t certificate_ms; /* when we last checked whether the TLS certificate needs renewal */
	uint64_t zone_ms; /* monotonic: when we last looked for new rules of the time zone */
	bool is_looking; /* holdings_run_look() has more accounts to look at */
	bool is_stopping;
	bool is_to_reopen; /* it stops only to reopen, as the next incarnation or for a salvage */
};

/* Open all parts, bind the listeners and write DATA/endpoints.json. Borrows loop and settings; d
 * must be zeroed, and must not move. We do not zero it here, because its large tables take no memory
 * until they are written. On failure nothing is left open, and err (STORE_ERROR_BYTES) has one line. */
int MUST_CHECK daemon_open(struct daemon *d, struct ev_loop *loop, const struct settings *settings,
			   char *err);
void daemon_close(struct daemon *d);

#endif
