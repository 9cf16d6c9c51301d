-- include: hq/io/db/fragments.sql

-- fragment: DECISIVE
-- The entries from which the decision follows, of the account and of those that were merged with it.
FROM unnest(trib.kin(@account::uuid)) k(account), LATERAL (
	SELECT store, incarnation, seq, bytes
	FROM trib.account_entry
	WHERE of = k.account AND kind = ANY (trib.kind_nos('expired', 'revived', 'booked_late'))
	OFFSET 0 -- keeps it one lookup by index for each account
) j
WHERE NOT EXISTS (
	SELECT 1
	FROM trib.quarantine q
	WHERE q.store = j.store AND q.incarnation = j.incarnation AND q.seq = j.seq
)

-- name: entries(account)
-- columns: bytes
-- Returns no row if the account is unknown, and one null if it has no such entry.
SELECT e.bytes
FROM trib.account a
LEFT JOIN (SELECT j.bytes {DECISIVE}) e ON true
WHERE a.account = @account::uuid

-- name: same(account, n_entries)
-- Returns a row if no such entry was booked since HQ read them.
SELECT 1
WHERE (SELECT count(*) {DECISIVE}) = @n_entries::int8

-- name: terms(account, lots)
-- A lot that expired before a merge has its terms only under the other account (B83).
SELECT trib.copy_terms(@account::uuid, lot)
FROM unnest(@lots::int8[]) lot

-- name: put(account, lots, principals)
-- Puts revived value (unit 1) into credit lots of the pool (node 0), and returns a row for each. A credit lot has the
-- issuer and the time of the lot that it belongs to. All of that lot counts as its principal.
WITH i AS (
	INSERT INTO trib.holding AS h (node, account, lot, unit, principal, bonus,
		issuer, issued_at, issued_principal, issued_bonus, excess)
	SELECT 0, t.account, d.lot, t.unit, d.principal, 0,
		t.issuer, t.issued_at, t.issued_principal + t.issued_bonus, 0, t.excess
	FROM unnest(@lots::int8[], @principals::int8[]) AS d(lot, principal)
	JOIN trib.holding t ON t.node = trib.lot_holder(d.lot) AND t.account = @account::uuid
		AND t.lot = d.lot & {UNCREDIT_MASK} AND t.unit = 1
	ON CONFLICT (node, account, lot, unit) DO UPDATE SET principal = h.principal + excluded.principal
	RETURNING 1
), f AS (
	-- This must write even if the row exists, so that its trigger queues the sweep of a merged account (B82).
	INSERT INTO trib.facts_due AS f
	SELECT DISTINCT unnest(ARRAY[home_store, coalesce(usual_store, home_store)]), account
	FROM trib.account
	WHERE account = @account::uuid
	ON CONFLICT (store, account) DO UPDATE SET turn = f.turn + 1
)
SELECT 1
FROM i
