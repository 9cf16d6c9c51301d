/* Explores every state of one online order, with the host's real core.
 *
 * Once trib-crm has sent a request, it may arrive at any later time, any number of times, or never. The gateway pays or
 * fails, time passes, the price changes, HQ books, staff act on two lanes, and the host is replaced once, with or
 * without its last entries. Each step must keep OD1 to OD7, and from each state the order must be able to end with
 * the customer having paid exactly if it was made. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>

#include "store-agent/core/online_order.h"

#define NUMBER "OD000000000000000000000001"
#define SLOTS (1u << 18)

struct host {
	struct online_order order;
	enum order_payment payment;
	uint64_t seq, booked_seq;
	uint64_t refund_seq; /* of the entry that has refunded all; or 0 */
};

struct world {
	struct host old, host; /* `old` is fenced, once there is one */
	uint32_t incarnation;
	bool has_wallet, starts_automatically;
	bool is_late, is_two_days_later, has_new_price;
	bool has_sent_cancel;
	bool is_paid; /* at the gateway */
	bool is_voided;
	bool is_sold, is_refunded; /* by the entries that are not lost */
	bool was_closed;
	bool is_at_risk; /* a manager has served it, or a user with `refund` has taken it back */
	bool is_made;
};

enum event {
	SEND_CANCEL,
	GET_PLACE,
	GET_CANCEL,
	GET_TAKE_OVER,
	PAY,
	LEARN_PAID,
	LEARN_FAILED,
	WORK,
	BOOK,
	BECOME_LATE,
	PASS_TWO_DAYS,
	CHANGE_PRICE,
	START_ON_LANE_1,
	START_ON_LANE_2,
	START_BY_MANAGER,
	START_ON_OLD_HOST,
	SERVE,
	MAKE_READY,
	COLLECT,
	CANCEL_BY_SELLER,
	CANCEL_BY_REFUNDER,
	REFUND_A_LINE,
	REFUND_ELSEWHERE,
	REPLACE_HOST,
	N_EVENTS
};

static bool is_known(const struct host *h)
{
	return h->order.number[0] != '\0';
}

static struct order_context context_of(const struct world *w, const struct host *h)
{
	return (struct order_context){ .now_ms = 1 + w->is_late * ONLINE_ORDER_LATE_MS,
				       .day = 2 * w->is_two_days_later,
				       .booked_seq = h->booked_seq,
				       .is_replaced = h == &w->old,
				       .starts_automatically = w->starts_automatically };
}

static void after_closing(struct world *w)
{
	assert_false(w->is_sold && w->incarnation == 1);
	w->is_voided |= w->host.payment != ORDER_PAYMENT_NONE;
	w->was_closed = true;
}

static void close_order(struct world *w, const char *reason)
{
	if (online_order_close(&w->host.order, reason, 1))
		after_closing(w);
}

static void sell(struct world *w, bool is_served)
{
	struct host *h = &w->host;

	if (online_order_judge_sale(&h->order, is_served, context_of(w, h).now_ms) != CODE_OK)
		return;
	if (w->has_new_price) { /* OD1 */
		close_order(w, "payable_changed");
		return;
	}
	assert_false(w->is_sold || w->was_closed || w->is_voided); /* OD2 */
	assert_true(is_served || (!w->is_late && w->is_paid == w->has_wallet)); /* OD3 */
	online_order_on_sale(&h->order, w->incarnation, ++h->seq, 1);
	w->is_sold = true;
	w->is_at_risk |= is_served;
}

static void after_start(struct world *w, bool is_manager)
{
	const struct online_order *o = &w->host.order;

	assert_true(is_manager || o->is_inherited || o->sale_seq <= w->host.booked_seq); /* OD4 */
	assert_true(!w->is_made || o->is_inherited); /* OD5; staff check an inherited one */
	assert_true(w->is_sold && !w->is_refunded); /* OD6, OD7 */
	w->is_at_risk |= is_manager;
	w->is_made = true;
}

static void start(struct world *w, uint32_t lane, bool is_manager)
{
	struct online_order *o = &w->host.order;
	struct order_context at = context_of(w, &w->host);
	uint32_t winner = o->started_lane;

	if (!is_known(&w->host) ||
	    online_order_act(o, ORDER_ACT_START, lane, is_manager, &at) != CODE_OK)
		return;
	assert_true(winner == 0 || winner == lane); /* OD5 */
	if (winner == 0)
		after_start(w, is_manager);
}

static void work(struct world *w)
{
	struct host *h = &w->host;
	struct order_context at = context_of(w, h);
	enum order_state before = h->order.state;
	enum order_work what = is_known(h) ? online_order_work(&h->order, h->payment, &at) :
					     ORDER_WORK_NONE;

	if (what == ORDER_WORK_SELL) {
		sell(w, false);
	} else if (h->order.state == ORDER_CLOSED && before != ORDER_CLOSED) {
		assert_int_not_equal(h->payment, ORDER_PAYMENT_PENDING); /* OD3 */
		after_closing(w);
	} else if (h->order.state == ORDER_PREPARING && before == ORDER_PLACED) {
		after_start(w, false);
	}
}

static void cancel(struct world *w, enum order_canceller by)
{
	struct host *h = &w->host;

	if (online_order_judge_cancel(&h->order, by) != CODE_OK)
		return;
	assert_true(by == ORDER_BY_REFUNDER || !w->is_made); /* OD5 */
	assert_false(w->is_refunded);
	online_order_on_refund(&h->order, h->refund_seq = ++h->seq, 2, true, "by_store", 1);
	assert_int_equal(h->order.state, ORDER_CANCELLED);
	assert_false(online_order_is_handed_over(&h->order)); /* OD6 */
	w->is_refunded = true;
	w->is_at_risk |= by == ORDER_BY_REFUNDER;
}

static void get_cancel(struct world *w)
{
	(void)online_order_create(&w->host.order, NUMBER, 0);
	close_order(w, "customer");
	cancel(w, ORDER_BY_CUSTOMER);
}

/* What HQ has not booked is lost. Finance voids a payment that the books do not use. */
static void replace_host(struct world *w)
{
	w->is_sold &= w->host.order.sale_seq <= w->host.booked_seq;
	w->is_refunded &= w->host.refund_seq <= w->host.booked_seq;
	w->is_voided |= !w->is_sold;
	w->old = w->host;
	w->old.seq = w->old.booked_seq = w->old.refund_seq = w->old.order.entry_seq = 0;
	w->old.order.refunded = 0;
	w->old.order.started_lane = w->old.order.started_lane != 0;
	w->has_new_price = true; /* from now on, neither changes anything */
	w->is_late = true;
	memset(&w->host, 0, sizeof(w->host));
	w->incarnation = 2;
}

static void act(struct world *w, enum order_act what)
{
	struct order_context at = context_of(w, &w->host);

	if (is_known(&w->host) && online_order_act(&w->host.order, what, 1, false, &at) == CODE_OK)
		w->is_made = true; /* staff may find that an inherited order is made already */
}

static void start_on_old_host(struct world *w)
{
	struct order_context at = context_of(w, &w->old);
	struct online_order o = w->old.order;

	assert_int_equal(online_order_work(&o, w->old.payment, &at), ORDER_WORK_NONE);
	(void)online_order_act(&o, ORDER_ACT_START, 3, true, &at);
	assert_int_equal(o.version, w->old.order.version); /* OD7 */
}

static void apply(struct world *w, enum event event)
{
	struct host *h = &w->host;
	bool is_pending = h->payment == ORDER_PAYMENT_PENDING, is_first = w->incarnation == 1;

	w->has_sent_cancel |= event == SEND_CANCEL;
	w->is_late |= event == BECOME_LATE || event == PASS_TWO_DAYS;
	w->is_two_days_later |= event == PASS_TWO_DAYS;
	w->has_new_price |= event == CHANGE_PRICE;
	w->is_paid |= event == PAY &&
		      (h->payment != ORDER_PAYMENT_NONE || w->old.payment != ORDER_PAYMENT_NONE);
	if (event == GET_PLACE && is_first && online_order_create(&h->order, NUMBER, 0))
		h->payment = w->has_wallet ? ORDER_PAYMENT_PENDING : ORDER_PAYMENT_NONE;
	else if (event == GET_CANCEL && w->has_sent_cancel && (is_first || is_known(h)))
		get_cancel(w);
	else if (event == GET_TAKE_OVER && !is_first && !is_known(h) && w->is_sold &&
		 !w->is_refunded && !online_order_is_handed_over(&w->old.order))
		online_order_inherit(&h->order, NUMBER, 1, w->old.order.sale_seq, 1);
	else if (event == LEARN_PAID && is_pending && w->is_paid)
		h->payment = ORDER_PAYMENT_PAID;
	else if (event == LEARN_FAILED && is_pending)
		h->payment = ORDER_PAYMENT_FAILED;
	else if (event == WORK)
		work(w);
	else if (event == BOOK)
		h->booked_seq = h->seq;
	else if (event >= START_ON_LANE_1 && event <= START_BY_MANAGER)
		start(w, event == START_ON_LANE_2 ? 2 : 1, event == START_BY_MANAGER);
	else if (event == START_ON_OLD_HOST && is_known(&w->old))
		start_on_old_host(w);
	else if (event == SERVE && is_pending)
		sell(w, true);
	else if (event == MAKE_READY || event == COLLECT)
		act(w, event == COLLECT ? ORDER_ACT_COLLECT : ORDER_ACT_READY);
	else if (event == CANCEL_BY_SELLER || event == CANCEL_BY_REFUNDER)
		cancel(w, event == CANCEL_BY_SELLER ? ORDER_BY_SELLER : ORDER_BY_REFUNDER);
	else if (event == REFUND_A_LINE && online_order_is_open(&h->order) &&
		 h->order.refunded == 0)
		online_order_on_refund(&h->order, ++h->seq, 1, false, "", 1);
	else if (event == REFUND_ELSEWHERE && h->order.sale_seq != 0 &&
		 !online_order_is_open(&h->order))
		assert_true(w->is_refunded || online_order_is_handed_over(&h->order)); /* OD6 */
	else if (event == REPLACE_HOST && is_first)
		replace_host(w);
	assert_true(!w->was_closed || w->incarnation == 2 ||
		    h->order.state == ORDER_CLOSED); /* OD2 */
}

/* From now on no message is lost, the customer pays no more, and staff do their work. */
static void assert_can_end(struct world w)
{
	static const enum event steps[] = { GET_TAKE_OVER, LEARN_PAID,      LEARN_FAILED, WORK,
					    BOOK,          START_ON_LANE_1, MAKE_READY,   COLLECT };
	bool has_paid;

	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++)
		apply(&w, steps[i]);
	assert_true(!is_known(&w.host) || w.host.order.state > ORDER_READY);
	has_paid = !w.is_refunded && (w.has_wallet ? w.is_paid && !w.is_voided : w.is_sold);
	assert_true(has_paid == w.is_made || (w.is_made && w.is_at_risk));
}

/* ---- the search ---- */

struct search {
	struct world *worlds; /* in the order in which they were found */
	uint32_t *slots; /* 0, or 1 + an index of `worlds` */
	uint32_t n;
};

/* Nothing is decided by these, so they would only multiply the states. */
static void forget_history(struct online_order *o)
{
	o->version = 0;
	o->started_ms = o->ready_ms = o->ended_ms = 0;
	memset(o->reason, 0, sizeof(o->reason));
}

/* A world is copied only as a whole, so its padding stays zero. */
static void visit(struct search *s, const struct world *w)
{
	uint32_t hash = 2166136261u;

	for (size_t i = 0; i < sizeof(*w); i++)
		hash = (hash ^ ((const uint8_t *)w)[i]) * 16777619u;
	for (hash %= SLOTS; s->slots[hash] != 0; hash = (hash + 1) % SLOTS) {
		if (memcmp(&s->worlds[s->slots[hash] - 1], w, sizeof(*w)) == 0)
			return;
	}
	assert_true(s->n < SLOTS / 2);
	memcpy(&s->worlds[s->n], w, sizeof(*w));
	s->slots[hash] = ++s->n;
}

static void no_order_of_events_loses_money_or_makes_an_order_twice(void **state)
{
	struct search s = { calloc(SLOTS / 2, sizeof(struct world)),
			    calloc(SLOTS, sizeof(uint32_t)), 0 };
	unsigned reached = 0;
	struct world w;

	(void)state;
	for (int i = 0; i < 4; i++) {
		memset(&w, 0, sizeof(w));
		w.incarnation = 1;
		w.has_wallet = i & 1;
		w.starts_automatically = i & 2;
		visit(&s, &w);
	}
	for (uint32_t i = 0; i < s.n; i++) {
		reached |= 1u << s.worlds[i].host.order.state;
		assert_can_end(s.worlds[i]);
		for (int event = 0; event < N_EVENTS; event++) {
			memcpy(&w, &s.worlds[i], sizeof(w));
			apply(&w, (enum event)event);
			forget_history(&w.host.order);
			visit(&s, &w);
		}
	}
	print_message("# %u states\n", s.n);
	assert_int_equal(reached, (1u << (ORDER_CLOSED + 1)) - 1);
	free(s.worlds);
	free(s.slots);
}

static void hours_may_pass_midnight_and_include_their_last_minute(void **state)
{
	static const uint16_t hours[14] = { [6] = 1080, [7] = 1560 }; /* Thursday, as 1970-01-01 */

	(void)state;
	assert_false(pickup_is_within_hours(hours, 1089, 10));
	assert_true(pickup_is_within_hours(hours, 1090, 10));
	assert_true(pickup_is_within_hours(hours, 1560, 10));
	assert_false(pickup_is_within_hours(hours, 1561, 10));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_order_of_events_loses_money_or_makes_an_order_twice),
		cmocka_unit_test(hours_may_pass_midnight_and_include_their_last_minute),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
