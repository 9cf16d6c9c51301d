-- include: hq/io/check/check_run.sql

-- fragment: DIGEST(table)
(SELECT coalesce(bit_xor({ROW_HASH(t)}), 0) FROM trib.{table} t)

-- name: digests
-- The digest of each large table, in the order of enum check_table.
SELECT {DIGEST(holding)},
	{DIGEST(account)},
	{DIGEST(card)},
	{DIGEST(card_state)} # {DIGEST(taken)},
	{DIGEST(receipt)},
	{DIGEST(posting)},
	{DIGEST(day_total)},
	{DIGEST(posting_run)},
	{DIGEST(day_seal)},
	{DIGEST(membership)} # {DIGEST(membership_refund)} # {DIGEST(pause_change)},
	{DIGEST(taken_package)} # {DIGEST(package_back)} # {DIGEST(membership_imported)},
	{DIGEST(lot_terms)} # {DIGEST(transfer)}

-- name: books(proven_booking_no %lld)
-- columns: hq_epoch, booking_no, booking_at, xid, is_recovered, proven_booking_at, snapshot
-- Where the books stand now, and the time of the last proof's last booking, if the books still have it.
SELECT hq_epoch, b.no, b.at, pg_snapshot_xmin(pg_current_snapshot()),
	NOT is_restored AND NOT EXISTS (SELECT FROM trib.redo WHERE NOT is_void),
	(
		SELECT coalesce(
			(SELECT at FROM trib.booking WHERE no = proven.no),
			(
				SELECT ats[array_position(nos, proven.no)]
				FROM trib.packed_booking
				WHERE last_no >= proven.no
				ORDER BY last_no
				LIMIT 1
			)
		)
		FROM (SELECT @proven_booking_no::bigint AS no) proven
	),
	pg_export_snapshot()
FROM trib.chain
LEFT JOIN (SELECT no, at FROM trib.booking ORDER BY no DESC LIMIT 1) b ON true
