-- name: due(limit, closed_holders)
-- columns: store, account, incarnation, turn
-- The facts that HQ can send now. Those for a fenced store wait for its next incarnation, and those for an unverified
-- down log (@closed_holders) wait until it is verified. OFFSET 0 keeps the lookup by index.
SELECT d.store, d.account, s.incarnation, d.turn
FROM trib.facts_due d
LEFT JOIN LATERAL (
	SELECT store, incarnation FROM trib.incarnation WHERE store = d.store AND state = 'active' OFFSET 0
) s ON true
WHERE (SELECT state FROM trib.store WHERE store = d.store) IS DISTINCT FROM 'fenced'
	AND coalesce(trib.holder_of(s.store, s.incarnation), 0) <> ALL (@closed_holders::int4[])
ORDER BY d.store, d.account
LIMIT @limit::int4

-- name: drop(stores, accounts, turns)
-- Deletes the rows whose facts are sent. A row with another turn has become due again meanwhile, and stays.
-- A join that was planned for the empty table could read the whole queue, so `ctid` first narrows it by index.
WITH sent AS (
	SELECT * FROM unnest(@stores::int[], @accounts::uuid[], @turns::int[]) AS d(store, account, turn)
)
DELETE FROM trib.facts_due f
USING sent d
WHERE f.store = d.store AND f.account = d.account AND f.turn = d.turn AND f.ctid = ANY (ARRAY(
	SELECT (SELECT ctid FROM trib.facts_due WHERE store = s.store AND account = s.account) FROM sent s
))
