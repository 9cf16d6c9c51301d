/* Recognises customers' payment codes, and makes and reads the numbers of store payments.
 *
 * Such a number is the `payment_ref` of a tender, and also the payment's number at the gateway:
 *
 *   SP 0000012 3F9A0C41D27B8E65A1C4
 *      node    keyed hash of order and code
 *
 * trib.is_store_payment() recognises the same numbers in SQL. */
#ifndef TRIB_CORE_STORE_PAYMENT_H
#define TRIB_CORE_STORE_PAYMENT_H

#include <stdbool.h>

#include "common/core/ids.h"

#define STORE_PAYMENT_REF_BYTES 30 /* with NUL */
#define PAYMENT_CODE_MAX 24

/* Whether a `payment_ref`, which may be NULL, has the form of a store payment's number. */
bool store_payment_is_ref(const char *ref);

/* The node of the store that has made the payment; -1: ref is no such number. */
int32_t store_payment_node(const char *ref);

/* "wechat" or "alipay"; static. NULL: the text, which may be NULL, is no payment code of either. */
const char *store_payment_tender_of_code(const char *code);

/* Write the number of the payment that this code makes for the order of that verb and name. Each
 * host of the store gets the same number, so a repeated scan never charges twice. */
void store_payment_make_ref(const uint8_t key[ACCOUNT_KEY_BYTES], int32_t node, const char *verb,
			    const char *order_no, const char *code,
			    char ret[STORE_PAYMENT_REF_BYTES]);

#endif
