-- The archive: see schema/ledger/archive.sql. These tables stay empty until `tribctl archive setup`.

-- It has a row if there is an archive.
CREATE TABLE trib.archive (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	after_months integer NOT NULL CHECK (after_months BETWEEN 13 AND 1200),
	digest_key uuid NOT NULL DEFAULT gen_random_uuid(), -- of trib.digest_entry(); it never changes
	backup_began_at timestamptz,   -- of the archive's newest complete backup
	-- The pass that copies the days before `pass_before`. It continues after this row of `pass_log`, or has ended
	-- if that is null.
	pass_before date,
	pass_log text,
	pass_day date NOT NULL DEFAULT '-infinity',
	pass_store integer NOT NULL DEFAULT 0,
	pass_incarnation integer NOT NULL DEFAULT 0,
	pass_seq bigint NOT NULL DEFAULT 0,
	n_entries bigint NOT NULL DEFAULT 0, -- that the live database no longer has
	last_day date                  -- the newest business day with such entries
);

-- The rows that have been copied, and wait for the archive's backup. The last rows that were archived stay for a while,
-- so that HQ can ask the archive for them.
CREATE TABLE trib.archive_copy (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	log text NOT NULL CHECK (log IN ('journal', 'packed_down_log', 'packed_booking')),
	store integer NOT NULL,        -- these three are the row's key; the first two are 0 for bookings
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	hash bytea NOT NULL,
	copied_at timestamptz,         -- a time after the archive's commit; null until the next step
	is_archived boolean NOT NULL DEFAULT false,
	UNIQUE (log, store, incarnation, seq)
);
CREATE INDEX ON trib.archive_copy (no) WHERE NOT is_archived;
CREATE INDEX ON trib.archive_copy (no) WHERE copied_at IS NULL;
CREATE INDEX ON trib.archive_copy (log, no) WHERE is_archived;

-- What the archived rows of the journal have of an account.
CREATE TABLE trib.archived_account (
	account uuid PRIMARY KEY,
	n_entries bigint NOT NULL,
	digest bigint NOT NULL,        -- the XOR of their trib.digest_entry()
	last_day date NOT NULL,
	has_sale boolean NOT NULL
) WITH (fillfactor = 90);

-- The accounts whose tier review waits for the archive.
CREATE TABLE trib.tier_review_postponed (
	account uuid PRIMARY KEY
);

-- An entry that has an account.
CREATE TYPE trib.entry_of_account AS (
	store integer,
	incarnation integer,
	seq bigint,
	business_day date,
	bytes bytea,
	kind smallint,
	at timestamptz,
	account uuid,
	amount bigint,
	order_no text,
	operator text,
	cancels smallint
);
