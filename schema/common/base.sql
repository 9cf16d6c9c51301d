-- Basics: the lock that lets only one trib-hq write the books, assertions for HQ's statements, the API's time
-- format, the chain's time zone, and the names of stored numbers.
--
-- Our own errors have these SQLSTATEs. trib-hq acts on them in hq/io/books/book_write.c.
--   TB001  a position or a state has changed since trib-hq read it
--   TB002  value is missing or does not fit the terms of its lot; also each refusal by trib.refuse()
--   TB003  the account is unknown, or does not have these points
--   TB004  the receipt that an entry refunds or undoes is unknown, elsewhere or used up
--   TB005  another trib-hq has the books open
--   TB006  a grant is no longer in transit
--   TB007  an entry was priced at a tier that its account never had
--   TB008  an entry names other bearers of a bonus than the terms of its lot
--   TB010  this trib-hq has lost its term
--   TB011  this trib-hq has other keys than the books
--   TB012  the statement needs the archive, and this session must not wait for it
--   TB013  the archive does not answer
--   TB014  the archive lacks a row, or has changed it
--
-- Invariants
--   B14  Only a login that may write the journal can keep trib-hq from opening the books. Any login can take any
--        advisory lock, so we check who holds the lock.

-- Returns whether the database was migrated by the files that have these hashes, as far as both have the same
-- migrations. trib-hq and trib-crm of every release call it, so its name and parameters must stay.
CREATE OR REPLACE FUNCTION book.has_same_files(migration_hashes text[], hash_of_schema text)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT NOT EXISTS (
		SELECT
		FROM trib.schema_migration
		WHERE hash <> migration_hashes[version]
			OR (version = cardinality(migration_hashes) AND schema_hash <> hash_of_schema)
	)
$$;

-- Returns how many other connections write the books. Each of them holds the advisory lock (1414678850, n), with any n
-- that was free. Logins that may not write the journal do not count (B14).
CREATE OR REPLACE FUNCTION trib.writers() RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
	pids integer[];
BEGIN
	SELECT array_agg(l.pid)
	INTO pids
	FROM pg_locks l
	WHERE l.locktype = 'advisory'
		AND l.granted
		AND l.pid <> pg_backend_pid()
		AND l.objsubid = 2
		AND l.classid = 1414678850;

	RETURN (
		SELECT count(*)
		FROM pg_stat_activity a
		WHERE a.pid = ANY (pids)
			AND a.datname = current_database()
			AND has_table_privilege(a.usesysid, 'trib.journal', 'INSERT')
	);
END
$$;

-- Makes this connection a writer of the books. Locks trib.writer until the transaction ends, and holds an advisory
-- lock until the connection ends. Raises TB005 if more than `others` connections write already. It takes its lock
-- before it counts, so if two connections open the books at the same time, at least one sees the other.
CREATE OR REPLACE FUNCTION trib.open_books(others integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	n integer;
BEGIN
	LOCK TABLE trib.writer IN EXCLUSIVE MODE;
	LOOP
		n := random() * 2147483647;
		EXIT WHEN pg_try_advisory_lock(1414678850, n);
	END LOOP;
	IF trib.writers() > others THEN
		PERFORM pg_advisory_unlock(1414678850, n);
		RAISE EXCEPTION 'another trib-hq has these books open' USING ERRCODE = 'TB005';
	END IF;
END
$$;

-- Asserts that a statement has affected `want` rows. Raises the SQLSTATE `code` if it has affected another number,
-- with a message for the exception: usually a code of the kind `failure` in api/words.json.
CREATE OR REPLACE FUNCTION trib.expect(code text, got bigint, want bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	IF got <> want THEN
		RAISE EXCEPTION USING ERRCODE = code,
			MESSAGE = CASE code
				WHEN 'TB002' THEN 'value_not_held'
				WHEN 'TB003' THEN 'account_or_points_missing'
				WHEN 'TB004' THEN 'receipt_unavailable'
				ELSE format('expected %s rows, found %s', want, got)
			END;
	END IF;
END
$$;

-- Returns the time as the API shows it: RFC 3339 in UTC with milliseconds, such as 2027-01-31T08:05:00.250Z. Returns
-- null for null. The planner inlines the call.
CREATE OR REPLACE FUNCTION trib.rfc3339(at timestamptz) RETURNS text LANGUAGE sql STABLE PARALLEL SAFE
	RETURN to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');

-- Returns the time as of which a report holds. That is now, except in trib-hq's sessions on a replica, which set
-- trib.as_of to the time up to which the replica has replayed.
CREATE OR REPLACE FUNCTION trib.as_of() RETURNS timestamptz LANGUAGE sql STABLE PARALLEL SAFE
	RETURN coalesce(nullif(current_setting('trib.as_of', true), '')::timestamptz, now());

-- Each incarnation with what it has last reported. A row's own time counts if it is the newer one, unless a wrong clock
-- has put it ahead.
CREATE OR REPLACE VIEW trib.incarnation_status AS
	SELECT coalesce(r.stored_seq, 0) AS stored_seq, coalesce(r.relayed_seq, 0) AS relayed_seq,
		coalesce(r.down_applied, 0) AS down_applied, r.rules_version, r.rules_format,
		coalesce(r.queued_count, 0) AS queued_count, coalesce(r.queued_amount, 0) AS queued_amount,
		coalesce(r.queued_refused, 0) AS queued_refused,
		CASE
			WHEN r.is_reporting THEN greatest(
				(SELECT seen_at FROM trib.status_time WHERE one),
				CASE WHEN r.last_seen <= now() THEN r.last_seen END
			)
			ELSE r.last_seen
		END AS last_seen,
		i.*
	FROM trib.incarnation i
	LEFT JOIN trib.reported_status r ON r.store = i.store AND r.incarnation = i.incarnation;

-- Returns the chain's time zone, which trib-hq copies from its configuration into its own row of trib.store. It is
-- SECURITY DEFINER, because report logins may not read that table. So the planner cannot inline it: over many rows,
-- write `(SELECT trib.chain_zone())`, which runs once. The same holds for the next two functions.
CREATE OR REPLACE FUNCTION trib.chain_zone()
RETURNS text
LANGUAGE plpgsql STABLE PARALLEL SAFE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
BEGIN
	RETURN coalesce((SELECT time_zone FROM trib.store WHERE store = 0), 'Asia/Shanghai');
END
$$;

-- Returns the day of a time in the chain's time zone. Do not use it for an entry, which has its own business day.
CREATE OR REPLACE FUNCTION trib.chain_day(at timestamptz) RETURNS date LANGUAGE sql STABLE PARALLEL SAFE
	RETURN (at AT TIME ZONE trib.chain_zone())::date;

-- Returns today in the chain's time zone. PostgreSQL's current_date depends on the session's zone instead.
CREATE OR REPLACE FUNCTION trib.chain_today() RETURNS date LANGUAGE sql STABLE PARALLEL SAFE
	RETURN trib.chain_day(now());

-- Returns the number of days in a range, or in several; 0 for null.
CREATE OR REPLACE FUNCTION trib.count_days(days daterange) RETURNS integer LANGUAGE sql IMMUTABLE
	RETURN coalesce(upper(days) - lower(days), 0);
CREATE OR REPLACE FUNCTION trib.count_all_days(days datemultirange) RETURNS integer LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
	IF days @> range_merge(days) THEN -- Most have no gap, and are spared the query.
		RETURN coalesce(upper(days) - lower(days), 0);
	END IF;
	RETURN (SELECT coalesce(sum(upper(r) - lower(r)), 0) FROM unnest(days) r);
END
$$;

-- The names that reports show for stored numbers.
--
-- trib.write_names() generates these functions from the tables trib.kind, trib.total_kind and trib.ledger_account. To
-- add a name, insert a row in a migration.
--
--   trib.TABLE_name(37)                 returns 'refund', or 'unknown'
--   trib.TABLE_no('refund')             returns 37
--   trib.TABLE_nos('sale', 'refund')    returns '{36, 37}'
--
-- The last two raise case_not_found for an unknown name. All are immutable, so the planner replaces a call by its
-- result, and can still use a partial index.

-- The trigger `names` on those three tables. After an insert, it generates the table's functions again, with the names
-- as constants. Reports call them, and their logins cannot read the table.
CREATE OR REPLACE FUNCTION trib.write_names() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	cases text;
	numbers jsonb;
BEGIN
	EXECUTE format('SELECT string_agg(format(''WHEN %%s THEN %%L'', n, name), '' '' ORDER BY n),'
		' jsonb_object_agg(name, n) FROM trib.%I AS t(n, name)', TG_TABLE_NAME) INTO cases, numbers;
	EXECUTE format(
		'CREATE OR REPLACE FUNCTION trib.%I(%I smallint) RETURNS text LANGUAGE sql IMMUTABLE AS %L',
		TG_TABLE_NAME || '_name', TG_ARGV[0], format('SELECT CASE $1 %s ELSE ''unknown'' END', cases));
	-- Neither calls the other, because a login for reports may not look up a name in the schema trib.
	EXECUTE format($create$
		CREATE OR REPLACE FUNCTION trib.%1$s_no(name text) RETURNS smallint
		LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $body$
		DECLARE
			n smallint := %2$L::jsonb -> name;
		BEGIN
			IF n IS NULL THEN
				RAISE case_not_found USING MESSAGE = 'trib.%1$s has no name ' || name;
			END IF;
			RETURN n;
		END
		$body$;
		CREATE OR REPLACE FUNCTION trib.%1$s_nos(VARIADIC names text[]) RETURNS smallint[]
		LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $body$
		DECLARE
			name text;
			numbers smallint[];
		BEGIN
			FOREACH name IN ARRAY names LOOP
				numbers := numbers || (%2$L::jsonb -> name)::smallint;
				IF numbers[cardinality(numbers)] IS NULL THEN
					RAISE case_not_found USING MESSAGE = 'trib.%1$s has no name ' || name;
				END IF;
			END LOOP;
			RETURN numbers;
		END
		$body$
	$create$, TG_TABLE_NAME, numbers);
	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER names AFTER INSERT ON trib.kind EXECUTE FUNCTION trib.write_names('kind');
CREATE OR REPLACE TRIGGER names AFTER INSERT ON trib.total_kind EXECUTE FUNCTION trib.write_names('kind');
CREATE OR REPLACE TRIGGER names AFTER INSERT ON trib.ledger_account EXECUTE FUNCTION trib.write_names('a');

-- Fire each trigger once: a new database gets its names before the triggers, and later files need the functions.
INSERT INTO trib.kind SELECT WHERE false;
INSERT INTO trib.total_kind SELECT WHERE false;
INSERT INTO trib.ledger_account SELECT WHERE false;

-- Returns the name of a till's verb, or null for an unknown number.
CREATE OR REPLACE FUNCTION trib.verb_name(verb smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE verb
		WHEN 2 THEN 'top_up' WHEN 3 THEN 'sale' WHEN 4 THEN 'refund' WHEN 5 THEN 'redemption'
		WHEN 14 THEN 'stock'
	END
$$;

-- Returns the name of a tender, or '' for none.
CREATE OR REPLACE FUNCTION trib.tender_name(tender integer) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE tender
		WHEN 1 THEN 'stored_value'
		WHEN 2 THEN 'cash'
		WHEN 3 THEN 'bank_card'
		WHEN 4 THEN 'alipay'
		WHEN 5 THEN 'wechat'
		WHEN 6 THEN 'unionpay'
		WHEN 7 THEN 'other'
		ELSE ''
	END
$$;

-- Returns the name of the unit of a posting or a day total, or '' for none.
CREATE OR REPLACE FUNCTION trib.ledger_unit_name(unit smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE unit WHEN 1 THEN 'money' WHEN 2 THEN 'bonus' WHEN 3 THEN 'points' WHEN 4 THEN 'uses' ELSE '' END
$$;

-- Returns the name of the unit of a lot, or '' for none. The unit `value` covers both principal and bonus.
CREATE OR REPLACE FUNCTION trib.unit_name(unit smallint) RETURNS text LANGUAGE sql IMMUTABLE AS $$
	SELECT CASE unit WHEN 1 THEN 'value' WHEN 2 THEN 'points' WHEN 3 THEN 'uses' ELSE '' END
$$;

-- Returns a store's code, 'HQ' for node 0, or the number as text if the store is unknown. It is SECURITY DEFINER
-- because report logins call it through views, and may not read trib.store.
CREATE OR REPLACE FUNCTION trib.party_name(node integer)
RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT CASE
		WHEN node = 0 THEN 'HQ'
		ELSE coalesce((SELECT code FROM trib.store s WHERE s.store = node), node::text)
	END
$$;

-- Whether a `payment_ref` has the form of a store payment's number: see common/core/till/store_payment.h.
CREATE OR REPLACE FUNCTION trib.is_store_payment(ref text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
	SELECT coalesce(ref ~ '^SP[0-9]{7}[0-9A-F]{20}$', false)
$$;
