-- The event feed, and the delivery of events to webhook endpoints. docs/internals/marketing/events.md has the design.
--
--   crm.event ──crm.queue_deliveries()──> crm.outbox ──crm.claim_deliveries()──> trib-crm ──> endpoint
--                                             ^                                     │
--                                             └────────crm.end_attempts()───────────┘
--
-- These functions use PostgreSQL's clock, as the events' numbers do. `revoked` has the ids of the readers and endpoints
-- that users have removed. It comes from trib-crm's data folder, because a restore may bring their rows back.
--
-- Invariants
--   WH1  An endpoint's cursor moves in the transaction that queues its deliveries. A delivery ends only with a status
--        of 2xx or 410, or at its deadline. So each event arrives at least once, whenever trib-crm dies.
--   WH2  Each endpoint has its own limit of attempts under way. So an endpoint that stalls delays no other.

-- Returns an event as the feed and webhooks show it.
CREATE OR REPLACE FUNCTION crm.event_json(e crm.event) RETURNS json LANGUAGE sql STABLE
	RETURN json_build_object(
		'id', e.id, 'no', e.no, 'type', e.type, 'timestamp', trib.rfc3339(e.at),
		'account', trib.format_account(e.account), 'data', e.data
	);

-- Returns a page of the feed, or the code of an error. `after` is null for the oldest event.
--
-- If the page is not full, `next` is at least the number of a day ago: no later event can have a lower one. Otherwise
-- the cursor of a reader would expire while a chain has no events.
CREATE OR REPLACE FUNCTION crm.read_events(
	token text, revoked uuid[], after bigint, most integer, OUT page json, OUT error text
)
LANGUAGE plpgsql STABLE AS $$
BEGIN
	error := CASE
		WHEN NOT EXISTS (
			SELECT FROM crm.reader WHERE token_hash = sha256(convert_to(token, 'UTF8'))
				AND id <> ALL (revoked)
		) THEN 'reader_unknown'
		WHEN crm.has_clock_jumped() THEN 'crm_unavailable'
		WHEN after < crm.oldest_event_no() THEN 'cursor_expired'
	END;
	IF error IS NOT NULL THEN
		RETURN;
	END IF;

	SELECT json_build_object(
		'items', coalesce(json_agg(crm.event_json(e) ORDER BY e.no), '[]'),
		'has_more', count(*) = most,
		'next', CASE
			WHEN count(*) = most THEN max(e.no)
			ELSE greatest(max(e.no), after, (extract(epoch FROM now())::bigint - 86400) * 1000000)
		END
	)
	INTO page
	FROM unnest(ARRAY(SELECT x FROM crm.event x WHERE x.no > coalesce(after, 0) ORDER BY x.no LIMIT most)) e;
END
$$;

-- Returns a reader as the API shows it.
CREATE OR REPLACE FUNCTION crm.reader_json(r crm.reader) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_build_object('name', r.name, 'added_by', r.added_by, 'added_at', trib.rfc3339(r.added_at));

-- Returns an endpoint as the API shows it. An enabled one is `failing` after ten failed attempts in a row.
CREATE OR REPLACE FUNCTION crm.webhook_json(w crm.webhook) RETURNS jsonb LANGUAGE sql STABLE
	RETURN jsonb_build_object(
		'name', w.name, 'url', w.url, 'types', w.types,
		'state', CASE WHEN w.state = 'enabled' AND w.failures >= 10 THEN 'failing' ELSE w.state END,
		'queued', (SELECT count(*) FROM crm.outbox WHERE webhook = w.id AND state IN ('queued', 'sending')),
		'failed', (SELECT count(*) FROM crm.outbox WHERE webhook = w.id AND state = 'failed'),
		'last_error', w.last_error,
		'old_secret_ends', CASE WHEN w.old_until > now() THEN trib.rfc3339(w.old_until) END,
		'added_by', w.added_by, 'added_at', trib.rfc3339(w.added_at)
	);

-- Returns a delivery as the API shows it.
CREATE OR REPLACE FUNCTION crm.delivery_json(o crm.outbox) RETURNS json LANGUAGE sql STABLE
	RETURN (
		SELECT json_build_object(
			'event', e.id, 'type', e.type, 'state', o.state, 'attempts', o.attempts, 'last_error', o.reason,
			'next_attempt_at', CASE WHEN o.state = 'queued' THEN trib.rfc3339(o.due_at) END,
			'ended_at', trib.rfc3339(o.ended_at)
		)
		FROM (SELECT) always
		LEFT JOIN crm.event e ON e.no = o.event_no
	);

-- Records the outcomes of attempts. A failed delivery is due again after 5 s, and then after four times as long each
-- time, up to 6 hours. From its tenth failure in a row, an endpoint rests for as many seconds, up to a minute. The
-- status 410 disables it.
CREATE OR REPLACE FUNCTION crm.end_attempts(ended crm.attempt[]) RETURNS void LANGUAGE sql AS $$
	WITH recorded AS (
		UPDATE crm.outbox o
		SET state = CASE WHEN a.error IS NULL THEN 'sent' ELSE 'queued' END,
			reason = a.error,
			ended_at = CASE WHEN a.error IS NULL THEN now() END,
			due_at = now() + CASE
				WHEN a.error IS NULL THEN 0
				ELSE least(5 * 4 ^ least(o.attempts - 1, 10), 21600) * (1 + random() / 5)
			END * interval '1 second'
		FROM unnest(ended) a
		WHERE o.id = a.id AND o.state = 'sending'
		RETURNING o.webhook, a.status, a.error
	),
	summed AS (
		SELECT webhook, bool_or(status = 410) AS is_gone, bool_or(error IS NULL) AS has_success,
			count(error) AS failures, max(error) AS error
		FROM recorded
		GROUP BY webhook
	)
	UPDATE crm.webhook w
	SET state = CASE WHEN s.is_gone THEN 'disabled' ELSE w.state END,
		failures = CASE WHEN s.has_success THEN 0 ELSE least(w.failures + s.failures, 60) END,
		failing_since = CASE WHEN NOT s.has_success THEN coalesce(w.failing_since, now()) END,
		last_error = s.error,
		resume_at = CASE
			WHEN s.has_success OR w.failures + s.failures < 10 THEN '-infinity'
			ELSE now() + least(w.failures + s.failures, 60) * interval '1 second'
		END
	FROM summed s
	WHERE w.id = s.webhook AND (s.failures > 0 OR w.failures > 0 OR w.last_error IS NOT NULL)
$$;

-- Queues the deliveries of each enabled endpoint's next 1,000 events. A failing endpoint gets more only when none of
-- its deliveries is due. So a dead one does not fill the outbox, and one that refuses some events gets the others.
CREATE OR REPLACE FUNCTION crm.queue_deliveries() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	w crm.webhook;
	last_no bigint;
BEGIN
	FOR w IN
		SELECT *
		FROM crm.webhook h
		WHERE state = 'enabled' AND after < (SELECT max(no) FROM crm.event) AND (failures < 10 OR NOT EXISTS (
			SELECT FROM crm.outbox o
			WHERE o.webhook = h.id AND o.state IN ('queued', 'sending') AND o.due_at <= now()
		))
		ORDER BY name
		FOR NO KEY UPDATE
	LOOP
		WITH next AS (SELECT no, id, type FROM crm.event WHERE no > w.after ORDER BY no LIMIT 1000),
		queued AS (
			INSERT INTO crm.outbox (key, class, deadline, webhook, event_no)
			SELECT concat_ws(' ', 'webhook', w.id, w.replays, e.id), 'webhook',
				now() + interval '72 hours', w.id, e.no
			FROM next e
			WHERE EXISTS (
				SELECT FROM unnest(w.types) t
				WHERE t = e.type OR t LIKE '%*' AND starts_with(e.type, rtrim(t, '*'))
			)
			ON CONFLICT (key) DO NOTHING
		)
		SELECT max(no) INTO last_no FROM next;

		UPDATE crm.webhook SET after = last_no WHERE id = w.id AND last_no IS NOT NULL;
	END LOOP;
END
$$;

-- Does one step of delivery, and returns the attempts to begin: at most 16 under way for an endpoint, and one if it is
-- failing (WH2). `under_way` has the attempts that trib-crm is still making. Any other delivery in the state `sending`
-- was claimed by a process that has died, or by a step whose result was lost, and is queued again.
CREATE OR REPLACE FUNCTION crm.claim_deliveries(ended crm.attempt[], under_way bigint[], revoked uuid[])
RETURNS TABLE (id bigint, url text, salt uuid, old_salt uuid, event text, body json)
LANGUAGE plpgsql SET enable_seqscan = off AS $$
#variable_conflict use_column
DECLARE
	w crm.webhook;
BEGIN
	IF crm.has_clock_jumped() THEN
		RETURN;
	END IF;
	PERFORM crm.end_attempts(ended) WHERE ended <> '{}';
	PERFORM crm.queue_deliveries();

	FOR w IN SELECT * FROM crm.webhook WHERE state = 'enabled' AND id <> ALL (revoked) AND resume_at <= now() LOOP
		-- An erasure has deleted the events of these, so no attempt has begun.
		DELETE FROM crm.outbox o
		WHERE webhook = w.id AND state = 'sending' AND id <> ALL (under_way)
			AND NOT EXISTS (SELECT FROM crm.event e WHERE e.no = o.event_no);

		UPDATE crm.outbox
		SET state = 'queued'
		WHERE webhook = w.id AND state = 'sending' AND id <> ALL (under_way);

		RETURN QUERY
		WITH claimed AS (
			UPDATE crm.outbox
			SET state = 'sending', attempts = attempts + 1
			WHERE id = ANY (ARRAY(
				SELECT id
				FROM crm.outbox
				WHERE webhook = w.id AND state = 'queued' AND due_at <= now()
				ORDER BY due_at
				LIMIT greatest(0, CASE WHEN w.failures < 10 THEN 16 ELSE 1 END
					- (SELECT count(*) FROM crm.outbox WHERE webhook = w.id AND state = 'sending'))
			))
			RETURNING id, event_no
		)
		SELECT c.id, w.url, w.salt, CASE WHEN w.old_until > now() THEN w.old_salt END, e.id, crm.event_json(e)
		FROM claimed c
		JOIN crm.event e ON e.no = c.event_no;
	END LOOP;
END
$$;

-- Ends the deliveries that are past their deadline, deletes old ones, and removes what a restore has brought back. A
-- delivery that has succeeded is kept for a day, and any other for 30 days. Disables the endpoints that have been
-- failing for three days.
CREATE OR REPLACE FUNCTION crm.tend_webhooks(revoked uuid[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	w uuid;
BEGIN
	DELETE FROM crm.reader WHERE id = ANY (revoked);
	DELETE FROM crm.webhook WHERE id = ANY (revoked);
	IF crm.has_clock_jumped() THEN
		RETURN;
	END IF;

	FOR w IN SELECT id FROM crm.webhook ORDER BY name LOOP
		UPDATE crm.outbox
		SET state = 'failed', ended_at = now()
		WHERE webhook = w AND state IN ('queued', 'sending') AND deadline < now();

		DELETE FROM crm.outbox WHERE webhook = w AND state = 'sent' AND due_at < now() - interval '24 hours';
		DELETE FROM crm.outbox WHERE webhook = w AND state = 'failed' AND due_at < now() - interval '720 hours';
	END LOOP;

	UPDATE crm.webhook
	SET state = 'disabled'
	WHERE state = 'enabled' AND failures >= 10 AND failing_since < now() - interval '72 hours';
END
$$;
