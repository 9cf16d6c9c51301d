-- include: hq/io/check/check_run.sql

-- fragment: DECIDED_COLUMNS
id, c.account, coalesce(c.no, 0), coalesce(c.state, 0), coalesce(a.merged_into, id), coalesce(a.pin_no, 0),
a.is_taken_over IS TRUE, coalesce(a.old_system, -1), a.is_sent_back IS TRUE, (a.status = 'closed') IS TRUE,
t.principal, t.bonus, t.points, t.back_principal, t.back_bonus, t.back_points, t.no, t.account, t.store, t.is_waiting,
coalesce({ROW_HASH(c)}, 0) # coalesce({ROW_HASH(t)}, 0)

-- name: decided
-- columns: id, account, no, state, root, pin_no, is_taken_over, old_system, is_sent_back, is_closed,
--   principal, bonus, points, back_principal, back_bonus, back_points, taken_no, taken_account, taken_store,
--   taken_is_waiting, hash
-- Every card or account about which HQ has decided something. The amounts were taken over from an old system, or
-- returned to it.
SELECT {DECIDED_COLUMNS}
FROM trib.card_state c(id)
FULL JOIN trib.taken t(id) USING (id)
FULL JOIN (SELECT * FROM trib.account WHERE {IS_DECIDED}) a(id) USING (id)

-- name: decided_changed(ids '%s', card_changed %s, taken_changed %s)
-- The same columns, but only for the rows that entries have named, and those that have changed in the books.
SELECT {DECIDED_COLUMNS}
FROM (
	SELECT unnest(@ids::uuid[])
	UNION SELECT id FROM trib.card_state c(id) WHERE @card_changed
	UNION SELECT id FROM trib.taken t(id) WHERE @taken_changed
) i(id)
LEFT JOIN trib.card_state c(id) USING (id)
LEFT JOIN trib.taken t(id) USING (id)
LEFT JOIN trib.account a(id) USING (id)

-- name: inherited
-- columns: lot
-- The lots whose copies of their terms differ between accounts (B83). Bit 62 marks a credit lot.
SELECT lot
FROM trib.holding
WHERE lot >> 62 = 0 AND node = trib.lot_holder(lot)
	AND account IN (
		SELECT unnest(ARRAY[account, merged_into]) FROM trib.account WHERE merged_into IS NOT NULL
		UNION ALL
		SELECT unnest(ARRAY[giver, receiver]) FROM trib.transfer
	)
GROUP BY lot
HAVING count(DISTINCT (
	issuer, expires, principal_expires, issued_at, issued_principal, issued_bonus, hq_bears, issuer_bears
)) > 1
