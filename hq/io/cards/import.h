/* Imports one page of cards or of packages from the chain's old system, in one transaction.
 *
 * A page is small, because a grant that a till needs may have to wait for this transaction. */
#ifndef TRIB_HQ_IMPORT_H
#define TRIB_HQ_IMPORT_H

#include <jansson.h>

#include "common/core/ledger/entry.h"
#include "hq/io/hqd.h"

#define IMPORT_PAGE 250 /* rows; a till's want waits for one page at most */
#define IMPORT_NO_DAY INT32_MIN

struct import_row { /* texts but card_no may be NULL; days count from 1970-01-01 */
	const char *card_no, *store, *account_type, *tier;
	int64_t principal, bonus, points;
	int32_t bonus_expires, tier_until, last_used;
	bool had_password;
	bool is_blocked, is_active; /* neither: the export does not say */
	json_t *member; /* as member_read() gives it; or NULL */
};

struct import_package {
	const char *card_no;
	const char *package; /* its id or name in the rules */
	const char *ref; /* the old system's id, unique for the card */
	const char *
		store; /* only in a dry run: assume that the card is taken over for it first; or NULL */
	int64_t uses, uses_left, paid;
	int32_t last_day;
};

struct import_sums { /* of the cards whose money a page moves */
	int64_t amount, points, cards;
	int64_t blocked; /* these include cards whose money stays in the old system */
	int64_t unblocked; /* cards that an earlier export has blocked */
	int64_t new_phones; /* cards that lose or change the phone number of an earlier export */
	int64_t largest; /* principal and bonus of one card */
	/* Of a page of packages, else NULL. Each has an object for each store and package: the first with
	 * `count`, `uses` and `principal`, the second with the `largest` principal. */
	json_t *packages, *largest_packages;
};

struct import_page {
	const char *by, *reason;
	const char *store; /* whose money moves now; NULL: that of all */
	bool is_dry_run, is_again;
	size_t n;
	struct import_row rows[IMPORT_PAGE];
	struct import_package packages[IMPORT_PAGE];

	/* Runs just before the page is written. An error stops the page, and goes to done(). May be
	 * NULL. */
	int (*permit)(struct import_page *p, const struct import_sums *sums);

	/* Runs once, as book_op.done. If err is 0, it takes `items`, which has one item for each
	 * row. */
	void (*done)(struct import_page *p, int err, const char *message, json_t *items);
};

/* Import p->rows, or p->packages. Both borrow p until its done(). */
void import_page(struct hqd *h, struct import_page *p);
void import_packages(struct hqd *h, struct import_page *p);

#endif
