-- Lost hosts, restores of the database, backups and failover. See schema/stores/incarnations.sql and
-- schema/operation/recovery.sql.

-- What a fenced host still counts as its own, although HQ has released it. Points debt has the lot 0. Late entries use
-- it up; lost_* is the part of that which the chain has lost.
CREATE TABLE trib.released (
	account uuid NOT NULL,
	lot bigint NOT NULL,
	node integer NOT NULL,
	principal bigint NOT NULL,
	bonus bigint NOT NULL,
	lost_principal bigint NOT NULL,
	lost_bonus bigint NOT NULL,
	PRIMARY KEY (account, lot, node)
);

-- A receipt as a fenced host counts it, after HQ has given it to another holder.
CREATE TABLE trib.receipt_left (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	holder integer NOT NULL,
	refunded bigint NOT NULL,
	points bigint NOT NULL,
	is_handed_over boolean NOT NULL DEFAULT false,
	PRIMARY KEY (store, incarnation, seq, holder)
);

-- The orders of late entries. The next host did not have them, so it may have accepted the same order again. A verb
-- below 0 means that a host has cancelled an unknown order, which may still arrive late.
CREATE TABLE trib.late_order (
	store integer NOT NULL,
	order_no text NOT NULL,
	verb smallint NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (store, order_no, verb, incarnation, seq)
);

-- The txns that a host has printed for late entries which the books have under other txns (MD26). There is a row for
-- each incarnation with such entries: one that carries a branch, or one whose store's code was enrolled again.
CREATE TABLE trib.ambiguous_txn (
	holder integer PRIMARY KEY,    -- that incarnation, as in trib.holder_of()
	code text NOT NULL,            -- these four as printed
	incarnation integer NOT NULL,
	first_seq bigint NOT NULL,
	last_seq bigint NOT NULL,
	sent_seq bigint NOT NULL,      -- what hosts get as `last_seq`; it runs ahead until the incarnation has ended
	booked_code text,              -- the books have the same txns under this code; null for a branch
	change_no bigint NOT NULL      -- becomes the table's highest whenever hosts must get the row again
);

-- The grants that a recovery has found in down logs, and must book again.
CREATE TABLE trib.redo (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,           -- of its down message
	at_ms bigint NOT NULL,
	account uuid,                  -- null for the receipt of a walk-in sale
	slices bigint[],               -- of a grant of value or points: {lot, principal, bonus} of each
	of_store integer,              -- these four of the grant of a receipt
	of_incarnation integer,
	of_seq bigint,
	refunded bigint,
	is_refill boolean,
	is_void boolean NOT NULL DEFAULT false, -- it can never be booked
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.redo (of_store, of_incarnation, of_seq) WHERE of_store IS NOT NULL;

-- HQ's entries that a recovery has found, and the accounts and lots that each needs.
CREATE TABLE trib.card_redo (
	no bigint PRIMARY KEY,
	account uuid NOT NULL,
	accounts uuid[] NOT NULL,
	lots bigint[] NOT NULL,
	bytes bytea NOT NULL,
	old_key uuid,
	receipt bigint[],              -- that it refunds, as trib.is_receipt_at_hq() takes it
	refilled_lots bigint[],        -- that a refund puts value into; `lots` are those that it takes
	sent_back bigint[],            -- the slices {lot, principal, bonus} that it books out to the old system
	debt text,                     -- its `request`, if it moves points debt
	is_urgent boolean NOT NULL,    -- it says which account, card or PIN is valid, and may overtake other entries
	exception bigint               -- the `decision_lost` that reports it
);
CREATE INDEX ON trib.card_redo (account, no);

-- Each entry that has ever been in trib.card_redo. Its second note may come back much later.
CREATE TABLE trib.card_recovered (
	hash bytea PRIMARY KEY         -- SHA-256 of its bytes
);

-- Each sweep or transfer of a lot to another account. A recovery moves back only what a repeated one may have taken.
CREATE TABLE trib.swept (
	account uuid,
	lot bigint,
	no bigint,                     -- of its decision
	follows bigint NOT NULL,       -- the last one that HQ knew then, or 0
	receiver uuid NOT NULL,
	is_repeated boolean NOT NULL DEFAULT false, -- a restore had lost it, and a later one did not know of it
	PRIMARY KEY (account, lot, no)
);
CREATE INDEX ON trib.swept (lot) WHERE is_repeated;

-- The most points debt that a recovered message has passed to a holder (MD16). Empty outside a recovery.
CREATE TABLE trib.debt_sent (
	account uuid,
	node integer,
	passed bigint NOT NULL,
	PRIMARY KEY (account, node)
);

-- One row: the tick of HQ's latest watermark (MD17).
CREATE TABLE trib.watermark (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	tick bigint NOT NULL DEFAULT 0,
	at timestamptz NOT NULL DEFAULT now(), -- when HQ wrote the tick (MD20)
	skipped bigint NOT NULL DEFAULT 0 -- the decision numbers that HQ has skipped for the time since then (MD21)
);
INSERT INTO trib.watermark DEFAULT VALUES;

-- Each `books resume` of an operator.
CREATE TABLE trib.resumed (
	at timestamptz NOT NULL DEFAULT now(),
	override integer NOT NULL,
	reason text NOT NULL
);

-- Revocations that users have ordered while HQ could not decide. HQ deletes a row when it carries it out.
CREATE TABLE trib.stored_revocation (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	means_newest boolean NOT NULL, -- the user named no incarnation, and a recovery may bring back a newer one
	stored_ms bigint NOT NULL,     -- by the clock of trib-hq, which also dates certificates
	booked_seq bigint NOT NULL,    -- of `incarnation`, when the row was stored
	reason text NOT NULL,
	PRIMARY KEY (store, incarnation, means_newest)
);

-- Something that a recovery has found, and that trib-hq has verified.
CREATE TYPE trib.back AS (
	what text, store integer, incarnation integer, seq bigint, head bytea, at_ms bigint, region integer, code text,
	signed bytea, sign_key bytea, curve_key bytea, down_head bytea, successor_store integer, points bigint,
	entity text, time_zone text, cutoff_min integer,
	account uuid, tier text, tier_no bigint, slices bigint[], of_store integer, of_incarnation integer,
	of_seq bigint, refunded bigint, version bigint, name text, bytes bytea, parts bytea, starts_s bigint,
	years integer, staff jsonb, allows_top_ups boolean, is_refill boolean, queue_limits bigint[], ordering jsonb
);

-- What trib-backup reports, for the doctor and for relays that prune their spools. Each tool has one row.
CREATE TABLE trib.backup (
	tool text PRIMARY KEY CHECK (tool IN ('restic', 'barman')),
	saved_at timestamptz,          -- the newest backup, which for Barman is a base backup; null: there is none
	save_error text,               -- why the attempts since then have failed
	copied_at timestamptz,         -- when the minute's copy was last up to date
	copy_error text,               -- why the attempts since then have failed
	is_local boolean NOT NULL DEFAULT false, -- the target is on HQ's own machine
	has_books boolean NOT NULL DEFAULT true, -- false: restic leaves them to Barman
	trial_at timestamptz,          -- the newest trial restore,
	trial_error text,              -- and why it failed
	-- Where each incarnation's journal and down log ended in the last trial restore, if that succeeded. It is an
	-- array of objects, which hq/io/relays/relays_backup.sql reads.
	positions jsonb
);
INSERT INTO trib.backup (tool) VALUES ('restic'), ('barman');

-- What two trib-hq that share these books record for each other (docs/internals/operation/failover.md). Its one row is
-- not in trib.chain, because it exists before the books do.
CREATE TABLE trib.failover (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	term bigint NOT NULL DEFAULT 0, -- how many processes have opened the books with failover
	process integer,               -- the random number of the last of them
	keys_mac bytea,                -- of the keys with which the books are kept
	approvals_version bigint NOT NULL DEFAULT 0,
	approvals bytea                -- the active process's approval file, encrypted
);
INSERT INTO trib.failover DEFAULT VALUES;

-- Each waiting trib-hq writes its row once a second.
CREATE TABLE trib.standby (
	name text PRIMARY KEY,         -- its machine and its data folder
	process integer NOT NULL,
	version text NOT NULL,
	has_same_keys boolean NOT NULL,
	seen_at timestamptz NOT NULL
);

-- One row, which trib-hq writes each second while `postgres_reports` is set. A replica's copy of it shows which primary
-- that replica follows, and how far it has replayed. `source` differs for each start of each server, and for each
-- database. Truncating the table would take a lock that can stop the replay, so VACUUM must not.
CREATE TABLE trib.replica_heartbeat (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	source bigint NOT NULL,
	at timestamptz NOT NULL
) WITH (vacuum_truncate = false);
