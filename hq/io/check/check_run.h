/* Declares the state and the functions that the parts of the books check (check.h) share.
 *
 * They run in a process of their own. So they may block, and they exit when the database fails. */
#ifndef TRIB_HQ_CHECK_RUN_H
#define TRIB_HQ_CHECK_RUN_H

#include <jansson.h>
#include <libpq-fe.h>

#include "common/core/arena.h"
#include "common/core/chain.h"
#include "common/io/keys.h"
#include "hq/core/check/refold.h"
#include "hq/core/reports/report_rows.h"
#include "hq/io/action_chain.h"
#include "hq/io/check/proof_file.h"
#include "hq/io/check/rule_history.h"
#include "hq/io/db/pgcursor.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/rule_sets.h"
#include "wire.pb-c.h"

#define CHECK_MAX_LISTED 100

struct check_store {
	int32_t store;
	char code[STORE_CODE_MAX + 8]; /* "?17" for one without a row in trib.store */
	bool has_joined; /* false: only a code was issued for its host */
	bool has_stock_rows, has_shift_rows; /* false saves queries that are costly to plan */
};

struct check_ends { /* of an incarnation's two logs */
	struct position journal, down;
	uint64_t signed_seq; /* of the journal's last signed head */
};

struct check_incarnation {
	int32_t store;
	uint32_t incarnation;
	uint8_t sign_key[32];
	struct position booked, down; /* as the row says */
	uint8_t up_seed[HEAD_BYTES], down_seed[HEAD_BYTES];
	char code[STORE_CODE_MAX]; /* these two as its certificate says */
	int32_t region;
	int32_t *moved_to; /* as in struct reprice_by; owned */
	size_t n_moves;
	struct check_ends
		proven; /* where this proof begins: at the seeds, or where the last one ended */
	uint64_t signed_seq; /* where it ends */
	bool is_walked;
};

/* Reads the bookings in the order of (store, incarnation, from); the fields are the next one's. */
struct check_bookings {
	struct pgcursor cursor;
	bool has_row;
	int32_t store;
	uint32_t incarnation;
	uint64_t from, to;
	struct refold_booking booking;
};

/* What HQ's journal says of repairs. */
struct check_repairs {
	struct growing all; /* by the position of the repaired entry */
	struct growing moments; /* by the position after which it was booked */
};

struct check_budgets {
	bool is_checked; /* false: the tables below do not exist */
	struct growing unsummed; /* the entries that the reports' sums lack */
	struct growing uses; /* of the store at hand */
};

struct check_stock {
	bool is_checked; /* false: the table below does not exist */
	struct growing articles; /* of the store at hand */
	uint8_t hash_key[16];
};

struct check_imports {
	bool is_checked; /* false: the tables below do not exist */
	struct growing taken, back, periods; /* the rows of TABLE_IMPORTS */
	struct growing owners;
};

struct check_digests {
	bool is_checked; /* false: the proof is a daily one, and the tables below stay empty */
	struct growing parts; /* a digest for each table, topic and month */
	struct growing merged; /* the account that remains of each merged one */
	struct growing rows; /* what the entry at hand adds to the reports */
	int32_t online; /* the store ONLINE; -1: there is none */
	bool is_prepared; /* the statement of check_read_entry() */
};

/* The tables of the books that are too large to be read each day. */
enum check_table {
	TABLE_HOLDING,
	TABLE_ACCOUNT,
	TABLE_CARD,
	TABLE_DECIDED, /* trib.card_state and trib.taken */
	TABLE_RECEIPT,
	TABLE_POSTING,
	TABLE_TOTAL,
	TABLE_RUN,
	TABLE_SEAL,
	TABLE_MEMBERSHIP, /* trib.membership and trib.membership_refund */
	TABLE_IMPORTS, /* trib.taken_package, trib.package_back and trib.membership_imported */
	TABLE_TERMS,
	CHECK_TABLES
};

struct check_proof { /* what is known of a proof as a whole */
	uint8_t program[32]; /* names the program that made it, and the chain */
	int64_t epoch, booking_no, booking_us; /* its last booking */
	int64_t xid; /* no older transaction was running */
	uint64_t n_entries, n_accounts, n_evicted_grants;
	uint8_t texts[32]; /* hash of the accounts' texts, in their order */
	uint64_t digests[CHECK_TABLES]; /* the hashes of all rows that were proven, by XOR */
	uint64_t savings; /* a weighted sum of all entries' savings */
	uint8_t weights_key[16]; /* of that sum, and of those in check_digests.c */
};

struct check_period { /* a closed month, as HQ's journal has it */
	int32_t first_day;
	uint8_t hash[32];
	uint64_t rows_hash; /* of its settlement, when `hash` was last computed again */
	bool is_proven, is_seen;
};

struct check_daily;
struct check_signatures;

struct check_run {
	PGconn *conn;
	struct check_daily *daily; /* owned; NULL: only one journal is checked */
	bool goes_on; /* from the last proof; else from the first entry */
	bool is_continued; /* a full proof, from the last step of one that was interrupted */
	bool skips_proven; /* the logs of the store at hand are read only after their proven ends */
	uint64_t step_entries; /* at least, in a step of a full proof */
	struct check_signatures *signatures; /* owned; NULL: none waits to be verified */
	uint64_t n_signatures;
	const char *full_proof_reason; /* why a full proof is needed; static */
	char changed[96]; /* SQL: true for each row that may have changed since the last proof */
	int64_t proven_booking_no;
	struct check_proof proof; /* the last one at first, and this one in the end */
	struct growing periods;
	int32_t first_posted_day; /* of all sums that this proof has looked at */
	bool reports_progress;
	uint64_t n_read, n_to_read; /* entries, including those that are only verified again */
	uint8_t chain[16], hq_key[32];
	struct check_store *stores; /* ascending; owned */
	size_t n_stores;
	struct check_incarnation *incarnations; /* ascending; owned */
	size_t n_incarnations;
	struct check_bookings bookings;
	bool has_bookings; /* false: only journals and down logs are checked */
	struct pgcursor holdings; /* by node, the pool's last */
	bool has_holding; /* it has a row at hand */
	struct node_keys keys; /* HQ's, for the verifiers that it has sealed anew, and for MACs */
	bool has_secret_keys; /* false: `keys` has only the public key */
	struct action_position last_action; /* as noted before the snapshot was taken */
	struct refold refold;
	struct check_repairs repairs;
	struct check_budgets budgets;
	struct check_stock stock;
	struct check_imports imports;
	struct check_digests digests;
	struct growing memberships, membership_texts; /* the rows of TABLE_MEMBERSHIP */
	bool has_memberships; /* false: they were not read, and are not checked */
	struct growing shifts; /* the rows of the shifts' tables, of the store at hand */
	bool has_shifts; /* false: they are not checked */
	struct growing items, transfers; /* the rows of trib.lot_terms and trib.transfer */
	bool has_items; /* false: they were not read, and are not checked */
	struct rule_sets rule_sets; /* those that entries have named so far */
	struct rule_history
		*rule_history; /* owned: in place of their compiled form, if they have a catalog */
	uint64_t n_rules_read; /* how often one was read and compiled */
	struct growing rule_versions; /* their numbers, also those of earlier steps */
	struct arena arena;
	void *memory; /* of the arena; owned */
	uint64_t n_entries, n_unsigned; /* unsigned: after the last signed head of each journal */
	uint64_t n_differences;
	json_t *differences; /* the first CHECK_MAX_LISTED */
};

/* Whether this process folds every entry. If not, the tables' digests verify the older entries' rows. */
static inline bool check_folds_all(const struct check_run *c)
{
	return !c->goes_on && !c->is_continued;
}

/* How many rows of each of the chain's large tables a full proof keeps in memory. */
static inline size_t check_max_rows(const struct check_run *c)
{
	return (c->step_entries + 7) / 8;
}

/* ---- check_report.c ---- */

/* Report one difference. `check` names the kind of check, and `cell` (a printf format) says where
 * the difference is. */
void check_differ(struct check_run *c, const char *check, const char *expected, const char *found,
		  const char *cell, ...) __attribute__((format(printf, 5, 6)));

/* Record that a row of the books was compared. *hash is the row's hash from the last proof, and is
 * set to the value of the column. */
void check_note_row(struct check_run *c, enum check_table table, uint64_t *hash,
		    const struct pgcursor *row, int col);

/* Count an entry that was read, and report the progress now and then if that is wanted. */
void check_count_entry(struct check_run *c);

const char *check_code(const struct check_run *c, int32_t store);

/* Write a value as text into ret, and return ret. */
const char *check_account_text(const uint8_t id[ACCOUNT_ID_BYTES], char ret[ACCOUNT_TEXT_BYTES]);
const char *check_day_text(int32_t day, char ret[16]);

/* ---- check_walk.c: chains ---- */

/* Follows one hash chain, item by item in order. A changed item or head is reported as one
 * difference, not as one for each item behind it. */
struct check_walk {
	struct position at;
	uint8_t alternative[HEAD_BYTES]; /* the chain as stored or signed, if it differs */
	bool has_alternative;
	bool is_lost; /* items are missing: the next head that is stored or signed is taken as it is */
	uint64_t signed_seq; /* of the last signed head */
};

void check_walk_begin(const struct check_run *c, struct check_walk *w,
		      const uint8_t seed[HEAD_BYTES], const struct position *proven);

/* Whether an earlier step has folded the item that was just checked. Sets full_proof_reason if that
 * step has read another chain. */
bool check_walk_is_proven(struct check_run *c, const struct check_walk *w,
			  const struct position *proven);

/* Write a condition for the store's rows whose `column` is beyond what was proven of its journals,
 * or of its down logs, less `margin`. False: no incarnation has got further, so there is nothing to
 * read. */
bool check_beyond(const struct check_run *c, int32_t store, bool is_down, const char *column,
		  unsigned margin, struct sqltext *ret);

/* Check the next item. `what` names the log ("journal" or "down_log"). head is NULL if none is stored with
 * the item. */
void check_walk_item(struct check_run *c, struct check_walk *w, const char *what,
		     const struct check_incarnation *i, uint64_t seq, const void *bytes, size_t len,
		     const void *head, size_t head_len);

/* Check the signed head of the item that was just checked. */
void check_walk_signed(struct check_run *c, struct check_walk *w, const char *what,
		       const struct check_incarnation *i, int direction, const uint8_t key[32],
		       const void *bytes, size_t len);

/* Compare the end of the chain with the database's cursor. */
void check_walk_end(struct check_run *c, const struct check_walk *w, const char *what,
		    const struct check_incarnation *i, const struct position *cursor);

#define CHECK_INVALID_SIGNATURE "an invalid signature"

struct check_signature { /* names a signed head */
	const struct check_incarnation *i;
	int direction;
	uint64_t seq;
	const uint8_t *key; /* borrowed from the incarnation or the run */
};

void check_differ_signature(struct check_run *c, const struct check_signature *of,
			    const char *fault);

/* ---- check_signatures.c ---- */

/* Verify a copy of s later, and report it if it is invalid. False: the caller must verify s. */
bool check_signatures_add(struct check_run *c, const struct check_signature *of,
			  const Trib__V1__Signed *s);

/* Complete all that were added. */
void check_signatures_wait(struct check_run *c);

/* ---- the parts ---- */

/* A new connection, in a transaction that reads one snapshot. */
PGconn *check_connect(const char *postgres);

struct check_incarnation *check_find_incarnation(struct check_run *c, int32_t store,
						 uint32_t incarnation);

/* The index of the store's first incarnation in c->incarnations, or where it would be. */
size_t check_first_incarnation(const struct check_run *c, int32_t store);

/* check_journal.c: check and fold one store's journal. */
void check_journal(struct check_run *c, const struct check_store *s);
void check_bookings_open(struct check_run *c);
void check_bookings_end(struct check_run *c);

/* check_repairs.c: fold repaired entries at the moment at which they were booked. */
void check_repairs_init(struct check_run *c);
void check_repairs_finish(struct check_run *c);

/* Record HQ's entry `repaired`. The caller has already unpacked these bytes once. */
void check_repairs_note(struct check_run *c, const uint8_t *bytes, size_t len,
			const struct refold_booking *booking);

/* Keep a quarantined entry if a repair books it. True if so. */
bool check_repairs_keep(struct check_run *c, const struct check_incarnation *i, uint64_t seq,
			const uint8_t *bytes, size_t len);

/* Fold the entries that were repaired while the incarnation was booked up to seq. */
void check_repairs_fold(struct check_run *c, const struct check_incarnation *i, uint64_t seq);

/* Save the repairs that are not folded yet in a table of the file, and read them again. */
void check_repairs_write(struct check_run *c, struct proof_file *f, uint8_t table);
void check_repairs_read(struct check_run *c, struct proof_file *f, uint8_t table);

/* check_prices.c: price a booked entry again, after it was folded. */
void check_price(struct check_run *c, const struct check_incarnation *i, const Trib__V1__Entry *e);

/* The rule set of a version, which is valid until the next one is asked for. Only if it `is_to_price`, its book is
 * complete. NULL: it is lost. */
const struct rule_version *check_find_rules(struct check_run *c, uint64_t version,
					    bool is_to_price);

/* Verify the rule sets that earlier steps have used. */
void check_rule_versions(struct check_run *c);

/* check_transfers.c: as the three below, for trib.transfer. */
void check_transfers_load(struct check_run *c);
void check_transfer(struct check_run *c, const Trib__V1__Entry *e);
void check_transfers_end(struct check_run *c);

/* check_items.c: load trib.lot_terms before the first entry, compare each booked entry with it, and report
 * the rows that no entry has issued. */
void check_items_load(struct check_run *c);
void check_items(struct check_run *c, const Trib__V1__Entry *e);
void check_items_end(struct check_run *c);

/* check_imports.c: the same for the packages that came from an old system, or went back to it. */
void check_imports_load(struct check_run *c);
void check_imports(struct check_run *c, const Trib__V1__Entry *e);
void check_imports_end(struct check_run *c);
void check_imports_finish(struct check_run *c);

/* check_memberships.c: load the memberships and their refunds before the first entry, compare each booked
 * entry with its row, and report the rows without an entry. */
void check_memberships_load(struct check_run *c);
void check_memberships(struct check_run *c, const Trib__V1__Entry *e);
void check_savings(struct check_run *c, const Trib__V1__Entry *e);
void check_memberships_end(struct check_run *c);
void check_memberships_finish(struct check_run *c);

/* check_budgets.c: add up the booked discounts that count against budgets, and compare them with the reports'
 * sums after each store's journal. In the end, compare trib.rule_budget with the rule files. */
void check_budgets_load(struct check_run *c);
void check_budgets(struct check_run *c, const Trib__V1__Entry *e);
void check_budgets_of_store(struct check_run *c, const struct check_store *s);
void check_budgets_end(struct check_run *c);
void check_budgets_finish(struct check_run *c);

/* Whether the reports' sums have this booked entry. Only for a full proof, after check_budgets_load(). */
bool check_is_summed(struct check_run *c, const Trib__V1__Entry *e);

/* check_shifts.c: collect the booked entries of shifts, and compare them with trib.shift_entry and
 * trib.shift_cash after each store's journal. */
void check_shifts_load(struct check_run *c);
void check_shifts(struct check_run *c, const Trib__V1__Entry *e);
void check_shifts_of_store(struct check_run *c, const struct check_store *s);
void check_shifts_finish(struct check_run *c);

/* check_stock.c: read a store's movements before its journal, compare each booked entry with them, and report
 * the differences after the journal. */
void check_stock_begin_store(struct check_run *c, const struct check_store *s);
void check_stock(struct check_run *c, const Trib__V1__Entry *e);
void check_stock_of_store(struct check_run *c, const struct check_store *s);

/* check_down.c: check one store's down logs. */
void check_down(struct check_run *c, const struct check_store *s);

/* check_tables.c: compare one store's tables with the fold. */
void check_store_tables(struct check_run *c, const struct check_store *s);

/* Read all slices in the database. Then call check_holdings() for each node, in ascending order, and for the
 * pool at the end: it compares the node's slices with the folded ones in `cells`. */
void check_holdings_open(struct check_run *c);
void check_holdings_end(struct check_run *c);
void check_holdings(struct check_run *c, int32_t node, struct growing *cells);

/* check_moves.c: check the pool and what is under way, after all journals and down logs. */
void check_moves(struct check_run *c);

/* check_incarnations.c: check states of incarnations and points debts, after all journals. */
void check_incarnations(struct check_run *c);

/* check_chain.c: check what spans stores. Load the accounts before the first entry is folded. */
void check_load_accounts(struct check_run *c);
void check_chain_tables(struct check_run *c);

/* check_archive.c: read the whole archive. False if it has reported a difference; the journals
 * cannot be read then. */
bool check_archive(struct check_run *c);

/* check_tiers.c: in a full proof, compare the tier histories with the journal. */
void check_tiers(struct check_run *c);

/* check_actions.c: check the audit log. */
void check_actions(struct check_run *c);

/* ---- check_digests.c ---- */

/* A row of a table, or what an entry adds to one. The texts are borrowed, and none is NULL. */
struct check_row {
	const char *table, *topic;
	int32_t store, day; /* 0 if the table has none */
	const char *item; /* the rest of its key */
	const uint8_t *member; /* an account whose merges move the row; or NULL */
	int64_t numbers[REPORT_NUMBERS];
};

void check_digests_init(struct check_run *c);
void check_digests_finish(struct check_run *c);

/* Begin a full proof's digests, before the first entry is folded. */
void check_digests_load(struct check_run *c);

/* Record that the table must have these numbers in addition. */
void check_expect(struct check_run *c, const struct check_row *row);

/* Read the tables, and report those whose digests differ. Call this when everything else is compared. */
void check_digests_end(struct check_run *c);

/* ---- check_sums.c ---- */

/* Expect what a booked entry adds to the reports' sums. `e` must be as its store has signed it. */
void check_sums(struct check_run *c, const Trib__V1__Entry *e);

/* Take back what was expected of the entries that the reports' worker has not summed yet. */
void check_sums_end(struct check_run *c);

/* The entry at a position, for trib__v1__entry__free_unpacked(). NULL: there is no valid one. */
Trib__V1__Entry *check_read_entry(struct check_run *c, struct report_ref at);

/* ---- check_decisions.c ---- */

/* Expect the rows of a booked entry in the tables of HQ's decisions, of coupons and of refunds. With
 * `is_receipt_refused`, it is a refund that counts for no receipt. */
void check_decisions(struct check_run *c, const Trib__V1__Entry *e, bool is_receipt_refused);

/* ---- check_cards.c ---- */

void check_cards(struct check_run *c);

/* ---- check_periods.c ---- */

/* Record HQ's entry for a closed month. */
void check_period_note(struct check_run *c, const Trib__V1__PeriodClosed *p);

/* Check the posting days and the closed months, after all journals. */
void check_periods(struct check_run *c);

/* ---- check_daily.c ---- */

/* Open the proof's file, before the first row is compared. PROOF_LAST sets goes_on, and PROOF_STEPS
 * may set is_continued. Both set full_proof_reason if the file's rows cannot be used. */
void check_daily_begin(struct check_run *c, const char *data_dir, const char *postgres,
		       enum proof_kind kind);

/* In a full proof, let this empty table of `c` evict its rows to the file. */
void check_daily_limit(struct check_run *c, struct growing *table);

/* Call this after a store is folded and compared. */
void check_daily_end_store(struct check_run *c);

/* A difference was found. A full proof deletes the last proof's file (DP3). */
void check_daily_forget(struct check_run *c);

/* Call this when everything is compared. It checks the rows that were not read, which may set
 * full_proof_reason, and saves the proof if it found no difference. */
void check_daily_end(struct check_run *c);

/* ---- check_steps.c ---- */

/* Call this before a store's logs are read. It sets skips_proven. */
void check_steps_begin_store(struct check_run *c, int32_t store);

/* The first n_stores are done. Save a step, if it is long enough. */
void check_steps_end_store(struct check_run *c, size_t n_stores);

/* ---- check_grants.c ---- */

/* Between two of HQ's entries: evict the grants, if they are too many. */
void check_grants_limit(struct check_run *c);

/* Make sure that the fold has the store's grants. NULL: all that no store has settled. */
void check_grants_load(struct check_run *c, const struct check_store *s);

#endif
