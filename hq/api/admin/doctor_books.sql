-- name: stranded(days)
-- columns: store_code, incarnation, since
-- The oldest incarnations whose value has been stranded for at least @days days, and has not been released.
SELECT s.code, i.incarnation, trib.rfc3339(i.fenced_at)
FROM trib.incarnation i
JOIN trib.store s USING (store)
WHERE i.is_stranded AND i.state <> 'ended' AND i.release_reason IS NULL
	AND i.fenced_at <= now() - make_interval(days => @days::int4)
ORDER BY i.fenced_at
LIMIT 5;

-- name: quarantined
-- columns: store_code, entries, since
-- The stores that have the most entries in quarantine.
SELECT s.code, count(*), trib.rfc3339(min(e.opened_at))
FROM trib.unbooked e
JOIN trib.store s USING (store)
GROUP BY s.code
ORDER BY count(*) DESC, s.code
LIMIT 5;

-- name: stored
-- columns: blocks, revocations
-- The users' commands that HQ has stored, but not carried out yet. Only a store's block has a holder.
SELECT (SELECT count(*) FROM trib.card_due WHERE what = 'block' AND holder IS NULL) AS blocks,
	(SELECT count(*) FROM trib.stored_revocation) AS revocations;
