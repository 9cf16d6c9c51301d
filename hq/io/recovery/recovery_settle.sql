-- name: settle(holders, collectors, accounts, lots, units, principals, bonuses, kins, collected, seqs)
-- Books the releases for which recovery_settle.c writes entries. Points debt has the lot 0. A row without kin
-- names its own account there.
SELECT trib.settle(holder, collector, account, lot, unit, p, b, nullif(kin, account), collected, seq)
FROM unnest(@holders::int4[], @collectors::int4[], @accounts::uuid[], @lots::int8[], @units::int2[],
	@principals::int8[], @bonuses::int8[], @kins::uuid[], @collected::int8[], @seqs::int8[])
	AS d(holder, collector, account, lot, unit, p, b, kin, collected, seq)

-- name: short
-- columns: holder, collector, account, lot, unit, principal, bonus, kin, collected, item, per_use, last_day,
--   issued_principal, issued_bonus
-- The next rows of trib.pool_short, with the terms of their lots, and of trib.debt_short. Entries about cards are
-- booked again first.
SELECT s.holder, s.collector, s.account, s.lot, s.unit, s.principal, s.bonus, s.kin, 0,
	t.item, t.per_use, t.last_day - date '1970-01-01', p.issued_principal, p.issued_bonus
FROM trib.pool_short s
JOIN trib.holding p ON (p.account, p.lot, p.node, p.unit) = (s.account, s.lot, 0, s.unit)
LEFT JOIN trib.lot_terms t ON t.lot = s.lot
WHERE NOT EXISTS (SELECT FROM trib.card_redo_ready)
UNION ALL
SELECT holder, collector, account, 0, 0, points, 0, NULL, points, NULL, NULL, NULL, NULL, NULL
FROM trib.debt_short
LIMIT 256

-- name: surplus
-- Those rows of `short` that move a surplus back.
SELECT holder, collector, account, lot, unit, principal, bonus, kin, 0
FROM trib.pool_short
WHERE kin IS NOT NULL AND NOT EXISTS (SELECT FROM trib.card_redo_ready)
LIMIT 256

-- name: collected(collector, accounts, points)
-- A row for `settle` with the debt that the collector's waiting entry lacks, which collects @points (MD16).
SELECT holder, collector, account, 0, 0, lack, 0, NULL, lack
FROM trib.debt_short, LATERAL (SELECT @points::int8 - owed) x(lack)
WHERE account = ANY (@accounts::uuid[]) AND collector = @collector::int4 AND lack BETWEEN 1 AND points
