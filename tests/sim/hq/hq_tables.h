/* The tables of the simulated HQ. They model the PostgreSQL tables that are needed to move value.
 *
 * The model of io writes them in these transactions:
 *
 *   one transaction a group     journal rows, cursors, accounts, holdings, receipts, and transit
 *                               that arrived
 *   one for each grant, recall  HQ's own entry, pool, transit, down message
 *   one for each refill         the same, with a recall of nothing, and the quota
 *   one for each coupon         HQ's own entry, pool, a note in one down log
 *   one for each refund         the same, and the receipt
 *
 * Here a lot has one row, with a cell for each holder. In the real table, each holder has its own
 * row. The field `has` says which of those rows would exist. */
#ifndef TRIB_SIM_HQ_TABLES_H
#define TRIB_SIM_HQ_TABLES_H

#include "hq/core/ingest.h"
#include "hq/core/recovery.h"
#include "hq/core/refill.h"
#include "tests/sim/store/host_tables.h"
#include "tests/sim/world.h"

#define HQ_MAX_LOTS 1024 /* of one account */
#define HQ_MAX_TRANSITS 1024
#define HQ_MAX_RECEIPTS 1024

/* Cells: the pool, and each incarnation. */
#define HQ_POOL 0
#define HQ_INCARNATION(stream) (1 + (stream))
#define HQ_CELLS (1 + WORLD_MAX_HOSTS)

struct hq_cell {
	int64_t principal, bonus;
};

struct lot_row {
	struct slice terms; /* without what is held */
	int64_t moved; /* out of the pool */
	int64_t excess; /* so much more than was issued may be held, because of losses */
	uint32_t has; /* bit i: cell i has a row */
	struct hq_cell cells[HQ_CELLS];
	struct late_slice released[HQ_CELLS], lost[HQ_CELLS]; /* as in trib.released */
};

struct debt_row {
	int64_t owed, passed, released;
	int64_t sent; /* as in trib.debt_sent */
	int64_t twice; /* of `passed`: an earlier host had collected it (MD16) */
	bool has_entries; /* that have changed `owed` */
};

struct booking_row { /* an entry after trib.refill_cursor */
	struct booking_row *next;
	const Trib__V1__Entry *entry;
};

struct quota_row {
	int32_t day;
	int64_t fen;
};

struct hq_account {
	bool is_known;
	size_t home; /* index of the store */
	char type[ACCOUNT_TYPE_MAX];
	bool has_member;
	struct debt_row debts[WORLD_MAX_STORES][WORLD_MAX_HOSTS + 1]; /* by store and incarnation */
	bool are_facts_due[WORLD_MAX_STORES];
	struct usual usual; /* `store` is 0 until HQ names one */
	struct booking_row *first_unread, *last_unread;
	bool is_refill_due;
	size_t n_lots;
	int64_t lots[HQ_MAX_LOTS]; /* their numbers */
	struct lot_row rows[HQ_MAX_LOTS];
};

struct transit_row {
	uint32_t stream;
	struct transit t;
};

struct receipt_row {
	struct receipt_key key;
	int64_t amount, refunded;
	const Trib__V1__Returned *returned; /* or NULL */
	bool is_at_hq;
	unsigned n_moves; /* times that it was handed over to HQ */
	int32_t holder; /* if not at HQ: the incarnation that may refund from it */
	uint32_t has_left; /* bit i: cell i has a row in trib.receipt_left */
	int64_t own_refunded[HQ_CELLS];
};

struct stream_row { /* of one host: its journal as booked, its down log */
	struct host *host; /* whose stream it is */
	enum incarnation_state state;
	uint64_t fenced_seq; /* later entries are late */
	uint64_t prev_seq; /* as in its certificate */
	uint64_t late_due, revoked_due; /* these four are as in `struct recovery_incarnation` */
	int32_t successor_store_due;
	bool is_end_due;
	bool is_promised; /* its host gets the next incarnation */
	bool is_release_due[WORLD_MAX_ACCOUNTS];
	uint64_t n_quarantined[WORLD_WALK_INS + 1]; /* by member */
	uint64_t n_releases[WORLD_MAX_ACCOUNTS];
	uint64_t stranded_seq; /* the first grant under way when it was fenced; 0: none */
	struct host_tables *t; /* only its entries and down messages are used */
};

struct saved_row { /* the stored part of `struct recovery` */
	enum recovery_state state; /* ASKING: the database is another one */
	enum recovery_override override;
	uint32_t unreported; /* a bit for each stream */
	uint64_t pruned_seqs[32]; /* by stream (MD22) */
};

/* so much the pool got as a loss, or an incarnation counts that the books do not give it */
struct settled_row {
	const struct settled_row *before;
	size_t member, cell;
	int64_t lot;
	struct hq_cell sum;
};

struct refund_row { /* a refund by support */
	const struct refund_row *before;
	const Trib__V1__Entry *entry;
};

struct hq_tables {
	struct saved_row saved;
	const struct settled_row *settled; /* the newest */
	struct position journal; /* HQ's own */
	const Trib__V1__Entry *last_coupon; /* the entry that issued it; or NULL */
	const struct refund_row *refunds; /* the newest */
	size_t n_notes_due; /* rows with `is_note_due` */
	uint64_t n_decisions; /* that move value without an entry or a message of a store */
	const struct entry_row *last_booked; /* of those that were late or repaired */
	size_t successor_store_of[WORLD_MAX_STORES]; /* itself, unless it is closed */
	struct quota_row refilled[WORLD_MAX_STORES];
	size_t region_of[WORLD_MAX_STORES];
	struct sim_relay *relay_of[WORLD_REGIONS];
	size_t n_streams, n_transits, n_receipts;
	struct stream_row streams[WORLD_MAX_HOSTS];
	struct hq_account accounts[WORLD_MAX_ACCOUNTS];
	struct transit_row transits[HQ_MAX_TRANSITS];
	struct receipt_row receipts[HQ_MAX_RECEIPTS];
};

/* How much of an amount of the lot can still be spent on `today`. */
int64_t hq_live(const struct slice *terms, int64_t principal, int64_t bonus, int32_t today);

/* The row of the lot, or NULL. */
struct lot_row *hq_find_lot(struct hq_account *a, int64_t lot);

#endif
