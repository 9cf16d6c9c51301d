/* Declares the entry point of HQ's admin API, and the helpers that its handlers share.
 *
 * api/hq/ describes the calls, and gate.h the checks that come before a handler. A handler
 * must answer its request exactly once: at once, or later from the callback of a query. */
#ifndef TRIB_HQ_API_H
#define TRIB_HQ_API_H

#include <jansson.h>

#include "common/io/call/call.h"
#include "hq/api/errors.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"

/* The HTTP server's handler; ctx is the struct hqd. */
void api_on_request(void *ctx, struct http_request *req);

/* The server's may_be_large: true for an upload or a long list, if the caller may send it. */
bool api_may_be_large(void *ctx, const struct http_request *req);

/* The server's sender_of: the same number for all tokens and sessions of a user. */
uint64_t api_sender_of(void *ctx, const struct http_request *req);

/* The connections for call_query(), which `x-connection` names without the prefix. The first three
 * hide the regions that the caller may not see. */
call_connection via_reader; /* see api_reader() */
call_connection via_quick_reader; /* for a query that finishes quickly */
call_connection via_replica; /* see api_query_report() */
call_connection via_db, via_patient, via_decisions, via_finance; /* see `struct hqd` */
call_connection via_actions, via_members; /* the same */
call_connection via_writer; /* changes the books; the next step runs after the commit */

/* Log the failure of a db_query() or of a book op, and answer the request: 503 for ERR_IO and
 * ERR_AGAIN, otherwise 500. */
void api_reply_failed(struct http_request *req, int err, const char *message);

/* Call this when the request needs a decision, but the books are unverified. It refuses the
 * request. In the first seconds after a start, it routes the request again a moment later
 * instead. */
void api_put_off(struct hqd *h, struct http_request *req);

/* Answer 202: HQ has stored a command that stops something, and will carry it out when it may
 * decide. Takes `about`, the fields that name what is stopped. zh and en are further sentences for
 * the message, or "". */
void api_reply_stored(struct http_request *req, json_t *about, const char *zh, const char *en);

/* The name of the caller; valid until the request is answered. */
const char *api_who(const struct http_request *req);

/* The connection on which to read for the caller. Use it at once, for one query. */
struct db *api_reader(struct hqd *h, const struct http_request *req);

/* The same for a query that finishes quickly. */
struct db *api_quick_reader(struct hqd *h, const struct http_request *req);

/* Column as JSON: null, text, integer. */
json_t *api_text(const PGresult *r, int row, int col);
json_t *api_int(const PGresult *r, int row, int col);

/* The column says how many milliseconds ago something happened. Returns that time by HQ's clock, or
 * 0 if the column is NULL. HQ reads times that PostgreSQL wrote in this way, because the two clocks
 * may differ. */
int64_t api_ago(const PGresult *r, int row, int col);
/* uuid column as the 26 characters of base32 */
json_t *api_account(const PGresult *r, int row, int col);

/* Trace the basis of custody on that day (since 1970) in a child process, and answer when it is done. */
void api_start_trace(struct hqd *h, struct http_request *req, int32_t basis_day);

struct examination;

/* Check the database; done runs once, from the loop, with all findings added. */
void api_examine_books(struct examination *e, void (*done)(struct examination *e));

/* The same for trib-crm, if it is enrolled. done may run before this returns. */
void api_examine_crm(struct examination *e, void (*done)(struct examination *e));

/* doctor_backup.c: add the doctor's finding about the backups; return whether that finding is a
 * problem. */
void api_examine_backup(const struct hqd *h, json_t *findings);

/* nightly_proof.c: start its worker, whenever the books can be written again. */
void api_start_nightly_proof(struct hqd *h);

/* Add the finding about the last proof, unless `findings` is NULL. Returns whether it is a problem. */
bool api_examine_proof(const struct hqd *h, json_t *findings);

/* doctor_limits.c: add a finding for each limit of which the chain has used 80 %. */
void api_examine_limits(const struct hqd *h, json_t *findings);
bool api_is_backup_failing(const struct hqd *h);

/* doctor_replica.c: add the finding about the replica for reports, if there is one. */
void api_examine_replica(json_t *findings);

/* The same about the archive, if there is one, and about the stores that wait for it. */
void api_examine_archive(const struct hqd *h, json_t *findings);

#endif
