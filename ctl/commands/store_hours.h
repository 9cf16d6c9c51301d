/* A store's opening hours as text: "07:00-22:00" for each day, or seven such ranges from Monday to Sunday, with commas
 * between them. A day may also be "closed". A closing that is not after its opening is on the next day. */
#ifndef TRIB_CTL_STORE_HOURS_H
#define TRIB_CTL_STORE_HOURS_H

#include <jansson.h>

/* Return the API's `hours` as a new array, which is empty for "none". NULL: the text is not valid. */
json_t *store_hours_parse(const char *text);

/* Return the API's 14 numbers as a new string. */
json_t *store_hours_format(const json_t *hours);

#endif
