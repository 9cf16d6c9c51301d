/* Issues counted coupons (common/core/till/coupon.h): by key for users and programs, and by code for tills.
 *
 *   the API ── a page of keys ──┐
 *   ask.c ── a code ──> one key ┴──> job: read, judge, one entry for each coupon ──> trib.issue_coupons()
 *
 * Jobs run one at a time (cards_private.h), so no count can change between its reading and its use. A
 * coupon's entry has its key, and comes back after a restore as all decisions about cards do.
 *
 * A caller's keys have no spaces. Those of claims do: "code RULE SERIAL", or "claim STORE ORDER_NO" for a
 * public code. */
#ifndef TRIB_HQ_COUPONS_H
#define TRIB_HQ_COUPONS_H

#include "common/core/till/coupon.h"
#include "hq/io/cards/cards_private.h"

#define COUPON_PAGE 500
#define COUPON_KEY_MAX 128
#define COUPON_SERIAL_MAX 0xffffff
#define COUPON_CODE_BYTES 20 /* four groups of four characters, with hyphens and NUL */

struct coupon_request {
	uint8_t id[ACCOUNT_ID_BYTES]; /* an account, or the hash of a card */
	const char *key;

	/* The result. The lot and its last day are set if the coupon was issued, now or before. */
	enum coupon_outcome outcome;
	uint8_t account[ACCOUNT_ID_BYTES]; /* that remains after merges; zero if it is unknown */
	int64_t lot;
	int32_t last_day;
};

/* All texts and items are borrowed until done(). */
struct coupon_page {
	const char *rule;
	const char *by, *reason; /* or NULL */
	const Trib__V1__Want *claim; /* of a till; NULL: nobody waits, so the page yields to tills */
	size_t n; /* 1 to COUPON_PAGE */
	struct coupon_request *items;

	/* If this is set, new coupons count against the quota `coupons` of the user `by`. It is called if
	 * the page's n_new do not fit. If it returns false, the page fails and issues nothing. */
	bool (*may_exceed)(struct coupon_page *p, int64_t n_new);

	/* As book_op.done, and never at once. The items have their results if err is 0. */
	void (*done)(struct coupon_page *p, int err, const char *message);
	bool is_rule_known; /* for done(): it is in force, or has had coupons */

	/* coupons.c's own */
	struct card_job job;
	struct rule_issue issue;
	bool has_issue;
	int64_t now_s;
};

/* The rule book by which HQ issues coupons now, or NULL. It is valid until the event loop goes on. */
const struct rule_book *coupons_book(const struct hqd *h);

/* The time by the chain's time zone, as the times of rules are. */
int64_t coupons_now_s(void);

/* Issue a page of coupons in one transaction. The page must stay valid until its done(). While
 * recovery_is_restored(), the caller must wait, because a region may know of a key that the books lack. */
void coupons_issue(struct hqd *h, struct coupon_page *p);

/* For a job that judges more than coupons do (rewards.c). coupons_prepare() returns the parameter of
 * trib.coupon_cases(), as a new object. The job's rows begin with that function's COUPON_COLUMNS columns. */
#define COUPON_COLUMNS 9
json_t *coupons_prepare(const struct hqd *h, struct coupon_page *p);

/* Whether two of these rows are of one member: they have the same account or the same phone number (IC21). */
bool coupons_is_same_member(const PGresult *rows, int i, int k);

/* Judge the page's i-th item, and issue its coupon as this reward if it may have one. n_new counts the coupons that
 * the page has issued. The page must have no key twice, and no item may be COUPON_ISSUED before it is judged. */
void coupons_issue_reward(struct coupon_page *p, const PGresult *rows, int i, int64_t n_new,
			  Trib__V1__Reward *reward, struct card_batch *b);

/* Write the rule's single-use code with this serial number, from 1 to COUPON_SERIAL_MAX. */
void coupons_make_code(const struct hqd *h, const char *rule, uint32_t serial,
		       char ret[COUPON_CODE_BYTES]);

/* Find the rule in force that a typed code is of. Returns its id, valid as coupons_book() is, or NULL.
 * *ret_serial is 0 for a public code. */
const char *coupons_find_code(const struct hqd *h, const char *typed, uint32_t *ret_serial);

#endif
