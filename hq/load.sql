-- What HQ reads and writes when it opens the books; load_sqls in load.c gives the order. Store 0 is HQ itself.

-- name: insert_chain(chain '\x%s', hq_epoch %u, hq_sign_key '\x%s', is_new %s)
-- Only a data folder that has never kept books may begin new ones.
INSERT INTO trib.chain (chain, name, hq_epoch, hq_sign_key, witness, database_id)
SELECT @chain, 'tributary', @hq_epoch, @hq_sign_key, trib.witness(), trib.database_id()
WHERE @is_new
ON CONFLICT DO NOTHING

-- name: set_hq_store(time_zone '%s', hq_sign_key '\x%s')
-- Gives HQ's row the chain's time zone, unless these are another chain's books. It fails if PostgreSQL does not know
-- the zone. If the row is right already, it writes nothing, so that the commit does not wait for a standby.
WITH zone AS (
	SELECT z.name
	FROM trib.chain, (VALUES (@time_zone::text)) z(name)
	WHERE hq_sign_key = @hq_sign_key AND now() AT TIME ZONE z.name IS NOT NULL
), changed AS (
	UPDATE trib.store
	SET time_zone = zone.name
	FROM zone
	WHERE store = 0 AND time_zone <> zone.name
)
INSERT INTO trib.store (store, code, entity, time_zone, cutoff_min, state)
SELECT 0, 'HQ', 'HQ', name, 0, 'enrolled'
FROM zone
ON CONFLICT DO NOTHING

-- name: insert_hq_incarnation(incarnation %u, sign_key '\x%s', booked_head '\x%s', down_head '\x%s')
INSERT INTO trib.incarnation (store, incarnation, state, certificate, sign_key, booked_head, down_head)
SELECT 0, @incarnation, 'active', '', @sign_key, @booked_head, @down_head
FROM trib.chain
ON CONFLICT DO NOTHING

-- name: note_keys(keys_mac '\x%s', hq_sign_key '\x%s')
-- Records the keys with which the books begin. Each later process must have the same, also a standby (FO4).
UPDATE trib.failover f
SET keys_mac = k.mac
FROM trib.chain c, (VALUES (@keys_mac::bytea)) k(mac)
WHERE c.hq_sign_key = @hq_sign_key AND f.keys_mac IS NULL

-- name: finish_upgrade
-- Queues the work that migrations have named in trib.upgrade_due, once. They cannot queue it themselves: the previous
-- trib-hq may still run, and would do it in its own way.
--   entry_format  each store gets its settings again, which name the new entry format
WITH due AS (
	DELETE FROM trib.upgrade_due WHERE step = 'entry_format' RETURNING step
)
UPDATE trib.incarnation
SET announced_kinds = NULL
WHERE state = 'active' AND EXISTS (SELECT FROM due)

-- name: books
-- columns: chain, hq_epoch, hq_sign_key, roster_version, is_restored, override, first_rules, first_open_day,
--   is_unverified, is_same_database, n_skips, is_promoted, approvals, counted_decisions, has_lost_hosts,
--   keys_mac, stolen_relays, tick, outage_ms, is_resumed_early
-- recovery_job_load() finds some of these columns by their names.
SELECT chain, hq_epoch, hq_sign_key, roster_version, is_restored, override, first_rules,
	coalesce(trib.first_open_day() - date '1970-01-01', 0) AS first_open_day,
	witness IS DISTINCT FROM trib.witness() AS is_unverified,
	(database_id = trib.database_id()) IS TRUE AS is_same_database,
	skips AS n_skips,
	trib.is_promoted_from(database_id) AS is_promoted,
	(SELECT approvals FROM trib.failover) AS approvals,
	counted_decisions, lost_hosts <> '{}' AS has_lost_hosts,
	(SELECT encode(keys_mac, 'hex') FROM trib.failover) AS keys_mac,
	stolen_relays,
	w.tick,
	(1000 * abs(extract(epoch FROM now() - w.at)))::int8 AS outage_ms, -- a clock that went back proves nothing
	is_resumed_early
FROM trib.chain
CROSS JOIN trib.watermark w

-- name: regions
-- columns: region, state, sign_key, curve_key, listen_endpoint, enroll_endpoint, software, certificate
-- The regions, and the keys of their replaced relays. Those with a relay come first, in case there are too many.
SELECT *
FROM (
	SELECT region, state, sign_key, curve_key, coalesce(listen_endpoint, '') AS listen_endpoint,
		coalesce(enroll_endpoint, '') AS enroll_endpoint, coalesce(software, '') AS software, certificate
	FROM trib.region
	UNION ALL
	SELECT region, 'replaced', sign_key, curve_key, '', '', '', NULL
	FROM trib.replaced_relay
) r
ORDER BY sign_key IS NULL, region, state

-- name: streams
-- columns: store, incarnation, code, region, state, certificate, sign_key, curve_key, booked_seq, booked_head,
--   down_seq, down_head, down_applied, stored_seq, relayed_seq, rules_version, software, unseen_ms, is_forked,
--   announced_kinds, quarantined, rules_sent, rules_format, rules_newest, rules_lowest, moved_to, health
-- All incarnations. `unseen_ms` is -1 if HQ has never seen the incarnation.
-- The oldest stores come first, because a relay that has reached `max_stores` serves the first of its roster.
SELECT i.store, i.incarnation, s.code, coalesce(s.region, 0), i.state,
	i.certificate, i.sign_key, coalesce(i.curve_key, ''),
	i.booked_seq, i.booked_head, i.down_seq, i.down_head, i.down_applied, i.stored_seq, i.relayed_seq,
	coalesce(i.rules_version, 0), coalesce(i.software, ''),
	coalesce((extract(epoch FROM now() - i.last_seen) * 1000)::int8, -1),
	i.is_forked, coalesce(i.announced_kinds::text, ''), coalesce(q.n, 0),
	i.rules_sent, i.rules_format, i.rules_newest, i.rules_lowest, i.moved_to,
	(SELECT health FROM trib.claim c WHERE (c.store, c.incarnation) = (i.store, i.incarnation))
FROM trib.incarnation_status i
JOIN trib.store s USING (store)
LEFT JOIN (SELECT store, incarnation, count(*) AS n FROM trib.unbooked GROUP BY 1, 2) q USING (store, incarnation)
ORDER BY i.store <> 0, s.created_at, i.store, i.incarnation
