/* Simulates HQ: the real cores of ingest, wants and recovery, a model of their io, and a database.
 *
 *   entries ──> sync_in ──> ingest ──> group ─┐                                    hq/io/books
 *   wants ────> wants core ──> READ ──> GRANT ┴──> one writing connection ──> done
 *
 * HQ receives the result of a commit only some time after the commit. In between, HQ may crash or
 * lose its database connection, and must then find out whether the transaction committed. */
#ifndef TRIB_SIM_HQ_H
#define TRIB_SIM_HQ_H

#include "common/core/ledger/lot_records.h"
#include "common/core/sync.h"
#include "hq/core/ingest.h"
#include "hq/core/wants.h"
#include "tests/sim/disk.h"
#include "tests/sim/hq/hq_tables.h"
#include "tests/sim/world.h"

#define HQ_EARLY_WANTS 16
#define HQ_MAX_RECORDS 256
#define HQ_REACH_MS 20000 /* a store is reachable for this long after its last message */

struct hq_link { /* what the process has in memory of a stream */
	struct sync_in up;
	struct sync_out down;
	struct sim_relay *home; /* the relay that serves it */
	uint64_t heard_ms; /* when its last known heartbeat reached the relay */
	uint64_t linked_ms; /* when the relay last reported what it has applied */
	struct sync_batch back; /* the last one that recovery_on_offer() has chosen */
};

struct hq_asking { /* as in hqd.h */
	uint64_t from_seq, again_ms, answered_seq, down_seq, pruned_seq;
	bool is_answered;
};

struct hq_relay { /* and of a relay */
	uint32_t connection; /* the one whose Hello has come; 0: none */
	uint32_t roster, presented; /* on that connection; a bit for each stream */
	uint64_t down_seq[WORLD_MAX_HOSTS]; /* as presented */
	uint64_t up_ms;
	struct hq_asking asking[WORLD_MAX_HOSTS];
};

enum op_kind {
	OP_GRANT,
	OP_RECALL,
	OP_GRANT_RECEIPT,
	OP_RECALL_RECEIPT,
	OP_FACTS, /* from here on, no want waits for it */
	OP_USUAL,
	OP_REFILL, /* of `amount`, which may be 0 */
	OP_COUPON, /* `to` is the rule; the stream keeps the note */
	OP_REFUND, /* of `amount` of the receipt in `asked`; `to` counts its attempts */
	OP_MOVE, /* from here on, it is a decision: see hq_decide.c */
	OP_NOTE_AGAIN,
	OP_NEW_RELAY,
	OP_FENCE, /* `to` is 1 for a revocation */
	OP_PROMISE, /* the next incarnation to the host that asks; with a fence */
	OP_CLOSE,
	OP_ALLOW_RELEASE,
	OP_RELEASE,
	OP_REPAIR,
	OP_RECOVERY, /* `to` is the step; `RECOVERY_WAIT`: write the state, and what was recovered */
};

struct hq_op { /* a transaction that is not a group of ingest */
	struct hq_op *next;
	enum op_kind kind;
	uint32_t want, stream;
	struct wants_asked asked;
	int64_t amount;
	uint32_t ttl_ms;
	size_t member; /* for OP_FACTS to OP_COUPON, OP_RELEASE and OP_REPAIR */
	uint8_t blocked[ACCOUNT_ID_BYTES]; /* OP_REPAIR: what the repaired entry has blocked */
	size_t to; /* OP_MOVE: the region; OP_NEW_RELAY: the relay; OP_CLOSE: the successor store */
	size_t n_moves;
	struct holdings_move *moves; /* they point to copies of the slices */
	bool stays_due; /* OP_REFILL */
	bool is_written;
	uint64_t down_seq; /* of its last message, once it is written */
};

struct hq {
	struct world *w;
	struct disk disk;
	struct hq_tables *t;

	/* memory of the process */
	bool is_on;
	uint64_t boot_no;
	struct ingest *ingest;
	struct wants *wants;
	struct recovery *recovery;
	bool is_recovering; /* an OP_RECOVERY has not ended */
	uint32_t awaited; /* a bit for each region */
	uint64_t recovery_tick_ms;
	struct hq_link links[WORLD_MAX_HOSTS];
	struct hq_relay relays[WORLD_MAX_RELAYS];
	bool is_writing; /* a transaction is under way */
	const struct ingest_group *group; /* the group that is being written, or NULL */
	const struct ingest_group *ahead; /* built meanwhile; written next, before any op */
	struct hq_op *op; /* the op that is being written, or NULL */
	struct hq_op *ops, **ops_tail; /* a queue of those that wait */
	uint64_t tick_ms;
	/* by member: when the jobs of hq_refills.c run next; 0: they are not waiting */
	uint64_t usual_ms[WORLD_MAX_ACCOUNTS], refill_ms[WORLD_MAX_ACCOUNTS];
	jmp_buf refused; /* hq_refuse() jumps here */
	const char *refusal;

	/* only for marks: the newest wants that the books could not meet when they were read, and
	 * by member the stream that wanted last */
	uint64_t early_wants[HQ_EARLY_WANTS];
	size_t n_early_wants;
	uint32_t wanted_by[WORLD_MAX_ACCOUNTS];
};

void hq_create(struct world *w);

/* Enrol the host. Returns the number of its stream. */
uint32_t hq_enrol(struct world *w, struct host *b);

static inline bool hq_is_fenced(const struct hq *h, uint32_t stream)
{
	return h->t->streams[stream].state != INCARNATION_ACTIVE;
}

/* hq_incarnations.c: HQ stops waiting for an offline host that alone has entries which a restore has
 * lost. Expect a quarantine for their accounts, whose other entries may build on them (MD4, MD9). */
void hq_unverify_lost(const struct hq *h, uint32_t stream);

/* hq_incarnations.c: the same if the host was fenced while a relay still reported its entries, and a
 * new report lacks them. n_unbooked_before is recovery_unbooked() before that report. */
void hq_unverify_withdrawn(const struct hq *h, uint32_t stream, uint64_t n_unbooked_before);

/* hq_incarnations.c: end an incarnation, close its store, and release what it held of an account. */
void hq_write_fence(struct hq *h, struct hq_op *op);
void hq_write_close(struct hq *h, size_t store, size_t successor_store);
void hq_write_release(struct hq *h, uint32_t stream, size_t member);

/* The same file: all that the incarnation holds now is to be released. */
void hq_note_release(struct hq *h, uint32_t stream);

/* The same file: parts of these transactions. */
void hq_end_incarnation(struct hq *h, uint32_t stream, bool is_revoked);
void hq_end_log(struct hq *h, struct hq_op *op);
void hq_add_slice(struct hq *h, struct lot_row *row, size_t to, struct hq_cell more);
void hq_pass_debt(struct hq *h, struct hq_account *a, size_t store, uint32_t incarnation);

/* hq_recovery.c: recovery of books that may have been restored from a backup. */
void hq_recovery_start(struct hq *h);
void hq_recovery_load(struct hq *h);
bool hq_may_append(const struct hq *h, uint32_t stream); /* the batch `back` of its link */
void hq_recovery_wake(struct hq *h);
struct saved_row hq_recovery_state(const struct hq *h);
void hq_on_back(struct hq *h, struct sim_relay *s, const struct message *m);
bool hq_is_log_open(const struct hq *h, uint32_t stream);

/* hq_redo.c */
bool hq_write_recovery(struct hq *h, struct hq_op *op);
void hq_take_fence(struct hq *h, uint32_t stream, uint64_t seq);
uint64_t hq_next_redo(const struct hq *h, uint32_t stream); /* 0: there is none */

/* hq_late.c: ingest's next group, or NULL; what a late entry's group writes before its sums. */
const struct ingest_group *hq_build(struct hq *h);
void hq_raise_lot(struct hq *h, struct hq_account *a, int64_t lot, int64_t fen);
void hq_write_late(struct hq *h, const struct ingest_group *g);
void hq_read_late(struct hq *h, const Trib__V1__Entry *e, struct late_facts *ret);

/* hq_repair.c: the quarantine. */
void hq_quarantine(struct hq *h, const struct quarantine_row *q);
void hq_make_room(struct hq *h, const struct quarantine_row *q); /* like trib.make_room() */
bool hq_may_inherit_debt(const struct hq *h, uint32_t stream, size_t member);
void hq_load_blocks(struct hq *h);
bool hq_is_blocked(const struct hq *h, uint32_t stream, const uint8_t *account);
struct entry_row *hq_first_quarantined(const struct hq *h, uint32_t stream, size_t member);

/* The same file: book what is in quarantine of an incarnation and a member, one transaction for
 * each entry. */
void hq_repair(struct hq *h, uint32_t stream, size_t member);
bool hq_write_repair(struct hq *h, struct hq_op *op);
void hq_on_repaired(struct hq *h, const struct hq_op *op);

/* hq_link.c */
void hq_on_message(struct world *w, struct sim_relay *s, const struct message *m);

/* hq.c */
void hq_load_logs(struct hq *h); /* the down logs, and what is under way; no group may be out */
void hq_die(struct world *w);
void hq_load(struct hq *h); /* read the state in memory again from the database */

/* hq_send.c */
bool hq_is_reachable(const struct hq *h, uint32_t stream);
bool hq_may_recall(const struct hq *h, uint32_t stream);
void hq_send_to(struct hq *h, struct sim_relay *s, const struct message *m);
void hq_send(struct hq *h, uint32_t stream, struct message *m); /* to the stream's own relay */
void hq_send_all(struct hq *h, uint32_t stream,
		 struct message *m); /* to all that have presented it */
struct sync_batch hq_down_batch(struct world *w, const struct host_tables *t, uint64_t first,
				uint64_t end);
void hq_send_down(struct hq *h, uint32_t stream);
void hq_send_ack(struct hq *h, uint32_t stream);
void hq_resume(struct hq *h, struct sim_relay *s, uint32_t stream); /* if s has presented it */

/* The stream's relay by the database. */
struct sim_relay *hq_relay_of(const struct hq *h, uint32_t stream);

/* Let each stream use the relay that the database names, and send the rosters that have changed. */
void hq_follow_assignments(struct hq *h);

/* hq_decide.c: submit an operator's command, which is lost if HQ is off; write the command's
 * transaction. */
void hq_command(struct hq *h, enum op_kind kind, uint32_t stream, size_t to);
bool hq_write_decision(struct hq *h, struct hq_op *op);
void hq_follow_decisions(struct hq *h); /* let the memory agree with the database */

/* hq_write.c: the writing connection. */
void hq_submit(struct hq *h, struct hq_op *op);
void hq_kick(struct hq *h);

/* hq_group.c: what a group writes; only its sums. False: the books refuse it, and all is rolled back. */
bool hq_write_group(struct hq *h, const struct ingest_group *g);
bool hq_write_sums(struct hq *h, const struct ingest_group *g);
uint32_t hq_stream_of(const struct hq *h, int32_t node, uint32_t incarnation);
struct debt_row *hq_debt_of(struct hq_account *a, int32_t holder);
struct receipt_row *hq_receipt_at(struct hq *h, const struct receipt_key *key); /* may add it */
struct receipt_row *hq_find_receipt(struct hq *h, const struct receipt_key *key);

/* hq_holdings.c */
size_t hq_cell_of(const struct hq *h, int32_t holder);
struct hq_cell hq_all_of(const struct hq *h, const struct lot_row *row); /* of a lot of value */
struct lot_row *hq_lot_at(struct hq *h, struct hq_account *a, int64_t lot, int32_t unit);
struct lot_row *hq_add_lot(struct hq *h, struct hq_account *a, const struct slice *terms);
void hq_change_holdings(struct hq *h, const struct ingest_group *g);
void hq_drop_transits(struct hq *h, const struct cursor_row *c);
void hq_refuse(struct hq *h, const char *why, const uint8_t *account, int64_t lot, int32_t node)
	__attribute__((noreturn));

/* hq_op.c: write what op asks for. False: it is not possible, and nothing was written. */
bool hq_write_op(struct hq *h, struct hq_op *op);
void hq_set_moves(struct hq *h, struct hq_op *op, const struct holdings_move *moves, size_t n);
struct down_row *hq_put_bytes(struct hq *h, uint32_t stream, ProtobufCBinaryData bytes);
void hq_put_own_entry(struct hq *h, Trib__V1__Entry *e); /* this fills in its position and time */
void hq_put_transit(struct hq *h, uint32_t stream, const struct transit *t);
void hq_take_receipt(struct hq *h,
		     struct receipt_row *row); /* from a fenced host, unless HQ has it */
void hq_move_receipt(struct hq *h, struct receipt_row *row, uint32_t stream);
void hq_put_message(struct hq *h, struct hq_op *op, Trib__V1__DownMessage *m);
void hq_put_receipt_recall(struct hq *h, struct hq_op *op);

/* hq_facts.c: the facts that HQ reports about an account, and about the store that has a
 * receipt. */
Trib__V1__AccountFacts *hq_facts(struct hq *h, size_t member, uint32_t reader);
const Trib__V1__AccountFacts *hq_holder_facts(struct hq *h, uint32_t stream);

/* The same file: what became of the member's lots, by all entries but the reader's. Returns their number. */
size_t hq_lot_records(struct hq *h, const uint8_t *id, uint32_t reader,
		      struct lot_record ret[HQ_MAX_RECORDS]);

/* The same file: a new fact that names the holder of the cell, and has no amounts yet. */
Trib__V1__HolderFact *hq_holder_of(struct hq *h, size_t cell);

/* hq_coupons.c: support gives the member a coupon of the i-th rule, unless HQ cannot write it now. */
void hq_give_coupon(struct hq *h, size_t member, size_t rule);

/* The same file: the transaction of OP_COUPON, which is false if it wrote nothing; book its entry. */
bool hq_write_coupon(struct hq *h, struct hq_op *op);
void hq_book_coupon(struct hq *h, const Trib__V1__Entry *e);

/* The same file: record what one entry does with coupons, without checking it. */
void hq_note_coupons_of(struct hq *h, const Trib__V1__Entry *e);

/* hq_notes.c: submit a decision about a card, unless no store can keep its note now. Copies op. */
void hq_submit_decision(struct hq *h, struct hq_op op);

/* The same file: write a decision's entry and its note, and book it. */
void hq_put_decision(struct hq *h, struct hq_op *op, Trib__V1__Entry e, uint64_t no);

/* The same file: a recovered note that can be booked now, or NULL; the transaction of OP_NOTE_AGAIN. */
struct down_row *hq_next_note(struct hq *h);
bool hq_write_note_again(struct hq *h);

/* hq_refunds.c: support refunds so many fen of a sale, or with 0 all that is left. HQ may refuse. */
void hq_refund(struct hq *h, const struct host *seller, uint64_t seq, int64_t amount);

/* The same file: the transaction of OP_REFUND, which is false if it wrote nothing. */
bool hq_write_refund(struct hq *h, struct hq_op *op);

/* The same file: whether the receipt is as the refund found it; book the refund. */
bool hq_can_book_refund(struct hq *h, const Trib__V1__Entry *e);
void hq_book_refund(struct hq *h, const Trib__V1__Entry *e);
void hq_raise_overfull_lots(struct hq *h, const Trib__V1__Entry *e);

/* The same file: record the coupons that the group's sales take and its refunds put back, or refuse. */
void hq_note_coupon_uses(struct hq *h, const struct ingest_group *g);

/* hq_items.c: what a cell has of a lot, with what is under way to it. */
struct hq_cell hq_held(const struct hq *h, const struct lot_row *row, size_t cell);

/* The same file: true if another holder than the stream has some of a lot with that item. */
bool hq_has_item(const struct hq *h, size_t member, uint32_t stream, const char *item);

/* The same file: add the account's lots with an item to its facts. */
void hq_list_items(struct hq *h, size_t member, Trib__V1__AccountFacts *f);

/* The same file: refuse the change if its entries name another item than the lot has, or break G20.
 * If the lot has an item, facts become due to all stores that know the account. */
void hq_check_item(struct hq *h, const struct lot_row *row, const struct holding_delta *d);

/* The same file: facts become due to the stores that know the account, and to those of `cells`, which
 * has a bit for each cell. */
void hq_notify_holders(struct hq *h, size_t member, uint32_t cells);

/* hq_wants.c: step the wants core and run its effects; report to the core how an op ended. */
void hq_want(struct hq *h, struct wants_event *ev);
void hq_wants_on_op(struct hq *h, const struct hq_op *op, bool is_done);

/* hq_read.c: answer the core's READ and LOCATE, some milliseconds later. */
void hq_read_account(struct hq *h, const struct wants_effect *e);
void hq_read_location(struct hq *h, const struct wants_effect *e);

/* The same file: read the account at once. Its pool is valid until the next read is answered. */
void hq_read_now(struct hq *h, const struct wants_asked *asked, struct wants_account *ret);

/* hq_refills.c: parts of other transactions. The entry must stay valid; `except` is a node. */
void hq_note_booking(struct hq *h, const Trib__V1__Entry *e);
void hq_notify_home_and_usual(struct hq *h, struct hq_account *a, int32_t except);
void hq_forget_usual_store(struct hq *h, size_t store);

/* The same file: whether an OP_USUAL or OP_REFILL is to come; get one that must be written now. */
bool hq_has_refill_work(const struct hq *h);
bool hq_next_refill_op(struct hq *h, struct hq_op *ret);

/* The same file: the transaction of OP_USUAL, and what OP_REFILL writes besides its messages. */
void hq_write_usual_store(struct hq *h, size_t member);
void hq_note_refilled(struct hq *h, const struct hq_op *op);

/* hq_answers.c */
void hq_wants_on_group(struct hq *h, const struct ingest_group *g);

/* hq_locate.c: the booked entry that a receipt's name means, or NULL; and where the receipt is. */
const Trib__V1__Entry *hq_find_sale(const struct hq *h, const struct wants_receipt *r,
				    uint32_t *ret_stream);
void hq_locate(struct hq *h, const struct wants_receipt *r, struct wants_located *ret);

#endif
