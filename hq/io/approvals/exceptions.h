/* The ways in which people end an exception. */
#ifndef TRIB_HQ_EXCEPTIONS_H
#define TRIB_HQ_EXCEPTIONS_H

#include "hq/io/approvals/proposals.h"

extern const struct proposal_kind exception_proposals;

/* ---- repair.c ---- */

/* The rows begin with REPAIR_COLUMNS of exceptions.sql, which describe an unbooked entry.
 * By how much that entry exceeds what is held: {"principal", "bonus", "points"}. NULL: it is not the
 * exception's own, or can't be read. */
json_t *repair_lacks(const PGresult *rows);

/* Book the quarantined entries of the exception's life and account, in order, up to the first that
 * fails. Its own one is written off to `ledger_account`, unless that is 0. Ends as carry_out() does.
 *
 * With the term `through`, it is the life's entries of all accounts up to that exception. Of a revoked life
 * nothing is booked or discarded that the proposal does not name. */
void repair_run(const struct proposal *p, uint32_t ledger_account);

/* ---- pay_back.c ---- */

/* Refund the top-up of an exception `refund_claimed`. Ends as carry_out() does. */
void pay_back_run(const struct proposal *p);

#endif
