-- Who may read what: the stores that a report login or a user sees, the guard around each view of `book`, and the
-- rights of our database roles.
--
--   book.X, as schema/ defines it ──trib.guard_view('X')──> trib_report.X    that query, over the whole chain
--                                                           trib_report.X()  the same, for the login's stores
--                                                           book.X           chooses one of the two
--
-- So `\d+ book.X` in psql shows the guard, and `\d+ trib_report.X` shows the query.
--
-- A report login gets its regions from trib.region_role. trib-hq reads for a user in the role tributary_users, and
-- names the user's scope in the setting trib.regions. The row policies on trib.region and trib.store also read that
-- setting.
--
-- The SECURITY DEFINER functions set client_min_messages, because a login could otherwise have their plans sent to it.
-- Their search_path ends with pg_temp. PostgreSQL would otherwise search that schema first, so a login that may create
-- temporary objects could replace a type or a catalog, and run its own code with the owner's rights.
--
-- Invariants
--   B12  A login sees the whole chain only if it has that right. Otherwise it sees only its regions in
--        trib.region_role, and nothing if it has no row there.
--   B13  For a login that does not see the whole chain, a query plan contains only a call of trib_report.X(). So the
--        plan reveals no estimate, count or error of a row that the login may not see.
--   B71  Only a session in the role tributary_users can choose the stores that it sees.
--   B72  That role can write nothing, and can read no token, password or enrollment code.

-- Returns whether trib-hq is reading for a user. Any login can set trib.regions, but only members of tributary_users
-- can take that role (B71).
CREATE OR REPLACE FUNCTION trib.is_for_user() RETURNS boolean LANGUAGE sql STABLE
	RETURN current_setting('role') = 'tributary_users';

-- Returns whether a user's scope includes the store with this region, code and legal entity. hq/io/users/scope.h
-- describes a scope's text. A null scope includes nothing.
CREATE OR REPLACE FUNCTION trib.is_in_scope(scope text, region integer, code text, entity text)
RETURNS boolean LANGUAGE sql STABLE
	RETURN coalesce(scope = 'all' OR string_to_array(scope, ',') && ARRAY[
		region::text, 'store:' || code, 'entity:' || encode(convert_to(entity, 'UTF8'), 'hex')
	], false);

-- Returns the scope of the user for whom trib-hq is reading.
CREATE OR REPLACE FUNCTION trib.user_scope() RETURNS text LANGUAGE sql STABLE
	RETURN current_setting('trib.regions', true);

-- Each query for a user with a scope begins at one of these two tables, or at a view of `book`. Such a user sees the
-- regions of their stores, but not the other stores there. HQ's row has the chain's defaults.
-- Creating a policy locks its table exclusively, which would block all its readers during each upgrade. So only a
-- missing policy is created. To change one, also drop it in the release's migration.
DO $$
BEGIN
	IF NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = 'trib.region'::regclass AND polname = 'own_regions') THEN
		ALTER TABLE trib.region ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own_regions ON trib.region
			USING (
				NOT trib.is_for_user() OR trib.is_in_scope(trib.user_scope(), region, NULL, NULL)
					OR region IN (SELECT s.region FROM trib.store s)
			);
	END IF;
	IF NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = 'trib.store'::regclass AND polname = 'own_regions') THEN
		ALTER TABLE trib.store ENABLE ROW LEVEL SECURITY;
		CREATE POLICY own_regions ON trib.store
			USING (
				NOT trib.is_for_user() OR store = 0
					OR trib.is_in_scope(trib.user_scope(), region, code, entity)
			);
	END IF;
END
$$;

-- Returns whether the session may see the whole chain (B12). A login may if it has no row in trib.region_role, and
-- either may read the journal, or is in the role tributary_finance or tributary_crm.
-- It runs several times for each member's page, so it is in PL/pgSQL, which keeps its plan.
CREATE OR REPLACE FUNCTION trib.sees_chain()
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	IF trib.is_for_user() THEN
		RETURN trib.user_scope() IS NOT DISTINCT FROM 'all';
	END IF;
	PERFORM FROM trib.region_role WHERE role = session_user;
	RETURN NOT FOUND AND (
		pg_has_role(session_user, to_regrole('tributary_crm'), 'MEMBER') IS TRUE
		OR has_table_privilege(session_user, 'trib.journal', 'SELECT')
		OR pg_has_role(session_user, to_regrole('tributary_finance'), 'MEMBER') IS TRUE
	);
END
$$;

-- Returns the same as trib.sees_chain(), but is declared IMMUTABLE. So the planner evaluates it, and drops the part of
-- a view that the session does not need. A cached plan may outlive a right, so nothing relies on this function alone.
CREATE OR REPLACE FUNCTION trib.plans_chain()
RETURNS boolean
LANGUAGE sql IMMUTABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS 'SELECT trib.sees_chain()';

-- Returns the stores in the session's scope. The high COST makes the planner look up these stores' rows by index,
-- instead of calling the function for each row.
CREATE OR REPLACE FUNCTION trib.own_stores()
RETURNS integer[]
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error COST 10000 AS $$
	SELECT coalesce(array_agg(s.store), '{}')
	FROM trib.store s
	WHERE CASE
		WHEN trib.is_for_user() THEN trib.is_in_scope(trib.user_scope(), s.region, s.code, s.entity)
		ELSE s.region IN (SELECT region FROM trib.region_role WHERE role = session_user)
	END
$$;

-- Returns whether the session may see a store's rows. Each view of `book` filters by it. HQ is node 0, and is in no
-- region. The function is not SECURITY DEFINER, so that the planner can inline it.
CREATE OR REPLACE FUNCTION trib.sees_store(node integer) RETURNS boolean LANGUAGE sql STABLE
	RETURN trib.plans_chain() OR node = ANY (trib.own_stores());

-- Replaces book.NAME by its guard. The first half of the guard shows the whole chain, and the second half calls
-- trib_report.NAME() for the login's own stores (B13).
--
-- The first half is a join, so that the planner can drop it. Its condition is on trib.chain: on the view itself, it
-- would keep the planner from dropping tables whose columns nobody selects. Each OFFSET 0 keeps a subquery as it is
-- written.
CREATE OR REPLACE FUNCTION trib.show_view(name text) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp AS $$
BEGIN
	EXECUTE format('CREATE OR REPLACE VIEW book.%1$I WITH (security_barrier) AS'
		' SELECT whole.* FROM trib_report.%1$I whole, (SELECT FROM trib.chain'
		' WHERE trib.plans_chain() AND trib.sees_chain() OFFSET 0) c'
		' UNION ALL SELECT (own.entry).* FROM (SELECT trib_report.%1$I() AS entry'
		' WHERE NOT trib.plans_chain() OFFSET 0) own', name);
END
$$;

-- Moves the query of book.NAME to trib_report.NAME, and puts the guard in its place. Does nothing if the view is
-- guarded already. The query must filter its rows by trib.sees_store(). Locks both views exclusively.
CREATE OR REPLACE FUNCTION trib.guard_view(name text) RETURNS void LANGUAGE plpgsql
	SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	written text := pg_get_viewdef(format('book.%I', name)::regclass);
BEGIN
	IF strpos(written, 'trib_report.') > 0 THEN
		RETURN; -- The view is guarded already.
	END IF;
	EXECUTE format('CREATE OR REPLACE VIEW trib_report.%1$I AS %2$s', name, written);
	EXECUTE format('CREATE OR REPLACE FUNCTION trib_report.%1$I() RETURNS SETOF trib_report.%1$I'
		' LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp'
		' SET client_min_messages = error AS %2$L', name, format('SELECT * FROM trib_report.%I', name));
	PERFORM trib.show_view(name);
END
$$;

-- Call this after each CREATE OR REPLACE VIEW in the schema `book`. It guards the view. Only if the view is new, it
-- also lets the role `reader` select from it, so a right that a DBA has revoked stays revoked. Warns if that role is
-- missing.
CREATE OR REPLACE FUNCTION trib.publish_view(name text, reader text)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
	is_new boolean := to_regclass(format('trib_report.%I', name)) IS NULL;
BEGIN
	PERFORM trib.guard_view(name);
	IF is_new AND to_regrole(reader) IS NULL THEN
		RAISE WARNING 'the DBA must create the role %, and grant it SELECT on book.%', reader, name;
	ELSIF is_new THEN
		EXECUTE format('GRANT SELECT ON book.%I TO %I', name, reader);
	END IF;
END
$$;

-- The rights that our roles have now. Our roles are those named tributary_* that cannot log in.
CREATE OR REPLACE VIEW trib.present_grant AS
	SELECT r.rolname AS role, g.kind, g.object, g.privilege
	FROM (
		SELECT a.grantee, 'schema' AS kind, quote_ident(n.nspname) AS object, a.privilege_type AS privilege
		FROM pg_namespace n, aclexplode(n.nspacl) a
		WHERE n.nspname IN ('trib', 'book')
		UNION ALL
		SELECT a.grantee, 'table', format('%I.%I', n.nspname, c.relname), a.privilege_type
		FROM pg_class c
		JOIN pg_namespace n ON n.oid = c.relnamespace, aclexplode(c.relacl) a
		WHERE n.nspname IN ('trib', 'book') AND c.relkind IN ('r', 'p', 'v', 'm')
		UNION ALL
		SELECT a.grantee, 'function',
			format('%I.%I(%s)', n.nspname, p.proname, pg_get_function_identity_arguments(p.oid)),
			a.privilege_type
		FROM pg_proc p
		JOIN pg_namespace n ON n.oid = p.pronamespace, aclexplode(p.proacl) a
		WHERE n.nspname IN ('trib', 'book')
		UNION ALL
		SELECT m.member, 'role', quote_ident(p.rolname), 'MEMBER'
		FROM pg_auth_members m
		JOIN pg_roles p ON p.oid = m.roleid
		WHERE p.rolname LIKE 'tributary\_%'
	) g
	JOIN pg_roles r ON r.oid = g.grantee
	WHERE r.rolname LIKE 'tributary\_%' AND NOT r.rolcanlogin;

-- The recorded rights of each role that has lost all its rights, as after a dump was restored on another server. If a
-- role lacks only some rights, a DBA has revoked them on purpose.
CREATE OR REPLACE VIEW trib.lost_grant AS
	SELECT * FROM trib.kept_grant k
	WHERE NOT EXISTS (SELECT 1 FROM trib.present_grant p WHERE p.role = k.role AND p.kind <> 'role');

-- Creates the roles of trib.lost_grant again, and grants their rights. Roles belong to the server, so a dump does not
-- contain them. `tribctl db migrate` calls this first. Warns if the login may not create roles.
CREATE OR REPLACE FUNCTION trib.give_back_grants() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	lost trib.kept_grant[] := ARRAY(
		SELECT k
		FROM trib.kept_grant k
		JOIN trib.lost_grant USING (role, kind, object, privilege)
	);
	g trib.kept_grant;
BEGIN
	FOREACH g IN ARRAY lost LOOP
		IF NOT EXISTS (SELECT 1 FROM pg_roles WHERE rolname = g.role) THEN
			EXECUTE format('CREATE ROLE %I NOLOGIN', g.role);
		END IF;
	END LOOP;
	FOREACH g IN ARRAY lost LOOP
		IF g.kind = 'role' THEN
			EXECUTE format('GRANT %s TO %I', g.object, g.role);
		ELSE
			EXECUTE format('GRANT %s ON %s %s TO %I', g.privilege, g.kind, g.object, g.role);
		END IF;
	END LOOP;
EXCEPTION WHEN insufficient_privilege THEN
	RAISE WARNING 'the reports'' roles are lost: % may not create them, so the DBA must', current_user;
END
$$;

-- Records the present rights of our roles in trib.kept_grant. `tribctl db migrate` calls this after each migration.
CREATE OR REPLACE FUNCTION trib.keep_grants() RETURNS void LANGUAGE sql AS $$
	DELETE FROM trib.kept_grant WHERE role IN (SELECT role FROM trib.present_grant WHERE kind <> 'role');

	INSERT INTO trib.kept_grant
	SELECT DISTINCT *
	FROM trib.present_grant
	ON CONFLICT DO NOTHING;
$$;

-- Creates the role tributary_users if it is missing, and lets it read all tables and views except those with secrets
-- (B72). `tribctl db migrate` calls this at its start and after each migration, because there may be new tables, or a
-- server without our roles. Warns if the login may not create the role.
CREATE OR REPLACE FUNCTION trib.admit_users()
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET client_min_messages = warning AS $$
DECLARE
	owner regrole := (SELECT nspowner FROM pg_namespace WHERE nspname = 'trib');
	t regclass;
BEGIN
	IF to_regrole('tributary_users') IS NULL THEN
		CREATE ROLE tributary_users NOLOGIN;
	END IF;
	IF NOT pg_has_role(owner, 'tributary_users', 'USAGE') THEN
		EXECUTE format('GRANT tributary_users TO %s', owner);
	END IF;
	GRANT USAGE ON SCHEMA trib, book TO tributary_users;

	FOR t IN
		SELECT oid
		FROM pg_class
		WHERE relnamespace IN ('trib'::regnamespace, 'book'::regnamespace)
			AND relkind IN ('r', 'p', 'v')
			AND NOT relispartition
			AND relname NOT IN ('hq_user', 'action_key', 'enroll_code')
			AND NOT has_table_privilege('tributary_users', oid, 'SELECT')
	LOOP
		EXECUTE format('GRANT SELECT ON %s TO tributary_users', t);
	END LOOP;
EXCEPTION WHEN insufficient_privilege THEN
	RAISE WARNING
		'users cannot read until the DBA runs CREATE ROLE tributary_users ROLE %, and you migrate again',
		owner;
END
$$;
