/* Passes a host's question about a store payment on to trib-crm, and signs the answer.
 *
 * HQ adds the store and its merchant, so a host can choose neither. HQ keeps nothing of a question, and
 * logs nothing of it (SP1). It may drop one, because the host repeats it. */
#ifndef TRIB_HQ_PAYMENT_QUESTIONS_H
#define TRIB_HQ_PAYMENT_QUESTIONS_H

#include "hq/io/hqd.h"

/* See hq_up.payment_asked. */
void payment_questions_on_want(struct hqd *h, struct hq_stream *s, const Trib__V1__Want *w);

#endif
