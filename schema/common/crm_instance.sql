-- trib-crm's rights in the database, and the choice of its active instance. docs/internals/operation/crm.md has the
-- design.
--
-- Invariants
--   CR1  The role tributary_crm reads the views of `book` except book.card, and the tables of `crm`. It writes only
--        rows of `crm`. It owns nothing, so it cannot define a function or trigger that a stronger login would run.

-- Lets the role tributary_crm read and write all tables of `crm`. `tribctl db migrate` calls this at its start and
-- after each migration. Does nothing if the role is missing.
CREATE OR REPLACE FUNCTION trib.admit_crm() RETURNS void LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	t regclass;
BEGIN
	IF to_regrole('tributary_crm') IS NULL THEN
		RETURN;
	END IF;
	FOR t IN
		SELECT oid
		FROM pg_class
		WHERE relnamespace = 'crm'::regnamespace
			AND relkind IN ('r', 'p', 'v')
			AND NOT has_table_privilege('tributary_crm', oid, 'SELECT')
	LOOP
		GRANT USAGE ON SCHEMA crm TO tributary_crm;
		EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE, TRUNCATE ON %s TO tributary_crm', t);
	END LOOP;
END
$$;

-- Returns how many migrations the database has.
CREATE OR REPLACE FUNCTION crm.migrations() RETURNS bigint LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp AS 'SELECT count(*) FROM trib.schema_migration';

-- Returns whether PostgreSQL's clock is more than 8 days from the last time that was plausible. The daemon usually has
-- the same clock, so comparing these two would show nothing. Meanwhile no worker changes anything, because a wrong year
-- would end all deadlines, and delete all events.
CREATE OR REPLACE FUNCTION crm.has_clock_jumped() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (
		SELECT FROM crm.instance
		WHERE now() NOT BETWEEN trusted_at - interval '8 days' AND trusted_at + interval '8 days'
	);
END
$$;

-- Notes the present time as plausible, about once an hour, and returns whether the clock has jumped. After a jump, or
-- after trib-crm was down for long, the time is plausible only if it is `agreed`: that of HQ's clock, while most relays
-- agree with it. `agreed` may be null.
CREATE OR REPLACE FUNCTION crm.watch_clock(agreed timestamptz) RETURNS boolean LANGUAGE sql AS $$
	UPDATE crm.instance
	SET trusted_at = now()
	WHERE (abs(extract(epoch FROM now() - trusted_at)) < 3600) IS NOT TRUE
		AND (NOT crm.has_clock_jumped() OR abs(extract(epoch FROM now() - agreed)) < 3600);

	SELECT crm.has_clock_jumped();
$$;

-- Makes this connection that of the active trib-crm, unless another one still is. Returns whether it now is.
--
-- An advisory lock would be shorter, but any login may take one, so a report's login could stop trib-crm. PostgreSQL
-- hides `backend_start` of other logins' connections; then the process and its name must do.
CREATE OR REPLACE FUNCTION crm.take_turn() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	active crm.instance;
	began timestamptz := (SELECT backend_start FROM pg_stat_get_activity(pg_backend_pid()));
BEGIN
	IF EXISTS (SELECT FROM crm.instance WHERE pid = pg_backend_pid() AND backend_start = began) THEN
		RETURN true;
	END IF;
	SELECT * INTO active FROM crm.instance FOR UPDATE;
	PERFORM pg_stat_clear_snapshot();
	IF EXISTS (
		SELECT
		FROM pg_stat_activity a
		WHERE a.pid = active.pid AND a.application_name = current_setting('application_name')
			AND (a.backend_start = active.backend_start) IS NOT FALSE
	) THEN
		RETURN false;
	END IF;
	UPDATE crm.instance SET pid = pg_backend_pid(), backend_start = began;
	UPDATE crm.sender SET opt_out_bytes = 0; -- that length may be of another instance's file
	RETURN true;
END
$$;

-- Records the keys of the active trib-crm: [{"file", "fingerprint", "is_given_up"}]. Returns null, or the file of a key
-- that is not the recorded one, although rows depend on that (CR26).
CREATE OR REPLACE FUNCTION crm.claim_keys(keys jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	k record;
BEGIN
	FOR k IN
		SELECT x.*, known.file IS NOT NULL AS is_replacement
		FROM jsonb_to_recordset(keys) x(file text, fingerprint text, is_given_up boolean)
		LEFT JOIN crm.data_key known USING (file)
		WHERE known.fingerprint IS DISTINCT FROM x.fingerprint
	LOOP
		IF k.is_replacement AND NOT k.is_given_up AND (CASE k.file
			WHEN 'webhook.key' THEN EXISTS (SELECT FROM crm.webhook)
			ELSE EXISTS (SELECT FROM crm.follow_up WHERE note IS NOT NULL)
				OR EXISTS (SELECT FROM crm.ticket_message)
				OR EXISTS (SELECT FROM crm.appointment WHERE note IS NOT NULL)
		END) THEN
			RETURN k.file;
		END IF;
		INSERT INTO crm.data_key (file, fingerprint)
		VALUES (k.file, k.fingerprint)
		ON CONFLICT (file) DO UPDATE
		SET fingerprint = excluded.fingerprint;
	END LOOP;
	RETURN NULL;
END
$$;
