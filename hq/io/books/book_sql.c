#include "hq/io/books/book_sql.h"

#include "common/core/ids.h"
#include "hq/io/books/book_fill.h"
#include "hq/io/db/journal.h"
#include "hq/io/books/book_sql.sql.h"

_Static_assert(HELD_MAX == HELD_MAX_IN_SQL, "the statements have the same bound");

const struct book_sql book_sqls[] = {
	/* This needs the cursors as they were before the group. */
	{ "old", old_sql, .fill = book_fill_old },
	{ "cursor", cursor_sql, .fill = book_fill_cursors },
	{ "transit", transit_sql, .fill = book_fill_covered, .facts = BOOK_FACTS_ALWAYS },
	{ "account", account_sql, .fill = book_fill_accounts, .facts = BOOK_FACTS_IF_ROWS },
	{ "lot_terms", lot_terms_sql, .fill = book_fill_items, .facts = BOOK_FACTS_IF_ROWS },
	{ "pins", "SELECT trib.note_pins($1, $2, $3, $4, $5)", .fill = book_fill_pins,
	  .facts = BOOK_FACTS_IF_ROWS },
	{ "card_dues", "SELECT trib.note_card_entries($1, $2, $3, $4, $5)",
	  .fill = book_fill_card_dues, .facts = BOOK_FACTS_IF_ROWS },
	{ "card_uses", card_uses_sql, .fill = book_fill_card_uses, .facts = BOOK_FACTS_IF_ROWS },
	{ "member", member_sql, .fill = book_fill_members },
	{ "card", card_sql, .fill = book_fill_cards },
	{ "holding_excess", holding_excess_sql, .fill = book_fill_excess },
	{ "holding_issue", holding_issue_sql, .fill = book_fill_issues,
	  .facts = BOOK_FACTS_IF_SEVERAL_ROWS },
	{ "holding_terms", holding_terms_sql, .fill = book_fill_terms },
	{ "holding_change", holding_change_sql, .fill = book_fill_changes },
	{ "holding_arrival", holding_arrival_sql, .fill = book_fill_arrivals },
	{ "holding_sum", holding_sum_sql, .fill = book_fill_raised },
	{ "holding_expire", holding_expire_sql, .fill = book_fill_expiries },
	{ "holding_bearers", holding_bearers_sql, .fill = book_fill_claims },
	{ "holding_points", holding_points_sql, .fill = book_fill_points },
	{ "points_owed", owed_sql, .fill = book_fill_owed },
	{ "receipt", receipt_sql, .fill = book_fill_receipts },
	{ "put_back", put_back_sql, .fill = book_fill_put_back },
	{ "coupon_use", "SELECT trib.note_coupon_uses($1::int8[])", .fill = book_fill_coupon_uses },
	{ "received_by", received_by_sql, .fill = book_fill_received_by },
	{ "returned", "SELECT trib.count_back($1, $2, $3, $4)", .fill = book_fill_returned },
	{ "redated", "SELECT trib.note_redated($1, $2, $3)", .fill = book_fill_redated },
	{ "runs", "SELECT trib.note_runs($1, $2, $3, $4, $5, $6)", .fill = book_fill_runs },
	{ "tier", tier_sql, .fill = book_fill_tiers },
	/* These need the posting days of `runs`. */
	{ "membership", membership_sql, .fill = book_fill_memberships,
	  .facts = BOOK_FACTS_IF_ROWS },
	{ "membership_refund", membership_refund_sql, .fill = book_fill_membership_refunds },
	{ "savings", "SELECT WHERE trib.note_savings($1::int8[])", .fill = book_fill_savings,
	  .facts = BOOK_FACTS_IF_ROWS },
	{ "typed", typed_sql, .fill = book_fill_typed },
	{ "posting", posting_sql, .fill = book_fill_postings },
	{ "quarantine", quarantine_sql, .fill = book_fill_quarantine },
	/* This must see the group's own entries in quarantine. */
	{ "undone", undone_sql, .fill = book_fill_undone },
	{ "late", late_sql, .fill = book_fill_late },
	{ "lacked", lacked_sql, .fill = book_fill_lacked },
	{ "receipt_left", "SELECT trib.note_refund($1, $2, $3, $4, $5, $6, $7::int8 = 1)",
	  .fill = book_fill_receipt_left },
	{ "later_order",
	  "SELECT trib.note_orders($1::int4[], $2::int4[], $3::int8[], $4::int2[], $5::text[])",
	  .fill = book_fill_later_orders },
	{ "rules_note", rules_note_sql, .fill = book_fill_rules_notes },
	{ "day_seal", day_seal_sql, .fill = book_fill_seals },
};
const size_t book_n_sqls = sizeof(book_sqls) / sizeof(book_sqls[0]);
