-- name: due(limit, closed_holders)
-- columns: store, account, incarnation, turn
-- The facts that HQ can send now. Those for a fenced store wait for its next incarnation, and those for an unverified
-- down log (@closed_holders) wait until it is verified.
SELECT d.store, d.account, s.incarnation, d.turn
FROM trib.facts_due d
LEFT JOIN trib.incarnation s ON s.store = d.store AND s.state = 'active'
WHERE d.store NOT IN (SELECT store FROM trib.store WHERE state = 'fenced')
	AND coalesce(trib.holder_of(s.store, s.incarnation), 0) <> ALL (@closed_holders::int4[])
ORDER BY d.store, d.account
LIMIT @limit::int4

-- name: drop(stores, accounts, turns)
-- Deletes the rows whose facts are sent. A row with another turn has become due again meanwhile, and stays.
DELETE FROM trib.facts_due f
USING unnest(@stores::int[], @accounts::uuid[], @turns::int[]) AS d(store, account, turn)
WHERE f.store = d.store AND f.account = d.account AND f.turn = d.turn
