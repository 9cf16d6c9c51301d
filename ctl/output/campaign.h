/* Prepares the answers about campaigns for a table, which has only one level of nested fields. */
#ifndef TRIB_CTL_CAMPAIGN_H
#define TRIB_CTL_CAMPAIGN_H

#include <jansson.h>

#include "ctl/args.h"

/* Unless the output is JSON, lift the reward, the segment, the texts and the effect to the object's top. It may be a
 * proposal, a preview, a campaign or its progress. Any other object stays as it is. */
void campaign_tidy(const struct ctl *ctl, json_t *object);

#endif
