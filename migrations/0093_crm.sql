-- schema: 976a018420940540da585dd9e02c6dc1cfddd89da6f4cd960e578db6e073a009
-- The schema of trib-crm, its role, and its outbox. docs/internals/crm.md has the design.
CREATE SCHEMA crm;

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

-- The connection of the trib-crm that is active. It has one row; see crm.take_turn().
CREATE TABLE crm.instance (
	is_only boolean PRIMARY KEY DEFAULT true CHECK (is_only),
	pid integer,
	backend_start timestamptz,
	trusted_at timestamptz -- the last time of PostgreSQL's clock that was plausible; see crm.has_clock_jumped()
);
INSERT INTO crm.instance DEFAULT VALUES;

-- All messages and webhook deliveries.
--
--   queued ──> sending ──> sent | failed | unknown
--     │ ^         │
--     │ └─────────┘ a retry
--     └──> skipped
CREATE TABLE crm.outbox (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	key text NOT NULL UNIQUE, -- names the occasion, so that it is queued once
	class text NOT NULL CHECK (class IN ('marketing', 'service', 'required', 'code', 'webhook')),
	state text NOT NULL DEFAULT 'queued'
		CHECK (state IN ('queued', 'sending', 'sent', 'failed', 'unknown', 'skipped')),
	reason text, -- why it waits, has failed or was skipped
	attempts integer NOT NULL DEFAULT 0,
	created_at timestamptz NOT NULL DEFAULT now(),
	due_at timestamptz NOT NULL DEFAULT now(),
	deadline timestamptz NOT NULL,
	ended_at timestamptz
);
