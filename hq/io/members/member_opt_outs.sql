-- name: record(account, is_erasure)
-- columns: account, is_erasure, at_us
-- Records an opt-out for each of the member's accounts, because a restore may lose their merge too.
-- Its time is after all earlier changes of the member, even if the server's clock went backwards.
INSERT INTO trib.member_opt_out AS o (account, is_erasure, at)
SELECT a.account, @is_erasure::bool,
	greatest(now(), (SELECT max(c.at) FROM trib.member_change c WHERE c.account = trib.root(a.account)))
FROM trib.account a
WHERE a.account = ANY (trib.kin(@account::uuid))
ON CONFLICT (account, is_erasure) DO UPDATE
SET at = greatest(excluded.at, o.at + interval '1 microsecond')
RETURNING account, is_erasure, (extract(epoch FROM at) * 1000000)::int8;

-- name: lacking(accounts, are_erasures, times_us)
-- columns: account, is_erasure, at_us
-- Those of the noted opt-outs that are newer than what the database has.
SELECT n.account, n.is_erasure, n.at_us
FROM unnest(@accounts::uuid[], @are_erasures::bool[], @times_us::int8[]) AS n(account, is_erasure, at_us)
LEFT JOIN trib.member_opt_out o ON o.account = n.account AND o.is_erasure = n.is_erasure
WHERE o.at IS NULL OR extract(epoch FROM o.at) * 1000000 < n.at_us;

-- name: recent(seconds, most)
-- columns: account, is_erasure, at_us
-- The newest opt-outs of the last @seconds, or of any time if that is null; the oldest first.
SELECT account, is_erasure, (extract(epoch FROM at) * 1000000)::int8
FROM (
	SELECT account, is_erasure, at
	FROM trib.member_opt_out
	WHERE at > coalesce(now() - make_interval(secs => @seconds::int8), '-infinity')
	ORDER BY at DESC
	LIMIT @most::int4
) newest
ORDER BY at;
