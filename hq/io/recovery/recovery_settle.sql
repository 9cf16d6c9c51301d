-- name: settle(holders, collectors, accounts, lots, units, principals, bonuses, kins, collected)
-- Books the releases for which recovery_settle.c writes entries. Points debt has the lot 0. A row without kin
-- names its own account there.
SELECT trib.settle(holder, collector, account, lot, unit, p, b, nullif(kin, account), collected)
FROM unnest(@holders::int4[], @collectors::int4[], @accounts::uuid[], @lots::int8[], @units::int2[],
	@principals::int8[], @bonuses::int8[], @kins::uuid[], @collected::int8[])
	AS d(holder, collector, account, lot, unit, p, b, kin, collected)

-- name: short
-- columns: holder, collector, account, lot, unit, principal, bonus, kin, collected, issued_principal, issued_bonus,
--   item, per_use, last_day
-- The next rows of trib.pool_short, with the terms of their lots. Entries about cards are booked again first.
SELECT s.holder, s.collector, s.account, s.lot, s.unit, s.principal, s.bonus, s.kin, 0,
	p.issued_principal, p.issued_bonus, t.item, t.per_use, t.last_day - date '1970-01-01'
FROM trib.pool_short s
JOIN trib.holding p ON (p.account, p.lot, p.node, p.unit) = (s.account, s.lot, 0, s.unit)
LEFT JOIN trib.lot_terms t ON t.lot = s.lot
WHERE NOT EXISTS (SELECT FROM trib.card_redo_ready)
LIMIT 256

-- name: collected(collector, account, points)
-- A row for `settle` with the debt that the collector's waiting entry lacks, which collects @points (MD16). There is
-- none if HQ had not sent it that much, or if the debt may still come from an earlier host or a merged account.
SELECT old.node, sent.node, sent.account, 0, 0, lack, 0, NULL, lack
FROM trib.debt_sent sent
LEFT JOIN trib.points_debt d USING (account, node)
CROSS JOIN LATERAL (SELECT @points::int8 - coalesce(d.owed, 0)) x(lack)
JOIN trib.points_debt old ON old.account = sent.account AND NOT trib.is_active(old.node)
JOIN trib.store s ON s.store = trib.store_of(old.node)
WHERE sent.account = @account::uuid AND sent.node = @collector::int4
	AND trib.store_of(sent.node) IN (s.store, s.successor_store)
	AND lack BETWEEN 1 AND sent.passed - coalesce(d.passed, 0)
	AND NOT trib.may_inherit_debt(sent.node, sent.account)
	AND NOT EXISTS (SELECT FROM trib.card_redo WHERE debt IS NOT NULL AND sent.account = ANY (accounts))
ORDER BY old.node DESC
LIMIT 1
