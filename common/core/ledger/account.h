/* Holds one account as a node sees it: the slices that the node holds, and the member's points
 * debt.
 *
 * A node is a store or HQ. A top-up issues a lot, and the lot's value is split into slices that
 * different nodes hold. A node spends only its own slices, so a card cannot be overdrawn while
 * stores are offline.
 *
 *   lot ──────┬─ slice at store A      issued - consumed - expired - refunded
 *             ├─ slice at store B        = sum of slices + in transit + stranded
 *             └─ slice in HQ's pool
 *
 * Invariants
 *   A1  Every slice has principal >= 0 and bonus >= 0 (design invariant 2).
 *   A2  Each pair of lot and unit appears at most once in `slices[]`.
 *   A3  `slices[]` is sorted by (unit, next expiry, issued_ms, lot). Sales take slices in this
 *       order.
 *   A4  `points_owed` >= 0. The debt is kept only in that field, never as a negative slice.
 *   A5  A slice of value or uses holds at most what its lot was issued with. No amount exceeds
 *       HELD_MAX, so the sum of all slices fits int64.
 */
#ifndef TRIB_CORE_ACCOUNT_H
#define TRIB_CORE_ACCOUNT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/core/ledger/bearers.h"
#include "common/core/ledger/tier_list.h"
#include "entry.pb-c.h"

#define ACCOUNT_ID_BYTES 16
#define ACCOUNT_MAX_SLICES 1024
#define ACCOUNT_TYPE_MAX 32 /* with NUL */
#define LOT_NEVER INT32_MAX /* slice.expires of a lot that does not expire */
#define POINTS_LOT_NEVER INT64_C(-999912) /* points without expiry */

/* The most that one slice or points_owed may hold, so that the sum of all slices fits int64. */
#define HELD_MAX (INT64_C(1) << 51)

struct Trib__V1__MembershipFacts;
struct included_list;

#define LOT_ITEM_MAX 64 /* bytes, without NUL */
#define ACCOUNT_MAX_ITEM_LOTS 128

/* The terms of a lot that pays only for one item: see items.h. */
struct lot_item {
	char id[LOT_ITEM_MAX + 4]; /* "": the lot has no item, and the other fields are 0 */
	int32_t last_day; /* or LOT_NEVER */
	int64_t per_use;
};

struct slice {
	int64_t lot;
	int32_t unit; /* Trib__V1__Unit */
	int32_t issuer; /* node, as the lot's number says; 0 for points */
	/* The last days on which the slice can be spent: days since 1970-01-01, or LOT_NEVER. For
	 * stored value, `expires` applies only to the bonus; the principal expires later or
	 * never. */
	int32_t expires, principal_expires;
	int64_t issued_ms;
	int64_t issued_principal, issued_bonus; /* of the whole lot; 0 for points */
	struct bearers bearers;
	int64_t principal, bonus; /* held here; points and uses are in principal */
	int64_t moved; /* principal + bonus that left for other nodes: see H2 of holdings.h */
	struct lot_item item;
};

static inline bool slice_has_item(const struct slice *s)
{
	return s->item.id[0] != '\0';
}

/* What other nodes hold of a lot with an item, as last known. */
struct item_lot {
	struct slice away; /* the lot's terms, and the sums of all other nodes */
	int64_t out_of_reach; /* the part of principal + bonus that offline or fenced hosts hold */
	char issuer_store[16]; /* "": not known */
	char holder[16]; /* has most of what is out of reach, or else of all */
	int64_t holder_since_ms; /* when it went offline; 0: it is online */
};

enum account_status {
	ACCOUNT_ACTIVE = 1,
	ACCOUNT_BLOCKED = 2,
	ACCOUNT_CLOSED = 3
};

enum account_member { /* whether a member owns it; the numbers are stored in journals */
	ACCOUNT_MEMBER_UNKNOWN = 0, /* opened by a version that did not record this */
	ACCOUNT_WITHOUT_MEMBER = 1,
	ACCOUNT_WITH_MEMBER = 2
};

struct balance {
	int64_t principal, bonus, points, uses;
};

/* What HQ has reported about an account's cards, in CardFacts. */
struct account_cards {
	bool is_merged, is_sent_back, needs_pin;
	uint8_t merged_into[ACCOUNT_ID_BYTES];
	char old_system[16]; /* "": the money is in this system */
	uint64_t pin_no;
	int64_t unproven_ms;
	int64_t refilled_ms; /* when HQ granted value to this store without a want; 0: never */
};

/* Which store HQ has named as the account's usual store. */
enum account_usual {
	ACCOUNT_USUAL_UNNAMED,
	ACCOUNT_USUAL_HERE,
	ACCOUNT_USUAL_ELSEWHERE
};

struct account {
	uint8_t id[ACCOUNT_ID_BYTES];
	bool is_none; /* see account_init_none() */
	char type[ACCOUNT_TYPE_MAX];
	char tier[ACCOUNT_TYPE_MAX]; /* earned or given; "" is none */
	struct tier_list paid_tiers; /* they hold beside it */
	int32_t status; /* enum account_status */
	int32_t member; /* enum account_member */
	uint8_t birth_month, birth_day; /* of its member, from 1; 0: not known here */
	bool is_first_purchase; /* its next sale is known to be its first one */
	bool has_bought; /* a sale of it is known; if neither is set, we don't know */
	uint64_t tier_no; /* number of HQ's last tier decision known here: see tier_status.h */
	uint64_t tier_seq; /* our last top-up that gave a tier; 0: none */
	int64_t points_owed;
	char home_store[16]; /* "": this store */
	int32_t usual_store; /* enum account_usual */
	int64_t facts_as_of_ms; /* when HQ last reported on the account; 0: never */
	uint64_t facts_down_seq; /* where the down log ended at that time */
	struct balance elsewhere; /* what other nodes held then, and what went to HQ since */
	struct account_cards cards;
	/* Borrowed, and loaded only for orders that need it: see membership.h. NULL: none. */
	const struct Trib__V1__MembershipFacts *memberships;
	/* Borrowed, and loaded only for a sale with lines: see included.h. NULL: nothing. */
	const struct included_list *included;
	uint32_t n_slices, n_item_lots;
	struct slice slices[ACCOUNT_MAX_SLICES];
	struct item_lot item_lots[ACCOUNT_MAX_ITEM_LOTS]; /* `elsewhere` does not include them */
};

/* Make *a an active account that holds nothing. A type that is too long for ACCOUNT_TYPE_MAX is
 * replaced by "default". */
void account_init(struct account *a, const uint8_t id[ACCOUNT_ID_BYTES], const char *type);

/* Make *a the stand-in for a walk-in customer's account. It holds nothing, and entries do not name it. */
void account_init_none(struct account *a);

/* True if a store must return all that it holds of the account to HQ. */
static inline bool account_is_leaving(const struct account *a)
{
	return a->cards.is_merged || a->cards.is_sent_back;
}

/* True if this store may have a verifier of the account's PIN (AV8). */
static inline bool account_is_home_or_usual(const struct account *a)
{
	return a->home_store[0] == '\0' || a->usual_store == ACCOUNT_USUAL_HERE;
}

/* True in the usual store, and in the home while HQ has named none. */
static inline bool account_is_usual(const struct account *a)
{
	return a->usual_store != ACCOUNT_USUAL_ELSEWHERE && account_is_home_or_usual(a);
}

/* Days since 1970-01-01 of the first of a month (1 to 12), Gregorian, years 1969 to 9999. */
int32_t month_start(int64_t year, int64_t month);

/* True if the member's birthday is known, and is `today` (days since 1970-01-01). A birthday on 29
 * February counts on the 28th in years without a leap day. */
bool account_has_birthday(const struct account *a, int32_t today);

/* The part of a slice that has not expired on `today`. */
struct slice_live {
	int64_t principal, bonus;
};
struct slice_live slice_live(const struct slice *s, int32_t today);

/* The last day of the part of the slice that expires first, or LOT_NEVER. */
int32_t slice_next_expiry(const struct slice *s);

/* True if a part of the slice has expired. */
bool slice_has_expired(const struct slice *s, int32_t today);

/* Sums of what is held and spendable on `today` (days since 1970-01-01). Lots with an item are not
 * included (EN1). */
void account_balance(const struct account *a, int32_t today, struct balance *ret);

/* Principal plus bonus of the whole account, as far as this node knows: what is spendable here,
 * plus what other nodes hold. */
int64_t account_total_known(const struct account *a, int32_t today);

/* The slice of (unit, lot), or NULL. */
const struct slice *account_find(const struct account *a, int32_t unit, int64_t lot);

/* *ret_day = the last day of a points lot: the end of its month, or LOT_NEVER for POINTS_LOT_NEVER.
 * ERR_INVALID: lot is not the number of a points lot. */
int MUST_CHECK points_lot_expires(int64_t lot, int32_t *ret_day);

/* The first lot of points that lasts until *day, which becomes that lot's last day. */
int64_t points_lot_until(int32_t *day);

/* Make an empty slice of the effect's lot. If the effect has no terms, ret->issuer is -1.
 * ERR_INVALID: the unit is points, and the lot's number is not. */
int MUST_CHECK slice_from_effect(const Trib__V1__SliceEffect *f, struct slice *ret);

/* Fill *t with the terms of the slice's lot, except for its item: see item_put(). */
void slice_put_terms(const struct slice *s, Trib__V1__LotTerms *t);

/* Insert or replace one slice, keeping A2 and A3; used to load an account. If s is empty (0/0), the
 * slice is removed. ERR_UNDERFLOW: s breaks A1. ERR_INVALID: it breaks A5, or its terms contradict
 * its lot's number. ERR_OVERFLOW: it is above HELD_MAX. ERR_FULL. */
int MUST_CHECK account_put(struct account *a, const struct slice *s);

/* Return what account_fold would return, but change nothing. */
int MUST_CHECK account_check(const struct account *a, const Trib__V1__Entry *e);

/* Fold one entry's header effects (slice effects, points_owed) into the account.
 *
 * On an error nothing changes. A slice that ends at 0/0 is removed from slices[]. If the account
 * has no slice of a value or uses lot yet, the effect must have the lot's terms; if it has one,
 * terms in the effect must be the same. A points lot's terms follow from its number, so those in
 * the effect are ignored. slice.moved adds up what entries move to other nodes. ERR_UNDERFLOW (A1,
 * A4), ERR_OVERFLOW (HELD_MAX), ERR_FULL; ERR_INVALID: wrong terms, A5, a lot twice in one entry,
 * or an entry of another account. */
int MUST_CHECK account_fold(struct account *a, const Trib__V1__Entry *e);

#endif
