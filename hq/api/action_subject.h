/* Finds what a request names, so that its row in the audit log can say what it touched (IC16).
 *
 * It reads only the path and the body, before any handler runs. So refused calls are covered too, and
 * a new call needs no code of its own if it uses the usual names. */
#ifndef TRIB_HQ_ACTION_SUBJECT_H
#define TRIB_HQ_ACTION_SUBJECT_H

#include "hq/api/routes.h"

/* Return a JSON object for trib.touched_by(), which the caller frees. Each field may be absent, and
 * none is validated:
 *
 *   kind, subject              from the path or the body's `subject`, as in a proposal
 *   account, into, store       the body's fields
 *   card_hash                  the hash of the body's `card_no`
 *   txn_incarnation, txn_seq   with `store`, the parts of the body's `txn`
 *
 * The end of a call has only the field `found`: accounts, with blanks between them. */
char *action_subject_of(const struct hqd *h, const struct http_request *req,
			const struct route *route);

/* Mask the `card_no` and `new_card_no` of a request's fields wherever its `reason` repeats them, because reasons are
 * kept for ever. `fields` need not be validated, and may be NULL. */
void action_subject_mask_reason(json_t *fields);

#endif
