/* What one person does at once, until a second one may approve. From then on the same calls propose it. */
#ifndef TRIB_HQ_APPROVALS_H
#define TRIB_HQ_APPROVALS_H

#include "hq/io/approvals/proposals.h"

/* The subject is the version to be. Terms: `starts_at`, and `source` with `rules` as text or `parts`. */
extern const struct proposal_kind rules_proposals;

/* The subject is a store's code, or "" for the chain. Terms: `away_limit`, null for the default. */
extern const struct proposal_kind limit_proposals;

/* The subject is a store's code. Terms: `incarnation`, or else all lives up to `last_life`. */
extern const struct proposal_kind release_proposals;

/* The subject is an account. Terms: `principal`, `bonus` and `points`, of one sign; `ledger_account`. */
extern const struct proposal_kind balance_proposals;

/* The subject is a store's code, or "" for all. Terms of the first: at most `amount` and `points`. */
extern const struct proposal_kind import_proposals, way_back_proposals;

#endif
