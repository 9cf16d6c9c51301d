-- include: hq/io/check/check_run.sql
-- include: hq/io/db/fragments.sql

-- name: slices(changed %s)
-- columns: account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus, moved,
--   has_terms, principal_expires, node, hq_bears, issuer_bears, is_shared, hash
-- All slices by store, those of the pool last. `has_terms` says that the lot's terms are those of the issuer's row; for
-- a credit lot, except for bonus and last day. The issuer's row itself is compared with the lot's own entry.
-- `is_shared` says that this is the issuer's row, and that a merged account has one of the same lot (B83).
SELECT account, lot, unit, principal, bonus, issuer, expires, issued_at, issued_principal, issued_bonus, moved,
	unit = 2 -- points have no terms
		OR (lot >> 62 = 0 AND trib.lot_holder(lot) = node) -- the issuer's row; bit 62 marks a credit lot
		OR EXISTS (
			SELECT 1
			FROM trib.holding t
			WHERE t.node = trib.lot_holder(h.lot) AND t.account = h.account
				AND t.lot = h.lot & {UNCREDIT_MASK} AND t.unit = h.unit AND t.issuer = h.issuer
				AND h.expires IS NOT DISTINCT FROM CASE WHEN t.lot = h.lot THEN t.expires END
				AND h.principal_expires
					IS NOT DISTINCT FROM CASE WHEN t.lot = h.lot THEN t.principal_expires END
				AND t.issued_at IS NOT DISTINCT FROM h.issued_at
				AND h.issued_principal
					= t.issued_principal + CASE WHEN t.lot = h.lot THEN 0 ELSE t.issued_bonus END
				AND h.issued_bonus = CASE WHEN t.lot = h.lot THEN t.issued_bonus ELSE 0 END
		),
	principal_expires, node, coalesce(hq_bears, 0), coalesce(issuer_bears, 0),
	CASE
		WHEN lot >> 62 = 0 AND trib.lot_holder(lot) = node AND account IN (
			SELECT unnest(ARRAY[account, merged_into]) FROM trib.account WHERE merged_into IS NOT NULL
		) THEN EXISTS (
			SELECT
			FROM unnest(array_remove(trib.kin(h.account), h.account)) k(account)
			JOIN trib.holding t ON (t.account, t.lot, t.node) = (k.account, h.lot, h.node)
			OFFSET 0 -- keeps it a lookup by index for these few rows
		)
		ELSE false
	END,
	{ROW_HASH(h)}
FROM trib.holding h
WHERE @changed
ORDER BY trib.store_of(node) = 0, trib.store_of(node),
	CASE WHEN node = 0 THEN lot >> 32 END -- as in the proof's file

-- name: postings(store %d, changed %s)
-- columns: business_day, ledger_account, party1, party2, unit, debit, credit, hash
SELECT business_day, ledger_account, party1, party2, unit, debit, credit, {ROW_HASH(p)}
FROM trib.posting p
WHERE store = @store AND @changed

-- name: totals(store %d, changed %s)
-- columns: business_day, kind, tender, unit, count, amount, hash
SELECT business_day, kind, tender, unit, count, amount, {ROW_HASH(t)}
FROM trib.day_total t
WHERE store = @store AND @changed
