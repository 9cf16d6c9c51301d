/* Decides the result of a till's command: a top-up, a sale, a refund, a redemption or a reversal.
 *
 * Each decision takes the command, the account and the rules. It returns an entry's body and
 * effects, or a refusal. The store and HQ then fold the same entry, so both arrive at the same
 * balance.
 *
 *   command ──> *_decide ──> entry (body, effects) ──> account_fold ──> journal
 *                  │
 *                  └──> enum code + facts (nothing changes)
 *
 * Invariants
 *   T1  A decision never changes the account. Only account_fold() of the resulting entry does.
 *   T2  account_fold() accepts the entry for the account on which the decision was made.
 *   T3  The payable equals the sum of the tenders. The stored-value tender equals the sum of the
 *       slices taken.
 *   T4  The refunds of a receipt add up to at most the receipt's amount (design invariant 12).
 *   T5  Several partial refunds of a receipt give exactly the same result as one refund of their
 *       sum.
 *   T6  No tender gets back more than it has paid, whichever tenders the refunds name.
 *   CT8 A walk-in sale has no account, and uses no stored value, points or coupons. Only rules with
 *       `walk_ins` apply to it, and only the store that sold refunds it.
 */
#ifndef TRIB_CORE_TILL_H
#define TRIB_CORE_TILL_H

#include "common/core/arena.h"
#include "common/core/code.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/pricing/pricing.h"
#include "common/core/staff.h"
#include "common/core/till/budget.h"
#include "common/core/till/rules.h"

#define TENDER_STORED_VALUE "stored_value"
#define SALE_MAX_LINES 500
#define SALE_MAX_TENDERS 16
#define SALE_MAX_COUPONS PRICING_MAX_COUPONS
#define SALE_MAX_DISCOUNTS 500 /* rules that take something off */
#define SALE_MAX_EXHAUSTED 500 /* rules that are left out for their budgets */
#define SALE_MAX_DISCOUNT_PARTS 4096 /* pairs of such a rule and a line */
#define TENDER_REST INT64_MIN /* as the amount of one tender: it pays what the others leave */
/* Lots that one sale may take. So a refund of it, and the reversal of that refund, fit an entry. */
#define SALE_MAX_LOTS 512
/* Of a receipt's lines. A barcode that was scanned as the amount has more digits. No balance refuses it if
 * the customer pays by cash, and its points would be as wrong. */
#define SALE_SUM_MAX INT64_C(9999999999)

struct catalog;
struct included_article;
struct store_price;
struct store_prices;

/* Where and when an operation happens, and by which rules. */
struct till_context {
	int32_t node;
	uint32_t incarnation;
	uint64_t seq; /* of the entry to come; a top-up's lot is named after it */
	int64_t wall_ms;
	int32_t today; /* the store's calendar day, days since 1970-01-01; for expiry */
	int32_t business_day;
	int32_t utc_offset_min; /* of the store's wall clock */
	const char *store; /* its code, and the region that it is in */
	int32_t region;
	const Trib__V1__RuleSet *rules;
	/* The same set, compiled for pricing. NULL: it is a plain set, which has no prices,
	 * promotions or conditions; `rules` then says all. */
	const struct rule_book *book;
	const struct catalog *catalog; /* of the same set; NULL: it has none, or this is HQ */
	const struct store_prices *prices; /* the store's own; NULL: it has none */
	const struct budget_uses *budgets; /* NULL: no budget is checked, as when HQ prices again */
	uint32_t entry_format; /* the highest that HQ books: see ENTRY_FORMAT */
	bool forbids_top_ups; /* the store's settings do */
	bool has_hq; /* HQ has booked entries of this store, so it may know more of any account */
	bool is_total_known; /* HQ has just reported the account's total */
	bool may_fetch; /* only for a quote: the sale could fetch a coupon that is in reach */
};

struct tender {
	const char *type;
	int64_t amount;
	const char *payment_ref; /* or NULL */
};

struct sale_line {
	const char *sku;
	const char *category; /* or NULL */
	int64_t qty_milli;
	int64_t amount;
	int64_t min_price; /* of one piece */
	bool is_off_sale_here; /* the store has taken it off sale; only for catalog_fill_sale() */
	bool has_catalog_amount; /* catalog_fill_sale() sets these five */
	int64_t catalog_amount;
	const struct store_price *day_price; /* or local article's price; or NULL */
	bool is_price_changed; /* that needs a right */
	bool is_weight_printed; /* on its label */
	struct staff_credit credit; /* without an employee: the sale's */
	const char *label; /* a scale's, in place of the SKU, the quantity and the amount; or NULL */
	const char *for_sku; /* of an option whose drink is in another order; or NULL */
	uint32_t unit_grams; /* as in the entry; catalog_fill_sale() sets these three */
	bool is_option, is_separate_option;
};

struct top_up_command {
	int64_t paid; /* by the tender */
	int64_t from_balance; /* the rest of a package's price (EN20) */
	bool takes_nothing; /* in a quote: the account need not hold `from_balance` */
	const char *tender; /* stored value if `paid` is 0 */
	const char *payment_ref; /* or NULL */
	bool is_collected; /* the chain has the money already: see top_up_limits.h */
	bool without_bonus; /* the rules give nothing */
	const char *package; /* that is sold; or NULL */
	struct { /* the package's terms to which the customer has agreed */
		int64_t uses; /* 0: any terms */
		int64_t list, valid_days; /* 0 days: for ever */
	} expected;
	struct staff_credit credit;
	const char *reason; /* or NULL */
	int64_t min_bonus, min_points; /* that were promised to the customer */
};

/* Uses of a package. A sale of them has no amount, lines, tenders, coupons or points. */
struct package_command {
	const char *id; /* NULL: the sale is of something else */
	int64_t uses;
	int64_t lot; /* 0: the one that ends first */
	bool is_manager; /* so it may be after the last day (EN3) */
};

/* A discount on the whole order. It applies to what the promotions leave, before points pay. */
struct manual_discount {
	enum manual_kind {
		MANUAL_OFF, /* value: fen off; 0: there is no discount */
		MANUAL_TOTAL, /* value: the most fen that the order costs */
		MANUAL_PERCENT, /* value: the percent that come off */
	} kind;
	int64_t value;
};

static inline bool manual_is_set(const struct manual_discount *m)
{
	return m->kind != MANUAL_OFF || m->value != 0;
}

#define SALE_MAX_EARLIER_PLANS 20

/* The orders that the same customer will pay before a quoted sale. They may change its price. */
struct earlier_orders {
	bool has_sale;
	int64_t top_up; /* the largest payment for a top-up or a package; 0: there is none */
	size_t n_plans;
	const char *plans[SALE_MAX_EARLIER_PLANS]; /* of memberships */
};

struct sale_command {
	int64_t amount; /* list amount; with lines it is their sum */
	struct package_command package;
	size_t n_lines;
	const struct sale_line *lines;
	const Trib__V1__Sale *slip; /* of a queued order, whose lines are sold instead; or NULL */
	size_t n_tenders; /* 0: all stored value, or all cash in a walk-in sale */
	const struct tender *tenders;
	size_t n_coupons;
	const char *const *coupons;
	bool is_by_catalog, may_change_price; /* see catalog_fill_sale() */
	bool prices_amount; /* rules price an amount without lines, too */
	bool is_priced; /* by the till: no price, promotion, coupon or membership lowers the lines */
	struct manual_discount manual; /* above the catalog's free_off, it needs may_change_price */
	bool rounds_cash; /* what cash pays is rounded down to the catalog's cash unit */
	int64_t use_points; /* at most */
	bool allow_partial;
	bool is_walk_in; /* the account must be that of account_init_none() */
	bool is_for_later; /* as in the entry */
	bool has_expected_payable;
	int64_t expected_payable;
	struct staff_credit credit;
	/* The id of a plan, or NULL. With it the command has no amount, lines or points. No coupon
	 * applies, and the sale is never partial. */
	const char *membership;
	int64_t agreed_price; /* of the membership; 0: the plan's price */
	bool is_check_in; /* the only line is one piece, which a membership must include */
	struct { /* the plan's terms to which the customer has agreed */
		const char *tier; /* NULL: any terms */
		int64_t months, days;
	} expected;
	struct earlier_orders after; /* empty, except in a quote */
};

struct redemption_command {
	int64_t points;
	const char *item;
	bool is_by_catalog; /* see catalog_find_points() */
	bool is_off_sale_here; /* as in a sale's line */
};

/* The receipt to refund: the entry of the sale or top-up, and what was refunded of it so far. */
struct receipt {
	const Trib__V1__Entry *entry; /* body: sale or top-up */
	int32_t received_by; /* of store credit: the other store that made its sale; else 0 */
	int32_t paid_on; /* of store credit from a store payment: the business day of its sale; else 0 */
	int64_t refunded; /* sum over all tenders, fen */
	const Trib__V1__Returned *returned; /* as its last refund left it; or NULL */
	/* What became of the sale's lots, or of the top-up's, as far as this node knows. */
	size_t n_lots;
	const struct lot_record *lots;
};

struct refund_line {
	uint32_t line; /* of the sale, from 0 */
	int64_t qty_milli;
};

struct refund_command {
	bool has_amount;
	int64_t amount; /* without it and without lines, all that is left is refunded */
	size_t n_lines;
	const struct refund_line *lines;
	const char *tender; /* of a sale: the only type that gets money back; or NULL */
	const char *reason; /* or NULL */
	bool is_by_merchant; /* the merchant is the cause, not the customer's wish */
	bool to_card; /* of a sale: no other tender gets money back (refund_to_card.h) */
	bool spares_payers; /* with to_card: a store payment still goes back to its payer */
	bool is_not_restocked; /* of a sale: the goods are spoiled, or the customer keeps them */
	/* The refund cancels the order. Of a sale: points that the member lacks become a debt,
	 * whatever the account type's policy is. Of a top-up: refused if any of it was spent. */
	bool is_cancel;
	bool refuses_debt; /* CODE_POINTS_SHORT in place of a points debt, whatever the rules say */
};

/* What the operation lacks at this node, and other nodes may hold. While HQ is reachable, the agent
 * asks HQ for it before it accepts or refuses the operation. */
struct till_need {
	int32_t unit; /* Trib__V1__Unit */
	int64_t amount; /* 0: nothing, or with a lot only what became of the account's lots */
	int64_t lot; /* only from this one; 0: any */
	bool takes_less; /* the operation can also be done with less */
	bool is_part; /* only `amount` of the lot is wanted, not all of it */
	const char *
		item; /* without an amount: a lot with this item is sought; borrowed from the command */
};

/* What top-ups may bring onto an account, in fen (top_up_limits.h). */
struct top_up_limits {
	int64_t top_up_max; /* one top-up */
	int64_t balance_max; /* the money paid that the account then has */
};

/* Why the sale or the refund of a membership is refused. */
enum membership_refusal {
	MEMBERSHIP_NOT_REFUSED,
	MEMBERSHIP_NOT_ON_SALE, /* CODE_NO_RULE */
	MEMBERSHIP_PRICE, /* CODE_BAD_VALUE */
	MEMBERSHIP_QUEUE_FULL, /* CODE_NO_RULE */
	MEMBERSHIP_GIVES_NOTHING, /* CODE_NO_RULE */
	MEMBERSHIP_NO_DAY_LEFT, /* CODE_REFUND_EXCEEDS_SALE */
};

/* Refusals about packages for which the code's own message would not say what to do. */
enum package_refusal {
	PACKAGE_NOT_REFUSED,
	PACKAGE_NOT_ON_SALE,
	PACKAGE_PRICE,
	PACKAGE_OTHER_LOT,
	PACKAGE_PART, /* a refund of a part of a use */
};

/* Why the catalog does not allow a sale, a redemption or a record of stock. */
enum article_refusal {
	ARTICLE_NOT_REFUSED,
	ARTICLE_UNKNOWN,
	ARTICLE_OFF_SALE,
	ARTICLE_OFF_SALE_HERE,
	ARTICLE_NO_PRICE,
	ARTICLE_PRICE_CHANGED,
	ARTICLE_NOT_WEIGHED,
	ARTICLE_NO_WEIGHT,
	ARTICLE_LONE_OPTION,
	ARTICLE_SECOND_CHOICE, /* in one group of options */
	ARTICLE_LABEL_FORMAT,
	ARTICLE_LABEL_CHECK_DIGIT,
	ARTICLE_LABEL_UNKNOWN, /* no article has its number */
	ARTICLE_NO_POINTS,
	ARTICLE_OTHER_POINTS,
	ARTICLE_NOT_STOCKED,
	ARTICLE_OFF_SALE_AT_HQ, /* so the store cannot put it on sale */
	ARTICLE_PRICE_BY_MANAGER, /* CODE_FORBIDDEN */
	ARTICLE_NO_DAY_PRICE,
	ARTICLE_DAY_PRICE_BOUNDS,
	ARTICLE_NO_LOCAL, /* the rules allow no local articles */
	ARTICLE_LOCAL_PRICE,
	ARTICLE_LOCAL_CODE, /* it is no GTIN */
	ARTICLE_LOCAL_LABEL,
	ARTICLE_LOCAL_LISTED,
	ARTICLE_TOO_MANY_PRICES,
	ARTICLE_STOCK_FINAL, /* a record of stock cannot be cancelled */
};

/* Why a walk-in sale, or its refund, is refused with CODE_BAD_VALUE (CT8). */
enum walk_in_refusal {
	WALK_IN_NOT_REFUSED,
	WALK_IN_STORED_VALUE,
	WALK_IN_POINTS,
	WALK_IN_COUPONS,
	WALK_IN_PACKAGE,
	WALK_IN_MEMBERSHIP,
	WALK_IN_TO_CARD,
};

/* Why an order discount is refused. */
enum manual_refusal {
	MANUAL_NOT_REFUSED,
	MANUAL_ABOVE_TOTAL, /* CODE_BAD_VALUE */
	MANUAL_NOT_FOR_GOODS, /* CODE_BAD_VALUE */
	MANUAL_NEEDS_RIGHT, /* CODE_APPROVAL_REQUIRED */
};

/* What exactly is wrong, in Chinese and English. The texts are static, or both NULL. */
struct detail {
	const char *zh, *en;
};

#define DETAIL(zh, en) ((struct detail){ zh, en })

/* Facts that go with a refusal; 0 where they do not apply. */
struct till_facts {
	struct till_need need; /* also with CODE_OK, if more value here would change the entry */
	int64_t total; /* value of the whole account, as last known */
	int64_t available_here;
	int64_t payable;
	int64_t rest; /* what can still be refunded of a receipt */
	int64_t points_held; /* here, and not expired */
	int64_t points_wanted; /* by a redemption, or to be taken back by a refund */
	const Trib__V1__Sale *priced; /* the sale as the rules price it; in the arena */
	/* Of a quote, or of a sale that names a counted coupon: one for each rule of `book`. Else NULL. */
	const struct price_note *notes;
	const struct rule_book *book;
	int64_t tendered; /* sum of the tenders, if it is not the payable */
	struct top_up_limits limits; /* that a top-up would exceed */
	int64_t principal; /* then: paid money of the whole account, as last known */
	int64_t in_packages; /* then: the part of `principal` that packages have, if these count */
	bool needs_member; /* then: the limits of a member would allow it */
	bool is_old_news; /* then: HQ may know that the top-up is within the limits */
	bool are_top_ups_forbidden; /* CODE_NO_RULE */
	bool is_overfull; /* CODE_FORBIDDEN: by draft_overfills() */
	bool is_qty_in_pieces; /* CODE_BAD_VALUE: by draft_refuse_qty() */
	/* What the order buys, borrowed from the rules; or NULL. */
	const Trib__V1__MembershipPlan *bought_plan;
	bool is_tier_earned; /* of that plan: see membership_plan_is_earned() */
	const Trib__V1__Package *bought_package;
	enum membership_refusal membership;
	const struct included_article *check_in; /* why a check-in is refused; or NULL */
	enum walk_in_refusal walk_in;
	enum manual_refusal manual;
	/* The lot of a package that a sale takes, or that came nearest to serving it; `terms` is NULL if
	 * there is none. `total` and `available_here` are then of that lot. */
	struct item_sum package;
	int32_t package_last_day; /* after its pauses */
	enum package_refusal package_refusal;
	struct { /* CODE_COUPON_UNAVAILABLE */
		const char *rule; /* borrowed from the command or the entry that is undone */
		struct item_sum lot; /* that is elsewhere; `terms` is NULL if the member has none */
	} coupon;
	struct {
		enum article_refusal why;
		size_t line; /* of a sale, from 0 */
		const char *sku; /* borrowed from the command; NULL: the sale has no lines */
	} article;
	const char *
		order_refusal; /* the word for why the store takes no such online order; static, or NULL */
	/* If there is more to say than the code; static or in the arena, or NULL. */
	const char *param;
	struct detail detail;
};

/* Each function below whose name ends in _decide decides one verb:
 *
 * On CODE_OK it fills in the entry's body, effects, account, points_owed and rules_version. The
 * caller sets node, seq, times, order and down position. The memory is in the arena `a`, which must
 * outlive the entry. On a refusal *ret_entry is untouched. *ret_facts is filled either way, with
 * the state before the operation. After a partial sale, facts.payable less the receipt's payable is
 * still to be paid. CODE_INTERNAL: the arena is full, a bound is reached, or the receipt belongs to
 * another account. All inputs are borrowed;
 * the entry may point into the command, the receipt and the rule set.
 *
 * Slice effects are in the order in which slices are taken (sale) or refilled (refund), value
 * before points. Effects of value always have their lot's terms: a refund, perhaps in another
 * store, needs them when the slice is gone.
 *
 * Top-up: every rule for the account's type gives, and the entry records what. The lot expires when
 * the last of the rules that gave says so; if none gave, never. Refused are top-ups of a closed
 * account, and those above its limits (CODE_LIMIT_EXCEEDED, top_up_limits.h). A package gets only its
 * own bonus; CODE_NO_RULE if it is not on sale, CODE_BAD_VALUE if its price is out of bounds.
 * `from_balance` is taken, or refused, as a sale's stored value is. It counts for no limit and no tier.
 * CODE_NO_RULE for any top-up or package if t->forbids_top_ups. */
enum code top_up_decide(const struct till_context *t, const struct account *acc,
			const struct top_up_command *cmd, struct arena *a,
			Trib__V1__Entry *ret_entry, struct till_facts *ret_facts);

#define TOP_UP_MAX_STEPS 12

/* Decide the top-ups that are worth offering in place of `decided`, which top_up_decide() has made of
 * cmd: one for each step of the rules that apply, and for each tier that a top-up gives. They rise by
 * amount, and end below the account's limits. Returns how many there are. */
size_t top_up_steps(const struct till_context *t, const struct account *acc,
		    const struct top_up_command *cmd, const Trib__V1__Entry *decided,
		    struct arena *a, Trib__V1__Entry ret[TOP_UP_MAX_STEPS]);

/* The stored value that the sale would take at its shelf prices; 0 if the command is invalid, or uses a
 * package. */
int64_t sale_value_wanted(const struct sale_command *cmd);

/* True if rules may let the sale take less than that, depending on who buys. */
bool sale_may_want_less(const struct till_context *t, const struct sale_command *cmd);

/* Sale: takes stored value for the stored-value tender, or for everything if there are no tenders.
 * The rules say what is payable (sale_price.h). Points that pay must be held here, else
 * CODE_POINTS_SHORT; CODE_NO_RULE if the set lets no points pay. Only an active account may buy.
 * A quantity that seems to count pieces is CODE_BAD_VALUE (sale_find_qty_in_pieces()). A membership
 * costs its plan's price or the agreed one, and follows acc->memberships; CODE_NO_RULE if it is not on sale. Counted
 * coupons are taken as coupon.h says, else CODE_COUPON_UNAVAILABLE. A walk-in sale may get an
 * enum walk_in_refusal. */
enum code sale_decide(const struct till_context *t, const struct account *acc,
		      const struct sale_command *cmd, struct arena *a, Trib__V1__Entry *ret_entry,
		      struct till_facts *ret_facts);

/* Refund of a sale: first the other tenders get their money back, in receipt order
 * (Refund.paid_out), then stored value (Refund.back). In Refund.back, expired_bonus is not part of
 * bonus: it came back and expired at once. of->refunded must be the sum of all refunds so far, and
 * of->returned what the last one left. With cmd->tender, facts->rest is what is left of that type,
 * and a refund without an amount and lines takes that much. A line that was sold in whole pieces comes back only in
 * whole pieces, else CODE_BAD_VALUE. Without an amount, a membership is refunded by its days left,
 * and its savings (EN5, EN31). */
enum code refund_decide(const struct till_context *t, const struct account *acc,
			const struct receipt *of, const struct refund_command *cmd, struct arena *a,
			Trib__V1__Entry *ret_entry, struct till_facts *ret_facts);

/* Price a sale without doing it. Returns the code and facts that sale_decide would. With CODE_OK,
 * *ret_sale is the body that the sale would have. With a refusal, it is the body as if there were
 * enough stored value and the payable were the expected one. It is NULL if the command can't be
 * priced: after CODE_NO_RULE and CODE_INTERNAL, after CODE_BAD_VALUE (except for too many lots),
 * and after CODE_PAYABLE_CHANGED if the tenders do not add up to the payable. */
enum code sale_quote(const struct till_context *t, const struct account *acc,
		     const struct sale_command *cmd, struct arena *a, Trib__V1__Sale **ret_sale,
		     struct till_facts *ret_facts);

/* Refund of a top-up of this node, or of an issued lot (issued_lot.h). It takes all that this node
 * holds of the top-up's lot, even if the lot is expired, and closes the lot.
 * What is paid out, to the top-up's tender, follows from
 * what was used of the lot: see lot_due(). It may be 0. Value that other nodes hold counts as used,
 * so the caller must rule that out (AV9).
 * What exceeds the tender's payment returns to the lots that paid (EN20), and counts as paid out below.
 * All points that the top-up gave are taken back, by the account type's policy.
 *
 * A closed lot can be refunded again, if value of it has come here since, or if a refund of a sale
 * put principal into its credit lot.
 *
 * facts->rest is what would be paid out now. An amount in the command must be exactly that: less is
 * CODE_BAD_VALUE, more is CODE_REFUND_EXCEEDS_SALE, and so is any refund if nothing of the lot is
 * here. With is_cancel, nothing of the lot may be used; else CODE_INSUFFICIENT_BALANCE, or
 * CODE_INSUFFICIENT_HERE if more may be elsewhere. */
enum code top_up_refund_decide(const struct till_context *t, const struct account *acc,
			       const struct receipt *of, const struct refund_command *cmd,
			       struct arena *a, Trib__V1__Entry *ret_entry,
			       struct till_facts *ret_facts);

/* Redemption of points for an item. It takes the points that expire first. CODE_POINTS_SHORT. Only
 * an active account may redeem. */
enum code redemption_decide(const struct till_context *t, const struct account *acc,
			    const struct redemption_command *cmd, struct arena *a,
			    Trib__V1__Entry *ret_entry, struct till_facts *ret_facts);

/* Undo the entry `of`: a refund of a sale or of a top-up, or a redemption. The caller must ensure
 * that a refund is the last one of its receipt. This node must still hold all value that the entry
 * put back, else CODE_INSUFFICIENT_BALANCE, or CODE_INSUFFICIENT_HERE if more may be elsewhere.
 * Bonus that expired when it came back stays expired, since nobody holds it. Points that the entry
 * took first pay what the member owes, and then go back to their lots. *ret_entry borrows the body
 * of `of`, which must outlive it. */
enum code reversal_decide(const struct till_context *t, const struct account *acc,
			  const Trib__V1__Entry *of, struct arena *a, Trib__V1__Entry *ret_entry,
			  struct till_facts *ret_facts);

#endif
