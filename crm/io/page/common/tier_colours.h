/* Gives each tier of the rules a colour for its `.face`. */
#ifndef TRIB_CRM_PAGE_TIER_COLOURS_H
#define TRIB_CRM_PAGE_TIER_COLOURS_H

#include "crm/io/page/common/request.h"

/* The tier's CSS class, as static text. A tier that is named after a metal gets that. The others get the colours that
 * are left, from the lowest tier up. Needs offers_load(). */
const char *tier_colour(const struct page_request *r, const char *tier);

#endif
