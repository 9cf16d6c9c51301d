/* Defines the kinds of proposal for rules, quotas, releases, balance adjustments, imports and enrolment.
 *
 * While no second user has the right to approve, one user makes such a change directly. Once the
 * chain has dual approval, the same API call makes a proposal instead. proposals.h describes how an
 * approved proposal is carried out. */
#ifndef TRIB_HQ_APPROVALS_H
#define TRIB_HQ_APPROVALS_H

#include "hq/io/approvals/proposals.h"

/* The subject is the version that the rules will get. Terms: `starts_at`, `source` with `rules` as
 * text or `parts`, and the `warnings` that its author got. */
extern const struct proposal_kind rules_proposals;

/* CG1 The subject names a list in trib.rule_change by its hash, so the MAC covers the list, and many can wait. The
 * terms are for the approver: `change_count`, the first `rule_changes`, those that waiting versions have `kept` out,
 * the `warnings`, and the `source` that the list has made of `base_version`. */
extern const struct proposal_kind rule_change_proposals;

/* The subject names the quota and whose it is, such as "issued store 0101". Terms: `limit`, which
 * is a number, "none" or "default"; `quota`, without which all quotas change; at most one of
 * `store`, `user` and `scope`; and `until`, the last day of a temporary limit. */
extern const struct proposal_kind quota_proposals;

/* The subject is a store's code. Terms: `incarnation`, or else all incarnations up to
 * `last_incarnation`. */
extern const struct proposal_kind release_proposals;

/* The subject is an account. Terms: `principal`, `bonus` and `points`, of one sign; `ledger_account`. */
extern const struct proposal_kind balance_proposals;

/* These grant permits. The subject is a store's code, or "" for all. Terms of the first: at most `amount`, `points`,
 * `cards`, `blocked`, `unblocked` and `new_phones` in all, and at most `largest` on one card. A missing term is 0. */
extern const struct proposal_kind import_proposals, way_back_proposals;

/* These grant permits too. The subject is a rule's id. Terms of the first: at most `count` coupons beyond the user's
 * quota. Of the second: `count` single-use codes, with the serial numbers from `first` on. */
extern const struct proposal_kind coupon_proposals, coupon_code_proposals;

/* Permits one export of all card numbers. The subject is "all", and there are no terms. */
extern const struct proposal_kind card_number_proposals;

/* Permits a decision about refunds that one user may not make alone (SP12). The subject is the first refund's id.
 * Terms: the `ids`, and their `amount`. */
extern const struct proposal_kind refund_decision_proposals;

/* IC12 These grant a permit to admit a host or a relay. The subject is a store's code, or a region's number. Terms of
 * "enroll_store" and "enroll_relay": the request's fields. Of "replace_host": the `incarnation` that ends. Of
 * "accept_host": that too, and the next host's name and `sign_key`. "enroll_crm" has the subject "crm", and no terms.
 * "pair_reception" has the subject "STORE.NAME", and the terms `store` and `name`. "enroll_stores" has the subject
 * "list.HASH", and the terms `stores` and `days`; it permits the stores' managers' codes too. */
extern const struct proposal_kind host_proposals, relay_proposals;

/* Permits a manager's code (IC12). The subject is "STORE.NUMBER", and the terms are `store`, `staff` and `name`. */
extern const struct proposal_kind staff_proposals;

/* A new employee, whom a store's own manager proposes. The subject is "STORE.NUMBER". Terms: `store`, `staff`, `name`
 * and `rights`; and `former_name`, if a disabled employee has the number. */
extern const struct proposal_kind employee_proposals;

/* Permits a reader of the event feed, or a webhook (IC12). The subject is "reader.NAME" or "webhook.NAME". The terms
 * are the `name`, and a webhook's `url` and `types`. */
extern const struct proposal_kind integration_proposals;

/* The subject is a user's name. Terms: the `role`, with its `regions`; and `enables`, if the user is
 * disabled. */
extern const struct proposal_kind user_proposals;

#endif
