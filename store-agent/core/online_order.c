#include "store-agent/core/online_order.h"

#include <assert.h>
#include <string.h>

#define TO(state) (1u << ORDER_##state)

static const struct {
	const char *name;
	unsigned moves;
} states[] = {
	[ORDER_UNPAID] = { "unpaid", TO(PLACED) | TO(CLOSED) },
	[ORDER_PLACED] = { "placed", TO(PREPARING) | TO(CANCELLED) },
	[ORDER_PREPARING] = { "preparing", TO(READY) | TO(CANCELLED) },
	[ORDER_READY] = { "ready", TO(COLLECTED) | TO(UNCOLLECTED) | TO(CANCELLED) },
	[ORDER_COLLECTED] = { "collected", 0 },
	[ORDER_UNCOLLECTED] = { "uncollected", 0 },
	[ORDER_CANCELLED] = { "cancelled", 0 },
	[ORDER_CLOSED] = { "closed", 0 },
};

const char *online_order_state_name(enum order_state state)
{
	return states[state].name;
}

static void set_text(char *to, size_t cap, const char *text)
{
	memset(to, 0, cap);
	memcpy(to, text, strnlen(text, cap - 1));
}

/* False: the state has no such move. */
static bool move(struct online_order *o, enum order_state to, const char *reason, int64_t now_ms)
{
	if ((states[o->state].moves & 1u << to) == 0)
		return false;
	o->state = to;
	o->version++;
	set_text(o->reason, sizeof(o->reason), reason);
	if (to == ORDER_READY)
		o->ready_ms = now_ms;
	if (states[to].moves == 0)
		o->ended_ms = now_ms;
	return true;
}

bool online_order_create(struct online_order *o, const char *number, int64_t confirmed_ms)
{
	if (o->number[0] != '\0')
		return false;
	*o = (struct online_order){ .version = 1, .confirmed_ms = confirmed_ms };
	set_text(o->number, sizeof(o->number), number);
	return true;
}

bool online_order_close(struct online_order *o, const char *reason, int64_t now_ms)
{
	return move(o, ORDER_CLOSED, reason, now_ms);
}

static bool is_late(const struct online_order *o, int64_t now_ms)
{
	return now_ms - o->confirmed_ms > ONLINE_ORDER_LATE_MS;
}

enum order_work online_order_work(struct online_order *o, enum order_payment payment,
				  const struct order_context *at)
{
	uint32_t version = o->version;

	if (at->is_replaced)
		return ORDER_WORK_NONE;
	if (o->state == ORDER_UNPAID && payment == ORDER_PAYMENT_FAILED)
		(void)online_order_close(o, "not_paid", at->now_ms);
	else if (o->state == ORDER_UNPAID && payment == ORDER_PAYMENT_PENDING)
		return ORDER_WORK_NONE;
	else if (o->state == ORDER_UNPAID && is_late(o, at->now_ms))
		(void)online_order_close(o, "late", at->now_ms);
	else if (o->state == ORDER_UNPAID)
		return ORDER_WORK_SELL;
	else if (o->state == ORDER_PLACED && at->starts_automatically && at->now_ms >= o->due_ms)
		(void)online_order_act(o, ORDER_ACT_START, ONLINE_ORDER_LANE, false, at);
	else if (o->state == ORDER_READY && at->day > o->pickup_day + 1)
		(void)move(o, ORDER_UNCOLLECTED, "", at->now_ms);
	return o->version != version ? ORDER_WORK_SAVE : ORDER_WORK_NONE;
}

enum code online_order_judge_sale(const struct online_order *o, bool is_served, int64_t now_ms)
{
	if (o->number[0] == '\0' || o->state != ORDER_UNPAID)
		return CODE_ORDER_CONFLICT;
	return is_late(o, now_ms) && !is_served ? CODE_ORDER_IN_PROGRESS : CODE_OK;
}

enum code online_order_judge_cancel(const struct online_order *o, enum order_canceller by)
{
	if (o->number[0] == '\0' || !online_order_is_open(o))
		return CODE_ORDER_CONFLICT;
	if (o->state == ORDER_PLACED || by == ORDER_BY_REFUNDER)
		return CODE_OK;
	return by == ORDER_BY_SELLER ? CODE_APPROVAL_REQUIRED : CODE_ORDER_CONFLICT;
}

bool online_order_refuse_cancel(struct online_order *o, const char *reason)
{
	if (o->state != ORDER_PLACED)
		return false;
	set_text(o->reason, sizeof(o->reason), reason);
	o->version++;
	return true;
}

void online_order_on_sale(struct online_order *o, uint32_t incarnation, uint64_t seq,
			  int64_t now_ms)
{
	bool has_moved = move(o, ORDER_PLACED, "", now_ms);

	assert(has_moved);
	o->sale_incarnation = incarnation;
	o->sale_seq = o->entry_seq = seq;
	o->sold_ms = now_ms;
}

void online_order_on_refund(struct online_order *o, uint64_t seq, int64_t refunded, bool is_all,
			    const char *reason, int64_t now_ms)
{
	o->entry_seq = seq;
	o->refunded = refunded;
	if (!is_all || !move(o, ORDER_CANCELLED, reason, now_ms))
		o->version++;
}

void online_order_inherit(struct online_order *o, const char *number, uint32_t incarnation,
			  uint64_t seq, int64_t sold_ms)
{
	(void)online_order_create(o, number, sold_ms);
	online_order_on_sale(o, incarnation, seq, sold_ms);
	(void)move(o, ORDER_PREPARING, "", sold_ms);
	o->entry_seq = 0;
	o->is_inherited = true;
}

static enum code start(struct online_order *o, uint32_t lane, bool is_manager,
		       const struct order_context *at)
{
	if (!online_order_awaits_start(o))
		return o->state == ORDER_PREPARING && o->started_lane == lane ? CODE_OK :
										CODE_ORDER_CONFLICT;
	if (at->is_replaced)
		return CODE_STORE_FENCED;
	if (!o->is_inherited && o->sale_seq > at->booked_seq && !is_manager)
		return CODE_APPROVAL_REQUIRED;
	if (!move(o, ORDER_PREPARING, "", at->now_ms))
		o->version++;
	o->started_lane = lane;
	o->started_ms = at->now_ms;
	return CODE_OK;
}

enum code online_order_act(struct online_order *o, enum order_act act, uint32_t lane,
			   bool is_manager, const struct order_context *at)
{
	enum order_state to = act == ORDER_ACT_READY ? ORDER_READY : ORDER_COLLECTED;

	if (act == ORDER_ACT_START)
		return start(o, lane, is_manager, at);
	return o->state == to || move(o, to, "", at->now_ms) ? CODE_OK : CODE_ORDER_CONFLICT;
}

bool online_order_is_handed_over(const struct online_order *o)
{
	return o->state == ORDER_COLLECTED || o->state == ORDER_UNCOLLECTED;
}
