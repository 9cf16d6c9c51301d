/* Reads and writes the rows of the region view (region.h) in the spool's database.
 *
 * Writes are part of the spool's open transaction, so spool_commit() makes them durable. */
#ifndef TRIB_RELAY_REGION_ROWS_H
#define TRIB_RELAY_REGION_ROWS_H

#include "relay/core/region.h"
#include "relay/io/spool/spool.h"

/* One view and where it is kept. */
struct region_row {
	int64_t no; /* 0: nothing of it is kept yet */
	struct region_view view;
	int64_t seen_ms; /* last wall time at which the store sent a message or wrote an entry */
};

/* The newest view of a store's incarnation. ERR_NOT_FOUND. */
int MUST_CHECK region_row_load(struct spool *sp, int32_t node, uint32_t incarnation,
			       struct region_row *ret);

/* Make a row for a new view; sets its number. */
void region_row_add(struct spool *sp, int32_t node, uint32_t incarnation, struct region_row *row);

/* Keep the view and its latest day. */
void region_row_save(struct spool *sp, const struct region_row *row);

/* Sums of one day; all 0, and false, where there are none. */
bool region_day_load(struct spool *sp, int64_t view, int32_t day, struct region_day *ret);
void region_day_save(struct spool *sp, int64_t view, const struct region_day *day);

bool region_has_day_before(struct spool *sp, int64_t view, int32_t day);

enum region_seal region_seal_load(struct spool *sp, int64_t view, int32_t day);
void region_seal_save(struct spool *sp, int64_t view, int32_t day, enum region_seal seal);

struct region_holding {
	struct region_value value; /* may be below zero: V3 of region.h */
	bool is_home; /* the account was opened there */
};

/* What an account holds at the view's store; all 0 where nothing is known. */
void region_holding_load(struct spool *sp, int64_t view, const uint8_t account[ACCOUNT_ID_BYTES],
			 struct region_holding *ret);
void region_holding_save(struct spool *sp, int64_t view, const uint8_t account[ACCOUNT_ID_BYTES],
			 const struct region_holding *h);

/* Calls fn for each view that knows the account, former ones included, the largest value first. fn
 * must not use the spool. */
void region_each_holding(struct spool *sp, const uint8_t account[ACCOUNT_ID_BYTES],
			 void (*fn)(void *ctx, int32_t node, uint32_t incarnation, int64_t view,
				    const struct region_holding *h),
			 void *ctx);

#endif
