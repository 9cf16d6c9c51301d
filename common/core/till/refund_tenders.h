/* Shares the refunds of a sale out among its tenders (T6).
 *
 * The usual order is: the tenders other than stored value as on the receipt, and then stored value. While all refunds
 * follow it, their sum says what each tender has got back. A refund that names its tender leaves that order. From then
 * on, Returned.tenders has the figures, which travel with the receipt as those of its lines do. */
#ifndef TRIB_CORE_REFUND_TENDERS_H
#define TRIB_CORE_REFUND_TENDERS_H

#include "common/core/till/till.h"

struct tenders_back {
	int64_t fen[SALE_MAX_TENDERS]; /* for each tender of the sale */
};

/* What the refunds of the sale have given back so far. */
struct tenders_back refund_tenders_so_far(const struct receipt *of);

/* The fen that the tenders of this type can still get back. */
int64_t refund_tenders_left(const Trib__V1__Sale *sale, const struct tenders_back *back,
			    const char *type);

/* Add a refund of `amount` fen to *back, in the usual order. If `type` is not NULL, only such tenders get any. */
void refund_tenders_add(const Trib__V1__Sale *sale, const char *type, int64_t amount,
			struct tenders_back *back);

/* Write both states into the refund's body, as far as the usual order does not give them. ERR_FULL. */
int MUST_CHECK refund_tenders_record(const struct receipt *of, const struct tenders_back *before,
				     const struct tenders_back *after, struct arena *a,
				     Trib__V1__Refund *body);

#endif
