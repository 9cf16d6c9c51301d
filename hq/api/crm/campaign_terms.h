/* Checks that a campaign's terms fit together. docs/guides/campaigns.md describes each field. */
#ifndef TRIB_HQ_CAMPAIGN_TERMS_H
#define TRIB_HQ_CAMPAIGN_TERMS_H

#include "common/io/http/json_body.h"

/* Check the body's `campaign`, for call_check_with(). If there is no error, it is the campaign as HQ keeps it: fields
 * that were null are removed. */
void campaign_check(struct body_scope *body);

#endif
