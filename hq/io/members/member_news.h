/* The worker that notifies stores, through their down logs, that members' records have changed or
 * were erased.
 *
 * It also deletes locked records when their day has come. */
#ifndef TRIB_HQ_MEMBER_NEWS_H
#define TRIB_HQ_MEMBER_NEWS_H

#include "hq/io/hqd.h"

/* Wake the worker, which sends what is due in trib.member_due. After the first call, it also runs
 * every few seconds. */
void member_news_send(struct hqd *h);

#endif
