/* Decides which pieces of a sale the member's memberships include.
 *
 *   queued periods + rules ──> included_list_init() ──> included_count() ──> included_apply()
 *                                                       today's entries      the sale's lines
 *
 * Invariants
 *   EN30 An included piece has the price 0: it is in its line's quantity, but in none of its amounts,
 *        and no promotion counts it. A store includes at most `per_day` pieces of an article for an
 *        account on a business day, and only while a period holds.
 */
#ifndef TRIB_CORE_INCLUDED_H
#define TRIB_CORE_INCLUDED_H

#include "common/core/till/till.h"

#define INCLUDED_PER_PLAN 16 /* articles */
#define INCLUDED_PER_ACCOUNT 64
#define INCLUDED_MAX_PER_DAY 1000

/* If several periods include an article, the highest state counts. The comments say what `day` is. */
enum included_state {
	INCLUDED_ENDED, /* the last day */
	INCLUDED_NOT_BEGUN, /* the first day */
	INCLUDED_PAUSED, /* the pause's last day */
	INCLUDED_VALID, /* the last day, with the periods that follow */
};

struct included_article { /* borrows from the rules */
	const Trib__V1__MembershipPlan *plan;
	const char *sku;
	enum included_state state;
	int32_t day;
	int64_t per_day, used;
};

struct included_list {
	size_t n;
	struct included_article articles[INCLUDED_PER_ACCOUNT];
};

/* Whether any plan includes an article. `rules` may be NULL. */
bool included_is_in_rules(const Trib__V1__RuleSet *rules);

/* The plan whose articles a period includes: its own, or else the first of its tier. An imported period
 * names none, and a plan may have left the rules. NULL if there is neither. */
const Trib__V1__MembershipPlan *included_plan(const Trib__V1__RuleSet *rules, const char *id,
					      const char *tier);

/* List the articles of these queued periods on `day`, with nothing used. `rules` and f may be NULL. */
void included_list_init(struct included_list *list, const Trib__V1__RuleSet *rules,
			const Trib__V1__MembershipFacts *f, int32_t day);

/* Count a sale of that day, of which `returned` has come back; that may be NULL. */
void included_count(struct included_list *list, const Trib__V1__Sale *b,
		    const Trib__V1__Returned *returned);

/* The included pieces of the i-th line that the member keeps. The paid pieces come back first. */
int64_t included_kept(const Trib__V1__Sale *b, size_t i, const Trib__V1__Returned *returned);

/* NULL if the list lacks the article, or is NULL. */
const struct included_article *included_find(const struct included_list *list, const char *sku);

/* The pieces that the member can still get. x may be NULL. */
int64_t included_left(const struct included_article *x);

/* Take the included pieces out of the amounts of a sale that is not priced yet, the first lines first.
 * ERR_FULL: the arena is. */
int MUST_CHECK included_apply(const struct till_context *t, const struct account *acc,
			      const struct earlier_orders *after, struct arena *a,
			      Trib__V1__Sale *b);

/* The first line that includes more than its plan does on one day; b->n_lines if there is none. */
size_t included_find_fault(const Trib__V1__RuleSet *rules, const Trib__V1__Sale *b);

/* What the sale's own store has taken back of it, by these entries, the newest first. NULL: nothing. */
const Trib__V1__Returned *included_returned(const Trib__V1__Entry *sale,
					    Trib__V1__Entry *const *entries, size_t n);

#endif
