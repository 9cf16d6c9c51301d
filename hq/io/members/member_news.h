/* Tells shops by their down logs that members have changed or are forgotten, and deletes locked records
 * on their day. */
#ifndef TRIB_HQ_MEMBER_NEWS_H
#define TRIB_HQ_MEMBER_NEWS_H

#include "hq/io/hqd.h"

/* Send what trib.member_due has, soon. From the first call on, this is also done every few seconds. */
void member_news_send(struct hqd *h);

#endif
