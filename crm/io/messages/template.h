/* Validates a message's template:
 *
 *   {"id": "we-miss-you", "class": "marketing", "parameters": {"name": 6, "bonus": 6},
 *    "sms": {"template": "SMS_1234", "text": "{name}，送您{bonus}元。拒收请回复R"},
 *    "mail": {"subject": "...", "text": "..."},
 *    "wechat": {"template": "...", "data": {"thing1": "{name}"}, "subscription": false}}
 *
 * `parameters` gives the most characters of each value. A provider has approved `template` beforehand. */
#ifndef TRIB_CRM_TEMPLATE_H
#define TRIB_CRM_TEMPLATE_H

#include "common/io/http/json_body.h"

/* Check the parameters and the channels of a template that fits the contract's schema. Errors are recorded in the
 * body. */
void template_check(struct body_scope *s);

#endif
