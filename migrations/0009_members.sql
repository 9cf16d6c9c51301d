-- Members' records and PINs. schema/members/pins.sql and schema/members/members.sql have the functions and the
-- invariants.

-- Each change of a member's record, encrypted.
CREATE TABLE trib.member_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, -- one connection writes, so they are committed in order
	account uuid NOT NULL,         -- the remaining account; a merge changes it (B93)
	entered_for uuid NOT NULL,     -- the account to which the encryption and the search tags are bound
	priority integer NOT NULL DEFAULT 0, -- a merge puts the changes that it moves below all others
	source integer NOT NULL,       -- a store; 0: a user at HQ; -1: the old system
	is_replaced boolean NOT NULL DEFAULT false, -- by the final export; it then only gives former contacts (CR7)
	at timestamptz NOT NULL,
	sealed bytea NOT NULL,
	phone bytea,                   -- these three are hashes of "" where the change clears the field
	last4 bytea,
	birthday bytea,
	has_number boolean NOT NULL DEFAULT false, -- `phone` is not the hash of ""
	has_birthday boolean NOT NULL DEFAULT false, -- the same for `birthday`
	moved_from uuid[]              -- the accounts that have had it before merges; their homes keep a copy
);
CREATE INDEX ON trib.member_change (account);
CREATE INDEX ON trib.member_change (phone, at) WHERE phone IS NOT NULL;

-- The chain's own versions of the privacy notice. None ever changes. Version 1 is part of the programs.
CREATE TABLE trib.privacy_notice (
	version integer PRIMARY KEY CHECK (version > 1),
	published_at timestamptz NOT NULL DEFAULT now(),
	zh text NOT NULL,
	en text NOT NULL
);

-- Each account of the members whose records were erased.
CREATE TABLE trib.member_forgotten (
	account uuid PRIMARY KEY,
	at timestamptz NOT NULL DEFAULT now(),
	keep_until date NOT NULL       -- for a record that arrives only afterwards
);

-- Records of erased members that the law requires the chain to keep. None of our programs reads them.
CREATE TABLE trib.member_locked (
	account uuid NOT NULL,
	sealed bytea NOT NULL,
	until date NOT NULL
);
CREATE INDEX ON trib.member_locked (account);
CREATE INDEX ON trib.member_locked (until);

-- MemberNews that are still to be sent.
CREATE TABLE trib.member_due (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	store integer NOT NULL,
	forgotten uuid,
	outdated uuid,
	UNIQUE NULLS NOT DISTINCT (store, forgotten, outdated)
);

-- The stores that have found an account by its present phone number, and may remember that (M7).
CREATE TABLE trib.member_found (
	account uuid NOT NULL,         -- for which the number was entered
	store integer NOT NULL,
	found_as uuid NOT NULL,        -- the remaining account at that time
	PRIMARY KEY (account, store, found_as)
);

-- The latest withdrawal of a consent, erasure and change of the phone number of each member. HQ compares these with the
-- file in its data folder (IC18).
CREATE TABLE trib.member_opt_out (
	account uuid NOT NULL,
	kind text NOT NULL CHECK (kind IN ('consent', 'erasure', 'phone')),
	at timestamptz NOT NULL,
	PRIMARY KEY (account, kind)
);
CREATE INDEX ON trib.member_opt_out (at);

-- The stores that have opened an existing account with a member (IC11). Each keeps that record, whether or not HQ has
-- accepted it.
CREATE TABLE trib.second_opening (
	account uuid NOT NULL,
	store integer NOT NULL,
	had_member boolean NOT NULL,   -- the account had a member then, whose record HQ may not have received yet
	PRIMARY KEY (account, store)
);

-- Each search by phone number that a store has sent to HQ.
CREATE TABLE trib.phone_search (
	store integer NOT NULL,
	want bigint NOT NULL,
	at timestamptz NOT NULL DEFAULT now(),
	lane bigint NOT NULL,
	operator text,
	found integer NOT NULL,
	is_counted boolean NOT NULL,   -- false if it found only accounts that the store has anyway
	PRIMARY KEY (store, want)
);
CREATE INDEX ON trib.phone_search (store, at);

-- Each change of a member's phone number in the last 30 days, without the numbers. It commits with the change.
CREATE TABLE trib.phone_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON trib.phone_change (at);
CREATE INDEX ON trib.phone_change (account);

-- Each account's wrong PINs.
CREATE TABLE trib.pin_count (
	account uuid PRIMARY KEY,
	failures integer NOT NULL,     -- in a row
	failed_at timestamptz NOT NULL
);

-- The checks of the last hour. A want is checked once, also after a restart.
CREATE TABLE trib.pin_try (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	want bigint NOT NULL,
	is_wrong boolean NOT NULL,
	at timestamptz NOT NULL DEFAULT now(),
	PRIMARY KEY (store, incarnation, want)
);

-- Queued orders whose sealed PIN HQ has checked. A seal never expires, so neither does its row.
CREATE TABLE trib.queued_pin (
	store integer NOT NULL,
	order_no text NOT NULL,
	amount bigint NOT NULL,
	granted bigint NOT NULL DEFAULT 0,
	is_renewed boolean NOT NULL DEFAULT false, -- see trib.renew_queued_pins()
	is_wrong boolean NOT NULL,
	earlier_of uuid,               -- the account, if one of its rows of trib.earlier_pin has allowed the order
	earlier_at timestamptz,        -- and when
	PRIMARY KEY (store, order_no)
);
CREATE INDEX ON trib.queued_pin (store, earlier_at) WHERE earlier_at IS NOT NULL;

-- What guarded an account before its PIN changed or it was merged, for orders that were queued until then (SF7).
CREATE TABLE trib.earlier_pin (
	account uuid NOT NULL,
	until timestamptz NOT NULL,
	has_pin boolean NOT NULL,      -- these two as in trib.account
	pin_sealed bytea,
	PRIMARY KEY (account, until)
);
CREATE INDEX ON trib.earlier_pin (until);

-- The member codes whose tags HQ has accepted lately, each with its one order (MC3), and the online orders that it has
-- authorised (OD8). The amounts are in fen.
CREATE TABLE trib.code_use (
	account uuid NOT NULL,
	made_s bigint NOT NULL,        -- the code's time, in Unix seconds; below 0 for an online order
	holder integer NOT NULL,
	order_no text NOT NULL,
	day date NOT NULL,
	code_limit bigint NOT NULL,    -- at the last check
	amount bigint NOT NULL,        -- of the order, as the store has reported it
	granted bigint NOT NULL DEFAULT 0,
	counted bigint NOT NULL,       -- against the day's limit
	queued_at timestamptz,         -- when HQ has accepted it, if it is of a queued order
	until timestamptz,             -- these three are of an online order, whose `amount` is what HQ has authorised
	stamp bytea,                   -- trib.credential_stamp() at that time
	is_by_pin boolean NOT NULL DEFAULT false, -- then it counts against `ordered_per_account` instead
	PRIMARY KEY (account, made_s)
);
CREATE INDEX ON trib.code_use (day);
CREATE INDEX ON trib.code_use (queued_at) WHERE queued_at IS NOT NULL;

-- Accounts that had no PIN until a store opened them a second time.
CREATE TABLE trib.pin_added (
	store integer NOT NULL,
	account uuid NOT NULL,
	incarnation integer NOT NULL,  -- the store's newest one at that time
	at timestamptz NOT NULL,
	PRIMARY KEY (store, account)
);
