/* Simulates the tills of all stores, and checks the answers that they receive.
 *
 * The tills send random orders. Like real tills, they also retry and cancel orders.
 *
 * Invariants, checked at each answer
 *   J1  After an order has succeeded, each retry gets the same answer, with any idempotency key,
 *       until the order is cancelled.
 *   J2  A retry with the same idempotency key gets the same answer, even if that is a refusal.
 *   J3  A store reports a success to a till only when the entry is on its disk, and never loses
 *       that entry.
 *   J4  No answer reports an internal error of the store.
 *   J5  Every store can spend an account's whole balance, if nothing is in the way. That means that
 *       all links work, no fault has occurred since the order was sent, and no other order uses the
 *       account. The same holds for coupons and the uses of a package, once all entries are booked.
 *   J6  Refunded value always fits into its lot, unless a host has counted value that the books did
 *       not have.
 *   J7  A walk-in sale succeeds only if HQ can book it, and its refund only in the store that sold. */
#ifndef TRIB_SIM_TILLS_H
#define TRIB_SIM_TILLS_H

#include "store-agent/core/agent_command.h"
#include "tests/sim/store/host.h"
#include "tests/sim/world.h"

struct order {
	uint32_t number, key_no;
	char order_no[16], key[16];
	struct host *host; /* the order is always sent to this host */
	enum agent_verb verb, cancel;
	size_t member;
	int64_t amount; /* 0: a refund of all that is left */
	/* `id` is the package that a top-up sells, or whose uses a sale takes; NULL: none */
	struct package_command package;
	int64_t from_balance; /* the part of a new package's `amount` that the balance pays */
	size_t n_coupons;
	const char *const *coupons; /* the rules that a sale names */
	const char *home; /* that an opening names; or NULL */
	bool allow_partial;
	bool is_walk_in; /* a sale without the member, or its refund */
	int64_t cash; /* part of a sale's amount */
	size_t n_tenders; /* 0: all is paid with stored value */
	struct tender tenders[2];
	const struct order *of; /* the order that this one refunds or cancels */
	bool to_card; /* a refund puts what was paid in cash onto the card */
	bool is_by_number; /* a refund names `of` by its entry, not by its order number */
	bool is_under_way;
	bool is_alone; /* nothing is in its way (J5) */
	uint64_t sent_ms;
	int64_t total, points, uses; /* of the account, when it was sent */
	bool has_coupons; /* the same: it had one of each rule that the order names */
	bool is_done; /* a till has received its success */
	bool is_cancelled; /* a cancel of it was sent */
	uint64_t seq; /* of its entry */
	bool is_key_reported; /* its present key has an answer that must not change: */
	enum code key_code;
	unsigned refunded_at; /* bit i: at store i */
	struct host_answer answer; /* the last one */
};

struct tills {
	size_t n, n_max, n_begun;
	struct order **orders;
	uint32_t n_keys;
	int64_t pause_ms; /* between two orders, at most */
};

void tills_create(struct world *w);

/* True if all orders were sent, and no till waits for an answer. */
bool tills_are_done(const struct world *w);

/* A new order for b, not sent yet. */
struct order *order_create(struct world *w, struct host *b, enum agent_verb verb, size_t member,
			   int64_t amount);

/* The same for uses of a package, with the amount that they cost. */
struct order *order_create_use(struct world *w, struct host *b, size_t member,
			       const struct package_command *cmd);
void order_new_key(struct world *w, struct order *o);

/* Send the order. False: the store takes no orders now. */
bool order_send(struct order *o);

/* The order as the core takes it. */
void order_command(const struct order *o, struct agent_command *ret);

/* The till gets this answer. Checks J1 to J6. */
void order_answered(struct world *w, struct order *o, const struct host_answer *a);

/* The store's host died: the till does not know what became of the order. */
void order_lost(struct order *o);

/* Check J3 after a host has started again. */
void tills_check(const struct host *b);

/* The number in an order number ("N7") or a key ("K7"). */
uint32_t order_number(const char *text);

#endif
