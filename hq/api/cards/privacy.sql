-- name: privacy_notice(version)
-- That version, or the newest one. Null stands for version 1.
SELECT notice, CASE WHEN notice IS NULL AND @version::int4 > 1 THEN 'not_found version' END AS error
FROM trib.notice_json(coalesce(@version::int4, (SELECT max(version) FROM trib.privacy_notice))) notice;

-- name: publish_notice(zh, en)
-- Adds a version unless the newest has these texts, and makes the stores fetch it. A restore may lose a version that
-- records name, so each epoch begins with the next thousand.
WITH newest AS (
	SELECT * FROM trib.privacy_notice ORDER BY version DESC LIMIT 1
), added AS (
	INSERT INTO trib.privacy_notice (version, zh, en)
	SELECT greatest((SELECT version FROM newest), 1, (hq_epoch - 1) * 1000) + 1, @zh::text, @en::text
	FROM trib.chain
	WHERE NOT EXISTS (SELECT FROM newest WHERE zh = @zh::text AND en = @en::text)
	RETURNING version
)
INSERT INTO trib.member_due (store)
SELECT store
FROM trib.store, added
WHERE store > 0 AND state = 'enrolled'
ON CONFLICT DO NOTHING;

-- name: retention(known)
-- Adds the stores with a lost host to what retention_describe() has returned.
SELECT @known::jsonb || jsonb_build_object('awaited_stores', ARRAY(
	SELECT jsonb_array_elements_text(@known::jsonb->'awaited_stores')
	UNION
	SELECT trib.stores_with_lost_host() WHERE @known::jsonb->>'retention_state' <> 'off'
	ORDER BY 1
));

-- name: count_idle(years, counted_ms)
-- How many members a period would erase now. Accounts are hashes, so the first 10,000 are a fair sample of more.
WITH members AS NOT MATERIALIZED (
	SELECT DISTINCT account FROM trib.member_change
), period AS MATERIALIZED (
	SELECT trib.retention_start(@years::int4, @counted_ms::int8) AS since, count(*) AS total FROM members
), sample AS (
	SELECT count(*) AS seen, count(*) FILTER (WHERE trib.is_idle(account, since)) AS idle
	FROM (SELECT account FROM members ORDER BY account LIMIT 10000) first, period
)
SELECT json_build_object(
	'years', @years::int4, 'idle_since', since, 'members', total,
	'idle_members', idle * total / greatest(seen, 1), 'is_estimate', seen < total
)
FROM period, sample;
