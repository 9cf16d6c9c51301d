/* Carries out HQ's decisions about cards: blocks, new cards, PINs, merges, and the import of cards
 * and packages from an old system or their return to it.
 *
 *   a user ────────> change.c ──┐
 *   a lane ──> ask.c ──┘        │              ┌──> entries of HQ's journal
 *   trib.card_due ──> due.c ────┼──> jobs.c ───┼──> trib.apply_cards(), by items.c
 *   a page of rows ─> import.c ─┤              └──> a sealed copy in two down logs, by notes.c
 *   keys or a code ─> coupons.c ┘
 *
 * Each decision is an entry of HQ's journal. Only HQ has that journal, so a database restore could
 * lose the entry. HQ therefore puts an encrypted copy, a "note", into two down logs, from where
 * recovery gets it back.
 *
 * schema/members/cards.sql has the SQL functions and the invariants, and migrations/0010_cards.sql the
 * tables. */
#ifndef TRIB_HQ_CARDS_H
#define TRIB_HQ_CARDS_H

#include <jansson.h>

#include "common/core/cards.h"
#include "common/io/member/member_record.h"
#include "common/io/pin_seal.h"
#include "hq/io/down/down.h"
#include "common/core/pin_verdict.h"

struct card_result {
	const struct card_request *request;
	int err; /* and message: as of book_op.done. The rest is set if it is 0 */
	const char *message;
	enum card_outcome outcome;
	struct pin_verdict pin;
	const Trib__V1__Transfer *transfer; /* what a transfer that needs approval would move */
	const char *holder; /* with CARD_HOLDER_OFFLINE: the code of that store, or "" */
	const uint8_t *account; /* that the card names now; or NULL */
	const uint8_t *card; /* the hash of the card that the request means; NULL without account */
};

/* Texts are "" where they are not given. */
struct card_request {
	Trib__V1__CardAction action;
	char card_no[CARD_NO_MAX + 1];
	uint8_t account[ACCOUNT_ID_BYTES]; /* if there is no card_no */
	char last4[5];
	char card_id[2 * ACCOUNT_ID_BYTES + 1]; /* in hex: like last4, but no two cards share it */
	char other_card_no[CARD_NO_MAX + 1]; /* as in CardAsk */
	uint8_t into[ACCOUNT_ID_BYTES]; /* of a merge or transfer without other_card_no */
	char of_txn[TXN_TEXT_BYTES]; /* what is transferred */
	char new_pin[PIN_MAX + 1], new_phone[MEMBER_PHONE_MAX + 1];
	Trib__V1__PauseRequest pause; /* its tier is borrowed until done() */
	char by[256], reason[DECISION_REASON_MAX + 1];
	bool needs_approval; /* as in struct card_case */
	bool is_stored; /* a block that is only stored in trib.card_due, because HQ may not decide */
	const Trib__V1__Want *want; /* of the store that asks, borrowed until done(); or NULL */
	void (*done)(void *ctx, const struct card_result *r); /* runs once, maybe at once */
	void *ctx;
};

/* Decide the request, and carry it out. Copies it. */
void cards_change(struct hqd *h, const struct card_request *r);

/* See hq_up. */
void cards_on_ask(struct hqd *h, struct hq_stream *s, const Trib__V1__Want *w);
void cards_do_due(struct hqd *h);
void refills_wake(struct hqd *h);

/* Call this when HQ may decide again, and after a recovery has booked a loss. */
void recoupment_wake(struct hqd *h);

/* Call this after a booking that may change a usual store, or make a refill due. */
void usual_stores_wake(struct hqd *h);

/* The number of HQ's next decision. It grows with each one, also across a restore. A decision that
 * issues a lot needs a number of at most LOT_SEQ_MAX. */
uint64_t cards_next_decision_no(const struct hqd *h);

/* Call this for a down message that recovery has got back after a restore. If the message is a
 * note, this adds its entries to the array. */
void cards_read_note(const struct hqd *h, const Trib__V1__DownMessage *m, json_t *redo);

/* Save these entries in the database until they can be booked again. Takes the array. */
void cards_state_redo(json_t *redo, struct down_op *op);

/* Fill *ret with the terms of a package's lot, and return it. An effect needs them, so that reports and card histories
 * keep the package apart from the balance (EN1). They are in five columns from `first` on: item, per_use, last_day,
 * issued_principal and issued_bonus. *ret borrows the rows. Returns NULL if the item is null. */
Trib__V1__LotTerms *cards_read_terms(const PGresult *rows, int row, int first, int64_t lot,
				     Trib__V1__LotTerms *ret);

/* What an entry with a decision changes in the tables, as a new trib.card_item. */
json_t *cards_item_of(const Trib__V1__Entry *e);

#endif
