/* Declares what the journal's files share: the SQLite connection and its prepared statements.
 *
 * JOURNAL_STATEMENTS lists the statements, which are prepared when the journal is opened. Other
 * folders use journal.h. */
#ifndef TRIB_STORE_JOURNAL_INTERNAL_H
#define TRIB_STORE_JOURNAL_INTERNAL_H

#include <sqlite3.h>

#include "common/core/arena.h"
#include "store-agent/io/journal/journal.h"
#include "store-agent/io/journal/journal_end_file.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/journal/journal_salvage.h"

#define JOURNAL_SALVAGED_FILE "journal.salvaged"

#define JOURNAL_ARENA_BYTES (2u * 1024 * 1024)

#define JOURNAL_QUEUED_COLUMNS                                                                  \
	"order_no, fingerprint, lane, at_ms, operator, approved_by, card, masked, pin_sealed, " \
	"sale, rules_version"

#define JOURNAL_EVENT_FIELDS \
	"id, at_ms, times, kind, staff, approved_by, colleague, lane, detail, address"
#define JOURNAL_EVENTS_ALIKE \
	"FROM staff_event WHERE (kind, staff, approved_by, colleague) = (?4, ?5, ?6, ?7)"

#define JOURNAL_PAYMENT_FIELDS "ref, verb, order_no, tender, amount, lane, operator, at_ms, reason"
#define JOURNAL_PAYMENT_COLUMNS JOURNAL_PAYMENT_FIELDS ", state, voided_lane, voided_by, voided_seq"

#define JOURNAL_ORDER_FIELDS                                                          \
	"number, reason, state, version, reported, is_gift, is_later, is_inherited, " \
	"confirmed_ms, sold_ms, started_ms, ready_ms, ended_ms, pickup_ms, due_ms, "  \
	"pickup_day, sale_day, pickup_no, started_lane, sale_incarnation, sale_seq, " \
	"entry_seq, shelf, payable, refunded, points_used, points_earned"
#define JOURNAL_SELECT_ORDER "SELECT " JOURNAL_ORDER_FIELDS " FROM online_order "

/* A card's state, with our own block. */
#define JOURNAL_CARD_STATE "max(state, blocked_seq IS NOT NULL)"

/* Orders members by their account's last entry, newest first. */
#define JOURNAL_RECENT \
	"ORDER BY (SELECT max(seq) FROM account_entry e WHERE e.account = m.account) DESC, account"

#define JOURNAL_SLICE_COLUMNS                                                                       \
	"unit, lot, issuer, expires, issued_ms, issued_principal, issued_bonus, principal, bonus, " \
	"moved, principal_expires, hq_bears, issuer_bears, item, per_use, last_day"

/* The account ?1, and all that were merged into it. */
#define JOURNAL_KIN                                                                                 \
	"(WITH RECURSIVE kin(id) AS (VALUES (?1) UNION SELECT account FROM kin JOIN account_cards " \
	"ON merged_into = id) SELECT id FROM kin)"

#define JOURNAL_SLIP_COLUMNS "name, at_ms, lane, is_for_bar, title"
#define JOURNAL_SHIFT_COLUMNS \
	"seq, lane, is_open, opening_float, cash_in, cash_out, sales, top_ups, refunds"

#define JOURNAL_FOREIGN                                         \
	"SELECT no, store, entry, refunded, is_away, returned " \
	"FROM foreign_receipt WHERE "

#define JOURNAL_STATEMENTS(X)                                                                      \
	X(BEGIN, "BEGIN IMMEDIATE")                                                                \
	X(COMMIT, "COMMIT")                                                                        \
	X(ROLLBACK, "ROLLBACK")                                                                    \
	X(ENTRY_PUT, "INSERT INTO entry (seq, bytes, head) VALUES (?1, ?2, ?3)")                   \
	X(ENTRY_LAST, "SELECT seq, bytes, head FROM entry ORDER BY seq DESC LIMIT 1")              \
	X(ENTRY_HEAD, "SELECT head FROM entry WHERE seq = ?1")                                     \
	X(ENTRY_BYTES, "SELECT bytes FROM entry WHERE seq = ?1")                                   \
	X(ENTRY_RANGE,                                                                             \
	  "SELECT seq, bytes, head FROM entry WHERE seq BETWEEN ?1 AND ?2 ORDER BY seq")           \
	X(ORDER_GET, "SELECT verb, fingerprint, seq, status, answer, cancel_seq, is_reversed, "    \
		     "cancel_answer, 0 FROM order_record WHERE verb = ?1 AND order_no = ?2")       \
	X(ORDER_BEFORE, "SELECT verb, fingerprint, seq, status, answer, cancel_seq, is_reversed, " \
			"cancel_answer, 0 FROM order_record WHERE verb = ?1 AND order_no < ?2 "    \
			"AND order_no > substr(?2, 1, length(?2) - 10) "                           \
			"ORDER BY order_no DESC LIMIT 1")                                          \
	X(ORDER_DAILY, "SELECT 1 FROM order_record WHERE verb = ?1 AND order_no > ?2 || ' L' "     \
		       "AND order_no < ?2 || ' M' LIMIT 1")                                        \
	X(ORDER_PUT,                                                                               \
	  "INSERT INTO order_record (verb, order_no, fingerprint, seq, status, answer) "           \
	  "VALUES (?1, ?2, ?3, ?4, ?5, ?6)")                                                       \
	X(ORDER_CANCEL,                                                                            \
	  "INSERT INTO order_record (verb, order_no, fingerprint, seq, status, answer, "           \
	  "cancel_seq, is_reversed, cancel_answer) VALUES (?1, ?2, x'', ?3, 409, '', ?3, ?4, "     \
	  "?5) ON CONFLICT (verb, order_no) DO UPDATE SET cancel_seq = excluded.cancel_seq, "      \
	  "is_reversed = excluded.is_reversed, cancel_answer = excluded.cancel_answer")            \
	X(ORDER_ALL, "SELECT verb, seq, answer, cancel_seq, is_reversed FROM order_record "        \
		     "WHERE verb = ?1 AND order_no = ?2")                                          \
	X(KEY_GET, "SELECT k.verb, k.fingerprint, k.seq, k.status, "                               \
		   "coalesce(k.answer, o.answer, d.answer), NULL, 0, NULL, "                       \
		   "coalesce(k.order_no <> ?2, 0) FROM key_record k LEFT "                         \
		   "JOIN order_record o ON o.verb = k.verb AND o.order_no = k.order_no LEFT "      \
		   "JOIN day_seal d ON k.verb = 7 AND d.day = CAST(k.order_no AS INTEGER) "        \
		   "WHERE k.key = ?1")                                                             \
	X(KEY_ORDER, "SELECT order_no FROM key_record "                                            \
		     "WHERE key = ?1 AND verb = ?2 AND fingerprint = ?3")                          \
	X(KEY_PUT, "INSERT INTO key_record "                                                       \
		   "(key, verb, order_no, fingerprint, seq, status, answer, at_ms) "               \
		   "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)")                                      \
	X(KEY_FORGET, "DELETE FROM key_record WHERE key IN (SELECT key FROM key_record "           \
		      "WHERE status = 422 AND at_ms < ?1 LIMIT ?2)")                               \
	X(ACCOUNT_GET, "SELECT account, type, tier, status, points_owed, home_store, "             \
		       "facts_as_of_ms, elsewhere_principal, elsewhere_bonus, elsewhere_points, "  \
		       "pin_verifier, pin_failures, pin_locked_until_ms, facts_down_seq, "         \
		       "has_member, tier_no, tier_seq, has_bought, merged_into, pin_no, "          \
		       "needs_pin, old_system, is_sent_back, refilled_ms, unproven_ms, "           \
		       "has_item_lots, usual_store, paid_tiers "                                   \
		       "FROM account LEFT JOIN account_cards USING (account) WHERE account = ?1")  \
	X(ACCOUNT_OF_CARD, "SELECT account FROM card WHERE card_no = ?1")                          \
	X(ACCOUNT_PUT, "INSERT INTO account (account, type, tier, status, points_owed, "           \
		       "has_member, has_bought) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")              \
	X(ACCOUNT_TIER_STATUS, "UPDATE account SET tier = ?2, tier_no = ?3, tier_seq = ?4, "       \
			       "has_bought = ?5, paid_tiers = ?6 WHERE account = ?1")              \
	X(ACCOUNT_SET_PIN, "UPDATE account SET pin_verifier = ?2 WHERE account = ?1")              \
	X(ACCOUNT_PIN,                                                                             \
	  "UPDATE account SET pin_failures = ?2, pin_locked_until_ms = ?3, pin_seq = ?4 "          \
	  "WHERE account = ?1")                                                                    \
	X(ACCOUNT_PIN_REPORTED, "UPDATE account SET pin_failures = ?2, pin_locked_until_ms = "     \
				"iif(?2 = 0, 0, max(pin_locked_until_ms, ?3)) "                    \
				"WHERE account = ?1 AND pin_seq <= ?4")                            \
	X(CODE_USE_SUM, "SELECT max(time = ?2), sum(iif(day = ?3, amount, 0)) FROM code_use "      \
			"WHERE account = ?1")                                                      \
	X(CODE_USE_PUT,                                                                            \
	  "INSERT INTO code_use (account, time, day, amount) VALUES (?1, ?2, ?3, ?4)")             \
	X(CODE_USE_FORGET, "DELETE FROM code_use WHERE day < ?1")                                  \
	X(ACCOUNT_LAST, "SELECT max(seq) FROM account_entry WHERE account = ?1")                   \
	X(ACCOUNT_ENTRY_PUT, "INSERT INTO account_entry (account, seq) VALUES (?1, ?2)")           \
	X(RETURNED_PUT, "INSERT INTO returned (account, seq) VALUES (?1, ?2)")                     \
	X(RETURNED_SINCE, "SELECT e.bytes FROM returned r JOIN entry e ON e.seq = r.seq "          \
			  "WHERE r.account = ?1 AND r.seq > ?2")                                   \
	X(ACCOUNT_ENTRIES,                                                                         \
	  "SELECT seq, bytes FROM entry WHERE seq IN (SELECT seq FROM account_entry "              \
	  "WHERE account IN " JOURNAL_KIN                                                          \
	  " AND seq < ?2 ORDER BY seq DESC LIMIT ?3) ORDER BY seq DESC")                           \
	X(MEMBERSHIP_FACTS_GET,                                                                    \
	  "SELECT facts, booked_seq FROM membership_facts WHERE account = ?1")                     \
	X(MEMBERSHIP_FACTS_PUT, "REPLACE INTO membership_facts (account, facts, booked_seq) "      \
				"VALUES (?1, ?2, ?3)")                                             \
	X(MEMBERSHIP_FACTS_DROP, "DELETE FROM membership_facts WHERE account = ?1")                \
	X(MEMBERSHIP_ENTRY_PUT, "INSERT INTO membership_entry (account, seq) VALUES (?1, ?2)")     \
	X(MEMBERSHIP_ENTRIES,                                                                      \
	  "SELECT bytes FROM entry WHERE seq IN (SELECT seq FROM membership_entry "                \
	  "WHERE account IN " JOURNAL_KIN " AND seq > ?2) ORDER BY seq")                           \
	X(SAVING_PUT,                                                                              \
	  "INSERT INTO saving (account, seq, of_node, of_incarnation, of_seq, amount) "            \
	  "VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT DO UPDATE SET amount = amount + ?6")        \
	X(SAVINGS, "SELECT of_node, of_incarnation, of_seq, sum(amount) FROM saving "              \
		   "WHERE account IN " JOURNAL_KIN " AND seq > ?2 GROUP BY 1, 2, 3")               \
	X(MEMBER_PUT, "INSERT INTO member (account, sealed, phone_index, last4_index) "            \
		      "VALUES (?1, ?2, ?3, ?4) ON CONFLICT (account) DO UPDATE SET sealed = "      \
		      "excluded.sealed, phone_index = excluded.phone_index, "                      \
		      "last4_index = excluded.last4_index")                                        \
	X(MEMBER_DROP, "DELETE FROM member WHERE account = ?1")                                    \
	X(FOUND_PUT,                                                                               \
	  "REPLACE INTO found_member (account, phone_index, sealed) VALUES (?1, ?2, ?3)")          \
	X(FOUND_BY_PHONE,                                                                          \
	  "SELECT account, sealed FROM found_member m WHERE phone_index = ?1 " JOURNAL_RECENT)     \
	X(FOUND_DROP, "DELETE FROM found_member WHERE account = ?1")                               \
	X(FOUND_DROP_ALL, "DELETE FROM found_member")                                              \
	X(CHANGE_PUT, "REPLACE INTO member_change (account, sealed) VALUES (?1, ?2)")              \
	X(CHANGE_NEXT, "SELECT account, sealed FROM member_change WHERE is_sent = 0 "              \
		       "AND account > ?1 ORDER BY account LIMIT 1")                                \
	X(CHANGE_SENT, "UPDATE member_change SET is_sent = 1 WHERE account = ?1")                  \
	X(CHANGE_AGAIN, "UPDATE member_change SET is_sent = 0")                                    \
	X(CHANGE_DROP, "DELETE FROM member_change WHERE account = ?1")                             \
	X(MEMBER_ANY, "SELECT sealed FROM member LIMIT 1")                                         \
	X(MEMBER_BY_PHONE, "SELECT account FROM member m WHERE phone_index = ?1 " JOURNAL_RECENT)  \
	X(MEMBER_BY_LAST4, "SELECT account FROM member m WHERE last4_index = ?1 " JOURNAL_RECENT)  \
	X(OWNER_GET, "SELECT a.pin_verifier IS NOT NULL, m.sealed FROM account a "                 \
		     "LEFT JOIN member m ON m.account = a.account WHERE a.account = ?1")           \
	X(ACCOUNT_PASSED, "UPDATE account SET points_owed = points_owed + ?2 - points_passed, "    \
			  "points_passed = ?2 WHERE account = ?1 AND points_passed < ?2")          \
	X(ACCOUNT_PASSED_LESS,                                                                     \
	  "UPDATE account SET points_passed = max(?2, points_collected), "                         \
	  "points_owed = points_owed + max(?2, points_collected) - points_passed "                 \
	  "WHERE account = ?1 AND points_passed > ?2")                                             \
	X(ACCOUNT_OWED,                                                                            \
	  "UPDATE account SET points_owed = ?2, "                                                  \
	  "points_collected = max(points_collected, points_passed - ?2) WHERE account = ?1")       \
	X(ACCOUNT_FACTS,                                                                           \
	  "UPDATE account SET type = ?2, tier = ?3, status = ?4, home_store = ?5, "                \
	  "facts_as_of_ms = ?6, elsewhere_principal = ?7, elsewhere_bonus = ?8, "                  \
	  "elsewhere_points = ?9, facts_down_seq = ?10, has_member = ?11, has_item_lots = ?12, "   \
	  "usual_store = ?13 WHERE account = ?1")                                                  \
	X(CARD_PUT, "INSERT INTO card (card_no, account) VALUES (?1, ?2)")                         \
	X(CARD_STATE_GET,                                                                          \
	  "SELECT account, " JOURNAL_CARD_STATE " FROM card_state WHERE card = ?1")                \
	X(CARD_STATE_ALL, "SELECT card, " JOURNAL_CARD_STATE ", masked FROM card_state "           \
			  "WHERE account = ?1 ORDER BY masked")                                    \
	X(CARD_STATE_REPORTED,                                                                     \
	  "INSERT INTO card_state (card, account, state, no, masked, blocked_seq) "                \
	  "VALUES (?1, ?2, ?3, ?4, ?5, NULL) "                                                     \
	  "ON CONFLICT DO UPDATE SET account = ?2, state = ?3, no = ?4, "                          \
	  "masked = ?5, blocked_seq = "                                                            \
	  "iif(blocked_seq > ?6 OR no = ?4, blocked_seq, NULL) "                                   \
	  "WHERE no <= ?4")                                                                        \
	X(CARD_STATE_BLOCK,                                                                        \
	  "INSERT INTO card_state (card, account, state, no, masked, blocked_seq) "                \
	  "VALUES (?1, ?1, 0, 0, '', ?2) "                                                         \
	  "ON CONFLICT DO UPDATE SET blocked_seq = ?2")                                            \
	X(MERGED_INTO, "SELECT merged_into FROM account_cards WHERE account = ?1 "                 \
		       "AND merged_into IS NOT NULL")                                              \
	X(ACCOUNT_CARDS_PUT,                                                                       \
	  "REPLACE INTO account_cards (account, merged_into, pin_no, needs_pin, old_system, "      \
	  "is_sent_back, refilled_ms, unproven_ms) "                                               \
	  "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)")                                               \
	X(CARD_ALL, "SELECT card_no FROM card WHERE account = ?1 ORDER BY card_no")                \
	X(SLICE_ALL, "SELECT " JOURNAL_SLICE_COLUMNS " FROM slice WHERE account = ?1")             \
	X(SLICE_PUT,                                                                               \
	  "INSERT INTO slice (account, " JOURNAL_SLICE_COLUMNS ") VALUES (?1, ?2, ?3, ?4, "        \
	  "?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17) "                           \
	  "ON CONFLICT (account, unit, lot) DO UPDATE SET principal = "                            \
	  "excluded.principal, bonus = excluded.bonus, moved = excluded.moved, "                   \
	  "hq_bears = excluded.hq_bears, issuer_bears = excluded.issuer_bears")                    \
	X(SLICE_DROP, "DELETE FROM slice WHERE account = ?1 AND unit = ?2 AND lot = ?3")           \
	X(ITEM_LOT_ALL, "SELECT " JOURNAL_SLICE_COLUMNS ", out_of_reach, issuer_store, "           \
			"holder, holder_since_ms FROM item_lot WHERE account = ?1")                \
	X(ITEM_LOT_PUT, "INSERT INTO item_lot (account, " JOURNAL_SLICE_COLUMNS                    \
			", out_of_reach, issuer_store, holder, holder_since_ms) "                  \
			"VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, "                   \
			"?12, ?13, ?14, ?15, ?16, ?17, ?18, ?19, ?20, ?21)")                       \
	X(ITEM_LOT_DROP, "DELETE FROM item_lot WHERE account = ?1")                                \
	X(HOLDER_ALL, "SELECT store, principal, bonus, offline_since_ms FROM holder "              \
		      "WHERE account = ?1 ORDER BY store")                                         \
	X(HOLDER_DROP, "DELETE FROM holder WHERE account = ?1")                                    \
	X(HOLDER_PUT, "INSERT INTO holder (account, store, principal, bonus, offline_since_ms, "   \
		      "points) VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT (account, store) "      \
		      "DO UPDATE SET principal = excluded.principal, bonus = excluded.bonus, "     \
		      "offline_since_ms = excluded.offline_since_ms, points = excluded.points")    \
	X(HOLDER_ADD, "INSERT INTO holder (account, store, principal, bonus, points) "             \
		      "VALUES (?1, ?2, max(?3, 0), max(?4, 0), max(?5, 0)) "                       \
		      "ON CONFLICT (account, store) DO UPDATE "                                    \
		      "SET principal = max(principal + ?3, 0), bonus = max(bonus + ?4, 0), "       \
		      "points = max(points + ?5, 0)")                                              \
	X(LOT_CHANGE_PUT, "INSERT INTO lot_change (account, seq) VALUES (?1, ?2)")                 \
	X(LOT_CHANGES, "SELECT e.bytes FROM lot_change c JOIN entry e ON e.seq = c.seq "           \
		       "WHERE c.account IN " JOURNAL_KIN " ORDER BY c.seq")                        \
	X(LOT_ELSEWHERE_PUT,                                                                       \
	  "INSERT OR REPLACE INTO lot_elsewhere (account, lot, expired, "                          \
	  "refunds, by_merchant, gone, given, expired_on, expired_bonus, "                         \
	  "removed_principal, removed_bonus, to_balance, above_share, final_refunds) "             \
	  "VALUES (coalesce((SELECT account FROM account WHERE account = ?10), ?1), "              \
	  "?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?11, ?12, ?13, ?14, ?15)")                              \
	X(LOT_ELSEWHERE_ALL, "SELECT lot, expired, refunds, by_merchant, gone, given, "            \
			     "expired_on, expired_bonus, removed_principal, removed_bonus, "       \
			     "to_balance, above_share, final_refunds, "                            \
			     "max(account = ?1) FROM lot_elsewhere "                               \
			     "WHERE account IN " JOURNAL_KIN " GROUP BY lot")                      \
	X(RECEIPT_GET, "SELECT refunded, location, returned FROM receipt WHERE seq = ?1")          \
	X(ISSUED_LOT_PUT,                                                                          \
	  "REPLACE INTO issued_lot (account, no, lot, principal, bonus, issued_ms) "               \
	  "VALUES (?1, ?2, ?3, ?4, ?5, ?6)")                                                       \
	X(ISSUED_LOT_GET, "SELECT lot, principal, bonus, issued_ms, account FROM issued_lot "      \
			  "WHERE no = ?1")                                                         \
	X(ISSUED_LOT_BEFORE,                                                                       \
	  "SELECT lot, principal, bonus, issued_ms FROM issued_lot "                               \
	  "WHERE account IN " JOURNAL_KIN " AND no < ?2 ORDER BY no DESC LIMIT 1")                 \
	X(RECEIPT_MOVE, "INSERT INTO receipt (seq, refunded, location, returned) "                 \
			"VALUES (?1, ?2, ?3, ?4) "                                                 \
			"ON CONFLICT (seq) DO UPDATE SET refunded = excluded.refunded, "           \
			"location = excluded.location, returned = excluded.returned")              \
	X(FOREIGN_BY_SEQ, JOURNAL_FOREIGN "store = ?1 AND incarnation = ?2 AND seq = ?3")          \
	X(FOREIGN_BY_ORDER, JOURNAL_FOREIGN "store = ?1 AND order_no = ?2")                        \
	X(FOREIGN_BY_NODE, JOURNAL_FOREIGN "node = ?1 AND incarnation = ?2 AND seq = ?3")          \
	X(FOREIGN_PUT, "INSERT INTO foreign_receipt (store, node, incarnation, seq, order_no, "    \
		       "entry, refunded, returned) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8) "       \
		       "ON CONFLICT (node, incarnation, seq) DO UPDATE "                           \
		       "SET store = ?1, entry = ?6, refunded = ?7, returned = ?8, is_away = 0")    \
	X(FOREIGN_SET, "UPDATE foreign_receipt SET refunded = ?2, is_away = ?3, returned = ?4 "    \
		       "WHERE no = ?1")                                                            \
	X(FOREIGN_RENAME, "UPDATE foreign_receipt SET store = ?2 WHERE node = ?1")                 \
	X(AMBIGUOUS_PUT, "REPLACE INTO ambiguous_txn (holder, store, incarnation, first_seq, "     \
			 "last_seq, booked_store) VALUES (?1, ?2, ?3, ?4, ?5, ?6)")                \
	X(AMBIGUOUS_GET, "SELECT booked_store FROM ambiguous_txn WHERE store = ?1 "                \
			 "AND incarnation = ?2 AND ?3 BETWEEN first_seq AND last_seq "             \
			 "ORDER BY booked_store IS NULL")                                          \
	X(QUESTION_PUT, "INSERT INTO question (down_seq) VALUES (?1)")                             \
	X(QUESTION_DROP, "DELETE FROM question WHERE down_seq = ?1")                               \
	X(QUESTION_ALL, "SELECT q.down_seq, d.bytes FROM question q JOIN down d "                  \
			"ON d.seq = q.down_seq WHERE q.down_seq > ?1 ORDER BY 1 LIMIT 1")          \
	X(SURPLUS_PUT, "INSERT INTO surplus (account, after_seq, is_idle) VALUES (?1, ?2, ?3) "    \
		       "ON CONFLICT (account) DO UPDATE SET after_seq = excluded.after_seq, "      \
		       "is_idle = max(is_idle, excluded.is_idle)")                                 \
	X(SURPLUS_DROP, "DELETE FROM surplus WHERE account = ?1")                                  \
	X(SURPLUS_NEXT, "SELECT account, after_seq, is_idle FROM surplus "                         \
			"WHERE account > ?1 ORDER BY account LIMIT 1")                             \
	X(IDLE_NEXT, "SELECT s.account, (SELECT max(e.seq) FROM account_entry e "                  \
		     "WHERE e.account = s.account) FROM slice s WHERE s.account > ?1 "             \
		     "ORDER BY s.account LIMIT 1")                                                 \
	X(DAY_SINCE, "SELECT coalesce("                                                            \
		     "(SELECT min(first_seq) FROM day_run WHERE day BETWEEN ?1 AND ?2), "          \
		     "(SELECT min(first_seq) FROM day_run WHERE day > ?2))")                       \
	X(RUN_NEXT, "SELECT min(first_seq) FROM day_run WHERE first_seq > ?1")                     \
	X(RECEIPT_PUT, "INSERT INTO receipt (seq, refunded, returned) VALUES (?1, ?2, ?4) "        \
		       "ON CONFLICT (seq) DO UPDATE SET refunded = ?2, returned = ?4")             \
	X(REFUND_PUT, "INSERT INTO refund (seq, of_seq) VALUES (?1, ?2)")                          \
	X(REFUND_UNDO, "UPDATE refund SET is_undone = 1 WHERE seq = ?1")                           \
	X(REFUND_LATER, "SELECT seq FROM refund WHERE of_seq = ?1 AND seq > ?2 "                   \
			"AND is_undone = 0 ORDER BY seq DESC LIMIT 1")                             \
	X(DAY_PUT, "INSERT INTO day_run (day, first_seq) VALUES (?1, ?2)")                         \
	X(DAY_FIRST, "SELECT min(first_seq) FROM day_run WHERE day = ?1")                          \
	X(DAY_END, "SELECT min(first_seq) FROM day_run WHERE first_seq > "                         \
		   "(SELECT max(first_seq) FROM day_run WHERE day = ?1)")                          \
	X(DAY_BEFORE, "SELECT day FROM day_run WHERE day < ?1 ORDER BY day DESC LIMIT 1")          \
	X(DAY_AFTER, "SELECT min(first_seq) FROM day_run WHERE day > ?1")                          \
	X(SEAL_PUT, "INSERT INTO day_seal (day, seq, fingerprint, answer) "                        \
		    "VALUES (?1, ?2, ?3, ?4)")                                                     \
	X(SEAL_GET, "SELECT 7, fingerprint, seq, 201, answer, NULL, 0, NULL, 0 "                   \
		    "FROM day_seal WHERE day = ?1")                                                \
	X(UNANSWERED_PUT, "INSERT OR IGNORE INTO unanswered (seq) VALUES (?1)")                    \
	X(UNANSWERED_DROP, "DELETE FROM unanswered WHERE seq = ?1")                                \
	X(UNANSWERED_GET, "SELECT seq FROM unanswered WHERE seq = ?1")                             \
	X(UNANSWERED_NEXT, "SELECT min(seq) FROM unanswered WHERE seq >= ?1")                      \
	X(SEAL_ALL, "SELECT day FROM day_seal UNION ALL SELECT day FROM history_seal")             \
	X(BUDGET_ALL, "SELECT rule, amount + earlier_amount, count + earlier_count "               \
		      "FROM budget_use WHERE every = ?1 AND first_day = ?2")                       \
	X(BUDGET_ADD, "INSERT INTO budget_use (every, first_day, rule, amount, count) "            \
		      "VALUES (?1, ?2, ?3, ?4, 1) "                                                \
		      "ON CONFLICT DO UPDATE SET amount = amount + ?4, count = count + 1")         \
	X(BUDGET_EARLIER,                                                                          \
	  "INSERT INTO budget_use (every, first_day, rule, amount, count, earlier_amount, "        \
	  "earlier_count) "                                                                        \
	  "VALUES (?1, ?2, ?3, 0, 0, ?4, ?5) "                                                     \
	  "ON CONFLICT DO UPDATE SET earlier_amount = max(earlier_amount, ?4), "                   \
	  "earlier_count = max(earlier_count, ?5)")                                                \
	X(STOCK_ADD, "INSERT INTO stock_level (sku, incarnation, qty, counted_ms) "                \
		     "VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE "                              \
		     "SET qty = iif(?4 IS NULL, qty + ?3, ?3), "                                   \
		     "counted_ms = coalesce(?4, counted_ms)")                                      \
	X(STOCK_GET, "SELECT incarnation, qty, counted_ms FROM stock_level WHERE sku = ?1 "        \
		     "ORDER BY incarnation DESC")                                                  \
	X(FIRST_COUNT_PUT,                                                                         \
	  "INSERT INTO first_count (sku, qty, ref, moved_before) VALUES (?1, ?2, ?3, "             \
	  "(SELECT coalesce(sum(qty), 0) FROM stock_level WHERE sku = ?1 AND ?3 > 0)) "            \
	  "ON CONFLICT DO UPDATE SET qty = ?2, ref = ?3, "                                         \
	  "moved_before = excluded.moved_before WHERE qty <> ?2")                                  \
	X(FIRST_COUNT_ADD, "UPDATE first_count SET moved_before = moved_before + ?3 "              \
			   "WHERE sku = ?1 AND ref >= ?2")                                         \
	X(FIRST_COUNT_GET, "SELECT moved_before, ref FROM first_count WHERE sku = ?1")             \
	X(OFF_SALE_PUT, "INSERT INTO off_sale (sku, ref, is_off_sale) "                            \
			"VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE "                               \
			"SET ref = ?2, is_off_sale = ?3 WHERE ref < ?2")                           \
	X(OFF_SALE_GET, "SELECT 1 FROM off_sale WHERE sku = ?1 AND is_off_sale")                   \
	X(PRICE_PUT, "INSERT INTO store_price (sku, ref, price, day, name, set_by) "               \
		     "VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON CONFLICT DO UPDATE "                      \
		     "SET ref = ?2, price = ?3, day = ?4, name = ?5, set_by = ?6 WHERE ref < ?2")  \
	X(PRICE_ALL,                                                                               \
	  "SELECT sku, name, set_by, day, price FROM store_price "                                 \
	  "WHERE day > ?1 - ?2 AND (day = ?1 OR name NOT NULL) AND price > 0 ORDER BY +sku")       \
	X(HISTORY_INCARNATIONS,                                                                    \
	  "SELECT incarnation, indexed_seq, fence_seq, fence_head FROM history_incarnation")       \
	X(HISTORY_INDEXED,                                                                         \
	  "INSERT INTO history_incarnation (incarnation, indexed_seq) VALUES (?1, ?2) "            \
	  "ON CONFLICT (incarnation) DO UPDATE SET indexed_seq = max(indexed_seq, ?2)")            \
	X(HISTORY_FENCE,                                                                           \
	  "INSERT INTO history_incarnation (incarnation, indexed_seq, fence_seq, fence_head) "     \
	  "VALUES (?1, 0, ?2, ?3) "                                                                \
	  "ON CONFLICT (incarnation) DO UPDATE SET fence_seq = ?2, fence_head = ?3")               \
	X(HISTORY_NAME_PUT, "INSERT OR IGNORE INTO history_name (name, ref) VALUES (?1, ?2)")      \
	X(HISTORY_NAME_GET, "SELECT ref FROM history_name WHERE name = ?1 ORDER BY ref")           \
	X(HISTORY_DAY_PUT,                                                                         \
	  "INSERT INTO history_day (day, incarnation, first_seq, last_seq) "                       \
	  "VALUES (?1, ?2, ?3, ?4) "                                                               \
	  "ON CONFLICT (day, incarnation) DO UPDATE SET last_seq = max(last_seq, ?4)")             \
	X(HISTORY_DAY_GET, "SELECT incarnation, first_seq, last_seq FROM history_day "             \
			   "WHERE day = ?1 ORDER BY incarnation")                                  \
	X(HISTORY_DAY_BEFORE,                                                                      \
	  "SELECT day FROM history_day WHERE day < ?1 ORDER BY day DESC LIMIT 1")                  \
	X(HISTORY_SEAL_PUT,                                                                        \
	  "INSERT OR REPLACE INTO history_seal (day, ref) SELECT ?1, ?2 << 32 | ?4 "               \
	  "WHERE NOT EXISTS (SELECT 1 FROM day_run WHERE day = ?1)")                               \
	X(HISTORY_SEAL_GET, "SELECT ref FROM history_seal WHERE day = ?1")                         \
	X(HISTORY_PUT, "INSERT INTO history_entry (back, bytes, head) VALUES (-?1, ?2, ?3) "       \
		       "ON CONFLICT (back) DO UPDATE SET bytes = ?2, head = ?3 WHERE ?4")          \
	X(HISTORY_BYTES, "SELECT bytes FROM history_entry WHERE back = -?1")                       \
	X(HISTORY_HEAD, "SELECT head FROM history_entry WHERE back = -?1")                         \
	X(HISTORY_REFS, "SELECT -back FROM history_entry WHERE back BETWEEN -?2 AND -?1 "          \
			"ORDER BY back")                                                           \
	X(HISTORY_RANGE, "SELECT -back, bytes, head FROM history_entry "                           \
			 "WHERE back BETWEEN -?2 AND -?1 ORDER BY back DESC")                      \
	X(HISTORY_OF_ACCOUNT,                                                                      \
	  "WITH named AS MATERIALIZED (SELECT id FROM " JOURNAL_KIN " "                            \
	  "UNION SELECT card FROM card_state WHERE account = ?1) "                                 \
	  "SELECT -back, bytes FROM history_day JOIN history_entry "                               \
	  "ON back BETWEEN -(incarnation << 32 | last_seq) AND -(incarnation << 32 | first_seq) "  \
	  "WHERE day = ?2 AND EXISTS (SELECT 1 FROM named WHERE instr(bytes, id)) ORDER BY back")  \
	X(DOWN_PUT, "INSERT INTO down (seq, bytes, head) VALUES (?1, ?2, ?3)")                     \
	X(DOWN_LAST, "SELECT seq, bytes, head FROM down ORDER BY seq DESC LIMIT 1")                \
	X(DOWN_SIGN, "UPDATE down SET signed = ?2 WHERE seq = ?1")                                 \
	X(DOWN_FROM, "SELECT bytes, signed FROM down WHERE seq >= ?1 ORDER BY seq")                \
	X(DOWN_HEAD, "SELECT head FROM down WHERE seq = ?1")                                       \
	X(DOWN_GET, "SELECT bytes FROM down WHERE seq = ?1")                                       \
	X(RULES_PUT, "INSERT INTO rule_set (version, effective_ms, payload) SELECT ?1, ?2, ?3 "    \
		     "WHERE NOT EXISTS (SELECT 1 FROM rule_set WHERE version >= ?1)")              \
	X(RULES_ALL, "SELECT payload, effective_ms FROM rule_set ORDER BY version DESC")           \
	X(RULE_PART_PUT, "INSERT OR IGNORE INTO rule_part (hash, down_seq) VALUES (?1, ?2)")       \
	X(RULE_PART_GET, "SELECT down_seq FROM rule_part WHERE hash = ?1")                         \
	X(LANE_ALL, "SELECT lane, label, is_manager, numbers, token_hash, prices, is_counter "     \
		    "FROM lane ORDER BY lane")                                                     \
	X(LANE_PUT, "INSERT INTO lane (lane, label, is_manager, numbers, token_hash, prices, "     \
		    "is_counter) VALUES (?1, ?2, ?3, ?4, ?5, ?7, ?8) "                             \
		    "ON CONFLICT (lane) DO UPDATE SET is_counter = ?8, "                           \
		    "label = excluded.label, is_manager = excluded.is_manager, "                   \
		    "numbers = excluded.numbers, token_hash = excluded.token_hash, prices = ?7")   \
	X(LANE_DROP, "DELETE FROM lane WHERE lane = ?1")                                           \
	X(PAIRING_PUT, "INSERT INTO pairing (lane, label, is_manager, numbers, code_hash, "        \
		       "expires_ms, prices, is_counter) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)")  \
	X(PAIRING_DROP_LANE, "DELETE FROM pairing WHERE lane = ?1 OR expires_ms < ?2")             \
	X(PAIRING_DROP_PENDING, "DELETE FROM pairing WHERE lane = ?1 AND expires_ms >= ?2")        \
	X(PAIRING_GET, "SELECT lane, label, is_manager, numbers, expires_ms, prices, is_counter "  \
		       "FROM pairing WHERE code_hash = ?1")                                        \
	X(PAIRING_DROP, "DELETE FROM pairing WHERE code_hash = ?1")                                \
	X(SHIFT_LAST, "SELECT " JOURNAL_SHIFT_COLUMNS " FROM shift WHERE lane = ?1 "               \
		      "AND seq <= ?2 ORDER BY seq DESC LIMIT 1")                                   \
	X(SHIFT_OPEN, "SELECT " JOURNAL_SHIFT_COLUMNS " FROM shift WHERE is_open ORDER BY lane")   \
	X(SHIFT_PUT, "REPLACE INTO shift (" JOURNAL_SHIFT_COLUMNS ") "                             \
		     "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)")                                \
	X(SHIFT_ENTRY_PUT, "INSERT INTO shift_entry (shift, seq, is_close, bytes) "                \
			   "VALUES (?1, ?2, ?3, ?4)")                                              \
	X(SHIFT_ENTRIES, "SELECT bytes FROM shift_entry WHERE shift = ?1 ORDER BY seq")            \
	X(SHIFT_INHERIT, "UPDATE shift SET seq = seq + ?1 WHERE seq > 0")                          \
	X(SHIFT_ENTRY_INHERIT, "UPDATE shift_entry SET seq = seq + ?1, "                           \
			       "shift = iif(shift > 0, shift + ?1, shift) WHERE seq > 0")          \
	X(SHIFT_TENDER_INHERIT,                                                                    \
	  "UPDATE shift_tender SET after_shift = after_shift + ?1 WHERE after_shift > 0")          \
	X(SHIFT_TENDER_ADD,                                                                        \
	  "INSERT INTO shift_tender (lane, after_shift, tender, kind, amount) "                    \
	  "VALUES (?1, coalesce((SELECT seq FROM shift WHERE lane = ?1 AND NOT is_open "           \
	  "ORDER BY seq DESC LIMIT 1), 0), ?2, ?3, ?4) "                                           \
	  "ON CONFLICT DO UPDATE SET amount = amount + ?4")                                        \
	X(SHIFT_TENDERS,                                                                           \
	  "SELECT tender, kind, amount FROM shift_tender WHERE lane = ?1 AND after_shift = "       \
	  "(SELECT coalesce(max(seq), 0) FROM shift WHERE lane = ?1 AND seq < ?2)")                \
	X(REFUSED_PUT, "INSERT OR IGNORE INTO refused_sale (order_no, at_ms, is_for_pin, holder) " \
		       "VALUES (?1, ?2, ?3, ?4)")                                                  \
	X(REFUSED_SUM, "SELECT sum(NOT is_for_pin), sum(is_for_pin) FROM refused_sale "            \
		       "WHERE at_ms BETWEEN ?1 AND ?2")                                            \
	X(REFUSED_HOLDERS, "SELECT holder, count(*) FROM refused_sale "                            \
			   "WHERE at_ms BETWEEN ?1 AND ?2 AND holder IS NOT NULL "                 \
			   "GROUP BY holder HAVING max(at_ms) > ?3 ORDER BY 2 DESC, 1")            \
	X(REFUSED_FORGET, "DELETE FROM refused_sale WHERE at_ms < ?1 "                             \
			  "OR rowid <= (SELECT max(rowid) FROM refused_sale) - ?2")                \
	X(REFUSED_DROP, "DELETE FROM refused_sale WHERE order_no = ?1")                            \
	X(QUEUED_PUT,                                                                              \
	  "INSERT OR REPLACE INTO queued_order (" JOURNAL_QUEUED_COLUMNS ", amount, "              \
	  "code_sealed) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13)")          \
	X(QUEUED_GET, "SELECT " JOURNAL_QUEUED_COLUMNS ", position, is_refused, why, code_sealed " \
		      "FROM queued_order WHERE order_no = ?1 AND lost_ms IS NULL")                 \
	X(QUEUED_NEXT,                                                                             \
	  "SELECT " JOURNAL_QUEUED_COLUMNS ", position, is_refused, why, code_sealed "             \
	  "FROM queued_order WHERE lost_ms IS NULL AND position > ?1 "                             \
	  "AND is_refused = ?2 ORDER BY position LIMIT 1")                                         \
	X(QUEUED_SALES_OF, "SELECT sale FROM queued_order WHERE lost_ms IS NULL AND card IN ("     \
			   "SELECT ?1 UNION ALL SELECT card FROM card_state WHERE account = ?1)")  \
	X(QUEUED_SALES, "SELECT sale FROM queued_order WHERE lost_ms IS NULL")                     \
	X(QUEUED_SUM, "SELECT count(*), sum(amount), sum(is_refused), "                            \
		      "(SELECT sum(amount) FROM queued_order WHERE lost_ms > ?1) "                 \
		      "FROM queued_order WHERE lost_ms IS NULL")                                   \
	X(QUEUED_OF_CARD, "SELECT sum(amount) FILTER (WHERE lost_ms IS NULL), "                    \
			  "min(position) FILTER (WHERE lost_ms IS NULL AND NOT is_refused), "      \
			  "max(is_refused) "                                                       \
			  "FROM queued_order WHERE card IN (SELECT ?1 UNION ALL SELECT ?2 "        \
			  "UNION ALL SELECT card FROM card_state WHERE account = ?2)")             \
	X(QUEUED_TRIED, "UPDATE queued_order SET is_refused = ?2, why = ?3 WHERE order_no = ?1")   \
	X(QUEUED_LOST, "UPDATE queued_order SET lost_ms = ?2, masked = NULL, "                     \
		       "pin_sealed = NULL, code_sealed = NULL, sale = NULL WHERE order_no = ?1")   \
	X(QUEUED_DROP, "DELETE FROM queued_order WHERE order_no = ?1")                             \
	X(UPTIME_ADD, "INSERT INTO uptime (hour_ms, running_ms, offline_ms) VALUES (?1, ?2, ?3) "  \
		      "ON CONFLICT DO UPDATE SET running_ms = running_ms + ?2, "                   \
		      "offline_ms = offline_ms + ?3")                                              \
	X(UPTIME_SUM, "SELECT sum(running_ms), sum(offline_ms) FROM uptime "                       \
		      "WHERE hour_ms BETWEEN ?1 AND ?2")                                           \
	X(UPTIME_FORGET, "DELETE FROM uptime WHERE hour_ms < ?1")                                  \
	X(STAFF_PIN_GET, "SELECT pin_no, verifier, failures, locked_until_ms, used_code "          \
			 "FROM staff_pin WHERE staff = ?1")                                        \
	X(STAFF_PIN_PUT, "INSERT OR REPLACE INTO staff_pin (staff, pin_no, verifier, failures, "   \
			 "locked_until_ms, used_code) VALUES (?1, ?2, ?3, ?4, ?5, ?6)")            \
	X(EVENT_PUT, "INSERT OR IGNORE INTO staff_event (" JOURNAL_EVENT_FIELDS ") "               \
		     "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)")                           \
	X(EVENT_REPEAT, "UPDATE staff_event SET times = times + ?3, is_sent = 0 WHERE rowid = "    \
			"(SELECT rowid " JOURNAL_EVENTS_ALIKE " ORDER BY at_ms DESC LIMIT 1) "     \
			"AND ((SELECT count(*) " JOURNAL_EVENTS_ALIKE                              \
			" AND at_ms BETWEEN ?2 - 3600000 AND ?2) >= ?8 "                           \
			"OR (SELECT count(*) FROM staff_event) >= ?9)")                            \
	X(EVENT_UNSENT,                                                                            \
	  "SELECT " JOURNAL_EVENT_FIELDS " FROM staff_event WHERE is_sent = 0 ORDER BY rowid")     \
	X(EVENT_SENT, "UPDATE staff_event SET is_sent = 1 WHERE id = ?1 AND times = ?2")           \
	X(EVENT_AGAIN, "UPDATE staff_event SET is_sent = 0")                                       \
	X(EVENT_FORGET, "DELETE FROM staff_event WHERE is_sent = 1 "                               \
			"AND rowid <= (SELECT max(rowid) FROM staff_event) - ?1")                  \
	X(DRAFT_GET, "SELECT order_no, rev, verb, lane, staff, is_sent, is_held, saved_ms, data "  \
		     "FROM draft WHERE ?1 IS NULL OR order_no = ?1 ORDER BY rowid")                \
	X(DRAFT_COUNT, "SELECT count(*) FROM draft")                                               \
	X(DRAFT_PUT, "INSERT OR REPLACE INTO draft (order_no, rev, verb, lane, staff, is_sent, "   \
		     "is_held, saved_ms, data) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)")       \
	X(DRAFT_DROP, "DELETE FROM draft WHERE order_no = ?1")                                     \
	X(PRINTER_GET, "SELECT address FROM printer "                                              \
		       "WHERE place = ?1 AND (place <= 0 OR place IN (SELECT lane FROM lane))")    \
	X(PRINTER_ALL, "SELECT place FROM printer WHERE place <> 0 ORDER BY place")                \
	X(PRINTER_PUT, "INSERT OR REPLACE INTO printer (place, address) VALUES (?1, ?2)")          \
	X(SLIP_GET,                                                                                \
	  "SELECT " JOURNAL_SLIP_COLUMNS ", data, row_bytes, image FROM slip WHERE name = ?1")     \
	X(SLIP_WAITING, "SELECT " JOURNAL_SLIP_COLUMNS " FROM slip INDEXED BY slip_waiting "       \
			"WHERE image IS NOT NULL ORDER BY rowid")                                  \
	X(SLIP_ROOM, "SELECT count(*) < ?1 AND total(length(image)) < ?2 FROM slip "               \
		     "WHERE image IS NOT NULL")                                                    \
	X(SLIP_PUT, "INSERT INTO slip (" JOURNAL_SLIP_COLUMNS ", data, row_bytes, image) "         \
		    "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)")                                     \
	X(SLIP_END, "UPDATE slip SET image = NULL WHERE name = ?1")                                \
	X(SLIP_FORGET, "DELETE FROM slip WHERE at_ms < ?1 OR (image IS NULL AND at_ms < ("         \
		       "SELECT at_ms FROM slip WHERE image IS NULL "                               \
		       "ORDER BY at_ms DESC LIMIT 1 OFFSET ?2))")                                  \
	X(PAYMENT_GET, "SELECT " JOURNAL_PAYMENT_COLUMNS " FROM payment WHERE ref = ?1")           \
	X(PAYMENT_OF_ORDER,                                                                        \
	  "SELECT " JOURNAL_PAYMENT_COLUMNS " FROM payment WHERE order_no = ?1 ORDER BY rowid")    \
	X(PAYMENT_OPEN,                                                                            \
	  "SELECT " JOURNAL_PAYMENT_COLUMNS " FROM payment WHERE state <= 2 ORDER BY at_ms")       \
	X(PAYMENT_VOIDED,                                                                          \
	  "SELECT " JOURNAL_PAYMENT_COLUMNS " FROM payment "                                       \
	  "WHERE voided_lane > 0 AND voided_lane = ?1 AND voided_seq >= "                          \
	  "(SELECT coalesce(min(seq), 0) FROM shift_entry WHERE is_close AND shift = "             \
	  "(SELECT max(seq) FROM shift WHERE lane = ?1 AND NOT is_open)) "                         \
	  "ORDER BY voided_seq")                                                                   \
	X(PAYMENT_PUT, "INSERT INTO payment (" JOURNAL_PAYMENT_COLUMNS ") "                        \
		       "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13) "          \
		       "ON CONFLICT (ref) DO UPDATE SET reason = ?9, state = ?10, "                \
		       "voided_lane = ?11, voided_by = ?12, voided_seq = ?13")                     \
	X(ONLINE_ORDER_GET, JOURNAL_SELECT_ORDER "WHERE number = ?1")                              \
	X(ONLINE_ORDER_DATA, "SELECT data FROM online_order WHERE number = ?1")                    \
	X(ONLINE_ORDER_OF_SALE,                                                                    \
	  JOURNAL_SELECT_ORDER "WHERE sale_incarnation = ?1 AND sale_seq = ?2")                    \
	X(ONLINE_ORDER_REFUNDED, "SELECT coalesce(max(refunded), 0) FROM foreign_receipt "         \
				 "WHERE node = ?1 AND incarnation = ?2 AND seq = ?3")              \
	X(ONLINE_ORDER_OPEN, JOURNAL_SELECT_ORDER "WHERE state <= 3 ORDER BY pickup_ms")           \
	X(ONLINE_ORDER_UNREPORTED,                                                                 \
	  JOURNAL_SELECT_ORDER "WHERE reported <> version ORDER BY confirmed_ms")                  \
	X(ONLINE_ORDER_ENDED, JOURNAL_SELECT_ORDER                                                 \
	  "INDEXED BY online_order_ended "                                                         \
	  "WHERE state > 3 AND sale_seq > 0 ORDER BY ended_ms DESC LIMIT 100")                     \
	X(ONLINE_ORDER_PUT,                                                                        \
	  "REPLACE INTO online_order (" JOURNAL_ORDER_FIELDS ", data, note_account) "              \
	  "SELECT ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, "                             \
	  "?13, ?14, ?15, ?16, ?17, ?18, ?19, ?20, ?21, ?22, ?23, ?24, ?25, ?26, ?27, data, "      \
	  "iif(data ->> 'note' <> '', data ->> 'account', NULL) FROM (SELECT "                     \
	  "coalesce(?28, (SELECT data FROM online_order WHERE number = ?1), '{}') AS data)")       \
	X(ONLINE_ORDER_DROP_NOTES,                                                                 \
	  "UPDATE online_order SET data = json_remove(data, '$.note'), note_account = NULL "       \
	  "WHERE note_account = ?1")                                                               \
	X(ONLINE_ORDER_ANY_ENDED, "SELECT 1 FROM online_order WHERE state > 3 LIMIT 1")            \
	X(ONLINE_ORDER_FORGET,                                                                     \
	  "DELETE FROM online_order INDEXED BY online_order_ended WHERE state > 3 AND "            \
	  "(ended_ms < ?1 OR sale_seq = 0 AND ended_ms < (SELECT ended_ms FROM online_order "      \
	  "WHERE state > 3 AND sale_seq = 0 ORDER BY ended_ms DESC LIMIT 1 OFFSET ?2))")           \
	/* 6 is cancelled. Such an order gives back its share, unless it was started. */           \
	X(ONLINE_ORDER_COUNT,                                                                      \
	  "SELECT (SELECT count(*) FROM online_order WHERE state <= 3 AND state = 0), "            \
	  "(SELECT total(shelf) FROM online_order "                                                \
	  "WHERE sale_day = ?1 AND (state <> 6 OR started_lane > 0)), "                            \
	  "count(*) FILTER (WHERE state <> 6 AND pickup_ms >= ?3 AND pickup_ms < ?4), "            \
	  "max(pickup_no) FROM online_order WHERE pickup_day = ?2")                                \
	X(META_PUT, "INSERT INTO meta (name, value) VALUES (?1, ?2) "                              \
		    "ON CONFLICT (name) DO UPDATE SET value = excluded.value")                     \
	X(META_GET, "SELECT value FROM meta WHERE name = ?1")

enum journal_opening {
	JOURNAL_CREATES,
	JOURNAL_OPENS,
	JOURNAL_OPENS_ON_TRIAL
};

enum journal_statement {
#define X(name, sql) JOURNAL_##name,
	JOURNAL_STATEMENTS(X)
#undef X
	JOURNAL_N_STATEMENTS
};

struct journal {
	sqlite3 *db;
	sqlite3_stmt *statements[JOURNAL_N_STATEMENTS];
	bool has_writes; /* a transaction is open */
	bool is_broken; /* a write found the disk full: only a rollback is possible */
	uint8_t seed_up[HEAD_BYTES], seed_down[HEAD_BYTES];
	struct position end, down_end;
	struct end_file end_file;
	bool is_salvaged;
	struct journal_loss loss;
	struct account account; /* of the last load */
	struct journal_loaded loaded;
	struct store_price *prices; /* of journal_read_prices(); owned */
	size_t max_prices;
	struct lot_record lots[ENTRY_MAX_EFFECTS + 1]; /* of the loaded receipt */
	bool is_card_new; /* the loaded account is known, but its card is not stored yet */
	uint8_t named[ACCOUNT_ID_BYTES]; /* for agent_loaded.named */
	uint8_t account_key[ACCOUNT_KEY_BYTES]; /* of journal_know() */
	char store[STORE_CODE_MAX];
	int32_t node;
	uint32_t incarnation;
	struct history_day history_day; /* of the last load */
	uint8_t witness_head[HEAD_BYTES];
	struct arena arena; /* over memory: what the last load points at */
	void *memory; /* owned */
};

/* Open j->db, make or upgrade its tables; creates: make the file too. Errors of journal_open. */
int MUST_CHECK journal_set_up(struct journal *j, const char *dir, enum journal_opening how,
			      char *err);

/* journal_salvage.c: set j->is_salvaged and j->loss. */
void journal_read_loss(struct journal *j);

/* Say in err that there is no journal where one must be. Returns ERR_NOT_FOUND. */
int journal_gone(char *err);

sqlite3_stmt *journal_statement(struct journal *j, enum journal_statement s);

/* Step a reading statement. True: it has a row. False: there are no more, and it was reset. A
 * reader that stops earlier calls journal_reset. */
bool journal_row(struct journal *j, sqlite3_stmt *st);
void journal_reset(sqlite3_stmt *st);

/* Run a writing statement in the open transaction; begin one if there is none. ERR_FULL. */
int MUST_CHECK journal_write(struct journal *j, sqlite3_stmt *st);

/* journal_command.c: read the record that st finds, with its answer. The answer of the order's
 * cancel goes to j->loaded. */
void journal_record_read(struct journal *j, sqlite3_stmt *st, struct agent_record *ret,
			 const char **ret_answer, size_t *ret_len);

/* Fill j->account; false: not known. */
bool journal_account_read(struct journal *j, const void *id);

/* Copy a column's text into the arena; NULL: the column is null. */
const char *journal_text_keep(struct journal *j, sqlite3_stmt *st, int column, size_t *ret_len);

/* journal_append.c */
int MUST_CHECK journal_put_slice(struct journal *j, const struct account *a, const struct slice *s);

/* Replace the rows of what other nodes hold of the account's lots with an item. */
int MUST_CHECK journal_put_item_lots(struct journal *j, const struct account *a);

enum journal_location { /* of an own receipt: never left, is at another node, came back */
	JOURNAL_LOCATION_HERE,
	JOURNAL_LOCATION_AWAY,
	JOURNAL_LOCATION_BACK
};

/* Write the slices that these effects changed, as they are in `a` now. */
int MUST_CHECK journal_put_slices(struct journal *j, const struct account *a,
				  Trib__V1__SliceEffect *const *effects, size_t n);

/* journal_budgets.c: count the sale's discounts against their rules' budgets. */
int MUST_CHECK journal_count_budgets(struct journal *j, const Trib__V1__Entry *e);

/* journal_lots.c: note an entry that changes what became of lots. */
int MUST_CHECK journal_put_lots(struct journal *j, const Trib__V1__Entry *e);

/* Keep what HQ says that other nodes' entries made of the account's lots. */
int MUST_CHECK journal_put_lot_facts(struct journal *j, const Trib__V1__AccountFacts *f);

/* Keep the terms of the issued lots that are in a grant, so that they can be refunded offline. */
int MUST_CHECK journal_put_granted_lots(struct journal *j, const Trib__V1__Grant *g);

/* The issued lot with that number as a top-up (issued_lot.h), in the arena; NULL: it is unknown here. */
const Trib__V1__Entry *journal_issued_top_up(struct journal *j, uint64_t no);

/* Load what became of the lots that the sale or top-up names. */
void journal_load_lots(struct journal *j, const Trib__V1__Entry *receipt);

/* journal_receipt.c: load the receipt of a refund, a cancel or a recall into j->loaded. */
void journal_load_refund(struct journal *j, const char *store, uint32_t incarnation, uint64_t seq,
			 const char *order_no);
void journal_load_receipt(struct journal *j, uint64_t seq);

/* Whether the txn may name two orders (MD26). If so, and ret_other is not NULL, it gets the txn under which the books
 * have the other order, or "" if that is not known. It has TXN_TEXT_BYTES. */
bool journal_is_txn_ambiguous(struct journal *j, const char *store, uint32_t incarnation,
			      uint64_t seq, char *ret_other);

/* Whether this incarnation has cancelled a refund that put money of the sale onto the card. */
bool journal_is_credit_cancelled(struct journal *j, const Trib__V1__Entry *sale);

/* Write what an entry changes of its receipt. */
int MUST_CHECK journal_put_receipt(struct journal *j, const struct agent_append *x);

/* Note that from now on another node refunds from this receipt. */
int MUST_CHECK journal_send_receipt(struct journal *j, int64_t no,
				    const Trib__V1__ReceiptHandedOver *b);

/* journal_holdings.c: drop the question that an entry answers, and note value that it returned to
 * HQ or that still has to go there. */
int MUST_CHECK journal_settle(struct journal *j, const struct agent_append *x);

/* journal_day.c: load what closing a day needs, and write the seal beside its entry. */
void journal_load_day(struct journal *j, const struct agent_command *c);
int MUST_CHECK journal_put_seal(struct journal *j, const struct agent_append *x, const char *answer,
				size_t len);

/* journal_receipt.c: unpack an entry into j's arena and check it, whichever node, incarnation and
 * seq it names. NULL: it is unsound. */
const Trib__V1__Entry *journal_entry_unpack(struct journal *j, const void *bytes, size_t len);

/* journal_history.c: the part of the span that ends with the last entry that we lack. */
struct history_span journal_history_lacking(struct journal *j, struct history_span span);

/* Whether the entry of an earlier incarnation is here, with this head. */
bool journal_history_has_head(struct journal *j, uint64_t ref, const uint8_t head[HEAD_BYTES]);

/* journal_history_load.c: add what earlier incarnations did under the name to this incarnation's
 * record of an order. An entry that is not here yet is noted in j->loaded. */
void journal_history_order(struct journal *j, enum agent_verb verb, const char *order_no,
			   struct agent_record *r);

/* Add to j->loaded what else the command needs of earlier incarnations. */
void journal_load_history(struct journal *j, const struct agent_command *c);

/* journal_online.c: the value of agent_loaded.is_payment_used for an order of a lane for `online`. An entry
 * that is not here yet is noted in j->loaded. */
bool journal_is_payment_used(struct journal *j, const struct agent_command *c);

/* journal_read.c: read a lane from the statement's first four columns. */
void journal_lane_read(sqlite3_stmt *st, struct journal_lane *ret);

/* Log and end the process. */
void journal_die(struct journal *j, const char *doing) __attribute__((noreturn));

/* Bind a value to a statement, which borrows it until it is reset. Text and blob may be NULL. */
void journal_bind_int(sqlite3_stmt *st, int at, int64_t v);
void journal_bind_text(sqlite3_stmt *st, int at, const char *s);
void journal_bind_blob(sqlite3_stmt *st, int at, const void *p, size_t len);

/* The account that remains after all merges of `id` that are known here. This store may know nothing
 * else of that account. */
void journal_remaining(struct journal *j, const uint8_t *id, uint8_t ret[ACCOUNT_ID_BYTES]);

/* If the loaded receipt's account was merged, load the remaining account in its place, and present
 * the receipt as one of that account. If only HQ knows that account, just set agent_loaded.named. */
void journal_follow_merges(struct journal *j);

/* Load the card and the account that a till's command names. */
void journal_load_named(struct journal *j, const struct agent_command *c);

/* Load the state of the card that a refund names or, without one, of all cards of the receipt's
 * account. That account must be loaded, and stays loaded. Merges are followed on both sides. */
void journal_load_payee(struct journal *j, const struct agent_command *c);

/* Keep what HQ reports about the cards of j->account; is_new: no later facts of it are known. */
int MUST_CHECK journal_put_card_facts(struct journal *j, const Trib__V1__AccountFacts *f,
				      bool is_new);

/* Write j->account.cards. */
int MUST_CHECK journal_put_account_cards(struct journal *j);

/* Keep the store's own block of a card. */
int MUST_CHECK journal_put_block(struct journal *j, const Trib__V1__Entry *e);

/* Write the account's tier, and what is known of its purchases. */
int MUST_CHECK journal_put_tier_status(struct journal *j, const struct account *a);

/* ---- journal_memberships.c ---- */

/* Keep what HQ reports of the account's memberships, in place of its last report. */
int MUST_CHECK journal_put_membership_facts(struct journal *j, const Trib__V1__AccountFacts *f);

/* Note the entry if it sells or refunds a membership, or undoes such a refund. */
int MUST_CHECK journal_put_membership_entry(struct journal *j, const Trib__V1__Entry *e);

/* ---- journal_stock.c ---- */

/* Note the articles that an entry of this incarnation takes off sale or puts on sale, if any. */
int MUST_CHECK journal_put_off_sale(struct journal *j, const Trib__V1__Entry *e);

/* The same for the entry of an earlier incarnation at ref. is_proven: the certificate vouches for it. */
int MUST_CHECK journal_put_earlier_off_sale(struct journal *j, uint64_t ref,
					    ProtobufCBinaryData bytes, bool is_proven);

/* ---- journal_pin.c ---- */

/* Take over what HQ reports about the PIN of the account that was just read. */
int MUST_CHECK journal_put_pin_facts(struct journal *j, const Trib__V1__AccountFacts *f,
				     bool was_usual);

/* The column is_counter of `lane` and `pairing`. */
enum journal_lane_use {
	JOURNAL_FOR_TILL,
	JOURNAL_FOR_COUNTER,
	JOURNAL_FOR_ONLINE,
};

/* journal_payments.c: load the order's store payments. */
void journal_load_payments(struct journal *j, enum agent_verb verb, const char *order_no);

/* journal_queue.c: as journal_read_queued(), but what is loaded stays. */
bool journal_load_queued(struct journal *j, const char *order_no, struct queued_order *ret);

/* Load the sums of the queue, and those of the loaded card or account. */
void journal_load_queue(struct journal *j, const struct agent_command *c);

/* Load `queued_milli` for the lines of a count. */
void journal_load_queued_goods(struct journal *j, const Trib__V1__Stock *count);

/* Take the order that the entry ends out of the queue (SF5). */
int MUST_CHECK journal_end_queued(struct journal *j, const Trib__V1__Entry *e);

/* Load the online order that has the command's number, or whose sale the loaded receipt is or refunds. */
void journal_load_online_order(struct journal *j, const struct agent_command *c);

#endif
