/* Remembers the latest quotes, so that `payable_changed` can name the rule that changed the price.
 *
 * The quotes are only in memory. No decision depends on them, so a restart may forget them. */
#ifndef TRIB_STORE_QUOTES_H
#define TRIB_STORE_QUOTES_H

#include <jansson.h>

#include "common/core/till/till.h"

#define QUOTES_KEPT 64

struct quotes { /* all zeroes: none yet */
	size_t n; /* that were ever kept */
	struct quote {
		uint8_t account[ACCOUNT_ID_BYTES];
		int64_t list_amount, payable;
		json_t *off; /* fen by rule; owned */
	} list[QUOTES_KEPT];
};

void quotes_finish(struct quotes *q);

/* Remember a quote. It replaces the oldest one. */
void quotes_keep(struct quotes *q, const struct account *a, const Trib__V1__Sale *priced);

/* Add to a refusal's facts the sale's "discounts". If the account was quoted `expected` for the same
 * list amount, add "changed" too: each rule that now takes off another amount. */
void quotes_explain_change(const struct quotes *q, const struct account *a,
			   const Trib__V1__Sale *priced, int64_t expected, json_t *facts);

#endif
