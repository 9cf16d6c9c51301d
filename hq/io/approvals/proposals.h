/* Carries out approved proposals.
 *
 * HQ commits an approval first. A worker then carries out the approved proposals that have no
 * outcome yet, one after the other. So a restart between the approval and its effect loses nothing.
 * migrations/0003_users.sql describes the states of a proposal.
 *
 * The worker carries out a row only if its MAC is right (proposal_mac.h), and the approval file
 * says that it is still due (approval_file.h). It also withdraws the proposals of disabled users.
 *
 * To add a kind of proposal, write a `struct proposal_kind`, and list it in proposals.c. */
#ifndef TRIB_HQ_PROPOSALS_H
#define TRIB_HQ_PROPOSALS_H

#include <jansson.h>

#include "hq/io/hqd.h"
#include "hq/io/users/rights.h"

struct proposal { /* an approved one */
	struct hqd *h;
	const struct proposal_kind *kind;
	const char *id, *subject, *action, *reason, *proposed_by, *approved_by;
	json_t *terms;
};

struct proposal_kind {
	const char *name; /* of its subjects */
	unsigned rights; /* of whoever sees, makes or decides such a proposal */
	bool needs_user; /* the administrator's token never does */
	bool follows_dual_approval; /* while that is off, the proposer decides alone, although others could approve */

	/* The subject is a user's name. The administrator may propose this, and needs approval too.
	 * Like all user management, it works while the books are unverified. */
	bool is_about_user;
	const char *const *actions; /* NULL ends them */

	/* A query that checks whether the proposal may be made. $1 is the subject and $2 the
	 * action; $3 to $6 are kind, terms, reason and proposer; $8 is true if the proposer decides
	 * alone. It returns no row if there is no such subject. Otherwise it returns the name of
	 * the error (api/errors.h) that forbids the proposal, or null. NULL: the kind's own API
	 * call has done this check. */
	const char *obstacle_sql;

	/* Carry out the proposal, and then call proposals_carried_out(). This is called again after
	 * a failure or a restart, so it must not repeat what it has already done. */
	void (*carry_out)(const struct proposal *p);
};

/* NULL: there is no such kind. */
const struct proposal_kind *proposals_kind(const char *name);

/* Whether these rights are enough to see the proposals of a kind. */
bool proposals_can_see(const struct proposal_kind *kind, unsigned rights);

/* Append the names of the kinds that these rights can see, each after a space. */
void proposals_name_kinds(unsigned rights, struct sqltext *ret);

/* Carry out all that is approved. Called whenever the books can be written again, and after a user
 * was disabled. */
void proposals_resume(struct hqd *h);

/* The same, and call done when nothing is left, or when something failed and will be tried again. */
void proposals_await(struct hqd *h, void (*done)(void *ctx), void *ctx);

/* Finish a carry_out(). Use it as the callback of a query that returns the outcome as JSON. */
void proposals_carried_out(void *unused, int err, const PGresult *rows, const char *message);

/* Finish a carry_out() whose peer does not answer. It is called again soon, and later proposals do not wait for it. */
void proposals_put_off(void);

/* Finish a carry_out() with the outcome, which this takes. One with the field "why" means that nothing could
 * be done. */
void proposals_end(json_t *outcome);

#endif
