/* Checks the file that a chain wants as its logo. No I/O. */
#ifndef TRIB_CRM_LOGO_H
#define TRIB_CRM_LOGO_H

#include <stddef.h>
#include <stdint.h>

#define LOGO_MAX_BYTES 16384

/* Return NULL for a PNG, JPEG, WebP or SVG that may be served, and set *ret_type to its media type. Otherwise return
 * the code of an error of the API. Both texts are static. It decodes no pixels. */
const char *logo_check(const uint8_t *bytes, size_t len, const char **ret_type);

#endif
