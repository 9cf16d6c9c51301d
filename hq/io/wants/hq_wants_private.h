/* Declares the state and the functions that the files in hq/io/wants share. hq_wants.h has the
 * overview. */
#ifndef TRIB_HQ_HQ_WANTS_PRIVATE_H
#define TRIB_HQ_HQ_WANTS_PRIVATE_H

#include "common/io/pin.h"
#include "hq/core/wants.h"
#include "hq/io/down/account_view.h"
#include "hq/io/wants/hq_wants.h"
#include "common/io/pin_seal.h"

/* An account that the core wants to see. */
struct wants_read {
	uint32_t want;
	int32_t store; /* that asked */
	int32_t unit, today;
	int64_t lot;
	bool is_part;
	char item[LOT_ITEM_MAX + 1];
	uint64_t booked_seq; /* of the asking stream, when the read became due */
	uint8_t account[ACCOUNT_ID_BYTES], card[ACCOUNT_ID_BYTES];
	bool may_be_refund; /* it wants its own lot, or points, and names no card */
	bool has_transferred; /* the first read has found such a package */
};

/* A down message that waits to be written, alone or with others. */
struct wants_write {
	struct wants_write *next;
	enum wants_effect_kind kind;
	uint32_t want;
	struct hq_stream *stream; /* whose down log */
	Trib__V1__DownMessage *message; /* owned */
	bool is_for_sale; /* GRANT: see usual_is_grant_for_sale() */
	char queued_order[ORDER_NO_MAX + 1]; /* GRANT: as in struct wants_asked */
	int64_t code_made_s; /* GRANT: the time of the member code that allows it; or 0 */
	int32_t receipt_node; /* GRANT_RECEIPT: the store that sold */
	uint8_t account[ACCOUNT_ID_BYTES]; /* of all but RECALL_RECEIPT */
	int64_t asked_ms; /* GRANT, GRANT_RECEIPT: when the want came, by hq_mono_ms() */
	int64_t queued_ms; /* the same clock */
	int err; /* why it could not be part of the transaction; 0: it was */
};

struct hq_wants {
	struct hqd *h;
	struct wants *table; /* owned; NULL after the end */
	struct pin_worker *pins; /* owned */
	int64_t moving_ms; /* when value or a receipt last was to move, by hq_mono_ms(); 0: never */
	int64_t alarmed_ms; /* when we last raised an alarm for a want with a false signature */
	struct ev_timer due; /* the core's deadline */

	size_t n_reads; /* due */
	struct wants_read reads[WANTS_MAX]; /* at most one for each account */
	size_t n_reading; /* under way */
	struct wants_read reading[VIEW_MAX_ACCOUNTS];
	size_t n_alone_due; /* crowded accounts, which are read one after the other */
	struct wants_read alone_due[WANTS_MAX];
	bool is_reading_alone;
	struct wants_read reading_alone; /* or the last one that was */

	struct wants_write *writes, **writes_tail; /* due */
	struct wants_write *writing; /* under way */
	bool is_writing;
	size_t n_alone; /* so many of the next writes get a transaction each */
	struct ev_timer write; /* starts the next transaction from the loop */
};
extern struct hq_wants hq_wants;

/* ---- wants.c ---- */

/* Give an event to the core and run its effects. view: the account that it is about, or NULL. */
void hq_wants_step(struct wants_event *ev, const struct account_view *view);

/* Report to the core that an effect for this want has failed. */
void hq_wants_failed(uint32_t want);

/* ---- wants_do.c ---- */

/* Make a grant's slices from moves, in an arena of GRANT_ARENA_BYTES. */
#define GRANT_ARENA_BYTES (384u * HOLDINGS_MAX_MOVES)
void hq_wants_set_slices(const struct holdings_move *moves, size_t n, struct arena *a,
			 Trib__V1__Grant *ret);

/* Start one effect of the core. Its result comes later, through hq_wants_step(). */
void hq_wants_do(const struct wants_effect *e, const struct account_view *view);

/* Address the verdict to the store, sign it and send it. */
void hq_wants_send_verdict(struct hq_stream *s, Trib__V1__Verdict *v);

/* ---- wants_history.c: answer a want that has `history` ---- */
void hq_wants_send_history(struct hq_stream *s, const Trib__V1__Want *w);

/* ---- wants_member.c: answer a want that has `member_ask` ---- */
void hq_wants_send_members(struct hq_stream *s, const Trib__V1__Want *w);

/* ---- wants_pin.c ---- */

void hq_wants_check_pin(const struct wants_effect *e, const struct account_view *view);

/* A PIN that a store has sent with a want. */
struct pin_question {
	struct pin_try of;
	const uint8_t *sealed; /* PIN_TRY_BYTES */
	const uint8_t *account; /* whose PIN it should be */
	const PGresult *rows; /* these three say where its sealed verifier is */
	int row, column;
	bool is_pin_open; /* as in struct wants_asked */
	/* Only for a queued order, whose `sealed` may be NULL: it then counts as right. */
	int64_t shortfall;
	const uint8_t *verifier_account; /* for which the verifier is sealed, if not `account` */
	bool is_earlier_pin; /* the verifier, or its lack, is no longer the account's (SF7) */
};

/* Check the PIN and count the attempt. Borrows q for the call. done() is called once, later; with
 * NULL if the attempt was not committed. */
void hq_wants_try_pin(const struct pin_question *q,
		      void (*done)(void *ctx, const struct pin_verdict *v), void *ctx);

/* ---- wants_queued.c ---- */

/* As hq_wants_try_pin(), for the queued order of a want: judge its card, and its PIN or member code, by the time
 * when it was queued (SF7). */
void hq_wants_try_queued(const struct wants_asked *asked,
			 void (*done)(void *ctx, const struct pin_verdict *v), void *ctx);

/* ---- wants_code.c ---- */

/* Decrypt the member code of a want, which must have one and an account. The result has no tag if
 * the code is stale, or cannot serve this want (MC2). */
struct wants_code hq_wants_open_code(const struct hq_stream *s, const Trib__V1__Want *w);

/* As hq_wants_try_pin(), for asked->code. A code to pay is also bound to its order (MC3). For
 * another one, only `stream`, `id`, `account` and `code` need be set. */
void hq_wants_try_code(const struct wants_asked *asked, enum member_code_prefix prefix,
		       void (*done)(void *ctx, const struct pin_verdict *v), void *ctx);

/* ---- wants_read.c ---- */

void hq_wants_read(const struct wants_effect *e);
void hq_wants_locate(const struct wants_effect *e);

/* ---- wants_receipt_io.c: read the receipt with all that belongs to it, then write it ---- */
void hq_wants_grant_receipt(const struct wants_effect *e);

/* ---- wants_write.c ---- */

/* Queue the down message m for w->stream; the core gets the result. Copies w and m. */
void hq_wants_write(const struct wants_write *w, const Trib__V1__DownMessage *m);

void hq_wants_write_init(void);
void hq_wants_write_finish(void);

/* Register x's slices with ingest as in transit. They become the store's with its first entry that
 * covers this message. The caller must have checked that ingest has the capacity. */
void hq_wants_add_transits(const struct wants_write *x);

#endif
