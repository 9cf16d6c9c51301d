-- name: settle(holders, collectors, accounts, lots, units, principals, bonuses, kins)
-- Books the releases for which recovery_settle.c writes entries. Points debt has the lot 0. A row without kin
-- names its own account there.
SELECT trib.settle(holder, collector, account, lot, unit, p, b, nullif(kin, account))
FROM unnest(@holders::int4[], @collectors::int4[], @accounts::uuid[], @lots::int8[], @units::int2[],
	@principals::int8[], @bonuses::int8[], @kins::uuid[]) AS d(holder, collector, account, lot, unit, p, b, kin)

-- name: short
-- columns: holder, collector, account, lot, unit, principal, bonus, kin, issued_principal, issued_bonus, item,
--   per_use, last_day
-- The next rows of trib.pool_short, with the terms of their lots. Entries about cards are booked again first.
SELECT s.holder, s.collector, s.account, s.lot, s.unit, s.principal, s.bonus, s.kin,
	p.issued_principal, p.issued_bonus, t.item, t.per_use, t.last_day - date '1970-01-01'
FROM trib.pool_short s
JOIN trib.holding p ON (p.account, p.lot, p.node, p.unit) = (s.account, s.lot, 0, s.unit)
LEFT JOIN trib.lot_terms t ON t.lot = s.lot
WHERE NOT EXISTS (SELECT FROM trib.card_redo_ready)
LIMIT 256
