-- Packages, paid memberships, coupons and rewards. See schema/offers/packages.sql, schema/offers/memberships.sql,
-- schema/offers/coupons.sql and schema/offers/rewards.sql.

-- The terms of lots that pay only for one item, such as packages: see common/core/ledger/items.h. The other terms are
-- in trib.holding. `account` is the one to which the lot was issued; no merge or transfer changes it.
CREATE TABLE trib.lot_terms (
	lot bigint PRIMARY KEY,
	account uuid NOT NULL,
	item text NOT NULL,
	per_use bigint NOT NULL CHECK (per_use > 0),
	last_day date,
	booked_at timestamptz          -- null: HQ has issued it
);
CREATE INDEX ON trib.lot_terms (account);

-- Each booked sale of a membership, with the days that its entry records.
CREATE TABLE trib.membership (
	account uuid NOT NULL,
	plan text NOT NULL,
	tier text NOT NULL,
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	business_day date NOT NULL,
	posting_day date NOT NULL,
	first_day date NOT NULL,
	last_day date NOT NULL CHECK (last_day >= first_day),
	gives_tier boolean NOT NULL,
	paid bigint NOT NULL CHECK (paid > 0),
	rate_num bigint NOT NULL,      -- the sale's points rate
	rate_den bigint NOT NULL,
	not_before date,               -- these two as in the message Membership
	ordinal integer NOT NULL,
	booked_at timestamptz NOT NULL DEFAULT now(),
	PRIMARY KEY (store, incarnation, seq)
);
CREATE INDEX ON trib.membership (account);

-- Each booked refund of such a sale, and each reversal of a refund.
CREATE TABLE trib.membership_refund (
	store integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	business_day date NOT NULL,
	posting_day date NOT NULL,
	of_store integer NOT NULL,
	of_incarnation integer NOT NULL,
	of_seq bigint NOT NULL,
	amount bigint NOT NULL,        -- below 0: a reversal
	refund_incarnation integer NOT NULL, -- the refund that this entry is, or undoes
	refund_seq bigint NOT NULL,
	days_used integer,             -- null: a gesture, or the cancel of the order
	saved bigint,                  -- the savings that it knew of; null: a gesture, or the merchant is the cause
	PRIMARY KEY (of_store, of_incarnation, of_seq, store, incarnation, seq)
);
CREATE INDEX ON trib.membership_refund (store, business_day); -- for the quota `paid_out`

-- The savings of each sold membership: the sum of what all booked entries record (EN31). After a restore, they may
-- be booked before the sale.
CREATE TABLE trib.membership_saving (
	store integer,
	incarnation integer,
	seq bigint,
	amount numeric NOT NULL,       -- no host can make it overflow
	PRIMARY KEY (store, incarnation, seq)
);

-- The paid days that each card has brought from the old system, by its last export.
CREATE TABLE trib.membership_imported (
	card uuid PRIMARY KEY,
	account uuid NOT NULL,
	no bigint NOT NULL,            -- of its decision
	tier text NOT NULL,
	first_day date NOT NULL,
	last_day date NOT NULL CHECK (last_day >= first_day),
	ended_on date                  -- HQ has ended it: it keeps only its days before this one
);
CREATE INDEX ON trib.membership_imported (account);
CREATE INDEX ON trib.membership_imported (no);

-- Awards that were revoked, replaced or shortened. A period that was sold with this `not_before` need not wait so long.
CREATE TABLE trib.award_cut (
	account uuid NOT NULL,
	tier text NOT NULL,
	not_before date NOT NULL,      -- the day after the award's former end
	begins date NOT NULL,          -- the first day without it
	given_again_at timestamptz NOT NULL DEFAULT 'infinity' -- later sales wait for a new award with the same end
);
CREATE INDEX ON trib.award_cut (account);

-- Each decision about a pause, with the fields of the message PauseChange. No row ever changes.
CREATE TABLE trib.pause_change (
	no bigint PRIMARY KEY,
	account uuid NOT NULL,
	action text NOT NULL CHECK (action IN ('pause', 'resume', 'extend')),
	first_day date NOT NULL,
	last_day date NOT NULL,
	periods bigint[] NOT NULL,
	lots bigint[] NOT NULL,
	ended bigint[] NOT NULL,
	tier text,
	lot bigint,
	adds_to bigint
);
CREATE INDEX ON trib.pause_change (account);
CREATE INDEX ON trib.pause_change (adds_to) WHERE adds_to IS NOT NULL;
CREATE INDEX ON trib.pause_change USING gin (lots) WITH (fastupdate = off);
CREATE INDEX ON trib.pause_change USING gin (ended) WITH (fastupdate = off);

-- The result of the queue (EN4), which the tier review writes. The key of an imported period is (0, 0, no).
CREATE TABLE trib.membership_period (
	store integer,
	incarnation integer,
	seq bigint,
	first_day date NOT NULL,
	last_day date NOT NULL,        -- before first_day: it has no days
	is_last boolean NOT NULL,      -- a renewal of its tier would repeat this sale
	paid_until date,               -- of its tier, if is_last; null if the tier has no days
	transfer_no bigint,            -- by which this holder has received it; 0: the buyer
	paid_days datemultirange NOT NULL, -- on which this holder uses it up, as if nothing was refunded
	PRIMARY KEY (store, incarnation, seq, transfer_no)
);

-- The days that a period had in the queue when a month was closed, if these were not the days on its receipt.
CREATE TABLE trib.membership_closed (
	store integer,
	incarnation integer,
	seq bigint,
	month date,
	paid_days datemultirange NOT NULL, -- of all its holders
	PRIMARY KEY (store, incarnation, seq, month)
);

-- Each transfer of a package or a membership, as in the message Transfer. A merge changes neither account here.
CREATE TABLE trib.transfer (
	no bigint PRIMARY KEY,         -- of its decision; the highest one names the owner
	giver uuid NOT NULL,
	receiver uuid NOT NULL,
	day date NOT NULL,
	item text NOT NULL,
	quantity bigint NOT NULL,
	amount bigint NOT NULL,
	lot bigint,                    -- of a package; the rest is of a membership
	store integer,                 -- these three as in trib.membership_period
	incarnation integer,
	seq bigint,
	days_used integer,
	CHECK ((lot IS NULL) <> (seq IS NULL))
);
CREATE INDEX ON trib.transfer (giver);
CREATE INDEX ON trib.transfer (receiver);
CREATE INDEX ON trib.transfer (lot);
CREATE INDEX ON trib.transfer (store, incarnation, seq, no);

-- Each coupon that HQ has issued. `account` is the one to which it was issued; a merge does not change it. A key is
-- there twice only if operators gave up on a relay after a restore, and its note came back later.
CREATE TABLE trib.coupon (
	lot bigint PRIMARY KEY,
	account uuid NOT NULL,
	issued_on date NOT NULL,       -- in the chain's time zone
	last_day date,
	store integer,                 -- at whose till it was claimed
	rule text NOT NULL,
	key text NOT NULL,
	by text,
	reason text
);
CREATE INDEX ON trib.coupon USING hash (key);
CREATE INDEX ON trib.coupon (rule, account);

-- Each sale that has taken a coupon. `is_back`: a refund has returned the coupon (EN7).
CREATE TABLE trib.coupon_use (
	lot bigint,
	store integer,
	incarnation integer,
	seq bigint,
	day date NOT NULL,             -- the sale's business day
	is_back boolean NOT NULL DEFAULT false,
	PRIMARY KEY (store, incarnation, seq, lot)
);
CREATE INDEX ON trib.coupon_use (lot);

-- For each rule, its rows of trib.coupon, and those of trib.coupon_use that are not back.
CREATE TABLE trib.coupon_count (
	rule text PRIMARY KEY,
	issued bigint NOT NULL,
	used bigint NOT NULL DEFAULT 0
);

-- Each reward that HQ has given. `account` is the one that got it; a merge does not change it.
CREATE TABLE trib.reward (
	no bigint PRIMARY KEY,         -- of its decision
	account uuid NOT NULL,
	given_on date NOT NULL,        -- in the chain's time zone
	last_day date,
	bonus bigint NOT NULL,
	points bigint NOT NULL,
	campaign text NOT NULL,
	coupon text,                   -- the id of its rule
	key text,                      -- of the call that asked for it
	by text                        -- who proposed and approved the campaign
);
CREATE INDEX ON trib.reward (account, campaign);

-- For each campaign, its rows of trib.reward.
CREATE TABLE trib.reward_count (
	campaign text PRIMARY KEY,
	given bigint NOT NULL
);
