/* Makes outgoing calls with libcurl, on the daemon's libev loop. Calls run side by side, and reuse connections.
 *
 * Invariants
 *   HC1 Each call ends within its time limit, and keeps at most `max_bytes` of the answer. So a peer that stalls or
 *       streams for ever delays no other call, and fills no memory.
 *   HC2 A redirect is an answer like any other. The client never follows it.
 *   HC3 With `needs_public_address`, the client checks each address just before it connects to it. So a name cannot
 *       pass the check and then resolve to a private address. Such a call uses no proxy, and no connection that
 *       another kind of call has opened.
 *   HC4 A call is HTTP_NOT_SENT only if no byte of the request has left. The client sends a request with `is_once`
 *       at most once. */
#ifndef TRIB_IO_HTTP_CLIENT_H
#define TRIB_IO_HTTP_CLIENT_H

#include <curl/curl.h>
#include <ev.h>
#include <stdbool.h>
#include <stddef.h>

#include "common/core/err.h"

struct http_client;

struct http_call { /* borrowed only until http_client_call() returns */
	const char *method, *url; /* http or https */
	const char *const *headers; /* "Name: value", NULL-ended; or NULL */
	const char *body; /* or NULL */
	size_t body_len;
	long timeout_ms; /* for the whole call; 0: 10 s */
	size_t max_bytes; /* of the answer's body; 0: 64 KiB */
	const char *ca_file; /* the authorities that TLS trusts; NULL: the system's */
	const char *
		pin; /* "sha256//…" of the peer's key, which then replaces the authorities; or NULL */
	bool needs_public_address; /* HC3 */
	bool is_local; /* it goes to one of HQ's machines, so no proxy of the environment applies */
	/* If a reused connection breaks before the answer, libcurl sends the request again. This prevents it. */
	bool is_once;
};

enum http_outcome {
	HTTP_ANSWERED, /* with any status */
	HTTP_NOT_SENT, /* the peer has certainly not got the request */
	HTTP_UNKNOWN, /* the peer may have got it */
};

struct http_result { /* borrowed until the callback returns */
	enum http_outcome outcome;
	long status; /* of HTTP, or SMTP's last reply; 0: none */
	const char *body; /* with a NUL behind it; never NULL */
	size_t len;
	bool is_cut; /* the body was longer than max_bytes */
	bool met_private_address; /* HC3 */
	const char *error; /* without an answer: why, in English, and without the URL. Otherwise "" */
	CURLcode code;
	CURL *easy; /* for curl_easy_getinfo() and curl_easy_header() */
};

typedef void http_done(void *ctx, const struct http_result *r);

/* Return why a call has no answer, as a code: certificate_untrusted, tls_not_offered, tls_failed, host_unknown,
 * timeout, address_not_public or unreachable. */
const char *http_result_cause(const struct http_result *r);

/* ERR_FULL. */
int MUST_CHECK http_client_create(struct ev_loop *loop, struct http_client **ret);

/* Calls under way end as HTTP_UNKNOWN, so whatever their callbacks use must still exist. They must start no call. */
void http_client_destroy(struct http_client *c);

/* Start a call. done() runs exactly once, from the loop. Aborts when out of memory. */
void http_client_call(struct http_client *c, const struct http_call *call, http_done *done,
		      void *ctx);

/* The same for a transfer that the caller has set up, such as a mail. Takes easy, which must have a time limit. */
void http_client_perform(struct http_client *c, CURL *easy, bool needs_public_address,
			 http_done *done, void *ctx);

#endif
