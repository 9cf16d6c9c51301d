/* Serves the page on which a host that is not enrolled takes its token. docs/internals/stores/enrolment.md has the
 * reasons.
 *
 *   waiting ──POST──> enrolling ──granted──> the agent opens ──> the POST is answered with the counter's URL
 *      ^ │                │                        ^
 *      │ └────────────────│── `trib-store enroll` ─┘
 *      └──── refused ─────┘
 *
 * Invariants
 *   EP1  The page never runs on a data directory that has served a store, even if its keys are lost.
 *   EP2  The page takes a token only from a private address, only for enroll_page_s after the start, and only for the
 *        chain that enroll_chain names.
 *   EP3  A token switches the counter on before the certificate is written, so no crash leaves a host that was
 *        enrolled by a token without a counter.
 */
#ifndef TRIB_STORE_ENROLL_PAGE_H
#define TRIB_STORE_ENROLL_PAGE_H

#include "common/io/enroll/enroll_client.h"
#include "store-agent/io/settings.h"

struct enroll_page { /* zeroed: not open */
	struct ev_loop *loop;
	const struct settings *settings;
	struct config_tls at;
	char address[256]; /* what `at` advertises */
	struct tls_listener listener;
	struct enroll_client client;
	struct enroll_attempt *attempt; /* owned; NULL: none is running */
	struct http_request *waiting; /* the POST of that attempt, or of the one that succeeded */
	uint64_t opened_ms; /* monotonic */
	ev_timer poll, linger;
	ev_signal sigterm, sigint;
	bool is_stopped; /* by a signal */
};

/* Whether this start should serve the page instead of the store (EP1). */
bool enroll_page_is_due(const struct settings *settings);

/* Listen. Borrows loop and settings; p must not move. On failure nothing is open, and err
 * (TLS_LISTENER_ERROR_BYTES) has one line. */
int MUST_CHECK enroll_page_open(struct enroll_page *p, struct ev_loop *loop,
				const struct settings *settings, char *err);

/* Run the loop until the host is enrolled, by the page or by a command, and return true; or until a signal, and return
 * false. The page's port is free afterwards. */
bool enroll_page_run(struct enroll_page *p);

/* Send the browser that has enrolled the host to the counter at `url`, which is NULL if the counter is off. The page
 * closes itself a moment later. Does nothing if the page is not open. */
void enroll_page_hand_over(struct enroll_page *p, const char *store, const char *url);

/* Write the line for `systemctl status`, with the page's address. */
void enroll_page_describe(const struct enroll_page *p, char *ret, size_t cap);

/* Does nothing if the page is not open. */
void enroll_page_close(struct enroll_page *p);

/* Have the command's enrolment switch the counter on, as the page's does. */
void enroll_page_add_counter(const struct settings *settings, struct enroll_client *client);

#endif
