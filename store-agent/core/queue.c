#include "store-agent/core/queue.h"

/* After this time, the member may well have topped up in another store. */
#define TOTAL_KNOWN_MS (INT64_C(24) * 3600 * 1000)

static int64_t left_of(int64_t limit, int64_t used)
{
	return limit > used ? limit - used : 0;
}

int64_t queue_left(const struct queue_sums *sums, int64_t store_limit)
{
	return left_of(store_limit, sums->amount + sums->lost);
}

bool queue_is_retried(const struct queued_order *o)
{
	return o->why == CODE_UNKNOWN_CARD || o->why == CODE_INSUFFICIENT_BALANCE ||
	       o->why == CODE_CARD_BLOCKED;
}

enum queue_refusal queue_judge(const struct queue_case *q, int64_t *ret_left)
{
	bool is_covered = q->is_known && q->total >= q->card.amount + q->amount;

	if (q->card.has_refused)
		return QUEUE_REFUSED_BEFORE;
	if (q->is_known && !is_covered && (q->is_home_or_usual || q->total_age_ms < TOTAL_KNOWN_MS))
		return QUEUE_TOO_LITTLE;
	*ret_left = left_of(q->card_limit, q->card.amount);
	if (q->amount > *ret_left)
		return QUEUE_CARD_QUOTA;
	*ret_left = queue_left(&q->sums, q->store_limit);
	if (q->amount > *ret_left)
		return QUEUE_STORE_QUOTA;
	if (q->sums.count >= QUEUE_MAX_ORDERS)
		return QUEUE_TOO_MANY;
	/* This comes last, so that no manager approves an order that is then refused. */
	return is_covered ? QUEUE_NOT_REFUSED : QUEUE_UNKNOWN_BALANCE;
}
