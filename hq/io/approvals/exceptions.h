/* Defines the proposals by which users resolve an exception.
 *
 * Depending on the action, HQ only closes the exception (exceptions.c), books quarantined entries
 * (repair.c), or refunds a top-up of a closed store (pay_back.c). */
#ifndef TRIB_HQ_EXCEPTIONS_H
#define TRIB_HQ_EXCEPTIONS_H

#include "hq/io/approvals/proposals.h"

extern const struct proposal_kind exception_proposals;

/* ---- repair.c ---- */

/* Compute by how much an unbooked entry exceeds what its incarnation holds: {"principal", "bonus",
 * "points"}. The rows begin with REPAIR_COLUMNS of exceptions.sql, which describe the entry. NULL:
 * the entry is not the exception's own, or cannot be read. */
json_t *repair_lacks(const PGresult *rows);

/* The same for the fragment UNBOOKED of proposals.sql, which may be NULL. Unless the result is NULL,
 * *ret_amount is the entry's amount. */
json_t *repair_preview(json_t *unbooked, int64_t *ret_amount);

/* Book the quarantined entries of the exception's incarnation and account, in order, up to the
 * first that fails. What the exception's own entry lacks is written off to `ledger_account`, unless
 * that is 0. Ends as carry_out() does.
 *
 * With the term `through`, it books the incarnation's entries of all accounts up to that exception.
 * Of a revoked incarnation, it books or discards only what the proposal names. */
void repair_run(const struct proposal *p, uint32_t ledger_account);

/* ---- pay_back.c ---- */

/* Refund the top-up of an exception `refund_claimed`. Ends as carry_out() does. */
void pay_back_run(const struct proposal *p);

#endif
