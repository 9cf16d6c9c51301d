-- What becomes of each table when HQ's database is restored from an older backup, or a store's host is replaced. The
-- tables of a host's journal stand in the schema `host`. A new table needs a row here: see "Each table has a class" in
-- docs/internals/operation/recovery.md.
--
--   proved        follows from the signed journals and down logs, which come back. The books check compares it.
--   rebuilt       follows from the entries too, but only reports read it. A difference is corrected by a rebuild.
--   working       is a constant, a cache, or a worker's position or queue. The programs fill it again as they go on.
--   kept_outside  comes back from relays, hosts, HQ, gateways, or a daemon's data folder.
--   lost          has only what the backup has. `subject` names it to the operator, and is null if nobody has to enter
--                 anything again. Its words are in api/words.json: `lost_subject`, or `unread_data` for a host.
CREATE OR REPLACE VIEW trib.table_class AS
	SELECT schema || '.' || name AS name, class, subject
	FROM (VALUES
		('trib', 'proved', NULL, '{
			journal, signed_head, packed_head, booking, packed_booking, down_log, packed_down_log,
			incarnation, quarantine, undone, account, card, holding, transit, points_debt, receipt,
			put_back, posting, posting_run, day_total, day_seal, card_state, card_decision, account_merge,
			taken, taken_package, package_back, lot_terms, membership, membership_refund, membership_saving,
			membership_imported, pause_change, transfer, coupon, coupon_use, coupon_count, reward,
			reward_count, period, settlement, membership_closed, rule_budget, archived_account
		}'),
		('trib', 'rebuilt', NULL, '{
			report_sum, report_month, report_cursor, report_skipped, account_sum, account_category,
			account_busy_day, account_opening, order_key, saved_member, saved_charge, slot_total,
			slot_cursor, slot_skipped, shift_entry, shift_cash, stock_movement, stock_note, stock_level,
			article, article_version, membership_period, tier_history, payment, payments_read, bill_result,
			bill_sum, open_bill_cache, day_difference, saved_liability
		}'),
		('trib', 'working', NULL, '{
			schema_migration, kept_grant, writer, upgrade_due, chain, kind, total_kind, ledger_account,
			quota, packing, pool_expiry, facts_due, late_order, redo, card_redo, card_recovered, swept,
			debt_sent, watermark, resumed, backup, failover, standby, replica_heartbeat, reported_status,
			status_time, claim, availability, incarnation_request, display_name, tier_top_up, account_known,
			tier_review, tier_review_due, tier_review_postponed, tier_correction, quota_cursor, quota_day,
			away, away_lot, member_due, member_found, second_opening, pin_added, card_notified, card_due,
			refill_due, refill_cursor, archive, archive_copy, ambiguous_txn
		}'),
		('trib', 'kept_outside', NULL, '{
			region, replaced_relay, store, hq_user, stored_revocation, rule_set, rule_part, tier_status,
			tier_had, member_forgotten, member_locked, member_opt_out, period_cut, goods_cost, staff,
			staff_event
		}'),
		('trib', 'lost', NULL, '{
			store_move, action_key, quota_use, phone_search, pin_count, pin_try, queued_pin,
			earlier_pin, code_use
		}'),
		('trib', 'lost', 'audit_log', '{action, action_end, action_mac}'),
		('trib', 'lost', 'awards', '{award_cut}'),
		('trib', 'lost', 'bills', '{merchant, bill, bill_line, bill_explanation}'),
		('trib', 'lost', 'article_details', '{article_detail}'),
		('trib', 'lost', 'day_explanations', '{day_list, day_explanation}'),
		('trib', 'lost', 'enrolment_codes', '{enroll_code}'),
		('trib', 'lost', 'exceptions', '{exception, evidence}'),
		('trib', 'lost', 'expenses', '{expense_change}'),
		('trib', 'lost', 'finance_settings', '{
			vat_rate, voucher_codes, custody_setting, custody_account, custody_trace
		}'),
		('trib', 'lost', 'member_records', '{member_change, phone_change}'),
		('trib', 'lost', 'paid_by_hand', '{hq_payout}'),
		('trib', 'lost', 'privacy_notice', '{privacy_notice}'),
		('trib', 'lost', 'proposals', '{proposal, rule_change}'),
		('trib', 'lost', 'quotas', '{quota_setting, quota_change}'),
		('trib', 'lost', 'releases', '{released, receipt_left}'),
		('trib', 'lost', 'report_logins', '{region_role}'),
		('trib', 'lost', 'store_names', '{store_name, removed_store}'),
		('trib', 'lost', 'upgrades', '{upgrade, host}'),
		('crm', 'working', NULL, '{
			instance, sender, follower, cursor, skipped, event, event_head, erasure, visit, member, model,
			campaigner, late_store, payment_file, bill_fetch, board
		}'),
		('crm', 'kept_outside', NULL, '{
			data_key, settings_copy, opt_out, opt_out_line, revoked, payment, refund, subscription,
			online_order
		}'),
		('crm', 'lost', NULL, '{
			outbox, enrolment, prediction, joiner, referral_code, code, code_day, session, sign_in,
			sign_in_log, registration, birthday_change, renewal_attempt
		}'),
		('crm', 'lost', 'appointments', '{calendar, resource, appointment, reception}'),
		('crm', 'lost', 'campaigns', '{template, segment, campaign}'),
		('crm', 'lost', 'follow_ups', '{follow_up}'),
		('crm', 'lost', 'integrations', '{reader, webhook}'),
		('crm', 'lost', 'tickets', '{ticket, ticket_message, survey}'),
		('host', 'proved', NULL, '{entry}'),
		('host', 'rebuilt', NULL, '{
			order_record, receipt, refund, account_entry, lot_change, membership_entry, saving, budget_use,
			day_run, day_seal, stock_level, first_count, off_sale, store_price, history_incarnation,
			history_name, history_day, history_seal, history_entry
		}'),
		('host', 'working', NULL, '{
			down, question, meta, key_record, unanswered, foreign_receipt, found_member, holder, surplus,
			returned, lot_elsewhere, item_lot, ambiguous_txn
		}'),
		('host', 'kept_outside', NULL, '{
			rule_set, rule_part, account, card, card_state, account_cards, member, membership_facts, slice,
			issued_lot, payment, online_order
		}'),
		('host', 'lost', NULL, '{pairing, code_use, staff_event, refused_sale, uptime, slip}'),
		('host', 'lost', 'lanes', '{lane, printer}'),
		('host', 'lost', 'staff_pins', '{staff_pin}'),
		('host', 'lost', 'drafts', '{draft}'),
		('host', 'lost', 'members', '{member_change}'),
		('host', 'lost', 'queued_orders', '{queued_order}'),
		('host', 'lost', 'shifts', '{shift, shift_entry, shift_tender}')
	) c(schema, class, subject, names)
	CROSS JOIN unnest(names::text[]) name;
