/* Reads finished orders by their business day, or by their txn.
 *
 * It needs no table or index of its own, so it costs a sale nothing. Whatever these functions return
 * is valid until the journal's next read or load. */
#ifndef TRIB_STORE_JOURNAL_ORDERS_H
#define TRIB_STORE_JOURNAL_ORDERS_H

#include "store-agent/io/journal/journal.h"

/* Where one incarnation's entries of a business day lie. Entries of other days may lie between them. */
struct journal_day_part {
	uint32_t incarnation;
	uint64_t first_seq, last_seq;
};

/* List the parts of a day, the oldest first. Returns how many there are; the last is this host's. */
size_t journal_day_parts(struct journal *j, int32_t day,
			 struct journal_day_part ret[SEAL_MAX_RANGES]);

/* This store's entry. NULL: there is none, it is damaged, or the backfill has not brought it yet. */
const Trib__V1__Entry *journal_own_entry(struct journal *j, uint32_t incarnation, uint64_t seq);

/* The sum of the refunds of this incarnation's entry, as far as this store knows them. */
int64_t journal_refunded(struct journal *j, uint64_t seq);

struct journal_receipt {
	struct receipt receipt; /* its entry is NULL if this store does not have it */
	bool is_elsewhere; /* another node counts its refunds, so `receipt` may lack some */
	char of[TXN_TEXT_BYTES]; /* the txn that it refunds or undoes; or "" */
	bool is_ambiguous; /* another order may have been printed with its txn (MD26) */
	char other[TXN_TEXT_BYTES]; /* the txn of that order in the books; or "" */
};

/* Read an entry of this store, an issued lot, or another store's sale that HQ has granted. */
void journal_read_receipt(struct journal *j, const char *store, uint32_t incarnation, uint64_t seq,
			  struct journal_receipt *ret);

#endif
