/* What the files in hq/io/cards share. */
#ifndef TRIB_HQ_CARDS_PRIVATE_H
#define TRIB_HQ_CARDS_PRIVATE_H

#include "hq/io/cards/cards.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/members/member_rows.h"

/* ---- jobs.c ---- */

struct card_batch { /* the transaction of a job */
	struct hqd *h;
	struct down_op *op;
	struct member_rows members; /* from the old system */
	struct own_entries own;
	json_t *items; /* of the type trib.card_item */
	const uint8_t *old_keys[JOURNAL_ROW_MAX]; /* for the note, by entry; borrowed, or NULL */
	int32_t store; /* whose down log should get the note; 0: any */
	int err;
};

/* Reads, decides and writes. Jobs run one after the other, and no group of ingest comes between the
 * reading and the writing, so what a job has read of accounts and cards still holds. */
struct card_job {
	struct card_job *next;
	const char *sql; /* static, with one parameter */
	json_t *param; /* taken */
	bool is_bulk; /* see card_bulk */
	bool is_redo; /* its entries have had their note, and it runs while HQ may not decide */
	void (*decide)(void *ctx, const PGresult *rows, struct card_batch *b);
	void (*done)(void *ctx, int err,
		     const char *message); /* as book_op.done, and never at once */
	void *ctx;
};

/* Work of which there is much, and for which no till waits. Ops go before groups, so two kinds of it would
 * take turns, and no shop's entry would be booked any more. */
struct card_bulk {
	struct hqd *h;
	void (*start)(void *ctx);
	void *ctx;
	ev_timer timer; /* jobs.c's own, as is the next */
	int64_t since_ms;
};

/* Call start() from the loop when no op is in the way and no till waits; for neither we wait without end.
 * b must stay in place until then. */
void cards_give_way(struct card_bulk *b);

/* The job must stay in place until its done(). */
void cards_submit(struct hqd *h, struct card_job *job);

/* Begin the batch's next entry. It borrows the account and d. */
void cards_begin_entry(const struct card_batch *b, const uint8_t *account, Trib__V1__Decision *d,
		       Trib__V1__Entry *ret);

/* Add the entry. Returns its item, borrowed. If it cannot be folded, the whole job fails. */
json_t *cards_add_entry(struct card_batch *b, Trib__V1__Entry *e);

static inline void cards_set_id(protobuf_c_boolean *has, ProtobufCBinaryData *to, const uint8_t *id)
{
	*has = 1;
	*to = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)id };
}

/* ---- items.c: what an entry changes, as a new trib.card_item ---- */

json_t *cards_item_of(const Trib__V1__Entry *e);

/* ---- notes.c ---- */

/* A key that only HQ has, for this purpose. */
void cards_key(const struct hqd *h, const char *purpose, uint8_t ret[32]);

int MUST_CHECK cards_add_notes(struct card_batch *b);

/* ---- change.c ---- */

/* Give c->into the PIN of the account `from`, whose seal is in that column unless it is null. One that we
 * cannot open must be set anew. c borrows ret. */
void cards_pass_pin(const struct hqd *h, const uint8_t *from, const PGresult *rows, int row,
		    int column, Trib__V1__CardChanged *c, uint8_t ret[PIN_SEALED_BYTES]);

/* ---- prefunding.c ---- */

/* Place some of what is due. Then done() runs, with ERR_NOT_FOUND if nothing could be placed now. */
void cards_prefund(struct hqd *h, void (*done)(void *ctx, int err, const char *message));

#endif
