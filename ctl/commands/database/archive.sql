-- The statements of `tribctl archive`. schema/ledger/archive.sql describes the archive.

-- fragment: LOG_COLUMNS
-- The columns of the three logs that are archived.
SELECT c.relname AS log, a.attnum AS no, a.attname AS name, format_type(a.atttypid, a.atttypmod) AS type,
	CASE a.attcompression WHEN 'l' THEN 'COMPRESSION lz4' END AS compression
FROM pg_class c
JOIN pg_attribute a ON a.attrelid = c.oid
WHERE c.relnamespace = 'trib'::regnamespace AND c.relname IN ('journal', 'packed_down_log', 'packed_booking')
	AND a.attnum > 0 AND NOT a.attisdropped

-- name: has_table(name)
SELECT to_regclass(@name) IS NOT NULL

-- name: define_tables
-- Returns the statements that create the archive's tables, or add the columns that they lack. Each has a row, because
-- Citus cannot pass several at once to its workers. ALTER TABLE waits for a running dump even if it adds nothing, and
-- all readers then wait behind it, so it runs only if a column is missing.
SELECT statement
FROM (
	SELECT log, array_agg(name) AS names,
		string_agg(format('ADD IF NOT EXISTS %I %s %s', name, type, compression), ', ' ORDER BY no) AS added
	FROM ({LOG_COLUMNS}) c
	WHERE name <> 'archive_hash'
	GROUP BY log
) t, LATERAL (
	VALUES (1, format(
			'CREATE TABLE IF NOT EXISTS archive.%I (%s)', log,
			'archive_hash bytea, shard int, PRIMARY KEY (archive_hash, shard)'
		)),
		(2, format($do$DO $$ BEGIN
			IF NOT ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = 'archive.%1$I'::regclass) @> %2$L
			THEN
				ALTER TABLE archive.%1$I %3$s;
			END IF;
		END $$ $do$, log, names, added))
) s(no, statement)
ORDER BY no, log

-- name: create_index
-- The next three run in the archive, after those statements.
CREATE INDEX IF NOT EXISTS journal_account ON archive.journal USING gin (account)

-- name: distribute
-- A coordinator that was started without Citus would store rows in its own table, which Citus hides later. The check
-- refuses such rows.
DO $$
DECLARE
	t regclass;
BEGIN
	IF NOT EXISTS (SELECT FROM pg_extension WHERE extname = 'citus') THEN
		RETURN;
	ELSIF NOT EXISTS (SELECT FROM pg_dist_node WHERE groupid > 0 AND isactive) THEN
		RAISE EXCEPTION 'the archive has Citus, but no workers: add them with citus_add_node() first';
	END IF;
	FOREACH t IN ARRAY '{archive.journal, archive.packed_down_log, archive.packed_booking}'::regclass[] LOOP
		CONTINUE WHEN EXISTS (SELECT FROM pg_dist_partition WHERE logicalrelid = t);
		EXECUTE format('ALTER TABLE %s DROP CONSTRAINT IF EXISTS citus_is_loaded', t);
		EXECUTE format('ALTER TABLE %s ADD CONSTRAINT citus_is_loaded CHECK (%s IS NOT NULL)', t,
			'current_setting(''citus.version'', true)');
		PERFORM create_distributed_table(t, 'shard');
	END LOOP;
END
$$

-- name: create_view
-- A filter on `accounts` lets it find rows by index. Replacing the view would also wait for a running dump.
DO $$
BEGIN
	IF to_regclass('archive.entry') IS NOT NULL THEN
		RETURN;
	END IF;
	CREATE VIEW archive.entry AS
	SELECT j.account AS accounts, j.archive_hash, j.first_seq, j.store, j.incarnation, j.first_seq + e.n - 1 AS seq,
		j.business_day, j.bytes[e.n], j.kind[e.n], j.at[e.n], e.account, j.amount[e.n], j.order_no[e.n],
		j.operator[e.n], j.cancels[e.n]
	FROM archive.journal j, unnest(j.account) WITH ORDINALITY e(account, n);
END
$$

-- name: begin_attaching
-- The next statements contain the archive's password, which must not reach the server's log.
BEGIN;
SET LOCAL lock_timeout = '20s';
SET LOCAL log_statement = none;
SET LOCAL log_min_duration_statement = -1;
SET LOCAL log_min_duration_sample = -1;
SET LOCAL log_min_error_statement = panic

-- name: define_link(options)
-- Returns the statements that attach the archive to HQ's database. @options is an object of libpq's parameters.
--
-- No connection is kept, and a silent one ends soon. So a query fails in seconds if the archive is frozen or cut off.
WITH options AS (
	SELECT key, value,
		key IN ('user', 'password', 'password_required', 'sslcert', 'sslkey', 'sslpassword') AS is_login
	FROM jsonb_each_text(
		jsonb_build_object(
			'connect_timeout', 3, 'keepalives_idle', 5, 'keepalives_interval', 2, 'keepalives_count', 3,
			'tcp_user_timeout', 10000, 'application_name', 'trib-archive', 'keep_connections', false,
			'password_required', false
		) || @options::jsonb
	)
),
tables AS (
	SELECT log AS name, 'shard int, ' || string_agg(format('%I %s', name, type), ', ' ORDER BY no) AS columns
	FROM ({LOG_COLUMNS}) c
	GROUP BY log
	UNION ALL
	SELECT 'entry', 'accounts uuid[], archive_hash bytea, first_seq bigint, '
		|| string_agg(format('%I %s', attname, format_type(atttypid, atttypmod)), ', ' ORDER BY attnum)
	FROM pg_attribute
	WHERE attrelid = 'trib.entry_of_account'::regclass
)
SELECT concat_ws(';',
	'CREATE EXTENSION IF NOT EXISTS postgres_fdw',
	'DROP FOREIGN TABLE IF EXISTS trib_archive.journal', -- first, as HQ's probe locks it, or they could deadlock
	'DROP SERVER IF EXISTS trib_archive CASCADE',
	format('CREATE SERVER trib_archive FOREIGN DATA WRAPPER postgres_fdw OPTIONS (%s)',
		(SELECT string_agg(format('%I %L', key, value), ', ') FROM options WHERE NOT is_login)),
	format('CREATE SCHEMA IF NOT EXISTS trib_archive AUTHORIZATION %s', o.owner),
	format('CREATE USER MAPPING FOR %s SERVER trib_archive OPTIONS (%s)', o.owner,
		(SELECT string_agg(format('%I %L', key, value), ', ') FROM options WHERE is_login)),
	(
		SELECT string_agg(format(
			'CREATE FOREIGN TABLE trib_archive.%1$I (%2$s) SERVER trib_archive OPTIONS (schema_name %3$L);'
				|| 'GRANT SELECT, INSERT, DELETE ON trib_archive.%1$I TO %4$s',
			name, columns, 'archive', o.owner
		), ';')
		FROM tables
	)
)
FROM (SELECT proowner::regrole AS owner FROM pg_proc WHERE oid = 'trib.archive_step'::regproc) o

-- name: keep_settings(after_months)
-- Null keeps the setting, or takes the default. This may be another archive, so rows that wait are copied again, and no
-- backup counts.
WITH forgotten AS (
	DELETE FROM trib.archive_copy WHERE NOT is_archived
)
INSERT INTO trib.archive AS a (after_months)
VALUES (coalesce(@after_months::int4, 13))
ON CONFLICT (one) DO UPDATE
SET after_months = coalesce(@after_months::int4, a.after_months), pass_before = NULL, pass_log = NULL,
	backup_began_at = NULL

-- name: is_set_up
SELECT EXISTS (SELECT FROM trib.archive)

-- name: probe
SELECT trib.probe_archive()

-- name: begin_pass
-- The last pass may have left rows that can be archived now.
UPDATE trib.archive SET pass_before = NULL, pass_log = NULL

-- name: step
SELECT trib.archive_step()

-- name: confirm_backup(began)
-- Returns no row if that time is in the future.
UPDATE trib.archive
SET backup_began_at = @began::timestamptz
WHERE @began::timestamptz <= clock_timestamp()
RETURNING 1

-- name: status
SELECT json_build_object(
	'archive', (
		SELECT string_agg(o, ' ')
		FROM pg_foreign_server, unnest(srvoptions) o
		WHERE srvname = 'trib_archive' AND split_part(o, '=', 1) IN ('host', 'hostaddr', 'port', 'dbname')
	),
	'after_months', after_months,
	'first_day_kept', trib.archive_before(),
	'archived_through', last_day,
	'archived_entries', n_entries,
	'rows_awaiting_backup', (SELECT count(*) FROM trib.archive_copy WHERE NOT is_archived),
	'backup_began_at', to_char(backup_began_at AT TIME ZONE zone, 'YYYY-MM-DD HH24:MI:SS ') || zone
)
FROM trib.archive, trib.chain_zone() zone
