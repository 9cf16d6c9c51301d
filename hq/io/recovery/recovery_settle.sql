-- name: settle(holders, collectors, accounts, lots, units, principals, bonuses)
-- Books the releases for which recovery_settle.c writes entries. Points debt has the lot 0.
SELECT trib.settle(holder, heir, account, lot, unit, p, b)
FROM unnest(@holders::int4[], @collectors::int4[], @accounts::uuid[], @lots::int8[], @units::int2[],
	@principals::int8[], @bonuses::int8[]) AS d(holder, heir, account, lot, unit, p, b)
