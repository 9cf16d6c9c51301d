-- Messages to members: which are due, which may be sent, and what each outcome leads to. trib-crm's sender calls these
-- functions, and passes its own time as `at`. Its sessions have the chain's time zone.
-- docs/internals/marketing/messages.md has the design.
--
--   queued ──claim──> sending ──> sent | failed | unknown
--     │ ^────────────────┘ a definite refusal, or a required message without a response
--     └──> skipped
--
-- `policy` has the hours and caps: {"marketing": [9, 20], "service": [8, 21], "per_day": 1, "per_30_days": 4}.
-- Its `held` has the templates that a channel keeps refusing, and whether one message may try: {"sms": {"ID": false}}.
-- `capacity` says how many more messages each channel may begin: {"sms": 100, "mail": 8, "wechat": 0}.
--
-- A campaign fills the outbox faster than PostgreSQL renews its statistics, so enable_seqscan is off where a plan for a
-- small table would read all rows. What runs for each message is in PL/pgSQL, which keeps its plans.

-- Returns whether a class may be sent at this time.
CREATE OR REPLACE FUNCTION crm.is_in_hours(class text, at timestamptz, policy jsonb)
RETURNS boolean
LANGUAGE sql STABLE
	RETURN class = 'code' OR (
		extract(hour FROM at) >= (coalesce(policy->class, policy->'service')->0)::integer
		AND extract(hour FROM at) < (coalesce(policy->class, policy->'service')->1)::integer
	);

-- Returns whether the daemon's clock and the database's disagree about the year, give or take two months, or
-- have jumped together.
CREATE OR REPLACE FUNCTION crm.is_year_wrong(at timestamptz) RETURNS boolean LANGUAGE sql STABLE
	RETURN at NOT BETWEEN now() - interval '10 months' AND now() + interval '10 months' OR crm.has_clock_jumped();

-- Returns why values do not fit a template's parameters, as a code, a blank and the parameter's name; or null. The
-- sender supplies a missing `name`.
CREATE OR REPLACE FUNCTION crm.parameter_obstacle(definition jsonb, given jsonb)
RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
	RETURN (
		SELECT min(CASE
			WHEN given->>key IS NULL THEN CASE WHEN key <> 'name' THEN 'missing_parameter' END
			WHEN given->>key ~ '[\u0001-\u001f\u007f-\u009f]' THEN 'bad_parameter'
			WHEN given->>key ~* '://|[a-z0-9]\.[a-z]{2}' THEN 'link_parameter'
			WHEN char_length(given->>key) > value::integer THEN 'long_parameter'
		END || ' ' || key)
		FROM jsonb_each(definition->'parameters')
	);
END
$$;

-- Returns a template without its name, and without what providers assign: its codes, and the names of WeChat's fields.
CREATE OR REPLACE FUNCTION crm.template_wording(definition jsonb) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (definition - 'name' - 'wechat' #- '{sms, template}') || jsonb_build_object(
		'parameters', coalesce(definition->'parameters', '{}'),
		'wechat', ARRAY(SELECT value FROM jsonb_each_text(definition->'wechat'->'data') ORDER BY value)
	);
END
$$;

-- Returns a template's channels, and the parameters that each of them uses.
CREATE OR REPLACE FUNCTION crm.template_uses(definition jsonb) RETURNS text[] LANGUAGE sql STABLE
	RETURN ARRAY(
		SELECT channel || part[1]
		FROM unnest('{sms, mail, wechat}'::text[]) channel,
			regexp_matches(((definition->channel) - 'template')::text, '^|\{\w+\}', 'g') part
	);

-- Opens the exception `notice_changed` for each channel in which two versions of a required notice differ. Closing it
-- needs approval, so a second user sees the change even if it was undone. Of `trib`, it writes nothing else (CR1).
CREATE OR REPLACE FUNCTION crm.report_changed_notice(former jsonb, given jsonb, who text)
RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT 'notice_changed', 0, jsonb_build_object(
		'user', who, 'notice', given->>'id', 'sent_by', channel,
		'old_notice', former->channel, 'changed_notice', given->channel
	)
	FROM unnest('{sms, mail, wechat}'::text[]) channel
	WHERE former->channel IS DISTINCT FROM given->channel
$$;

-- Adds or replaces a template. Returns null, or the name of an error. Queued messages have its class, so that stays.
-- So does a wording that was approved with a campaign, until that campaign has ended. A required notice keeps its
-- parameters and channels, because one user could otherwise have it skipped, or leave its amount out. A wrong
-- code has the same effect, but must be correctable at once, so other changes open an exception. Locks the template.
CREATE OR REPLACE FUNCTION crm.save_template(given jsonb, who text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	former jsonb;
BEGIN
	SELECT definition INTO former FROM crm.template WHERE id = given->>'id' FOR NO KEY UPDATE;
	INSERT INTO crm.template AS t (id, class, definition, created_by)
	VALUES (given->>'id', given->>'class', given, who)
	ON CONFLICT (id) DO UPDATE SET definition = given, created_by = who, created_at = now()
	WHERE t.class = excluded.class AND (
		t.class <> 'required' OR crm.template_uses(given) @> crm.template_uses(t.definition)
			AND coalesce(given->'parameters', '{}') = coalesce(t.definition->'parameters', '{}')
	) AND (
		crm.template_wording(given) = crm.template_wording(t.definition) OR NOT EXISTS (
			SELECT FROM crm.campaign c
			WHERE c.terms->>'template' = t.id AND NOT c.has_ended AND crm.has_approved_text(c)
		)
	);
	IF NOT FOUND THEN
		RETURN 'template_exists';
	END IF;
	PERFORM crm.report_changed_notice(former, given, who) WHERE former->>'class' = 'required';
	RETURN NULL;
END
$$;

-- Applies those lines of a file opt-outs that the database has not had yet. crm/io/messages/send_records.h has the
-- format. A line may arrive late from the other machine's file, so a lift ends no opt-out that is newer. Locks
-- crm.sender, which gives the lines their numbers in the order of the commits.
CREATE OR REPLACE FUNCTION crm.add_opt_outs(lines text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	l record;
BEGIN
	PERFORM FROM crm.sender WHERE lines <> '' FOR UPDATE;
	FOR l IN
		SELECT field[1] AS line, decode(field[2], 'hex') AS recipient, field[3] AS class, field[4] AS source,
			to_timestamp(field[5]::bigint) AS at
		FROM regexp_matches(
			lines,
			'^(([0-9a-f]{32}) (marketing|service|account|renewal|suggest) +'
				'(reply|link|user|page|lift) +(\d{1,11}) *(?: [0-9a-f]{3})?)$',
			'gn'
		) field
	LOOP
		INSERT INTO crm.opt_out_line (line, recipient, class, is_lift, at)
		VALUES (l.line, l.recipient, l.class, l.source = 'lift', l.at)
		ON CONFLICT (line) DO NOTHING;
		CONTINUE WHEN NOT FOUND;
		IF l.source = 'lift' THEN
			DELETE FROM crm.opt_out WHERE recipient = l.recipient AND class = l.class AND at <= l.at;
		ELSE
			INSERT INTO crm.opt_out AS o (recipient, class, source, at)
			VALUES (l.recipient, l.class, l.source, l.at)
			ON CONFLICT (recipient, class) DO UPDATE SET source = l.source, at = l.at WHERE o.at < l.at;
		END IF;
	END LOOP;
END
$$;

-- Takes lines of a data folder's opt-outs and its revoked ids, and returns what the database has for that folder: the
-- time of the last send, the next 1,024 lines after number `after_no`, and the other revoked ids. `is_behind` says that
-- the database has lost the line `after_line`, and so perhaps earlier ones. Locks as crm.add_opt_outs() does.
CREATE OR REPLACE FUNCTION crm.exchange_records(own_lines text, after_no bigint, after_line text, own_revoked uuid[])
RETURNS TABLE (send_us bigint, is_behind boolean, last_no bigint, next_lines text, other_revoked text)
LANGUAGE sql AS $$
	SELECT crm.add_opt_outs(own_lines);
	INSERT INTO crm.revoked (id) SELECT id FROM unnest(own_revoked) id ORDER BY id ON CONFLICT DO NOTHING;

	SELECT (SELECT last_send_us FROM crm.sender),
		after_no > 0 AND NOT EXISTS (
			SELECT FROM crm.opt_out_line WHERE no = after_no AND rpad(line, 63) = after_line
		),
		max(no),
		coalesce(string_agg(rpad(line, 63) || E'\n', '' ORDER BY no), ''),
		(SELECT coalesce(string_agg(id::text, ''), '') FROM crm.revoked WHERE id <> ALL (own_revoked))
	FROM (SELECT no, line FROM crm.opt_out_line WHERE no > after_no ORDER BY no LIMIT 1024) part;
$$;

-- Copies a part of the active trib-crm's file opt-outs. Returns how many bytes of that file the database has now; a
-- part counts if it begins the file or follows what was copied before. Locks crm.sender.
CREATE OR REPLACE FUNCTION crm.copy_opt_outs(from_bytes bigint, lines text) RETURNS bigint LANGUAGE sql AS $$
	SELECT crm.add_opt_outs(lines);

	UPDATE crm.sender
	SET opt_out_bytes = from_bytes + octet_length(lines)
	WHERE from_bytes IN (0, opt_out_bytes);

	SELECT opt_out_bytes FROM crm.sender;
$$;

-- Handles a restore that has lost the sends up to `lost_until` (CR5). It skips the optional messages that may have been
-- sent, and those that a campaign has queued again since the restore.
CREATE OR REPLACE FUNCTION crm.note_restore(lost_until timestamptz, at timestamptz) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	UPDATE crm.sender SET restored_until = lost_until;
	PERFORM crm.stop_campaigns(at);

	UPDATE crm.outbox
	SET state = 'skipped', reason = 'restored', ended_at = at
	WHERE state = 'queued' AND class IN ('marketing', 'service')
		AND (due_at <= lost_until OR (campaign IS NOT NULL AND created_at > lost_until));
END
$$;

-- Records what became of attempts: [{"id", "outcome", "code"}], with the outcomes of crm/io/providers/provider.h.
-- Only a definite refusal leads to a retry or to the next channel (CR14). A required message is also repeated after an
-- unknown outcome, until its fifth attempt. Retries wait 1, 2, 4, ... minutes, and at most about an hour. A trib-crm
-- that has just been taken over may report a success after its successor has called the attempt interrupted. That still
-- counts, and prevents the repeat. The settings make each join a lookup by id.
CREATE OR REPLACE FUNCTION crm.finish_messages(results jsonb, at timestamptz)
RETURNS void
LANGUAGE sql SET enable_seqscan = off SET enable_hashjoin = off SET enable_mergejoin = off AS $$
	WITH judged AS (
		SELECT o.id, r.outcome, r.code, next_channel,
			CASE
				WHEN r.outcome = 'accepted' THEN 'sent'
				WHEN r.outcome = 'refused' AND next_channel IS NULL THEN 'failed'
				WHEN r.outcome = 'unknown' AND (o.class <> 'required' OR o.attempts >= 5) THEN 'unknown'
				ELSE 'queued'
			END AS state
		FROM jsonb_to_recordset(results) r(id bigint, outcome text, code text)
		JOIN crm.outbox o ON o.id = r.id
		CROSS JOIN LATERAL (
			SELECT CASE r.outcome
				WHEN 'refused' THEN o.channels[array_position(o.channels, o.channel) + 1]
			END
		) n(next_channel)
	)
	UPDATE crm.outbox o
	SET state = j.state,
		reason = CASE WHEN j.state <> 'sent' THEN j.code END,
		serial_no = CASE
			WHEN j.state = 'sent' AND o.channel = 'sms' THEN nullif(j.code, 'OK')
			ELSE o.serial_no
		END,
		channel = coalesce(j.next_channel, o.channel),
		attempts = o.attempts - (j.outcome = 'blocked')::integer,
		due_at = CASE
			WHEN j.state <> 'queued' THEN o.due_at
			WHEN j.outcome IN ('refused', 'blocked') THEN at
			ELSE at + interval '1 minute' * 2 ^ least(o.attempts - 1, 6)
		END,
		ended_at = CASE WHEN j.state <> 'queued' THEN at END
	FROM judged j
	WHERE o.id = j.id
		AND (o.state = 'sending' OR (j.state = 'sent' AND o.reason = 'interrupted'))
$$;

-- Applies delivery reports: [{"recipient", "reference", "code"}], where a delivered SMS has no code. An undelivered one
-- counts as refused. Returns a row for each report that is no repeat, without a template if the outbox lacks the
-- message. `is_early` says that the attempt's own outcome is not committed yet, so the report must come again.
-- Failures of single phones are reported last, and so in a row. They get no row if an SMS as new was delivered.
CREATE OR REPLACE FUNCTION crm.take_delivery_reports(reports jsonb, at timestamptz)
RETURNS TABLE (template_id text, code text, is_early boolean)
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	r record;
	m crm.outbox;
BEGIN
	FOR r IN SELECT * FROM jsonb_to_recordset(reports) x(recipient text, reference text, code text) LOOP
		SELECT * INTO m
		FROM crm.outbox
		WHERE recipient = decode(r.recipient, 'hex')
			AND (r.reference IN (md5(key), serial_no) OR (state, channel) = ('sending', 'sms'))
		ORDER BY state = 'sending'
		LIMIT 1;
		CONTINUE WHEN m.channel <> 'sms' OR m.state NOT IN ('sending', 'sent', 'unknown');

		IF r.code IS NOT NULL AND m.state <> 'sending' THEN
			UPDATE crm.outbox SET state = 'sending' WHERE id = m.id;
			PERFORM crm.finish_messages(
				jsonb_build_array(jsonb_build_object('id', m.id, 'outcome', 'refused', 'code', r.code)),
				at
			);
			CONTINUE WHEN m.sent_at <= (SELECT delivered_until FROM crm.template WHERE id = m.template);
		ELSIF r.code IS NULL THEN
			UPDATE crm.template SET delivered_until = m.sent_at
			WHERE id = m.template AND delivered_until < m.sent_at;
		END IF;
		RETURN QUERY SELECT m.template, r.code, (r.code IS NOT NULL AND m.state = 'sending') IS TRUE;
	END LOOP;
END
$$;

-- Begins a run of the sender: notices a restore, and ends messages that are overdue. `is_idle` says that the daemon has
-- no attempt open, so a message in the state `sending` is left from a crash. Returns whether there was a restore.
CREATE OR REPLACE FUNCTION crm.prepare_sending(at timestamptz, noted_send_us bigint, is_idle boolean)
RETURNS boolean
LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE
	was_restored boolean;
BEGIN
	UPDATE crm.sender SET last_send_us = noted_send_us WHERE last_send_us < noted_send_us;
	was_restored := FOUND;
	IF was_restored THEN
		PERFORM crm.note_restore(least(to_timestamp(noted_send_us / 1e6), at), at);
	END IF;

	PERFORM crm.finish_messages(
		jsonb_agg(jsonb_build_object('id', id, 'outcome', 'unknown', 'code', 'interrupted')), at
	)
	FROM crm.outbox
	WHERE is_idle AND state = 'sending' AND account IS NOT NULL
	HAVING count(*) > 0;

	-- Both clocks must agree, so that one wrong clock does not empty the queue.
	UPDATE crm.outbox
	SET state = 'skipped', reason = 'expired', ended_at = at
	WHERE id = ANY (ARRAY(
		SELECT id
		FROM crm.outbox
		WHERE state = 'queued' AND account IS NOT NULL AND deadline <= least(at, now())
			AND NOT (SELECT crm.has_clock_jumped())
		ORDER BY deadline
		LIMIT 2000
	));

	RETURN was_restored;
END
$$;

-- Returns the next messages to send, all of the most urgent class that has any. It changes nothing.
-- Of a held template it returns the tests, and each required message once, because the claim may find another channel
-- for it. If a message may try, that is the newest, so that a run of bad recipients does not hold up those after it.
CREATE OR REPLACE FUNCTION crm.due_messages(at timestamptz, policy jsonb, capacity jsonb, classes text[])
RETURNS TABLE (id bigint, account uuid, class text, to_previous boolean)
LANGUAGE plpgsql STABLE SET enable_seqscan = off AS $$
DECLARE
	its_class text;
BEGIN
	IF NOT EXISTS (SELECT FROM crm.outbox o WHERE o.state = 'queued' AND o.account IS NOT NULL) THEN
		RETURN;
	END IF;
	FOREACH its_class IN ARRAY classes LOOP
		RETURN QUERY
		SELECT m.id, m.account, m.class, m.to_previous
		FROM jsonb_each(capacity) c
		CROSS JOIN LATERAL (
			SELECT due.*
			FROM (VALUES (true), (false)) h(at_any_hour)
			CROSS JOIN LATERAL (
				WITH ready AS NOT MATERIALIZED (
					SELECT o.*, policy->'held'->c.key ? o.template AND o.tested_by IS NULL
						AND (o.class <> 'required' OR o.reason = 'template_held') AS is_held
					FROM crm.outbox o
					WHERE o.state = 'queued' AND o.account IS NOT NULL
						AND coalesce(o.channel, o.channels[1]) = c.key
						AND o.class = its_class AND o.at_any_hour = h.at_any_hour
						AND o.due_at <= at AND o.deadline > at
				)
				SELECT newest.*
				FROM jsonb_each(policy->'held'->c.key) t
				CROSS JOIN LATERAL (
					SELECT * FROM ready r WHERE r.is_held AND r.template = t.key
					ORDER BY r.id + 0 DESC -- the sum keeps the planner off the primary key
					LIMIT 1
				) newest
				WHERE t.value = 'true'
				UNION ALL
				(SELECT * FROM ready WHERE is_held IS NOT TRUE ORDER BY due_at LIMIT c.value::integer)
			) due
			WHERE h.at_any_hour OR crm.is_in_hours(its_class, at, policy)
			LIMIT c.value::integer
		) m
		WHERE NOT crm.is_year_wrong(at);
		EXIT WHEN FOUND;
	END LOOP;
END
$$;

-- Returns whether a member has opted out of a class (CR7). `hashes` are those of the member's contacts, and `former` of
-- those that an edit or a merge has replaced. A former contact's opt-out holds until the member lifts it for their
-- account. A lift for that contact does not count, because it may have a new owner.
CREATE OR REPLACE FUNCTION crm.has_opted_out(of uuid, hashes bytea[], former bytea[], its_class text)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
	kin bytea[];
BEGIN
	IF EXISTS (SELECT FROM crm.opt_out WHERE recipient = ANY (hashes) AND class = its_class) THEN
		RETURN true;
	ELSIF former[1] IS NULL THEN
		RETURN false;
	END IF;

	kin := ARRAY(SELECT uuid_send(k) FROM unnest(book.kin(of)) k);
	RETURN (
		SELECT is_lift
		FROM crm.opt_out_line
		WHERE recipient = ANY (former || kin) AND class = its_class AND is_lift = (recipient = ANY (kin))
		ORDER BY at DESC, no DESC
		LIMIT 1
	) IS FALSE;
END
$$;

-- Returns why a message must never be sent, or null (CR15). `hashes` and `former` are as for crm.has_opted_out().
-- Nobody has approved a test message, so it needs consent whatever its class.
--
-- A copy is the same message for another account with the same number. Receipts and required messages are about one
-- account, so they are never copies.
CREATE OR REPLACE FUNCTION crm.message_obstacle(
	m crm.outbox, t crm.template, hashes bytea[], former bytea[], has_consent boolean
)
RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN CASE
		WHEN t.id IS NULL THEN 'no_template'
		WHEN (m.class = 'marketing' OR m.campaign IS NOT NULL) AND book.is_closed(m.account)
			THEN 'account_closed'
		WHEN (m.class = 'marketing') <> (t.class = 'marketing') THEN 'wrong_class'
		WHEN (m.class = 'marketing' OR m.tested_by IS NOT NULL) AND NOT has_consent THEN 'no_consent'
		WHEN EXISTS (
			SELECT FROM unnest('{marketing, service}'::text[]) class
			WHERE (class = m.class OR m.tested_by IS NOT NULL)
				AND crm.has_opted_out(m.account, hashes, former, class)
		) THEN 'opted_out'
		WHEN m.class IN ('marketing', 'service') AND m.tested_by IS NULL
			AND m.due_at <= (SELECT restored_until FROM crm.sender) THEN 'restored'
		WHEN m.class IN ('marketing', 'service') AND NOT m.at_any_hour AND EXISTS (
			SELECT FROM crm.outbox o
			WHERE o.recipient = hashes[1] AND o.sent_at > m.created_at - interval '3 days'
				AND o.state IN ('sending', 'sent', 'unknown') AND o.tested_by IS NULL
				AND o.account IS DISTINCT FROM m.account AND o.template = m.template
				AND o.campaign IS NOT DISTINCT FROM m.campaign
				AND (m.class = 'marketing' OR o.parameters IS NOT DISTINCT FROM m.parameters)
		) THEN 'duplicate'
		ELSE split_part(crm.parameter_obstacle(t.definition, m.parameters), ' ', 1)
	END;
END
$$;

-- Returns the time from which the caps allow marketing to a recipient again, or null if they allow it now.
CREATE OR REPLACE FUNCTION crm.capped_until(hash bytea, at timestamptz, policy jsonb)
RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
	newest_first timestamptz[] := ARRAY(
		SELECT sent_at
		FROM crm.outbox
		WHERE recipient = hash AND sent_at > at - interval '30 days'
			AND class = 'marketing' AND state IN ('sending', 'sent', 'unknown') AND tested_by IS NULL
		ORDER BY sent_at DESC
	);
	today timestamptz := date_trunc('day', at);
BEGIN
	RETURN greatest(
		CASE WHEN newest_first[(policy->>'per_day')::integer] >= today THEN today + interval '1 day' END,
		newest_first[(policy->>'per_30_days')::integer] + interval '30 days'
	);
END
$$;

-- Decides about due messages, whose contacts the daemon has just read from HQ. It skips or postpones each message, or
-- sets it to `sending` and returns it. The daemon sends only after this has committed (CR14).
--
-- `contacts` has for each message `id`, `hashes`, `former`, `has_consent`, the channels in `reachable`, and in `lack`
-- the reason for the case that none of them fits. `pair` is the recipient of the opt-out by which the number's owner
-- says that the account is not theirs. The function does nothing unless the database has all that the data folder has
-- (CR5). It takes one message after the other, because each counts against the caps of the next. Locks crm.sender.
CREATE OR REPLACE FUNCTION crm.claim_messages(
	at timestamptz, policy jsonb, capacity jsonb, contacts jsonb, noted_send_us bigint, noted_bytes bigint
)
RETURNS TABLE (
	message_id bigint, its_channel text, reference text, form jsonb, given jsonb, name_max integer, send_us bigint,
	template_id text, template_name text, is_retry boolean
)
LANGUAGE plpgsql SET enable_seqscan = off SET plan_cache_mode = force_generic_plan AS $$
DECLARE
	c record;
	m crm.outbox;
	t crm.template;
	obstacle text;
	until timestamptz;
	held jsonb := policy->'held';
	has_claimed boolean := false;
BEGIN
	SELECT greatest(last_send_us + 1, extract(epoch FROM at) * 1e6)
	INTO send_us
	FROM crm.sender
	WHERE last_send_us >= noted_send_us AND opt_out_bytes = noted_bytes
	FOR UPDATE;
	IF NOT FOUND OR crm.is_year_wrong(at) THEN
		RETURN;
	END IF;

	FOR c IN
		SELECT *
		FROM jsonb_to_recordset(contacts) x(
			id bigint, hashes bytea[], former bytea[], has_consent boolean, reachable text[], lack text,
			pair bytea
		)
		ORDER BY x.id
	LOOP
		SELECT * INTO m FROM crm.outbox WHERE id = c.id FOR UPDATE;
		CONTINUE WHEN m.state IS DISTINCT FROM 'queued' OR m.deadline <= at;
		CONTINUE WHEN NOT (m.at_any_hour OR crm.is_in_hours(m.class, at, policy));

		IF EXISTS (SELECT FROM crm.opt_out WHERE recipient = c.pair AND class = 'account') THEN
			c.reachable := array_remove(c.reachable, 'sms');
			c.lack := 'opted_out';
		END IF;
		IF t.id IS DISTINCT FROM m.template THEN
			SELECT * INTO t FROM crm.template WHERE id = m.template;
		END IF;
		SELECT x INTO its_channel
		FROM unnest(m.channels[coalesce(array_position(m.channels, m.channel), 1):]) WITH ORDINALITY u(x, no)
		WHERE x = ANY (c.reachable) AND t.definition ? x
		ORDER BY (m.class = 'required' AND held->x->t.id = 'false') IS TRUE, no
		LIMIT 1;
		obstacle := coalesce(
			crm.message_obstacle(m, t, c.hashes, c.former, c.has_consent), crm.campaign_obstacle(m, at),
			crm.reminder_obstacle(m)
		);
		until := CASE WHEN m.class = 'marketing' AND m.tested_by IS NULL
			THEN crm.capped_until(c.hashes[1], at, policy)
		END;

		IF obstacle = 'campaign_paused' THEN
			-- It was being sent when the pause began. crm.copy_campaigns() makes it due again.
			UPDATE crm.outbox SET reason = obstacle, due_at = deadline WHERE id = m.id;
		ELSIF obstacle IS NULL AND its_channel IS NULL AND m.attempts > 0 THEN
			-- The reason stays that of the provider which has refused the message.
			UPDATE crm.outbox SET state = 'failed', ended_at = at WHERE id = m.id;
		ELSIF obstacle IS NOT NULL OR its_channel IS NULL OR until >= m.deadline THEN
			UPDATE crm.outbox
			SET state = 'skipped', ended_at = at,
				reason = coalesce(obstacle, CASE WHEN its_channel IS NULL THEN c.lack ELSE 'capped' END)
			WHERE id = m.id;
		ELSIF until IS NOT NULL THEN
			UPDATE crm.outbox SET reason = 'capped', due_at = until WHERE id = m.id;
		ELSIF held->its_channel->t.id = 'false' AND m.tested_by IS NULL THEN
			UPDATE crm.outbox SET channel = its_channel, reason = 'template_held' WHERE id = m.id;
		ELSIF (capacity->its_channel)::integer <= 0 THEN
			UPDATE crm.outbox SET channel = its_channel WHERE id = m.id;
		ELSE
			UPDATE crm.outbox
			SET state = 'sending', reason = NULL, attempts = attempts + 1, channel = its_channel,
				recipient = c.hashes[1], sent_at = at
			WHERE id = m.id;
			capacity := capacity || jsonb_build_object(its_channel, (capacity->its_channel)::integer - 1);
			held := jsonb_set(held, ARRAY[its_channel, t.id], 'false', create_if_missing => false);
			has_claimed := true;

			message_id := m.id;
			is_retry := m.attempts > 0;
			template_id := t.id;
			template_name := t.definition->>'name';
			reference := md5(m.key);
			form := t.definition->its_channel;
			name_max := t.definition->'parameters'->>'name';
			SELECT coalesce(jsonb_object_agg(key, value), '{}')
			INTO given
			FROM jsonb_each_text(m.parameters);
			RETURN NEXT;
		END IF;
	END LOOP;

	UPDATE crm.sender SET last_send_us = send_us WHERE has_claimed;
END
$$;

-- Returns an account as the API writes it. The body is bound when it is defined, so the caller needs no right on
-- the schema `trib`.
CREATE OR REPLACE FUNCTION crm.format_account(account uuid) RETURNS text LANGUAGE sql IMMUTABLE
	RETURN trib.format_account(account);

-- Returns a time as the API writes it.
CREATE OR REPLACE FUNCTION crm.rfc3339(at timestamptz) RETURNS text LANGUAGE sql STABLE
	RETURN trib.rfc3339(at);

-- Returns the messages of an account and of those merged with it, for a member's export. HQ reads for its users with a
-- role that has no right on `crm`; only that role and the owner can reach a function of `trib`. Each
-- parameter becomes a text, because HQ cannot parse every number that trib-crm could store.
CREATE OR REPLACE FUNCTION trib.messages_of(of uuid)
RETURNS TABLE (
	id bigint, created_at timestamptz, class text, campaign text, template text, parameters jsonb, channel text,
	state text, reason text
)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT id, created_at, class, campaign, template,
		CASE WHEN jsonb_typeof(parameters) = 'object' THEN (
			SELECT jsonb_object_agg(key, value) FROM jsonb_each_text(parameters)
		) END,
		channel, state, reason
	FROM crm.outbox
	WHERE account = ANY (trib.kin(of))
$$;

-- Queues a user's test message, and returns its id, or else the name of an error. It is not subject to hours and caps,
-- so a user may send only 20 in 24 hours. Locks crm.sender.
CREATE OR REPLACE FUNCTION crm.queue_test(
	who text, of_account uuid, of_template text, its_channel text, given jsonb, at timestamptz,
	OUT message_id bigint, OUT error text
)
LANGUAGE plpgsql AS $$
DECLARE
	t crm.template;
BEGIN
	PERFORM FROM crm.sender FOR UPDATE;
	SELECT * INTO t FROM crm.template WHERE id = of_template;
	error := CASE
		WHEN t.id IS NULL THEN 'no_such_template'
		WHEN NOT t.definition ? its_channel THEN 'template_lacks_channel'
		WHEN NOT EXISTS (SELECT FROM book.member_figures(ARRAY[book.remaining_account(of_account)]))
			THEN 'no_such_account'
		WHEN (
			SELECT count(*) FROM crm.outbox WHERE tested_by = who AND created_at > at - interval '1 day'
		) >= 20 THEN 'too_many_tests'
		ELSE crm.parameter_obstacle(t.definition, given)
	END;

	INSERT INTO crm.outbox (
		key, class, created_at, due_at, deadline, account, template, parameters, channels,
		at_any_hour, tested_by
	)
	SELECT 'test:' || gen_random_uuid(), t.class, at, at, at + interval '10 minutes', of_account, t.id,
		(SELECT jsonb_object_agg(key, value) FROM jsonb_each(given) WHERE t.definition->'parameters' ? key),
		ARRAY[its_channel], true, who
	WHERE error IS NULL
	RETURNING id INTO message_id;
END
$$;
