/* Reads the sample receipts that users write in JSON to test their rules. */
#ifndef TRIB_IO_RECEIPT_H
#define TRIB_IO_RECEIPT_H

#include <jansson.h>

#include "common/core/pricing/pricing.h"

#define RECEIPT_ERROR_BYTES 576
#define RECEIPT_MAX_RETURNS 500

struct receipt_return {
	int64_t line; /* counts from 1 */
	int64_t qty;
};

/* A receipt with the memory that it lies in. Texts are borrowed from the JSON. */
struct receipt_file {
	struct cart receipt;
	struct cart_line lines[PRICING_MAX_LINES];
	const char *coupons[PRICING_MAX_COUPONS], *tenders[PRICING_MAX_TENDERS];
	const char *paid_tiers[PRICING_MAX_PAID_TIERS];
	char region[24];
	struct receipt_return returns[RECEIPT_MAX_RETURNS];
	size_t n_returns;
};

/* Read a receipt. ERR_INVALID with one line in err (RECEIPT_ERROR_BYTES). */
int MUST_CHECK receipt_read(json_t *json, struct receipt_file *ret, char *err);

#endif
