/* Runs the calls that counters make to HQ's API.
 *
 *   sealed question ──> limits ──> read the employee's rights ──> loopback ──> gate ──> answer
 *
 * The gate and the handlers work on HTTP requests, so HQ sends each call to its own plain listener. The request names
 * neither store nor employee. It has only a random ticket, by which the gate finds the open call in memory.
 *
 * Invariants; docs/internals/stores/counter-calls.md has the reasons.
 *   CC1 A counter makes only the calls that have `x-counter`, for an enabled employee who has that right at HQ.
 *   CC2 A call's store is that of the host which has signed the question. The call ends if that host is fenced.
 *   CC3 A write needs an Idempotency-Key, so a repeated question changes nothing.
 *   CC4 A host has at most COUNTER_CALLS_OPEN_MAX calls open, and starts a limited number in a minute. */
#ifndef TRIB_HQ_COUNTER_CALLS_H
#define TRIB_HQ_COUNTER_CALLS_H

#include "common/core/staff.h"
#include "common/io/http/http_server.h"
#include "hq/io/hqd.h"

/* See hq_up.counter_called. */
void counter_calls_run(struct hqd *h, struct hq_stream *from, const Trib__V1__CounterCall *m,
		       counter_answered *done, void *ctx);

/* Whether the request has a ticket, valid or not. */
bool counter_calls_has_ticket(const struct http_request *req);

/* Write who makes the call. False: the request has the ticket of no open call. */
bool counter_calls_identify(const struct http_request *req, char ret_store[STORE_CODE_MAX],
			    char ret_staff[STAFF_NO_MAX + 1]);

/* Whether the call's employee is enabled, and has the right of this name. Each enabled employee has "any". */
bool counter_calls_has_right(const struct http_request *req, const char *right);

#endif
