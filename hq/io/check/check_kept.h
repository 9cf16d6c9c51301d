/* Declares the tables of the proof's file, for check_daily.c, check_steps.c and check_grants.c. */
#ifndef TRIB_HQ_CHECK_KEPT_H
#define TRIB_HQ_CHECK_KEPT_H

#include "hq/io/check/check_run.h"

enum kept {
	KEPT_HOLDINGS, /* these three are those of the store at hand */
	KEPT_POSTINGS,
	KEPT_TOTALS,
	KEPT_POOL,
	KEPT_ACCOUNTS,
	KEPT_CARDS,
	KEPT_DECIDED,
	KEPT_RECEIPTS,
	KEPT_LOTS,
	N_LARGE, /* so far they are read row by row, and from here on as a whole */
	KEPT_STREAMS = N_LARGE,
	KEPT_LIABILITIES,
	KEPT_DEBTS,
	KEPT_QUARANTINE,
	KEPT_PERIODS,
	KEPT_TEXTS,
	KEPT_GRANTS,
	KEPT_ENDS,
	KEPT_PROOF,
	/* Only the file of an unfinished full proof has the rest. */
	KEPT_STEP, /* as KEPT_PROOF */
	KEPT_VERSIONS, /* a digest for each store that is done */
	KEPT_STORE_GRANTS,
	KEPT_VERDICTS,
	KEPT_REPAIRS,
	KEPT_RELEASED, /* these five are read as a whole */
	KEPT_REDATED,
	KEPT_INHERITED,
	KEPT_DIGESTS,
	KEPT_RULE_VERSIONS,
	KEPT_MEMBERSHIPS, /* these four are copies of the books' rows, for one snapshot */
	KEPT_MEMBERSHIP_TEXTS,
	KEPT_ITEMS,
	KEPT_TRANSFERS,
	N_KEPT,
};

struct kept_source {
	struct growing_source base;
	struct check_run *c;
	enum kept table;
	struct growing *of;
	bool has_rows; /* in the file */
};

struct check_daily {
	struct proof_file *file;
	struct kept_source sources[N_KEPT];
	int32_t store; /* at hand */
	PGconn *digester; /* computes the digests meanwhile; or NULL */
	bool is_recovered; /* false: restored books still lack something */
	bool is_temporary; /* the file ends with this process */
	bool is_compared; /* so a failure of the file no longer affects the result */
	bool has_evicted_grants;
	size_t n_saved_stores; /* these two at the end of the last step */
	uint64_t n_saved_entries;
};

/* ---- check_daily.c ---- */

/* The key of a numbered row. */
#define KEPT_NTH(table, n) (&(struct proof_key){ (uint8_t)(table), (int32_t)(n), "", 0 })

/* Exit with status 1 if the file has failed, and a full proof needs its rows (DP5). */
void kept_require_file(struct check_run *c);

/* Write and read a table that is read as a whole. */
void kept_write_small(struct check_run *c, enum kept table);
void kept_read_small(struct check_run *c, enum kept table);

/* Write the chain's tables before KEPT_PROOF. */
void kept_write_chain(struct check_run *c);

/* ---- check_steps.c ---- */

/* Read the tables after KEPT_STEP. */
void kept_read_step(struct check_run *c);

/* ---- check_grants.c ---- */

/* Move all grants from memory to the file. */
void kept_evict_grants(struct check_run *c);

#endif
