/* Adds to a proposal what its approval would do: to whom, with which balance, and with which warnings. */
#ifndef TRIB_HQ_PROPOSAL_PREVIEW_H
#define TRIB_HQ_PROPOSAL_PREVIEW_H

#include "hq/api/gate.h"

/* IC15 Complete a proposal that the SQL fragment PROPOSAL has built, for the caller of this request.
 * Every such proposal must pass through here before it is sent, because its `accounts` have sealed
 * member records. Only a caller with the right to cards gets anything of these accounts. */
void proposal_preview_add(const struct http_request *req, json_t *proposal);

/* The `balance_max` that the rules in force give such an account, in fen. */
int64_t proposal_preview_balance_max(const struct hqd *h, const char *type, bool has_member);

#endif
