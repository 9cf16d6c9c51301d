-- name: show_fleet(hq_version)
-- The answer to `GET /v1/fleet`. It lists the rings that have hosts.
WITH rings AS (
	SELECT ring, target, count(*) AS hosts,
		count(*) FILTER (WHERE state = 'upgraded') AS upgraded,
		count(*) FILTER (WHERE state IN ('failed', 'retrying')) AS failed
	FROM trib.fleet
	GROUP BY ring, target
)
SELECT json_build_object(
	'hq_version', @hq_version::text,
	'stop', trib.last_upgrade_stop(),
	'rings', (SELECT coalesce(json_agg(rings ORDER BY ring), '[]') FROM rings)
);

-- name: list_hosts(cursor, limit, ring, state)
-- A page of the hosts: the relays, and then the stores by their codes. The cursor is a position among all hosts, so a
-- host that changes its state between two pages moves no other one.
WITH hosts AS (
	SELECT *, row_number() OVER (ORDER BY host > 0, CASE WHEN host < 0 THEN -host END, name COLLATE "C") AS position
	FROM trib.fleet
), page AS (
	SELECT *
	FROM hosts
	WHERE position > @cursor::int8 AND ring = coalesce(@ring::int, ring) AND state = coalesce(@state::text, state)
	ORDER BY position
	LIMIT @limit::int4
)
SELECT position, json_build_object(
	'host', name, 'ring', ring, 'version', version, 'target', target, 'state', state,
	'failure', CASE WHEN state IN ('failed', 'retrying') THEN failure END,
	'failed_version', CASE WHEN state IN ('failed', 'retrying') THEN tried_version END,
	'last_seen', trib.rfc3339(last_seen)
)
FROM page
ORDER BY position;

-- name: start_upgrade(terms, needs_approval, hq_epoch)
-- columns: missing, terms, outcome
-- Gives a ring its target, unless that needs approval. `missing` is the ring if it has no hosts. Otherwise, a null
-- `outcome` means that the caller must propose `terms`.
SELECT CASE WHEN hosts = 0 THEN @terms::jsonb->>'ring' END,
	@terms::jsonb || jsonb_build_object('hosts', hosts),
	CASE
		WHEN hosts > 0 AND NOT @needs_approval::bool
			THEN trib.start_upgrade(@terms::jsonb, NULL, @hq_epoch::int)
	END
FROM (SELECT count(*) AS hosts FROM trib.fleet WHERE ring = (@terms::jsonb->>'ring')::int) ring;

-- name: move_hosts(terms, needs_approval)
-- columns: missing, terms, outcome
-- Moves hosts into a ring. The columns are those of `start_upgrade`, and `missing` is an unknown host. A move needs
-- approval only if the ring has a target, or if one is proposed: its approver has been shown the ring's size.
WITH named AS (
	SELECT count(*) AS hosts, min(name) FILTER (WHERE host IS NULL) AS missing
	FROM trib.named_hosts(@terms::jsonb)
), target AS (
	SELECT coalesce((
		SELECT terms->>'version'
		FROM trib.proposal
		WHERE kind = 'upgrade' AND subject = @terms::jsonb->>'ring'
			AND state IN ('waiting', 'approved') AND outcome IS NULL
	), (
		SELECT version FROM trib.ring_target WHERE ring = (@terms::jsonb->>'ring')::int
	)) AS version
)
SELECT missing,
	@terms::jsonb || jsonb_build_object('hosts', hosts, 'version', version),
	CASE
		WHEN missing IS NULL AND (version IS NULL OR NOT @needs_approval::bool)
			THEN trib.move_hosts(@terms::jsonb)
	END
FROM named, target;

-- name: stop_upgrade(caller, reason)
SELECT json_build_object('stopped_rings', trib.stop_upgrades(
	jsonb_build_object('cause', 'user', 'user', @caller::text, 'reason', @reason::text)
));
