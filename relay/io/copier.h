/* Answers POST /v1/spool-copy, by which trib-backup has the relay write spool.copy (spool_copy.h).
 *
 * The body is {"cuts": [[NODE, INCARNATION, UP_SEQ, DOWN_SEQ], ...]}: how far the last dump has each
 * journal and down log. The answer comes when the file is complete. */
#ifndef TRIB_RELAY_COPIER_H
#define TRIB_RELAY_COPIER_H

#include <ev.h>

#include "common/io/http/http_server.h"
#include "relay/io/spool/spool_copy.h"

struct relayd;

struct copier { /* zero: no copy is under way */
	struct spool_copy *copy; /* owned */
	struct http_request *request; /* to be answered */
	ev_timer timer;
};

void copier_on_request(struct relayd *d, struct http_request *req, const char *unused);

/* Give up a copy that is under way, without an answer. */
void copier_finish(struct relayd *d);

#endif
