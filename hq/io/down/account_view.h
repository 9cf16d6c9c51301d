/* Reads accounts from the books: each account's own data, and which holders have its slices or are
 * about to get them.
 *
 * HQ needs this view to decide a want, and to send facts to a store. One query reads many accounts.
 *
 *   account_views_read ──one query for many──> rows ──account_view_at──> one account
 *                                                        ├──> the pool's slices, for a grant
 *                                                        ├──> holders, for recalls
 *                                                        └──> facts, for a store */
#ifndef TRIB_HQ_ACCOUNT_VIEW_H
#define TRIB_HQ_ACCOUNT_VIEW_H

#include "common/core/ledger/holdings.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "hq/core/wants.h"
#include "hq/io/hqd.h"
#include "common/core/cards.h"
#include "hq/io/down/account_view.sql.h"

#define VIEW_MAX_ACCOUNTS 256 /* of one query */
#define VIEW_MAX_HOLDERS 250 /* holders that facts name; the rest is one holder, "others" */
#define VIEW_MAX_LOTS 256 /* lots that facts list; older ones are left out */

/* The day by which to judge whether value has expired: the day that the store has reported, or the
 * earliest day that it is now in any time zone, whichever is later. If HQ's clock is ahead of most
 * relays' clocks, their time counts. Otherwise value that the store can still spend would seem to
 * have expired. With h = NULL, only HQ's clock counts. */
int32_t account_view_day(const struct hqd *h, int32_t reported);

struct account_reader {
	int32_t store; /* that may be sent the account's facts */
	bool needs_lots; /* also of what became of the account's lots: see lot_records.h */
	int32_t unit; /* what it wants; 0: only facts */
	int64_t lot; /* only of this one; 0: any */
	int32_t today;
};

/* Read n accounts, at most VIEW_MAX_ACCOUNTS. readers[i] is for ids[i]. Both arrays are borrowed
 * only during the call.
 *
 * Reading an account with very many lots takes long, and would delay the tills that wait for other
 * accounts. So only the account's own row is read, and is_crowded is set in its view. With
 * is_patient, all of it is read, on a separate connection. */
void account_views_read(struct hqd *h, const uint8_t (*ids)[ACCOUNT_ID_BYTES],
			const struct account_reader *readers, size_t n, bool is_patient,
			db_callback cb, void *ctx);

struct account_view {
	const struct hqd *h;
	const PGresult *rows; /* borrowed */
	/* Rows [first, end) are the account's: one for each node and unit, and for each slice of the
	 * pool that is wanted; or one alone. Before them are the slices of lots with an item and, if
	 * lots were asked for, one more row. */
	int first, end;
	bool is_crowded; /* and so was not read */
	int32_t today; /* slices after their last day count for nobody */
};

/* Find the account ids[i] in the rows of account_views_read(). Call it with rising i, and with *at
 * 0 the first time. False: there is no such account. */
bool account_view_at(const struct hqd *h, const PGresult *rows, size_t i, int32_t today, int *at,
		     struct account_view *ret);

/* Read the slice of a row that has a lot. */
void account_view_slice(const struct account_view *v, int row, struct slice *ret);

/* What one node holds of one unit, or has under way. No sum is above HELD_MAX. */
struct account_part {
	int32_t node; /* a holder: see holder_of() */
	int32_t unit;
	int64_t principal, bonus; /* that can be spent on the reader's day */
	int64_t wanted; /* what of it the reader wants */
	int64_t own; /* the part of that whose lots the reader issued */
	size_t n_slices; /* also expired ones, and those with an item */
	const char *
		slices; /* what is wanted, as text for account_view_wanted(); borrowed from the rows */
};

/* The next part, in the order of nodes; false after the last. *row is v->first for the first call. */
bool account_view_next(const struct account_view *v, int *row, struct account_part *ret);

/* Add up what became of the account's lots by the entries of all nodes but the reader, into a list
 * of at most cap records. Returns how many there are; 0 if they were not asked for. */
size_t account_view_lots(const struct account_view *v, struct lot_record *ret, size_t cap);

/* Add the result of trib.receivers_records() to a list. If that is full, other lots are left out. */
void account_view_add_receivers(const char *text, struct lot_record *list, size_t cap, size_t *n);

/* True if s, for which the view was read, has been granted some of the account since. Rarely, a grant of
 * another account makes it true too. */
bool account_view_is_overtaken(const struct account_view *v, const struct hq_stream *s,
			       const uint8_t id[ACCOUNT_ID_BYTES]);

/* True if it lists a package that was transferred. */
bool account_view_has_transferred(const struct account_view *v);

/* Fill *ret with what the core must know for the reader's want. Its slices are valid only until the
 * next call. */
void account_view_wanted(const struct account_view *v, const uint8_t id[ACCOUNT_ID_BYTES],
			 struct wants_account *ret);

/* ---- account_cards.c ---- */

struct card_facts { /* as struct account_facts below */
	Trib__V1__CardFacts m;
	Trib__V1__CardFact *list[CARDS_MAX], cards[CARDS_MAX];
	uint8_t ids[CARDS_MAX][ACCOUNT_ID_BYTES], merged_into[ACCOUNT_ID_BYTES];
	char masked[CARDS_MAX][CARD_NO_MAX + 1];
};

/* Add the cards to the account's facts, which then point into *ret. */
void account_view_cards(const struct account_view *v, Trib__V1__AccountFacts *f,
			struct card_facts *ret);

/* Whether a want that names this account and this card may get value. Otherwise it gets only the
 * facts. Some card must be active, unless `card` is NULL: a refund needs no card. */
bool account_view_serves(const struct account_view *v, const uint8_t *id, const uint8_t *card);

/* ---- account_items.c ---- */

#define VIEW_ITEM_HOLDERS \
	6 /* that the facts name for one lot; the last one stands for all others */

struct item_facts { /* as struct account_facts below */
	Trib__V1__ItemFact *list[ACCOUNT_MAX_ITEM_LOTS];
	struct item_fact {
		Trib__V1__ItemFact m;
		Trib__V1__LotTerms terms;
		char item[LOT_ITEM_MAX + 1];
		Trib__V1__HolderFact *list[VIEW_ITEM_HOLDERS], holders[VIEW_ITEM_HOLDERS];
	} lots[ACCOUNT_MAX_ITEM_LOTS];
};

/* Add the lots with an item to the account's facts, which then point into *ret. They show the state after a
 * grant of the n moves to the store `to`. With to = NULL, they are for no store, and n is 0. */
void account_view_items(const struct account_view *v, const struct hq_stream *to,
			const struct holdings_move *moves, size_t n, Trib__V1__AccountFacts *f,
			struct item_facts *ret);

/* Whether another holder than `but` has a slice of that item. */
bool account_view_has_item(const struct account_view *v, const struct hq_stream *but,
			   const char *item);

/* ---- account_facts.c ---- */

/* An AccountFacts message and what it points at, except texts: these stay in the rows. The struct
 * points into itself, so do not copy it. */
struct account_facts {
	Trib__V1__AccountFacts m;
	Trib__V1__HolderFact *list[VIEW_MAX_HOLDERS + 1];
	Trib__V1__HolderFact holders[VIEW_MAX_HOLDERS + 1];
	Trib__V1__LotFact *lot_list[VIEW_MAX_LOTS];
	Trib__V1__LotFact lots[VIEW_MAX_LOTS];
	struct card_facts cards;
	uint8_t id[ACCOUNT_ID_BYTES];
	struct item_facts items; /* from here on, nothing is cleared */
	struct tier_list paid_tiers;
	char *paid_names[TIER_LIST_MAX];
};

/* Build the facts for `to`, the store for which the account was read. They always include that
 * store's own part. They show the state after a grant of these n moves to the store; with n = 0,
 * the present state. Their memberships are valid only until the next call. */
void account_view_facts(const struct account_view *v, const struct hq_stream *to,
			const struct holdings_move *moves, size_t n, struct account_facts *ret);

/* Begin the fact of one holder: its name and, if it is offline, since when. Amounts are 0. */
void account_facts_holder(const struct hqd *h, int32_t node, Trib__V1__HolderFact *ret);

#endif
