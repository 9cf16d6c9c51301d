/* Turns a group of ingest into the parameters of the statements that book it.
 *
 * Each function belongs to one statement of book_sql.sql, and is the `fill` of its row in
 * book_sqls. It returns false if the group has nothing for that statement. */
#ifndef TRIB_HQ_BOOK_FILL_H
#define TRIB_HQ_BOOK_FILL_H

#include "hq/core/ingest.h"
#include "hq/io/db/pg_array.h"

bool book_fill_rules_notes(const struct ingest_group *g, struct pg_params *p);
bool book_fill_covered(const struct ingest_group *g, struct pg_params *p);
bool book_fill_undone(const struct ingest_group *g, struct pg_params *p);
bool book_fill_receipts(const struct ingest_group *g, struct pg_params *p);
bool book_fill_tiers(const struct ingest_group *g, struct pg_params *p);
bool book_fill_postings(const struct ingest_group *g, struct pg_params *p);

/* ---- book_fill_holdings.c ---- */

bool book_fill_changes(const struct ingest_group *g, struct pg_params *p);
bool book_fill_arrivals(const struct ingest_group *g, struct pg_params *p);
bool book_fill_items(const struct ingest_group *g, struct pg_params *p);
bool book_fill_terms(const struct ingest_group *g, struct pg_params *p);
bool book_fill_raised(const struct ingest_group *g, struct pg_params *p);
bool book_fill_claims(const struct ingest_group *g, struct pg_params *p);
bool book_fill_points(const struct ingest_group *g, struct pg_params *p);
bool book_fill_issues(const struct ingest_group *g, struct pg_params *p);
bool book_fill_expiries(const struct ingest_group *g, struct pg_params *p);
bool book_fill_owed(const struct ingest_group *g, struct pg_params *p);

/* ---- book_fill_late.c ---- */

bool book_fill_excess(const struct ingest_group *g, struct pg_params *p);
bool book_fill_lacked(const struct ingest_group *g, struct pg_params *p);
bool book_fill_receipt_left(const struct ingest_group *g, struct pg_params *p);
bool book_fill_late(const struct ingest_group *g, struct pg_params *p);
bool book_fill_later_orders(const struct ingest_group *g, struct pg_params *p);

/* ---- book_fill_bounds.c ---- */

bool book_fill_returned(const struct ingest_group *g, struct pg_params *p);
bool book_fill_put_back(const struct ingest_group *g, struct pg_params *p);
bool book_fill_received_by(const struct ingest_group *g, struct pg_params *p);
bool book_fill_typed(const struct ingest_group *g, struct pg_params *p);
bool book_fill_old(const struct ingest_group *g, struct pg_params *p);
bool book_fill_runs(const struct ingest_group *g, struct pg_params *p);
bool book_fill_redated(const struct ingest_group *g, struct pg_params *p);

/* ---- book_fill_rows.c ---- */

bool book_fill_cursors(const struct ingest_group *g, struct pg_params *p);
bool book_fill_accounts(const struct ingest_group *g, struct pg_params *p);
bool book_fill_members(const struct ingest_group *g, struct pg_params *p);
bool book_fill_pins(const struct ingest_group *g, struct pg_params *p);
bool book_fill_cards(const struct ingest_group *g, struct pg_params *p);
bool book_fill_card_uses(const struct ingest_group *g, struct pg_params *p);
bool book_fill_card_dues(const struct ingest_group *g, struct pg_params *p);
bool book_fill_seals(const struct ingest_group *g, struct pg_params *p);
bool book_fill_memberships(const struct ingest_group *g, struct pg_params *p);
bool book_fill_membership_refunds(const struct ingest_group *g, struct pg_params *p);
bool book_fill_savings(const struct ingest_group *g, struct pg_params *p);
bool book_fill_coupon_uses(const struct ingest_group *g, struct pg_params *p);
bool book_fill_quarantine(const struct ingest_group *g, struct pg_params *p);

#endif
