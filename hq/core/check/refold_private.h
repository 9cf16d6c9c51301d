/* The functions that the `refold*.c` files share. Other modules use refold.h, which also has the
 * invariants. */
#ifndef TRIB_HQ_REFOLD_PRIVATE_H
#define TRIB_HQ_REFOLD_PRIVATE_H

#include "hq/core/check/refold.h"

struct refold_position refold_position(int32_t store, uint32_t incarnation, uint64_t seq);
struct refold_liability *refold_liability_at(struct refold *r, int32_t issuer, int32_t unit);

/* Add what is held of a slice, or in transit, to the lot's sum and to its issuer's liability. */
void refold_add_held(struct refold *r, const struct holding_key *key, int64_t principal,
		     int64_t bonus);

void refold_set_terms(struct refold_holding *h, const Trib__V1__LotTerms *t);

/* ---- refold_accounts.c ---- */

/* Take in an entry that opens an account, or one that names an account's card. */
void refold_open_account(struct refold *r, const Trib__V1__Entry *e,
			 const Trib__V1__AccountOpened *opened, int32_t store,
			 const struct refold_booking *b);
void refold_name_card(struct refold *r, struct refold_card_name name,
		      const ProtobufCBinaryData *account, const struct refold_booking *b);

void refold_set_tier(struct refold *r, const uint8_t *account, const char *tier);

/* HQ has replaced the type of an account that it has opened itself. */
void refold_set_type(struct refold *r, const uint8_t *account, const char *type);

/* HQ has given the account this PIN by the decision `no`, whatever its openings say. */
void refold_set_pin(struct refold *r, const uint8_t *account, uint64_t no,
		    ProtobufCBinaryData sealed);

/* ---- refold_cards.c ---- */

/* Take in what an entry of HQ decides about cards, after its effects. */
void refold_cards(struct refold *r, const Trib__V1__Entry *e, const struct refold_booking *b);

/* ---- refold_incarnations.c ---- */

/* Take in what an entry decides about an incarnation, if anything. Returns why it cannot be in
 * the books, or NULL. */
const char *refold_decision(struct refold *r, const Trib__V1__Entry *e,
			    const struct refold_booking *booking);

/* If a store's entry was booked late, *e becomes what late_net() makes of it, and *ret the verdict; both
 * are valid until the next call. Else *ret is NULL. Returns as above. */
const char *refold_late(struct refold *r, const Trib__V1__Entry **e,
			const Trib__V1__BookedLate **ret);

/* The home of accounts that the store opened: the store itself, or its successor store if it is
 * closed. */
int32_t refold_home(struct refold *r, int32_t store);

/* ---- refold_moves.c ---- */

/* Take in HQ's own entry of a grant: slices leave the pool, or a receipt goes to a store. */
void refold_granted(struct refold *r, const Trib__V1__Entry *e,
		    const struct refold_booking *booking);

/* Add what HQ's own entry changes in the pool: value expires there, or is revived. */
void refold_pool_changed(struct refold *r, const Trib__V1__Entry *e);

/* Add what a store returned to the pool. */
void refold_returned(struct refold *r, const Trib__V1__Entry *e);

/* Note that this booking moved the receipt to `holder`, unless a later one is known. */
void refold_receipt_moved(struct refold_receipt *receipt, int32_t holder,
			  const struct refold_booking *booking);

#endif
