/* Test fixture for the till's verbs: a store with one account.
 *
 * The fixture decides each operation, packs its entry into bytes and unpacks it again. It then
 * folds the entry into the account and into the books.
 *
 * After every operation, the fixture checks that:
 *   - the account's invariants A1 to A5 hold (account.h);
 *   - the books balance (F1 of fold.h);
 *   - the books have the same principal, bonus and points as the account;
 *   - every lot is conserved: issued - consumed - expired - refunded = held;
 *   - a refusal has changed nothing (T1 of till.h).
 *
 * Comments of these tests write P100 B20 for 100 fen of principal and 20 fen of bonus. */
#ifndef TRIB_TESTS_TILL_FIXTURE_H
#define TRIB_TESTS_TILL_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/core/money.h"
#include "common/core/till/reprice.h"
#include "common/core/till/till.h"

#define STORE_NODE 107
#define STORE_MAX_RULES 4
#define STORE_MAX_STEPS 4
#define STORE_MAX_RECORDS 256
#define STORE_MAX_LOTS 1200

/* What happened to a lot so far, as the entries' bodies say: [0] is principal, [1] is bonus. */
struct lot_story {
	int64_t lot;
	int64_t issued[2], consumed[2], expired[2], refunded[2];
	int64_t back; /* of what was consumed, after the lot was closed: the credit lot has it */
};

/* Size of a table indexed by enum ledger_account. */
#define LEDGER_CELLS (LEDGER_ISSUED + 1)

struct store {
	struct account acc;
	struct account before; /* as it was before the last operation */
	struct till_context t;
	struct till_facts facts;
	struct fold fold; /* of the last operation's entry */
	Trib__V1__Entry *entry; /* unpacked from its bytes; valid until the next operation */
	size_t entry_bytes;
	uint8_t bytes[64 * 1024];
	int64_t ledger[LEDGER_CELLS][LEDGER_UNIT_USES + 1]; /* credits less debits */
	int64_t clearing[TENDER_OTHER + 1]; /* debits less credits by tender */
	int64_t borne_by_hq; /* promotion cost */
	size_t n_lots;
	struct lot_story lots[STORE_MAX_LOTS];

	size_t n_records; /* what became of lots, by all entries so far */
	struct lot_record records[STORE_MAX_RECORDS];

	bool without_bonus; /* store_top_up() wants none */
	bool refunds_to_card; /* store_refund() puts money of other tenders onto the card */

	struct arena draft, unpacked, kept;

	Trib__V1__RuleSet rules;
	Trib__V1__AccountType type, *types[1];
	Trib__V1__PointsRule points, *points_list[1];
	Trib__V1__TopUpRule top_ups[STORE_MAX_RULES], *top_up_list[STORE_MAX_RULES];
	Trib__V1__LadderStep steps[STORE_MAX_RULES][STORE_MAX_STEPS];
	Trib__V1__LadderStep *step_lists[STORE_MAX_RULES][STORE_MAX_STEPS];
};

/* cmocka's setup and teardown; *state is a new `struct store` on 2026-12-01, whose account holds
 * nothing. Rules: a point for each 100 fen, no bonus, bonus is spent pro rata, missing points
 * become debt, and the highest limits that there are. */
int store_setup(void **state);
int store_teardown(void **state);

/* Days since 1970-01-01. */
int32_t day_of(int year, int month, int day);

/* Set the store's calendar day and business day. */
void store_set_day(struct store *s, int32_t day);

/* Add a top-up rule of n steps of (paid, bonus). */
Trib__V1__TopUpRule *store_add_ladder(struct store *s, char *id, bool repeat, size_t n,
				      const int64_t steps[][2]);

/* Put a lot into the account and the books; it was issued `age` ms before the fixture's start. */
void store_put_lot(struct store *s, uint64_t seq, int64_t principal, int64_t bonus, int32_t expires,
		   int64_t age);
void store_put_points(struct store *s, int64_t lot, int64_t points);

enum code store_top_up(struct store *s, int64_t paid);
enum code store_sell(struct store *s, int64_t amount); /* all stored value */
enum code store_sell_command(struct store *s, const struct sale_command *cmd);

/* The last operation's entry as a receipt, which is valid as long as the store. */
struct receipt store_keep_receipt(struct store *s);

/* Refund `amount` of a sale (0: all that is left) and add it to of->refunded. */
enum code store_refund(struct store *s, struct receipt *of, int64_t amount);
enum code store_refund_command(struct store *s, struct receipt *of,
			       const struct refund_command *cmd);

/* Price the last entry again, as HQ does. */
bool store_reprices(struct store *s, char ret_why[REPRICE_WHY_BYTES]);

/* Refund a top-up; `amount` is what the till expects to be paid out, or 0. */
enum code store_refund_top_up(struct store *s, struct receipt *of, int64_t amount);
enum code store_refund_top_up_by(struct store *s, struct receipt *of, bool is_by_merchant);
enum code store_cancel_top_up(struct store *s, struct receipt *of);
enum code store_redeem(struct store *s, int64_t points);

/* Write what has expired. False: nothing has. */
bool store_expire(struct store *s);

/* Undo an entry; *of_receipt is the receipt that it refunded, or NULL where it is a redemption. */
enum code store_reverse(struct store *s, const Trib__V1__Entry *undone, struct receipt *of_receipt);

struct balance store_balance(const struct store *s);
void assert_balance(const struct store *s, int64_t principal, int64_t bonus);
void assert_slice(const struct store *s, uint64_t seq, int64_t principal, int64_t bonus);

/* Check the sums of principal and bonus over all value effects of the last entry. */
void assert_moved(const struct store *s, int64_t principal, int64_t bonus);
void assert_same_holdings(const struct account *x, const struct account *y);

/* Number of the lot that the store's entry `seq` issues. */
int64_t store_lot(uint64_t seq);

/* ---- till_check.c ---- */

/* Book the last entry and update its lots' stories; account, books and lots must then agree. */
void store_check(struct store *s);

/* The lot's story so far. */
struct lot_story *store_story(struct store *s, int64_t lot);

/* Note in the lot's story that it was issued. */
void store_issued(struct store *s, int64_t lot, int64_t principal, int64_t bonus);

#endif
