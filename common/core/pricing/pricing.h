/* Prices a receipt by rules. Stores and HQ call the same function, and get exactly the same result.
 *
 *   definitions (struct rule_def) ── rule_book_build() ──> struct rule_book, once for a rule set
 *   struct cart ── rule_book_price() ──> struct priced, for each receipt
 *
 * A receipt passes through these stages. Each stage works on the result of the one before:
 *
 *   shelf price ─ prices ─> selling price ─ promotions: member, store, coupon ─> cost
 *               ─ order discount ─ points that pay ─ rounding ─> net ─> tenders, and points earned
 *
 * Invariants
 *   PR1  Prices and promotions never make a line cost less than 0, or less than its minimum price.
 *        The order discount, points and rounding may take the part below the minimum price.
 *   PR2  The results add up, for each line and for the whole receipt: the shelf price minus all
 *        discounts (including those of price rules) minus what points paid equals the net.
 *   PR3  The index decides only which rules are examined, never what a receipt costs. If the caller
 *        asks for `notes`, every rule is examined, and the result is the same.
 *   PR4  Refunds never use rules (pricing_return_pieces()). All returns of a receipt, in any order
 *        and in any parts, add up to what was paid.
 *
 * Amounts are in fen, and quantities in thousandths of a piece. Shares are in millionths, so a
 * tenth is 100000. Times are seconds since 1970-01-01T00:00 in the store's local time. This folder
 * calls no other folder.
 */
#ifndef TRIB_CORE_PRICING_H
#define TRIB_CORE_PRICING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

#define PRICING_MAX_RULES 5120
#define PRICING_MAX_LINES 500
#define PRICING_MAX_STEPS 64
#define PRICING_MAX_PAID_TIERS 64
#define PRICING_MAX_COUPONS 32
#define PRICING_MAX_TENDERS 32
#define PRICING_MAX_LISTED 100000 /* articles of one price list */
#define PRICING_AMOUNT_MAX INT64_C(1000000000000) /* AMOUNT_MAX; also for a whole receipt */
#define PRICING_QTY_MAX INT64_C(1000000000) /* of a line */
#define PRICING_PIECES_MAX 1000000 /* of a rule's buy, get, min_qty and max_times */
#define PRICING_WHOLE 1000000 /* the share that is all */
#define PRICING_FACTOR_MAX INT64_C(1000000000) /* of points, per and multiplier */
#define PRICING_RATE_MAX INT64_C(1000000000000000000) /* of a rate's two numbers, reduced */
#define PRICING_ALWAYS INT64_MAX

/* The ids and the numbers of the discounts that no rule gives. The selling store bears them. */
#define RULE_ID_MANUAL_OFF "manual_off"
#define RULE_ID_ROUNDING "rounding"
enum {
	RULE_NUMBER_MANUAL_OFF = PRICING_MAX_RULES,
	RULE_NUMBER_ROUNDING,
};

enum rule_kind {
	RULE_PRICE,
	RULE_PROMOTION,
	RULE_RATE, /* points for money */
	RULE_MULTIPLIER, /* of all rates */
	RULE_POINTS_PAY,
	RULE_TOP_UP, /* only what it asks for: see rule_book_gives() */
};

enum rule_type {
	RULE_PERCENTAGE, /* value: the share that comes off */
	RULE_FIXED, /* value: fen off */
	RULE_TO_PAY, /* value: fen to pay */
	RULE_LIST, /* the price is in `listed` */
};

/* The order in which promotions apply. */
enum rule_group {
	GROUP_MEMBER,
	GROUP_STORE,
	GROUP_COUPON,
};

/* Which prices a threshold is measured on. */
enum rule_base {
	BASE_SELLING,
	BASE_PAID, /* what the lines cost now */
	BASE_SHELF,
};

/* What a rule can name. An empty list asks for nothing. */
enum rule_names {
	NAMES_STORES,
	NAMES_REGIONS,
	NAMES_TIERS,
	NAMES_ACCOUNT_TYPES,
	NAMES_TENDERS,
	NAMES_SKU, /* this and the next two say which lines the rule covers */
	NAMES_CATEGORIES,
	NAMES_CATEGORIES_EXCEPT,
	N_NAMES,
};

struct rule_list {
	const char *const *names;
	size_t n;
};

struct rule_step {
	int64_t min, value;
};

struct rule_listed {
	const char *sku;
	int64_t price; /* of one piece */
};

/* How often a budget begins anew. The numbers are stored and sent. */
enum budget_every {
	BUDGET_FOR_EVER,
	BUDGET_DAY,
	BUDGET_MONTH,
	N_BUDGET_EVERYS,
};

/* What a promotion may give in each store and period. The engine only keeps it: see till/budget.h. */
struct rule_budget {
	int64_t amount,
		count; /* fen, and receipts; 0: no limit. If both are 0, there is no budget */
	enum budget_every every;
};

static inline bool rule_budget_is_set(const struct rule_budget *b)
{
	return b->amount > 0 || b->count > 0;
}

#define RULE_CODE_MAX 32 /* characters of a public code */

/* How the coupons of a rule are counted. The engine only keeps it: see till/coupon.h. */
struct rule_issue {
	int32_t days; /* that a coupon lasts after the day of issue; 0: as long as the rule */
	enum budget_every every; /* how often `per_member` begins anew */
	int64_t limit, per_member; /* 0: no limit */
	char code[RULE_CODE_MAX + 1]; /* as coupon_code_normalize() leaves it; "": none */
	uint32_t rule; /* only in a book: the rule's number, its end, and the following */
	int64_t ends_s;
	bool has_threshold; /* it needs a purchase of more than it takes off */
};

/* One rule as its author wrote it. Zero is a field's default if nothing else is said. */
struct rule_def {
	const char *id; /* also the coupon of GROUP_COUPON */
	enum rule_kind kind;
	enum rule_type type;
	enum rule_group group;
	enum rule_base min_on;
	bool stacks, on_shelf, repeat;
	bool walk_ins; /* a price or promotion also applies to a customer without an account */

	struct rule_list names[N_NAMES];
	int64_t starts_s, ends_s; /* [starts, ends); ends: PRICING_ALWAYS if it never ends */
	uint8_t weekdays; /* bit 0: Monday; 0: all */
	uint32_t month_days; /* bit 0: the 1st; 0: all */
	bool has_hours;
	int16_t from_min, to_min; /* minutes after midnight; to <= from passes midnight */
	int8_t birthday, first_purchase; /* 1: must be so, -1: must not, 0: not asked */

	int64_t value; /* if there are no steps */
	const struct rule_step *steps; /* rising by min */
	size_t n_steps;
	const struct rule_listed *listed; /* each article once */
	size_t n_listed;
	int64_t min_qty; /* pieces */
	int64_t buy, get; /* pieces; buy 0: the rule is for whole lines */
	int64_t max_times, max_value; /* 0: no limit */
	struct rule_budget budget; /* only of a promotion */
	const struct rule_issue *issue; /* only in GROUP_COUPON; NULL: its coupons are not counted */

	/* RULE_RATE: `num` points for `den` fen. RULE_MULTIPLIER: the factor num/den. RULE_POINTS_PAY:
	 * `num` fen for `den` points, and at most the share `value` of what the lines cost. */
	int64_t num, den;
	uint8_t hq_percent; /* what HQ bears of a discount; the rest is the store's */
};

/* True if the rule asks for something that only a member can have. `walk_ins` then has no effect. */
static inline bool rule_needs_member(const struct rule_def *d)
{
	return d->names[NAMES_TIERS].n > 0 || d->names[NAMES_ACCOUNT_TYPES].n > 0 ||
	       d->birthday > 0 || d->first_purchase > 0 || d->group == GROUP_COUPON;
}

/* Whether a day, counted from 1970-01-01, is among a rule's weekdays and its days of the month. */
bool rule_is_on_day(uint8_t weekdays, uint32_t month_days, int64_t day);

struct rule_book; /* one compiled rule set; never changes */

/* How many bytes rule_book_build() may need. Most of them are never touched if lists repeat the same
 * articles. */
size_t rule_book_bytes(const struct rule_def *defs, size_t n);

/* Compile definitions into mem, which must be zeroed, aligned to 16 bytes, and have
 * rule_book_bytes(). The book lies in mem and borrows nothing from defs. The definitions must hold
 * what the comments above say; rule_file.h reads and checks the definitions that users write. */
const struct rule_book *rule_book_build(const struct rule_def *defs, size_t n, uint64_t version,
					void *mem);

/* A rule's id by its number, which is its index in `defs`. For a RULE_NUMBER_*, b may be NULL. */
const char *rule_book_id(const struct rule_book *b, uint32_t rule);
size_t rule_book_count(const struct rule_book *b);
/* Whether the book has a rule points_pay, and whether any rule asks for a birthday, or for a
 * first purchase. */
bool rule_book_takes_points(const struct rule_book *b);
bool rule_book_asks_birthday(const struct rule_book *b);
bool rule_book_asks_first_purchase(const struct rule_book *b);
/* Whether the rule with this id asks for tiers, and this is one of them. `tier` may be NULL. It looks at each rule. */
bool rule_book_names_tier(const struct rule_book *b, const char *id, const char *tier);
/* A rule's budget by its number; NULL: it has none. */
const struct rule_budget *rule_book_budget(const struct rule_book *b, uint32_t rule);
/* The periods of the book's budgets, as a bit for each enum budget_every. 0: it has no budget. */
unsigned int rule_book_budget_everys(const struct rule_book *b);
/* List the rules whose coupons are counted, and return their number. b may be NULL. */
size_t rule_book_issues(const struct rule_book *b, const struct rule_issue **ret);
/* The part of mem that is in use. */
size_t rule_book_used(const struct rule_book *b);

struct cart_line {
	const char *sku;
	const char *category; /* or NULL */
	int64_t qty;
	int64_t amount; /* shelf price of the whole line */
	int64_t min_price; /* of one piece */
	bool is_option; /* such as a size or a topping */
};

/* All that a price depends on. io fills it; texts may be NULL where nothing is known. */
struct cart {
	int64_t at_s;
	const struct cart_line *lines;
	size_t n_lines;
	const char *store, *region, *tier;
	const char *const *paid_tiers; /* they hold beside `tier` */
	size_t n_paid_tiers;
	const char *account_type; /* NULL: "default" */
	bool birthday, first_purchase;
	bool is_walk_in; /* only rules with `walk_ins` apply */
	bool is_for_later; /* the goods are collected later, so no rule with hours applies */
	bool is_priced; /* by the till itself: no price or promotion applies */
	const char *const *coupons;
	size_t n_coupons;
	const char *const *tenders; /* none: all is paid with stored value, or by a walk-in in cash */
	size_t n_tenders;
	int64_t use_points; /* that the till asks for */
	const char *const *exhausted; /* ids of rules to leave out, if they have a budget */
	size_t n_exhausted;
	int64_t manual_off, rounding; /* fen; each takes off at most what is left to pay */
};

/* What a rule took off a line. */
struct price_discount {
	uint32_t line, rule;
	int64_t amount;
	uint8_t hq_percent; /* of the rule */
};

struct priced_line {
	int64_t selling;
	bool is_per_piece; /* `selling` is a rule's price of one piece, times the quantity */
	int64_t net; /* what money pays */
	int64_t by_points, points; /* fen that points paid, and these points */
	int64_t rate_num, rate_den; /* points earned for a fen */
};

/* Why a rule did not apply. The first reason that holds is reported. */
enum price_why {
	WHY_NONE, /* it applied */
	WHY_TIME,
	WHY_LOCATION,
	WHY_CUSTOMER,
	WHY_TENDER,
	WHY_COUPON,
	WHY_NO_LINE,
	WHY_BELOW_MIN, /* lacks: fen */
	WHY_BELOW_QTY, /* lacks: pieces */
	WHY_NO_GAIN,
	WHY_BEATEN,
	WHY_BUDGET_USED_UP, /* only of a rule that would take something off */
	N_WHYS,
};

struct price_note {
	uint8_t why; /* enum price_why */
	int64_t lacks;
};

struct priced {
	/* The caller's memory. */
	struct priced_line *lines; /* as many as the receipt has */
	struct price_discount *discounts;
	size_t max_discounts;
	struct price_note *notes; /* by rule, for prices and promotions; NULL: no reasons wanted */

	uint64_t version; /* of the rule set */
	size_t n_discounts; /* in the order in which they were given */
	int64_t payable; /* with money: the sum of all nets */
	int64_t points_used, paid_by_points, points_earned;
};

/* Price a receipt. ERR_INVALID: a number or a count of the receipt is out of bounds. ERR_FULL: there
 * are more discounts than fit. ERR_OVERFLOW: the points don't fit. On an error ret's results mean
 * nothing. Needs some 64 KiB of stack. */
int MUST_CHECK rule_book_price(const struct rule_book *b, const struct cart *r, struct priced *ret);

/* The same without any rule: only the order discount and rounding apply, and no points are earned. */
int MUST_CHECK pricing_without_rules(const struct cart *r, struct priced *ret);

/* True if time, location, customer and tender are what the i-th top-up rule asks for. The cart has
 * no lines and no coupons, and one tender. */
bool rule_book_gives(const struct rule_book *b, size_t i, const struct cart *r);

/* "below_min" for WHY_BELOW_MIN. */
const char *price_why_word(enum price_why why);

/* A sold line, and what has come back of it. */
struct sold_line {
	int64_t qty, net, points; /* as sold */
	int64_t rate_num, rate_den;
	int64_t back_qty, back, back_points; /* so far; back is fen */
	int64_t included_qty; /* the part of qty that cost nothing, and comes back last */
};

/* The part of `whole` that lies on the first `qty` thousandths that come back of a line. */
int64_t pricing_part_back(const struct sold_line *l, int64_t whole, int64_t qty);

/* Take back qty thousandths of a line, and add them to its "so far". ERR_INVALID: so many are not
 * left. */
int MUST_CHECK pricing_return_pieces(struct sold_line *l, int64_t qty, int64_t *ret_amount,
				     int64_t *ret_points);

/* Refund an amount without goods, spread over what is left of up to PRICING_MAX_LINES lines.
 * ERR_INVALID: so much is not left. */
int MUST_CHECK pricing_return_amount(struct sold_line *lines, size_t n, int64_t amount);

/* The points that the money left in the receipt earns. ERR_OVERFLOW. */
int MUST_CHECK pricing_points_kept(const struct sold_line *lines, size_t n, int64_t *ret);

#endif
