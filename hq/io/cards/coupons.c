#include "hq/io/cards/coupons.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/encode.h"
#include "common/io/time_zone.h"
#include "hq/io/clock.h"
#include "hq/io/members/member_vault.h"
#include "hq/io/sealing.h"

#define DAY_S 86400
#define CODE_PURPOSE "trib.coupon-code.v1"
#define SERIAL_BYTES 3
#define CODE_BYTES 10 /* the serial number, and 56 bits of the MAC */

const struct rule_book *coupons_book(const struct hqd *h)
{
	const struct published_rules *p = rule_sets_due(&h->rule_sets, hq_wall_ms());

	return p != NULL ? p->compiled.book : NULL;
}

int64_t coupons_now_s(void)
{
	int64_t now_ms = hq_wall_ms();

	return now_ms / 1000 + (int64_t)time_zone_offset_min(now_ms) * 60;
}

/* ---- issuing ---- */

enum { /* the columns of trib.coupon_cases() */
	ACCOUNT,
	IS_BLOCKED,
	LOT,
	LAST_DAY,
	IS_SAME,
	N_OF_MEMBER,
	N_ISSUED,
	QUOTA_LEFT,
	MEMBER_NO
};
_Static_assert(MEMBER_NO + 1 == COUPON_COLUMNS, "rewards.c reads the columns after these");

static int32_t day_of(const struct coupon_page *p)
{
	return (int32_t)(p->now_s / DAY_S);
}

/* The earlier item of the page that is issued under the i-th item's key, or NULL. */
static const struct coupon_request *find_same_key(const struct coupon_page *p, size_t i)
{
	for (size_t k = 0; k < i; k++) {
		if (p->items[k].outcome == COUPON_ISSUED &&
		    strcmp(p->items[k].key, p->items[i].key) == 0)
			return &p->items[k];
	}
	return NULL;
}

bool coupons_is_same_member(const PGresult *rows, int i, int k)
{
	return strcmp(pg_text(rows, i, MEMBER_NO), pg_text(rows, k, MEMBER_NO)) == 0;
}

/* Judge the i-th item. The n_new coupons that the page has issued before it count too. */
static void judge(struct coupon_page *p, const PGresult *rows, int i, int64_t n_new)
{
	struct coupon_request *x = &p->items[i];
	const struct coupon_request *same = find_same_key(p, (size_t)i);
	struct coupon_case c = { .issue = p->has_issue ? &p->issue : NULL,
				 .now_s = p->now_s,
				 .is_key_used = same != NULL || !pg_null(rows, i, LOT),
				 .is_same_request = pg_bool(rows, i, IS_SAME),
				 .is_known = pg_uuid(rows, i, ACCOUNT, x->account) == 0,
				 .is_blocked = pg_bool(rows, i, IS_BLOCKED),
				 .n_issued = pg_int(rows, i, N_ISSUED) + n_new,
				 .n_of_member = pg_int(rows, i, N_OF_MEMBER) };

	if (!c.is_known)
		memset(x->account, 0, sizeof(x->account));
	if (same != NULL)
		c.is_same_request = memcmp(same->account, x->account, ACCOUNT_ID_BYTES) == 0;
	for (int k = 0; k < i && p->issue.per_member > 0; k++)
		c.n_of_member += p->items[k].outcome == COUPON_ISSUED &&
				 coupons_is_same_member(rows, i, k);
	x->outcome = coupon_judge(&c);
	x->lot = pg_int(rows, i, LOT);
	x->last_day = pg_null(rows, i, LAST_DAY) ? LOT_NEVER : (int32_t)pg_int(rows, i, LAST_DAY);
}

static void add_entry(const struct coupon_page *p, struct coupon_request *x,
		      Trib__V1__Reward *reward, struct card_batch *b)
{
	struct coupon_entry parts;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	cards_begin_entry(b, x->account, &d, &e);
	d.request = (char *)(uintptr_t)x->key;
	d.by = (char *)(uintptr_t)p->by;
	d.reason = (char *)(uintptr_t)p->reason;
	d.reward = reward;
	if (p->claim != NULL) {
		d.has_store = e.has_lane = 1;
		d.store = b->store = p->claim->node;
		e.lane = p->claim->card_ask->lane;
	}
	x->last_day = coupon_last_day(&p->issue, day_of(p));
	coupon_issue(p->rule, day_of(p), x->last_day, &parts, &e);
	x->lot = parts.effect.lot;
	(void)cards_add_entry(b, &e);
}

/* Count the new coupons against the user's quota, in their own transaction. False: they may not be issued. */
static bool count(struct coupon_page *p, const PGresult *rows, int64_t n_new, struct card_batch *b)
{
	char n[24];

	if (!pg_null(rows, 0, QUOTA_LEFT) && n_new > pg_int(rows, 0, QUOTA_LEFT))
		return p->may_exceed(p, n_new);
	snprintf(n, sizeof(n), "%lld", (long long)n_new);
	down_op_statement(b->op, &(struct book_statement){
					 .sql = "SELECT trib.quota_take('coupons', 'user', $1, $2)",
					 .n_params = 2,
					 .values = { p->by, n },
					 .want_rows = 1 });
	return true;
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct coupon_page *p = ctx;
	int64_t n_new = 0;

	p->is_rule_known = p->has_issue || !pg_null(rows, 0, N_ISSUED);
	for (size_t i = 0; i < p->n; i++) {
		judge(p, rows, (int)i, n_new);
		n_new += p->items[i].outcome == COUPON_ISSUED;
	}
	if (n_new > 0 && p->may_exceed != NULL && !count(p, rows, n_new, b)) {
		b->err = ERR_STATE;
		return;
	}
	for (size_t i = 0; i < p->n; i++) {
		struct coupon_request *x = &p->items[i];
		const struct coupon_request *same =
			x->outcome == COUPON_REPLAYED ? find_same_key(p, i) : NULL;

		if (x->outcome == COUPON_ISSUED) {
			add_entry(p, x, NULL, b);
		} else if (same != NULL) {
			x->lot = same->lot;
			x->last_day = same->last_day;
		}
	}
}

void coupons_issue_reward(struct coupon_page *p, const PGresult *rows, int i, int64_t n_new,
			  Trib__V1__Reward *reward, struct card_batch *b)
{
	judge(p, rows, i, n_new);
	if (p->items[i].outcome == COUPON_ISSUED)
		add_entry(p, &p->items[i], reward, b);
}

static void on_done(void *ctx, int err, const char *message)
{
	struct coupon_page *p = ctx;

	p->done(p, err, message);
}

json_t *coupons_prepare(const struct hqd *h, struct coupon_page *p)
{
	const struct rule_issue *issue = coupon_rule(coupons_book(h), p->rule);
	json_t *items = json_array(), *page;

	p->has_issue = issue != NULL;
	p->issue = issue != NULL ? *issue : (struct rule_issue){ 0 };
	p->now_s = coupons_now_s();
	for (size_t i = 0; i < p->n; i++)
		sqljson_append(items, json_pack("{s:o, s:s}", "id", sqljson_uuid(p->items[i].id),
						"key", p->items[i].key));
	page = json_pack("{s:s, s:o, s:b, s:b, s:s*}", "rule", p->rule, "items", items, "is_claim",
			 p->claim != NULL, "is_card",
			 p->claim != NULL && p->claim->card_ask->has_card_sealed, "quota_of",
			 p->may_exceed != NULL ? p->by : NULL);
	if (p->issue.per_member > 0)
		sqljson_set(page, json_pack("{s:i}", "since",
					    budget_first_day(p->issue.every, day_of(p))));
	return page;
}

void coupons_issue(struct hqd *h, struct coupon_page *p)
{
	p->job = (struct card_job){ .sql = "SELECT * FROM trib.coupon_cases($1::jsonb)",
				    .param = coupons_prepare(h, p),
				    .is_bulk = p->claim == NULL,
				    .decide = decide,
				    .done = on_done,
				    .ctx = p };
	cards_submit(h, &p->job);
}

/* ---- codes ---- */

static void sign(const struct hqd *h, const char *rule, uint32_t serial, uint8_t ret[CODE_BYTES])
{
	uint8_t mac[SEALING_MAC_BYTES];
	char number[16];

	snprintf(number, sizeof(number), "%u", serial);
	sealing_mac(&h->keys, CODE_PURPOSE, (const char *const[]){ rule, number }, 2, mac);
	for (int i = 0; i < SERIAL_BYTES; i++)
		ret[i] = (uint8_t)(serial >> 8 * (SERIAL_BYTES - 1 - i));
	memcpy(ret + SERIAL_BYTES, mac, CODE_BYTES - SERIAL_BYTES);
}

void coupons_make_code(const struct hqd *h, const char *rule, uint32_t serial,
		       char ret[COUPON_CODE_BYTES])
{
	char text[BASE32_TEXT_BYTES(CODE_BYTES)];
	uint8_t code[CODE_BYTES];

	sign(h, rule, serial, code);
	base32_encode(code, sizeof(code), text);
	snprintf(ret, COUPON_CODE_BYTES, "%.4s-%.4s-%.4s-%.4s", text, text + 4, text + 8,
		 text + 12);
}

const char *coupons_find_code(const struct hqd *h, const char *typed, uint32_t *ret_serial)
{
	const struct rule_book *book = coupons_book(h);
	uint8_t code[CODE_BYTES], right[CODE_BYTES];
	char text[RULE_CODE_MAX + 1];
	const struct rule_issue *all;
	size_t n = rule_book_issues(book, &all);

	*ret_serial = 0;
	if (!coupon_code_normalize(typed, text))
		return NULL;
	for (size_t i = 0; i < n; i++) {
		if (strcmp(all[i].code, text) == 0)
			return rule_book_id(book, all[i].rule);
	}
	if (base32_decode(text, strlen(text), code, sizeof(code)) < 0)
		return NULL;
	*ret_serial = (uint32_t)code[0] << 16 | (uint32_t)code[1] << 8 | code[2];
	for (size_t i = 0; i < n && *ret_serial != 0; i++) {
		sign(h, rule_book_id(book, all[i].rule), *ret_serial, right);
		if (sodium_memcmp(code, right, sizeof(code)) == 0)
			return rule_book_id(book, all[i].rule);
	}
	return NULL;
}
