-- Limits the logins for reports; run by tribctl db protect.
-- A managed database has no superuser. Its owner can still limit connections and temporary tables.

-- With these functions any login can fill the server's table of locks, its disk, or its numbers of
-- transactions, and then trib-hq can write nothing any more. Who owns the books keeps them.
-- The same holds for temporary tables. A migration has forbidden them, but a dump does not keep that.
DO $$
DECLARE
	owner regrole := (SELECT nspowner FROM pg_namespace WHERE nspname = 'trib');
	is_superuser boolean := current_setting('is_superuser');
	f regprocedure;
BEGIN
	IF owner IS NULL THEN
		RAISE EXCEPTION 'this database has no books yet: run tribctl db migrate first';
	END IF;
	IF NOT pg_has_role((SELECT datdba FROM pg_database WHERE datname = current_database()), 'USAGE') THEN
		RAISE insufficient_privilege USING MESSAGE = 'only a superuser or the owner may do this';
	END IF;
	IF NOT is_superuser THEN
		RAISE WARNING 'only a superuser can keep logins from taking advisory locks and making large objects';
	END IF;
	FOR f IN SELECT oid FROM pg_proc WHERE is_superuser AND pronamespace = 'pg_catalog'::regnamespace
		AND (proname ~ '^pg_(try_)?advisory_' OR proname IN ('lo_creat', 'lo_create', 'lo_from_bytea',
		'lo_put', 'lowrite', 'pg_current_xact_id', 'pg_logical_emit_message', 'txid_current'))
	LOOP
		EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC', f);
		EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %s', f, owner);
	END LOOP;
	EXECUTE format('REVOKE TEMPORARY ON DATABASE %I FROM PUBLIC', current_database());
	EXECUTE format('GRANT TEMPORARY ON DATABASE %I TO %s', current_database(), owner);
END
$$;

CREATE TEMP TABLE reader ON COMMIT DROP AS
	SELECT r.oid, r.rolname AS name, is_crm, count(*) FILTER (WHERE NOT is_crm) OVER () AS n
	FROM pg_roles r JOIN pg_roles report ON report.rolname = 'tributary_report'
	CROSS JOIN coalesce(pg_has_role(r.oid, to_regrole('tributary_crm')::oid, 'MEMBER'), false) is_crm
	WHERE r.rolcanlogin AND NOT r.rolsuper AND pg_has_role(r.oid, report.oid, 'MEMBER')
		AND NOT has_table_privilege(r.oid, 'trib.journal', 'INSERT');

-- The logins for reports together get at most half of the connections. What is stricter already stays.
-- trib-crm reads like them, but needs 14 connections. Its limit has room for a second instance.
DO $$
DECLARE
	l record;
	most integer;
BEGIN
	FOR l IN SELECT x.name, x.is_crm, x.n, r.rolconnlimit, EXISTS (SELECT 1 FROM pg_db_role_setting s,
			unnest(s.setconfig) v WHERE s.setrole = x.oid AND v LIKE 'temp_file_limit=%') AS has_limit
		FROM reader x JOIN pg_roles r USING (oid)
	LOOP
		most := CASE WHEN l.is_crm THEN 32
			ELSE greatest(1, least(8, current_setting('max_connections')::integer / 2 / l.n)) END;
		IF l.rolconnlimit NOT BETWEEN 0 AND most THEN
			EXECUTE format('ALTER ROLE %I CONNECTION LIMIT %s', l.name, most);
		END IF;
		CONTINUE WHEN l.has_limit;
		IF has_parameter_privilege('temp_file_limit', 'SET') THEN
			EXECUTE format('ALTER ROLE %I SET temp_file_limit = %L', l.name, '4GB');
		ELSE
			RAISE WARNING 'only a superuser can limit the files of %: set temp_file_limit for the server',
				l.name;
		END IF;
	END LOOP;
END
$$;

DO $$
DECLARE
	names text := (SELECT string_agg(DISTINCT g.role::text, ', ') FROM trib.region_role g
		WHERE NOT EXISTS (SELECT 1 FROM pg_roles r WHERE r.rolname = g.role AND r.rolcanlogin));
BEGIN
	IF names IS NOT NULL THEN
		RAISE WARNING 'trib.region_role names logins that do not exist: %', names;
	END IF;
END
$$;

SELECT x.name, coalesce((SELECT string_agg(g.region::text, ' ' ORDER BY g.region)
		FROM trib.region_role g WHERE g.role = x.name),
	CASE WHEN EXISTS (SELECT 1 FROM pg_roles f WHERE f.rolname = 'tributary_finance'
		AND pg_has_role(x.oid, f.oid, 'MEMBER')) THEN 'all' ELSE 'none' END), r.rolconnlimit
	FROM reader x JOIN pg_roles r USING (oid) ORDER BY 1;
