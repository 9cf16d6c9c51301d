-- What trib-crm derives from the books (docs/internals/marketing/statistics.md), and the campaigns that use it
-- (schema/marketing/crm_campaigns.sql).

-- Consecutive entries of one journal.
CREATE TYPE crm.range AS (node integer, incarnation integer, from_seq bigint, to_seq bigint);

-- An entry, as book.entries() returns it.
CREATE TYPE crm.entry AS (
	node integer,
	incarnation integer,
	seq bigint,
	is_quarantined boolean,
	kind text,
	account uuid,                  -- the remaining account
	-- What the entry adds to a row of crm.visit; nulls if it adds nothing.
	day date,
	store text,
	orders integer,
	spend bigint,
	-- Its event; nulls if it has none, or if nobody has asked for it.
	event_id text,
	at timestamptz,
	data jsonb
);

CREATE TYPE crm.new_event AS (id text, type text, at timestamptz, account uuid, data jsonb);

-- One row: what the follower is doing. schema/marketing/crm_follower.sql has the states.
CREATE TABLE crm.follower (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	state text NOT NULL
		CHECK (state IN ('new', 'clearing', 'loading', 'counting', 'fitting', 'staging', 'following')),
	is_loading boolean NOT NULL,   -- in the first load or a rebuild, crm.member may be incomplete or out of date
	after uuid,                    -- the last account that `counting` or `staging` has done
	day date,                      -- of the latest run of `staging`
	big_from bigint                -- the least spend of the top tenth on that day, or null
);
INSERT INTO crm.follower (state, is_loading) VALUES ('new', true);

-- How far each reader has read each journal (CR2).
CREATE TABLE crm.cursor (
	reader text NOT NULL CHECK (reader IN ('events', 'visits')),
	node integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (reader, node, incarnation)
) WITH (fillfactor = 50);

-- The entries that were in quarantine when a reader passed them.
CREATE TABLE crm.skipped (
	reader text NOT NULL,
	node integer NOT NULL,
	incarnation integer NOT NULL,
	seq bigint NOT NULL,
	PRIMARY KEY (reader, node, incarnation, seq)
);

-- The feed (CR4).
CREATE TABLE crm.event (
	no bigint PRIMARY KEY,
	id text NOT NULL UNIQUE,
	type text NOT NULL,
	at timestamptz NOT NULL,
	account uuid,
	data jsonb NOT NULL
);
CREATE INDEX ON crm.event (account) WHERE type NOT LIKE 'entry.%'; -- for crm.forget()

-- One row: the highest number that an event may have.
CREATE TABLE crm.event_head (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	no bigint NOT NULL
);
INSERT INTO crm.event_head (no) VALUES (0);

-- The latest erasure of each member that the follower has carried out.
CREATE TABLE crm.erasure (
	account uuid PRIMARY KEY,
	at timestamptz NOT NULL
);

-- What a remaining account has bought in a store on a business day. The day is a visit if `orders` is above 0.
CREATE TABLE crm.visit (
	account uuid NOT NULL,
	day date NOT NULL,
	orders integer NOT NULL,       -- sales that are not cancelled; 0 in the store ONLINE
	spend bigint NOT NULL,         -- sales less refunds
	taken_back bigint NOT NULL DEFAULT 0, -- the refunds and cancellations in `spend` (MC11)
	store text COLLATE "C" NOT NULL,
	PRIMARY KEY (account, day, store)
);

-- One row for each remaining account. Each night rewrites most rows, so the table has no further index.
CREATE TABLE crm.member (
	account uuid PRIMARY KEY,
	spend bigint NOT NULL DEFAULT 0, -- in the last 365 days
	balance bigint NOT NULL DEFAULT 0,
	points bigint NOT NULL DEFAULT 0,
	risk double precision,         -- null without a visit or a model
	visits integer NOT NULL DEFAULT 0,
	first_visit date,
	last_visit date,
	opened_on date NOT NULL,
	spend_until date,              -- the last day on which all of `spend` counts
	stage_changes integer NOT NULL DEFAULT 0, -- how many have been emitted; it makes their ids differ
	has_package boolean NOT NULL DEFAULT false,
	is_big boolean NOT NULL DEFAULT false,
	is_dormant boolean NOT NULL DEFAULT false,
	stage text NOT NULL DEFAULT 'none',
	last_store text,               -- of the last visit
	home_store text NOT NULL,
	tier text NOT NULL DEFAULT '',
	other_tiers text[] NOT NULL DEFAULT '{}', -- that hold beside it
	tags text[] NOT NULL DEFAULT '{}' -- set by users, so a rebuild keeps them
) WITH (fillfactor = 85);

-- At most one row: the parameters of MBG/NBD, for times in weeks.
CREATE TABLE crm.model (
	one boolean PRIMARY KEY DEFAULT true CHECK (one),
	fitted_on date NOT NULL,
	members integer NOT NULL,
	r double precision NOT NULL,
	alpha double precision NOT NULL,
	a double precision NOT NULL,
	b double precision NOT NULL,
	log_likelihood double precision NOT NULL
);

-- Each month's risks by decile. The accounts are kept only until the outcome is known.
CREATE TABLE crm.prediction (
	day date NOT NULL,
	decile integer NOT NULL,       -- 1 has the lowest risks
	members integer NOT NULL,
	risk double precision NOT NULL, -- the mean
	absent integer,                -- how many had no visit in the 90 days after `day`
	accounts uuid[],
	PRIMARY KEY (day, decile),
	CHECK ((absent IS NULL) = (accounts IS NOT NULL))
);

-- A segment's conditions, as crm.conditions_of() reads them. A null is no condition.
CREATE TYPE crm.conditions AS (
	stages text[], tiers text[], tags text[], stores text[], region_stores text[],
	is_big boolean, is_dormant boolean,
	min_risk double precision, max_risk double precision,
	min_visits integer, max_visits integer,
	first_day date, last_day date, -- of the last visit
	min_spend bigint, max_spend bigint,
	min_balance bigint, max_balance bigint,
	min_points bigint, max_points bigint,
	min_no_shows integer, max_no_shows integer, no_shows_from timestamptz,
	home_stores text[], statuses text[], categories text[],
	opened_from date, opened_to date, last_sale_from date, last_sale_to date
);

-- Saved segments. Only the conditions are stored (CR8).
CREATE TABLE crm.segment (
	id text PRIMARY KEY,
	name text NOT NULL UNIQUE,
	conditions jsonb NOT NULL,
	saved_by text NOT NULL,
	saved_at timestamptz NOT NULL DEFAULT now()
);

-- One row: what all campaigns share.
CREATE TABLE crm.campaigner (
	is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
	must_pause boolean NOT NULL DEFAULT false, -- after a restore, until HQ has paused all campaigns (CR5)
	obstacle text,                 -- why no campaign works now
	notices_after bigint NOT NULL DEFAULT 0 -- the last event that was searched for notices
);
INSERT INTO crm.campaigner DEFAULT VALUES;

-- Each campaign. The first columns are a copy of what HQ has approved, and each run overwrites them (CR9).
CREATE TABLE crm.campaign (
	id text PRIMARY KEY,
	proposal bigint NOT NULL,
	terms jsonb NOT NULL,
	template jsonb,                -- as the approver saw it
	is_paused boolean NOT NULL,
	has_ended boolean NOT NULL,
	started_at timestamptz NOT NULL,
	rewards bigint NOT NULL,       -- that HQ has given
	lacks_coupon boolean NOT NULL DEFAULT false, -- the rules in force do not allow the coupon that it promises
	-- The rest is trib-crm's own.
	searched_on date,              -- when this version last searched for candidates
	events_after bigint NOT NULL DEFAULT 0, -- the last event that was searched for candidates
	treated bigint NOT NULL DEFAULT 0, -- its enrolments outside the control group
	served_at timestamptz NOT NULL DEFAULT '-infinity', -- campaigns take turns
	obstacle text,                 -- why its last call to HQ has failed
	failed_at timestamptz
);

-- What a trigger has found.
CREATE TYPE crm.occurrence AS (account uuid, name text, deadline timestamptz, parameters jsonb);

-- A member's part in a campaign, for one occurrence of its trigger.
--
--   waiting <──> candidate ──> unreachable
--                    ├──> control
--                    └──> due ──HQ has answered for the reward──> done
CREATE TABLE crm.enrolment (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,         -- the remaining account; a merge changes it
	deadline timestamptz,          -- when the occurrence is over
	day date NOT NULL,             -- on which it was found, and later that on which it was enrolled
	rewarded_on date,
	skips_message boolean NOT NULL DEFAULT false, -- a restore may have lost its message, so it gets none
	is_undone boolean NOT NULL DEFAULT false, -- it has got its reward, and its order no longer stands
	campaign text NOT NULL,
	occurrence text NOT NULL,      -- a day, a year, or an event's id
	state text NOT NULL DEFAULT 'candidate'
		CHECK (state IN ('candidate', 'waiting', 'unreachable', 'control', 'due', 'done')),
	hash bytea NOT NULL,           -- h of CR12
	store text,                    -- for which it waits
	key text,                      -- of the call that asks for its reward
	reason text,                   -- why it has got no reward
	parameters jsonb               -- of its message; null once that is queued
);
-- A search can fill this table at once, so the planner's statistics are often wrong. With few indexes, it has no bad
-- choice.
CREATE INDEX ON crm.enrolment (account);
CREATE INDEX ON crm.enrolment (campaign, state, substr(hash, 5));

-- Each phone number that has signed in to a new account (MC10, MC11). A merge changes both accounts, and an erasure
-- clears them.
CREATE TABLE crm.joiner (
	recipient bytea PRIMARY KEY,   -- the keyed hash of the number
	account uuid,
	joined_at timestamptz NOT NULL,
	has_counted boolean NOT NULL,  -- for a campaign, so the row outlasts an erasure
	welcome_due text,              -- the campaign that has yet to enrol the joiner
	referrer uuid,
	referral_due text,             -- the campaign that has yet to reward the referrer,
	referral_key text              -- and the key of each call that asks HQ for that reward
);
CREATE INDEX ON crm.joiner (account);
CREATE INDEX ON crm.joiner (referrer) WHERE referrer IS NOT NULL;
CREATE INDEX ON crm.joiner (welcome_due, joined_at) WHERE welcome_due IS NOT NULL;
CREATE INDEX ON crm.joiner (referral_due) WHERE referral_due IS NOT NULL;

-- The referral code of each member who has looked at theirs. After a merge, both codes work.
CREATE TABLE crm.referral_code (
	code text PRIMARY KEY,
	account uuid NOT NULL,
	recipient bytea NOT NULL       -- the keyed hash of the member's number at that time
);
CREATE INDEX ON crm.referral_code (account);

-- The stores whose members wait (CR11).
CREATE TABLE crm.late_store (
	store text PRIMARY KEY
);

-- A store's task to call a member, or a user's note about a member. A note without a due date is never open.
CREATE TABLE crm.follow_up (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,
	opened_on date NOT NULL,
	campaign text,
	store text NOT NULL,
	closed_at timestamptz,
	closed_by text,
	note bytea,                    -- encrypted by trib-crm (CR6)
	written_by text,
	due_on date,                   -- of a note; a campaign's follow-up is due on `opened_on`
	-- Of a note from a reception page: the keyed hash of its text, by which a repeated form is found.
	digest bytea,
	CHECK ((campaign IS NULL) <> (note IS NULL))
);
CREATE INDEX ON crm.follow_up (account);
CREATE INDEX ON crm.follow_up (id) WHERE closed_at IS NULL;
CREATE INDEX ON crm.follow_up (store, id) WHERE closed_at IS NULL;
