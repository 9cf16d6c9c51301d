-- Roles, the log of what people do, and the database role in which trib-hq reads for them.
--
-- Invariants
--   B70 the log only grows, and a call is in it before it changes anything
--   B71 only a session in the role tributary_people can name the regions that it sees
--   B72 that role can write nothing, and read no token, password or code

-- Until now everybody could read all, propose and approve.
ALTER TABLE trib.person
	ADD role text NOT NULL DEFAULT 'operations',
	ADD regions integer[],                       -- null: the whole chain
	ADD rights_ever integer NOT NULL DEFAULT 0,  -- of all roles so far, as bits of enum right
	ADD is_disabled boolean NOT NULL DEFAULT false,
	ADD verifier text,                           -- of the password
	ADD token_ends_ms bigint NOT NULL DEFAULT extract(epoch FROM now() + interval '90 days') * 1000;

-- The administrator has no row among the people.
ALTER TABLE trib.proposal
	DROP CONSTRAINT proposal_proposed_by_fkey,
	DROP CONSTRAINT proposal_decided_by_fkey,
	DROP CONSTRAINT proposal_check,
	ADD proposed_from text,
	ADD decided_from text,
	ADD is_alone boolean NOT NULL DEFAULT false, -- nobody else could approve, so B30 does not hold
	ADD CHECK (state <> 'approved' OR is_alone OR coalesce(decided_by <> proposed_by, false));

-- ---- the log ----

CREATE TABLE trib.action (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	at timestamptz NOT NULL DEFAULT now(),
	who text NOT NULL,
	address text NOT NULL,
	call text NOT NULL,
	reason text
);

-- A call without this row was not answered. It may have been done all the same.
CREATE TABLE trib.action_end (
	id bigint PRIMARY KEY REFERENCES trib.action,
	status integer NOT NULL,
	request json                                 -- its other fields, if they were valid, are few and no secret
);

CREATE FUNCTION trib.keep_log() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'the log only grows';
END $$;
CREATE TRIGGER only_grows BEFORE UPDATE OR DELETE OR TRUNCATE ON trib.action EXECUTE FUNCTION trib.keep_log();
CREATE TRIGGER only_grows BEFORE UPDATE OR DELETE OR TRUNCATE ON trib.action_end EXECUTE FUNCTION trib.keep_log();

-- Each Idempotency-Key of the last week. Answers have tokens and codes, so they are sealed.
CREATE TABLE trib.action_key (
	who text NOT NULL,
	key text NOT NULL,
	id bigint NOT NULL UNIQUE,
	at timestamptz NOT NULL DEFAULT now(),
	fingerprint bytea NOT NULL,
	answer bytea,
	PRIMARY KEY (who, key)
);
CREATE INDEX ON trib.action_key (at);

-- Log a call, and return its number. If its key is known, return what became of that call instead.
CREATE FUNCTION trib.begin_action(text, text, text, text, its_key text, its_fingerprint bytea,
	OUT action bigint, OUT is_same boolean, OUT status integer, OUT answer bytea) LANGUAGE plpgsql AS $$
BEGIN
	DELETE FROM trib.action_key WHERE at < now() - interval '7 days';
	SELECT k.fingerprint = its_fingerprint, e.status, k.answer INTO is_same, status, answer
		FROM trib.action_key k LEFT JOIN trib.action_end e USING (id) WHERE k.who = $1 AND k.key = its_key;
	IF NOT FOUND THEN
		INSERT INTO trib.action (who, address, call, reason) VALUES ($1, $2, $3, $4)
			RETURNING id INTO action;
		INSERT INTO trib.action_key (who, key, id, fingerprint)
			SELECT $1, its_key, action, its_fingerprint WHERE its_key IS NOT NULL;
	END IF;
END $$;

-- A call that was refused has changed nothing, so its key may be used again.
CREATE FUNCTION trib.end_action(bigint, integer, bytea, json) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.action_end VALUES ($1, $2, $4);
	DELETE FROM trib.action_key WHERE id = $1 AND $2 / 100 = 4;
	UPDATE trib.action_key SET answer = $3 WHERE id = $1;
$$;

-- ---- reading for a person ----

-- Any login can set trib.regions, but only members can take the role.
CREATE FUNCTION trib.is_for_person() RETURNS boolean LANGUAGE sql STABLE
	RETURN current_setting('role') = 'tributary_people';

-- trib.regions is 'all', or numbers as in '1,2'.
CREATE FUNCTION trib.is_named(region text) RETURNS boolean LANGUAGE sql STABLE
	RETURN coalesce(string_to_array(current_setting('trib.regions', true), ',') && ARRAY['all', region], false);

CREATE OR REPLACE FUNCTION trib.sees_chain() RETURNS boolean
	LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog
	SET client_min_messages = error AS $$
	SELECT CASE WHEN trib.is_for_person() THEN trib.is_named('all')
		ELSE session_user NOT IN (SELECT role FROM trib.region_role)
			AND (has_table_privilege(session_user, 'trib.journal', 'SELECT')
				OR pg_has_role(session_user, to_regrole('tributary_finance'), 'MEMBER') IS TRUE) END
	$$;

CREATE OR REPLACE FUNCTION trib.own_stores() RETURNS integer[]
	LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog
	SET client_min_messages = error COST 10000 AS $$
	SELECT coalesce(array_agg(s.store), '{}') FROM trib.store s
	WHERE CASE WHEN trib.is_for_person() THEN trib.is_named(s.region::text)
		ELSE s.region IN (SELECT region FROM trib.region_role WHERE role = session_user) END
	$$;

-- What is read for a regional manager begins at one of these two tables, or at a view of the schema book.
-- The row of headquarters has the chain's defaults.
ALTER TABLE trib.region ENABLE ROW LEVEL SECURITY;
ALTER TABLE trib.store ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_regions ON trib.region USING (NOT trib.is_for_person() OR trib.is_named(region::text));
CREATE POLICY own_regions ON trib.store USING (NOT trib.is_for_person() OR trib.is_named(region::text) OR store = 0);

-- tribctl db migrate calls this: there may be new tables, or a server without our roles.
CREATE FUNCTION trib.admit_people() RETURNS void LANGUAGE plpgsql
	SET search_path = pg_catalog SET client_min_messages = warning AS $$
DECLARE
	owner regrole := (SELECT nspowner FROM pg_namespace WHERE nspname = 'trib');
	t regclass;
BEGIN
	IF to_regrole('tributary_people') IS NULL THEN
		CREATE ROLE tributary_people NOLOGIN;
	END IF;
	IF NOT pg_has_role(owner, 'tributary_people', 'USAGE') THEN
		EXECUTE format('GRANT tributary_people TO %s', owner);
	END IF;
	GRANT USAGE ON SCHEMA trib, book TO tributary_people;
	FOR t IN SELECT oid FROM pg_class WHERE relnamespace IN ('trib'::regnamespace, 'book'::regnamespace)
			AND relkind IN ('r', 'p', 'v') AND NOT relispartition
			AND relname NOT IN ('person', 'action_key', 'enroll_code')
			AND NOT has_table_privilege('tributary_people', oid, 'SELECT') LOOP
		EXECUTE format('GRANT SELECT ON %s TO tributary_people', t);
	END LOOP;
EXCEPTION WHEN insufficient_privilege THEN
	RAISE WARNING 'people cannot read until the DBA runs CREATE ROLE tributary_people ROLE %, and you migrate again', owner;
END $$;
