/* Carries out what two people have decided. The states of a proposal are in its migration.
 *
 * An approval is committed first. Then the proposals that have no outcome yet are carried out, one after
 * the other, also after a restart. To let people decide something new, write a `struct proposal_kind`,
 * and name it in proposals.c. */
#ifndef TRIB_HQ_PROPOSALS_H
#define TRIB_HQ_PROPOSALS_H

#include "common/io/http/json_body.h"
#include "hq/io/hqd.h"
#include "hq/io/users/rights.h"

struct proposal { /* an approved one */
	struct hqd *h;
	const char *id, *subject, *action, *reason, *proposed_by, *approved_by;
	json_t *terms;
};

struct proposal_kind {
	const char *name; /* of its subjects */
	unsigned rights; /* of whoever sees, makes or decides such a proposal */
	bool needs_user; /* the administrator's token never does */
	const char *const *actions; /* NULL ends them */

	/* Read from a request what else the action needs, into the object `terms`.
	 * NULL: the kind has one action, which a call of its own proposes. */
	void (*read_terms)(struct body_scope *s, const char *action, json_t *terms);

	/* A query of the subject $1 and the action $2; $3 to $6 are kind, terms, reason and proposer;
	 * $8 says that he decides alone.
	 * No row: there is no such subject. Else the name of the error (api/errors.h)
	 * that forbids the proposal, or null. NULL: that call has checked it. */
	const char *obstacle_sql;

	/* Do it, and then call proposals_carried_out(). It is called again after a failure or a
	 * restart, so it must not repeat what it has done. */
	void (*carry_out)(const struct proposal *p);
};

/* NULL: there is no such kind. */
const struct proposal_kind *proposals_kind(const char *name);

/* Add the names of the kinds for which these rights are enough, each behind a space. */
void proposals_name_kinds(unsigned rights, struct sqltext *ret);

/* Carry out all that is approved. Called whenever the books can be written again. */
void proposals_resume(struct hqd *h);

/* The same, and call done when nothing is left, or when something failed and will be tried again. */
void proposals_await(struct hqd *h, void (*done)(void *ctx), void *ctx);

/* The end of carry_out(), as the callback of a query whose value is the outcome in JSON. */
void proposals_carried_out(void *unused, int err, const PGresult *rows, const char *message);

/* The same with the outcome itself, which is taken. With "why" it says that nothing could be done. */
void proposals_end(json_t *outcome);

#endif
