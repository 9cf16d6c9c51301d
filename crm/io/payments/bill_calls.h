/* The two calls with which a gateway hands out a day's bill: one for its address, and the download. No I/O. */
#ifndef TRIB_CRM_BILL_CALLS_H
#define TRIB_CRM_BILL_CALLS_H

#include "crm/io/payments/gateway.h"

struct bill_link {
	char url[2049];
	char sha1[41]; /* of the unpacked file, in hex; "" from Alipay, which gives none */
};

/* Ask for the address of the merchant's bill of a day, such as "2027-01-31". */
struct provider_request bill_calls_ask(const struct gateway *g, const char *day,
				       const struct gateway_stamp *s);

/* DONE: the answer is signed, and *ret is filled in. OPEN: the bill is being made. UNKNOWN: there is no such bill.
 * FAILED: any other answer. */
struct gateway_result bill_calls_read(const struct gateway *g, const struct gateway_message *m,
				      struct bill_link *ret);

/* The GET of the file. Alipay's address lasts for 30 seconds. */
struct provider_request bill_calls_download(const struct gateway *g, const struct bill_link *link,
					    const struct gateway_stamp *s);

#endif
