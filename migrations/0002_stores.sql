-- The chain, its regions and stores, and their hosts. See schema/stores/incarnations.sql and
-- schema/operation/fleet.sql.
--
-- Invariants
--   B35  While a store has a `successor`, HQ releases nothing without an operator's order, because the sales of the
--        forked journal have yet to arrive.

-- The chain. The table has one row.
CREATE TABLE trib.chain (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	chain bytea NOT NULL CHECK (length(chain) = 16),
	name text NOT NULL,
	hq_epoch integer NOT NULL,
	hq_sign_key bytea NOT NULL CHECK (length(hq_sign_key) = 32),
	roster_version bigint NOT NULL DEFAULT 0,
	created_at timestamptz NOT NULL DEFAULT now(),
	witness text,                  -- trib.witness() when trib-hq last knew the state of the books
	is_restored boolean NOT NULL DEFAULT false, -- the database was restored, and the recovery has not ended
	-- The stores' hosts that were lost together with the database, until the recovery ends: each one's
	-- certificate in hex, with the last of its entries that the backup has.
	lost_hosts jsonb NOT NULL DEFAULT '{}',
	stolen_relays jsonb NOT NULL DEFAULT '{}', -- by their CURVE keys; see hq/io/relays/stolen_relays.h
	reported_witness text,         -- trib.witness() when the last exception `books_restored` was opened
	machine_restored_at timestamptz, -- when HQ's machine was last restored from a backup (SP13)
	override integer NOT NULL DEFAULT 0, -- what an operator has overridden with `books resume`
	is_resumed_early boolean NOT NULL DEFAULT false, -- not all nodes have reported since that command (MD25)
	unreported integer[] NOT NULL DEFAULT '{}', -- holders whose down logs may be longer than here
	pruned_seqs bigint[] NOT NULL DEFAULT '{}', -- for each of them, how far its host has applied that log, or 0
	skips integer NOT NULL DEFAULT 0, -- how often HQ has skipped decision numbers, after a possible restore
	first_rules bigint NOT NULL DEFAULT 1, -- lower versions may belong to rule sets that only an offline region has
	-- The value of trib.database_id() when trib-hq last knew that the books were complete.
	database_id text,
	-- A decision's number is part of a lot's id, and must fit into 32 bits. Up to entry 2^30 of HQ's journal, it
	-- follows that journal's seq. From there on, it grows by one with each decision, and this column counts them.
	-- It also has the numbers of trib.skip_for_outage().
	counted_decisions bigint NOT NULL DEFAULT 0
);

-- Each region, with the keys and addresses of its relay.
CREATE TABLE trib.region (
	region integer PRIMARY KEY CHECK (region > 0),
	name text NOT NULL,
	state text NOT NULL CHECK (state IN ('new', 'enrolled', 'revoked')),
	certificate bytea,             -- Signed, as sent
	sign_key bytea,
	curve_key bytea,
	listen_endpoint text,          -- as the relay last reported
	enroll_endpoint text,
	software text,
	last_seen timestamptz,
	created_at timestamptz NOT NULL DEFAULT now(),
	-- HQ has skipped decision numbers and rule versions for this region, and its relay has not connected since.
	is_skipped boolean NOT NULL DEFAULT false
);

-- One row for each region that a report login sees (B12).
CREATE TABLE trib.region_role (
	role name NOT NULL,
	region integer NOT NULL REFERENCES trib.region,
	PRIMARY KEY (role, region)
);

-- The keys of replaced relays. With them, a relay may still deliver its spool, unless it is stolen.
CREATE TABLE trib.replaced_relay (
	curve_key bytea PRIMARY KEY CHECK (length(curve_key) = 32),
	sign_key bytea NOT NULL CHECK (length(sign_key) = 32),
	region integer NOT NULL REFERENCES trib.region,
	at timestamptz NOT NULL DEFAULT now()
);

-- Each store. Store 0 is HQ itself. A fenced store waits for its next host.
CREATE TABLE trib.store (
	store integer PRIMARY KEY CHECK (store >= 0 AND store < 1048576),
	code text NOT NULL UNIQUE,
	region integer REFERENCES trib.region,
	entity text NOT NULL,
	time_zone text NOT NULL,
	cutoff_min integer NOT NULL CHECK (cutoff_min BETWEEN 0 AND 1439),
	state text NOT NULL CHECK (state IN ('new', 'enrolled', 'fenced', 'closed')),
	created_at timestamptz NOT NULL DEFAULT now(),
	takes_orders boolean NOT NULL DEFAULT false, -- these three are for online orders: see trib.ordering_settings()
	prepare_min integer NOT NULL DEFAULT 10,
	orders_per_quarter integer NOT NULL DEFAULT 20,
	successor_store integer REFERENCES trib.store, -- the home of a closed store's accounts
	-- The signing key to which HQ has promised the next incarnation (B35). It stays while that incarnation only
	-- carries the entries of a forked journal.
	successor bytea,
	-- The member's page and the store's poster show these two. Null: none was entered.
	phone text,
	address text,
	city text,
	-- The opening and the closing minute after local midnight, for each day from Monday to Sunday. A closing is
	-- at most 1440 minutes after its opening, and equals it if the store is closed on that day. Null: unknown.
	hours int2[] CHECK (cardinality(hours) = 14),
	allows_top_ups boolean NOT NULL DEFAULT true -- false after `tribctl store set --top-ups no`
);
CREATE INDEX ON trib.store (store) WHERE takes_orders;

-- The names under which reports show a store.
CREATE TABLE trib.store_name (
	store integer PRIMARY KEY REFERENCES trib.store ON DELETE CASCADE,
	zh text,
	en text
);

-- Each move of a store to another region.
CREATE TABLE trib.store_move (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL,
	from_region integer NOT NULL,
	to_region integer NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- Stores that were removed before they had a host. A lot's id contains its store's number, so HQ never reuses a number.
-- The code is free again.
CREATE TABLE trib.removed_store (
	store integer PRIMARY KEY,
	code text NOT NULL,
	reason text NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);

-- The one-time codes with which hosts and relays enroll.
CREATE TABLE trib.enroll_code (
	code_id bytea PRIMARY KEY CHECK (length(code_id) = 8),
	secret bytea NOT NULL,
	region integer NOT NULL REFERENCES trib.region,
	store integer REFERENCES trib.store, -- null: the region's relay
	reason text NOT NULL,
	created_at timestamptz NOT NULL DEFAULT now(),
	expires_at timestamptz NOT NULL,
	used_at timestamptz,
	request_hash bytea,            -- of the request that used it: the same request is answered again
	grant_sealed bytea
);

-- Each incarnation of a store: how far its journal is booked, and where its down log ends.
CREATE TABLE trib.incarnation (
	store integer NOT NULL REFERENCES trib.store,
	incarnation integer NOT NULL CHECK (incarnation BETWEEN 1 AND 1023),
	state text NOT NULL CHECK (state IN ('active', 'ending', 'ended', 'revoked')),
	certificate bytea NOT NULL,    -- Signed, as sent
	sign_key bytea NOT NULL CHECK (length(sign_key) = 32),
	curve_key bytea,
	booked_seq bigint NOT NULL DEFAULT 0,
	booked_head bytea NOT NULL CHECK (length(booked_head) = 32),
	down_seq bigint NOT NULL DEFAULT 0,
	down_head bytea NOT NULL CHECK (length(down_head) = 32),
	software text,
	is_forked boolean NOT NULL DEFAULT false, -- two histories were signed: nothing more is booked
	created_at timestamptz NOT NULL DEFAULT now(),
	announced_kinds integer[],     -- the entry kinds in its last settings; null: HQ must send the settings
	rules_sent bigint NOT NULL DEFAULT 0, -- the newest version in its down log
	rules_newest bigint NOT NULL DEFAULT 0, -- these two as in struct rules_used
	rules_lowest bigint NOT NULL DEFAULT 0,
	-- Its entries may be priced by the rules of its certificate's region, or of one of these.
	moved_to integer[] NOT NULL DEFAULT '{}',
	fenced_at timestamptz,
	is_repaired boolean NOT NULL DEFAULT false, -- the next one has its queued orders and its shifts
	is_stranded boolean NOT NULL DEFAULT false, -- it may hold something, though it is not active
	stranded_no bigint NOT NULL DEFAULT 0, -- rises whenever there may be more to release
	release_reason text,           -- an operator has ordered a release, which is not complete yet
	covered_seq bigint NOT NULL DEFAULT 0, -- the newest down message that an entry has covered
	-- Fences that a recovery has found. HQ books each when the journal is booked up to its sequence number.
	fence_due bigint,
	revocation_due bigint,
	revocation_head bytea,
	successor_store_due integer,
	is_end_due boolean NOT NULL DEFAULT false, -- its down log lacks `Ended`
	-- The limit of `misses` in the last settings that HQ has sent to the incarnation. Null: no limit.
	announced_misses bigint DEFAULT 100,
	announced_queue bigint[] NOT NULL DEFAULT '{0, 0}', -- see trib.queue_limits()
	announced_wallets integer DEFAULT 0, -- see trib.store_wallets(); null: not known after a restore
	announced_ordering jsonb,      -- see trib.ordering_settings()
	announced_ambiguous bigint NOT NULL DEFAULT 0, -- the highest `change_no` of trib.ambiguous_txn that it was sent
	announced_upgrade bigint,      -- the target in its last settings
	till_code jsonb,               -- the last code that HQ has made for one of its tills: see trib.staff_of_host()
	PRIMARY KEY (store, incarnation)
) WITH (autovacuum_analyze_scale_factor = 10);
-- docs/internals/project/schema.md explains this, and the rare ANALYZE.
ALTER TABLE trib.incarnation
	ALTER certificate SET STATISTICS 0, ALTER sign_key SET STATISTICS 0, ALTER curve_key SET STATISTICS 0,
	ALTER booked_head SET STATISTICS 0, ALTER down_head SET STATISTICS 0;
CREATE UNIQUE INDEX ON trib.incarnation (store) WHERE state = 'active' AND fence_due IS NULL;

-- What each incarnation has last reported. Read it through the view trib.incarnation_status. It has no foreign key,
-- because checking one could wait for ingest.
CREATE TABLE trib.reported_status (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	stored_seq bigint,
	relayed_seq bigint,
	down_applied bigint,
	rules_version bigint,
	last_seen timestamptz,         -- as of the row's last change
	-- The host's unpaid queued orders, and how many of them wait for a manager.
	queued_count bigint,
	queued_amount bigint,
	queued_refused bigint,
	rules_format integer,          -- the format that its program reads; null: not reported yet
	is_reporting boolean NOT NULL DEFAULT false, -- it was also seen at or after the time in trib.status_time
	PRIMARY KEY (store, incarnation)
) WITH (fillfactor = 70, autovacuum_analyze_scale_factor = 10);

-- One row: the time that all reporting incarnations share, so that a heartbeat need not write their own rows.
CREATE TABLE trib.status_time (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	seen_at timestamptz NOT NULL,
	session text NOT NULL          -- that writes trib.reported_status: see trib.write_status()
);
INSERT INTO trib.status_time (seen_at, session) VALUES ('epoch', '');

-- A Signed Health with the incarnation's newest run. It is not a column of trib.incarnation, because ingest locks those
-- rows.
CREATE TABLE trib.claim (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	health bytea NOT NULL,
	PRIMARY KEY (store, incarnation)
);

-- What the to-do list needs of each store's last Availability. A store that never had anything to report has no row.
CREATE TABLE trib.availability (
	store integer PRIMARY KEY,
	was_off boolean NOT NULL,      -- its host was switched off for an hour or more in seven days
	holders jsonb NOT NULL,        -- {code of an offline store: sales that were refused because it held the value}
	reported_at timestamptz NOT NULL
);

-- Hosts whose journal was cloned or restored ask for the next incarnation.
CREATE TABLE trib.incarnation_request (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	sign_key bytea NOT NULL,       -- for the next incarnation
	host text NOT NULL,
	asked_at timestamptz NOT NULL DEFAULT now(), -- for the first time
	has_clone boolean NOT NULL DEFAULT false,
	PRIMARY KEY (store, incarnation, sign_key)
);

-- Each approved upgrade of a ring. A ring's target is its last upgrade, unless that was stopped.
CREATE TABLE trib.upgrade (
	id bigint PRIMARY KEY,         -- milliseconds since 1970, so that no id is given again after a restore
	ring integer NOT NULL CHECK (ring BETWEEN 0 AND 9),
	version text NOT NULL CHECK (version ~ '^[0-9]{1,6}\.[0-9]{1,6}\.[0-9]{1,6}$'),
	proposal bigint UNIQUE,        -- null: it needed no approval
	hq_epoch integer NOT NULL,
	stopped_at timestamptz,
	stop jsonb                     -- why it was stopped: see trib.stop_upgrades()
);

-- The ring of each store and relay, and what it has reported last. A host without a row is in ring 1.
CREATE TABLE trib.host (
	host integer PRIMARY KEY,      -- a store's number, or the negative number of a relay's region
	store integer GENERATED ALWAYS AS (CASE WHEN host > 0 THEN host END) STORED
		REFERENCES trib.store ON DELETE CASCADE,
	ring integer NOT NULL DEFAULT 1 CHECK (ring BETWEEN 0 AND 9),
	version text,                  -- that it runs
	-- These are the fields of its UpgradeReport. is_requested is null if its program sends none.
	target bigint,
	is_requested boolean,
	attempt bigint,
	is_on_trial boolean,
	tried_version text,
	failure text,
	is_final boolean               -- the host does not retry after this failure
);
