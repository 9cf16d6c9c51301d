/* Makes many concurrent HTTP calls on the replay tool's event loop.
 *
 * libcurl's multi interface makes the calls, and libev watches libcurl's sockets and its timer. */
#ifndef TRIB_REPLAY_HTTP_H
#define TRIB_REPLAY_HTTP_H

#include <curl/curl.h>
#include <ev.h>
#include <stdbool.h>
#include <stddef.h>

#define HTTP_ANSWER_MAX 65536

struct http;

/* Makes one call at a time, and is then used for the next one. */
struct http_call {
	struct http *http; /* borrowed */
	CURL *easy; /* owned */
	struct curl_slist *headers; /* owned */
	char *answer; /* owned; NUL-terminated */
	size_t answer_bytes, answer_room;
	bool is_replayed; /* the answer says Idempotent-Replayed: true */
	/* The call has ended; `status` is 0 if no answer came. May start the next call. */
	void (*on_done)(struct http_call *c, long status);
	void *data; /* the caller's */
};

/* Keeps up to n_kept idle connections. NULL if there is no memory. */
struct http *http_create(struct ev_loop *loop, long n_kept);

/* The caller finishes all calls first. */
void http_destroy(struct http *h);

int http_call_init(struct http_call *c, struct http *h, long timeout_ms)
	__attribute__((warn_unused_result));

/* May also be used during a call; on_done is then not called. */
void http_call_finish(struct http_call *c);

/* Post the JSON body (copied) to url. on_done is called later, never from within. -1: no memory. */
int http_post(struct http_call *c, const char *url, const char *token, const char *key,
	      const char *body) __attribute__((warn_unused_result));

#endif
