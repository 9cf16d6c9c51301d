/* Computes what booked entries add to the sums behind the reports.
 *
 * An entry adds to several rows. A row has a topic, a store, a day and an item, and up to five
 * numbers, whose meaning depends on the topic. schema/reports/report_sums.sql saves the rows.
 *
 *   topic          item      numbers
 *   sales          -         orders, gross, discounts, refunds, and the orders that are check-ins
 *   walk_ins       -         the part of these that belongs to walk-in sales
 *   online_orders  -         the part of these that belongs to online orders
 *   prepaid        pick-up   0, and the net amount of those that are due on a later day, which has 6 digits
 *   cashier        operator  as `sales`, and the amount of the sales before cancellations
 *   tender         tender    orders, amount, 0, refunds
 *   category, sku  its name  as `sales`, and the quantity less returns
 *   sku_carried    its name  in the fifth, what moves the quantity of a late entry to its posting day
 *   top_up         tender    orders, amount, bonus, refunds
 *   time           slot      as `sales`; the slot counts five minutes since 1970, and SQL makes it a time of day
 *   top_up_time    slot      as `top_up`
 *   reward         decision  0, and the bonus that was spent of the lot which this decision of HQ gave
 *   value          step      the changes of principal, bonus and points; `store` is the issuer
 *   packages       step      the part of that principal and bonus which belongs to packages
 *   promotion      rule      orders, amount, and the cost of HQ, this store, and where it is spent
 *   budget         see below receipts and fen that count against a budget; never taken back
 *   undone         operator  the count and the amount of refunds and cancellations
 *   manual_off     operator  order discounts: count, fen, and fen with an approver; rounding. Never taken back
 *   top_up_cancel  entry     incarnation, seq, amount, and the seconds since the top-up
 *   queued_unpaid  entry     incarnation, seq, amount, 1 if written off, characters of the cashier;
 *                            in the item, cashier and approver follow the entry's 24 digits
 *   staff          employee  sales, uses, memberships, top-ups, packages; each in fen, less what went back
 *   staff_paid     employee  0, what was paid for those uses, 0, 0, what the balance paid for those packages
 *   price_change   see below incarnation, seq, line or 0 for a package or plan, catalog amount, amount
 *   day_price      see below 0, catalog amount, amount, 0, quantity; never taken back
 *   day_price_set  see below incarnation * 2^32 + seq, and the price, or 0 if it ends
 *   local_article  see below incarnation * 2^32 + seq, and its price, or 0 if it ends
 *   shift          entry     incarnation and seq: it is an entry of the kind `shift`
 *   shift_cash     opening   the cash of sales, of top-ups and of refunds (CT9)
 *   number         number    none: a transaction has this order number or payment reference
 *   stock          see below incarnation * 2^32 + seq, milliseconds, enum stock_cause, quantity, its queued part
 *   stock_note     see below the first of these
 *
 * The item of `budget` is the incarnation in 4 digits, the rules' version in 20, and the rule. Its day
 * is always the entry's business day, by which the store has counted.
 *
 * The item of `price_change` is the incarnation in 4 digits, the seq in 20, the line in 3, and the length of
 * the package's id in 3. That id follows, and then the approver.
 *
 * The item of `day_price` is the price in 9 digits, and the length of the SKU in 2. The SKU follows, and then who
 * set the price. That of `local_article` is an entry's 24 digits, the barcode, a space and the name.
 * That of `day_price_set` is these digits and the SKU.
 *
 * The items of `stock` and `stock_note` begin with the incarnation in 4 digits and the seq in 20. The SKU
 * follows, or a letter and a text: o for the operator, a for the approver, r for the reason.
 *
 * These topics also have an account:
 *
 *   visit          rule or - orders, net amount
 *   bought         category  0, and the quantity less returns
 *   opening        how       the time in milliseconds; `how` is "opened" or "imported"
 *   online_top_up  -         0, and the amount less refunds; SQL adds it to the account's home
 *   merge          -         none: the account may have been merged
 *
 * Invariants
 *   RR1 A refund counts on its own day, in its own store. That of another store's service counts
 *       for the store and the cashier of the sale. In the topic `undone` it does so only if the
 *       member has ordered it, because then no other cashier answers for it.
 *   RR2 A cancellation is no refund. On its own day, it subtracts from the rows that its order
 *       added to. It subtracts one order, and only the amount that was not refunded before.
 *   RR3 The rows of each of the topics cashier, tender, category and sku add up to the same net
 *       amount as the topic `sales`. What has no name counts under the item "".
 *   RR4 The topic `value` has each posting to principal, bonus and points, so its sum is the
 *       liability.
 *   RR5 In the topic `staff`, a refund or a cancellation counts on its own day, but for the store and
 *       the employee of its receipt's line. What credits nobody has no row.
 *   RR6 A walk-in sale counts like any other, but in no topic that has an account.
 *   RR7 The step `top_up_refunds` of principal is the money that was paid out, as in the topic `top_up`.
 *       What else such a refund takes of the principal is the step `kept`. A package that HQ cancels
 *       onto the card pays nothing out: its amount leaves as `package_cancels` and returns as `refunds`. */
#ifndef TRIB_HQ_REPORT_ROWS_H
#define TRIB_HQ_REPORT_ROWS_H

#include "common/core/ids.h"
#include "common/core/ledger/fold.h"
#include "down.pb-c.h"
#include "hq/core/growing.h"

#define REPORT_NUMBERS 5
#define REPORT_ITEM_MAX 259 /* bytes; a longer name counts as "" */

/* The position of an entry. seq is 0 if there is none. */
struct report_ref {
	int32_t node;
	uint32_t incarnation;
	uint64_t seq;
};

struct report_row {
	struct report_key {
		const char *topic; /* static */
		int32_t store;
		int32_t day; /* since 1970 */
		uint8_t account[ACCOUNT_ID_BYTES];
		uint32_t has_account;
		char item[REPORT_ITEM_MAX + 1];
	} key;
	int64_t numbers[REPORT_NUMBERS];
	struct report_ref counted; /* the last entry that has counted as an order here */
};

enum report_relation {
	REPORT_RECEIPT, /* the sale or top-up that an entry refunds or cancels */
	REPORT_UNDONE, /* the refund that a reversal undoes */
	REPORT_RELATIONS
};

/* fold_entry() must have accepted each of these entries. */
struct report_entry {
	const Trib__V1__Entry *e;
	const struct fold *fold; /* of e */
	int32_t day; /* on which it counts */
	int32_t posting_day; /* later than that if it came late */
	bool is_online; /* e is of the store ONLINE */
	const Trib__V1__Entry *related[REPORT_RELATIONS]; /* NULL: none, or not found */
	const Trib__V1__RuleSet *rules; /* of report_rules_version(); NULL: none, or lost */
};

/* Name the earlier entries that report_rows_add() needs for e. */
void report_refs(const Trib__V1__Entry *e, struct report_ref ret[REPORT_RELATIONS]);

/* The version of the rules that report_rows_add() needs for x, whose `related` must be set; 0: none.
 * A top-up's lot names the bearers only for its whole bonus, to which several rules may add.
 * The entry of a package or a membership does not have its usual price. */
uint64_t report_rules_version(const struct report_entry *x);

/* Set up a table of struct report_row. growing_finish() ends it. */
void report_rows_init(struct growing *rows, const struct grower *grower);

/* Add an entry to the rows. A few thousand entries cannot make a number overflow. */
void report_rows_add(struct growing *rows, const struct report_entry *x);

#endif
