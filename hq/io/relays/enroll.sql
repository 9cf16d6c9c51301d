-- name: look_up(code_id)
-- columns: secret, region, store, is_used, is_expired, request_hash, grant_sealed, code, entity, time_zone, cutoff_min,
--   state, misses_limit, allows_top_ups
-- An enrolment code, and the store that it is for. A relay's code has the store 0.
SELECT c.secret, c.region, coalesce(c.store, 0), c.used_at IS NOT NULL, c.expires_at <= now(), c.request_hash,
	c.grant_sealed, s.code, s.entity, s.time_zone, s.cutoff_min, coalesce(s.state, 'new'),
	coalesce(trib.store_quota('misses', s.store), -1), s.allows_top_ups
FROM trib.enroll_code c
LEFT JOIN trib.store s ON s.store = c.store
WHERE c.code_id = @code_id::bytea
