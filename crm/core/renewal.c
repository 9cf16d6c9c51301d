#include "crm/core/renewal.h"

#include <stddef.h>

#include "common/core/ledger/account.h"

#define HOUR_S INT64_C(3600)
#define DAY_S (24 * HOUR_S)
#define OPENS_S (9 * HOUR_S)
#define CLOSES_S (21 * HOUR_S)
#define FRESH_S 900 /* how long a quote counts for a charge */
#define MAX_ATTEMPTS 3
#define NOTICE_SPARE_DAYS 2 /* a notice that is this late does not delay the charge */

/* The gateways' rules */
#define WECHAT_FROM_DAYS 2 /* after its notice */
#define WECHAT_UNTIL_DAYS 8
#define ALIPAY_EARLY_DAYS 5 /* before its next date */
#define ALIPAY_LAST_DAY 28

struct moment {
	int64_t now_s;
	int32_t today, notice_days;
};

static int32_t later(int32_t a, int32_t b)
{
	return a > b ? a : b;
}

int32_t renewal_first_day(int32_t paid_until, int32_t today, int32_t notice_days)
{
	return later(paid_until, today + notice_days);
}

int32_t renewal_alipay_day(int32_t day)
{
	int32_t month = day / 31; /* since 1970; at most the true one */

	while (month_start(1970 + (month + 1) / 12, (month + 1) % 12 + 1) <= day)
		month++;
	if (day - month_start(1970 + month / 12, month % 12 + 1) < ALIPAY_LAST_DAY)
		return day;
	return month_start(1970 + (month + 1) / 12, (month + 1) % 12 + 1);
}

static struct renewal_decision act(enum renewal_action action, int64_t amount, int32_t day)
{
	return (struct renewal_decision){ .action = action, .amount = amount, .day = day };
}

/* Until the hours next begin (RN8). */
static struct renewal_decision wait(const struct moment *m, int32_t day, const char *reason)
{
	int64_t opens_s = m->today * DAY_S + OPENS_S;

	return (struct renewal_decision){ .action = RENEWAL_WAIT,
					  .reason = reason,
					  .day = day,
					  .wake_s = m->now_s < opens_s ? opens_s :
									 opens_s + DAY_S };
}

/* Do this if its day has come, and the hours allow it. `due` is the day of the next attempt. */
static struct renewal_decision act_from(const struct moment *m, int32_t from, int32_t due,
					enum renewal_action action, int64_t amount)
{
	if (m->today < from || m->now_s % DAY_S < OPENS_S || m->now_s % DAY_S >= CLOSES_S)
		return wait(m, due, NULL);
	return act(action, amount, due);
}

static bool is_fresh(const struct moment *m, int64_t at_s)
{
	return at_s <= m->now_s && m->now_s - at_s < FRESH_S;
}

static const char *why_ended(const struct renewal *r, const struct moment *m)
{
	if (r->is_cancelled)
		return "cancelled";
	if (r->is_superseded)
		return "merged";
	if (r->has_other_plan)
		return "other_plan";
	if (r->is_refunded)
		return "refunded";
	if (r->is_pending)
		return NULL;
	if (m->today > r->paid_until + RENEWAL_EXPIRY_DAYS)
		return "expired";
	return r->n_failures >= MAX_ATTEMPTS && !r->is_paid ? "payment_failed" : NULL;
}

/* A callback may never come, so we ask each minute at first, and then hourly for a day. */
static struct renewal_decision await_signature(const struct renewal *r, const struct moment *m)
{
	int64_t asked_s = r->checked_s > r->agreed_s ? r->checked_s : r->agreed_s;
	int64_t due_s = asked_s + (asked_s - r->agreed_s < 600 ? 60 : HOUR_S);

	if (asked_s - r->agreed_s >= DAY_S)
		return (struct renewal_decision){ .action = RENEWAL_END, .reason = "not_signed" };
	if (m->now_s >= due_s || m->now_s < asked_s)
		return act(RENEWAL_CHECK, 0, 0);
	return (struct renewal_decision){ .action = RENEWAL_WAIT, .wake_s = due_s };
}

/* The day of the next attempt, before the notice and the gateway have their say. */
static int32_t planned_day(const struct renewal *r, const struct moment *m)
{
	int32_t day = later(r->paid_until, m->today);

	if (r->n_failures == 0)
		return day;
	return later(later(day, r->last_failure_day + 1),
		     r->first_failure_day + (r->n_failures == 1 ? 1 : 3));
}

/* The attempt's day has come. A check counts for the whole day: if it expired like a quote, then with long queues each
 * of the two would expire while the subscription waits for the other. */
static struct renewal_decision charge_gateway(const struct renewal *r, const struct moment *m)
{
	if (r->checked_s / DAY_S != m->today)
		return act_from(m, m->today, m->today, RENEWAL_CHECK, 0);
	if (r->method == RENEWAL_ALIPAY && r->next_day < m->today)
		return act(RENEWAL_MOVE, 0, renewal_alipay_day(m->today));
	if (r->method == RENEWAL_ALIPAY && r->next_day > m->today + ALIPAY_EARLY_DAYS)
		return wait(m, r->next_day - ALIPAY_EARLY_DAYS, NULL);
	if (!is_fresh(m, r->quoted_s))
		return act_from(m, m->today, m->today, RENEWAL_QUOTE, 0);
	if (r->quoted_price > r->price) /* ONLINE does not have the newest rules yet */
		return (struct renewal_decision){ .action = RENEWAL_WAIT,
						  .reason = "payable_changed",
						  .day = m->today,
						  .wake_s = m->now_s + HOUR_S };
	return act_from(m, m->today, m->today, RENEWAL_CHARGE, r->quoted_price);
}

/* The member has a notice that allows a charge on the day `due`. */
static struct renewal_decision charge(const struct renewal *r, const struct moment *m, int32_t due)
{
	if (r->method == RENEWAL_STORED_VALUE)
		return act_from(m, due, due, RENEWAL_CHARGE, r->price);
	if (r->method == RENEWAL_EXTERNAL)
		return act_from(m, due, due, RENEWAL_HAND_OVER, r->price);

	if (r->method == RENEWAL_WECHAT) { /* it takes no new notice while the last one is valid */
		if (due > r->announced_day + WECHAT_UNTIL_DAYS)
			return act_from(m,
					later(due - WECHAT_FROM_DAYS,
					      r->announced_day + WECHAT_UNTIL_DAYS + 1),
					due, RENEWAL_ANNOUNCE, r->notice_price);
		due = later(due, r->announced_day + WECHAT_FROM_DAYS);
	}
	return m->today < due ? wait(m, due, NULL) : charge_gateway(r, m);
}

/* The rules do not offer what the member has agreed to. They may do so again, so the subscription stays. */
static const char *why_held(const struct renewal *r)
{
	if (r->price == 0)
		return "plan_removed";
	return r->price > r->agreed_price ? "price_raised" : NULL;
}

static struct renewal_decision renew(const struct renewal *r, const struct moment *m)
{
	int32_t from = r->paid_until - m->notice_days - NOTICE_SPARE_DAYS;
	int32_t due = planned_day(r, m),
		after_new = renewal_first_day(due, m->today, m->notice_days);
	const char *hold = why_held(r);

	if (hold != NULL)
		return r->is_warned || m->today < from ? wait(m, 0, hold) :
							 act(RENEWAL_WARN, r->price, 0);
	if (r->n_failures > 0 && !r->is_warned)
		return act(RENEWAL_WARN, r->price, due);

	due = later(due, r->notice_day + m->notice_days);
	if (r->notice_day <= m->today && due <= r->notice_day + RENEWAL_NOTICE_MAX_DAYS &&
	    r->price <= r->notice_price)
		return charge(r, m, due);
	if (r->is_queued || r->queued_day == m->today)
		return wait(m, after_new, NULL);
	return act_from(m, from, after_new, RENEWAL_NOTIFY, r->price);
}

struct renewal_decision renewal_decide(const struct renewal *r, int32_t notice_days, int64_t now_s)
{
	const struct moment m = { now_s, (int32_t)(now_s / DAY_S),
				  later(notice_days, r->agreed_notice_days) };
	const char *reason = why_ended(r, &m);

	if (r->is_ended)
		return act(RENEWAL_TERMINATE, 0, 0);
	if (reason != NULL)
		return (struct renewal_decision){ .action = RENEWAL_END, .reason = reason };
	if (r->is_doubted)
		return act(RENEWAL_CHECK, 0, 0);
	if (r->is_unsigned)
		return await_signature(r, &m);
	if (r->is_pending || r->is_paid)
		return wait(&m, 0, NULL);
	return renew(r, &m);
}
