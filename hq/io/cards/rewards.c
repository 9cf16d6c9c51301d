#include "hq/io/cards/rewards.h"

#include <stdio.h>
#include <string.h>

#include "hq/io/clock.h"

enum { /* the columns of trib.reward_cases() */
	ACCOUNT = COUPON_COLUMNS,
	IS_BLOCKED,
	N_GIVEN,
	PHONE_GIVEN_ON,
	GIVEN_ON,
	LAST_DAY,
	BONUS,
	POINTS,
	COUPON,
	KEY
};

static void read_earlier(struct reward_request *x, const PGresult *rows, int i)
{
	x->given_on = (int32_t)pg_int(rows, i, GIVEN_ON);
	x->last_day = pg_null(rows, i, LAST_DAY) ? LOT_NEVER : (int32_t)pg_int(rows, i, LAST_DAY);
	x->bonus = pg_int(rows, i, BONUS);
	x->points = pg_int(rows, i, POINTS);
	snprintf(x->coupon, sizeof(x->coupon), "%s", pg_text(rows, i, COUPON));
	snprintf(x->key, sizeof(x->key), "%s", pg_text(rows, i, KEY));
}

/* If the page has given the i-th item's member the reward already, repeat that result. */
static bool repeat_within_page(struct reward_page *p, int i)
{
	struct reward_request *x = &p->items[i];

	for (const struct reward_request *before = p->items; before < x; before++) {
		struct reward_request same;

		if (!before->is_new || memcmp(before->account, x->account, ACCOUNT_ID_BYTES) != 0)
			continue;
		same = *before;
		memcpy(same.id, x->id, ACCOUNT_ID_BYTES);
		same.is_new = false;
		*x = same;
		return true;
	}
	return false;
}

static bool is_member_in_page(const struct reward_page *p, const PGresult *rows, int i)
{
	for (int k = 0; k < i; k++) {
		if (p->items[k].is_new && coupons_is_same_member(rows, i, k))
			return true;
	}
	return false;
}

static void add_entry(const struct reward_page *p, struct reward_request *x,
		      Trib__V1__Reward *reward, struct card_batch *b)
{
	struct reward_entry parts;
	Trib__V1__Decision d;
	Trib__V1__Entry e;

	cards_begin_entry(b, x->account, &d, &e);
	d.by = (char *)(uintptr_t)p->by;
	d.reward = reward;
	x->last_day = reward_issue(&p->terms, p->today, &parts, &e);
	(void)cards_add_entry(b, &e);
}

/* The campaign allows the i-th item's reward. A coupon's rule may still refuse it. */
static void give(struct reward_page *p, const PGresult *rows, int i, int64_t n_new,
		 struct card_batch *b)
{
	Trib__V1__Reward reward = TRIB__V1__REWARD__INIT;
	const struct coupon_request *coupon = &p->coupon_items[i];
	struct reward_request *x = &p->items[i];

	reward.campaign = (char *)(uintptr_t)p->campaign;
	reward.day = p->today;
	reward.key = (char *)(uintptr_t)p->key;
	if (p->coupon == NULL) {
		add_entry(p, x, &reward, b);
	} else {
		coupons_issue_reward(&p->coupons, rows, i, n_new, &reward, b);
		x->last_day = coupon->last_day;
		if (coupon->outcome != COUPON_ISSUED) {
			x->refusal = coupon_outcome_name(coupon->outcome == COUPON_REPLAYED ?
								 COUPON_KEY_REUSED :
								 coupon->outcome);
			return;
		}
	}
	x->is_new = true;
	x->given_on = p->today;
	x->bonus = p->terms.bonus;
	x->points = p->terms.points;
	snprintf(x->coupon, sizeof(x->coupon), "%s", p->coupon != NULL ? p->coupon : "");
	snprintf(x->key, sizeof(x->key), "%s", p->key != NULL ? p->key : "");
}

static void judge(struct reward_page *p, const PGresult *rows, int i, int64_t n_new,
		  struct card_batch *b)
{
	struct reward_request *x = &p->items[i];
	bool is_in_page = is_member_in_page(p, rows, i);
	const struct reward_case c = {
		.is_known = pg_uuid(rows, i, ACCOUNT, x->account) == 0,
		.is_blocked = pg_bool(rows, i, IS_BLOCKED),
		.has_had = !pg_null(rows, i, GIVEN_ON),
		.had_on = (int32_t)pg_int(rows, i, GIVEN_ON),
		.has_phone_had = is_in_page || !pg_null(rows, i, PHONE_GIVEN_ON),
		.phone_had_on = is_in_page ? p->today : (int32_t)pg_int(rows, i, PHONE_GIVEN_ON),
		.today = p->today,
		.n_given = p->n_given + n_new
	};
	enum reward_outcome outcome = reward_judge(&p->terms, &c);

	if (c.is_known && repeat_within_page(p, i))
		return;
	if (outcome == REWARD_GIVEN)
		give(p, rows, i, n_new, b);
	else if (outcome == REWARD_REPLAYED)
		read_earlier(x, rows, i);
	else
		x->refusal = reward_outcome_name(outcome);
}

static void decide(void *ctx, const PGresult *rows, struct card_batch *b)
{
	struct reward_page *p = ctx;
	int64_t n_new = 0;

	if (PQntuples(rows) != (int)p->n || !p->may_give(p)) {
		b->err = ERR_STATE;
		return;
	}
	if (pg_int(rows, 0, N_GIVEN) > p->n_given)
		p->n_given = pg_int(rows, 0, N_GIVEN);
	for (int i = 0; i < (int)p->n; i++) {
		judge(p, rows, i, n_new, b);
		n_new += p->items[i].is_new;
	}
	p->n_given += n_new;
}

static void on_done(void *ctx, int err, const char *message)
{
	struct reward_page *p = ctx;

	p->done(p, err, message);
}

void rewards_give(struct hqd *h, struct reward_page *p)
{
	char account[ACCOUNT_TEXT_BYTES];
	json_t *page;

	p->today = hq_today();
	for (size_t i = 0; i < p->n; i++) {
		struct reward_request *x = &p->items[i];

		/* The keys that callers choose for coupons have no spaces, so none of them is this one. */
		account_format(x->id, account);
		snprintf(x->coupon_key, sizeof(x->coupon_key), "campaign %s %s %d", p->campaign,
			 account, p->today);
		p->coupon_items[i] = (struct coupon_request){ .key = x->coupon_key,
							      .outcome = COUPON_UNKNOWN_ACCOUNT };
		memcpy(p->coupon_items[i].id, x->id, ACCOUNT_ID_BYTES);
	}
	p->coupons = (struct coupon_page){ .rule = p->coupon != NULL ? p->coupon : "",
					   .by = p->by,
					   .n = p->n,
					   .items = p->coupon_items };
	page = coupons_prepare(h, &p->coupons);
	sqljson_set(page, json_pack("{s:s}", "campaign", p->campaign));
	p->coupons.job = (struct card_job){
		.sql = "SELECT * FROM ROWS FROM (trib.coupon_cases($1), trib.reward_cases($1))",
		.param = page,
		.is_bulk = true,
		.decide = decide,
		.done = on_done,
		.ctx = p
	};
	cards_submit(h, &p->coupons.job);
}
