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

#define SHOP_NODE 107
#define SHOP_MAX_RULES 4
#define SHOP_MAX_STEPS 4
#define SHOP_MAX_RECORDS 256
#define SHOP_MAX_LOTS 1200

/* What happened to a lot so far, as the entries' bodies say: [0] is principal, [1] is bonus. */
struct lot_story {
	int64_t lot;
	int64_t issued[2], consumed[2], lapsed[2], refunded[2];
	int64_t back; /* of what was consumed, after the lot was closed: the credit lot has it */
};

/* Size of a table indexed by enum ledger_account. */
#define LEDGER_CELLS (LEDGER_ISSUED + 1)

struct shop {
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
	struct lot_story lots[SHOP_MAX_LOTS];

	size_t n_records; /* what became of lots, by all entries so far */
	struct lot_record records[SHOP_MAX_RECORDS];

	bool without_gift; /* shop_top_up() wants none */
	bool refunds_to_card; /* shop_refund() puts money of other tenders onto the card */

	struct arena draft, unpacked, kept;

	Trib__V1__RuleSet rules;
	Trib__V1__AccountType type, *types[1];
	Trib__V1__PointsRule points, *points_list[1];
	Trib__V1__TopUpRule top_ups[SHOP_MAX_RULES], *top_up_list[SHOP_MAX_RULES];
	Trib__V1__LadderStep steps[SHOP_MAX_RULES][SHOP_MAX_STEPS];
	Trib__V1__LadderStep *step_lists[SHOP_MAX_RULES][SHOP_MAX_STEPS];
};

/* cmocka's setup and teardown; *state is a new `struct shop` on 2026-12-01, whose account holds
 * nothing. Rules: a point for each 100 fen, no bonus, bonus is spent pro rata, missing points
 * become debt, and the highest limits that there are. */
int shop_setup(void **state);
int shop_teardown(void **state);

/* Days since 1970-01-01. */
int32_t day_of(int year, int month, int day);

/* Set the store's calendar day and business day. */
void shop_set_day(struct shop *s, int32_t day);

/* Add a top-up rule of n steps of (paid, bonus). */
Trib__V1__TopUpRule *shop_add_ladder(struct shop *s, char *id, bool repeat, size_t n,
				     const int64_t steps[][2]);

/* Put a lot into the account and the books; it was issued `age` ms before the fixture's start. */
void shop_put_lot(struct shop *s, uint64_t seq, int64_t principal, int64_t bonus, int32_t expires,
		  int64_t age);
void shop_put_points(struct shop *s, int64_t lot, int64_t points);

enum code shop_top_up(struct shop *s, int64_t paid);
enum code shop_sell(struct shop *s, int64_t amount); /* all stored value */
enum code shop_sell_command(struct shop *s, const struct sale_command *cmd);

/* The last operation's entry as a receipt, which is valid as long as the store. */
struct receipt shop_keep_receipt(struct shop *s);

/* Refund `amount` of a sale (0: all that is left) and add it to of->refunded. */
enum code shop_refund(struct shop *s, struct receipt *of, int64_t amount);
enum code shop_refund_command(struct shop *s, struct receipt *of, const struct refund_command *cmd);

/* Price the last entry again, as HQ does. */
bool shop_reprices(struct shop *s, char ret_why[REPRICE_WHY_BYTES]);

/* Refund a top-up; `amount` is what the till expects to be paid out, or 0. */
enum code shop_refund_top_up(struct shop *s, struct receipt *of, int64_t amount);
enum code shop_refund_top_up_by(struct shop *s, struct receipt *of, bool is_by_merchant);
enum code shop_cancel_top_up(struct shop *s, struct receipt *of);
enum code shop_redeem(struct shop *s, int64_t points);

/* Write what has expired. False: nothing has. */
bool shop_expire(struct shop *s);

/* Undo an entry; *of_receipt is the receipt that it refunded, or NULL where it is a redemption. */
enum code shop_reverse(struct shop *s, const Trib__V1__Entry *undone, struct receipt *of_receipt);

struct balance shop_balance(const struct shop *s);
void assert_balance(const struct shop *s, int64_t principal, int64_t bonus);
void assert_slice(const struct shop *s, uint64_t seq, int64_t principal, int64_t bonus);

/* Check the sums of principal and bonus over all value effects of the last entry. */
void assert_moved(const struct shop *s, int64_t principal, int64_t bonus);
void assert_same_holdings(const struct account *x, const struct account *y);

/* Number of the lot that the store's entry `seq` issues. */
int64_t shop_lot(uint64_t seq);

/* ---- till_check.c ---- */

/* Book the last entry and update its lots' stories; account, books and lots must then agree. */
void shop_check(struct shop *s);

/* The lot's story so far. */
struct lot_story *shop_story(struct shop *s, int64_t lot);

/* Note in the lot's story that it was issued. */
void shop_issued(struct shop *s, int64_t lot, int64_t principal, int64_t bonus);

#endif
