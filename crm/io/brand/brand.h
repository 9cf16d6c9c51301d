/* The chain's brand on the member's page: its colour, its logo and the card's terms. They are one record of
 * saved_settings.h, so a page has them without a statement. docs/internals/service/posters.md has the design. */
#ifndef TRIB_CRM_BRAND_H
#define TRIB_CRM_BRAND_H

#include "common/io/http/http_server.h"

#define BRAND_RECORD "brand"

struct brand_text {
	char text[96];
};

/* The record's `logo` (base64), `logo_type`, `terms` or `terms_en`; "" if it has none. */
const char *brand_value(const char *name);

/* The chain's colour, or else ours. All colours are written as "#1f6b4f". */
const char *brand_color(void);

/* The colour itself if white text on it can be read, or else its lightest shade on which it can. */
struct brand_text brand_readable_color(const char *color);

/* The CSS rule with the colour's shades. */
struct brand_text brand_style(void);

/* A text that changes with the record. In an address, it keeps browsers from using an old copy. */
struct brand_text brand_version(void);

/* Answer with the logo, or with 404. */
void brand_send_logo(struct http_request *req);

#endif
