/* Folds all journals again, store by store, to compute what the tables of the books must
 * contain. This is the core of `books check`.
 *
 *   quarantine, grants (HQ's own journal) ─┐
 *   entries of one store ──────────────────┴─> refold_entry ──> cells of the store ─┐
 *                                                 │                                 ├─> io compares
 *                                                 └──> accounts, cards, the pool ───┘
 *
 * HQ's own journal is folded first, because it contains the grants that the stores' entries
 * cover.
 *
 * A fold can continue where an earlier, successful check ended. Then the large tables load their
 * rows on demand from what that check saved (`struct growing_source`), and io fills the small
 * tables again. Fields named `proven_*` hold a row's values at the end of the earlier check, and
 * are zero in a full check. `row_hash` belongs to io: it is the hash of the database row that io
 * compared last.
 *
 * Invariants
 *   X1  The results depend only on the entries and on the order in which HQ booked them. The
 *       tables of the books are only compared with the results. Otherwise a wrong table could
 *       confirm itself.
 *   X2  For each store, day and unit, the debits equal the credits.
 *   X3  For each issuer and unit, the liability in the ledger equals what all nodes hold plus
 *       what is in transit.
 *   X4  An entry covers the grants up to its `down_seq` that HQ booked before the entry. Ingest
 *       uses the same rule (G8); otherwise the two would compute different holdings.
 *   X5  For each lot, the stores, the pool and the grants in transit together hold at most what
 *       was issued, plus what was booked as a loss (`late_excess()`). More would mean that value
 *       was created. A loss that was written off counts only as far as HQ has refunded into the
 *       lot, because a store's refunds are capped. */
#ifndef TRIB_HQ_REFOLD_H
#define TRIB_HQ_REFOLD_H

#include <stdbool.h>

#include "common/core/chain.h"
#include "common/core/ledger/fold.h"
#include "common/core/ids.h"
#include "down.pb-c.h"
#include "hq/core/growing.h"
#include "hq/core/ingest.h"
#include "common/core/cards.h"

struct refold_holding {
	struct holding_key key;
	int64_t principal, bonus;
	int32_t issuer, expires, principal_expires;
	int64_t issued_ms, issued_principal, issued_bonus;
	struct bearers bearers;
	int64_t moved; /* only in the pool: what was granted so far */
	struct expiry_record expiry_record;
	int64_t proven_principal, proven_bonus;
	uint64_t row_hash;
	bool is_issued; /* the terms above are set */
	bool is_inherited; /* they are a copy of those of a merged account */
	bool is_seen; /* the comparison found it in the table */
	bool needs_original; /* only a merged account can have the lot's terms; io checks that */
};
struct refold_posting {
	struct posting_key key;
	int64_t debit, credit;
	int64_t proven_debit, proven_credit;
	uint64_t row_hash;
	bool is_seen;
};
struct refold_total {
	struct total_key key;
	int64_t count, amount;
	int64_t proven_count, proven_amount;
	uint64_t row_hash;
	bool is_seen;
};

/* When an entry was booked. All entries of one transaction have the same `at`. Nothing records
 * which of them came first, so if several open the same account, the table may have any of them. */
struct refold_booking {
	int64_t no;
	int64_t at;
};

/* One account of the chain. We add the table's row first, and compare it with each entry that opens
 * the account. */
struct refold_account {
	uint8_t account[ACCOUNT_ID_BYTES];
	int64_t points_owed; /* by the entries */
	int64_t found_owed; /* this and the other found_*: in the table */
	int32_t found_home;
	int32_t home; /* of the first opening */
	bool is_found, is_opened, is_opened_by_hq;
	/* true if the table agrees with one of the openings that may be the first */
	bool is_home_right, is_type_right, is_mask_right, is_pin_right;
	bool has_member, found_has_member; /* as one of its openings states */
	bool has_pin, found_has_pin; /* the same */
	bool is_pin_decided; /* by HQ, so that the openings do not count */
	struct refold_booking first_pin;
	uint8_t found_pin[HEAD_BYTES]; /* hash of the sealed verifier; zeroes: none */
	uint32_t tier, found_tier; /* these six are numbers of texts: see refold_text() */
	uint32_t type, found_type; /* type and mask are those of the first opening */
	uint32_t mask, found_mask;
	struct refold_booking first;
	uint64_t row_hash;
};
/* Many accounts have the same type, tier or masked number, so each such text is kept once. */
struct refold_text {
	/* It is padded with zeroes. It has one byte to spare, so a text that was cut is still longer
	 * than any right one. */
	char text[CARD_NO_MAX + 2];
};
/* How an entry or a row names a card. The check has no key, and only compares these bytes. */
struct refold_card_name {
	const uint8_t *hash;
	ProtobufCBinaryData sealed;
	const char *masked;
};
struct refold_card {
	uint8_t digest[HEAD_BYTES]; /* of its whole name */
	uint32_t mask; /* for refold_text() */
	uint8_t found_account[ACCOUNT_ID_BYTES];
	uint8_t account[ACCOUNT_ID_BYTES]; /* of the first entry that names the card */
	bool is_found, is_named, is_right;
	struct refold_booking first;
	uint64_t row_hash;
};

/* What HQ has decided about a card, and about the account whose id is that card's hash. */
struct refold_decided {
	uint8_t id[ACCOUNT_ID_BYTES];
	uint8_t account[ACCOUNT_ID_BYTES]; /* of the card, if `no` is not 0 */
	uint8_t merged_into[ACCOUNT_ID_BYTES];
	uint64_t no, pin_no, taken_no;
	enum card_state state;
	int32_t store; /* that it was taken over from */
	int64_t taken[3],
		returned[3]; /* principal, bonus and points, since it was taken over last */
	bool is_merged, is_taken_over, is_waiting, is_sent_back, is_closed; /* the account */
	bool is_card_taken;
	struct refold_takeover { /* the card's last */
		uint8_t account[ACCOUNT_ID_BYTES];
		int32_t store;
		bool is_waiting;
	} takeover;
	uint64_t row_hash;
	bool is_seen;
};

struct refold_position {
	int32_t store;
	uint32_t incarnation;
	uint64_t seq;
};
struct refold_quarantine {
	struct refold_position key;
	char reason[48];
	uint8_t hash[HEAD_BYTES]; /* of the entry, if it is seen */
	bool is_seen; /* the journal has the entry */
	bool is_found; /* the table has it */
	bool is_booked, is_void; /* by a repair */
};

struct refold_receipt { /* a sale or top-up that was refunded, in part or whole, or that moved */
	struct refold_position key;
	int64_t refunded, points_returned; /* less what was undone */
	int16_t kind; /* that the receipt's entry must have */
	bool has_moved, is_seen;
	int32_t holder; /* if has_moved: the node that has the receipt */
	int64_t moved_no; /* the booking by which it came there */
	int64_t proven_refunded, proven_moved_no;
	uint64_t row_hash;
};

/* A slice that HQ granted to a store. */
struct refold_grant_key {
	uint64_t down_seq; /* of the grant's message */
	int64_t lot;
	int32_t store;
	uint32_t incarnation;
	int32_t unit;
	uint8_t account[ACCOUNT_ID_BYTES];
};
struct refold_grant {
	struct refold_grant_key key;
	int64_t principal, bonus;
	uint64_t want;
	int64_t no; /* of the booking */
	uint32_t next; /* grant of the same stream, in the order of its down log: row + 1 */
	bool is_covered;
	bool is_sent; /* a message has it */
	bool is_seen;
};
struct refold_stream_key {
	int32_t store;
	uint32_t incarnation;
};
struct refold_stream {
	struct refold_stream_key key;
	uint32_t covering, last; /* oldest grant that is not covered, and newest grant; row + 1 */
	enum incarnation_state state;
	uint64_t fenced_seq; /* later entries are late */
	int64_t ended_no; /* the booking of its last entry, */
	int64_t released_no; /* and of its first automatic release; 0: none */
	/* In a store's first incarnation: the successor store if it is closed; else 0. */
	int32_t successor_store;
	uint32_t last_released; /* likewise: the store's newest row of `released`; row + 1 */
};
struct refold_released {
	struct holding_key key;
	int64_t principal, bonus;
	uint32_t before; /* the store's row before this one; row + 1 */
};
struct refold_verdict { /* HQ's entry about a late entry */
	struct refold_position key;
	uint8_t *bytes; /* from `grower`; owned */
	size_t len;
};
struct refold_redated { /* an entry whose posting day HQ has named */
	struct refold_position key;
	int32_t posting_day;
	bool is_carried, is_seen;
};

struct refold_debt {
	struct owed_key key;
	int64_t owed, found; /* by the entries, and in the table */
};

struct refold_balance_key {
	int32_t store;
	int32_t business_day;
	int32_t unit;
};
struct refold_balance {
	struct refold_balance_key key;
	int64_t debit, credit;
};
struct refold_liability_key {
	int32_t issuer;
	int32_t unit; /* enum ledger_unit */
};
struct refold_liability {
	struct refold_liability_key key;
	int64_t ledger, held;
};

struct refold_lot_key {
	int64_t lot;
	int64_t unit;
};
struct refold_lot { /* value or uses */
	struct refold_lot_key key;
	int64_t principal, bonus; /* held by all nodes, or in transit */
	int64_t issued_principal, issued_bonus;
	int64_t excess; /* so much more may be held, because of losses: see late_excess() */
	int64_t written_off, refunded_by_hq; /* the smaller one adds to `excess` (X5) */
};

struct refold_store {
	char code[STORE_CODE_MAX];
	int32_t store;
};

struct refold {
	const struct grower *grower;
	struct growing holdings, postings, totals, balances; /* of the store at hand */
	struct growing accounts, cards, quarantine, receipts, liabilities, lots; /* of the chain */
	struct growing pool, grants, streams, released, verdicts, redated; /* of HQ */
	struct growing debts, stores;
	struct growing texts; /* accounts name them by row + 1, so their order must stay */
	struct growing decided, inherited; /* the second has keys of holdings */
	struct fold fold;
	_Alignas(16) uint8_t memory[256 * ENTRY_MAX_EFFECTS]; /* for the verdict at hand */
};

void refold_init(struct refold *r, const struct grower *grower);
void refold_finish(struct refold *r);

/* HQ's journal says that this entry is in quarantine. */
void refold_quarantined(struct refold *r, int32_t store, uint32_t incarnation, uint64_t seq,
			const char *reason);

/* True if the entry is in quarantine. Also notes that the journal has this entry. */
bool refold_is_quarantined(struct refold *r, int32_t store, uint32_t incarnation, uint64_t seq);

/* Add a store that has had a host, so that an opening can name it (MC7). */
void refold_found_store(struct refold *r, const char *code, int32_t store);

/* Add rows of trib.account and trib.card. This must be done before the first entry. If the fold
 * goes on from a proven one, only the rows that have changed since are needed. */
void refold_found_account(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES],
			  const char *type, int32_t home, const char *mask, int64_t points_owed);
void refold_found_pin(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES], bool has_pin,
		      const void *sealed, size_t len);
void refold_found_tier(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES], const char *tier);
void refold_found_member(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES],
			 bool has_member);
struct refold_card *refold_found_card(struct refold *r, struct refold_card_name name,
				      const uint8_t account[ACCOUNT_ID_BYTES]);

/* The text that an account names by this number; "" for 0. Valid until the fold goes on. */
const char *refold_text(const struct refold *r, uint32_t number);

/* The account that `id` has been merged into, or itself. Returns ret. */
const uint8_t *refold_root(struct refold *r, const uint8_t *id, uint8_t ret[ACCOUNT_ID_BYTES]);

/* After refold_begin(): add the empty cells in which the store has the terms of lots that moved to
 * another account. */
void refold_inherit(struct refold *r, int32_t store);

/* Begin a store: empty the cells of the store before. */
void refold_begin(struct refold *r);

/* Fold one entry that is not in quarantine. ERR_INVALID with a static reason: the entry can't be in
 * the books. fold_entry() refuses it, it takes a holding below zero or above what was issued, it
 * undoes what was never refunded, or it refunds one receipt both as a sale and as a top-up. */
int MUST_CHECK refold_entry(struct refold *r, const Trib__V1__Entry *e,
			    const struct refold_booking *booking, const char **ret_why);

/* The same for an entry of which w was written off. Changes e. */
int MUST_CHECK refold_written_off(struct refold *r, Trib__V1__Entry *e, const Trib__V1__WriteOff *w,
				  const struct refold_booking *booking, const char **ret_why);

/* The day on which the entry posts, by what HQ's journal has said so far (B120). */
int32_t refold_posting_day(struct refold *r, const Trib__V1__Entry *e);

/* Add the grants that the entry covers to the store's holdings (X4). Call it before refold_entry(),
 * and also for entries in quarantine. */
void refold_cover(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *booking);

/* What is known of an incarnation, and of the points debt that it collects. Both add an empty
 * row if there is none, which moves the other rows. */
struct refold_stream *refold_stream_at(struct refold *r, int32_t store, uint32_t incarnation);
struct refold_debt *refold_debt_at(struct refold *r, int32_t holder, const uint8_t *account);

/* Before refold_end(): add to the store's cells what its fences stranded, and take what was released. */
void refold_end_incarnations(struct refold *r, int32_t store);

/* The store's entries are complete: add its cells to the chain's sums (X3, X5). */
void refold_end(struct refold *r);

/* All stores are complete: add the pool and what is in transit to the chain's sums. */
void refold_end_chain(struct refold *r);

/* Add a grant that was in transit when the proven fold ended. The grants of one incarnation must
 * come in their order, after its row of `streams`, which must name no grants. */
void refold_resume_grant(struct refold *r, const struct refold_grant *g);

/* Take all grants out of the fold, and put one back. Those of a store must be back, in their order,
 * before its logs are folded, and those in transit before refold_end_chain(). */
void refold_clear_grants(struct refold *r);
void refold_put_grant(struct refold *r, const struct refold_grant *g);

/* Check a message of a store's down log. False: it grants something else than HQ's journal says. */
bool refold_sent(struct refold *r, const Trib__V1__DownMessage *m);

#endif
