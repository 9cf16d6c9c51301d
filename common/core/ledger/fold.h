/* Computes what an entry adds to the books: its postings and its day totals.
 *
 * HQ adds both to running sums, called cells, one for each key.
 *
 * Invariants
 *   F1  For each unit, an entry's debits equal its credits (design invariant 6).
 *   F2  Money, bonus, points and uses are separate units. The contra account of bonus, points and
 *       uses is `issued`.
 *   F3  All cells that an entry changes belong to the store that wrote the entry, and to the
 *       entry's business day.
 */
#ifndef TRIB_CORE_FOLD_H
#define TRIB_CORE_FOLD_H

#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/core/ledger/kinds.h"
#include "entry.pb-c.h"

enum ledger_account { /* the numbers are stored: never reuse one */
	LEDGER_TENDER_CLEARING = 1, /* party1 the account's store, party2 enum tender_kind */
	LEDGER_PRINCIPAL = 2, /* party1 lot issuer */
	LEDGER_BONUS = 3, /* party1 lot issuer */
	LEDGER_POINTS = 4,
	LEDGER_USES = 5,
	LEDGER_DEFERRED_MEMBERSHIP = 6,
	LEDGER_REVENUE = 7, /* party1 store */
	/* party1 bearer node, 0 is HQ. party2 1: see top_up_is_credited(). In the refund of another
	 * store's service, party2 is that store, negated. */
	LEDGER_PROMOTION_COST = 8,
	LEDGER_CLEARING = 9, /* party1, party2 stores */
	LEDGER_BREAKAGE = 10,
	LEDGER_ROUNDING = 11,
	LEDGER_RECEIVABLE = 12,
	LEDGER_CHAIN_LOSS = 13,
	LEDGER_ISSUED = 14, /* contra of bonus, points, uses; party1 issuer */
	LEDGER_OPENING_BALANCE = 15, /* party1 the store whose old system had it */
};

enum ledger_unit {
	LEDGER_UNIT_MONEY = 1,
	LEDGER_UNIT_BONUS = 2,
	LEDGER_UNIT_POINTS = 3,
	LEDGER_UNIT_USES = 4
};

/* Tenders have numbers, to keep cells small. The numbers are stored: never reuse one. */
enum tender_kind {
	TENDER_NONE = 0, /* of cells that are not about a tender */
	TENDER_KIND_STORED_VALUE = 1,
	TENDER_CASH = 2,
	TENDER_BANK_CARD = 3,
	TENDER_ALIPAY = 4,
	TENDER_WECHAT = 5,
	TENDER_UNIONPAY = 6,
	TENDER_OTHER = 7,
};

struct posting {
	int16_t account; /* enum ledger_account */
	int16_t unit; /* enum ledger_unit */
	int32_t party1, party2;
	int64_t debit, credit; /* >= 0; one of them 0 */
};

/* An entry has one total of money for each of its tenders, and one of bonus and one of points with
 * TENDER_NONE. Bonus is what a top-up gave, a sale used, a refund put back (including what expired
 * at once), or a refund of a top-up let expire. Points are what was given, earned, taken back or
 * redeemed, including debt. `count` counts the entries that touch the cell, so a receipt with two
 * tenders counts once in the total of each. Points that pay for a sale count as a redemption, and
 * as its reversal when they come back. */
struct day_total {
	int16_t kind; /* enum total_kind */
	int16_t tender; /* enum tender_kind */
	int16_t unit; /* enum ledger_unit */
	int64_t count;
	int64_t amount; /* positive for every kind, also for refunds and reversals */
};

#define FOLD_MAX_POSTINGS 4096
#define FOLD_MAX_TOTALS 64

struct fold {
	size_t n_postings;
	size_t n_totals;
	struct posting postings[FOLD_MAX_POSTINGS];
	struct day_total totals[FOLD_MAX_TOTALS];
};

/* Compute the postings and totals of one entry of store `e->node`. Postings to the same cell are
 * merged, but debits and credits stay separate.
 * Also checks that the body's arithmetic agrees with the header's effects, because a peer's entry
 * may be wrong. ERR_INVALID: it does not agree; *ret_why is a static reason, and *ret is
 * unspecified. The function does not check what depends on stored state: that slices taken are held
 * (account_fold does that), that the terms are really the lot's, that a refund is within what is
 * left of its receipt, and that the body in a reversal is that of the undone entry.
 * An entry that moves nothing has no postings. An entry of an unknown kind that has effects or
 * points owed is ERR_VERSION, because holdings must not change without postings. */
int MUST_CHECK fold_entry(const Trib__V1__Entry *e, struct fold *ret, const char **ret_why);

/* The tender of that name: "cash" is TENDER_CASH. TENDER_NONE if s is unknown or NULL. */
enum tender_kind tender_parse(const char *s);

/* Names in the reporting views; "unknown" for an unknown number; static. */
const char *tender_name(enum tender_kind k);
const char *ledger_account_name(enum ledger_account a);
const char *ledger_unit_name(enum ledger_unit u);

#endif
