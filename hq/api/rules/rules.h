/* Defines what the handlers for rules and for receipts share. */
#ifndef TRIB_HQ_API_RULES_H
#define TRIB_HQ_API_RULES_H

#include "hq/api/api.h"

#define RECEIPT_PAGE_SEQS 512

/* Answer with bad_value for a mistake in a rule file. `why` is the detail, and also the message in both languages. */
void api_reply_rule_mistake(struct http_request *req, const char *param, const char *why);

#endif
