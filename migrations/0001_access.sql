-- The schemas, the roles and their rights. schema/access/access.sql grants the rights on views and tables.

CREATE SCHEMA trib;        -- HQ's books
CREATE SCHEMA book;        -- read-only views with stable names, for psql and reporting tools
CREATE SCHEMA trib_report; -- the queries behind those views
CREATE SCHEMA crm;         -- the tables of trib-crm

-- Roles belong to the server. If this login may not create them, the DBA must.
DO $$
BEGIN
	IF NOT EXISTS (SELECT 1 FROM pg_roles WHERE rolname = 'tributary_report') THEN
		CREATE ROLE tributary_report NOLOGIN;
	END IF;
	IF NOT EXISTS (SELECT 1 FROM pg_roles WHERE rolname = 'tributary_finance') THEN
		CREATE ROLE tributary_finance NOLOGIN IN ROLE tributary_report;
	END IF;
	GRANT USAGE ON SCHEMA book TO tributary_report;
EXCEPTION WHEN insufficient_privilege THEN
	RAISE NOTICE 'roles tributary_report and tributary_finance must be made by the DBA';
END
$$;

-- CR1 The role reads what a report login reads, for the whole chain. trib.admit_crm() adds the tables of `crm`.
DO $$
BEGIN
	IF to_regrole('tributary_crm') IS NULL THEN
		CREATE ROLE tributary_crm NOLOGIN IN ROLE tributary_report;
	END IF;
	GRANT USAGE ON SCHEMA book TO tributary_crm;
EXCEPTION WHEN insufficient_privilege OR undefined_object THEN
	RAISE NOTICE 'for trib-crm, the DBA must run CREATE ROLE tributary_crm NOLOGIN IN ROLE tributary_report';
END
$$;

-- Temporary tables can fill the disk, and their locks can fill the server's lock table.
DO $$
BEGIN
	EXECUTE format('REVOKE TEMPORARY ON DATABASE %I FROM PUBLIC', current_database());
EXCEPTION WHEN insufficient_privilege THEN
	RAISE NOTICE 'any login may make temporary tables: the DBA can forbid it';
END
$$;

DO $$
BEGIN
	IF EXISTS (SELECT 1 FROM pg_namespace WHERE nspname = 'public') THEN
		REVOKE CREATE ON SCHEMA public FROM PUBLIC;
	END IF;
EXCEPTION WHEN insufficient_privilege THEN
	RAISE NOTICE 'the schema public belongs to somebody else, who decides what may be created there';
END
$$;

-- The rights of our roles. Roles belong to the server, so a dump does not contain them. `tribctl db migrate` records
-- the rights here, and grants them again after a restore on another server. A migration that drops a role deletes its
-- rows.
CREATE TABLE trib.kept_grant (
	role name NOT NULL,
	kind text NOT NULL CHECK (kind IN ('role', 'schema', 'table', 'function')),
	object text NOT NULL,          -- as in a GRANT; of kind role: the role that this one is in
	privilege text NOT NULL,
	PRIMARY KEY (role, kind, object, privilege)
);

CREATE TABLE trib.writer (); -- has no rows: it is only locked

-- Work that a migration leaves to the new trib-hq: see finish_upgrade in hq/load.sql.
CREATE TABLE trib.upgrade_due (step text PRIMARY KEY);
