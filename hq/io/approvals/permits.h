/* Keeps permits. A permit lets one user do, within a day, what a second user has approved.
 *
 * HQ cannot carry out every proposal by itself: an import needs a file that only the proposer has, and a new credential
 * must be shown to the proposer alone (IC12). The approval of such a proposal grants a permit, and the proposer repeats
 * the command. A user has at most one permit for each kind and subject. Permits are in the approval file. */
#ifndef TRIB_HQ_PERMITS_H
#define TRIB_HQ_PERMITS_H

#include "hq/io/approvals/proposals.h"

struct permit_name {
	const char *user;
	const struct proposal_kind *kind;
	const char *subject;
};

/* The carry_out() of each kind whose approval grants a permit. */
void permits_grant(const struct proposal *p);

/* Return when the permit that this proposal has granted expires, by hq_wall_ms(). Returns 0 if the permit was used,
 * has expired, or was replaced by that of a later proposal. */
int64_t permits_end_ms(const struct permit_name *name, int64_t proposal);

/* Remove the permit, if it is for exactly this action and these terms, and return it as a new reference.
 * ERR_NOT_FOUND; ERR_IO: the file cannot be written. */
int MUST_CHECK permits_take(const struct permit_name *name, const char *action, const json_t *terms,
			    json_t **ret);

/* Undo permits_take(), because the permitted call has failed. Takes the permit. */
void permits_give_back(json_t *permit);

/* Whether the permit exists, and each number in the object `needs` is at most the term of that name. A
 * list in `needs` has such objects, and each is compared with the one in the term's list that has the same texts. */
bool permits_cover(const struct permit_name *name, json_t *needs);

/* Add each number in the object `amounts`, times `sign`, to the term of that name; lists as above. Returns false if
 * the file cannot be written; nothing has changed then. */
bool permits_add(const struct permit_name *name, json_t *amounts, int sign);

/* Remove the permits that have expired, or whose users are disabled (IC15). */
void permits_remove_ended(void);

#endif
