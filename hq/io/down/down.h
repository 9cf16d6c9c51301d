/* Appends messages to down logs, and then has them sent.
 *
 * Each message gets the next seq of its down log, continues the log's hash chain, and is signed.
 * This happens inside an op of the writer (hq/io/books/book.h), so the messages and their changes
 * to the books are committed together. One op may append to many down logs. */
#ifndef TRIB_HQ_DOWN_H
#define TRIB_HQ_DOWN_H

#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"

/* ---- rows ---- */

/* Arrays of one INSERT into trib.down_log; zero is empty. */
struct down_rows {
	struct sqltext store, incarnation, seq, bytes, head, signed_head, part, is_time_verified;
};

/* A message that was just added, so that it can be sent without reading it from the database. */
struct down_fresh {
	uint64_t seq;
	uint8_t *bytes; /* owned: free() it */
	size_t len;
	uint8_t prev_head[HEAD_BYTES];
	uint8_t signed_head[512]; /* packed */
	size_t signed_len;
	bool is_urgent; /* a till waits for it: a grant or a recall */
};

/* Add message m to the down log of (node, incarnation), which ends at *at, and move *at. Sets m's
 * node, incarnation, seq and time. ret_item may be NULL. ERR_FULL when the message is longer than
 * ENTRY_MAX_BYTES, the most that relays and stores accept. */
int MUST_CHECK down_rows_add(const struct hqd *h, struct down_rows *r, int32_t node,
			     uint32_t incarnation, struct position *at, Trib__V1__DownMessage *m,
			     struct down_fresh *ret_item);

/* Build the INSERT, which borrows r until it has run. */
void down_rows_statement(struct down_rows *r, struct book_statement *ret);

void down_rows_finish(struct down_rows *r);

/* A deep copy; free it with trib__v1__down_message__free_unpacked(). */
Trib__V1__DownMessage *down_message_copy(const Trib__V1__DownMessage *m);

/* ---- ops that build their messages when the writer starts them ---- */

struct down_op;

/* Add message m to the down log of s; only for fill() of down_append(). Does nothing if the stream
 * is no longer active. Borrows m, and sets its header. ERR_FULL as above. ERR_AGAIN: the log's end
 * is unverified. */
int MUST_CHECK down_op_add(struct down_op *op, struct hq_stream *s, Trib__V1__DownMessage *m);

/* As down_op_add(), for a recall of all that the store holds of the account's unit or, unless that is 0,
 * of its lot. An answer after ttl_ms is of no use. */
int MUST_CHECK down_op_recall(struct down_op *op, struct hq_stream *s, const uint8_t *account,
			      Trib__V1__Unit unit, int64_t lot, uint32_t ttl_ms);

/* The same for a receipt, which the store hands over to HQ. */
int MUST_CHECK down_op_recall_receipt(struct down_op *op, struct hq_stream *s,
				      Trib__V1__ReceiptName *name, uint32_t ttl_ms);

/* End the down log of s with `Ended`. If its end is unverified, only note that this is due. */
int MUST_CHECK down_op_end_log(struct down_op *op, struct hq_stream *s);

/* Add a message that recovery has got back, byte for byte. It must continue the log. */
void down_op_add_again(struct down_op *op, struct hq_stream *s, const Trib__V1__DownMessage *m,
		       ProtobufCBinaryData bytes);

/* Write an SQL array of the holders for which `test`, a function of hq/core/recovery.h, returns
 * `wanted`. */
void down_list_holders(const struct hqd *h, bool (*test)(const struct recovery *m, uint32_t stream),
		       bool wanted, struct sqltext *ret);

/* The same for the holders whose down log is closed, without a look at every stream. A log that has
 * closed since the last recovery_hold() is missing; down_op_add() returns ERR_AGAIN for it. */
void down_list_closed(const struct hqd *h, struct sqltext *ret);

/* Add a statement, which runs before those of the down logs. Copies its values. */
void down_op_statement(struct down_op *op, const struct book_statement *s);

/* The op's statements move the end of HQ's own journal to `end`. After the commit, and before done(),
 * the op passes that position to ingest. If the outcome of the commit is unknown, HQ reads the position
 * from the database instead. Only own_entries_state() calls this. */
void down_op_set_hq_end(struct down_op *op, const struct position *end);

/* Set book_op.keeps_plans. For ops that run often. */
void down_op_keep_plans(struct down_op *op);

/* Book the sums of g after all statements; its rows are not written. Borrows g. */
void down_op_sums(struct down_op *op, const struct ingest_group *g);

/* As down_op_statement(), for a statement whose n parameters are numbers, with any number of rows. */
void down_op_numbers(struct down_op *op, const char *sql, int n, const int64_t *numbers);

/* Append messages to down logs in one transaction, then send them. fill() adds them when the op's
 * turn has come, from the state of that moment. If it returns a negative value, nothing is written
 * and done gets ERR_STATE. done (may be NULL) is called once, as book_op.done is; with ERR_AGAIN
 * while HQ may not decide. */
void down_append(struct hqd *h, int (*fill)(void *ctx, struct down_op *op),
		 void (*done)(void *ctx, int err, const char *message), void *ctx);

/* The same for a job that sales keep busy, and that must not delay them: see book_op.is_background. */
void down_background(struct hqd *h, int (*fill)(void *ctx, struct down_op *op),
		     void (*done)(void *ctx, int err, const char *message), void *ctx);

/* The same for the steps of recovery, which also run while HQ may not decide. */
void down_recovery(struct hqd *h, int (*fill)(void *ctx, struct down_op *op),
		   void (*done)(void *ctx, int err, const char *message), void *ctx);

/* ---- facts.c ---- */

/* Wake the worker that sends the facts that are due. Called after each commit that left rows in
 * trib.facts_due, and whenever the state was read. */
void facts_send_due(struct hqd *h);

#endif
