/* Quotes and sells a membership at the store ONLINE. Both calls are as till_client_call(), and borrow the order.
 *
 * A quote answers 200 with `payable`, `membership` (`first_day`, `last_day`) and `approvable`; if that is false, `why`
 * has the code that the sale would get. Some refusals come as an error instead. A sale answers 201 with `txn`, also
 * when it is repeated. A refused sale leaves its order number free. The codes:
 *
 *   insufficient_balance  the account has too little
 *   insufficient_here     an offline store holds the value; a quote cannot foresee this
 *   store_limit_reached   ONLINE's daily limit, or its quota `fetched`, or HQ allows no such renewal; a quote
 *                         foresees only the first
 *   hq_unreachable        (503) HQ has not answered
 *   tier_earned           the member has the plan's tier for ever
 *   payable_changed       the plan's price is not `price`
 *   no_rule               the plan is not on sale, or not on these `terms`
 *   pin_required          the order has no PIN, and the renewal mandate (RN6) does not cover it
 *   order_conflict        another request has made a sale under this number
 *   card_blocked, pin_wrong, pin_locked, pin_not_set, order_cancelled, unknown_account */
#ifndef TRIB_CRM_MEMBERSHIP_ORDER_H
#define TRIB_CRM_MEMBERSHIP_ORDER_H

#include "crm/io/online/till_client.h"

struct membership_order {
	const char *account; /* in base32 */
	const char *plan;
	json_t *terms; /* to which the member has agreed, as a quote has them; NULL: any */
	const char *tender; /* "wechat", "alipay" or "stored_value" */

	/* Only a sale has these. */
	const char *order_no;
	int64_t price; /* fen */
	const char *payment_ref; /* the gateway's number; NULL with stored value */
	const char *pin; /* or NULL */
};

/* Ask whether the account can buy the plan now, and at which price. With stored value, this asks about a renewal. */
void membership_order_quote(struct crmd *d, const struct membership_order *o, http_done *done,
			    void *ctx);

void membership_order_sell(struct crmd *d, const struct membership_order *o, http_done *done,
			   void *ctx);

/* The code of either call's parsed answer: "" if the sale is or would be made, and "online_unreachable" if `answer` is
 * NULL or not the agent's. Borrowed from the answer, or static. */
const char *membership_order_code(const json_t *answer);

#endif
