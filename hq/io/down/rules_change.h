/* Applies a list of changes (rule_changes.h) to the published rules, and publishes the result.
 *
 *   sources read ──> in a thread: verified, changed, compiled ──> new parts stored ──> rules_publish()
 *
 * Invariants
 *   CG2  The changes are applied to the version that is in force at that moment, and the result passes the checks of a
 *        file. HQ first verifies the signature and the source of that version. Otherwise it would sign whatever the
 *        database's owner has written there.
 *   CG4  An immediate version calls off those that wait. So the same transaction publishes each of them again, with its
 *        start and with the changes. Where it has its own value, it keeps that. */
#ifndef TRIB_HQ_RULES_CHANGE_H
#define TRIB_HQ_RULES_CHANGE_H

#include "hq/io/down/rules.h"

#define RULES_CHANGES_SHOWN 20

struct rules_change_request { /* all is borrowed for the call */
	const char *list; /* as JSON */
	const char *hash; /* that this text must have: its SHA-256 in hex; or NULL */
	const char *proposal; /* its id. NULL: this is a dry run, which only stores the parts. */
	const char *reason;
};

struct rules_change_result { /* all is borrowed for the call of done */
	struct rules_result published; /* a refusal has the `param` "changes" or "rules" */
	/* Not NULL: this change has refused the list (CG3). Its `now` is what was found, and the message names it. */
	json_t *conflict;
	size_t n_applied; /* the changes that have an effect. If there is none, nothing is published. */

	/* The rest is for a proposal of those changes. */
	const char *list; /* as compact JSON */
	char hash[2 * RULE_HASH_BYTES + 1]; /* of that text */
	json_t *first; /* up to RULES_CHANGES_SHOWN of them */
	json_t *kept; /* as many that a waiting version does not get, with `now`, `version` and `starts_at` */
	uint64_t base_version; /* the one in force; 0: there is none */
	ProtobufCBinaryData top; /* of its source with the changes */
};

/* done is called once, perhaps before this returns. Its error is ERR_AGAIN if other rules were published meanwhile. */
void rules_change(struct hqd *h, const struct rules_change_request *request,
		  void (*done)(void *ctx, const struct rules_change_result *result), void *ctx);

#endif
