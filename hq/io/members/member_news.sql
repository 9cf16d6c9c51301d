-- name: due(closed_holders)
-- columns: no, store, incarnation, forgotten, outdated
-- The news that HQ can send now. Those for a store without an active incarnation wait for its next one, and those for
-- an unverified down log (@closed_holders) wait until it is verified. Also deletes the locks that have run out.
WITH over AS (
	DELETE FROM trib.member_locked
	WHERE until <= (SELECT trib.chain_today())
)
SELECT d.no, d.store, i.incarnation, d.forgotten, d.outdated
FROM trib.member_due d
JOIN trib.incarnation i ON i.store = d.store AND i.state = 'active'
WHERE trib.holder_of(i.store, i.incarnation) <> ALL (@closed_holders::int4[])
ORDER BY d.no
LIMIT 256
