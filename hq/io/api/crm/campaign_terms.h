/* Reads and validates the terms of a campaign. docs/guides/campaigns.md describes each field. */
#ifndef TRIB_HQ_CAMPAIGN_TERMS_H
#define TRIB_HQ_CAMPAIGN_TERMS_H

#include "common/io/http/json_body.h"

/* Check the object s, and end it. Errors are recorded in its body. If there are none, s->value is the campaign as HQ
 * keeps it: fields that were null are removed. */
void campaign_read(struct body_scope *s);

#endif
