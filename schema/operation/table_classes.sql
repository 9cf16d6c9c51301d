-- What becomes of each table when the database is restored from an older backup. A new table needs a row here.
-- docs/internals/operation/recovery.md explains the classes.
--
--   proved        follows from the signed journals and down logs, which come back. The books check compares it.
--   rebuilt       follows from other tables, or is a worker's position or queue.
--   kept_outside  comes back from relays, hosts, gateways, or a daemon's data folder.
--   lost          has only what the backup has. `subject` is a `lost_subject` of api/words.json, under which the
--                 exception `books_restored` names it. It is null if nobody has to enter anything again.
CREATE OR REPLACE VIEW trib.table_class AS
	SELECT schema || '.' || name AS name, class, subject
	FROM (
		VALUES
			('trib', 'proved', NULL, '{
				journal, signed_head, packed_head, booking, packed_booking, down_log, packed_down_log,
				incarnation, quarantine, undone, account, card, holding, transit, points_debt, receipt, put_back,
				posting, posting_run, day_total, day_seal, card_state, card_decision, account_merge, taken,
				taken_package, package_back, lot_terms, membership, membership_refund, membership_saving,
				membership_imported, pause_change, transfer, coupon, coupon_use, coupon_count, reward,
				reward_count, period, settlement, membership_closed, rule_budget, archived_account
			}'),
			('trib', 'rebuilt', NULL, '{
				report_sum, report_month, report_cursor, report_skipped, account_sum, account_category,
				account_busy_day, account_opening, order_key, saved_member, saved_charge, slot_total, slot_cursor,
				slot_skipped, shift_entry, shift_cash, stock_movement, stock_note, stock_level, article,
				article_version, membership_period, tier_history, payment, payments_read, bill_result, bill_sum,
				open_bill_cache, day_difference, saved_liability
			}')
	) c(schema, class, subject, names)
	CROSS JOIN unnest(names::text[]) name;
