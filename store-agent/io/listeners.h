/* Opens the listeners to which tills connect: plain HTTP, a unix socket, and TLS.
 *
 * Plain HTTP and the socket are for tills on this host, and TLS is for the store's network. One
 * handler serves all of them. DATA/endpoints.json says where they listen:
 *
 *   {"http":"http://127.0.0.1:7311","socket":"/run/tributary/store.sock",
 *    "https":"https://192.168.1.5:7312","fingerprint":"0a:1b:..."}
 *
 * With the counter, TLS shows a certificate of the host's CA. Tills that know the earlier certificate would refuse
 * that one, so the counter can have a listener of its own. endpoints.json then has its URL as "counter".
 *
 * Invariants
 *   LN1 Plain HTTP listens only on loopback. Otherwise tokens and card numbers would cross the
 *       network unencrypted. */
#ifndef TRIB_STORE_LISTENERS_H
#define TRIB_STORE_LISTENERS_H

#include <ev.h>
#include <stdbool.h>

#include "common/core/err.h"
#include "common/io/http/tls_listener.h"

#define LISTENERS_MAX 4
#define LISTENERS_ERROR_BYTES TLS_LISTENER_ERROR_BYTES
#define LISTENERS_NAMES_MAX 32
#define CONNECTIONS_MIN 16

/* Strings borrow from the configuration. */
struct listeners_options {
	struct endpoint http;
	const char *socket_path; /* NULL: none */
	struct config_tls lan, counter;
	unsigned connections_max; /* of each listener */
	unsigned request_timeout_ms, idle_timeout_ms;
	const char *allowed_hosts[LISTENERS_NAMES_MAX + 1]; /* NULL-ended */
	const char *allowed_origins[LISTENERS_NAMES_MAX + 1];
	const char *
		counter_domain; /* under which a proxy serves plain HTTP to the Internet; or NULL */
	const char *trusted_proxies; /* see http_proxies.h */
	bool has_pages; /* they serve the counter */
};

struct listeners_site { /* borrowed for the call */
	const char *data_dir;
	const char *store; /* its code */
	int64_t wall_ms; /* 0: not known */
	bool has_lanes; /* tills were paired, and may know the certificate by its fingerprint */
};

struct listeners {
	const struct listeners_options *options; /* borrowed */
	struct http_server *list[LISTENERS_MAX]; /* http, lan, counter, socket; NULL: not open */
	struct tls_listener lan, counter; /* each owns its server in the list */
};

/* Bind all listeners and write endpoints.json. l must be zeroed; call listeners_close after a
 * failure too. Borrows options as long as l is open. On failure err (LISTENERS_ERROR_BYTES) has one
 * line. */
int MUST_CHECK listeners_open(struct listeners *l, struct ev_loop *loop,
			      const struct listeners_options *options,
			      const struct listeners_site *site, const struct http_handler *handler,
			      char *err);
void listeners_close(struct listeners *l);

/* Call this once in a while: a host may run for longer than its certificate lasts. */
void listeners_renew(struct listeners *l, const struct listeners_site *site);

/* http_server_drain and http_server_pending for all listeners. */
void listeners_drain(struct listeners *l);
unsigned listeners_pending(const struct listeners *l);

/* The listener for the counter's browsers on the store's network. It may not be open. */
const struct tls_listener *listeners_for_counter(const struct listeners *l);

/* Port of plain HTTP. */
uint16_t listeners_port(const struct listeners *l);

#endif
