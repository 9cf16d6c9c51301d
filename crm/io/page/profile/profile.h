/* What the profile shares with other pages: its fields, and WeChat's openid. */
#ifndef TRIB_CRM_PROFILE_H
#define TRIB_CRM_PROFILE_H

#include "crm/io/page/common/request.h"

/* Write the fields `name` and `birthday`, with the values of a member's record, which may be NULL. */
void profile_add_fields(struct page_request *r, const json_t *record);

/* Return a new record with those of the two fields that the form has filled in. If one is not valid, the request also
 * has its error. */
json_t *profile_read_fields(struct page_request *r);

/* Return the address from which WeChat sends the browser back to /`page` with a code. The caller frees it. NULL: the
 * chain has no official account. */
char *profile_wechat_url(const struct page_request *r, const char *page);

/* Exchange that code. `next` gets an answer with `openid`, unless the code is not valid; the answer may be NULL. */
void profile_read_openid(struct page_request *r, page_answer_handler *next);

/* Whether the member of this record is under 14. */
bool profile_is_child(const json_t *record);

#endif
