/* Declares what the calls about stores share. */
#ifndef TRIB_HQ_API_STORES_H
#define TRIB_HQ_API_STORES_H

#include "hq/api/gate.h"
#include "hq/io/books/book.h"

/* The terms of a proposal or a permit: a new object with all members of the body but `reason`. */
json_t *api_terms_of(const struct call *c);

/* Bind a statement to the call in op->ctx, and append it to the op. False: the request has been answered. */
bool api_add_statement(struct book_op *op, struct statement s, int want_rows);

/* Check that the region has a relay whose addresses HQ knows. False: the request has been answered. */
bool api_check_relay(struct call *c, int32_t region);

/* Answer with the enrolment code of a store's next host, and the fields of `answer`, which this takes. With the
 * argument `hosted`, the code goes to trib-hosted instead. A hosted store, and one that `had_host`, also get a
 * manager's code. */
void api_reply_next_host(struct call *c, json_t *answer, int32_t region, const char *code,
			 int64_t expires_ms, bool had_host);

/* counter_codes.c: add a code for the first manager of the answer's `store`, and answer. Takes the answer. With the
 * argument `hosted`, a store without a manager gets one, and the enrolment code `request` then goes to trib-hosted. */
void api_reply_with_manager(struct call *c, json_t *answer);

/* Answer that the argument `time_zone` names no time zone. */
void api_refuse_time_zone(struct call *c);

#endif
