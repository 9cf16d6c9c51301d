/* Passes a host's question about its online orders on to trib-crm, and sends the hosts trib-crm's notices.
 *
 * HQ adds the host's node and incarnation, so a host gets and changes only its own orders. HQ keeps nothing of a
 * question. It may drop one, because the host repeats it. */
#ifndef TRIB_HQ_ORDER_QUESTIONS_H
#define TRIB_HQ_ORDER_QUESTIONS_H

#include "hq/io/hqd.h"
#include "member.pb-c.h"

/* See hq_up.orders_asked. */
void order_questions_on_ask(struct hqd *h, struct hq_stream *from, const Trib__V1__MemberAsk *ask,
			    counter_answered *done, void *ctx);

#endif
