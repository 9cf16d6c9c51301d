/* Serves the console's static files and handles its session cookie, for both HQ and relays. A
 * store serves the counter in the same way.
 *
 * Invariants
 *   CS1  The server sends only files of the folders of the console, the counter and the guides,
 *        and only files of a known type.
 *   CS2  A page runs scripts and loads resources only from this server, and no other site can show
 *        it in a frame.
 *   CS3  The server accepts the cookie only together with the header `Trib-Console`. A browser lets
 *        another site's page send that header only if this server allows it. So such a page cannot
 *        act for a user who is signed in.
 *   CS4  No script can read the cookie, and no answer to the console contains a session's token.
 *   CS5  A page runs the code of one version. An address of a script or a style sheet has one content
 *        for ever, and HQ serves the page of its own version until it is restarted.
 */
#ifndef TRIB_IO_CONSOLE_H
#define TRIB_IO_CONSOLE_H

#include "common/io/console/console_copy.h"
#include "common/io/http/http_server.h"

#define CONSOLE_TOKEN_BYTES 65 /* as text */

/* Answer a GET whose path is not below /v1/ with a file of dir, and return true. For any other request
 * only add the headers that keep browsers from storing its answer, and return false. `copy` may be NULL. */
bool console_serve(const char *dir, const struct console_copy *copy, struct http_request *req);

/* The same for the counter, whose folder `counter` is beside the console's folder `dir`. Paths below
 * /vendor/ lead to the console's libraries. */
bool console_serve_counter(const char *dir, struct http_request *req);

/* True if a page of the console has sent the request. */
bool console_is_caller(const struct http_request *req);

/* True if a user's action caused the request. A page that only refreshes itself does not keep its
 * session alive. */
bool console_is_active(const struct http_request *req);

/* The session's token in the cookie, in ret; NULL if there is none, or CS3 forbids it. */
const char *console_token(const struct http_request *req, char ret[CONSOLE_TOKEN_BYTES]);

/* Let the answer to come set the cookie. With NULL it removes the cookie. */
void console_set_token(struct http_request *req, const char *token);

/* The same with a cookie that the browser keeps after it is closed: for 400 days, the most that it allows. */
void console_keep_token(struct http_request *req, const char *token);

#endif
