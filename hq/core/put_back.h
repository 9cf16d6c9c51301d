/* Computes what a store's refund adds to trib.put_back, which bounds the later refunds of its receipt (B42, B43). */
#ifndef TRIB_HQ_PUT_BACK_H
#define TRIB_HQ_PUT_BACK_H

#include "hq/core/ingest.h"

/* The columns of trib.put_back, without the holder. A reversal's amounts are below 0. */
struct put_back {
	struct receipt_key receipt;
	int64_t lot, fen, principal;
};

/* Whether the entry can put value back: it is or undoes the refund of a sale, or of a package that a balance paid. */
bool put_back_is_possible(const Trib__V1__Entry *e);

/* Call visit() for each row of such an entry, unless it is NULL. Returns the number of rows. */
size_t put_back_visit(const Trib__V1__Entry *e, void (*visit)(void *ctx, struct put_back row),
		      void *ctx);

#endif
