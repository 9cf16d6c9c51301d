/* Writes the grants for the cross-store sales of `bench-journals`, as HQ would have booked and packed them. A real HQ
 * needs hours for millions of wants. */
#ifndef TRIB_BENCH_JOURNALS_GRANTS_H
#define TRIB_BENCH_JOURNALS_GRANTS_H

#include "common/core/ledger/account.h"
#include "common/core/till/till.h"
#include "tests/bench/programs/nodes.h"

#define GRANT_MINOR 1000

/* Read what may be granted from the file `pool`. Its first line has the seq and the head of HQ's journal. Each other
 * line offers GRANT_MINOR of a lot: account, lot, issued principal, and the time of issue in ms. Bytes are in hex. */
void grants_open(const struct bench_chain *chain, const char *pool);

/* Grant the next offer to the store, whose down log ends at *down. Returns the account as the store then has it, until
 * the next call. NULL: no offer is left. */
struct account *grants_next(const struct till_context *store, struct position *down);

/* Complete the down log of the store that got the last grants. */
void grants_end_store(int32_t node, const struct position *down);

/* Print the SQL that books all grants. It reads files beside `pool`. */
void grants_close(void);

#endif
