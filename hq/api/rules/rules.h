/* Defines what the handlers for rules and for receipts share. */
#ifndef TRIB_HQ_API_RULES_H
#define TRIB_HQ_API_RULES_H

#include "hq/api/api.h"

#define RECEIPT_PAGE_SEQS 512

/* Answer with bad_value for a mistake in a rule file. `why` is the detail, and also the message in both languages. */
void api_reply_rule_mistake(struct http_request *req, const char *param, const char *why);

/* Bytes as a new JSON string in base64. */
json_t *api_base64(const uint8_t *bytes, size_t len);

/* Returns how many bytes the text has; 0: it is no base64 of 1 to cap bytes. */
size_t api_from_base64(const json_t *text, uint8_t *ret, size_t cap);

#endif
