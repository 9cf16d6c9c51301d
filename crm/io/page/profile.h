/* The fields that the profile and the registration share. */
#ifndef TRIB_CRM_PROFILE_H
#define TRIB_CRM_PROFILE_H

#include "crm/io/page/request.h"

/* Write the fields `name` and `birthday`, with the values of a member's record, which may be NULL. */
void profile_add_fields(struct page_request *r, const json_t *record);

/* Return a new record with those of the two fields that the form has filled in. If one is not valid, the request also
 * has its error. */
json_t *profile_read_fields(struct page_request *r);

#endif
