/* Decides HQ's cancellation of a package, and builds its entry.
 *
 * The entry is the refund of the package's top-up, computed from the lot's terms. It takes all that is
 * left of the lot out of the pool, so stores must first return their slices. Its amount goes into the
 * lot's credit lot, unless HQ pays it out. What the balance paid returns to its lots (EN20).
 *
 * The caller fills in a case, begins it, adds the lot's slices and the account's entries, and then
 * asks for the verdict. */
#ifndef TRIB_HQ_PACKAGE_CANCEL_H
#define TRIB_HQ_PACKAGE_CANCEL_H

#include "common/core/ledger/fold.h"
#include "hq/core/payout.h"

struct cancel_terms {
	int64_t lot;
	int64_t amount; /* that the user expects, in fen */
	bool is_by_merchant;
	enum tender_kind to; /* stored value: onto the card. Any other: HQ pays */
};

/* Where a slice is, from the nearest to the farthest. */
enum cancel_reach {
	CANCEL_IN_POOL,
	CANCEL_IN_REACH, /* in an online store, or still on a merged account */
	CANCEL_IN_OFFLINE_STORE,
	CANCEL_IN_FENCED_HOST,
};

struct cancel_case {
	struct cancel_terms asked;
	const struct buyer *buyer; /* borrowed */
	bool has_payout_store;
	bool needs_approval; /* the user is under dual approval, and has no approval yet */
	bool is_counted; /* against the user's quota */
	struct slice left; /* the lot's terms. Its amounts add up the slices */
	int32_t today;

	/* These begin as zero. */
	enum cancel_reach farthest;
	const Trib__V1__Entry *top_up; /* if the balance paid for it */
	struct lot_record
		records[1 + SALE_MAX_LOTS]; /* the package's, then those of the lots that paid */
	size_t n_records;
	int64_t to_balance_before; /* by the cancellation of `taken_before` */
	int64_t taken_before; /* by an earlier cancellation on the same terms, in fen; 0: there is none */
};

enum cancel_verdict {
	CANCEL_READY,
	CANCEL_REPEATED, /* it was done before */
	CANCEL_RECALL,
	CANCEL_NEEDS_QUOTA,
	CANCEL_NEEDS_APPROVAL,

	/* The others refuse the request. */
	CANCEL_UNKNOWN, /* the account has no such package; only io gives this verdict */
	CANCEL_NOTHING_LEFT,
	CANCEL_STORE_PAYS, /* so HQ must not */
	CANCEL_STRANDED,
	CANCEL_OFFLINE,
	CANCEL_AMOUNT_DIFFERS,
};

/* Borrows the package's top-up, which is NULL if it was imported. */
void package_cancel_begin(struct cancel_case *c, const Trib__V1__Entry *top_up);

void package_cancel_add_slice(struct cancel_case *c, enum cancel_reach where, int64_t principal,
			      int64_t bonus);

/* Add a booked entry of the account. Only those that change a lot's record matter. */
void package_cancel_add_entry(struct cancel_case *c, const Trib__V1__Entry *e);

enum cancel_verdict package_cancel_judge(const struct cancel_case *c);

/* The part of the expected amount that returns to the lots that paid. */
int64_t package_cancel_to_balance(const struct cancel_case *c);

/* Give *ret_entry, which has its account and decision, the body and effects of a case that is ready.
 * They are in arena memory. `pool` is scratch memory. ERR_FULL, or ERR_INVALID if the lot's terms and
 * record do not fit together. */
int MUST_CHECK package_cancel_write(const struct cancel_case *c, struct account *pool,
				    struct arena *a, Trib__V1__Entry *ret_entry);

#endif
