-- Connections other than this one that hold such a lock, of logins that may write the books.
CREATE OR REPLACE FUNCTION trib.writers(is_old boolean) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
	pids integer[];
BEGIN
	SELECT array_agg(l.pid) INTO pids FROM pg_locks l
		WHERE l.locktype = 'advisory' AND l.granted AND l.pid <> pg_backend_pid()
		AND CASE WHEN is_old THEN l.objsubid = 1 AND l.classid = 0
			AND l.objid IN (1414678850, 1414678851)
			ELSE l.objsubid = 2 AND l.classid = 1414678850 END;
	RETURN (SELECT count(*) FROM pg_stat_activity a WHERE a.pid = ANY (pids)
		AND a.datname = current_database()
		AND has_table_privilege(a.usesysid, 'trib.journal', 'INSERT'));
END
$$;

-- Make this connection one that writes the books. TB005: more than `others` do so already. We take our lock
-- before we look, so of two that open the books at the same time at least one sees the other.
CREATE OR REPLACE FUNCTION trib.open_books(others integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	n integer;
BEGIN
	LOCK TABLE trib.writer IN EXCLUSIVE MODE;
	LOOP
		n := random() * 2147483647;
		EXIT WHEN pg_try_advisory_lock(1414678850, n);
	END LOOP;
	IF trib.writers(true) + trib.writers(false) > others THEN
		PERFORM pg_advisory_unlock(1414678850, n);
		RAISE EXCEPTION 'another trib-hq has these books open' USING ERRCODE = 'TB005';
	END IF;
END
$$;

-- As before, but people who read an exception learn what is wrong.
CREATE OR REPLACE FUNCTION trib.expect(code text, got bigint, want bigint) RETURNS void
	LANGUAGE plpgsql AS $$
BEGIN
	IF got <> want THEN
		RAISE EXCEPTION USING ERRCODE = code, MESSAGE = CASE code
			WHEN 'TB002' THEN 'it takes more than the shop holds, or does not fit the terms of its lot'
			WHEN 'TB003' THEN 'its account is unknown, or does not have these points'
			WHEN 'TB004' THEN 'what it refunds or undoes is unknown, elsewhere or used up'
			ELSE format('expected %s rows, found %s', want, got) END;
	END IF;
	IF code = 'TB005' AND trib.writers(false) > 0 THEN
		RAISE EXCEPTION 'another trib-hq has these books open' USING ERRCODE = code;
	END IF;
END
$$;

-- Returns the time as the API shows it: RFC 3339 in UTC with milliseconds, such as 2027-01-31T08:05:00.250Z.
-- Null gives null. The planner inlines the call.
CREATE OR REPLACE FUNCTION trib.rfc3339(at timestamptz) RETURNS text LANGUAGE sql STABLE PARALLEL SAFE
	RETURN to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');
