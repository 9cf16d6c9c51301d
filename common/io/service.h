/* Reports to the service manager (systemd) that the daemon is ready and alive, and its status.
 *
 * The daemon sends watchdog notifications ("beats") at intervals. If they stop, the manager
 * restarts the daemon.
 *
 *   systemd ── NOTIFY_SOCKET, WATCHDOG_USEC ──> daemon
 *      ^                                          │  timers of its loop
 *      │                                          v
 *      │                              prove(): work makes progress, down to the disk
 *      │                                          │
 *      └── READY=1, WATCHDOG=1, STATUS=… ─────────┘  else no beat, and finally a restart
 *
 * Invariants
 *   S1  The daemon sends a beat only from its event loop, right after prove() returned true. No
 *       thread or child process sends beats. So a loop that hangs in a handler, on a lock or in a
 *       write to a dead disk sends none.
 *   S2  prove() tests real work instead of reading a flag. trib-store and trib-relay commit a write
 *       to the journal or the spool. trib-hq checks that all work that waits for the books is being
 *       handled.
 *   S3  Beats continue during failures that a restart would not fix: a full disk, or an unreachable
 *       database or network.
 *   S4  The daemon sends three beats within the manager's watchdog time, so one late beat causes no
 *       restart.
 *   S5  Sending never blocks the loop, even if the manager does not read. The daemon retries
 *       notifications that it could not send, except beats.
 *   S6  Without a manager, the module starts no timers and causes no writes.
 */
#ifndef TRIB_IO_SERVICE_H
#define TRIB_IO_SERVICE_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>

#include "common/core/err.h"

#define SERVICE_STATUS_BYTES 256
#define SERVICE_FIRST_FD 3

struct service_daemon {
	bool (*prove)(void *ctx); /* S2, S3 */
	/* One line for the operator, as `systemctl status` shows it: "online, 0 unsent". */
	void (*describe)(void *ctx, char *ret, size_t cap);
	void *ctx;
};

struct service { /* embedded; zero: not started */
	struct ev_loop *loop;
	struct service_daemon daemon;
	ev_timer beat, look;
	bool is_ready_reported;
	char reported[SERVICE_STATUS_BYTES]; /* the status that the manager knows */
};

/* Notify the manager that the daemon is ready. From now on, timers send the daemon's status and the
 * beats, so s must not move. A further call only replaces `daemon`. */
void service_start(struct service *s, struct ev_loop *loop, const struct service_daemon *daemon);

/* Read a secret that the administrator gave the manager for this service (LoadCredential=NAME),
 * without its last newline. ERR_NOT_FOUND: none was given. ERR_FULL: over cap - 1 bytes. ERR_IO. */
int MUST_CHECK service_credential(const char *name, char *ret, size_t cap);

/* Notify the manager that the daemon is stopping. Does nothing if s was not started. */
void service_stop(struct service *s);

/* Whether a manager has started this process. */
bool service_is_managed(void);

/* How many descriptors the manager has passed to this process, from SERVICE_FIRST_FD on. */
int service_passed_fds(void);

/* Give the manager a copy of fd, which it passes to the service's next processes; or have it close
 * that copy. False, with errno: the message was not sent, and is not retried. */
bool service_store_fd(const char *name, int fd);
bool service_remove_fd(const char *name);

/* Block until the manager has handled all earlier messages, but at most for 5 s. */
void service_wait_for_manager(void);

/* Raise the limit of open files as far as we may: each connection takes one, also that of an unauthenticated client. */
void service_raise_file_limit(void);

#endif
