-- Staged upgrades: the rings of stores and relays, their targets, and how far each host has got.
-- docs/internals/operation/fleet.md has the design. trib-hq calls the functions that change something on one
-- connection, so they need no locks against each other.

-- Returns a version as numbers, by which versions can be compared.
CREATE OR REPLACE FUNCTION trib.version_numbers(version text) RETURNS integer[] LANGUAGE sql STABLE
	RETURN string_to_array(version, '.')::integer[];

-- The target of each ring that has one.
CREATE OR REPLACE VIEW trib.ring_target AS
	SELECT ring, id, version
	FROM (SELECT DISTINCT ON (ring) * FROM trib.upgrade ORDER BY ring, id DESC) last
	WHERE stopped_at IS NULL;

-- Each relay, and each store that is not closed, with its target and its state. The guide to upgrades explains the
-- states. A failure is shown until the host has got past that version, or has a new target.
CREATE OR REPLACE VIEW trib.fleet AS
	WITH hosts AS (
		SELECT -region AS host, 'relay-' || region AS name, last_seen
		FROM trib.region
		UNION ALL
		SELECT s.store, s.code, i.last_seen
		FROM trib.store s
		LEFT JOIN trib.incarnation_status i ON i.store = s.store AND i.state = 'active'
		WHERE s.store > 0 AND s.state <> 'closed'
	)
	SELECT hosts.host, hosts.name, hosts.last_seen, coalesce(h.ring, 1) AS ring, h.version,
		t.id AS upgrade, t.version AS target, h.failure, h.tried_version,
		CASE
			WHEN h.version IS NULL THEN 'unknown'
			WHEN h.is_on_trial THEN 'trial'
			WHEN h.is_final AND (t.id IS NULL OR h.attempt = t.id)
				AND trib.version_numbers(h.version) <= trib.version_numbers(h.tried_version)
				THEN 'failed'
			WHEN t.id IS NULL THEN 'idle'
			WHEN trib.version_numbers(h.version) >= trib.version_numbers(t.version) THEN 'upgraded'
			WHEN h.is_requested IS NULL THEN 'manual'
			WHEN h.target IS DISTINCT FROM t.id THEN 'pending'
			WHEN h.failure IS NOT NULL AND h.attempt = t.id THEN 'retrying'
			WHEN h.is_requested THEN 'requested'
			ELSE 'scheduled'
		END AS state
	FROM hosts
	LEFT JOIN trib.host h ON h.host = hosts.host
	LEFT JOIN trib.ring_target t ON t.ring = coalesce(h.ring, 1);

-- Returns when and why the last upgrade was stopped. Null: it was not stopped, or there has been none.
CREATE OR REPLACE FUNCTION trib.last_upgrade_stop() RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT stop || jsonb_build_object('at', trib.rfc3339(stopped_at))
	FROM trib.upgrade
	ORDER BY id DESC
	LIMIT 1
$$;

-- Gives a ring its target, and returns the outcome. `terms` has `ring` and `version`. A proposal starts at most one
-- upgrade, and none if an upgrade was stopped since it was made: its approver may not have known of the stop. It also
-- starts none if the ring has more than the `hosts` that its approver was shown, and those of approved moves.
CREATE OR REPLACE FUNCTION trib.start_upgrade(terms jsonb, proposal_id bigint, epoch integer)
RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
	proposed timestamptz := (
		SELECT proposed_at
		FROM trib.proposal
		WHERE id = proposal_id AND NOT EXISTS (SELECT FROM trib.upgrade WHERE proposal = proposal_id)
	); -- null: there is no proposal, or it has been carried out
	n_moved bigint := (
		SELECT coalesce(sum((p.outcome->>'hosts')::integer), 0)
		FROM trib.proposal p
		WHERE p.kind = 'ring' AND p.subject = start_upgrade.terms->>'ring' AND p.decided_at > proposed
	);
	n_hosts bigint := (SELECT count(*) FROM trib.fleet WHERE ring = (terms->>'ring')::integer);
BEGIN
	PERFORM set_config('synchronous_commit', 'on', true);
	IF EXISTS (SELECT FROM trib.upgrade WHERE stopped_at > proposed) THEN
		RETURN jsonb_build_object('why', 'upgrade_stopped');
	END IF;
	IF proposed IS NOT NULL AND n_hosts > (terms->>'hosts')::integer + n_moved THEN
		RETURN jsonb_build_object('why', 'ring_has_grown');
	END IF;
	INSERT INTO trib.upgrade (id, ring, version, proposal, hq_epoch)
	SELECT greatest((extract(epoch FROM now()) * 1000)::bigint, max(id) + 1), (terms->>'ring')::integer,
		terms->>'version', proposal_id, epoch
	FROM trib.upgrade
	ON CONFLICT (proposal) DO NOTHING;
	RETURN jsonb_build_object('ring', terms->'ring', 'target', terms->'version');
END
$$;

-- Stops the upgrades of all rings, and ends the proposals of further ones. Returns how many rings had a target. `why`
-- has the `cause`: 'failure' with `host`, `version` and `failure`; 'user' with `user` and `reason`; or 'restore'.
CREATE OR REPLACE FUNCTION trib.stop_upgrades(why jsonb) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
	n_rings integer := (SELECT count(*) FROM trib.ring_target);
BEGIN
	PERFORM set_config('synchronous_commit', 'on', true);
	UPDATE trib.upgrade SET stopped_at = now(), stop = jsonb_strip_nulls(why) WHERE stopped_at IS NULL;
	UPDATE trib.proposal
	SET state = 'expired', decided_at = now(), outcome = '{"why": "upgrade_stopped"}'
	WHERE kind = 'upgrade' AND state = 'waiting';
	RETURN n_rings;
END
$$;

-- Returns the hosts that `terms` names in `stores` and `relays`. `host` is null for a name that HQ does not know.
CREATE OR REPLACE FUNCTION trib.named_hosts(terms jsonb) RETURNS TABLE (name text, host integer)
LANGUAGE sql STABLE AS $$
	SELECT n.code, s.store
	FROM jsonb_array_elements_text(terms->'stores') n(code)
	LEFT JOIN trib.store s ON s.code = n.code AND s.store > 0 AND s.state <> 'closed'
	UNION
	SELECT 'relay-' || n.region, -r.region
	FROM jsonb_array_elements_text(terms->'relays') n(region)
	LEFT JOIN trib.region r ON r.region::text = n.region
$$;

-- Moves the hosts that `terms` names into its `ring`, and returns the outcome.
CREATE OR REPLACE FUNCTION trib.move_hosts(terms jsonb) RETURNS jsonb LANGUAGE sql AS $$
	SELECT set_config('synchronous_commit', 'on', true);

	WITH moved AS (
		INSERT INTO trib.host (host, ring)
		SELECT host, (terms->>'ring')::integer
		FROM trib.named_hosts(terms)
		WHERE host IS NOT NULL
		ON CONFLICT (host) DO UPDATE SET ring = excluded.ring
		RETURNING host
	)
	SELECT jsonb_build_object('ring', terms->'ring', 'hosts', count(*))
	FROM moved;
$$;

-- Records the hosts' reports, which are an object of rows of trib.host. Stops all upgrades if a report has a final
-- failure of an upgrade that is not stopped yet, or if the database was restored since an upgrade began: the restore
-- may have lost its stop. Returns why it has stopped them, or null.
CREATE OR REPLACE FUNCTION trib.take_upgrade_reports(reports jsonb, epoch integer) RETURNS jsonb
LANGUAGE plpgsql AS $$
DECLARE
	why jsonb;
BEGIN
	INSERT INTO trib.host AS h
		(host, version, target, is_requested, attempt, is_on_trial, tried_version, failure, is_final)
	SELECT r.host, r.version, r.target, r.is_requested, r.attempt, r.is_on_trial, r.tried_version, r.failure,
		r.is_final
	FROM jsonb_each(reports) e, jsonb_populate_record(NULL::trib.host, e.value) r
	WHERE r.host < 0 OR r.host IN (SELECT store FROM trib.store)
	ON CONFLICT (host) DO UPDATE
	SET version = excluded.version, target = excluded.target, is_requested = excluded.is_requested,
		attempt = excluded.attempt, is_on_trial = excluded.is_on_trial, tried_version = excluded.tried_version,
		failure = excluded.failure, is_final = excluded.is_final;

	-- A store may have a target that a restore has lost. Record it as sent, so that HQ withdraws it. Ingest may
	-- hold the row's lock, and waiting could cause a deadlock. The error makes HQ retry.
	WITH lost AS (
		SELECT i.store, i.incarnation, h.target
		FROM trib.host h
		JOIN trib.incarnation i ON i.store = h.host AND i.state = 'active'
		WHERE reports ? h.host::text AND h.target > 0 AND h.target NOT IN (SELECT id FROM trib.upgrade)
		FOR NO KEY UPDATE OF i NOWAIT
	)
	UPDATE trib.incarnation i
	SET announced_upgrade = lost.target
	FROM lost
	WHERE i.store = lost.store AND i.incarnation = lost.incarnation;

	SELECT jsonb_build_object('cause', 'failure', 'host', f.name, 'version', h.tried_version, 'failure', h.failure)
	INTO why
	FROM trib.host h
	JOIN trib.upgrade u ON u.id = h.attempt AND u.stopped_at IS NULL
	JOIN trib.fleet f ON f.host = h.host
	WHERE h.is_final
	LIMIT 1;
	IF why IS NULL AND EXISTS (SELECT FROM trib.upgrade WHERE stopped_at IS NULL AND hq_epoch < epoch) THEN
		why := jsonb_build_object('cause', 'restore');
	END IF;
	IF why IS NOT NULL THEN
		PERFORM trib.stop_upgrades(why);
	END IF;
	RETURN why;
END
$$;
