/* Ingest collects the verified batches of many stores into groups. io books each group in one
 * transaction.
 *
 *   batch ──ingest_push──> queue (per store in order) ──ingest_build──> group ──> io: one
 *                            ^                                           │    transaction
 *                            │                 ingest_booked ────────────┤
 *                            └── ingest_failed (data: half the size, ────┘
 *                                 at one entry: quarantine it, and set its store apart)
 *
 * A group is "out" from when it is built until io reports its commit or its failure. While io
 * writes one group, `ingest_build_ahead()` may build the next one.
 *
 * Invariants
 *   G1  A group has consecutive entries of each store, without gaps. They begin right after the
 *       store's last booked entry, or after its last entry in the previous group if that group
 *       is still out.
 *   G2  At most two groups are out, and io commits the second only after the first. The second
 *       builds on the first, so if the first fails, ingest discards the second. Nothing of the
 *       second may be committed by then.
 *   G3  The entries of one store are booked in the order of their seq, each exactly once.
 *   G4  A quarantined entry is stored in the journal, but counts in no sum. Later entries of the
 *       same incarnation and account may depend on it. So they are quarantined too, until all of
 *       them are repaired (ingest_repair.h). A walk-in sale and its refunds count as an account of
 *       their own: see ingest_walk_in_key().
 *   G5  For each quarantined entry, the same group adds an entry to HQ's own journal. So the
 *       books check can learn from the journals alone which entries do not count.
 *   G6  The sums of a group are sorted by key, so that all transactions lock rows in the same
 *       order.
 *   G7  Whether an entry is booked or quarantined does not depend on how the entries were
 *       grouped. Otherwise the books would depend on timing.
 *   G8  Granted value is in transit until an entry of the store covers it. That is the first
 *       entry whose `down_seq` is at or beyond the grant's message. From this entry on, the
 *       store holds the value. Only signed entries move value; a position that a relay or a
 *       store merely reports does not.
 *   G9  A late entry of a fenced incarnation moves only stranded value, never value that the
 *       next incarnation holds. Each late entry has a group of its own, with an entry of HQ that
 *       records how it is booked (late.h).
 *   G10 For each lot, all nodes and the grants in transit together hold at most what was issued.
 *       So a store cannot create value by refunding into another store's lot what nobody has
 *       spent.
 *   G11 If the database rejects an entry, ingest sets its store apart: the store's entries go
 *       into separate groups, which take turns with the groups of all other stores. This lasts
 *       until enough of its entries are booked. Finding a rejected entry takes many small
 *       groups, and this way the search slows down only that store.
 *   G12 If the database rejects even the quarantine of an entry, ingest stops booking that
 *       entry's store. All other stores continue.
 *   G13 Ingest prices each sale and top-up again by the rules that it names, and books it only
 *       if the result is the same. If HQ has lost these rules, ingest books the entry as it is,
 *       and the same group opens an exception.
 *   G14 A store may keep using old rules, because it may be offline. But once it has used a
 *       newer version, it must not return to an older one, or it could pick the prices that suit
 *       it. The only exception is a version with a start time: if the store's clock is turned
 *       back to before that time, the older version applies again.
 *   G15 Value expires only according to the last days with which its lot was issued, and cannot
 *       be spent after these days. So a store can neither shorten nor extend the validity of a
 *       lot.
 *   G16 An entry may be dated at most one day before the newest down message with a verified
 *       time that its incarnation has covered, which limits backdating. An entry that is dated
 *       after HQ's tomorrow posts on HQ's today, and an entry of HQ records this.
 *   G17 During the recovery after a restore, an entry may need something that the books do not
 *       have again yet. Ingest does not quarantine such an entry. The entry waits, and so do the
 *       later entries of its stream (recovery.h).
 *   G18 Nothing posts into a closed month, because its statements may have been paid. An entry
 *       dated in such a month posts on the first open day, and an entry of HQ records this. If a
 *       restore has lost a closed month, only the entries that the month had before the restore
 *       go into it again.
 *   G19 A top-up pays in at most the `top_up_max` that its rules give a member with its account
 *       type (IC4). If another type has a lower limit, the account must have the type that the
 *       entry names. A top-up that HQ had booked before a restore is not judged again.
 *   G20 A store takes principal and bonus of a package in the proportion in which they were issued,
 *       apart from rounding. A part's skew is the bonus that it has beyond that proportion. A sale or
 *       a return may have more skew only if the store's slice had as much, as after a loss. So a
 *       store cannot earn the principal of several uses with one.
 *   G21 An entry that refers to an archived one, as an old refund does, is neither booked nor
 *       quarantined until io has fetched that one. Only its own stream waits. */
#ifndef TRIB_HQ_INGEST_H
#define TRIB_HQ_INGEST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/chain.h"
#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/till/reprice.h"
#include "hq/core/cells.h"
#include "hq/core/expiry_record.h"
#include "hq/core/late.h"

#define INGEST_MAX_ENTRIES 8192u /* of one group */
#define INGEST_MAX_RUN 1024u /* entries of a stream in a row; then other streams have their turn */
#define INGEST_FIRST_STREAMS 64u /* that fit until ingest_move_streams() */
#define INGEST_MAX_BLOCKED 65536u /* quarantined pairs of incarnation and account */
#define INGEST_MAX_TRANSITS 131072u /* slices in transit */
#define INGEST_MAX_COVERED 4096u /* slices in transit to one store */
#define INGEST_MAX_CUTS 12u /* closed months that one restore may lose */
#define INGEST_APART_EVERY 4u /* groups of all others, at most, between two of stores set apart */

enum incarnation_state {
	INCARNATION_ACTIVE,
	INCARNATION_ENDING, /* it was fenced: its entries are late, and its value is stranded */
	INCARNATION_ENDED, /* its last entry is booked */
	INCARNATION_REVOKED,
};

/* "active" and so on, as in trib.incarnation; static. */
const char *incarnation_state_name(enum incarnation_state state);

/* One batch that waits to be booked. io allocates it, with all that it points to. ingest_push takes
 * it; ingest_booked and ingest_reset give it back in their list of released batches. */
struct ingest_batch {
	struct ingest_batch *next;
	uint32_t stream; /* index */
	uint64_t first_seq;
	size_t n;
	size_t done; /* items [0, done) are booked */
	size_t planned; /* items [done, planned) are in the groups that are out */
	size_t run; /* items of the stream in a row in the queue, up to the end of this batch */
	const ProtobufCBinaryData *items;
	const uint8_t (*heads)[HEAD_BYTES]; /* after each item, as sync_in computed them */
	ProtobufCBinaryData signed_head; /* Signed, as received; for the last item */
	uint64_t bytes; /* count against the sender's window */
	uint32_t link; /* the link that has this window */
};

struct journal_row {
	int32_t store;
	uint32_t incarnation;
	uint64_t seq;
	const Trib__V1__Entry *entry; /* NULL: the bytes are no entry */
	int64_t amount;
	const uint8_t *head; /* HEAD_BYTES */
	const uint8_t *bytes;
	size_t len;
};

struct holding_key {
	int64_t lot;
	int32_t node;
	int32_t unit;
	uint8_t account[ACCOUNT_ID_BYTES];
};
struct holding_delta {
	struct holding_key key; /* node: a holder, see holder_of() */
	int64_t principal, bonus;
	/* The lowest and highest values that the sums had while entries were added, beginning at 0.
	 * With them the database refuses a group if it would refuse one of its entries (G7). */
	int64_t min_principal, max_principal, min_bonus, max_bonus;
	struct expiry_record expiry_record; /* the database checks it (G15) */
	int32_t principal_spent_on,
		bonus_spent_on; /* and these, the latest days of sales; 0: none */
	int64_t returned; /* to the pool, in fen */
	bool is_earned; /* points: an entry gave some */
	int64_t max_earned; /* then: the highest sum right after such an entry; see HELD_MAX */
	/* What entries say of the lot's item; the database compares it with the lot's terms (EN1). */
	const Trib__V1__LotTerms *item_terms; /* in the group's arena; NULL: none names an item */
	bool is_plain; /* one names no item */
	bool is_item_disputed; /* two name different ones */
	/* If a sale or a return is not pro rata (G20): by how many fen, and the skew of what the group had
	 * added to the slice before. Else `skew` is 0. */
	int64_t skew, skew_before;
	bool may_be_new; /* the slice may be missing in the books: it came from another node */
	bool is_issue; /* the lot is issued in this group; the terms below hold */
	int32_t issuer;
	int32_t expires, principal_expires; /* LOT_NEVER */
	int64_t issued_ms;
	int64_t issued_principal, issued_bonus;
	struct bearers bearers;
};

struct lot_key {
	int64_t lot;
	int32_t unit;
	uint8_t account[ACCOUNT_ID_BYTES];
};
struct lot_sum { /* how the group changes what all nodes hold of a lot, with what is in transit */
	struct lot_key key;
	int64_t principal, bonus;
	int64_t max_principal, max_bonus; /* while entries were added */
	bool is_raised; /* value was put back into the lot, so the database must check G10 */
	/* The terms by which sales let others bear the lot's bonus, for the database to check;
	 * or NULL. A sale that names no bearers is of an older version, and its store bears all. */
	const Trib__V1__LotTerms *claimed;
	bool is_disputed; /* two sales claim different terms, so one claim is false */
};

struct posting_key {
	int32_t store;
	int32_t business_day;
	int32_t party1, party2;
	int16_t account, unit;
};
struct posting_sum {
	struct posting_key key;
	int64_t debit, credit;
};

struct total_key {
	int32_t store;
	int32_t business_day;
	int16_t kind, tender, unit, zero;
};
struct total_sum {
	struct total_key key;
	int64_t count, amount;
};

struct owed_key {
	uint8_t account[ACCOUNT_ID_BYTES];
	int32_t holder; /* that collects the debt */
};
struct owed_delta {
	struct owed_key key;
	int64_t points_owed;
	int64_t min_points_owed; /* while entries were added */
};

struct receipt_key {
	int64_t seq;
	int32_t store;
	uint32_t incarnation;
};
struct receipt_sum { /* what was refunded of one sale or top-up, less what was undone */
	struct receipt_key key;
	int64_t refunded;
	int64_t min_refunded, max_refunded; /* while entries were added */
	uint8_t account[ACCOUNT_ID_BYTES]; /* that the receipt must belong to */
	bool is_walk_in; /* it must have no account; `account` is zero */
	int16_t kind; /* that the receipt's entry must have */
	int32_t by; /* the holder that refunds; the receipt must be there */
	bool is_handed_over; /* by that node, after all refunds */
	int64_t handed; /* then: the sum refunded so far, as that node says */
	const Trib__V1__Returned *returned; /* what has come back of each line; or NULL */
	int64_t points, min_points, max_points; /* that had paid and came back; as above */
};

/* What one entry changes of a receipt. */
struct receipt_change {
	struct receipt_key key;
	int64_t amount; /* refunded; below 0: undone */
	int16_t kind; /* that the receipt's entry must have */
};

/* The holder that must have the receipt for this change of e. */
static inline int32_t receipt_changer(const Trib__V1__Entry *e, const struct receipt_change *c)
{
	return entry_holder_of(e, holder_of(c->key.store, c->key.incarnation));
}

/* A slice that was granted to a store, and is in transit. */
struct transit {
	uint64_t down_seq; /* of the grant's message */
	uint8_t account[ACCOUNT_ID_BYTES];
	int64_t lot;
	int32_t unit;
	int64_t principal, bonus;
};

struct opened_row { /* account opened, or card linked */
	const Trib__V1__Entry *entry;
	int32_t store;
};

/* An entry was priced at some tiers, or gives one. The database refuses the first unless the account had
 * each tier before the group, or an earlier row of the group gives it (G7). */
struct tier_row {
	const Trib__V1__Entry *entry;
	const char *tier; /* NULL: the entry was priced only at its paid tiers */
	bool is_given;
};

/* The keys of an entry's cells, with zeroed padding. */
struct holding_key holding_key_of(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *s);
struct posting_key posting_key_of(const Trib__V1__Entry *e, const struct posting *p);
struct owed_key owed_key_of(int32_t holder, const uint8_t account[ACCOUNT_ID_BYTES]);
struct total_key total_key_of(const Trib__V1__Entry *e, const struct day_total *t);

/* Compute what the entry changes of a receipt; a hand-over changes it by 0. False: it changes no
 * receipt. */
bool receipt_change_of(const Trib__V1__Entry *e, struct receipt_change *ret);

/* The account type that a top-up names. None means the default type. */
static inline const char *top_up_account_type(const Trib__V1__Entry *e)
{
	return e->top_up->account_type != NULL ? e->top_up->account_type : "default";
}

/* Which versions of the rules a store's entries have named (G14). */
struct rules_used {
	uint64_t newest;
	uint64_t lowest; /* that it can still have: the newest that began at once, or its first one */
};

struct rules_note { /* an entry, and the version that it names */
	uint64_t seq; /* 0: there is none */
	uint64_t version;
};

/* What HQ knows of a version of the rules, for one store. */
struct ingest_rules {
	enum {
		RULES_AT_HAND, /* in `by` */
		RULES_NOT_LOADED, /* the database has it */
		RULES_LOST,
		RULES_NOT_SENT, /* to this store */
	} state;
	int64_t starts_s; /* in store time; 0: at once */
	bool is_replaced; /* a newer one has been published */
	struct reprice_by by; /* borrowed until the group is built */
};

/* Looks a version up in memory; 0 is the built-in rules. */
typedef struct ingest_rules ingest_rules_finder(void *ctx, uint32_t stream, uint64_t version);

struct cursor_row {
	uint32_t stream;
	int32_t store;
	uint32_t incarnation;
	struct position from; /* before this group */
	struct position to;
	uint64_t covered_seq; /* these entries cover the grants up to this message (G8) */
	size_t n_covered; /* how many slices that are; 0: covered_seq is unset */
	uint64_t down_seq; /* the newest message that these entries name */
	bool is_ended; /* the last of them ends the incarnation */
	struct rules_used rules; /* after this group */
	struct rules_note unpriced,
		replaced; /* its first entries whose rules are lost, or replaced */
};

struct old_run { /* entries that are older than a day; the database checks G16 */
	const struct cursor_row *of;
	uint64_t down_seq;
	int64_t earliest_ms;
};

struct quarantine_row {
	int32_t store;
	uint32_t incarnation;
	uint64_t seq;
	bool has_account, is_walk_in;
	uint8_t account[ACCOUNT_ID_BYTES]; /* or the key of the walk-in sale */
	const char *reason;
	const char *detail;
};

struct signed_row {
	int32_t store;
	uint32_t incarnation;
	uint64_t seq;
	ProtobufCBinaryData signed_head;
};

/* What one transaction writes. Its pointers lead into batches and into the group's arena. */
struct ingest_group {
	size_t n_rows, n_opened, n_cursors, n_quarantined, n_signed;
	struct journal_row rows[INGEST_MAX_ENTRIES * 2]; /* HQ's own entries last */
	size_t n_reversals; /* that are booked; the database compares them with what they undo */
	const struct journal_row *reversals[INGEST_MAX_ENTRIES];
	size_t n_refunds; /* of purchases, and their reversals; the database compares the two */
	const Trib__V1__Entry *refunds[INGEST_MAX_ENTRIES];
	size_t n_pins; /* entries that set a PIN, or report a wrong or a right one */
	const Trib__V1__Entry *pins[INGEST_MAX_ENTRIES];
	size_t n_of_accounts; /* entries that name an account, and are not quarantined */
	const Trib__V1__Entry *of_accounts[INGEST_MAX_ENTRIES];
	size_t n_card_dues; /* entries that block a card, or return a debt */
	const Trib__V1__Entry *card_dues[INGEST_MAX_ENTRIES];
	size_t n_typed; /* top-ups that some account type would not allow; the database checks G19 */
	const Trib__V1__Entry *typed[INGEST_MAX_ENTRIES];
	size_t n_old, n_redated;
	struct old_run old[INGEST_MAX_ENTRIES];
	Trib__V1__Redated redated[INGEST_MAX_ENTRIES];
	struct opened_row opened[INGEST_MAX_ENTRIES];
	size_t n_tiers;
	struct tier_row tiers[INGEST_MAX_ENTRIES * 2];
	struct cursor_row cursors[INGEST_MAX_ENTRIES + 1]; /* one for each batch, and HQ's */
	struct quarantine_row quarantined[INGEST_MAX_ENTRIES];
	struct signed_row signed_heads[INGEST_MAX_ENTRIES];
	struct cells holdings, postings, totals, owed, receipts;
	struct cells lots; /* not sorted */
	const Trib__V1__Entry *late; /* the only entry, if that is late; else NULL */
	Trib__V1__Entry *verdict; /* then: by late_judge() */
};

/* Batches that wait, the oldest first. */
struct ingest_queue {
	struct ingest_batch *first, **tail;
	size_t backlog; /* entries */
	size_t limit; /* entries of the next group; falls after a refusal */
};

struct ingest_hold { /* which entries of a stream wait (G17); zero: none */
	uint64_t seq; /* this one, and all later ones */
	uint64_t down_seq; /* those that cover this message */
	bool is_patient; /* those that may depend on other streams */
	uint64_t accepted_seq; /* G19 does not apply up to here: HQ had booked these entries before */
};

enum ingest_why {
	WAIT_NONE,
	WAIT_HELD, /* by `seq` or `down_seq` */
	WAIT_RECEIPT, /* it is late, and another incarnation may have got its receipt */
	WAIT_REFUSED, /* by the database */
};

struct ingest_wait { /* of a stream's next entry */
	enum ingest_why why;
	uint64_t seq, down_seq;
	int64_t wall_ms;
	int64_t collected; /* the points debt that it collects */
	uint8_t debtor[ACCOUNT_ID_BYTES]; /* its account, if it collects any */
};

/* A closed month that a restore has lost, and how far an incarnation was booked when the month
 * was closed. */
struct ingest_cut {
	uint64_t seq;
	int32_t first_day;
};

enum ingest_stop { /* why a stream is not booked until ingest_resume() */
	STOP_NONE,
	STOP_REFUSED, /* G12 */
	STOP_ARCHIVED, /* G21 */
};

struct ingest_stream { /* the part of a store's stream that ingest keeps */
	int32_t store;
	uint32_t incarnation;
	struct position booked;
	struct rules_used rules; /* up to there */
	struct ingest_batch *last; /* its last batch in the queue */
	enum incarnation_state state;
	uint32_t branch_of; /* the incarnation whose wrong branch it carries; 0: none */
	uint64_t down_seq; /* end of its down log */
	uint32_t transit, last_transit; /* oldest and newest slice in transit; index + 1, 0: none */
	uint32_t covering; /* the oldest of these that no group covers yet; index + 1 */
	uint32_t n_transits;
	bool is_apart; /* G11: its batches wait in `own` */
	enum ingest_stop stop;
	struct ingest_hold hold;
	size_t n_cuts;
	struct ingest_cut cuts[INGEST_MAX_CUTS]; /* the oldest first */
	struct ingest_wait wait, passed; /* the last one that was let pass */
	struct ingest_queue own;
	uint32_t n_refused; /* entries that the database refused */
	uint64_t n_good; /* entries booked since the last one of them */
	uint64_t cursor_of; /* number of the group for which cursor_index is valid */
	size_t cursor_index;
};

struct ingest; /* large: use ingest_size() bytes of zeroed memory */

size_t ingest_size(void);

/* Set up in `memory`. hq_journal is the end of HQ's own journal (node 0, incarnation hq_epoch).
 * account_key is the chain's: ingest checks with it that a new account has the id of its card. */
struct ingest *ingest_init(void *memory, uint32_t hq_epoch, const struct position *hq_journal,
			   const uint8_t account_key[ACCOUNT_KEY_BYTES]);

/* Add a stream that is booked up to `booked`. Returns its index, or ERR_FULL if the table of
 * streams is full. */
int64_t ingest_add_stream(struct ingest *g, int32_t store, uint32_t incarnation,
			  const struct position *booked);

/* The bytes of a table for `cap` streams. */
size_t ingest_streams_size(uint32_t cap);

/* Move the streams to a table for `cap` of them, which must not be fewer than there are. Borrows
 * `memory` until the next move. Groups may be out. Pointers from ingest_stream_at() become invalid. */
void ingest_move_streams(struct ingest *g, void *memory, uint32_t cap);

uint32_t ingest_n_streams(const struct ingest *g);
const struct ingest_stream *ingest_stream_at(const struct ingest *g, uint32_t stream);

/* Price sales and top-ups again from now on (G13). */
void ingest_set_rules(struct ingest *g, ingest_rules_finder *find, void *ctx);

/* Set which rules the stream has used, as the books record it. No group with its entries may be
 * out. */
void ingest_set_rules_used(struct ingest *g, uint32_t stream, const struct rules_used *used);

/* The version that was not loaded, so that the last group ended before an entry, or there was no
 * group at all: load it, and build again. 0: none. */
uint64_t ingest_lacking_rules(const struct ingest *g);

/* Set the time against which dates are checked (G16). 0: HQ's clock is unverified, so dates are
 * not checked. */
void ingest_set_clock(struct ingest *g, int64_t wall_ms);

/* Set how many minutes the chain's time zone is east of UTC now. It dates HQ's own entries. */
void ingest_set_utc_offset(struct ingest *g, int32_t minutes);

/* Set the first day after the closed months (G18). 0: no month is closed. No group may be out. */
void ingest_set_first_open_day(struct ingest *g, int32_t day);

/* The same for one more month that is closed now. It never opens a day again. */
void ingest_close_days(struct ingest *g, int32_t end_day);

/* Add the stream's next newer cut. Those beyond INGEST_MAX_CUTS are ignored. */
void ingest_add_cut(struct ingest *g, uint32_t stream, const struct ingest_cut *cut);
void ingest_forget_cuts(struct ingest *g);

/* The business day of an entry that HQ writes at this time: the day in the chain's time zone, but
 * never one of a closed month. */
int32_t ingest_own_day(const struct ingest *g, int64_t wall_ms);

/* Set where the stream's down log ends. An entry that names a later message is quarantined. */
void ingest_set_down(struct ingest *g, uint32_t stream, uint64_t down_seq);

/* A slice was granted to the stream. Its message must not be older than that of the slice added
 * before. ERR_FULL: nothing more may be granted to anybody. */
int MUST_CHECK ingest_add_transit(struct ingest *g, uint32_t stream, const struct transit *t);

/* How many slices are in transit to the stream. */
uint32_t ingest_n_transits(const struct ingest *g, uint32_t stream);

/* How many more slices may be in transit, for all streams together. */
uint32_t ingest_transit_room(const struct ingest *g);

/* Forget all slices in transit: the caller reads them from the books again. */
void ingest_forget_transits(struct ingest *g);

/* Set the state of the stream's incarnation. No group may be out. Nothing is in transit to an
 * incarnation that is not active: the transaction that fenced it has added those slices to its
 * holdings. */
void ingest_set_incarnation_state(struct ingest *g, uint32_t stream, enum incarnation_state state);

/* Note what the stream's certificate says in `branch_of`. */
void ingest_set_branch_of(struct ingest *g, uint32_t stream, uint32_t incarnation);

/* The late entry because of which the last build made no group, valid until the next build; or
 * NULL. Read its facts, and pass them to ingest_set_late(). */
const Trib__V1__Entry *ingest_lacking_late(const struct ingest *g);

/* Borrows the facts for the next build, which must follow before anything else is written. */
void ingest_set_late(struct ingest *g, const struct late_facts *facts);

/* Forget what is in quarantine: the caller reads it from the books again. */
void ingest_forget_blocks(struct ingest *g);

/* The key that stands in place of an account for an entry that entry_is_walk_in(). A sale and its refunds
 * have the same key, and no other entry of that store has it. */
void ingest_walk_in_key(const Trib__V1__Entry *e, uint8_t ret[ACCOUNT_ID_BYTES]);

/* Record that n entries of an incarnation and an account are in quarantine. Pairs beyond
 * INGEST_MAX_BLOCKED are ignored: their later entries are then judged one by one, and the books
 * are still the fold of all entries that are not quarantined. */
void ingest_block(struct ingest *g, int32_t store, uint32_t incarnation,
		  const uint8_t account[ACCOUNT_ID_BYTES], uint64_t n);

/* One of them has been repaired. The block ends with the last one. No group may be out. */
void ingest_unblock(struct ingest *g, int32_t store, uint32_t incarnation,
		    const uint8_t account[ACCOUNT_ID_BYTES]);

/* True if the pair is in quarantine in the books. */
bool ingest_is_blocked(const struct ingest *g, int32_t store, uint32_t incarnation,
		       const uint8_t account[ACCOUNT_ID_BYTES]);

/* Queue a batch that sync_in accepted, so that it follows the stream's last one. Takes b. The
 * batch goes right behind that last one, up to INGEST_MAX_RUN entries in a row. So after a long
 * outage a group has many entries of few stores. These share accounts, days and database pages. */
void ingest_push(struct ingest *g, struct ingest_batch *b);

/* How many entries wait, including those of groups that are out. */
size_t ingest_backlog(const struct ingest *g);

/* How many of them are of stores that have stopped (G12, G21), or must wait (G17). */
size_t ingest_stopped(const struct ingest *g);

/* Try the entries of such stores again. */
void ingest_resume(struct ingest *g);

/* Build no groups for now, or build them again. */
void ingest_pause(struct ingest *g, bool is_paused);

void ingest_set_hold(struct ingest *g, uint32_t stream, const struct ingest_hold *hold);

/* Try the entries again that wait because the database refused them. */
void ingest_try_again(struct ingest *g);

/* The stream's next entry waits for other streams no longer: it is booked, or quarantined. */
void ingest_let_pass(struct ingest *g, uint32_t stream);

/* Build the next group from the front of the queue. NULL: nothing waits, or a group is out. wall_ms
 * is the time for HQ's own entries. */
const struct ingest_group *ingest_build(struct ingest *g, int64_t wall_ms);

/* Build a second group while one is out, if at least `min` more entries wait. NULL: fewer wait, or
 * the database has just refused a group and we still look for the entry that caused it. Until the
 * second group is booked or failed, the caller must not grant, fence or set anything. */
const struct ingest_group *ingest_build_ahead(struct ingest *g, size_t min, int64_t wall_ms);

/* Limit the entries of later groups, 1..INGEST_MAX_ENTRIES. Small groups are written quickly, so
 * that others who want to write wait less. */
void ingest_set_group_max(struct ingest *g, size_t entries);

/* The older of the groups that are out is committed. *ret_released is a list of batches that are
 * completely booked now; io frees them. */
void ingest_booked(struct ingest *g, struct ingest_batch **ret_released);

enum ingest_failure {
	INGEST_SEARCHES, /* the same entries are tried again, perhaps in smaller groups */
	INGEST_FOUND, /* the entry at fault was found, and its store is set apart now */
	INGEST_STOPS, /* not even a quarantine was possible: the store stops */
	INGEST_WAITS, /* the entry that needs the archive was found, and its store waits */
};
struct ingest_failed {
	enum ingest_failure what;
	uint32_t stream; /* FOUND, STOPS, WAITS */
};

/* The older of the groups that are out was rolled back; the other one is forgotten. is_data: the
 * database refused the values, so the same group would fail again. Then the next groups are
 * smaller, until one entry is left, which is quarantined with `detail`. Without is_data, the same
 * entries are simply tried again. */
struct ingest_failed ingest_failed(struct ingest *g, bool is_data, const char *detail);

/* The same if an entry of the group needs an archived one (G21). When that entry is left, its
 * stream stops. */
struct ingest_failed ingest_failed_for_archive(struct ingest *g);

/* The facts of ingest_lacking_late() need an archived entry. Stops its stream, and returns that. */
uint32_t ingest_stop_late(struct ingest *g);

/* Where HQ's own journal ends in the books. */
const struct position *ingest_hq_journal(const struct ingest *g);

/* Drop the whole queue and all groups. *ret_released as above. Then the caller reads the cursors
 * from the books again, and sets them by the two functions below. */
void ingest_reset(struct ingest *g, struct ingest_batch **ret_released);
void ingest_set_booked(struct ingest *g, uint32_t stream, const struct position *booked);
void ingest_set_hq_journal(struct ingest *g, const struct position *at);

#endif
