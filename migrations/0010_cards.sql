-- HQ's decisions about cards, and imports from an old system. schema/members/cards.sql has the functions and the
-- invariants.

-- A card without a row is active, and its hash is the id of its account.
CREATE TABLE trib.card_state (
	card uuid PRIMARY KEY,
	account uuid NOT NULL,         -- that it was linked to, which may have been merged since
	state smallint NOT NULL DEFAULT 0, -- enum card_state
	no bigint NOT NULL DEFAULT 0,  -- of the last decision about it,
	since timestamptz,             -- and its time
	masked text,                   -- null: as its account says
	CHECK (no > 0 OR state = 0 AND account = card)
);
CREATE INDEX ON trib.card_state (account);

-- The holders that have used an account with a decision. HQ sends them all later decisions.
CREATE TABLE trib.card_notified (
	account uuid NOT NULL,
	holder integer NOT NULL,
	PRIMARY KEY (account, holder)
);

-- Each of HQ's decisions about a card or an account.
CREATE TABLE trib.card_decision (
	no bigint PRIMARY KEY,
	account uuid NOT NULL,
	card uuid,
	action text NOT NULL,
	at timestamptz NOT NULL,
	store integer,
	request text,
	fingerprint bytea,
	by text,
	reason text,
	-- The lane that asked for a change of a card. trib.lane_of() finds that of a block.
	lane bigint
);
CREATE INDEX ON trib.card_decision (account);
CREATE INDEX ON trib.card_decision (request, store) WHERE request IS NOT NULL;
CREATE INDEX ON trib.card_decision (store, at) WHERE store IS NOT NULL;

-- What finance pays by hand for HQ's entries. trib.note_hq_payout() derives all but the last three columns from these.
-- It is not in the schema `crm`, so that trib-crm cannot make finance pay (CR1).
CREATE TABLE trib.hq_payout (
	id text PRIMARY KEY,           -- "RF…", from the decision of its first entry
	kind text NOT NULL CHECK (kind IN ('closing', 'claim', 'package')),
	request text,                  -- of its entries' decisions; null for a package
	account uuid NOT NULL,
	tender text NOT NULL,
	amount bigint NOT NULL CHECK (amount > 0),
	payment_ref text,              -- of the payment that a claim returns
	seqs bigint[] NOT NULL,        -- of its entries
	order_nos text[] NOT NULL,     -- of the same
	created_at timestamptz NOT NULL,
	is_held boolean NOT NULL,      -- a restore may have lost its mark as paid (SP11)
	decided_by text,               -- the user who has marked it as paid
	note text                      -- their reason
);
CREATE UNIQUE INDEX ON trib.hq_payout (account, request) WHERE decided_by IS NULL;
CREATE INDEX ON trib.hq_payout (created_at, id);

-- Each merge, in the order in which it was booked. Neither account had been merged into another one then.
CREATE TABLE trib.account_merge (
	gone uuid PRIMARY KEY,
	stays uuid NOT NULL,
	merged_on date NOT NULL,       -- in the chain's time zone
	position bigint GENERATED ALWAYS AS IDENTITY
);

-- Entries that trib-hq has to write by itself.
CREATE TABLE trib.card_due (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	what text NOT NULL CHECK (what IN ('block', 'merge', 'debt', 'sweep', 'send_back', 'pause')),
	account uuid NOT NULL,         -- of a block: the card
	holder integer,
	points bigint,
	request text,
	by text,
	reason text,
	pause_no bigint,               -- these two as trib.missed_pause() takes them
	sold bigint[]
);
CREATE INDEX ON trib.card_due (account);
-- The order of trib.next_card_dues(): blocks first, pauses last. `+ 0` keeps a lookup by id from scanning this index.
CREATE INDEX ON trib.card_due ((what <> 'block'), (what = 'pause'), (id + 0));

-- What an entry of HQ changes.
CREATE TYPE trib.card_item AS (
	what text, no bigint, at_ms bigint, account uuid, card uuid,
	asker integer, request text, fingerprint bytea, by text, reason text,
	new_card uuid, sealed bytea, masked text, into_account uuid, pin bytea, holder integer, slices bigint[],
	store integer, account_type text, has_member boolean, is_waiting boolean, old_key uuid,
	lot bigint, principal bigint, bonus bigint, points bigint, expires integer, tier text, tier_until integer,
	paid_tier text, paid_from integer, paid_until integer, is_prefunded boolean, is_again boolean,
	receipt bigint[], amount bigint, seq bigint, business_day integer, days_used integer,
	saved bigint, savings bigint[], put_back bigint[], returned bytea, pause jsonb, transfer jsonb,
	lane bigint, rule text, issued_on integer, campaign text, call_key text, is_unproven boolean
);

-- The cards of the old system, as they were taken over last.
CREATE TABLE trib.taken (
	card uuid PRIMARY KEY,
	account uuid NOT NULL,
	store integer NOT NULL,
	no bigint NOT NULL,
	is_waiting boolean NOT NULL,   -- its money is still there
	principal bigint NOT NULL,
	bonus bigint NOT NULL,
	points bigint NOT NULL,
	old_key uuid,                  -- if its old number was a phone number: a hash under a key that only trib-hq has
	back_principal bigint NOT NULL DEFAULT 0, -- booked out since
	back_bonus bigint NOT NULL DEFAULT 0,
	back_points bigint NOT NULL DEFAULT 0
);
CREATE INDEX ON trib.taken (store);
CREATE INDEX ON trib.taken (account) WHERE account <> card;
CREATE INDEX ON trib.taken (old_key) WHERE old_key IS NOT NULL;

-- The packages that were taken over with a card of trib.taken. `ref` is the old system's id. The amounts are the lot's
-- terms.
CREATE TABLE trib.taken_package (
	card uuid NOT NULL,
	ref text NOT NULL,
	lot bigint NOT NULL,
	PRIMARY KEY (card, ref)
);

-- What was booked out of each package since its account was sent back to the old system.
CREATE TABLE trib.package_back (
	account uuid NOT NULL,
	lot bigint NOT NULL,
	principal bigint NOT NULL,
	bonus bigint NOT NULL,
	PRIMARY KEY (account, lot)
);

-- The accounts that HQ may have to refill in a store.
CREATE TABLE trib.refill_due (
	store integer NOT NULL,
	account uuid NOT NULL,
	-- The lot of a package or coupon that is to be granted as a whole; 0: a part of the balance.
	lot bigint NOT NULL DEFAULT 0,
	unit smallint NOT NULL DEFAULT 1, -- 1 value, 3 uses
	is_import boolean NOT NULL DEFAULT false, -- or a new member's coupon: it counts against no quota (AV7)
	turn integer NOT NULL DEFAULT 0, -- as in trib.facts_due
	PRIMARY KEY (store, account, lot)
);
CREATE INDEX ON trib.refill_due (store) WHERE is_import;

-- The last row of trib.booking that the usual stores and trib.refill_due include. The table has one row.
CREATE TABLE trib.refill_cursor (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	booking bigint NOT NULL DEFAULT 0
);
INSERT INTO trib.refill_cursor DEFAULT VALUES;
