-- fragment: SETTINGS_CHECK_ZONE
-- Fails (ERR_INVALID) unless @time_zone is the name of a time zone, or null. PostgreSQL itself also accepts "CST" and
-- "asia/shanghai", but a store's host needs the exact name.
SELECT now() AT TIME ZONE CASE
	-- pg_timezone_names reads a thousand files, so the default zone is not looked up.
	WHEN @time_zone::text IS NULL OR @time_zone = 'Asia/Shanghai' THEN 'Asia/Shanghai'
	ELSE coalesce((SELECT name FROM pg_timezone_names WHERE name = @time_zone), 'no such zone')
END

-- fragment: SETTINGS_SET_CONTACT
-- Changes the names and the phone number of the store with the code @store. A parameter that is null changes nothing.
-- An empty @name_en or @phone removes that value.
WITH s AS (
	UPDATE trib.store
	SET phone = nullif(coalesce(@phone, phone), '')
	WHERE code = @store AND store > 0
	RETURNING store
)
INSERT INTO trib.store_name AS n (store, zh, en)
SELECT store, @name::text, nullif(@name_en::text, '')
FROM s
WHERE coalesce(@name, @name_en) IS NOT NULL
ON CONFLICT (store) DO UPDATE
SET zh = coalesce(@name, n.zh), en = nullif(coalesce(@name_en, n.en), '')

-- name: due(kinds)
-- columns: store, incarnation, entity, time_zone, cutoff_min, misses_limit, staff, staff_hash, allows_top_ups,
--   upgrade, target, queued_limit, queued_per_card_limit, wallets, ambiguous, ambiguous_no, ordering
-- The active stores to which HQ has not announced these entry kinds. A limit of -1 means none. `ambiguous` has the
-- changes of trib.ambiguous_txn that a store lacks, up to `ambiguous_no`. Those beyond the limit follow later.
SELECT i.store, i.incarnation, s.entity, s.time_zone, s.cutoff_min, coalesce(trib.store_quota('misses', i.store), -1),
	x.staff, hashtextextended(coalesce(x.staff, ''), 0) AS staff_hash, s.allows_top_ups,
	t.id AS upgrade, t.version AS target, q.limits[1] AS queued_limit, q.limits[2] AS queued_per_card_limit,
	trib.store_wallets(i.store) AS wallets, a.ambiguous,
	coalesce(a.change_no, i.announced_ambiguous) AS ambiguous_no,
	trib.ordering_settings(s, trib.store_quota('online_orders', i.store)) AS ordering
FROM trib.incarnation i
JOIN trib.store s ON s.store = i.store
CROSS JOIN trib.staff_of_host(i.store, i.incarnation) AS x(staff)
CROSS JOIN trib.queue_limits(i.store) AS q(limits)
CROSS JOIN LATERAL (
	SELECT json_agg(lacked) AS ambiguous, max(change_no) AS change_no
	FROM (
		SELECT *
		FROM trib.ambiguous_txn
		WHERE change_no > i.announced_ambiguous
		ORDER BY change_no
		LIMIT 200 -- AMBIGUOUS_MAX
	) lacked
) a
LEFT JOIN trib.host h ON h.host = i.store
LEFT JOIN trib.ring_target t ON t.ring = coalesce(h.ring, 1)
WHERE i.state = 'active' AND i.store <> 0 AND i.announced_kinds IS DISTINCT FROM @kinds::int[]
ORDER BY 1, 2

-- name: record(stores, incarnations, kinds, time_zones, cutoffs, misses_limits, staff_hashes, allows_top_ups,
--   upgrades, queued_limits, queued_per_card_limits, wallets, ambiguous_nos, orderings)
-- Records the announcements. Skips a store that has these kinds already, or whose settings have changed since HQ read
-- them.
UPDATE trib.incarnation i
SET announced_kinds = @kinds::int[], announced_misses = nullif(d.misses_limit, -1),
	announced_upgrade = nullif(d.upgrade, 0), announced_queue = ARRAY[d.queued, d.per_card],
	announced_wallets = d.wallets, announced_ambiguous = d.ambiguous_no, announced_ordering = o.ordering
FROM unnest(
	@stores::int[], @incarnations::int[], @time_zones::bytea[], @cutoffs::int[], @misses_limits::bigint[],
	@staff_hashes::bigint[], @allows_top_ups::bool[], @upgrades::bigint[], @queued_limits::bigint[],
	@queued_per_card_limits::bigint[], @wallets::int[], @ambiguous_nos::bigint[], @orderings::bytea[]
) AS d(
	store, incarnation, time_zone, cutoff_min, misses_limit, staff_hash, allows_top_ups, upgrade, queued, per_card,
	wallets, ambiguous_no, ordering
)
JOIN trib.store s USING (store, cutoff_min, allows_top_ups)
CROSS JOIN trib.ordering_settings(s, trib.store_quota('online_orders', s.store)) AS o(ordering)
WHERE i.store = d.store AND i.incarnation = d.incarnation AND s.time_zone = convert_from(d.time_zone, 'UTF8')
	AND i.announced_kinds IS DISTINCT FROM @kinds::int[]
	AND hashtextextended(coalesce(trib.staff_of_host(i.store, i.incarnation), ''), 0) = d.staff_hash
	AND coalesce(o.ordering::text, '') = convert_from(d.ordering, 'UTF8')
