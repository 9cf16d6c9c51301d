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

/* Answer that the argument `time_zone` names no time zone. */
void api_refuse_time_zone(struct call *c);

#endif
