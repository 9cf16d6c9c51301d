/* Checks that a campaign's terms fit together. docs/guides/owner/campaigns.md describes each field. */
#ifndef TRIB_HQ_CAMPAIGN_TERMS_H
#define TRIB_HQ_CAMPAIGN_TERMS_H

#include "common/io/http/json_body.h"
#include "hq/api/errors.h"
#include "hq/io/hqd.h"

/* Check the body's `campaign`, for call_check_with(). If there is no error, it is the campaign as HQ keeps it: fields
 * that were null are removed. */
void campaign_check(struct body_scope *body);

/* Whether the member's page promises the reward: the trigger is `joined` or `referred` (MC10, MC11). */
bool campaign_is_promised(const json_t *campaign);

/* Why the rules in force do not allow the campaign's coupon; HQ_ERROR_NONE if they do, or if it gives none. */
enum hq_error campaign_check_coupon(const struct hqd *h, const json_t *campaign);

/* Whether a promised reward must wait for that reason. Nothing is promised meanwhile. */
bool campaign_lacks_coupon(const struct hqd *h, const json_t *campaign);

#endif
