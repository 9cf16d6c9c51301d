/* Declares what the files in hq/io/cards share, above all the job: one transaction that reads,
 * decides and writes. cards.h has the overview. */
#ifndef TRIB_HQ_CARDS_PRIVATE_H
#define TRIB_HQ_CARDS_PRIVATE_H

#include "hq/core/card_change.h"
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

/* A job reads, decides and writes. Jobs run one after the other, and the writer books no group
 * between a job's read and its write. So what a job has read of accounts and cards is still true
 * when it writes. */
struct card_job {
	struct card_job *next;
	const char *sql; /* static, with one parameter */
	json_t *param; /* taken */
	bool is_bulk; /* see card_bulk */
	bool decides_nothing; /* it adds no new entry, needs no note, and runs while HQ may not decide */
	bool needs_no_note; /* a restore must not bring its entries back */
	void (*decide)(void *ctx, const PGresult *rows, struct card_batch *b);
	void (*done)(void *ctx, int err,
		     const char *message); /* as book_op.done, and never at once */
	void *ctx;
};

/* Bulk work, for which no till waits. The writer runs ops before groups. So without a pause, two
 * kinds of bulk work would alternate, and HQ would book no entries of stores any more. */
struct card_bulk {
	struct hqd *h;
	void (*start)(void *ctx);
	void *ctx;
	ev_timer timer; /* jobs.c's own, as is the next */
	int64_t since_ms;
};

/* Call start() from the loop as soon as the writer has no op and no till is waiting. Both waits
 * have a time limit. b must stay valid until then. */
void cards_give_way(struct card_bulk *b);

/* Queue a job. The struct must stay valid until its done(). */
void cards_submit(struct hqd *h, struct card_job *job);

/* Begin the batch's next entry. It borrows the account and d. */
void cards_begin_entry(const struct card_batch *b, const uint8_t *account, Trib__V1__Decision *d,
		       Trib__V1__Entry *ret);

/* Add the entry. Returns its item, borrowed. If it cannot be folded, the whole job fails. */
json_t *cards_add_entry(struct card_batch *b, Trib__V1__Entry *e);

/* As down_op_recall(). If the message cannot be added, the whole job fails. */
void cards_recall(struct card_batch *b, struct hq_stream *s, const uint8_t *account,
		  Trib__V1__Unit unit, int64_t lot, uint32_t ttl_ms);

static inline void cards_set_id(protobuf_c_boolean *has, ProtobufCBinaryData *to, const uint8_t *id)
{
	*has = 1;
	*to = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)id };
}

/* ---- items.c ---- */

/* What the entry takes from the pool, as a new array of [lot, principal, bonus]. */
json_t *cards_slices_of(const Trib__V1__Entry *e);

/* The sale that the entry refunds or transfers, as trib.is_receipt_at_hq() takes it; or JSON's null. */
json_t *cards_receipt_of(const Trib__V1__Entry *e);

/* ---- notes.c ---- */

int MUST_CHECK cards_add_notes(struct card_batch *b);

/* ---- cancel.c ---- */

/* Whether a recall can bring what the host holds of the account. */
enum cancel_reach cards_reach_of(const struct hqd *h, const struct hq_stream *s,
				 const uint8_t *account);

/* ---- change.c ---- */

/* Give c->into the PIN of the account `from`, whose sealed verifier is in that column unless it is
 * null. If HQ cannot decrypt the verifier, the PIN must be set anew. c borrows ret. */
void cards_pass_pin(const struct hqd *h, const uint8_t *from, const PGresult *rows, int row,
		    int column, Trib__V1__CardChanged *c, uint8_t ret[PIN_SEALED_BYTES]);

/* ---- import.c ---- */

/* The keyed hash by which HQ recognises a card of the old system, even if its number was a phone number. All
 * ways to write a mobile number have the same. */
void cards_old_key(const struct hqd *h, const char *card_no, uint8_t ret[ACCOUNT_ID_BYTES]);

/* The balance that decides whether an account is small (IC8): its value, and what its points are
 * worth by the rules in force. */
int64_t cards_balance(const struct hqd *h, int64_t value, int64_t points);

#endif
