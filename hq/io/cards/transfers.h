/* Reads what a transfer would move, recalls it, and writes its entries. Called by change.c, in its job.
 *
 *   giver      card_changed (TRANSFER)                          moved, if it is a package
 *   receiver                            card_changed (RECEIVE) */
#ifndef TRIB_HQ_TRANSFERS_H
#define TRIB_HQ_TRANSFERS_H

#include "common/core/ledger/membership.h"
#include "hq/core/card_change.h"
#include "hq/io/cards/cards_private.h"

struct transfer {
	const struct card_request *request; /* borrowed */
	char store[STORE_CODE_MAX]; /* these three are its `of_txn` */
	uint32_t incarnation;
	uint64_t seq;
	int64_t until_ms, recall_ms; /* by hq_mono_ms(): when HQ gives up, and recalls again */
	struct card_side receiver; /* the caller sets it before transfers_judge() */

	/* Each transfers_judge() sets the rest anew. */
	Trib__V1__Transfer terms;
	char item[RULE_ID_MAX + 1];
	int64_t bonus; /* of the package; its principal is terms.amount */
	uint64_t follows; /* as in entry.proto's Moved */
	char holder[STORE_CODE_MAX]; /* the store that is hardest to reach, or "" */
};

void transfers_init(struct transfer *t, const struct card_request *r);

/* The new fields that `read` in change.sql needs for the giver. */
json_t *transfers_param(const struct transfer *t);

/* Judge the column `transfer` of that statement. With CARD_UNDECIDED, this has added the recalls. */
enum card_outcome transfers_judge(struct transfer *t, const char *read, const uint8_t *giver,
				  const uint8_t *receiver, struct card_batch *b);

/* Add the entries that follow the giver's entry. */
void transfers_add_rest(const struct transfer *t, const Trib__V1__Entry *given,
			struct card_batch *b);

#endif
