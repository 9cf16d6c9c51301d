/* Keeps the recipients of alerts, and defines the proposals that change them.
 * docs/internals/operation/alerts.md has the design.
 *
 * The recipients are in the approval file, where trib-alerts reads them, also while HQ is down. Each is an object with
 * the arguments of `POST /v1/alert-recipients`, and with `destination` (the address without its secret), `set_ms`, and
 * `test_ms` after a user has asked for a test. */
#ifndef TRIB_HQ_RECIPIENTS_H
#define TRIB_HQ_RECIPIENTS_H

#include "hq/io/approvals/proposals.h"

/* The subject is the recipient's name. The terms of `set_recipient` have `sealed`, from recipients_seal(). */
extern const struct proposal_kind recipient_proposals;

/* Encrypt a recipient, whose address and password no reader of proposals may see. Returns a new string. */
json_t *recipients_seal(const struct hqd *h, const json_t *recipient);

/* Add or replace a recipient, or remove it if `recipient` is NULL, and save the file. Takes recipient. False: the file
 * cannot be written, and nothing has changed. */
bool recipients_save(const char *name, json_t *recipient);

/* How many recipients get alerts; a heartbeat monitor gets none. `is_for_chain` leaves out those of one region. */
int recipients_count_alerted(bool is_for_chain);

#endif
