/* Declares the functions that write parts of the tills' answers.
 *
 * The handlers and the other files that write whole answers (answer.h) share them. */
#ifndef TRIB_STORE_ANSWER_INTERNAL_H
#define TRIB_STORE_ANSWER_INTERNAL_H

#include <jansson.h>

#include "store-agent/core/agent.h"
#include "store-agent/io/json_writer.h"

struct store;

struct clock_text {
	const char *zh, *en; /* NULL: nothing is wrong */
};

/* clock_text.c: what is wrong with the host's clock, and what to do. */
struct clock_text clock_text_of(enum agent_clock_why why);

/* Append `tier`, which is the highest one or null, and `other_tiers` if there are any. */
void answer_put_tiers(struct store *s, const char *earned, const struct tier_list *paid,
		      struct json_writer *w);

void answer_put_balance(struct json_writer *w, const char *name, const struct balance *b);

/* Append "at" and, unless it is INT32_MIN, "business_day". */
struct entry_date;
void answer_put_date(struct json_writer *w, const struct entry_date *date);

/* Append "balance", "available_here" and "points_owed", as they are after the entry, and its package.
 * For a walk-in sale, append "walk_in" and empty balances. */
void answer_put_balances(const struct agent_append *x, struct json_writer *w);

/* Append an order's number as "order_no" and, if the number starts anew each day, the "lane" and
 * "day" to which it belongs. */
void answer_put_order(struct json_writer *w, const char *name);

/* The same in a list of entries, where "lane" is the till that made the entry: as "order_lane" and
 * "order_day". Append nothing if name is NULL. */
void answer_put_entry_order(struct json_writer *w, const char *name);

/* day_close.c: append the seal's "totals". */
void answer_put_totals(struct json_writer *w, const Trib__V1__DaySealed *b);

/* Append "txn" and the order. */
void answer_put_txn(struct store *s, const struct agent_append *x, struct json_writer *w);

/* Append a list of tenders as the member `name`. In each, the member `what` names the tender. */
void answer_put_tenders(struct json_writer *w, const char *name, const char *what,
			Trib__V1__Tender **list, size_t n);

/* Append, as the member `name`, the value and points that came onto the account; below 0: they
 * left. */
void answer_put_moved(struct json_writer *w, const char *name, int64_t principal, int64_t bonus,
		      int64_t points);

/* Append what a refund of a sale, or of a top-up, gave back. */
void answer_put_refund(const struct agent_append *x, struct json_writer *w);
void answer_put_top_up_refund(const struct agent_append *x, struct json_writer *w);

/* Append "cause": why the top-up was paid back. */
void answer_put_cause(const Trib__V1__RefundTopUp *b, struct json_writer *w);

/* Append "terms" to the quote of a plan or a package. */
void answer_put_terms(const struct till_facts *f, struct json_writer *w);

/* Append "coupons": those of the account that can be used today. */
void answer_put_coupons(const struct account *a, const struct rule_book *book, int32_t today,
			struct json_writer *w);

/* Append "coupon": the one that was claimed. */
void answer_put_coupon(const struct slice *lot, struct json_writer *w);

/* Replace the message of CODE_COUPON_UNAVAILABLE, if the usual one would not say what to do. */
void answer_explain_coupon(const struct agent_answer *x, json_t *error);

/* Append "packages": those of the account that have uses left. */
void answer_put_packages(struct store *s, const struct account *a, const struct lot_record *records,
			 size_t n_records, const Trib__V1__MembershipFacts *paused, int32_t today,
			 struct json_writer *w);

/* A new message for a bad field in the use of a package. NULL for any other field; both arguments may be NULL. */
json_t *answer_package_mistake(const char *param, const char *detail);

/* Append "package", "lot", "uses", "uses_left" and "last_day". `left` is in fen. */
void answer_put_uses(struct json_writer *w, const struct slice *lot, int32_t last_day, int64_t uses,
		     int64_t left);

/* The same for the package that the entry sells, uses or refunds; nothing if there is none. */
void answer_put_package(const struct agent_append *x, struct json_writer *w);

/* If a refused sale is of a package: put its figures into the error object. */
void answer_set_package(const struct agent_answer *x, json_t *error);

/* If the refusal is about a package, say in its message what to do. */
void answer_explain_package(const struct agent_answer *x, json_t *error);

/* If the catalog refuses the order, name the field in the error, and say in its message what to do. */
void answer_explain_article(const struct agent_answer *x, json_t *error);

/* answer_sale.c: if an order discount is refused, name its field and say why. */
void answer_explain_manual(const struct agent_answer *x, json_t *error);

/* The same for a walk-in sale or its refund (CT8). */
void answer_explain_walk_in(const struct agent_answer *x, json_t *error);

/* For a top-up that is above its limits: put the figures into the refusal's error object, and say
 * them in its message, in yuan. */
void answer_set_limits(const struct till_facts *f, json_t *error);
void answer_explain_limits(const struct till_facts *f, json_t *error);

/* Say in the error's message how much a till that is no manager's may refund onto a card. */
void answer_explain_credit_limit(const struct till_facts *f, json_t *error);

/* The same for money that comes back to a top-up of which this store holds all. */
void answer_explain_overfull(json_t *error);

/* The same for a top-up, or a refund onto the card, in a store that takes no top-ups. */
void answer_explain_no_top_ups(bool is_refund, json_t *error);

/* The same for the sale or the refund of a membership. */
void answer_explain_membership(enum membership_refusal why, json_t *error);

/* The same for a quantity that seems to count pieces: explain its unit. */
void answer_explain_qty(const struct agent_answer *x, json_t *error);

/* For an order that lacks money, a receipt or its card here: say in the refusal's message what to do,
 * if the code's own message would mislead. */
void answer_explain_missing(const struct agent_answer *x, json_t *error);

/* Sums of the entry's effects of one unit, signed. */
void answer_sum_effects(const Trib__V1__Entry *e, int unit, int64_t *ret_principal,
			int64_t *ret_bonus);

/* The whole account, as far as it is known: what is here, and HQ's facts about the rest. */
struct balance answer_total_balance(const struct account *a, const struct balance *here);

/* answer_payouts.c: if the refusal is of a payout, replace the error's message by one that says
 * what to do instead. */
void answer_explain_payout(const struct agent_answer *x, json_t *error);

/* Append the name at the time of the sale as {zh, en}, unless it is NULL. */
void answer_put_name(struct json_writer *w, const char *key, const Trib__V1__Name *name);

/* Append the members that the answers to quotes, sales and queued orders share. */
void answer_put_priced(struct store *s, const Trib__V1__Sale *b, int64_t rules_version,
		       struct json_writer *w);

/* Give the error its own message, if it has an enum queue_refusal. */
void answer_explain_queue(const struct agent_answer *x, json_t *error);

/* Set the order's "payments" in a refusal's facts. */
void answer_set_payments(struct store *s, const char *order_no, json_t *facts);

/* answer_packages.c: append an account's `included`, if any plan includes an article. */
void answer_put_included(struct store *s, const uint8_t account[ACCOUNT_ID_BYTES],
			 const Trib__V1__MembershipFacts *f, int32_t day, struct json_writer *w);

/* Append a line's `included`, or the `check_in` whose line this is. */
void answer_put_included_pieces(const Trib__V1__Included *x, struct json_writer *w);
void answer_put_check_in(struct store *s, const Trib__V1__SaleLine *l, struct json_writer *w);

/* Say why a check-in is refused. x is NULL if no plan of the member has the article. */
void answer_explain_check_in(const struct included_article *x, json_t *error);

/* Append `pickup_no`, such as "W021". False: the entry has sold no online order. */
bool answer_put_online_pickup_no(const Trib__V1__Entry *e, struct json_writer *w);

#endif
