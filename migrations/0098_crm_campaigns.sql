-- schema: 88402c7ff81204dbf576243f4cd37d8a87cb817024dd5328467d0a1ac351bab7
-- What trib-crm keeps for campaigns and notices. schema/crm/55_campaigns.sql has the functions.

-- Each change of a member's phone number in the last 30 days, without the numbers. It commits with the change.
CREATE TABLE trib.phone_change (
	no bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,
	at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX ON trib.phone_change (at);

-- One row: what all campaigns share.
CREATE TABLE crm.campaigner (
	is_only_row boolean PRIMARY KEY DEFAULT true CHECK (is_only_row),
	must_pause boolean NOT NULL DEFAULT false, -- after a restore, until HQ has paused all campaigns (CR5)
	obstacle text,                             -- why no campaign works now
	notices_after bigint NOT NULL DEFAULT 0    -- the last event that was searched for notices
);
INSERT INTO crm.campaigner DEFAULT VALUES;

-- Each campaign. The first columns are a copy of what HQ has approved, and each run overwrites them (CR9).
CREATE TABLE crm.campaign (
	id text PRIMARY KEY,
	proposal bigint NOT NULL,
	terms jsonb NOT NULL,
	template jsonb,                 -- as the approver saw it
	is_paused boolean NOT NULL,
	has_ended boolean NOT NULL,
	started_at timestamptz NOT NULL,
	rewards bigint NOT NULL,        -- that HQ has given
	-- The rest is trib-crm's own.
	searched_on date,               -- when this version last searched for candidates
	events_after bigint NOT NULL DEFAULT 0, -- the last event that was searched for candidates
	treated bigint NOT NULL DEFAULT 0,      -- its enrolments outside the control group
	served_at timestamptz NOT NULL DEFAULT '-infinity', -- campaigns take turns
	obstacle text,                  -- why its last call to HQ has failed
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
	account uuid NOT NULL,          -- the remaining account; a merge changes it
	deadline timestamptz,           -- when the occurrence is over
	day date NOT NULL,              -- on which it was found, and later that on which it was enrolled
	rewarded_on date,
	is_silent boolean NOT NULL DEFAULT false, -- a restore may have lost its message, so it gets none
	campaign text NOT NULL,
	occurrence text NOT NULL,       -- a day, a year, or an event's id
	state text NOT NULL DEFAULT 'candidate'
		CHECK (state IN ('candidate', 'waiting', 'unreachable', 'control', 'due', 'done')),
	hash bytea NOT NULL,            -- h of CR12
	store text,                     -- for which it waits
	key text,                       -- of the call that asks for its reward
	reason text,                    -- why it has got no reward
	parameters jsonb                -- of its message; null once that is queued
);
-- A search can fill this table at once, so the planner's statistics are often wrong. With few indexes, it has no bad
-- choice.
CREATE INDEX ON crm.enrolment (account);
CREATE INDEX ON crm.enrolment (campaign, state, substr(hash, 5));

CREATE INDEX ON crm.outbox (campaign, state) WHERE campaign IS NOT NULL;

-- The stores whose members wait (CR11).
CREATE TABLE crm.late_store (
	store text PRIMARY KEY
);

-- A store's task to call a member.
CREATE TABLE crm.follow_up (
	id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	account uuid NOT NULL,
	opened_on date NOT NULL,
	campaign text NOT NULL,
	store text NOT NULL,
	closed_at timestamptz,
	closed_by text
);
CREATE INDEX ON crm.follow_up (account);
CREATE INDEX ON crm.follow_up (id) WHERE closed_at IS NULL;
