/* Serves POST /v1/journal/verify, which checks that the journal is consistent with itself.
 *
 * The check (journal_verify.h) runs in small steps between the turns of the loop, so that tills can
 * continue. It has three parts:
 *
 *   pages   each page has its checksum; otherwise the check ends here
 *   chain   every head is the hash of the head before it and the entry; the first is the
 *           certificate's
 *   folds   slices, points owed, receipts and order records are what the entries add up to
 *
 * Only one check runs at a time. A second request waits for the same answer. */
#ifndef TRIB_STORE_VERIFY_H
#define TRIB_STORE_VERIFY_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "store-agent/core/agent.h"

#define VERIFY_MAX_WAITING 16
#define VERIFY_MAX_DIFFERENCES 100

struct http_request;
struct store;
struct journal_verify;

struct verify {
	struct journal_verify *run; /* owned; NULL: none under way */
	ev_timer timer;
	uint32_t page; /* the next one to check; 0: all are checked */
	size_t n_waiting;
	struct http_request *waiting[VERIFY_MAX_WAITING];
};

void verify_init(struct store *s);

/* Start a run, unless one is under way, and answer the request when it is done. */
void verify_request(struct store *s, struct http_request *http);
void verify_finish(struct store *s);

#endif
