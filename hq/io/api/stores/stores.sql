-- fragment: STORE_COLUMNS
-- The store `s` and its active incarnation `i`.
s.store, s.code, s.region, s.entity, s.state,
i.incarnation, i.stored_seq, i.relayed_seq, i.booked_seq, i.down_seq, i.down_applied, i.rules_version, i.software,
CASE WHEN i.last_seen <= now() THEN (extract(epoch FROM now() - i.last_seen) * 1000)::bigint END,
s.time_zone, s.cutoff_min, s.allows_top_ups, s.phone

-- name: stores(store)
-- columns: store, code, region, entity, state, incarnation, stored_seq, relayed_seq, booked_seq, down_seq,
--   down_applied, rules_version, software, seen, time_zone, cutoff_min, allows_top_ups, phone, more
-- One store; without @store, all. `seen` is the number of milliseconds since it was last seen. `more` is JSON with
-- further fields.
SELECT {STORE_COLUMNS},
	(SELECT jsonb_build_object('name', trib.name_of(s)) FROM trib.store_name n WHERE n.store = s.store)
FROM trib.store s
LEFT JOIN trib.incarnation i ON i.store = s.store AND i.state = 'active'
WHERE s.store > 0 AND (@store::text IS NULL OR s.code = @store)
ORDER BY s.code;

-- name: stores_today(store)
-- The same columns, with today's figures in `more`.
SELECT {STORE_COLUMNS}, t.more
FROM trib.store s
JOIN trib.shops_today() t USING (store)
LEFT JOIN trib.incarnation i ON i.store = s.store AND i.state = 'active'
WHERE s.store > 0 AND (@store::text IS NULL OR s.code = @store)
ORDER BY s.code;
