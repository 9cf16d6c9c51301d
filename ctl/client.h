/* Makes HTTP calls to HQ, a relay or a store. If a call fails, the client prints the error in the
 * user's language and returns an exit code. The time zone that an answer names becomes that of the
 * process. */
#ifndef TRIB_CTL_CLIENT_H
#define TRIB_CTL_CLIENT_H

#include <jansson.h>

#include "common/io/local_time.h"
#include "ctl/profile.h"

#define PATH_BYTES 1024
#define CLIENT_WHY_BYTES 256

/* Call METHOD url+path with a JSON body (NULL: none), whose reference is taken. On a 2xx status
 * *ret is the answer, a new reference. Else prints an error message and returns EXIT_UNREACHABLE
 * (no answer), EXIT_DENIED (401, 403) or EXIT_FAILED. */
int MUST_CHECK client_call(const struct service *s, const char *method, const char *path,
			   json_t *body, json_t **ret);

/* The same, but the error with this code is no failure: then *ret is NULL. */
int MUST_CHECK client_call_expecting(const struct service *s, const char *method, const char *path,
				     json_t *body, const char *code, json_t **ret);

/* The result of client_try(). */
struct client_reply {
	long status; /* of HTTP; 0: no answer */
	int lost; /* without an answer: libcurl's error code */
	char why[CLIENT_WHY_BYTES]; /* and its error message */
	json_t *body; /* owned; NULL: none, or no JSON */
};

/* The same call, for at most timeout_ms, without error messages. EXIT_OK: an answer came, with any
 * status. EXIT_UNREACHABLE: none came. EXIT_FAILED: memory ran out. */
int MUST_CHECK client_try(const struct service *s, const char *method, const char *path,
			  json_t *body, long timeout_ms, struct client_reply *ret);

/* Whether a call would send the token unencrypted over a network. Do not make such a call. */
bool client_would_leak(const struct service *s);

/* Find the target's service and call it; results as of service_find() and client_call(). */
int MUST_CHECK client_ask(const struct ctl *ctl, enum target t, const char *method,
			  const char *path, json_t *body, json_t **ret);

/* Get a file in the user's language, and copy it to stdout as it arrives. `path` has a query.
 * Results as of client_ask(). */
int MUST_CHECK client_download(const struct ctl *ctl, enum target t, const char *path);

/* Call HQ as client_ask() does. If it answers with a file, copy that to stdout, and set *ret to NULL. */
int MUST_CHECK client_ask_or_download(const struct ctl *ctl, const char *method, const char *path,
				      json_t *body, json_t **ret);

/* Today in the chain's time zone, in days since 1970. Asks the target, unless an answer has named
 * the zone already; results as of client_ask(). */
int MUST_CHECK client_today(const struct ctl *ctl, enum target t, int32_t *ret_day);

/* If a replica or an earlier run has computed the figures of an answer, write their time for display, and return
 * true. */
bool client_as_of(char ret[LOCAL_TIME_BYTES]);

/* Percent-encode s, a segment of a path, into buf, which has PATH_BYTES / 2. Returns buf. */
const char *client_segment(const char *s, char *buf);

/* Write "LIST/ITEM" and `rest` into ret, with the item percent-encoded. Returns ret. */
const char *client_path(const char *list, const char *item, const char *rest, char ret[PATH_BYTES]);

#endif
